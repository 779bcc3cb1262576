#pragma once

#include <string>
#include <vector>

#include "sim/tools/ranking/ranking.h"

// What a scorecard shows of each design below its cells.

namespace shardsim {

struct ScorecardMeasurement {
  double value{kUnknown};  ///< the mean over the seeds
  std::string text{"-"};
  std::string challenge{};
  std::string throttle{};  ///< that limits a move, if any
  /// Set where saturation caps `value`: the same measure of the demand, which `text` then shows.
  double demand{kUnknown};
};

struct MeasurementRow {
  std::string label{};
  std::string metric{};
  std::vector<ScorecardMeasurement> designs{};
};

/// p99, imbalance and mean CPU under normal load; the fullest node and the longest join, leave and
/// rebuild in any challenge. Rows without a value are left out.
std::vector<MeasurementRow> design_measurements(const Ranking& ranking, const Scorecard& card);

/// Says where these values are from, and which throttles bind.
std::string measurements_legend(const std::vector<MeasurementRow>& rows);

}  // namespace shardsim
