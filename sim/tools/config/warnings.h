#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/scenario/plausibility.h"
#include "sim/tools/config/selection.h"

namespace shardsim {

struct ConfigFile;

/// A Problem in the form that earlier programs read.
struct Finding {
  using Kind = Problem::Kind;
  Kind kind{Kind::note};
  std::string pointer{};
  std::string text{};
};

/// Something doubtful in a config that is no error, such as overloaded nodes. If several
/// points have it, it is reported for the first one, which says how many differ in figures.
struct Doubt : Problem {
  Selection point{};  ///< the values of the swept settings at that point
  // For earlier programs: the problem once more, and its text().
  Finding finding{};
  std::string said{};
};

/// Looks for doubtful settings in a config, in the order of its points. Those that its `accept`
/// names are left out. This builds each point's workload as a run would, and throws UsageError with
/// all that is impossible, so `check` and `run` refuse the same configs. Of more than a hundred
/// points, a hundred are looked at, and a note says so.
std::vector<Doubt> doubts_of(const ConfigFile& config);
/// The same, and appends what a run of each point takes.
std::vector<Doubt> doubts_of(const ConfigFile& config, std::vector<RunEstimate>& runs);

/// The doubts that are warnings, as a JSON list of { "setting", "text", "point" }.
std::string doubts_json(std::span<const Doubt> doubts);

}  // namespace shardsim
