#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/cluster/workload.h"
#include "sim/records/file_format.h"
#include "sim/records/number_column.h"
#include "sim/records/sorted_records.h"
#include "sim/records/table_reader.h"
#include "sim/records/time_column.h"
#include "workloads/trace_config.h"

namespace shardsim::workloads {

/// A parsed row. Its string views are valid until the next row is read.
struct TraceRow {
  /// The row's timestamp; the epoch depends on the trace.
  std::int64_t time_ns{};
  std::string_view key{};
  std::string_view client{};               ///< client id; empty without a client column
  std::string_view page{};                 ///< page key; empty without a page column
  std::optional<OperationId> operation{};  ///< operation; absent without such a column
  std::optional<Bytes> value_size{};       ///< value size; absent without such a column
  double weight{1};                        ///< the number of requests that the row stands for
  std::span<const std::uint64_t> cells{};  ///< see Workload::last_row_cell_hashes()
};

/// Reads the rows of a trace one by one. Memory is constant, and only the message about a bad row
/// allocates. Blank lines are skipped. Traces in Twitter's column order have no quotes, and their
/// keys may contain commas.
///
/// Operation names are the system's own, case-insensitive. For a system with get and put, other
/// names of reads and writes map to these (map_to_get_or_put()). Throws RunError if the file
/// can't be read, and UsageError if the header lacks a configured column or if the format of a time
/// or size column is ambiguous.
class TraceReader {
 public:
  /// Rows have the hashes of their cells in `cell_columns`, and then need no key. Neither do they
  /// need a time or key whose column the config does not name.
  TraceReader(const TraceConfig& config, const std::string& path,
              std::span<const Operation> operations,
              std::span<const std::string> cell_columns = {});
  /// Opens an independent reader of the same rows, positioned at the first row.
  TraceReader(const TraceReader& other);
  TraceReader& operator=(const TraceReader&) = delete;

  using Found = TableReader::Found;
  Found next(TraceRow& row);
  /// Describes the last bad row: `file:line: column "time": what was wrong`.
  const std::string& last_bad_row_error() const { return problem_; }
  /// The column that made the last row bad; empty if the row as a whole is malformed.
  std::string_view column_of_last_error() const { return problem_column_; }
  /// The line and the fields of the last row, unless the rows were sorted.
  std::uint64_t line() const { return line_; }
  std::span<const std::string_view> fields() const { return fields_; }
  /// The share of the file that has been read.
  double fraction_read() const {
    return (table_ ? table_->text_reader() : lines_->text()).input_file().fraction_read();
  }
  void rewind();

  /// Whether the rows read so far are in time order.
  bool is_in_time_order() const { return in_order_; }
  /// Sorts the rows by time and drops the bad ones. If the timestamps never increased, rows with
  /// equal timestamps are reversed too.
  void sort_rows_by_time();

  /// How many line items were merged into the row before them (TraceColumns::order_id). Valid once
  /// the file has been read to its end.
  std::uint64_t merged_line_item_count() const { return merged_in_file_; }

  bool has_operations() const { return columns_.operation.has_value(); }
  /// Whether the timestamps are absolute (Unix time) rather than relative.
  bool has_dates() const { return is_web_log() || times_.has_absolute_times(); }
  /// A human-readable description of the file format: "UTF-16, semicolons".
  std::string describe_layout() const;
  /// See FileReading::log_name().
  const char* log_name() const { return reading_.log_name(); }

 private:
  struct ColumnIndices {
    std::optional<std::size_t> time{};
    std::optional<std::size_t> key{};
    std::optional<std::size_t> operation{};
    std::optional<std::size_t> value_size{};
    std::optional<std::size_t> client{};
    std::optional<std::size_t> page{};
    std::optional<std::size_t> order_id{};
    std::optional<std::size_t> time_of_day{};
    std::optional<std::size_t> weight{};
    std::vector<std::optional<std::size_t>> cells{};
  };
  /// The fields that the line items of one order have in common.
  struct Order {
    std::string id;
    std::string key;
    std::string time;
    std::string operation;
    std::string client;
  };
  struct OperationAlias {
    std::string text;
    OperationId operation{};
  };

  void build_operation_aliases(std::span<const Operation> operations);
  void open_trace_file();
  Found read_fields_of_next_row();
  std::string_view current_row_field(std::optional<std::size_t> column) const;
  bool is_line_item_of_previous_order() const;
  Found next_sorted_row(TraceRow& row);
  bool parse_time_field(std::int64_t& ns);
  bool parse_operation_field(TraceRow& row);
  bool parse_size_field(TraceRow& row);
  bool parse_weight_field(TraceRow& row);
  bool parse_row(TraceRow& row);
  bool reject_field(std::size_t column, const std::string& reason);
  bool reject_line(const std::string& reason);
  std::string_view column_name(std::size_t column) const;
  bool is_web_log() const { return reading_.format == FileFormat::access_log; }

  TraceConfig config_;
  std::string path_;
  FileReading reading_;
  std::string operation_names_;
  std::vector<OperationAlias> operation_aliases_;
  std::optional<OperationId> get_;  ///< set if the system has both get and put
  std::optional<OperationId> put_;
  std::vector<std::string> cell_columns_;
  std::vector<std::uint64_t> cells_;
  std::unique_ptr<TableReader> table_;  ///< reader for traces with a header, or null
  std::unique_ptr<LineReader> lines_;   ///< reader for traces without a header, or null
  std::shared_ptr<const SortedRecords> sorted_;
  std::unique_ptr<SortedRecords::Reader>
      sorted_rows_;  ///< sorted rows; null before sort_rows_by_time()
  ColumnIndices columns_{};
  TimeColumn times_;
  NumberColumn sizes_;
  double size_unit_bytes_{1};
  NumberColumn weights_{false};
  /// Fields of the current line if there is no header.
  LogFields headerless_fields_{};
  std::span<const std::string_view> fields_{};
  std::uint64_t line_{};
  std::int64_t last_time_ns_{};
  bool in_order_{true};
  bool time_increased_{};  ///< whether any row was later than its predecessor
  Order order_{};          ///< the purchase order of the last valid row
  std::uint64_t merged_in_pass_{};
  std::uint64_t merged_in_file_{};
  std::string problem_;
  std::string_view problem_column_;
};

}  // namespace shardsim::workloads
