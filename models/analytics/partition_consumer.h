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

/// The tables of the analytics system, as its consumers use them.
class ConsumerTables {
 public:
  /// The nodes that hold a partition of the log now.
  virtual const ReplicaSet& replicas(std::uint32_t partition) = 0;
  /// Writes a sum to a client's dashboard under the number `record`, and tries again after `wait`
  /// until the table has it.
  virtual Task<std::uint32_t> write_sum(Attempt* attempt, std::uint64_t client,
                                        std::uint64_t record, Bytes size, Duration wait) = 0;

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

/// What the consumers of all partitions share.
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
  Bytes event_size;  ///< mean size of a stored event
  RandomStream service;
  DistinctUsers users;
  RecentQuantile lateness;  ///< time from an event until the log had it
  EventLog log;
  PartialSums partial_sums;
  MeanSize written_sums;
  Bytes held{};  ///< size of all sums that consumers have in memory

  /// How long consumers wait for events that happened before the last one that they read.
  Duration wait_for_late() const {
    if (config.counting == Counting::each_event) return Duration{0};
    return config.complete > 0 ? lateness.value().value_or(config.wait_for_late)
                               : config.wait_for_late;
  }
  /// How long a consumer works for an event if it reads as many at once as it may.
  Duration cost_per_event() const;
  /// The size of a sum of `events` events.
  Bytes sum_size(std::uint64_t events) const {
    return AnalyticsConfig::kCount + DistinctUsers::size(config, events);
  }

  // Compatibility aliases.
  Duration work_of_an_event() const { return cost_per_event(); }
};

/// Reads one partition of the log, adds its events up, and writes the sums to dashboards when they
/// are complete. This is work of the first node that holds the partition and has not been silent
/// for `session_timeout`; the sums are in that node's memory alone.
///
///   state       becomes     when
///   idle        polling     an event is stored, or a sum will be complete within 10 ms
///   polling     adding up   there are unread events: up to 500 of them are a job of the node
///   adding up   polling     the job is done, or the node has refused or lost it
///   polling     idle        all events are read, and no sum will be complete within 10 ms
///
/// Whenever the consumer leaves the state idle, it starts a process, which has a number. If a node
/// crashes or pauses while it adds up, the next event starts another process, and the old one ends
/// when its job returns.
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
  static constexpr std::uint64_t kMaxPollRecords =
      500;  ///< the default of Kafka's max.poll.records

  /// Call this when the log has a new event of this partition.
  void append(const LoggedEvent& event);
  /// The first event in the log that this consumer may have to read again.
  std::uint64_t first_needed() const { return sums_.needed(); }
  /// How many events the consumer has read so far.
  std::uint64_t events_read() const { return events_read_; }
  /// See PartitionSums::unseen().
  void unpublished_panes(Time ended, std::vector<Time>& first_events) const {
    sums_.unpublished_panes(ended, first_events);
  }

  // Compatibility aliases.
  static constexpr auto kMostAtOnce = kMaxPollRecords;
  void unseen(Time ended, std::vector<Time>& times) const { unpublished_panes(ended, times); }

 private:
  /// A sum that no dashboard has yet.
  struct Due {
    Time ends{};  ///< the end of its window
    std::uint64_t sum{};
    bool operator>(const Due& other) const {
      return ends != other.ends ? ends > other.ends : sum > other.sum;
    }
  };
  /// Sums by the end of their windows, the earliest on top.
  using DueSums =
      boost::heap::d_ary_heap<Due, boost::heap::arity<4>, boost::heap::compare<std::greater<Due>>>;

  /// Starts to poll, unless a process does already.
  void wake();
  Process wake_at(Time at);
  Process poll();

  NodeId assigned_node() const;
  bool node_is_alive() const;
  /// Hands the partition over if another node is now in charge of it, or if its node has crashed
  /// since. Returns whether a node can read it now.
  bool update_owner();

  Duration draw_batch_cost(std::uint64_t events);
  void add_next_event();
  void update_memory_use();

  Time next_window_close() const;
  void add_due(std::uint64_t sum) { due_.push({sums_.sum(sum).ends, sum}); }
  void prefetch_due() const;
  void write_complete_sums();
  Process write_sum(std::uint64_t number);
  void record_published(WindowSum& sum, std::uint32_t fresh);

  std::uint32_t process_{};    ///< the number of the process that polls; 0 while idle
  std::uint32_t processes_{};  ///< how many processes have started
  std::uint32_t batches_{};    ///< how often the consumer has begun to add events up
  bool aggregating_{};         ///< whether the process waits until its node has added events up
  PartitionSums sums_;
  DueSums due_;
  Time wake_time_{kNever};  ///< when wake_at() will wake the consumer
  ConsumerContext& shared_;
  std::uint32_t partition_;
  NodeId node_{kNoNode};
  std::uint32_t incarnation_{};  ///< life() of the node when it took the partition over
  /// How often the partition was taken over, by another node or by the same one after a crash.
  std::uint32_t moves_{};
  Bytes held_{};  ///< size of the sums in the node's memory
  std::uint64_t events_read_{};
};

}  // namespace shardsim
