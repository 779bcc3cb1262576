#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/cluster/attempt.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/placement.h"
#include "sim/engine/join.h"

namespace shardsim {

class MetricSink;
struct SystemReport;

/// The interface of a simulated storage system: it serves client attempts on the cluster's nodes
/// and rebalances when membership changes.
class System {
 public:
  virtual ~System() = default;

  /// Starts the system. Called once, before the first simulated event and any write.
  virtual void start() = 0;
  /// Prefetches what serving `request` will read first, since it will be sent soon.
  virtual void prefetch([[maybe_unused]] const Request& request,
                        [[maybe_unused]] PrefetchStage stage) {}
  /// Starts to serve an attempt at its send time. The system answers or refuses through
  /// `reply_to_client`, or never replies; its work continues after a client timeout. Returns the
  /// node that the attempt was sent to, or kNoNode.
  virtual NodeId serve(const Attempt& attempt, Join<Reply>::Branch reply_to_client) = 0;
  /// Whether an operation is read-only, so that clients may hedge it.
  virtual bool only_reads([[maybe_unused]] OperationId operation) const { return false; }
  /// Whether serve() uses the clients' per-node load statistics (Attempt::views).
  virtual bool watches_nodes() const { return false; }
  /// Whether it uses their moving averages, besides the outstanding requests.
  virtual bool watches_latencies() const { return watches_nodes(); }

  /// Changes the members: nodes in `joined` are up and hold no data yet; those in `leaving` must
  /// hand over their data, and leave when that is done.
  virtual void change_membership(std::span<const NodeId> joined,
                                 std::span<const NodeId> leaving) = 0;

  /// Called when a node has crashed and lost its disk. The node may come back, without data.
  virtual void disk_lost(NodeId node) { static_cast<void>(node); }

  /// The node that now leads the partition of the first (most popular) key; kNoNode if none does.
  virtual NodeId leader_of_first_key() { return kNoNode; }

  /// Whether repair after a fault is still pending; a sampled run skips no time meanwhile.
  virtual bool recovering() const { return false; }
  /// Whether a data migration is in progress.
  virtual bool moving() const { return false; }

  /// Called when the warm-up ends, before Cluster::counters() are reset.
  virtual void begin_measurement() {}
  /// The present number of partitions, for metrics.
  virtual std::size_t partitions() const = 0;
  /// For pilot runs, by log consumer: the CPU time needed for all events appended so far, read or
  /// not. Unlike SystemReport::busiest_consumer, it keeps growing with the load of a saturated
  /// consumer. Empty without a log, or while the partitioning has yet to adapt to the load.
  virtual std::vector<Duration> log_consumer_cpu_demand() const { return {}; }
  /// For a system with caches outside Cluster::caches(): the CPU time per core that they have been
  /// asked for since the start of the run.
  virtual std::optional<Duration> cache_cpu_demand() const { return {}; }
  /// For trials: at `time`, gives the caches the entries that a long run at `rate` keeps in them.
  virtual void fill_caches_at([[maybe_unused]] Time time, [[maybe_unused]] Rate rate) {}
  /// Fills in the statistics that are common to all replicated systems.
  virtual void report(SystemReport& report) const = 0;
  /// Describes metrics that only this system has, with their values; see
  /// SystemKind::describe_metrics.
  virtual void describe_metrics(MetricSink& sink) const { static_cast<void>(sink); }
  /// For tests: the replicas of the request's record in each table, on the nodes that currently
  /// serve it.
  virtual std::vector<HeldCopy> copies_of(const Request& request) const {
    static_cast<void>(request);
    return {};
  }
};

}  // namespace shardsim
