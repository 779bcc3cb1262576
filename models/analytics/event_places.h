#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "models/analytics/analytics_config.h"
#include "models/mitigations/key_map.h"
#include "models/store/collections.h"
#include "sim/cluster/types.h"
#include "sim/engine/random.h"
#include "sim/metrics/heavy_hitters.h"

namespace shardsim {

/// The partitions of a log, as partition keys of a table. Placements order partition keys by hash
/// or by position. In both orders, partition p of n lies in the p-th of n equal parts. So a
/// placement that cuts its order evenly gives each node the same number of partitions, as logs do
/// themselves.
class LogPartitions {
 public:
  static constexpr std::uint32_t kMaxPartitions = 4096;

  explicit LogPartitions(std::uint32_t count)
      : count_(count), positions_per_partition_(UINT64_MAX / count) {}

  std::uint32_t count() const { return count_; }
  // With two bits more than kMost needs, a hash stays in the middle half of its part.
  KeyScheme scheme() const { return KeyScheme::in_parts(std::uint64_t{1} << kBits, 14); }
  /// The key of a partition's record with this number. Each partition has records of its own.
  /// Versions keeps records with successive numbers beside each other in memory.
  Key key(std::uint32_t partition, std::uint32_t record) const {
    return {.hash = std::uint64_t{partition} << kBits | record,
            .position = partition * positions_per_partition_ + positions_per_partition_ / 2};
  }
  static std::uint32_t partition_of(const Key& key) {
    return static_cast<std::uint32_t>(key.hash >> kBits);
  }
  static std::uint32_t record_of(const Key& key) { return static_cast<std::uint32_t>(key.hash); }

  // Compatibility aliases.
  static constexpr auto kMost = kMaxPartitions;

 private:
  static constexpr std::uint32_t kBits = 40;
  std::uint32_t count_;
  std::uint64_t positions_per_partition_;  ///< how many positions a partition has
};

/// What the log has when a run begins: one record for each key of the workload, in the partition
/// that the key's hash chooses.
class KeysInLog final : public Keys {
 public:
  KeysInLog(const Workload& workload, const LogPartitions& log, bool even)
      : workload_(workload), log_(log), even_(even) {}
  double count() const override { return workload_.key_count(); }
  std::optional<Key> key(std::uint64_t i) const override {
    const std::optional<Key> key = workload_.key(i);
    if (!key) return key;
    return log_.key(static_cast<std::uint32_t>(spread_bits(key->hash) % log_.count()),
                    static_cast<std::uint32_t>(i));
  }
  std::uint32_t even_partitions() const override { return even_ ? log_.count() : 0; }

 private:
  const Workload& workload_;
  const LogPartitions& log_;
  bool even_;
};

/// An event on a client's web page. The same request always has the same event.
struct PageEvent {
  Key client{};
  std::uint64_t id{};
  std::uint64_t page{};  ///< the page's number, from 1; 0 if events are not partitioned by page
  Time time{};           ///< when the event happened; late events are sent some time after that
};

/// Draws the event of each request.
class EventSource {
 public:
  EventSource(const AnalyticsConfig& config, std::uint64_t seed)
      : config_(config), stream_(seed, Purpose::event) {}
  PageEvent event_of(const Request& request) const;

 private:
  std::uint64_t draw_page(const Request& request) const;

  const AnalyticsConfig& config_;
  RandomStream stream_;
};

/// The number of partitions over which the events of each large client are spread. `shares` has
/// what part of all events each of these clients sends, the largest first.
std::uint32_t heavy_client_partition_count(const AnalyticsConfig& config,
                                           const std::vector<double>& shares);

/// Decides to which partition of the log each event goes, and knows where a client's events can be.
///
/// Events with the same client, page or bucket of time (by `partition_by`) go to the same
/// partition, which their hash draws, or are spread over several different ones. Under
/// partial_key_grouping, d_choices and w_choices an event goes to the one of its client's
/// partitions that has received the fewest events. Clients who send much are found by a
/// Space-Saving sketch of each second's events. Once found, they stay spread, since readers must
/// find all of their events. Source: Nasir et al., "The power of both choices", ICDE 2015, and
/// "When two choices are not enough", ICDE 2016.
class EventPartitioner {
 public:
  EventPartitioner(const AnalyticsConfig& config, std::uint64_t seed);

  /// Returns the partition for a new event. `now` never decreases from call to call.
  std::uint32_t send(const PageEvent& event, Time now);
  /// Returns the next partition for an event that got no answer from partition `from`.
  std::uint32_t send_again(const PageEvent& event, std::uint32_t from);
  /// Appends to `into` the partitions that may have events of this event's client between `from`
  /// and `to`. A partition appears once for each bucket of time that it may have events of.
  void client_partitions(const PageEvent& event, Time from, Time to,
                         std::vector<std::uint32_t>& into);

  /// How many events were sent to each partition so far.
  const std::vector<std::uint64_t>& sent() const { return sent_; }
  /// How many clients are spread over more partitions than others.
  std::uint64_t heavy_clients() const { return heavy_.size(); }

  // Compatibility aliases.
  void of_client(const PageEvent& event, Time from, Time to, std::vector<std::uint32_t>& into) {
    client_partitions(event, from, to, into);
  }

 private:
  std::int64_t bucket(Time time) const;
  /// The first `n` partitions for events that belong together with `event`, in this bucket of time.
  /// The span is valid until the next call.
  std::span<const std::uint32_t> candidate_partitions(const PageEvent& event, std::int64_t bucket,
                                                      std::uint32_t n);
  std::uint32_t partition_count(const Key& client) const;
  void find_heavy_clients();

  const AnalyticsConfig& config_;
  RandomStream draws_;
  std::vector<std::uint64_t> sent_;   ///< by partition: how many events were sent to it
  std::vector<std::uint32_t> all_;    ///< the numbers of all partitions
  std::vector<std::uint32_t> drawn_;  ///< the result of the last call of partitions()
  HeavyHitters clients_;              ///< how many events each client has sent in this second
  Time next_detection_;  ///< when this second is over; then the heavy clients are looked for
  KeyMap<std::uint32_t> heavy_;  ///< by heavy client: the most partitions that it was spread over
  std::vector<HeavyHitters::Hitter> heaviest_;
  std::vector<double> shares_;
};

// Compatibility aliases.
using EventPlaces = EventPartitioner;
inline constexpr auto& spread_of_heavy = heavy_client_partition_count;

}  // namespace shardsim
