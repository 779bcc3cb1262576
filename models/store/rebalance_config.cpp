#include "models/store/rebalance_config.h"

#include <fmt/format.h>

#include <array>
#include <vector>

#include "models/placement/partition_map.h"
#include "models/rebalancing/planners.h"

namespace shardsim {

const PlannerKind& RebalanceConfig::planner_kind() const { return *built_in_planners()[planner]; }

namespace {

constexpr std::array<Option, 3> kBalanceByOptions{
    {{"membership", "the number of partitions, when nodes join or leave"},
     {"storage", "the bytes stored; looked at every interval too"},
     {"load", "the requests served; looked at every interval too"}}};

std::span<const Option> planner_options() {
  static const std::vector<Option> options = [] {
    std::vector<Option> all;
    for (const PlannerKind* p : built_in_planners()) all.push_back({p->name, p->summary});
    return all;
  }();
  return options;
}

void describe_split(SplitConfig& c, Fields& f) {
  f.field("above_bytes", c.above_bytes, "A partition with more is cut in two; 0: never.");
  f.field("above_rate", c.above_rate,
          "One with more requests a second is cut where they have their middle; 0: never.",
          {Rate{0}, Rate{1e12}});
  f.field(
      "above_processor_time", c.above_processor_time,
      "One whose requests take more time of a server in each second is cut there too; 0: never. "
      "To split as CockroachDB does, set 500ms, and above_rate to 0.");
  if (c.above_bytes.count == 0 && c.above_rate.per_second == 0 &&
      c.above_processor_time == Duration{0}) {
    f.objection("above_rate",
                "with above_bytes and above_processor_time of 0 too nothing is ever split; set one "
                "of them");
  }
}

void describe_merge(MergeConfig& c, Fields& f) {
  f.field("below_bytes", c.below_bytes,
          "Two neighbours with less become one, unless that would soon be split; 0: any size.");
  f.field("below_rate", c.below_rate, "Only those with fewer requests a second; 0: any number.",
          {Rate{0}, Rate{1e12}});
  if (c.below_bytes.count == 0 && c.below_rate.per_second == 0) {
    f.objection("below_rate",
                "with below_bytes of 0 too all partitions would be merged; set one of them");
  }
}

void check_minimal_planner(const RebalanceConfig& c, Fields& f) {
  static constexpr const char* kWhy =
      "the planner \"minimal\" leaves it to the placement strategy (./planner)";
  if (c.by != BalanceBy::membership) {
    f.objection("by",
                "the planner \"minimal\" (./planner) acts on changes of membership alone; "
                "\"greedy\" or \"threshold\" look at storage and load");
  }
  if (c.split.on || c.merge.on) {
    f.objection(c.split.on ? "split" : "merge",
                "the planner \"minimal\" (./planner) takes partitions as the placement strategy "
                "has them; \"greedy\" or \"threshold\" keep a map in which they can be cut");
  }
  for (const char* name : {"interval", "threshold", "cool_down", "repeat_window"}) {
    f.without_effect(name, kWhy);
  }
}

}  // namespace

void RebalanceConfig::describe(Fields& f) {
  f.field("throttle", throttle, "Bytes a second that one node sends at most while data moves.",
          {Bytes{1}, Bytes{INT64_MAX}});
  f.field("chunk", chunk, "Data sent, applied and cut over at once.",
          {Bytes{1024}, Bytes{std::int64_t{64} * 1024 * 1024}});
  f.field("replace_after", replace_after,
          "A node that is silent for so long is replaced: others make its copies again. Left out: "
          "never. CockroachDB waits 5min, HDFS 10.5min, Elasticsearch 1min.",
          {Duration{1'000'000}, Duration::max()});
  f.choice("planner", planner, planner_options(), "Who decides what moves where.");
  f.choice("by", by, kBalanceByOptions, "What is evened out.");
  f.field("interval", interval, "How often loads and sizes are looked at.",
          {Duration{1'000'000}, Duration::max()});
  f.field("threshold", threshold,
          "A node within mean * (1 +- threshold) is left alone, for its capacity.",
          {0, 100, false});
  f.field("moves_at_once", moves_at_once,
          "Nodes that send at the same time while data moves, and copies of partitions that are "
          "moved at one look, at most; 0: no limit.");
  f.field("cool_down", cool_down, "A partition that moved stays where it is for so long.");
  f.field("repeat_window", repeat_window,
          "A copy that moves on or back within this time is reported as a repeated move.");
  f.optional_object("split", split.on, "When partitions are cut in two.",
                    [this](Fields& inner) { describe_split(split, inner); });
  f.optional_object("merge", merge.on, "When neighbouring partitions become one.",
                    [this](Fields& inner) { describe_merge(merge, inner); });
  const PlannerKind& chosen = planner_kind();
  if (chosen.plan == nullptr) {
    check_minimal_planner(*this, f);
    return;
  }
  if (!chosen.keeps_threshold) {
    for (const char* name : {"threshold", "cool_down"}) {
      f.without_effect(
          name, fmt::format("the planner \"{}\" (./planner) moves whatever helps", chosen.name));
    }
  }
  if (!is_periodic()) {
    f.without_effect("interval", "only changes of membership are acted on (./by)");
    f.without_effect("cool_down", "only changes of membership are acted on (./by)");
  }
}

void check_rebalance(const RebalanceConfig& c, const PlacementStrategy& strategy, Fields& f) {
  const PlannerKind& planner = c.planner_kind();
  if (planner.plan == nullptr || keeps_partition_map(strategy)) return;
  f.objection("rebalance/planner",
              fmt::format("\"{}\" says for each partition where it lies, but with \"{}\" "
                          "(./placement/strategy) that follows from the members alone; \"slots\", "
                          "\"range\" or \"directory\" keep a map, or take the planner \"minimal\"",
                          planner.name, strategy.name));
}

}  // namespace shardsim
