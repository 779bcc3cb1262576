#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shardsim {

/// A JSON value that knows from which line or option it came. A number keeps its text, so that
/// nothing is rounded before its range is checked.
struct JsonValue {
  enum class Kind : std::uint8_t { null, boolean, number, string, array, object };
  Kind kind{Kind::null};
  bool boolean{};
  /// The text of a string, or the digits of a number.
  std::string text{};
  /// The members of an object, in the order of the file.
  std::vector<std::pair<std::string, JsonValue>> members{};
  std::vector<JsonValue> elements{};  ///< the elements of an array
  int line{};  ///< the line in its file, from 1; 0 for a value that came from no file
  std::string
      origin{};  ///< the option that gave the value, such as "--set"; empty for a value from a file

  static JsonValue of_string(std::string text);
  static JsonValue of_number(std::string text);
  static JsonValue of_bool(bool value);
  static JsonValue of_object() { return {.kind = Kind::object}; }

  bool is_null() const { return kind == Kind::null; }
  bool is_bool() const { return kind == Kind::boolean; }
  bool is_number() const { return kind == Kind::number; }
  bool is_string() const { return kind == Kind::string; }
  bool is_array() const { return kind == Kind::array; }
  bool is_object() const { return kind == Kind::object; }
  /// The number, rounded to a double; infinite where it is too large for one.
  double number() const;
  const JsonValue* find(std::string_view name) const;
  JsonValue* find(std::string_view name);
};

/// How deep objects and lists may be nested. Deeper values are refused, so that no text can exhaust
/// the stack.
inline constexpr std::size_t kMaxJsonDepth = 100;

/// The value as JSON on one line.
std::string compact(const JsonValue& value);
/// The value as JSON on several lines, indented by two.
std::string pretty(const JsonValue& value);

/// The kind of a value in words for messages: "a number", "text", "an object" …
std::string_view json_type_name(const JsonValue& value);

/// Sets the value at a JSON pointer ("/a/b/0", RFC 6901) or at a dotted path ("a.b.0"). Missing
/// objects and lists on the way are created, with the origin of the value. An index one beyond the
/// last element of a list appends an element. Throws UsageError where the path leads through a
/// number, text, true, false or null.
void set_value(JsonValue& root, std::string_view path, JsonValue value);

/// The value at a JSON pointer; null where there is none.
const JsonValue* value_at(const JsonValue& root, std::string_view pointer);

/// The origin of a value for messages: "file:line", or the option that gave it.
std::string source_of(const JsonValue& value, const std::string& file);

/// Turns the dotted path "a.b" into the JSON pointer "/a/b". Pointers stay as they are.
std::string as_pointer(std::string_view path);

/// Turns a key into one step of a JSON pointer, which needs "/" and "~" escaped: "a~1b" for "a/b".
std::string pointer_step(std::string_view key);

/// Parses JSON with comments. Throws UsageError, which says `file:line: …` and shows the line, for
/// text that is not JSON and for keys that stand twice in one object. A syntax error ends the
/// parsing, so double keys after it are not reported.
JsonValue parse_json(std::string_view text, const std::string& file);

// Compatibility aliases.
inline constexpr auto kMostJsonDepth = kMaxJsonDepth;
inline constexpr auto& kind_word = json_type_name;

}  // namespace shardsim
