#include "sim/tools/output/event_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <vector>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/tools/results/metric_text.h"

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

std::string event_action_text(const EventConfig& e) {
  const char* const disk = e.disk == Disk::lost ? " with disk loss" : "";
  if (e.add_nodes) return "join of " + format_counted_noun(*e.add_nodes, "node");
  if (!e.remove.empty()) return "removal of " + event_nodes_text(e.remove);
  if (e.remove_random) return "removal of " + format_counted_noun(*e.remove_random, "random node");
  if (!e.crash.empty()) return "crash of " + event_nodes_text(e.crash) + disk;
  if (e.crash_fullest) return fmt::format("crash of the node storing the most data{}", disk);
  if (e.crash_leader) return fmt::format("crash of a leader{}", disk);
  if (!e.outage.empty()) return "outage of " + event_domains_text(e.outage) + disk;
  if (!e.pause.empty()) return "pause of " + event_nodes_text(e.pause);
  if (!e.slow.empty())
    return fmt::format("{}x slowdown of {}", plain_number(e.factor.value_or(1)),
                       event_nodes_text(e.slow));
  if (!e.cut_off.empty()) return "isolation of " + event_nodes_text(e.cut_off);
  if (e.has_partition) {
    return fmt::format("{} partition of {} from {}", e.partition.one_way ? "one-way" : "network",
                       event_domains_text(e.partition.from),
                       e.partition.to.empty() ? "the rest" : event_domains_text(e.partition.to));
  }
  if (e.loss) {
    return fmt::format("{:g}% message loss{}", 100 * *e.loss,
                       e.nodes.empty() ? "" : " of " + event_nodes_text(e.nodes));
  }
  if (const std::vector<std::string>& caches = e.caches(); !caches.empty()) {
    const std::string action = e.crash_caches.empty() ? "flush of " : "crash of ";
    if (std::ranges::contains(caches, EventConfig::kAllCaches)) return action + "all caches";
    return action + (caches.size() > 1 ? "caches " : "cache ") + event_domains_text(caches);
  }
  if (!e.restore.empty()) return "recovery of " + event_nodes_text(e.restore);
  return "resize of " + event_nodes_text(e.resize);
}

}  // namespace

std::string describe_event(const EventConfig& event) {
  return event_action_text(event) + " at " + text_of(event.at) +
         (event.lasting ? " for " + text_of(*event.lasting) : "");
}

std::string describe_random_fault(const FaultConfig& fault) {
  constexpr std::array kUnits{"node", "rack", "zone", "region"};
  constexpr std::array kModes{"crashes", "crashes with disk loss", "pauses", "slowdowns",
                              "isolations"};
  return fmt::format(
      "random {} {} (MTBF {}, MTTR {})", kUnits.at(static_cast<std::size_t>(fault.of)),
      kModes.at(static_cast<std::size_t>(fault.what)), text_of(fault.mtbf.value_or(Duration{})),
      text_of(fault.mttr.value_or(Duration{})));
}

}  // namespace shardsim
