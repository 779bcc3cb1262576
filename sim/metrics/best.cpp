#include "sim/metrics/best.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <vector>

namespace shardsim {

ReplicasPerDomain replicas_per_domain(std::span<const std::size_t> nodes, std::size_t replicas) {
  ReplicasPerDomain c{.more = replicas};
  for (;;) {
    const auto left = static_cast<std::size_t>(
        std::ranges::count_if(nodes, [&](std::size_t n) { return n > c.whole; }));
    if (c.more <= left || left == 0) return c;
    c.more -= left;
    ++c.whole;
  }
}

namespace {

/// The total load of the m hottest keys, for any whole m. The keys of a group are equally popular,
/// so the total grows linearly within each group.
class CumulativeKeyLoad {
 public:
  explicit CumulativeKeyLoad(const Popularity& popularity) {
    std::vector<PopularityGroup> groups = popularity.groups;
    std::ranges::stable_sort(groups, std::greater{}, &PopularityGroup::share_each);
    for (const PopularityGroup& g : groups) {
      const double n = std::round(g.keys);
      if (!(n > 0) || !(g.share_each > 0)) continue;
      first_.push_back(keys_);
      each_.push_back(g.share_each);
      before_.push_back(total_);
      keys_ += n;
      total_ += n * g.share_each;
    }
  }
  double keys() const { return keys_; }
  double total() const { return total_; }
  double load_of_hottest(double m) const {
    const auto next = std::ranges::upper_bound(first_, m);
    const auto g = static_cast<std::size_t>(next - first_.begin()) - 1;
    return before_[g] + (m - first_[g]) * each_[g];
  }
  /// The load of the j coldest among the m hottest keys.
  double load_of_coldest(double j, double m) const {
    return load_of_hottest(m) - load_of_hottest(m - j);
  }
  /// For each group with more than one key: the number of keys in it and in all hotter groups.
  std::vector<double> group_ends() const {
    std::vector<double> e;
    for (std::size_t g = 0; g < first_.size(); ++g) {
      const double end = g + 1 < first_.size() ? first_[g + 1] : keys_;
      if (end > first_[g] + 1) e.push_back(end);
    }
    return e;
  }

 private:
  std::vector<double> first_;
  std::vector<double> each_;
  std::vector<double> before_;
  double keys_{};
  double total_{};
};

/// Some racks or zones that are alike: their nodes have the same weights.
struct DomainClass {
  struct Nodes {
    double weight{};
    double count{};
  };
  std::vector<Nodes> nodes{};  ///< the nodes of one such rack or zone, by weight, heaviest first
  double count{};              ///< how many such racks or zones there are
  double min_replicas{};       ///< how many copies of a key each of them holds at least
  double max_replicas{};       ///< how many copies of a key each of them holds at most
};

// Rounds weights up until there are at most `max_distinct` different ones, which saves time.
// Heavier nodes can take more load and so only lower the bound, which stays a lower bound.
std::vector<double> weights_rounded_up(std::span<const double> weights, std::size_t max_distinct) {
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

// Treats each node as a rack of its own, for configs that spread copies over nodes alone.
std::vector<DomainClass> one_domain_per_node(std::span<const double> weights) {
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

std::vector<DomainClass> domain_classes_of(std::span<const double> weights,
                                           std::span<const std::uint32_t> domain_of,
                                           std::size_t replicas) {
  if (domain_of.empty()) return one_domain_per_node(weights);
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

/// The smallest level, from `from` up, at which fits(level) is true. The result may be too low by a
/// factor of 1e-12, so it stays a lower bound.
template <class Fits>
double min_feasible_level(double from, const Fits& fits) {
  if (fits(from)) return from;
  double low = from;
  double high = 2 * from;
  for (; !fits(high); high *= 2) low = high;
  for (int i = 0; i < 60 && high - low > 1e-13 * high; ++i) {
    const double half = (low + high) / 2;
    (fits(half) ? high : low) = half;
  }
  return low;
}

/// How a key's load is divided among its copies, in units of the mean load of a copy.
struct ReplicaLoadShares {
  double each{};   ///< the load that every copy has
  double first{};  ///< the load that the first copy has in addition
};

// Whether all copies fit if keys could be divided and each node of weight w took a load of level ×
// w. A node takes first copies until their load is as much as it can take. If it holds further
// copies as well, each takes the place of some first ones. So the best case has as many copies as
// possible on nodes with room for them as first copies.
bool fractional_placement_fits(const std::vector<DomainClass>& domains, double replicas,
                               double total, const ReplicaLoadShares& shares, double level) {
  constexpr double kRounding = 1e-12;
  double held = 0;
  double maybe_first = 0;
  double never_first = 0;
  for (const DomainClass& p : domains) {
    double room = 0;
    double room_as_first = 0;
    for (const DomainClass::Nodes& n : p.nodes) {
      const double max_load = level * n.weight / total;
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

/// The pigeonhole bound: some node must hold many copies of the m hottest keys, whatever the
/// placement. The bound is computed for many m, and the largest counts.
class PigeonholeBound {
 public:
  PigeonholeBound(const CumulativeKeyLoad& loads, const std::vector<DomainClass>& domains,
                  double replicas)
      : loads_(loads), domains_(domains), replicas_(replicas) {}

  /// The largest bound over many m; `from` if none is larger.
  double bound(double from) const {
    double max_bound = from;
    const auto try_keys = [&](double m) {
      if (m > loads_.keys()) return;
      max_bound = min_feasible_level(max_bound, [&](double level) { return fits(m, level); });
    };
    double nodes = 0;
    for (const DomainClass& p : domains_) {
      for (const DomainClass::Nodes& n : p.nodes) nodes += p.count * n.count;
    }
    for (double m = 1; m <= 64; ++m) try_keys(m);
    // With equal nodes, these are the smallest m for which some node holds more than j copies.
    for (double j = 1; j * nodes / replicas_ < loads_.keys();
         j = std::max(j + 1, std::floor(j * 1.05))) {
      try_keys(std::floor(j * nodes / replicas_) + 1);
    }
    for (const double end : loads_.group_ends()) try_keys(end);
    return max_bound;
  }

 private:
  // Whether the copies of the m hottest keys fit if a node of weight w takes a load of level × w.
  bool fits(double m, double level) const {
    double held = 0;
    for (const DomainClass& p : domains_) {
      double room = 0;
      for (const DomainClass::Nodes& n : p.nodes) {
        room += n.count * max_keys_on_node(m, level * n.weight);
        if (room >= p.max_replicas * m) break;
      }
      if (room < p.min_replicas * m) return false;
      held += p.count * std::min(room, p.max_replicas * m);
    }
    return held >= replicas_ * m;
  }
  // How many of the m hottest keys a node can hold at most if it can take the load `bearable`. It
  // holds the most keys if they are the least popular ones.
  double max_keys_on_node(double m, double max_load) const {
    double low = 0;
    double high = m;
    while (low < high) {
      const double j = std::floor((low + high + 1) / 2);
      if (loads_.load_of_coldest(j, m) <= max_load) {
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
  if (loads.keys() == 0 || replica_count == 0) return 1;

  const std::vector<double> rounded = weights_rounded_up(weights, 64);
  const std::vector<DomainClass> domains = domain_classes_of(rounded, domain_of, replica_count);
  const auto replicas = static_cast<double>(replica_count);
  const ReplicaLoadShares shares{.each = 1 - rules.first_alone,
                                 .first = replicas * rules.first_alone};
  const double mean = replicas * loads.total() / weight;
  double level = min_feasible_level(mean, [&](double l) {
    return fractional_placement_fits(domains, replicas, loads.total(), shares, l);
  });
  if (shares.each > 0) {
    const PigeonholeBound all(loads, domains, replicas);
    level = std::max(level, shares.each * all.bound(level / shares.each));
  }
  if (shares.first > 0) {
    const std::vector<DomainClass> any = one_domain_per_node(rounded);
    const double of_first = shares.each + shares.first;
    level = std::max(level, of_first * PigeonholeBound(loads, any, 1).bound(level / of_first));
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
