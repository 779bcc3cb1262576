#include "models/table/execution/sharded_schema.h"

#include <algorithm>
#include <utility>

#include "models/store/two_phase_commit.h"
#include "models/table/execution/record_batch.h"
#include "models/table/routing/key_layout.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

/// Lends a CallState to a call. Its end releases the call's row locks.
class ShardedSchema::CallStateLease {
 public:
  explicit CallStateLease(std::shared_ptr<CallStatePool> pool) : pool_(std::move(pool)) {
    if (pool_->empty()) pool_->push_back(std::make_unique<CallState>());
    state_ = std::move(pool_->back());
    pool_->pop_back();
  }
  CallStateLease(const CallStateLease&) = delete;
  CallStateLease& operator=(const CallStateLease&) = delete;
  ~CallStateLease() {
    for (RowLock& lock : state_->locks) lock.release();
    pool_->push_back(std::move(state_));
  }

  CallState& operator*() const { return *state_; }

 private:
  std::shared_ptr<CallStatePool> pool_;
  std::unique_ptr<CallState> state_;
};

/// The writes travel with the prepare, and the primary's with its commit.
struct ShardedSchema::Commit final : DistributedTransaction {
  Commit(ShardedSchema* of, const CoordinatedRequest& request, const CallState* call_state)
      : system(of), coordinated(request), state(call_state) {}

  ShardedSchema* system;
  CoordinatedRequest coordinated;
  const CallState* state;

  std::span<const Write> all_writes() const { return state->call.writes; }
  static Write commit_record_beside(const Write& write) {
    return {write.table, SchemaRows::record_key(UINT64_MAX, write.key.position), kCommitRecordSize};
  }

  Task<Reply> record_state() override {
    const Write record = commit_record_beside(all_writes()[0]);
    return record.table->put(coordinated, record.key, record.size);
  }
  Task<Reply> prepare_others() override {
    return system->write_to_shards(coordinated, all_writes().subspan(state->primary_writes));
  }
  Task<Reply> commit_primary() override {
    return system->write_to_shards(coordinated, all_writes().first(state->primary_writes));
  }
  Task<Reply> send_decision_to_others() override {
    std::vector<Write>& records = system->batch_;
    records.clear();
    for (const Write& write : all_writes().subspan(state->primary_writes)) {
      if (records.empty() || system->shard_of(write.key) != system->shard_of(records.back().key)) {
        records.push_back(commit_record_beside(write));
      }
    }
    return system->write_to_shards(coordinated, records);
  }
  void on_in_doubt() override { ++system->counts_.in_doubt; }
};

ShardedSchema::ShardedSchema(const StoreConfig& store, std::span<const Operation> operations,
                             const SystemInput& input)
    : Service(input, store, operations),
      workload_(dynamic_cast<const SchemaWorkload&>(input.workload)),
      tables_{
          &add_table(workload_.rows(), workload_.rows().mean_record_size(), KeyLayout::scheme())} {
  cluster_.counters().add_without_warmup_reset(
      [this] { return view_struct_as_load_counters(counts_); });
  cluster_.counters().call_when_warmup_ends([this] { counts_ = {}; });
}

void ShardedSchema::report(SystemReport& report) const {
  Service::report(report);
  report.diverted = true;  // requests are placed by their partition key, not by their row
}

void ShardedSchema::describe_metrics(MetricSink& sink) const {
  const SchemaRows& rows = workload_.rows();
  describe_table_metrics({.partition_keys = rows.key_values(),
                          .largest_share = rows.largest_partition_bytes() / rows.bytes(),
                          .bytes = rows.bytes(),
                          .calls = counts_},
                         {}, sink);
}

/// Where replica sets overlap, a position counts for all nodes that have it.
const std::vector<std::uint64_t>& ShardedSchema::positions_on_all_shards() {
  constexpr std::uint64_t kProbesPerNode = 64;
  const Shards& shards = tables_[0]->shards();
  if (shard_positions_epoch_ == shards.membership_epoch_number()) return shard_positions_;
  shard_positions_epoch_ = shards.membership_epoch_number();
  shard_positions_.clear();
  std::vector<bool> is_covered(cluster_.size());
  for (std::uint64_t i = 0; i < kProbesPerNode * is_covered.size(); ++i) {
    const std::uint64_t position = mix64(i, HashStream::scatter);
    const ReplicaSet replicas = shards.route(SchemaRows::record_key(0, position)).replicas;
    if (is_covered[replicas[0].index()]) continue;
    for (const NodeId node : replicas) is_covered[node.index()] = true;
    shard_positions_.push_back(position);
  }
  return shard_positions_;
}

void ShardedSchema::arrange_writes(CallState& state) {
  std::vector<Write>& writes = state.call.writes;
  for (Write copy : state.call.reference_writes) {
    const std::uint64_t row = copy.key.hash;
    for (const std::uint64_t position : positions_on_all_shards()) {
      copy.key = SchemaRows::record_key(row, position);
      writes.push_back(copy);
    }
  }
  state.primary_writes = writes.size();
  for (Write& write : writes) write.table = tables_[0];
  if (writes.size() <= 1) return;

  const std::uint32_t primary = shard_of(writes[0].key);
  std::ranges::sort(writes, {}, [](const Write& w) {
    return std::pair{w.key.position, w.key.hash};
  });
  std::size_t merged = 0;
  for (const Write& write : std::span{writes}.subspan(1)) {
    Write& last = writes[merged];
    if (write.key.position != last.key.position ||
        last.records + write.records > int{QueryConfig::kMaxBatchRows}) {
      writes[++merged] = write;
    } else {
      last.size += write.size;
      last.records = static_cast<std::uint16_t>(last.records + write.records);
    }
  }
  writes.resize(merged + 1);
  std::ranges::sort(writes, {}, [&](const Write& write) {
    const std::uint32_t shard = shard_of(write.key);
    return std::tuple{shard != primary, shard, write.key.hash, write.records};
  });
  state.primary_writes = static_cast<std::size_t>(std::ranges::count_if(
      writes, [&](const Write& write) { return shard_of(write.key) == primary; }));
}

std::uint32_t ShardedSchema::count_shards_reached(const ExpandedCall& call) {
  shard_ids_.clear();
  const Key* last = nullptr;
  const auto add = [&](const Key& key) {
    if (last == nullptr || last->position != key.position) shard_ids_.push_back(shard_of(key));
    last = &key;
  };
  for (const ShardRead& read : call.reads) {
    if (read.reaches_shard) std::ranges::for_each(call.keys_of(read), add);
  }
  for (const Write& write : call.writes) add(write.key);
  std::ranges::sort(shard_ids_);
  return static_cast<std::uint32_t>(std::ranges::unique(shard_ids_).begin() - shard_ids_.begin());
}

void ShardedSchema::count_call(const Request& request, const CallState& state,
                               std::uint32_t shards) {
  ++counts_.all;
  if (std::ranges::count(state.call.reads, 0u, &ShardRead::key_count) > 0 &&
      positions_on_all_shards().size() > 1) {
    ++counts_.scatter_gather;
  } else if (shards > 1) {
    ++counts_.distributed;
  }
  if (state.primary_writes < state.call.writes.size()) ++counts_.two_phase_commits;
  if (workload_.call_plan_of(request).has_cross_shard_join) ++counts_.cross_shard_joins;
}

Task<Reply> ShardedSchema::perform(CoordinatedRequest coordinated) {
  const CallStateLease lease{idle_states_};
  CallState& state = *lease;
  const ExpandedCall& call = state.call;
  Attempt& attempt = *coordinated.attempt;
  workload_.expansion_of(attempt.request).expand(state.call);
  arrange_writes(state);
  std::uint32_t shards = count_shards_reached(call);
  if (attempt.number == 0 && !attempt.context.second) count_call(attempt.request, state, shards);

  const std::uint32_t incarnation = cluster_[coordinated.coordinator].incarnation();
  Reply all;
  // A lone write takes its lock at its shard. Other calls take all their locks first, in ascending
  // order, which rules out deadlock.
  if (cluster_.row_locks() != nullptr &&
      (!call.reads.empty() || call.locks.size() > 1 || call.writes.size() > 1)) {
    while (state.locks.size() < call.locks.size()) state.locks.emplace_back();
    for (std::size_t i = 0; i < call.locks.size() && may_continue(all, coordinated, incarnation);
         ++i) {
      attempt.holds_transaction_lock = false;
      all = (co_await tables_[0]->lock_for_transaction(state.locks[i], coordinated, call.locks[i]))
                .plus_latency_of(all);
    }
    attempt.holds_transaction_lock = true;
  }
  for (std::size_t i = 0; i < call.reads.size() && may_continue(all, coordinated, incarnation);
       ++i) {
    all = (co_await read_from_shards(coordinated, call, call.reads[i])).plus_latency_of(all);
    if (call.reads[i].key_count == 0) shards = std::max(shards, all.partitions_touched);
  }
  if (!call.writes.empty() && may_continue(all, coordinated, incarnation)) {
    all = (co_await commit(coordinated, state)).plus_latency_of(all);
  }
  all.partitions_touched = std::max(shards, 1u);
  co_return all;
}

Task<Reply> ShardedSchema::read_from_shards(const CoordinatedRequest& coordinated,
                                            const ExpandedCall& call, const ShardRead& read) {
  Table& table = *tables_[0];
  const std::span<const Key> keys = call.keys_of(read);
  if (keys.empty()) return table.scan_all(coordinated, read.rows, read.row_size, read.limits);
  if (read.limits.is_point_read) {
    const Bytes size{read.row_size.count * read.tables};
    if (keys.size() == 1) return table.get(coordinated, keys[0], size, read.tables);
    batch_.clear();
    for (const Key& key : keys) batch_.push_back({&table, key, size, read.tables});
    coordinated.attempt->rows_received += read.rows;
    return run_record_batch(cluster_, coordinated, Access::read, tables_, batch_);
  }
  seek_keys_.clear();
  for (const Key& key : keys) seek_keys_.insert(seek_keys_.end(), read.tables, key);
  return table.scan_partitions_of_keys(coordinated, seek_keys_, read.rows, read.row_size,
                                       read.limits);
}

Task<Reply> ShardedSchema::write_to_shards(const CoordinatedRequest& coordinated,
                                           std::span<const Write> writes) {
  if (writes.size() > 1) {
    return run_record_batch(cluster_, coordinated, Access::write, tables_, writes);
  }
  return tables_[0]->put(coordinated, writes[0].key, writes[0].size, writes[0].records);
}

Task<Reply> ShardedSchema::commit(const CoordinatedRequest& coordinated, const CallState& state) {
  if (state.primary_writes == state.call.writes.size()) {
    return write_to_shards(coordinated, state.call.writes);
  }
  return commit_in_two_phases(coordinated, &state);
}

Task<Reply> ShardedSchema::commit_in_two_phases(CoordinatedRequest coordinated,
                                                const CallState* state) {
  Commit transaction{this, coordinated, state};
  co_return co_await run_two_phase_commit(cluster_, coordinated.coordinator, transaction);
}

}  // namespace shardsim
