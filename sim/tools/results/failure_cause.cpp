#include "sim/tools/results/failure_cause.h"

#include <fmt/format.h>

#include <utility>

#include "sim/metrics/challenge_metrics.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

ScorecardCell with_cause_as_reason(ScorecardCell cell) {
  if (!cell.is_overloaded() || cell.run->metrics.challenge()->fails_at_any_load()) return cell;
  cell.reason = excess_demand_clause(cell.needs);
  if (const ResourceNeeds& needs = cell.needs; description_of(needs.highest().resource).is_space())
    cell.reason += ", with " + peak_resource_text(needs);
  if (cell.has_errors_on_any_hardware()) {
    cell.reason += fmt::format("; even with unlimited capacity, {} of the requests fail",
                               format_percent(cell.needs.remaining_errors));
  }
  cell.needs = {};
  return cell;
}

std::string cause_of_failure(ScorecardCell cell) {
  cell.reason = cell.reason.substr(0, cell.reason.find(", and "));
  return with_cause_as_reason(std::move(cell)).reason;
}

}  // namespace shardsim
