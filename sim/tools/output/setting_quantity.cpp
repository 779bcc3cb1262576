#include "sim/tools/output/setting_quantity.h"

#include <algorithm>
#include <string>
#include <vector>

#include "sim/tools/output/settings.h"

namespace shardsim {

namespace {

bool is_count_or_rate_setting(std::string_view setting, const Registries& registries) {
  const auto step_matches = [](const std::string& declared, const std::string& step) {
    return declared == step || declared == "#" || declared.starts_with('<');
  };
  const std::vector<std::string> steps = split_json_pointer(setting);
  return std::ranges::any_of(setting_rows(registries), [&](const FieldRow& row) {
    return (row.type.starts_with("whole number") || row.type.starts_with("number") ||
            row.type.starts_with("rate")) &&
           std::ranges::equal(split_json_pointer(row.pointer), steps, step_matches);
  });
}

}  // namespace

std::optional<PlainNumber> parse_setting_quantity(const JsonValue& value, std::string_view setting,
                                                  const Registries& registries) {
  if (setting.ends_with("/name")) return {};  // such as "90 days"
  const std::optional<PlainNumber> any = parse_any_quantity(value);
  const std::optional<Rate> count = parse_rate(value).value;  // a rate needs no denominator
  const bool ambiguous = any && count && any->value != count->per_second;
  if (ambiguous && is_count_or_rate_setting(setting, registries))
    return PlainNumber{count->per_second};
  return any;
}

}  // namespace shardsim
