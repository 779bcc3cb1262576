#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/stats/statistics.h"

namespace shardsim {

struct BreakevenOptions {
  /// The JSON pointer of the setting, whose values must be numbers or durations.
  std::string setting;
  double from{};           ///< the lowest value of the setting
  double to{};             ///< the highest value of the setting
  bool time{};             ///< the setting is a duration, which is in seconds here
  std::string metric;      ///< the metric by which points are compared, as a JSON pointer
  std::uint32_t seeds{5};  ///< how many runs each point has at each value
  std::uint32_t jobs{0};   ///< how many threads to use; 0 for one per core
  /// Receives the part that is done, from any thread; may be empty.
  std::function<void(double share)> progress{};
};

/// A value of the setting at which another point becomes the best.
struct Turn {
  Selection before;  ///< the point that is the best at lower values
  Selection after;   ///< the point that is the best at higher values
  /// At the value `at` the means of both points are equal. Between `low` and `high` the seeds can't
  /// tell which of the two is better. If the setting takes only whole numbers, each of the three is
  /// the last whole number below that value.
  double low{};
  double at{};
  double high{};
};

struct Breakeven {
  bool more_is_better{};
  std::vector<Selection> points;
  /// The values of the setting at which all points have run.
  std::vector<double> values;
  /// The metric by value and then by point, with 95% confidence intervals.
  std::vector<std::vector<Estimate>> figures;
  /// All changes of the best point, in the order of the setting's values.
  std::vector<Turn> turns;
};

/// The setting with a value, in the form that --set takes: "/a/b=1.5", "/a/c=20ms".
std::string setting_option(const BreakevenOptions& options, double value);

/// A function that reads the config with one more setting, which has the form "/a/b=1.5".
using LoadWith = std::function<ConfigFile(const std::string& set)>;

/// Finds the values of a setting at which another point of a config becomes the best. All points
/// run at a few values, under the same seeds. If two neighbouring values have different best
/// points, and not just by chance, these two points run at closer and closer values in between.
/// This ends when their difference is within the uncertainty. Throws UsageError if there are no
/// points to compare, or if no point has the metric.
Breakeven breakeven_of(const LoadWith& load, const BreakevenOptions& options);

/// The values of the setting at which all points run, from the lowest to the highest. If the
/// setting takes only whole numbers, they are whole.
std::vector<double> values_along(const LoadWith& load, const BreakevenOptions& options);

}  // namespace shardsim
