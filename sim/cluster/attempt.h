#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/cluster/types.h"
#include "sim/cluster/work_counters.h"
#include "sim/engine/random.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Distinguishes the random draws of a request's jobs and messages. As with Purpose, results depend
/// on the numeric values, so a new kind gets a new value.
enum class DrawFor : std::uint16_t {
  choice = 0,       ///< a client's or coordinator's choice of node
  operation = 1,    ///< an operation's service time at a replica, and its messages
  pass_on = 2,      ///< forwarding a write to the new owner of a migrating key
  scanned_row = 3,  ///< service time of a scanned row
  best_node = 4,    ///< a client's load-aware choice of node
  /// A coordinator's load-aware choice of replica.
  best_replica = 5,
  coordination = 10,
  call_off = 11,  ///< the message that cancels one of two hedged attempts
  read_repair = 20,
  hint = 21,
  hints_written = 22,
  hints_read = 23,
  exchange = 24,  ///< messages and work of an anti-entropy exchange
  hashed_row = 25,
  forward = 26,    ///< forwarding a request from the contacted node to the leader
  back = 27,       ///< the leader's reply to a forwarded request
  lock_hold = 28,  ///< the additional time for which a write holds its row lock
  router = 29,     ///< a client's choice of router, and a router's read at a follower
};

/// DrawKey::entity holds a DrawFor in this many low bits and the operation's step number above.
inline constexpr unsigned kDrawForBits = 16;

/// DrawKey::attempt for background work, which belongs to no request and numbers its own draws.
inline constexpr std::uint16_t kBackgroundDraws = UINT16_MAX;

/// The key of one random draw: `operation_draw_key` identifies an operation at one replica, and
/// `purpose` selects one of its draws.
constexpr DrawKey random_draw_key_for(DrawKey operation_draw_key, DrawFor purpose) {
  operation_draw_key.entity |= static_cast<std::uint32_t>(purpose);
  return operation_draw_key;
}

/// Stands for "no node" where a NodeId is expected.
inline constexpr NodeId kNoNode{UINT32_MAX};

/// Priority classes of jobs, lowest first. Data migration and repair are `background`.
enum class Priority : std::uint8_t { background, scan, read, write };
inline constexpr std::size_t kPriorities = 4;

/// Identifies a request in flight to the WaitLog. The default identifies none.
struct WaitTicket {
  std::uint32_t slot{};
  std::uint32_t generation{};
};

/// The attempt's deadline, priority and tracing state, as nodes and the network need them. Jobs
/// point to it, so it is kept small.
struct JobContext {
  static constexpr unsigned kTieBits = 31 - kWorkOriginBits;
  static constexpr std::uint32_t kNoTie = (1u << kTieBits) - 1;
  static constexpr std::uint8_t kMaxTraced = 63;

  Time deadline{kNever};  ///< when the client times out the attempt
  /// Slot of the attempt's pair of tied requests; see TiedRequests.
  std::uint32_t tie : kTieBits{kNoTie};
  WorkOrigin origin : kWorkOriginBits{kBackgroundWork};
  /// Whether it reads records that were written recently; see Service::set_recent_data().
  std::uint32_t reads_recent_data : 1 {0};
  std::uint16_t tie_generation{};
  Priority priority{Priority::background};
  bool second : 1 {false};      ///< whether the attempt is the hedge of its pair
  bool claims : 1 {false};      ///< whether starting this job cancels the tied attempt
  std::uint8_t traced : 6 {0};  ///< the request's trace number in the SpanLog; 0 if untraced
  WaitTicket waits{};

  void set_operation(OperationId operation) {
    origin = work_origin_of(operation) & ((1u << kWorkOriginBits) - 1);
  }
};
static_assert(sizeof(JobContext) == 24);

/// `context` is null for background work.
inline WaitTicket wait_ticket_of(const JobContext* context) {
  return context == nullptr ? WaitTicket{} : context->waits;
}

/// Why a request failed.
enum class Failure : std::uint8_t {
  none,
  timeout,      ///< no answer came in time
  rejected,     ///< a node's queue rejected the request
  unavailable,  ///< too few replicas were believed up for a quorum
  throttled,    ///< the partition's provisioned capacity was exhausted
};
inline constexpr std::size_t kFailures = 5;

/// The reply to a request, passed from replica to coordinator to client. Each hop adds its latency
/// and other information.
struct Reply {
  /// Latency breakdown from sending to reply; the parts sum to that time exactly.
  struct Parts {
    Duration network{};
    Duration queue{};      ///< time queued at a node for a core, the disk or the log
    Duration service{};    ///< service time on a core
    Duration straggler{};  ///< wait from the first replica's reply to the last needed
    Duration lock{};       ///< wait for row locks, plus their additional hold time

    Duration sum() const { return network + queue + service + straggler + lock; }
  };

  Failure failure{Failure::none};
  std::uint32_t partitions_touched{1};
  Parts parts{};
  /// Version of the value read or written; 0: as loaded at the start, or unknown.
  std::uint64_t version{};
  std::uint32_t waiting{};  ///< jobs in the queue of the node that replied
  Duration stale{};         ///< staleness: time since a newer value was acknowledged; 0 if fresh

  bool is_success() const { return failure == Failure::none; }
  /// Whether the sender will hear nothing and must time out.
  bool sends_no_reply() const { return failure == Failure::timeout; }
  /// This reply with the latency of `earlier_reply` added, for two operations that ran in sequence.
  Reply plus_latency_of(const Reply& earlier_reply) const {
    Reply both = *this;
    both.parts.network += earlier_reply.parts.network;
    both.parts.queue += earlier_reply.parts.queue;
    both.parts.service += earlier_reply.parts.service;
    both.parts.straggler += earlier_reply.parts.straggler;
    both.parts.lock += earlier_reply.parts.lock;
    return both;
  }
};

class NodeViews;
class CircuitBreakers;

/// One transmission of a request: the first try, a retry after a failure, or a hedge for a late
/// reply.
struct Attempt {
  static constexpr std::uint32_t kMaxParts = 128;

  Request request{};
  /// Retry number, 0 for the first try. A hedge has the number of the attempt that it duplicates.
  std::uint8_t number{};
  std::uint8_t part{};    ///< sub-request index, if a system splits the attempt
  std::uint16_t steps{};  ///< how many table operations the coordinator has begun for this attempt
  std::uint32_t attempts{};  ///< how many attempts the request has had so far, hedges included
  Time first_sent{};         ///< when the request's first attempt was sent
  Time sent{};               ///< when this attempt was sent
  JobContext context{};
  NodeId avoid{kNoNode};   ///< node to skip: a hedge skips the first attempt's, a retry the hedge's
  NodeId failed{kNoNode};  ///< for a retry: the target node of the failed previous attempt
  const NodeViews* views{};  ///< the clients' per-node load statistics; null if unused
  /// The circuit breakers of the clients; null if they have none.
  const CircuitBreakers* breakers{};
  std::uint32_t client{};  ///< the sending client, as an observer of `views`
  /// Whether the attempt holds a row lock for a whole transaction; its writes then take no locks.
  bool holds_transaction_lock{};
  /// One bit per table, modulo 16, whose capacity has admitted the attempt's writes in advance.
  std::uint16_t admitted_tables{};
  /// The requests that the coordinator has sent to shards, and the rows that scans have returned to
  /// it. A router pays CPU time for each.
  std::uint32_t subrequests{};
  std::uint64_t rows_received{};

  /// Whether node selection must skip or deprioritize some nodes that are up.
  bool has_node_restrictions() const {
    return avoid != kNoNode || failed != kNoNode || breakers != nullptr;
  }

  /// An id that is unique among the request's retries, hedges and parts.
  std::uint16_t attempt_id_within_request() const {
    static_assert(kMaxParts <= 1u << 7);
    return static_cast<std::uint16_t>((context.second ? 1u << 15 : 0u) | (unsigned{part} << 8) |
                                      number);
  }
  /// Returns the next sequence number for a table operation that this attempt's coordinator begins.
  std::uint16_t next_table_operation_number() { return steps++; }
  /// The key for the random draws of a table operation at a replica; see random_draw_key_for(). No
  /// two operations share a draw, and an operation has the same draws under every placement
  /// strategy. `replica_index` is the index in the preference list, or the part of a scan.
  DrawKey random_draw_key(std::uint16_t operation_number = 0,
                          std::uint16_t replica_index = 0) const {
    return {.request = request.id.value,
            .entity = std::uint32_t{operation_number} << kDrawForBits,
            .attempt = attempt_id_within_request(),
            .replica = replica_index};
  }
};

/// Breakdown of a request's latency; the parts sum to it exactly.
struct LatencyParts {
  Duration client_wait{};  ///< time from the intended start to the first attempt
  Duration network{};
  Duration queue{};
  Duration service{};
  Duration retry{};  ///< time spent on failed attempts and retry backoff
  Duration straggler{};
  Duration lock{};

  /// The latency breakdown of a finished request. `last_attempt` is the attempt that `reply`
  /// answers.
  static LatencyParts from_attempt(const Attempt& last_attempt, const Reply& reply) {
    return {.client_wait = last_attempt.first_sent - last_attempt.request.intended_start,
            .network = reply.parts.network,
            .queue = reply.parts.queue,
            .service = reply.parts.service,
            .retry = last_attempt.sent - last_attempt.first_sent,
            .straggler = reply.parts.straggler,
            .lock = reply.parts.lock};
  }
};

}  // namespace shardsim
