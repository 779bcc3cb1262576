#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/search/load_trial.h"
#include "sim/tools/search/search_axis.h"
#include "sim/tools/values/measured_throughput.h"

namespace shardsim {

/// The typical cost of a search that has to narrow a bracket, in units of LoadTest::cpu_s_of_run().
inline constexpr double kRunsPerSearch = 4;

/// A multiple of the bound that a run should sustain: two standard errors below it.
inline constexpr double kJustBelowBound = 1 - 2 * kDemandPrecision;

/// No search tries more nodes, unless the config has them.
inline constexpr double kMaxSearchedNodes = 10'000;

/// The search for one design's limit under one seed, without challenges: its max throughput, or the
/// fewest nodes.
struct LimitSearch {
  LoadTest test;
  std::uint32_t nodes{};  ///< the cluster size, or its minimum in a search for the size
  /// The result under the first seed, or that of a slightly different design. Unless it had to be
  /// searched for, this search only measures its own demand.
  std::optional<MeasuredThroughput> similar{};

  double rate{};         ///< the rate to size the cluster for; 0 in a search for max throughput
  double first_nodes{};  ///< the size to try first
  double max_nodes{};

  /// The passing and the failing run that are closest to the limit, if there are such runs.
  std::optional<LoadOutcome> passed{};
  std::optional<LoadOutcome> failed{};
  MeasuredThroughput found{};
  std::vector<LoadOutcome> tried_sizes{};

  /// Runs the search in the caller's thread. Throws UsageError if the config is
  /// invalid.
  void run(const RunOptions& options);
  /// The max throughput or the fewest nodes; NaN if there is none.
  double limit() const { return rate == 0 ? found.rate : passed ? passed->load : NAN; }
};

/// The sizes that a search without challenges tells apart, from `min` nodes on.
SearchAxis cluster_size_axis(const LimitSearch& search, double min);

/// Tests LimitSearch::rate on this many nodes.
LoadOutcome try_cluster_size(LimitSearch& search, double nodes, const RunOptions& options);

/// After a search for max throughput: if the data of that rate does not fit the nodes, the highest
/// rate whose data does. NaN otherwise, or if no rate's data fits.
double find_rate_within_space(LimitSearch search, double tolerance);

/// The bound from the demand alone, to kCoarsePrecision. `first` is the result under the first
/// seed; may be null.
MeasuredThroughput estimate_max_throughput(const LoadProbe& probe, std::uint32_t replication,
                                           const MeasuredThroughput* first = nullptr);

/// Max throughput without an SLO; `first` is LimitSearch::similar.
MeasuredThroughput measure_max_throughput(const LoadProbe& probe, std::uint32_t replication,
                                          const MeasuredThroughput* first = nullptr,
                                          const RunOptions& options = {});

/// Measures many designs under many seeds, from any thread. Each design is confirmed once, under
/// its first seed, so no result depends on the order of the calls.
class ThroughputMeter {
 public:
  /// `design` is a unique name, and `probe` has its first seed.
  MeasuredThroughput measure(const std::string& design, const LoadProbe& probe,
                             std::uint32_t replication, const RunOptions& options = {});
  MeasuredThroughput estimate(const std::string& design, const LoadProbe& probe,
                              std::uint32_t replication);

 private:
  struct FirstSeed {
    std::mutex mutex;
    std::optional<MeasuredThroughput> result;
  };
  template <class Measure>
  MeasuredThroughput after_first_seed(const std::string& name, std::uint32_t replication,
                                      const Measure& measure_seed);

  std::mutex mutex_;
  std::map<std::string, FirstSeed> first_seeds_;
};

}  // namespace shardsim
