#pragma once

#include <functional>

#include "sim/cluster/system_kind.h"
#include "sim/cluster/workload.h"

// The requests before a run, which give caches a warm start.

namespace shardsim {

/// False for a trace.
bool has_earlier_requests(const SystemInput& input);

/// What the caches have made of the requests.
struct PrefillCounts {
  double reads{};    ///< measures the simulator's work
  double lookups{};  ///< in the current round, like `added`
  double added{};

  void count_lookup(bool adds_entry) {
    ++lookups;
    added += adds_entry ? 1 : 0;
  }
};

using ShowRequest =
    std::function<void(const Request& request, Duration age, PrefillCounts& counts)>;

/// Shows the caches ever older requests, until these add hardly any entries. Returns false if it
/// gives up before. It does so early if `required_requests` would take too long.
bool show_earlier_requests(Workload& workload, Rate rate, Duration max_age,
                           double required_requests, const ShowRequest& show);

}  // namespace shardsim
