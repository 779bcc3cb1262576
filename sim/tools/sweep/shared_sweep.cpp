#include "sim/tools/sweep/shared_sweep.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <initializer_list>
#include <string_view>
#include <thread>
#include <utility>

#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

/// How long after its own start a task waits for the others to join. A task that joins later only
/// repeats some work.
constexpr std::chrono::seconds kJoinTimeout{5};
constexpr std::chrono::milliseconds kPollInterval{20};

/// The number in the first of these environment variables that is set; `otherwise` if none is.
std::size_t number_in_environment(std::initializer_list<const char*> names, std::size_t otherwise) {
  for (const char* name : names) {
    const char* value = std::getenv(name);
    if (value == nullptr) continue;
    const std::string_view text{value};
    std::from_chars(text.data(), text.data() + text.size(), otherwise);
    break;
  }
  return otherwise;
}

}  // namespace

SharedSweep::SharedSweep(const ConfigFile& config, SweepOptions options)
    : config_(config),
      options_(std::move(options)),
      sweep_id_(hash_of_text(fmt::format("{}\n{}", config.text, fmt::join(config.set, "\n")))) {
  check_writable(options_.folder / "index.csv");
  own_marker_.emplace(mpi_rank_marker_file_path(rank_), O_WRONLY | O_CREAT);
}

SharedSweep::~SharedSweep() {
  for (std::size_t rank = 0; coordinator_ && rank < ranks_; ++rank) {
    std::error_code missing;
    std::filesystem::remove(mpi_rank_marker_file_path(rank), missing);
  }
}

std::filesystem::path SharedSweep::mpi_rank_marker_file_path(std::size_t rank) const {
  return options_.folder / fmt::format(".shardsim-rank-{}-{}", rank, sweep_id_);
}

std::size_t SharedSweep::count_started_mpi_ranks(std::size_t first, std::size_t last) const {
  std::size_t count = 0;
  for (std::size_t rank = first; rank < last; ++rank) {
    std::error_code unknown;
    count += std::filesystem::exists(mpi_rank_marker_file_path(rank), unknown) ? 1 : 0;
  }
  return count;
}

bool SharedSweep::run(const std::function<void(const std::string&)>& note) {
  const auto deadline = std::chrono::steady_clock::now() + kJoinTimeout;
  execute_sweep_shard(config_, {.number = rank_ + 1, .of = ranks_}, options_);
  std::size_t absent = 0;
  for (;; std::this_thread::sleep_for(kPollInterval)) {
    if (count_started_mpi_ranks(0, rank_) > 0) return false;
    absent = ranks_ - 1 - count_started_mpi_ranks(rank_ + 1, ranks_);
    if (absent == 0 || std::chrono::steady_clock::now() >= deadline) break;
  }
  coordinator_ = true;
  if (absent > 0 && note) {
    note(fmt::format(
        "{} of the launcher's {} tasks did not join this sweep within {}s, so this task runs "
        "their points too; --alone skips the wait",
        absent, ranks_, kJoinTimeout.count()));
  }
  // The OS releases a task's lock when it exits, even if it is killed.
  for (std::size_t rank = rank_ + 1; rank < ranks_; ++rank) {
    while (LockedFile{mpi_rank_marker_file_path(rank), O_WRONLY}.error() == EWOULDBLOCK) {
      std::this_thread::sleep_for(kPollInterval);
    }
  }
  return true;
}

// The environment variables of Open MPI's mpirun, of other PMI launchers, and of Slurm's srun.
std::size_t mpi_task_count() {
  return number_in_environment({"OMPI_COMM_WORLD_SIZE", "PMI_SIZE", "SLURM_STEP_NUM_TASKS"}, 1);
}
std::size_t mpi_task_index() {
  const std::size_t rank =
      number_in_environment({"OMPI_COMM_WORLD_RANK", "PMI_RANK", "SLURM_PROCID"}, 0);
  return rank < mpi_task_count() ? rank : 0;
}

}  // namespace shardsim
