#include "sim/tools/search/axis_outcomes.h"

namespace shardsim {

const LoadOutcome& AxisOutcomes::at(const TrialRequest& request) {
  const std::tuple key{request.test, request.seed, request.value};
  const auto stored = outcomes_.find(key);
  if (stored != outcomes_.end() && (request.may_be_short || !stored->second.is_short))
    return stored->second;
  return outcomes_.insert_or_assign(key, run_(request)).first->second;
}

void AxisOutcomes::add(std::size_t test, std::uint32_t seed, LoadOutcome outcome) {
  const std::tuple key{test, seed, outcome.load};
  outcomes_.insert_or_assign(key, std::move(outcome));
}

std::vector<const LoadOutcome*> AxisOutcomes::known(std::size_t test, std::uint32_t seed) const {
  std::vector<const LoadOutcome*> all;
  for (const auto& [key, outcome] : outcomes_) {
    if (std::get<0>(key) == test && std::get<1>(key) == seed) all.push_back(&outcome);
  }
  return all;
}

}  // namespace shardsim
