#include "sim/tools/results/cache_findings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "sim/metrics/utilization_levels.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/recorded_waits.h"
#include "sim/tools/results/served_cpu.h"

namespace shardsim {

namespace {

bool has_hot_cache(const MetricValues& run) {
  constexpr double kMinImbalance = 1.25;
  return run[kMaxCacheUtilization] > kMinImbalance * run[kCacheUtilization];
}

Diagnosis diagnose_cache_cpu(const MetricValues& run) {
  const bool is_hot = has_hot_cache(run);
  return {
      .what = Bottleneck::routers,
      .cause = fmt::format("{} at {} CPU", is_hot ? "the most loaded cache" : "caches",
                           format_percent(run[kMaxCacheUtilization])),
      .details = fmt::format("Max CPU of the nodes is {}. {}", format_percent(run[kMaxCpu]),
                             is_hot ? "Add cores (/store/caches/cores); more caches do not divide "
                                      "a key that is routed to one."
                                    : "Add caches (/store/caches/count) or cores.")};
}

Diagnosis diagnose_cache_interface(const MetricValues& run) {
  return {.what = Bottleneck::interface,
          .cause = fmt::format("network bandwidth: the interface of a cache at {} utilization",
                               format_percent(run[kCacheInterfaceUtilization])),
          .details = "Add caches (/store/caches/count), or raise /cluster/network/bandwidth."};
}

}  // namespace

std::string describe_cache_use(const MetricValues& run) {
  std::vector<std::string> parts;
  if (!std::isnan(run[kCacheHitRatio]))
    parts.push_back(format_percent(run[kCacheHitRatio]) + " hits");
  if (const double reads = run["/metrics/mitigations/coalescing/reads"]; reads > 0) {
    const double all = std::fmax(reads, run[kCacheReads]);
    parts.push_back(format_percent(run["/metrics/mitigations/coalescing/coalesced"] / all) +
                    " coalesced");
  }
  std::string text = fmt::format("{}", fmt::join(parts, ", "));
  if (std::isnan(run[kCacheUtilization])) return text;
  text += fmt::format("{}{} with {} in all, at {} CPU", text.empty() ? "" : "; ",
                      run["/metrics/caches/count"],
                      format_counted_noun(run["/metrics/caches/cores"], "core"),
                      format_percent(run[kCacheUtilization]));
  if (has_hot_cache(run))
    text += fmt::format(" (max {})", format_percent(run[kMaxCacheUtilization]));
  if (run[kCacheInterfaceUtilization] > run[kMaxCacheUtilization])
    text += fmt::format(" and up to {} of their bandwidth",
                        format_percent(run[kCacheInterfaceUtilization]));
  return text;
}

std::optional<Diagnosis> diagnose_saturated_caches(const MetricValues& run) {
  const double cpu = run.value_or(kMaxCacheUtilization, 0);
  const double network = run.value_or(kCacheInterfaceUtilization, 0);
  if (std::max(cpu, network) <= std::max(kLimitingUtilization, max_served_cpu(run))) return {};
  return cpu >= network ? diagnose_cache_cpu(run) : diagnose_cache_interface(run);
}

std::optional<Diagnosis> diagnose_wait_at_cache(const MetricValues& run, const RecordedWait& wait) {
  if (wait.cause == WaitCause::cpu) return diagnose_cache_cpu(run);
  if (wait.cause == WaitCause::network_interface) return diagnose_cache_interface(run);
  if (wait.cause != WaitCause::crash && wait.cause != WaitCause::pause) return {};
  return Diagnosis{
      .what = Bottleneck::fault,
      .cause = "waiting for a failed cache " + wait.share_text(),
      .details = "Its reads take /store/caches/connect_timeout longer until it is marked down."};
}

std::optional<Diagnosis> diagnose_empty_caches(const MetricValues& run) {
  const double cold = run[kColdMisses];
  const double after_faults = run[kFaultMisses];
  if (!(2 * (cold + after_faults) > run[kCacheMisses])) return {};
  return Diagnosis{
      .what = Bottleneck::empty_cache,
      .cause = fmt::format(
          "{}: with {} hits, the misses overload the nodes",
          cold > after_faults ? "the cache starts empty" : "caches failed or were flushed",
          format_percent(run[kCacheHitRatio])),
      .details = fmt::format(
          "{}A read-through cache, the default, fills even from replies after the timeout; "
          R"(with "filling": "look_aside", the overload can last.)",
          cold > after_faults ? R"("warm": true shows the steady state. )" : "")};
}

}  // namespace shardsim
