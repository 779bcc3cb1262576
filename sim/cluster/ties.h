#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sim/cluster/attempt.h"
#include "sim/cluster/network.h"
#include "sim/engine/process.h"

namespace shardsim {

/// Tied requests (Dean and Barroso, The Tail at Scale, CACM 2013): a client sends two attempts of a
/// request to two nodes that know of each other. The node that starts first sends the other a
/// cancellation. If both start before that message arrives, both do the work. A canceled job is
/// dropped at dequeue, at no cost.
///
/// A tie ends when both attempts have been answered or have timed out. Jobs still queued then are
/// dropped too. Does not allocate in steady state.
class TiedRequests {
 public:
  TiedRequests(Simulation& simulation, Network& network, std::uint64_t seed)
      : simulation_(simulation), network_(network), random_(seed, Purpose::network) {
    ties_.reserve(kInitialCapacity);
  }
  TiedRequests(const TiedRequests&) = delete;
  TiedRequests& operator=(const TiedRequests&) = delete;
  Simulation& simulation() { return simulation_; }

  /// Creates a pair of tied attempts and stores its handle in the first attempt's context.
  void create_tied_attempt_pair(std::uint64_t request, std::uint16_t attempt, JobContext& context);
  /// Records that an attempt was sent to `node`, or to none (kNoNode). record_attempt_end() must
  /// follow for each attempt.
  void record_attempt_sent(const JobContext& context, NodeId node);
  /// Records that the client no longer waits for this attempt.
  void record_attempt_end(const JobContext& context);
  /// Records that `node` starts to work on an attempt.
  void record_service_start(const JobContext& context, NodeId node);
  bool is_canceled(const JobContext& context) const {
    const Tie& t = ties_[context.tie];
    return t.generation != context.tie_generation ||
           t.sides[index_in_tied_pair(context)].called_off;
  }
  /// How many attempts were canceled before their work began.
  std::uint64_t canceled_attempts() const { return cancelled_; }

 private:
  static constexpr std::size_t kInitialCapacity = 1024;  // initial capacity of ties_
  struct Side {
    NodeId node{};
    bool sent{};
    bool begun{};
    bool called_off{};
  };
  struct Tie {
    std::uint64_t request{};
    std::uint16_t attempt{};
    std::uint16_t generation{};
    std::uint32_t open{};  ///< how many of the two attempts were sent and have not ended
    std::array<Side, 2> sides{};
  };
  static std::size_t index_in_tied_pair(const JobContext& context) {
    return context.second ? 1 : 0;
  }
  Process send_cancellation(JobContext context, NodeId from, NodeId to);

  Simulation& simulation_;
  Network& network_;
  RandomStream random_;
  std::vector<Tie> ties_;
  std::vector<std::uint32_t> free_;
  std::uint64_t cancelled_{};
};

}  // namespace shardsim
