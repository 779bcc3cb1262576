#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include "sim/cluster/key_names.h"
#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/hotspot_baselines.h"
#include "sim/metrics/load.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/node_hotspots.h"
#include "sim/metrics/node_loads.h"
#include "sim/metrics/uneven_domains.h"

namespace shardsim {
namespace {

constexpr std::size_t kMaxListedLoads = 1000;

struct HottestEntry {
  std::uint64_t id{};
  std::string name{};
  double load{};
  double share{};
};

/// Labels for the load metrics of nodes, partitions or keys; see MetricSink::called().
struct HotspotLabels {
  std::string title{};
  std::string phrase{};
  std::string hottest{};        ///< prose label of the maximum load
  std::string hottest_share{};  ///< prose label of the maximum share of the total load
};

/// One kind of load, such as busy time, of all nodes or partitions.
struct Hotspot {
  HotspotLabels labels{};
  const char* load_meaning{};
  bool in_percent{};  ///< display loads as percentages
  std::vector<double> loads{};
  /// The weight of each node or partition, by which its load is divided; empty means all 1.
  std::vector<double> weights{};
  ImbalanceBaselines baselines{};
  double error_rate{};  ///< see ImbalanceLowerBound::with_errors()
  std::function<std::string(std::size_t)> name_of{};
};

void describe_top_ten_by_load(const std::vector<HottestEntry>& hottest, const char* load_meaning,
                              bool in_percent, const HotspotLabels& labels, MetricSink& sink) {
  sink.list(
      "hottest", hottest, "The ten most loaded nodes, partitions or keys.",
      [&](const HottestEntry& p) {
        sink.integer("id", p.id, "The node id, partition id or key hash.");
        sink.called("", labels.title + " max id");
        sink.text(
            "name", p.name,
            "The name: a node's location, or a partition's table and dominant partition key.");
        sink.called("", labels.title + " max name");
        sink.number("load", p.load, load_meaning);
        sink.called(labels.hottest, labels.title + " max load");
        if (in_percent) sink.in_percent();
        sink.number("share", p.share, "Fraction of the total load.", kFraction);
        sink.called(labels.hottest_share, labels.title + " max share");
      });
}

void describe_imbalance_and_baselines(double max_over_mean, double lower_bound,
                                      double random_hash_baseline, const HotspotLabels& labels,
                                      MetricSink& sink) {
  sink.members_called(labels.title);
  sink.number("max_over_mean", max_over_mean, "Load imbalance (max/mean); 1 is perfectly balanced.",
              kAtLeastOne);
  sink.called("the " + labels.phrase + " imbalance (max/mean)", labels.title + " max/mean");
  sink.number("lower_bound", lower_bound,
              "Lower bound on max_over_mean for any placement with the same expected load, "
              "replication factor, failure domain spread, leaders and weights.",
              kAtLeastOne);
  sink.called("the lower bound on " + labels.phrase + " imbalance");
  sink.number("random_hash", random_hash_baseline,
              "Random-hash baseline: the expected max_over_mean of an ideal hash function.",
              kAtLeastOne);
  sink.called("the " + labels.phrase + " imbalance of a random hash");
}

void describe_load_imbalance(const Hotspot& hotspot, MetricSink& sink) {
  const Imbalance i = imbalance(hotspot.loads, hotspot.weights);
  describe_imbalance_and_baselines(i.max_over_mean,
                                   hotspot.baselines.lower_bound.with_errors(hotspot.error_rate),
                                   hotspot.baselines.random_hash, hotspot.labels, sink);
  sink.number("mean", i.mean, hotspot.load_meaning);
  sink.called("the mean " + hotspot.labels.phrase);
  if (hotspot.in_percent) sink.in_percent();
  sink.number("max", i.max_over_mean * i.mean, hotspot.load_meaning);
  sink.called(hotspot.labels.hottest);
  if (hotspot.in_percent) sink.in_percent();
  sink.number("cv", i.cv, "Coefficient of variation: standard deviation / mean.");
  sink.called("the coefficient of variation of " + hotspot.labels.phrase);
  sink.number("gini", i.gini,
              "Gini coefficient: 0 if balanced, near 1 if all load is concentrated.", kFraction);
  sink.number("jain", i.jain,
              "Jain's fairness index: 1 if balanced, 1/n if all load is concentrated.", kFraction);
  sink.more_is_better();
  sink.number("p99_over_p50", i.p99_over_p50, "p99 load divided by median load.", kAtLeastOne);
  std::vector<HottestEntry> hottest;
  for (const Imbalance::Hot& hot : i.hottest) {
    hottest.push_back(
        {hot.index, hotspot.name_of ? hotspot.name_of(hot.index) : "", hot.x, hot.share});
  }
  describe_top_ten_by_load(hottest, hotspot.load_meaning, hotspot.in_percent, hotspot.labels, sink);
  describe_load_distribution(hotspot.loads, hotspot.weights, hotspot.load_meaning, sink);
}

std::function<std::string(std::size_t)> name_among(const std::vector<std::string>& names) {
  return [&names](std::size_t i) { return i < names.size() ? names[i] : std::string(); };
}

/// The words that tell the demand of the nodes from the load that they have served.
struct NodeLoadLabels {
  HotspotLabels cpu{};
  const char* cpu_meaning{};
  HotspotLabels requests{};
  const char* requests_meaning{};
  std::string serving_title{};
  std::string serving_mean{};
  std::string serving_imbalance{};
};

void describe_node_cpu(const NodeHotspots& hotspots, const LoadByNode& load,
                       const NodeLoadLabels& labels, MetricSink& sink) {
  describe_load_imbalance({.labels = labels.cpu,
                           .load_meaning = labels.cpu_meaning,
                           .in_percent = true,
                           .loads = load.cpu.loads,
                           .weights = load.cpu.weights,
                           .baselines = hotspots.of_cpu,
                           .error_rate = load.error_rate,
                           .name_of = name_among(hotspots.locations)},
                          sink);
  sink.number("over_capacity_s", hotspots.over_capacity_s,
              "Node-seconds at 95% CPU utilization or more, counted in whole timeline intervals.");
  sink.called("the saturated time in node-seconds", "", "time saturated");
}

void describe_serving_nodes_and_requests(const NodeHotspots& hotspots, const LoadByNode& load,
                                         const NodeLoadLabels& labels, MetricSink& sink) {
  const std::size_t count = load.serving_cpu.loads.size();
  sink.object_if(count < load.cpu.loads.size() && count > 0, "serving_nodes",
                 "The same without the nodes that are down at the end of the run or joined and "
                 "still wait for their data. Of a shard on its own nodes, only the most loaded "
                 "node counts. Missing if all nodes count.",
                 [&] {
                   const Imbalance serving =
                       imbalance(load.serving_cpu.loads, load.serving_cpu.weights);
                   sink.members_called(labels.serving_title);
                   sink.integer("count", count, "Nodes that are counted.");
                   sink.number("mean", serving.mean, labels.cpu_meaning);
                   sink.called(labels.serving_mean);
                   sink.in_percent();
                   sink.number("max_over_mean", serving.max_over_mean,
                               "Their load imbalance (max/mean).", kAtLeastOne);
                   sink.called(labels.serving_imbalance);
                 });
  sink.object("node_requests", labels.requests_meaning, [&] {
    describe_load_imbalance(
        {.labels = labels.requests,
         .load_meaning = "Requests in the measurement window, per unit of node weight.",
         .loads = load.requests.loads,
         .weights = load.requests.weights,
         .baselines = hotspots.of_requests,
         .error_rate = load.error_rate,
         .name_of = name_among(hotspots.locations)},
        sink);
  });
}

void describe_served_load(const NodeHotspots& hotspots, MetricSink& sink) {
  const NodeLoadLabels labels{
      .cpu = {.title = "served",
              .phrase = "CPU utilization",
              .hottest = "the CPU utilization of the most loaded node"},
      .cpu_meaning = "CPU utilization: busy core time / available core time.",
      .requests = {.title = "served reqs", .phrase = "served request count"},
      .requests_meaning = "Requests served per node, divided by node weight.",
      .serving_title = "served by serving nodes",
      .serving_mean = "the mean CPU utilization of the serving nodes",
      .serving_imbalance = "the imbalance of the serving nodes' CPU utilization"};
  sink.object("served",
              "CPU utilization of the nodes. It stops at 100%, and so hides part of an imbalance.",
              [&] {
                describe_node_cpu(hotspots, hotspots.served, labels, sink);
                describe_serving_nodes_and_requests(hotspots, hotspots.served, labels, sink);
              });
}

void describe_peak_utilization(const MetricsInput& input, const NodeLoads& nodes,
                               MetricSink& sink) {
  CpuPeak peak{.from = input.recorder->setup().measure_from,
               .interval = input.recorder->measurement_duration()};
  for (std::uint32_t i = 0; i < nodes.busy_s.size(); ++i) {
    if (nodes.capacity_s[i] <= 0 || nodes.busy_s[i] / nodes.capacity_s[i] <= peak.utilization)
      continue;
    peak.utilization = nodes.busy_s[i] / nodes.capacity_s[i];
    peak.node = NodeId{i};
  }
  if (input.peak.utilization > peak.utilization) peak = input.peak;
  sink.members_called("peak");
  sink.number("cpu", peak.utilization,
              "The highest CPU utilization of any node in a short interval; never below "
              "hotspot.served.max, which is a mean over the measurement window.");
  sink.called("the peak CPU utilization", "peak CPU");
  sink.in_percent();
  sink.integer("node", peak.node.value, "The node with that utilization.");
  sink.number("from_s", seconds(peak.from - kStart), "Begin of the interval.");
  sink.number("interval_s", seconds(peak.interval),
              "Length of the interval: the fewest timeline intervals that last a second, and in "
              "which a saturated node could serve 1,000 jobs. It is the measurement window if no "
              "such interval has a higher utilization.");
}

/// A hot key, with the bounds on its request share that the sketch guarantees.
struct HotKey {
  Key key{};
  double min_share{};
  double share{};  ///< the best estimate
  double max_share{};
};

/// The ten keys with the highest guaranteed counts, hottest first. Each share is the expected share
/// for the key's rank, clamped to the sketch's bounds.
std::vector<HotKey> hottest_keys(const HeavyHitters& sketch, const Popularity& popularity) {
  constexpr std::size_t kListed = 10;
  const auto total = static_cast<double>(sketch.total_count());
  std::vector<HotKey> all;
  for (const HeavyHitters::Hitter& h : sketch.most_frequent_keys(sketch.capacity())) {
    all.push_back({.key = h.key,
                   .min_share = static_cast<double>(h.count - h.error) / total,
                   .max_share = static_cast<double>(h.count) / total});
  }
  std::ranges::sort(all, [](const HotKey& a, const HotKey& b) {
    return a.min_share != b.min_share ? a.min_share > b.min_share : a.key.hash < b.key.hash;
  });
  all.resize(std::min(all.size(), kListed));
  double hotter = 0;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const double until = popularity.request_share_of_top_keys(static_cast<double>(i + 1));
    all[i].share =
        std::clamp(until - std::exchange(hotter, until), all[i].min_share, all[i].max_share);
  }
  std::ranges::stable_sort(all, std::greater{}, &HotKey::share);
  return all;
}

void describe_hot_key_metrics(const MetricsInput& input, const Popularity& popularity,
                              MetricSink& sink) {
  const HeavyHitters& sketch = input.recorder->hot_key_sketch();
  const auto offered = static_cast<double>(merged_operation_record(*input.recorder).offered);
  const std::vector<HotKey> top = hottest_keys(sketch, popularity);
  const double expected_share =
      popularity.groups.empty() ? kUnknown : popularity.groups[0].share_each;
  const double expected = expected_share * popularity.key_count;
  // The hottest key has at least the mean number of requests.
  const double hottest = top.empty() ? kUnknown : std::max(top[0].share, 1 / popularity.key_count);
  const HotspotLabels labels{.title = "key",
                             .phrase = "key load",
                             .hottest_share = "the hottest key's share of the requests"};
  // Key popularity is independent of placement, so both baselines equal the expected value.
  describe_imbalance_and_baselines(hottest * popularity.key_count, expected, expected, labels,
                                   sink);
  double error = top.empty() ? kUnknown : 0;
  std::vector<HottestEntry> entries;
  for (const HotKey& k : top) {
    error = std::max({error, k.max_share - k.share, k.share - k.min_share});
    const std::string name = input.key_name ? input.key_name(k.key) : "";
    const bool hides_hash = input.is_key_hash_reversible && has_key_placeholder(name);
    entries.push_back({hides_hash ? 0 : k.key.hash, name, k.share * offered, k.share});
  }
  sink.number("count_error", error,
              "Maximum absolute error of the key shares, as guaranteed by the Space-Saving sketch.",
              kFraction);
  describe_top_ten_by_load(entries, "Estimated requests for the key in the measurement window.",
                           false, labels, sink);
}

std::string name_of_partition(const MetricsInput& input, std::size_t index) {
  std::string name = input.partition_name ? input.partition_name(index) : "";
  return name.empty() ? "partition " + std::to_string(index) : name;
}

}  // namespace

void describe_node_demand(const NodeHotspots& hotspots, MetricSink& sink) {
  const NodeLoadLabels labels{
      .cpu = {.title = "node",
              .phrase = "node load",
              .hottest = "the CPU demand of the most loaded node"},
      .cpu_meaning = "Mean CPU demand: needed core time / available core time; it may exceed 1.",
      .requests = {.title = "reqs", .phrase = "node request count"},
      .requests_meaning = "Requests offered per node, divided by node weight.",
      .serving_title = "serving nodes",
      .serving_mean = "the mean CPU demand of the serving nodes",
      .serving_imbalance = "the load imbalance of the serving nodes"};
  sink.object("node", "CPU demand of the nodes while they were cluster members.",
              [&] { describe_node_cpu(hotspots, hotspots.demand, labels, sink); });
  describe_serving_nodes_and_requests(hotspots, hotspots.demand, labels, sink);
}

void describe_load_distribution(std::span<const double> loads, std::span<const double> weights,
                                const char* meaning, MetricSink& sink) {
  std::vector<double> x;
  for (std::size_t i = 0; i < loads.size(); ++i) {
    const double w = weights.empty() ? 1 : weights[i];
    x.push_back(w > 0 ? loads[i] / w : kUnknown);
  }
  const bool listed = x.size() <= kMaxListedLoads;
  if (!listed) {
    std::erase_if(x, [](double v) { return std::isnan(v); });
    std::ranges::sort(x);
    std::vector<double> quantiles;
    for (std::size_t i = 0; i < kMaxListedLoads && !x.empty(); ++i) {
      quantiles.push_back(x[(2 * i + 1) * x.size() / (2 * kMaxListedLoads)]);
    }
    x = std::move(quantiles);
  }
  sink.text("loads_by", listed ? "id" : "quantile",
            "Layout of `loads`: one entry per id, or 1,000 ascending quantiles.");
  sink.numbers("loads", x, meaning);
}

void describe_hotspots(const MetricsInput& input, MetricSink& sink) {
  const Popularity popularity = key_popularity_of(input);
  const NodeLoads nodes = collect_node_loads(*input.recorder, input.bandwidth);
  const BaselineInput of_busy = cpu_baseline_input(input, nodes);
  const ReplicaConstraints rules = replica_constraints_of(input);
  const OperationRecord all = merged_operation_record(*input.recorder);

  const NodeHotspots of_nodes =
      input.node_hotspots ? *input.node_hotspots : node_hotspots_of(input);
  describe_node_demand(of_nodes, sink);
  describe_served_load(of_nodes, sink);
  const std::uint32_t per_shard = input.system.nodes_per_shard;
  sink.object_if(per_shard > 1, "shards",
                 "Present only if each shard is a replica set on its own nodes.",
                 [&] { sink.integer("nodes_each", per_shard, "Nodes per shard."); });
  const bool spreads_replicas =
      nodes.stable_membership && rules.copies > 1 && input.system.nodes_per_shard == 1;
  describe_uneven_domains(
      {.nodes = spreads_replicas ? std::span{input.nodes} : std::span<const Member>{},
       .busy_s = nodes.busy_s,
       .capacity_s = nodes.capacity_s,
       .spread = input.system.spread,
       .replicas = input.system.replicas,
       .replicated = 1 - of_busy.placed * of_busy.rules.first_alone,
       .hot_replica_share = popularity.groups.empty() ? 0
                                                      : popularity.groups.front().share_each /
                                                            static_cast<double>(rules.copies)},
      sink);
  describe_max_throughput(input, nodes, sink);

  Hotspot partitions{.labels = {.title = "partition", .phrase = "partition load"},
                     .load_meaning = "Requests in the measurement window.",
                     .error_rate = share_that_failed(all),
                     .name_of = [&](std::size_t i) { return name_of_partition(input, i); }};
  const std::span<const std::uint64_t> counted = input.system.partition_requests.empty()
                                                     ? input.recorder->requests_by_partition()
                                                     : input.system.partition_requests;
  partitions.loads.assign(counted.begin(), counted.end());
  // Each completed request touched its key's partition, and possibly others.
  const double asked = std::accumulate(partitions.loads.begin(), partitions.loads.end(), 0.0);
  const auto completed = static_cast<double>(all.completed());
  partitions.baselines =
      baselines_of({partitions.loads}, placed_load_of(input),
                   {.placed = asked > completed ? completed / asked : 1}, {}, input);
  sink.object("partition", "Requests served per partition; shows hot partitions.",
              [&] { describe_load_imbalance(partitions, sink); });

  sink.object("key", "Requests per key, from a heavy-hitter sketch; shows hot keys.",
              [&] { describe_hot_key_metrics(input, popularity, sink); });

  Hotspot storage{.labels = {.title = "storage", .phrase = "node storage"},
                  .load_meaning = "Bytes stored at the end of the run, per unit of node weight.",
                  .loads = input.system.storage_bytes,
                  .name_of = name_among(input.node_places)};
  for (std::size_t i = 0; i < storage.loads.size(); ++i) {
    const RecordedNode node = i < input.recorder->node_count()
                                  ? input.recorder->node(NodeId{static_cast<std::uint32_t>(i)})
                                  : RecordedNode{};
    storage.weights.push_back(node.left < input.recorder->run_end_time() ? 0 : node.weight);
  }
  storage.baselines =
      baselines_of({storage.loads, storage.weights}, uniform_key_popularity(input.key_count),
                   {.rules = rules}, {}, input);
  sink.object("storage", "Bytes stored per node at the end of the run, divided by node weight.",
              [&] { describe_load_imbalance(storage, sink); });

  sink.object("peak", "The busiest interval of any node; shows bursts and the effect of events.",
              [&] { describe_peak_utilization(input, nodes, sink); });
}

}  // namespace shardsim
