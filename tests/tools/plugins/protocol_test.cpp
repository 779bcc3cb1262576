// Goal: requests hold all that a strategy needs, and every illegal reply is rejected with its
// cause. Method: plug-ins in this process. One rebuilds the input of `greedy` from the JSON alone
// and must reproduce its run; the others return fixed replies. Nothing is random.
#include <gtest/gtest.h>

#include <ctime>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "models/rebalancing/plugin_planner.h"
#include "sim/plugins/plugin_placement.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"
#include "tests/support/sanitized.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;
using ReplyFunction = std::function<std::string(std::string_view request)>;

Plugin plugin_in_process(const ReplyFunction& function) {
  struct Connection final : PluginConnection {
    explicit Connection(ReplyFunction f) : reply(std::move(f)) {}
    std::string exchange(std::string_view request) override { return reply(request); }
    ReplyFunction reply;
  };
  return {"mine", [function] { return std::make_unique<Connection>(function); }};
}

Plugin plugin_replying(const std::string& reply) {
  return plugin_in_process([reply](std::string_view) { return reply; });
}

std::string plan_greedily_from_json(std::string_view line) {
  const Json request = Json::parse(line);
  std::vector<PlannedNode> nodes;
  for (const Json& n : request.at("nodes")) {
    nodes.push_back(
        {{NodeId{n.at("id").get<std::uint32_t>()}, n.at("weight").get<double>(),
          RackId{n.at("rack").get<std::uint32_t>()}, ZoneId{n.at("zone").get<std::uint32_t>()}},
         n.at("capacity").get<double>(),
         n.at("up").get<bool>()});
  }
  std::vector<PlannedPartition> partitions;
  for (const Json& p : request.at("partitions")) {
    partitions.push_back(
        {.id = PartitionId{p.at("id").get<std::uint32_t>()}, .load = p.at("load").get<double>()});
    for (const Json& node : p.at("replicas"))
      partitions.back().replicas.push_back(NodeId{node.get<std::uint32_t>()});
  }
  const Json& limit = request.at("max_moves");
  Json moves = Json::array();
  for (const PlannedMove& m :
       planner::greedy.plan({.partitions = partitions,
                             .nodes = nodes,
                             .spread = request.at("spread") == "zone" ? Spread::zone : Spread::node,
                             .most_moves = limit.is_null() ? 0 : limit.get<std::size_t>()})) {
    moves.push_back({{"partition", m.partition.value}, {"from", m.from.value}, {"to", m.to.value}});
  }
  return Json{{"moves", moves}}.dump();
}

/// Six nodes in three zones, with a join, a crash, splits and one slow node.
Json metrics_with_planner(const Plugin& plugin, const std::string& planner) {
  Registries registries = built_in();
  registries.planner_plugins.push_back(&plugin);
  const ConfigFile config = config_from_text(
      R"({ "duration": "3s",
      "cluster": { "nodes": 6, "failure_detection": "100ms", "classes": [{ "count": 1, "speed": 0.5 }] },
      "store": { "placement": { "strategy": "range", "partitions": 40 },
                 "replication": { "replicas": 2, "read_quorum": 1, "write_quorum": 1, "spread": "zone" },
                 "rebalance": { "by": "load", "interval": "200ms", "moves_at_once": 4, "replace_after": "500ms",
                                "split": { "above_rate": "300/s" } } },
      "events": [{ "at": "1s", "add_nodes": 2 }, { "at": "1500ms", "crash": [2] }],
      "workload": { "arrivals": { "rate": 3000 }, "keys": { "count": 2000, "locality": "adjacent" } } })",
      "test", {.set = {"store.rebalance.planner=" + planner}, .seed = {}}, registries);
  return Json::parse(run_scenario(*config.first, {}).metrics);
}

TEST(PlannerProtocol, GreedyPlannerAsPluginGivesSameMovesAndMetricsAsBuiltInOne) {
  const Plugin copy = plugin_in_process(plan_greedily_from_json);
  Json expected = metrics_with_planner(copy, "greedy").flatten();
  Json actual = metrics_with_planner(copy, "mine").flatten();
  EXPECT_GT(expected.at("/rebalance/moves"), 20);
  ASSERT_EQ(actual.size(), expected.size());
  for (const auto& [pointer, value] : expected.items()) {
    // Only `greedy` explains why it rejected other targets.
    if (pointer.ends_with("/refused")) continue;
    EXPECT_EQ(actual.at(pointer), pointer.ends_with("/planner") ? Json("mine") : value) << pointer;
  }
}

TEST(PlannerProtocol, MovesThatUndoEachOtherLeaveTheDataInPlace) {
  const Plugin undo = plugin_in_process([](std::string_view line) {
    Json moves = Json::parse(plan_greedily_from_json(line)).at("moves");
    if (moves.empty()) return std::string{R"({"moves":[]})"};
    const Json& first = moves[0];
    const Json back{
        {"partition", first["partition"]}, {"from", first["to"]}, {"to", first["from"]}};
    // With two replicas in two of three zones, the way back never crowds a zone.
    return Json{{"moves", {first, back}}}.dump();
  });
  EXPECT_EQ(metrics_with_planner(undo, "mine").at("/rebalance/moves"_json_pointer),
            metrics_with_planner(plugin_replying(R"({"moves":[]})"), "mine")
                .at("/rebalance/moves"_json_pointer));
}

/// Nodes 0 to 4 are in the zones 0, 1, 1, 2, 2, and node 4 is down. Each partition is on 0 and 1.
struct SmallCluster {
  explicit SmallCluster(std::uint32_t partition_count = 2) {
    for (std::uint32_t n = 0; n < 5; ++n)
      nodes.push_back({{NodeId{n}, 1, RackId{n}, ZoneId{(n + 1) / 2}}, 1, n != 4});
    for (std::uint32_t p = 0; p < partition_count; ++p) {
      partitions.push_back({.id = PartitionId{p + 7}, .load = 1.0 / (p + 3)});
      partitions.back().replicas.push_back(NodeId{0});
      partitions.back().replicas.push_back(NodeId{1});
    }
  }
  PlannerInput input() const {
    return {.partitions = partitions,
            .nodes = nodes,
            .spread = Spread::zone,
            .most_moves = 2,
            .now = kStart + std::chrono::seconds{6}};
  }
  std::vector<PlannedNode> nodes;
  std::vector<PlannedPartition> partitions;
};

template <class Call>
std::string plugin_error_of(const Call& call) {
  try {
    call();
  } catch (const PluginError& e) {
    return e.what();
  }
  return "no error";
}

TEST(PlannerProtocol, InvalidPluginReplyGivesErrorWithPlanningRoundAndCause) {
  const std::string legal = R"({"partition":7,"from":0,"to":3})";
  const auto moves = [](const std::string& list) { return R"({"moves":[)" + list + "]}"; };
  const std::vector<std::pair<std::string, std::string>> cases{
      {moves(R"({"partition":1,"from":0,"to":3})"), "move 1: there is no partition 1"},
      {moves(R"({"partition":7,"from":2,"to":3})"), "move 1: node 2 has no replica of partition 7"},
      {moves(R"({"partition":7,"from":0,"to":1})"),
       "move 1: node 1 already has a replica of partition 7"},
      {moves(R"({"partition":7,"from":0,"to":0})"),
       "move 1: node 0 already has a replica of partition 7"},
      {moves(R"({"partition":7,"from":0,"to":9})"), "move 1: node 9 is not a member"},
      {moves(R"({"partition":7,"from":0,"to":4})"), "move 1: node 4 is down"},
      {moves(R"({"partition":7,"from":0,"to":2})"),
       "move 1: the zone of node 2 has more other replicas of partition 7 than that of node 0"},
      {moves(legal + "," + legal), "move 2: node 0 has no replica of partition 7"},
      {moves(legal + "," + legal + "," + legal),
       "3 moves exceed max_moves, 2 (/store/rebalance/moves_at_once)"},
      {moves(R"({"partition":7,"from":0,"to":-1})"),
       "move 1: needs \"to\", a non-negative integer"},
      {moves(R"({"partition":7.5,"from":0,"to":3})"),
       "move 1: needs \"partition\", a non-negative integer"},
      {moves("3"), "move 1: needs \"partition\", a non-negative integer"},
      {"[]", "the reply must be an object with the list \"moves\": []"},
      {"debug", "the reply is not JSON (print other output to stderr): debug"},
      {"", "the reply is not JSON (print other output to stderr): an empty line"},
      {R"({"error":"KeyError: 3"})", "KeyError: 3"}};
  const SmallCluster cluster;
  for (const auto& [reply, cause] : cases) {
    const Plugin plugin = plugin_replying(reply);
    PluginPlanner planner{plugin, "load", 1};
    EXPECT_EQ(plugin_error_of([&] { planner.request_moves_from_plugin(cluster.input()); }),
              "planner \"mine\", round 1 at 6s: " + cause);
  }
}

TEST(PlannerProtocol, RoundWithAThousandPartitionsTakesUnder20Milliseconds) {
  constexpr int kRounds = 10;
  const SmallCluster cluster{1000};
  const Plugin plugin =
      plugin_replying(R"({"moves":[{"partition":7,"from":0,"to":3,"reason":"hot"}]})");
  PluginPlanner planner{plugin, "load", 1};
  const std::clock_t start = std::clock();
  for (int i = 0; i < kRounds; ++i)
    EXPECT_EQ(planner.request_moves_from_plugin(cluster.input()).at(0).reason, "hot");
  if (!kSanitized) {
    EXPECT_LT(static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC / kRounds, 0.02);
  }
}

PlacementInput three_nodes_with_two_replicas() {
  PlacementInput input;
  for (const std::uint32_t node : {0U, 1U, 5U})
    input.membership.members.push_back({.node = NodeId{node}});
  input.replicas = 2;
  return input;
}

TEST(PlacementProtocol, InvalidPluginReplyGivesErrorWithMembershipEpochAndCause) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"[[0,1]]", "\"replicas\" has 1 entries for 2 partitions"},
      {"[[0,1],[5]]", "partition 1: needs a list of 2 node IDs"},
      {"[[0,1],5]", "partition 1: needs a list of 2 node IDs"},
      {"[[0,1],[5,5]]", "partition 1: node 5 is listed twice"},
      {"[[0,2],[0,1]]", "partition 0: node 2 is not a member"},
      {R"([[0,"1"],[0,1]])", "partition 0: a node ID must be a non-negative integer"}};
  for (const auto& [lists, cause] : cases) {
    PluginPlacementStrategy strategy{plugin_replying(R"({"replicas":)" + lists + "}")};
    EXPECT_EQ(
        plugin_error_of([&] { strategy.request_replica_sets(three_nodes_with_two_replicas(), 2); }),
        "placement \"mine\", epoch 0 with 3 nodes: " + cause);
  }
}

TEST(PlacementProtocol, PluginReceivesPreviousReplicaMapAndItsHashRangesMatchKeyLookups) {
  Json last;
  Json lists = Json::array();
  for (int p = 0; p < 1024; ++p) lists.push_back({5, p % 2});
  PluginPlacementStrategy strategy{plugin_in_process([&](std::string_view line) {
    last = Json::parse(line);
    return Json{{"replicas", lists}}.dump();
  })};
  const auto factory = strategy.registry_entry().make_factory();
  PlacementInput input = three_nodes_with_two_replicas();
  const auto first = factory->build(input);
  EXPECT_TRUE(last.at("previous").is_null());
  input.previous = first.get();
  factory->build(input);
  EXPECT_EQ(last.at("previous"), lists);
  EXPECT_EQ(last.at("/nodes/2/id"_json_pointer), 5);
  for (const Placement::Piece& piece : first->pieces()) {
    Key key;
    key.hash = piece.last;
    EXPECT_EQ(first->locate(key).partition, piece.located.partition);
    ++key.hash;
    EXPECT_EQ(first->locate(key).partition.value, (piece.located.partition.value + 1) % 1024);
  }
}

}  // namespace
}  // namespace shardsim
