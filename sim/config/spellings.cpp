#include "sim/config/spellings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/config/parse_double.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

/// Each unit with its other names, in lowercase.
constexpr auto kOtherUnitNames = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"ns", "nsec nanosecond nanoseconds"},
    {"us", "μs usec micros microsecond microseconds"},
    {"ms", "msec millis millisecond milliseconds"},
    {"s", "sec secs second seconds"},
    {"min", "mins minute minutes"},
    {"h", "hr hrs hour hours"},
    {"d", "day days"},
    {"w", "wk week weeks"},
    {"y", "yr yrs year years"},
    {"billion", "bn"},
    {"KB", "kilobyte kilobytes"},
    {"MB", "megabyte megabytes"},
    {"GB", "gigabyte gigabytes"},
    {"TB", "terabyte terabytes"},
    {"PB", "petabyte petabytes"},
    {"KiB", "ki"},
    {"MiB", "mi"},
    {"GiB", "gi"},
    {"TiB", "ti"},
    {"kbit/s", "kbps kbit"},
    {"Mbit/s", "mbps mbit"},
    {"Gbit/s", "gbps gbit"},
});

constexpr Unit kMonth{"months", 30 * 86'400'000'000'000};

bool has_two_meanings(const Units& units, std::string_view name) {
  if (&units == &kTimes) return name == "M";
  if (&units == &kSizes) return name.ends_with('b') && name != lower_case(name);
  return &units == &kBits &&
         (name.ends_with("b/s") || name.ends_with("Bps") || name.ends_with("BPS"));
}

/// Removes the first of the space-separated `words` with which the text ends, in any case.
bool remove_last_word(std::string_view& text, std::string_view words) {
  for (const auto word : split_at_any_of<std::string_view>(words, " ")) {
    if (!lower_case(text).ends_with(word)) continue;
    text = trimmed(text.substr(0, text.size() - word.size()));
    return true;
  }
  return false;
}

}  // namespace

bool is_same_name_respelled(std::string_view a, std::string_view b) {
  const auto plain = [](char c) { return c == '-' || c == ' ' ? '_' : lower_case_letter(c); };
  return std::ranges::equal(a, b, {}, plain, plain);
}

std::string without_thousands_separators(std::string_view text) {
  std::string plain{leading_digits(text)};
  if (plain.empty() || plain.size() > 3 || plain[0] == '0') return std::string{text};
  text.remove_prefix(plain.size());
  for (; text.starts_with(',') && leading_digits(text.substr(1)).size() == 3; text.remove_prefix(4))
    plain += text.substr(1, 3);
  return plain.append(text);
}

const Unit* unit_of_spelling(const Units& units, std::string_view name) {
  if (const Unit* unit = find_unit(units, name)) return unit;
  if (has_two_meanings(units, name)) return nullptr;
  for (const Unit& unit : units.all) {
    if (equal_ignoring_case(unit.name, name)) return &unit;
  }
  const std::string word = lower_case(name);
  if (&units == &kSizes && is_listed(word, "byte bytes")) return find_unit(units, "B");
  if (&units == &kTimes && is_listed(word, "mo month months")) return &kMonth;
  for (const auto& [unit, others] : kOtherUnitNames) {
    if (is_listed(word, others)) return find_unit(units, unit);
  }
  return nullptr;
}

RateParts split_rate_text(std::string_view text) {
  if (remove_last_word(text, "qps rps tps")) return {text};
  for (const std::string_view separator : {"/", " per "}) {
    const std::size_t at = text.rfind(separator);
    if (at == text.npos) continue;
    const std::string_view name = trimmed(text.substr(at + separator.size()));
    const Unit* per = unit_of_spelling(kTimes, name);
    if (per == nullptr || name == "m") continue;  // a minute or a month
    std::string_view amount = trimmed(text.substr(0, at));
    remove_last_word(amount, "ops op operations req reqs requests queries");
    return {amount, static_cast<double>(per->factor) / 1e9};
  }
  return {text};
}

std::optional<std::string> compound_duration_in_last_unit(std::string_view text) {
  constexpr std::size_t kMaxDigits = 9;
  const Unit* last = nullptr;
  std::uint64_t count = 0;
  std::size_t parts = 0;
  for (; !text.empty(); ++parts) {
    const std::string digits{leading_digits(text)};
    text.remove_prefix(digits.size());
    const std::string_view name = text.substr(0, text.find_first_of("0123456789"));
    text.remove_prefix(name.size());
    if (digits.empty() || digits.size() > kMaxDigits) return {};
    const Unit* unit = unit_of_spelling(kTimes, trimmed(name));
    if (unit == nullptr) return {};
    if (last != nullptr) {
      const std::uint64_t ratio = last->factor / unit->factor;
      // Adjacent units only, since "1y 6m" would be six minutes.
      if (ratio < 2 || ratio > 1000 || last->factor % unit->factor != 0 ||
          count > INT64_MAX / ratio)
        return {};
      count *= ratio;
    }
    count += text_as_number<std::uint64_t>(digits).value();
    last = unit;
  }
  if (parts < 2) return {};
  return fmt::format("{}{}", count, last->name);
}

std::optional<std::string> product_of_count_and_size(std::string_view text) {
  constexpr std::size_t kMaxDigits = 3;
  const std::string count{leading_digits(text)};
  const std::string_view rest = trimmed(text.substr(count.size()));
  if (count.empty() || count.size() > kMaxDigits || count[0] == '0' || rest.rfind('x') != 0 ||
      is_digit(rest.back()))
    return {};
  const std::optional<double> each =
      parse_byte_count(JsonValue::of_string(std::string{trimmed(rest.substr(1))})).value;
  if (!each) return {};
  return fmt::format("{:.0f}B", text_as_number<double>(count).value() * *each);
}

std::string_view without_currency_and_month(std::string_view price) {
  remove_last_word(price, "/month /mo");
  remove_last_word(price, "$ € £ usd eur gbp");
  for (const std::string_view sign : {"$", "€", "£"}) {
    if (price.starts_with(sign)) return trimmed(price.substr(sign.size()));
  }
  return price;
}

}  // namespace shardsim
