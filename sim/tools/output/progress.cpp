#include "sim/tools/output/progress.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <condition_variable>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <ostream>
#include <utility>

#include "sim/config/readable.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

std::string ExpectedTime::text() const {
  const std::string low = readable_seconds(wall_s);
  const std::string high = readable_seconds(std::max(wall_s, max_wall_s));
  return fmt::format("about {}{}{}", low, low == high ? "" : " to " + high,
                     cores > 1 ? fmt::format(" on {} cores", cores) : "");
}

ProgressBar::ProgressBar(const Terminal& terminal, bool quiet)
    : terminal_(terminal), on_((terminal.err_is_terminal || terminal.json_messages) && !quiet) {
  if (terminal.logs_progress && !quiet)
    logger_ = std::jthread{[this](const std::stop_token& stop) { log_periodically(stop); }};
}

void ProgressBar::log_periodically(const std::stop_token& stop) {
  constexpr std::chrono::seconds kInterval{10};
  static const Clock::time_point command_start = start_;  // a command has a bar for each phase
  std::condition_variable_any never_notified;
  std::unique_lock lock{mutex_};
  for (;;) {
    const auto elapsed = ((Clock::now() - command_start) / kInterval + 1) * kInterval;
    never_notified.wait_until(lock, stop, command_start + elapsed, [] { return false; });
    if (stop.stop_requested()) return;
    // Unlike the terminal's stream, stdio is safe to use beside the command's own thread.
    const std::string text = fmt::format("shardsim: progress: {:.0f}% after {}s{}{}\n",
                                         std::min(99.0, 100 * fraction_done_), elapsed.count(),
                                         note_.empty() ? "" : ", ", note_);
    static_cast<void>(std::fputs(text.c_str(), stderr));
  }
}

std::string ProgressBar::line(double fraction_done, double requests, double elapsed_s,
                              const std::string& note, std::size_t width, bool utf8) {
  constexpr std::size_t kBar = 24;
  const std::string done = format_horizontal_bar(fraction_done, kBar, utf8);
  const double left = fraction_done > 0 ? elapsed_s * (1 - fraction_done) / fraction_done : -1;
  std::string text = fmt::format("{}{}{}{} {:3.0f}%", utf8 ? "▕" : "[", done,
                                 std::string(kBar - display_width(done), ' '), utf8 ? "▏" : "]",
                                 fraction_done * 100);
  if (requests > 0) {
    text += fmt::format("  {} requests/s",
                        readable_count(elapsed_s > 0 ? std::floor(requests / elapsed_s) : 0));
  }
  text += fmt::format("  {} left", readable_seconds(left));
  if (!note.empty()) text += "  " + note;
  return truncate_to_width(text, width - 1, utf8);
}

void ProgressBar::expect(ExpectedTime time) {
  if (!is_on()) return;
  const std::lock_guard lock{mutex_};
  if (time.is_long()) return announce(time);
  unannounced_ = std::move(time);
}

std::optional<ExpectedTime> ProgressBar::overrun(const ExpectedTime& expected, double fraction_done,
                                                 double elapsed_s) {
  constexpr double kMinObservedS = 2;
  if (elapsed_s < std::max(kMinObservedS, expected.wall_s) || !(fraction_done > 0)) return {};
  ExpectedTime time{.wall_s = elapsed_s / fraction_done, .faster = expected.faster};
  if (!time.is_long() || time.wall_s < elapsed_s + kMinObservedS) return {};
  return time;
}

void ProgressBar::announce(const ExpectedTime& time) {
  if (std::exchange(drawn_, false)) terminal_.err << kMark << 'K';
  shardsim::print_message(terminal_, fmt::format("note: this takes {}; it is faster with {}",
                                                 time.text(), time.faster));
  unannounced_.reset();
}

void ProgressBar::show(double fraction_done, double requests, const std::string& note) {
  if (!is_on()) return;
  const std::lock_guard lock{mutex_};
  fraction_done_ = fraction_done;
  note_ = note;
  const Clock::time_point now = Clock::now();
  const double seconds = std::chrono::duration<double>(now - start_).count();
  if (unannounced_) {
    if (const auto time = overrun(*unannounced_, fraction_done, seconds)) announce(*time);
  }
  if (!on_ || now - start_ < std::chrono::milliseconds{500}) return;
  if ((drawn_ || terminal_.json_messages) && now - last_ < std::chrono::milliseconds{100}) return;
  last_ = now;
  if (terminal_.json_messages) {
    const nlohmann::ordered_json progress{
        {"type", "progress"}, {"fraction", fraction_done}, {"requests", requests}, {"text", note}};
    terminal_.err << progress.dump() + "\n" << std::flush;
    return;
  }
  drawn_ = true;
  terminal_.err << kMark << 'K'
                << line(fraction_done, requests, seconds, note, terminal_.width, terminal_.utf8)
                << std::flush;
}

void ProgressBar::clear() {
  if (!on_) return;
  const std::lock_guard lock{mutex_};
  if (drawn_) terminal_.err << kMark << 'K' << std::flush;
  drawn_ = false;
}

void ProgressBar::print(const std::string& lines) {
  if (lines.empty()) return;
  const std::lock_guard lock{mutex_};
  if (drawn_) terminal_.err << kMark << 'K';
  terminal_.err << lines << std::flush;
  drawn_ = false;
}

void ProgressBar::print_message(const std::string& message) {
  clear();
  shardsim::print_message(terminal_, message);
}

std::string LiveLoad::format_node_load_if_due(const RunProgress& p) {
  constexpr int kLinesOfRun = 20;
  if (p.cluster == nullptr || p.simulated * kLinesOfRun < p.duration * (lines_ + 1)) return {};
  struct Load {
    std::size_t node{};
    RackId rack{};
    double busy{};  ///< CPU utilization since the last line
    bool up{};      ///< the node is up and belongs to the cluster
  };
  const std::vector<NodeProgress> nodes = p.progress_per_node();
  const double interval_s = seconds(p.simulated - std::exchange(last_, p.simulated));
  busy_.resize(nodes.size());
  std::vector<Load> loads;
  for (std::size_t n = 0; n < nodes.size(); ++n) {
    const double busy_s = seconds(nodes[n].busy - std::exchange(busy_[n], nodes[n].busy));
    loads.push_back({n, nodes[n].rack, busy_s / (interval_s * nodes[n].servers), nodes[n].there});
  }
  // The rest of a line is "  12.5s  " and "  max 99.9% (node 1234); 1234 down".
  const std::size_t margin = 35 + 2 * fmt::formatted_size("{}", loads.size());
  const std::size_t room = terminal_.width - margin;
  const std::size_t per_column = (loads.size() + room - 1) / room;
  if (per_column > 1)
    std::ranges::stable_sort(loads, {}, [](const Load& l) { return l.rack.value; });
  std::string text;
  if (lines_++ == 0) {
    const std::string several =
        per_column > 1 ? fmt::format("; each column is the max of {} nodes", per_column) : "";
    const std::string legend =
        fmt::format("CPU by node, from {} (idle) to {} (saturated); x is down or removed{}:",
                    utilization_character(0, terminal_.utf8),
                    utilization_character(1, terminal_.utf8), several);
    text = wrap_text(legend, terminal_.width) + "\n";
  }
  std::string columns;
  for (std::size_t from = 0; from < loads.size(); from += per_column) {
    double peak = -1;
    for (std::size_t n = from; n < std::min(from + per_column, loads.size()); ++n) {
      if (loads[n].up) peak = std::max(peak, loads[n].busy);
    }
    columns += peak < 0 ? "x" : utilization_character(peak, terminal_.utf8);
  }
  const auto busiest = std::ranges::max_element(loads, {}, &Load::busy);
  const auto down = std::ranges::count(loads, false, &Load::up);
  return text + fmt::format("{:>7}  {}  max {} (node {}){}\n",
                            format_duration(seconds(p.simulated)), columns,
                            format_percent(busiest->busy), busiest->node,
                            down > 0 ? fmt::format("; {} down", down) : "");
}

}  // namespace shardsim
