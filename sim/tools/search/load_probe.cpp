#include "sim/tools/search/load_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <mutex>
#include <optional>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/plan/plan_choices.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/limit_search.h"
#include "sim/tools/search/short_probe.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

constexpr std::string_view kRateSetting = "/workload/arrivals/rate";
constexpr std::string_view kTraceSpeedSetting = "/workload/trace/speed";
constexpr std::string_view kTraceRepeatSetting = "/workload/trace/repeat_after";

Scenario read_valid_scenario(const JsonValue& config, const std::string& file,
                             const std::string& folder, const Registries& registries) {
  auto [scenario, report] = read_scenario(config, file, folder, registries);
  if (!report.errors.empty()) throw UsageError(report.errors);
  return std::move(scenario);
}

/// A probe's warm-up can be shorter than a mitigation's detection window, and the undetected hot
/// key would then pass for the limit. Where the hot keys never change, the window's length does not
/// affect the steady state, so it is cut to 10,000 requests.
void shorten_hot_key_detection(JsonValue& config, double rate) {
  const JsonValue* flash = value_at(config, "/workload/keys/flash");
  const JsonValue* drift = value_at(config, "/workload/keys/drift");
  const JsonValue* mitigations = value_at(config, "/store/mitigations");
  if (mitigations == nullptr || (flash != nullptr && !flash->elements.empty()) ||
      (drift != nullptr && compact_json_text(*drift) != "0")) {
    return;
  }
  const Duration enough =
      std::chrono::milliseconds{static_cast<std::int64_t>(std::ceil(1e7 / rate))};
  for (std::size_t i = 0; i < mitigations->elements.size(); ++i) {
    const std::string setting = fmt::format("/store/mitigations/{}/hot/window", i);
    const JsonValue* window = value_at(config, setting);
    if (window == nullptr || parse_duration(*window).value <= enough) continue;
    set_value(config, setting, JsonValue::of_string(text_of(enough)));
  }
}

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
  const double busy = throughput_bottleneck(run).busy;
  if (!(busy > 0)) return kTargetUtilization * probe.saturation_rate_per_s();
  const double utilization = std::max(busy, 0.001);
  const double target = rate * kTargetUtilization / utilization;
  if (utilization > 0.9)
    return std::min(target, std::min(rate, probe.saturation_rate_per_s()) * kAfterOverload);
  return run[kErrorRate] > kUsualFailures ? std::min(target, rate * kAfterErrors) : target;
}

double probe_max_throughput_from(const LoadProbe& probe, double starting_rate,
                                 std::uint32_t replication,
                                 decltype(&LoadProbe::run) run_probe = &LoadProbe::run) {
  constexpr int kMaxProbes = 4;
  for (int i = 0; i < kMaxProbes; ++i) {
    const MetricValues run = (probe.*run_probe)(starting_rate, replication).metrics;
    if (!std::isnan(run[kMaxThroughput])) return run[kMaxThroughput];
    starting_rate = next_probe_rate(probe, starting_rate, run);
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

struct LoadProbe::LazyPilot {
  std::mutex mutex;
  std::optional<PilotEstimates> estimates;
};

LoadProbe::LoadProbe(const ConfigFile& config, std::size_t point)
    : LoadProbe(config.points.at(point).config, config.file, config.folder, *config.registries) {}

LoadProbe::LoadProbe(const JsonValue& config, const std::string& file, const std::string& folder,
                     const Registries& registries)
    : file_(file),
      folder_(folder),
      registries_(&registries),
      pilot_(std::make_shared<LazyPilot>()) {
  Scenario scenario = read_valid_scenario(config, file, folder, registries);
  if (scenario.study() != nullptr)
    throw UsageError(file + ": a lab study has no requests, so it has no max throughput");
  seed_ = scenario.seed;
  nodes_ = scenario.cluster.nodes;
  steady_ = scenario.has_static_cluster_and_placement();
  topology_ = scenario.cluster.topology;
  resolved_ = resolved_settings(scenario, file);
  nodes_per_shard_ = scenario.system_properties().nodes_per_shard;
  if (const JsonValue* slots = value_at(resolved_, kSlotsSetting);
      slots != nullptr && slots->is_number())
    max_nodes_ = std::max<double>(nodes_, slots->number() * nodes_per_shard_);
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  const auto [pace, value] = workload->pace();
  trace_ = pace == kTraceSpeedSetting;
  speed_ = value;
  if (workload->closed_loop_clients() > 0 || value_at(resolved_, pace) == nullptr) {
    throw UsageError(
        fmt::format("{}: closed-loop clients have no rate to vary; set {}", file, kRateSetting));
  }
  // A trace may end before the run does.
  const double run_s = seconds(scenario.duration);
  sending_s_ = std::min(run_s, seconds(workload->length().value_or(scenario.duration)));
  rate_ = workload->mean_rate().per_second * run_s / sending_s_;
  if (const JsonValue* own = trace_ ? value_at(resolved_, kTraceRepeatSetting) : nullptr) {
    repeat_after_s_ = seconds(parse_duration(*own).value.value_or(Duration{0}));
    if (!steady_ && workload->length()) repeat_after_s_ = sending_s_;
  }
  memory_s_ = shardsim::load_memory_s(scenario, *workload);
}

const LoadProbe::PilotEstimates& LoadProbe::pilot() const {
  const std::lock_guard lock{pilot_->mutex};
  if (pilot_->estimates) return *pilot_->estimates;
  const Scenario scenario = read_valid_scenario(resolved_, file_, folder_, *registries_);
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  const RunEstimate e = estimate_run_cost(scenario, *workload);
  const double saturation_rate =
      e.mean_utilisation > 0 ? workload->mean_rate().per_second / e.mean_utilisation : 0;
  if (!(saturation_rate > 0)) {
    throw UsageError(
        file_ + ": all service times are zero, so throughput is unlimited (/cluster/node/service)");
  }
  const double requests = std::max(e.requests, 1.0);
  return pilot_->estimates.emplace(PilotEstimates{.saturation_rate = saturation_rate,
                                                  .max_throughput = e.pilot.max_throughput(),
                                                  .request_cpu_s = e.reference_s / requests,
                                                  .request_events = e.events / requests});
}

std::vector<double> LoadProbe::predicted_inverse_imbalance_per_seed(std::uint32_t seeds) const {
  Scenario scenario = read_valid_scenario(resolved_, file_, folder_, *registries_);
  std::vector<double> evenness = predicted_load_imbalances(scenario, seeds);
  for (double& skew : evenness) skew = 1 / skew;
  return evenness;
}

Scenario LoadProbe::scenario(double rate, std::uint32_t nodes, std::uint32_t replication) const {
  JsonValue changed = resolved_;
  const auto set = [&changed](std::string_view pointer, const auto& number) {
    set_value(changed, pointer, JsonValue::of_number(fmt::format("{}", number)));
  };
  if (trace_) {
    set(kTraceSpeedSetting, speed_ * rate / rate_);
    // Events have fixed times, so the run keeps its length. The configured part of the trace
    // repeats to fill it; otherwise idle time after the trace would lower the utilization.
    const double part_s = repeat_after_s_ * rate_ / rate;
    if (part_s > 0) {
      const Duration part{std::max<std::int64_t>(1, std::llround(std::min(part_s, 1e9) * 1e9))};
      set_value(changed, kTraceRepeatSetting, JsonValue::of_string(text_of(part)));
    }
  } else {
    set(kRateSetting, rate);
  }
  if (steady_ && !trace_) shorten_hot_key_detection(changed, rate);
  set("/cluster/nodes", nodes);
  set("/seed", replication_seed(seed_, replication));
  Scenario scenario = read_valid_scenario(changed, file_, folder_, *registries_);
  const std::vector<Problem> wrong = scenario.validation_errors();
  if (!wrong.empty()) throw UsageError(wrong);
  return scenario;
}

Scenario LoadProbe::scenario_of_run(double rate, std::uint32_t replication) const {
  Scenario scenario = this->scenario(rate, nodes_, replication);
  if (steady_) {
    // Two measured seconds cover once-a-second background work, such as flushing counters. In the
    // warmup second, systems detect hot keys.
    constexpr double kRequests = 50'000;
    // A call on several tables can have dozens of subrequests, so that fewer calls measure the
    // utilization as well.
    constexpr double kMinCalls = 4'000;
    constexpr double kCpuS = 0.12;
    const double requests =
        has_several_tables(resolved_)
            ? std::clamp(kCpuS / simulator_cpu_s_per_request(), kMinCalls, kRequests)
            : kRequests;
    const double warmup = std::min(1.0, requests / rate);
    const double whole = warmup + std::max(requests / rate, std::min(2.0, 2 * requests / rate));
    const double max_s = arrival_duration_s(rate);
    const auto duration = [&](double s) {
      return Duration{static_cast<std::int64_t>(s * std::min(1.0, max_s / whole) * 1e9)};
    };
    const ProbeLength configured = ProbeLength::of(scenario);
    scenario.warmup = duration(warmup);
    scenario.duration = duration(whole);
    if (is_limited_to_config_) {
      ProbeLength{std::min(warmup, configured.warmup_s),
                  std::min(whole - warmup, configured.measured_s * rate_ / rate)}
          .apply_to(scenario);
    }
    scenario.detail = Fields::kAll;  // spares the pilot run that decides on sampling
  }
  return scenario;
}

RunRecord LoadProbe::run(double rate, std::uint32_t replication) const {
  return simulate(scenario_of_run(rate, replication), {});
}

RunRecord LoadProbe::run_for_utilization(double rate, std::uint32_t replication) const {
  return simulate_short_probe_first(scenario_of_run(rate, replication), rate, memory_s_, {}, {});
}

double search_max_throughput(const LoadProbe& probe, std::uint32_t replication) {
  Runner runner{{.jobs = 1}};
  const std::vector<Expectation> no_slo;
  std::vector<LimitSearch> search{make_saturation_search(probe, replication)};
  LimitSearches{no_slo, kSearchRunS, runner}.run(search);
  return search[0].holds && search[0].breaks ? search[0].holds->load : NAN;
}

double estimate_throughput_search_cpu_s(const LoadProbe& probe) {
  Runner runner{{}};
  const std::vector<Expectation> no_slo;
  return kRunsPerSearch * LimitSearches{no_slo, kSearchRunS, runner}.estimated_run_cpu_s(
                              make_saturation_search(probe, 0));
}

double extrapolate_max_throughput(const LoadProbe& probe, const MetricValues& own_run) {
  if (!std::isnan(own_run[kMaxThroughput])) return own_run[kMaxThroughput];
  return probe_max_throughput_from(probe, next_probe_rate(probe, probe.rate(), own_run), 0);
}

double extrapolate_max_throughput(const LoadProbe& probe, std::uint32_t replication,
                                  double first_seed_max_throughput) {
  return probe_max_throughput_from(probe, first_seed_max_throughput * kTargetUtilization,
                                   replication);
}

double extrapolate_max_throughput_quickly(const LoadProbe& probe, const MetricValues& own_run,
                                          std::uint32_t replication) {
  if (!std::isnan(own_run[kMaxThroughput])) return own_run[kMaxThroughput];
  return probe_max_throughput_from(probe, next_probe_rate(probe, probe.rate(), own_run),
                                   replication, &LoadProbe::run_for_utilization);
}

}  // namespace shardsim
