#include "sim/tools/cli/interrupt.h"

#include <pthread.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <mutex>
#include <string>
#include <system_error>
#include <thread>

#include "sim/config/whole_file.h"
#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

namespace {

std::atomic<bool> ends_by_itself{false};
std::atomic<int> first_signal{0};

void wait_for(sigset_t signals) {
  int signal = 0;
  do {
    if (sigwait(&signals, &signal) != 0) return;
  } while (ends_by_itself && first_signal.exchange(signal) == 0);
  files_being_written().lock();  // this is never unlocked, so that no other file is begun
  if (this_rank() == 0) {        // of the processes that mpirun has started, only one speaks
    const std::string last = last_written();
    const std::string word =
        std::string{isatty(STDERR_FILENO) == 1 ? "\r\x1b[K" : ""} + "shardsim: interrupted: " +
        (last.empty() ? "nothing was written" : "what was written last is " + last) + "\n";
    static_cast<void>(!::write(STDERR_FILENO, word.data(), word.size()));
  }
  ::_exit(128 + signal);
}

}  // namespace

void end_on_interrupt() {
  static std::once_flag once;
  std::call_once(once, [] {
    std::signal(SIGXFSZ,
                SIG_IGN);  // a file above the limit of the shell is an error, as a full disk is
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    // The signals are blocked in this thread and in all that start later, so only the waiting
    // thread receives them.
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    try {
      std::thread(wait_for, signals).detach();
    } catch (const std::system_error&) {  // no thread can be started: then signals end the process
                                          // without a message
      pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    }
  });
}

EndsByItself::EndsByItself() {
  first_signal = 0;
  ends_by_itself = true;
}

EndsByItself::~EndsByItself() { ends_by_itself = false; }

bool EndsByItself::asked() const { return first_signal != 0; }

int EndsByItself::status() const { return asked() ? 128 + first_signal : 0; }

}  // namespace shardsim
