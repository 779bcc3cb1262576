#pragma once

// The metrics subsystem. During a run, the Recorder collects latency histograms, a timeline, a key
// heat map, hot keys and node utilization in fixed memory. Latency is measured from a request's
// intended start, which avoids coordinated omission. After the run, describe_metrics() turns a
// MetricsInput into named metrics and emits them to a MetricSink, which produces the result JSON,
// its schema or CSV tables. Load imbalance is reported with two baselines: a lower bound and a
// random hash.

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
#include "sim/cluster/limits.h"
#include "sim/cluster/network.h"
#include "sim/cluster/span.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"
#include "sim/metrics/node_hotspots.h"
#include "sim/metrics/peak_utilization.h"
#include "sim/metrics/recorder.h"

namespace shardsim {

class MetricSink;

/// Fault counts and failure detection times for the whole run.
struct FaultsInput {
  std::array<FaultTally, kNodeFaults> nodes{};  ///< how often each kind of NodeFault happened
  IncidentTally incidents{};
  DetectionTally detection{};
  std::uint64_t nodes_down_at_end{};
  std::vector<NodeId> down_at_end{};   ///< ids of the nodes that are down at the end
  std::span<const FaultSpan> spans{};  ///< the faults of all nodes, in order of their begin
};

/// Input for the storage metrics: write-ahead logs, memory and disks.
struct StorageInput {
  StorageCounters counters{};
  double busiest_disk{};           ///< highest utilization of any disk's queue slots
  double server_s{};               ///< core-seconds available on all nodes in the window
  double max_write_utilization{};  ///< of any disk's write bandwidth; 0 if that is unlimited
};

/// Input for the metrics of row locks and shard per core. Each member is empty unless the config
/// selects that kind of contention.
struct ContentionInput {
  std::optional<LockCounters> locks{};
  std::optional<Duration> hottest_lock_time{};  ///< total hold time of the most contended lock
  std::optional<double> max_core_utilization{};
};

/// Everything from which the `metrics` of a result are computed. Counters cover the measurement
/// window, which starts after the warm-up.
struct MetricsInput {
  const Recorder* recorder{};  ///< the run's measurements; finish() must have been called
  /// The rack name of each node, indexed by NodeId, as in "region0/zone1/rack2".
  std::vector<std::string> node_places{};
  /// All nodes, indexed by NodeId, including those that have left the cluster.
  std::vector<Member> nodes{};
  NetworkCounters network{};
  Bandwidth bandwidth{};  ///< network bandwidth per node; 0: unlimited
  bool steady{true};      ///< the scenario is stationary; see Scenario::stationary()
  bool has_rate{true};    ///< false for closed-loop clients, which have no offered rate
  FaultsInput faults{};
  std::optional<StorageInput> storage{};  ///< storage counters; nullopt if not modeled
  AutoscalingTally autoscaling{};
  SystemReport system{};
  ClientCounters clients{};
  /// The expected popularity of keys; if null or without groups, the measured one is used.
  const Popularity* popularity{};
  double key_count{};
  std::uint64_t bad_rows{};  ///< rows of a trace that could not be read; see Workload::bad_rows()
  Duration spread_over{};    ///< the precision of a trace's times; see Workload::spread_over()
  std::function<std::string(const Key&)> key_name{};
  bool is_key_hash_reversible{};  ///< see KeyHash
  double bytes_written{};         ///< bytes of values that clients wrote
  /// Bytes that nodes wrote, including replication, rebalancing and repair.
  double bytes_stored{};
  double bytes_read{};  ///< bytes of values that clients received
  /// Bytes that nodes read from their stores for the clients' reads.
  double bytes_fetched{};
  std::uint64_t seed{};            ///< the seed of the random draws in random_hash_imbalance()
  bool chance{true};               ///< compute the random-hash baselines; see RunOptions
  std::string_view system_name{};  ///< JSON key of the system-specific metrics
  /// Emits the system-specific metrics; may be empty.
  std::function<void(MetricSink&)> describe_own{};
  ContentionInput contention{};
  std::vector<LimitUse> limits{};  ///< see RunEstimates::limit_usage()
  // See PartitionNames; each may be empty.
  std::function<std::string(std::size_t)> partition_name{};
  std::function<bool(NodeId, std::size_t)> stores_partition{};
  std::function<bool(NodeId, const Request&)> stores_record_of{};
  CpuPeak peak{};                               ///< see PeakUtilization
  std::optional<NodeHotspots> node_hotspots{};  ///< node_hotspots_of() this input, if empty
};

}  // namespace shardsim
