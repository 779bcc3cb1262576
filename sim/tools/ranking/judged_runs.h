#pragma once

#include <span>

#include "sim/metrics/design_checks.h"
#include "sim/tools/stats/point_runs.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

/// What the runs of a stated length have stored for judge(). Values are means over the seeds, and
/// an overload under any seed counts.
Measurement measurement_of(const PointRuns& point, std::span<const Expectation> slo);

inline Judgment judge_runs(const PointRuns& point, std::span<const Expectation> slo) {
  return judge(measurement_of(point, slo), goal_of(slo));
}

}  // namespace shardsim
