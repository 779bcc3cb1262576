// Max throughput and what limits it: the resources of nodes, the routers, provisioned capacity and
// the limits of the product.
#include <algorithm>
#include <cmath>
#include <numeric>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/limit_usage.h"
#include "sim/metrics/load.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/node_loads.h"

namespace shardsim {
namespace {

/// The highest utilization of any log consumer; NaN if the system has no log.
double max_log_consumer_utilization(const MetricsInput& input) {
  const std::optional<Duration> work = input.system.busiest_consumer;
  return work ? seconds(*work) / seconds(input.recorder->measurement_duration()) : kUnknown;
}

/// The fraction of the time that the most contended row lock is held; NaN without row locks.
double max_lock_utilization(const MetricsInput& input) {
  const std::optional<Duration> held = input.contention.hottest_lock_time;
  if (!held) return kUnknown;
  // During a failover, the old and the new leader may both hold a row's lock.
  return std::min(seconds(*held) / seconds(input.recorder->measurement_duration()), 1.0);
}

/// The mean number of busy router cores; NaN without routers.
double busy_router_cores(const MetricsInput& input) {
  if (!input.system.routers) return kUnknown;
  return ratio(seconds(input.system.routers->busy),
               seconds(input.recorder->measurement_duration()));
}

/// NaN unless the number of routers is fixed.
double router_tier_utilization(const MetricsInput& input) {
  const std::optional<RouterReport>& routers = input.system.routers;
  if (!routers || !routers->cores) return kUnknown;
  // A job's whole service time counts from its start, so the sum can exceed the window.
  return std::min(busy_router_cores(input) / *routers->cores, 1.0);
}

/// Utilizations of the cache machines; NaN if caches cost nothing.
struct CacheUtilization {
  double mean_cpu{kUnknown};
  double max_cpu{kUnknown};
  double max_interface{kUnknown};
};

CacheUtilization cache_tier_utilization(const MetricsInput& input) {
  const std::optional<CacheTierReport>& caches = input.system.caches;
  if (!caches) return {};
  const double window_s = seconds(input.recorder->measurement_duration());
  // A message counts from when it is queued, so the sum can exceed the window.
  const auto of = [&](double busy_s) { return std::min(ratio(busy_s, window_s), 1.0); };
  const double mean_cpu = of(seconds(caches->busy) / caches->cores);
  return {
      .mean_cpu = mean_cpu,
      .max_cpu = std::max(mean_cpu, of(seconds(caches->max_busy) * caches->count / caches->cores)),
      .max_interface = of(seconds(caches->max_interface_busy))};
}

/// The offered rate, extrapolated linearly to the point at which the first resource saturates or
/// the first quota is used up. NaN if the run does not support that extrapolation. A quota may be
/// exceeded in the run itself: that distorts nothing until requests are throttled.
double estimate_max_throughput(const MetricsInput& input, const NodeLoads& nodes) {
  constexpr double kMinUtilization = 0.2;
  constexpr double kMaxUtilization = 0.8;
  constexpr double kMaxErrorRate = 0.001;
  const Imbalance cpu = imbalance(nodes.busy_s, nodes.capacity_s);
  const CacheUtilization caches = cache_tier_utilization(input);
  double resource = cpu.max_over_mean * cpu.mean;
  for (const double utilization :
       {nodes.max_interface_utilization, max_log_consumer_utilization(input),
        input.contention.max_core_utilization.value_or(0), max_lock_utilization(input),
        input.storage ? input.storage->busiest_disk : 0,
        input.storage ? input.storage->max_write_utilization : 0, router_tier_utilization(input),
        caches.max_cpu, caches.max_interface}) {
    resource = std::fmax(resource, utilization);
  }
  const double bottleneck = std::fmax(
      resource, std::fmax(sustained_capacity_utilization(input), key_rate_utilization(input)));
  const Recorder& recorder = *input.recorder;
  const OperationRecord all = merged_operation_record(recorder);
  const auto offered = static_cast<double>(all.offered);
  const auto refused = static_cast<double>(std::max(all.failed(), input.system.capacity.throttled));
  const bool known = input.steady && input.has_rate && bottleneck >= kMinUtilization &&
                     resource <= kMaxUtilization && refused <= kMaxErrorRate * offered;
  return known ? rates_of_all_operations(recorder).offered_per_s / bottleneck : kUnknown;
}

}  // namespace

double sustained_capacity_utilization(const MetricsInput& input) {
  const CapacityCounters& c = input.system.capacity;
  return c.limited ? ratio(c.sustained.refill_s, seconds(input.recorder->measurement_duration()))
                   : kUnknown;
}

void describe_max_throughput(const MetricsInput& input, const NodeLoads& nodes, MetricSink& sink) {
  sink.number("interface_max", nodes.max_interface_utilization,
              "Utilization of the most loaded network interface, in its busier direction.",
              kFraction);
  sink.called("the utilization of the most loaded network interface");
  sink.number(
      "consumer_max", max_log_consumer_utilization(input),
      "Utilization of the most loaded log consumer, assuming full batches. Null without a log.");
  sink.called("the utilization of the most loaded consumer");
  sink.in_percent();
  sink.number("core_max", input.contention.max_core_utilization.value_or(kUnknown),
              "Utilization of the most loaded core, without random pauses. Null unless "
              "/cluster/node/contention is shard_per_core.",
              kFraction);
  sink.called("the utilization of the most loaded core", "", "max core");
  sink.number("lock_max", max_lock_utilization(input),
              "Utilization of the most contended row lock: the fraction of the time that it is "
              "held. Null unless /cluster/node/contention is row_locks.",
              kFraction);
  sink.called("the utilization of the most contended row lock", "", "max lock");
  const double key_rate = key_rate_utilization(input);
  sink.object_if(!std::isnan(key_rate), "key_rate",
                 "Present only if /store/limits restricts the request rate of a key.", [&] {
                   sink.number("utilization", key_rate,
                               "Reads or writes of the hottest partition key / their limit.");
                   sink.called("the utilization of the rate limit per key", "key rate utilization");
                   sink.in_percent();
                 });
  sink.number(
      "max_throughput_per_s", estimate_max_throughput(input, nodes),
      "Max throughput: the saturation point, in ops/s. Extrapolated from the "
      "utilization of the bottleneck: a node, core, row lock, network interface, disk, "
      "consumer, a fixed number of routers, caches, provisioned capacity or a rate limit per key. "
      "Null if that utilization is below 20%, hardware is above 80%, more than 0.1% of "
      "requests failed or were throttled, the config has events, faults, a planner or "
      "bursts of background writes, or clients are closed-loop.");
  sink.called("the max throughput", "max throughput");
  sink.more_is_better();
}

void describe_caches(const MetricsInput& input, MetricSink& sink) {
  const CacheTierReport caches = input.system.caches.value_or(CacheTierReport{});
  sink.integer("count", caches.count, "Number of cache machines.");
  sink.called("the number of caches", "caches");
  sink.integer("cores", caches.cores, "Cores of all caches together.");
  sink.called("the number of cache cores", "cache cores");
  const CacheUtilization utilization = cache_tier_utilization(input);
  sink.number("utilization", utilization.mean_cpu, "Mean CPU utilization of the caches.",
              kFraction);
  sink.called("the CPU utilization of the caches", "cache CPU");
  sink.number("max_utilization", utilization.max_cpu, "CPU utilization of the most loaded cache.",
              kFraction);
  sink.called("the CPU utilization of the most loaded cache", "max cache CPU");
  sink.number(
      "interface_utilization", utilization.max_interface,
      "Utilization of the most loaded network interface of a cache, in its busier direction.",
      kFraction);
  sink.called("the network utilization of the most loaded cache", "cache network");
  sink.number("lookup_imbalance",
              ratio(static_cast<double>(caches.max_lookups) * caches.count, caches.lookups),
              "Lookups at the cache with the most of them, over the mean.");
  sink.called("the imbalance of the caches' lookups", "cache imbalance");
}

void describe_routers(const MetricsInput& input, MetricSink& sink) {
  const RouterReport routers = input.system.routers.value_or(RouterReport{});
  const NodeLoads nodes = collect_node_loads(*input.recorder, input.bandwidth);
  const double cores = busy_router_cores(input);
  sink.number("cores_busy", cores, "Mean number of busy cores, summed over all routers.");
  sink.called("the number of busy router cores", "router cores");
  const double all_s =
      std::accumulate(nodes.busy_s.begin(), nodes.busy_s.end(), seconds(routers.busy));
  sink.number("cpu_fraction", ratio(seconds(routers.busy), all_s),
              "The routers' share of the CPU time of routers and nodes together.", kFraction);
  sink.called("the routers' share of all CPU time", "router CPU share");
  sink.number("cpu_per_request_us", ratio(microseconds(routers.busy), routers.requests),
              "Mean CPU time of a router per attempt.");
  sink.called("the router CPU time per request", "router CPU per request");
  sink.number("utilization", router_tier_utilization(input),
              "Mean CPU utilization of the routers. Null unless /cluster/routers/count is set.",
              kFraction);
  sink.called("the CPU utilization of the routers", "router CPU");
  const double offered_per_s = rates_of_all_operations(*input.recorder).offered_per_s;
  sink.number("cores_at_max_throughput",
              cores * estimate_max_throughput(input, nodes) / offered_per_s,
              "Busy cores at hotspot.max_throughput_per_s; null if that is.");
  sink.called("the number of busy router cores at max throughput", "router cores at max");
}

void describe_limits(const MetricsInput& input, MetricSink& sink) {
  for (std::size_t i = 0; i < kLimitKinds.size(); ++i) {
    const LimitKind& kind = kLimitKinds[i];
    const auto found = std::ranges::find(input.limits, static_cast<Limit>(i), &LimitUse::which);
    const bool applies = found != input.limits.end();
    const LimitUse use = applies ? *found : LimitUse{};
    const std::string name{kind.name};
    const std::string unit = kind.is_rate ? "operations per second" : "bytes";
    sink.object_if(applies, name,
                   kind.space.empty() ? "Present only if /store/limits/" + name + " applies."
                                      : "Present only if /cluster/node/" + std::string{kind.space} +
                                            " limits the data.",
                   [&] {
                     sink.members_called(name);
                     sink.number("value", use.value,
                                 "Expected " + std::string{kind.subject} + ", in " + unit + ".");
                     sink.called("the expected " + std::string{kind.subject});
                     sink.number("limit", use.limit, "The limit, in " + unit + ".");
                   });
  }
}

double key_rate_utilization(const MetricsInput& input) {
  const double limited_s = input.system.rate_limited_s;
  return std::fmax(
      limited_s > 0 ? limited_s / seconds(input.recorder->measurement_duration()) : kUnknown,
      key_quota_utilization(input.limits));
}

}  // namespace shardsim
