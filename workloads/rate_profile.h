#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/engine/rate_steps.h"
#include "sim/scenario/file_facts.h"

namespace shardsim::workloads {

/// Counts the rows of a file by their times, in any order and in constant memory: in windows of a
/// width that grows with the file.
class RateProfile {
 public:
  void add(std::int64_t time_ns) {
    count_rounding(time_ns);
    const std::int64_t window = time_ns / width();
    if (window != last_window_ || rows_ == 0) select_window(window);
    ++*last_count_;
    ++rows_;
    first_ns_ = rows_ == 1 || time_ns < first_ns_ ? time_ns : first_ns_;
    last_ns_ = rows_ == 1 || time_ns > last_ns_ ? time_ns : last_ns_;
  }
  std::uint64_t rows() const { return rows_; }
  std::int64_t first_ns() const { return first_ns_; }
  std::int64_t last_ns() const { return last_ns_; }
  /// The unit to which nearly all times are rounded.
  std::int64_t rounded_to_ns() const;

  /// A part of the time with its rows.
  using Span = FileFacts::Part;
  /// Cuts the time into parts: hours, or shorter ones if the file is short. The first and the last
  /// part end with the file.
  std::vector<Span> parts() const;
  /// The part with the highest rate, of those that are not cut short.
  Span busiest() const;

  /// When the most rows come of all times that are so long: its first window.
  std::int64_t busiest(std::int64_t length_ns) const;
  /// How many rows come in this time, to a window.
  double rows_in(std::int64_t from_ns, std::int64_t length_ns) const;

  /// The rate in steps: one for all parts() that follow each other and differ by chance alone. If
  /// the file covers days, each hour is a step. It has the rate of its day, times what this hour
  /// usually has of a day: single hours have too few rows to tell theirs from chance.
  std::vector<RateStep> steps() const;

  /// How much the number of rows in a window varies.
  struct Dispersion {
    std::int64_t window_ns{};
    double index{};        ///< variance over mean within a part, the median of all; Poisson has 1
    double uncertainty{};  ///< its standard error, if rows come independently
    double skew{};         ///< the skewness of the rate behind the numbers of rows
  };
  /// For windows of several widths, from some ten rows a window up to a tenth of a part.
  std::vector<Dispersion> dispersions() const;

  static constexpr std::array<std::int64_t, 11> kWidths{
      100'000,           1'000'000,          10'000'000,           100'000'000,
      1'000'000'000,     10'000'000'000,     60'000'000'000,       600'000'000'000,
      3'600'000'000'000, 86'400'000'000'000, 8'640'000'000'000'000};

 private:
  static constexpr std::size_t kMaxWindows = 150'000;
  std::int64_t width() const { return kWidths[width_index_]; }
  void select_window(std::int64_t window);
  void count_rounding(std::int64_t time_ns) {
    std::size_t i = 0;
    while (i < kWidths.size() && time_ns % kWidths[i] == 0) ++i;
    ++divisible_counts_[i];
  }
  std::int64_t part_ns() const;
  std::vector<double> rows_per_interval(std::int64_t length_ns) const;

  std::map<std::int64_t, std::uint64_t> windows_;
  std::array<std::uint64_t, kWidths.size() + 1>
      divisible_counts_{};  ///< times by how many widths divide them
  std::size_t width_index_{};
  std::int64_t last_window_{};   ///< the window of the last row
  std::uint64_t* last_count_{};  ///< the number of its rows
  std::uint64_t rows_{};
  std::int64_t first_ns_{};
  std::int64_t last_ns_{};
};

/// Bursts that vary the number of rows in a window as they vary in a file.
struct Bursts {
  Duration on{};       ///< the mean length of a burst
  Duration off{};      ///< and that of the time between two
  double off_ratio{};  ///< the rate between bursts over the rate within
};
/// Fits the process `on_off` with exponential lengths to the dispersions. Returns false if rows
/// come as independently as one can tell. `rate` is the rate at which the file has them.
bool fit_bursts(const std::vector<RateProfile::Dispersion>& all, Rate rate, Bursts& bursts);

/// Reads the steps of a rate from a table with the columns `time` and `rate`. Its times count from
/// the first row, which is the start of the run: they are dates, numbers of seconds, or durations
/// such as 90min. `path` locates the file that messages call `name`. Throws UsageError, or
/// RunError if the file can't be read.
std::vector<RateStep> read_rate_steps(const std::string& path, const std::string& name);

}  // namespace shardsim::workloads
