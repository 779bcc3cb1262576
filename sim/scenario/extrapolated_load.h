#pragma once

#include <cstddef>
#include <vector>

#include "sim/cluster/counters.h"

namespace shardsim {

class Clients;
class Cluster;

/// Advances everything that grows with the load over the time that a sampled run skips, at the rate
/// of the last sample: the counters of the nodes, the clients and all components, and their
/// SkippedState. Streaming goes on by itself.
class ExtrapolatedLoad {
 public:
  ExtrapolatedLoad(Cluster& cluster, Clients& clients) : cluster_(cluster), clients_(clients) {}

  std::size_t counter_count();
  void begin_sample();
  void end_sample();
  /// `ratio` and `requests` are those of SkippedState. The nodes' work is multiplied by
  /// `work_correction`.
  void extrapolate(double ratio, double requests, double work_correction);

 private:
  std::vector<LoadCounters> cluster_wide_counters();
  /// Calls `use` with the nodes' counters without their streaming, and keeps its changes.
  template <class Use>
  void with_node_counters(const Use& use);

  Cluster& cluster_;
  Clients& clients_;
  SkippedLoad of_cluster_{};
  SkippedLoad of_nodes_{};
};

}  // namespace shardsim
