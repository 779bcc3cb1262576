#pragma once

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <optional>
#include <vector>

#include "models/store/config/auto_count.h"
#include "sim/cluster/cluster_config.h"
#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

// Settings of the analytics system, which models a streaming pipeline in the style of Kafka and
// Flink. Clients (websites) append events to a partitioned log. One consumer per partition sums the
// events by client and event-time window, and writes each closed window to a dashboard table. A
// pane is the interval by which windows slide. A heavy client sends a large share of all events.

/// The partitioning scheme of the event log.
enum class EventsBy : std::uint8_t {
  client,
  page,
  time,
  client_and_time,
  partial_key_grouping,
  d_choices,
  w_choices,
};

/// How log partitions are assigned to nodes.
enum class LogPlacement : std::uint8_t {
  even,   ///< every node gets the same number of log partitions, to within one
  store,  ///< the store's placement strategy assigns the log partitions
};

/// How events are aggregated into dashboard counts.
enum class Counting : std::uint8_t {
  each_event,  ///< each event causes one dashboard write
  combined,    ///< pre-aggregated: one write per partition, client and pane
};

/// How distinct users are counted.
enum class Distinct : std::uint8_t {
  none,
  exact,   ///< each sum keeps the exact set of its user ids
  sketch,  ///< a HyperLogLog estimates the number of users
};

/// Floor division of `time` by `interval_length`: -1 for a time just below 0.
constexpr std::int64_t interval_index(Duration time, Duration interval_length) {
  const std::int64_t t = time.count();
  const std::int64_t l = interval_length.count();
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
  double complete{0};  ///< quantile of event delays that sets the allowed lateness; 0: off
  double late_share{0};
  Duration late_by{std::chrono::seconds{1}};
  /// Ingestion SLO: max time from sending an event to storing it.
  Duration prompt{std::chrono::seconds{1}};
  /// Consumer session timeout; defaults to Kafka's `session.timeout.ms`
  /// (kafka.apache.org/documentation/#consumerconfigs).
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
  std::optional<Duration> retention{};  ///< how long the log keeps an event; unset: forever
  std::uint32_t write_batch{1};
  /// Kafka's cost of a batched record; see kAppend. ClickHouse 18.16 took 1.4 to 5.9 µs.
  Duration batched_append{std::chrono::microseconds{3}};
  double compression{1};

  static constexpr Bytes kCount{16};  ///< size in bytes of one aggregated row: a key and its count
  static constexpr std::int64_t kMaxPartitionsPerQuery = 100'000;
  static constexpr std::int64_t kMaxPanes = 1'000;
  /// Upper limit of the `complete` setting: the highest quantile that can be estimated from 1,000
  /// events.
  static constexpr double kMaxComplete = 0.999;

  /// The size of an event in the log; at least one byte.
  Bytes stored_size(Bytes event_size) const {
    return Bytes{std::max<std::int64_t>(
        std::llround(static_cast<double>(event_size.count) / compression), 1)};
  }
  bool is_partitioned_by_time() const {
    return partition_by == EventsBy::time || partition_by == EventsBy::client_and_time;
  }
  /// Whether an event goes to the least loaded of its client's candidate partitions.
  bool routes_to_least_loaded_partition() const {
    return partition_by >= EventsBy::partial_key_grouping;
  }
  /// Whether heavy clients are detected and spread over more partitions than the others.
  bool detects_heavy_clients() const {
    return routes_to_least_loaded_partition() ? partition_by != EventsBy::partial_key_grouping
                                              : heavy_share > 0 && salts > 1;
  }
  /// The share of all events from which a client counts as heavy.
  double heavy_client_share_threshold() const {
    return heavy_share > 0 ? heavy_share : 1.0 / (5.0 * partitions);
  }
  /// The number of panes (slide intervals) in one sliding window; 1 for tumbling windows.
  std::uint32_t panes_per_window() const {
    return counting == Counting::combined && window ? static_cast<std::uint32_t>(*window / pane)
                                                    : 1;
  }
  /// Records the node count, on which the default of `partitions` depends. Call before describe().
  void set_cluster(const ClusterConfig& cluster) {
    nodes_ = cluster.nodes;
    auto_partitions_.set(4 * cluster.nodes);
  }
  void describe(Fields& settings);
  /// Reports contradictory settings and settings without effect.
  void check(Objections& problems) const;
  /// Candidate mitigations for heavy clients.
  static std::vector<CandidateChange> candidate_mitigations(const ClusterConfig& cluster);

 private:
  void describe_partition_settings(Fields& settings);
  void describe_aggregation_settings(Fields& settings);
  void describe_event_settings(Fields& settings);
  void describe_query_settings(Fields& settings);
  void describe_ingestion_settings(Fields& settings);
  void report_unused_settings(Objections& problems) const;
  void validate_sliding_window(Objections& problems) const;

  std::uint32_t nodes_{};
  AutoCount auto_partitions_{};
  /// The last computed default of `partitions`.
  std::uint32_t default_partitions_{kDefaultPartitions};
};

}  // namespace shardsim
