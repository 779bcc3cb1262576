#pragma once

#include <boost/heap/d_ary_heap.hpp>
#include <cstdint>
#include <functional>
#include <vector>

#include "models/analytics/distinct_users.h"
#include "models/analytics/event_counts.h"
#include "models/analytics/partition_sums.h"
#include "sim/cluster/attempt.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/recent_quantile.h"
#include "sim/engine/process.h"

namespace shardsim {

/// The interface through which consumers access the log and the dashboard table.
class ConsumerTables {
 public:
  /// The current replicas of a log partition.
  virtual const ReplicaSet& replicas(std::uint32_t partition) = 0;
  /// Writes a sum to record `record` of a client's dashboard, retrying after `retry_delay` until it
  /// succeeds.
  virtual Task<std::uint32_t> write_sum(Attempt* attempt, std::uint64_t client,
                                        std::uint64_t record, Bytes size, Duration retry_delay) = 0;

 protected:
  ~ConsumerTables() = default;
};

/// The mean size of the sums that were written to dashboards.
class MeanSize {
 public:
  void add(Bytes size) {
    total_ += size;
    ++count_;
  }
  Bytes mean() const {
    return count_ == 0 ? AnalyticsConfig::kCount : Bytes{total_.count / count_};
  }

 private:
  Bytes total_{};
  std::int64_t count_{};
};

/// State shared by the consumers of all partitions.
struct ConsumerContext {
  ConsumerContext(const AnalyticsConfig& c, Cluster& nodes, ConsumerTables& system_tables,
                  EventCounts& counters, Bytes size_of_event, std::uint64_t seed)
      : config(c),
        cluster(nodes),
        tables(system_tables),
        counts(counters),
        event_size(size_of_event),
        service(seed, Purpose::service),
        users(c),
        lateness(c.complete) {}

  const AnalyticsConfig& config;
  Cluster& cluster;
  ConsumerTables& tables;
  EventCounts& counts;
  Bytes event_size;               ///< mean size of a stored event
  OperationId event_operation{};  ///< the consumers' work counts toward it
  RandomStream service;
  DistinctUsers users;
  RecentQuantile lateness;  ///< delay from event time to the log append
  EventLog log;
  PartialSums partial_sums;
  MeanSize written_sums;
  Bytes held{};  ///< size of all sums that consumers have in memory

  /// The allowed lateness: how far the event-time watermark trails the log append time.
  Duration allowed_lateness() const {
    if (config.counting == Counting::each_event) return Duration{0};
    return config.complete > 0 ? lateness.value().value_or(config.wait_for_late)
                               : config.wait_for_late;
  }
  /// A consumer's mean service time per event, with full poll batches.
  Duration service_time_per_event() const;
  /// The size of one aggregate over `event_count` events: its count plus its distinct-user set.
  Bytes window_aggregate_size(std::uint64_t event_count) const {
    return AnalyticsConfig::kCount + DistinctUsers::user_set_size(config, event_count);
  }
};

/// Consumes one log partition: aggregates its events and writes each closed window's sum to a
/// dashboard. The consumer runs on the partition's first replica that has not been unresponsive for
/// `session_timeout`, and its sums exist only in that node's memory.
///
///   state        becomes      when
///   idle         polling      an event is stored, or a sum will be due within 10 ms
///   polling      aggregating  there are unread events: up to 500 become one job on the node
///   aggregating  polling      the job completes, or the node rejects or loses it
///   polling      idle         all events are read, and no sum will be due within 10 ms
///
/// Each transition out of idle starts a numbered process. If the node crashes or pauses during
/// aggregation, the next event starts a new process, and the old one exits when its job returns.
class alignas(64) PartitionConsumer {
 public:
  PartitionConsumer(ConsumerContext& shared, std::uint32_t partition)
      : sums_(shared.config, partition, shared.log, shared.partial_sums),
        shared_(shared),
        partition_(partition) {
    shared.cluster.counters().add(events_read_);
  }
  Simulation& simulation() const { return shared_.cluster.simulation(); }
  static constexpr Duration kPoll = std::chrono::milliseconds{10};
  /// Max events per poll batch; the default of Kafka's max.poll.records.
  static constexpr std::uint64_t kMaxPollRecords = 500;

  /// Hands the consumer an event that was just appended to its partition.
  void append(const LoggedEvent& event);
  /// The oldest log offset that this consumer may have to replay.
  std::uint64_t oldest_needed_offset() const { return sums_.oldest_needed_offset(); }
  /// How many events the consumer has read so far.
  std::uint64_t events_read() const { return events_read_; }
  /// The CPU time that all events appended so far need on the consumer's current node.
  Duration cpu_demand() const;
  /// Lists the panes that ended but are not on a dashboard; see
  /// PartitionSums::collect_unpublished_window_panes().
  void collect_unpublished_window_panes(Time ended_before,
                                        std::vector<Time>& first_event_times) const {
    sums_.collect_unpublished_window_panes(ended_before, first_event_times);
  }

 private:
  /// A sum that has not been written to its dashboard yet.
  struct Due {
    Time ends{};  ///< end time of the sum's window
    std::uint64_t sum{};
    bool operator>(const Due& other) const {
      return ends != other.ends ? ends > other.ends : sum > other.sum;
    }
  };
  /// Min-heap of sums by window end.
  using DueSums =
      boost::heap::d_ary_heap<Due, boost::heap::arity<4>, boost::heap::compare<std::greater<Due>>>;

  /// Starts a polling process unless a live one exists.
  void ensure_polling();
  Process resume_polling_at(Time at);
  Process poll_partition();

  NodeId assigned_node() const;
  bool is_owner_alive() const;
  /// Discards the state and changes the owner if the partition was reassigned or its node has
  /// crashed. Returns whether the owner is up.
  bool refresh_owner_node();

  Duration draw_batch_service_time(std::uint64_t events);
  void aggregate_next_event();
  void update_memory_use();

  Time next_window_close_time() const;
  void schedule_window_sum_write(std::uint64_t window_sum_number) {
    due_.push({sums_.window_sum(window_sum_number).ends, window_sum_number});
  }
  void prefetch_pending_sums_into_cpu_cache() const;
  void write_closed_window_sums();
  Process write_sum(std::uint64_t window_sum_number);
  void record_published_window(WindowSum& sum, std::uint32_t new_event_count);

  std::uint32_t process_{};    ///< id of the current polling process; 0 while idle
  std::uint32_t processes_{};  ///< number of polling processes started so far
  std::uint32_t batches_{};    ///< number of poll batches started; keys their random draws
  bool aggregating_{};         ///< whether the process is waiting for an aggregation job
  PartitionSums sums_;
  DueSums due_;
  Time wake_time_{kNever};  ///< when resume_polling_at() will wake the consumer
  ConsumerContext& shared_;
  std::uint32_t partition_;
  NodeId node_{kNoNode};
  std::uint32_t incarnation_{};  ///< the node's incarnation when it became the owner
  /// Number of ownership changes, including restarts on the same node after a crash.
  std::uint32_t moves_{};
  Bytes held_{};  ///< size of the sums in the node's memory
  std::uint64_t events_read_{};
};

}  // namespace shardsim
