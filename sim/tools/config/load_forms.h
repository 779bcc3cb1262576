#pragma once

#include <string>
#include <string_view>

#include "sim/config/value_origin.h"
#include "sim/tools/config/config_file.h"

// A load can be stated as a rate with a mix, as the rates of operations, or by devices. These
// functions change one part of it, whatever form the rest has.

namespace shardsim {

/// Whether the pointer is within the rate, the mix or the rates of operations.
bool is_load_setting(std::string_view pointer);
/// Whether the changes state a rate or the number of devices, rather than a factor or a share.
bool states_own_load(const SweepValues& changes);

/// A constant rate or its steps, times `factor`. Any other value stays as it is.
JsonValue scaled_rate_value(const JsonValue& rate, double factor);
/// The rate that the `rate_factor` of `config` turns into `total`.
JsonValue rate_before_factor(const JsonValue& total, const JsonValue& config);

/// If `pointer` is one operation's rate or share, which a value of `origin` is about to set, writes
/// the values that the others have so far beside it. Throws UsageError if they have none.
void write_other_operations(JsonValue& config, std::string_view pointer, ValueOrigin origin,
                            const ConfigFile& source);

/// If a challenge changes how often devices write, and a rate has replaced their load, scales that
/// rate as their load would scale.
void scale_rate_with_devices(JsonValue& config, const std::string& setting, const JsonValue& change,
                             const ConfigFile& source);

}  // namespace shardsim
