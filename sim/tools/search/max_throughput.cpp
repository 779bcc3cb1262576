#include "sim/tools/search/max_throughput.h"

#include <algorithm>
#include <cmath>

#include "sim/tools/search/limit_search.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

/// The bottleneck utilization from which max throughput is extrapolated most accurately.
constexpr double kTargetUtilization = 0.6;
/// The CPU time of each run of a search, as `capacity` spends it on two designs.
constexpr double kSearchRunS = 0.8;

/// The request rate of the next probe run, after max throughput could not be extrapolated from a
/// run at `rate`.
double next_probe_rate(const LoadProbe& probe, double rate, const MetricValues& run) {
  // Factor by which the request rate is cut after an overloaded run, whose backlog is unknown. It
  // gives a utilization of 20% to 80% if the overload was up to 2.6x.
  constexpr double kAfterOverload = 0.3;
  constexpr double kAfterErrors = 0.6;
  const double utilization = std::max(busiest_part(run).busy, 0.001);
  if (utilization > 0.9) return std::min(rate, probe.saturation_rate_per_s()) * kAfterOverload;
  const double target = rate * kTargetUtilization / utilization;
  return run[kErrorRate] > kUsualFailures ? std::min(target, rate * kAfterErrors) : target;
}

double probe_max_throughput_from(const LoadProbe& probe, double rate, std::uint32_t replication) {
  constexpr int kMaxProbes = 4;
  for (int i = 0; i < kMaxProbes; ++i) {
    const MetricValues run = probe.run(rate, replication).metrics;
    if (!std::isnan(run[kMaxThroughput])) return run[kMaxThroughput];
    rate = next_probe_rate(probe, rate, run);
  }
  return NAN;
}

LimitSearch make_saturation_search(const LoadProbe& probe, std::uint32_t replication) {
  return {.design = "",
          .dial = &probe,
          .seed = replication,
          .nodes = probe.nodes(),
          .next = 0.6 * probe.saturation_rate_per_s()};
}

}  // namespace

double search_max_throughput(const LoadProbe& probe, std::uint32_t replication) {
  Runner runner{{.jobs = 1}};
  const std::vector<Expectation> no_slo;
  std::vector<LimitSearch> search{make_saturation_search(probe, replication)};
  LimitSearches{no_slo, kSearchRunS, runner}.run(search);
  return search[0].holds && search[0].breaks ? search[0].holds->load : NAN;
}

double max_throughput_search_s(const LoadProbe& probe) {
  Runner runner{{}};
  const std::vector<Expectation> no_slo;
  return kRunsPerSearch * LimitSearches{no_slo, kSearchRunS, runner}.estimated_run_cpu_s(
                              make_saturation_search(probe, 0));
}

double extrapolate_max_throughput(const LoadProbe& probe, const MetricValues& own_run) {
  if (!std::isnan(own_run[kMaxThroughput])) return own_run[kMaxThroughput];
  return probe_max_throughput_from(probe, next_probe_rate(probe, probe.rate(), own_run), 0);
}

double extrapolate_max_throughput(const LoadProbe& probe, std::uint32_t replication, double first) {
  return probe_max_throughput_from(probe, first * kTargetUtilization, replication);
}

}  // namespace shardsim
