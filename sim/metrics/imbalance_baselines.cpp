#include "sim/metrics/imbalance_baselines.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <vector>

namespace shardsim {

ReplicasPerDomain replicas_per_domain(std::span<const std::size_t> nodes_per_domain,
                                      std::size_t replicas) {
  ReplicasPerDomain c{.more = replicas};
  for (;;) {
    const auto left = static_cast<std::size_t>(
        std::ranges::count_if(nodes_per_domain, [&](std::size_t n) { return n > c.whole; }));
    if (c.more <= left || left == 0) return c;
    c.more -= left;
    ++c.whole;
  }
}

namespace {

/// Prefix sums of key loads, hottest first. The keys of a group are equally popular, so the sum is
/// linear within each group.
class CumulativeKeyLoad {
 public:
  explicit CumulativeKeyLoad(const Popularity& popularity) {
    std::vector<PopularityGroup> groups = popularity.groups;
    std::ranges::stable_sort(groups, std::greater{}, &PopularityGroup::share_each);
    for (const PopularityGroup& g : groups) {
      const double n = std::round(g.keys);
      if (!(n > 0) || !(g.share_each > 0)) continue;
      keys_before_group_.push_back(keys_);
      load_per_key_.push_back(g.share_each);
      load_before_group_.push_back(total_);
      keys_ += n;
      total_ += n * g.share_each;
    }
  }
  double key_count() const { return keys_; }
  double total_load() const { return total_; }
  double load_of_hottest_keys(double hot_key_count) const {
    const auto next = std::ranges::upper_bound(keys_before_group_, hot_key_count);
    const auto g = static_cast<std::size_t>(next - keys_before_group_.begin()) - 1;
    return load_before_group_[g] + (hot_key_count - keys_before_group_[g]) * load_per_key_[g];
  }
  /// The total load of the `cold_key_count` least popular among the `hot_key_count` hottest keys.
  double load_of_coldest_hot_keys(double cold_key_count, double hot_key_count) const {
    return load_of_hottest_keys(hot_key_count) -
           load_of_hottest_keys(hot_key_count - cold_key_count);
  }
  /// The cumulative key count at the end of each group that has more than one key.
  std::vector<double> last_ranks_of_popularity_ties() const {
    std::vector<double> e;
    for (std::size_t g = 0; g < keys_before_group_.size(); ++g) {
      const double end = g + 1 < keys_before_group_.size() ? keys_before_group_[g + 1] : keys_;
      if (end > keys_before_group_[g] + 1) e.push_back(end);
    }
    return e;
  }

 private:
  std::vector<double> keys_before_group_;
  std::vector<double> load_per_key_;
  std::vector<double> load_before_group_;
  double keys_{};
  double total_{};
};

/// A class of equivalent failure domains (racks or zones), whose nodes have the same weights.
struct DomainClass {
  struct Nodes {
    double weight{};
    double count{};
  };
  std::vector<Nodes> nodes{};  ///< nodes of one domain, grouped by weight, heaviest first
  double count{};              ///< number of domains in the class
  double min_replicas{};       ///< per key and domain
  double max_replicas{};       ///< per key and domain
};

// Rounds weights up to at most `max_distinct` distinct values, for speed. Heavier nodes only lower
// the bound, so it remains valid.
std::vector<double> quantize_weights_upward(std::span<const double> weights,
                                            std::size_t max_distinct) {
  std::vector<double> rounded(weights.begin(), weights.end());
  std::vector<double> distinct = rounded;
  std::ranges::sort(distinct, std::greater{});
  distinct.erase(std::ranges::unique(distinct).begin(), distinct.end());
  const std::size_t per_class = (distinct.size() + max_distinct - 1) / max_distinct;
  if (per_class <= 1) return rounded;
  for (double& w : rounded) {
    const auto at = std::ranges::lower_bound(distinct, w, std::greater{}) - distinct.begin();
    w = distinct[static_cast<std::size_t>(at) / per_class * per_class];
  }
  return rounded;
}

// Treats each node as its own failure domain, for configs that only require distinct nodes.
std::vector<DomainClass> one_failure_domain_per_node(std::span<const double> weights) {
  std::vector<double> sorted(weights.begin(), weights.end());
  std::ranges::sort(sorted, std::greater{});
  std::vector<DomainClass> domains;
  for (const double w : sorted) {
    if (domains.empty() || domains.back().nodes[0].weight != w) {
      domains.push_back({.nodes = {{w, 1}}, .max_replicas = 1});
    }
    domains.back().count += 1;
  }
  return domains;
}

std::vector<DomainClass> group_equivalent_failure_domains(std::span<const double> weights,
                                                          std::span<const std::uint32_t> domain_of,
                                                          std::size_t replicas) {
  if (domain_of.empty()) return one_failure_domain_per_node(weights);
  std::map<std::uint32_t, std::vector<double>> by_domain;
  for (std::size_t i = 0; i < weights.size(); ++i) by_domain[domain_of[i]].push_back(weights[i]);
  std::vector<std::size_t> sizes;
  std::map<std::vector<double>, double> classes;
  for (auto& [domain, nodes] : by_domain) {
    std::ranges::sort(nodes, std::greater{});
    sizes.push_back(nodes.size());
    classes[nodes] += 1;
  }
  const ReplicasPerDomain held = replicas_per_domain(sizes, replicas);
  std::vector<DomainClass> domains;
  for (const auto& [nodes, count] : classes) {
    DomainClass& p = domains.emplace_back();
    p.count = count;
    p.min_replicas = static_cast<double>(std::min(nodes.size(), held.whole));
    p.max_replicas = static_cast<double>(std::min(nodes.size(), held.whole + 1));
    for (const double w : nodes) {
      if (p.nodes.empty() || p.nodes.back().weight != w) p.nodes.push_back({w, 0});
      p.nodes.back().count += 1;
    }
  }
  return domains;
}

/// Bisects for the smallest load per unit of weight, at least `search_start`, for which
/// `is_feasible` is true. Errs low, by a relative 1e-12 at most, so the result remains a lower
/// bound.
template <class Fits>
double min_feasible_load_per_weight(double search_start, const Fits& is_feasible) {
  if (is_feasible(search_start)) return search_start;
  double low = search_start;
  double high = 2 * search_start;
  for (; !is_feasible(high); high *= 2) low = high;
  for (int i = 0; i < 60 && high - low > 1e-13 * high; ++i) {
    const double half = (low + high) / 2;
    (is_feasible(half) ? high : low) = half;
  }
  return low;
}

/// The split of a key's load among its replicas, in units of the mean replica load.
struct ReplicaLoadShares {
  double each{};   ///< load of every replica
  double first{};  ///< extra load of the first replica
};

// Whether all replicas fit if keys are divisible and a node of weight w accepts a load of
// load_per_weight × w. A node takes first replicas up to its capacity, and each other replica that
// it holds displaces some of them. So the best case puts as many replicas as possible on nodes that
// have room for them as first replicas.
bool fractional_placement_fits(const std::vector<DomainClass>& domains, double replicas,
                               double total_load, const ReplicaLoadShares& shares,
                               double load_per_weight) {
  constexpr double kRounding = 1e-12;
  double held = 0;
  double maybe_first = 0;
  double never_first = 0;
  for (const DomainClass& p : domains) {
    double room = 0;
    double room_as_first = 0;
    for (const DomainClass::Nodes& n : p.nodes) {
      const double max_load = load_per_weight * n.weight / total_load;
      room += n.count * (max_load < shares.each ? max_load / shares.each : 1);
      room_as_first += n.count * std::min(1.0, max_load / (shares.each + shares.first));
    }
    if (room < p.min_replicas - kRounding) return false;
    held += p.count * std::min(room, p.max_replicas);
    maybe_first += p.count * std::min(room_as_first, p.max_replicas);
    never_first += p.count * std::max(0.0, p.min_replicas - room_as_first);
  }
  if (held < replicas - kRounding) return false;
  if (shares.first == 0) return true;
  const double firsts = std::min(replicas - never_first, maybe_first);
  return firsts - shares.each / shares.first * (replicas - firsts) >= 1 - kRounding;
}

/// The pigeonhole bound: under any placement, some node holds many replicas of the m hottest keys.
/// The result is the maximum over many m.
class PigeonholeBound {
 public:
  PigeonholeBound(const CumulativeKeyLoad& loads, const std::vector<DomainClass>& domains,
                  double replicas)
      : loads_(loads), domains_(domains), replicas_(replicas) {}

  /// The largest pigeonhole bound over many hot-key counts m; `known_bound` if none is larger.
  double pigeonhole_bound_on_node_load(double known_bound) const {
    double max_bound = known_bound;
    const auto try_keys = [&](double m) {
      if (m > loads_.key_count()) return;
      max_bound = min_feasible_load_per_weight(
          max_bound, [&](double level) { return can_place_hottest_keys(m, level); });
    };
    double nodes = 0;
    for (const DomainClass& p : domains_) {
      for (const DomainClass::Nodes& n : p.nodes) nodes += p.count * n.count;
    }
    for (double m = 1; m <= 64; ++m) try_keys(m);
    // With equal weights, these are the smallest m for which some node holds more than j replicas.
    for (double j = 1; j * nodes / replicas_ < loads_.key_count();
         j = std::max(j + 1, std::floor(j * 1.05))) {
      try_keys(std::floor(j * nodes / replicas_) + 1);
    }
    for (const double end : loads_.last_ranks_of_popularity_ties()) try_keys(end);
    return max_bound;
  }

 private:
  // Whether the replicas of the `hot_key_count` hottest keys fit if a node of weight w accepts a
  // load of load_per_weight × w.
  bool can_place_hottest_keys(double hot_key_count, double load_per_weight) const {
    double held = 0;
    for (const DomainClass& p : domains_) {
      double room = 0;
      for (const DomainClass::Nodes& n : p.nodes) {
        room += n.count * max_hot_keys_within_load(hot_key_count, load_per_weight * n.weight);
        if (room >= p.max_replicas * hot_key_count) break;
      }
      if (room < p.min_replicas * hot_key_count) return false;
      held += p.count * std::min(room, p.max_replicas * hot_key_count);
    }
    return held >= replicas_ * hot_key_count;
  }
  // The maximum number of the `hot_key_count` hottest keys that fit within `max_load`, reached by
  // taking the least popular ones.
  double max_hot_keys_within_load(double hot_key_count, double max_load) const {
    double low = 0;
    double high = hot_key_count;
    while (low < high) {
      const double j = std::floor((low + high + 1) / 2);
      if (loads_.load_of_coldest_hot_keys(j, hot_key_count) <= max_load) {
        low = j;
      } else {
        high = j - 1;
      }
    }
    return low;
  }
  const CumulativeKeyLoad& loads_;
  const std::vector<DomainClass>& domains_;
  double replicas_;
};

}  // namespace

double imbalance_lower_bound(const Popularity& popularity, std::span<const double> all_weights,
                             const ReplicaConstraints& rules) {
  std::vector<double> weights;
  std::vector<std::uint32_t> domain_of;
  double weight = 0;
  for (std::size_t i = 0; i < all_weights.size(); ++i) {
    if (!(all_weights[i] > 0)) continue;
    weights.push_back(all_weights[i]);
    weight += all_weights[i];
    if (!rules.places.empty()) domain_of.push_back(rules.places[i]);
  }
  const CumulativeKeyLoad loads(popularity);
  const std::size_t replica_count = std::min(rules.copies, weights.size());
  if (loads.key_count() == 0 || replica_count == 0) return 1;

  const std::vector<double> rounded = quantize_weights_upward(weights, 64);
  const std::vector<DomainClass> domains =
      group_equivalent_failure_domains(rounded, domain_of, replica_count);
  const auto replicas = static_cast<double>(replica_count);
  const ReplicaLoadShares shares{.each = 1 - rules.first_alone,
                                 .first = replicas * rules.first_alone};
  const double mean = replicas * loads.total_load() / weight;
  double level = min_feasible_load_per_weight(mean, [&](double l) {
    return fractional_placement_fits(domains, replicas, loads.total_load(), shares, l);
  });
  if (shares.each > 0) {
    const PigeonholeBound all(loads, domains, replicas);
    level = std::max(level, shares.each * all.pigeonhole_bound_on_node_load(level / shares.each));
  }
  if (shares.first > 0) {
    const std::vector<DomainClass> any = one_failure_domain_per_node(rounded);
    const double of_first = shares.each + shares.first;
    level = std::max(
        level,
        of_first * PigeonholeBound(loads, any, 1).pigeonhole_bound_on_node_load(level / of_first));
  }
  return level / mean;
}

Popularity uniform_key_popularity(double keys) {
  Popularity p;
  p.key_count = keys;
  if (keys > 0) p.groups.push_back({.share_each = 1 / keys, .keys = keys});
  return p;
}

}  // namespace shardsim
