#pragma once

#include <span>
#include <string>

#include "sim/tools/output/placement_results.h"

namespace shardsim {

struct PlacementPoint {
  std::string name;  ///< its swept values, unless the strategies' labels have them
  std::span<const PlacementResults> seeds;
};

/// placement_verdict() for the means of all strategies at these points.
std::string placement_verdict_over_points(std::span<const PlacementPoint> points);

}  // namespace shardsim
