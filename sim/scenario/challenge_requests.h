#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/request_log.h"
#include "sim/cluster/workload.h"
#include "sim/metrics/histogram.h"

namespace shardsim {

struct SkippedRequests;

/// Counts a challenge's requests by their start: in the time to adapt, and in equal parts of the
/// window. Passes on to another log all but the requests that start after the window.
class ChallengeRequests final : public RequestLog {
 public:
  struct Count {
    std::uint64_t started{};
    std::uint64_t open{};
    std::uint64_t failed{};
    // Parts of `failed`.
    std::uint64_t throttled{};
    std::uint64_t timeouts{};

    Count& operator+=(const Count& other);
  };
  static constexpr std::size_t kParts = 32;
  /// An operation's requests in the window.
  struct OfOperation {
    bool is_batch{};
    std::array<Count, kParts> parts{};
    Histogram latency{};  ///< of those that have succeeded

    Count in_first(std::size_t part_count) const;
    Count in_window() const { return in_first(kParts); }
  };
  ChallengeRequests(RequestLog& next, std::span<const Operation> operations, Time start,
                    Time window_start, Time window_end);

  void offered(const Request& request) override;
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override;
  /// They must lie in the time to adapt.
  void add(const SkippedRequests& skipped);

  const std::vector<OfOperation>& by_operation() const { return by_operation_; }
  /// The open batch requests: all, and those that started before the middle of the window.
  std::uint64_t open_batches() const { return open_batches_; }
  std::uint64_t open_early_batches() const { return open_early_batches_; }

  // In these counts, a batch request is never open.
  const Count& before_window() const { return before_; }
  Count in_window() const { return sum_of_first(kParts); }
  std::uint64_t started_since_window_start() const { return in_window().started + after_.started; }
  /// The number of the window's first parts whose requests have all ended. Unlike the requests that
  /// have ended so far, these are not biased against timeouts.
  std::size_t settled_parts(Time now) const;
  /// Whether a quarter to half of the window is settled, and has failed ten times as many requests
  /// as the whole window may.
  bool is_hopeless(Time now, double allowed_error_rate) const;

 private:
  std::size_t part_at(Time time) const;
  bool is_in_window(Time time) const { return window_start_ <= time && time < window_end_; }
  bool is_early(Time time) const {
    return time < window_start_ + (window_end_ - window_start_) / 2;
  }
  Count& count_for(Time request_start);
  Count sum_of_first(std::size_t part_count) const;

  RequestLog& next_;
  Time start_;
  Time window_start_;
  Time window_end_;
  Count warmup_;
  Count before_;
  std::array<Count, kParts> parts_{};
  Count after_;
  std::vector<OfOperation> by_operation_;
  std::uint64_t open_batches_{};
  std::uint64_t open_early_batches_{};
};

}  // namespace shardsim
