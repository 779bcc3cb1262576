#include "sim/config/json_value.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/parse_double.h"
#include "sim/config/renamed.h"
#include "sim/config/unicode.h"
#include "sim/engine/check.h"
#include "sim/engine/error.h"

namespace shardsim {

namespace {

std::string json_quoted_text(const std::string& s) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  return std::ranges::all_of(s, is_plain)
             ? '"' + s + '"'
             : json_text(nlohmann::ordered_json(escape_invalid_utf8(s)));
}

bool has_unique_keys(const JsonValue& object) {
  std::vector<std::string_view> keys;
  keys.reserve(object.members.size());
  for (const auto& member : object.members) keys.emplace_back(member.first);
  std::ranges::sort(keys);
  return std::ranges::adjacent_find(keys) == keys.end();
}

void append_json(const JsonValue& json_value, int indent, int depth, std::string& out) {
  const auto line = [&](int d) {
    if (indent > 0)
      out.append(1, '\n').append(static_cast<std::size_t>(indent) * static_cast<std::size_t>(d),
                                 ' ');
  };
  switch (json_value.kind) {
    case JsonValue::Kind::null:
      out += "null";
      break;
    case JsonValue::Kind::boolean:
      out += json_value.boolean ? "true" : "false";
      break;
    case JsonValue::Kind::number:
      out += json_value.text;
      break;
    case JsonValue::Kind::string:
      out += json_quoted_text(json_value.text);
      break;
    case JsonValue::Kind::array:
      out += '[';
      for (std::size_t i = 0; i < json_value.elements.size(); ++i) {
        if (i > 0) out += indent > 0 ? "," : ", ";
        line(depth + 1);
        append_json(json_value.elements[i], indent, depth + 1, out);
      }
      if (!json_value.elements.empty()) line(depth);
      out += ']';
      break;
    case JsonValue::Kind::object:
      SHARDSIM_CHECK(has_unique_keys(json_value), "object keys are unique");
      out += '{';
      for (std::size_t i = 0; i < json_value.members.size(); ++i) {
        if (i > 0) out += indent > 0 ? "," : ", ";
        line(depth + 1);
        out += json_quoted_text(json_value.members[i].first) + ": ";
        append_json(json_value.members[i].second, indent, depth + 1, out);
      }
      if (!json_value.members.empty()) line(depth);
      out += '}';
      break;
  }
}

/// The element of `list` at the decimal index `segment`, or nullptr.
const JsonValue* array_element_at(const JsonValue& list, std::string_view segment) {
  const std::size_t i = text_as_number<std::size_t>(segment).value_or(SIZE_MAX);
  return i < list.elements.size() ? &list.elements[i] : nullptr;
}

/// The child of `parent` with the key or index `segment`, created if missing. `parent_pointer` is
/// the JSON pointer of `parent`, for error messages.
JsonValue& find_or_create_child(JsonValue& parent, std::string_view segment,
                                const std::string& parent_pointer, const std::string& origin) {
  if (parent.is_null())
    parent.kind = segment == "0" ? JsonValue::Kind::array : JsonValue::Kind::object;
  if (parent.is_array()) {
    if (const JsonValue* e = array_element_at(parent, segment)) return const_cast<JsonValue&>(*e);
    // An index equal to the size appends an element.
    if (segment == fmt::format("{}", parent.elements.size())) {
      JsonValue& made = parent.elements.emplace_back();
      made.origin = origin;
      return made;
    }
    throw UsageError(fmt::format("{} is a list of {}; there is no \"{}\" in it", parent_pointer,
                                 parent.elements.size(), segment));
  }
  const std::string key = unescape_pointer_segment(segment);
  if (!parent.is_object()) {
    throw UsageError(fmt::format("{} is {}; it has no \"{}\"",
                                 parent_pointer.empty() ? "/" : parent_pointer,
                                 json_type_name(parent), key));
  }
  if (JsonValue* member = parent.find(key)) return *member;
  JsonValue& made = parent.members.emplace_back(key, JsonValue{}).second;
  made.origin = origin;
  return made;
}

}  // namespace

JsonValue JsonValue::of_string(std::string text) {
  JsonValue v;
  v.kind = Kind::string;
  v.text = std::move(text);
  return v;
}

JsonValue JsonValue::of_number(std::string text) {
  JsonValue v;
  v.kind = Kind::number;
  v.text = std::move(text);
  return v;
}

JsonValue JsonValue::of_bool(bool value) {
  JsonValue v;
  v.kind = Kind::boolean;
  v.boolean = value;
  return v;
}

void JsonValue::copy_location_from(const JsonValue& other) {
  line = other.line;
  origin = other.origin;
  file = other.file;
  layer = other.layer;
  source = other.source;
  is_assumed = other.is_assumed;
}

double JsonValue::number() const { return leading_double(text).value_or(0); }

const JsonValue* JsonValue::find(std::string_view name) const {
  for (const auto& [key, value] : members) {
    if (key == name) return &value;
  }
  return nullptr;
}

JsonValue* JsonValue::find(std::string_view name) {
  return const_cast<JsonValue*>(std::as_const(*this).find(name));
}

std::string compact_json_text(const JsonValue& value) {
  std::string out;
  append_json(value, 0, 0, out);
  return out;
}

std::string pretty_json_text(const JsonValue& value) {
  std::string out;
  append_json(value, 2, 0, out);
  return out;
}

std::string_view json_type_name(const JsonValue& value) {
  switch (value.kind) {
    case JsonValue::Kind::null:
      return "null";
    case JsonValue::Kind::boolean:
      return "true or false";
    case JsonValue::Kind::number:
      return "a number";
    case JsonValue::Kind::string:
      return "text";
    case JsonValue::Kind::array:
      return "a list";
    case JsonValue::Kind::object:
      break;
  }
  return "an object";
}

std::string to_json_pointer(std::string_view path) {
  std::string pointer{path};
  if (!path.starts_with('/')) {
    std::ranges::replace(pointer, '.', '/');
    pointer.insert(0, 1, '/');
  }
  return replace_deprecated_name(std::move(pointer), renamed_settings());
}

bool is_within(std::string_view inner, std::string_view outer) {
  return inner.starts_with(outer) && (inner.size() == outer.size() || inner[outer.size()] == '/');
}

const JsonValue* value_at(const JsonValue& root, std::string_view pointer) {
  const JsonValue* at = &root;
  while (at != nullptr && !pointer.empty()) {
    pointer.remove_prefix(1);
    const std::string_view step = pointer.substr(0, pointer.find('/'));
    pointer.remove_prefix(step.size());
    at = at->is_array() ? array_element_at(*at, step) : at->find(unescape_pointer_segment(step));
  }
  return at;
}

std::string value_origin_text(const JsonValue& value, const std::string& file) {
  if (!value.origin.empty()) return value.origin;
  const std::string& own_file = value.file ? *value.file : file;
  return value.line > 0 ? fmt::format("{}:{}", own_file, value.line) : own_file;
}

std::string escape_pointer_segment(std::string_view key) {
  std::string step;
  for (const char c : key) {
    if (c == '~' || c == '/') {
      step += c == '~' ? "~0" : "~1";
    } else {
      step += c;
    }
  }
  return step;
}

std::string unescape_pointer_segment(std::string_view segment) {
  std::string key;
  for (std::size_t i = 0; i < segment.size(); ++i) {
    const bool escape = segment[i] == '~' && i + 1 < segment.size();
    if (escape && (segment[i + 1] == '0' || segment[i + 1] == '1')) {
      key += segment[++i] == '0' ? '~' : '/';
    } else {
      key += segment[i];
    }
  }
  return key;
}

void set_value(JsonValue& root, std::string_view path, JsonValue value) {
  const std::string pointer = to_json_pointer(path);
  if (static_cast<std::size_t>(std::ranges::count(pointer, '/')) > kMaxJsonDepth) {
    throw UsageError(
        fmt::format("{}… is more than {} levels deep", pointer.substr(0, 40), kMaxJsonDepth));
  }
  JsonValue* at = &root;
  std::size_t begin = 1;
  for (;;) {
    const std::size_t end = std::min(pointer.find('/', begin), pointer.size());
    const std::string_view step = std::string_view{pointer}.substr(begin, end - begin);
    at = &find_or_create_child(*at, step, pointer.substr(0, begin - 1), value.origin);
    if (end == pointer.size()) break;
    begin = end + 1;
  }
  if (value.line == 0) {
    value.line = at->line;
    value.file = at->file;
  }
  *at = std::move(value);
}

}  // namespace shardsim
