#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/runner.h"

namespace shardsim {

/// The typical share of a scorecard's time that --quick takes.
inline constexpr double kShareOfQuickRuns = 0.4;

/// Runner::run() for a config with challenges. The runs under normal load come first. If a design
/// fails one of them, its other runs keep the status not_run, unless an expectation selects them.
///
/// With --quick, every cell is a short run first, and only those that decide run in full. With
/// `so_far`, the same steps find a provisional recommendation for it, and then all cells run in
/// full.
///
/// A part of a shared sweep knows only its own runs, so it skips fewer. The owner of the folder
/// removes those results, so that the files do not depend on how the sweep was divided.
std::vector<RunRecord> execute_challenge_runs(
    Runner& runner, const ConfigFile& config, std::span<const std::size_t> runs,
    const ResultStore& store, const std::function<void(const std::string&)>& so_far = {});

}  // namespace shardsim
