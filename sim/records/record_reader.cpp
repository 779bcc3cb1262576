#include "sim/records/record_reader.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "sim/config/text.h"
#include "sim/config/unicode.h"

namespace shardsim {

namespace {

bool blank(char c) { return c == ' ' || c == '\t'; }

constexpr std::array<bool, 256> kWordSeparators = [] {
  std::array<bool, 256> between{};
  for (const char c : std::string_view{" \t,;"}) between[static_cast<unsigned char>(c)] = true;
  return between;
}();

bool is_word_separator(char c) { return kWordSeparators[static_cast<unsigned char>(c)]; }

/// The quote that closes the word whose opening quote is at `opening`; null if there is none.
char* closing_quote(char* opening, char* end) {
  for (char* at = opening + 1; at != end; ++at) {
    if (*at != '"') continue;
    if (at + 1 == end || is_word_separator(at[1])) return at;
    if (*++at != '"') return nullptr;
  }
  return nullptr;
}

/// The bars of a line, without SQL's operator " || ".
std::size_t count_separating_bars(std::string_view text) {
  auto count = static_cast<std::size_t>(std::ranges::count(text, '|'));
  for (std::size_t at = text.find(" ||"); at != text.npos; at = text.find(" ||", at + 1))
    count -= 2;
  return count;
}

constexpr std::string_view kFieldsDirective = "#Fields:";

/// With commas between the names, as Exchange writes them, the file is ordinary CSV.
bool is_fields_directive(std::string_view line) {
  return line.starts_with(kFieldsDirective) && line.find(',') == line.npos &&
         !trimmed_field(line.substr(kFieldsDirective.size())).empty();
}

}  // namespace

RecordReader::Found RecordReader::next_printed_row() {
  if (!read_printed_row(lines_, *printed_, printed_cells_, line_)) return Found::end;
  fields_.assign(printed_cells_.begin(), printed_cells_.end());
  if (fields_.empty()) fields_.emplace_back();
  if (!line_.too_long) return Found::row;
  problem_ = "the row is longer than 1 MiB";
  return Found::bad_row;
}

bool RecordReader::has_unquoted_free_text() const {
  const std::string_view text = line_.text();
  return free_text_ && separator_ == '|' && expected_ > 1 && !text.starts_with('"') &&
         text.find("|\"") == text.npos && count_separating_bars(text) >= *free_text_ &&
         !is_sql_client_decoration(text);
}

void RecordReader::split_around_free_text() {
  const bool is_last_field = *free_text_ + 1 == expected_;
  std::size_t bars = count_separating_bars(line_.text());
  std::size_t further_lines = 0;
  for (; is_last_field || bars + 1 < expected_; ++further_lines) {
    const std::size_t size = line_.size;
    if (!lines_.append_next_line(line_)) break;
    const std::string_view next = line_.text().substr(line_.text().find('\n', size) + 1);
    const std::size_t own_bars = count_separating_bars(next);
    if (is_last_field && (own_bars >= *free_text_ || is_sql_client_decoration(next))) break;
    bars += own_bars;
  }
  lines_.undo_append(line_);
  for (; further_lines > 0; --further_lines) lines_.append_next_line(line_);
  split_fields();
  if (fields_.size() <= expected_) return;
  const auto first = fields_.begin() + static_cast<std::ptrdiff_t>(*free_text_);
  const auto last = first + static_cast<std::ptrdiff_t>(fields_.size() - expected_);
  *first = {first->data(), last->data() + last->size()};
  fields_.erase(first + 1, last + 1);
}

RecordReader::Found RecordReader::next() {
  if (printed_) return next_printed_row();
  while (lines_.next(line_)) {
    fields_.clear();
    if (line_.too_long) {
      problem_ = "the row is longer than 1 MiB";
      return Found::bad_row;
    }
    if (line_.size == 0) continue;
    if (line_.text() == JsonTable::kBadRow && lines_.text().has_synthetic_header()) {
      problem_ = "this is not a valid JSON object";
      return Found::bad_row;
    }
    if (separator_ == ' ') {
      if (is_fields_directive(line_.text())) {
        read_fields_directive();
        return Found::row;
      }
      if (!declared_names_.empty() && !trimmed_field(line_.text()).empty())
        return split_declared_fields();
      split_into_word_fields();
      if (fields_.empty()) continue;
      return Found::row;
    }
    if (has_unquoted_free_text()) {
      split_around_free_text();
    } else if (std::memchr(line_.first, '"', line_.size) == nullptr) {
      split_fields();
    } else if (read_until_quotes_close()) {
      split_quoted_fields();
    } else {
      lines_.undo_append(line_);
      problem_ = "a quote is not closed";
      return Found::bad_row;
    }
    const auto empty = [](std::string_view f) { return trimmed_field(f).empty(); };
    if (fields_[0].empty() || blank(fields_[0][0])) {
      if (std::ranges::all_of(fields_, empty)) continue;
    }
    return Found::row;
  }
  return Found::end;
}

void RecordReader::split_fields() {
  const char* at = line_.first;
  const char* const end = at + line_.size;
  for (;;) {
    const void* const found = std::memchr(at, separator_, static_cast<std::size_t>(end - at));
    const char* const last = found != nullptr ? static_cast<const char*>(found) : end;
    fields_.emplace_back(at, static_cast<std::size_t>(last - at));
    if (found == nullptr) return;
    at = last + 1;
  }
}

void RecordReader::split_into_word_fields() {
  char* at = line_.first;
  char* const end = at + line_.size;
  while (true) {
    while (at != end && is_word_separator(*at)) ++at;
    if (at == end) return;
    char* const first = at;
    if (char* const closing = *at == '"' ? closing_quote(at, end) : nullptr) {
      char* last = first + 1;
      for (at = last; at != closing; at += *at == '"' ? 2 : 1) *last++ = *at;
      fields_.emplace_back(first + 1, static_cast<std::size_t>(last - first - 1));
      at = closing + 1;
      continue;
    }
    while (at != end && !is_word_separator(*at)) ++at;
    const std::string_view word{first, static_cast<std::size_t>(at - first)};
    if (word == "->" || word == "=>" || word == "-->" || word == "\xe2\x86\x92") continue;
    fields_.push_back(word);
  }
}

void RecordReader::split_at_blanks(std::string_view text) {
  declared_values_.clear();
  const char separator = trimmed_field(text).find('\t') == text.npos ? ' ' : '\t';
  if (separator == ' ') text = trimmed_field(text);
  for (;;) {
    // A quoted string may contain the separator.
    std::size_t end = 0;
    while (end < text.size() && text[end] == '"')
      end = std::min(text.find('"', end + 1), text.size() - 1) + 1;
    end = text.find(separator, end);
    declared_values_.push_back(without_enclosing_quotes(text.substr(0, end)));
    if (end == text.npos) return;
    text.remove_prefix(end + 1);
    if (separator == ' ') text = trimmed_field(text);
  }
}

void RecordReader::read_fields_directive() {
  split_at_blanks(trimmed_field(line_.text().substr(kFieldsDirective.size())));
  if (declared_names_.empty())
    declared_names_.assign(declared_values_.begin(), declared_values_.end());
  declared_columns_.clear();
  for (const std::string_view name : declared_values_) {
    std::size_t column = declared_columns_.size();
    if (column >= declared_names_.size() || declared_names_[column] != name)
      column = static_cast<std::size_t>(std::ranges::find(declared_names_, name) -
                                        declared_names_.begin());
    declared_columns_.push_back(column);
  }
  fields_.assign(declared_names_.begin(), declared_names_.end());
}

RecordReader::Found RecordReader::split_declared_fields() {
  if (line_.text().starts_with('#')) {  // another directive, which callers skip as a comment
    fields_.assign(declared_names_.size() + 1, "#");
    return Found::row;
  }
  split_at_blanks(line_.text());
  while (declared_values_.size() > declared_columns_.size() && declared_values_.back().empty())
    declared_values_.pop_back();
  if (declared_values_.size() != declared_columns_.size()) {
    problem_ = "the row does not have the columns of the #Fields line";
    return Found::bad_row;
  }
  fields_.assign(declared_names_.size(), "");
  for (std::size_t i = 0; i < declared_values_.size(); ++i) {
    // The format writes "-" for a field without a value.
    if (declared_columns_[i] < fields_.size() && declared_values_[i] != "-")
      fields_[declared_columns_[i]] = declared_values_[i];
  }
  return Found::row;
}

bool RecordReader::read_until_quotes_close() {
  enum class In : std::uint8_t { front, plain, quoted, after_quote } in{In::front};
  std::size_t at = 0;
  std::size_t fields = 1;
  std::size_t filled = 0;  // 1-based index of the last non-empty field
  for (bool one_line = true;; one_line = false) {
    for (; at < line_.size; ++at) {
      const char c = line_.first[at];
      if (in == In::quoted) {
        if (c != '"') continue;
        const bool twice = at + 1 < line_.size && line_.first[at + 1] == '"';
        if (twice) {
          ++at;
        } else {
          in = In::after_quote;
        }
      } else if (c == separator_) {
        in = In::front;
        ++fields;
      } else if (in == In::front && c == '"') {
        in = In::quoted;
        filled = fields;
      } else if (!blank(c)) {
        if (in == In::after_quote) return false;
        in = In::plain;
        filled = fields;
      }
    }
    if (in != In::quoted) {
      return one_line || expected_ == 0 || (fields >= expected_ && filled <= expected_);
    }
    if (!lines_.append_next_line(line_)) return false;
  }
}

void RecordReader::split_quoted_fields() {
  char* at = line_.first;
  char* const end = at + line_.size;
  for (;;) {
    char* first = at;
    while (first != end && blank(*first) && *first != separator_) ++first;
    if (first == end || *first != '"') {
      char* const last = std::find(at, end, separator_);
      fields_.emplace_back(at, static_cast<std::size_t>(last - at));
      at = last;
    } else {
      char* last = ++first;
      for (at = first;; ++at) {
        if (*at == '"') {
          if (at + 1 == end || at[1] != '"') break;
          ++at;
        }
        *last++ = *at;
      }
      fields_.emplace_back(first, static_cast<std::size_t>(last - first));
      at = std::find(at, end, separator_);
    }
    if (at == end) return;
    ++at;
  }
}

std::optional<std::uint64_t> find_fields_directive(LineReader& lines) {
  constexpr std::uint64_t kMaxLinesAbove = 50;
  std::optional<std::uint64_t> found;
  lines.rewind();
  for (TextLine line; !found && lines.next(line) && line.number <= kMaxLinesAbove;) {
    if (is_fields_directive(line.text())) found = line.number;
  }
  lines.rewind();
  return found;
}

std::string_view without_enclosing_quotes(std::string_view text) {
  const bool quoted = text.size() > 1 && text.front() == '"' && text.back() == '"';
  return quoted ? text.substr(1, text.size() - 2) : text;
}

std::string_view trimmed_field(std::string_view field) {
  while (!field.empty() && blank(field.front())) field.remove_prefix(1);
  while (!field.empty() && blank(field.back())) field.remove_suffix(1);
  return field;
}

bool is_missing_value(std::string_view field) {
  if (field.size() > 6) return false;
  constexpr std::array<std::string_view, 14> kMarkers{"",     "-",    "NULL", "null",  "\\N",
                                                      "n/a",  "N/A",  "#N/A", "NaN",   "nan",
                                                      "None", "<NA>", "NaT",  "(null)"};
  return std::ranges::contains(kMarkers, field);
}

std::string field_excerpt(std::string_view field) {
  std::string text = escape_invalid_utf8(utf8_prefix(field, 40));
  for (char& c : text) {
    if (static_cast<unsigned char>(c) < 0x20) c = '?';
  }
  return field.size() > 40 ? text + "..." : text;
}

}  // namespace shardsim
