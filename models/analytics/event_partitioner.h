#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "models/analytics/analytics_config.h"
#include "models/mitigations/hot_keys.h"
#include "models/store/records/collections.h"
#include "sim/cluster/key_map.h"
#include "sim/cluster/types.h"
#include "sim/engine/random.h"
#include "sim/metrics/heavy_hitters.h"

namespace shardsim {

/// Maps log partitions to partition keys of a table. Placements order partition keys by hash or by
/// position; in both orders, partition p of n lies in the p-th of n equal ranges. A placement with
/// equal ranges therefore gives each node the same number of partitions, as real logs do.
class LogPartitions {
 public:
  static constexpr std::uint32_t kMaxPartitions = 4096;

  explicit LogPartitions(std::uint32_t count)
      : count_(count), positions_per_partition_(UINT64_MAX / count) {}

  std::uint32_t partition_count() const { return count_; }
  // The key scheme of the log table. With two bits more than kMaxPartitions needs, a hash stays in
  // the middle half of its range.
  KeyScheme scheme() const { return KeyScheme::with_hash_prefix(std::uint64_t{1} << kBits, 14); }
  /// The key of a record in a partition. The version store (Versions) keeps records with
  /// consecutive numbers adjacently in memory.
  Key log_record_key(std::uint32_t partition, std::uint32_t record) const {
    return {.hash = std::uint64_t{partition} << kBits | record,
            .position = partition * positions_per_partition_ + positions_per_partition_ / 2};
  }
  static std::uint32_t partition_of(const Key& key) {
    return static_cast<std::uint32_t>(key.hash >> kBits);
  }
  static std::uint32_t record_of(const Key& key) { return static_cast<std::uint32_t>(key.hash); }

 private:
  static constexpr std::uint32_t kBits = 40;
  std::uint32_t count_;
  std::uint64_t positions_per_partition_;
};

/// An event on a client's web page; a deterministic function of the request.
struct PageEvent {
  Key client{};
  std::uint64_t id{};
  std::uint64_t page{};  ///< page number, from 1; 0 unless events are partitioned by page
  Time time{};           ///< event time; earlier than the send time for late events
  std::uint32_t salt{};  ///< the salt that the `salting` mitigation gives its partition key
};

/// Draws the event of each request.
class EventSource {
 public:
  EventSource(const AnalyticsConfig& config, std::uint64_t seed)
      : config_(config), stream_(seed, Purpose::event) {}
  PageEvent page_event_of(const Request& request) const;

 private:
  std::uint64_t draw_viewed_page_id(const Request& request) const;

  const AnalyticsConfig& config_;
  RandomStream stream_;
};

/// The number of partitions over which each heavy client is spread. `shares` holds the heavy
/// clients' shares of all events, in descending order.
std::uint32_t heavy_client_partition_count(const AnalyticsConfig& config,
                                           const std::vector<double>& shares);

/// Assigns events to log partitions, and lists the partitions that a client's queries must read.
///
/// Events with the same client, page or time bucket (see `partition_by`) hash to one partition, or
/// to several distinct ones if salted. Under partial_key_grouping, d_choices and w_choices an event
/// goes to the least loaded of its client's candidate partitions. A Space-Saving sketch over each
/// second's events detects heavy clients. A detected client stays spread, because queries must find
/// all of its events. Source: Nasir et al., "The power of both choices", ICDE 2015, and "When two
/// choices are not enough", ICDE 2016.
class EventPartitioner {
 public:
  /// The time between two detections of heavy clients.
  static constexpr Duration kHeavyClientInterval = std::chrono::seconds{1};

  EventPartitioner(const AnalyticsConfig& config, std::uint64_t seed);

  /// Returns the partition for a new event. `now` never decreases from call to call.
  std::uint32_t assign_partition(const PageEvent& event, Time now);
  /// Returns the partition for the retry of an event that partition `failed_partition` did not
  /// acknowledge.
  std::uint32_t assign_retry_partition(const PageEvent& event, std::uint32_t failed_partition);
  /// Appends to `partitions` the partitions that may hold events of this event's client between
  /// `from` and `to`. A partition appears once per time bucket.
  void append_client_partitions(const PageEvent& event, Time from, Time to,
                                std::vector<std::uint32_t>& partitions);

  /// The event's client, page or time bucket, without its salt.
  Key partition_key_of(const PageEvent& event) const {
    return partition_key_of(event, time_bucket_index(event.time));
  }

  /// The first candidate partition of such a key under a PageEvent::salt.
  std::uint32_t first_partition_of(const Key& key, std::uint32_t salt) const;

  /// How many events were sent to each partition so far.
  const std::vector<std::uint64_t>& events_per_partition() const { return sent_; }
  /// The number of heavy clients detected so far.
  std::uint64_t heavy_client_count() const { return heavy_.size(); }

 private:
  std::int64_t time_bucket_index(Time time) const;
  Key partition_key_of(const PageEvent& event, std::int64_t time_bucket) const;
  /// The first `candidate_count` candidate partitions of `event` in this time bucket. The span is
  /// valid until the next call.
  std::span<const std::uint32_t> candidate_partitions(const PageEvent& event,
                                                      std::int64_t time_bucket,
                                                      std::uint32_t candidate_count);
  std::uint32_t candidate_partition_count(const Key& client) const;
  void detect_heavy_clients();

  const AnalyticsConfig& config_;
  RandomStream draws_;
  std::vector<std::uint64_t> sent_;   ///< events sent, per partition
  std::vector<std::uint32_t> all_;    ///< all partition numbers: 0, 1, 2, ...
  std::vector<std::uint32_t> drawn_;  ///< result buffer of candidate_partitions()
  /// Heavy-hitter sketch of events per client in the current second.
  HotKeySketch clients_;
  Time next_detection_;          ///< when detect_heavy_clients() runs next
  KeyMap<std::uint32_t> heavy_;  ///< per heavy client: its largest partition count so far
  std::vector<double> shares_;
};

}  // namespace shardsim
