#include "sim/tools/search/load_curves.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <span>

#include "sim/tools/runs/runner.h"
#include "sim/tools/runs/trials.h"
#include "sim/tools/search/searched_design.h"
#include "sim/tools/search/trial_plan.h"

namespace shardsim {

namespace {

constexpr std::size_t kCurveSeeds = 3;
/// The loads of a latency-throughput curve, as fractions of max throughput; denser where latency
/// rises.
constexpr std::array kCurveLoads{0.1, 0.35, 0.6, 0.75, 0.85, 0.92, 0.97, 1.0, 1.03, 1.08, 1.15};

Numbers median_latencies(std::span<const Numbers> runs) {
  Numbers all;
  for (const auto& [metric, unused] : runs[0]) {
    const bool shown = metric.ends_with("/latency_us/p50") || metric.ends_with("/latency_us/p99");
    if (!shown || !metric.starts_with("/metrics/ops/")) continue;
    std::vector<double> values;
    for (const Numbers& run : runs) {
      const auto found = run.find(metric);
      if (found != run.end() && !std::isnan(found->second)) values.push_back(found->second);
    }
    if (values.empty()) continue;
    std::ranges::sort(values);
    all.emplace(metric, values[values.size() / 2]);
  }
  return all;
}

}  // namespace

std::vector<std::vector<LoadPoint>> load_curves(const ConfigFile& config,
                                                const std::vector<LoadLimit>& limits,
                                                const LoadCurveOptions& options) {
  std::vector<SearchedDesign> designs;
  for (const LoadLimit& limit : limits) {
    const JsonValue& given = config.points[limit.point].config;
    designs.emplace_back(config, options.events ? given : config_without_events(given));
  }
  const std::size_t seeds = limits.empty() ? 1 : std::min(kCurveSeeds, limits[0].seeds.size());
  // With an SLO, runs are as long as the search's, so the curve crosses it at the same rate.
  const TrialShape shape{.is_brief = !options.events, .measures_tail = options.events};
  std::vector<Numbers> runs(limits.size() * kCurveLoads.size() * seeds);
  Runner runner{{.jobs = options.jobs, .progress = adapt_fraction_done_callback(options.progress)}};
  runner.plan_runs(static_cast<double>(runs.size()));
  runner.for_each(runs.size(), [&](std::size_t i, const RunOptions& /*options*/) {
    const std::size_t design = i / seeds / kCurveLoads.size();
    const auto seed = static_cast<std::uint32_t>(i % seeds);
    const double rate = kCurveLoads[i / seeds % kCurveLoads.size()] * limits[design].seeds[seed];
    const SearchedDesign& own = designs[design];
    const TrialPlan plan = plan_trial(own, {.rate = rate, .seed = seed}, own.rough_demand(), shape);
    runs[i] = simulate(plan.scenario, {.aged_workload = own.course().is_steady}).metrics.numbers();
  });
  std::vector<std::vector<LoadPoint>> curves(limits.size());
  for (std::size_t i = 0; i < runs.size(); i += seeds) {
    const std::size_t design = i / seeds / kCurveLoads.size();
    curves[design].push_back(
        {.rate_per_s = kCurveLoads[i / seeds % kCurveLoads.size()] * limits[design].rate_per_s,
         .latencies = median_latencies({&runs[i], seeds})});
  }
  return curves;
}

}  // namespace shardsim
