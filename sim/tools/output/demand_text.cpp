#include "sim/tools/output/demand_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace shardsim {

namespace {

/// Whether the work of one key, or a quota, decides the demand on this resource.
bool is_independent_of_cores(const ResourceNeeds& needs, ResourceKind kind) {
  // Below this ratio, much of the core's work is that of other keys, which more cores would share.
  constexpr double kMinCoreOverNode = 2;
  if (kind == ResourceKind::core)
    return needs.demand[kind] > kMinCoreOverNode * needs.demand[ResourceKind::cpu];
  return kind == ResourceKind::row_lock || kind == ResourceKind::consumer ||
         description_of(kind).is_quota();
}

}  // namespace

double whole_percent_of(double demand) { return std::max(0.0, std::ceil(100 * demand - 1e-9)); }

std::string load_demand_text(const ResourceNeeds& needs) {
  const char* const sign = needs.bound == DemandBound::lower   ? ">"
                           : needs.bound == DemandBound::upper ? "<"
                                                               : "";
  return fmt::format("{}{:.0f}%", sign, whole_percent_of(needs.highest_load().demand));
}

std::string excess_demand_clause(const ResourceNeeds& needs) {
  const auto [kind, demand] = needs.highest_load();
  const char* const qualifier = needs.bound == DemandBound::lower   ? "at least "
                                : needs.bound == DemandBound::upper ? "up to "
                                                                    : "";
  return fmt::format("{} needs {}{:.0f}% of its {}{}", description_of(kind).phrase(), qualifier,
                     whole_percent_of(demand), kind == ResourceKind::cpu ? "CPU" : "capacity",
                     is_independent_of_cores(needs, kind) ? " (more cores do not help)" : "");
}

}  // namespace shardsim
