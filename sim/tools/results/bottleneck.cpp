#include "sim/tools/results/bottleneck.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <vector>

#include "sim/cluster/schema_facts.h"
#include "sim/config/readable.h"
#include "sim/metrics/resource_kinds.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/plausibility.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/results/cache_findings.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/recorded_waits.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/results/served_cpu.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The JSON array of numbers at `pointer`, with NaN for null; empty if it is missing.
std::vector<double> read_json_number_list(const Json& from, const char* pointer) {
  std::vector<double> all;
  for (const Json& x : from.value(Json::json_pointer{pointer}, Json::array())) {
    all.push_back(number_of_json(x).value_or(NAN));
  }
  return all;
}

/// The last segment of a metric's path, and the wording for that metric in diagnosis text.
struct MetricWords {
  std::string name;
  const char* words;
};

class BottleneckDiagnoser {
 public:
  BottleneckDiagnoser(const RunMetrics& metrics, const Scenario& scenario)
      : m_(metrics), scenario_(scenario) {
    const std::array<MetricWords, 7> parts{{{"queue", "queueing"},
                                            {"service", "service time"},
                                            {"network", "network time"},
                                            {"retry", "failed attempts"},
                                            {"straggler", "waiting for the slowest reply"},
                                            {"client_wait", "waiting at the client"},
                                            {"lock", "waiting for or holding row locks"}}};
    for (const MetricWords& part : parts) tail_us_ += tail_latency_component_us(part.name);
    largest_ = std::ranges::max(
        parts, {}, [this](auto& part) { return tail_latency_component_us(part.name); });
    waits_ = find_main_waits();
  }

  Diagnosis diagnose() const {
    if (!(offered_ > 0) || (tail_us_ <= 0 && !(failed_ > 0) && !diagnose_saturated_caches(m_))) {
      return {.text = "No request was measured.", .details = "No request was measured."};
    }
    const Finding found = find_main_bottleneck();
    std::vector<std::string> sentences{describe_error_rate(), describe_tail_latency(),
                                       found.advice};
    std::erase(sentences, "");
    const std::string details = fmt::format("{}", fmt::join(sentences, " "));
    Diagnosis diagnosis{found.what,  capitalized(found.cause) + ". " + details,
                        found.cause, details,
                        found.node,  found.has_hot_key};
    for (const Finding& other : find_other_causes(found)) {
      diagnosis.text += " Also: " + other.cause + ".";
      diagnosis.others.push_back({.what = other.what, .cause = other.cause, .node = other.node});
    }
    return diagnosis;
  }

 private:
  using Of = RecordedWait::Of;
  /// Utilization at which a log consumer counts as saturated. The measured value stays just below
  /// 1, however far the consumer falls behind.
  static constexpr double kConsumerSaturated = 0.95;
  /// Error rate above which the diagnosis explains failures rather than latency.
  static constexpr double kManyFailures = 0.01;
  /// Error rate above which it does so if the slowest requests hardly waited.
  static constexpr double kSomeFailures = 0.001;
  /// A key or partition is the cause if it makes up this much of the node's requests.
  static constexpr double kHotShareOfNode = 0.4;

  struct Finding {
    Bottleneck what{};
    std::string cause{};   ///< short description of the bottleneck; see Diagnosis::cause
    std::string advice{};  ///< suggested fix, as whole sentences; may be empty
    std::optional<std::uint32_t> node{};
    bool has_hot_key{};
  };

  static Finding finding_of(const Diagnosis& d) { return {d.what, d.cause, d.details}; }

  /// The share of all requests that failed for this cause.
  double error_rate_of_cause(const std::string& cause) const {
    return m_["/metrics/requests/failed/" + cause] / offered_;
  }
  bool has_high_error_rate() const { return failed_ > kManyFailures; }
  double tail_latency_component_us(const std::string& component) const {
    const double us = m_["/metrics/requests/latency_parts_us/slowest_1_percent/" + component];
    return std::isfinite(us) ? us : 0;
  }
  /// The share of the load that the hottest "node", "partition" or "key" has.
  double load_share_of_hottest(const std::string& node_partition_or_key) const {
    return m_["/metrics/hotspot/" + node_partition_or_key + "/hottest/0/share"];
  }
  double max_use_of(ResourceKind kind) const {
    return m_.value_or(std::string{description_of(kind).utilization}, 0);
  }

  /// Several nodes may be saturated, so the longest waits need not be at the most overloaded one.
  std::string loaded_node_clause(std::uint32_t node, double utilization) const {
    if (m_[kMaxCpu] > 1 && utilization > kLimitingUtilization)
      return fmt::format("node {:.0f} needs {} of its CPU", m_[kBusiestNode],
                         format_percent(m_[kMaxCpu]));
    return fmt::format("node {} at {} CPU", node, format_percent(utilization));
  }

  bool is_disk_saturated() const {
    return std::fmax(max_use_of(ResourceKind::disk), max_use_of(ResourceKind::disk_writes)) >
           kLimitingUtilization;
  }

  bool is_disk_limited_by_writes() const {
    return max_use_of(ResourceKind::disk_writes) > max_use_of(ResourceKind::disk);
  }

  Finding diagnose_disk_wait() const {
    if (is_disk_limited_by_writes()) {
      return {Bottleneck::disk,
              fmt::format("disk write bandwidth: the most loaded disk needs {} of it",
                          format_percent(max_use_of(ResourceKind::disk_writes))),
              "Raise /cluster/node/disk/write_bandwidth, or add nodes."};
    }
    return {Bottleneck::disk,
            fmt::format("disk: {} of reads miss memory and wait {} on average",
                        format_percent(m_["/metrics/storage/miss_fraction"]),
                        format_duration(m_["/metrics/storage/disk_wait_mean_us"] / 1e6)),
            "Add memory (/cluster/node/memory) or nodes."};
  }

  Finding find_main_bottleneck() const {
    if (error_rate_of_cause("throttled") > std::max(kManyFailures, failed_ / 2))
      return diagnose_throttling();
    if (has_high_error_rate() && 2 * error_rate_of_cause("timeout") >= failed_) {
      const auto too_slow =
          describe_operations_exceeding_timeout(scenario_, estimate_run_cost(scenario_).pilot);
      if (!too_slow.empty()) {
        return {Bottleneck::timeout, "client timeout: " + too_slow[0], "Raise /clients/timeout."};
      }
    }
    // Consumer lag does not show in the latency of any request.
    if (!has_high_error_rate() && consumer_ > std::max(kConsumerSaturated, max_cpu_) &&
        (waits_.empty() || waits_[0].cause == WaitCause::cpu)) {
      return diagnose_consumer_lag();
    }
    if (const std::optional<Finding> quota = diagnose_exceeded_quota()) return *quota;
    if (const std::optional<Diagnosis> caches = diagnose_saturated_caches(m_))
      return finding_of(*caches);
    if (waits_.empty()) return diagnose_largest_tail_latency_component();
    return diagnose_wait_at_node(waits_[0]);
  }

  /// Requests fail for one cause and are slow for another, so all lists of waits count.
  std::vector<Finding> find_other_causes(const Finding& main) const {
    constexpr std::size_t kMaxCauses = 4;
    std::vector<Finding> all{main};
    for (const auto& [of, min_share] :
         {std::pair{Of::failures, 0.1}, {Of::tail_latency, 0.2}, {Of::requests, 0.0}}) {
      for (const RecordedWait& wait : recorded_waits(m_, scenario_, of)) {
        Finding found = diagnose_wait_at_node(wait);
        const auto is_known = [&](const Finding& f) {
          return wait.fault.empty() ? f.what == found.what
                                    : f.what == found.what && f.cause.contains(wait.fault);
        };
        // Any load makes some requests queue.
        const bool is_chance = of != Of::failures && wait.fault.empty() &&
                               (found.what == Bottleneck::bursts ||
                                (of == Of::requests && wait.share < kManyFailures));
        if (wait.share < min_share || is_chance || all.size() == kMaxCauses ||
            std::ranges::any_of(all, is_known))
          continue;
        // A share covers the waits at nodes too, and the result does not store a cache's part of
        // it.
        if (!wait.at_cache && !found.cause.ends_with(wait.share_text()))
          found.cause += " " + wait.share_text();
        all.push_back(std::move(found));
      }
    }
    if (main.what != Bottleneck::consumer && consumer_ > kConsumerSaturated)
      all.push_back(diagnose_consumer_lag());
    all.erase(all.begin());
    return all;
  }

  /// Adds the node, and the key that fills its network interface or disk.
  Finding diagnose_wait_at_node(const RecordedWait& wait) const {
    Finding found = diagnose_wait(wait);
    found.node = wait.node;
    if ((found.what == Bottleneck::interface || found.what == Bottleneck::disk) && wait.key &&
        wait.key_share_of_waits >= kHotShareOfNode) {
      found.cause = hot_item_text("key ", *wait.key) + " fills the " +
                    (found.what == Bottleneck::disk ? "disk" : "network interface") +
                    fmt::format(" of node {} {}", wait.node.value_or(0), wait.share_text());
      if (found.what != Bottleneck::disk || !is_disk_limited_by_writes())
        found.advice = "A cache or hot-key replicas relieve it.";
      found.has_hot_key = true;
    }
    return found;
  }

  static std::string hot_item_text(const std::string& kind, const RecordedWait::HotItem& item) {
    const std::string name =
        item.name.starts_with(kind) ? item.name : fmt::format("{}\"{}\"", kind, item.name);
    return fmt::format("hot {} ({} of requests)", name, format_percent(item.share_of_requests));
  }

  /// The waits that explain the run, the largest first; empty if requests hardly waited.
  std::vector<RecordedWait> find_main_waits() const {
    std::vector<RecordedWait> failed = recorded_waits(m_, scenario_, Of::failures);
    if (has_high_error_rate() && !failed.empty()) return failed;
    std::vector<RecordedWait> slowest = recorded_waits(m_, scenario_, Of::tail_latency);
    double waited = 0;
    for (const RecordedWait& wait : slowest) waited += wait.share;
    const std::string& part = largest_.name;
    const bool is_wait =
        part == "queue" || part == "lock" || part == "retry" ||
        (part == "straggler" && 2 * waited * tail_us_ >= tail_latency_component_us(part));
    if (waited >= 0.5 || (is_wait && !slowest.empty())) return slowest;
    if (failed_ > kSomeFailures) return failed;
    return {};
  }

  /// The error rate with its main cause; empty if errors are rare.
  std::string describe_error_rate() const {
    const double error_rate = m_.value_or(kErrorRate, failed_);
    std::vector<std::string> causes;
    if (has_high_error_rate()) {
      const std::array<MetricWords, 4> all{{{"timeout", "timed out"},
                                            {"rejected", "were rejected by full queues"},
                                            {"throttled", "were throttled"},
                                            {"unavailable", "found too few live replicas"}}};
      const MetricWords top =
          std::ranges::max(all, {}, [this](auto& c) { return error_rate_of_cause(c.name); });
      causes.push_back(fmt::format("{} failed requests {}",
                                   error_rate_of_cause(top.name) == failed_ ? "all" : "most",
                                   top.words));
    }
    if (error_rate - failed_ > kManyFailures) {
      causes.push_back(readable_count(m_["/metrics/requests/in_flight"]) +
                       " requests were unanswered when the run ended");
    }
    if (causes.empty()) return {};
    return fmt::format("The error rate is {}: {}.", format_percent(error_rate),
                       fmt::join(causes, ", and "));
  }

  std::string describe_tail_latency() const {
    if (tail_us_ <= 0) return {};
    const std::string mean =
        fmt::format("The slowest 1% of {}requests average {}",
                    has_high_error_rate() ? "completed " : "", format_duration(tail_us_ / 1e6));
    // The components do not tell waits apart: to the sender, a paused node is network time.
    if (!waits_.empty()) return mean + ".";
    return fmt::format("{}, of which {} is {}.", mean,
                       format_percent(tail_latency_component_us(largest_.name) / tail_us_),
                       largest_.words);
  }

  Finding diagnose_throttling() const {
    if (!(m_.value_or("/metrics/capacity/throttled", 0) > 0)) {
      return {Bottleneck::throttled, "rate limit per key: requests to hot keys are throttled",
              "Use salting or a finer partition key, or raise the limit (/store/limits)."};
    }
    if (2 * m_["/metrics/capacity/throttled_while_underused"] < m_["/metrics/capacity/throttled"]) {
      return {Bottleneck::throttled, "provisioned capacity: requests are throttled",
              "Provision more units (/store/capacity), or lower the rate."};
    }
    return {Bottleneck::throttled,
            fmt::format("provisioned capacity of a hot partition ({} of requests)",
                        format_percent(load_share_of_hottest("partition"))),
            "Other partitions have spare units: use a finer partition key, or salting."};
  }

  /// Diagnoses a load above a quota that the run does not enforce yet, unless requests fail or
  /// hardware is nearly saturated.
  std::optional<Finding> diagnose_exceeded_quota() const {
    if (has_high_error_rate() || busiest_part(m_).busy > kLimitingUtilization) return {};
    const double capacity = m_.value_or(kCapacityUtilization, 0);
    const double key_rate = m_.value_or(kKeyRateUtilization, 0);
    if (std::max(capacity, key_rate) <= 1) return {};
    if (key_rate > capacity) {
      return Finding{Bottleneck::hot_key,
                     fmt::format("hot key: {} of the rate limit per key", format_percent(key_rate)),
                     "More nodes do not help; salting, a cache or a finer partition key do."};
    }
    return Finding{
        Bottleneck::throttled,
        fmt::format("provisioned capacity: the load needs {} of {}", format_percent(capacity),
                    m_.text("/metrics/capacity/sustained/limit")),
        "Requests are throttled once burst capacity runs out. Provision more "
        "(/store/capacity), or lower the rate."};
  }

  Finding diagnose_consumer_lag() const {
    return {
        Bottleneck::consumer,
        fmt::format("log consumer at {} utilization (hottest partition: {} of requests)",
                    format_percent(consumer_), format_percent(load_share_of_hottest("partition"))),
        "Consumer lag grows without bound. Each partition has one consumer, so spread the "
        "events with salting, a finer partition key or more partitions."};
  }

  Finding diagnose_wait(const RecordedWait& wait) const {
    if (wait.at_cache) {
      if (const std::optional<Diagnosis> cache = diagnose_wait_at_cache(m_, wait))
        return finding_of(*cache);
    }
    const std::string node = wait.node ? fmt::format("node {}", *wait.node) : "a router";
    const auto with_share = [&](const std::string& text) { return text + " " + wait.share_text(); };
    const auto fault_or = [&](const std::string& text) {
      return with_share(wait.fault.empty() ? text : wait.fault);
    };
    switch (wait.cause) {
      case WaitCause::none:
      case WaitCause::cpu:
        break;
      case WaitCause::network_interface:
        return {Bottleneck::interface,
                with_share("network bandwidth: the interface of " + node +
                           (wait.node_share < 0.5 ? " and others" : "")),
                "Raise /cluster/network/bandwidth, or send smaller values."};
      case WaitCause::disk:
        return diagnose_disk_wait();
      case WaitCause::log:
        return {Bottleneck::log,
                fmt::format("write-ahead log: writes wait {} on average for the flush",
                            format_duration(m_["/metrics/storage/log_wait_mean_us"] / 1e6)),
                "See /cluster/node/log."};
      case WaitCause::lock:
        return diagnose_lock_wait();
      case WaitCause::slow_node:
        return {Bottleneck::slow_node,
                fault_or(fmt::format("slow {} at {} CPU", node, format_percent(wait.node_cpu))),
                "Route reads around it, or hedge them."};
      case WaitCause::migration:
        return {Bottleneck::migration, with_share("queueing behind a migration at " + node),
                "Throttle the migration (/store/rebalance/throttle); it then takes longer."};
      case WaitCause::election:
        return {
            Bottleneck::election,
            with_share("waiting for a new leader" + (wait.fault.empty() ? "" : ": " + wait.fault)),
            "Failure detection, leases and the election timeout set the length of a failover."};
      case WaitCause::crash:
        return {Bottleneck::fault, fault_or("a crashed node")};
      case WaitCause::pause:
        return {Bottleneck::fault, fault_or("random pauses of the nodes"),
                wait.fault.empty() ? "See /cluster/node/pauses." : ""};
      case WaitCause::network_partition:
        return {Bottleneck::fault, fault_or("network partition")};
      case WaitCause::message_loss:
        return {
            wait.fault.empty() || wait.of != Of::failures ? Bottleneck::retries : Bottleneck::fault,
            fault_or("timeouts after lost messages")};
      case WaitCause::throttle:
        return diagnose_throttling();
    }
    Finding found = diagnose_cpu_queue(wait);
    if (found.what == Bottleneck::all_nodes && scenario_.has_node_failures())
      found.advice += " Some nodes were down at times, and the others took their load.";
    if (const double attempts = m_["/metrics/clients/attempts_per_request"];
        attempts > 1.5 && m_[kWastedWork] > 0.5) {
      found.cause +=
          fmt::format(", in a retry storm ({:.2f} attempts per request; {} of the work is wasted)",
                      attempts, format_percent(m_[kWastedWork]));
      found.advice += " Retries can outlast their trigger; see /clients/retry_budget.";
    }
    return found;
  }

  std::string more_cores_do_not_help() const {
    return fmt::format("Max CPU is {}, and more cores or nodes do not help",
                       format_percent(max_cpu_));
  }

  Finding diagnose_lock_wait() const {
    if (lock_ < 0.5) {
      const std::string held = readable_us(m_["/metrics/locks/hold_mean_us"]);
      return {Bottleneck::row_lock, "row locks, held for " + held + " on average",
              "Shorten the transaction (/cluster/node/lock_hold) or its commit."};
    }
    if (const std::string advice = scenario_.system_part<SchemaFacts>().table_lock_advice();
        !advice.empty()) {
      return {Bottleneck::row_lock,
              fmt::format("a table or row lock at {} utilization", format_percent(lock_)),
              more_cores_do_not_help() + ": " + advice + "."};
    }
    return {Bottleneck::row_lock,
            fmt::format("hot row: its lock is at {} utilization", format_percent(lock_)),
            more_cores_do_not_help() + "; salting, a sharded counter or a shorter commit do."};
  }

  /// Tells why the CPU queue at which requests waited is long.
  Finding diagnose_cpu_queue(const RecordedWait& wait) const {
    if (wait.at_router) {
      return {Bottleneck::routers, fmt::format("routers at {} CPU", format_percent(routers_)),
              fmt::format("Max CPU of the nodes is {}. Add routers (/cluster/routers/count), or "
                          "contact fewer shards per request.",
                          format_percent(max_cpu_))};
    }
    if (std::fmax(max_cpu_, m_[kPeakUtilization]) > kLimitingUtilization) {
      if (const std::optional<Diagnosis> caches = diagnose_empty_caches(m_))
        return finding_of(*caches);
    }
    if (core_ >= 0.5 && max_cpu_ <= 0.75 * core_) {
      return {
          Bottleneck::hot_core, fmt::format("hot core at {} utilization", format_percent(core_)),
          more_cores_do_not_help() + " a hot key; a cache, salting or a finer partition key do."};
    }
    const double mean_cpu = mean_served_cpu(m_);
    const bool by_shard = m_[kNodesPerShard] > 1;
    const auto on_node = [&](Bottleneck what, const std::string& cause, const char* advice) {
      return Finding{
          what, cause + ": " + loaded_node_clause(wait.node.value_or(0), wait.node_cpu),
          fmt::format("Mean CPU{} is {}. {}", by_shard ? " of each shard's busiest node" : "",
                      format_percent(m_[kMeanCpu]), advice)};
    };
    if (wait.key && wait.key_share_of_waits >= kHotShareOfNode) {
      return on_node(Bottleneck::hot_key, hot_item_text("key ", *wait.key),
                     "More nodes do not help; hot-key replicas, salting or a cache do.");
    }
    // Under an even load, long queues need a higher utilization than under a skewed one.
    const bool even = mean_cpu > 0.75 * wait.node_cpu;
    if (max_cpu_ < (mean_cpu > 0.75 * max_cpu_ ? 0.7 : 0.5)) {
      if (const double peak = m_[kPeakUtilization]; peak >= 0.7 && is_distinct_peak(peak, max_cpu_))
        return {Bottleneck::bursts,
                "queueing in bursts, with a peak CPU of " + format_percent(peak)};
      return {Bottleneck::bursts,
              "queueing in bursts or behind long requests, although max CPU is " +
                  format_percent(max_cpu_)};
    }
    if (even) {
      return by_shard ? on_node(Bottleneck::all_nodes, "high load on all shards",
                                "Add shards, or lower the rate.")
                      : on_node(Bottleneck::all_nodes, "high load on all nodes",
                                "Add nodes, or lower the rate.");
    }
    // The replicas of a partition share its load.
    const double node_share = by_shard
                                  ? m_[kImbalance] / m_["/metrics/hotspot/serving_nodes/count"]
                                  : load_share_of_hottest("node") *
                                        static_cast<double>(scenario_.system_properties().replicas);
    const double share = wait.partition ? wait.partition->share_of_requests : 0;
    // Among a few partitions, one is the largest by chance.
    const double over_mean = m_["/metrics/hotspot/partition/max_over_mean"];
    if (wait.partition && share > kHotShareOfNode * node_share &&
        over_mean > (share > kHotShareOfNode ? 3 : 10)) {
      return on_node(Bottleneck::hot_partition, hot_item_text("partition ", *wait.partition),
                     "Give that table a finer partition key, or salt it (/store/mitigations).");
    }
    return on_node(Bottleneck::uneven, by_shard ? "uneven load of the shards" : "uneven placement",
                   "Spread the load with more partitions or virtual nodes.");
  }

  /// Diagnoses a run in which requests hardly waited, or a stored result without `waits`.
  Finding diagnose_largest_tail_latency_component() const {
    const std::string& part = largest_.name;
    if (part == "queue" || (has_high_error_rate() && max_cpu_ > kLimitingUtilization)) {
      return diagnose_wait({.cause = is_disk_saturated() ? WaitCause::disk : WaitCause::cpu,
                            .at_router = routers_ > max_cpu_,
                            .node = static_cast<std::uint32_t>(
                                m_.value_or("/metrics/hotspot/served/hottest/0/id", 0)),
                            .node_cpu = max_cpu_});
    }
    if (part == "lock") return diagnose_lock_wait();
    if (has_high_error_rate() && scenario_.has_node_failures())
      return {Bottleneck::fault, "nodes that were down or unreachable"};
    if (part == "service") return {Bottleneck::work, "service time; no queueing"};
    const std::string share = fmt::format(
        " ({} of tail latency)", format_percent(tail_latency_component_us(part) / tail_us_));
    if (part == "retry") return {Bottleneck::retries, "retries after failed attempts" + share};
    if (part == "client_wait") return {Bottleneck::clients, "waiting at the client" + share};
    if (part == "straggler") {
      const double touched = m_["/metrics/requests/partitions_touched"];
      const std::string of =
          touched > 1.5 ? fmt::format("of {} partitions", plain_number(touched, 3)) : "replica";
      return {Bottleneck::straggler, "waiting for the slowest " + of + share};
    }
    if (std::isfinite(m_.find(kSingleShardCalls).value_or(NAN))) {
      return {Bottleneck::distance, "network round trips" + share,
              "Each statement of a transaction, each cross-shard join and each phase of a commit "
              "adds one."};
    }
    // A request crosses the network up to four times: to a coordinator, to a replica, and back.
    // Distance alone cannot explain more than twice that time.
    const ClusterConfig& c = scenario_.cluster;
    const Duration longest_hop = c.topology.regions > 1 ? c.network.cross_region
                                 : c.topology.zones > 1 ? c.network.cross_zone
                                                        : c.network.same_zone;
    if (tail_latency_component_us(part) <= 8 * microseconds(longest_hop)) {
      return {Bottleneck::distance, "network round trips" + share};
    }
    return {Bottleneck::interface, "network bandwidth or jitter" + share,
            "Distance explains far less; see /cluster/network/bandwidth and "
            "/cluster/network/jitter."};
  }

  const MetricValues m_;
  const Scenario& scenario_;
  const double offered_{m_["/metrics/requests/offered"]};
  const double failed_{error_rate_of_cause("total")};
  const double max_cpu_{max_served_cpu(m_)};
  const double consumer_{m_[kMaxConsumerUtilization]};
  const double core_{m_.value_or(kMaxCoreUtilization, 0)};
  const double lock_{m_.value_or(kMaxLockUtilization, 0)};
  const double routers_{m_.value_or(kRouterUtilization, 0)};
  double tail_us_{};
  MetricWords largest_{};            ///< the largest component of the tail latency
  std::vector<RecordedWait> waits_;  ///< see find_main_waits()
};

}  // namespace

std::string_view name_of(Bottleneck what) {
  constexpr std::array<std::string_view, 25> kNames{
      "none",      "hot_key",  "slow_node", "hot_partition", "uneven",   "all_nodes", "bursts",
      "interface", "distance", "straggler", "throttled",     "retries",  "work",      "clients",
      "disk",      "log",      "fault",     "timeout",       "consumer", "row_lock",  "hot_core",
      "routers",   "election", "migration", "empty_cache"};
  return kNames[static_cast<std::size_t>(what)];
}

std::optional<SlowNode> find_slow_node(const Json& metrics) {
  constexpr double kMinSlowdown = 1.5;
  const std::vector<double> busy = read_json_number_list(metrics, "/hotspot/served/loads");
  const std::vector<double> requests =
      read_json_number_list(metrics, "/hotspot/served/node_requests/loads");
  if (busy.empty() || busy.size() != requests.size()) return {};
  if (metrics.value("/hotspot/served/loads_by"_json_pointer, Json{}) != "id") return {};
  std::vector<double> per_request;
  for (std::size_t i = 0; i < busy.size(); ++i) {
    if (requests[i] > 0) per_request.push_back(busy[i] / requests[i]);
  }
  const std::size_t id = metrics.value("/hotspot/served/hottest/0/id"_json_pointer, busy.size());
  if (per_request.size() < 3 || id >= busy.size() || !(requests[id] > 0)) return {};
  std::ranges::sort(per_request);
  const double times = busy[id] / requests[id] / per_request[per_request.size() / 2];
  return times > kMinSlowdown ? std::optional{SlowNode{id, times}} : std::nullopt;
}

Diagnosis bottleneck_of(const RunMetrics& metrics, const Scenario& scenario) {
  return BottleneckDiagnoser{metrics, scenario}.diagnose();
}

}  // namespace shardsim
