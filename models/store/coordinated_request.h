#pragma once

#include <cstdint>

#include "sim/cluster/attempt.h"
#include "sim/cluster/types.h"

namespace shardsim {

class Table;

/// A record of a table, and the nodes that have it. The client of a request looks them up, and the
/// coordinator does so again, since they may have changed meanwhile.
struct Route {
  /// No node is known before look_up().
  Route(Table* of, const Key& record) : table(of), key(record) {}

  /// Finds the nodes that have the record now. It costs nothing while the last result is still
  /// valid.
  void look_up();
  bool leads_to(const Table& other, const Key& record) const {
    return table == &other && key == record;
  }

  Table* table;
  Key key;
  std::uint32_t epoch{UINT32_MAX};  ///< epoch in which the nodes were looked up
  PartitionId partition{};
  ReplicaSet replicas{};  ///< in preference order; while the record moves, the nodes that hold it
};

/// A request at its coordinator, which is the node that its client has sent it to. A system
/// performs the request by operations on tables, and each operation has its own copy of this
/// struct. The copy is valid as long as its owner awaits the operation.
struct CoordinatedRequest {
  Attempt* attempt{};
  const Route* route{};  ///< leads to the record that decided which node the client asked
  union {
    NodeId coordinator{};
    NodeId at;  ///< the earlier name
  };
  std::uint16_t
      step{};  ///< number of table operations that the coordinator had begun before this one
  /// How many records the operation reads or writes, all of one partition.
  std::uint16_t records{1};

  const Request& request() const { return attempt->request; }
  const JobContext& context() const { return attempt->context; }
  /// Names the random draws of the operation at a replica; see Attempt::draws().
  DrawKey draws(std::uint16_t replica = 0) const { return attempt->draws(step, replica); }
  /// Begins the next table operation of the request.
  CoordinatedRequest next_step(std::uint16_t records_of_it = 1) const {
    CoordinatedRequest next = *this;
    next.step = attempt->next_step();
    next.records = records_of_it;
    return next;
  }
};

/// A write to a table: of a record, or of several records of one partition; see Table::put().
struct Write {
  Table* table{};
  Key key{};
  Bytes size{};  ///< size of all records together
  std::uint16_t records{1};
};

// Compatibility aliases.
using Home = Route;
using Call = CoordinatedRequest;
using Outcome = Reply;

}  // namespace shardsim
