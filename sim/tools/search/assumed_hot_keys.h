#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/tools/search/capacity.h"

// A problem assumes how hot a key gets. That guess must not decide the size for a user's own load,
// so the size leaves those challenges out, and reports how it fares in them.

namespace shardsim {

/// The config without those challenges; nullopt if all of its challenges count.
std::optional<ConfigFile> without_assumed_hot_keys(const ConfigFile& config,
                                                   const CapacityOptions& options);

/// Runs each recommended size in the challenges that `sized_for` lacks, and sets
/// SizedCluster::failed_hot_keys. Returns whether any fails.
bool test_sizes_with_hot_keys(const ConfigFile& config, const ConfigFile& sized_for,
                              const CapacityOptions& options, Capacities& found);

/// Empty unless challenges were left out.
std::string hot_keys_line(const SustainedLoad& design, const Capacities& found);

}  // namespace shardsim
