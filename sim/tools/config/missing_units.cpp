#include "sim/tools/config/missing_units.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <optional>
#include <string_view>

#include "sim/config/quantities.h"
#include "sim/config/text.h"
#include "sim/tools/config/workload_shorthands.h"

namespace shardsim {

namespace {

/// The pointers at which `config` has a setting whose "#" stands for any index.
std::vector<std::string> pointers_of_setting_in(const JsonValue& config,
                                                const std::string& setting) {
  const std::size_t index = setting.find("/#");
  const JsonValue* value = value_at(config, std::string_view{setting}.substr(0, index));
  if (value == nullptr) return {};
  if (index == setting.npos) return {setting};
  std::vector<std::string> all;
  for (std::size_t i = 0; i < value->elements.size(); ++i)
    std::ranges::move(pointers_of_setting_in(
                          config, std::string{setting}.replace(index + 1, 1, std::to_string(i))),
                      std::back_inserter(all));
  return all;
}

/// The values with the unit of the last one; empty unless they seem to be meant so.
std::string values_with_last_unit(const std::vector<JsonValue>& values) {
  if (values.size() < 2) return {};
  std::string_view unit = values.back().text;
  const std::optional<Decimal> digits = consume_leading_decimal(unit);
  if (!digits) return {};
  const double last = decimal_to_double(*digits);
  const std::optional<PlainNumber> quantity = parse_any_quantity(values.back());
  if (unit != "%" && (!quantity || quantity->value == last)) return {};
  std::string list;
  double previous = 0;
  for (std::size_t i = 0; i + 1 < values.size(); ++i) {
    const double number = bare_number_of(values[i]);
    if (!(number >= previous && number < last)) return {};
    previous = number;
    list += fmt::format("{}{},", values[i].text, unit);
  }
  const bool are_fractions = unit == "%" && 100 * previous < last;
  return previous == 0 || are_fractions ? "" : list + values.back().text;
}

}  // namespace

double bare_number_of(const JsonValue& value) {
  const bool is_bare =
      value.is_number() || value.text.find_first_not_of("0123456789.,") == std::string::npos;
  return is_bare ? parse_real(value).value.value_or(NAN) : NAN;
}

std::vector<Problem> implausible_size_errors(const JsonValue& config,
                                             const std::vector<FieldRow>& settings,
                                             const std::string& file) {
  std::vector<Problem> errors;
  for (const FieldRow& row : settings) {
    if (row.min_plausible.count == 0) continue;
    for (const std::string& pointer : pointers_of_setting_in(config, row.pointer)) {
      const JsonValue& value = *value_at(config, pointer);
      const double bytes = bare_number_of(value);
      if (!(bytes > 0 && bytes < static_cast<double>(row.min_plausible.count))) continue;
      errors.push_back(
          {Problem::Kind::error, pointer, value.text + " has no unit, and is very small in bytes",
           fmt::format("write {0}MB{1} or {0}GB{1}, or {0}B{1} if that is intended", value.text,
                       pointer.ends_with("throttle") || pointer.ends_with("bandwidth") ? "/s" : ""),
           value_origin_text(value, file)});
    }
  }
  return errors;
}

std::vector<Problem> unit_on_last_value_errors(const JsonValue& sweep, const std::string& file) {
  std::vector<Problem> errors;
  for (const char* block : {"grid", "zip"}) {
    if (sweep.find(block) == nullptr) continue;
    for (const auto& [setting, list] : sweep.find(block)->members) {
      const std::string intended = values_with_last_unit(list.elements);
      if (intended.empty()) continue;
      errors.push_back({Problem::Kind::error, to_json_pointer(setting),
                        fmt::format("the unit of {} does not apply to the values before it",
                                    list.elements.back().text),
                        fmt::format("write {}, or the last value as a plain number", intended),
                        value_origin_text(list, file)});
    }
  }
  return errors;
}

std::vector<Problem> retention_in_minutes_errors(const JsonValue& config, const std::string& file) {
  std::vector<Problem> errors;
  for (const char* setting : kRetentionSettings) {
    const JsonValue* retention = value_at(config, setting);
    if (retention == nullptr) continue;
    std::string_view unit = retention->text;
    const std::optional<Decimal> number = consume_leading_decimal(unit);
    if (!number || trimmed(unit) != "m") continue;
    const double count = decimal_to_double(*number);
    errors.push_back({Problem::Kind::error, setting,
                      compact_json_text(*retention) + " may mean minutes or months",
                      fmt::format(R"(write "{}min" or "{}d")", count, 30 * count),
                      value_origin_text(*retention, file)});
  }
  return errors;
}

}  // namespace shardsim
