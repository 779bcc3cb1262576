#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/config/quantities.h"

// The further spellings of names and quantities. Each has only one meaning.

namespace shardsim {

/// Whether two names differ only in case, or in "-", "_" and " " between their words.
bool is_same_name_respelled(std::string_view a, std::string_view b);

/// "1500000/s" for "1,500,000/s". Other text stays as it is.
std::string without_thousands_separators(std::string_view text);

/// The unit that `name` stands for, in any case or spelled out. Null if there is none, or if it may
/// mean two, as "M" for minutes or months and "Gb" for bytes or bits.
const Unit* unit_of_spelling(const Units& units, std::string_view name);

struct RateParts {
  std::string_view amount{};  ///< "50k"
  double per_s{1};            ///< the length of its time unit
};
/// Splits "50k/s", "50k ops/s", "1M per hour" or "50k qps". Other text is all amount.
RateParts split_rate_text(std::string_view text);

/// "156min" for "2h 36m"; nullopt unless the text has several whole parts with descending units.
std::optional<std::string> compound_duration_in_last_unit(std::string_view text);

/// "3800000000000B" for "2x1.9TB"; nullopt unless the text is a count times a size.
std::optional<std::string> product_of_count_and_size(std::string_view text);

/// "900" for "$900" or "900 EUR/month".
std::string_view without_currency_and_month(std::string_view price);

}  // namespace shardsim
