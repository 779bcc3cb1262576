#include "sim/config/unicode.h"

#include <fmt/format.h>
#include <utf8cpp/utf8.h>

#include "sim/config/text.h"

namespace shardsim {

std::string_view valid_utf8_prefix(std::string_view text) {
  return {text.begin(), utf8::find_invalid(text.begin(), text.end())};
}

std::string escape_invalid_utf8(std::string_view text, std::string_view prefix) {
  std::string escaped;
  split_at_invalid_utf8(
      text, [&](std::string_view valid) { escaped += valid; },
      [&](unsigned byte) { escaped += fmt::format("{}{:02X}", prefix, byte); });
  return escaped;
}

std::size_t text_columns(std::string_view text) {
  // fmt reveals the width only by its padding. No text has more columns than bytes.
  const std::size_t padding = fmt::formatted_size("{:{}}", text, text.size()) - text.size();
  return text.size() - padding;
}

std::string_view prefix_within_columns(std::string_view text, std::size_t columns) {
  std::size_t size = 0;
  for (std::size_t used = 0; size < text.size();) {
    std::size_t end = size + 1;
    while (end < text.size() && is_utf8_continuation_byte(text[end])) ++end;
    used += end == size + 1 ? 1 : text_columns(text.substr(size, end - size));
    if (used > columns) break;
    size = end;
  }
  return text.substr(0, size);
}

}  // namespace shardsim
