#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// The config with further options of the form SETTING=VALUE, exactly as `run --set` reads it.
/// For `trial`, see ConfigOverrides.
ConfigFile config_with_settings(const ConfigFile& config, const std::vector<std::string>& set,
                                SweepValues trial = {});

struct CellOfConfig {
  Selection design{};
  std::string challenge{};
  std::uint32_t seed{};  ///< the replication number
};
/// config_with_settings() with the point of one cell alone. Throws UsageError if these settings are
/// invalid.
ConfigFile config_of_cell(const ConfigFile& config, const CellOfConfig& cell,
                          std::vector<std::string> set, const SweepValues& trial = {});

/// Whether a scorecard with these settings leaves out the cell's challenge, since its cluster
/// cannot face it. It can face the `other` one.
bool is_challenge_impossible(const ConfigFile& config, const CellOfConfig& cell,
                             const std::string& other, const SweepValues& trial);

/// The first seed's point of a cell that has a result.
const Point& point_of(const ConfigFile& config, const ScorecardCell& cell);

/// Builds the scenario of `point`, which may be a modified copy of one of the config's points.
/// Throws UsageError if it is invalid.
Scenario scenario_of_point(const ConfigFile& config, const Point& point);

/// A point's request rate, which searches scale: a cycle or steps as they are written, while a
/// constant rate replaces a file.
struct ScalableRate {
  double per_s{};    ///< as configured, without the factor of its challenge
  JsonValue unit{};  ///< that rate or its steps, scaled to a mean of 1/s

  /// The value of /workload/arrivals/rate for this mean.
  JsonValue value_at(double mean_per_s) const;
};
/// `scenario` and `workload` are those of a `run` that is no trace, without /workload/at_peak.
ScalableRate scalable_rate_of(const JsonValue& run, const Scenario& scenario,
                              const Workload& workload);
/// Nullopt for a trace or a closed loop.
std::optional<ScalableRate> scalable_rate_of(const ConfigFile& config, std::size_t point);

/// The strength of a design's challenge at another rate. Empty if it has none, or if the config is
/// invalid at that rate.
ChallengeStrength strength_at_rate(const ConfigFile& config, const CellOfConfig& cell,
                                   double per_s);

/// The number of consecutive points that belong to one design: its challenges times its seeds.
std::size_t runs_per_design(const ConfigFile& config);

/// For a command that tests one challenge at a time. Throws UsageError if the config has several.
void require_at_most_one_challenge(const ConfigFile& config, const std::string& command);

/// The caveats for a search's summary: ConfigFile::notes and untested challenges. May be empty.
/// The impossible challenges of the configured cluster matter only to a search that `keeps_size`.
std::string omitted_challenges_line(const ConfigFile& config, bool keeps_size = true);

}  // namespace shardsim
