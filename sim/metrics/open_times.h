#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/engine/units.h"
#include "sim/metrics/histogram.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

/// Counts in-flight (started but unfinished) work by start time, in 2,048 equal time bins whose
/// width doubles as the run grows. begin() and end() are O(1), take about 1 ns and allocate
/// nothing. Takes 8 KiB.
class InFlightStarts {
 public:
  InFlightStarts() : counts_(kSpans) {}

  void begin(Time work_start_time) { ++count_in_start_time_bin(work_start_time); }
  /// Marks one unit of work as finished. `work_start_time` must be the value passed to begin().
  void end(Time work_start_time) { --count_in_start_time_bin(work_start_time); }
  void merge(const InFlightStarts& other);

  struct Age {
    Duration at_least{};
    std::uint64_t count{};
  };
  /// The ages of the in-flight work at `now`, ascending. Ages are rounded down by at most a
  /// thousandth of the run length; work whose age rounds to zero is omitted.
  std::vector<Age> in_flight_ages(Time now) const;

 private:
  static constexpr std::size_t kSpans = 2048;
  static constexpr int kFirstBits = 16;

  std::uint32_t& count_in_start_time_bin(Time start) {
    const std::uint64_t ns =
        start < kStart ? 0 : static_cast<std::uint64_t>((start - kStart).count());
    while (ns >> span_bits_ >= kSpans) [[unlikely]]
      double_bin_width();
    return counts_[ns >> span_bits_];
  }
  void double_bin_width();

  int span_bits_{kFirstBits};  ///< a bin is 2^span_bits_ ns wide
  std::vector<std::uint32_t> counts_;
};

/// A distribution of durations with right censoring: for work still in flight ("open") when the run
/// ends, only a lower bound, its age, is known. Uses the Kaplan-Meier estimator (Nonparametric
/// estimation from incomplete observations, JASA 1958,
/// https://doi.org/10.1080/01621459.1958.10501452), which redistributes each censored observation
/// over the longer ones. A few recently started requests therefore do not bias the result. A
/// percentile is infinite if too many in-flight requests are older than nearly all completed
/// latencies.
class KaplanMeier {
 public:
  KaplanMeier() = default;  ///< an empty distribution
  /// Builds the distribution from completed durations and in-flight ages. `failed` additional
  /// durations count as infinite. `ended` must outlive this object.
  KaplanMeier(const Histogram& ended, const std::vector<InFlightStarts::Age>& open,
              std::uint64_t failed = 0);

  /// The `quantile` quantile of the durations, as in Histogram::percentile(); kForever if the
  /// estimated CDF never reaches `quantile`.
  std::optional<Duration> percentile(double quantile) const;
  /// The maximum duration; kForever if some in-flight work is older than every completed duration.
  std::optional<Duration> max_duration() const { return percentile(1); }
  /// The fraction with infinite duration: failures plus the estimated fraction of in-flight work
  /// that never completes. NaN if the distribution is empty.
  double never_completed_fraction() const;
  /// The mean duration in nanoseconds; valid only if max_duration() is finite.
  double mean_ns() const;

 private:
  struct Step {
    std::size_t bucket{};   ///< index in latency_buckets
    std::uint64_t ended{};  ///< completed durations in the bucket
    std::uint64_t open{};   ///< censored durations in the bucket
  };

  const Histogram* ended_{};
  std::vector<Step> steps_;
  std::uint64_t open_{};
  std::uint64_t all_{};
};

/// The lag of asynchronous work, such as an index update: a histogram of completed durations plus
/// the start times of in-flight work.
class Lag {
 public:
  void begin(Time work_start_time) { open_.begin(work_start_time); }
  /// Records that the work completed at `now`, and returns its duration. `work_start_time` must be
  /// the value passed to begin().
  Duration end(Time work_start_time, Time now) {
    open_.end(work_start_time);
    ended_.add(now - work_start_time);
    return now - work_start_time;
  }
  /// Discards the completed durations at the end of the warm-up.
  void begin_measurement() { ended_ = {}; }

  const Histogram& completed_lag_histogram() const { return ended_; }
  /// The lag distribution at `now`, with in-flight work censored.
  KaplanMeier distribution_at(Time now) const { return {ended_, open_.in_flight_ages(now)}; }

 private:
  Histogram ended_;
  InFlightStarts open_;
};

/// Emits the lag of background work as an object with p50, p99, max and never_fraction;
/// `metric_name` must end in "_us". The values are unknown if there was no such work. A percentile
/// is infinite if too much work was unfinished at the end of the run. `completion_label` completes
/// the label "the p99 time until …", e.g. "all indexes have a change". With a `background_label`
/// label, summaries show the p99; see MetricSink::mark_as_background_work().
void describe_lag(std::string_view metric_name, const KaplanMeier& lag,
                  std::string_view description, MetricSink& sink,
                  std::string_view completion_label = {}, std::string_view background_label = {});
/// Emits the lag metrics of background work that has all completed, so that nothing is censored.
void describe_lag(std::string_view metric_name, const Histogram& lag, std::string_view description,
                  MetricSink& sink, std::string_view completion_label = {},
                  std::string_view background_label = {});

}  // namespace shardsim
