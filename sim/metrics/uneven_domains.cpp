#include "sim/metrics/uneven_domains.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

namespace shardsim {

namespace {

struct DomainTotals {
  std::size_t nodes{};
  double busy_s{};
  double capacity_s{};

  void add(const DomainTotals& other) {
    nodes += other.nodes;
    busy_s += other.busy_s;
    capacity_s += other.capacity_s;
  }
  double utilization() const { return busy_s / capacity_s; }
};

struct UnevenDomains {
  std::size_t smallest{};
  std::size_t largest{};
  double load_factor{1};
  bool causes_imbalance{};
};

UnevenDomains uneven_domains_at(Spread level, const DomainLoads& loads) {
  constexpr double kMinFactor = 1.05;
  std::map<std::uint32_t, DomainTotals> domains;
  DomainTotals all;
  double max_utilization = 0;
  for (std::size_t n = 0; n < std::min(loads.nodes.size(), loads.busy_s.size()); ++n) {
    const DomainTotals node{1, loads.busy_s[n], loads.capacity_s[n]};
    if (!(node.capacity_s > 0)) continue;
    domains[spread_domain_of(loads.nodes[n], level)].add(node);
    all.add(node);
    max_utilization = std::max(max_utilization, node.utilization());
  }
  if (!(all.busy_s > 0)) return {};
  UnevenDomains found{.smallest = all.nodes};
  for (const auto& [number, domain] : domains) {
    found.smallest = std::min(found.smallest, domain.nodes);
    found.largest = std::max(found.largest, domain.nodes);
  }
  DomainTotals smallest;
  double busiest = 0;  // of the smallest domains, without the hottest key
  for (const auto& [number, domain] : domains) {
    if (domain.nodes != found.smallest) continue;
    smallest.add(domain);
    busiest = std::max(busiest,
                       (domain.busy_s - loads.hot_replica_share * all.busy_s) / domain.capacity_s);
  }
  // At most, every domain gets the same share of the replicated work. More is due to hot keys.
  const double with_equal_shares =
      static_cast<double>(all.nodes) / static_cast<double>(domains.size() * found.smallest);
  found.load_factor = std::min(std::max(smallest.utilization(), busiest) / all.utilization(),
                               1 + loads.replicated * (with_equal_shares - 1));
  found.causes_imbalance = found.load_factor >= kMinFactor &&
                           2 * (found.load_factor - 1) >= max_utilization / all.utilization() - 1;
  return found;
}

}  // namespace

void describe_uneven_domains(const DomainLoads& loads, MetricSink& sink) {
  std::set<ZoneId> zones;
  for (const Member& node : loads.nodes) zones.insert(node.zone);
  for (const auto& [level, name] :
       {std::pair{Spread::region, "uneven_regions"}, std::pair{Spread::zone, "uneven_zones"},
        std::pair{Spread::rack, "uneven_racks"}}) {
    // The replicas of a region are spread over its zones, and those of a zone over its racks.
    const bool applies =
        level == loads.spread ||
        (level < loads.spread && (level == Spread::zone || loads.replicas > zones.size()));
    const UnevenDomains found = applies ? uneven_domains_at(level, loads) : UnevenDomains{};
    sink.object_if(
        found.causes_imbalance, name,
        "Present only if these failure domains differ in size, and that adds 5% or more to the "
        "load of the smallest ones' nodes and makes up at least half of the imbalance.",
        [&] {
          sink.number("load_factor", found.load_factor,
                      "The CPU utilization of the smallest domains over the mean, as far as their "
                      "size explains it.",
                      kAtLeastOne);
          sink.integer("nodes", loads.nodes.size(), "Nodes in all domains.");
          sink.integer("smallest", found.smallest, "Nodes in the smallest domain.");
          sink.integer("largest", found.largest, "Nodes in the largest domain.");
        });
  }
}

}  // namespace shardsim
