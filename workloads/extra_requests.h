#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/workload.h"
#include "sim/engine/random.h"

namespace shardsim::workloads {

/// An entry of `extra`: requests on top of the rate and the mix.
struct ExtraConfig {
  std::string operation{};
  std::optional<double> share{};
  Rate rate{0};
  std::optional<std::uint32_t> keys{};
  std::optional<Duration> at{};
  std::optional<Duration> lasting{};
  Duration from{};  ///< no setting: `at`, or else the start of the challenge
  void describe(Fields& settings, std::span<const Operation> operations);
};

/// The arrivals of all entries of `extra`, in order of time. An entry of batch work always has a
/// request in the challenge's window, however rare it is.
class ExtraRequests {
 public:
  /// The first hot keys are the `large_key_count` keys from 0 on, and the others are random.
  ExtraRequests(std::span<const ExtraConfig> entries, Rate base_rate, std::uint64_t key_count,
                std::uint64_t large_key_count, const WorkloadInput& input);

  struct Arrival {
    OperationId operation{};
    std::optional<std::uint64_t> hot_key{};  ///< its index; empty for a key drawn as usual
  };
  /// kNever without entries.
  Time next_time() const { return next_time_; }
  Arrival take_next();
  /// See Workload::skip_to().
  void skip_to(Time time);
  bool has_batch_work() const { return std::ranges::any_of(sources_, &Source::is_batch); }
  /// The expected number of requests before `end_time`: of one operation, or of all.
  double expected_until(Time end_time, std::optional<OperationId> operation = {}) const;

 private:
  struct Source {
    OperationId operation{};
    double per_s{};
    bool is_poisson{};
    std::uint32_t hot_keys{};
    bool is_batch{};
    Time from{};
    Time until{kNever};
    double next_ns{};  ///< since `from`
    std::uint64_t sent{};
    Time next() const;
  };
  void find_next_time();

  std::vector<Source> sources_;
  std::uint64_t key_count_;
  std::uint64_t large_key_count_;
  RandomStream stream_;
  Time window_start_;
  Time window_end_;
  Time next_time_{kNever};
};

}  // namespace shardsim::workloads
