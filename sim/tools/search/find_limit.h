#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/tools/search/axis_outcomes.h"
#include "sim/tools/search/search_axis.h"
#include "sim/tools/search/search_goal.h"

// The search for the hardest value that meets a goal: the fewest nodes, caches or cores, or the
// highest strength or rate. docs/method.md has the method.

namespace shardsim {

enum class SearchStop : std::uint8_t {
  bracketed,       ///< `failed` is at the next harder value
  hardest_passes,  ///< no harder value is left, or valid
  easiest_fails,
  not_improving,  ///< a far easier value came hardly closer to the goal
  hopeless        ///< the failure itself shows that no value of this axis helps
};

struct Bracket {
  /// The limiting test at the answer, under the first seed; unset if no value meets the goal.
  std::optional<LoadOutcome> passed{};
  std::optional<LoadOutcome> failed{};  ///< the easiest trial that has missed the goal
  std::size_t failed_test{};
  SearchStop stop{};
  SeedCheck check{};  ///< of the answer
};

/// Each test runs until it has passed once, and its demand predicts its limit. The bracket is then
/// narrowed in the limiting test alone, and the others run at its passing end. One that fails there
/// becomes the limiting test. Short runs find the bracket, and full runs confirm both its ends.
Bracket find_limit(const SearchAxis& axis, const SearchGoal& goal,
                   const std::vector<std::size_t>& tests, AxisOutcomes& trials);

/// The tests 0 to `count` - 1.
std::vector<std::size_t> first_tests(std::size_t count);

}  // namespace shardsim
