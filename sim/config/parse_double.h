#pragma once

#include <charconv>
#include <optional>
#include <string_view>
#include <type_traits>

namespace shardsim {

/// Removes the decimal number at the start of `text`, such as -1.5e3, and returns the nearest
/// double. There is none in "+1", " 1", "nan", "inf" or "1e999", and `text` then stays unchanged.
std::optional<double> consume_double(std::string_view& text);

/// The number at the start of `text`: 1.5 for "1.5ms".
inline std::optional<double> leading_double(std::string_view text) { return consume_double(text); }

/// The integer or double that all of `text` spells, if it is in the range of the type.
template <class Number>
std::optional<Number> text_as_number(std::string_view text) {
  if constexpr (std::is_integral_v<Number>) {
    Number number{};
    const char* const end = text.data() + text.size();
    const std::from_chars_result read = std::from_chars(text.data(), end, number);
    return read.ec == std::errc{} && read.ptr == end ? std::optional{number} : std::nullopt;
  } else {
    const std::optional<double> number = consume_double(text);
    return text.empty() ? number : std::nullopt;
  }
}

}  // namespace shardsim
