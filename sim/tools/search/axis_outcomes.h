#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/tools/search/load_outcome.h"

namespace shardsim {

struct TrialRequest {
  std::size_t test{};  ///< the index of a challenge; 0 without any
  double value{};
  std::uint32_t seed{};  ///< the replication number
  bool may_be_short{};   ///< a short run suffices, if the test has one
};

/// Maps the values of an axis to their judged trials. Searches with different goals share it, so
/// that no trial runs twice.
class AxisOutcomes {
 public:
  using Run = std::function<LoadOutcome(const TrialRequest&)>;
  explicit AxisOutcomes(Run run) : run_(std::move(run)) {}

  /// Runs the trial unless it is known. A full run replaces a short one.
  const LoadOutcome& at(const TrialRequest& request);
  /// Adds a trial that has run elsewhere.
  void add(std::size_t test, std::uint32_t seed, LoadOutcome outcome);
  /// Those of a test under one seed, by ascending value.
  std::vector<const LoadOutcome*> known(std::size_t test, std::uint32_t seed = 0) const;

 private:
  Run run_;
  std::map<std::tuple<std::size_t, std::uint32_t, double>, LoadOutcome> outcomes_;
};

}  // namespace shardsim
