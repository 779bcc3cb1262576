#pragma once

#include <cstdint>

#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/search/design_trials.h"
#include "sim/tools/search/find_limit.h"

namespace shardsim {

// Max throughput: find_limit() over the rates of a design, aimed by its demand.

/// The typical number of full trials in a search that has to narrow a bracket.
inline constexpr double kRunsPerSearch = 4;
inline constexpr double kDefaultTolerance = 0.05;

struct RateSearch {
  std::uint32_t seed{};   ///< the replication number; cells start from the first
  std::uint32_t nodes{};  ///< 0 for the configured ones
  double tolerance{kDefaultTolerance};
  SearchGoal goal{};
  /// The result under the first seed, or that of a slightly different design. Unless it had to be
  /// searched for, this search only measures its own demand. May be null.
  const MeasuredThroughput* similar{};
};

struct MaxRate {
  MeasuredThroughput found{};
  Bracket bracket{};  ///< empty if no trial ran
  /// The highest rate that keeps the wanted headroom too; NaN if none was found or sought.
  double with_headroom{NAN};
};

/// With `with_headroom`, it seeks that goal too. Throws UsageError if the config is invalid.
MaxRate find_max_rate(DesignTrials& trials, const RateSearch& search,
                      const SearchGoal* with_headroom = nullptr);

// The next two give the metric `max_throughput`, in requests/s. Rankings judge a design's data,
// limits and refused calls at its own rate, so these checks do not lower the metric.

/// From the demand alone, to kCoarsePrecision. `first` is the result under the first seed; may be
/// null.
MeasuredThroughput estimate_max_throughput(const SearchedDesign& design, std::uint32_t seed,
                                           const MeasuredThroughput* first = nullptr);
MeasuredThroughput measure_max_throughput(const SearchedDesign& design, std::uint32_t seed,
                                          const MeasuredThroughput* first = nullptr,
                                          const RunOptions& options = {});
/// The terms of those trials.
TrialTerms terms_of_load_alone(const RunOptions& options = {});

}  // namespace shardsim
