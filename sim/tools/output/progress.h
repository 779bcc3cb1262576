#pragma once

#include <chrono>
#include <cstddef>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

// What a command shows on stderr while it simulates.

/// The predicted wall time of a command on this machine, if its cores are idle.
struct ExpectedTime {
  double wall_s{};      ///< 0 if it is unknown
  double max_wall_s{};  ///< if the command has to add seeds or trials
  std::size_t cores{1};
  std::string faster{};  ///< what shortens the command, such as "fewer --seeds"

  bool is_long() const { return wall_s > 10; }
  /// "about 12s to 40s on 2 cores"
  std::string text() const;
};

/// A progress line on the terminal's stderr with a bar, the rate and the time left. It appears
/// after half a second, changes at most ten times a second, and disappears at the end. With
/// Terminal::logs_progress, it is a plain line every ten seconds, and with Terminal::json_messages,
/// each update is a JSON line. It is off with `quiet`. Thread-safe.
class ProgressBar {
 public:
  ProgressBar(const Terminal& terminal, bool quiet);
  ~ProgressBar() { clear(); }
  ProgressBar(const ProgressBar&) = delete;
  ProgressBar& operator=(const ProgressBar&) = delete;

  bool is_on() const { return on_ || logger_.joinable(); }
  /// Announces the command's time if it is long. Otherwise show() does so once the progress, after
  /// two seconds and the expected time, extrapolates to a long time.
  void expect(ExpectedTime time);
  /// That extrapolation; nullopt if it is too early or not long.
  static std::optional<ExpectedTime> overrun(const ExpectedTime& expected, double fraction_done,
                                             double elapsed_s);

  /// Updates the line. `fraction_done` is the part of the work that is done, from 0 to 1.
  /// `requests` is how many requests were simulated so far; 0 if the work has none. `note` is added
  /// to the line, such as "3 of 12".
  void show(double fraction_done, double requests, const std::string& note = {});
  /// Removes the line, so that something else can be printed.
  void clear();
  /// Prints lines above the progress line, even if that is off.
  void print(const std::string& lines);
  /// Removes the line and prints a message; see shardsim::print_message().
  void print_message(const std::string& message);

  /// The text of the line when `elapsed_s` have passed since the start.
  static std::string line(double fraction_done, double requests, double elapsed_s,
                          const std::string& note, std::size_t width, bool utf8);

 private:
  using Clock = std::chrono::steady_clock;
  void log_periodically(const std::stop_token& stop);
  void announce(const ExpectedTime& time);

  const Terminal& terminal_;
  bool on_;
  bool drawn_{false};
  Clock::time_point start_{Clock::now()};
  Clock::time_point last_{start_};
  std::mutex mutex_;
  double fraction_done_{};
  std::string note_;
  std::optional<ExpectedTime> unannounced_;
  /// A search may report nothing for long, so the log has a thread. It must be the last member.
  std::jthread logger_;
};

/// The output of --live: a line per twentieth of the run, with a column per node for its CPU
/// utilization. If there are more nodes than columns, a column shows the max of several nodes from
/// the same racks, so that a rack or zone outage appears as a gap.
class LiveLoad {
 public:
  explicit LiveLoad(const Terminal& terminal) : terminal_(terminal) {}

  /// The lines that are due since the last call, each with its line break; usually none.
  std::string format_node_load_if_due(const RunProgress& progress);

 private:
  const Terminal& terminal_;
  int lines_{};
  Duration last_{};
  std::vector<Duration> busy_;  ///< per node: its total CPU time at the last line
};

}  // namespace shardsim
