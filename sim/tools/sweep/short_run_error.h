#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/runs/run_length.h"
#include "sim/tools/runs/runner.h"

namespace shardsim {

/// The error that a design's metrics have because its runs are short. It is estimated by repeating
/// the first runs with a quarter of the measured time, which doubles their sampling noise. That
/// noise inflates a maximum over nodes, so the mean change of a metric estimates its bias.
struct ShortRunError {
  Numbers bias{};             ///< by metric; see Series::bias
  Numbers within_variance{};  ///< by metric: the variance of one run under a fixed placement
};

/// One entry per point of `config`, which has runs of `length`. `runs` is in the order of
/// ConfigFile::points, and the first `seeds` of each point must have run.
std::vector<ShortRunError> measure_short_run_errors(const ConfigFile& config, RunLength length,
                                                    std::span<const RunRecord> runs,
                                                    std::uint32_t seeds, Trials& trials,
                                                    std::uint32_t jobs);

}  // namespace shardsim
