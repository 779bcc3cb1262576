#include "sim/records/number_column.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "sim/config/parse_double.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

/// Removes the thousands separators that are unambiguous in every locale: spaces, including the
/// no-break spaces that spreadsheets write, and apostrophes, in UTF-8 or a Windows code page.
std::string_view strip_thousands_spaces(std::string_view text, std::array<char, 48>& buffer) {
  std::size_t size = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::string_view rest = text.substr(i);
    if (text[i] == ' ' || text[i] == '\'' || text[i] == '\xa0' || text[i] == '\x92') continue;
    if (rest.starts_with("\xc2\xa0")) {
      i += 1;
    } else if (rest.starts_with("\xe2\x80\xaf") || rest.starts_with("\xe2\x80\x99")) {
      i += 2;
    } else if (size == buffer.size()) {
      return text;
    } else {
      buffer[size++] = text[i];
    }
  }
  return {buffer.data(), size};
}

}  // namespace

/// Parses `text` with `thousands_separator` as thousands separator and the other of ',' and '.' as
/// decimal mark.
std::optional<double> NumberColumn::parse_with_separator(std::string_view text,
                                                         char thousands_separator) const {
  const char decimal = thousands_separator == ',' ? '.' : ',';
  const std::size_t point = std::min(text.find(decimal), text.size());
  std::array<char, 48> buffer{};
  std::size_t size = 0;
  std::size_t in_group = 0;
  bool grouped = false;
  for (const char c : text.substr(0, point)) {
    if (c == thousands_separator) {
      // A leading zero, as in 0,039, rules out a thousands separator.
      if (in_group == 0 || in_group > 3 || (grouped && in_group != 3) || buffer[0] == '0')
        return {};
      grouped = true;
      in_group = 0;
      continue;
    }
    if (!is_digit(c) || size == buffer.size()) return {};
    buffer[size++] = c;
    ++in_group;
  }
  if (in_group == 0 || (grouped && in_group != 3)) return {};
  const std::string_view decimals = text.substr(std::min(point + 1, text.size()));
  if (!std::ranges::all_of(decimals, is_digit)) return {};
  if (counts_ && decimals.find_first_not_of('0') != decimals.npos) return {};
  if (size + decimals.size() + 1 > buffer.size()) return {};
  buffer[size++] = '.';
  for (const char c : decimals) buffer[size++] = c;
  return text_as_number<double>({buffer.data(), size});
}

NumberColumn::Outcome NumberColumn::read(std::string_view text, double& number) const {
  if (const auto plain = text_as_number<std::int64_t>(text)) {
    number = static_cast<double>(*plain);
    return Outcome::number;
  }
  if (text.find_first_of("eE") != text.npos) {  // 1.2E+03 or 1,2E+03
    std::array<char, 48> digits{};
    if (text.size() > digits.size()) return Outcome::wrong;
    std::ranges::replace_copy(text, digits.data(), ',', '.');
    const std::optional<double> parsed = text_as_number<double>({digits.data(), text.size()});
    if (!parsed) return Outcome::wrong;
    number = *parsed;
    const bool good = number >= 0 && number <= 9e15 && (!counts_ || number == std::floor(number));
    return good ? Outcome::number : Outcome::wrong;
  }
  std::array<char, 48> buffer{};
  text = strip_thousands_spaces(text, buffer);
  const std::optional<double> comma =
      group_ == '.' ? std::nullopt : parse_with_separator(text, ',');
  const std::optional<double> point =
      group_ == ',' ? std::nullopt : parse_with_separator(text, '.');
  if (!comma && !point) return Outcome::wrong;
  if (comma && point && *comma != *point && !groups_) return Outcome::undecided;
  number = comma && point ? std::max(*comma, *point) : comma ? *comma : *point;
  return Outcome::number;
}

NumberColumn::Outcome NumberColumn::read(std::string_view text, std::int64_t& number) const {
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number);
  if (error == std::errc{} && rest == end) return Outcome::number;
  double real = 0;
  const Outcome outcome = read(text, real);
  if (outcome != Outcome::number) return outcome;
  if (real != std::floor(real) || !(std::abs(real) < 0x1p63)) return Outcome::wrong;
  number = static_cast<std::int64_t>(real);
  return Outcome::number;
}

std::string NumberColumn::describe_ambiguity(std::string_view text) {
  const NumberColumn any{false};
  std::array<char, 48> buffer{};
  text = strip_thousands_spaces(text, buffer);
  return fmt::format("{} or {}", any.parse_with_separator(text, ',').value_or(0),
                     any.parse_with_separator(text, '.').value_or(0));
}

void NumberColumn::infer_format_from(std::string_view text) {
  if (text.empty() || group_ != '\0') return;
  if (std::ranges::all_of(text, is_digit)) {
    (text.size() > 3 ? large_ : small_) = true;
    return;
  }
  std::array<char, 48> buffer{};
  text = strip_thousands_spaces(text, buffer);
  const bool comma = parse_with_separator(text, ',').has_value();
  const bool point = parse_with_separator(text, '.').has_value();
  if (comma != point) group_ = comma ? ',' : '.';
}

}  // namespace shardsim
