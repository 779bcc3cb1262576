// The laws of laws.h cover stored bytes, partition loads, capacity units and the share moved. The
// checker trusts the store on which rows a scan or a cached page contains. It does not recompute:
// - sampled runs, and estimates such as the imbalance baselines, the causes of waits, the share of
//   keys lost or unavailable, and the utilization of log consumers and quotas;
// - leader imbalance, writes dropped in a failover, thrashing, the p99 before a rebalance, and a
//   system's other own metrics.
#include "tests/random/swarm/metric_checker.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <exception>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>
#include <vector>

#include "sim/engine/error.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/random/swarm/audit.h"
#include "tests/random/swarm/drawn_mitigations.h"
#include "tests/random/swarm/history.h"
#include "tests/random/swarm/metric_comparison.h"

namespace shardsim::swarm {

namespace {

/// The metric that a mismatch starts with, up to its first list index.
std::string metric_of_mismatch(const std::string& mismatch) {
  std::size_t end = mismatch.find(' ');
  for (char digit = '0'; digit <= '9'; ++digit)
    end = std::min(end, mismatch.find(std::string{'/', digit}));
  return mismatch.substr(0, end);
}

/// Like tracing, a history makes nodes report even the shortest waits.
nlohmann::ordered_json metrics_without_waits(const std::string& metrics) {
  nlohmann::ordered_json all = nlohmann::ordered_json::parse(metrics);
  all.erase("waits");
  all.at("timeline").erase("failed_by_cause");
  // These are counted by their cause too.
  for (nlohmann::ordered_json& event : all.at("events")) event.erase("errors");
  if (all.contains("/recovery/before"_json_pointer)) all["recovery"]["before"].erase("errors");
  return all;
}

class MetricChecker final : public PlainHistory {
 public:
  explicit MetricChecker(const Scenario& scenario) : scenario_(scenario) {}

  void ended(RunParts run, const std::string& metrics) override {
    MetricComparison comparison{*this, scenario_, run, metrics};
    check_request_metrics(comparison);
    check_machine_metrics(comparison);
    check_consistency_metrics(comparison);
    check_background_metrics(comparison);
    std::set<std::string> named;
    std::vector<std::string> lines;
    for (const std::string& mismatch : comparison.mismatches()) {
      if (named.insert(metric_of_mismatch(mismatch)).second) lines.push_back(mismatch);
    }
    if (!lines.empty())
      violation = {metric_of_mismatch(lines[0]), fmt::format("{}", fmt::join(lines, "; "))};
  }

  Violation violation{};

 private:
  const Scenario& scenario_;
};

constexpr std::array kMeasurementFeatures{
    Feature{"window", "warm-up", 70,
            [](Plan& p, Draws& d) {
              p.set_us("/warmup", p.draw_event_time(d));
              return true;
            }},
    Feature{"window", "short", 25,
            [](Plan& p, Draws& d) {
              p.set_us("/warmup", p.duration_us - p.draw_duration_us(d, 2, 100));
              return true;
            }},
    Feature{"window", "timeline interval", 85,
            [](Plan& p, Draws& d) {
              // The timeline merges intervals of less than 1/400 of the run.
              const std::uint64_t us =
                  d.chance(8) ? p.draw_duration_us(d, 1, 2) : p.draw_duration_us(d, 20, 500);
              p.set_us("/metrics/interval", std::max<std::uint64_t>(us, 1000));
              return true;
            }},
    Feature{"workload", "crowded closed loop", 10,
            [](Plan& p, Draws& d) {
              const std::uint64_t clients = d.spread(64, 512);
              p.set("/workload/arrivals",
                    fmt::format(
                        R"({{ "process": "closed_loop", "clients": {}, "think_time": "{}us" }})",
                        clients, clients * 500'000 / p.rate));
              return true;
            }},
    Feature{"mitigation", "further cache", 30, add_front_cache},
};

}  // namespace

CheckedRun run_with_checked_metrics(const std::string& config_text, const std::string& name,
                                    bool run_twice, const Registries& registries,
                                    std::uint64_t max_events) {
  try {
    const ConfigFile file = config_from_text(config_text, name, {}, registries);
    const Scenario scenario = file.scenario(0);
    MetricChecker checker{scenario};
    const auto limit_events = [max_events](const RunProgress& progress) {
      if (progress.events > max_events)
        throw TooManyEvents(fmt::format("more than {} events", max_events));
    };
    const RunResult result = run_scenario(scenario, {.progress = limit_events,
                                                     .observer = &checker,
                                                     .chance = false,
                                                     .measures_excess_demand = false});
    if (run_twice && !checker.violation.broken() &&
        metrics_without_waits(
            run_scenario(file.scenario(0), {.chance = false, .measures_excess_demand = false})
                .metrics) != metrics_without_waits(result.metrics))
      checker.violation = {"deterministic", "a run without a history gave different metrics"};
    return {checker.violation, checker.requests.size()};
  } catch (const TooManyEvents& e) {
    return {.violation = {"ends", e.what()}};
  } catch (const UsageError& e) {
    return {.violation = {"accepted", std::string{"the config is rejected: "} + e.what()}};
  } catch (const std::exception& e) {
    return {.violation = {"no crash", e.what()}};
  }
}

DrawnRun draw_measured_run(std::uint64_t seed, std::uint64_t operations,
                           const Registries& registries) {
  DrawnRun run = draw_run(seed, operations);
  for (const Feature& feature : kMeasurementFeatures) {
    Draws draws{seed, feature.name};
    Plan extended = run.plan;
    if (!draws.chance(feature.percent) || !feature.add(extended, draws)) continue;
    try {
      // Any window is valid, and reading a config takes a noticeable part of a run's time.
      if (feature.kind != "window") config_from_text(extended.text(), "swarm", {}, registries);
    } catch (const UsageError&) {
      continue;
    }
    run.plan = std::move(extended);
    run.features.push_back(fmt::format("{}: {}", feature.kind, feature.name));
  }
  return run;
}

}  // namespace shardsim::swarm
