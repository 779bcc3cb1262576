#include "sim/tools/config/missing_units.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>

#include "sim/config/quantities.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/resolver.h"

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

std::vector<Problem> missing_unit_warnings(const ConfigFile& config) {
  if (!config.resolution) return {};
  std::vector<Problem> warnings = config.resolution->unit_warnings;
  std::erase_if(warnings, [&](const Problem& p) {
    return std::ranges::count(config.first->accept, p.setting, to_json_pointer) > 0;
  });
  return warnings;
}

double bare_number_of(const JsonValue& value) {
  const bool is_bare =
      value.is_number() || value.text.find_first_not_of("0123456789.,") == std::string::npos;
  return is_bare ? parse_real(value).value.value_or(NAN) : NAN;
}

std::vector<Problem> implausible_size_warnings(const JsonValue& config,
                                               const std::vector<FieldRow>& settings,
                                               const std::string& file) {
  std::vector<Problem> warnings;
  for (const FieldRow& row : settings) {
    if (row.min_plausible.count == 0) continue;
    for (const std::string& pointer : pointers_of_setting_in(config, row.pointer)) {
      const JsonValue& value = *value_at(config, pointer);
      const double bytes = bare_number_of(value);
      if (!(bytes > 0 && bytes < static_cast<double>(row.min_plausible.count))) continue;
      warnings.push_back(
          {Problem::Kind::warning, pointer, value.text + " has no unit, so it means bytes",
           fmt::format("write {0}MB or {0}GB, or {0}B if that is intended", value.text),
           value_origin_text(value, file)});
    }
  }
  return warnings;
}

std::vector<Problem> unit_on_last_value_warnings(const JsonValue& sweep, const std::string& file) {
  std::vector<Problem> warnings;
  for (const char* block : {"grid", "zip"}) {
    if (sweep.find(block) == nullptr) continue;
    for (const auto& [setting, list] : sweep.find(block)->members) {
      const std::string intended = values_with_last_unit(list.elements);
      if (intended.empty()) continue;
      warnings.push_back({Problem::Kind::warning, to_json_pointer(setting),
                          fmt::format("the unit of {} does not apply to the values before it",
                                      list.elements.back().text),
                          fmt::format("did you mean {}?", intended),
                          value_origin_text(list, file)});
    }
  }
  return warnings;
}

}  // namespace shardsim
