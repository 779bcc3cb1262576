#include "sim/tools/config/chosen_slo.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"

namespace shardsim {

std::vector<Expectation> slo_from_option_or_config(const std::vector<std::string>& given,
                                                   const ConfigFile& config) {
  const std::string where = given.empty() ? config.file : "--slo";
  std::vector<Expectation> objective =
      read_objective(given.empty() ? config.objective : given, where, *config.registries);
  const Scenario& scenario = *config.first;
  std::vector<std::string> names;
  if (scenario.study() != nullptr) return objective;  // a study has no operations
  for (const Operation& o : scenario.operations()) {
    if (scenario.workload().may_have(o.name)) names.emplace_back(o.name);
  }
  for (const Expectation& part : objective) {
    const std::vector<std::string> steps = split_json_pointer(part.metric);
    if (steps.size() < 3 || steps[1] != "ops") continue;
    const std::string operation = unescape_pointer_segment(steps[2]);
    if (std::ranges::contains(names, operation)) continue;
    throw UsageError(fmt::format("{}: no request is a \"{}\"; one of {}{}", where, operation,
                                 fmt::join(names, ", "), did_you_mean(operation, names)));
  }
  return objective;
}

}  // namespace shardsim
