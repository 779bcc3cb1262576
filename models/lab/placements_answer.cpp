#include "models/lab/placements_answer.h"

#include <algorithm>
#include <cmath>

#include "sim/metrics/metric_sink.h"

namespace shardsim {

double ratio_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

Evenness compute_imbalance_stats(std::span<const double> shares, std::span<const double> weights) {
  constexpr double kOutOfBalance = 0.15;
  Evenness e{.imbalance = imbalance(shares, weights)};
  if (shares.empty()) return e;
  std::vector<double> over_mean;
  std::size_t out = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    over_mean.push_back(shares[i] / weights[i] / e.imbalance.mean);
    if (std::abs(over_mean.back() - 1) > kOutOfBalance) ++out;
  }
  std::ranges::sort(over_mean);
  const auto quantile = [&](double q) {
    const double rank = std::ceil(q * static_cast<double>(over_mean.size()));
    return over_mean[static_cast<std::size_t>(std::max(rank, 1.0)) - 1];
  };
  e.range = over_mean.back() - over_mean.front();
  e.low = quantile(0.005);
  e.high = quantile(0.995);
  e.out_of_balance = ratio_of(out, shares.size());
  return e;
}

namespace {

void emit_node_share_percentiles(const Evenness& stats, MetricSink& sink) {
  sink.number("range_over_mean", stats.range, "(max - min) / mean of the node shares.");
  sink.called("the range of the shares relative to the mean", "", "max-min/mean");
  sink.number("p0_5_over_mean", stats.low,
              "0.5th percentile of the node shares, divided by the mean.");
  sink.called("the 0.5th percentile share relative to the mean", "", "p0.5/mean");
  sink.more_is_better();
  sink.number("p99_5_over_mean", stats.high,
              "99.5th percentile of the node shares, divided by the mean.");
  sink.called("the 99.5th percentile share relative to the mean", "", "p99.5/mean");
  sink.number("out_of_balance_fraction", stats.out_of_balance,
              "Fraction of nodes more than 15% off the mean.", kFraction);
  sink.called("the fraction of nodes out of balance", "", "out of balance");
}

/// Display text for a distribution's max_over_mean and cv metrics; may be empty.
struct DistributionPhrases {
  const char* max_over_mean{""};
  const char* cv{""};
};

constexpr std::size_t kMaxListedNodes = 1000;  ///< largest cluster with per-node shares

void emit_node_share_metrics(const ShareDistribution& distribution, const char* what,
                             const DistributionPhrases& phrases, MetricSink& sink) {
  const auto [smallest, largest] = std::ranges::minmax_element(distribution.loads);
  const bool any = !distribution.loads.empty();
  sink.number("max_over_mean", distribution.balance.imbalance.max_over_mean,
              "Imbalance: max/mean of the weight-normalized node shares; 1 is even.", kAtLeastOne);
  sink.called(phrases.max_over_mean, "", "max/mean");
  sink.number("best", distribution.best, "Lower bound on max_over_mean for any placement.",
              kAtLeastOne);
  sink.number("chance", distribution.chance, "Expected max_over_mean under a random hash.",
              kAtLeastOne);
  sink.number("cv", distribution.balance.imbalance.cv,
              "Coefficient of variation of the node shares.");
  sink.called(phrases.cv);
  emit_node_share_percentiles(distribution.balance, sink);
  sink.number("max", any ? *largest : kUnknown, "The largest share of a node.");
  sink.number("min", any ? *smallest : kUnknown, "The smallest share of a node.");
  sink.more_is_better();
  std::vector<double> listed = distribution.loads;
  if (listed.size() > kMaxListedNodes) {
    std::ranges::sort(listed);
    std::vector<double> quantiles;
    for (std::size_t i = 0; i < kMaxListedNodes; ++i) {
      quantiles.push_back(listed[(2 * i + 1) * listed.size() / (2 * kMaxListedNodes)]);
    }
    listed = std::move(quantiles);
  }
  sink.numbers("shares", listed, what);
}

void emit_hot_key_shares(const ShareDistribution& distribution, MetricSink& sink) {
  const bool listed = distribution.hot.size() <= kMaxListedNodes;
  sink.numbers("hot_shares", listed ? distribution.hot : std::vector<double>{},
               "The part of `shares` due to hot keys; empty above 1,000 nodes.");
}

void emit_ring_arcs_metrics(const Arcs& arcs, MetricSink& sink) {
  sink.rows(
      "arcs", arcs,
      "The hash ring by arc: [end as a fraction of the ring, primary node]; empty above 200 arcs.");
}

/// Display text for the metrics of a membership or weight change; may be empty.
struct ChangePhrases {
  const char* moved{""};
  const char* exact_moved{""};
  const char* moved_over_least{""};
  const char* between_survivors{""};
};

/// A row for each node pair with moves: { from, to, fraction of all replicas }.
std::vector<std::vector<double>> moves_by_node_pair(const MovedReplicas& moved_replicas) {
  std::vector<std::vector<double>> moves;
  const std::size_t nodes = moved_replicas.inherited.size();
  for (std::size_t i = 0; i < moved_replicas.between.size(); ++i) {
    if (moved_replicas.between[i] == 0) continue;
    const std::size_t from = i / nodes;
    moves.push_back({static_cast<double>(from), static_cast<double>(i % nodes),
                     ratio_of(moved_replicas.between[i], moved_replicas.copies)});
  }
  return moves;
}

/// MovedReplicas::by_place as fractions of all replicas; empty if nothing moves.
std::vector<std::vector<double>> moved_by_key_range(const MovedReplicas& moved_replicas) {
  std::vector<std::vector<double>> rows;
  if (moved_replicas.moved == 0) return rows;
  for (const auto& [moved, between_survivors] : moved_replicas.by_place) {
    rows.push_back({ratio_of(moved, moved_replicas.copies),
                    ratio_of(between_survivors, moved_replicas.copies)});
  }
  return rows;
}

void emit_placed_key_metrics(const PlacedKey& key, MetricSink& sink) {
  sink.text("name", key.name, "The key.");
  sink.number("place", key.place,
              "The key's hash as a fraction of the ring, or its position in key order for ordered "
              "strategies.",
              kFraction);
  sink.integers("nodes", key.nodes, "The key's replica nodes.");
  sink.integers("add", key.add, "Replica nodes after nodes have joined.");
  sink.integers("remove", key.remove, "Replica nodes after nodes have left.");
  sink.number("partition", key.partition ? *key.partition : kUnknown,
              "The key's partition or slot; null if the strategy has no fixed partitions.");
}

void emit_data_movement_metrics(const PlacementChange& change, const ChangePhrases& phrases,
                                MetricSink& sink) {
  const double moved = ratio_of(change.counted.moved, change.counted.copies);
  sink.integer("nodes", change.nodes, "Number of nodes after the change.");
  emit_ring_arcs_metrics(change.arcs, sink);
  sink.number("keys_moved_fraction", moved,
              "Fraction of key replicas that move to another node, counted over the keys.",
              kFraction);
  sink.called(phrases.moved, "keys moved");
  sink.number("load_moved_fraction", change.counted.load,
              "Load share of the moved replicas; a key's replicas share its load equally.",
              kFraction);
  sink.number("exact_moved_fraction",
              change.exact.exact ? change.exact.keys_moved_fraction : kUnknown,
              "Moved fraction of the whole hash space, computed from the strategy's tokens; null "
              "if it has no hash intervals.",
              kFraction);
  sink.called(phrases.exact_moved, "", "keys moved (exact)");
  sink.number("least_fraction", change.least,
              "Lower bound on the moved fraction for any placement with weighted shares.",
              kFraction);
  sink.called("", "least to move");
  sink.number(
      "max_over_mean", change.max_over_mean,
      "Weight-normalized load imbalance (max/mean) after the change; null if nothing changes.",
      kAtLeastOne);
  sink.number("moved_over_least", change.least > 0 ? moved / change.least : kUnknown,
              "keys_moved_fraction / least_fraction; 1 is minimal.");
  sink.called(phrases.moved_over_least, "", "moved/minimum");
  sink.number("moved_between_survivors_fraction",
              ratio_of(change.counted.between_survivors, change.counted.copies),
              "Fraction of replicas moved between nodes that are members before and after (for "
              "weight changes: that keep their weight); avoidable movement.",
              kFraction);
  sink.called(phrases.between_survivors, "", "excess moved");
  sink.rows("moves", moves_by_node_pair(change.counted),
            "Movement by node pair: [source, destination, fraction of all replicas]; empty above "
            "32 nodes.");
  sink.rows("moved_by_place", moved_by_key_range(change.counted),
            "Movement in each of 256 equal ring segments: [fraction of all replicas, fraction "
            "moved between surviving nodes]; empty if nothing moves.");
}

void emit_new_owner_metrics(const std::vector<std::uint64_t>& replicas_gained_by_node,
                            MetricSink& sink) {
  std::uint64_t new_owners = 0;
  std::uint64_t largest = 0;
  std::uint64_t all = 0;
  for (const std::uint64_t copies : replicas_gained_by_node) {
    new_owners += copies > 0 ? 1 : 0;
    largest = std::max(largest, copies);
    all += copies;
  }
  sink.integer("heirs", new_owners, "Number of new owners of the removed nodes' replicas.");
  sink.called("the number of new owners of the removed nodes' keys");
  sink.number("heaviest_heir_fraction", all == 0 ? kUnknown : ratio_of(largest, all),
              "Largest fraction of the removed nodes' replicas that one new owner receives.",
              kFraction);
  sink.called("the largest fraction that one new owner receives", "", "top new owner");
}

}  // namespace

void emit_placement_metrics(const PlacementsAnswer& answer, MetricSink& sink) {
  sink.integer("keys", answer.keys, "Distinct keys.");
  sink.integer("nodes", answer.nodes, "Nodes at the start.");
  sink.integer("hot_key_count", answer.hot_keys,
               "Number of hot keys: those with at least a fifth of a node's even load share, "
               "unless `salted_keys` sets the count.");
  sink.integer("salted_keys", answer.salted_keys, "How many of the hottest keys are salted.");
  sink.number("reads_per_read", answer.reads_per_read,
              "Mean read amplification: a read of a salted key fans out to all salts.");
  sink.list("hot_keys", answer.hot, "The ten hottest keys.", [&](const HotKey& k) {
    sink.text("name", k.name, "The key.");
    sink.number("share", k.share, "The key's share of the load.", kFraction);
    sink.number("share_after_salting", k.share / k.salts, "Load share of each salt of the key.",
                kFraction);
    sink.integer("reads_after_salting", k.salts, "Read fan-out after salting.");
  });
  sink.list("strategies", answer.strategies, "Results by strategy.", [&](const StrategyAnswer& s) {
    sink.members_called("", " with the <index> strategy");
    sink.text("strategy", s.name, "The placement strategy.");
    sink.text("settings", s.settings, "The strategy's non-default settings.");
    sink.object("keys", "Distribution of key replicas over the nodes.", [&] {
      emit_node_share_metrics(s.keys,
                              "Share of all replicas by node; 1,000 quantiles in larger clusters.",
                              {.max_over_mean = "the key imbalance (max/mean)",
                               .cv = "the keys' coefficient of variation"},
                              sink);
    });
    sink.object(
        "load", "Expected distribution of load over the nodes, from the shares of keys.", [&] {
          emit_node_share_metrics(s.load, "Load share by node; 1,000 quantiles in larger clusters.",
                                  {.max_over_mean = "the load imbalance (max/mean)",
                                   .cv = "the load's coefficient of variation"},
                                  sink);
          emit_hot_key_shares(s.load, sink);
        });
    sink.object("salted_load", "Distribution of writes after salting; each write goes to one salt.",
                [&] {
                  emit_node_share_metrics(
                      s.salted, "Load share by node; 1,000 quantiles in larger clusters.",
                      {.max_over_mean = "the load imbalance (max/mean) after salting"}, sink);
                  emit_hot_key_shares(s.salted, sink);
                });
    sink.object("exact_shares", "Node shares of the whole hash space, computed from tokens.", [&] {
      const bool known = s.exact.has_value();
      const Evenness e = known ? *s.exact : Evenness{};
      sink.number("max_over_mean", known ? e.imbalance.max_over_mean : kUnknown,
                  "Imbalance (max/mean); null if the strategy has no hash intervals.", kAtLeastOne);
      sink.called("the imbalance (max/mean)", "", "max/mean");
      sink.number("cv", known ? e.imbalance.cv : kUnknown,
                  "Coefficient of variation of the node shares.");
      sink.called("the shares' coefficient of variation");
      emit_node_share_percentiles(e, sink);
      sink.number("efficiency", known ? 1 / e.imbalance.max_over_mean : kUnknown,
                  "Load-balancing efficiency (mean/max), as in the Dynamo paper.", kFraction);
      sink.called("the load-balancing efficiency (mean/max)");
      sink.more_is_better();
    });
    emit_ring_arcs_metrics(s.arcs, sink);
    sink.list("each_key", s.each_key, "Replica nodes of every key; empty above 100 keys.",
              [&](const PlacedKey& key) { emit_placed_key_metrics(key, sink); });
    sink.number("memory_bytes", s.memory_bytes, "Size of the lookup structure.");
    sink.called("the memory of the lookup structure");
    sink.object("add", "Data movement when nodes join.", [&] {
      emit_data_movement_metrics(
          s.add,
          {.moved = "the fraction of the data that moves when nodes join",
           .between_survivors = "the fraction of the data that moves between old nodes"},
          sink);
    });
    sink.object("remove", "Data movement when nodes leave.", [&] {
      emit_data_movement_metrics(
          s.remove,
          {.moved = "the fraction of the data that moves when nodes leave",
           .exact_moved = "the fraction of the data that moves when nodes leave",
           .moved_over_least = "moved keys relative to the minimum when nodes leave",
           .between_survivors = "the fraction of the data that moves between nodes that stay"},
          sink);
      emit_new_owner_metrics(s.remove.counted.inherited, sink);
    });
    sink.object("reweight", "Data movement when weights change.", [&] {
      emit_data_movement_metrics(
          s.reweight,
          {.moved = "the fraction of the data that moves when weights change",
           .between_survivors = "the fraction of the data that moves unnecessarily"},
          sink);
    });
    sink.object(
        "from_first", "Data movement when switching from the first strategy to this one.", [&] {
          sink.number("keys_moved_fraction", ratio_of(s.from_first.moved, s.from_first.copies),
                      "Fraction of key replicas that move to another node.", kFraction);
          sink.called("the fraction of keys moved by switching from the first strategy",
                      "keys moved");
          sink.number("load_moved_fraction", s.from_first.load, "Load share of the moved replicas.",
                      kFraction);
        });
    sink.text("hash", s.hash, "The hash function of the keys; \"none\" for key ranges.");
    sink.integer("empty_nodes", static_cast<std::uint64_t>(std::ranges::count(s.keys.loads, 0.0)),
                 "Number of nodes that hold no key.");
    sink.called("the number of empty nodes", "", "empty nodes");
  });
  sink.object("key_sample", "How many keys were placed, and the resulting errors.", [&] {
    sink.integer("exact", answer.sampling.exact, "Number of hottest keys that were all placed.");
    sink.integer("sampled", answer.sampling.sampled,
                 "Number of keys that stand for all others. `heirs` counts only their new owners.");
    sink.number(
        "keys_error", answer.sampling.keys_error,
        "Half-width of the 95% confidence interval of a node's keys, relative to the mean.");
    sink.number(
        "load_error", answer.sampling.load_error,
        "Half-width of the 95% confidence interval of a node's load, relative to the mean.");
  });
  sink.list("listed_nodes", answer.listed_nodes,
            "The masters of the shard list, by node ID; empty without one.",
            [&](const ListedNode& node) {
              sink.text("name", node.name, "The master's address.");
              sink.integer("slots", node.slots, "Number of its listed slots.");
              sink.integer("keys", node.keys, "Distinct keys in these slots.");
              sink.number("load_share", node.load_share, "Load share of these keys.", kFraction);
            });
}

}  // namespace shardsim
