#pragma once

#include <cstdint>
#include <span>

#include "models/store/coordinated_request.h"
#include "sim/cluster/counters.h"
#include "sim/engine/process.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

class Service;

/// A transactional outbox for asynchronous writes to other tables, such as index entries. The
/// writes are stored with their source record, so they survive crashes. Each node polls its outbox
/// once per interval and retries the writes until they succeed.
class Outbox : public CountedByCluster {
 public:
  Outbox(Service& service, Duration interval);
  Simulation& simulation() const;

  /// Delivers `writes` sequentially for a record that `attempt` has just written on `node`. Returns
  /// the delivery lag. Modifies the attempt; `writes` must outlive the task.
  Task<Duration> deliver(Attempt* attempt, NodeId node, std::span<const Write> writes);

  /// The number of records with undelivered writes.
  std::uint64_t pending_record_count() const { return pending_; }
  /// The delay from a source write to the completion of its derived writes, for finished
  /// deliveries.
  const Histogram& lag() const { return lag_.ended(); }
  /// The lag of all deliveries, with pending ones as censored observations.
  KaplanMeier lag_including_pending() const { return lag_.distribution_at(simulation().now()); }

  // Compatibility aliases.
  Task<Duration> bring(Attempt* attempt, NodeId node, std::span<const Write> writes) {
    return deliver(attempt, node, writes);
  }
  std::uint64_t owed() const { return pending_record_count(); }
  KaplanMeier lag_of_all() const { return lag_including_pending(); }

 private:
  Time next_poll_time(NodeId node) const;

  Service& service_;
  Duration interval_;
  std::uint64_t pending_{};
  Lag lag_;
};

}  // namespace shardsim
