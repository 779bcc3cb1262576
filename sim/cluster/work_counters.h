#pragma once
// What the nodes' CPU time is spent on, and for whom.

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "sim/cluster/types.h"

namespace shardsim {

/// The settings of /cluster/node/service, and the CPU time that has no such setting.
enum class ServiceCost : std::uint8_t {
  coordinate,
  get,
  multi_get,
  put,
  multi_put,
  append,
  scan,
  multi_scan,
  scan_row,
  read_kib,
  write_kib,
  stream,
  statements,  ///< SQL statements with a price of their own
  maintenance  ///< compaction, snapshots, roll-ups and retention
};

/// In the order of ServiceCost.
inline constexpr auto kServiceCostNames = std::to_array<std::string_view>(
    {"coordinate", "get", "multi_get", "put", "multi_put", "append", "scan", "multi_scan",
     "scan_row", "read_kib", "write_kib", "stream", "statements", "maintenance"});

/// Who causes work: background maintenance, the streaming of a move, or an operation.
using WorkOrigin = std::uint32_t;
inline constexpr WorkOrigin kBackgroundWork = 0;
inline constexpr WorkOrigin kStreamingWork = 1;
inline constexpr unsigned kWorkOriginBits = 9;
constexpr WorkOrigin work_origin_of(OperationId operation) { return operation.value + 2u; }

/// The work that one origin has asked of all nodes. Times are those on a core of speed 1.
struct OfferedWork {
  std::array<Duration, kServiceCostNames.size()> cpu_time{};
  std::uint64_t replica_reads{};   ///< records and seeks
  std::uint64_t replica_writes{};  ///< records

  Duration total_cpu_time() const {
    Duration sum{};
    for (const Duration time : cpu_time) sum += time;
    return sum;
  }
};

class WorkCounters {
 public:
  OfferedWork& operator[](WorkOrigin origin) { return by_origin_[origin]; }
  const OfferedWork& operator[](WorkOrigin origin) const { return by_origin_[origin]; }
  std::span<OfferedWork> all() { return by_origin_; }

  /// Counts the CPU time of a job that is about to be submitted, and returns it.
  Duration charge(WorkOrigin origin, ServiceCost cost, Duration time) {
    by_origin_[origin].cpu_time[static_cast<std::size_t>(cost)] += time;
    return time;
  }

 private:
  std::vector<OfferedWork> by_origin_ =
      std::vector<OfferedWork>(work_origin_of(OperationId{UINT8_MAX}) + 1);
};

/// The replica requests that each operation has sent to each node.
class RequestsByOperation {
 public:
  /// Nothing is counted before this call.
  void start(std::size_t operations, std::size_t nodes) {
    origins_ = work_origin_of(OperationId{0}) + operations;
    counts_.assign(origins_ * nodes, 0);
  }
  void add_node() { counts_.resize(counts_.size() + origins_); }
  void count(WorkOrigin origin, NodeId node) {
    if (origin < origins_) ++counts_[node.index() * origins_ + origin];
  }
  std::uint64_t of(OperationId operation, NodeId node) const {
    return counts_[node.index() * origins_ + work_origin_of(operation)];
  }
  std::span<std::uint64_t> all() { return counts_; }

 private:
  std::size_t origins_{};
  std::vector<std::uint64_t> counts_;  ///< by node, then by origin
};

/// The part of a node's work since the start of the run that has streamed the chunks of a move.
struct StreamingWork {
  Duration cpu{};                 ///< counts from the start of each job
  std::vector<Duration> cores{};  ///< the same by core, with shard per core
  Duration disk{};
  Bytes sent{};
  Bytes received{};
};

}  // namespace shardsim
