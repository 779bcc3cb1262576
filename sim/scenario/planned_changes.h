#pragma once

#include <vector>

#include "sim/engine/time_span.h"
#include "sim/engine/units.h"

namespace shardsim {

class Scenario;
struct SampleRules;

/// A span in which the cluster or the load changes. A sampled run simulates every request in it,
/// and after it until the cluster is steady.
struct PlannedChange {
  TimeSpan span{};
  bool is_of_load{};  ///< nothing else changes
};

/// The changes that are known before a run, in order of their starts: the start of the run, the end
/// of its warm-up, its events and faults with their timers, and the stretches in which `rules` need
/// every request.
std::vector<PlannedChange> planned_changes_of(const Scenario& scenario, const SampleRules& rules);

/// Whether the rate and the cluster stay the same between those changes.
bool is_constant_between_changes(const Scenario& scenario);

/// Whether nodes may miss writes in the run.
bool may_miss_writes(const Scenario& scenario);

/// When the effects of the last scheduled event are expected to be over, apart from migrations.
Duration end_of_events(const Scenario& scenario);

}  // namespace shardsim
