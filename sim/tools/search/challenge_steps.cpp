#include "sim/tools/search/challenge_steps.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <numeric>
#include <optional>
#include <utility>
#include <vector>

#include "sim/metrics/utilization_levels.h"

namespace shardsim {

namespace {

/// A *pressure* is the rate, or the inverse of the number of nodes. Utilization rises with either.
class ChallengeSteps {
 public:
  ChallengeSteps(LimitSearch& search, const RunOptions& options)
      : search_(search), options_(options) {}

  void find_limit() {
    if (!pass_each_challenge_once()) return;
    // Caches and coalescing may serve any rate, at an ever higher cost to simulate.
    constexpr double kMaxOverPrediction = 100;
    if (!varies_nodes_)
      max_ = snap(kMaxOverPrediction * expected_limit(by_expected_limit().back()), false);
    std::size_t limiting = by_expected_limit().front();
    while (narrow_bracket(limiting)) {
      const double pressure = highest_pass(limiting);
      const std::vector<std::size_t> order = by_expected_limit();
      const auto failing =
          std::ranges::find_if(order, [&](std::size_t test) { return !passes(test, pressure); });
      if (failing == order.end()) {
        search_.passed = tests_[failed_test_.value_or(limiting)].passed.at(pressure);
        if (!varies_nodes_ && search_.failed) search_.found.rate = pressure;
        return;
      }
      limiting = *failing;
    }
  }

 private:
  struct Test {
    std::map<double, LoadOutcome> passed{};  ///< by pressure
    double failed_at{HUGE_VAL};
    int failures{};
  };
  static constexpr double kNudge = 1 + 1e-6;  ///< less than the ratio of adjacent pressures

  /// Rounds to whole shards, or to a whole rate of three digits.
  double snap(double pressure, bool up) const {
    constexpr double kRounding = 1e-9;
    const double load = varies_nodes_ ? 1 / pressure : pressure;
    double unit = varies_nodes_ ? search_.test.probe->nodes_per_shard() : 1;
    while (!varies_nodes_ && load >= 1000 * unit) unit *= 10;
    const double units = up != varies_nodes_ ? std::ceil(load / unit - kRounding)
                                             : std::floor(load / unit + kRounding);
    const double rounded = std::max(units, 1.0) * unit;
    return varies_nodes_ ? 1 / rounded : rounded;
  }
  /// The farthest pressure that closes a bracket with this one.
  double step_above(double pressure) const {
    return std::max(snap(pressure * width_, false), snap(pressure * kNudge, true));
  }
  double step_below(double pressure) const {
    return std::min(snap(pressure / width_, true), snap(pressure / kNudge, false));
  }

  double lowest_failure() const {
    return failed_test_ ? tests_[*failed_test_].failed_at : HUGE_VAL;
  }
  /// Below lowest_failure(); 0 if there is none.
  double highest_pass(std::size_t test) const {
    const auto above = tests_[test].passed.lower_bound(lowest_failure());
    return above == tests_[test].passed.begin() ? 0 : std::prev(above)->first;
  }

  /// `pressure` must be below lowest_failure().
  bool passes(std::size_t test, double pressure) {
    Test& own = tests_[test];
    // A short run only predicts the limit, so the answer repeats it in full.
    const auto known = own.passed.find(pressure);
    if (known != own.passed.end() && !known->second.is_screened) return true;
    LoadOutcome outcome =
        search_.challenges.run(test, varies_nodes_ ? std::round(1 / pressure) : pressure, options_);
    if (outcome.passes()) {
      own.passed.insert_or_assign(pressure, std::move(outcome));
      return true;
    }
    own.failed_at = pressure;
    ++own.failures;
    failed_test_ = test;
    search_.failed = std::move(outcome);
    return false;
  }

  /// The pressure at 100% utilization. A second pass separates the work that does not grow with the
  /// load, such as a migration. A seed without a pass has the prediction of the first.
  double predicted_saturation(std::size_t test) const {
    constexpr double kMaxCorrection = 3;
    constexpr double kMinUtilization = 1e-4;
    const auto& passed =
        tests_[tests_[test].passed.empty() ? test % search_.challenges.count : test].passed;
    const auto& [low, first] = *passed.begin();
    const auto& [high, last] = *passed.rbegin();
    const double proportional = high / std::max(last.utilization, kMinUtilization);
    if (low == high || last.utilization >= 1) return proportional;
    const double slope = (last.utilization - first.utilization) / (high - low);
    return std::min(slope > 0 ? high + (1 - last.utilization) / slope : HUGE_VAL,
                    kMaxCorrection * proportional);
  }
  double expected_limit(std::size_t test) const {
    return std::min(predicted_saturation(test), tests_[test].failed_at);
  }
  std::vector<std::size_t> by_expected_limit() const {
    std::vector<std::size_t> order(tests_.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_sort(order, {}, [this](std::size_t test) { return expected_limit(test); });
    return order;
  }

  /// Steps down from the lowest failure, by ever larger factors. Returns false if nothing passes.
  bool find_pass(std::size_t test, double step) {
    constexpr double kMaxStep = 8;
    for (; highest_pass(test) == 0; step = std::min(step * step, kMaxStep)) {
      const double failed = lowest_failure();
      if ((test == failed_test_ && search_.failed->is_hopeless) || failed <= min_) return false;
      // Stored data tells how many more nodes it needs.
      const double space = search_.failed->space_usage;
      const double factor = space > 1 ? std::max(space * width_, std::sqrt(step)) : step;
      passes(test, std::max(min_, std::min(snap(failed / factor, true), step_below(failed))));
    }
    return true;
  }

  bool pass_each_challenge_once() {
    double pressure = std::max(min_, snap(varies_nodes_ ? 1 / search_.next : search_.next, false));
    for (std::size_t test = 0; test < search_.challenges.count; ++test) {
      if (!passes(test, pressure) && !find_pass(test, 2)) return false;
      pressure = highest_pass(test);
    }
    return true;
  }

  /// Aims just below the predicted saturation, unless the test's runs have refuted that prediction.
  double next_pressure(std::size_t test) const {
    constexpr int kPredictedPasses = 3;
    constexpr int kPredictedFailures = 2;
    const Test& own = tests_[test];
    const double low = highest_pass(test);
    const double high = lowest_failure();
    const int excess_passes = static_cast<int>(own.passed.size()) - kPredictedPasses;
    double aim = predicted_saturation(test) / std::sqrt(width_);
    if (test != failed_test_) {
      if (excess_passes > 0)
        aim = std::max(aim, low * std::min(std::pow(width_, std::exp2(excess_passes)), 2.0));
    } else if (excess_passes > 0 || own.failures > kPredictedFailures || aim > high * width_ ||
               search_.failed->utilization < kNearlySaturated) {
      aim = std::max(std::sqrt(low * high), high / std::exp2(own.failures / 2.0));
    }
    aim = snap(aim, false);
    if (failed_test_) aim = std::min(aim, step_below(high));
    return std::min(std::max(aim, step_above(low)), max_);
  }

  /// Turns to another test if its expected limit proves far lower. Returns false if nothing passes.
  bool narrow_bracket(std::size_t& test) {
    constexpr double kFarLower = 1.5;
    while (find_pass(test, width_)) {
      const double low = highest_pass(test);
      if (low >= max_ || step_above(low) >= lowest_failure()) return true;
      passes(test, next_pressure(test));
      const std::size_t other = by_expected_limit().front();
      if (test != failed_test_ && highest_pass(other) > 0 &&
          kFarLower * expected_limit(other) < expected_limit(test))
        test = other;
    }
    return false;
  }

  LimitSearch& search_;
  const RunOptions& options_;
  const bool varies_nodes_{search_.rate > 0};
  const double width_{1 + search_.challenges.tolerance};
  const double min_{varies_nodes_ ? snap(1 / search_.max_nodes, true) : 1};
  double max_{varies_nodes_ ? 1.0 / search_.nodes : HUGE_VAL};
  std::vector<Test> tests_ = std::vector<Test>(search_.challenges.count * search_.challenges.seeds);
  std::optional<std::size_t> failed_test_;  ///< that of LimitSearch::failed
};

}  // namespace

void find_limit_in_challenges(LimitSearch& search, const RunOptions& options) {
  ChallengeSteps{search, options}.find_limit();
}

}  // namespace shardsim
