#include "sim/config/config_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "sim/config/unicode.h"

namespace shardsim {

namespace {

constexpr std::size_t kConfigWidth = 100;

std::string member_label(const std::string& name) {
  return compact_json_text(json_string(name)) + ": ";
}

/// Nullopt if the value has a comment inside, or is a list or object of over `width` characters.
std::optional<std::string> one_line_json(const JsonValue& value, std::size_t width) {
  if (!value.is_object() && !value.is_array()) return compact_json_text(value);
  std::string items;
  const auto add = [&](const std::string& label, const JsonValue& item) {
    const std::optional<std::string> text = one_line_json(item, width);
    if (!text || !item.comment.empty()) return false;
    items.append(items.empty() ? "" : ", ").append(label).append(*text);
    return items.size() + 4 <= width;
  };
  for (const auto& [name, member] : value.members) {
    if (!add(member_label(name), member)) return {};
  }
  for (const JsonValue& element : value.elements) {
    if (!add("", element)) return {};
  }
  return value.is_array() ? "[" + items + "]" : "{ " + items + " }";
}

class ConfigFormatter {
 public:
  std::string format(const JsonValue& config) {
    append_block(config, 0);
    return escape_invalid_utf8(text_) + '\n';  // comments may quote a data file
  }

 private:
  std::size_t column() const { return text_.size() - text_.rfind('\n') - 1; }
  void start_line(std::size_t indent) { (text_ += '\n').append(indent, ' '); }

  /// Each line gets its own "//", so that users' text cannot end the comment.
  void append_comment_lines(std::string_view comment, std::size_t indent) {
    while (!comment.empty()) {
      const std::size_t end = std::min(comment.find_first_of("\r\n"), comment.size());
      start_line(indent);
      text_.append("// ").append(comment.substr(0, end));
      comment.remove_prefix(std::min(end + 1, comment.size()));
    }
  }

  /// Appends a member or an element. Short elements share a line.
  void append_item(const std::string& label, const JsonValue& item, std::size_t indent,
                   const char* comma) {
    const std::size_t used = std::min(indent + label.size() + 1, kConfigWidth);
    const std::optional<std::string> line = one_line_json(item, kConfigWidth - used);
    const bool comment_follows = line && !item.comment.empty() &&
                                 item.comment.find_first_of("\r\n") == std::string::npos &&
                                 used + line->size() + item.comment.size() + 5 <= kConfigWidth;
    if (!comment_follows) append_comment_lines(item.comment, indent);
    const bool is_short_element = line && label.empty() && item.comment.empty();
    if (is_short_element && follows_short_element_ && column() + line->size() + 2 <= kConfigWidth) {
      text_ += ' ';
    } else {
      start_line(indent);
    }
    text_ += label;
    if (line) {
      text_ += *line;
    } else {
      append_block(item, indent);
    }
    text_ += comma;
    if (comment_follows) text_.append("  // ").append(item.comment);
    follows_short_element_ = is_short_element;
  }

  void append_block(const JsonValue& value, std::size_t indent) {
    text_ += value.is_array() ? '[' : '{';
    follows_short_element_ = false;
    std::size_t left = value.members.size() + value.elements.size();
    const auto comma = [&left] { return --left > 0 ? "," : ""; };
    for (const auto& [name, member] : value.members)
      append_item(member_label(name), member, indent + 2, comma());
    for (const JsonValue& element : value.elements) append_item("", element, indent + 2, comma());
    start_line(indent);
    text_ += value.is_array() ? ']' : '}';
  }

  std::string text_;
  bool follows_short_element_{};
};

}  // namespace

JsonValue json_object(JsonMembers members) {
  std::erase_if(members, [](const auto& member) { return member.second.is_null(); });
  return {.kind = JsonValue::Kind::object, .members = std::move(members)};
}

JsonValue json_list(std::vector<JsonValue> elements) {
  return {.kind = JsonValue::Kind::array, .elements = std::move(elements)};
}

JsonValue json_string(std::string text) { return JsonValue::of_string(std::move(text)); }

JsonValue json_names(const std::vector<std::string>& names) {
  JsonValue list = json_list();
  for (const std::string& name : names) list.elements.push_back(json_string(name));
  return list;
}

JsonValue json_number(double number) { return JsonValue::of_number(fmt::format("{}", number)); }

JsonValue with_comment(JsonValue value, std::string comment) {
  value.comment = std::move(comment);
  return value;
}

double round_significant(double number, int digits) {
  if (number == 0) return 0;
  const double unit = std::pow(10, std::floor(std::log10(std::abs(number))) - digits + 1);
  // Dividing by an integer gives 0.3 where multiplying gives 0.30000000000000004.
  return unit < 1 ? std::round(number / unit) / std::round(1 / unit)
                  : std::round(number / unit) * unit;
}

std::string format_config(const JsonValue& config) { return ConfigFormatter{}.format(config); }

}  // namespace shardsim
