#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "sim/tools/results/design_names.h"
#include "sim/tools/results/ranking.h"

namespace shardsim {

/// Who wins a ranking, over all its conditions.
struct RankingFinding {
  /// "\"ring\" has the lowest p99 up to Zipf 1, and \"jump\" at Zipf 1.3". Empty if no designs
  /// compete.
  std::string sentence{};
  std::string verdict{};     ///< the same with each lead, and with what a tie beats
  std::size_t conditions{};  ///< the groups in which designs compete
  /// The last group whose winner differs from the previous winner, and that design in this group.
  const RankedGroup* change{};
  std::optional<std::size_t> former_winner{};
};

/// Conditions that differ in a number, such as the cluster size, are stated as ranges of it.
RankingFinding finding_of(const Ranking& ranking, const DesignNames& names,
                          const std::string& label);

}  // namespace shardsim
