#include "sim/config/json_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <nlohmann/json.hpp>
#include <set>

#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/config/text.h"
#include "sim/config/unicode.h"
#include "sim/engine/error.h"

namespace shardsim {

namespace {

auto line_number_at(std::string_view text, std::size_t offset) {
  return 1 + std::ranges::count(text.substr(0, offset), '\n');
}

bool is_space(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }
bool is_unquoted_token_char(char c) {
  return is_alphanumeric(c) || std::string_view{"_.+-$"}.find(c) != std::string_view::npos;
}

/// A lexical token. `text` is a quoted string, and `word` is any unquoted run such as a number or a
/// keyword.
struct Token {
  enum class Kind : std::uint8_t { end, text, word, character, open_comment };
  Kind kind{Kind::end};
  std::size_t begin{};
  std::size_t end{};
};

/// The first token at or after `offset`, skipping whitespace and comments. An unterminated
/// string ends at the end of its line.
Token token_after(std::string_view text, std::size_t offset) {
  for (; offset < text.size(); ++offset) {
    const std::string_view rest = text.substr(offset);
    if (is_space(rest[0])) continue;
    const bool line = rest.starts_with("//");
    if (!line && !rest.starts_with("/*")) break;
    const std::size_t end = rest.find(line ? "\n" : "*/", 2);
    if (end == rest.npos && !line) return {Token::Kind::open_comment, offset, text.size()};
    offset = end == rest.npos ? text.size() - 1 : offset + end + (line ? 0 : 1);
  }
  if (offset >= text.size()) return {Token::Kind::end, text.size(), text.size()};
  Token t{Token::Kind::character, offset, offset + 1};
  if (text[offset] == '"') {
    t.kind = Token::Kind::text;
    while (t.end < text.size() && text[t.end] != '"' && text[t.end] != '\n') {
      t.end += text[t.end] == '\\' ? 2 : 1;
    }
    t.end = std::min(t.end + 1, text.size());
  } else if (is_unquoted_token_char(text[offset])) {
    t.kind = Token::Kind::word;
    while (t.end < text.size() && is_unquoted_token_char(text[t.end])) ++t.end;
  } else {
    while (t.end < text.size() && is_utf8_continuation_byte(text[t.end])) ++t.end;
  }
  return t;
}

/// A syntax error: its byte offset and message.
struct JsonSyntaxError {
  std::size_t at{};
  std::string what;
};

/// Explains why the parser stopped at an offset. The prefix before that offset is valid, so the
/// open brackets and the previous token determine what was expected.
class SyntaxErrorDiagnoser {
 public:
  SyntaxErrorDiagnoser(std::string_view text, std::size_t stop_offset)
      : text_(text), stop_offset_(stop_offset) {
    // Skip a UTF-8 byte order mark.
    std::size_t at = text.starts_with("\xEF\xBB\xBF") ? 3 : 0;
    for (token_ = token_after(text, at); token_.end <= stop_offset && token_is_valid_json();
         token_ = token_after(text, at)) {
      at = token_.end;
      consume_token(text[token_.begin]);
    }
    previous_end_ = at;
  }

  JsonSyntaxError diagnose() const {
    switch (token_.kind) {
      case Token::Kind::end:
        return {previous_end_, unexpected_end_message()};
      case Token::Kind::open_comment:
        return {token_.begin, "a comment is not closed; \"*/\" is missing"};
      case Token::Kind::text:
        if (!nlohmann::ordered_json::accept(current_token_text())) return string_literal_error();
        break;
      default:
        break;
    }
    return {token_.begin, unexpected_token_message()};
  }

 private:
  /// The kind of the previous token.
  enum class Previous : std::uint8_t { nothing, opening, comma, key, colon, value };

  void consume_token(char first) {
    const bool key = !open_.empty() && text_[open_.back()] == '{' &&
                     (previous_ == Previous::opening || previous_ == Previous::comma);
    if (first == '{' || first == '[') {
      open_.push_back(token_.begin);
      previous_ = Previous::opening;
    } else if (first == ',') {
      previous_ = Previous::comma;
    } else if (first == ':') {
      previous_ = Previous::colon;
    } else if (first == '}' || first == ']') {
      if (!open_.empty()) open_.pop_back();
      previous_ = Previous::value;
    } else {
      previous_ = key ? Previous::key : Previous::value;
    }
  }

  /// Whether the token is lexically valid JSON. If not, the parser stopped at the character after
  /// it.
  bool token_is_valid_json() const {
    if (token_.kind == Token::Kind::end || token_.kind == Token::Kind::open_comment) return false;
    const bool mark = token_.kind == Token::Kind::character;
    return mark ? std::string_view{"{}[],:"}.find(text_[token_.begin]) != std::string_view::npos
                : nlohmann::ordered_json::accept(current_token_text());
  }
  std::string_view current_token_text() const {
    return text_.substr(token_.begin, token_.end - token_.begin);
  }
  auto open_bracket_line() const { return line_number_at(text_, open_.back()); }

  std::string unexpected_end_message() const {
    if (open_.empty()) return "the input is empty";
    const bool object = text_[open_.back()] == '{';
    return fmt::format(
        "unexpected end of input: the {} that begins on line {} is not closed; \"{}\" is missing",
        object ? "object" : "list", open_bracket_line(), object ? '}' : ']');
  }

  JsonSyntaxError string_literal_error() const {
    const char here = stop_offset_ + 1 < text_.size() ? text_[stop_offset_] : '\n';
    if (here == '\n' || here == '\r') {
      return {token_.begin, "the string that starts here has no closing \" on its line"};
    }
    if (static_cast<unsigned char>(here) < ' ') {
      return {stop_offset_, "unescaped control character in a string; use an escape such as \\t"};
    }
    return {stop_offset_,
            "invalid escape; a backslash must be followed by one of \" \\ / b f n r t, or by u and "
            "four hex digits"};
  }

  /// The error message for a token that is not allowed at its position.
  std::string unexpected_token_message() const {
    const char first = text_[token_.begin];
    const bool closing = first == '}' || first == ']';
    const bool in_object = !open_.empty() && text_[open_.back()] == '{';
    if (previous_ == Previous::comma && (closing || first == ',')) {
      return "extra comma before this; remove it";
    }
    if (std::string other = non_json_syntax_message(text_.substr(token_.begin)); !other.empty())
      return other;
    if (previous_ == Previous::key) return "a colon is missing between a key and its value";
    if (previous_ == Previous::value) {
      if (open_.empty()) return "unexpected content after the top-level value";
      if (closing) {
        return fmt::format("\"{}\" closes what \"{}\" on line {} opened", first,
                           text_[open_.back()], open_bracket_line());
      }
      return in_object && is_letter(first)
                 ? "a comma is missing before this, and keys need double quotes"
                 : "a comma is missing before this";
    }
    const bool key = in_object && previous_ != Previous::colon;
    if (token_.kind != Token::Kind::word) {
      return key ? "expected a key in double quotes" : "expected a value";
    }
    const std::string_view shown = current_token_text().substr(0, 40);
    return key ? fmt::format("keys need double quotes: \"{}\"", shown)
               : invalid_value_message(shown);
  }

  /// The error message if `remaining_text` starts with another language's syntax, such as a #
  /// comment; otherwise empty.
  static std::string non_json_syntax_message(std::string_view remaining_text) {
    if (remaining_text.starts_with('\'')) return "strings need double quotes, not single quotes";
    if (remaining_text.starts_with('#')) return "a comment begins with // or /*, not with #";
    if (remaining_text.starts_with('/')) return "a comment begins with // or /*";
    if (remaining_text.starts_with(';')) return "values are separated by commas, not by semicolons";
    for (const std::string_view quote : {"“", "”", "„", "‘", "’"}) {
      if (remaining_text.starts_with(quote)) {
        return fmt::format("strings need straight double quotes, not {}", quote);
      }
    }
    return {};
  }

  /// The error message for an unquoted word where a value is expected.
  std::string invalid_value_message(std::string_view shown) const {
    const char first = shown.front();
    if (is_letter(first) || first == '_' || first == '$') {
      return fmt::format(
          "{} is not a value; strings need double quotes; the only bare words are true, false and "
          "null",
          shown);
    }
    std::string_view after_number = shown;
    if (const std::optional<Decimal> number = consume_leading_decimal(after_number);
        number && std::isinf(decimal_to_double(*number))) {
      return fmt::format("{} is too large for a number; at most 1.8e308", shown);
    }
    // A value with a unit, such as 10k/s, may extend past the token.
    const std::string_view rest = text_.substr(token_.begin);
    const std::string_view all = rest.substr(0, rest.find_first_of(",]} \t\r\n"));
    if (is_digit(first) && all.size() < 20 && !is_digit(all.back()) && all.back() != '.') {
      return fmt::format("a value with a unit needs double quotes: \"{}\"", all);
    }
    return fmt::format("{} is not a valid number such as 1, -0.5 or 2e9", shown);
  }

  std::string_view text_;
  std::size_t stop_offset_;
  Token token_;                 ///< the token at which the parser stopped
  std::size_t previous_end_{};  ///< end offset of the previous token
  Previous previous_{Previous::nothing};
  std::vector<std::size_t> open_;  ///< offsets of the unclosed brackets
};

/// Escapes invalid UTF-8, and turns control characters into spaces.
std::string sanitize_for_message(std::string_view text) {
  std::string plain = escape_invalid_utf8(text);
  for (char& c : plain) c = static_cast<unsigned char>(c) < ' ' || c == '\x7f' ? ' ' : c;
  return plain;
}

/// The source line around offset `offset`, truncated on both sides if long, and a line with a caret
/// under that offset. Each of the two lines is preceded by a newline.
std::string format_source_line_with_caret(std::string_view text, std::size_t offset) {
  constexpr std::size_t kBefore = 60;
  constexpr std::size_t kAfter = 40;
  const std::size_t newline = offset == 0 ? std::string_view::npos : text.rfind('\n', offset - 1);
  const std::size_t first = newline == std::string_view::npos ? 0 : newline + 1;
  const std::size_t end = std::min(text.find('\n', offset), text.size());
  std::size_t from = offset - first > kBefore ? offset - kBefore : first;
  std::size_t to = end - offset > kAfter ? offset + kAfter : end;
  while (from > first && is_utf8_continuation_byte(text[from])) --from;
  while (to < end && is_utf8_continuation_byte(text[to])) ++to;
  const std::string before =
      (from > first ? "…" : "") + sanitize_for_message(text.substr(from, offset - from));
  const std::string after =
      sanitize_for_message(text.substr(offset, to - offset)) + (to < end ? "…" : "");
  return fmt::format("\n  {}{}\n  {:{}}^", before, after, "", text_columns(before));
}

/// The parser's position: the current line number and the last character read.
struct JsonParseProgress {
  int line{1};
  char last{};
};

/// An input iterator that counts lines, because the JSON library does not pass line numbers to its
/// SAX callbacks.
class LineCountingIterator {
 public:
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = const char&;
  LineCountingIterator(const char* at, JsonParseProgress* progress)
      : at_(at), progress_(progress) {}
  reference operator*() const { return *at_; }
  LineCountingIterator& operator++() {
    progress_->last = *at_;
    if (*at_ == '\n') ++progress_->line;
    ++at_;
    return *this;
  }
  LineCountingIterator operator++(int) {
    LineCountingIterator before = *this;
    ++*this;
    return before;
  }
  bool operator==(const LineCountingIterator& o) const { return at_ == o.at_; }
  bool operator!=(const LineCountingIterator& o) const { return at_ != o.at_; }

 private:
  const char* at_;
  JsonParseProgress* progress_;
};

/// Maximum number of keys in a JSON object, more than any config or result needs. Keys are looked
/// up by linear search, so a larger object would take long to reject.
constexpr std::size_t kMaxObjectKeys = 2000;
/// The limit for an object called "statements", which has those of a whole application.
constexpr std::size_t kMaxStatementKeys = 20'000;

class JsonValueBuilder : public nlohmann::json_sax<nlohmann::ordered_json> {
 public:
  JsonValueBuilder(std::string_view text, const std::string& file,
                   const JsonParseProgress& progress)
      : text_(text), file_(file), progress_(progress) {}

  JsonValue root;

  bool null() override { return append_scalar({}); }
  bool boolean(bool v) override { return append_scalar(JsonValue::of_bool(v)); }
  bool number_integer(number_integer_t v) override { return append_number(fmt::format("{}", v)); }
  bool number_unsigned(number_unsigned_t v) override { return append_number(fmt::format("{}", v)); }
  bool number_float(number_float_t, const string_t& s) override { return append_number(s); }
  bool string(string_t& s) override { return append_scalar(JsonValue::of_string(s)); }
  bool binary(binary_t&) override { return false; }
  bool start_object(std::size_t /*member_count*/) override {
    return begin_container(JsonValue::Kind::object);
  }
  bool start_array(std::size_t /*element_count*/) override {
    return begin_container(JsonValue::Kind::array);
  }
  bool end_object() override { return end_container(); }
  bool end_array() override { return end_container(); }
  bool key(string_t& k) override {
    key_ = k;
    const JsonValue& object = *stack_.back();
    const JsonValue* parent = stack_.size() > 1 ? stack_[stack_.size() - 2] : nullptr;
    const bool has_statements =
        parent != nullptr && parent->is_object() && parent->members.back().first == "statements";
    const std::size_t limit = has_statements ? kMaxStatementKeys : kMaxObjectKeys;
    if (object.members.size() == limit) {
      add_error(progress_.line,
                fmt::format("an object has more than {} keys, too many for a config", limit));
      return false;
    }
    const bool is_new_statement = has_statements && statement_names_.insert(k).second;
    if (const JsonValue* first = is_new_statement ? nullptr : object.find(k)) {
      add_error(progress_.line,
                fmt::format("\"{}\" is a duplicate key (first on line {})", k, first->line),
                "keep one");
    }
    return true;
  }
  bool parse_error(std::size_t position, const std::string& /*last_token*/,
                   const nlohmann::ordered_json::exception& /*error*/) override {
    const std::size_t stop_offset = std::min(position > 0 ? position - 1 : 0, text_.size());
    const JsonSyntaxError error = SyntaxErrorDiagnoser{text_, stop_offset}.diagnose();
    const bool empty = std::ranges::all_of(text_, is_space);
    add_error(
        line_number_at(text_, error.at),
        "not JSON: " + error.what + (empty ? "" : format_source_line_with_caret(text_, error.at)));
    return false;
  }
  std::vector<Problem>& errors() { return errors_; }

 private:
  void add_error(std::ptrdiff_t line, std::string message, std::string suggestion = {}) {
    errors_.push_back({.what = std::move(message),
                       .instead = std::move(suggestion),
                       .place = fmt::format("{}:{}", file_, line)});
  }
  JsonValue* append_value(JsonValue v, int line) {
    v.line = line;
    if (stack_.empty()) {
      root = std::move(v);
      return &root;
    }
    JsonValue& in = *stack_.back();
    if (in.is_array()) return &in.elements.emplace_back(std::move(v));
    return &in.members.emplace_back(key_, std::move(v)).second;
  }
  bool append_scalar(JsonValue v) {
    append_value(std::move(v), progress_.line);
    return true;
  }
  /// Adds a number. The parser reads one character past a number; if that is a newline, the line
  /// count is already one too high.
  bool append_number(std::string text) {
    append_value(JsonValue::of_number(std::move(text)),
                 progress_.line - (progress_.last == '\n' ? 1 : 0));
    return true;
  }
  bool begin_container(JsonValue::Kind kind) {
    if (stack_.size() == kMaxJsonDepth) {
      add_error(progress_.line,
                fmt::format("objects and lists are nested more than {} deep", kMaxJsonDepth));
      return false;
    }
    JsonValue v;
    v.kind = kind;
    stack_.push_back(append_value(std::move(v), progress_.line));
    return true;
  }
  bool end_container() {
    stack_.pop_back();
    return true;
  }

  std::string_view text_;
  const std::string& file_;
  const JsonParseProgress& progress_;
  // The stack of JSON objects and lists that are still being parsed. Each is the last child of its
  // parent, so the pointers stay valid.
  std::vector<JsonValue*> stack_;
  std::string key_;
  std::set<std::string> statement_names_;  ///< spares the linear search for duplicates
  std::vector<Problem> errors_;
};

/// Replaces each comma between a value and a closing bracket by a space, which keeps all offsets.
std::string without_trailing_commas(std::string_view text) {
  std::string strict{text};
  std::size_t comma = text.npos;
  bool is_after_value = false;
  for (Token token = token_after(text, 0); token.kind != Token::Kind::end;
       token = token_after(text, token.end)) {
    const char first = text[token.begin];
    if (comma != text.npos && (first == '}' || first == ']')) strict[comma] = ' ';
    comma = first == ',' && is_after_value ? token.begin : text.npos;
    is_after_value = first != '{' && first != '[' && first != ',' && first != ':';
  }
  return strict;
}

std::optional<JsonValue> parse_json_with_errors(std::string_view text, const std::string& file,
                                                std::vector<Problem>& errors) {
  // The library would accept any byte in a comment, and take a NUL for the end of the input.
  const std::size_t invalid = std::min(text.find('\0'), valid_utf8_prefix(text).size());
  if (invalid < text.size()) {
    errors = {{.what = fmt::format(
                   "not JSON: this character is {}{}",
                   text[invalid] == '\0'
                       ? "a NUL; save the file as UTF-8, or as UTF-16 with a byte-order mark"
                       : "not UTF-8",
                   format_source_line_with_caret(text, invalid)),
               .place = fmt::format("{}:{}", file, line_number_at(text, invalid))}};
    return {};
  }
  JsonParseProgress progress;
  JsonValueBuilder builder{text, file, progress};
  const std::string strict = without_trailing_commas(text);
  const bool ok = nlohmann::ordered_json::sax_parse(
      LineCountingIterator{strict.data(), &progress},
      LineCountingIterator{strict.data() + strict.size(), &progress}, &builder,
      nlohmann::ordered_json::input_format_t::json, /*strict=*/true, /*ignore_comments=*/true);
  errors = std::move(builder.errors());
  if (!ok || !errors.empty()) return {};
  return std::move(builder.root);
}

}  // namespace

JsonValue parse_json(std::string_view text, const std::string& file) {
  std::vector<Problem> errors;
  std::optional<JsonValue> value = parse_json_with_errors(text, file, errors);
  if (!errors.empty()) throw UsageError(errors);
  if (!value) throw UsageError(fmt::format("{}: not JSON", file));
  return std::move(*value);
}

std::optional<JsonValue> parse_json_if_valid(std::string_view text) {
  std::vector<Problem> ignored;
  return parse_json_with_errors(text, "", ignored);
}

}  // namespace shardsim
