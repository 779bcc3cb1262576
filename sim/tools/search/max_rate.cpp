#include "sim/tools/search/max_rate.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "sim/metrics/utilization_levels.h"

namespace shardsim {

namespace {

using Basis = MeasuredThroughput::Basis;

/// The demand's standard error under the seeds after the first, whose results are averaged.
constexpr double kLaterSeedPrecision = 0.02;
/// An SLO is loose if a trial just below the bound uses at most this share of it. Neither another
/// seed nor a doubled service time then makes it the limit.
constexpr double kLooseSlo = 0.25;

class RateFinder {
 public:
  RateFinder(DesignTrials& trials, const RateSearch& search) : trials_(trials), search_(search) {}

  MaxRate find(const SearchGoal* with_headroom) && {
    const double requests_before = trials_.requests();
    // The demand is that of the first challenge, and says little about the others.
    if (tests_.size() > 1) {
      constexpr double kMaxSearchedRate = 1e12;
      search_along(rate_axis(design_.rate(), kMaxSearchedRate, search_.tolerance));
    } else {
      search_from_demand();
    }
    if (with_headroom != nullptr && result_.bracket.passed) add_rate_with(*with_headroom);
    found_.requests += trials_.requests() - requests_before;
    return std::move(result_);
  }

 private:
  void search_along(SearchAxis axis) {
    axis_ = std::move(axis);
    Bracket& bracket = result_.bracket = find_limit(axis_, search_.goal, tests_, store_);
    if (!bracket.failed) bracket.passed.reset();
    found_.rate = bracket.passed ? bracket.passed->load : NAN;
    found_.basis = Basis::searched;
  }

  void search_from_demand() {
    const MeasuredThroughput* similar = search_.similar;
    found_.demand =
        design_.demand(search_.nodes, search_.seed, similar != nullptr ? &similar->demand : nullptr,
                       similar != nullptr ? kLaterSeedPrecision : kDemandPrecision);
    found_.requests = found_.demand.requests;
    const double bound = design_.bound(found_.demand);
    double first = kJustBelowBound * bound;
    if (similar != nullptr) {
      first = found_.rate = similar->rate * bound / design_.bound(similar->demand);
      found_.basis = similar->basis;
      if (found_.basis != Basis::searched || std::isnan(first)) return;
    }
    const SearchAxis around_bound =
        rate_axis_with_gap(kJustBelowBound * bound, kConfirmAbove, search_.tolerance);
    below_bound_ = around_bound.first;
    above_bound_ = *std::ranges::upper_bound(around_bound.values, below_bound_);
    const bool is_at_bound = first > kJustBelowBound * below_bound_ && first < bound;
    // The results of later seeds are averaged, so costly ones may be coarser.
    const double tolerance =
        (similar != nullptr && similar->needs_full_trials ? 2 : 1) * search_.tolerance;
    search_along(is_at_bound ? around_bound : rate_axis_with_gap(first, 1, tolerance));
    if (std::isnan(found_.rate)) return;

    const LoadOutcome& passed = result_.bracket.passed.value();
    const LoadOutcome& failed = result_.bracket.failed.value();
    if (found_.rate < below_bound_)
      found_.burst_of = (failed.burst_of.empty() ? passed : failed).burst_of;
    if (found_.rate == below_bound_ && passed.slo_ratio <= kLooseSlo)
      found_.basis = Basis::confirmed;
    if (!can_run_confirm(found_.demand) || !can_budget_decide(found_.demand))
      found_.basis = Basis::estimate;
  }

  LoadOutcome run(TrialRequest request) {
    request.seed += search_.seed;
    request.may_be_short = request.may_be_short &&
                           (trusts_short_trials_ || !(request.value == below_bound_ && has_slo_));
    LoadOutcome trial =
        trials_.at_rate(request, search_.nodes,
                        {.counts_errors = true,
                         .measures_overload = request.value != above_bound_,
                         .demand = below_bound_ > 0 ? &found_.demand : nullptr,
                         .review = [this](LoadOutcome& own) { weigh_demand(own); }});
    const auto [known, is_new] = passes_.try_emplace(request.value, trial.passes());
    contradictions_ += known->second != trial.passes() ? 1 : 0;
    found_.needs_full_trials = contradictions_ > 1;  // one is chance, right at the limit
    return trial;
  }

  /// The demand is evidence too, so a short trial next to the bound that agrees with it is final.
  void weigh_demand(LoadOutcome& trial) const {
    // Beyond its bound, a design balances its load by its queues. That ends when all nodes are
    // busy, unless queues also save work, and no affordable trial would show their slow growth.
    constexpr double kMaxMeanUtilization = 0.985;
    const MetricValues& run = *trial.metrics;
    const bool saves_work = design_.course().cancels_hedges ||
                            run.find("/metrics/mitigations/coalescing/coalesced").value_or(0) > 0;
    if (trial.passes() && trial.load > below_bound_ && !saves_work &&
        run[kMeanCpu] > kMaxMeanUtilization)
      trial.failure = "all nodes are saturated";
    const bool agrees = trial.passes() ? trial.load == below_bound_ && run[kErrorRate] == 0
                                       : trial.load == above_bound_ &&
                                             trial.needs.highest_load().demand > kSaturated;
    // A run with blind spots is no evidence where it is undecided.
    if ((agrees || trusts_short_trials_) && !trial.short_cell) trial.is_short = false;
  }

  void add_rate_with(const SearchGoal& headroom) {
    const LoadOutcome& passed = result_.bracket.passed.value();
    const double wanted = 1 - headroom.headroom.value_or(0);
    // The saturation rate is measured without events, so with stated times it cannot give the rate
    // with headroom.
    if (found_.rate <= below_bound_ && !design_.course().has_stated_times &&
        passed.space_usage <= passed.needs.allowed_demand(ResourceKind::disk_space, 1 - wanted)) {
      result_.with_headroom = std::min(found_.rate, wanted * design_.bound(found_.demand));
      return;
    }
    std::erase_if(axis_.values, [&](double rate) { return rate > passed.load; });
    // A higher rate has passed, so a trial only has to measure the demand.
    trusts_short_trials_ = true;
    if (const Bracket found = find_limit(axis_, headroom, tests_, store_); found.passed)
      result_.with_headroom = found.passed->load;
  }

  DesignTrials& trials_;
  const RateSearch& search_;
  const SearchedDesign& design_{trials_.design()};
  const bool has_slo_{!trials_.terms().slo.empty()};
  const std::vector<std::size_t> tests_{first_tests(design_.challenges().size())};
  AxisOutcomes store_{[this](const TrialRequest& request) { return run(request); }};
  SearchAxis axis_;
  double below_bound_{};
  double above_bound_{};
  bool trusts_short_trials_{search_.similar != nullptr && !search_.similar->needs_full_trials};
  std::map<double, bool> passes_;  ///< by rate, in its first trial
  int contradictions_{};
  MaxRate result_;
  MeasuredThroughput& found_{result_.found};
};

}  // namespace

MaxRate find_max_rate(DesignTrials& trials, const RateSearch& search,
                      const SearchGoal* with_headroom) {
  return RateFinder{trials, search}.find(with_headroom);
}

TrialTerms terms_of_load_alone(const RunOptions& options) {
  return {.waived = {DesignCheck::data_loss, DesignCheck::stalled_migration,
                     DesignCheck::data_moved, DesignCheck::limit, DesignCheck::refused},
          .options = options};
}

MeasuredThroughput estimate_max_throughput(const SearchedDesign& design, std::uint32_t seed,
                                           const MeasuredThroughput* first) {
  const RequestDemand demand =
      design.demand(0, seed, first != nullptr ? &first->demand : nullptr, kCoarsePrecision);
  return {.rate = kJustBelowBound * design.bound(demand),
          .demand = demand,
          .requests = demand.requests,
          .requests_per_op = design.requests_per_arrival()};
}

MeasuredThroughput measure_max_throughput(const SearchedDesign& design, std::uint32_t seed,
                                          const MeasuredThroughput* first,
                                          const RunOptions& options) {
  DesignTrials trials{design, terms_of_load_alone(options)};
  MeasuredThroughput found = find_max_rate(trials, {.seed = seed, .similar = first}).found;
  found.requests_per_op = design.requests_per_arrival();
  return found;
}

}  // namespace shardsim
