#pragma once

#include "sim/scenario/demand.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/search/searched_design.h"

namespace shardsim {

// The warm-up and the window of a trial whose config states no times. They follow from the
// demand and the time scales; docs/method.md has the rules.

/// What a trial's window must measure.
struct TrialShape {
  bool is_brief{};           ///< it only guides a search, so it is coarser and need not cover a TTL
  bool measures_tail{};      ///< it needs enough requests for a latency percentile
  bool counts_errors{};      ///< it needs enough events to meet infrequent errors
  const RareClass* burst{};  ///< it tests only the effect of one such request; may be null
};

struct TrialPlan {
  Scenario scenario;
  Duration min_window{};  ///< covers the system's time scales

  Duration window() const { return scenario.duration - scenario.warmup; }
};

/// A load that is not steady keeps its length, because its changes have fixed times. Throws
/// UsageError if the config is invalid at this point.
TrialPlan plan_trial(const SearchedDesign& design, const TrialPoint& point,
                     const RequestDemand& demand, const TrialShape& shape);

/// The time in the window after which a growing queue is no chance, at this multiple of the bound.
/// At first, each node of a large cluster has had so few jobs that some queue rises by chance.
Duration time_to_show_overload(const TrialPlan& plan, const RequestDemand& demand, double load);

/// Whether a trial of affordable length draws enough rare, expensive requests to confirm a bound.
bool can_run_confirm(const RequestDemand& demand);
/// Whether the longest trial measures the load well enough to tell a bound from kConfirmAbove.
bool can_budget_decide(const RequestDemand& demand);

}  // namespace shardsim
