#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/cluster/types.h"
#include "sim/engine/random.h"
#include "sim/engine/units.h"

namespace shardsim {

/// What a random draw of a job or a message is for. Numbers are fixed, as those of Purpose: results
/// depend on them, so a new kind gets a new number.
enum class DrawFor : std::uint16_t {
  choice = 0,       ///< which node a client or a coordinator asks
  operation = 1,    ///< the work of an operation at a replica, and the messages there and back
  pass_on = 2,      ///< how a write gets to the node to which its key is moving
  scanned_row = 3,  ///< work for a row of a scan
  best_node = 4,    ///< which node a client asks, if it compares what it knows of the nodes
  /// Which replica a coordinator asks, if it compares what it knows of the nodes.
  best_replica = 5,
  coordination = 10,
  call_off = 11,  ///< the message that cancels one of two hedged attempts
  read_repair = 20,
  hint = 21,
  hints_written = 22,
  hints_read = 23,
  exchange = 24,  ///< messages and work when two replicas compare what they hold
  hashed_row = 25,
  forward = 26,  ///< how a request gets from the node that a client asked to the leader
  back = 27,     ///< how the reply gets back from the leader
};

/// A DrawKey's `entity` has the number of an operation above these bits, and a DrawFor in them.
inline constexpr unsigned kDrawForBits = 16;

/// The value of DrawKey::attempt for work that no request asks for. Such work numbers its draws
/// itself.
inline constexpr std::uint16_t kBackgroundDraws = UINT16_MAX;

/// Names one random draw. `draws` stands for all draws that an operation causes at one replica, and
/// `what` says which one of these it is.
constexpr DrawKey draw_for(DrawKey draws, DrawFor what) {
  draws.entity |= static_cast<std::uint32_t>(what);
  return draws;
}

/// Stands for "no node" where a NodeId is expected.
inline constexpr NodeId kNoNode{UINT32_MAX};

/// Classes of work at a node, the least urgent first. Moves of data and repairs are `background`.
enum class Priority : std::uint8_t { background, scan, read, write };
inline constexpr std::size_t kPriorities = 4;

/// What nodes and the network must know of the attempt that a job or a message belongs to. Jobs
/// point to it, so it is kept small.
struct JobContext {
  static constexpr std::uint32_t kNoTie = UINT32_MAX;
  static constexpr std::uint8_t kMaxTraced = 63;

  Time deadline{kNever};  ///< when the client gives up the attempt
  /// Number of the pair of hedged attempts to which the attempt belongs; see Ties.
  std::uint32_t tie{kNoTie};
  std::uint16_t tie_generation{};
  Priority priority{Priority::background};
  bool second : 1 {false};      ///< whether the attempt is the hedge of its pair
  bool claims : 1 {false};      ///< whether the node that starts the job cancels the other attempt
  std::uint8_t traced : 6 {0};  ///< number of the request in the SpanLog; 0: it is not traced

  // Compatibility aliases.
  static constexpr std::uint8_t kMostTraced = kMaxTraced;
};
static_assert(sizeof(JobContext) == 16);

/// Why a request failed.
enum class Failure : std::uint8_t {
  none,
  timeout,      ///< no answer came in time
  rejected,     ///< a full queue refused it
  unavailable,  ///< fewer replicas were believed to be up than its quorum needs
  throttled,    ///< its partition's provisioned capacity was used up
};
inline constexpr std::size_t kFailures = 5;

struct LatencyParts;

/// The answer to a request: a replica gives it to the coordinator, the coordinator to the client.
/// On its way each of them adds what it knows.
struct Reply {
  /// What took the time from the question to its reply; the parts add up to that time exactly.
  struct Parts {
    Duration network{};
    Duration queue{};      ///< time spent waiting at a node: for a server, its disk or its log
    Duration service{};    ///< time on a server
    Duration straggler{};  ///< time from the first answer of several to the one that completed them

    Duration sum() const { return network + queue + service + straggler; }
    // NOLINTNEXTLINE(google-explicit-constructor): earlier programs expect LatencyParts here
    operator LatencyParts() const;
  };

  /// Whether nobody will answer, so that the sender has to time out. Released programs read
  /// `silent` both as a flag and as a function. It overlays `failure`, so a copy keeps its value.
  struct Silent {
    unsigned char failure;
    // NOLINTNEXTLINE(google-explicit-constructor)
    operator bool() const { return failure == static_cast<unsigned char>(Failure::timeout); }
    bool operator()() const { return *this; }
  };

  union {
    Failure failure{Failure::none};
    Silent silent;
  };
  std::uint32_t partitions_touched{1};
  Parts parts{};
  /// Version of the value read or written; 0: as loaded at the start, or unknown.
  std::uint64_t version{};
  std::uint32_t waiting{};  ///< jobs in the queue of the node that replied
  Duration stale{};  ///< how long a newer value than the one read had been acknowledged; 0: fresh

  bool good() const { return failure == Failure::none; }
  /// This reply, with the time of `before` added, for work that needed both, one after the other.
  Reply after(const Reply& before) const {
    Reply both = *this;
    both.parts.network += before.parts.network;
    both.parts.queue += before.parts.queue;
    both.parts.service += before.parts.service;
    both.parts.straggler += before.parts.straggler;
    return both;
  }
};

class NodeViews;
class CircuitBreakers;

/// One sending of a request. A client sends it again, as a retry or as a hedge, where an answer is
/// missing or late.
struct Attempt {
  static constexpr std::uint32_t kMaxParts = 128;

  Request request{};
  /// 0 for the first attempt, then retries; a hedge has the number of the attempt that it doubles.
  std::uint8_t number{};
  std::uint8_t part{};    ///< which part this is, if a mitigation sends an attempt in several parts
  std::uint16_t steps{};  ///< how many table operations the coordinator has begun for this attempt
  std::uint32_t attempts{};  ///< how many attempts the request has had so far, hedges included
  Time first_sent{};         ///< when the request's first attempt was sent
  Time sent{};               ///< when this attempt was sent
  JobContext context{};
  NodeId avoid{kNoNode};     ///< for a hedge: the first attempt's node; for a retry: the hedge's
  NodeId failed{kNoNode};    ///< for a retry: the node to which the attempt before was sent
  const NodeViews* views{};  ///< what clients know of the nodes; null if no setting needs it
  /// The circuit breakers of the clients; null if they have none.
  const CircuitBreakers* breakers{};

  /// Whether some nodes must not be asked, or only if there is no other, although they are up.
  bool has_node_restrictions() const {
    return avoid != kNoNode || failed != kNoNode || breakers != nullptr;
  }

  /// A number that no other attempt of the request has: neither a retry, a hedge nor a part.
  std::uint16_t name() const {
    static_assert(kMaxParts <= 1u << 7);
    return static_cast<std::uint16_t>((context.second ? 1u << 15 : 0u) | (unsigned{part} << 8) |
                                      number);
  }
  /// Numbers the table operations that the coordinator begins for this attempt.
  std::uint16_t next_step() { return steps++; }
  /// Names the random draws of a table operation at a replica; see draw_for(). No two operations
  /// share a draw, and the same operation has the same draws under every placement strategy.
  /// `replica` is the place in the preference order, or the part of a scan.
  DrawKey draws(std::uint16_t step = 0, std::uint16_t replica = 0) const {
    return {.request = request.id.value,
            .entity = std::uint32_t{step} << kDrawForBits,
            .attempt = name(),
            .replica = replica};
  }

  // Compatibility aliases.
  static constexpr std::uint32_t kMostParts = kMaxParts;
  bool picky() const { return has_node_restrictions(); }
};

/// What the latency of a request is made of; the parts add up to it exactly.
struct LatencyParts {
  Duration client_wait{};  ///< from the intended start to the first sending
  Duration network{};
  Duration queue{};
  Duration service{};
  Duration retry{};  ///< from the first sending to the last: failed attempts and backoff
  Duration straggler{};

  /// `last` is the attempt that `reply` answers.
  static LatencyParts of(const Attempt& last, const Reply& reply) {
    LatencyParts all = reply.parts;
    all.client_wait = last.first_sent - last.request.intended_start;
    all.retry = last.sent - last.first_sent;
    return all;
  }
};
inline Reply::Parts::operator LatencyParts() const {
  return {.network = network, .queue = queue, .service = service, .straggler = straggler};
}

// Compatibility aliases.
using Terms = JobContext;

}  // namespace shardsim
