#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/column_roles.h"
#include "sim/records/number_column.h"
#include "sim/records/skipped_rows.h"
#include "sim/records/table_reader.h"
#include "sim/records/time_column.h"
#include "sim/tools/fit/measurements.h"

namespace shardsim {

/// The meaning of a column in a table of measurements.
enum class MeasuredRole : std::uint8_t {
  none,
  other,  ///< a recognized column that calibration does not use
  time,
  length,
  latency,
  mean,
  p50,
  p90,
  p95,
  p99,
  p999,
  processor,
  processor_share,  ///< CPU utilization
  requests,
  rate,
  throughput,
  records,
  size,
  operation,
  filter,       ///< decides which rows count
  time_of_day,  ///< joined with the date in the time column
  seeks,
};

/// A program whose output is recognized by its exact header.
enum class MeasuredBy : std::uint8_t {
  unknown,
  locust_stats,
  locust_history,
  jmeter,
  hey,
  oha,
  pg_stat_statements
};

/// Whether an HTTP status says that the server did not do the request's work.
inline bool is_failure_status(std::string_view status) {
  return status.size() == 3 && (status[0] == '5' || status == "429");
}

/// A table of measurements. The columns of a known program mean what its manual says; others get
/// their roles by name (column_roles.h).
class MeasuredTable {
 public:
  using Role = MeasuredRole;

  MeasuredTable(const std::string& file, const MeasuredFiles& options);

  /// Whether the table is a dump of PostgreSQL's pg_stat_statements.
  bool is_pg_stat_statements() const { return program_ == MeasuredBy::pg_stat_statements; }
  MeasuredBy exporting_program() const { return program_; }
  const std::string& file() const { return file_; }
  /// Whether each row is a time interval rather than a request.
  bool rows_are_time_intervals() const;
  /// Whether the table has latencies or CPU time, and is not a trace of keys.
  bool has_latency_or_cpu_columns() const;

  /// Reads the next row. Throws UsageError for a negative measurement.
  bool read_next_row();
  /// Counts the current row as skipped.
  void skip_row(std::string_view cause) { skipped_.add(cause, reader_.line_number()); }
  /// Adds the role of each column, the skipped rows and the assumed unit.
  void add_parsing_notes(MeasurementNotes& notes) const;
  /// Throws UsageError if a latency or CPU column has only text or an ambiguous unit, or if two
  /// columns tie for a role.
  void throw_if_columns_unusable() const;
  /// Whether the row is a load generator's total of other rows.
  bool is_summary_row() const;
  /// Whether a column named like status or success says that the row's request failed.
  bool is_failed_request() const;

  bool has_column(Role role) const { return column_index_of(role) < columns_.size(); }
  /// The row's value in the first column with this role.
  double number(Role role, double value_if_missing = kNotMeasured) const;
  std::string_view text(Role role) const;
  /// The row's field in the column of exactly this name; empty if there is none.
  std::string_view cell(std::string_view column_name) const;
  /// The row as a time interval. `unknown_is_write` classifies unknown operations.
  MeasuredSpan row_as_time_interval(bool unknown_is_write);
  /// The row's duration in seconds. The unit comes from the field ("0.4 ms") or the column name
  /// (`latency_ms`), and otherwise is `default_unit_s` seconds. Throws UsageError if that is 0.
  double duration_s(Role role, double default_unit_s = 0) const;
  /// The row's CPU time in seconds; user and system columns are summed.
  double cpu_time_s() const;
  /// The row's timestamp in seconds; NaN if it has none.
  double timestamp_s();
  bool has_unix_timestamps() const { return times_.has_absolute_times(); }
  double size_kib() const;
  /// The name of the first column with this role.
  const std::string& column_name(Role role) const {
    return reader_.column_names()[column_index_of(role)];
  }
  /// All column names, for messages.
  std::string column_names_text() const;
  /// Describes the assumed latency unit; empty if the column's name states it.
  std::string assumed_latency_unit_note() const;

 private:
  struct Column {
    Role role{};
    ColumnNameMatch rank{};  ///< how well the name claims the role
    Role rival_for{};        ///< the role that another column won
    double seconds{};        ///< the time unit; 0 if unknown
    bool of_generator{};     ///< whether it has a load generator's name for latency
    bool has_numbers{};      ///< whether the sampled rows contain numbers
    bool has_decimals{};
    std::string word{};  ///< the first non-numeric field
  };
  struct Field {
    std::optional<double> number{};
    double seconds{};  ///< the field's own time unit; 0 if it has none
  };

  static Column classify_column(const std::string& name);
  void detect_exporting_program();
  void resolve_column_role_conflicts();
  void choose_cpu_columns();
  void infer_formats_from_first_rows();
  Field parse_field(std::size_t column) const;
  double duration_in_column_s(std::size_t column, double default_unit_s) const;
  std::size_t column_index_of(Role role) const;

  TableReader reader_;
  std::string file_;
  std::vector<Column> columns_;
  std::vector<std::size_t> outcome_columns_;
  NumberColumn numbers_{false};  ///< all columns share the decimal and grouping marks
  TimeColumn times_{TimeUnit::s};
  MeasuredBy program_{};
  std::map<Role, std::size_t> ties_;  ///< by role, a column whose name is as good as the winner's
  SkippedRows skipped_;
  std::span<const Operation> operations_;
};

}  // namespace shardsim
