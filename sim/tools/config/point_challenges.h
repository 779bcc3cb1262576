#pragma once

#include <vector>

#include "sim/tools/config/challenges.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

/// In requests/s; NaN if the point has none.
double constant_rate_of(const Point& point, const ConfigFile& config);

/// The challenges of each combination of a sweep, which may vary their settings and strengths.
class PointChallenges {
 public:
  PointChallenges(ConfigFile& config, const KnownSettings& known, const ConfigErrors& errors)
      : config_(config), known_(known), errors_(errors) {}

  /// Returns all challenges as they are written. `root` has the settings of a run.
  std::vector<NamedChallenge> read(const TopSettings& top, const JsonValue& root);
  /// Applies `swept` and the strengths to the `selected` challenges of the point `plain`, and adds
  /// the strengths to the config's notes. A rate that varies is held at its peak.
  std::vector<NamedChallenge> of_point(const Point& plain, const SweepValues& swept,
                                       std::vector<NamedChallenge> selected);
  /// `challenges` and `strengths` as the config has them.
  const JsonValue& written() const { return written_; }

 private:
  std::vector<NamedChallenge> read_written(const JsonValue& written, const JsonValue& root) const;

  ConfigFile& config_;
  const KnownSettings& known_;
  ConfigErrors errors_;
  JsonValue written_{JsonValue::of_object()};  ///< `challenges` and `strengths`
};

/// The share of the requests that write; 1 if the config is invalid, which its reader reports.
double write_share_of(const Point& point, const ConfigFile& config);

/// A copy of a point's values with the name of its challenge, if that has one.
Selection with_challenge_name(Selection values, const std::string& name);

/// Holds a varying rate at its peak if the run is judged there, unless `run` states that itself.
/// Returns whether it has changed `run`, which is the config of `scenario`.
bool hold_judged_peak(JsonValue& run, const Scenario& scenario);

}  // namespace shardsim
