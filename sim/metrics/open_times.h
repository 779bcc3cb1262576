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

/// Counts what has begun and not ended, by the time of its beginning: in up to 2,048 equal spans,
/// whose length doubles as a run goes on. begin() and end() are O(1), take about a nanosecond and
/// allocate nothing. Takes 8 KiB.
class InFlightStarts {
 public:
  InFlightStarts() : counts_(kSpans) {}

  void begin(Time start) { ++count(start); }
  /// `start` is as begin() got it.
  void end(Time start) { --count(start); }
  void merge(const InFlightStarts& other);

  struct Age {
    Duration at_least{};
    std::uint64_t count{};
  };
  /// The ages at `now` of what is open, in ascending order. They are rounded down, by at most a
  /// thousandth of the run. What has begun since then is left out: nothing is known of it yet.
  std::vector<Age> ages(Time now) const;

 private:
  static constexpr std::size_t kSpans = 2048;
  static constexpr int kFirstBits = 16;

  std::uint32_t& count(Time start) {
    const std::uint64_t ns =
        start < kStart ? 0 : static_cast<std::uint64_t>((start - kStart).count());
    while (ns >> span_bits_ >= kSpans) [[unlikely]]
      double_spans();
    return counts_[ns >> span_bits_];
  }
  void double_spans();

  int span_bits_{kFirstBits};  ///< a span is 2^span_bits_ ns long
  std::vector<std::uint32_t> counts_;
};

/// The distribution of times of which some had not ended when the run did. All that is known of
/// these is that they took longer than their age. By the estimator of Kaplan and Meier
/// (Nonparametric estimation from incomplete observations, JASA 1958,
/// https://doi.org/10.1080/01621459.1958.10501452), they count like all that took longer. So the
/// last few that are on their way change nothing. A percentile can't be reached if too many have
/// been open for longer than nearly all others took.
class KaplanMeier {
 public:
  KaplanMeier() = default;  ///< without any times
  /// `failed` further times are infinite. `ended` must outlive this.
  KaplanMeier(const Histogram& ended, const std::vector<InFlightStarts::Age>& open,
              std::uint64_t failed = 0);

  /// As Histogram::percentile(); kForever if it can't be reached.
  std::optional<Duration> percentile(double q) const;
  /// kForever if something has been open for longer than all others took.
  std::optional<Duration> longest() const { return percentile(1); }
  /// The part of all times that no percentile covers: those that failed, and an estimate of how
  /// many of the open ones will never end. Not a number if there are no times.
  double never_fraction() const;
  /// Has a meaning only if longest() is finite.
  double mean_ns() const;

  // Compatibility aliases.
  double never() const { return never_fraction(); }

 private:
  struct Step {
    std::size_t bucket{};   ///< of latency_buckets
    std::uint64_t ended{};  ///< times in it
    std::uint64_t open{};   ///< ages in it
  };

  const Histogram* ended_{};
  std::vector<Step> steps_;
  std::uint64_t open_{};
  std::uint64_t all_{};
};

/// How long something takes that others wait for, such as the entry of an index: a histogram of the
/// times that ended, and the beginnings of those that have not.
class Lag {
 public:
  void begin(Time start) { open_.begin(start); }
  /// Returns how long it took. `start` is as begin() got it.
  Duration end(Time start, Time now) {
    open_.end(start);
    ended_.add(now - start);
    return now - start;
  }
  /// Forgets all that has ended.
  void begin_measurement() { ended_ = {}; }

  const Histogram& ended() const { return ended_; }
  /// What is known of all of them at `now`.
  KaplanMeier at(Time now) const { return {ended_, open_.ages(now)}; }

 private:
  Histogram ended_;
  InFlightStarts open_;
};

/// Describes how long some background work took: an object with p50, p99 and max, whose name ends
/// in "_us". The three are unknown if there was no such work. They are infinite if so much had not
/// ended when the run did that they can't be reached. `until` says in a sentence when the work is
/// done: "all indexes have a change".
void describe_lag(std::string_view name, const KaplanMeier& lag, std::string_view meaning,
                  MetricSink& sink, std::string_view until = {});
/// The same of work that has all ended.
void describe_lag(std::string_view name, const Histogram& lag, std::string_view meaning,
                  MetricSink& sink, std::string_view until = {});

// Compatibility aliases.
using OpenTimes = InFlightStarts;

}  // namespace shardsim
