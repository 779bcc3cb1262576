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

/// What a column of a table with measurements has.
enum class MeasuredRole : std::uint8_t {
  none,
  other,  ///< something that measurements have, and that is not needed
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
  processor_share,  ///< the part of the time that the processor was busy
  requests,
  rate,
  throughput,
  records,
  size,
  operation,
};

/// A table with measurements, whose columns are known by the words of their names.
class MeasuredTable {
 public:
  using Role = MeasuredRole;

  MeasuredTable(const std::string& file, const MeasuredFiles& question);

  /// Whether the table was written from PostgreSQL's view pg_stat_statements.
  bool statements() const { return statements_; }
  /// Whether each row stands for a span of time, rather than for a request.
  bool has_spans() const;
  /// Whether it has latencies or processor time, and nothing that would make it a trace of keys.
  bool is_measurement() const;

  /// Reads the next row. Throws if a number is below 0: none that was measured is.
  bool next();
  /// Throws if a column with latencies or processor time has words alone.
  void check_columns() const;
  /// Whether the row sums up others, as load generators write it.
  bool is_total() const;

  bool has(Role role) const { return place(role) < columns_.size(); }
  /// The number of the row in the first column with this role.
  double number(Role role, double otherwise = kNotMeasured) const;
  std::string_view text(Role role) const;
  /// The time in a row, in seconds. A column such as `latency_ms` names its unit, or the field does
  /// (0.4 ms). Without either it is `usual`, or refused if that is 0.
  double time(Role role, double usual = 0) const;
  /// The processor's time in seconds, which some tables have in two columns: of users and system.
  double processor_s() const;
  double moment();
  bool since_1970() const { return times_.since_1970(); }
  double kib() const;
  /// The name of the first column with this role.
  const std::string& name(Role role) const { return reader_.columns()[place(role)]; }
  std::string names() const;
  /// Says which unit latencies were taken to have, if no name tells it.
  std::string assumed_unit() const;

 private:
  struct Column {
    Role role{};
    double seconds{};     ///< the unit of a time; 0 if nothing tells it
    bool of_generator{};  ///< whether a load generator calls its latencies so
    bool has_numbers{};   ///< in the first rows
    bool has_decimals{};
    std::string word{};  ///< the first text that is no number
  };
  struct Field {
    std::optional<double> number{};
    double seconds{};  ///< the unit behind the number; 0 if there is none
  };

  static Column column_of(const std::string& name);
  void know_statements();
  void know_processor();
  void look_at_rows();
  Field field(std::size_t column) const;
  double time_in(std::size_t column, double usual) const;
  std::size_t place(Role role) const;
  bool has_name(std::string_view name) const;

  TableReader reader_;
  std::string file_;
  std::vector<Column> columns_;
  NumberColumn numbers_{false};  ///< a file has the same marks in all columns
  TimeColumn times_{TimeUnit::s};
  bool statements_{};
};

}  // namespace shardsim
