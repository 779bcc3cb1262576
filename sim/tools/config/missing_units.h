#pragma once

#include <string>
#include <vector>

#include "sim/config/explain.h"
#include "sim/config/json_value.h"
#include "sim/engine/error.h"

namespace shardsim {

// Errors for numbers that probably lack their unit, or have an ambiguous one.

/// The value of a number that is written without a unit; NaN for anything else.
double bare_number_of(const JsonValue& value);

/// Each size without a unit in `config` that is below its plausible range in `settings`.
std::vector<Problem> implausible_size_errors(const JsonValue& config,
                                             const std::vector<FieldRow>& settings,
                                             const std::string& file);

/// Each swept list such as 10,20,40k, whose last value has a unit that the others, judging
/// by their size, were meant to share.
std::vector<Problem> unit_on_last_value_errors(const JsonValue& sweep, const std::string& file);

/// Each retention that is written like "6m", which may be meant as months.
std::vector<Problem> retention_in_minutes_errors(const JsonValue& config, const std::string& file);

}  // namespace shardsim
