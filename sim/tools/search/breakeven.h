#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/statistics.h"
#include "sim/tools/runs/assessment.h"

namespace shardsim {

/// The CPU time of the configured run beside a max throughput, where it only has to show the harms.
inline constexpr double kBreakevenRunS = 0.5;

struct BreakevenOptions {
  std::string setting;     ///< the JSON pointer of a numeric or duration setting
  double from{};           ///< lowest value of the setting to search
  double to{};             ///< highest value of the setting to search
  bool time{};             ///< the setting is a duration; values are in seconds
  std::string metric;      ///< replaces the config's `rank_by`, unless it is empty
  std::uint32_t seeds{5};  ///< runs per design and value
  std::uint32_t jobs{0};   ///< number of worker threads; 0 for one per core
  std::function<void(double share)> progress{};  ///< optional progress callback, from any thread
};

/// A value of the setting at which another design becomes the best.
struct Crossover {
  Selection before;  ///< the best design at lower values
  Selection after;   ///< the best design at higher values
  /// The two means are equal at `at`, and do not differ significantly from `low` to `high`. For an
  /// integer setting, each is the largest integer below that value.
  double low{};
  double at{};
  double high{};
};

struct Breakeven {
  bool more_is_better{};
  std::vector<Selection> points;
  std::vector<double> values;  ///< the setting values tried; see setting_grid_values()
  std::vector<std::vector<Estimate>> figures;  ///< the metric, by value and then by point
  std::vector<Crossover> turns;       ///< the crossovers, in ascending order of the setting
  std::vector<std::size_t> groups{};  ///< by value: its group in BreakevenMap::assessment
};

/// The setting with a value, in the form that --set takes: "/a/b=1.5", "/a/c=20ms".
std::string format_setting_assignment(const BreakevenOptions& options, double value);

/// Loads the config with one more override from format_setting_assignment().
using LoadWith = std::function<ConfigFile(const std::string& set)>;

/// Finds the crossovers of a config's designs along a setting. All designs run at a few values
/// under the same seeds. Where the best design changes significantly, the two designs are bisected
/// until their difference is no longer significant. Throws UsageError if there is only one design,
/// or if none has the metric.
Breakeven find_crossovers(const LoadWith& load, const BreakevenOptions& options);

/// The ascending values at which all designs run; integers if the setting needs them.
std::vector<double> setting_grid_values(const LoadWith& load, const BreakevenOptions& options);

/// Searches along one setting, repeated for each value of an optional second setting.
struct BreakevenMap {
  struct Row {
    double second_at{};
    Breakeven found;
  };
  BreakevenOptions options;
  std::optional<BreakevenOptions> second{};
  std::vector<Row> rows{};  ///< one search per value of the second setting; else just one
  /// Of all designs, with each value of the settings as a condition. `options.metric` is its
  /// metric.
  std::shared_ptr<const Assessment> assessment{};
  std::string omitted_challenges{};  ///< see omitted_challenges_line()
};
BreakevenMap find_crossover_grid(
    const std::function<ConfigFile(std::vector<std::string> set)>& load,
    const BreakevenOptions& options, const std::optional<BreakevenOptions>& second);

}  // namespace shardsim
