#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "sim/records/whole_file.h"
#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

/// How many tasks `mpirun` or `srun` has started together, and this task's index among them. Both
/// come from the launcher's environment variables.
std::size_t mpi_task_count();
std::size_t mpi_task_index();

/// One task's part in a sweep under `mpirun` or `srun`.
///
/// Tasks cooperate only if they run the same sweep into the same folder. Each announces itself
/// there with a locked marker file, and runs its share of the points. The lowest rank that has
/// announced itself is the coordinator: it waits for the others, and its execute_sweep() then runs
/// whatever is missing. So a task with its own sweep, or the only task of an `srun --pty` shell,
/// runs all points.
class SharedSweep {
 public:
  /// Throws RunError if the folder is not writable.
  SharedSweep(const ConfigFile& config, SweepOptions options);
  SharedSweep(const SharedSweep&) = delete;
  SharedSweep& operator=(const SharedSweep&) = delete;
  /// The coordinator removes all markers.
  ~SharedSweep();

  /// Runs this task's share. Returns whether this task is the coordinator; if so, the other tasks
  /// have ended. `note` is told about tasks that have not joined, and may be empty.
  bool run(const std::function<void(const std::string&)>& note);

 private:
  std::filesystem::path mpi_rank_marker_file_path(std::size_t rank) const;
  /// How many of the ranks from `first` up to, but not including, `last` have announced themselves.
  std::size_t count_started_mpi_ranks(std::size_t first, std::size_t last) const;

  const ConfigFile& config_;
  SweepOptions options_;
  std::size_t rank_{mpi_task_index()};
  std::size_t ranks_{mpi_task_count()};
  std::string sweep_id_;
  std::optional<LockedFile> own_marker_;
  bool coordinator_{};
};

}  // namespace shardsim
