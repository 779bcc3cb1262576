#include "sim/records/json_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <tuple>

#include "sim/config/json_value.h"
#include "sim/config/unicode.h"
#include "sim/engine/error.h"
#include "sim/records/line_sample.h"
#include "sim/records/skipped_rows.h"

namespace shardsim {

namespace {

constexpr std::size_t kMaxJsonObjectBytes = std::size_t{1} << 20;
constexpr std::size_t kJsonDiscoveryBytes = std::size_t{2} << 20;
constexpr std::size_t kMaxJsonColumns = 1000;
constexpr std::string_view kJsonSpace = " \t\r\n";

bool is_json_space(char c) { return c == ' ' || c == '\n' || c == '\t' || c == '\r'; }

/// The offset of the quote that closes the string opened at `opening`; npos if its line ends first.
std::size_t closing_json_quote(std::string_view text, std::size_t opening) {
  for (std::size_t i = opening + 1; i < text.size() && text[i] != '\n'; ++i) {
    if (text[i] == '"') return i;
    if (text[i] == '\\') ++i;
  }
  return text.npos;
}

/// Parses one object, and calls `visit(name, text)` for each member that is not an object.
template <class Visit>
class JsonFlattener {
 public:
  JsonFlattener(std::string_view text, const Visit& visit) : text_(text), visit_(visit) {}

  /// Returns false if the object is malformed.
  bool parse_object(std::size_t depth = 0) {
    if (depth > kMaxJsonDepth || !take('{')) return false;
    if (take('}')) return true;
    const std::size_t prefix = name_.size();
    do {
      name_.resize(prefix);
      std::string_view member;
      if (peek() != '"' || !parse_string(member)) return false;
      name_ += member;
      if (!take(':')) return false;
      if (peek() == '{') {
        name_ += '.';
        if (!parse_object(depth + 1)) return false;
        continue;
      }
      std::string_view value;
      if (!(peek() == '"'   ? parse_string(value)
            : peek() == '[' ? parse_array_as_text(value)
                            : parse_number_or_keyword(value)))
        return false;
      visit_(name_, value);
    } while (take(','));
    return take('}');
  }
  std::size_t parsed_bytes() const { return at_; }

 private:
  char peek() {
    while (at_ < text_.size() && is_json_space(text_[at_])) ++at_;
    return at_ < text_.size() ? text_[at_] : '\0';
  }
  bool take(char c) {
    if (peek() != c) return false;
    ++at_;
    return true;
  }
  bool parse_string(std::string_view& value) {
    const std::size_t opening = at_;
    const std::size_t closing = closing_json_quote(text_, opening);
    if (closing == text_.npos) return false;
    at_ = closing + 1;
    value = text_.substr(opening + 1, closing - opening - 1);
    if (value.find('\\') == value.npos) return true;
    try {
      scratch_.clear();
      split_at_invalid_utf8(
          value,
          [this](std::string_view valid) {
            scratch_ += parse_json(fmt::format("\"{}\"", valid), "").text;
          },
          [this](unsigned char byte) { scratch_ += static_cast<char>(byte); });
      value = scratch_;
    } catch (const UsageError&) {
      return false;
    }
    return true;
  }
  /// Takes an array as its text without white space.
  bool parse_array_as_text(std::string_view& value) {
    scratch_.clear();
    for (int depth = 0; peek() != '\0';) {
      const char c = text_[at_];
      const std::size_t last = c == '"' ? closing_json_quote(text_, at_) : at_;
      if (last == text_.npos) return false;
      scratch_ += text_.substr(at_, last + 1 - at_);
      at_ = last + 1;
      depth += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
      value = scratch_;
      if (depth == 0) return c == ']';
    }
    return false;
  }
  bool parse_number_or_keyword(std::string_view& value) {
    const std::size_t begin = at_;
    const auto ends_word = [](char c) { return c == ',' || c == '}' || is_json_space(c); };
    while (at_ < text_.size() && !ends_word(text_[at_])) ++at_;
    value = text_.substr(begin, at_ - begin);
    if (value == "null" || value == "NaN" || value == "Infinity" || value == "-Infinity") {
      value = {};
      return true;
    }
    const auto is_numeric = [](char c) {
      return (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '+' || c == 'e' || c == 'E';
    };
    return (!value.empty() && std::ranges::all_of(value, is_numeric)) || value == "true" ||
           value == "false";
  }

  std::string_view text_;
  const Visit& visit_;
  std::size_t at_{};
  std::string name_;
  std::string scratch_;
};

void append_csv_field(std::string& row, std::string_view field) {
  const auto needs_quotes = [](char c) {
    return c == ',' || c == '"' || c == '\r' || c == '\n' || c == JsonTable::kBadRow[0];
  };
  if (std::ranges::none_of(field, needs_quotes)) {
    row += field;
    return;
  }
  row += '"';
  for (const char c : field) row.append(c == '"' ? 2 : 1, c);
  row += '"';
}

/// The offset of the first object if most lines are objects; npos otherwise. A single name above
/// the objects is no banner, but the header of a column of JSON texts.
std::size_t find_json_lines_below_banner(std::string_view text) {
  LineSample sample;
  std::size_t first_object = text.npos;
  bool has_header = false;
  for (std::size_t at = 0, end = 0; at < text.size() && !sample.is_full(); at = end + 1) {
    end = std::min(text.find('\n', at), text.size());
    std::string_view line = text.substr(at, end - at);
    line = line.substr(0, line.find_last_not_of(kJsonSpace) + 1);
    if (line.empty()) continue;
    const bool is_object =
        line.starts_with('{') && line.ends_with('}') && JsonTable::looks_like_json(line);
    sample.add(sample.lines + 1, is_object);
    if (is_object) first_object = std::min(first_object, at);
    if (sample.matches == 0) has_header = line.find_first_of(" }`") == line.npos;
  }
  return sample.most_lines_match() && !has_header ? first_object : text.npos;
}

}  // namespace

bool JsonTable::looks_like_json(std::string_view text) {
  const std::size_t brace = text.find_first_not_of(" \t\r\n[");
  if (brace == text.npos || text[brace] != '{') return false;
  // Single quotes, as Python prints them, count too, so that the error message is about JSON.
  const std::size_t quote = text.find_first_not_of(kJsonSpace, brace + 1);
  if (quote == text.npos || (text[quote] != '"' && text[quote] != '\'')) return false;
  const std::size_t closing = text.find(text[quote], quote + 1);
  const std::size_t colon =
      closing == text.npos ? closing : text.find_first_not_of(kJsonSpace, closing + 1);
  return colon != text.npos && text[colon] == ':';
}

std::unique_ptr<JsonTable> JsonTable::try_create(std::string_view input_prefix,
                                                 const std::string& name, Source remaining_input) {
  const std::size_t begin =
      looks_like_json(input_prefix) ? 0 : find_json_lines_below_banner(input_prefix);
  if (begin == input_prefix.npos) return {};
  std::unique_ptr<JsonTable> table{
      new JsonTable{input_prefix.substr(begin), name, std::move(remaining_input)}};
  table->last_banner_line_ =
      static_cast<std::uint64_t>(std::ranges::count(input_prefix.substr(0, begin), '\n'));
  table->line_ += table->last_banner_line_;
  table->refill_buffer();
  table->enter_longest_nested_array();
  table->discover_columns();
  table->append_row(table->columns_);
  return table;
}

void JsonTable::refill_buffer() {
  if (input_ended_ || text_.size() - at_ > kMaxJsonObjectBytes) return;
  // The indentation of the current line is kept for skip_malformed_object().
  const std::size_t dropped = at_ - std::min<std::size_t>(at_, 256);
  text_.erase(0, dropped);
  at_ -= dropped;
  constexpr std::size_t kBlockBytes = std::size_t{64} * 1024;
  while (!input_ended_ && text_.size() < kJsonDiscoveryBytes + kMaxJsonObjectBytes) {
    const std::size_t before = text_.size();
    text_.resize(before + kBlockBytes);
    text_.resize(before + more_(text_.data() + before, kBlockBytes));
    input_ended_ = text_.size() == before;
  }
}

/// If the input is one object, moves into its longest array of objects. An array that outlasts the
/// buffer is the longest.
void JsonTable::enter_longest_nested_array() {
  const std::string_view text = text_;
  struct Array {
    std::size_t begin{};  ///< offset after the bracket; 0 for none
    std::size_t size{};
    int depth{};
    std::string_view name{};
  } open, longest;
  std::string_view last_string;
  int depth = 0;
  std::size_t i = text.find_first_not_of(kJsonSpace);
  if (text[i] != '{') return;
  for (; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"') {
      const std::size_t closing = closing_json_quote(text, i);
      if (closing == text.npos && text.find('\n', i) != text.npos) return;
      if (closing == text.npos) break;
      last_string = text.substr(i, closing + 1 - i);
      i = closing;
    } else if (c == '{' || c == '[') {
      // An unclosed line of JSON Lines, followed by the next one.
      if (c == '{' && depth > 0 && open.begin == 0 &&
          text[text.find_last_not_of(kJsonSpace, i - 1)] != ':' && text[i - 1] == '\n') {
        return;
      }
      ++depth;
      const std::size_t next = text.find_first_not_of(kJsonSpace, i + 1);
      if (c == '[' && open.begin == 0 && next != text.npos && text[next] == '{') {
        open = {.begin = i + 1, .depth = depth, .name = last_string};
      }
    } else if (c == '}' || c == ']') {
      if (open.begin > 0 && depth == open.depth) {
        open.size = i - open.begin;
        if (open.size > longest.size) longest = open;
        open = {};
      }
      if (--depth > 0) continue;
      if (text.find_first_not_of(kJsonSpace, i + 1) != text.npos) return;
      break;
    }
  }
  const Array& rows = open.begin > 0 ? open : longest;
  wrapper_ = rows.name;
  advance_to_byte_offset(rows.begin);
}

void JsonTable::discover_columns() {
  const auto start = std::tuple{at_, line_};
  std::uint64_t first_line = 0;
  bool any_object = false;
  while (at_ < kJsonDiscoveryBytes || first_line == 0) {
    const std::size_t known = columns_.size();
    const Found found = parse_next_object(true);
    if (found == Found::end) break;
    if (found == Found::malformed) columns_.resize(known);
    any_object = any_object || found == Found::object;
    if (first_line == 0) first_line = object_line_;
  }
  if (!any_object || columns_.empty()) {
    throw UsageError(fmt::format(
        "{}:{}: this is not valid JSON, or the object is larger than 1 MiB; expected one object "
        "per row, such as {{\"time\": 5, \"key\": \"a\"}}",
        name_, first_line));
  }
  std::tie(at_, line_) = start;
}

void JsonTable::advance_to_byte_offset(std::size_t offset) {
  line_ += static_cast<std::uint64_t>(std::count(text_.data() + at_, text_.data() + offset, '\n'));
  at_ = offset;
}

JsonTable::Found JsonTable::parse_next_object(bool add_new_columns) {
  do {
    if (!add_new_columns) refill_buffer();
    const char* const between_objects = wrapper_.empty() ? " \t\r\n,[]" : " \t\r\n,";
    advance_to_byte_offset(std::min(text_.find_first_not_of(between_objects, at_), text_.size()));
  } while (!add_new_columns && !input_ended_ && text_.size() - at_ <= kMaxJsonObjectBytes);
  if (at_ == text_.size() || text_[at_] == ']') return Found::end;
  object_line_ = line_;
  fields_.resize(columns_.size());
  for (std::string& field : fields_) field.clear();
  std::size_t column = 0;  // most objects have their members in the same order
  const auto store = [&](const std::string& name, std::string_view value) {
    if (column >= columns_.size() || columns_[column] != name) {
      column = static_cast<std::size_t>(std::ranges::find(columns_, name) - columns_.begin());
    }
    if (column == columns_.size() && add_new_columns) {
      if (column == kMaxJsonColumns) {
        throw UsageError(fmt::format(
            "{}:{}: the JSON has more than {} different members; expected one object per row",
            name_, line_, kMaxJsonColumns));
      }
      columns_.push_back(name);
      fields_.emplace_back();
    }
    if (column < columns_.size()) {
      fields_[column++] = value;
    } else if (late_member_.empty()) {
      late_member_ = fmt::format("\"{}\" first appears on line {} and is not used", name, line_);
    }
  };
  JsonFlattener parser{std::string_view{text_}.substr(at_, kMaxJsonObjectBytes), store};
  if (!parser.parse_object()) {
    skip_malformed_object();
    return Found::malformed;
  }
  advance_to_byte_offset(at_ + parser.parsed_bytes());
  return Found::object;
}

/// Skips the rest of an object whose members have their own lines, or else the line.
void JsonTable::skip_malformed_object() {
  const std::size_t line_begin = at_ == 0 ? 0 : text_.rfind('\n', at_ - 1) + 1;
  const std::string indent = text_.substr(line_begin, at_ - line_begin);
  const std::size_t line_end = std::min(text_.find('\n', at_), text_.size());
  const bool one_per_line = indent.find_first_not_of(" \t") == indent.npos;
  if (!one_per_line || line_end - at_ > kMaxJsonObjectBytes) {
    throw UsageError(fmt::format(
        "{}:{}: this is not valid JSON, or it is larger than 1 MiB: {}", name_, line_,
        compact_json_text(
            JsonValue::of_string(text_.substr(at_, std::min<std::size_t>(line_end - at_, 60))))));
  }
  const bool several_lines =
      text_[at_] == '{' && text_.find_first_not_of(" \t\r", at_ + 1) == line_end;
  const std::size_t closing = several_lines ? text_.find("\n" + indent + "}", at_) : line_end;
  if (closing == text_.npos && !input_ended_) {
    throw UsageError(fmt::format("{}:{}: the JSON object is not closed", name_, line_));
  }
  advance_to_byte_offset(closing == text_.npos ? text_.size()
                                               : closing + (several_lines ? indent.size() + 2 : 0));
}

void JsonTable::append_row(const std::vector<std::string>& fields) {
  const std::size_t begin = table_.size();
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (i > 0) table_ += ',';
    append_csv_field(table_, fields[i]);
  }
  table_ += '\n';
  output_line_ += static_cast<std::uint64_t>(
      std::count(table_.data() + begin, table_.data() + table_.size(), '\n'));
}

std::size_t JsonTable::read(char* to, std::size_t room) {
  if (sent_ == table_.size()) {
    table_.clear();
    sent_ = 0;
    while (table_.size() < room) {
      const Found found = parse_next_object(false);
      if (found == Found::end) break;
      for (; output_line_ < object_line_; ++output_line_) table_ += '\n';
      if (found == Found::object) {
        append_row(fields_);
      } else {
        table_.append(kBadRow) += '\n';
        ++output_line_;
      }
    }
  }
  const std::size_t size = std::min(room, table_.size() - sent_);
  std::memcpy(to, table_.data() + sent_, size);
  sent_ += size;
  return size;
}

std::string JsonTable::describe_format() const {
  return join_reader_notes({"JSON" + (wrapper_.empty() ? "" : ", the array " + wrapper_) +
                                (late_member_.empty() ? "" : " (" + late_member_ + ")"),
                            describe_skipped_banner(last_banner_line_)});
}

}  // namespace shardsim
