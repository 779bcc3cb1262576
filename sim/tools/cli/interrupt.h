#pragma once

namespace shardsim {

/// Makes Ctrl-C and SIGTERM end the process at once, with exit status 130 or 143, after a message
/// that names the last file written. No file is left half-written, and no plug-in running. Call
/// this before other threads start. It also keeps a file that exceeds `ulimit -f` from killing the
/// process: writing it fails instead.
void exit_on_interrupt();

/// While an object of this class exists, the first Ctrl-C or SIGTERM does not end the process: the
/// command stops, prints its partial results, and returns status(). A second signal ends the
/// process as usual.
class GracefulInterrupt {
 public:
  GracefulInterrupt();
  ~GracefulInterrupt();
  GracefulInterrupt(const GracefulInterrupt&) = delete;
  GracefulInterrupt& operator=(const GracefulInterrupt&) = delete;

  /// Whether a signal has arrived. Thread-safe.
  bool was_signal_received() const;
  /// The exit status for the signal, 130 or 143; 0 if there was none.
  int status() const;
};

}  // namespace shardsim
