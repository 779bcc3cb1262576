#include "sim/tools/search/trial_plan.h"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "sim/scenario/sample_plan.h"
#include "sim/tools/results/measured_throughput.h"

namespace shardsim {

namespace {

/// A trial may take this multiple of RequestDemand::max_events.
constexpr double kTrialEventsFactor = 2;
/// A warm-up lasts this multiple of the time that a run needs to reach its steady state.
constexpr double kWarmupMargin = 1.1;
/// A ramp's last step, and the time to adapt after it, each cost at most the longest window divided
/// by this. Adapting without a ramp costs at most that window times this.
constexpr double kAdaptationFactor = 8;

Duration duration_of(double s) { return Duration{std::llround(1e9 * s)}; }

double affordable_requests(const RequestDemand& demand) {
  return kTrialEventsFactor * demand.max_events / demand.events_per_request;
}

/// Steps that each last `adapts_in` and quadruple the rate, and then the point's rate. The first
/// has too few requests to overload a cold design, and each detects the keys that could overload
/// the next.
std::vector<RateStep> ramp_to(const SearchedDesign& design, const TrialPoint& point,
                              const RequestDemand& demand) {
  constexpr double kRatio = 4;
  constexpr double kMinRequests = 25;
  if (!design.course().ramps) return {};
  const Duration adapts_in = design.course().adapts_in;
  const double rate = point.rate > 0 ? point.rate : design.rate();
  const double per_step = design.request_rate(point) * seconds(adapts_in);
  std::vector<RateStep> steps{{.rate = Rate{rate}}};
  const double max_requests = affordable_requests(demand) / kAdaptationFactor;
  for (double requests = std::min(per_step / kRatio, max_requests); requests >= kMinRequests;
       requests /= kRatio) {
    for (RateStep& later : steps) later.at += adapts_in;
    steps.insert(steps.begin(), {.rate = Rate{rate * requests / per_step}});
  }
  // A warm-up that cannot afford a whole step at `rate` adds its requests to the last step's.
  if (steps.size() > 1 && max_requests < per_step / 2)
    steps.back().at -= duration_of(max_requests / design.request_rate(point));
  return steps;
}

/// The relative variance of the bottleneck's load, times the window's length. Random arrivals add 1
/// to the variance of a request, and so do the rare classes that a trial can contain.
double load_variance_s(const RequestDemand& demand) {
  double variance = 1 + demand.variance;
  for (const RareClass& rare : demand.rare_classes) {
    const double load = demand.load_of(rare, demand.bottleneck().kind);
    if (can_run_confirm(demand) && rare.is_expected_among(affordable_requests(demand)))
      variance += load * load / rare.share;
  }
  return variance / demand.bound();
}

/// The time after which a steady run of an adapted design no longer depends on its start.
double settling_time_s(const Scenario& scenario, const SampleRules& rules, double latency_s) {
  constexpr double kLatencies = 5;
  const double retrying_s = seconds(scenario.clients.timeout) * (scenario.clients.retries + 1);
  return std::max({seconds(std::max(rules.effects_last, rules.rhythm)), kLatencies * latency_s,
                   scenario.cluster.network.loss > 0 ? retrying_s : 0});
}

class WindowPlanner {
 public:
  WindowPlanner(const SearchedDesign& design, const TrialPoint& point, const RequestDemand& demand,
                const TrialShape& shape, Scenario scenario)
      : design_(design),
        point_(point),
        demand_(demand),
        shape_(shape),
        scenario_(std::move(scenario)) {}

  TrialPlan plan() && {
    auto [min_s, window_s] = min_and_full_window_s();
    const double available_s = course_.is_trace ? design_.arrival_duration_s(point_) : HUGE_VAL;
    double warmup_s = warmup_s_for(min_s, window_s, available_s);
    window_s += seconds(course_.changes.extra_time());
    min_s += seconds(course_.changes.extra_time());
    if (warmup_s + window_s > available_s) {
      warmup_s = point_.has_spare_failure ? available_s / 4 : 0;
      window_s = available_s - warmup_s;
    }
    scenario_.warmup = scenario_.fills_caches.value_or(RateStep{}).at + duration_of(warmup_s);
    scenario_.duration = scenario_.warmup + duration_of(window_s);
    scenario_.detail = Fields::kAll;  // spares the pilot run that decides on sampling
    return {std::move(scenario_), duration_of(std::min(min_s, window_s))};
  }

 private:
  std::pair<double, double> min_and_full_window_s() const {
    constexpr double kMinRequests = 10'000;  // ten errors at the error bound
    constexpr double kErrorEvents = 3e6;
    constexpr double kBriefPrecision = 0.025;
    const double tail_requests = shape_.is_brief ? 25'000 : 100'000;
    const double precision = shape_.is_brief ? kBriefPrecision : kDemandPrecision;
    const double sending_s = design_.arrival_duration_s({});
    const double requests_s = (shape_.measures_tail ? tail_requests : kMinRequests) / rate_;
    double min_s =
        std::max(std::min(requests_s, std::max(sending_s, 10.0)), course_.varies ? sending_s : 0);
    double window_s =
        std::max(load_variance_s(demand_) / (precision * precision),
                 shape_.counts_errors && !shape_.is_brief ? kErrorEvents / events_per_s_ : 0);
    if (shape_.burst != nullptr) {
      // Its effect must have ended halfway through the run. A request that times out is repeated.
      const double recovery_s = shape_.burst->recovery_time_s(rate_ / demand_.bound());
      const bool is_repeated = recovery_s > seconds(scenario_.clients.timeout);
      window_s = min_s = std::max(
          kMinRequests / rate_, 2 * recovery_s * (is_repeated ? scenario_.clients.retries + 1 : 1));
    }
    const bool may_skip_periods = shape_.is_brief && course_.ramps;
    const double periods_s =
        std::min(2 * adapts_s_, max_s_ / (may_skip_periods ? kAdaptationFactor : 1));
    min_s = std::min(std::max({min_s, 2 * settling_s_, periods_s}), max_s_);
    return {min_s, std::clamp(window_s, min_s, max_s_)};
  }

  double warmup_s_for(double min_s, double window_s, double available_s) const {
    const double adapted_s = kWarmupMargin * adapts_s_;
    const double failover_s = point_.has_spare_failure && scenario_.system_properties().has_leaders
                                  ? seconds(kFailoverTime)
                                  : 0;
    const double settled_s =
        std::min(std::max({min_s / 8, kWarmupMargin * settling_s_, failover_s}), max_s_);
    if (course_.ramps) return std::max(settled_s, std::min(adapted_s, max_s_ / kAdaptationFactor));
    if (course_.has_brief_peaks || course_.has_changes)
      return std::max(course_.has_brief_peaks ? failover_s : settled_s,
                      seconds(time_to_adapt(scenario_, rules_)));
    if (adapts_s_ == 0) return settled_s;
    // The design is overloaded until it adapts, and must then work off its backlog.
    const double cold_s = window_s + std::min(adapted_s, kAdaptationFactor * max_s_);
    return std::max(settled_s, std::min(cold_s, available_s - window_s));
  }

  static constexpr double kAlwaysCoveredS = 2;

  const SearchedDesign& design_;
  const TrialPoint& point_;
  const RequestDemand& demand_;
  const TrialShape& shape_;
  Scenario scenario_;
  const LoadCourse& course_{design_.course()};
  const SampleRules rules_{scenario_.system_part<RunEstimates>().sample_rules(false)};
  const double rate_{design_.request_rate(point_)};
  const double events_per_s_{rate_ * demand_.events_per_request};
  const double adapts_s_{seconds(course_.adapts_in)};
  const double settling_s_{settling_time_s(scenario_, rules_, demand_.latency_s)};
  const double max_s_{
      std::max(affordable_requests(demand_) / rate_,
               std::min(kWarmupMargin* std::max(settling_s_, adapts_s_), kAlwaysCoveredS))};
};

}  // namespace

Duration time_to_show_overload(const TrialPlan& plan, const RequestDemand& demand, double load) {
  constexpr double kStandardErrors = 6;
  if (load <= 1) return Duration::max();
  const double precision = (load - 1) / kStandardErrors;
  const double needed_s = load_variance_s(demand) / (precision * precision);
  return std::max(plan.min_window, duration_of(std::min(needed_s, seconds(plan.window()) / 4)));
}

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

TrialPlan plan_trial(const SearchedDesign& design, const TrialPoint& point,
                     const RequestDemand& demand, const TrialShape& shape) {
  const LoadCourse& course = design.course();
  JsonValue settings = design.config();
  if (!course.is_steady) {
    Scenario scenario = design.scenario(point, settings);
    const Duration window = scenario.duration - scenario.warmup;
    return {std::move(scenario), window};
  }
  const auto with_changes_from = [&](Duration start) {
    course.changes.shift(settings, start);
    return WindowPlanner{design, point, demand, shape,
                         design.scenario(point, settings, ramp_to(design, point, demand))}
        .plan();
  };
  TrialPlan plan = with_changes_from(Duration{0});
  if (!course.changes.would_pass_during(plan.scenario.warmup)) return plan;
  return with_changes_from(plan.scenario.warmup);
}

}  // namespace shardsim
