#pragma once

#include <memory>

#include "sim/scenario/event_watch.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_demand.h"
#include "sim/scenario/sample_plan.h"

namespace shardsim {

struct PassResult {
  RunResult run{};  ///< its metrics lack the demand
  ServedDemand served{};
  MeasuredEvents events{};
  double sampling_error{};  ///< the largest relative one; 0 if the run is not sampled
};

/// Builds the cluster, simulates the scenario once, and frees the cluster. A sampled run may need
/// a second pass, with more samples.
PassResult simulate_pass(const Scenario& scenario, const RunOptions& options,
                         std::unique_ptr<Workload> workload, const SamplePlan& plan);

}  // namespace shardsim
