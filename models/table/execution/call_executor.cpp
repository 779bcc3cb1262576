// Simplifications of the model:
// - A call whose coordinator crashes releases its row locks, even while it is in doubt.
// - Two-phase commit has the steps of Vitess, except on Citus.
// - Under Citus, an update of a list of keys takes no table lock, and inserts do not wait for one.
// - Reference tables migrate like sharded rows, and their reads try only one shard.
// - A routed join costs one seek per table and the rows that it reads. On a split tenant it reads
//   every salt, and assumes that joined rows have the same one.
#include "models/table/execution/call_executor.h"

#include <algorithm>
#include <string>
#include <utility>

#include "models/store/access/parallel_accesses.h"
#include "models/store/two_phase_commit.h"
#include "models/table/routing/pinned_placement.h"
#include "sim/engine/poison.h"

namespace shardsim {

/// Has room for most statements, so that a state does not grow with each new kind that it serves.
CallExecutor::CallState::CallState() {
  call.reads.reserve(4);
  call.keys.reserve(16);
  call.intervals.reserve(8);
}

/// An idle state is poisoned, and the destructors of its members read it.
CallExecutor::CallState::~CallState() { asan::unpoison(this, sizeof(CallState)); }

/// Lends a CallState to a call. Its end releases the call's row locks.
class CallExecutor::CallStateLease {
 public:
  explicit CallStateLease(std::shared_ptr<CallStatePool> pool) : pool_(std::move(pool)) {
    if (pool_->empty()) pool_->push_back(std::make_unique<CallState>());
    state_ = std::move(pool_->back());
    pool_->pop_back();
    asan::unpoison(state_.get(), sizeof(CallState));
  }
  CallStateLease(const CallStateLease&) = delete;
  CallStateLease& operator=(const CallStateLease&) = delete;
  ~CallStateLease() {
    for (RowLock& lock : state_->locks) lock.release();
    asan::poison(state_.get(), sizeof(CallState));
    pool_->push_back(std::move(state_));
  }

  CallState& operator*() const { return *state_; }

 private:
  std::shared_ptr<CallStatePool> pool_;
  std::unique_ptr<CallState> state_;
};

/// The writes travel with the prepare, and the primary's with its commit.
struct CallExecutor::Commit final : DistributedTransaction {
  Commit(CallExecutor* of, const CoordinatedRequest& request, const CallState* call_state)
      : system(of), coordinated(request), state(call_state) {}

  CallExecutor* system;
  CoordinatedRequest coordinated;
  const CallState* state;

  std::span<const Write> all_writes() const { return state->call.writes; }
  static Write commit_record_beside(const Write& write) {
    return {write.table, record_key_at(write.key.position, UINT64_MAX), kCommitRecordSize};
  }

  bool is_decided_by_router() const {
    return system->prices_ && system->prices_->router_decides_commit;
  }
  std::span<const Write> prepared_writes() const {
    return all_writes().subspan(is_decided_by_router() ? 0 : state->primary_writes);
  }

  Task<Reply> record_state() override {
    if (is_decided_by_router()) return system->skip_step();
    const Write record = commit_record_beside(all_writes()[0]);
    return record.table->put(coordinated, record.key, record.size);
  }
  Task<Reply> prepare_others() override {
    return system->write_to_shards(coordinated, prepared_writes());
  }
  Task<Reply> commit_primary() override {
    if (is_decided_by_router()) return system->skip_step();
    return system->write_to_shards(coordinated, all_writes().first(state->primary_writes));
  }
  Task<Reply> send_decision_to_others() override {
    std::vector<Write>& records = system->batch_;
    records.clear();
    for (const Write& write : prepared_writes()) {
      if (records.empty() || system->shard_of(write.key) != system->shard_of(records.back().key)) {
        records.push_back(commit_record_beside(write));
      }
    }
    return system->write_to_shards(coordinated, records);
  }
  void on_in_doubt() override { ++system->counts_.in_doubt; }
};

CallExecutor::CallExecutor(const StoreConfig& store, std::span<const Operation> operations,
                           const SystemInput& input)
    : Service(input, store, operations),
      workload_(dynamic_cast<const TableWorkload&>(input.workload)),
      outbox_(*this, workload_.tables().schema().config().outbox_interval,
              workload_.tables().schema().config().outbox_batching),
      has_mitigations_(store.mitigations.has_any_mitigation() ||
                       store.mitigations.limits_capacity()),
      counts_calls_(!workload_.tables().schema().config().is_single_table),
      commits_in_two_phases_(workload_.tables().target().commits_in_two_phases),
      price_random_(input.seed, Purpose::service),
      expansion_(workload_.tables(),
                 has_call_prices(workload_.tables().schema(), cluster_.config())) {
  for (const InitialRecords& records : workload_.tables().stores()) {
    const std::string name = tables_.empty() ? "rows" : "index_" + std::to_string(tables_.size());
    tables_.push_back(&add_table(name, records, records.mean_record_size(), KeyLayout::scheme()));
  }
  if (has_call_prices(workload_.tables().schema(), cluster_.config())) {
    prices_ = price_calls(workload_, cluster_.config(), tables_);
    charge_puts_as_commits();
  } else if (const double factor = workload_.tables().schema().config().deployment.costs.factor;
             factor != 1) {
    cluster_.scale_cpu_times(factor);
  }
  cluster_.counters().add_without_warmup_reset(
      [this] { return view_struct_as_load_counters(counts_); });
  cluster_.counters().call_when_warmup_ends([this] { counts_ = {}; });
}

void CallExecutor::describe_metrics(MetricSink& sink) const {
  const StoredTables::Sizes sizes = workload_.tables().sizes_of_store(0);
  double refused_share = 0;
  for (const PreparedCall& call : workload_.calls())
    refused_share += call.is_refused ? call.call.share : 0;
  describe_table_metrics({.partition_keys = sizes.partition_keys,
                          .largest_share = sizes.largest_partition_bytes / sizes.bytes,
                          .bytes = sizes.bytes,
                          .index_backlog = outbox_.pending_record_count(),
                          .calls = counts_calls_ ? std::optional{counts_} : std::nullopt,
                          .refused_share = refused_share},
                         outbox_.lag_including_pending(), sink);
}

Route CallExecutor::home(const Request& request) {
  const PreparedCall& call = workload_.call_of(request);
  if (call.starts_at_request_key) return {tables_[0], request.key};
  return {tables_[call.start_store],
          record_key_at(request.system_payload().position, TableWorkload::lead_row_of(request))};
}

void CallExecutor::written_by(const Request& request, std::vector<Write>& writes) const {
  expansion_.expand(workload_.call_of(request), workload_.draws_of(request), request, tables_,
                    admitted_);
  const auto add = [&](std::span<const Write> more) {
    writes.insert(writes.end(), more.begin(), more.end());
  };
  add(admitted_.writes);
  add(admitted_.reference_writes);
  for (const DueIndexWrites<RowIndexWrites>& due : admitted_.index_writes) {
    add(due.now.pending_writes());
    add(due.later.pending_writes());
  }
}

/// Where replica sets overlap, a position counts for all nodes that have it.
const std::vector<std::uint64_t>& CallExecutor::positions_on_all_shards() {
  constexpr std::uint64_t kProbesPerNode = 64;
  const Shards& shards = tables_[0]->shards();
  if (shard_positions_epoch_ == shards.membership_epoch_number()) return shard_positions_;
  shard_positions_epoch_ = shards.membership_epoch_number();
  shard_positions_.clear();
  std::vector<bool> is_covered(cluster_.size());
  const auto probe = [&](std::uint64_t position) {
    const ReplicaSet replicas = shards.route(record_key_at(position)).replicas;
    if (is_covered[replicas[0].index()]) return;
    for (const NodeId node : replicas) is_covered[node.index()] = true;
    shard_positions_.push_back(position);
  };
  const InitialRecords& records = workload_.tables().stores()[0];
  probe(workload_.tables().reference_position());
  for (std::uint32_t i = 0;
       i < records.pinned.pinned_values * records.pinned.nodes_per_pinned_value; ++i) {
    probe(PinnedPlacement::key_position_in_dedicated_partition(i, 0));
  }
  for (std::uint64_t i = 0; i < kProbesPerNode * is_covered.size(); ++i) {
    probe(records.any_position(mix64(i, HashStream::scatter)));
  }
  return shard_positions_;
}

void CallExecutor::arrange_writes(CallState& state, const Key& request_key) {
  std::vector<Write>& writes = state.call.writes;
  for (const Write& write : state.call.reference_writes) {
    for (const std::uint64_t position : positions_on_all_shards()) {
      writes.push_back(write);
      if (position != write.key.position)
        writes.back().key = record_key_at(position, write.key.hash);
    }
  }
  const std::uint32_t primary = shard_of(writes[0].key);
  // Merged rows have the version of the first, and a cache asks for that of the request's key.
  std::ranges::sort(writes, {}, [&](const Write& w) {
    return std::tuple{w.key.position, w.key != request_key, w.key.hash, w.records, w.size};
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
    return std::tuple{shard != primary,   shard,     write.key.hash, write.records,
                      write.key.position, write.size};
  });
  state.primary_writes = static_cast<std::size_t>(std::ranges::count_if(
      writes, [&](const Write& write) { return shard_of(write.key) == primary; }));
}

std::uint32_t CallExecutor::count_subrequests(const Table& table, std::span<const Key> keys) {
  if (keys.size() <= 1) return 1;
  shard_ids_.clear();
  for (const Key& key : keys) {
    const Located at = table.shards().route(record_key_at(key.position));
    shard_ids_.push_back(table.shards().subrequest_id(at.partition, at.replicas));
  }
  std::ranges::sort(shard_ids_);
  return static_cast<std::uint32_t>(std::ranges::unique(shard_ids_).begin() - shard_ids_.begin());
}

std::span<const Key> CallExecutor::row_keys(const ExpandedCall& call) {
  seek_keys_.clear();
  const auto add = [this](const Key& key) {
    if (seek_keys_.empty() || seek_keys_.back().position != key.position) seek_keys_.push_back(key);
  };
  for (const ShardRead& read : call.reads) {
    if (!read.records->holds_rows || read.records->store > 0 || read.records->copies > 0) continue;
    std::ranges::for_each(call.keys_of(read), add);
    if (read.kind != ShardRead::Kind::scan_intervals) continue;
    for (const Interval& interval : std::span{call.intervals}.subspan(read.first, read.count)) {
      for (const std::uint64_t end : {interval.first, interval.last}) add({.position = end});
    }
  }
  for (const Write& write : call.writes) add(write.key);
  return seek_keys_;
}

void CallExecutor::count_call(const PreparedCall& prepared, const CallState& state) {
  const std::span<const Key> keys = row_keys(state.call);
  const auto differ = [this](const Key& a, const Key& b) { return shard_of(a) != shard_of(b); };
  if (std::ranges::contains(state.call.reads, ShardRead::Kind::scatter, &ShardRead::kind) &&
      positions_on_all_shards().size() > 1) {
    ++counts_.scatter_gather;
  } else if (std::ranges::adjacent_find(keys, differ) != keys.end()) {
    ++counts_.distributed;
  }
  if (commits_in_two_phases_ && state.primary_writes < state.call.writes.size())
    ++counts_.two_phase_commits;
  if (prepared.has_cross_shard_join) ++counts_.cross_shard_joins;
}

Task<Reply> CallExecutor::perform(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  const PreparedCall& call = workload_.call_of(r);
  if (is_counted(*coordinated.attempt)) ++counts_.all;
  if (prices_) {
    coordinated.coordinator = node_of_session(coordinated);
    return execute(coordinated);
  }
  if (call.is_get_by_index) return get_by_index(coordinated, &call);
  if (!call.is_one_operation) return execute(coordinated);
  if (call.access == Access::read) return tables_[0]->get(coordinated, r.key, r.value_size);
  if (call.access == Access::scan) {
    // Salts also read rows beyond the result, which only the expansion counts.
    if (has_mitigations_) return execute(coordinated);
    return tables_[0]->read(coordinated,
                            {.keys = {&r.key, 1}, .rows = r.rows, .row_size = r.value_size});
  }
  const Write write = expansion_.write_of(call.lead(), r, tables_[0], r.key, 1);
  return write_to_shards(coordinated, {&write, 1});
}

Task<Reply> CallExecutor::get_by_index(CoordinatedRequest coordinated, const PreparedCall* call) {
  const RecordSet& index = call->lead().records[call->steps[0].fragments[0].by_key.key];
  const Route& start = *coordinated.route;
  Reply entry = co_await start.table->get(coordinated, start.key, index.record_size);
  entry.version = 0;  // not that of the row
  if (index.holds_rows || !entry.is_success()) co_return entry;
  const Reply row =
      co_await tables_[0]->get(coordinated, coordinated.request().key, call->value_size);
  co_return merge_index_and_record_replies(entry, row);
}

Task<Reply> CallExecutor::execute(CoordinatedRequest coordinated) {
  const CallStateLease lease{idle_states_};
  CallState& state = *lease;
  const ExpandedCall& call = state.call;
  Request& request = coordinated.attempt->request;
  const PreparedCall& prepared = workload_.call_of(request);
  expansion_.expand(prepared, workload_.draws_of(request), request, tables_, state.call);
  state.primary_writes = call.writes.size();
  if (prepared.is_atomic && (call.writes.size() > 1 || !call.reference_writes.empty()))
    arrange_writes(state, request.key);
  if (is_counted(*coordinated.attempt)) count_call(prepared, state);
  state.is_transaction = prepared.call.is_transaction || state.primary_writes < call.writes.size();
  state.reached_shards.clear();
  state.at_router_s = 0;

  // The partitions of the rows count once, however many statements read and write them.
  std::uint32_t of_rows = prepared.steps[0].fragments.size() > 1 || prepared.call.is_transaction ||
                                  state.primary_writes < call.writes.size()
                              ? count_subrequests(*tables_[0], row_keys(call))
                              : 1;
  std::uint32_t of_buckets = 0;
  std::uint32_t of_indexes = 0;
  const std::uint32_t incarnation = cluster_[coordinated.coordinator].incarnation();
  Reply all;
  // Other writes take their locks at their shards.
  if (prepared.is_atomic && cluster_.row_locks() != nullptr && !call.writes.empty() &&
      (!call.reads.empty() || call.locks.size() > 1 || call.writes.size() > 1)) {
    all = co_await take_locks(coordinated, &state);
  }
  for (const ShardRead& read : call.reads) {
    if (!may_continue(all, coordinated, incarnation)) break;
    if (prices_ && read_at_router(prepared, state, read)) continue;
    Task<Reply> reading = prices_ ? read_at_price(coordinated, prepared, state, read)
                                  : read_from_shards(coordinated, call, read);
    all = (co_await reading).plus_latency_of(all);
    const std::uint32_t sent =
        read.kind == ShardRead::Kind::scan_at_keys || (prices_ && read.kind == ShardRead::Kind::get)
            ? count_subrequests(*tables_[read.records->store], call.keys_of(read))
            : all.partitions_touched;
    if (!read.records->holds_rows) {
      of_indexes += sent;
    } else {
      of_buckets += read.is_bucket_in_turn ? sent : 0;
      of_rows = std::max({of_rows, of_buckets, sent});
    }
  }
  if (prices_ && cluster_[coordinated.coordinator].incarnation() == incarnation)
    all = co_await finish_statements(coordinated, &state, all);
  if (!call.writes.empty() && may_continue(all, coordinated, incarnation)) {
    // Mitigations and capacity act on each key.
    if (prices_ && prepared.is_atomic && !has_mitigations_) merge_writes_by_shard(state);
    all = (co_await commit(coordinated, state)).plus_latency_of(all);
    if (prices_ && prices_->router_decides_commit)
      coordinated.attempt->subrequests = 0;  // paid for
    if (state.primary_writes == call.writes.size())
      of_rows = std::max(of_rows, all.partitions_touched);
    if (!all.is_success()) co_return all;
    if (collect_index_writes(call)) {
      all = (co_await write_to_shards(coordinated, batch_)).plus_latency_of(all);
      of_indexes += all.partitions_touched;
    }
    for (const DueIndexWrites<RowIndexWrites>& due : call.index_writes) {
      if (!may_continue(all, coordinated, incarnation))
        deliver_from_outbox(coordinated, due.now, false);
      deliver_from_outbox(coordinated, due.later, all.is_success());
    }
  }
  // Service watches only the node to which the client sent the call.
  if (prices_ && cluster_[coordinated.coordinator].incarnation() != incarnation)
    all.failure = Failure::timeout;
  // The request is charged for the rows that it reads, but an aggregate's reply has only groups.
  request.rows = static_cast<std::uint32_t>(std::min<double>(request.rows, prepared.result_rows));
  // A cache compares the version with that of the request's key, which only its get returns.
  if (prepared.access == Access::read && (call.keys.empty() || call.keys.back() != request.key))
    all.version = 0;
  all.partitions_touched = of_rows + of_indexes;
  co_return all;
}

/// The ascending order rules out deadlock.
Task<Reply> CallExecutor::take_locks(CoordinatedRequest coordinated, CallState* state) {
  const std::uint32_t incarnation = cluster_[coordinated.coordinator].incarnation();
  const std::vector<Key>& keys = state->call.locks;
  while (state->locks.size() < keys.size()) state->locks.emplace_back();
  Reply all;
  for (std::size_t i = 0; i < keys.size() && may_continue(all, coordinated, incarnation); ++i) {
    coordinated.attempt->holds_transaction_lock = false;
    all = (co_await tables_[0]->lock_for_transaction(state->locks[i], coordinated, keys[i]))
              .plus_latency_of(all);
  }
  coordinated.attempt->holds_transaction_lock = true;
  co_return all;
}

Task<Reply> CallExecutor::read_from_shards(const CoordinatedRequest& coordinated,
                                           const ExpandedCall& call, const ShardRead& read) {
  Table& table = *tables_[read.records->store];
  const std::span<const Key> keys = call.keys_of(read);
  if (read.kind == ShardRead::Kind::get) {
    const Bytes size{read.row_size.count * read.tables};
    if (keys.size() == 1) return table.get(coordinated, keys[0], size, read.tables);
    batch_.clear();
    for (const Key& key : keys) batch_.push_back({&table, key, size, read.tables});
    coordinated.attempt->rows_received += keys.size() * read.tables;
    return run_batch(coordinated, Access::read, batch_);
  }
  ReadQuery query = call.query_of(read);
  if (!keys.empty()) query.seeks *= read.tables;
  return table.read(coordinated, query);
}

Task<Reply> CallExecutor::write_to_shards(const CoordinatedRequest& coordinated,
                                          std::span<const Write> writes) {
  if (writes.size() > 1) {
    return run_batch(coordinated, Access::write, writes);
  }
  return writes[0].table->put(coordinated, writes[0].key, writes[0].size, writes[0].records);
}

Task<Reply> CallExecutor::run_batch(CoordinatedRequest coordinated, Access access,
                                    std::span<const Write> records) {
  Join<Reply> all{simulation(), records.size()};
  const std::uint32_t sent_before = coordinated.attempt->subrequests;
  for (Table* table : tables_) table->begin_batch();
  for (const auto& [table, key, size, count] : records) {
    start_in_parallel(*this,
                      access == Access::write ? table->put(coordinated, key, size, count)
                                              : table->get(coordinated, key, size, count),
                      all.branch());
  }
  const std::uint32_t subrequests = coordinated.attempt->subrequests - sent_before;
  for (Table* table : tables_) table->send_batches();
  co_await all.first();
  Reply slowest = merge_parallel_replies(all.answers());
  slowest.partitions_touched = subrequests;
  co_return slowest;
}

Task<Reply> CallExecutor::commit(const CoordinatedRequest& coordinated, const CallState& state) {
  if (state.primary_writes == state.call.writes.size()) {
    return write_to_shards(coordinated, state.call.writes);
  }
  return commits_in_two_phases_ ? commit_in_two_phases(coordinated, &state)
                                : commit_shard_by_shard(coordinated, &state);
}

/// As commitNormal() of Vitess (go/vt/vtgate/tx_conn.go): a failure leaves the earlier shards
/// committed.
Task<Reply> CallExecutor::commit_shard_by_shard(CoordinatedRequest coordinated,
                                                const CallState* state) {
  const std::uint32_t incarnation = cluster_[coordinated.coordinator].incarnation();
  std::span<const Write> rest = state->call.writes;
  Reply all;
  while (!rest.empty() && may_continue(all, coordinated, incarnation)) {
    std::size_t count = 1;
    while (count < rest.size() && shard_of(rest[count].key) == shard_of(rest[0].key)) ++count;
    all = (co_await write_to_shards(coordinated, rest.first(count))).plus_latency_of(all);
    rest = rest.subspan(count);
  }
  co_return all;
}

Task<Reply> CallExecutor::skip_step() { co_return Reply{}; }

Task<Reply> CallExecutor::commit_in_two_phases(CoordinatedRequest coordinated,
                                               const CallState* state) {
  Commit transaction{this, coordinated, state};
  co_return co_await run_two_phase_commit(cluster_, coordinated.coordinator, transaction);
}

bool CallExecutor::collect_index_writes(const ExpandedCall& call) {
  batch_.clear();
  for (const DueIndexWrites<RowIndexWrites>& due : call.index_writes) {
    for (const Write& entry : due.now.pending_writes()) batch_.push_back(entry);
  }
  return !batch_.empty();
}

void CallExecutor::deliver_from_outbox(const CoordinatedRequest& coordinated,
                                       const RowIndexWrites& writes, bool is_acknowledged) {
  if (writes.n == 0) return;
  outbox_.deliver_in_background<RowIndexWrites>(*coordinated.attempt, coordinated.coordinator,
                                                writes, nullptr, is_acknowledged);
  // The next delivery copies the attempt too, and needs other random draws.
  for (std::uint32_t i = 0; i < writes.n; ++i) coordinated.attempt->next_table_operation_number();
}

}  // namespace shardsim
