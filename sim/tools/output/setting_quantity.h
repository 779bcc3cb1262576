#pragma once

#include <optional>
#include <string_view>

#include "sim/config/quantities.h"

namespace shardsim {

struct Registries;

/// parse_any_quantity() for the value of a setting, whose type decides whether "2B" is two bytes or
/// two billion.
std::optional<PlainNumber> parse_setting_quantity(const JsonValue& value, std::string_view setting,
                                                  const Registries& registries);

}  // namespace shardsim
