// Goal: sizing finds the fewest nodes with headroom even if a far larger cluster fails. Method:
// formulas replace the simulations, so nothing is random.
#include "sim/tools/search/sizing.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>

namespace shardsim {
namespace {

struct Searched {
  std::uint32_t nodes{};
  double largest_trial{};
};

/// The demand falls to 80% at 150 nodes, but at first so slowly that the search aims far beyond
/// them. Requests fail under overload, and on `harmful_from` nodes or more.
Searched search_if_nodes_harm(double harmful_from) {
  Searched searched;
  AxisOutcomes trials{[&](const TrialRequest& request) {
    const double nodes = request.value;
    searched.largest_trial = std::max(searched.largest_trial, nodes);
    const double demand = nodes < 150 ? std::max(40 / nodes, 0.85 - nodes / 10'000) : 0.79;
    LoadOutcome trial{.load = nodes,
                      .failure = demand > 1 || nodes >= harmful_from ? "errors" : ""};
    trial.needs.demand[ResourceKind::cpu] = demand;
    return trial;
  }};
  const SizingProblem problem{.min_nodes = 3,
                              .max_nodes = 10'000,
                              .tolerance = 0.05,
                              .goal = {.headroom = 0.2},
                              .challenges = {""}};
  searched.nodes = size_with_headroom(problem, trials).sized.nodes;
  return searched;
}

TEST(SizeWithHeadroom, LiesBelowLargerSizesThatFail) {
  for (const double harmful_from : {165, 180}) {
    const Searched searched = search_if_nodes_harm(harmful_from);
    EXPECT_GE(searched.largest_trial, harmful_from) << "the search must meet the failure";
    EXPECT_GE(searched.nodes, 150U);
    EXPECT_LE(searched.nodes, 158U);
  }
}

TEST(SizeWithHeadroom, IsNoneIfEverySizeWithHeadroomFails) {
  EXPECT_EQ(search_if_nodes_harm(150).nodes, 0U);
}

}  // namespace
}  // namespace shardsim
