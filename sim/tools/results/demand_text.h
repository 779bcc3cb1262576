#pragma once

#include <string>
#include <string_view>

#include "sim/metrics/headroom.h"

namespace shardsim {

/// Rounded up, so that 80% never stands for a design without the wanted headroom.
double whole_percent_of(double demand);

/// ">", "<" or nothing.
std::string_view sign_of_bound(DemandBound bound);

/// "255%", ">100%"
std::string demand_text(double demand, DemandBound bound = DemandBound::none);

/// "CPU at 38%"
std::string peak_resource_text(const ResourceNeeds& needs);

/// The demand on the most loaded resource besides space: "255%", or ">100%" or "<255%" for a bound.
std::string load_demand_text(const ResourceNeeds& needs);

/// "the most loaded node needs 255% of its CPU"
std::string excess_demand_clause(const ResourceNeeds& needs);

}  // namespace shardsim
