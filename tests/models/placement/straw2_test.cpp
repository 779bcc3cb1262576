// Straw2 buckets: a flat hierarchy equals rendezvous hashing; with failure domains, shares follow
// weights and joins move extra data, as much as in Ceph's crushtool.
//
// Counts over independent keys are compared with their exact expectation, at 5.5 standard errors of
// the binomial distribution: an overall significance level below 1e-6.
#include <gtest/gtest.h>

#include <cmath>
#include <cstddef>
#include <map>
#include <set>

#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

constexpr std::size_t kKeys = 100'000;

void expect_share(double count, double p) {
  const double keys = static_cast<double>(kKeys);
  EXPECT_NEAR(count / keys, p, 5.5 * std::sqrt(p * (1 - p) / keys));
}

// Zones of 1, 2 and 5 nodes, with weights of 1 to 3.
PlacementInput uneven_zones(std::size_t replicas = 1) {
  auto input = cluster_of(0, replicas, Spread::zone);
  for (std::uint32_t i = 0; i < 8; ++i) {
    const std::uint32_t zone = i == 0 ? 0 : i <= 2 ? 1 : 2;
    input.membership.members.push_back({NodeId{i}, 1.0 + i % 3, RackId{i}, ZoneId{zone}});
  }
  return input;
}

double weight(const PlacementInput& input, ZoneId zone) {
  double sum = 0;
  for (const Member& m : input.membership.members) sum += m.zone == zone ? m.weight : 0;
  return sum;
}
double weight(const PlacementInput& input) {
  double sum = 0;
  for (const Member& m : input.membership.members) sum += m.weight;
  return sum;
}

TEST(Straw2, FlatHierarchyMatchesRendezvous) {
  auto input = cluster_of(20, 3);
  input.membership.members[3].weight = 2.5;
  const auto straw2 = strategy("straw2")->build(input);
  const auto rendezvous = strategy("rendezvous")->build(input);
  // Secondary replicas are left out, since straw2 finds them by its own retry sequence.
  for (const Key& key : random_keys(2000)) {
    EXPECT_EQ(straw2->locate(key).replicas[0], rendezvous->locate(key).replicas[0]);
  }
}

TEST(Straw2, PrimariesFollowWeightsInUnequalDomains) {
  const auto input = uneven_zones();
  const auto placement = strategy("straw2")->build(input);
  std::map<NodeId, double> count;
  for (const Key& key : random_keys(kKeys)) count[placement->locate(key).replicas[0]] += 1;
  for (const Member& m : input.membership.members) {
    expect_share(count[m.node], m.weight / weight(input));
  }
}

// A second replica lies in another domain b != a: by successive draws, with probability sum over a
// of W_a/W * W_b/(W - W_a).
TEST(Straw2, SecondReplicaSamplesDomainsWithoutReplacement) {
  const auto input = uneven_zones(2);
  const auto placement = strategy("straw2")->build(input);
  std::map<ZoneId, double> count;
  for (const Key& key : random_keys(kKeys)) {
    const NodeId second = placement->locate(key).replicas[1];
    count[input.membership.members[second.index()].zone] += 1;
  }
  const double all = weight(input);
  for (const std::uint32_t b : {0u, 1u, 2u}) {
    double p = 0;
    for (const std::uint32_t a : {0u, 1u, 2u}) {
      if (a == b) continue;
      const double first = weight(input, ZoneId{a});
      p += first / all * weight(input, ZoneId{b}) / (all - first);
    }
    expect_share(count[ZoneId{b}], p);
  }
}

// A node of weight w joins a domain of weight W_d, of W in total. A fraction (W_d+w)/(W+w) - W_d/W
// of the keys moves in from other domains, and W_d/W * w/(W_d+w) moves within the domain to the new
// node.
TEST(Straw2, JoinMovesPredictedKeyFractionsIntoAndWithinTheNewNodesZone) {
  const auto before_input = uneven_zones();
  const Member joiner{NodeId{8}, 2, RackId{8}, ZoneId{1}};
  const auto before = strategy("straw2")->build(before_input);
  const auto after = strategy("straw2")->build(with(before_input, joiner));
  double came = 0;
  double inside = 0;
  for (const Key& key : random_keys(kKeys)) {
    const NodeId from = before->locate(key).replicas[0];
    const NodeId to = after->locate(key).replicas[0];
    if (from == to) continue;
    const bool was_there = before_input.membership.members[from.index()].zone == joiner.zone;
    const ZoneId there =
        to == joiner.node ? joiner.zone : before_input.membership.members[to.index()].zone;
    ASSERT_EQ(there, joiner.zone);
    if (was_there) {
      ASSERT_EQ(to, joiner.node);
    }
    (was_there ? inside : came) += 1;
  }
  const double all = weight(before_input);
  const double domain = weight(before_input, joiner.zone);
  expect_share(came, (domain + joiner.weight) / (all + joiner.weight) - domain / all);
  expect_share(inside, domain / all * joiner.weight / (domain + joiner.weight));
}

// What Ceph 16.2.15's crushtool does with 1,000,000 inputs, three replicas and a zone for each:
//
//   crushtool --build --num_osds 12 zone straw2 3 root straw2 0 -o built
//   crushtool -i built --create-replicated-rule spread root zone -o before
//   crushtool -i before CHANGE -o after
//   crushtool -i MAP --test --rule 0 --num-rep 3 --min-x 0 --max-x 999999 --show-mappings
//
// Each row gives the OSD count and the OSDs per zone. `moved` is the fraction of replicas after the
// change whose OSD held no replica of that input before.
struct Crush {
  const char* change;  ///< a change of the map, without the option --loc root root
  std::uint32_t nodes;
  std::uint32_t in_zone;
  PlacementInput (*changed)(const PlacementInput&);
  double moved;
  double on_first;  ///< inputs with a replica on osd.0, after the change
};
constexpr auto kFirstZoneGrows = [](const PlacementInput& before) {
  const auto next = static_cast<std::uint32_t>(before.membership.members.size());
  return with(before, {NodeId{next}, 1, RackId{0}, ZoneId{0}});
};
const Crush kCrush[] = {
    {"--add-item 12 1 osd.12 --loc zone zone0", 12, 3, kFirstZoneGrows, 0.134230, 0.2055},
    {"--remove-item osd.5", 12, 3, [](const PlacementInput& before) { return without(before, 5); },
     0.153286, 0.2636},
    {"--reweight-item osd.0 3", 12, 3,
     [](const PlacementInput& before) {
       auto after = before;
       after.membership.members[0].weight = 3;
       return after;
     },
     0.188695, 0.5210},
    {"--add-item 9 1 osd.9 --loc zone zone0", 9, 3, kFirstZoneGrows, 0.155665, 0.2503},
    {"--add-item 10 1 osd.10 --loc zone zone10", 10, 1,
     [](const PlacementInput& before) {
       return with(before, {NodeId{10}, 1, RackId{0}, ZoneId{10}});
     },
     0.095933, 0.2731},
};

TEST(Straw2, MovementMatchesCrushtool) {
  for (const Crush& crush : kCrush) {
    auto input = cluster_of(0, 3, Spread::zone);
    for (std::uint32_t i = 0; i < crush.nodes; ++i) {
      input.membership.members.push_back({NodeId{i}, 1, RackId{0}, ZoneId{i / crush.in_zone}});
    }
    const auto before = strategy("straw2")->build(input);
    const auto after = strategy("straw2")->build(crush.changed(input));
    double moved = 0;
    double on_first = 0;
    for (const Key& key : random_keys(kKeys)) {
      const ReplicaSet was = before->locate(key).replicas;
      const ReplicaSet is = after->locate(key).replicas;
      for (const NodeId node : is) moved += was.contains(node) ? 0 : 1;
      on_first += is.contains(NodeId{0}) ? 1 : 0;
    }
    // Both are samples. A key's moved fraction is in [0, 1], so its variance is at most p(1-p).
    const auto expect_near = [&](double count, double p) {
      const double keys = static_cast<double>(kKeys);
      EXPECT_NEAR(count / keys, p, 5.5 * std::sqrt(p * (1 - p) * (1 / keys + 1e-6)))
          << crush.change << ", " << crush.nodes << " osds";
    };
    expect_near(moved / 3, crush.moved);
    expect_near(on_first, crush.on_first);
  }
}

TEST(Straw2, PlacesAllReplicasEvenWithTooFewZonesOrATinyZoneWeight) {
  // Three replicas in two zones; and a zone so light that 50 draws hardly ever choose it.
  auto few = cluster_of(12, 3, Spread::zone);
  for (Member& m : few.membership.members) m.zone = ZoneId{m.node.value % 2};
  auto light = cluster_of(12, 3, Spread::zone);
  for (Member& m : light.membership.members) m.weight = m.zone == ZoneId{0} ? 0.001 : 100;
  for (const PlacementInput* of : {&few, &light}) {
    const PlacementInput& input = *of;
    const auto placement = strategy("straw2")->build(input);
    for (const Key& key : random_keys(1000)) {
      std::set<ZoneId> zones;
      std::set<NodeId> nodes;
      for (const NodeId node : placement->locate(key).replicas) {
        nodes.insert(node);
        zones.insert(input.membership.members[node.index()].zone);
      }
      ASSERT_EQ(nodes.size(), 3u);
      ASSERT_EQ(zones.size(), of == &few ? 2u : 3u);
    }
  }
}

TEST(Straw2, RejectsWeightBelowCrushResolution) {
  auto input = cluster_of(2);
  input.membership.members[1].weight = 1e-5;
  EXPECT_EQ(strategy("straw2")->objection(input),
            "a node of weight 1e-05 (/cluster/node/weight, /cluster/classes) would get no data: "
            "\"straw2\" rounds weights down to multiples of 1/65536, as CRUSH does; scale all "
            "weights up, or choose \"rendezvous\" (/store/placement/strategy)");
  input.membership.members[1].weight = 2e-5;
  EXPECT_EQ(strategy("straw2")->objection(input), std::nullopt);
}

}  // namespace
}  // namespace shardsim
