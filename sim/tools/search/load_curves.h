#pragma once

#include <cstddef>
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
  std::uint32_t jobs{};                          ///< number of worker threads; 0 for one per core
  std::function<void(double share)> progress{};  ///< optional progress callback, from any thread
};

/// A design and its max throughput.
struct LoadLimit {
  std::size_t point{};          ///< index of the design's sweep point
  double rate_per_s{};          ///< max throughput, as the mean over the seeds
  std::vector<double> seeds{};  ///< max throughput under each seed
};

/// Runs each design at 10% to 115% of its max throughput under up to three seeds. Placement depends
/// on the seed, so each seed runs at that fraction of its own max throughput.
std::vector<std::vector<LoadPoint>> load_curves(const ConfigFile& config,
                                                const std::vector<LoadLimit>& limits,
                                                const LoadCurveOptions& options);

}  // namespace shardsim
