#pragma once

#include <optional>
#include <string>

#include "sim/config/json_value.h"
#include "sim/tools/config/config_file.h"

// A result's `config` has a value for every setting, so nothing in it would follow a change. Its
// member `given` has only the user's settings, from which the others are derived again.

namespace shardsim {

/// The member `given` as JSON text. `point` is the config of one run before its shorthands are
/// expanded, and `swept` has the values that the sweep set in it.
std::string given_settings_json(const JsonValue& point, const SweepValues& swept);

/// The config to which options apply instead of a result's `stored` config: the `given`
/// settings, plus the stored values that they do not yield, such as a replication's seed or a
/// default that has changed since. nullopt if even that is not the stored scenario. `result`
/// supplies the file, folder and registries.
std::optional<JsonValue> config_of_given_settings(const JsonValue& given, const JsonValue& stored,
                                                  const ConfigFile& result);

/// For a result without usable given settings: names the values of `stored` that the points of
/// `changed` keep, although they usually follow a setting that has changed.
std::optional<Problem> fixed_settings_warning(const JsonValue& stored, const ConfigFile& changed);

}  // namespace shardsim
