#include "sim/tools/search/load_curve.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <span>

#include "sim/config/json_value.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/load_probe.h"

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
  std::vector<LoadProbe> probes;
  for (const LoadLimit& limit : limits) {
    JsonValue changed = config.points[limit.point].config;
    for (const char* list : {"/events", "/faults"}) {
      if (!options.events) set_value(changed, list, parse_json("[]", ""));
    }
    probes.emplace_back(changed, config.file, config.folder, *config.registries);
  }
  const std::size_t seeds = limits.empty() ? 1 : std::min(kCurveSeeds, limits[0].seeds.size());
  std::vector<RunRequest> requests;
  for (std::size_t design = 0; design < limits.size(); ++design) {
    for (const double load : kCurveLoads) {
      for (std::uint32_t seed = 0; seed < seeds; ++seed) {
        const double rate = load * limits[design].seeds[seed];
        const auto run = [=, &probes](const RunOptions&) { return probes[design].run(rate, seed); };
        requests.push_back({fmt::format("{} {}", design, load), seed, run});
      }
    }
  }
  Runner runner{{.jobs = options.jobs, .progress = adapt_fraction_done_callback(options.progress)}};
  runner.plan_runs(static_cast<double>(requests.size()));
  std::vector<Numbers> runs;
  for (const RunRecord* run : runner.run(requests)) {
    if (!run->has_metrics()) throw_error(*run);
    runs.push_back(run->metrics.numbers());
  }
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
