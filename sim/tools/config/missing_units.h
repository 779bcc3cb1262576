#pragma once

#include <string>
#include <vector>

#include "sim/config/explain.h"
#include "sim/config/json_value.h"
#include "sim/engine/error.h"

namespace shardsim {

// Warnings for numbers that probably lack their unit. The numbers keep their meaning.

struct ConfigFile;

/// All that reading the config has found, except those that it accepts.
std::vector<Problem> missing_unit_warnings(const ConfigFile& config);

/// The value of a number that is written without a unit; NaN for anything else.
double bare_number_of(const JsonValue& value);

/// Warns of each size without a unit in `config` that is below its plausible range in `settings`.
std::vector<Problem> implausible_size_warnings(const JsonValue& config,
                                               const std::vector<FieldRow>& settings,
                                               const std::string& file);

/// Warns of each swept list such as 10,20,40k, whose last value has a unit that the others, judging
/// by their size, were meant to share.
std::vector<Problem> unit_on_last_value_warnings(const JsonValue& sweep, const std::string& file);

}  // namespace shardsim
