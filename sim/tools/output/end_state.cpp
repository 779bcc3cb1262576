#include "sim/tools/output/end_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/config/readable.h"
#include "sim/tools/results/harms.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

constexpr const char* kNodesDownAtEnd = "/metrics/faults/nodes_down_at_end";
constexpr const char* kKeysWithoutReplica = "/metrics/faults/keys_without_replica_fraction";
constexpr const char* kCrashesBegun = "/metrics/faults/crash/begun";
constexpr const char* kDisksLost = "/metrics/faults/disks_lost";
constexpr const char* kAcknowledgedWrites = "/metrics/replication/acknowledged_writes";
constexpr const char* kStoredHints = "/metrics/replication/hints/stored";
constexpr const char* kWaitingHints = "/metrics/replication/hints/waiting";
constexpr const char* kLeaderImbalanceAtEnd = "/metrics/replication/leaders/max_over_mean";
constexpr const char* kTimeAtRisk = "/metrics/replacement/at_risk_s";
constexpr const char* kReplacedNodes = "/metrics/replacement/nodes";

std::string nodes_down_text(const MetricValues& run) {
  const double down = run[kNodesDownAtEnd];
  if (!(down > 0)) return {};
  const double unavailable = run[kKeysWithoutReplica];
  return fmt::format(
      "{}{}; {}", format_counted_noun(down, "node"),
      run.value_or(kReplacedNodes, 0) >= down
          ? ", replaced"
          : ", not replaced (store.rebalance.replace_after), so data stays under-replicated",
      unavailable > 0 ? format_percent(unavailable) + " of the keys have no live replica"
                      : "every key has a live replica");
}

std::string durability_text(const MetricValues& run) {
  const auto is_loss = [&](const Harm& harm) {
    return harm.kind == HarmKind::data_loss && run.find(harm.metric).value_or(0) > 0;
  };
  return run[kCrashesBegun] > 0 && run[kAcknowledgedWrites] > 0 &&
                 std::ranges::none_of(harms(), is_loss)
             ? "no acknowledged write was lost"
             : "";
}

std::string catch_up_text(const MetricValues& run) {
  const double time_s = run[kCatchUpTime];
  if (std::isnan(time_s) || run[kDisksLost] > 0) return {};
  if (std::isfinite(time_s))
    return fmt::format("a node has its missed writes at most {} after its return",
                       format_duration(time_s));
  if (run[kStoredHints] == 0 && std::isnan(run[kLeaderImbalanceAtEnd]))
    return "none: a node that returns stays stale until its keys are written again or repaired "
           "(store.replication.hinted_handoff)";
  return fmt::format("unfinished{}; a longer duration shows its end",
                     run[kWaitingHints] > 0
                         ? ", with " + format_counted_noun(run[kWaitingHints], "hint") + " waiting"
                         : "");
}

}  // namespace

std::vector<LabeledText> end_state_of(const MetricValues& run) {
  const double at_risk_s = run[kTimeAtRisk];
  std::vector<LabeledText> all{
      {"Down at end", nodes_down_text(run)},
      {"At risk",
       at_risk_s > 0 ? "data was under-replicated for " + format_duration(at_risk_s) : ""},
      {"Durability", durability_text(run)},
      {"Catch-up", catch_up_text(run)}};
  std::erase_if(all, [](const LabeledText& item) { return item.text.empty(); });
  return all;
}

std::vector<std::string> end_state_metrics() {
  return {kNodesDownAtEnd, kKeysWithoutReplica, kCrashesBegun,        kDisksLost,
          kStoredHints,    kWaitingHints,       kAcknowledgedWrites,  kCatchUpTime,
          kTimeAtRisk,     kReplacedNodes,      kLeaderImbalanceAtEnd};
}

}  // namespace shardsim
