#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/engine/random.h"
#include "sim/scenario/run_observer.h"

namespace shardsim {

/// A request that has ended, and how it ended.
struct EndedRequest {
  Request request{};
  Failure failure{};
  std::uint32_t attempts{};
  LatencyParts parts{};
  Time end{};
  std::string key{};  ///< the name of the requested key, which is only set when the run is over
  Duration took() const { return end - request.intended_start; }
};

/// Picks a few requests of a run: the slowest ones that had an answer, and some drawn at random
/// from all. The random ones are the same for every placement strategy. Requests that began before
/// `from` are never picked.
class NotableRequests final : public RunObserver {
 public:
  struct Count {
    std::size_t slowest{};
    std::size_t drawn{};
  };
  NotableRequests(Count limits, Time from, std::uint64_t seed)
      : limits_(limits), from_(from), random_(seed, Purpose::sampling) {}

  void offered(const Request&) override {}
  void finished(const Attempt& last, const Reply& reply, Time end) override;
  void ended(RunParts run, const std::string& metrics) override;

  /// The slowest requests, the slowest first.
  std::span<const EndedRequest> slowest() const { return slowest_; }
  /// The requests that were drawn at random, in random order. When the run is over, those that are
  /// also among the slowest are removed.
  std::span<const EndedRequest> drawn() const { return drawn_; }

 private:
  Count limits_;
  Time from_;
  RandomStream random_;
  std::vector<EndedRequest> slowest_;
  std::vector<EndedRequest> drawn_;
  /// Each request gets a random number, and those with the smallest are drawn. These are their
  /// numbers.
  std::vector<std::uint64_t> priorities_;
};

}  // namespace shardsim
