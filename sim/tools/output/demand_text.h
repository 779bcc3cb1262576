#pragma once

#include <string>

#include "sim/metrics/headroom.h"

namespace shardsim {

/// Rounded up, so that 80% never stands for a design without the wanted headroom.
double whole_percent_of(double demand);

/// The demand on the most loaded resource besides space: "255%", or ">100%" or "<255%" for a bound.
std::string load_demand_text(const ResourceNeeds& needs);

/// "the most loaded node needs 255% of its CPU"
std::string excess_demand_clause(const ResourceNeeds& needs);

}  // namespace shardsim
