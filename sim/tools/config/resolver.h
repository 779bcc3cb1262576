#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/tools/config/challenges.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/known_names.h"
#include "sim/tools/config/overridden_values.h"

namespace shardsim {

/// The settings of a run, each with its origin, and the values that they have overridden so far.
struct StatedSettings {
  JsonValue config{};
  OverriddenValues overridden{};
};

/// How the settings of a config were resolved, for the output.
struct Resolution {
  /// Those of the first point, with shorthands and without its challenge.
  StatedSettings first{};
  std::vector<Problem> notes{};  ///< on the values that were overridden deliberately
  /// The challenges that state a rate or the devices, which takes precedence over a search's rate.
  std::vector<std::string> challenges_with_own_load{};
  /// The replication factor to which `data_size` refers, if some point has another; otherwise 0.
  std::uint32_t data_size_replicas{};
  /// The core count at which `node_rate` was stated, if the sweep varies the cores; otherwise 0.
  std::uint32_t node_rate_cores{};
  // For derive_load().
  double min_share_of_problem_cores{1};
  bool states_load{};
};

/// Applies the sources of settings in the order of ValueSource. Where two state one quantity in
/// different forms, both stay until expand() compares their origins.
class SettingResolver {
 public:
  SettingResolver(const ConfigFile& config, const KnownSettings& known, const ConfigErrors& errors)
      : config_(config), known_(known), errors_(errors) {}

  /// Merges a config with those that it extends, and applies the command line.
  StatedSettings merge(JsonValue config, const SweepValues& options,
                       std::vector<Problem>& warnings);
  /// Makes the merged settings those of a point. `pins` are the options that override swept values,
  /// and `alternative` is the value from `sweep.also`, which none overrides.
  void apply_sweep_point(StatedSettings& settings, const SweepValues& swept,
                         const SweepValues& pins = {}, const SweepValues& alternative = {}) const;
  /// See ConfigOverrides::trial.
  void apply_trial(StatedSettings& settings, const SweepValues& trial) const;
  void apply_challenge(StatedSettings& settings, const NamedChallenge& challenge) const;
  /// The config without shorthands and without the assumptions that yield. Adds to
  /// `settings.overridden`, and removes the values that have lost entirely from `settings.config`.
  JsonValue expand(StatedSettings& settings) const;
  /// Writes one value, and records those that it overrides.
  void set(StatedSettings& settings, const std::string& pointer, const JsonValue& value,
           const std::string& section_for_errors = {}) const;

 private:
  const ConfigFile& config_;
  const KnownSettings& known_;
  ConfigErrors errors_;
  /// The options for rates and the mix. One operation's value keeps what the others have at a
  /// point, so these wait for its sweep.
  SweepValues load_options_;
};

}  // namespace shardsim
