#include "sim/tools/results/recorded_waits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/scenario/scenario.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Formats a list of nodes: "node 3", "nodes 0, 1 and 7", "12 nodes".
std::string nodes_text(const std::vector<std::uint32_t>& nodes) {
  constexpr std::size_t kMaxListed = 4;
  if (nodes.size() == 1) return fmt::format("node {}", nodes[0]);
  if (nodes.size() > kMaxListed) return fmt::format("{} nodes", nodes.size());
  return fmt::format("nodes {} and {}", fmt::join(nodes.begin(), nodes.end() - 1, ", "),
                     nodes.back());
}

std::string fault_period_text(const std::string& fault, double from_s, double to_s) {
  return fmt::format("{} from {} to {}", fault, from_s == 0 ? "the start" : format_duration(from_s),
                     format_duration(to_s));
}

std::string node_fault_text(const Json& fault, const Scenario& scenario) {
  const std::string kind = fault.at("kind");
  const double from_s = fault.at("from_s");
  std::string who = nodes_text(fault.at("nodes"));
  for (const EventConfig& e : scenario.events) {
    // Results have six significant digits.
    if (kind == "crash" && !e.outage.empty() && std::abs(seconds(e.at) - from_s) <= 1e-5 * from_s)
      who = fmt::format("{}", fmt::join(e.outage, " and "));
  }
  const char* const state = kind == "crash"   ? " down"
                            : kind == "pause" ? " paused"
                            : kind == "slow"  ? " slow"
                                              : " cut off";
  return fault_period_text(who + state, from_s, fault.at("to_s"));
}

/// The config's network partition or message loss that overlaps the waits longest.
std::string network_fault_text(const Json& waits, bool is_partition, const Scenario& scenario) {
  const double run_s = seconds(scenario.duration);
  std::string text;
  double longest_s = 0;
  for (const EventConfig& e : scenario.events) {
    if (is_partition ? !e.has_partition : !e.loss) continue;
    const double from_s = seconds(e.at);
    const double to_s = e.lasting ? std::min(from_s + seconds(*e.lasting), run_s) : run_s;
    const double overlap_s =
        std::min<double>(to_s, waits.at("to_s")) - std::max<double>(from_s, waits.at("from_s"));
    if (overlap_s < longest_s) continue;
    longest_s = overlap_s;
    text = fault_period_text(is_partition ? "network partition" : "message loss", from_s, to_s);
  }
  return text;
}

std::optional<RecordedWait::HotItem> find_hot_item(const MetricValues& run, const Json& waits,
                                                   const std::string& key_or_partition) {
  if (!waits.contains(key_or_partition)) return {};
  for (const Json& item : run.json("/metrics/hotspot/" + key_or_partition + "/hottest")) {
    if (item.at("id") == waits.at(key_or_partition).at("id"))
      return RecordedWait::HotItem{item.at("name"), item.at("share")};
  }
  return {};
}

}  // namespace

std::vector<RecordedWait> recorded_waits(const MetricValues& run, const Scenario& scenario,
                                         RecordedWait::Of of) {
  constexpr std::array kLists{"/metrics/waits/failed", "/metrics/waits/slowest_1_percent",
                              "/metrics/waits/delayed"};
  std::vector<RecordedWait> all;
  for (const Json& entry : run.json(kLists.at(static_cast<std::size_t>(of)))) {
    const auto name = std::ranges::find(kWaitCauseNames, entry.at("cause").get<std::string>());
    if (name == kWaitCauseNames.end()) continue;  // written by a later release
    RecordedWait w{.cause = static_cast<WaitCause>(name - kWaitCauseNames.begin()),
                   .share = entry.at("share"),
                   .of = of,
                   .at_router = entry.at("at_router"),
                   .key = find_hot_item(run, entry, "key"),
                   .key_share_of_waits = entry.value("/key/share"_json_pointer, 0.0),
                   .partition = find_hot_item(run, entry, "partition"),
                   .at_cache = entry.value("at_cache", false)};
    if (const auto node = entry.find("node"); node != entry.end()) {
      w.node = node->at("id").get<std::uint32_t>();
      w.node_share = node->at("share");
      w.node_cpu = number_of_json(node->at("cpu")).value_or(0);
    }
    if (entry.contains("fault")) {
      w.fault = node_fault_text(entry.at("fault"), scenario);
      w.fault_share = entry.at("fault").value("share", 1.0);
    } else if (w.cause == WaitCause::message_loss) {
      w.fault = network_fault_text(entry, false, scenario);
    } else if (w.cause == WaitCause::network_partition || w.cause == WaitCause::election) {
      w.fault = network_fault_text(entry, true, scenario);
    }
    all.push_back(std::move(w));
  }
  return all;
}

std::string RecordedWait::share_text() const {
  constexpr std::array kPatterns{"({} of failures)", "({} of tail latency)",
                                 "(delays {} of requests)"};
  return fmt::format(fmt::runtime(kPatterns.at(static_cast<std::size_t>(of))),
                     format_percent(share * fault_share));
}

std::string wait_label(const Wait& wait) {
  const std::string node =
      is_data_node(wait.node) ? fmt::format("node {}", wait.node.value)
      : is_router(wait.node)  ? fmt::format("router {}", wait.node.value - kFirstRouterId)
      : is_cache(wait.node)   ? fmt::format("cache {}", wait.node.value - kFirstCacheId)
                              : "node";
  switch (wait.cause) {
    case WaitCause::none:
      return {};
    case WaitCause::cpu:
      return "CPU of " + node;
    case WaitCause::network_interface:
      return "interface of " + node;
    case WaitCause::disk:
      return "disk of " + node;
    case WaitCause::log:
      return "log of " + node;
    case WaitCause::lock:
      return "lock";
    case WaitCause::slow_node:
      return "slow " + node;
    case WaitCause::migration:
      return "migration at " + node;
    case WaitCause::election:
      return "election";
    case WaitCause::crash:
      return "crashed " + node;
    case WaitCause::pause:
      return "paused " + node;
    case WaitCause::network_partition:
      return "network partition";
    case WaitCause::message_loss:
      return "lost message";
    case WaitCause::throttle:
      return "throttling";
  }
  return {};
}

}  // namespace shardsim
