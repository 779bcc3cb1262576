#include "sim/records/key_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "sim/engine/error.h"
#include "sim/records/file_read.h"
#include "sim/records/input_file.h"
#include "sim/records/key_list.h"
#include "sim/records/record_reader.h"
#include "sim/records/table_preview.h"

namespace shardsim {

namespace {

/// The column whose numbers weigh the keys of a list.
constexpr ColumnRole kKeyWeightRole{
    .label = "weight",
    .option = "--weight",
    .names =
        "requests request_count count hits calls accesses frequency weight load qps rps ops "
        "queries reads views cnt n total size bytes",
    .parts = "request count hit call access frequency weight load qps rps ops read view size byte"};

constexpr ColumnRole kListKeyRole{
    .label = "key", .option = "--key", .names = "key", .parts = "key", .identifier = true};

/// Whether the rows of a table are requests rather than keys: they have times, and keys repeat.
bool rows_are_requests(const TablePreview& preview, const ColumnPreview& keys) {
  return keys.values.size() < keys.filled &&
         std::ranges::any_of(
             preview.columns,
             [](const ColumnPreview& c) {
               return c.has_dates() || c.has_any_word_in_name("time timestamp ts t");
             });
}

}  // namespace

bool is_total_row(std::span<const std::string_view> fields, double weight,
                  double weight_of_earlier_rows) {
  constexpr std::array<std::string_view, 8> kLabels{"Total",       "TOTAL", "total", "Totals",
                                                    "Grand Total", "Sum",   "SUM",   "sum"};
  // The margin allows for rounded weights.
  return weight >= 0.99 * weight_of_earlier_rows &&
         std::ranges::any_of(fields, [&](std::string_view field) {
           return std::ranges::contains(kLabels, trimmed_field(field));
         });
}

KeyReader::KeyReader(const std::string& path, const std::string& name, const std::string& column,
                     const std::string& weight_column)
    : lines_(path, name),
      reading_(classify_file(
          lines_,
          {.contents = FileDeclaration::Contents::keys, .key = column, .weight = weight_column})) {
  open(path, column, weight_column);
}

KeyReader::KeyReader(const std::string& path, const std::string& name, FileReading reading,
                     const std::string& column, const std::string& weight_column)
    : lines_(path, name), reading_(std::move(reading)) {
  open(path, column, weight_column);
}

void KeyReader::open(const std::string& path, const std::string& key_column,
                     const std::string& weight_column) {
  const FileFormat format = reading_.format;
  if (format == FileFormat::undecided) throw UsageError(reading_.ambiguity);
  if (format == FileFormat::edge_list) {
    throw UsageError(lines_.name() + ": is a graph, not a list of keys" +
                     advice_to_fit(lines_.name()));
  }
  if (format == FileFormat::table || format == FileFormat::numbered_columns)
    return open_key_table(path, key_column, weight_column);
  ignores_weights_ = weight_column == "none";
  if (!weight_column.empty() && !ignores_weights_) {
    throw UsageError(fmt::format(
        "{}: --weight needs a table with a header, or column numbers as in --key 1 --weight 2",
        lines_.name()));
  }
  if (reading_.is_log()) return choose_log_column(key_column);
  if (!key_column.empty() && !reading_.is_declared) {
    throw UsageError(fmt::format(
        R"({}: there is no column "{}" for --key; without a header, give a column's number)",
        lines_.name(), field_excerpt(key_column)));
  }
  has_weights_ = reading_.list.separator != '\0';
  if (reading_.list.header_line > 0)
    uses_ = {{.name = reading_.preview.columns[0].name, .role = "key"}};
}

void KeyReader::choose_log_column(const std::string& key_column) {
  const std::vector<std::string> names = reading_.column_names();
  const bool is_access_log = reading_.format == FileFormat::access_log;
  ColumnRoles roles{lines_.name(), names};
  key_index_ =
      roles.assign_role_to_named_column(kListKeyRole, key_column).value_or(is_access_log ? 0 : 1);
  roles.assign(key_index_, "key");
  if (is_access_log)
    roles.note_rejected_candidate(find_column_index(names, "path", ""), kListKeyRole);
  if (is_access_log || !key_column.empty()) uses_ = roles.role_of_each_column();
}

void KeyReader::open_key_table(const std::string& path, const std::string& key_column,
                               const std::string& weight_column) {
  const TablePreview& preview = reading_.preview;
  const bool has_header = reading_.format == FileFormat::table;
  const std::vector<ColumnPreview>& columns = preview.columns;
  const auto is_amount = [&](std::size_t i) {
    return columns[i].has_numbers() && !has_id_suffix(columns[i].name) &&
           !rank_name_for_role(columns[i].name, {.parts = "time timestamp ts date ttl"});
  };
  ColumnRoles roles{lines_.name(), reading_.column_names()};
  std::optional<std::size_t> key = roles.assign_role_to_named_column(kListKeyRole, key_column);
  std::optional<std::size_t> weight =
      roles.assign_role_to_named_column(kKeyWeightRole, weight_column);
  if (weight_column.empty() && !preview.has_fields_directive) {
    weight = roles.assign_role_by_header(kKeyWeightRole, [&](std::size_t i) {
      return is_amount(i) ? "" : "its cells are not counts";
    });
  }
  // As in other access logs, the client comes first.
  if (!key && preview.has_fields_directive)
    key = roles.assign_role_by_header(
        {.label = "key", .option = "--key", .names = "key c_ip cs_uri_stem cs_uri"});
  if (!key) key = roles.assign_role_by_header(kListKeyRole);
  std::vector<std::size_t> free;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (roles.is_unassigned(i) && !columns[i].name.empty()) free.push_back(i);
  }
  // Of two columns, a number beside a key is its weight, whatever its name.
  if (!weight && key_column.empty() && weight_column.empty() && free.size() == (key ? 1 : 2) &&
      std::ranges::count_if(free, is_amount) > 0) {
    weight = is_amount(free.back()) ? free.back() : free.front();
    roles.assign(*weight, "weight");
    std::erase(free, *weight);
  }
  if (!key && free.size() != 1) {
    throw UsageError(
        fmt::format("{}: has no column named key, and is a table with the columns {}{}",
                    lines_.name(), preview.column_names_text(),
                    command_advice("; --key (/lab/key_column) selects the key column")));
  }
  if (!key) roles.assign(key.emplace(free[0]), "key");
  has_weights_ = weight.has_value();
  weight_index_ = weight.value_or(0);
  // As in `fit` and in a trace, a request counts once, whatever its size.
  if (has_weights_ && weight_column.empty() &&
      columns[weight_index_].has_any_word_in_name("size byte") &&
      rows_are_requests(preview, columns[*key])) {
    roles.assign(weight_index_, "");
    roles.note_rejected_candidate(weight_index_, kKeyWeightRole);
    has_weights_ = false;
  }
  uses_ = roles.role_of_each_column();
  std::vector<std::string> wanted{columns[*key].name};
  if (has_weights_) wanted.push_back(columns[weight_index_].name);
  table_ = has_header ? std::make_unique<TableReader>(path, lines_.name(), "list of keys", wanted)
                      : std::make_unique<TableReader>(path, lines_.name(), preview,
                                                      reading_.column_names());
  key_index_ = has_header ? table_->file_column_of(0) : *key;
  table_->set_key_column(key_index_);
  if (!has_weights_) return;
  const ColumnPreview& weights = columns[weight_index_];
  if (has_header) weight_index_ = table_->file_column_of(1);
  KeyListLayout& layout = reading_.list;
  layout.separator = table_->separator();
  for (const std::string& cell : weights.values) layout.weights.infer_format_from(cell);
  layout.weights.finish_format_inference();
}

void KeyReader::throw_at_line(std::uint64_t line, const std::string& what) const {
  throw UsageError(fmt::format("{}:{}: {}", lines_.name(), line, what));
}

bool KeyReader::read_next_line() {
  while (lines_.next(line_)) {
    if (line_.too_long) {
      throw_at_line(line_.number,
                    fmt::format("a key has at most {} bytes", LineReader::kMaxLineBytes));
    }
    const std::string_view text = trimmed_field(line_.text());
    if (text.empty() ||
        line_.number <= std::max(reading_.list.header_line, reading_.last_banner_line))
      continue;
    if (const char* reason = reading_.list.reason_to_skip(text, !seen_key_)) {
      skipped_.add(reason, line_.number);
      continue;
    }
    seen_key_ = true;
    return true;
  }
  return false;
}

void KeyReader::count_keyless_row() {
  if (keyless_rows_++ == 0) first_keyless_line_ = line_.number;
}

bool KeyReader::next_key_from_table(std::string_view& key, double& weight) {
  for (;; count_keyless_row()) {
    const TableReader::Found found = table_->next();
    if (found == TableReader::Found::end) return false;
    line_.number = table_->line_number();
    if (found == TableReader::Found::bad_row) throw_at_line(line_.number, table_->last_row_error());
    key = trimmed_field(table_->fields()[key_index_]);
    if (key.empty()) continue;
    if (!has_weights_) return true;
    const std::string_view text = table_->fields()[weight_index_];
    const std::optional<double> number = reading_.list.parse_weight(text);
    if (!number) {
      throw_at_line(line_.number,
                    fmt::format("column \"{}\": \"{}\" is not a non-negative number",
                                table_->column_names()[weight_index_], field_excerpt(text)));
    }
    weight = *number;
    return true;
  }
}

bool KeyReader::next_key_from_log(std::string_view& key) {
  LogFields fields{};
  for (; read_next_line(); count_keyless_row()) {
    if (!reading_.split_log_line(line_.text(), fields)) continue;
    key = unquote_key(trimmed_field(fields[key_index_]));
    if (!key.empty()) return true;
  }
  return false;
}

bool KeyReader::next(std::string_view& key, double& weight) {
  weight = 1;
  if (reading_.is_log()) return next_key_from_log(key);
  while (table_ ? next_key_from_table(key, weight) : next_key_from_plain_list(key, weight)) {
    const bool total =
        has_weights_ && total_line_ == 0 && is_total_row({&key, 1}, weight, weight_sum_);
    if (!total) {
      weight_sum_ += weight;
      if (ignores_weights_) weight = 1;
      return true;
    }
    total_line_ = line_.number;
  }
  return false;
}

bool KeyReader::next_key_from_plain_list(std::string_view& key, double& weight) {
  for (;; count_keyless_row()) {
    if (!read_next_line()) return false;
    key = trimmed_field(line_.text());
    if (reading_.list.numbered) key = strip_redis_cli_prefix(key);
    if (!key.empty()) break;
  }
  if (has_weights_) {
    std::string_view text;
    const std::string_view line = key;
    const std::optional<double> found =
        reading_.list.split(line, key, text) ? reading_.list.parse_weight(text) : std::nullopt;
    if (!found) {
      throw_at_line(line_.number, fmt::format("\"{}\" has no weight, unlike the other lines",
                                              field_excerpt(line)));
    }
    weight = *found;
  }
  if (!reading_.list.numbered) {
    ++plain_keys_;
    if (key.find(' ') != key.npos && plain_keys_with_spaces_++ == 0)
      first_line_with_spaces_ = line_.number;
  }
  key = unquote_key(key);
  return true;
}

/// As in CSV, two quotes within a quoted key stand for one.
std::string_view KeyReader::unquote_key(std::string_view key) {
  const std::string_view inner = without_enclosing_quotes(key);
  if (inner.size() == key.size()) return key;
  ++unquoted_keys_;
  if (inner.find('"') == inner.npos) return inner;
  unquoted_.clear();
  for (std::size_t i = 0; i < inner.size(); i += inner.substr(i, 2) == "\"\"" ? 2 : 1)
    unquoted_ += inner[i];
  return unquoted_;
}

/// A banner that has the form of the other lines may be a key, so it can only be pointed out.
std::string KeyReader::describe_keys_with_spaces() const {
  if (plain_keys_with_spaces_ == 0 || 2 * plain_keys_with_spaces_ >= plain_keys_) return {};
  return fmt::format("{} with spaces kept (the first on line {})",
                     format_count_with_noun(plain_keys_with_spaces_, "key"),
                     first_line_with_spaces_);
}

std::string KeyReader::describe_detected_format() const {
  std::vector<std::string> notes{
      lines_.text().encoding(),
      reading_.log_name(),
      uses_.empty() ? "" : describe_column_uses(uses_),
      reading_.format != FileFormat::key_list ? ""
      : !has_weights_                         ? "one key per line"
      : ignores_weights_                      ? "weights ignored"
      : reading_.list.weight_first            ? "weights before the keys"
                                              : "weights after the keys",
      describe_skipped_banner(reading_.last_banner_line),
      reading_.list.numbered ? "redis-cli's numbers removed" : "",
      table_ ? table_->describe_changes() : describe_unquoted_keys(unquoted_keys_),
      describe_keys_with_spaces(),
      total_line_ > 0 ? fmt::format("total on line {} skipped", total_line_) : ""};
  if (keyless_rows_ > 0) {
    notes.push_back(fmt::format("{} without a key skipped (the first on line {})",
                                format_count_with_noun(keyless_rows_, "row"), first_keyless_line_));
  }
  for (const std::string& rows : skipped_.describe_by_cause())
    notes.push_back("skipped (" + rows + ")");
  return join_reader_notes(std::move(notes));
}

}  // namespace shardsim
