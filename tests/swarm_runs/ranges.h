#pragma once

#include <string>

namespace shardsim::swarm {

/// Finds a metric outside of the range that its description gives. Returns the first one with its
/// value and range, or an empty text.
std::string find_metric_out_of_range(const std::string& metrics);

}  // namespace shardsim::swarm
