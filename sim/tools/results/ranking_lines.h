#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace shardsim {

/// A line of a ranking's summary. Under several conditions it begins with theirs: "[zipf 1] ".
struct RankingLine {
  enum class Kind : std::uint8_t {
    caveat,  ///< designs that are disqualified
    harm,    ///< of the designs under all conditions; see harm_lines.h
    verdict,
    trade_off,
    sizing,  ///< the smallest sufficient cluster
  };
  Kind kind{};
  std::string text;
};

/// RankingSummary with the kind of each line.
struct RankingLines {
  std::vector<RankingLine> lines;
  std::vector<std::string> metrics;
};

}  // namespace shardsim
