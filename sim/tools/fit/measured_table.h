#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/number_column.h"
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
};

/// A table of measurements, whose columns are recognized by the words in their names.
class MeasuredTable {
 public:
  using Role = MeasuredRole;

  MeasuredTable(const std::string& file, const MeasuredFiles& options);

  /// Whether the table is a dump of PostgreSQL's pg_stat_statements.
  bool is_pg_stat_statements() const { return statements_; }
  /// Whether each row is a time interval rather than a request.
  bool has_spans() const;
  /// Whether the table has latencies or CPU time, and is not a trace of keys.
  bool is_measurement() const;

  /// Reads the next row. Throws UsageError for a negative measurement.
  bool next();
  /// Throws UsageError if a latency or CPU column has only text.
  void check_columns() const;
  /// Whether the row is a load generator's total of other rows.
  bool is_total() const;

  bool has(Role role) const { return column_index_of(role) < columns_.size(); }
  /// The row's value in the first column with this role.
  double number(Role role, double otherwise = kNotMeasured) const;
  std::string_view text(Role role) const;
  /// The row's duration in seconds. The unit comes from the field ("0.4 ms") or the column name
  /// (`latency_ms`), and otherwise is `default_unit_s` seconds. Throws UsageError if that is 0.
  double time(Role role, double default_unit_s = 0) const;
  /// The row's CPU time in seconds; user and system columns are summed.
  double processor_s() const;
  /// The row's timestamp in seconds; NaN if it has none.
  double timestamp_s();
  bool since_1970() const { return times_.has_absolute_times(); }
  double kib() const;
  /// The name of the first column with this role.
  const std::string& name(Role role) const { return reader_.columns()[column_index_of(role)]; }
  /// All column names, for messages.
  std::string names() const;
  /// Describes the assumed latency unit; empty if the column's name states it.
  std::string assumed_unit() const;

  // Compatibility aliases.
  bool statements() const { return statements_; }
  double moment() { return timestamp_s(); }

 private:
  struct Column {
    Role role{};
    double seconds{};     ///< the time unit; 0 if unknown
    bool of_generator{};  ///< whether it has a load generator's name for latency
    bool has_numbers{};   ///< whether the sampled rows contain numbers
    bool has_decimals{};
    std::string word{};  ///< the first non-numeric field
  };
  struct Field {
    std::optional<double> number{};
    double seconds{};  ///< the field's own time unit; 0 if it has none
  };

  static Column classify_column(const std::string& name);
  void detect_pg_stat_statements();
  void choose_cpu_columns();
  void infer_formats_from_first_rows();
  Field parse_field(std::size_t column) const;
  double duration_in_column_s(std::size_t column, double default_unit_s) const;
  std::size_t column_index_of(Role role) const;
  bool has_column_named(std::string_view name) const;

  TableReader reader_;
  std::string file_;
  std::vector<Column> columns_;
  NumberColumn numbers_{false};  ///< all columns share the decimal and grouping marks
  TimeColumn times_{TimeUnit::s};
  bool statements_{};
};

}  // namespace shardsim
