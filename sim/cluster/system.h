#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/attempt.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/placement.h"
#include "sim/engine/join.h"

namespace shardsim {

class MetricSink;
struct SystemReport;

/// The system that a run simulates. It serves attempts and adapts to changes of the cluster's
/// members.
class System {
 public:
  virtual ~System() = default;

  /// The run calls this before the first event, when nothing has been written yet.
  virtual void start() = 0;
  /// Prefetches what serving `request` will read first, since it will be sent soon.
  virtual void prefetch(const Request& request, PrefetchStage when) { expect(request, when); }
  /// The earlier name of prefetch().
  virtual void expect(const Request&, PrefetchStage) {}
  /// Starts to serve an attempt, at the moment when the client sends it. The system answers or
  /// refuses through `client`, or stays silent; it goes on even when the client has given up.
  /// Returns the node that the attempt was sent to; kNoNode where there was none.
  virtual NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) = 0;
  /// Whether an operation only reads, so that a client may send it twice.
  virtual bool only_reads(OperationId) const { return false; }
  /// Whether serve() uses what clients know of the nodes (Attempt::views).
  virtual bool watches_nodes() const { return false; }

  /// Changes the members: nodes in `joined` are up and hold no data yet; those in `leaving` must
  /// hand over their data, and leave when that is done.
  virtual void change_membership(std::span<const NodeId> joined,
                                 std::span<const NodeId> leaving) = 0;

  /// Is called when a node has crashed and lost its disk. The node may come back, without data.
  virtual void disk_lost(NodeId node) { static_cast<void>(node); }

  /// What earlier systems have instead of Cluster::counters(), always in the same order.
  virtual std::vector<LoadCounters> load_counters() { return {}; }
  /// Whether something still waits to be mended after a fault, so that no time may be left out.
  virtual bool recovering() const { return false; }
  /// Whether data is on its way to other nodes.
  virtual bool moving() const { return false; }

  /// Is called when the warm-up ends, before the Cluster::counters() begin anew.
  virtual void begin_measurement() {}
  /// The present number of partitions, for metrics.
  virtual std::size_t partitions() const = 0;
  /// Adds to the run's result what all systems with replicas count.
  virtual void report(SystemReport& report) const = 0;
  /// Describes metrics that only this system has, with their values; see
  /// SystemKind::describe_metrics.
  virtual void describe_metrics(MetricSink& sink) const { static_cast<void>(sink); }
  /// The copies of the record that a request asks for, in each table, at the nodes that such
  /// requests go to now. Tests use it.
  virtual std::vector<HeldCopy> copies_of(const Request& request) const {
    static_cast<void>(request);
    return {};
  }
};

}  // namespace shardsim
