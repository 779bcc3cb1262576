#include "sim/scenario/timed_events.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>

#include "sim/cluster/read_guarantees.h"
#include "sim/config/readable.h"
#include "sim/scenario/time_scales.h"

namespace shardsim {

namespace {

/// "node 3", "nodes 3+7" or "12 nodes". Commas separate events.
std::string event_nodes_text(const std::vector<std::uint32_t>& nodes) {
  constexpr std::size_t kMaxListed = 3;
  if (nodes.size() > kMaxListed) return fmt::format("{} nodes", nodes.size());
  return fmt::format("node{} {}", nodes.size() > 1 ? "s" : "", fmt::join(nodes, "+"));
}

/// A list of failure domains and node numbers.
std::string event_domains_text(const std::vector<std::string>& domains) {
  constexpr std::size_t kMaxListed = 3;
  if (domains.size() > kMaxListed)
    return fmt::format("{} and {} more", domains.front(), domains.size() - 1);
  return fmt::format("{}", fmt::join(domains, "+"));
}

}  // namespace

std::string event_action_text(const EventConfig& event) {
  const char* const disk = event.disk == Disk::lost ? " with disk loss" : "";
  if (event.add_nodes) return "join of " + format_count_with_noun(*event.add_nodes, "node");
  if (!event.remove.empty()) return "removal of " + event_nodes_text(event.remove);
  if (event.remove_random)
    return "removal of " + format_count_with_noun(*event.remove_random, "random node");
  if (!event.crash.empty()) return "crash of " + event_nodes_text(event.crash) + disk;
  if (event.crash_fullest) return fmt::format("crash of the node storing the most data{}", disk);
  if (!event.restart.empty()) return "restart of " + event_nodes_text(event.restarted);
  if (event.crash_leader) return fmt::format("crash of a leader{}", disk);
  if (!event.outage.empty()) return "outage of " + event_domains_text(event.outage) + disk;
  if (!event.pause.empty()) return "pause of " + event_nodes_text(event.pause);
  if (!event.slow.empty())
    return fmt::format("{}x slowdown of {}", plain_number(event.factor.value_or(1)),
                       event_nodes_text(event.slow));
  if (!event.cut_off.empty()) return "isolation of " + event_nodes_text(event.cut_off);
  if (event.has_partition) {
    return fmt::format(
        "{} partition of {} from {}", event.partition.one_way ? "one-way" : "network",
        event_domains_text(event.partition.from),
        event.partition.to.empty() ? "the rest" : event_domains_text(event.partition.to));
  }
  if (event.loss) {
    return fmt::format("{:g}% message loss{}", 100 * *event.loss,
                       event.nodes.empty() ? "" : " of " + event_nodes_text(event.nodes));
  }
  if (const std::vector<std::string>& caches = event.caches(); !caches.empty()) {
    const std::string action = event.crash_caches.empty() ? "flush of " : "crash of ";
    if (std::ranges::contains(caches, EventConfig::kAllCaches)) return action + "all caches";
    return action + (caches.size() > 1 ? "caches " : "cache ") + event_domains_text(caches);
  }
  if (!event.restore.empty()) return "recovery of " + event_nodes_text(event.restore);
  return "resize of " + event_nodes_text(event.resize);
}

std::string restart_text(std::uint32_t node) { return "restart of " + event_nodes_text({node}); }

std::vector<EventName> timed_events_of(const Scenario& scenario) {
  constexpr std::size_t kMaxRateSteps = 24;
  std::map<Duration, std::vector<std::string>> by_time;
  const auto add_name = [&](Duration at, const std::string& name) {
    if (!std::ranges::contains(by_time[at], name)) by_time[at].push_back(name);
  };
  const auto add = [&](Duration at, std::optional<Duration> lasts, const std::string& name) {
    add_name(at, name);
    if (lasts > Duration{0} && *lasts < scenario.duration - at)
      add_name(at + *lasts, "end of " + name);
  };
  for (const EventConfig& event : scenario.events) {
    if (!event.restart.empty()) continue;
    // Such a cell is the same as that of normal load.
    if (!event.flush_caches.empty() && !scenario.system_part<ReadGuarantees>().may_cache_reads())
      continue;
    const bool can_end = !event.changes_membership() && event.flush_caches.empty() &&
                         event.restore.empty() && event.resize.empty();
    add(event.at, can_end ? event.lasting : std::nullopt, event_action_text(event));
  }
  const TimeScales scales = time_scales_of(scenario);
  for (const TimedChange& change : scales.changes) add(change.at, change.lasts, change.name);
  // Steps that end within the warm-up are only the way to the measured rate, as in a search's
  // trials.
  if (scales.has_changing_rate() && scales.rate->steps.size() <= kMaxRateSteps + 1 &&
      std::ranges::any_of(scales.rate->steps,
                          [&](const RateStep& s) { return s.at > scenario.warmup; })) {
    const std::vector<RateStep>& steps = scales.rate->steps;
    for (std::size_t i = 1; i < steps.size(); ++i) {
      if (steps[i].rate != steps[i - 1].rate)
        add(steps[i].at, {}, fmt::format("rate of {}/s", readable_count(steps[i].rate.per_second)));
    }
  }
  for (const EventName& named : scenario.recovery.names) by_time[named.at].clear();
  for (const EventName& named : scenario.recovery.names) by_time[named.at].push_back(named.name);
  for (const EventConfig& event : scenario.events) {
    for (std::size_t turn = 0; turn < event.restarted.size(); ++turn)
      add(event.time_of_restart(turn), event.lasting, restart_text(event.restarted[turn]));
  }
  std::vector<EventName> events;
  for (const auto& [at, names] : by_time) {
    if (at < scenario.duration) events.push_back({at, fmt::format("{}", fmt::join(names, "; "))});
  }
  return events;
}

}  // namespace shardsim
