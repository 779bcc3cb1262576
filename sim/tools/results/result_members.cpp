#include "sim/tools/results/result_members.h"

#include <algorithm>
#include <charconv>

#include "sim/config/text.h"
#include "sim/scenario/version.h"

namespace shardsim {

namespace {

/// The offset of the next ':', ',' or closing bracket that is outside of strings and of nested
/// values; the size of `json` if there is none.
std::size_t next_json_delimiter(std::string_view json, std::size_t from) {
  int depth = 0;
  for (std::size_t i = from; i < json.size(); ++i) {
    const char c = json[i];
    if (c == '"') {
      for (++i; i < json.size() && json[i] != '"';) i += json[i] == '\\' ? 2 : 1;
    }
    if (c == '{' || c == '[') ++depth;
    if (c == '}' || c == ']') --depth;
    if (depth < 0 || (depth == 0 && (c == ':' || c == ','))) return i;
  }
  return json.size();
}

std::string_view without_surrounding_whitespace(std::string_view text) {
  return trimmed(text, " \t\r\n");
}

}  // namespace

std::optional<std::string_view> member_text(std::string_view json_object_text,
                                            std::string_view member_name) {
  json_object_text = without_surrounding_whitespace(json_object_text);
  for (char before = '{'; json_object_text.starts_with(before); before = ',') {
    const std::size_t colon = next_json_delimiter(json_object_text, 1);
    const std::string_view key =
        without_surrounding_whitespace(json_object_text.substr(1, colon - 1));
    if (!key.starts_with('"') || colon + 1 >= json_object_text.size() ||
        json_object_text[colon] != ':')
      break;
    const std::size_t end = next_json_delimiter(json_object_text, colon + 1);
    if (key.substr(1, key.size() - 2) == member_name)
      return without_surrounding_whitespace(json_object_text.substr(colon + 1, end - colon - 1));
    json_object_text.remove_prefix(end);
  }
  return {};
}

bool is_result_json(std::string_view json) {
  return member_text(json, "config") && member_text(json, "metrics") &&
         member_text(json, "shardsim");
}

int model_version_of(std::string_view result) {
  const std::string_view written = member_text(result, "model").value_or("");
  int version = kUnnamedModelVersion;
  std::from_chars(written.data(), written.data() + written.size(), version);
  return version;
}

}  // namespace shardsim
