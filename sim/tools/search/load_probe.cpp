#include "sim/tools/search/load_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <mutex>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/product_defaults.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_estimate.h"
#include "sim/scenario/sample_plan.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/config/challenges.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/settings/schema_settings.h"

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

/// The resolved settings, except that a schema stays as given: every run reads it again, and with
/// its defaults it is several times as large.
JsonValue settings_to_vary(Scenario& scenario, const JsonValue& config, const std::string& file) {
  if (!has_several_tables(config)) return resolved_settings(scenario, file);
  std::string text = resolved_config(scenario);
  const std::string_view schema = member_text(text, "table").value();
  text.replace(static_cast<std::size_t>(schema.data() - text.data()), schema.size(), "{}");
  JsonValue settings = parse_json(text, file);
  set_value(settings, "/table", *value_at(config, "/table"));
  return settings;
}

/// A load test may take this multiple of RequestDemand::max_events.
constexpr double kTestEventsFactor = 2;
/// The warm-up as a multiple of the settling time.
constexpr double kWarmupMargin = 1.1;
/// A ramp's last step, and the time to adapt after it, each cost at most the largest budget divided
/// by this. Adapting without a ramp costs at most the budget times this.
constexpr double kAdaptationFactor = 8;

double affordable_requests(const RequestDemand& demand) {
  return kTestEventsFactor * demand.max_events / demand.events_per_request;
}

/// Steps that each last `adapts_in` and quadruple the rate, and then `rate` itself. The first has
/// too few requests to overload a cold design, and each detects the keys that could overload the
/// next.
std::vector<RateStep> ramp_to(double rate, Duration adapts_in, const RequestDemand& demand) {
  constexpr double kRatio = 4;
  constexpr double kMinRequests = 25;
  const double step_s = seconds(adapts_in);
  std::vector<RateStep> steps{{.rate = Rate{rate}}};
  const double max_requests = affordable_requests(demand) / kAdaptationFactor;
  for (double requests = std::min(rate * step_s / kRatio, max_requests); requests >= kMinRequests;
       requests /= kRatio) {
    for (RateStep& later : steps) later.at += adapts_in;
    steps.insert(steps.begin(), {.rate = Rate{requests / step_s}});
  }
  // A warm-up that cannot afford a whole window at `rate` adds its requests to the last step's.
  if (steps.size() > 1 && max_requests < rate * step_s / 2)
    steps.back().at -= Duration{std::llround(1e9 * max_requests / rate)};
  return steps;
}

/// What the rare classes that a run can contain add to RequestDemand::variance.
double variance_of_rare_classes(const RequestDemand& demand) {
  if (!can_run_confirm(demand)) return 0;
  double variance = 0;
  for (const RareClass& rare : demand.rare_classes) {
    const double load = demand.load_of(rare, demand.bottleneck().kind);
    if (rare.is_expected_among(affordable_requests(demand))) variance += load * load / rare.share;
  }
  return variance;
}

/// The time after which a steady run of an adapted design no longer depends on its start.
double settling_time_s(const Scenario& scenario, const SampleRules& rules, double latency_s) {
  constexpr double kLatencies = 5;
  const double retrying_s = seconds(scenario.clients.timeout) * (scenario.clients.retries + 1);
  return std::max({seconds(std::max(rules.effects_last, rules.rhythm)), kLatencies * latency_s,
                   scenario.cluster.network.loss > 0 ? retrying_s : 0});
}

double peak_rate_until(std::span<const RatePeriod> rates, Duration end) {
  double peak = 0;
  for (const RatePeriod& period : rates) {
    if (period.from < kStart + end) peak = std::max(peak, period.per_s);
  }
  return peak;
}

/// Lets the elections for nodes that are down from the start end within the warm-up.
void shorten_failover(JsonValue& config) {
  for (const auto& [name, limit] : {std::pair{"election_timeout_min", 150ms},
                                    {"election_timeout_max", 300ms},
                                    {"heartbeat", 50ms},
                                    {"lease", 0ms}}) {
    const std::string setting = std::string{"/store/replication/"} + name;
    const JsonValue* value = value_at(config, setting);
    if (value != nullptr && parse_duration(*value).value > limit)
      set_value(config, setting, JsonValue::of_string(text_of(Duration{limit})));
  }
}

/// Removes the product's defaults that follow the cluster size, so that each trial resolves them
/// anew.
void unresolve_size_dependent_defaults(JsonValue& resolved, const JsonValue& config) {
  for (const std::string_view setting :
       size_dependent_product_defaults(with_product_defaults(config))) {
    const std::size_t last = setting.rfind('/');
    const JsonValue* parent = value_at(resolved, setting.substr(0, last));
    if (parent == nullptr) continue;
    JsonValue section = *parent;
    std::erase_if(section.members,
                  [&](const auto& member) { return member.first == setting.substr(last + 1); });
    set_value(resolved, setting.substr(0, last), std::move(section));
  }
}

}  // namespace

bool can_run_confirm(const RequestDemand& demand) {
  // Such classes are tested one request at a time, which ignores that they may coincide.
  constexpr double kFewRequests = 10;
  constexpr double kMaxLoad = 0.25;
  return std::ranges::all_of(kResourceKinds, [&](const ResourceDescription& r) {
    return demand.load_absent_from(affordable_requests(demand) / kFewRequests, r.kind) <= kMaxLoad;
  });
}

bool can_budget_decide(const RequestDemand& demand) {
  return 2 * std::sqrt((1 + demand.variance) / affordable_requests(demand)) <= kConfirmAbove - 1;
}

double recovery_time_s(const RareClass& request, double utilization) {
  constexpr double kMinIdleShare = 0.05;
  return request.burst_s / std::max(1 - utilization, kMinIdleShare);
}

JsonValue config_without_events(JsonValue config) {
  std::erase_if(config.members,
                [](const auto& m) { return m.first == "events" || m.first == "faults"; });
  return config;
}

struct LoadProbe::RoughDemands {
  std::mutex mutex;
  std::map<std::uint32_t, RequestDemand> by_nodes;
};

LoadProbe::LoadProbe(const ConfigFile& config, std::size_t point)
    : LoadProbe(config.points.at(point).config, config.file, config.folder, *config.registries) {}

LoadProbe::LoadProbe(const JsonValue& config, const std::string& file, const std::string& folder,
                     const Registries& registries, ProbedPeaks peaks)
    : file_(file),
      folder_(folder),
      registries_(&registries),
      rough_(std::make_shared<RoughDemands>()) {
  JsonValue as_written = config;
  const std::optional<JsonValue> at_peak = take_setting_from_config(as_written, kAtPeakSetting);
  Scenario scenario = read_valid_scenario(as_written, file, folder, registries);
  if (scenario.study() != nullptr)
    throw UsageError(file + ": a lab study has no requests, so it has no max throughput");
  seed_ = scenario.seed;
  nodes_ = scenario.cluster.nodes;
  steady_ = scenario.has_static_cluster_and_placement();
  has_planner_ = scenario.system_properties().has_planner;
  topology_ = scenario.cluster.topology;
  resolved_ = settings_to_vary(scenario, config, file);
  unresolve_size_dependent_defaults(resolved_, config);
  nodes_per_shard_ = scenario.system_properties().nodes_per_shard;
  if (const JsonValue* slots = value_at(resolved_, kSlotsSetting);
      slots != nullptr && slots->is_number())
    max_nodes_ = std::max<double>(nodes_, slots->number() * nodes_per_shard_);
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  const auto [pace, value] = workload->pace();
  trace_ = pace == kTraceSpeedSetting;
  speed_ = value;
  requests_per_arrival_ = scenario.workload().requests_per_arrival();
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
  const TimeScales scales = time_scales_of(scenario);
  adapts_in_ = scales.adapts_in;
  adapts_ = adapts_in_ > Duration{0} || scales.effects_last > Duration{0};
  inserts_ = !trace_ && workload->popularity().key_count > workload->key_count();
  if (scales.rate) plan_for_peak(scenario, *scales.rate, peaks, at_peak ? &*at_peak : nullptr);
  const bool keeps_cycle = scales.rate && scales.rate->period > Duration{0} &&
                           value_at(resolved_, "/workload/arrivals/period") != nullptr;
  if (rate_ > 0 && (scales.has_bursts || keeps_cycle)) {
    rates_ = offered_rates(*build_scenario_workload(this->scenario(rate_, nodes_, 0)),
                           scenario.duration);
    peak_to_mean_ = peak_rate_until(rates_, scenario.duration) / rate_;
  }
  changes_ = {scales.changes, scenario.duration};
  // The demand is that after a lasting change.
  if (steady_ && kept_steps_.empty() && !changes_.begins_briefly())
    changes_.shift(resolved_, Duration{0});
  has_timed_load_ = !rates_.empty() || !kept_steps_.empty() || !scales.changes.empty();
  // Provisioned capacity adapts only while it throttles, and saves burst capacity at a low rate.
  const JsonValue* capacity = value_at(resolved_, "/store/capacity");
  ramps_ = adapts_in_ > Duration{0} && steady_ && !trace_ && !has_timed_load_ &&
           (capacity == nullptr || !capacity->is_object());
  // State that depends on all earlier requests, as in time windows, has no declared time scale.
  const bool has_long_memory = !adapts_ && !scales.needs_all.empty();
  varies_ = has_long_memory || !rates_.empty() || workload->popularity().groups.empty() ||
            scales.has_stalls;
  if (steady_ || scenario.cluster.autoscaling.on || has_planner_) return;
  without_events_ =
      std::make_shared<LoadProbe>(config_without_events(config), file, folder, registries, peaks);
  grows_in_warmup_ = std::ranges::any_of(scenario.events, [&](const EventConfig& e) {
    return e.at <= scenario.warmup && (e.add_nodes || !e.resize.empty());
  });
}

void LoadProbe::plan_for_peak(const Scenario& scenario, const VaryingRate& rate, ProbedPeaks peaks,
                              const JsonValue* stated) {
  const bool is_cycle = rate.period > Duration{0};
  // The load may begin after the configured run.
  if (rate_ == 0) rate_ = rate.usual.per_second * requests_per_arrival_;
  if (peaks == ProbedPeaks::none || (peaks == ProbedPeaks::of_cycles && !is_cycle)) return;
  if (stated != nullptr ? !stated->boolean
                        : !is_judged_at_peak(scenario, rate, scenario.challenge.window)) {
    kept_steps_ = rate.steps;
    return;
  }
  peak_to_mean_ = held_peak_factor_ =
      rate.peak.per_second /
      (peaks == ProbedPeaks::all ? rate_ / requests_per_arrival_ : rate.usual.per_second);
  if (is_cycle) set_value(resolved_, "/workload/arrivals", JsonValue::of_object());
}

RequestDemand LoadProbe::unthrottled_demand(double rate, std::uint32_t nodes,
                                            std::uint32_t replication, double precision,
                                            const RequestDemand* similar) const {
  constexpr int kMaxTries = 5;
  for (int tries = 1;; ++tries) {
    // Unlimited hardware needs no ramp, but a lower rate makes a long adaptation affordable.
    const Duration adapted = adapts_in_ * 11 / 10;
    std::vector<RateStep> steps;
    if (ramps_ && similar != nullptr) {
      const double low_rate =
          similar->max_events / 2 / similar->events_per_request / seconds(adapted);
      if (low_rate < rate) steps = {{.rate = Rate{low_rate}}, {adapted, Rate{rate}}};
    }
    Scenario measured = scenario(rate, nodes, replication, steps);
    if (ramps_) measured.duration = std::max(measured.duration, adapted);
    if (trace_ && steady_)
      measured.duration = Duration{std::llround(1e9 * arrival_duration_s(rate))};
    if (inserts_) {
      // The key space is sized by the duration; further inserts would become cheaper overwrites.
      const Duration longest{
          std::llround(1e9 * std::min(max_events_for_queues(nodes) / rate, 1e9))};
      measured.duration = std::max(measured.duration, steps.empty() ? longest : adapted + longest);
    }
    RequestDemand demand = measure_demand(measured, precision, similar);
    demand.rate = rate;
    if (!demand.throttled || tries == kMaxTries) return demand;
    rate = std::min(rate, bound(demand)) / 3;
  }
}

RequestDemand LoadProbe::demand(std::uint32_t nodes, std::uint32_t replication,
                                const RequestDemand* similar, double precision) const {
  if (similar != nullptr)
    return unthrottled_demand(similar->rate, nodes, replication, precision, similar);
  // Caches, batches and background work make the demand depend on the rate.
  constexpr double kUtilization = 0.8;
  const RequestDemand& rough = rough_demand(nodes);
  return unthrottled_demand(kUtilization * bound(rough), nodes, replication, precision, &rough);
}

const RequestDemand& LoadProbe::rough_demand(std::uint32_t nodes) const {
  constexpr double kRoughPrecision = 0.05;
  const std::lock_guard lock{rough_->mutex};
  if (!rough_->by_nodes.contains(nodes))
    rough_->by_nodes.emplace(nodes, unthrottled_demand(rate_, nodes, 0, kRoughPrecision, nullptr));
  const RequestDemand& rough = rough_->by_nodes.at(nodes);
  if (rough.resources[ResourceKind::cpu].mean_s > 0) return rough;
  throw UsageError(
      file_ + ": all service times are zero, so throughput is unlimited (/cluster/node/service)");
}

double LoadProbe::simulator_cpu_s_per_request() const {
  return rough_demand().events_per_request * kReferenceSecondsPerEvent;
}

std::vector<double> LoadProbe::predicted_inverse_imbalance_per_seed(std::uint32_t seeds) const {
  Scenario scenario = read_valid_scenario(resolved_, file_, folder_, *registries_);
  std::vector<double> evenness = predicted_load_imbalances(scenario, seeds);
  for (double& skew : evenness) skew = 1 / skew;
  return evenness;
}

void LoadProbe::set_arrival_rate(JsonValue& config, double rate,
                                 std::span<const RateStep> steps) const {
  const auto set = [&config](double factor, std::span<const RateStep> schedule) {
    JsonValue list{.kind = JsonValue::Kind::array};
    for (const RateStep& step : schedule) {
      list.elements.push_back(
          {.kind = JsonValue::Kind::array,
           .elements = {JsonValue::of_string(text_of(step.at)),
                        JsonValue::of_number(fmt::format("{}", factor * step.rate.per_second))}});
    }
    set_value(config, kRateSetting, schedule.size() > 1 ? list : list.elements[0].elements[1]);
  };
  if (!kept_steps_.empty()) return set(rate / rate_, kept_steps_);
  const std::array constant{RateStep{.rate = Rate{rate}}};
  if (steps.size() < 2) steps = constant;
  if (held_peak_factor_ == 1) return set(1 / requests_per_arrival_, steps);
  set(1 / requests_per_arrival_, constant);
  const JsonValue nominal = config;
  set(held_peak_factor_ / requests_per_arrival_, steps);
  keep_normal_history(config, nominal);
}

Scenario LoadProbe::scenario(double rate, std::uint32_t nodes, std::uint32_t replication,
                             std::span<const RateStep> steps) const {
  return scenario_from(resolved_, rate, nodes, replication, steps);
}

Scenario LoadProbe::scenario_from(JsonValue settings, double rate, std::uint32_t nodes,
                                  std::uint32_t replication,
                                  std::span<const RateStep> steps) const {
  const auto set = [&settings](std::string_view pointer, const auto& number) {
    set_value(settings, pointer, JsonValue::of_number(fmt::format("{}", number)));
  };
  if (trace_) {
    set(kTraceSpeedSetting, speed_ * rate / rate_);
    // Events have fixed times, so the run keeps its length. The configured part of the trace
    // repeats to fill it; otherwise idle time after the trace would lower the utilization.
    const double part_s = repeat_after_s_ * rate_ / rate;
    if (part_s > 0) {
      const Duration part{std::max<std::int64_t>(1, std::llround(std::min(part_s, 1e9) * 1e9))};
      set_value(settings, kTraceRepeatSetting, JsonValue::of_string(text_of(part)));
    }
  } else {
    set_arrival_rate(settings, rate, steps);
  }
  set("/cluster/nodes", nodes);
  set("/seed", replication_seed(seed_, replication));
  Scenario scenario = read_valid_scenario(settings, file_, folder_, *registries_);
  const std::vector<Problem> wrong = scenario.validation_errors();
  if (!wrong.empty()) throw UsageError(wrong);
  scenario.challenge.on = false;
  scenario.sample_above.reset();  // a trial must see queues grow
  scenario.fills_caches = steps.empty() ? RateStep{.rate = Rate{rate}} : steps.back();
  scenario.fills_caches->rate.per_second *= held_peak_factor_;
  return scenario;
}

void LoadProbe::limit_window(LoadTestPlan& plan, double rate, const RequestDemand& demand,
                             const LoadTestShape& shape) const {
  constexpr double kMinRequests = 10'000;  // ten errors at the error bound
  constexpr double kTailRequests = 100'000;
  constexpr double kErrorEvents = 3e6;
  constexpr double kAlwaysCoveredS = 2;
  Scenario& scenario = plan.scenario;
  const SampleRules rules = scenario.system_part<RunEstimates>().sample_rules(false);
  const double adapts_s = seconds(adapts_in_);
  const double settling_s = settling_time_s(scenario, rules, demand.latency_s);
  const double events_per_s = rate * peak_to_mean_ * demand.events_per_request;
  const double max_s =
      std::max(kTestEventsFactor * demand.max_events / events_per_s,
               std::min(kWarmupMargin * std::max(settling_s, adapts_s), kAlwaysCoveredS));
  // Random arrivals add 1 to the variance.
  plan.variance_s = (1 + demand.variance + variance_of_rare_classes(demand)) / bound(demand);
  double budget_s = std::max(plan.variance_s / (shape.precision * shape.precision),
                             shape.counts_errors ? kErrorEvents / events_per_s : 0);
  const double requests_s = (shape.measures_tail ? kTailRequests : kMinRequests) / rate;
  plan.min_s = std::max(std::min(requests_s, std::max(sending_s_, 10.0)), varies_ ? sending_s_ : 0);
  if (shape.burst != nullptr) {
    // Its effect must have ended halfway through the run. A request that times out is repeated.
    const double recovery_s = recovery_time_s(*shape.burst, rate / bound(demand));
    const bool is_repeated = recovery_s > seconds(scenario.clients.timeout);
    budget_s = plan.min_s = std::max(
        kMinRequests / rate, 2 * recovery_s * (is_repeated ? scenario.clients.retries + 1 : 1));
  }
  const double adapted_s = kWarmupMargin * adapts_s;
  const double affordable_s = max_s / kAdaptationFactor;
  plan.min_s = std::min(std::max(plan.min_s, 2 * settling_s), max_s);
  const double periods_s = std::min(2 * adapts_s, max_s);
  budget_s = std::clamp(std::max(budget_s, periods_s), plan.min_s, max_s);
  const bool is_provisional = ramps_ && shape.is_provisional;
  plan.min_s = std::max(plan.min_s, is_provisional ? std::min(periods_s, affordable_s) : periods_s);
  if (is_provisional) {
    const double coarse_s = std::max({plan.min_s, kErrorEvents / events_per_s,
                                      plan.variance_s / (kCoarsePrecision * kCoarsePrecision)});
    plan.is_partial = coarse_s < budget_s;
    budget_s = std::min(budget_s, coarse_s);
  }

  const double failover_s = shape.has_failover && scenario.system_properties().has_leaders ? 1 : 0;
  double warmup_s =
      std::min(std::max({plan.min_s / 8, kWarmupMargin * settling_s, failover_s}), max_s);
  const double available_s = trace_ ? arrival_duration_s(rate) : HUGE_VAL;
  if (ramps_) {
    warmup_s = std::max(warmup_s, std::min(adapted_s, affordable_s));
  } else if (has_timed_load_) {
    warmup_s = std::max(rates_.empty() ? warmup_s : 0, seconds(time_to_adapt(scenario, rules)));
  } else if (adapts_s > 0) {
    // The design is overloaded until it adapts, and must then work off its backlog.
    const double cold_s = budget_s + std::min(adapted_s, kAdaptationFactor * max_s);
    warmup_s = std::max(warmup_s, std::min(cold_s, available_s - budget_s));
  }
  budget_s += seconds(changes_.extra_time());
  plan.min_s += seconds(changes_.extra_time());
  if (warmup_s + budget_s > available_s) {
    warmup_s = shape.has_failover ? available_s / 4 : 0;
    budget_s = available_s - warmup_s;
    plan.min_s = std::min(plan.min_s, budget_s);
  }
  scenario.warmup = plan.ramp + Duration{std::llround(warmup_s * 1e9)};
  scenario.duration = scenario.warmup + Duration{std::llround(budget_s * 1e9)};
  scenario.detail = Fields::kAll;  // spares the pilot run that decides on sampling
}

LoadTestPlan LoadProbe::plan_test(double rate, std::uint32_t nodes, std::uint32_t replication,
                                  const RequestDemand& demand, const LoadTestShape& shape) const {
  const bool is_shortened =
      (steady_ || (shape.drops_events && !has_planner_)) && kept_steps_.empty();
  JsonValue settings = resolved_;
  if (shape.has_failover && (steady_ || shape.drops_events)) shorten_failover(settings);
  if (is_shortened) changes_.shift(settings, Duration{0});
  const auto at_rate = [&](double offered) {
    const auto steps = ramp_to(offered, ramps_ ? adapts_in_ : Duration{0}, demand);
    LoadTestPlan plan{.scenario = scenario_from(settings, offered, nodes, replication, steps),
                      .ramp = steps.back().at};
    if (shape.drops_events) {
      plan.scenario.events.clear();
      plan.scenario.faults.clear();
      plan.scenario.cluster.autoscaling.on = false;
    }
    if (is_shortened) limit_window(plan, rate, demand, shape);
    return plan;
  };
  LoadTestPlan plan = at_rate(rate);
  if (is_shortened && changes_.would_pass_during(plan.scenario.warmup)) {
    changes_.shift(settings, plan.scenario.warmup);
    plan = at_rate(rate);
  }
  // A test that ends before the config's peak gets as high a peak of its own.
  const double peak = peak_rate_until(rates_, plan.scenario.duration);
  if (peak > 0) return at_rate(rate * peak_to_mean_ * rate_ / peak);
  return plan;
}

RunRecord LoadProbe::run(double rate, std::uint32_t replication, const LoadTestShape& shape) const {
  return simulate(plan_test(rate, nodes_, replication, rough_demand(), shape).scenario,
                  {.aged_workload = steady_});
}

}  // namespace shardsim
