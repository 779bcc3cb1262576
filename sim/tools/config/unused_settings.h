#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/tools/config/challenges.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Finds the settings that have no effect at any point, or at any point of the challenge that sets
/// them. Inherited settings do not count, since an extending config need not remove them.
class UnusedSettings {
 public:
  /// Adds a point with its warnings about settings without effect.
  void add(const JsonValue& point, const std::string& challenge,
           const std::vector<Problem>& warnings);

  /// `only_command_line` suits a result, which has every setting, and a selection of the points.
  void append_warnings(bool only_command_line, std::vector<Problem>& warnings) const;

 private:
  std::map<std::string, std::size_t> points_;  ///< by challenge; "" counts all
  /// By challenge and setting: its warning at each point at which it has no effect.
  std::map<std::pair<std::string, std::string>, std::vector<Problem>> unused_;
};

/// Warns of the config's own settings that an inherited design or sweep replaces at every point.
void warn_of_settings_that_inherited_points_replace(const JsonValue& root,
                                                    const std::vector<SweepValues>& points,
                                                    ConfigFile& config);

/// Warns of each value from the command line that the challenge overrides in `point`.
void warn_of_options_that_challenge_replaces(const JsonValue& point,
                                             const NamedChallenge& challenge, ConfigFile& config);

}  // namespace shardsim
