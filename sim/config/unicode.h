#pragma once

#include <cstddef>
#include <string>
#include <string_view>

// Text that may not be valid UTF-8, such as a key from a file in a Windows code page.

namespace shardsim {

/// The longest prefix that is valid UTF-8.
std::string_view valid_utf8_prefix(std::string_view text);

inline bool is_valid_utf8(std::string_view text) {
  return valid_utf8_prefix(text).size() == text.size();
}

/// Passes each run of valid UTF-8, which may be empty, to `on_text` and each other byte to
/// `on_byte`, in order.
template <class OnText, class OnByte>
void split_at_invalid_utf8(std::string_view text, const OnText& on_text, const OnByte& on_byte) {
  for (;;) {
    const std::string_view valid = valid_utf8_prefix(text);
    on_text(valid);
    if (valid.size() == text.size()) return;
    on_byte(static_cast<unsigned char>(text[valid.size()]));
    text.remove_prefix(valid.size() + 1);
  }
}

/// Writes each byte that is not UTF-8 as `prefix` and two hexadecimal digits: caf\xE9.
std::string escape_invalid_utf8(std::string_view text, std::string_view prefix = "\\x");

/// The terminal columns of a text. East Asian scripts and emoji take two per character.
std::size_t text_columns(std::string_view text);

/// The longest prefix of whole characters that has at most `columns` columns.
std::string_view prefix_within_columns(std::string_view text, std::size_t columns);

}  // namespace shardsim
