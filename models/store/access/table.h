#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "models/store/access/partition_key_sampler.h"
#include "models/store/access/pending_writes.h"
#include "models/store/access/scans.h"
#include "models/store/access/table_mitigations.h"
#include "models/store/records/table_view.h"
#include "models/store/replication/replica_work.h"
#include "models/store/replication/replication.h"
#include "models/store/shards/shards.h"
#include "sim/cluster/counters.h"

namespace shardsim {

class Workload;

/// A partitioned and replicated table. A system reads and writes its records through tables.
///
/// Operations are tasks that run at a request's coordinator. Each has independent random draws, so
/// a system may start any number per request, sequentially or in parallel. Sizes are those of the
/// values read or written.
class Table {
 public:
  explicit Table(const TableSetup& setup);
  Table(const Table&) = delete;
  Table& operator=(const Table&) = delete;
  Simulation& simulation() { return shards_.simulation(); }

  /// Reads or writes the record of a key. With `records` above 1, one message reads or writes that
  /// many records of the key's partition. `size` is the size of all these records together, and
  /// they all have the version of `key`.
  Task<Reply> get(const CoordinatedRequest& coordinated, const Key& key, Bytes size,
                  std::uint16_t records = 1) {
    if (mitigations_ == nullptr && pending_.empty()) [[likely]]
      return get_record(coordinated, key, size, records);
    return check_against_pending_writes(
        mitigations_ == nullptr ? get_record(coordinated, key, size, records)
                                : mitigations_->access(coordinated, {key, size, records, true}),
        {&key, 1}, true);
  }
  Task<Reply> put(const CoordinatedRequest& coordinated, const Key& key, Bytes size,
                  std::uint16_t records = 1) {
    if (mitigations_ != nullptr) [[unlikely]]
      return mitigations_->access(coordinated, {key, size, records, false});
    count_new_record(coordinated, key, false);
    return put_record(coordinated, key, size, records);
  }
  /// Takes the row lock of `key` for a transaction over several writes, which then take no locks of
  /// their own. The transaction ends with the scope of `lock`. The reply has the wait, or the
  /// failure. Succeeds at once without row locks.
  Task<Reply> lock_for_transaction(RowLock& lock, const CoordinatedRequest& coordinated,
                                   const Key& key) {
    return replication_->lock_for_transaction(&lock, coordinated.for_next_table_operation(), key);
  }
  /// Between begin_batch() and send_batches(), gets and puts to the same node, or partition, are
  /// batched into one message; see SharedMessages. Batches may nest: the outermost send_batches()
  /// sends them, and returns the number of partitions that they access.
  void begin_batch(std::uint32_t max_records_per_message = UINT32_MAX) {
    if (batch_depth_++ > 0) return;
    ++batch_number_;
    partition_count_ = 0;
    replication_->message_batcher().begin_batch(max_records_per_message);
  }
  std::uint32_t send_batches();
  std::size_t unsent_message_count() {
    return replication_->message_batcher().unsent_message_count();
  }

  /// Reads the rows of several records, at the configured consistency. What `query` refers to is
  /// read before the task suspends.
  Task<Reply> read(const CoordinatedRequest& coordinated, const ReadQuery& query);

  /// Chooses the node that a client sends a request to; see Replication.
  bool choose_coordinator(const Attempt& attempt, const Route& route, bool is_read,
                          NodeId& coordinator) const {
    if (mitigations_ != nullptr) [[unlikely]]
      return choose_coordinator_of_salt(attempt, route, is_read, coordinator);
    return choose_replica(attempt, route, is_read, coordinator);
  }
  /// Appends the keys that the attempt's next put of this record would write: its own, or salted
  /// ones.
  void append_keys_of_next_put(const Key& key, const Attempt& attempt,
                               std::vector<Key>& keys) const;
  /// Prefetches the record of `key`, since an operation on it will begin soon.
  void prefetch(const Key& key) const { shards_.versions().prefetch(key); }
  /// The partition and current replicas of `key`.
  Route route(const Key& key) {
    Route found{this, key};
    found.refresh_replicas();
    return found;
  }

  NodeId leader_of(const Key& key) { return replication_->leader_of(key); }
  bool accepts_requests(const Route& route) { return replication_->accepts_requests(route); }

  /// Declares that each request of this operation in the workload's history adds these bytes to
  /// each replica, before the overhead of its records.
  void accumulate(const Workload& workload, OperationId insert, double bytes_per_insert);

  /// Lets the table grow by the new records that this operation writes. Call at most once.
  void count_inserts_of(OperationId operation);

  void start();
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) {
    shards_.change_membership(joined, leaving);
  }
  void handle_disk_loss(NodeId node);
  /// Adds this table's counters to the report.
  void report(SystemReport& report) const;

  /// Whether a write of the record, under any salt, has been acknowledged.
  bool has_acknowledged_write(const Key& key) const;
  /// Requests by partition since the end of the warm-up.
  std::vector<std::uint64_t> request_counts_by_partition() const;
  /// What the admitted scans have accessed since the start of the run.
  struct ScanTotals {
    std::uint64_t unkeyed_accesses{};  ///< these count for no partition; see ReadAccess
    double bytes{};                    ///< on one replica of each partition
  };
  const ScanTotals& scan_totals() const { return scan_totals_; }

  /// Null unless mitigations or limits act on this table's accesses.
  TableMitigations* mitigations() const { return mitigations_.get(); }
  /// Null unless routers cache or coalesce this table's reads.
  CachedPages* cached_pages() const {
    return mitigations_ == nullptr ? nullptr : mitigations_->cached_pages();
  }
  void set_mitigations(std::unique_ptr<TableMitigations> mitigations) {
    mitigations_ = std::move(mitigations);
  }
  /// Starts to sample the accessed partition keys; sampled_partition_keys() requires it.
  void sample_partition_keys();
  const PartitionKeySampler& sampled_partition_keys() const { return *key_sampler_; }

  std::uint32_t number() const { return number_; }  ///< see TableSetup::number
  const KeyScheme& key_scheme() const { return key_scheme_; }
  Shards& shards() { return shards_; }
  const Shards& shards() const { return shards_; }
  const Replication& replication() const { return *replication_; }

 private:
  friend class Outbox;
  friend class Scans;
  friend class TableMitigations;

  // For the client, a read of an asynchronous index is stale if it lacks a pending write.
  void add_pending_write(PendingWrites::Entry& entry, const Key& record);
  Task<Reply> check_against_pending_writes(Task<Reply> read, std::span<const Key> keys,
                                           bool are_records);
  Task<Reply> count_as_stale(Task<Reply> read, PendingWrites::Entry missed);

  // The operations without mitigations.
  Task<Reply> get_record(const CoordinatedRequest& coordinated, const Key& key, Bytes size,
                         std::uint16_t records) {
    const Route route = route_and_count_request(coordinated, key, [&] {
      return service_times().mean_batch_service_time(service_times().get, records) +
             service_times().read_time_for_size(size);
    });
    count_subrequest(*coordinated.attempt, route);
    return replication_->get(coordinated.for_next_table_operation(records), route, size);
  }
  Task<Reply> put_record(const CoordinatedRequest& coordinated, const Key& key, Bytes size,
                         std::uint16_t records) {
    const Route route = route_and_count_request(coordinated, key, [&] {
      return service_times().mean_batch_service_time(service_times().put, records) +
             service_times().write_time_for_size(size);
    });
    count_subrequest(*coordinated.attempt, route);
    return replication_->put(coordinated.for_next_table_operation(records), route, size);
  }
  /// Gets several records in one batch, as one read of `size`.
  Task<Reply> get_each(CoordinatedRequest coordinated, std::span<const Key> keys, Bytes size);
  /// Charges a scan's accesses and counts them as load; false if the scan is throttled.
  bool admit_and_count(const CoordinatedRequest& coordinated, std::span<const ReadAccess> accesses,
                       Bytes row_size);
  void count_partition(PartitionId partition) {
    if (partition.value >= last_count_.size()) [[unlikely]]
      last_count_.resize(std::max(partition.index() + 1, shards_.placement().partitions()));
    if (std::exchange(last_count_[partition.value], batch_number_) != batch_number_)
      ++partition_count_;
  }
  bool choose_replica(const Attempt& attempt, const Route& route, bool is_read,
                      NodeId& coordinator) const {
    return is_read ? replication_->choose_reader(attempt, route, coordinator)
                   : replication_->choose(attempt, route, coordinator);
  }

  bool choose_coordinator_of_salt(const Attempt& attempt, const Route& route, bool is_read,
                                  NodeId& coordinator) const;
  void sample_partition_key(const Key& key, const Attempt& attempt);

  /// Resolves an operation's route and counts the request for its partition. Reuses the client's
  /// route for the same record, which saves a lookup. `mean_cpu_time()` returns the operation's
  /// mean CPU time on a replica.
  template <class Work>
  Route route_and_count_request(const CoordinatedRequest& coordinated, const Key& key,
                                const Work& mean_cpu_time) {
    Route route =
        coordinated.route->is_for_record(*this, key) ? *coordinated.route : Route{this, key};
    route.refresh_replicas();
    partition_requests_.add(route.partition.value);
    if (--until_key_sample_ == 0) [[unlikely]]
      sample_partition_key(key, *coordinated.attempt);
    if (samples_) [[unlikely]]
      shards_.balancer().sample_request(key, route.partition, mean_cpu_time());
    return route;
  }
  /// Counts a get or put in Attempt::subrequests, unless it joins a subrequest of the open batch.
  void count_subrequest(Attempt& attempt, const Route& route) {
    if (batch_depth_ == 0 || opens_subrequest_in_batch(route)) [[likely]]
      ++attempt.subrequests;
  }
  /// Counts the record of a put if it is an insert or a hot key's copy. KeySample has the copies of
  /// a table that copies every key.
  void count_new_record(const CoordinatedRequest& coordinated, const Key& key, bool is_copy) {
    if (is_copy ? shards_.keys_.copies() == 1
                : coordinated.request().operation == inserting_operation_)
      count_insert(key);
  }
  void count_insert(const Key& key);
  bool opens_subrequest_in_batch(const Route& route);
  const ServiceConfig& service_times() { return shards_.service_times(); }

  Shards shards_;
  std::unique_ptr<Replication> replication_;
  Scans scans_;
  Tally partition_requests_;  ///< requests for each partition since the start of the run
  LargeVector<std::uint64_t> before_measurement_;
  std::optional<OperationId> inserting_operation_;
  bool samples_;
  std::uint32_t batch_depth_{};
  std::uint32_t batch_number_{};
  std::vector<std::uint32_t> last_batch_;  ///< by Shards::subrequest_id(): the last batch to use it
  // The distinct partitions of the open batch.
  std::uint32_t partition_count_{};
  std::vector<std::uint32_t> last_count_;  ///< by partition: the last batch that included it
  std::unique_ptr<TableMitigations> mitigations_;
  PendingWrites pending_;
  std::unique_ptr<PartitionKeySampler> key_sampler_;
  std::uint32_t until_key_sample_{UINT32_MAX};  ///< accesses until the next sample
  std::uint32_t number_;
  KeyScheme key_scheme_;
  ScanTotals scan_totals_{};
  ClientView read_counts_{};  ///< what read() adds to the counts of the gets
};

inline void Route::refresh_replicas() { table->shards().refresh_replicas(*this); }
inline void Route::resolve_replicas() { table->shards().resolve_replicas(*this); }

}  // namespace shardsim
