#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/results/ranking.h"

// What a design of a scorecard gives up in order to hold: stale reads and other harms, lag,
// storage, extra machines and mergeable writes.

namespace shardsim {

struct TradeOffItem {
  std::string metric{};
  std::string label{};
  double value{};           ///< the mean over the seeds
  std::size_t challenge{};  ///< where it is highest; storage is that of the first challenge
};

struct DesignTradeOffs {
  std::vector<TradeOffItem> items{};  ///< those above zero
  std::string text{};                 ///< empty if there are none
};

/// `names` are those of the scorecard's designs, as a sentence quotes them.
DesignTradeOffs trade_offs_of_design(const Ranking& ranking, const Scorecard& card,
                                     std::size_t design, std::span<const std::string> names);

}  // namespace shardsim
