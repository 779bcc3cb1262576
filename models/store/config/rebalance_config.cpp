#include "models/store/config/rebalance_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "models/placement/partition_map.h"
#include "models/rebalancing/planners.h"
#include "models/rebalancing/plugin_planner.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"

namespace shardsim {

/// The built-in planners and then the plug-ins, as parallel lists.
struct PlannerChoices {
  explicit PlannerChoices(std::span<const Plugin* const> added) {
    for (const PlannerKind* kind : built_in_planners()) kinds.push_back(*kind);
    plugins.resize(kinds.size());
    for (const Plugin* plugin : added) {
      kinds.push_back(planner_kind_of(*plugin));
      plugins.push_back(plugin);
    }
    for (const PlannerKind& kind : kinds) options.push_back({kind.name, kind.summary});
  }

  std::vector<PlannerKind> kinds;
  std::vector<const Plugin*> plugins;  ///< null for a built-in planner
  std::vector<Option> options;
};

namespace {

constexpr std::array<Option, 3> kBalanceByOptions{
    {{"membership", "partition counts, only when nodes join or leave"},
     {"storage", "stored bytes; also checked every interval"},
     {"load", "request rates; also checked every interval"}}};

constexpr std::array<Option, 2> kOnJoinOptions{
    {{"move", "the new node receives its share of the stored data"},
     {"stay", "nothing moves; only new windows or partitions use the new node"}}};

constexpr std::array<Option, 2> kMoveSenderOptions{
    {{"any", "the replica with the least to send"},
     {"source", "the node that gives the data up, unless it is marked down"}}};

constexpr std::array<Option, 2> kRebuildSenderOptions{
    {{"any", "the replica with the least to send"},
     {"first", "each partition's first live replica, which is its initial leader if that is up"}}};

const PlannerChoices& available_planners_of(const RebalanceConfig& config) {
  static const PlannerChoices built_in{std::span<const Plugin* const>{}};
  return config.choices != nullptr ? *config.choices : built_in;
}

void describe_partition_split_settings(SplitConfig& config, Fields& settings) {
  settings.field("above_bytes", config.above_bytes,
                 "Split a partition that is larger than this; 0: never.");
  settings.field(
      "above_rate", config.above_rate,
      "Split a partition above this request rate, at the median of its requests; 0: never.",
      {Rate{0}, Rate{1e12}});
  settings.field(
      "above_processor_time", config.above_processor_time,
      "Split a partition that uses more CPU time per second than this, at the median of its "
      "requests; 0: never. To split as CockroachDB does, set 500ms, and above_rate to 0.");
  if (config.above_bytes.count == 0 && config.above_rate.per_second == 0 &&
      config.above_processor_time == Duration{0}) {
    settings.objection(
        "above_rate",
        "above_bytes, above_rate and above_processor_time are all 0, so nothing is ever "
        "split; set one of them");
  }
}

void describe_partition_merge_settings(MergeConfig& config, Fields& settings) {
  settings.field(
      "below_bytes", config.below_bytes,
      "Merge adjacent partitions smaller than this, unless the result would soon be split; 0: "
      "any size.");
  settings.field("below_rate", config.below_rate,
                 "Merge only partitions below this request rate; 0: any rate.",
                 {Rate{0}, Rate{1e12}});
  if (config.below_bytes.count == 0 && config.below_rate.per_second == 0) {
    settings.objection(
        "below_rate",
        "below_bytes and below_rate are both 0, so all partitions would be merged; set one "
        "of them");
  }
}

void check_settings_for_minimal_planner(const RebalanceConfig& config, Fields& settings) {
  static constexpr const char* kWhy =
      "the planner \"minimal\" leaves rebalancing to the placement strategy (./planner)";
  if (config.by != BalanceBy::membership) {
    settings.objection("by",
                       "the planner \"minimal\" (./planner) acts only on membership changes; use "
                       "\"greedy\" or \"threshold\" to balance storage or load");
  }
  if (config.split.on || config.merge.on) {
    settings.objection(config.split.on ? "split" : "merge",
                       "the planner \"minimal\" (./planner) can't split or merge partitions; use "
                       "\"greedy\" or \"threshold\"");
  }
  for (const char* name : {"interval", "threshold", "cool_down", "repeat_window"}) {
    settings.without_effect(name, kWhy);
  }
}

}  // namespace

void RebalanceConfig::set_plugins(std::span<const Plugin* const> plugins) {
  choices = plugins.empty() ? nullptr : std::make_shared<const PlannerChoices>(plugins);
}

const PlannerKind& RebalanceConfig::planner_kind() const {
  return available_planners_of(*this).kinds[planner];
}

const Plugin* RebalanceConfig::planner_plugin() const {
  return available_planners_of(*this).plugins[planner];
}

std::string_view RebalanceConfig::balance_metric_name() const {
  return kBalanceByOptions[static_cast<std::size_t>(by)].name;
}

void RebalanceConfig::describe(Fields& settings) {
  constexpr Bytes kMinPlausibleThrottle{100'000};
  settings.size_per_second(
      "throttle", throttle,
      "Max bytes per second that each node sends to rebalance or rebuild, for all tables together. "
      "\"4MB/s/core\" follows /cluster/node/cores, and \"unlimited\" is 1PB/s.",
      {Bytes{1}, Bytes{INT64_MAX}});
  settings.plausible_from(kMinPlausibleThrottle);
  has_own_receive_throttle |= settings.sets("receive_throttle");
  if (throttles_receivers_by_default && !has_own_receive_throttle) receive_throttle = throttle;
  settings.size_per_second("receive_throttle", receive_throttle,
                           "Max bytes per second that each node receives likewise; 0: no limit; "
                           "\"same\": as ./throttle.",
                           {Bytes{0}, Bytes{INT64_MAX}});
  settings.plausible_from(kMinPlausibleThrottle);
  settings.field("batch", batch,
                 "Records per call of a tool that waits for each call, as redis-cli does. A call "
                 "takes two round trips within a zone and one to the new node. 0: no such tool.");
  settings.field("partition_overhead", partition_overhead,
                 "Time that a sender needs to hand over each partition, besides sending its data.",
                 {Duration{0}, Duration{3'600'000'000'000}});
  has_own_throttle |=
      settings.sets("throttle") || settings.sets("receive_throttle") || settings.sets("batch");
  settings.field("serial_joins", serial_joins,
                 "Nodes that are added together join one at a time, as in Cassandra. The run "
                 "streams to all at once, and estimates the join time.");
  settings.field("serial_leaves", serial_leaves, "The same for nodes that are removed together.");
  settings.field("throttle_new_writes", throttle_new_writes,
                 "A new replica also receives its new writes under the throttles until it has "
                 "caught up, as in Kafka. This affects only the estimated time of a move.");
  settings.choice("senders", senders, kMoveSenderOptions, "Which replica streams data that moves.");
  settings.choice("rebuild_senders", rebuild_senders, kRebuildSenderOptions,
                  "Which replica refills a node that lost its disk.");
  settings.field("rebuild_delay", rebuild_delay,
                 "Time from the restart of a node that lost its disk until its refill starts.",
                 {Duration{0}, Duration{24h}});
  settings.field("chunk", chunk,
                 "Chunk size: the unit in which data is streamed, applied and cut over.",
                 {Bytes{1024}, Bytes{std::int64_t{64} * 1024 * 1024}});
  settings.field(
      "replace_after", replace_after,
      "A node that is unresponsive for this long is declared dead, and its data is "
      "re-replicated. Unset: never. CockroachDB waits 5min, HDFS 10.5min, Elasticsearch 1min.",
      {Duration{1'000'000}, Duration::max()});
  settings.choice("planner", planner, available_planners_of(*this).options,
                  "The algorithm that chooses which replicas move where.");
  has_own_on_join |= settings.sets("on_join");
  if (!has_own_on_join)
    on_join = stays_by_default && planner_kind().plan == nullptr ? OnJoin::stay : OnJoin::move;
  settings.choice("on_join", on_join, kOnJoinOptions,
                  "What happens to stored data when a node joins.");
  settings.choice("by", by, kBalanceByOptions, "The quantity to balance across nodes.");
  settings.field("interval", interval, "How often the balancer checks partition loads and sizes.",
                 {Duration{1'000'000}, Duration::max()});
  settings.field(
      "threshold", threshold,
      "Tolerated imbalance: a node within mean * (1 +- threshold), relative to its capacity, "
      "is not rebalanced.",
      {0, 100, false});
  settings.field(
      "moves_at_once", moves_at_once,
      "Max nodes (or dedicated replica sets) that stream data concurrently, and max replica moves "
      "planned per interval; 0: no limit.");
  settings.field("one_move_per_shard", one_move_per_shard,
                 "No more shards send data at a time than there are shards that receive it, as in "
                 "MongoDB.");
  settings.field("instant", instant,
                 "Data moves at once and at no cost, so that a short run shows the cluster after a "
                 "migration. A challenge may set this.");
  settings.role(SettingRole::fault, {"instant"});
  settings.field("cool_down", cool_down,
                 "Minimum time before a partition that moved may move again.");
  settings.field("repeat_window", repeat_window,
                 "A replica that moves again within this time is reported as a repeated move.");
  settings.optional_object(
      "split", split.on, "Thresholds for splitting partitions.",
      [this](Fields& inner) { describe_partition_split_settings(split, inner); });
  settings.optional_object(
      "merge", merge.on, "Thresholds for merging adjacent partitions.",
      [this](Fields& inner) { describe_partition_merge_settings(merge, inner); });
  const PlannerKind& chosen = planner_kind();
  if (chosen.plan == nullptr) {
    check_settings_for_minimal_planner(*this, settings);
    return;
  }
  if (!chosen.keeps_threshold) {
    for (const char* name : {"threshold", "cool_down"}) {
      settings.without_effect(
          name,
          fmt::format("the planner \"{}\" (./planner) makes every move that improves the balance",
                      chosen.name));
    }
  }
  if (!is_periodic()) {
    settings.without_effect("interval", "rebalancing runs only on membership changes (./by)");
    settings.without_effect("cool_down", "rebalancing runs only on membership changes (./by)");
  }
}

std::optional<Problem> chunk_window_warning(const RebalanceConfig& config,
                                            const ClusterConfig& cluster) {
  const NetworkConfig& network = cluster.network;
  const double latency_s = seconds(cluster.topology.regions > 1 ? network.cross_region
                                   : cluster.topology.zones > 1 ? network.cross_zone
                                                                : network.same_zone);
  auto bytes_per_s = static_cast<double>(config.throttle.count);
  if (network.bandwidth.bits_per_second > 0)
    bytes_per_s = std::min(bytes_per_s, network.bandwidth.bits_per_second / 8);
  const double window = static_cast<double>(config.chunk.count) * kMaxChunksInFlight;
  if (config.instant || window >= bytes_per_s * latency_s) return {};
  return Problem{Problem::Kind::warning, "/store/rebalance/chunk",
                 fmt::format("a sender has at most {} chunks in flight, which limits it to {}/s "
                             "over the longest link, below its throttle",
                             kMaxChunksInFlight, readable_bytes(window / latency_s)),
                 fmt::format("use chunks of more than {}",
                             readable_bytes(bytes_per_s * latency_s / kMaxChunksInFlight))};
}

std::optional<Problem> idle_planner_warning(const RebalanceConfig& config, Duration duration) {
  if (!config.is_periodic() || config.interval < duration) return {};
  return Problem{Problem::Kind::warning, "/store/rebalance/interval",
                 fmt::format("the planner's first round is due after {}, so it never runs in the "
                             "{} that are simulated",
                             text_of(config.interval), text_of(duration)),
                 fmt::format("set a shorter interval, such as {}", text_of(duration / 10))};
}

void check_rebalance(const RebalanceConfig& config, const PlacementStrategy& strategy,
                     Fields& settings) {
  const PlannerKind& planner = config.planner_kind();
  if (planner.plan == nullptr || keeps_partition_map(strategy)) return;
  settings.objection(
      "rebalance/planner",
      fmt::format("the planner \"{}\" needs a partition map, but \"{}\" "
                  "(./placement/strategy) computes placement from the membership alone; "
                  "use \"slots\", \"range\" or \"directory\", or the planner \"minimal\"",
                  planner.name, strategy.name));
}

}  // namespace shardsim
