#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/wait.h"
#include "sim/engine/random.h"
#include "sim/scenario/run_observer.h"

namespace shardsim {

class WaitLog;

/// A finished request with its outcome and latency breakdown.
struct EndedRequest {
  Request request{};
  Failure failure{};
  std::uint32_t attempts{};
  LatencyParts parts{};
  Time end{};
  std::string key{};  ///< name of the requested key; set only at the end of the run
  Wait longest_wait{};
  Duration latency() const { return end - request.intended_start; }
};

/// Selects the requests of a run that are worth tracing: the slowest successful ones and a uniform
/// random sample of all. The random sample is the same for every placement strategy. Requests that
/// started before `from` are never selected.
class NotableRequests final : public RunObserver {
 public:
  struct Count {
    std::size_t slowest{};
    std::size_t drawn{};
  };
  NotableRequests(Count limits, Time from, std::uint64_t seed)
      : limits_(limits), from_(from), random_(seed, Purpose::sampling) {}

  void begun(RunParts run) override;
  void offered(const Request& /*request*/) override {}
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override;
  void ended(RunParts run, const std::string& metrics) override;

  /// The slowest requests, the slowest first.
  std::span<const EndedRequest> slowest_requests() const { return slowest_; }
  /// The requests that were drawn at random, in random order. When the run is over, those that are
  /// also among the slowest are removed.
  std::span<const EndedRequest> random_sample() const { return drawn_; }

 private:
  const WaitLog* waits_{};
  Count limits_;
  Time from_;
  RandomStream random_;
  std::vector<EndedRequest> slowest_;
  std::vector<EndedRequest> drawn_;
  /// Bottom-k sampling: each request gets a random priority, and the smallest priorities are kept.
  /// Parallel to drawn_, in ascending order.
  std::vector<std::uint64_t> priorities_;
};

}  // namespace shardsim
