#include "sim/tools/results/demand_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/config/readable.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

double whole_percent_of(double demand) { return std::max(0.0, std::ceil(100 * demand - 1e-9)); }

std::string_view sign_of_bound(DemandBound bound) {
  return bound == DemandBound::lower ? ">" : bound == DemandBound::upper ? "<" : "";
}

std::string demand_text(double demand, DemandBound bound) {
  return fmt::format("{}{:.0f}%", sign_of_bound(bound), whole_percent_of(demand));
}

std::string load_demand_text(const ResourceNeeds& needs) {
  return demand_text(needs.highest_load().demand, needs.bound);
}

std::string peak_resource_text(const ResourceNeeds& needs) {
  const auto [kind, demand] = needs.highest();
  return fmt::format("{} at {}", description_of(kind).label(), demand_text(demand));
}

std::string excess_demand_clause(const ResourceNeeds& needs) {
  const auto [kind, demand] = needs.highest_load();
  const char* const qualifier = needs.bound == DemandBound::lower   ? "at least "
                                : needs.bound == DemandBound::upper ? "up to "
                                                                    : "";
  const auto [rate, lasts_s] = needs.peak_load;
  const std::string peak =
      rate == 0
          ? ""
          : fmt::format(" at the peak of {}{}", format_rate(rate),
                        std::isinf(lasts_s) ? "" : ", which lasts " + readable_seconds(lasts_s));
  return fmt::format("{} needs {}{:.0f}% of its {}{}{}", description_of(kind).phrase(), qualifier,
                     whole_percent_of(demand), kind == ResourceKind::cpu ? "CPU" : "capacity", peak,
                     needs.is_independent_of_hardware(kind) ? " (more cores do not help)" : "");
}

}  // namespace shardsim
