#include "sim/tools/search/searched_design.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/product_defaults.h"
#include "sim/scenario/run_estimate.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/point_challenges.h"
#include "sim/tools/config/short_runs.h"
#include "sim/tools/config/window_placement.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

constexpr const char* kArrivalsSetting = "/workload/arrivals";
constexpr const char* kTraceSpeedSetting = "/workload/trace/speed";
constexpr const char* kTraceRepeatSetting = "/workload/trace/repeat_after";

JsonValue number_value(auto number) { return JsonValue::of_number(fmt::format("{}", number)); }

JsonValue open_loop_arrivals(double rate) {
  JsonValue arrivals = JsonValue::of_object();
  set_value(arrivals, "/rate", number_value(rate));
  return arrivals;
}

JsonValue steps_value(std::span<const RateStep> steps) {
  JsonValue list{.kind = JsonValue::Kind::array};
  for (const RateStep& step : steps) {
    list.elements.push_back(
        {.kind = JsonValue::Kind::array,
         .elements = {JsonValue::of_string(text_of(step.at)), number_value(step.rate.per_second)}});
  }
  return list;
}

/// The settings that let elections end within kFailoverTime.
SweepValues quick_failover_in(const JsonValue& resolved) {
  SweepValues values;
  for (const auto& [name, limit] : {std::pair{"election_timeout_min", 150ms},
                                    {"election_timeout_max", 300ms},
                                    {"heartbeat", 50ms},
                                    {"lease", 0ms}}) {
    const std::string setting = std::string{"/store/replication/"} + name;
    const JsonValue* value = value_at(resolved, setting);
    if (value != nullptr && parse_duration(*value).value > limit)
      values.emplace_back(setting, JsonValue::of_string(text_of(Duration{limit})));
  }
  if (const JsonValue* adapt = value_at(resolved, "/challenge/adapt");
      adapt != nullptr && parse_duration(*adapt).value < kFailoverTime)
    values.emplace_back("/challenge/at", JsonValue::of_string(text_of(kFailoverTime)));
  return values;
}

/// Whether a run's challenge states neither times nor bounds nor extra requests.
bool has_empty_challenge(const JsonValue& run) {
  return value_at(run, "/workload/extra") == nullptr &&
         std::ranges::all_of(run.find("challenge")->members,
                             [](const auto& member) { return member.first == "name"; });
}

bool may_move_or_lose_data(const Scenario& scenario) {
  return std::ranges::any_of(scenario.events, [](const EventConfig& event) {
    return event.changes_membership() || !event.crash.empty() || event.crash_fullest;
  });
}

}  // namespace

JsonValue config_without_events(JsonValue config) {
  std::erase_if(config.members,
                [](const auto& m) { return m.first == "events" || m.first == "faults"; });
  return config;
}

struct SearchedDesign::RoughDemands {
  std::mutex mutex;
  std::map<std::uint32_t, RequestDemand> by_nodes;
};

SearchedDesign::SearchedDesign(const ConfigFile& config, std::size_t point)
    : SearchedDesign(config, config.points.at(point).config) {}

SearchedDesign::SearchedDesign(const ConfigFile& origin, JsonValue run)
    : file_(origin.file),
      folder_(origin.folder),
      registries_(origin.registries),
      run_(std::move(run)),
      rough_(std::make_shared<RoughDemands>()) {
  if (value_at(run_, "/workload/trace") != nullptr) hold_peak_of_trace(run_, read(run_));
  JsonValue as_written = run_;
  take_setting_from_config(as_written, kAtPeakSetting);
  Scenario scenario = read(as_written);
  if (scenario.study() != nullptr)
    throw UsageError(file_ + ": a lab study has no requests, so it has no max throughput");
  seed_ = scenario.seed;
  nodes_ = scenario.cluster.nodes;
  topology_ = scenario.cluster.topology;
  nodes_per_shard_ = scenario.system_properties().nodes_per_shard;
  replicas_ = scenario.system_properties().replicas;
  const JsonValue resolved = resolved_settings(scenario, file_);
  const JsonValue* slots = value_at(resolved, kSlotsSetting);
  if (slots != nullptr && slots->is_number() &&
      !std::ranges::contains(size_dependent_product_defaults(with_product_defaults(run_)),
                             kSlotsSetting))
    max_nodes_ = std::max<double>(nodes_, slots->number() * nodes_per_shard_);

  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  if (workload->closed_loop_clients() > 0 ||
      value_at(resolved, workload->pace().first) == nullptr) {
    throw UsageError(
        fmt::format("{}: closed-loop clients have no rate to vary; set {}", file_, kRateTarget));
  }
  if (const JsonValue* repeat = value_at(resolved, kTraceRepeatSetting))
    repeat_after_s_ = seconds(parse_duration(*repeat).value.value_or(Duration{0}));
  if (scenario.system_properties().has_leaders && !scenario.has_node_failures())
    quick_failover_ = quick_failover_in(resolved);
  if (!scenario.recovery.is_timeline()) hold_judged_peak(run_, scenario);
  read_rate(scenario, *workload);
  read_course(scenario, *workload);
}

void SearchedDesign::read_rate(const Scenario& scenario, const Workload& workload) {
  // A trace may end before the run does.
  const double run_s = seconds(scenario.duration);
  sending_s_ = std::min(run_s, seconds(workload.length().value_or(scenario.duration)));
  course_.is_trace = workload.pace().first == kTraceSpeedSetting;
  if (course_.is_trace) {
    speed_ = workload.pace().second;
    configured_peak_requests_ = rate_.per_s = workload.mean_rate().per_second * run_s / sending_s_;
    if (!scenario.has_static_cluster_and_placement() && workload.length())
      repeat_after_s_ = sending_s_;
    return;
  }
  rate_ = scalable_rate_of(run_, scenario, workload);
  requests_per_arrival_ = scenario.workload().requests_per_arrival();
  configured_peak_requests_ = build_scenario_workload(scenario, true)->mean_rate().per_second;
  peak_requests_per_unit_ = configured_peak_requests_ / rate_.per_s;
}

void SearchedDesign::read_course(const Scenario& scenario, const Workload& workload) {
  const TimeScales scales = time_scales_of(scenario);
  const JsonValue* at_peak = value_at(run_, kAtPeakSetting);
  LoadCourse& c = course_;
  c.has_brief_peaks = scales.rate && (at_peak == nullptr || !at_peak->boolean);
  c.is_steady = scenario.has_static_cluster_and_placement() && !scenario.recovery.is_timeline() &&
                !(c.has_brief_peaks && !scales.rate->steps.empty());
  c.has_stated_times = !c.is_steady;
  c.adapts_in = scales.adapts_in;
  c.cancels_hedges = scenario.clients.hedge.on && scenario.clients.hedge.cancel;
  c.inserts = !c.is_trace && workload.popularity().key_count > workload.key_count();
  c.changes = {scales.changes, scenario.duration};
  c.has_changes = !scales.changes.empty();
  // Provisioned capacity adapts only while it throttles, and saves burst capacity at a low rate.
  const JsonValue* capacity = value_at(run_, "/store/capacity");
  c.ramps = c.adapts_in > Duration{0} && c.is_steady && !c.is_trace && !scales.rate &&
            !c.has_changes && (capacity == nullptr || !capacity->is_object());
  // State that depends on all earlier requests, as in time windows, has no declared time scale.
  const bool has_long_memory =
      c.adapts_in == Duration{0} && scales.effects_last == Duration{0} && !scales.needs_all.empty();
  c.varies = has_long_memory || c.has_brief_peaks || workload.popularity().groups.empty() ||
             scales.has_stalls;
}

SearchedDesign SearchedDesign::in_challenges(const ConfigFile& config, std::size_t point,
                                             bool any_size) {
  const Point& first = config.points[point];
  const Scenario scenario = config.scenario(point);
  JsonValue run = first.config;
  if (first.closed_loop)
    set_value(run, kArrivalsSetting,
              open_loop_arrivals(std::max(1.0, estimate_run_cost(scenario).pilot.rate)));
  SearchedDesign design{config, run};
  if (!scenario.challenge.on) return design;
  if (config.challenges.size() + config.notes.impossible_challenges.size() <= 1 &&
      scenario.challenge.name == kNormalChallenge && design.course_.is_steady &&
      !design.course_.has_changes && has_empty_challenge(run)) {
    take_setting_from_config(run, "/challenge");
    design = SearchedDesign{config, std::move(run)};
    design.challenges_ = {scenario.challenge.name};
    return design;
  }
  design.cells_ = &config;
  design.design_ = without_challenge(first.values);
  design.replaces_closed_loop_ = first.closed_loop;
  design.course_.has_stated_times = true;
  design.rate_.per_s /= first.challenge_rate_factor;
  design.peak_requests_per_unit_ *= first.challenge_rate_factor;
  design.challenges_ = {scenario.challenge.name};
  // Those that can end the search at once come early.
  std::vector<std::string> later;
  for (std::size_t i = 1; i < config.challenges.size(); ++i) {
    const bool is_early = may_move_or_lose_data(config.scenario(point + i * config.replications));
    (is_early ? design.challenges_ : later).push_back(config.challenges[i]);
  }
  if (any_size) std::ranges::copy(config.notes.impossible_challenges, std::back_inserter(later));
  std::ranges::move(later, std::back_inserter(design.challenges_));
  return design;
}

Scenario SearchedDesign::read(const JsonValue& settings) const {
  auto [scenario, report] = read_scenario(settings, file_, folder_, *registries_);
  if (!report.errors.empty()) throw UsageError(report.errors);
  return std::move(scenario);
}

SweepValues SearchedDesign::settings_at(const TrialPoint& point) const {
  SweepValues values = point.has_spare_failure ? quick_failover_ : SweepValues{};
  const double rate = point.rate > 0 ? point.rate : rate_.per_s;
  if (course_.is_trace) {
    values.emplace_back(kTraceSpeedSetting, number_value(speed_ * rate / rate_.per_s));
    // Events have fixed times, so the run keeps its length. The configured part of the trace
    // repeats to fill it; otherwise idle time after the trace would lower the utilization.
    if (const double part_s = repeat_after_s_ * rate_.per_s / rate; part_s > 0) {
      const Duration part{std::max<std::int64_t>(1, std::llround(std::min(part_s, 1e9) * 1e9))};
      values.emplace_back(kTraceRepeatSetting, JsonValue::of_string(text_of(part)));
    }
  } else if (replaces_closed_loop_) {
    values.emplace_back(kArrivalsSetting, open_loop_arrivals(rate));
  } else if (point.rate > 0) {
    values.emplace_back(kRateTarget, rate_.value_at(rate));
  }
  if (point.nodes > 0) values.emplace_back("/cluster/nodes", number_value(point.nodes));
  if (point.caches > 0) values.emplace_back(kCacheCountSetting, number_value(point.caches));
  return values;
}

bool SearchedDesign::is_impossible(const TrialPoint& point) const {
  return point.challenge > 0 &&
         is_challenge_impossible(*cells_, {design_, challenges_[point.challenge]}, challenges_[0],
                                 settings_at(point));
}

Scenario SearchedDesign::scenario(const TrialPoint& point, bool may_be_short) const {
  if (cells_ == nullptr) {
    Scenario plain = scenario(point, run_);
    if (point.has_spare_failure && plain.system_properties().has_leaders)
      plain.warmup = std::max(plain.warmup, std::min(kFailoverTime, plain.duration / 2));
    return plain;
  }
  ConfigFile config = config_of_cell(*cells_, {design_, challenges_[point.challenge], point.seed},
                                     {}, settings_at(point));
  if (may_be_short && !point.has_spare_failure) make_short_run(config, 0);
  return config.scenario(0);
}

Scenario SearchedDesign::scenario(const TrialPoint& point, JsonValue settings,
                                  std::span<const RateStep> ramp) const {
  for (auto& [setting, value] : settings_at(point)) set_value(settings, setting, std::move(value));
  if (ramp.size() > 1) set_value(settings, kRateTarget, steps_value(ramp));
  set_value(settings, "/seed", number_value(replication_seed(seed_, point.seed)));
  Scenario scenario = read(settings);
  if (const std::vector<Problem> wrong = scenario.validation_errors(); !wrong.empty())
    throw UsageError(wrong);
  scenario.challenge.on = false;
  scenario.sample_above.reset();  // a trial must see queues grow
  scenario.fills_caches = {ramp.empty() ? Duration{0} : ramp.back().at, Rate{request_rate(point)}};
  return scenario;
}

double SearchedDesign::request_rate(const TrialPoint& point) const {
  return point.rate > 0 ? point.rate * peak_requests_per_unit_ : configured_peak_requests_;
}

double SearchedDesign::arrival_duration_s(const TrialPoint& point) const {
  return sending_s_ * (course_.is_trace && point.rate > 0 ? rate() / point.rate : 1);
}

RequestDemand SearchedDesign::unthrottled_demand(TrialPoint point, double precision,
                                                 const RequestDemand* similar) const {
  constexpr int kMaxTries = 5;
  JsonValue settings = run_;
  // The demand is that after a lasting change.
  if (course_.is_steady && !course_.changes.begins_briefly())
    course_.changes.shift(settings, Duration{0});
  for (int tries = 1;; ++tries) {
    // Unlimited hardware needs no ramp, but a lower rate makes a long adaptation affordable.
    const Duration adapted = course_.adapts_in * 11 / 10;
    std::vector<RateStep> steps;
    if (course_.ramps && similar != nullptr) {
      const double low_rate = similar->max_events / 2 / similar->events_per_request /
                              seconds(adapted) / peak_requests_per_unit_;
      if (low_rate < point.rate) steps = {{.rate = Rate{low_rate}}, {adapted, Rate{point.rate}}};
    }
    Scenario measured = scenario(point, settings, steps);
    if (course_.ramps) measured.duration = std::max(measured.duration, adapted);
    if (course_.is_trace && course_.is_steady)
      measured.duration = Duration{std::llround(1e9 * arrival_duration_s(point))};
    if (course_.inserts) {
      // The key space is sized by the duration; further inserts would become cheaper overwrites.
      const double longest_s = max_events_for_queues(measured.cluster.nodes) / request_rate(point);
      const Duration longest{std::llround(1e9 * std::min(longest_s, 1e9))};
      measured.duration = std::max(measured.duration, steps.empty() ? longest : adapted + longest);
    }
    RequestDemand demand = measure_demand(measured, precision, similar);
    demand.rate = point.rate;
    if (!demand.throttled || tries == kMaxTries) return demand;
    point.rate = std::min(point.rate, bound(demand)) / 3;
  }
}

RequestDemand SearchedDesign::demand(std::uint32_t nodes, std::uint32_t seed,
                                     const RequestDemand* similar, double precision) const {
  if (similar != nullptr)
    return unthrottled_demand({.rate = similar->rate, .nodes = nodes, .seed = seed}, precision,
                              similar);
  // Caches, batches and background work make the demand depend on the rate.
  constexpr double kUtilization = 0.8;
  const RequestDemand& rough = rough_demand(nodes);
  return unthrottled_demand({.rate = kUtilization * bound(rough), .nodes = nodes, .seed = seed},
                            precision, &rough);
}

const RequestDemand& SearchedDesign::rough_demand(std::uint32_t nodes) const {
  constexpr double kRoughPrecision = 0.05;
  if (nodes == nodes_) nodes = 0;
  const std::lock_guard lock{rough_->mutex};
  if (!rough_->by_nodes.contains(nodes)) {
    rough_->by_nodes.emplace(
        nodes, unthrottled_demand({.rate = rate(), .nodes = nodes}, kRoughPrecision, nullptr));
  }
  const RequestDemand& rough = rough_->by_nodes.at(nodes);
  if (rough.resources[ResourceKind::cpu].mean_s > 0) return rough;
  throw UsageError(
      file_ + ": all service times are zero, so throughput is unlimited (/cluster/node/service)");
}

std::vector<double> SearchedDesign::predicted_inverse_imbalance_per_seed(
    std::uint32_t seeds) const {
  Scenario scenario = read(run_);
  std::vector<double> evenness = predicted_load_imbalances(scenario, seeds);
  for (double& skew : evenness) skew = 1 / skew;
  return evenness;
}

}  // namespace shardsim
