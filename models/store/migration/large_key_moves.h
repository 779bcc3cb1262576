#pragma once

#include <span>

#include "models/store/config/key_scheme.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// The share of the data that a join or leave moves, apart from the luck of large partition keys.
///
/// A partition key cannot be divided, so even a minimal move may include one that exceeds the ideal
/// share. A key is large if one replica exceeds a tenth of what ideally moves of that key and all
/// smaller ones. The result is the share of the small keys that moves or, if it is more, the share
/// of all data without the large replicas that go to a joining node or come from a leaving one.
///
/// `records` is a uniform sample of the table, and must not be empty.
double moved_without_large_keys(const Placement& before, const Membership& members_before,
                                const Placement& after, const Membership& members_after,
                                const KeyScheme& scheme, std::span<const Key> records,
                                double ideal_share);

}  // namespace shardsim
