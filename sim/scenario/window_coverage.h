#pragma once

#include <string>

#include "sim/cluster/declared_time_scales.h"

// Checks that a challenge's measurement window includes the load changes, periodic work and random
// faults of its config.

namespace shardsim {

class Scenario;
struct FaultConfig;

/// Whether the window has a whole period of the batched background work.
bool covers_background_work(const Scenario& scenario, const TimeScales& scales);

/// The nodes or failure domains that a random fault affects on average.
double mean_failed_units(const Scenario& scenario, const FaultConfig& fault);

/// Whether a random fault causes significant downtime, but is too rare to occur during the run.
/// False if the scenario has scheduled events, since it then tests those.
bool misses_random_fault(const Scenario& scenario, const FaultConfig& fault);

/// What the window lacks, with its setting, such as "the change at 10s
/// (/workload/keys/flash/0/at)"; empty if it lacks nothing.
std::string what_window_misses(const Scenario& scenario);

}  // namespace shardsim
