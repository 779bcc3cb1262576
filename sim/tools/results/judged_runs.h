#pragma once

#include <optional>
#include <span>
#include <string>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/design_checks.h"
#include "sim/tools/results/point_runs.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

/// What the runs of a stated length have stored for judge(). Values are means over the seeds, and
/// an overload under any seed counts.
Measurement measurement_of(const PointRuns& point, std::span<const Expectation> slo);

/// The worst event, if its interval exceeds the error bound although the whole run does not.
std::optional<ValueAfterEvent> errors_only_after_event(const PointRuns& point,
                                                       std::span<const Expectation> slo);

inline Judgment judge_runs(const PointRuns& point, std::span<const Expectation> slo) {
  return judge(measurement_of(point, slo), goal_of(slo));
}

/// "SLO met: ...", "SLO missed: ..." or "The design fails: ...". Empty if a design without an SLO
/// passes. A study, which has no requests, can only miss its SLO.
std::string verdict_line(const PointRuns& point, std::span<const Expectation> slo);

/// The verdict of one run. A cell has stored its own, and any other run is judged against `slo`.
ChallengeOutcome outcome_of(const MetricValues& metrics, std::span<const Expectation> slo);

}  // namespace shardsim
