#pragma once

#include <cstddef>
#include <functional>

#include "sim/config/json_value.h"

namespace shardsim::swarm {

struct ShrinkResult {
  JsonValue config;
  std::size_t tried{};  ///< number of configs that were run
};

/// Searches for the smallest config for which `fails` is still true, with at most `budget` trials.
/// It removes events (by delta debugging: Zeller and Hildebrandt, TSE 2002), then settings, entries
/// of lists and operations, and then halves numbers. It repeats this until nothing more can be
/// removed.
ShrinkResult shrink(JsonValue config, const std::function<bool(const JsonValue&)>& fails,
                    std::size_t budget);

}  // namespace shardsim::swarm
