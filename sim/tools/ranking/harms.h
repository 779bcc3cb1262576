#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/values/metric_values.h"

// The one list of harms that every summary and report states. Broken limits, which have their own
// wording, are in broken_limits.h.

namespace shardsim {

inline constexpr const char* kDataLost = "/metrics/replacement/keys_lost_fraction";
inline constexpr const char* kWritesLost = "/metrics/replication/acknowledged_writes_lost";
inline constexpr const char* kPointsRejected = "/metrics/time_series/refused_points";
inline constexpr const char* kViewsLost = "/metrics/video/views_lost";
/// The harms for which a design is ranked last.
inline constexpr std::array kLosses{kDataLost, kWritesLost, kPointsRejected, kViewsLost};

struct Harm {
  const char* label;  ///< "data lost"
  const char* metric;
  const char* implied_by{};  ///< the metric of a harm that makes this one redundant; may be null
  double harmless{};         ///< the highest value that is no harm
  const char* only_with{};   ///< a metric that must be above zero too; may be null
  const char* remedy{""};

  /// `value_of` gives the metric at a path, or NaN if it is absent.
  bool applies(const auto& value_of) const {
    return value_of(metric) > harmless && (implied_by == nullptr || !(value_of(implied_by) > 0)) &&
           (only_with == nullptr || value_of(only_with) > 0);
  }
  std::string value_text(double value) const;
};

/// The worst first.
std::span<const Harm> harms();

/// The metrics that harms() read.
std::vector<std::string> harm_metrics();

/// A text for each harm of a run, such as "data lost 33.1%".
std::vector<std::string> describe_harms(const MetricValues& run);

}  // namespace shardsim
