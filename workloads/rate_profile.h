#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/engine/rate_steps.h"
#include "sim/records/file_profile.h"

namespace shardsim::workloads {

/// A histogram of a file's rows over time. Accepts rows in any order and uses constant memory, by
/// widening its windows as the file grows.
class RateProfile {
 public:
  void add(std::int64_t time_ns, std::uint64_t rows = 1) {
    tally_timestamp_granularity(time_ns, rows);
    const std::int64_t window = time_ns / window_width_ns();
    if (window != last_window_ || rows_ == 0) select_histogram_window(window);
    *last_count_ += rows;
    first_ns_ = rows_ == 0 || time_ns < first_ns_ ? time_ns : first_ns_;
    last_ns_ = rows_ == 0 || time_ns > last_ns_ ? time_ns : last_ns_;
    rows_ += rows;
  }
  std::uint64_t rows() const { return rows_; }
  std::int64_t first_ns() const { return first_ns_; }
  std::int64_t last_ns() const { return last_ns_; }
  /// The current width of the histogram's windows; one of kWidths.
  std::int64_t window_ns() const { return window_width_ns(); }
  /// The timestamp resolution: the unit of which nearly all timestamps are multiples.
  std::int64_t timestamp_resolution_ns() const;

  /// A time interval and its row count.
  using Span = FileProfile::Part;
  /// Splits the file's time span into intervals: hours, or shorter ones for a short file.
  /// The first and last are truncated to the span.
  std::vector<Span> time_intervals() const;
  /// The interval with the highest rate, ignoring truncated ones.
  Span busiest_interval() const;

  /// The start of the interval of this length that contains the most rows.
  std::int64_t busiest_interval_start_ns(std::int64_t length_ns) const;
  /// The number of rows in this interval, to the precision of one window.
  double rows_in_interval(std::int64_t from_ns, std::int64_t length_ns) const;

  /// The rate as a step function. Consecutive time_intervals() with no significant difference are
  /// merged. If the file covers three days or more, each hour is a step whose rate is the day's
  /// rate times the typical share of that hour of day, because single hours have too few rows for a
  /// reliable estimate.
  std::vector<RateStep> rate_steps() const;

  /// The burstiness of the row counts at one window width.
  struct Dispersion {
    std::int64_t window_ns{};
    /// Index of dispersion (variance / mean), median over all intervals; 1 for Poisson.
    double index{};
    double uncertainty{};  ///< standard error of `index` under Poisson arrivals
    double skew{};         ///< skewness of the underlying rate
  };
  /// The index of dispersion per window width, from half a row per window up to a tenth of an
  /// interval.
  std::vector<Dispersion> dispersion_index_by_window_width() const;

  static constexpr std::array<std::int64_t, 11> kWidths{
      100'000,           1'000'000,          10'000'000,           100'000'000,
      1'000'000'000,     10'000'000'000,     60'000'000'000,       600'000'000'000,
      3'600'000'000'000, 86'400'000'000'000, 8'640'000'000'000'000};

 private:
  static constexpr std::size_t kMaxWindows = 150'000;
  std::int64_t window_width_ns() const { return kWidths[width_index_]; }
  void select_histogram_window(std::int64_t window);
  void tally_timestamp_granularity(std::int64_t time_ns, std::uint64_t rows) {
    std::size_t i = 0;
    while (i < kWidths.size() && time_ns % kWidths[i] == 0) ++i;
    divisible_counts_[i] += rows;
  }
  std::int64_t rate_averaging_interval_ns() const;
  std::vector<double> rows_per_interval(std::int64_t length_ns) const;

  std::map<std::int64_t, std::uint64_t> windows_;
  /// Row counts, indexed by how many of the window widths (kWidths) divide the row's timestamp.
  std::array<std::uint64_t, kWidths.size() + 1> divisible_counts_{};
  std::size_t width_index_{};
  std::int64_t last_window_{};   ///< the window of the last row
  std::uint64_t* last_count_{};  ///< row count of last_window_
  std::uint64_t rows_{};
  std::int64_t first_ns_{};
  std::int64_t last_ns_{};
};

/// Parameters of an on/off process that reproduces the burstiness of a file.
struct Bursts {
  Duration on{};       ///< mean burst length
  Duration off{};      ///< mean pause between two bursts
  double off_ratio{};  ///< rate between bursts / rate within bursts
};
/// Fits the `on_off` process with exponential phase lengths to the dispersions. Returns false if
/// the arrivals do not differ significantly from Poisson. `rate` is the file's mean rate.
bool fit_bursts(const std::vector<RateProfile::Dispersion>& dispersions, Rate rate, Bursts& bursts);

/// Reads rate steps from a table with the columns `time` and `rate`. Times are dates, seconds, or
/// durations such as 90min, and count from the first row, which is the start of the run. `path`
/// locates the file; messages call it `name`. Throws UsageError, or RunError if the file can't be
/// read.
std::vector<RateStep> read_rate_steps(const std::string& path, const std::string& name);

}  // namespace shardsim::workloads
