#pragma once

#include <string>
#include <vector>

#include "sim/tools/stats/design_names.h"
#include "sim/tools/stats/ranking.h"

namespace shardsim {

/// A line for each swept cluster size, or without one for each swept skew: "Main effect: 4x the
/// nodes give 3.7x the max throughput at zipf 0.6, and 1.3x at zipf 1.2".
///
/// The ratio is that of the ranked metric at the setting's largest and smallest value, with all
/// other settings equal. It is given at the lowest and the highest skew, and as a range over the
/// remaining settings. A setting has no line if no two points differ in it alone.
std::vector<std::string> main_effect_lines(const Ranking& ranking, const DesignNames& names,
                                           const std::string& metric_label);

}  // namespace shardsim
