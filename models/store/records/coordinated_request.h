#pragma once

#include <cstdint>

#include "sim/cluster/attempt.h"
#include "sim/cluster/types.h"

namespace shardsim {

class Table;

/// A record's key and its current replicas. The client resolves the route, and the coordinator
/// refreshes it, since the placement may have changed meanwhile.
struct Route {
  /// Creates an unresolved route; its replica set is empty until refresh_replicas().
  Route(Table* of, const Key& record) : table(of), key(record) {}

  /// Resolves the record's current replicas. A no-op while the last result is still valid.
  void refresh_replicas();
  /// Resolves the record's current replicas unconditionally.
  void resolve_replicas();
  bool is_for_record(const Table& other, const Key& record) const {
    return table == &other && key == record;
  }

  Table* table;
  Key key;
  std::uint32_t epoch{UINT32_MAX};  ///< placement epoch of the last refresh_replicas()
  PartitionId partition{};
  ReplicaSet replicas{};  ///< nodes that hold the record now, in preference order
};

/// A request at its coordinator, the node to which the client sent it. A system executes the
/// request as table operations, each with its own copy of this struct. The copy is valid while its
/// owner awaits the operation.
struct CoordinatedRequest {
  Attempt* attempt{};
  const Route* route{};  ///< route of the key by which the client chose the coordinator
  NodeId coordinator{};
  std::uint16_t step{};  ///< index of this table operation within the request
  /// How many records the operation reads or writes, all of one partition.
  std::uint16_t records{1};

  const Request& request() const { return attempt->request; }
  const JobContext& context() const { return attempt->context; }
  /// The key for this operation's random draws at a replica; see Attempt::random_draw_key().
  DrawKey random_draw_key(std::uint16_t replica = 0) const {
    return attempt->random_draw_key(step, replica);
  }
  /// Begins the next table operation of the request.
  CoordinatedRequest for_next_table_operation(std::uint16_t step_record_count = 1) const {
    CoordinatedRequest next = *this;
    next.step = attempt->next_table_operation_number();
    next.records = step_record_count;
    return next;
  }
};

/// A write of one record, or of several records in one partition; see Table::put().
struct Write {
  Table* table{};
  Key key{};
  Bytes size{};  ///< size of all records together
  std::uint16_t records{1};
};

/// Derives an attempt for background work from `attempt`: no deadline, circuit breakers or nodes to
/// avoid.
inline Attempt background_attempt_of(Attempt attempt) {
  attempt.context = {.origin = attempt.context.origin, .traced = attempt.context.traced};
  attempt.avoid = kNoNode;
  attempt.failed = kNoNode;
  attempt.breakers = nullptr;
  attempt.holds_transaction_lock = false;
  return attempt;
}

}  // namespace shardsim
