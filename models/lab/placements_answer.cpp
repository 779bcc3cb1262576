#include "models/lab/placements_answer.h"

#include <algorithm>
#include <cmath>

#include "sim/metrics/metric_sink.h"

namespace shardsim {

double ratio_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

Evenness evenness(std::span<const double> shares, std::span<const double> weights) {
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

void describe_percentiles(const Evenness& e, MetricSink& sink) {
  sink.number("range_over_mean", e.range, "The largest less the smallest, over the mean.");
  sink.called("the largest share less the smallest, over the mean", "", "max-min/mean");
  sink.number("p0_5_over_mean", e.low, "0.5th percentile of the nodes over the mean.");
  sink.called("the 0.5th percentile of the shares over the mean", "", "p0.5/mean");
  sink.more_is_better();
  sink.number("p99_5_over_mean", e.high, "99.5th percentile of the nodes over the mean.");
  sink.called("the 99.5th percentile of the shares over the mean", "", "p99.5/mean");
  sink.number("out_of_balance_fraction", e.out_of_balance,
              "Nodes that are more than 15% off the mean, of all.", kFraction);
  sink.called("the part of nodes out of balance", "", "out of balance");
}

/// Display phrases for a distribution's max_over_mean and cv metrics; may be empty.
struct DistributionPhrases {
  const char* max_over_mean{""};
  const char* cv{""};
};

constexpr std::size_t kMaxListedNodes = 1000;  ///< largest cluster with per-node shares

void describe(const ShareDistribution& s, const char* what, const DistributionPhrases& phrases,
              MetricSink& sink) {
  const auto [smallest, largest] = std::ranges::minmax_element(s.loads);
  const bool any = !s.loads.empty();
  sink.number("max_over_mean", s.balance.imbalance.max_over_mean,
              "The most that a node has over the mean, each over its weight; 1 is even.",
              kAtLeastOne);
  sink.called(phrases.max_over_mean, "", "max/mean");
  sink.number("best", s.best, "No placement can be below this max_over_mean.", kAtLeastOne);
  sink.number("chance", s.chance, "The max_over_mean that an ideal hash shows by luck, on average.",
              kAtLeastOne);
  sink.number("cv", s.balance.imbalance.cv, "Standard deviation over mean.");
  sink.called(phrases.cv);
  describe_percentiles(s.balance, sink);
  sink.number("max", any ? *largest : kUnknown, "The largest share of a node.");
  sink.number("min", any ? *smallest : kUnknown, "The smallest share of a node.");
  sink.more_is_better();
  std::vector<double> listed = s.loads;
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

void describe_hot_shares(const ShareDistribution& s, MetricSink& sink) {
  const bool listed = s.hot.size() <= kMaxListedNodes;
  sink.numbers("hot_shares", listed ? s.hot : std::vector<double>{},
               "The part of `shares` that hot keys cause; none above 1,000 nodes.");
}

void describe(const Arcs& arcs, MetricSink& sink) {
  sink.rows("arcs", arcs,
            "The hash space as a ring, arc by arc: [where it ends as a part of the whole, the node "
            "that has its first copy]; none where there are more than 200.");
}

/// Display phrases for the metrics of a membership or weight change; may be empty.
struct ChangePhrases {
  const char* moved{""};
  const char* exact_moved{""};
  const char* moved_over_least{""};
  const char* between_survivors{""};
};

/// A row for each node pair with moves: { from, to, fraction of all replicas }.
std::vector<std::vector<double>> pairwise_moves(const MovedReplicas& counted) {
  std::vector<std::vector<double>> moves;
  const std::size_t nodes = counted.inherited.size();
  for (std::size_t i = 0; i < counted.between.size(); ++i) {
    if (counted.between[i] == 0) continue;
    const std::size_t from = i / nodes;
    moves.push_back({static_cast<double>(from), static_cast<double>(i % nodes),
                     ratio_of(counted.between[i], counted.copies)});
  }
  return moves;
}

/// MovedReplicas::by_place as fractions of all replicas; empty if nothing moves.
std::vector<std::vector<double>> moved_by_key_range(const MovedReplicas& counted) {
  std::vector<std::vector<double>> rows;
  if (counted.moved == 0) return rows;
  for (const auto& [moved, between_survivors] : counted.by_place) {
    rows.push_back({ratio_of(moved, counted.copies), ratio_of(between_survivors, counted.copies)});
  }
  return rows;
}

void describe(const PlacedKey& key, MetricSink& sink) {
  sink.text("name", key.name, "The key.");
  sink.number(
      "place", key.place,
      "Its hash as a part of the ring; its place in the order of keys if the strategy keeps that.",
      kFraction);
  sink.integers("nodes", key.nodes, "The nodes that have its copies.");
  sink.integers("add", key.add, "The same after nodes have joined.");
  sink.integers("remove", key.remove, "The same after nodes have left.");
}

void describe(const PlacementChange& c, const ChangePhrases& phrases, MetricSink& sink) {
  const double moved = ratio_of(c.counted.moved, c.counted.copies);
  sink.integer("nodes", c.nodes, "Nodes afterwards.");
  describe(c.arcs, sink);
  sink.number("keys_moved_fraction", moved,
              "Copies of keys that get to a new node, of all; counted over the keys.", kFraction);
  sink.called(phrases.moved, "keys moved");
  sink.number("load_moved_fraction", c.counted.load,
              "The share of the load that those copies have; copies of a key share alike.",
              kFraction);
  sink.number("exact_moved_fraction", c.exact.exact ? c.exact.keys_moved_fraction : kUnknown,
              "The same of all possible keys, worked out from the strategy's own tokens; null "
              "where it has no intervals.",
              kFraction);
  sink.called(phrases.exact_moved, "", "keys moved, exactly");
  sink.number("least_fraction", c.least, "What any placement that keeps the shares has to move.",
              kFraction);
  sink.called("", "least to move");
  sink.number("max_over_mean", c.max_over_mean,
              "The most load that a node has afterwards, over the mean, each over its weight; null "
              "where nothing changes.",
              kAtLeastOne);
  sink.number("moved_over_least", c.least > 0 ? moved / c.least : kUnknown,
              "keys_moved_fraction over least_fraction; 1 is minimal.");
  sink.called(phrases.moved_over_least, "", "moved/least");
  sink.number("moved_between_survivors_fraction",
              ratio_of(c.counted.between_survivors, c.counted.copies),
              "What moves between nodes that are there before and after (or keep their weight, "
              "where weights change): more than had to.",
              kFraction);
  sink.called(phrases.between_survivors, "", "moved for nothing");
  sink.rows("moves", pairwise_moves(c.counted),
            "What moves, pair by pair: [from this node, to this one, of all copies]; none above 32 "
            "nodes.");
  sink.rows("moved_by_place", moved_by_key_range(c.counted),
            "What moves in each of 256 equal parts of the ring: [of all copies, the part of that "
            "between survivors]; none where nothing moves.");
}

void describe_new_owners(const std::vector<std::uint64_t>& inherited, MetricSink& sink) {
  std::uint64_t new_owners = 0;
  std::uint64_t largest = 0;
  std::uint64_t all = 0;
  for (const std::uint64_t copies : inherited) {
    new_owners += copies > 0 ? 1 : 0;
    largest = std::max(largest, copies);
    all += copies;
  }
  sink.integer("heirs", new_owners, "Nodes that get copies from those that left.");
  sink.called("the number of nodes that get keys of those that leave");
  sink.number("heaviest_heir_fraction", all == 0 ? kUnknown : ratio_of(largest, all),
              "The most that one of them gets, of what left.", kFraction);
  sink.called("the most that one heir gets", "", "largest heir");
}

}  // namespace

void describe_placements(const PlacementsAnswer& a, MetricSink& sink) {
  sink.integer("keys", a.keys, "Distinct keys.");
  sink.integer("nodes", a.nodes, "Nodes at the start.");
  sink.integer("hot_key_count", a.hot_keys,
               "Hot keys: each has at least a fifth of a node's even share, unless `salted_keys` "
               "says how many.");
  sink.integer("salted_keys", a.salted_keys, "How many of the hottest keys are salted.");
  sink.number("reads_per_read", a.reads_per_read,
              "Keys that a read asks for, on average: a salted key is asked for under all salts.");
  sink.list("hot_keys", a.hot, "The ten keys that are asked for most often.", [&](const HotKey& k) {
    sink.text("name", k.name, "The key.");
    sink.number("share", k.share, "Its share of the load.", kFraction);
    sink.number("share_after_salting", k.share / k.salts,
                "The share of each of its names after salting.", kFraction);
    sink.integer("reads_after_salting", k.salts, "Names that a read has to ask for.");
  });
  sink.list("strategies", a.strategies, "What each strategy does.", [&](const StrategyAnswer& s) {
    sink.members_called("", " with the <index> strategy");
    sink.text("strategy", s.name, "The placement strategy.");
    sink.text("settings", s.settings, "Its settings that are not the defaults.");
    sink.object("keys", "How copies of keys are spread.", [&] {
      describe(s.keys, "Of all copies, by node; above 1,000 quantiles.",
               {.max_over_mean = "the fullest node over the mean",
                .cv = "the keys' coefficient of variation"},
               sink);
    });
    sink.object("load", "How the load is spread; expected, without sampling.", [&] {
      describe(s.load, "Of the load, by node; above 1,000 quantiles.",
               {.max_over_mean = "the hottest node over the mean",
                .cv = "the load's coefficient of variation"},
               sink);
      describe_hot_shares(s.load, sink);
    });
    sink.object("salted_load", "How writes are spread after salting; each goes to one salt.", [&] {
      describe(s.salted, "Of the load, by node; above 1,000 quantiles.",
               {.max_over_mean = "the hottest node over the mean once hot keys are salted"}, sink);
      describe_hot_shares(s.salted, sink);
    });
    sink.object("exact_shares", "How all possible keys are spread, worked out from tokens.", [&] {
      const bool known = s.exact.has_value();
      const Evenness e = known ? *s.exact : Evenness{};
      sink.number("max_over_mean", known ? e.imbalance.max_over_mean : kUnknown,
                  "Null where the strategy has no intervals.", kAtLeastOne);
      sink.called("the largest share over the mean", "", "max/mean");
      sink.number("cv", known ? e.imbalance.cv : kUnknown, "Standard deviation over mean.");
      sink.called("the shares' coefficient of variation");
      describe_percentiles(e, sink);
      sink.number("efficiency", known ? 1 / e.imbalance.max_over_mean : kUnknown,
                  "Mean over maximum, as Dynamo's paper has it.", kFraction);
      sink.called("the mean share over the largest");
      sink.more_is_better();
    });
    describe(s.arcs, sink);
    sink.list("each_key", s.each_key, "Which key is on which node; none above 32 keys.",
              [&](const PlacedKey& key) { describe(key, sink); });
    sink.number("memory_bytes", s.memory_bytes, "Of the look-up structure.");
    sink.called("the memory for where keys are");
    sink.object("add", "What nodes that join make move.", [&] {
      describe(s.add,
               {.moved = "the part of keys that move when nodes join",
                .between_survivors = "the part of keys that move between old nodes"},
               sink);
    });
    sink.object("remove", "What nodes that leave make move.", [&] {
      describe(s.remove,
               {.moved = "the part of keys that move when nodes leave",
                .exact_moved = "the part of keys that move when nodes leave",
                .moved_over_least = "moved keys over the least possible when nodes leave",
                .between_survivors = "the part of keys that move between nodes that stay"},
               sink);
      describe_new_owners(s.remove.counted.inherited, sink);
    });
    sink.object("reweight", "What changed weights make move.", [&] {
      describe(s.reweight,
               {.moved = "the part of keys that move when weights change",
                .between_survivors = "the part of keys that move without need"},
               sink);
    });
    sink.object("from_first", "What moves where it replaces the first strategy.", [&] {
      sink.number("keys_moved_fraction", ratio_of(s.from_first.moved, s.from_first.copies),
                  "Copies of keys that are at another node, of all.", kFraction);
      sink.called("the part of keys that are not at their first node", "keys moved");
      sink.number("load_moved_fraction", s.from_first.load, "The share of the load that they have.",
                  kFraction);
    });
  });
}

}  // namespace shardsim
