#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/value_origin.h"
#include "sim/tools/config/known_names.h"
#include "sim/tools/config/overridden_values.h"
#include "sim/tools/results/sweep_points.h"
#include "sim/tools/results/top_settings.h"

// How one set of settings changes another: objects merge by member, null removes a member, and any
// other value replaces. A mix, the rates of operations and a distribution are each one value.
// Nothing here reads a file or catches an exception, so it also runs in the browser.

namespace shardsim {

/// Removes the settings that describe only this config, such as its name and expectations.
void drop_uninherited_settings(JsonValue& config);

/// Merges a config into the object in its `extends`. A shorthand and its target may then both be
/// set; their origins tell which of them wins.
JsonValue merge_extended_configs(JsonValue config, const KnownSettings& known,
                                 const ConfigErrors& errors, OverriddenValues& overridden,
                                 std::vector<Problem>& warnings);

/// Lets null remove `designs`, `design` and `challenges` from the command line too.
void drop_null_designs_and_challenges(JsonValue& config);

/// Sets one of `values`, in place of the earlier values at or inside that setting. Null only
/// removes.
void replace_setting_value(SweepValues& values, const std::string& setting, const JsonValue& value);

/// The members of a design, by JSON pointer. A key is a pointer, a dotted path, a short name in the
/// system of `config`, or a section, whose members count one by one.
SweepValues settings_of_design(const JsonValue& design, const JsonValue& config);
/// A key of a challenge may also be a member of the section `challenge`.
SweepValues settings_of_challenge(JsonValue challenge, const JsonValue& config,
                                  const KnownSettings& known);
/// Where `config` has the value that a pointer into a design or challenge means. Such an entry may
/// have a list under a dotted, short or merged name, whose other elements must stay.
std::string pointer_as_written(const JsonValue& config, const std::string& pointer);

/// replace_setting_value() for each of `changes`.
void replace_setting_values(SweepValues& values, const SweepValues& changes);

/// Removes the empty objects for sections that `config` has: they only turn a section on.
void drop_sections_already_on(SweepValues& values, const JsonValue& config);

/// The members of `designs` or `challenges` that are not null. `all` may be null.
SweepValues named_objects_of(const JsonValue* all, std::string_view setting,
                             const ConfigErrors& errors);

}  // namespace shardsim
