#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/autoscaler.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/incidents.h"
#include "sim/cluster/network.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"
#include "sim/metrics/recorder.h"

namespace shardsim {

class MetricSink;

/// Which faults happened in the whole run, and how long it took to detect them.
struct FaultsInput {
  std::array<FaultTally, kNodeFaults> nodes{};  ///< how often each kind of NodeFault happened
  IncidentTally incidents{};
  DetectionTally detection{};
  std::uint64_t nodes_down_at_end{};
};

/// What is computed into the metrics of nodes' logs, memories and disks.
struct StorageInput {
  StorageCounters counters{};
  double busiest_disk{};  ///< the part of the time for which its places were taken
  double server_s{};      ///< server time of all nodes in the window, in seconds
};

/// Everything from which the `metrics` of a result are computed. Counters cover the measured
/// window, which begins after the warm-up.
struct MetricsInput {
  const Recorder* recorder{};  ///< must have finished the run
  /// For each NodeId: the rack of the node, as in "region0/zone1/rack2".
  std::vector<std::string> node_places{};
  /// For each NodeId: the node, even if it has left the cluster.
  std::vector<Member> nodes{};
  NetworkCounters network{};
  Bandwidth bandwidth{};  ///< of each node's network interface; 0: unlimited
  bool steady{true};      ///< see Scenario::steady()
  bool has_rate{true};    ///< false if clients wait for each answer, so that there is no rate
  FaultsInput faults{};
  std::optional<StorageInput> storage{};  ///< none: nodes have no log, disk or background work
  AutoscalingTally autoscaling{};
  SystemReport system{};
  ClientCounters clients{};
  /// The expected popularity of keys; if null or without groups, the measured one is used.
  const Popularity* popularity{};
  double key_count{};
  std::uint64_t bad_rows{};  ///< rows of a trace that could not be read; see Workload::bad_rows()
  Duration spread_over{};    ///< the precision of a trace's times; see Workload::spread_over()
  std::function<std::string(const Key&)> key_name{};
  double bytes_written{};  ///< bytes of values that clients wrote
  /// Bytes that nodes wrote because of that: all copies, moves and repairs.
  double bytes_stored{};
  double bytes_read{};  ///< bytes of values that clients received
  /// Bytes that nodes read from their stores for the clients' reads.
  double bytes_fetched{};
  std::uint64_t seed{};            ///< the seed of the random draws in random_hash_imbalance()
  bool chance{true};               ///< see RunOptions; without it, each `chance` is null
  std::string_view system_name{};  ///< the name of the object that describe_own() fills
  /// Describes the metrics that only this system has; may be empty.
  std::function<void(MetricSink&)> describe_own{};
};

}  // namespace shardsim
