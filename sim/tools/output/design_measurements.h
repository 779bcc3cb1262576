#pragma once

#include <string>
#include <vector>

#include "sim/metrics/move_times.h"
#include "sim/tools/results/ranking.h"

// What a scorecard shows of each design below its cells.

namespace shardsim {

struct ScorecardMeasurement {
  double value{kUnknown};  ///< the mean over the seeds
  std::string text{"-"};
  std::string challenge{};
  std::string throttle{};  ///< that limits a move, if any
  MoveCauses causes{};     ///< of a move's time
};

struct MeasurementRow {
  std::string label{};
  std::string metric{};
  std::vector<ScorecardMeasurement> designs{};
};

/// p99, imbalance and mean CPU under normal load; the fullest node and the longest join, leave and
/// rebuild in any challenge. Rows without a value are left out.
std::vector<MeasurementRow> design_measurements(const Ranking& ranking, const Scorecard& card);

/// Says where these values are from, and what sets the times of moves.
std::string measurements_legend(const std::vector<MeasurementRow>& rows);

/// "9% in 2.9h" or "9%, never ends", from the texts of move_time_text().
std::string with_move_time(const std::string& moved, const std::string& time);

/// "45s", "31min", "2.5h", "12d", "stalled" or "never".
std::string move_time_text(const TimedMove& move, const PointRuns& point);

/// The range of each kind of move's time over all cells, or over those of the first scorecard's
/// chosen design, and what sets them; empty without moves.
std::string move_times_note(const Ranking& ranking, bool is_of_chosen);

}  // namespace shardsim
