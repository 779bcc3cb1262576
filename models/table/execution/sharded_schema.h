#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <vector>

#include "models/store/service.h"
#include "models/table/execution/schema_workload.h"
#include "models/table/execution/table_metrics.h"
#include "sim/cluster/row_locks.h"

namespace shardsim {

/// The table system with several tables. CallExpansion decides which records a call reads and
/// writes; this class executes it: it locks the updated rows, runs the reads in turn, and commits
/// the writes, in one phase on one shard and in two phases on several.
class ShardedSchema final : public Service {
 public:
  ShardedSchema(const StoreConfig& store, std::span<const Operation> operations,
                const SystemInput& input);

  void report(SystemReport& report) const override;
  void describe_metrics(MetricSink& sink) const override;

 protected:
  Route home(const Request& request) override { return {tables_[0], request.key}; }
  Task<Reply> perform(CoordinatedRequest coordinated) override;

 private:
  struct CallState {
    ExpandedCall call{};
    std::deque<RowLock> locks{};
    std::size_t primary_writes{};  ///< the first of `call.writes`, which go to the primary shard
  };
  using CallStatePool = std::vector<std::unique_ptr<CallState>>;
  class CallStateLease;
  struct Commit;

  /// Depends on the position alone, also while a migration moves its records one by one.
  std::uint32_t shard_of(const Key& key) const {
    return tables_[0]->shards().route(SchemaRows::record_key(0, key.position)).replicas[0].value;
  }
  /// One position on each shard.
  const std::vector<std::uint64_t>& positions_on_all_shards();
  /// Copies the writes of reference tables to every shard, merges the writes to one partition key,
  /// and puts those of the first write's shard in front.
  void arrange_writes(CallState& state);
  std::uint32_t count_shards_reached(const ExpandedCall& call);
  void count_call(const Request& request, const CallState& state, std::uint32_t shards);

  /// Whether a call has succeeded so far, and its coordinator is still in this incarnation.
  bool may_continue(const Reply& so_far, const CoordinatedRequest& coordinated,
                    std::uint32_t incarnation) const {
    return so_far.is_success() && cluster_[coordinated.coordinator].incarnation() == incarnation;
  }
  Task<Reply> read_from_shards(const CoordinatedRequest& coordinated, const ExpandedCall& call,
                               const ShardRead& read);
  Task<Reply> write_to_shards(const CoordinatedRequest& coordinated, std::span<const Write> writes);
  Task<Reply> commit(const CoordinatedRequest& coordinated, const CallState& state);
  Task<Reply> commit_in_two_phases(CoordinatedRequest coordinated, const CallState* state);

  const SchemaWorkload& workload_;
  /// One store table has the rows of all tables; see SchemaRows.
  std::array<Table*, 1> tables_;
  /// States that no call uses. Calls share its ownership, since their frames may outlive the
  /// system.
  std::shared_ptr<CallStatePool> idle_states_ = std::make_shared<CallStatePool>();
  std::vector<std::uint64_t> shard_positions_;
  std::uint32_t shard_positions_epoch_{UINT32_MAX};
  CallCounts counts_;
  // Scratch buffers, reused so that requests do not allocate. A task reads them before it suspends.
  std::vector<Write> batch_;
  std::vector<Key> seek_keys_;
  std::vector<std::uint32_t> shard_ids_;
};

}  // namespace shardsim
