#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "models/store/outbox.h"
#include "models/store/service.h"
#include "models/table/execution/call_pricing.h"
#include "models/table/execution/table_metrics.h"
#include "models/table/execution/table_workload.h"
#include "sim/cluster/row_locks.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

/// The table system. CallExpansion decides which records a call reads and writes; this class
/// executes it: it locks the updated rows, runs the reads in turn, commits the writes, and then
/// writes the global indexes. With CallPrices, the statements take their own CPU time, each read
/// goes to one replica, and a write to the store is only a commit.
class CallExecutor final : public Service {
 public:
  CallExecutor(const StoreConfig& store, std::span<const Operation> operations,
               const SystemInput& input);

  void report(SystemReport& report) const override {
    Service::report(report);
    report.diverted = true;  // requests are placed by their partition key, not by their row
  }
  void describe_metrics(MetricSink& sink) const override;

 protected:
  Route home(const Request& request) override;
  Task<Reply> perform(CoordinatedRequest coordinated) override;
  void written_by(const Request& request, std::vector<Write>& writes) const override;

 private:
  struct CallState {
    CallState();
    CallState(const CallState&) = delete;
    CallState& operator=(const CallState&) = delete;
    ~CallState();

    ExpandedCall call{};
    std::deque<RowLock> locks{};
    std::size_t primary_writes{};  ///< the first of `call.writes`, which go to the primary shard
    // Only for priced calls.
    bool is_transaction{};                        ///< also an implicit one over several shards
    std::vector<std::uint32_t> reached_shards{};  ///< in ascending order
    double at_router_s{};                         ///< of the fragments that have run there
  };
  struct NodeJob {
    NodeId node{};
    double time_s{};
  };
  using CallStatePool = std::vector<std::unique_ptr<CallState>>;
  class CallStateLease;
  struct Commit;

  /// Depends on the position alone, also while a migration moves its records one by one.
  std::uint32_t shard_of(const Key& key) const {
    return tables_[0]->shards().route(record_key_at(key.position)).replicas[0].value;
  }
  /// One position on each shard.
  const std::vector<std::uint64_t>& positions_on_all_shards();
  /// Copies the writes of reference tables to every shard, merges the writes to one partition key,
  /// and puts those of the first write's shard in front.
  void arrange_writes(CallState& state, const Key& request_key);
  /// The number of nodes, or of partitions if each gets its own subrequest, that hold `keys`.
  std::uint32_t count_subrequests(const Table& table, std::span<const Key> keys);
  /// The keys of the rows that a call reads and writes, without most repeated positions.
  std::span<const Key> row_keys(const ExpandedCall& call);
  bool is_counted(const Attempt& attempt) const {
    return counts_calls_ && attempt.number == 0 && !attempt.context.second;
  }
  void count_call(const PreparedCall& prepared, const CallState& state);

  /// Whether a call has succeeded so far, and its coordinator is still in this incarnation.
  bool may_continue(const Reply& so_far, const CoordinatedRequest& coordinated,
                    std::uint32_t incarnation) const {
    return so_far.is_success() && cluster_[coordinated.coordinator].incarnation() == incarnation;
  }
  Task<Reply> get_by_index(CoordinatedRequest coordinated, const PreparedCall* call);
  Task<Reply> execute(CoordinatedRequest coordinated);
  Task<Reply> take_locks(CoordinatedRequest coordinated, CallState* state);
  Task<Reply> read_from_shards(const CoordinatedRequest& coordinated, const ExpandedCall& call,
                               const ShardRead& read);
  Task<Reply> write_to_shards(const CoordinatedRequest& coordinated, std::span<const Write> writes);
  /// Sends one subrequest per table and node or partition, and counts them in the reply, which is
  /// the slowest and fails if any fails. `records` is read before the task suspends.
  Task<Reply> run_batch(CoordinatedRequest coordinated, Access access,
                        std::span<const Write> records);
  Task<Reply> commit(const CoordinatedRequest& coordinated, const CallState& state);
  Task<Reply> skip_step();
  Task<Reply> commit_in_two_phases(CoordinatedRequest coordinated, const CallState* state);
  Task<Reply> commit_shard_by_shard(CoordinatedRequest coordinated, const CallState* state);
  /// Puts the synchronous entries of the global indexes into batch_; false if there are none.
  bool collect_index_writes(const ExpandedCall& call);
  void deliver_from_outbox(const CoordinatedRequest& coordinated, const RowIndexWrites& writes,
                           bool is_acknowledged);

  // In priced_calls.cpp.
  void charge_puts_as_commits();
  const std::vector<StepPrice>& prices_of(const PreparedCall& call) const;
  NodeId primary_at(const Key& key);
  /// The node that runs the client's statements or routes them.
  NodeId node_of_session(const CoordinatedRequest& coordinated);
  /// Returns the overhead at those shards of `keys` that are new to the call. No keys: all shards.
  double reach_shards(CallState& state, std::span<const Key> keys);
  /// Does nothing and returns false unless the router has the tables.
  bool read_at_router(const PreparedCall& call, CallState& state, const ShardRead& read);
  Task<Reply> read_at_price(const CoordinatedRequest& coordinated, const PreparedCall& call,
                            CallState& state, const ShardRead& read);
  void add_jobs_of_write(const Attempt& attempt, const PreparedCall& call, CallState& state,
                         const UnreadWrite& write);
  Process run_job(CoordinatedRequest coordinated, NodeId node, Duration cpu_time,
                  Join<Reply>::Branch done);
  /// Runs jobs_ in parallel.
  Task<Reply> run_jobs(CoordinatedRequest coordinated);
  double router_time_s(const PreparedCall& call, const CallState& state,
                       const Attempt& attempt) const;
  void merge_writes_by_shard(CallState& state) const;
  /// Runs the unread writes, and then all of the router's work.
  Task<Reply> finish_statements(CoordinatedRequest coordinated, CallState* state, Reply so_far);

  const TableWorkload& workload_;
  std::vector<Table*> tables_;  ///< by StoredTables::stores()
  Outbox outbox_;
  bool has_mitigations_;
  bool counts_calls_;
  bool commits_in_two_phases_;
  /// States that no call uses. Calls share its ownership, since their frames may outlive the
  /// system.
  std::shared_ptr<CallStatePool> idle_states_ = std::make_shared<CallStatePool>();
  std::vector<std::uint64_t> shard_positions_;
  std::uint32_t shard_positions_epoch_{UINT32_MAX};
  CallCounts counts_;
  std::optional<CallPrices> prices_;
  RandomStream price_random_;
  // Scratch buffers, reused so that requests do not allocate. A task reads them before it suspends.
  mutable CallExpansion expansion_;
  mutable ExpandedCall admitted_;
  std::vector<Write> batch_;
  std::vector<Key> seek_keys_;
  std::vector<std::uint32_t> shard_ids_;
  std::vector<NodeJob> jobs_;
};

}  // namespace shardsim
