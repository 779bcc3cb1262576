#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <utility>

#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/scenario/run_estimate.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/search/candidate_changes.h"

namespace shardsim {

namespace {

/// Derives candidate config changes from one run's metrics, with one function per bottleneck.
class LikelyChanges {
 public:
  LikelyChanges(const ConfigFile& config, const RunMetrics& metrics)
      : scenario_(*config.first),
        resolved_(resolved_settings(*config.first, config.file)),
        m_(metrics) {}

  std::vector<CandidateChange> changes_for_bottleneck(const Diagnosis& diagnosis) && {
    const Bottleneck cause = diagnosis.what;
    // For the other bottlenecks, the system's own changes are the likely ones.
    if (m_[kRouterUtilization] > kTargetMeanCpu) propose_more_routers();
    if (m_[kMaxCacheUtilization] > kTargetMeanCpu) propose_more_cache_cores();
    if (cause == Bottleneck::empty_cache) propose_fuller_cache();
    if (cause == Bottleneck::slow_node) propose_avoiding_slow_node();
    if (cause == Bottleneck::migration) propose_slower_migration();
    if (cause == Bottleneck::all_nodes || m_.value_or(kMeanCpuDemand, 0) > 1) propose_more_nodes();
    if (m_[kWastedWork] > 0.5 &&
        (!scenario_.has_static_cluster_and_placement() || m_.events() != nullptr))
      propose_end_of_retry_storm();
    if (cause == Bottleneck::straggler || cause == Bottleneck::distance) propose_faster_reads();
    if (cause == Bottleneck::throttled || m_[kCapacityUtilization] > kTargetMeanCpu)
      propose_more_capacity_units();
    if (cause == Bottleneck::retries || cause == Bottleneck::fault || cause == Bottleneck::election)
      propose_fault_tolerance();
    if (cause == Bottleneck::hot_partition || cause == Bottleneck::uneven)
      propose_more_partitions();
    if (cause == Bottleneck::timeout) propose_longer_timeout();
    if (cause == Bottleneck::consumer) propose_more_salts();
    const NodeConfig& node = scenario_.cluster.node;
    if (cause == Bottleneck::interface) {
      const double mbit_per_s = scenario_.cluster.network.bandwidth.bits_per_second / 1e6;
      add_candidate_setting_change("faster network interfaces", "/cluster/network/bandwidth",
                                   fmt::format("\"{:.0f}Mbit/s\"", 10 * mbit_per_s),
                                   "a network upgrade");
    }
    if (cause == Bottleneck::disk && node.storage.write_bandwidth.count > 0) {
      add_candidate_setting_change(
          "twice the write bandwidth", "/cluster/node/disk/write_bandwidth",
          fmt::format("\"{}/s\"", text_of(Bytes{2 * node.storage.write_bandwidth.count})),
          "a disk upgrade of every node");
    }
    if (cause == Bottleneck::disk && node.storage.reads_from_disk()) {
      add_candidate_setting_change("twice the memory", "/cluster/node/memory",
                                   2 * node.storage.memory.count, "a memory upgrade of every node");
    }
    if (cause == Bottleneck::row_lock && node.contention.lock_hold.mean() != 0ns) {
      add_candidate_setting_change("shorter transactions", "/cluster/node/lock_hold", R"("0s")",
                                   "the application must commit in one round trip");
    }
    if (m_["/metrics/requests/failed/rejected"] > 0)
      add_candidate_setting_change("longer queues", "/cluster/node/queue",
                                   std::max(1000.0, 10.0 * node.queue));
    return std::move(all_);
  }

 private:
  static constexpr double kTargetMeanCpu = 0.6;

  double numeric_setting_at(std::string_view pointer) const {
    const JsonValue* value = value_at(resolved_, pointer);
    return value == nullptr || !value->is_number() ? 0 : value->number();
  }
  /// `json` is a number or JSON text.
  void add_candidate_setting_change(std::string name, std::string setting, const auto& json,
                                    std::string drawback = {}) {
    all_.push_back(
        {std::move(name), {{std::move(setting), fmt::format("{}", json)}}, std::move(drawback)});
  }

  void propose_end_of_retry_storm() {
    add_candidate_setting_change("a retry budget", "/clients/retry_budget", "{}",
                                 "fewer failed attempts are retried");
    add_candidate_setting_change("shedding by deadline", "/cluster/node/shedding", R"("deadline")",
                                 "requests must carry their deadline to the nodes");
    if (scenario_.clients.retries > 0)
      add_candidate_setting_change("no retries", "/clients/retries", "0",
                                   "every failed attempt is an error");
  }

  /// The fault stays, and requests do without the node.
  void propose_avoiding_slow_node() {
    all_.push_back({"reads at the fastest replicas",
                    {{"/store/replication/replica_choice", R"("c3")"},
                     {"/store/replication/read_from", R"("quorum")"}}});
    add_candidate_setting_change("load-aware replica choice", "/store/replication/replica_choice",
                                 R"("c3")");
    add_candidate_setting_change("hedged reads", "/clients/hedge", "{}");
    if (propose_replicas_for(1))
      all_.back().settings.emplace_back("/store/replication/replica_choice", R"("c3")");
  }

  /// Proposes enough replicas for a majority without `down` of them, unless there are as many.
  bool propose_replicas_for(std::size_t down) {
    const auto wanted =
        std::min({2 * down + 1, kMaxReplicas, static_cast<std::size_t>(scenario_.cluster.nodes)});
    if (static_cast<double>(wanted) <= numeric_setting_at("/store/replication/replicas"))
      return false;
    const std::string majority = fmt::format("{}", wanted / 2 + 1);
    all_.push_back({fmt::format("replication factor {}", wanted),
                    {{"/store/replication/replicas", fmt::format("{}", wanted)},
                     {"/store/replication/read_quorum", majority},
                     {"/store/replication/write_quorum", majority}},
                    fmt::format("each record is stored {} times", wanted)});
    return true;
  }

  void propose_slower_migration() {
    const char* pointer = "/store/rebalance/throttle";
    const JsonValue* value = value_at(resolved_, pointer);
    if (value == nullptr) return;
    std::string_view unit = value->text;
    const double size = consume_double(unit).value_or(0);
    add_candidate_setting_change("slower migration", pointer,
                                 fmt::format("\"{}{}\"", plain_number(size / 4), unit),
                                 "rebalancing takes longer");
  }

  void propose_more_nodes() {
    const double mean_cpu =
        std::max(estimate_run_cost(scenario_).mean_utilisation, m_.value_or(kMeanCpuDemand, 0));
    const double nodes = mean_cpu / kTargetMeanCpu * scenario_.cluster.nodes;
    if (nodes > scenario_.cluster.nodes) all_.push_back(change_of_cluster_size(scenario_, nodes));
  }

  /// Saturated routers do not show their demand, so it comes from a pilot run.
  void propose_more_routers() {
    const std::uint32_t now = scenario_.cluster.routers.count.value_or(0);
    const Pilot pilot = estimate_run_cost(scenario_).pilot;
    const double demand =
        std::max(pilot.rate / pilot.limit_of(ResourceKind::routers), m_[kRouterUtilization]);
    const auto count = static_cast<std::uint32_t>(std::ceil(demand / kTargetMeanCpu * now));
    if (count <= now) return;
    add_candidate_setting_change(fmt::format("{} routers", count), "/cluster/routers/count", count,
                                 format_counted_noun(count - now, "more router"));
  }

  /// More caches would lower the hit ratio or, with routing by key, not divide a hot key.
  void propose_more_cache_cores() {
    const Pilot pilot = estimate_run_cost(scenario_).pilot;
    const double demand =
        std::max(pilot.rate / pilot.limit_of(ResourceKind::caches), m_[kMaxCacheUtilization]);
    const auto cores = static_cast<std::uint32_t>(std::ceil(
        demand / kTargetMeanCpu * m_["/metrics/caches/cores"] / m_["/metrics/caches/count"]));
    add_candidate_setting_change(fmt::format("{} cores per cache", cores), "/store/caches/cores",
                                 cores, "larger cache machines");
  }

  void propose_fuller_cache() {
    const bool has_failed = m_[kFaultMisses] > m_[kColdMisses];
    for (std::size_t i = 0; value_at(resolved_, fmt::format("/store/mitigations/{}", i)) != nullptr;
         ++i) {
      const std::string cache = fmt::format("/store/mitigations/{}/", i);
      const JsonValue* filling = value_at(resolved_, cache + "filling");
      if (filling == nullptr) continue;
      if (!has_failed)
        add_candidate_setting_change("a warm cache", cache + "warm", "true",
                                     "the cache must be filled before it gets traffic");
      if (filling->text == "look_aside")
        add_candidate_setting_change("a read-through cache", cache + "filling", R"("read_through")",
                                     "the cache must read the store itself");
    }
    if (!has_failed) return;
    add_candidate_setting_change("ejecting failed caches", "/store/caches/eject", "true",
                                 "the other caches take their load");
    propose_more_nodes();
  }

  /// Proposes enough partitions that the placement of a single one hardly affects balance.
  void propose_more_partitions() {
    constexpr double kPartitionsPerNode = 100;
    const char* pointer = "/store/placement/partitions";
    const double now = partition_count_at(resolved_, pointer, scenario_);
    const double wanted = kPartitionsPerNode * scenario_.cluster.nodes;
    if (now != 0 && now < wanted)
      add_candidate_setting_change(fmt::format("{} partitions", wanted), pointer, wanted);
  }

  /// Proposes a client timeout of twice the unloaded latency of the slowest operation.
  void propose_longer_timeout() {
    const double wanted_s = std::ceil(2 * std::ranges::max(unloaded_mean_latencies_s(scenario_)));
    if (wanted_s <= seconds(scenario_.clients.timeout)) return;
    add_candidate_setting_change("longer client timeout", "/clients/timeout",
                                 fmt::format("\"{}s\"", wanted_s));
  }

  /// Spreads a hot partition over more consumers. The system itself offers the first salts.
  void propose_more_salts() {
    const std::string pointer = fmt::format("/{}/salts", scenario_.system().name);
    const double salts = 4 * numeric_setting_at(pointer);
    if (salts > 4) add_candidate_setting_change(fmt::format("{} salts", salts), pointer, salts);
  }

  void propose_faster_reads() {
    if (numeric_setting_at("/store/replication/read_quorum") > 1) {
      add_candidate_setting_change("read quorum of 1", "/store/replication/read_quorum", "1",
                                   "reads may be stale");
    }
    add_candidate_setting_change("nearest replica", "/store/replication/replica_choice",
                                 R"("nearest")");
    add_candidate_setting_change("hedged reads", "/clients/hedge", "{}");
  }

  /// Proposes enough provisioned capacity units for all requests, plus 50%.
  void propose_more_capacity_units() {
    const double offered = std::max(m_.value_or("/metrics/requests/offered", 0), 1.0);
    const double served =
        std::max(1 - m_.value_or("/metrics/requests/failed/throttled", 0) / offered, 0.01);
    // Burst capacity hides a part of the demand from the throttled share.
    const double factor = 1.5 * std::max(1 / served, m_.value_or(kCapacityUtilization, 0));
    for (const char* kind : {"read", "write"}) {
      const std::string pointer = fmt::format("/store/capacity/{}_units", kind);
      const JsonValue* value = value_at(resolved_, pointer);
      if (value == nullptr) continue;
      std::string_view unit = value->text;
      const double rate = consume_double(unit).value_or(0);
      add_candidate_setting_change(
          fmt::format("more {} units", kind), pointer,
          fmt::format("\"{}{}\"", plain_number(std::ceil(rate * factor), 3), unit),
          "more capacity units");
    }
  }

  /// Proposes replication, quorum and client settings that mask down nodes and lost messages.
  void propose_fault_tolerance() {
    // A majority of the replicas must survive the largest simultaneous failure.
    std::size_t down = 1;
    for (const EventConfig& e : scenario_.events) {
      down = std::max({down, e.crash.size(), e.pause.size(), e.cut_off.size()});
    }
    propose_replicas_for(down);
    if (m_.value_or("/metrics/requests/failed/unavailable", 0) > 0) {
      add_candidate_setting_change("sloppy quorum", "/store/replication/sloppy_quorum", "true",
                                   "reads may be stale");
    }
    if (numeric_setting_at("/clients/retries") < 3)
      add_candidate_setting_change("3 retries", "/clients/retries", "3");
    // A timeout of ten times the median rarely hits a healthy request, and retries start early.
    const double median_us = m_.value_or("/metrics/requests/latency_us/p50", 0);
    const double timeout_us = seconds(scenario_.clients.timeout) * 1e6;
    const double shorter_ms = std::ceil(10 * median_us / 1e3);
    if (median_us > 0 && std::isfinite(median_us) && shorter_ms * 1e3 < timeout_us / 2) {
      add_candidate_setting_change("shorter client timeout", "/clients/timeout",
                                   fmt::format("\"{}ms\"", shorter_ms));
    }
    if (seconds(scenario_.cluster.failure_detection) > 0.1) {
      add_candidate_setting_change("faster failure detection", "/cluster/failure_detection",
                                   R"("100ms")");
    }
  }

  const Scenario& scenario_;
  JsonValue resolved_;
  MetricValues m_;
  std::vector<CandidateChange> all_;
};

/// Appends every leaf setting at or below `pointer`, with its value.
void add_leaf_settings(const JsonValue& value, const std::string& pointer, Selection& all) {
  if (!value.is_object()) all.emplace_back(pointer, compact_json_text(value));
  for (const auto& [name, member] : value.members) {
    add_leaf_settings(member, pointer + "/" + escape_pointer_segment(name), all);
  }
}

}  // namespace

std::vector<CandidateChange> likely_mitigations(const ConfigFile& config,
                                                const Diagnosis& diagnosis,
                                                const RunMetrics& metrics) {
  return LikelyChanges{config, metrics}.changes_for_bottleneck(diagnosis);
}

std::vector<CandidateChange> changes_resetting_settings_to_defaults(const ConfigFile& config) {
  const JsonValue& own = config.points.front().config;
  Selection given;
  for (const char* section : {"/store", "/clients", "/cluster/node/queue",
                              "/cluster/node/queue_order", "/cluster/node/shedding"}) {
    if (const JsonValue* value = value_at(own, section)) add_leaf_settings(*value, section, given);
  }
  if (given.empty()) return {};
  JsonValue plain = JsonValue::of_object();
  for (const char* kept : {"system", "workload"}) {
    if (const JsonValue* value = own.find(kept)) plain.members.emplace_back(kept, *value);
  }
  auto [usual, report] = read_scenario(plain, config.file, config.folder, *config.registries);
  if (!report.errors.empty()) return {};
  const JsonValue defaults = resolved_settings(usual, config.file);
  std::vector<CandidateChange> all;
  for (const auto& [pointer, value] : given) {
    const JsonValue* before = value_at(defaults, pointer);
    if (before == nullptr || before->is_object()) continue;
    const std::string text = compact_json_text(*before);
    if (text != value) all.push_back({full_selection_text({{pointer, text}}), {{pointer, text}}});
  }
  return all;
}

bool can_setting_fix_bottleneck(Bottleneck cause, std::string_view setting) {
  using enum Bottleneck;
  const auto begins = [setting](auto... prefixes) {
    return (setting.starts_with(prefixes) || ...);
  };
  const auto is = [cause](auto... causes) { return ((cause == causes) || ...); };
  if (is(migration)) return begins("/store/rebalance");
  if (begins("/events", "/faults")) return false;
  if (!begins("/store", "/cluster", "/clients")) {  // the system's own section
    return !is(none, slow_node, throttled, retries, fault, election);
  }
  if (begins("/store/replication")) return !is(none, row_lock, consumer, throttled, routers);
  return (is(hot_key, hot_core) && begins("/store") && !begins("/store/placement")) ||
         (is(row_lock) && begins("/store/mitigations", "/cluster/node/lock_hold")) ||
         (is(hot_partition) && begins("/store")) || (is(uneven) && begins("/store/placement")) ||
         (is(all_nodes) && begins("/cluster/nodes", "/clients/retry_budget", "/clients/retries",
                                  "/cluster/node/shedding")) ||
         (is(routers) && (begins("/cluster/routers") || begins("/store/caches"))) ||
         (is(empty_cache) && begins("/store/mitigations", "/store/caches", "/cluster/nodes")) ||
         (is(bursts) && begins("/cluster/node/queue")) ||
         (is(interface) && begins("/cluster/network")) ||
         (is(distance, straggler, slow_node) && begins("/clients/hedge")) ||
         (is(throttled) && begins("/store/capacity", "/store/mitigations")) ||
         (is(disk) && begins("/cluster/node")) || (is(log) && begins("/cluster/node/log")) ||
         (is(retries, fault, election) && begins("/cluster/failure_detection")) ||
         (is(bursts, retries, fault, election, work, timeout, clients) && begins("/clients"));
}

}  // namespace shardsim
