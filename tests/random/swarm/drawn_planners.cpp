#include "tests/random/swarm/drawn_planners.h"

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <string>

namespace shardsim::swarm {

namespace {

/// Draws a fraction of the plan's data, of about one partition's size.
std::uint64_t draw_partition_bytes(const Plan& p, Draws& d) {
  return 1 + p.keys * p.value_bytes / d.spread(8, 40);
}

std::string draw_split_rule(const Plan& p, Draws& d) {
  const std::uint64_t rate = 1 + p.rate / d.spread(8, 40);
  if (d.chance(50)) return fmt::format(R"({{ "above_bytes": 0, "above_rate": {} }})", rate);
  // The tables of other systems may be much larger than their keys and values suggest.
  if (!p.non_kv_system && d.chance(50))
    return fmt::format(R"({{ "above_bytes": {}, "above_rate": 0 }})", draw_partition_bytes(p, d));
  return fmt::format(R"({{ "above_bytes": 0, "above_rate": 0, "above_processor_time": "{}us" }})",
                     300 * rate);
}

}  // namespace

bool plan_periodically(Plan& p, Draws& d) {
  constexpr std::array kPlacements{R"({ "strategy": "slots", "slots": 24 })",
                                   R"({ "strategy": "range", "partitions": 12 })",
                                   R"({ "strategy": "directory", "partitions": 24 })"};
  p.set("/store/placement", kPlacements[d.below(kPlacements.size())]);
  p.placement = p.config.find("store")->find("placement")->find("strategy")->text;
  const bool is_greedy = d.chance(50);
  p.set("/store/rebalance/planner", is_greedy ? "\"greedy\"" : "\"threshold\"");
  p.set("/store/rebalance/by", d.chance(70) ? "\"load\"" : "\"storage\"");
  p.set_us("/store/rebalance/interval", p.draw_duration_us(d, 100, 400) + 1000);
  if (d.chance(60)) p.set("/store/rebalance/split", draw_split_rule(p, d));
  if (d.chance(30)) {
    p.set("/store/rebalance/merge/below_bytes", fmt::format("{}", draw_partition_bytes(p, d)));
    p.set("/store/rebalance/merge/below_rate", fmt::format("{}", p.rate / d.spread(16, 256)));
  }
  if (d.chance(30)) p.set_us("/store/rebalance/repeat_window", p.draw_duration_us(d, 100, 1000));
  if (!is_greedy && d.chance(60)) {
    p.set("/store/rebalance/threshold", fmt::format("0.{:02}", d.spread(1, 50)));
    p.set_us("/store/rebalance/cool_down", p.draw_duration_us(d, 10, 1000));
  }
  return true;
}

bool throttle_rebalancing(Plan& p, Draws& d) {
  constexpr std::uint64_t kBytesOfTableSystem = 400'000;  // whatever the workload's keys
  const bool is_table = p.config.find("system")->text == "table";
  const std::uint64_t data = is_table ? kBytesOfTableSystem : p.keys * p.value_bytes;
  const std::uint64_t bytes = data * p.replicas / 10 / p.nodes + 1;
  p.set("/store/rebalance/throttle",
        fmt::format(R"("{}B/s")", 1 + bytes * 1'000'000 / p.draw_duration_us(d, 50, 500)));
  p.set("/store/rebalance/chunk", fmt::format("{}", d.spread(1024, 8192)));
  if (d.chance(40)) {
    p.set("/store/rebalance/receive_throttle",
          fmt::format(R"("{}B/s")",
                      1 + bytes * p.nodes * 1'000'000 / p.draw_duration_us(d, 50, 500)));
  }
  return true;
}

bool pace_moves(Plan& p, Draws& d) {
  if (d.chance(60)) p.set("/store/rebalance/moves_at_once", fmt::format("{}", d.between(0, 4)));
  if (d.chance(30)) p.set("/store/rebalance/one_move_per_shard", "true");
  if (d.chance(30)) p.set("/store/rebalance/batch", fmt::format("{}", d.spread(10, 1000)));
  if (d.chance(30)) p.set_us("/store/rebalance/partition_overhead", d.spread(1, 1000));
  if (d.chance(25)) p.set("/store/rebalance/instant", "true");
  return true;
}

}  // namespace shardsim::swarm
