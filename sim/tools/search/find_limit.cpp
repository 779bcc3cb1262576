#include "sim/tools/search/find_limit.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

#include "sim/engine/check.h"
#include "sim/metrics/utilization_levels.h"

namespace shardsim {

namespace {

/// A search gives up if a value that is this many times easier leaves more than half of the excess
/// over the goal. If any value meets the goal, a linear demand has only a quarter of it left.
constexpr double kDecisiveRatio = 4;
/// After so many runs that a test's demand has aimed, its steps bisect or double.
constexpr int kAimedRuns = 4;

/// A *pressure* is a value of the axis, or the inverse of a capacity, so demand rises with it. A
/// *position* is an index of the values, from the easiest to the hardest.
class LimitFinder {
 public:
  /// Short runs of the tests in `refuted` are ignored, since a full run has contradicted one.
  LimitFinder(const SearchAxis& axis, const SearchGoal& goal, const std::vector<std::size_t>& tests,
              const std::set<std::size_t>& refuted, AxisOutcomes& trials)
      : axis_(axis), goal_(goal), trials_(trials), values_(axis.values) {
    SHARDSIM_CHECK(!values_.empty() && !tests.empty(), "a search has values and tests");
    if (axis.is_capacity) std::ranges::reverse(values_);
    for (const std::size_t id : tests)
      tests_.push_back({.id = id, .needs_full_runs = refuted.contains(id)});
    for (Test& test : tests_) {
      for (const LoadOutcome* trial : trials.known(test.id)) {
        if (can_bracket(*trial) && !(test.needs_full_runs && trial->is_short)) record(test, *trial);
      }
    }
  }

  Bracket find() && {
    if (!pass_each_test_once()) return std::move(bracket_);
    // Caches and coalescing may serve any rate, at an ever higher cost to simulate.
    constexpr double kMaxOverPrediction = 100;
    if (!axis_.is_capacity) {
      const double highest = kMaxOverPrediction * expected_limit(*by_expected_limit().back());
      end_ = std::min(end_, std::max(position_within(highest), 0) + 1);
    }
    for (Test* test = by_expected_limit().front(); test != nullptr && narrow_bracket(test);)
      test = first_failure_at_answer();
    return std::move(bracket_);
  }

 private:
  struct Test {
    std::size_t id{};
    std::map<double, LoadOutcome> seen{};  ///< by pressure
    bool depends_on_seed{};                ///< a further seed has failed, so each run has them all
    bool needs_full_runs{};                ///< a full run has contradicted a short one
    int runs{};
    double step{1.25};  ///< the ratio to the next easier value, if the demand cannot aim
  };

  double pressure_of(double value) const { return axis_.is_capacity ? 1 / value : value; }
  double value_at(int position) const { return values_.begin()[position]; }
  double pressure_at(int position) const { return pressure_of(value_at(position)); }
  /// The hardest position up to this pressure; -1 if there is none.
  int position_within(double pressure) const {
    const auto harder = std::ranges::upper_bound(values_, pressure, {},
                                                 [this](double v) { return pressure_of(v); });
    return static_cast<int>(harder - values_.begin()) - 1;
  }
  /// -1 for a value between those of the axis. Its trial, from another search, only aims this one.
  int position_of(const LoadOutcome& trial) const {
    const int position = position_within(pressure_of(trial.load));
    return position >= 0 && value_at(position) == trial.load ? position : -1;
  }

  /// A failure rules out all harder values, so it must be decided. Any pass can guide the search.
  bool can_bracket(const LoadOutcome& trial) const {
    return goal_.is_met_by(trial) || goal_.is_decided_by(trial);
  }

  /// What a trial must be at least: a short run that can bracket, one that decides, or a full run.
  enum class Evidence : std::uint8_t { estimate, decided, full };
  Evidence evidence_at_answer() const {
    return goal_.runs_all_in_full ? Evidence::full : Evidence::decided;
  }

  const LoadOutcome& trial_of(const Test& test, double value, std::uint32_t seed, Evidence needed) {
    const bool may_be_short = needed != Evidence::full && !test.needs_full_runs;
    const LoadOutcome& trial = trials_.at({test.id, value, seed, may_be_short});
    const bool suffices =
        needed == Evidence::estimate ? can_bracket(trial) : goal_.is_decided_by(trial);
    return suffices ? trial : trials_.at({test.id, value, seed});
  }

  bool record(Test& test, const LoadOutcome& trial) {
    test.seen.insert_or_assign(pressure_of(trial.load), trial);
    if (goal_.is_met_by(trial)) return true;
    if (const int position = position_of(trial); position >= 0 && position < end_) {
      end_ = position;
      failed_ = &test;
      bracket_.failed = trial;
      bracket_.failed_test = test.id;
    }
    return false;
  }

  /// The hardest position before `end_` at which the test has passed; -1 if there is none.
  int highest_pass(const Test& test) const {
    int highest = -1;
    for (const auto& [pressure, trial] : test.seen) {
      const int position = position_of(trial);
      if (position < end_ && goal_.is_met_by(trial)) highest = std::max(highest, position);
    }
    return highest;
  }

  bool passes(Test& test, int position, Evidence needed) {
    const double value = value_at(position);
    const bool was_expected = highest_pass(test) >= position;
    const LoadOutcome& trial = trial_of(test, value, 0, needed);
    if (was_expected && !goal_.is_met_by(trial)) {
      test.needs_full_runs = true;
      std::erase_if(test.seen, [this](const auto& entry) {
        return entry.second.is_short && goal_.is_met_by(entry.second);
      });
    }
    return record(test, trial) && (!test.depends_on_seed || passes_further_seeds(test, value));
  }

  /// Under all stated seeds, or else in a SeedCheck. The first seed has passed.
  bool passes_further_seeds(Test& test, double value) {
    LoadOutcome worst = test.seen.at(pressure_of(value));
    if (goal_.seeds == 1) worst = check_under_further_seeds(goal_, trials_, test.id, value).outcome;
    for (std::uint32_t seed = 1; seed < goal_.seeds && goal_.is_met_by(worst); ++seed) {
      const LoadOutcome& trial = trial_of(test, value, seed, evidence_at_answer());
      if (!goal_.is_met_by(trial) || goal_.usage_of(trial) > goal_.usage_of(worst)) worst = trial;
    }
    // What the first seed alone has shown no longer counts.
    if (!goal_.is_met_by(worst) && !test.depends_on_seed)
      test = {.id = test.id, .depends_on_seed = true, .needs_full_runs = test.needs_full_runs};
    return record(test, worst);
  }

  /// The pressure at which the test just meets the goal, from its two trials closest to that. The
  /// second separates the demand that does not follow the pressure, such as that of a hot key.
  double predicted_limit(const Test& test) const {
    constexpr double kMaxCorrection = 3;
    constexpr double kMinUsage = 1e-4;
    struct Sample {
      double pressure;
      double usage;
      bool is_capped;
      bool is_short;
    };
    std::vector<Sample> samples;
    for (const auto& [pressure, trial] : test.seen) {
      if (!trial.invalid && !trial.is_skipped)
        samples.push_back({pressure, std::max(goal_.usage_of(trial), kMinUsage),
                           is_capped(trial) || (trial.passes() && trial.demand() > kSaturated),
                           trial.is_short});
    }
    if (samples.empty()) return HUGE_VAL;
    std::ranges::stable_sort(samples, {}, [this](const Sample& s) {
      const bool is_far_too_easy = kDecisiveRatio * s.pressure < pressure_at(0);
      return std::tuple{is_far_too_easy, s.is_capped, std::abs(std::log(s.usage))};
    });
    const Sample& near = samples[0];
    const double proportional = near.pressure / near.usage;
    // The noise of short runs hides the slope between neighboring values.
    constexpr double kMinDistance = 0.25;
    const auto second = std::find_if(samples.begin() + 1, samples.end(), [&](const Sample& s) {
      return !(s.is_short || near.is_short) ||
             std::abs(std::log(s.pressure / near.pressure)) > kMinDistance;
    });
    if (second == samples.end() || second->is_capped) return proportional;
    const double slope = (second->usage - near.usage) / (second->pressure - near.pressure);
    return std::clamp(near.pressure + (1 - near.usage) / std::max(slope, kMinUsage / near.pressure),
                      proportional / kMaxCorrection, proportional * kMaxCorrection);
  }

  static bool is_capped(const LoadOutcome& trial) {
    return trial.needs.bound == DemandBound::lower;
  }
  bool is_explained_by_demand(const LoadOutcome& failed) const {
    return goal_.usage_of(failed) > kNearlySaturated;
  }

  double expected_limit(const Test& test) const {
    const auto failed = std::ranges::find_if(
        test.seen, [this](const auto& entry) { return !goal_.is_met_by(entry.second); });
    return std::min(predicted_limit(test), failed == test.seen.end() ? HUGE_VAL : failed->first);
  }
  std::vector<Test*> by_expected_limit() {
    std::vector<Test*> order;
    for (Test& test : tests_) order.push_back(&test);
    std::ranges::stable_sort(order, {}, [this](const Test* test) { return expected_limit(*test); });
    return order;
  }

  /// The share of a failure's excess over the goal that remains at an easier value. It is 0 if the
  /// two cannot be compared, and 1 for failures without a measure, such as lost data.
  double remaining_excess(const LoadOutcome& harder, const LoadOutcome& easier) const {
    if (is_explained_by_demand(harder) != is_explained_by_demand(easier)) return 0;
    const bool by_demand = is_explained_by_demand(easier);
    if (by_demand && (is_capped(harder) || is_capped(easier))) return 0;
    const auto excess = [&](const LoadOutcome& trial) {
      return (by_demand ? goal_.usage_of(trial) : trial.slo_ratio) - 1;
    };
    return excess(harder) > 0 && std::isfinite(excess(easier)) ? excess(easier) / excess(harder)
                                                               : 1;
  }

  /// A percentile stays flat until the data fits in memory, and so does the demand until the nodes
  /// are enough to keep several large keys apart.
  bool may_improve_in_steps(const LoadOutcome& failed) const {
    constexpr double kMaxShareOfOneKey = 0.7;
    return !is_explained_by_demand(failed) ||
           (axis_.is_capacity && failed.top_10_share >= kFewKeysShare &&
            failed.top_1_share < kMaxShareOfOneKey * failed.top_10_share);
  }

  /// The trials in between count too, since the far harder one may have been lucky: three nodes
  /// with three replicas are perfectly balanced.
  bool has_stopped_improving(const LoadOutcome& failed) const {
    const double ratio =
        may_improve_in_steps(failed) ? kDecisiveRatio * kDecisiveRatio : kDecisiveRatio;
    const auto& seen = failed_->seen;
    const auto has_missed_goal = [this](const LoadOutcome& trial) {
      return !trial.invalid && !goal_.is_met_by(trial);
    };
    const auto far_harder = seen.lower_bound(ratio * pressure_at(end_));
    if (failed.invalid || far_harder == seen.end() || !has_missed_goal(far_harder->second))
      return false;
    return std::none_of(
        seen.upper_bound(pressure_at(end_)), std::next(far_harder), [&](const auto& entry) {
          return has_missed_goal(entry.second) && remaining_excess(entry.second, failed) <= 0.5;
        });
  }

  std::optional<SearchStop> reason_to_give_up() const {
    if (!bracket_.failed) return {};
    const LoadOutcome& failed = *bracket_.failed;
    if (goal_.ends_search && goal_.ends_search(failed)) return SearchStop::hopeless;
    if (highest_pass(*failed_) >= 0) return {};
    if (failed.is_hopeless) return SearchStop::hopeless;
    if (end_ == 0) return SearchStop::easiest_fails;
    if (axis_.last_resort > 0 && pressure_at(end_) > pressure_of(axis_.last_resort)) return {};
    if (has_stopped_improving(failed)) return SearchStop::not_improving;
    return {};
  }

  bool gives_up() {
    const std::optional<SearchStop> reason = reason_to_give_up();
    if (reason) bracket_.stop = *reason;
    return reason.has_value();
  }

  int next_position(Test& test) {
    constexpr double kMaxStep = 8;
    constexpr int kMaxDoublings = 4;
    const int low = highest_pass(test);
    // A node that is never idle and keeps up, as with coalescing, does not show how much more it
    // takes.
    if (low >= 0 && test.seen.at(pressure_at(low)).demand() > kSaturated && !axis_.is_capacity &&
        !bracket_.failed)
      test.runs = std::max(test.runs, kAimedRuns - 1);
    const int unaimed_runs = ++test.runs - kAimedRuns;
    int aim = position_within(predicted_limit(test));
    if (&test != failed_ || !bracket_.failed) {
      if (unaimed_runs > 0) aim = std::max(aim, low + (1 << std::min(unaimed_runs, kMaxDoublings)));
    } else if (unaimed_runs > 0 || !is_explained_by_demand(*bracket_.failed) ||
               (low < 0 && is_capped(*bracket_.failed))) {
      if (is_capped(*bracket_.failed)) test.step = std::max(test.step, 2.0);
      aim = low >= 0 ? (low + end_) / 2
                     : std::min(aim, position_within(pressure_at(end_) / test.step));
      test.step = std::min(test.step * test.step, kMaxStep);
    }
    return std::clamp(aim, low + 1, end_ - 1);
  }

  /// Follows short runs to an easier position at which the test probably passes, so that an
  /// undecided failure needs no full run. Returns `start` if they find none.
  int probable_pass(const Test& test, int start) {
    constexpr int kMaxSteps = 2;
    constexpr double kMargin = 1.1;
    int position = start;
    for (int step = 0; step <= kMaxSteps; ++step) {
      const LoadOutcome& trial = trials_.at({test.id, value_at(position), 0, true});
      if (can_bracket(trial)) return position;
      const double aim = pressure_at(position) / (kMargin * goal_.usage_of(trial));
      position = std::min(position - 1, position_within(aim));
      if (position < 0) break;
    }
    return start;
  }

  bool pass_each_test_once() {
    int position = std::max(position_within(pressure_of(axis_.first)), 0);
    for (Test& test : tests_) {
      if (gives_up()) return false;
      if (!test.seen.empty()) continue;
      position = probable_pass(test, std::min(position, end_ - 1));
      while (!passes(test, position, Evidence::estimate)) {
        if (gives_up()) return false;
        position = next_position(test);
        if (position > 0 && highest_pass(test) < 0) position = probable_pass(test, position);
      }
    }
    return !gives_up();
  }

  /// Turns to another test if its expected limit proves far lower. Returns false if it gives up.
  bool narrow_bracket(Test*& test) {
    constexpr double kFarLower = 1.5;
    while (!gives_up()) {
      if (highest_pass(*test) == end_ - 1) return true;
      passes(*test, next_position(*test), Evidence::estimate);
      Test* other = by_expected_limit().front();
      if (test != failed_ && kFarLower * expected_limit(*other) < expected_limit(*test))
        test = other;
    }
    return false;
  }

  bool has_trusted_pass(const Test& test, int position) const {
    return goal_.trusts_harder_values &&
           std::any_of(test.seen.upper_bound(pressure_at(position)), test.seen.end(),
                       [this](const auto& entry) {
                         const LoadOutcome& trial = entry.second;
                         return goal_.is_met_by(trial) && goal_.is_decided_by(trial) &&
                                !trial.is_skipped && !(trial.moves_data && axis_.is_capacity);
                       });
  }

  /// Runs all tests at the passing end of the bracket. If none fails, it sets the answer.
  Test* first_failure_at_answer() {
    const int position = end_ - 1;
    const double value = value_at(position);
    std::vector<Test*> tested = by_expected_limit();
    std::erase_if(tested, [&](const Test* test) {
      return goal_.seeds == 1 && highest_pass(*test) < position &&
             has_trusted_pass(*test, position);
    });
    for (Test* test : tested) {
      if (!passes(*test, position, evidence_at_answer())) return test;
    }
    const auto own_trial = [&](const Test* test) -> const LoadOutcome& {
      return trials_.at({test->id, value, 0, !goal_.runs_all_in_full});
    };
    const auto find_deciding = [&] {
      return std::ranges::max(tested, {}, [&](const Test* test) {
        return std::tuple{!own_trial(test).is_skipped, goal_.needs_confirmation(own_trial(test)),
                          goal_.usage_of(test->seen.at(pressure_at(position)))};
      });
    };
    const bool is_bracketed = bracket_.failed && position_of(*bracket_.failed) == end_;
    if (is_bracketed && !passes(*failed_, position, Evidence::full)) return failed_;
    Test* deciding = find_deciding();
    for (; own_trial(deciding).is_short; deciding = find_deciding()) {
      if (!passes(*deciding, position, Evidence::full)) return deciding;
    }
    const bool is_close = goal_.needs_confirmation(own_trial(deciding));
    for (Test* test : tested) {
      if ((goal_.seeds > 1 || (is_close && test == deciding)) &&
          !passes_further_seeds(*test, value))
        return test;
    }
    if (goal_.seeds == 1 && (is_close || deciding->depends_on_seed))
      bracket_.check = check_under_further_seeds(goal_, trials_, deciding->id, value).check;
    bracket_.passed =
        own_trial(is_bracketed && !own_trial(failed_).is_skipped ? failed_ : deciding);
    bracket_.stop = is_bracketed && !bracket_.failed->invalid ? SearchStop::bracketed
                                                              : SearchStop::hardest_passes;
    return nullptr;
  }

  const SearchAxis& axis_;
  const SearchGoal& goal_;
  AxisOutcomes& trials_;
  std::vector<double> values_;  ///< by position
  std::vector<Test> tests_;
  int end_{static_cast<int>(values_.size())};  ///< the easiest position that is ruled out
  Test* failed_{};                             ///< that of Bracket::failed
  Bracket bracket_;
};

}  // namespace

Bracket find_limit(const SearchAxis& axis, const SearchGoal& goal,
                   const std::vector<std::size_t>& tests, AxisOutcomes& trials) {
  std::set<std::size_t> refuted;
  while (true) {
    Bracket found = LimitFinder{axis, goal, tests, refuted, trials}.find();
    if (!found.failed || !found.failed->is_short || refuted.contains(found.failed_test))
      return found;
    found.failed = trials.at({found.failed_test, found.failed->load});
    if (!goal.is_met_by(*found.failed)) return found;
    refuted.insert(found.failed_test);
  }
}

std::vector<std::size_t> first_tests(std::size_t count) {
  std::vector<std::size_t> tests(count);
  std::iota(tests.begin(), tests.end(), std::size_t{0});
  return tests;
}

}  // namespace shardsim
