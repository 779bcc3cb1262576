#include "sim/tools/cli/interrupt.h"

#include <pthread.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <filesystem>
#include <mutex>
#include <string>
#include <system_error>
#include <thread>

#include "sim/plugins/plugin_process.h"
#include "sim/records/whole_file.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/sweep/shared_sweep.h"

namespace shardsim {

namespace {

std::atomic<bool> graceful_interrupt{false};
std::atomic<int> first_signal{0};

void handle_signals(sigset_t signals) {
  int signal = 0;
  do {
    if (sigwait(&signals, &signal) != 0) return;
  } while (graceful_interrupt && first_signal.exchange(signal) == 0);
  kill_plugin_processes_before_exit();
  file_write_mutex().lock();    // never unlocked, so that no further write starts
  if (mpi_task_index() == 0) {  // under mpirun, only one process prints
    const std::string last = last_written_path();
    const std::string moved =
        last.empty() ? "" : note_on_moved_sweep(std::filesystem::path{last}.parent_path());
    const std::string message =
        std::string{isatty(STDERR_FILENO) == 1 ? "\r\x1b[K" : ""} + "shardsim: interrupted: " +
        (last.empty() ? "nothing was written" : "what was written last is " + last) +
        (moved.empty() ? "" : "; " + moved) + "\n";
    static_cast<void>(!::write(STDERR_FILENO, message.data(), message.size()));
  }
  ::_exit(128 + signal);
}

}  // namespace

void exit_on_interrupt() {
  static std::once_flag once;
  std::call_once(once, [] {
    std::signal(SIGXFSZ, SIG_IGN);  // exceeding `ulimit -f` becomes a write error
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    // The signals are blocked in this thread and in all that start later, so only the waiting
    // thread receives them.
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    try {
      std::thread(handle_signals, signals).detach();
    } catch (const std::system_error&) {  // no thread: signals keep their default action
      pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    }
  });
}

GracefulInterrupt::GracefulInterrupt() {
  first_signal = 0;
  graceful_interrupt = true;
}

GracefulInterrupt::~GracefulInterrupt() { graceful_interrupt = false; }

bool GracefulInterrupt::was_signal_received() const { return first_signal != 0; }

int GracefulInterrupt::status() const { return was_signal_received() ? 128 + first_signal : 0; }

}  // namespace shardsim
