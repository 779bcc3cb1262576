#include "sim/cluster/listed_topology.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "sim/cluster/failure_domains.h"

namespace shardsim {

namespace {

constexpr std::array<std::string_view, 3> kDomainLevelNames{"region", "zone", "rack"};
constexpr std::array kDomainCountSettings{&TopologyConfig::regions, &TopologyConfig::zones,
                                          &TopologyConfig::racks};

/// Formats the numbers of a region, zone and rack, or a prefix of them, as "region0/zone1".
std::string format_failure_domain_path(std::span<const std::uint32_t> region_zone_rack) {
  std::string path;
  for (std::size_t level = 0; level < region_zone_rack.size(); ++level) {
    path += fmt::format("{}{}{}", level == 0 ? "" : "/", kDomainLevelNames[level],
                        region_zone_rack[level]);
  }
  return path;
}

/// Calls `visit(setting, name)` for each name in `events` that may denote a failure domain.
template <class Events, class Visit>
void for_each_domain_name_in_events(Events& events, const Visit& visit) {
  for (std::size_t i = 0; i < events.size(); ++i) {
    auto& event = events[i];
    for (const auto& [key, names] :
         {std::pair{"outage", &event.outage}, std::pair{"partition/from", &event.partition.from},
          std::pair{"partition/to", &event.partition.to}}) {
      for (auto& name : *names) visit(fmt::format("events/{}/{}", i, key), name);
    }
  }
}

}  // namespace

ListedTopology::ListedTopology(std::span<const NodeLocation> locations,
                               const std::string& file_name) {
  constexpr DomainNumbers kMaxCounts{TopologyConfig::kMaxRegions, TopologyConfig::kMaxZones,
                                     TopologyConfig::kMaxRacks};
  // By the path of a domain: the numbers of its children, by name.
  std::map<std::string, std::map<std::string, std::uint32_t>> children;
  for (NodeLocation location : locations) {
    for (std::size_t level = 0; level < location.size(); ++level) {
      if (!location[level].empty()) levels_ = std::max(levels_, level + 1);
    }
    if (location[1].empty()) std::swap(location[1], location[2]);
    DomainNumbers& numbers = nodes_.emplace_back();
    std::string qualified_name;
    for (std::size_t level = 0; level < location.size(); ++level) {
      const std::string& name = location[level];
      if (name.empty()) continue;
      auto& siblings = children[format_failure_domain_path(std::span{numbers}.first(level))];
      const auto [at, is_new] =
          siblings.try_emplace(name, static_cast<std::uint32_t>(siblings.size()));
      numbers[level] = at->second;
      qualified_name += (qualified_name.empty() ? "" : "/") + name;
      if (!is_new) continue;
      if (at->second == kMaxCounts[level]) {
        throw UsageError(
            fmt::format("{}: \"{}\" exceeds the limit of {} {}s{}", file_name, qualified_name,
                        kMaxCounts[level], kDomainLevelNames[level],
                        level == 1 ? "; racks count as zones without a zone column" : ""));
      }
      counts_[level] = std::max(counts_[level], at->second + 1);
      domains_.push_back(
          {name, qualified_name, format_failure_domain_path(std::span{numbers}.first(level + 1))});
    }
  }
}

TopologyConfig ListedTopology::topology_with_listed_domains(TopologyConfig configured) const {
  if (empty()) return configured;
  for (std::size_t level = 0; level < levels_; ++level) {
    configured.*kDomainCountSettings[level] = counts_[level];
  }
  configured.node_racks.clear();
  std::map<DomainNumbers, std::uint32_t> nodes_in_domain;
  for (DomainNumbers numbers : nodes_) {
    std::uint32_t turn = nodes_in_domain[numbers]++;
    for (std::size_t level = levels_; level < numbers.size(); ++level) {
      const std::uint32_t count = configured.*kDomainCountSettings[level];
      numbers[level] = turn % count;
      turn /= count;
    }
    configured.node_racks.push_back(format_failure_domain_path(numbers));
  }
  return configured;
}

void ListedTopology::override_topology(TopologyConfig& topology, Fields& root_fields) const {
  TopologyConfig listed = topology_with_listed_domains(topology);
  for (std::size_t level = 0; level < levels_; ++level) {
    if (topology.*kDomainCountSettings[level] == counts_[level]) continue;
    root_fields.without_effect(
        fmt::format("cluster/topology/{}s", kDomainLevelNames[level]),
        fmt::format("the shard list (/store/shards/file) sets it to {}", counts_[level]));
  }
  if (topology.node_racks != listed.node_racks) {
    root_fields.without_effect(
        "cluster/topology/node_racks",
        "the shard list (/store/shards/file) names the nodes' failure domains");
  }
  topology = std::move(listed);
}

void ListedTopology::resolve_domain_names(std::vector<EventConfig>& events,
                                          const TopologyConfig& topology,
                                          Fields& root_fields) const {
  if (empty()) return;
  for_each_domain_name_in_events(events, [&](const std::string& setting, std::string& name) {
    std::string error;
    if (is_node_number(name) || parse_failure_domain(name, topology, error)) return;
    auto found = std::ranges::find(domains_, name, &Domain::qualified_name);
    const auto namesakes = std::ranges::count(domains_, name, &Domain::name);
    if (found == domains_.end() && namesakes == 1) {
      found = std::ranges::find(domains_, name, &Domain::name);
    }
    if (found != domains_.end()) {
      name = found->path;
      return;
    }
    root_fields.objection(
        setting, fmt::format("the shard list (/store/shards/file) has {} \"{}\"; {}",
                             namesakes > 1 ? "several failure domains" : "no failure domain", name,
                             domain_mapping_text()));
  });
}

std::optional<Problem> ListedTopology::check_faults_use_listed_domains(
    const TopologyConfig& topology, const std::vector<EventConfig>& events,
    const std::vector<FaultConfig>& faults) const {
  if (empty() && !topology.node_racks.empty()) return {};
  std::optional<Problem> warning;
  const auto check_level = [&](const std::string& setting, FailureDomain::Level domain_level) {
    const auto level = static_cast<std::size_t>(domain_level);
    if (warning || level < levels_) return;
    bool is_arbitrary = false;
    for (std::size_t unlisted = levels_; unlisted <= level; ++unlisted) {
      is_arbitrary = is_arbitrary || topology.*kDomainCountSettings[unlisted] > 1;
    }
    if (!is_arbitrary) return;
    warning = Problem{
        .kind = Problem::Kind::warning,
        .setting = "/" + setting,
        .what = fmt::format("the shard list (/store/shards/file) names no {0}s, so its nodes are "
                            "assigned to {0}s round-robin, unlike in your cluster",
                            kDomainLevelNames[level]),
        .instead = fmt::format("add a {} column{}", kDomainLevelNames[level],
                               empty() ? ", or set /cluster/topology/node_racks" : "")};
  };
  for_each_domain_name_in_events(events, [&](const std::string& setting, const std::string& name) {
    std::string error;
    if (const auto domain = parse_failure_domain(name, topology, error)) {
      check_level(setting, domain->level);
    }
  });
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (faults[i].of == FaultScope::node) continue;
    check_level(fmt::format("faults/{}/of", i),
                faults[i].of == FaultScope::rack   ? FailureDomain::Level::rack
                : faults[i].of == FaultScope::zone ? FailureDomain::Level::zone
                                                   : FailureDomain::Level::region);
  }
  return warning;
}

std::string ListedTopology::domain_mapping_text() const {
  constexpr std::size_t kMaxShown = 8;
  std::string text;
  for (std::size_t i = 0; i < std::min(domains_.size(), kMaxShown); ++i) {
    text +=
        fmt::format("{}{} is {}", i == 0 ? "" : ", ", domains_[i].qualified_name, domains_[i].path);
  }
  if (domains_.size() > kMaxShown) text += fmt::format(" ({} more)", domains_.size() - kMaxShown);
  return text;
}

}  // namespace shardsim
