#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

/// The property of an event that decides to which partition it goes.
enum class EventsBy : std::uint8_t {
  client,
  page,
  time,
  client_and_time,
  partial_key_grouping,
  d_choices,
  w_choices,
};

/// What decides on which nodes the partitions of the log lie.
enum class LogPlacement : std::uint8_t {
  even,   ///< every node has as many as any other, to within one
  store,  ///< the store's placement
};

/// How events reach their client's dashboard.
enum class Counting : std::uint8_t {
  each_event,  ///< each event causes one write
  combined,    ///< each partition causes one write for each pane, with the sum of its events
};

/// How the different users of a client's events are counted.
enum class Distinct : std::uint8_t {
  none,
  exact,   ///< the ids of all users are kept
  sketch,  ///< a HyperLogLog estimates the number of users
};

/// How many whole intervals of `length` fit into `time`, rounded down: -1 for a time just below 0.
constexpr std::int64_t intervals(Duration time, Duration length) {
  const std::int64_t t = time.count();
  const std::int64_t l = length.count();
  return t >= 0 ? t / l : -((l - 1 - t) / l);
}

/// The `analytics` section of a config.
struct AnalyticsConfig {
  static constexpr std::uint32_t kDefaultPartitions = 1024;

  EventsBy partition_by{EventsBy::client};
  std::uint32_t partitions{kDefaultPartitions};
  LogPlacement log_placement{LogPlacement::even};
  Duration bucket{std::chrono::hours{1}};
  std::uint32_t salts{1};
  double heavy_share{0};
  Counting counting{Counting::combined};
  Duration pane{std::chrono::seconds{1}};
  bool staggered{};
  std::optional<Duration> window;
  Duration wait_for_late{0};
  double complete{0};
  double late_share{0};
  Duration late_by{std::chrono::seconds{1}};
  Duration prompt{std::chrono::seconds{1}};
  /// The default of Kafka's `session.timeout.ms` (kafka.apache.org/documentation/#consumerconfigs).
  Duration session_timeout{std::chrono::seconds{45}};
  Distinct distinct{Distinct::none};
  std::uint32_t users{1'000'000};
  std::uint32_t pages{10'000};
  std::uint32_t dashboard_rows{60};
  Duration cache{0};
  std::uint32_t range_events{1'000};
  Duration range{std::chrono::hours{1}};
  std::uint32_t top_rows{10'000};
  std::uint32_t batch_events{100'000};
  std::uint32_t batch_groups{1'000};

  static constexpr Bytes kCount{16};  ///< size of a key with its count
  static constexpr std::int64_t kMaxPartitionsPerQuery = 100'000;
  static constexpr std::int64_t kMaxPanes = 1'000;
  /// The highest quantile that 1,000 events can give.
  static constexpr double kMaxComplete = 0.999;

  bool by_time() const {
    return partition_by == EventsBy::time || partition_by == EventsBy::client_and_time;
  }
  /// Whether an event goes to the one of its client's partitions that has received the fewest
  /// events.
  bool picks_least_loaded() const { return partition_by >= EventsBy::partial_key_grouping; }
  /// Whether clients who send much are spread over more partitions than others.
  bool detects_heavy_clients() const {
    return picks_least_loaded() ? partition_by != EventsBy::partial_key_grouping
                                : heavy_share > 0 && salts > 1;
  }
  /// A client that sends at least this share of all events is spread over more partitions.
  double heavy_threshold() const {
    return heavy_share > 0 ? heavy_share : 1.0 / (5.0 * partitions);
  }
  /// How many panes a window has.
  std::uint32_t panes() const {
    return counting == Counting::combined && window ? static_cast<std::uint32_t>(*window / pane)
                                                    : 1;
  }
  /// Notes the number of nodes, on which a default depends. Call it before describe().
  void set_cluster(const ClusterConfig& cluster) { nodes_ = cluster.nodes; }
  void describe(Fields& f);
  /// Says which settings contradict each other or have no effect.
  void check(Objections& problems) const;
  /// Settings that may help against large clients.
  static std::vector<Remedy> remedies(const ClusterConfig& cluster);

  // Compatibility aliases.
  static constexpr auto kUsualPartitions = kDefaultPartitions;
  static constexpr auto kMostPlaces = kMaxPartitionsPerQuery;
  static constexpr auto kMostPanes = kMaxPanes;
  static constexpr auto kMostComplete = kMaxComplete;
  bool chooses() const { return picks_least_loaded(); }
  bool finds_heavy() const { return detects_heavy_clients(); }
  double heavy_from() const { return heavy_threshold(); }
  void suit(const ClusterConfig& cluster) { set_cluster(cluster); }

 private:
  void describe_partitions(Fields& f);
  void describe_counting(Fields& f);
  void describe_events(Fields& f);
  void describe_queries(Fields& f);
  void report_unused_settings(Objections& problems) const;
  void check_window(Objections& problems) const;

  std::uint32_t nodes_{};
  std::uint32_t default_partitions_{kDefaultPartitions};  ///< the default that was chosen last
};

}  // namespace shardsim
