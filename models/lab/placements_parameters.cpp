#include "models/lab/placements_parameters.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/engine/random.h"

namespace shardsim::study {

namespace {

constexpr std::uint32_t kMaxLabNodes = 100'000;
constexpr std::uint32_t kMaxLabSalts = 10'000;
constexpr std::uint32_t kMaxLabDomains = 10'000;
constexpr Range<double> kWeights{0, 1e9, true};

void validate_removals(const PlacementsParameters& p, Fields& f) {
  if (p.leaving() >= p.nodes) {
    f.objection(p.remove_nodes.empty() ? "remove" : "remove_nodes",
                fmt::format("{} can't leave where there are {} (./nodes) and one has to stay; at "
                            "most {}",
                            p.leaving(), p.nodes, p.nodes - 1));
  }
  for (const std::uint32_t node : p.remove_nodes) {
    if (node >= p.nodes) {
      f.objection("remove_nodes", fmt::format("there is no node {}; they are 0 to {} (./nodes)",
                                              node, p.nodes - 1));
    }
    if (std::ranges::count(p.remove_nodes, node) > 1) {
      f.objection("remove_nodes", fmt::format("node {} can leave once", node));
    }
  }
}

void validate_placements_parameters(const PlacementsParameters& p, Fields& f) {
  if (p.replicas > p.nodes) {
    f.objection("replicas", fmt::format("{} copies on distinct nodes need as many nodes (./nodes); "
                                        "at most {}",
                                        p.replicas, p.nodes));
  }
  validate_removals(p, f);
  std::uint64_t weighted = 0;
  for (const WeightGroup& g : p.weights) weighted += g.count;
  if (weighted > p.nodes) {
    f.objection("weights",
                fmt::format("they are of {} nodes, but there are {} (./nodes)", weighted, p.nodes));
  }
  for (const NewWeight& n : p.reweight) {
    if (n.node >= p.nodes) {
      f.objection("reweight", fmt::format("there is no node {}; they are 0 to {} (./nodes)", n.node,
                                          p.nodes - 1));
    }
    if (std::ranges::count(p.reweight, n.node, &NewWeight::node) > 1) {
      f.objection("reweight", fmt::format("node {} has one new weight", n.node));
    }
  }
}

// Nodes are distributed as in a cluster (sim/cluster/topology.h): round-robin over zones, and over
// racks within a zone.
Member member_of(const PlacementsParameters& p, std::uint32_t node) {
  const std::uint32_t zone = node % p.zones;
  const std::uint32_t rack = node / p.zones % p.racks;
  return {.node = NodeId{node},
          .weight = 1,
          .rack = RackId{zone * p.racks + rack},
          .zone = ZoneId{zone}};
}

/// The nodes that leave, in the order in which they leave.
std::vector<std::uint32_t> removed_nodes(const PlacementsParameters& p, std::uint64_t seed) {
  if (!p.remove_nodes.empty()) return p.remove_nodes;
  std::vector<std::uint32_t> nodes(p.nodes);
  for (std::uint32_t i = 0; i < p.nodes; ++i) nodes[i] = i;
  if (p.remove_order == RemoveOrder::last) std::ranges::reverse(nodes);
  if (p.remove_order == RemoveOrder::random) {
    const RandomStream stream{seed, Purpose::failure};
    for (std::uint32_t i = 0; i < p.remove; ++i) {
      std::swap(nodes[i], nodes[i + below(stream.bits({.request = i}).a, p.nodes - i)]);
    }
  }
  nodes.resize(p.remove);
  return nodes;
}

}  // namespace

void WeightGroup::describe(Fields& f) {
  f.field("count", count, "How many nodes.", {1, kMaxLabNodes});
  f.field("weight", weight, "Their share, relative to that of nodes of weight 1.", kWeights);
}

void NewWeight::describe(Fields& f) {
  f.field("node", node, "The node, by number.", {0, kMaxLabNodes - 1});
  f.field("weight", weight, "Its weight afterwards.", kWeights);
}

void PlacementsParameters::describe(Fields& f) {
  static constexpr std::array<Option, 3> kOrders{{{"last", "those that joined last"},
                                                  {"first", "those that joined first"},
                                                  {"random", "any, drawn by the seed"}}};
  static constexpr std::array<Option, 3> kSpreads{
      {{"node", "any distinct nodes"},
       {"rack", "distinct racks, as far as there are enough"},
       {"zone", "distinct zones, as far as there are enough"}}};
  f.field("keys", keys, "How many keys are generated.", {1, 10'000'000'000});
  f.field(
      "key_file", key_file,
      "A file of keys instead, one a line or in a table, plain or compressed; \"-\" is standard "
      "input. A key that stands there several times is asked for as often, or as the number beside "
      "it says.");
  f.field("key_column", key_column,
          "Of a table, the column with the keys, if its name is not key.");
  f.field("zipf", zipf, "Exponent of the generated keys' popularity; 0 makes all alike.", {0, 10});
  f.field("nodes", nodes, "Nodes at the start.", {1, kMaxLabNodes});
  f.field("weights", weights, "Weights of the first nodes, group after group; all others have 1.");
  f.field("replicas", replicas, "Copies of each key, on distinct nodes.",
          {1, static_cast<std::uint32_t>(kMostReplicas)});
  f.choice("spread", spread, kSpreads, "What the copies of a key must not share.");
  f.field("zones", zones, "Zones, which the nodes fill in turn.", {1, kMaxLabDomains});
  f.field("racks", racks, "Racks in a zone, which its nodes fill in turn.", {1, kMaxLabDomains});
  f.field("add", add, "How many nodes join, of weight 1; what moves then.", {0, kMaxLabNodes});
  f.field("remove", remove, "How many nodes leave instead; what moves then.", {0, kMaxLabNodes});
  f.choice("remove_order", remove_order, kOrders, "Which nodes leave.");
  f.field("remove_nodes", remove_nodes, "The very nodes that leave, by number.",
          {0, kMaxLabNodes - 1});
  f.field("reweight", reweight, "Weights that change instead; what moves then.");
  f.field("salt", salt,
          "Salts of a hot key: it is written under one of so many names, and a read asks all. 1 is "
          "no salting.",
          {1, kMaxLabSalts});
  f.field("salted_keys", salted_keys,
          "How many of the hottest keys are salted; by default those with a share of at least "
          "1 / (5 nodes).",
          {0, 1'000'000});
  validate_placements_parameters(*this, f);
  if (key_file.empty()) f.without_effect("key_column", "the keys come from no file (./key_file)");
  if (!key_file.empty()) {
    f.without_effect("keys", "the keys come from a file (./key_file)");
    f.without_effect("zipf", "the file (./key_file) tells how often each key is asked for");
  }
  if (!remove_nodes.empty()) {
    f.without_effect("remove", "the nodes that leave are named (./remove_nodes)");
    f.without_effect("remove_order", "the nodes that leave are named (./remove_nodes)");
  }
  if (spread == Spread::node) {
    f.without_effect("zones", "copies go to any distinct nodes (./spread)");
    f.without_effect("racks", "copies go to any distinct nodes (./spread)");
  }
  if (spread == Spread::zone) {
    f.without_effect("racks", "copies go to distinct zones, whatever the rack (./spread)");
  }
  if (replicas == 1) {
    f.without_effect("spread", "there is one copy of each key (./replicas)");
  } else if (zones == 1 && (spread == Spread::zone || racks == 1)) {
    f.without_effect("spread", "all nodes are in one zone (./zones, ./racks)");
  }
  if (salt == 1) f.without_effect("salted_keys", "nothing is salted (./salt)");
}

Membership members_at_start(const PlacementsParameters& p) {
  Membership m;
  for (std::uint32_t i = 0; i < p.nodes; ++i) m.members.push_back(member_of(p, i));
  std::size_t next = 0;
  for (const WeightGroup& g : p.weights) {
    for (std::uint32_t i = 0; i < g.count && next < m.members.size(); ++i) {
      m.members[next++].weight = g.weight;
    }
  }
  return m;
}

Membership grown(const PlacementsParameters& p) {
  Membership m = members_at_start(p);
  m.epoch = 1;
  for (std::uint32_t i = 0; i < p.add; ++i) m.members.push_back(member_of(p, p.nodes + i));
  return m;
}

Membership shrunk(const PlacementsParameters& p, std::uint64_t seed) {
  Membership m = members_at_start(p);
  m.epoch = 1;
  std::vector<bool> leaves(p.nodes);
  for (const std::uint32_t node : removed_nodes(p, seed)) leaves[node] = true;
  std::erase_if(m.members, [&](const Member& member) { return leaves[member.node.index()]; });
  return m;
}

Membership reweighted(const PlacementsParameters& p) {
  Membership m = members_at_start(p);
  m.epoch = 1;
  for (const NewWeight& n : p.reweight) m.members[n.node].weight = n.weight;
  return m;
}

}  // namespace shardsim::study
