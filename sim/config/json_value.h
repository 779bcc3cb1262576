#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shardsim {

enum class ValueSource : std::int8_t;

/// A member of an object: its name and value. With clang, a std::pair cannot hold the aggregate
/// that contains it.
template <class Value>
struct NamedValue {
  std::string first;
  Value second;
};

/// A JSON value with its source location (line or command-line option). Numbers are stored as text,
/// so that nothing is rounded before the range check.
struct JsonValue {
  using Member = NamedValue<JsonValue>;
  enum class Kind : std::uint8_t { null, boolean, number, string, array, object };
  Kind kind{Kind::null};
  bool boolean{};
  /// The text of a string, or the digits of a number.
  std::string text{};
  /// The members of an object, in the order of the file.
  std::vector<Member> members{};
  std::vector<JsonValue> elements{};  ///< the elements of an array
  int line{};                         ///< 1-based source line; 0 if not from a file
  std::string origin{};   ///< the option that set the value, such as "--set"; empty if from a file
  std::string comment{};  ///< written by format_config(); the parser drops comments
  /// The extended file that `line` refers to; null for the config's own.
  std::shared_ptr<const std::string> file{};
  /// 0 for the config's own values, -1 for those of the config that it extends, and so on.
  int layer{};
  ValueSource source{};  ///< internal; see value_origin.h
  bool is_assumed{};     ///< internal: the user has not stated the value

  static JsonValue of_string(std::string text);
  static JsonValue of_number(std::string text);
  static JsonValue of_bool(bool value);
  static JsonValue of_array(std::vector<JsonValue> values) {
    return {.kind = Kind::array, .elements = std::move(values)};
  }
  static JsonValue of_object() { return {.kind = Kind::object}; }
  /// An empty object with the source location of `other`, so that errors have a line number.
  static JsonValue of_object_at(const JsonValue& other) {
    JsonValue object = of_object();
    object.copy_location_from(other);
    return object;
  }
  void copy_location_from(const JsonValue& other);

  bool is_null() const { return kind == Kind::null; }
  bool is_bool() const { return kind == Kind::boolean; }
  bool is_number() const { return kind == Kind::number; }
  bool is_string() const { return kind == Kind::string; }
  bool is_array() const { return kind == Kind::array; }
  bool is_object() const { return kind == Kind::object; }
  /// The number, rounded to a double; 0 if the text does not start with one.
  double number() const;
  const JsonValue* find(std::string_view name) const;
  JsonValue* find(std::string_view name);
};

/// Maximum nesting depth. Deeper input is rejected to prevent a stack overflow.
inline constexpr std::size_t kMaxJsonDepth = 100;

/// Serializes the value as single-line JSON.
std::string compact_json_text(const JsonValue& value);
/// Serializes the value as multi-line JSON, indented by two spaces.
std::string pretty_json_text(const JsonValue& value);

/// The value's JSON type for use in messages: "a number", "text", "an object" …
std::string_view json_type_name(const JsonValue& value);

/// Sets the value at a JSON pointer ("/a/b/0", RFC 6901) or a dotted path ("a.b.0"). Missing
/// parents are created with the origin of `value`. An index equal to a list's size appends an
/// element. Throws UsageError if the path passes through a scalar or an index is out of range.
void set_value(JsonValue& root, std::string_view path, JsonValue value);

/// The value at a JSON pointer, or nullptr.
const JsonValue* value_at(const JsonValue& root, std::string_view pointer);
/// Whether the pointer `inner` names the same value as `outer`, or a value inside it.
bool is_within(std::string_view inner, std::string_view outer);

/// The origin of a value for messages: "file:line", or the option that gave it.
std::string value_origin_text(const JsonValue& value, const std::string& file);

/// Converts the dotted path "a.b" to the JSON pointer "/a/b"; also accepts a pointer. Deprecated
/// setting names are mapped to the current ones.
std::string to_json_pointer(std::string_view path);

/// Escapes "/" and "~" in a key for use as a JSON pointer segment: "a/b" becomes "a~1b".
std::string escape_pointer_segment(std::string_view key);
/// The inverse of escape_pointer_segment().
std::string unescape_pointer_segment(std::string_view segment);

/// Parses JSON with comments and trailing commas. Throws UsageError with `file:line: …` for a
/// syntax error (showing the line) and for duplicate keys. Parsing stops at a syntax error, so
/// later duplicates are not reported.
JsonValue parse_json(std::string_view text, const std::string& file);

}  // namespace shardsim
