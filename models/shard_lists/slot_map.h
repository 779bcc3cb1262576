#pragma once

#include <string>
#include <vector>

#include "sim/cluster/types.h"

namespace shardsim {

/// The masters of an existing Redis or Valkey cluster, and their hash slots.
struct SlotMap {
  std::vector<std::string> masters{};  ///< names, by NodeId; masters without slots come last
  std::vector<NodeId> owners{};        ///< the master of each slot
  std::string summary{};               ///< how the file was read, for display
};

/// Reads the output of CLUSTER NODES or CLUSTER SHARDS. Throws like read_shard_list(), and
/// UsageError unless the list gives each slot exactly one master.
SlotMap read_slot_map(const std::string& path, const std::string& display_name);

}  // namespace shardsim
