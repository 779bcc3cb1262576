#include "workloads/trace_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>

#include "sim/config/text.h"
#include "sim/config/unicode.h"
#include "sim/engine/error.h"
#include "sim/records/cache_trace.h"
#include "sim/records/column_roles.h"
#include "sim/records/operation_names.h"
#include "sim/records/skipped_rows.h"
#include "sim/records/web_log.h"
#include "workloads/mix.h"

namespace shardsim::workloads {

namespace {

constexpr std::array<std::string_view, 8> kUnitNames{
    "seconds", "milliseconds", "microseconds", "nanoseconds", "days", "minutes", "hours", "ticks"};

// A web server logs a request after replying, but with the arrival time, so lines may be out of
// order by up to this much.
constexpr std::int64_t kMaxWebLogDelayNs = 60'000'000'000;
constexpr double kMaxTraceValueBytes = 0x1p40;
constexpr std::size_t kMaxOperationAliases = 256;

/// The fixed-size header of a serialized row; the cell hashes, key, client and page follow it.
struct SortedRowHeader {
  std::int64_t value_size{-1};
  std::uint32_t key{};
  std::uint32_t client{};
  std::int16_t operation{-1};
};

std::vector<std::string> configured_column_names(const TraceColumns& columns) {
  std::vector<std::string> names{columns.time,       columns.key,         columns.operation,
                                 columns.value_size, columns.client,      columns.page,
                                 columns.order_id,   columns.time_of_day, columns.weight};
  std::erase(names, "");
  return names;
}

FileReading classify_trace(const TraceConfig& config, const std::string& path) {
  FileDeclaration declared{.contents = FileDeclaration::Contents::trace};
  if (config.has_columns) declared.format = FileFormat::table;
  if (config.format == TraceFormat::common_log) declared.format = FileFormat::access_log;
  LineReader lines{path, config.file};
  return classify_file(lines, declared);
}

}  // namespace

TraceReader::TraceReader(const TraceConfig& config, const std::string& path,
                         std::span<const Operation> operations,
                         std::span<const std::string> cell_columns)
    : config_(config),
      path_(path),
      reading_(classify_trace(config, path)),
      cell_columns_(cell_columns.begin(), cell_columns.end()),
      times_(config.time_unit) {
  if (is_web_log() && config.columns.time.empty()) config_.columns = TraceColumns::of_access_log();
  build_operation_aliases(operations);
  open_trace_file();
}

TraceReader::TraceReader(const TraceReader& other)
    : config_(other.config_),
      path_(other.path_),
      reading_(other.reading_),
      operation_names_(other.operation_names_),
      operation_aliases_(other.operation_aliases_),
      get_(other.get_),
      put_(other.put_),
      cell_columns_(other.cell_columns_),
      sorted_(other.sorted_),
      times_(other.times_) {
  open_trace_file();
  // Inferring a column's format again could take a pass over the file.
  times_ = other.times_;
  sizes_ = other.sizes_;
  weights_ = other.weights_;
  if (sorted_) sorted_rows_ = std::make_unique<SortedRecords::Reader>(sorted_);
}

void TraceReader::build_operation_aliases(std::span<const Operation> operations) {
  std::vector<std::string_view> names;
  for (const Operation& o : operations) {
    names.push_back(o.name);
    operation_aliases_.push_back({std::string{o.name}, *find_operation(operations, o.name)});
  }
  operation_names_ = fmt::format("{}", fmt::join(names, ", "));
  // A table's queries are the user's own, whatever their names.
  if (!cell_columns_.empty() || !find_operation(operations, "put")) return;
  get_ = find_operation(operations, "get");
  put_ = find_operation(operations, "put");
}

void TraceReader::open_trace_file() {
  if (reading_.is_log()) lines_ = std::make_unique<LineReader>(path_, config_.file);
  if (reading_.format == FileFormat::cache_trace) {
    columns_ = {.time = 0, .key = 1, .operation = 5, .value_size = 3, .client = 4};
    times_.infer_format_from("0");  // force numeric timestamps, even for values like 20240301
    return;
  }
  const std::vector<std::string> names = configured_column_names(config_.columns);
  std::size_t next = 0;
  const std::vector<std::string> log_columns = reading_.column_names();
  if (!lines_) table_ = std::make_unique<TableReader>(path_, config_.file, "trace", names);
  const auto column_index = [&](const std::string& column) -> std::optional<std::size_t> {
    if (column.empty()) return {};
    if (table_) return table_->file_column_of(next++);
    const std::size_t found = find_column_index(log_columns, column, config_.file);
    if (found == log_columns.size()) {
      throw UsageError(fmt::format("{}: there is no column \"{}\" in a web log; it has {}",
                                   config_.file, field_excerpt(column),
                                   fmt::join(log_columns, ", ")));
    }
    return found;
  };
  const TraceColumns& c = config_.columns;
  columns_.time = column_index(c.time);
  if (table_ && columns_.time && config_.time_unit == TimeUnit::s) {
    times_ = TimeColumn{time_unit_from_column_name(table_->column_names()[*columns_.time])};
  }
  columns_.key = column_index(c.key);
  if (table_ && columns_.key) table_->set_key_column(*columns_.key);
  columns_.operation = column_index(c.operation);
  columns_.value_size = column_index(c.value_size);
  columns_.client = column_index(c.client);
  columns_.page = column_index(c.page);
  columns_.order_id = column_index(c.order_id);
  columns_.time_of_day = column_index(c.time_of_day);
  columns_.weight = column_index(c.weight);
  if (columns_.value_size) {
    size_unit_bytes_ = std::max(1.0, bytes_per_unit_in_name(column_name(*columns_.value_size)));
    if (size_unit_bytes_ > 1) sizes_ = NumberColumn{false};
  }
  if (table_ && table_->separator() == ',') {
    // Beside commas that separate fields, 1.250 has a decimal point.
    weights_.infer_format_from("0.5");
    if (size_unit_bytes_ > 1) sizes_.infer_format_from("0.5");
  }
  const std::vector<std::string>& header = table_ ? table_->column_names() : log_columns;
  for (const std::string& name : cell_columns_) {
    const std::size_t found = find_column_index(header, name, config_.file);
    columns_.cells.push_back(found < header.size() ? std::optional{found} : std::nullopt);
  }
  cells_.resize(cell_columns_.size());
}

void TraceReader::rewind() {
  last_time_ns_ = 0;
  order_.id.clear();
  merged_in_pass_ = 0;
  if (sorted_rows_) {
    sorted_rows_->rewind();
  } else if (table_) {
    table_->rewind();
  } else {
    lines_->rewind();
  }
}

std::string_view TraceReader::column_name(std::size_t column) const {
  return table_         ? std::string_view{table_->column_names()[column]}
         : is_web_log() ? kWebLogColumns[column]
                        : kTwitterColumns[column];
}

bool TraceReader::reject_field(std::size_t column, const std::string& reason) {
  reject_line(fmt::format("column \"{}\": {}", column_name(column), reason));
  problem_column_ = column_name(column);
  return false;
}
bool TraceReader::reject_line(const std::string& reason) {
  problem_ = fmt::format("{}:{}: {}", config_.file, line_, reason);
  problem_column_ = {};
  return false;
}

TraceReader::Found TraceReader::next(TraceRow& row) {
  if (sorted_rows_) return next_sorted_row(row);
  Found found = read_fields_of_next_row();
  for (; found == Found::row && is_line_item_of_previous_order(); found = read_fields_of_next_row())
    ++merged_in_pass_;
  if (found == Found::end) merged_in_file_ = merged_in_pass_;
  if (found != Found::row) return found;
  if (!parse_row(row)) return Found::bad_row;
  if (columns_.order_id) {
    order_.id = current_row_field(columns_.order_id);
    order_.key = row.key;
    order_.time = current_row_field(columns_.time);
    order_.operation = current_row_field(columns_.operation);
    order_.client = current_row_field(columns_.client);
  }
  return Found::row;
}

std::string_view TraceReader::current_row_field(std::optional<std::size_t> column) const {
  return column ? trimmed_field(fields_[*column]) : std::string_view{};
}

/// Whether the current row is another line item of the last order. Some exports fill the order's
/// own fields in its first row only, so an empty field matches. Another operation at another time
/// is a later event of the order, not a line item.
bool TraceReader::is_line_item_of_previous_order() const {
  if (order_.id.empty() || current_row_field(columns_.order_id) != order_.id) return false;
  const auto matches = [this](std::optional<std::size_t> column, const std::string& first) {
    return current_row_field(column).empty() || current_row_field(column) == first;
  };
  // `fit` reads a file's own operation names through the client column.
  const bool same_operation =
      matches(columns_.operation, order_.operation) && matches(columns_.client, order_.client);
  return matches(columns_.key, order_.key) &&
         (same_operation || matches(columns_.time, order_.time));
}

/// Reads the fields of the next row.
TraceReader::Found TraceReader::read_fields_of_next_row() {
  if (table_) {
    const Found found = table_->next();
    line_ = table_->line_number();
    fields_ = table_->fields();
    if (found == Found::bad_row) reject_line(table_->last_row_error());
    return found;
  }
  TextLine line;
  do {
    if (!lines_->next(line)) return Found::end;
  } while (line.number <= reading_.last_banner_line ||
           (trimmed_field(line.text()).empty() && !line.too_long));
  line_ = line.number;
  fields_ = headerless_fields_;
  if (line.too_long) {
    reject_line("the row is longer than 1 MiB");
  } else if (reading_.split_log_line(line.text(), headerless_fields_)) {
    return Found::row;
  } else if (is_web_log()) {
    reject_line(
        "the line is not in common log format; example: 10.0.0.1 - - [05/Jan/2024:10:00:00 +0000] "
        "\"GET /page HTTP/1.1\" 200 1977");
  } else {
    reject_line(
        "the row has fewer than the 7 columns of Twitter's cache traces; for other traces "
        "name the columns (/workload/trace/columns), for web logs the format "
        "(/workload/trace/format)");
  }
  return Found::bad_row;
}

bool TraceReader::parse_time_field(std::int64_t& ns) {
  const std::string_view text = current_row_field(columns_.time);
  if (is_web_log()) {
    const std::optional<std::int64_t> time = parse_web_log_time_ns(text);
    if (!time) {
      return reject_field(
          *columns_.time,
          fmt::format("\"{}\" is not a time; expected a time like 05/Jan/2024:10:00:00 +0000",
                      field_excerpt(text)));
    }
    const bool late = *time < last_time_ns_ && last_time_ns_ - *time <= kMaxWebLogDelayNs;
    ns = late && in_order_ ? last_time_ns_ : *time;
  } else if (times_.may_be_dotnet_ticks(text)) {
    throw UsageError(fmt::format(
        R"({}:{}: column "{}": {} is {}; choose --time-unit ticks or --time-unit ns in fit, )"
        "or set /workload/trace/time_unit",
        config_.file, line_, column_name(*columns_.time), text,
        TimeColumn::describe_ambiguity(text)));
  } else {
    const auto outcome =
        table_ ? table_->read_field(times_, *columns_.time, ns) : times_.read(text, ns);
    if (outcome != TimeColumn::Outcome::time) {
      return reject_field(
          *columns_.time,
          fmt::format("\"{}\" is not a time; expected a date like 2024-03-01 10:00:00 or a "
                      "non-negative number of {}",
                      field_excerpt(text), kUnitNames[static_cast<std::size_t>(times_.unit())]));
    }
  }
  if (!columns_.time_of_day) return true;
  const std::optional<std::int64_t> clock =
      parse_time_of_day_ns(current_row_field(columns_.time_of_day));
  if (!clock || ns + *clock < 0) {
    return reject_field(*columns_.time_of_day,
                        fmt::format("\"{}\" is not a time of day, such as 08:38:13",
                                    field_excerpt(current_row_field(columns_.time_of_day))));
  }
  ns += *clock;
  return true;
}

bool TraceReader::parse_operation_field(TraceRow& row) {
  const std::string_view text = current_row_field(columns_.operation);
  auto word = std::ranges::find(operation_aliases_, text, &OperationAlias::text);
  if (word == operation_aliases_.end()) {
    word = std::ranges::find_if(operation_aliases_, [text](const OperationAlias& w) {
      // A config has escapes for bytes that are not UTF-8.
      return !w.text.contains('\\') ? equal_ignoring_case(w.text, text)
                                    : equal_ignoring_case(w.text, escape_invalid_utf8(text));
    });
  }
  if (word != operation_aliases_.end()) {
    row.operation = word->operation;
    return true;
  }
  const std::string_view equivalent = get_ ? map_to_get_or_put(text) : "";
  if (equivalent.empty()) {
    return reject_field(*columns_.operation,
                        fmt::format("\"{}\" is not an operation; the system has {}",
                                    field_excerpt(text), operation_names_));
  }
  row.operation = equivalent == "get" ? get_ : put_;
  if (operation_aliases_.size() < kMaxOperationAliases) {
    operation_aliases_.push_back({std::string{text}, *row.operation});
  }
  return true;
}

bool TraceReader::parse_size_field(TraceRow& row) {
  const std::string_view text = current_row_field(columns_.value_size);
  if (is_missing_value(text)) return true;
  double size = 0;
  const auto outcome =
      table_ ? table_->read_field(sizes_, *columns_.value_size, size) : sizes_.read(text, size);
  size = std::round(size * size_unit_bytes_);
  if (outcome != NumberColumn::Outcome::number || size < 0 || size > kMaxTraceValueBytes) {
    return reject_field(
        *columns_.value_size,
        fmt::format("\"{}\" is not a size; expected bytes from 0 to 2^40", field_excerpt(text)));
  }
  row.value_size = Bytes{static_cast<std::int64_t>(size)};
  return true;
}

bool TraceReader::parse_weight_field(TraceRow& row) {
  const auto outcome = table_->read_field(weights_, *columns_.weight, row.weight);
  return (outcome == NumberColumn::Outcome::number && row.weight >= 0 && row.weight <= 1e12) ||
         reject_field(*columns_.weight,
                      fmt::format("\"{}\" is not a count from 0 to 10^12",
                                  field_excerpt(current_row_field(columns_.weight))));
}

bool TraceReader::parse_row(TraceRow& row) {
  row = {};
  if (columns_.time && !parse_time_field(row.time_ns)) return false;
  row.key = current_row_field(columns_.key);
  if (row.key.empty() && columns_.key && cell_columns_.empty()) {
    return reject_field(*columns_.key, "the key is empty");
  }
  if (columns_.operation && !parse_operation_field(row)) return false;
  if (columns_.value_size && !parse_size_field(row)) return false;
  if (columns_.weight && !parse_weight_field(row)) return false;
  for (std::size_t i = 0; i < cells_.size(); ++i) {
    const std::string_view cell = current_row_field(columns_.cells[i]);
    cells_[i] = is_missing_value(cell) ? 0 : xxhash_of_name(cell);
  }
  row.cells = cells_;
  if (columns_.client) row.client = trimmed_field(fields_[*columns_.client]);
  if (columns_.page) row.page = trimmed_field(fields_[*columns_.page]);
  in_order_ = in_order_ && row.time_ns >= last_time_ns_;
  time_increased_ = time_increased_ || (last_time_ns_ > 0 && row.time_ns > last_time_ns_);
  last_time_ns_ = row.time_ns;
  return true;
}

void TraceReader::sort_rows_by_time() {
  auto sorted = std::make_shared<SortedRecords>(!time_increased_);
  rewind();
  std::string bytes;
  TraceRow row;
  for (Found found = next(row); found != Found::end; found = next(row)) {
    if (found != Found::row) continue;
    SortedRowHeader head{.key = static_cast<std::uint32_t>(row.key.size()),
                         .client = static_cast<std::uint32_t>(row.client.size())};
    if (row.value_size) head.value_size = row.value_size->count;
    if (row.operation) head.operation = static_cast<std::int16_t>(row.operation->index());
    bytes.assign(reinterpret_cast<const char*>(&head), sizeof head);
    for (const std::uint64_t& cell : row.cells)
      bytes.append(reinterpret_cast<const char*>(&cell), sizeof cell);
    bytes.append(row.key).append(row.client).append(row.page);
    sorted->add(row.time_ns, bytes);
  }
  sorted->sort_records();
  sorted_ = std::move(sorted);
  sorted_rows_ = std::make_unique<SortedRecords::Reader>(sorted_);
  in_order_ = true;
  rewind();
}

TraceReader::Found TraceReader::next_sorted_row(TraceRow& row) {
  std::string_view bytes;
  if (!sorted_rows_->next(row.time_ns, bytes)) return Found::end;
  SortedRowHeader head;
  std::memcpy(&head, bytes.data(), sizeof head);
  bytes.remove_prefix(sizeof head);
  for (std::uint64_t& cell : cells_) {
    std::memcpy(&cell, bytes.data(), sizeof cell);
    bytes.remove_prefix(sizeof cell);
  }
  row.cells = cells_;
  row.key = bytes.substr(0, head.key);
  row.client = bytes.substr(head.key, head.client);
  row.page = bytes.substr(std::size_t{head.key} + head.client);
  row.value_size = head.value_size >= 0 ? std::optional{Bytes{head.value_size}} : std::nullopt;
  if (head.operation >= 0) row.operation = OperationId{static_cast<std::uint8_t>(head.operation)};
  return Found::row;
}

std::string TraceReader::describe_layout() const {
  if (table_) return table_->describe_layout();
  return join_reader_notes(
      {lines_->text().encoding(), describe_skipped_banner(reading_.last_banner_line)});
}

}  // namespace shardsim::workloads
