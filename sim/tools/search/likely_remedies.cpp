#include "sim/tools/search/likely_remedies.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "sim/scenario/plausibility.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

/// Finds the remedies for one run. Each function is for one cause.
class Likely {
 public:
  Likely(const ConfigFile& config, const RunMetrics& metrics)
      : scenario_(*config.first),
        now_(parse_json(resolved_config(*config.first), config.file)),
        metrics_(metrics.json()),
        numbers_(metrics.numbers()) {}

  std::vector<Remedy> against(Bottleneck cause) && {
    switch (cause) {
      case Bottleneck::slow_node:
        slow_node_itself();
        break;
      case Bottleneck::all_nodes:
        enough_nodes();
        break;
      case Bottleneck::interface:
        wider_interfaces();
        break;
      case Bottleneck::straggler:
      case Bottleneck::distance:
        fewer_answers();
        break;
      case Bottleneck::throttled:
        more_units();
        break;
      case Bottleneck::retries:
      case Bottleneck::fault:
        survived_faults();
        break;
      case Bottleneck::hot_partition:
      case Bottleneck::uneven:
        enough_partitions();
        break;
      case Bottleneck::disk:
        add("twice the memory", "/cluster/node/memory",
            fmt::format("{}", 2 * scenario_.cluster.node.storage.memory.count),
            "new memory in each node");
        break;
      case Bottleneck::timeout:
        patient_clients();
        break;
      case Bottleneck::log:
      case Bottleneck::hot_key:
      case Bottleneck::bursts:
      case Bottleneck::work:
      case Bottleneck::clients:
      case Bottleneck::none:
        break;
    }
    if (of("/metrics/requests/failed/rejected") > 0) longer_queues();
    return std::move(all_);
  }

 private:
  double of(const char* metric) const {
    const auto found = numbers_.find(metric);
    return found == numbers_.end() || std::isnan(found->second) ? 0 : found->second;
  }
  double setting(std::string_view pointer) const {
    const JsonValue* value = value_at(now_, pointer);
    return value == nullptr || !value->is_number() ? 0 : value->number();
  }
  void add(std::string name, std::string pointer, std::string value, std::string price = {}) {
    all_.push_back({std::move(name), {{std::move(pointer), std::move(value)}}, std::move(price)});
  }

  /// The settings that make the busiest node slow.
  void slow_node_itself() {
    const std::optional<SlowNode> slow = slow_node(metrics_);
    if (!slow) return;
    const auto id = static_cast<std::uint32_t>(slow->id);
    const std::string name = fmt::format("node {} as fast as others", id);
    const std::string price = fmt::format("node {} has to be repaired or replaced", id);
    for (std::size_t i = 0; i < scenario_.events.size(); ++i) {
      if (std::ranges::find(scenario_.events[i].slow, id) == scenario_.events[i].slow.end())
        continue;
      add(name, fmt::format("/events/{}/factor", i), "1", price);
    }
    for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
      if (scenario_.faults[i].what != RandomFault::slow) continue;
      add(name, fmt::format("/faults/{}/factor", i), "1", price);
    }
    // Classes take the last nodes, in their order.
    const std::vector<NodeClassConfig>& classes = scenario_.cluster.classes;
    std::uint32_t first = scenario_.cluster.nodes;
    for (const NodeClassConfig& c : classes) first -= std::min(first, c.count);
    for (std::size_t i = 0; i < classes.size(); ++i) {
      if (classes[i].speed && id >= first && id < first + classes[i].count) {
        add(name, fmt::format("/cluster/classes/{}/speed", i), "1", price);
      }
      first += classes[i].count;
    }
  }

  /// As many nodes as keep the mean node busy for three fifths of the time.
  void enough_nodes() {
    constexpr double kAimedAt = 0.6;
    const double busy =
        std::max(estimate(scenario_).mean_utilisation, of("/metrics/hotspot/node/mean"));
    const auto nodes =
        static_cast<std::uint32_t>(std::ceil(busy / kAimedAt * scenario_.cluster.nodes));
    if (nodes <= scenario_.cluster.nodes) return;
    add(fmt::format("{} nodes", nodes), "/cluster/nodes", fmt::format("{}", nodes));
  }

  /// So many partitions that it hardly matters where a single one is.
  void enough_partitions() {
    constexpr double kForEachNode = 100;
    const char* pointer = "/store/placement/partitions";
    const double now = setting(pointer);
    const double wanted = kForEachNode * scenario_.cluster.nodes;
    if (now == 0 || now >= wanted) return;
    add(fmt::format("{} partitions", wanted), pointer, fmt::format("{}", wanted));
  }

  /// Clients that wait for twice as long as the slowest operation takes.
  void patient_clients() {
    const double wanted_s = std::ceil(2 * std::ranges::max(unloaded_latencies(scenario_)));
    if (wanted_s <= seconds(scenario_.clients.timeout)) return;
    add("clients wait longer", "/clients/timeout", fmt::format("\"{}s\"", wanted_s));
  }

  void wider_interfaces() {
    constexpr double kTimes = 10;
    constexpr double kMega = 1e6;
    add("faster network interfaces", "/cluster/network/bandwidth",
        fmt::format("\"{:.0f}Mbit/s\"",
                    kTimes * scenario_.cluster.network.bandwidth.bits_per_second / kMega),
        "new network interfaces");
  }

  void fewer_answers() {
    if (setting("/store/replication/read_quorum") > 1) {
      add("reads wait for one copy", "/store/replication/read_quorum", "1",
          "a read may miss the newest write");
    }
    add("the nearest copy", "/store/replication/replica_choice", R"("nearest")");
    add("a second attempt for slow reads", "/clients/hedge", "{}");
  }

  /// Units for all requests, and a half more.
  void more_units() {
    const double offered = std::max(of("/metrics/requests/offered"), 1.0);
    const double served = std::max(1 - of("/metrics/requests/failed/throttled") / offered, 0.01);
    for (const char* units : {"read_units", "write_units"}) {
      const std::string pointer = fmt::format("/store/capacity/{}", units);
      const JsonValue* value = value_at(now_, pointer);
      if (value == nullptr) continue;
      const double rate =
          value->is_number() ? value->number() : std::strtod(value->text.c_str(), nullptr);
      const std::string unit = value->text.substr(
          std::min(value->text.find_first_not_of("0123456789.eE+-"), value->text.size()));
      add(fmt::format("more {}",
                      units == std::string_view{"read_units"} ? "read units" : "write units"),
          pointer, fmt::format("\"{:.3g}{}\"", std::ceil(rate * 1.5 / served), unit),
          "more capacity units");
    }
  }

  /// What lets clients and copies stand in for nodes that are away, and for messages that get lost.
  void survived_faults() {
    // Most copies have to be up, however many nodes are away at a time.
    std::size_t away = 1;
    for (const EventConfig& e : scenario_.events) {
      away = std::max({away, e.crash.size(), e.pause.size(), e.cut_off.size()});
    }
    const double copies = setting("/store/replication/replicas");
    constexpr std::size_t kMostCopies = 8;
    const auto wanted =
        std::min({2 * away + 1, kMostCopies, static_cast<std::size_t>(scenario_.cluster.nodes)});
    if (static_cast<double>(wanted) > copies) {
      const std::string most = fmt::format("{}", wanted / 2 + 1);
      all_.push_back({fmt::format("{} copies", wanted),
                      {{"/store/replication/replicas", fmt::format("{}", wanted)},
                       {"/store/replication/read_quorum", most},
                       {"/store/replication/write_quorum", most}},
                      fmt::format("each record is stored {} times", wanted)});
    }
    if (of("/metrics/requests/failed/unavailable") > 0) {
      add("hints count towards the quorum", "/store/replication/sloppy_quorum", "true",
          "a read may miss the newest write");
    }
    constexpr double kRetries = 3;
    if (setting("/clients/retries") < kRetries) {
      add("3 retries", "/clients/retries", fmt::format("{}", kRetries));
    }
    // Ten times the median is long for a request that needs no retry, and short for a client.
    const double median_us = of("/metrics/requests/latency_us/p50");
    const double timeout_us = seconds(scenario_.clients.timeout) * 1e6;
    constexpr double kTimes = 10;
    const double shorter_ms = std::ceil(kTimes * median_us / 1e3);
    if (median_us > 0 && std::isfinite(median_us) && shorter_ms * 1e3 < timeout_us / 2) {
      add("clients give up sooner", "/clients/timeout", fmt::format("\"{}ms\"", shorter_ms));
    }
    if (seconds(scenario_.cluster.failure_detection) > 0.1) {
      add("nodes that are away are noticed sooner", "/cluster/failure_detection", R"("100ms")");
    }
  }

  void longer_queues() {
    constexpr double kUsual = 1000;
    constexpr double kTimes = 10;
    add("longer queues", "/cluster/node/queue",
        fmt::format("{}", std::max(kUsual, kTimes * scenario_.cluster.node.queue)));
  }

  const Scenario& scenario_;
  JsonValue now_;
  const nlohmann::ordered_json& metrics_;
  Numbers numbers_;
  std::vector<Remedy> all_;
};

/// The settings of one section that a config gives a value, with these values.
void add_values(const JsonValue& value, const std::string& pointer, Selection& all) {
  if (!value.is_object()) {
    all.emplace_back(pointer, compact(value));
    return;
  }
  for (const auto& [name, member] : value.members) {
    add_values(member, pointer + "/" + pointer_step(name), all);
  }
}

}  // namespace

std::vector<Remedy> likely_remedies(const ConfigFile& config, const Diagnosis& why,
                                    const RunMetrics& metrics) {
  return Likely{config, metrics}.against(why.what);
}

std::vector<Remedy> usual_values(const ConfigFile& config) {
  const JsonValue& own = config.points.front().config;
  constexpr std::array<std::string_view, 5> kSections{"/store", "/clients", "/cluster/node/queue",
                                                      "/cluster/node/queue_order",
                                                      "/cluster/node/shedding"};
  Selection given;
  for (const std::string_view section : kSections) {
    const JsonValue* value = value_at(own, section);
    if (value != nullptr) add_values(*value, std::string{section}, given);
  }
  if (given.empty()) return {};
  JsonValue plain = JsonValue::of_object();
  for (const char* kept : {"system", "workload"}) {
    if (const JsonValue* value = own.find(kept)) plain.members.emplace_back(kept, *value);
  }
  auto [usual, report] = read_scenario(plain, config.file, config.folder, *config.registries);
  if (!report.errors.empty()) return {};
  const JsonValue defaults = parse_json(resolved_config(usual), config.file);
  std::vector<Remedy> all;
  for (const auto& [pointer, value] : given) {
    const JsonValue* before = value_at(defaults, pointer);
    if (before == nullptr || before->is_object()) continue;
    const std::string text = compact(*before);
    if (text != value) all.push_back({full_selection_text({{pointer, text}}), {{pointer, text}}});
  }
  return all;
}

bool may_remove(Bottleneck cause, std::string_view setting) {
  const auto begins = [setting](std::initializer_list<std::string_view> with) {
    return std::ranges::any_of(with, [&](std::string_view w) { return setting.starts_with(w); });
  };
  const bool of_store = begins({"/store"});
  const bool of_system = !begins({"/store", "/cluster", "/clients", "/events", "/faults"});
  const bool placement = begins({"/store/placement"});
  switch (cause) {
    case Bottleneck::hot_key:
      return of_system || (of_store && !placement);
    case Bottleneck::hot_partition:
      return of_system || of_store;
    case Bottleneck::uneven:
      return placement || of_system || begins({"/store/replication"});
    case Bottleneck::all_nodes:
      return of_system || begins({"/cluster/nodes", "/store/replication"});
    case Bottleneck::slow_node:
      return begins({"/events", "/faults", "/cluster/classes", "/store/replication"});
    case Bottleneck::bursts:
      return begins({"/cluster/node/queue", "/store/replication", "/clients"}) || of_system;
    case Bottleneck::interface:
      return begins({"/cluster/network", "/store/replication"}) || of_system;
    case Bottleneck::distance:
    case Bottleneck::straggler:
      return begins({"/store/replication", "/clients/hedge"}) || of_system;
    case Bottleneck::throttled:
      return begins({"/store/capacity", "/store/mitigations"});
    case Bottleneck::disk:
      return begins({"/cluster/node", "/store/replication"}) || of_system;
    case Bottleneck::log:
      return begins({"/cluster/node/log", "/store/replication"}) || of_system;
    case Bottleneck::retries:
    case Bottleneck::fault:
      return begins({"/clients", "/store/replication", "/cluster/failure_detection"});
    case Bottleneck::work:
    case Bottleneck::timeout:
    case Bottleneck::clients:
      return begins({"/clients", "/store/replication"}) || of_system;
    case Bottleneck::none:
      break;
  }
  return false;
}

}  // namespace shardsim
