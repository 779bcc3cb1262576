#pragma once

#include <cstdint>
#include <string>

#include "sim/cluster/clients.h"
#include "sim/metrics/metric_path.h"

namespace shardsim::swarm {

/// Judges a video store after all faults are repaired and all work is done.
class VideoAudit {
 public:
  void finished(const Attempt& last, const Reply& reply);
  /// Returns a description of a fault, or an empty text. The indexes must have each video at its
  /// place and nowhere else. The counters must include every acknowledged view, unless a node
  /// crashed (`crashed`), and no view that nobody sent.
  std::string check_converged(const Numbers& metrics, bool crashed) const;

 private:
  std::uint64_t acknowledged_{};  ///< acknowledged views
  std::uint64_t sent_{};          ///< views that were sent, counting each attempt
};

}  // namespace shardsim::swarm
