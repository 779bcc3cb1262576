#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

#include "sim/engine/random.h"
#include "sim/metrics/imbalance_baselines.h"

namespace shardsim {
namespace {

/// Simulates an ideal hash: a key's replicas are drawn in sequence, by weight, from the nodes that
/// the constraints still allow. Nodes are indexed as in `weights`; a node of weight 0 gets no
/// replica.
class RandomHashPlacer {
 public:
  RandomHashPlacer(std::span<const double> weights, const ReplicaConstraints& rules,
                   std::uint64_t seed)
      : seed_(RandomStream(seed, Purpose::chance).bits({}).a),
        weights_(weights.begin(), weights.end()),
        domain_of_(rules.places) {
    if (!rules.sets.empty()) {
      sets_.resize(weights_.size());
      for (const ReplicaSet& set : rules.sets) sets_[set[0].index()].push_back(&set);
      for (std::size_t i = 0; i < weights_.size(); ++i) weights_[i] *= sets_[i].empty() ? 0 : 1;
    }
    // A single failure domain constrains nothing.
    if (std::ranges::adjacent_find(domain_of_, std::not_equal_to{}) == domain_of_.end()) {
      domain_of_.resize(weights_.size());
      std::iota(domain_of_.begin(), domain_of_.end(), 0u);
    }
    total_ = std::accumulate(weights_.begin(), weights_.end(), 0.0);
    if (!(total_ > 0)) return;
    max_weight_ = *std::ranges::max_element(weights_);
    nodes_in_.resize(*std::ranges::max_element(domain_of_) + std::size_t{1});
    weight_of_.resize(nodes_in_.size());
    for (std::size_t i = 0; i < weights_.size(); ++i) {
      nodes_in_[domain_of_[i]] += weights_[i] > 0 ? 1 : 0;
      weight_of_[domain_of_[i]] += weights_[i];
    }
    replicas_in_.resize(nodes_in_.size());
    const auto usable =
        static_cast<std::size_t>(std::ranges::count_if(weights_, [](double w) { return w > 0; }));
    replicas_ =
        sets_.empty() ? std::min({rules.copies, usable, kMaxReplicas}) : rules.sets[0].size();
    per_domain_ = replicas_per_domain(nodes_in_, replicas_);
    is_uniform_ = sets_.empty() && std::ranges::min(weights_) == max_weight_ &&
                  (per_domain_.whole == 0 || (per_domain_.whole == 1 && per_domain_.more == 0));
  }
  std::size_t replication_factor() const { return replicas_; }
  /// The expected fraction of first replicas on a node.
  double expected_primary_fraction_on_node(std::size_t node) const {
    return weights_[node] / total_;
  }

  /// Places `key_count` keys and stores the nodes of their replicas in `nodes`, first replica
  /// first.
  void place_keys(std::size_t key_count, std::vector<std::uint32_t>& nodes) {
    nodes.resize(key_count * replicas_);
    if (is_uniform_) return place_keys_uniformly(nodes);
    for (auto out = nodes.begin(); out != nodes.end();)
      out = std::ranges::copy(draw_replica_nodes_for_key(), out).out;
  }

  /// The expected number of replicas per key on each node, estimated from the replica counts after
  /// placing `keys` keys. Pools nodes of equal weight in equivalent failure domains.
  std::vector<double> mean_replicas_per_key_by_node(const std::vector<double>& placed_replicas,
                                                    double keys) const {
    std::vector<double> mean(weights_.size());
    if (!sets_.empty()) {
      for (std::size_t i = 0; i < weights_.size(); ++i) {
        const double each =
            expected_primary_fraction_on_node(i) / static_cast<double>(sets_[i].size());
        for (const ReplicaSet* set : sets_[i]) {
          for (const NodeId node : *set) mean[node.index()] += each;
        }
      }
      return mean;
    }
    struct NodeClass {
      double nodes{};
      double placed_replicas{};
    };
    std::map<std::array<double, 3>, NodeClass> all;
    const auto class_of = [&](std::size_t i) -> NodeClass& {
      const std::uint32_t domain = domain_of_[i];
      return all[{weights_[i], static_cast<double>(nodes_in_[domain]), weight_of_[domain]}];
    };
    for (std::size_t i = 0; i < mean.size(); ++i) {
      class_of(i).nodes += 1;
      class_of(i).placed_replicas += placed_replicas[i];
    }
    for (std::size_t i = 0; i < mean.size(); ++i)
      mean[i] = class_of(i).placed_replicas / class_of(i).nodes / keys;
    return mean;
  }

 private:
  /// The common case of place_keys(): equal weights, and at most one replica per failure domain.
  void place_keys_uniformly(std::span<std::uint32_t> nodes) {
    const std::uint64_t node_count = weights_.size();
    std::vector<std::size_t> last_key_in(nodes_in_.size(), SIZE_MAX);
    std::uint64_t drawn = drawn_;
    // Rejection sampling, branchless to avoid mispredictions: if the drawn node's failure domain
    // already holds a replica of this key, `i` does not advance and the next draw overwrites it.
    const std::uint64_t seed = seed_;
    const std::size_t replicas = replicas_;
    for (std::size_t i = 0, key_end = replicas; i < nodes.size();) {
      const std::uint64_t node = ((mix64(seed, drawn++) >> 32) * node_count) >> 32;
      nodes[i] = static_cast<std::uint32_t>(node);
      i += std::exchange(last_key_in[domain_of_[node]], key_end) != key_end ? 1 : 0;
      key_end += replicas * static_cast<std::size_t>(i == key_end);
    }
    drawn_ = drawn;
  }

  /// Places the next key and returns its replica nodes, first replica first.
  std::span<const std::uint32_t> draw_replica_nodes_for_key() {
    if (!sets_.empty()) {
      const std::vector<const ReplicaSet*>& sets = sets_[draw_node_by_weight()];
      size_ = 0;
      for (const NodeId node : *sets[uniform_int_below(next_random_bits(), sets.size())])
        chosen_[size_++] = node.value;
      return {chosen_.data(), size_};
    }
    size_ = domains_with_extra_ = 0;
    for (int tries = 0; size_ < replicas_; ++tries) {
      std::uint32_t node = draw_node_by_weight();
      // Rejection sampling stalls if the remaining nodes have tiny weights; fall back to a linear
      // scan.
      while (tries > 1000 && !may_hold_replica(node)) {
        node = (node + 1) % static_cast<std::uint32_t>(weights_.size());
      }
      if (!may_hold_replica(node)) continue;
      domains_with_extra_ += replicas_in_[domain_of_[node]]++ == per_domain_.whole ? 1 : 0;
      chosen_[size_++] = node;
    }
    for (std::size_t i = 0; i < size_; ++i) replicas_in_[domain_of_[chosen_[i]]] = 0;
    return {chosen_.data(), size_};
  }

  std::uint64_t next_random_bits() { return mix64(seed_, drawn_++); }
  std::uint32_t draw_node_by_weight() {
    for (;;) {
      const std::uint64_t b = next_random_bits();
      const auto node = static_cast<std::uint32_t>(((b >> 32) * weights_.size()) >> 32);
      if (static_cast<double>(b & UINT32_MAX) * 0x1p-32 * max_weight_ < weights_[node]) return node;
    }
  }
  bool may_hold_replica(std::uint32_t node) const {
    const std::size_t there = replicas_in_[domain_of_[node]];
    if (there > per_domain_.whole ||
        (there == per_domain_.whole && domains_with_extra_ == per_domain_.more))
      return false;
    const auto end = chosen_.begin() + static_cast<std::ptrdiff_t>(size_);
    return weights_[node] > 0 && (there == 0 || std::find(chosen_.begin(), end, node) == end);
  }

  std::uint64_t seed_;
  std::uint64_t drawn_{};
  std::vector<double> weights_;
  double total_{};
  double max_weight_{};
  std::vector<std::uint32_t> domain_of_;              ///< by node: its failure domain
  std::vector<std::size_t> nodes_in_{};               ///< by failure domain
  std::vector<double> weight_of_{};                   ///< by failure domain
  std::vector<std::vector<const ReplicaSet*>> sets_;  ///< by node: the copysets that start with it
  std::size_t replicas_{};
  ReplicasPerDomain per_domain_{};
  bool is_uniform_{};
  // State of the key being placed.
  std::array<std::uint32_t, kMaxReplicas> chosen_{};
  std::size_t size_{};
  std::vector<std::size_t> replicas_in_{};  ///< by failure domain
  std::size_t domains_with_extra_{};        ///< domains with more than per_domain_.whole replicas
};

/// The key loads, reduced to a number of keys that is fast to simulate.
struct ReducedKeyLoads {
  std::vector<double> keys{};  ///< loads of the keys placed individually
  double even{};               ///< remaining load, spread by each node's expected share
};

// Reduces the load to at most `max_keys` keys: the hottest ones, plus equal-sized surrogates for
// the tail, some with negative load. The surrogates match the tail's variance and skewness; the
// remainder of its sum is spread evenly.
ReducedKeyLoads approximate_with_fewer_keys(const Popularity& popularity, double max_keys) {
  std::vector<PopularityGroup> groups = popularity.groups;
  std::ranges::stable_sort(groups, std::greater{}, &PopularityGroup::share_each);
  double all = 0;
  for (const PopularityGroup& g : groups) all += std::round(g.keys);
  const double one_by_one = all <= max_keys ? all : max_keys / 2;
  ReducedKeyLoads parts;
  double sum = 0;
  double squares = 0;
  double cubes = 0;
  for (const PopularityGroup& g : groups) {
    const double x = g.share_each;
    const double room = std::floor(one_by_one) - static_cast<double>(parts.keys.size());
    const double placed = std::min(std::round(g.keys), room);
    parts.keys.insert(parts.keys.end(), static_cast<std::size_t>(placed), x);
    const double others = std::round(g.keys) - placed;
    sum += others * x;
    squares += others * x * x;
    cubes += others * x * x * x;
  }
  if (!(squares > 0)) return parts;
  const double alike = squares * squares * squares / (cubes * cubes);
  const double n = std::max(1.0, std::floor(std::min(alike, max_keys / 2)));
  const double size = std::sqrt(squares / n);
  const double positive = std::round((n + std::min(n, cubes / (size * size * size))) / 2);
  parts.keys.insert(parts.keys.end(), static_cast<std::size_t>(positive), size);
  parts.keys.insert(parts.keys.end(), static_cast<std::size_t>(n - positive), -size);
  parts.even = sum - (2 * positive - n) * size;
  return parts;
}

/// The loads of the nodes under a growing number of random hash functions.
class RandomHashLoads {
 public:
  RandomHashLoads(RandomHashPlacer& hash, const ReducedKeyLoads& parts, double first_alone,
                  std::size_t nodes)
      : hash_(hash),
        parts_(parts),
        each_(1 - first_alone),
        first_(static_cast<double>(hash.replication_factor()) * first_alone),
        placed_replicas_(nodes) {}

  void extend_to(std::size_t hashes) {
    std::vector<std::uint32_t> nodes;
    while (loads_.size() < hashes) {
      std::vector<double>& load = loads_.emplace_back(placed_replicas_.size());
      hash_.place_keys(parts_.keys.size(), nodes);
      const std::uint32_t* replicas = nodes.data();
      for (const double key : parts_.keys) {
        for (const std::uint32_t node : std::span{replicas, hash_.replication_factor()}) {
          load[node] += each_ * key;
          placed_replicas_[node] += 1;
        }
        load[replicas[0]] += first_ * key;
        replicas += hash_.replication_factor();
      }
    }
  }

  /// `capacities` are 0 for the nodes that get no keys, and `total` is the load of all keys.
  RandomHashImbalance imbalance(std::span<const double> capacities, double total) const {
    const auto hashes = static_cast<double>(loads_.size());
    const std::vector<double> mean_replicas = hash_.mean_replicas_per_key_by_node(
        placed_replicas_, static_cast<double>(parts_.keys.size()) * hashes);
    const double mean_load = static_cast<double>(hash_.replication_factor()) * total /
                             std::accumulate(capacities.begin(), capacities.end(), 0.0);
    double sum = 0;
    double squares = 0;
    for (const std::vector<double>& load : loads_) {
      double largest = 0;
      for (std::size_t i = 0; i < load.size(); ++i) {
        if (!(capacities[i] > 0)) continue;
        const double even = parts_.even * (each_ * mean_replicas[i] +
                                           first_ * hash_.expected_primary_fraction_on_node(i));
        largest = std::max(largest, (load[i] + even) / capacities[i]);
      }
      sum += largest / mean_load;
      squares += largest / mean_load * (largest / mean_load);
    }
    const double variance = std::max(0.0, squares / hashes - sum / hashes * (sum / hashes));
    return {
        .mean = sum / hashes, .standard_deviation = std::sqrt(variance), .hashes = loads_.size()};
  }

 private:
  RandomHashPlacer& hash_;
  const ReducedKeyLoads& parts_;
  double each_;   ///< the share of a key's load on each replica
  double first_;  ///< and on top of that on the first
  std::vector<double> placed_replicas_;
  std::vector<std::vector<double>> loads_;
};

RandomHashImbalance simulate_random_hashes(const Popularity& popularity,
                                           std::span<const double> weights,
                                           const ReplicaConstraints& rules, std::uint64_t seed,
                                           std::span<const double> capacities) {
  std::vector<double> usable(weights.begin(), weights.end());
  std::vector<double> usable_capacities(capacities.begin(), capacities.end());
  for (std::size_t i = 0; i < usable.size(); ++i) {
    if (!(usable[i] > 0 && capacities[i] > 0)) usable[i] = usable_capacities[i] = 0;
  }
  RandomHashPlacer hash{usable, rules, seed};
  double total = 0;
  for (const PopularityGroup& g : popularity.groups) total += g.share_each * std::round(g.keys);
  if (hash.replication_factor() == 0 || !(total > 0)) return {.mean = 1, .hashes = 0};

  // Place enough keys individually that each node holds at least about 32 of their replicas. The
  // remaining load on a node is then approximately normal.
  const auto n = static_cast<double>(weights.size());
  const auto copies = static_cast<double>(hash.replication_factor());
  const ReducedKeyLoads parts = approximate_with_fewer_keys(popularity, 1000 + 64 * n / copies);
  // The number of simulated hash functions doubles until the mean is precise, or up to a budget of
  // about 10 ms and 16 MB. The maximum over many nodes varies little, so these need fewer.
  constexpr double kRelativeError = 0.005;
  const double min_hashes = std::clamp(2.4e4 / n, 8.0, 64.0);
  const auto max_hashes =
      static_cast<std::size_t>(std::clamp(1e6 / (static_cast<double>(parts.keys.size()) * copies),
                                          min_hashes, std::clamp(2e6 / n, min_hashes, 1000.0)));
  RandomHashLoads loads{hash, parts, rules.first_alone, weights.size()};
  for (auto hashes = static_cast<std::size_t>(min_hashes);; hashes *= 2) {
    loads.extend_to(std::min(hashes, max_hashes));
    const RandomHashImbalance found = loads.imbalance(usable_capacities, total);
    if (hashes >= max_hashes || found.standard_error() <= kRelativeError * found.mean) return found;
  }
}

}  // namespace

double RandomHashImbalance::standard_error() const {
  return hashes == 0 ? 0 : standard_deviation / std::sqrt(static_cast<double>(hashes));
}

RandomHashImbalance random_hash_imbalance(const Popularity& popularity,
                                          std::span<const double> weights,
                                          const ReplicaConstraints& rules, std::uint64_t seed,
                                          std::span<const double> capacities) {
  if (capacities.empty()) capacities = weights;
  // The points of a sweep often repeat the same arguments, so cache recent results per thread: four
  // calls per run, for 16 runs.
  struct CacheEntry {
    std::vector<double> cache_key{};
    RandomHashImbalance chance{};
  };
  static thread_local std::array<CacheEntry, 64> cache{};
  static thread_local std::size_t next = 0;
  std::vector<double> cache_key{static_cast<double>(seed >> 32),
                                static_cast<double>(seed & UINT32_MAX),
                                static_cast<double>(rules.copies),
                                rules.first_alone,
                                static_cast<double>(weights.size()),
                                static_cast<double>(rules.places.size()),
                                static_cast<double>(popularity.groups.size())};
  cache_key.insert(cache_key.end(), weights.begin(), weights.end());
  cache_key.insert(cache_key.end(), capacities.begin(), capacities.end());
  cache_key.insert(cache_key.end(), rules.places.begin(), rules.places.end());
  for (const PopularityGroup& g : popularity.groups) {
    cache_key.insert(cache_key.end(), {g.share_each, g.keys});
  }
  for (const ReplicaSet& set : rules.sets) {
    for (const NodeId node : set) cache_key.push_back(static_cast<double>(node.value));
  }
  for (const CacheEntry& a : cache) {
    if (a.cache_key == cache_key) return a.chance;
  }
  const RandomHashImbalance chance =
      simulate_random_hashes(popularity, weights, rules, seed, capacities);
  cache[next] = {std::move(cache_key), chance};
  next = (next + 1) % cache.size();
  return chance;
}

}  // namespace shardsim
