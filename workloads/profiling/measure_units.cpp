#include "workloads/profiling/measure_units.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

#include "sim/config/text.h"
#include "sim/config/unicode.h"
#include "sim/records/column_roles.h"
#include "sim/records/record_reader.h"

namespace shardsim::workloads {

namespace {

// The lists are in lowercase, with a space on both sides of each entry. A, C and F are missing,
// because 12A is a seat or a room more often than a current.
constexpr std::string_view kCurrencyUnits =
    " $ € £ ¥ ₹ ₩ ₽ ₺ ¢ r$ us$ a$ c$ kr zł usd eur gbp jpy chf cad aud cny inr brl sek nok dkk pln "
    "mxn ";
constexpr std::string_view kMeasureUnits =
    " % ‰ k mg g kg t lb lbs oz mm cm m km ft yd mi m² m³ sqm sqft ha ml cl dl l gal ns us µs μs "
    "ms s sec secs min mins h hr hrs d b kb mb gb tb pb kib mib gib tib ki gi bit bits bps kbps "
    "mbps gbps hz khz mhz ghz rpm kmh kph mph kn ° °c °f ℃ ℉ deg celsius fahrenheit v mv kv ma mah "
    "w kw mw wh kwh mwh j kj kcal pa hpa kpa psi db dbm ppm px pct pcs byte bytes ";
/// Units of cells that mean something else at the end of a name, as in check_in or birth_year.
constexpr std::string_view kCellOnlyUnits =
    " in bar second seconds minute minutes hour hours day days week weeks month months year years ";
constexpr std::size_t kMaxUnlistedUnits = 3;

bool is_listed_unit(std::string_view list, std::string_view unit) {
  return !unit.empty() && list.find(" " + std::string{unit} + " ") != list.npos;
}

/// A rate, such as km/h, counts by its numerator.
bool is_known_cell_unit(std::string_view unit) {
  unit = unit.substr(0, unit.find('/'));
  return is_listed_unit(kMeasureUnits, unit) || is_listed_unit(kCurrencyUnits, unit) ||
         is_listed_unit(kCellOnlyUnits, unit);
}

/// The text in lowercase, with plain spaces for no-break spaces. Any other byte that is not UTF-8
/// counts as a currency sign, which it is beside a number in a Windows spreadsheet.
std::string normalized_quantity_text(std::string_view cell) {
  std::string text;
  split_at_invalid_utf8(
      cell, [&](std::string_view valid) { text += lower_case(valid); },
      [&](unsigned char byte) { text += byte == 0xa0 ? ' ' : '$'; });
  for (const std::string_view space : {"\xc2\xa0", "\xe2\x80\xaf"}) {
    for (std::size_t at = text.find(space); at != text.npos; at = text.find(space, at)) {
      text.replace(at, space.size(), 1, ' ');
    }
  }
  return text;
}

/// Removes the text before the first digit, and returns it without spaces, signs and parentheses.
std::string_view take_text_before_number(std::string_view& text) {
  constexpr std::string_view kAroundNumber = " +-~<>().";
  const std::string_view word = text.substr(0, text.find_first_of("0123456789"));
  text.remove_prefix(word.size());
  return trimmed(word, kAroundNumber);
}

struct QuantityCell {
  bool is_quantity{};
  std::string unlisted_unit{};  ///< the word after the number and a space, if no list has it
};

QuantityCell parse_quantity_cell(const std::string& cell) {
  const std::string normalized = normalized_quantity_text(cell);
  std::string_view text = normalized;
  const std::string_view currency = take_text_before_number(text);
  if (text.empty() || (!currency.empty() && !is_listed_unit(kCurrencyUnits, currency))) return {};
  bool has_unit = !currency.empty();
  while (!text.empty()) {
    const std::string_view number = text.substr(0, text.find_first_not_of("0123456789.,' "));
    text.remove_prefix(number.size());
    const std::string_view unit = take_text_before_number(text);
    if (unit.empty() && text.empty()) break;
    if (!is_known_cell_unit(unit)) {
      const bool one_word = number.ends_with(' ') && text.empty() && unit.find(' ') == unit.npos;
      return one_word ? QuantityCell{.unlisted_unit = std::string{unit}} : QuantityCell{};
    }
    has_unit = true;
  }
  return {.is_quantity = has_unit};
}

/// A single letter is a unit only in brackets, since team_b is no size.
bool name_ends_in_unit(const std::string& column_name) {
  const std::string normalized = normalized_quantity_text(column_name);
  std::string_view name = trimmed_field(normalized);
  const bool bracketed = name.ends_with(')') || name.ends_with(']');
  if (bracketed) name.remove_suffix(1);
  const std::size_t before = name.find_last_of(bracketed ? "([" : "_ .");
  if (before == name.npos) return false;
  const std::string_view unit = name.substr(before + 1);
  if (bracketed) return is_known_cell_unit(unit);
  return unit.size() > 1 &&
         (is_listed_unit(kMeasureUnits, unit) || is_listed_unit(kCurrencyUnits, unit));
}

}  // namespace

bool has_numbers_with_unit(const ColumnPreview& column) {
  if (column.filled == 0 || has_id_suffix(column.name)) return false;
  if (column.has_numbers()) return name_ends_in_unit(column.name);
  std::size_t quantities = 0;
  std::size_t unlisted = 0;
  std::set<std::string> unlisted_units;
  for (const std::string& value : column.values) {
    const QuantityCell cell = parse_quantity_cell(value);
    quantities += cell.is_quantity ? 1 : 0;
    if (cell.unlisted_unit.empty()) continue;
    ++unlisted;
    unlisted_units.insert(cell.unlisted_unit);
  }
  if (unlisted_units.size() <= kMaxUnlistedUnits) quantities += unlisted;
  return 3 * quantities >= 2 * column.values.size();
}

}  // namespace shardsim::workloads
