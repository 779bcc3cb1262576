#pragma once

#include <optional>
#include <vector>

#include "sim/engine/error.h"
#include "sim/scenario/pilot.h"

namespace shardsim {

/// Compares the offered load with the capacity that a pilot run measured. Warns of:
/// - a CPU, disk or network interface that the mean rate saturates (an idle cluster gets a note);
/// - a fixed number of routers or caches that the mean rate saturates;
/// - a rate peak that lasts long enough for requests to time out or be rejected;
/// - a node that a `slow` event saturates (only a note if requests can avoid the node);
/// - a saturated log consumer.
///
/// Empty for closed-loop clients, whose request rate is not known in advance.
std::vector<Problem> load_warnings(const Scenario& scenario, const Workload& workload,
                                   const Pilot& pilot);

/// A note if placement alone can't balance the load: with more than (replicas / key share) nodes,
/// one replica of the hottest key already exceeds the mean load per node.
std::optional<Problem> hot_key_imbalance_note(const Scenario& scenario, const Workload& workload,
                                              const Pilot& pilot);

}  // namespace shardsim
