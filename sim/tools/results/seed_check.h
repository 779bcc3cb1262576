#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/tools/results/selection.h"

// An answer that another placement could change is repeated under further seeds. Its own seed must
// pass, and at most one of five may fail.

namespace shardsim {

inline constexpr std::uint32_t kConfirmingSeeds = 5;
/// A cell is repeated under further seeds if its demand is this close to 100% minus the headroom.
inline constexpr double kCloseMargin = 0.05;
/// If the ten hottest keys have this share of the requests, their placement decides the demand.
inline constexpr double kFewKeysShare = 0.25;

/// Whether a run that keeps its headroom might lose it under another seed. Large keys that land on
/// one node can double its demand.
constexpr bool is_close_to_threshold(double demand, double headroom, double top_10_share) {
  const double threshold = 1 - headroom;
  return demand > threshold - kCloseMargin ||
         (top_10_share >= kFewKeysShare && 2 * demand > threshold);
}

/// The result of repeating one cell under several seeds. The repetitions stop as soon as the
/// remaining seeds cannot change the outcome.
struct SeedCheck {
  std::string challenge{};
  std::uint32_t seeds{};  ///< 0 if there was no check
  std::uint32_t passes{};
  double min_demand{};
  double max_demand{};
  double top_10_share{};

  bool is_refuted() const { return seeds - passes > 1; }
  bool is_wide() const { return max_demand - min_demand > 2 * kCloseMargin; }
};

using SeedChecks = std::map<Selection, SeedCheck>;  ///< by design

}  // namespace shardsim
