#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

/// A point of a latency-throughput curve.
struct LoadPoint {
  double rate_per_s{};
  /// The p50 and p99 latency of each operation, by JSON pointer: the median over the seeds.
  Numbers latencies;
};

struct LoadCurveOptions {
  bool events{};                                 ///< also run the config's events and faults
  std::uint32_t jobs{};                          ///< threads; 0 for one per core
  std::function<void(double share)> progress{};  ///< called from any thread; may be empty
};

/// A design and its max throughput.
struct LoadLimit {
  std::size_t point{};          ///< the index in the config's points
  double rate_per_s{};          ///< the mean over the seeds
  std::vector<double> seeds{};  ///< the value under each seed
};

/// Runs each design at 10% to 115% of its max throughput under up to three seeds. Placement depends
/// on the seed, so each seed runs at that fraction of its own max throughput.
std::vector<std::vector<LoadPoint>> load_curves(const ConfigFile& config,
                                                const std::vector<LoadLimit>& limits,
                                                const LoadCurveOptions& options);

}  // namespace shardsim
