#include "sim/records/key_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "sim/config/parse_double.h"
#include "sim/engine/error.h"
#include "sim/records/record_reader.h"
#include "sim/records/table_preview.h"

namespace shardsim {

namespace {

std::string_view without_quotes(std::string_view text) {
  const bool quoted = text.size() > 1 && text.front() == '"' && text.back() == '"';
  return quoted ? text.substr(1, text.size() - 2) : text;
}

std::optional<double> parse_key_weight(std::string_view text) {
  text = without_quotes(trimmed_field(text));
  double number = 0;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = parse_double(text.data(), end, number);
  const bool good = error == std::errc{} && rest == end && number >= 0 && number < 1e300;
  return good ? std::optional{number} : std::nullopt;
}

/// The rest of a line after a redis-cli prefix such as `12) `; empty without such a prefix.
std::string_view strip_redis_cli_prefix(std::string_view line) {
  const std::size_t digits = std::min(line.find_first_not_of("0123456789"), line.size());
  return digits > 0 && line.substr(digits).starts_with(") ") ? line.substr(digits + 2) : "";
}

/// Whether a single-column file has a header, such as user_id.
bool has_single_column_header(const TablePreview& preview) {
  const auto is_word = [](std::string_view text) {
    return std::ranges::none_of(text, [](char c) { return c != '_' && c != ' ' && c < 'A'; });
  };
  const ColumnPreview& keys = preview.columns[0];
  return preview.header ||
         (preview.names && keys.has_any_word_in_name("key id") && is_word(keys.name) &&
          preview.rows > 1 && std::ranges::none_of(keys.values, is_word));
}

}  // namespace

KeyReader::KeyReader(const std::string& path, const std::string& name, const std::string& column)
    : lines_(path, name) {
  const TablePreview preview = preview_table(lines_);
  const bool table = lines_.text().has_synthetic_header() ||
                     (preview.columns.size() > 1 && preview.separator != ' ' &&
                      (preview.header || (preview.names && preview.find_column_named_any_of("key") <
                                                               preview.columns.size())));
  if (table || !column.empty()) {
    open_table(preview, column);
    table_ = std::make_unique<TableReader>(path, name, "list of keys", wanted_);
    return;
  }
  if (preview.columns.size() == 1 && has_single_column_header(preview)) {
    header_ = preview.line;
  } else {
    detect_weight_format();
  }
  seen_key_ = false;
  lines_.rewind();
}

void KeyReader::open_table(const TablePreview& preview, const std::string& column) {
  constexpr const char* kCounts = "request count hit call access frequency weight load";
  const std::vector<ColumnPreview>& columns = preview.columns;
  const auto is_weight = [&](const ColumnPreview& c, const char* words) {
    return c.filled > 0 && c.numbers && c.has_any_word_in_name(words) && c.name != column;
  };
  const ColumnPreview* weight = nullptr;
  for (const char* words : {kCounts, "size byte"}) {
    for (const ColumnPreview& c : columns) {
      if (weight == nullptr && is_weight(c, words)) weight = &c;
    }
  }
  std::string key = column;
  if (key.empty()) {
    std::vector<std::string> possible;
    for (const ColumnPreview& c : columns) {
      if (&c != weight && !c.name.empty()) possible.push_back(c.name);
    }
    const std::size_t named = preview.find_column_named_any_of("key");
    if (named < columns.size()) possible = {columns[named].name};
    if (possible.size() != 1) {
      throw UsageError(fmt::format(
          "{}: is a table with the columns {}; --key (/lab/key_column) selects the key column",
          lines_.name(), preview.column_names_text()));
    }
    key = possible[0];
  }
  wanted_ = {key};
  if (weight != nullptr) wanted_.push_back(weight->name);
}

void KeyReader::throw_at_line(std::uint64_t line, const std::string& what) const {
  throw UsageError(fmt::format("{}:{}: {}", lines_.name(), line, what));
}

bool KeyReader::next_line() {
  while (lines_.next(line_)) {
    if (line_.too_long) {
      throw_at_line(line_.number,
                    fmt::format("a key has at most {} bytes", LineReader::kMaxLineBytes));
    }
    const std::string_view text = trimmed_field(line_.text());
    const bool comment = !seen_key_ && (text == "#" || text.starts_with("# "));
    if (text.empty() || comment || line_.number == header_) continue;
    seen_key_ = true;
    return true;
  }
  return false;
}

bool KeyReader::split_key_and_weight(std::string_view line, std::string_view& key,
                                     std::string_view& weight) const {
  line = trimmed_field(line);
  const std::size_t at = weight_first_ ? line.find(separator_) : line.rfind(separator_);
  if (at == line.npos || at == 0) return false;
  key = trimmed_field(weight_first_ ? line.substr(at + 1) : line.substr(0, at));
  weight = weight_first_ ? line.substr(0, at) : line.substr(at + 1);
  return !key.empty();
}

void KeyReader::detect_weight_format() {
  constexpr std::size_t kPreviewLines = 1000;
  struct Form {
    char separator;
    bool weight_first;
  };
  // `sort | uniq -c` writes the number first.
  for (const Form form : {Form{'\t', false}, Form{',', false}, Form{';', false}, Form{' ', true},
                          Form{' ', false}, Form{'\t', true}, Form{',', true}, Form{';', true}}) {
    separator_ = form.separator;
    weight_first_ = form.weight_first;
    lines_.rewind();
    seen_key_ = false;
    std::size_t seen = 0;
    std::size_t weighed = 0;
    std::size_t numbered = 0;
    bool distinct = true;
    std::set<std::string, std::less<>> keys;
    for (; distinct && seen < kPreviewLines && next_line(); ++seen) {
      const std::string_view line = trimmed_field(line_.text());
      numbered += strip_redis_cli_prefix(line).empty() ? 0 : 1;
      std::string_view key;
      std::string_view weight;
      if (!split_key_and_weight(line, key, weight) || !parse_key_weight(weight)) continue;
      // Two numbers, such as 52.5,13.4, are coordinates rather than a weight and a key.
      if (weight_first_ && separator_ != ' ' && parse_key_weight(key)) continue;
      ++weighed;
      // Duplicate keys suggest that the separator is part of the key, as in 52.5,13.4 and
      // 52.5,13.7.
      distinct = (separator_ == '\t' && !weight_first_) || keys.emplace(key).second;
    }
    numbered_ = seen > 0 && numbered == seen;
    if (numbered_) break;
    // Accept this line format if 90% of the lines have a weight; next() rejects the others.
    if (distinct && weighed > 0 && weighed * 10 >= seen * 9) return;
  }
  separator_ = '\0';
}

bool KeyReader::next_row(std::string_view& key, double& weight) {
  for (;;) {
    const TableReader::Found found = table_->next();
    if (found == TableReader::Found::end) return false;
    if (found == TableReader::Found::bad_row) throw_at_line(table_->line(), table_->problem());
    key = trimmed_field(table_->fields()[table_->file_column_of(0)]);
    weight = 1;
    if (wanted_.size() > 1) {
      const std::string_view text = table_->fields()[table_->file_column_of(1)];
      const std::optional<double> number = parse_key_weight(text);
      if (!number) {
        throw_at_line(table_->line(),
                      fmt::format("column \"{}\": \"{}\" is not a non-negative number", wanted_[1],
                                  field_excerpt(text)));
      }
      weight = *number;
    }
    if (!key.empty()) return true;
  }
}

bool KeyReader::next(std::string_view& key, double& weight) {
  if (table_) return next_row(key, weight);
  if (!next_line()) return false;
  key = trimmed_field(line_.text());
  weight = 1;
  if (numbered_) key = strip_redis_cli_prefix(key);
  if (separator_ != '\0') {
    std::string_view text;
    const std::string_view line = key;
    const std::optional<double> found =
        split_key_and_weight(line, key, text) ? parse_key_weight(text) : std::nullopt;
    if (!found) {
      throw_at_line(line_.number, fmt::format("\"{}\" has no weight, unlike the other lines",
                                              field_excerpt(line)));
    }
    weight = *found;
  }
  key = without_quotes(key);
  return true;
}

std::string KeyReader::describe_detected_format() const {
  std::string text = lines_.text().encoding();
  const auto add = [&](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  if (table_) add(fmt::format("keys \"{}\"", wanted_[0]));
  if (table_ && wanted_.size() > 1) add(fmt::format("weights \"{}\"", wanted_[1]));
  if (separator_ != '\0') add("weights beside the keys");
  return text;
}

}  // namespace shardsim
