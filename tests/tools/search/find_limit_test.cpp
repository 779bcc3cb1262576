// Goal: the search returns the hardest value of its axis that meets the goal in every test,
// wherever it starts, and in few runs. Method: formulas with known limits replace the simulations,
// so nothing is random.
#include "sim/tools/search/find_limit.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <string>
#include <vector>

namespace shardsim {
namespace {

class FindLimit : public testing::Test {
 protected:
  using Formula = std::function<double(double value, std::uint32_t seed)>;

  static Formula linear(double limit, double constant = 0) {
    return [=](double rate, std::uint32_t) { return constant + (1 - constant) * rate / limit; };
  }
  /// The demand on the busiest node: a hot key, plus an even share of the total `work`.
  static Formula spread(double work, double hot_key = 0) {
    return [=](double nodes, std::uint32_t) { return hot_key + work / nodes; };
  }

  AxisOutcomes store_of(const std::vector<Formula>& demands) {
    runs_.clear();
    return AxisOutcomes{[this, demands](const TrialRequest& request) {
      runs_.push_back(request);
      const double demand = demands[request.test](request.value, request.seed);
      LoadOutcome trial{.load = request.value,
                        .failure = demand > fails_above_ ? "overload" : "",
                        .slo_ratio = demand / fails_above_,
                        .challenge = std::to_string(request.test),
                        .top_10_share = top_10_share_};
      trial.needs.demand[ResourceKind::cpu] = demand;
      return trial;
    }};
  }
  Bracket found(const SearchAxis& axis, const SearchGoal& goal,
                const std::vector<Formula>& demands) {
    AxisOutcomes trials = store_of(demands);
    return find_limit(axis, goal, first_tests(demands.size()), trials);
  }
  static double answer_of(const Bracket& bracket) {
    return bracket.passed ? bracket.passed->load : 0;
  }

  const SearchAxis nodes_ = count_axis(3, 10'000, 3, 0.05);
  double fails_above_{1};
  double top_10_share_{};
  std::vector<TrialRequest> runs_;
};

TEST_F(FindLimit, TakesTwoRunsPerTestAndOneMoreIfTheDemandIsProportional) {
  const Bracket bracket =
      found(rate_axis(2e6, 1e12, 0.05), {}, {linear(9e6), linear(8e6), linear(5e6), linear(7e6)});
  EXPECT_EQ(bracket.stop, SearchStop::bracketed);
  EXPECT_LE(answer_of(bracket), 5e6);
  EXPECT_GT(bracket.failed.value().load, 5e6);
  EXPECT_EQ(bracket.failed_test, 2u);
  EXPECT_EQ(runs_.size(), 9u);
}

TEST_F(FindLimit, GivesOneAnswerWithinTheToleranceFromEveryStart) {
  for (const double fails_above : {1.0, 0.4}) {  // with 0.4, the demand misleads
    fails_above_ = fails_above;
    for (const double tolerance : {0.01, 0.05, 0.25, 1.0}) {
      const auto from = [&](double first) {
        return answer_of(found(rate_axis(first, 1e12, tolerance), {},
                               {linear(9e4), linear(4e5, 0.3), linear(5e4)}));
      };
      const double limit = from(10);
      EXPECT_LE(limit, fails_above * 5e4);
      EXPECT_GE(limit * (1 + tolerance), fails_above * 5e4);
      for (const double first : {2e4, 6e4, 1e7})
        EXPECT_EQ(from(first), limit) << tolerance << " from " << first;
    }
  }
}

TEST_F(FindLimit, FindsTheFewestNodesWithHeadroomBesideAHotKey) {
  for (const double work : {0.1, 5.0, 37.0, 900.0}) {
    for (const double hot_key : {0.0, 0.3, 0.7}) {
      const double needed = work / (0.8 - hot_key);
      const double expected = *std::ranges::lower_bound(nodes_.values, needed);
      for (const double first : {3.0, 30.0, 3000.0}) {
        SearchAxis axis = nodes_;
        axis.first = first;
        EXPECT_EQ(
            answer_of(found(axis, {.headroom = 0.2}, {spread(work / 2), spread(work, hot_key)})),
            expected)
            << work << " " << hot_key << " from " << first;
        EXPECT_LE(runs_.size(), 14u);
      }
    }
  }
}

TEST_F(FindLimit, SaysWhyItStopped) {
  EXPECT_EQ(found(nodes_, {}, {spread(1)}).stop, SearchStop::hardest_passes);
  EXPECT_EQ(found(count_axis(3, 30, 3, 0.05), {}, {spread(100)}).stop, SearchStop::easiest_fails);
  const Bracket hot_key = found(nodes_, {}, {spread(6, 2)});
  EXPECT_EQ(hot_key.stop, SearchStop::not_improving);
  EXPECT_FALSE(hot_key.passed);
  EXPECT_LE(runs_.size(), 5u);
  EXPECT_EQ(found(nodes_, {.ends_search = [](const auto&) { return true; }}, {spread(6)}).stop,
            SearchStop::hopeless);
}

TEST_F(FindLimit, GoesOnIfOnlyTheSmallestClusterWasNearlyAsGood) {
  // The first three nodes are faster than those that follow.
  const Formula mixed = [](double nodes, std::uint32_t) {
    return nodes == 3 ? 0.85 : nodes == 6 ? 1.3 : nodes < 18 ? 0.95 : 0.6;
  };
  EXPECT_EQ(answer_of(found(nodes_, {.headroom = 0.2}, {mixed})), 18);
}

TEST_F(FindLimit, RunsEveryTestAtTheAnswer) {
  // The second test has a bad placement on exactly the size that the first one needs.
  const Formula unlucky = [](double nodes, std::uint32_t) { return nodes == 12 ? 2 : 0.1; };
  EXPECT_EQ(answer_of(found(nodes_, {}, {spread(11), unlucky})), 15);
}

TEST_F(FindLimit, RepeatsNoTrialForASecondGoal) {
  AxisOutcomes trials = store_of({spread(11.5), spread(3)});
  EXPECT_EQ(answer_of(find_limit(nodes_, {}, {0, 1}, trials)), 12);
  const std::size_t for_minimum = runs_.size();
  EXPECT_EQ(answer_of(find_limit(nodes_, {.headroom = 0.2}, {0, 1}, trials)), 15);
  EXPECT_EQ(runs_.size(), for_minimum + 2);
}

TEST_F(FindLimit, ConfirmsOnlyACloseAnswer) {
  const SearchGoal goal{.headroom = 0.2, .confirms = true};
  EXPECT_EQ(found(nodes_, goal, {spread(6)}).check.seeds, 0u);   // 67% on 9 nodes
  EXPECT_EQ(found(nodes_, goal, {spread(7)}).check.passes, 4u);  // 78%
  top_10_share_ = 0.4;
  EXPECT_EQ(found(nodes_, goal, {spread(6)}).check.passes, 4u);
}

TEST_F(FindLimit, AllowsOneOfFiveSeedsToFailUnlessTheSeedsAreStated) {
  const auto with_bad_seeds = [](std::uint32_t from, std::uint32_t to) -> Formula {
    return [=](double nodes, std::uint32_t seed) {
      return (seed >= from && seed <= to ? 14 : 7) / nodes;
    };
  };
  const SearchGoal goal{.headroom = 0.2, .confirms = true};
  const Bracket one_bad = found(nodes_, goal, {with_bad_seeds(2, 2)});
  EXPECT_EQ(answer_of(one_bad), 9);
  EXPECT_EQ(one_bad.check.seeds, 5u);
  EXPECT_DOUBLE_EQ(one_bad.check.max_demand, 14.0 / 9);
  EXPECT_EQ(answer_of(found(nodes_, goal, {with_bad_seeds(2, 3)})), 18);
  EXPECT_EQ(answer_of(found(nodes_, {.headroom = 0.2, .seeds = 3}, {with_bad_seeds(2, 2)})), 18);
  EXPECT_EQ(answer_of(found(nodes_, {.headroom = 0.2}, {with_bad_seeds(1, 4)})), 9);
}

TEST_F(FindLimit, GivesTheSameRoundStrengthFromAboveAndBelow) {
  for (const double given : {0.3, 1.0, 2.0, 15.0})
    EXPECT_DOUBLE_EQ(answer_of(found(strength_axis(given), {.headroom = 0.2}, {linear(1.2, 0.3)})),
                     0.8)
        << given;
}

}  // namespace
}  // namespace shardsim
