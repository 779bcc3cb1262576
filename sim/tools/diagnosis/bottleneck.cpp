#include "sim/tools/diagnosis/bottleneck.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <numeric>
#include <span>
#include <vector>

#include "sim/config/readable.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/run_metrics.h"
#include "sim/scenario/plausibility.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

double number(const Json& from, const char* pointer) {
  const Json::json_pointer at{pointer};
  return from.contains(at) ? number_of_json(from.at(at)).value_or(NAN) : NAN;
}

std::vector<double> numbers(const Json& from, const char* pointer) {
  const Json::json_pointer at{pointer};
  std::vector<double> all;
  if (!from.contains(at)) return all;
  for (const Json& x : from.at(at)) all.push_back(number_of_json(x).value_or(NAN));
  return all;
}

/// The ids of nodes in a sentence: "node 3", "nodes 0, 1 and 7", "12 nodes".
std::string nodes_text(const std::vector<std::uint32_t>& nodes) {
  constexpr std::size_t kListed = 4;
  if (nodes.size() == 1) return fmt::format("node {}", nodes[0]);
  if (nodes.size() > kListed) return fmt::format("{} nodes", nodes.size());
  const std::vector<std::uint32_t> first(nodes.begin(), nodes.end() - 1);
  return fmt::format("nodes {} and {}", fmt::join(first, ", "), nodes.back());
}

/// What an event does to the cluster, for a sentence; empty if it makes nothing fail.
std::string fault_text(const EventConfig& e) {
  const char* were =
      e.crash.size() + e.pause.size() + e.cut_off.size() + e.slow.size() == 1 ? "was" : "were";
  if (!e.crash.empty()) return fmt::format("{} {} down", nodes_text(e.crash), were);
  if (!e.outage.empty()) return fmt::format("{} was down", fmt::join(e.outage, " and "));
  if (!e.pause.empty()) return fmt::format("{} {} paused", nodes_text(e.pause), were);
  if (!e.cut_off.empty()) return fmt::format("{} {} cut off", nodes_text(e.cut_off), were);
  if (!e.slow.empty()) return fmt::format("{} {} slow", nodes_text(e.slow), were);
  if (e.has_partition) return "the network was parted";
  return e.loss ? "messages got lost" : "";
}

/// A part of the latency, with the words that describe it in a sentence.
struct LatencyShare {
  const char* name;
  const char* words;
};
constexpr std::array<LatencyShare, 6> kLatencyParts{{
    {"queue", "waiting at nodes"},
    {"service", "being served"},
    {"network", "on the network"},
    {"retry", "on attempts that failed"},
    {"straggler", "waiting for the last of several answers"},
    {"client_wait", "at the client, before it was sent"},
}};

class Diagnoser {
 public:
  Diagnoser(const Json& metrics, const Scenario& scenario)
      : metrics_(metrics),
        scenario_(scenario),
        copies_(static_cast<double>(scenario.store().replicas())),
        farthest_us_(seconds(farthest(scenario.cluster)) * 1e6),
        events_(scenario.events),
        timeout_s_(seconds(scenario.clients.timeout)),
        some_slow_(some_slow(scenario)),
        some_away_(some_away(scenario)),
        busiest_(number(metrics, "/hotspot/node/max")),
        mean_(number(metrics, "/hotspot/node/mean")) {}

  Diagnosis all() const {
    double whole = 0;
    std::array<double, kLatencyParts.size()> took{};
    for (std::size_t i = 0; i < kLatencyParts.size(); ++i) {
      took[i] = of_slowest(kLatencyParts[i].name);
      if (std::isfinite(took[i])) whole += took[i];
    }
    const double offered = number(metrics_, "/requests/offered");
    const double failed = number(metrics_, "/requests/failed/total") / offered;
    if (!(offered > 0) || (whole <= 0 && !(failed > 0))) {
      return {Bottleneck::none, "No request was measured."};
    }
    const auto most = static_cast<std::size_t>(std::ranges::max_element(took) - took.begin());
    const bool many_failed = failed > 0.01;
    std::string text;
    if (whole > 0) {
      text = fmt::format("The slowest 1% of the {}requests took {} on average, {} of it {}.",
                         many_failed ? "completed " : "", readable_us(whole),
                         readable_percent(took[most] / whole), kLatencyParts[most].words);
    }
    // Nodes refuse requests when their queues are full, and clients may give up because of long
    // queues. So both are signs of full queues.
    const bool refused = number(metrics_, "/requests/failed/rejected") > 0.01 * offered;
    const std::string_view part = kLatencyParts[most].name;
    const double throttled = number(metrics_, "/requests/failed/throttled") / offered;
    if (throttled > 0.01 && throttled > failed / 2) {
      return {Bottleneck::throttled,
              fmt::format("{}{}{} failed, most of them refused for want of capacity units. {}",
                          text, text.empty() ? "" : " ", readable_percent(failed), of_units()),
              of_units()};
    }
    if (const std::string work = many_failed ? work_beyond_time_out() : ""; !work.empty()) {
      return {Bottleneck::timeout,
              fmt::format("{} of the requests failed, {}. {}", readable_percent(failed),
                          how_failed(), work),
              work};
    }
    const bool queues = refused || part == "queue" || (part == "retry" && busiest_ > kFull) ||
                        (many_failed && disk_is_full());
    Diagnosis why = queues && !down() ? of_queues() : of_part(part);
    why.cause = why.text;
    why.text = (text.empty() ? "" : text + " ") + why.text;
    const std::string fault = many_failed ? fault_of_failures() : "";
    if ((part == "retry" || many_failed) && why.what != Bottleneck::retries && some_away_ &&
        fault.empty()) {
      why.text += " Some nodes were away at times, and the others had their load.";
    }
    // Beside the failed requests, some may have waited until the end of the run.
    const double waiting = number(metrics_, "/requests/latency_us/never_fraction") - failed;
    if (waiting > 0.01) {
      why.text = fmt::format("{} of the requests were still waiting when the run ended. {}",
                             readable_percent(number(metrics_, "/requests/in_flight") / offered),
                             why.text);
    }
    if (!many_failed) return why;
    if (!fault.empty() && why.what != Bottleneck::slow_node) {
      why.what = Bottleneck::fault;
      // What the completed requests waited for explains the failures only if queues were full.
      why.cause = fmt::format("Most of them failed {}.{}", fault.substr(fault.find("while")),
                              queues ? " " + why.cause : "");
    }
    why.text = fmt::format("{} of the requests failed, {}{}. {}", readable_percent(failed),
                           how_failed(), fault, why.text);
    return why;
  }

 private:
  static constexpr double kFull = 0.9;
  // How many times the mean load a partition must have to be called hot.
  static constexpr double kMany = 10;

  static Duration farthest(const ClusterConfig& c) {
    if (c.topology.regions > 1) return c.network.cross_region;
    return c.topology.zones > 1 ? c.network.cross_zone : c.network.same_zone;
  }

  /// Whether the config makes any node slow. If it does not, a node may still take longer per
  /// request, but only because its requests differ from those of other nodes.
  static bool some_slow(const Scenario& e) {
    return std::ranges::any_of(e.cluster.classes,
                               [](const NodeClassConfig& c) { return c.speed.has_value(); }) ||
           std::ranges::any_of(e.events, [](const EventConfig& v) { return !v.slow.empty(); }) ||
           std::ranges::any_of(e.faults,
                               [](const FaultConfig& f) { return f.what == RandomFault::slow; });
  }

  static bool some_away(const Scenario& e) {
    return std::ranges::any_of(e.events,
                               [](const EventConfig& v) {
                                 return !v.crash.empty() || !v.outage.empty() || !v.pause.empty() ||
                                        !v.cut_off.empty() || v.has_partition;
                               }) ||
           std::ranges::any_of(e.faults,
                               [](const FaultConfig& f) { return f.what != RandomFault::slow; });
  }

  /// What the clients of most failed requests saw.
  std::string how_failed() const {
    constexpr std::array<LatencyShare, 4> kHow{{{"timeout", "without an answer in time"},
                                                {"rejected", "refused by full queues"},
                                                {"throttled", "refused for want of capacity units"},
                                                {"unavailable", "since too few replicas were up"}}};
    const auto count = [&](const LatencyShare& how) {
      return number(metrics_, fmt::format("/requests/failed/{}", how.name).c_str());
    };
    const LatencyShare& most = *std::ranges::max_element(kHow, std::less{}, count);
    const bool all = count(most) == number(metrics_, "/requests/failed/total");
    return fmt::format("{} of them {}", all ? "all" : "most", most.words);
  }

  /// Names the event during which most requests failed, if they failed more than twice as often
  /// then as at other times: ", and 98% while node 3 was down (2.0s to 5.0s)". Else empty.
  std::string fault_of_failures() const {
    const std::vector<double> failed = numbers(metrics_, "/timeline/failed");
    const double interval_s = number(metrics_, "/timeline/interval_s");
    const double all = std::accumulate(failed.begin(), failed.end(), 0.0);
    const double run_s = number(metrics_, "/window/end_s");
    double most = 0.5;
    std::string text;
    for (const EventConfig& e : events_) {
      const std::string fault = fault_text(e);
      if (fault.empty()) continue;
      const double from_s = seconds(e.at);
      const double to_s = e.lasting ? std::min(from_s + seconds(*e.lasting), run_s) : run_s;
      double during = 0;
      double during_s = 0;
      for (std::size_t i = 0; i < failed.size(); ++i) {
        const double begins_s = interval_s * static_cast<double>(i);
        // Clients may find out a time-out later.
        if (begins_s + interval_s <= from_s || begins_s >= to_s + timeout_s_) continue;
        during += failed[i];
        during_s += interval_s;
      }
      const double other_s = interval_s * static_cast<double>(failed.size()) - during_s;
      if (during <= most * all) continue;
      if (during < all && during * other_s <= 2 * (all - during) * during_s) continue;
      most = during / all;
      text = fmt::format(", and {} while {} ({} to {})", readable_percent(most), fault,
                         readable_seconds(from_s), readable_seconds(to_s));
    }
    return text;
  }

  /// Why requests were refused for want of units, and what helps.
  std::string of_units() const {
    if (2 * number(metrics_, "/capacity/throttled_while_underused") <
        number(metrics_, "/capacity/throttled")) {
      return "More units help, or fewer requests (/store/capacity).";
    }
    return fmt::format(
        "The units of one partition run out while others have some left: it has {} of the "
        "requests. A finer partition key spreads them, or salts do.",
        readable_percent(number(metrics_, "/hotspot/partition/hottest/0/share")));
  }

  /// Says that the work of an operation takes longer than its clients wait; empty if none does.
  std::string work_beyond_time_out() const {
    if (2 * number(metrics_, "/requests/failed/timeout") <
        number(metrics_, "/requests/failed/total")) {
      return {};
    }
    const std::vector<std::string> all = too_slow_for_clients(scenario_, estimate(scenario_).pilot);
    if (all.empty()) return {};
    return fmt::format("The time-out is too short for the work: {} (/clients/timeout).",
                       all.front());
  }

  double of_slowest(const char* part) const {
    return number(metrics_,
                  fmt::format("/requests/latency_parts_us/slowest_1_percent/{}", part).c_str());
  }
  bool down() const {
    return number(metrics_, "/requests/failed/unavailable") >
           number(metrics_, "/requests/failed/total") / 2;
  }

  std::string hottest(const char* what, const char* field) const {
    const Json::json_pointer at{fmt::format("/hotspot/{}/hottest/0/{}", what, field)};
    if (!metrics_.contains(at)) return "";
    const Json& value = metrics_.at(at);
    return value.is_string() ? value.get<std::string>() : value.dump();
  }

  bool disk_is_full() const { return number(metrics_, "/storage/disk_utilisation") > kFull; }
  /// What jobs wait for besides servers, if that is most of their wait.
  std::optional<Diagnosis> of_storage() const {
    const double disk_us = number(metrics_, "/storage/disk_wait_mean_us");
    const double misses = number(metrics_, "/storage/miss_fraction");
    if (disk_is_full() || (misses > 0.001 && disk_us > of_slowest("queue") / 2)) {
      return Diagnosis{
          Bottleneck::disk,
          fmt::format("The disk: {} of the reads don't find their record in memory, and wait {} "
                      "for it on average. More memory helps (/cluster/node/memory), or more "
                      "nodes.",
                      readable_percent(misses), readable_us(disk_us))};
    }
    const double log_us = number(metrics_, "/storage/log_wait_mean_us");
    if (busiest_ < kFull && log_us > number(metrics_, "/requests/latency_parts_us/all/queue") / 2) {
      return Diagnosis{Bottleneck::log,
                       fmt::format("The log: a write waits {} on average until it is on disk "
                                   "(/cluster/node/log).",
                                   readable_us(log_us))};
    }
    return {};
  }

  Diagnosis of_queues() const {
    if (const std::optional<Diagnosis> storage = of_storage()) return *storage;
    const std::string node =
        fmt::format("node {} in {}", hottest("node", "id"), hottest("node", "name"));
    const std::string busy = fmt::format("{} is busy for {} of the time, the mean node for {}",
                                         node, readable_percent(busiest_), readable_percent(mean_));
    // If all nodes have about the same to do, a queue grows long only where they are really busy.
    const bool alike = mean_ > 0.75 * busiest_;
    if (busiest_ < (alike ? 0.7 : 0.5)) {
      return {
          Bottleneck::bursts,
          fmt::format("No node is busy for more than {} of the time: requests come in bursts, or "
                      "wait behind long ones.",
                      readable_percent(busiest_))};
    }
    if (alike) {
      return {
          Bottleneck::all_nodes,
          fmt::format("All nodes have much to do: {}. More nodes help, or fewer requests.", busy)};
    }
    if (const auto slow = slow_node(metrics_); slow && some_slow_) {
      return {Bottleneck::slow_node,
              fmt::format("A slow node: {}, and it takes {:.1f} times as long as the others for a "
                          "request.",
                          busy, slow->times)};
    }
    const double key = number(metrics_, "/hotspot/key/hottest/0/share");
    const double of_busy = number(metrics_, "/hotspot/node/hottest/0/share");
    // The key's load is divided among its copies. If a single copy is a large part of what the
    // busiest node does, the key is the cause.
    if (key / copies_ > 0.4 * of_busy) {
      return {Bottleneck::hot_key,
              fmt::format("A hot key: {} has {} of the requests, and {}. More nodes don't help; "
                          "copies, salts or a cache do.",
                          hottest("key", "name"), readable_percent(key), busy)};
    }
    const double partition = number(metrics_, "/hotspot/partition/hottest/0/share");
    if (partition / copies_ > 0.4 * of_busy &&
        number(metrics_, "/hotspot/partition/max_over_mean") > kMany) {
      return {Bottleneck::hot_partition,
              fmt::format("A hot partition: one has {} of the requests, and {}. No single key does "
                          "that ({} has {} of the requests): a finer partition key spreads them, "
                          "or salts do.",
                          readable_percent(partition), busy, hottest("key", "name"),
                          readable_percent(key))};
    }
    return {
        Bottleneck::uneven,
        fmt::format("The load is uneven: {}. No single key does that ({} has {} of the requests), "
                    "but where keys are placed.",
                    busy, hottest("key", "name"), readable_percent(key))};
  }

  Diagnosis of_part(std::string_view part) const {
    if (part == "network") {
      // A request crosses the network up to four times: to a coordinator, to a replica, and back.
      // If it takes more than twice the time of that, distance alone can't be the reason.
      if (of_slowest("network") > 8 * farthest_us_) {
        return {
            Bottleneck::interface,
            "The way is much shorter: messages take long to pass the nodes' interfaces, or wait "
            "for others there (/cluster/network/bandwidth), or are delayed at random "
            "(/cluster/network/jitter)."};
      }
      return {Bottleneck::distance, "That is the way itself: between zones or regions, and back."};
    }
    if (part == "straggler") {
      const double touched = number(metrics_, "/requests/partitions_touched");
      return {Bottleneck::straggler,
              fmt::format("{}, and the last one ends the wait.",
                          touched > 1.5
                              ? fmt::format("A request asks {:.3g} partitions on average", touched)
                              : std::string{"Several copies have to answer"})};
    }
    if (part == "retry" || part == "queue") {
      return {Bottleneck::retries,
              "Nodes were down, or messages got lost: clients found out by their time-outs."};
    }
    if (part == "client_wait") {
      return {Bottleneck::clients, "The servers have no part in that."};
    }
    return {Bottleneck::work, "That is the work itself: nobody stands in its way."};
  }

  const Json& metrics_;
  const Scenario& scenario_;
  double copies_;
  double farthest_us_;
  std::span<const EventConfig> events_;
  double timeout_s_;
  bool some_slow_;
  bool some_away_;
  double busiest_;
  double mean_;
};

}  // namespace

std::string_view name_of(Bottleneck what) {
  constexpr std::array<std::string_view, 18> kNames{
      "none",   "hot_key",   "slow_node", "hot_partition", "uneven",    "all_nodes",
      "bursts", "interface", "distance",  "straggler",     "throttled", "retries",
      "work",   "clients",   "disk",      "log",           "fault",     "timeout"};
  return kNames[static_cast<std::size_t>(what)];
}

std::optional<SlowNode> slow_node(const Json& metrics) {
  constexpr double kSlow = 1.5;
  const std::vector<double> busy = numbers(metrics, "/hotspot/node/loads");
  const std::vector<double> requests = numbers(metrics, "/hotspot/node_requests/loads");
  const Json::json_pointer by{"/hotspot/node/loads_by"};
  if (!metrics.contains(by) || metrics.at(by) != "id" || busy.size() != requests.size()) return {};
  std::vector<double> each;
  for (std::size_t i = 0; i < busy.size(); ++i) {
    if (requests[i] > 0) each.push_back(busy[i] / requests[i]);
  }
  const auto id = static_cast<std::size_t>(number(metrics, "/hotspot/node/hottest/0/id"));
  if (each.size() < 3 || id >= busy.size() || !(requests[id] > 0)) return {};
  std::ranges::nth_element(each, each.begin() + static_cast<std::ptrdiff_t>(each.size() / 2));
  const double times = busy[id] / requests[id] / each[each.size() / 2];
  return times > kSlow ? std::optional{SlowNode{id, times}} : std::nullopt;
}

Diagnosis bottleneck_of(const RunMetrics& metrics, const Scenario& scenario) {
  return Diagnoser{metrics.json(), scenario}.all();
}

}  // namespace shardsim
