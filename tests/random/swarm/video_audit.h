#pragma once

#include <cstdint>
#include <string>

#include "sim/cluster/clients.h"
#include "sim/metrics/metric_path.h"

namespace shardsim::swarm {

/// Checks a video store after all faults are repaired and all work has drained.
class VideoAudit {
 public:
  void finished(const Attempt& last, const Reply& reply);
  /// Returns a description of the violation, or an empty string. The indexes must have exactly the
  /// entries that the videos imply. The counters must include every acknowledged view, unless a
  /// node crashed, and no view that was never sent.
  std::string check_converged(const Numbers& metrics, bool crashed) const;

 private:
  std::uint64_t acknowledged_{};  ///< acknowledged views
  std::uint64_t sent_{};          ///< views that were sent, counting each attempt
};

}  // namespace shardsim::swarm
