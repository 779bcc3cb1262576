#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sim/engine/units.h"
#include "sim/tools/config/warnings.h"

// How much is simulated of a config that sets no `duration`. The uncertainty of a steady-state
// result comes mostly from the placement, which varies between seeds and not within a run, so many
// short runs narrow an interval more than one long run.

namespace shardsim {

struct ConfigFile;

struct RunLength {
  /// The ratio of the measured times of consecutive lengths that a sweep tries.
  static constexpr int kStep = 4;

  Duration warmup{};
  Duration measured{};

  Duration duration() const { return warmup + measured; }
  RunLength shorter() const { return {warmup, measured / kStep}; }
  RunLength longer() const { return {warmup, measured * kStep}; }
};

/// The default of /duration, which no chosen length exceeds.
inline constexpr Duration kMaxChosenDuration{60'000'000'000};

/// Whether longer runs of a steady state estimate the same value of this metric, unlike a count or
/// a maximum over requests.
bool is_independent_of_run_length(std::string_view metric);

/// The shortest length at which every point reaches its steady state and measures enough requests.
/// `estimates` has one entry per point. Nullopt if the runs must keep their length: the config
/// gives a length, seeds or expectations, something changes over time, the ranking or the SLO
/// depends on the length, or little would be saved.
std::optional<RunLength> shortest_run_length(const ConfigFile& config,
                                             std::span<const RunEstimate> estimates);

/// Sets /warmup and /duration at every point.
void set_run_length(ConfigFile& config, RunLength length);

/// Scales the estimates for runs of the default length, and drops the notes that those take long.
void convert_estimates_to_length(RunLength length, std::span<RunEstimate> estimates,
                                 std::vector<ConfigWarning>& warnings);

/// The /sample_above that `run` gives a single run or a timeline; a few seconds of CPU time.
inline constexpr std::uint32_t kSingleRunEvents = 25'000'000;

/// config_warnings() for `run` and `check`. A single run or a timeline gets /sample_above if that
/// shortens it and keeps what it asks for. Otherwise a note names a duration that suffices.
std::vector<ConfigWarning> choose_sampling_and_warn(ConfigFile& config,
                                                    std::vector<RunEstimate>& estimates,
                                                    PilotGoal goal,
                                                    std::uint32_t threshold = kSingleRunEvents);

}  // namespace shardsim
