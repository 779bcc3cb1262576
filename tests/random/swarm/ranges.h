#pragma once

#include <string>

namespace shardsim::swarm {

/// Describes the first metric outside its documented range, or returns an empty string.
std::string find_metric_out_of_range(const std::string& metrics);

}  // namespace shardsim::swarm
