#include "models/shard_lists/shard_list_builder.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <string_view>

#include "sim/cluster/types.h"
#include "sim/config/text.h"
#include "sim/config/unicode.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"

namespace shardsim {

namespace {

constexpr std::array<std::string_view, 3> kLocationLevelNames{"region", "zone", "rack"};

/// Zero-pads the numbers in a name, so that node 10 sorts after node 9.
std::string natural_sort_key(const std::string& name) {
  std::string key;
  for (std::size_t i = 0; i < name.size();) {
    std::size_t end = i;
    while (end < name.size() && is_digit(name[end])) ++end;
    if (end > i && end - i < 20) key.append(20 - (end - i), '0');
    if (end == i) ++end;
    key += name.substr(i, end - i);
    i = end;
  }
  return key;
}

/// Chooses the primaries of the shards with the indices `movable`. Starting from the listed order,
/// a shard hands its leadership to its least loaded replica while that lowers the larger of the two
/// nodes' loads. So a balanced order stays, and the maximum load never rises.
void spread_leaders_by_load(ShardList& list, std::vector<std::size_t> movable) {
  constexpr int kMaxPasses = 100;  // bounds the time; a few passes usually suffice
  std::vector<double> led_load(list.nodes.size());
  for (const ShardList::Shard& shard : list.shards) led_load[shard.nodes.front()] += shard.load;
  std::ranges::stable_sort(movable, std::greater<>{},
                           [&](std::size_t i) { return list.shards[i].load; });
  bool changed = true;
  for (int pass = 0; changed && pass < kMaxPasses; ++pass) {
    changed = false;
    for (const std::size_t i : movable) {
      ShardList::Shard& shard = list.shards[i];
      const auto best =
          std::ranges::min_element(shard.nodes, {}, [&](std::uint32_t n) { return led_load[n]; });
      const std::uint32_t leader = shard.nodes.front();
      // The factor keeps rounding errors from breaking ties.
      if ((led_load[*best] + shard.load) * (1 + 1e-9) >= led_load[leader]) continue;
      led_load[leader] -= shard.load;
      led_load[*best] += shard.load;
      std::rotate(shard.nodes.begin(), best, best + 1);
      changed = true;
    }
  }
}

}  // namespace

void ShardListBuilder::Shard::add_replica(const std::string& node, bool is_primary) {
  auto at = std::ranges::find(nodes, node);
  if (at == nodes.end()) at = nodes.insert(at, node);
  if (!is_primary) return;
  std::rotate(nodes.begin(), at, at + 1);
  has_leader = true;
}

ShardListBuilder::Shard& ShardListBuilder::find_or_add_shard(const std::string& name) {
  const auto [at, is_new] = shard_indices_.try_emplace(name, shards_.size());
  if (is_new) shards_.push_back({.name = name});
  return shards_[at->second];
}

void ShardListBuilder::add_empty_node(const ShardList::EmptyNode& node) {
  empty_nodes_.emplace(natural_sort_key(node.name), node);
}

void ShardListBuilder::set_node_location(const std::string& node, const NodeLocation& location,
                                         std::uint64_t line) {
  for (std::size_t level = 0; level < location.size(); ++level) {
    if (location[level].empty()) continue;
    std::string& known = locations_[node][level];
    if (!known.empty() && known != location[level]) {
      throw UsageError(fmt::format(
          "{0}:{1}: node {2} is in {3} \"{4}\" here, but in \"{5}\" before; give each node one {3}",
          file_name_, line, node, kLocationLevelNames[level], location[level], known));
    }
    known = location[level];
  }
}

std::vector<NodeLocation> ShardListBuilder::locations_of(
    const std::vector<std::string>& nodes) const {
  std::vector<NodeLocation> locations;
  for (const std::string& node : nodes) {
    const auto found = locations_.find(node);
    locations.push_back(found == locations_.end() ? NodeLocation{} : found->second);
    for (std::size_t level = 0; level < kLocationLevelNames.size(); ++level) {
      const bool is_missing = locations.back()[level].empty();
      if (is_missing == locations.front()[level].empty()) continue;
      throw UsageError(fmt::format("{}: node {} has no {}, but node {} has; list it for all nodes",
                                   file_name_, is_missing ? node : nodes.front(),
                                   kLocationLevelNames[level], is_missing ? nodes.front() : node));
    }
  }
  return locations;
}

ShardList ShardListBuilder::build(ListedBy product) {
  std::erase_if(shards_, [](const Shard& shard) {  // a spreadsheet's "total" row
    return shard.nodes.empty() && split_into_words(shard.name) == std::vector<std::string>{"total"};
  });
  if (shards_.empty()) throw UsageError(fmt::format("{}: the file lists no shards", file_name_));
  ShardList list{.product = product};
  std::map<std::string, std::uint32_t> numbers;
  for (const Shard& shard : shards_) {
    for (const std::string& node : shard.nodes) numbers.emplace(node, 0);
    for (const std::string& node : shard.non_voters) numbers.emplace(node, 0);
  }
  std::multimap<std::string, std::string> names_by_sort_key;
  for (const auto& [node, number] : numbers)
    names_by_sort_key.emplace(natural_sort_key(node), node);
  for (const auto& [key, node] : names_by_sort_key) {
    numbers[node] = static_cast<std::uint32_t>(list.nodes.size());
    list.nodes.push_back(node);
  }
  for (const auto& [key, node] : empty_nodes_) {
    if (!numbers.contains(node.name)) list.empty_nodes.push_back(node);
  }
  double size = 0;
  double load = 0;
  std::map<std::size_t, std::size_t> replica_count_frequency;
  std::vector<std::size_t> without_leader;
  for (const Shard& listed : shards_) {
    if (listed.nodes.empty()) {
      throw UsageError(fmt::format("{}: shard {} is on no node; remove shards without a replica",
                                   file_name_, listed.name));
    }
    size += listed.size;
    load += listed.load;
    ++replica_count_frequency[listed.nodes.size()];
    if (!listed.has_leader && listed.nodes.size() > 1) without_leader.push_back(list.shards.size());
    ShardList::Shard& shard = list.shards.emplace_back();
    shard = {.name = listed.name, .size = listed.size, .load = listed.load, .slots = listed.slots};
    for (const std::string& node : listed.nodes) shard.nodes.push_back(numbers.at(node));
  }
  const auto usual = std::ranges::max_element(replica_count_frequency, {},
                                              [](const auto& counted) { return counted.second; });
  if (usual->first > kMaxReplicas) {
    throw UsageError(fmt::format(
        "{0}: most shards have {1} replicas, and the limit is {2}; list at most {2} nodes for each",
        file_name_, usual->first, kMaxReplicas));
  }
  list.copies = static_cast<std::uint32_t>(usual->first);
  list.has_loads = load > 0;
  // An empty shard still needs a hash range, so give it a negligible size.
  const double min_size = size > 0 ? size / static_cast<double>(shards_.size()) * 1e-9 : 1;
  for (ShardList::Shard& shard : list.shards) {
    shard.size = std::max(shard.size, min_size);
    if (!list.has_loads) shard.load = shard.size;
  }
  list.has_assumed_leaders = !without_leader.empty();
  spread_leaders_by_load(list, std::move(without_leader));
  std::vector<NodeLocation> locations = locations_of(list.nodes);
  // Events name nodes and failure domains, and a config is valid Unicode.
  for (std::string& node : list.nodes) node = escape_invalid_utf8(node);
  for (NodeLocation& location : locations) {
    for (std::string& domain : location) domain = escape_invalid_utf8(domain);
  }
  list.topology = ListedTopology{locations, file_name_};
  return list;
}

}  // namespace shardsim
