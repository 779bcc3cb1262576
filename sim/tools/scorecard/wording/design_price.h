#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/ranking/ranking.h"

// What a design of a scorecard pays for holding: stale reads and other harms, lag, storage,
// extra machines and mergeable writes.

namespace shardsim {

inline constexpr const char* kUnfinishedMigrations = "/metrics/rebalance/unfinished";

struct PriceItem {
  std::string metric{};
  std::string label{};
  double value{};           ///< the mean over the seeds
  std::size_t challenge{};  ///< where it is highest; storage is that of the first challenge
};

struct DesignPrice {
  std::vector<PriceItem> items{};  ///< those above zero
  std::string text{};              ///< empty if it pays nothing
};

/// `names` are those of the scorecard's designs, as a sentence quotes them.
DesignPrice price_of_design(const Ranking& ranking, const Scorecard& card, std::size_t design,
                            std::span<const std::string> names);

/// The metrics that a price and the legend of its scorecard need besides harms and background work.
std::vector<std::string> price_metrics();

}  // namespace shardsim
