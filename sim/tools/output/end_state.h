#pragma once

#include <string>
#include <vector>

#include "sim/tools/results/metric_values.h"

namespace shardsim {

struct LabeledText {
  std::string label{};
  std::string text{};
};

/// What a run's faults have left behind: nodes that are down, missing replicas, and missed writes.
/// Empty without faults. The harms state any loss of data.
std::vector<LabeledText> end_state_of(const MetricValues& run);

/// The metrics that end_state_of() reads, besides the harms.
std::vector<std::string> end_state_metrics();

}  // namespace shardsim
