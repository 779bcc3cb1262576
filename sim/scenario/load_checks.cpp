#include "sim/scenario/load_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/cluster/schema_facts.h"
#include "sim/config/readable.h"
#include "sim/scenario/demand.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/time_scales.h"

namespace shardsim {

namespace {

// Above this load imbalance (max/mean), adding nodes helps little.
constexpr double kImbalanceThreshold = 1.5;

std::string format_load_percent(double load_fraction) {
  return fmt::format("{:.0f}%", 100 * load_fraction);
}

Problem load_warning(std::string setting, std::string message, std::string suggestion) {
  return {Problem::Kind::warning, std::move(setting), std::move(message), std::move(suggestion)};
}

Problem lasting_overload_warning(std::string setting, std::string message, std::string suggestion) {
  Problem warning = load_warning(std::move(setting), std::move(message), std::move(suggestion));
  warning.predicts = Problem::Prediction::lasting_overload;
  return warning;
}

struct LoadCheckInput {
  const Scenario& e;
  const Workload& workload;
  const Pilot& pilot;
  /// The mean request rate while there are requests; a trace may be shorter than the run.
  double mean_request_rate() const {
    const auto length = workload.length();
    return pilot.rate / (length ? std::min(1.0, seconds(*length) / seconds(e.duration)) : 1);
  }
  /// The hottest key's share of the requests; 0 if unknown.
  double hottest_key_share() const {
    const auto& groups = workload.popularity().groups;
    return groups.empty() ? 0 : groups.front().share_each;
  }
  /// The mean CPU utilization that the rate needs. A dedicated replica set is represented by its
  /// most loaded node.
  double mean_cpu_utilization() const {
    const std::uint32_t per_shard = e.system_properties().nodes_per_shard;
    const double rate = mean_request_rate();
    if (per_shard == 1) return rate * pilot.cpu().mean_busy_ns_per_request() * 1e-9;
    double sum = 0;
    for (std::uint32_t first = 0; first < e.cluster.nodes; first += per_shard) {
      double limit = HUGE_VAL;
      for (std::uint32_t n = first; n < first + per_shard; ++n)
        limit = std::min(limit, pilot.cpu().max_throughput_of(n));
      sum += rate / limit;
    }
    return sum * per_shard / e.cluster.nodes;
  }
  double replica_count_of_hottest_key() const {
    return std::min<double>(e.system_properties().replicas *
                                e.system_part<RunEstimates>().hot_key_spread(hottest_key_share()),
                            e.cluster.nodes);
  }
};

/// Warns if one row lock or core is saturated, which larger or more nodes do not cure.
void check_hot_key_contention(const LoadCheckInput& input, std::vector<Problem>& problems) {
  const double rate = input.mean_request_rate();
  const double lock_limit = input.pilot.limit_of(ResourceKind::row_lock);
  const double core_limit = input.pilot.limit_of(ResourceKind::core);
  if (rate >= lock_limit) {
    const std::string advice = input.e.system_part<SchemaFacts>().table_lock_advice();
    problems.push_back(lasting_overload_warning(
        "/cluster/node/contention",
        fmt::format("the most contended {} would need {} utilization: its writes take turns, "
                    "which limits the cluster to {} requests/s with any number of cores",
                    advice.empty() ? "row lock" : "lock", format_load_percent(rate / lock_limit),
                    readable_count(lock_limit)),
        advice.empty() ? "split the hot row by salting or a sharded counter, or shorten its commit"
                       : advice));
  }
  // If the whole node is saturated, check_node_utilization() reports that.
  if (rate < core_limit || rate >= input.pilot.limit_of(ResourceKind::cpu)) return;
  problems.push_back(lasting_overload_warning(
      "/cluster/node/contention",
      fmt::format(
          "the most loaded core would need {} utilization, although no node needs more than "
          "{}: that core limits the cluster to {} requests/s",
          format_load_percent(rate / core_limit),
          format_load_percent(rate / input.pilot.limit_of(ResourceKind::cpu)),
          readable_count(core_limit)),
      "spread the hot key by caching, salting or a finer partition key"));
}

/// Warns if a fixed number of routers is saturated, which more nodes do not cure.
void check_router_load(const LoadCheckInput& input, std::vector<Problem>& problems) {
  const RoutersConfig& routers = input.e.cluster.routers;
  const double limit = input.pilot.limit_of(ResourceKind::routers);
  const double utilization = input.mean_request_rate() / limit;
  if (!routers.count || utilization < 1) return;
  problems.push_back(lasting_overload_warning(
      "/cluster/routers/count",
      fmt::format("the routers would need {} CPU utilization: they limit the cluster to {} "
                  "requests/s with any number of nodes",
                  format_load_percent(utilization), readable_count(limit)),
      fmt::format("use at least {:.0f} routers, or omit the count to get as many as the load needs",
                  std::floor(utilization * *routers.count) + 1)));
}

void check_cache_load(const LoadCheckInput& input, std::vector<Problem>& problems) {
  const double cpu_limit = input.pilot.limit_of(ResourceKind::caches);
  const double limit = std::min(cpu_limit, input.pilot.limit_of(ResourceKind::cache_network));
  if (std::isinf(limit) || input.mean_request_rate() < limit) return;
  problems.push_back(lasting_overload_warning(
      "/store/caches",
      fmt::format("the caches would need {} {} utilization: they serve at most {} requests/s",
                  format_load_percent(input.mean_request_rate() / limit),
                  limit < cpu_limit ? "network" : "CPU", readable_count(limit)),
      limit < cpu_limit ? "add caches (./count) or bandwidth" : "add caches (./count) or cores"));
}

/// A migration loads nodes that requests leave idle, and the pilot run has none.
bool changes_membership(const Scenario& scenario) {
  return std::ranges::any_of(scenario.events, &EventConfig::changes_membership);
}

/// Warns if the CPU, disk or network interface of the most loaded node is saturated. A nearly
/// idle cluster gets a note.
void check_node_utilization(const LoadCheckInput& input, std::vector<Problem>& problems) {
  using enum ResourceKind;
  const double rate = input.mean_request_rate();
  const std::string pace = input.workload.pace().first;
  const auto busy = [&](ResourceKind kind) { return rate / input.pilot.limit_of(kind); };
  if (busy(disk_writes) >= 1 && busy(disk_writes) > busy(disk)) {
    problems.push_back(lasting_overload_warning(
        "/cluster/node/disk/write_bandwidth",
        fmt::format("writes saturate the most loaded disk: it would need {} of its bandwidth",
                    format_load_percent(busy(disk_writes))),
        "raise the bandwidth, or /cluster/nodes"));
  } else if (busy(disk) >= 1) {
    problems.push_back(lasting_overload_warning(
        "/cluster/node/memory",
        fmt::format("cache misses saturate the most loaded disk: it would need {} utilization",
                    format_load_percent(busy(disk))),
        "add memory, or raise /cluster/nodes"));
  }
  if (const double network = std::max(busy(outbound), busy(inbound)); network >= 1) {
    problems.push_back(lasting_overload_warning(
        "/cluster/network/bandwidth",
        fmt::format("the most loaded network interface is saturated: it would need {} utilization",
                    format_load_percent(network)),
        "raise the bandwidth"));
  }
  const double mean = input.mean_cpu_utilization();
  const bool by_shard = input.e.system_properties().nodes_per_shard > 1;
  const double peak = busy(cpu);
  if (mean >= 1) {
    problems.push_back(lasting_overload_warning(
        pace,
        fmt::format("the cluster is overloaded: {} would need {} CPU utilization on "
                    "average, so queues grow until they are full",
                    by_shard ? "each shard's busiest node" : "nodes", format_load_percent(mean)),
        "lower the request rate, or raise /cluster/nodes"));
  } else if (peak >= 1) {
    const bool due_to_hot_key = input.hottest_key_share() * input.e.cluster.nodes >
                                kImbalanceThreshold * input.replica_count_of_hottest_key();
    const std::string why = due_to_hot_key
                                ? fmt::format(" (the hottest key has {}% of the requests)",
                                              plain_number(100 * input.hottest_key_share(), 3))
                                : std::string{};
    problems.push_back(lasting_overload_warning(
        due_to_hot_key ? "/workload/keys" : pace,
        fmt::format("the most loaded node would need {} CPU utilization, "
                    "against a mean of {}{}: its queue grows until it is full",
                    format_load_percent(peak), format_load_percent(mean), why),
        "lower the request rate, or balance the load"));
  } else if (!changes_membership(input.e) && rate / input.pilot.max_throughput() < 0.01) {
    problems.push_back({Problem::Kind::note, pace,
                        fmt::format("CPU utilization is at most {}%: there is no queueing, "
                                    "so the results say little about behavior under load",
                                    plain_number(100 * peak, 2)),
                        "raise the request rate to see it"});
  }
}

/// The longest queueing delay at a node's CPU before the node rejects or sheds requests.
double max_cpu_wait_s(const LoadCheckInput& input) {
  const QueueConfig& queue = input.e.cluster.node.discipline;
  return queue.shedding == Shedding::codel
             ? std::min(input.pilot.full_queue_s, seconds(queue.interval))
             : input.pilot.full_queue_s;
}

/// Warns of a rate peak whose backlog exceeds a node's queue or the client timeout.
void check_rate_peaks(const LoadCheckInput& input, const std::vector<RatePeriod>& rates,
                      std::vector<Problem>& problems) {
  using enum ResourceKind;
  const Pilot& t = input.pilot;
  if (input.mean_request_rate() >= t.max_throughput())
    return;  // check_node_utilization() has warned
  const double timeout_s = seconds(input.e.clients.timeout);
  struct Resource {
    const char* name;
    double max_throughput;
    double max_wait_s;
    const char* owner{"most loaded node"};
    const char* setting{"/cluster/nodes"};
  };
  // Load-aware routing can at best spread a peak evenly over the nodes.
  const double rebalanced = t.load_aware_routing ? t.cpu().load_imbalance() : 1;
  for (const Resource& r :
       {Resource{"CPU", t.limit_of(cpu) * rebalanced, max_cpu_wait_s(input)},
        Resource{"hottest core", t.limit_of(core), timeout_s},
        Resource{"hottest row lock", t.limit_of(row_lock), timeout_s},
        Resource{"disk", std::min(t.limit_of(disk), t.limit_of(disk_writes)), timeout_s},
        Resource{"network interface", std::min(t.limit_of(outbound), t.limit_of(inbound)),
                 timeout_s},
        Resource{"CPU", t.limit_of(routers), timeout_s, "routers", "/cluster/routers/count"},
        Resource{"CPU", t.limit_of(caches), timeout_s, "caches", "/store/caches/count"},
        Resource{"network interface", t.limit_of(cache_network), timeout_s, "caches",
                 "/store/caches/count"}}) {
    if (!std::isfinite(r.max_throughput)) continue;
    const SaturatingPeak peak = worst_saturating_peak(input.e, rates, r.max_throughput);
    if (peak.wait_s <= std::min(r.max_wait_s, timeout_s)) continue;
    problems.push_back(
        load_warning(input.workload.pace().first,
                     fmt::format("the rate peaks at {}/s, but the {} of the {} saturates at {}/s: "
                                 "from {} into the run its queue grows for {}, and requests {}",
                                 readable_count(peak.peak_per_s), r.name, r.owner,
                                 readable_count(peak.max_throughput),
                                 readable_seconds(seconds(peak.from - kStart)),
                                 readable_seconds(seconds(peak.to - peak.from)),
                                 r.max_wait_s < timeout_s ? "are rejected" : "time out"),
                     fmt::format("lower or shorten the peak, or raise {}", r.setting)));
    return;
  }
}

/// A run is judged by the demand of its highest rate, even if it ends before that.
void check_peak_beyond_run(const LoadCheckInput& input, std::vector<Problem>& problems) {
  const std::optional<VaryingRate> rate = time_scales_of(input.e).rate;
  if (!problems.empty() || !rate || !is_judged_at_peak(input.e, *rate, kMinJudgedPeak)) return;
  const double demand = rate->peak.per_second * input.e.workload().requests_per_arrival() /
                        input.pilot.max_throughput() /
                        (input.pilot.load_aware_routing ? input.pilot.cpu().load_imbalance() : 1);
  if (demand < 1) return;
  problems.push_back(load_warning(
      input.workload.pace().first,
      fmt::format(
          "the rate peaks at {}/s, where the busiest resource would need {} of its capacity",
          readable_count(rate->peak.per_second), format_load_percent(demand)),
      "lower the peak, or raise /cluster/nodes"));
}

/// The mean request rate from `from` to `to`; 0 if `rates` cover none of that time.
double mean_rate_between(const std::vector<RatePeriod>& rates, Time from, Time to) {
  double requests = 0;
  double covered_s = 0;
  for (const RatePeriod& period : rates) {
    const double overlap_s = seconds(std::min(period.to, to) - std::max(period.from, from));
    if (overlap_s <= 0) continue;
    requests += period.per_s * overlap_s;
    covered_s += overlap_s;
  }
  return covered_s > 0 ? requests / covered_s : 0;
}

/// When the slowdown of `node` by `slow_event` ends: by its duration, a later event, or the run's
/// end.
Time end_of_slowdown(const Scenario& scenario, const EventConfig& slow_event, std::uint32_t node) {
  Duration end = slow_event.lasting
                     ? std::min(scenario.duration, slow_event.at + *slow_event.lasting)
                     : scenario.duration;
  for (const EventConfig& later : scenario.events) {
    if (later.at >= slow_event.at && std::ranges::contains(later.restore, node)) {
      end = std::min(end, later.at);
    }
  }
  return kStart + end;
}

/// The mechanism by which requests can avoid a slow node; null if there is none.
const char* slow_node_mitigation_name(const LoadCheckInput& input) {
  if (input.e.system_properties().replicas < 2 || input.e.cluster.nodes < 2) return nullptr;
  if (input.pilot.load_aware_routing) return "load-aware replica choice";
  if (!input.e.clients.hedge.on) return nullptr;
  const std::vector<double> shares = input.workload.operation_shares();
  for (std::size_t op = 0; op < shares.size(); ++op) {
    const Access access = input.e.operations()[op].access;
    if (shares[op] > 0 && (access == Access::read || access == Access::scan)) return "hedged reads";
  }
  return nullptr;
}

/// Reports each `slow` event that saturates a node, naming the most loaded of its nodes. Nodes that
/// join during the run are not in the pilot run, and are skipped.
void check_slow_nodes(const LoadCheckInput& input, const std::vector<RatePeriod>& rates,
                      std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < input.e.events.size(); ++i) {
    const EventConfig& event = input.e.events[i];
    const double factor = event.factor.value_or(1);
    double utilization = 0;  // the node's utilization without the slowdown
    std::uint32_t most_loaded = 0;
    for (const std::uint32_t node : event.slow) {
      const double rate =
          mean_rate_between(rates, kStart + event.at, end_of_slowdown(input.e, event, node));
      double own = 0;
      for (const ResourceKind kind :
           {ResourceKind::cpu, ResourceKind::disk, ResourceKind::disk_writes})
        own = std::max(own, rate / input.pilot.work[kind].max_throughput_of(node));
      if (own <= utilization) continue;
      utilization = own;
      most_loaded = node;
    }
    // A node that is saturated anyway is reported by the other checks.
    if (utilization >= 1 || utilization * factor < 1) continue;
    const std::string setting = fmt::format("/events/{}/factor", i);
    const std::string what =
        fmt::format("node {} is at {} utilization and would need {} when {} times slower",
                    most_loaded, format_load_percent(utilization),
                    format_load_percent(utilization * factor), plain_number(factor));
    if (const char* bypass = slow_node_mitigation_name(input)) {
      problems.push_back({Problem::Kind::note, setting,
                          fmt::format("{}, but requests may avoid it by {}", what, bypass)});
      continue;
    }
    const bool replicated = input.e.system_properties().replicas > 1;
    problems.push_back(
        load_warning(setting, what + ": its queue grows while it is slow",
                     fmt::format("use a factor below {} or a lower request rate{}",
                                 plain_number(1 / utilization, 3),
                                 replicated ? "; hedged reads (/clients/hedge) or a load-aware "
                                              "/store/replication/replica_choice may avoid the node"
                                            : "")));
  }
}

/// Warns if the most loaded log consumer can't keep up with its partition.
void check_log_consumer_load(const LoadCheckInput& input, std::vector<Problem>& problems) {
  const NodeWork& consumers = input.pilot.work[ResourceKind::consumer];
  const double utilization = input.mean_request_rate() / consumers.max_throughput();
  if (utilization < 1) return;
  const double mean = utilization / consumers.load_imbalance();
  const bool skewed = mean < 1 && consumers.load_imbalance() > kImbalanceThreshold;
  problems.push_back(load_warning(
      skewed ? "/workload/keys" : input.workload.pace().first,
      fmt::format("the most loaded log consumer needs {} of its one core: "
                  "its lag keeps growing, although no request fails for it",
                  format_load_percent(utilization)),
      fmt::format("use a rate below {}/s, or {} (/{})", readable_count(consumers.max_throughput()),
                  skewed ? "a partition key that spreads hot keys" : "more partitions",
                  input.e.system().name)));
}

}  // namespace

std::vector<Problem> load_warnings(const Scenario& scenario, const Workload& workload,
                                   const Pilot& pilot) {
  std::vector<Problem> found;
  if (workload.closed_loop_clients() > 0 || !std::isfinite(pilot.max_throughput())) return found;
  const LoadCheckInput input{scenario, workload, pilot};
  const std::vector<RatePeriod> rates = offered_rates(workload, scenario.duration);
  check_node_utilization(input, found);
  check_hot_key_contention(input, found);
  check_router_load(input, found);
  check_cache_load(input, found);
  check_rate_peaks(input, rates, found);
  check_peak_beyond_run(input, found);
  check_slow_nodes(input, rates, found);
  check_log_consumer_load(input, found);
  return found;
}

std::optional<Problem> hot_key_imbalance_note(const Scenario& scenario, const Workload& workload,
                                              const Pilot& pilot) {
  const LoadCheckInput p{scenario, workload, pilot};
  const double share = p.hottest_key_share();
  const double replicas = p.replica_count_of_hottest_key();
  const double imbalance =
      scenario.system_properties().nodes_per_shard == 1
          ? pilot.cpu().load_imbalance()
          : p.mean_request_rate() / pilot.limit_of(ResourceKind::cpu) / p.mean_cpu_utilization();
  if (scenario.cluster.nodes * share <= replicas || !(imbalance >= kImbalanceThreshold)) return {};
  return Problem{
      Problem::Kind::note, "/workload/keys",
      fmt::format(
          "the hottest key has {}% of the requests and {} replica{}: the most "
          "loaded node has {:.{}f} times the mean load, and placement alone can't balance it",
          plain_number(100 * share, 3), replicas, replicas == 1 ? "" : "s", imbalance,
          imbalance < 10 ? 1 : 0)};
}

}  // namespace shardsim
