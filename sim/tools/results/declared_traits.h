#pragma once

#include <string_view>

#include "sim/cluster/setting_traits.h"
#include "sim/scenario/registries.h"

namespace shardsim {

/// Collects the traits of all systems, for the tools that see only a setting or a stored result.
void register_setting_traits(const Registries& registries);

/// No traits for an unknown name.
const SettingTraits& traits_of_system(std::string_view name);

/// Those of the system whose section has the setting.
const SettingTraits& traits_for_setting(std::string_view pointer);

}  // namespace shardsim
