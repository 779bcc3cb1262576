#include "models/store/access/table.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <numeric>
#include <utility>

#include "models/store/access/access_work.h"
#include "models/store/access/parallel_accesses.h"
#include "models/store/shards/migrations.h"
#include "sim/cluster/run_history.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

Table::Table(const TableSetup& setup)
    : shards_(setup),
      replication_(make_replication(shards_, setup.seed)),
      scans_(*this, *replication_, setup.seed),
      partition_requests_(shards_.placement().partitions()),
      samples_(shards_.balancer().needs_key_samples()),
      number_(setup.number),
      key_scheme_(setup.scheme) {
  RunCounters& counters = setup.cluster.counters();
  counters.add(shards_.work_counters(), read_counts_);
  counters.add_without_warmup_reset([this] { return partition_requests_.load_counters(); });
  counters.call_when_warmup_ends([this] { before_measurement_ = partition_requests_.counts(); });
}

Task<Reply> Table::read(const CoordinatedRequest& coordinated, const ReadQuery& query) {
  if (!query.is_point_read || !query.keys_are_records)
    return check_against_pending_writes(scans_.read(coordinated, query), query.keys,
                                        query.keys_are_records);
  return query.keys.size() == 1 ? get(coordinated, query.keys[0], query.row_size)
                                : get_each(coordinated, query.keys, query.row_size);
}

Task<Reply> Table::get_each(CoordinatedRequest coordinated, std::span<const Key> keys, Bytes size) {
  Join<Reply> all{simulation(), keys.size()};
  begin_batch();
  for (const Key& key : keys) start_in_parallel(*this, get(coordinated, key, size), all.branch());
  const std::uint32_t partitions = send_batches();
  co_await all.first();
  if (simulation().history() != nullptr) simulation().history()->reads_merged(all.answers());
  Reply reply = merge_into_one_access(all.answers(), true, size, read_counts_);
  reply.partitions_touched = partitions;
  co_return reply;
}

void Table::add_pending_write(PendingWrites::Entry& entry, const Key& record) {
  entry = {shards_.partition_key(record), record, simulation().now()};
  pending_.add(entry);
  if (CachedPages* pages = cached_pages()) pages->mark_lists_stale(entry.partition_key);
}

Task<Reply> Table::check_against_pending_writes(Task<Reply> read, std::span<const Key> keys,
                                                bool are_records) {
  if (pending_.empty()) return read;
  const PendingWrites::Entry* missed = nullptr;
  for (const Key& key : keys) {
    const auto* oldest = pending_.oldest(shards_.partition_key(key), are_records ? &key : nullptr);
    if (oldest != nullptr && (missed == nullptr || oldest->acknowledged < missed->acknowledged))
      missed = oldest;
  }
  if (missed == nullptr) return read;
  return count_as_stale(std::move(read), *missed);
}

Task<Reply> Table::count_as_stale(Task<Reply> read, PendingWrites::Entry missed) {
  const Reply of_index = co_await read;
  Reply reply = of_index;
  reply.stale = std::max(1ns, simulation().now() - missed.acknowledged);
  if (!reply.is_success() || reply.stale <= of_index.stale) co_return of_index;
  read_counts_.stale_reads += of_index.stale == 0ns ? 1 : 0;
  read_counts_.staleness += reply.stale - of_index.stale;
  if (RunHistory* history = simulation().history())
    history->reads_merged(std::array{of_index, reply});
  // A cache may keep this reply.
  if (CachedPages* pages = cached_pages()) pages->mark_lists_stale(missed.partition_key);
  co_return reply;
}

bool Table::admit_and_count(const CoordinatedRequest& coordinated,
                            std::span<const ReadAccess> accesses, Bytes row_size) {
  if (mitigations_ != nullptr &&
      !mitigations_->admit_scan(*coordinated.attempt, accesses, row_size))
    return false;
  for (const ReadAccess& access : accesses) {
    scan_totals_.bytes += static_cast<double>(access.rows) * static_cast<double>(row_size.count);
    if (!access.is_keyed) {
      ++scan_totals_.unkeyed_accesses;
      continue;
    }
    route_and_count_request(coordinated, access.key, [&] {
      const AccessWork work = work_of_scan(shards_, access.rows, row_size);
      return Duration{
          round_capped(work.access_ns * static_cast<double>(access.seeks) + work.rows_ns,
                       Durations::kLongest.count())};
    });
  }
  return true;
}

void Table::count_inserts_of(OperationId operation) {
  inserting_operation_ = operation;
  shards_.inserted_.start_counting(shards_.cluster().counters());
}

void Table::count_insert(const Key& key) {
  if (shards_.versions().find(key) != Versions::kAbsent) return;
  shards_.inserted_.add(key);
  // A write may reach its leader or get its lock only after the next write of the key has begun.
  shards_.versions().find_or_add(key);
}

void Table::start() {
  replication_->start();
  shards_.start(partition_requests_);
}

void Table::handle_disk_loss(NodeId node) {
  shards_.versions().drop_versions_on_node(node);
  if (shards_.migrations_->is_first_table(shards_)) shards_.migrations_->handle_disk_loss(node);
  replication_->disk_lost(node);
  scans_.handle_disk_loss();
}

bool Table::choose_coordinator_of_salt(const Attempt& attempt, const Route& route, bool is_read,
                                       NodeId& coordinator) const {
  return choose_replica(attempt, mitigations_->route_to_coordinator(attempt, route, is_read),
                        is_read, coordinator);
}

void Table::append_keys_of_next_put(const Key& key, const Attempt& attempt,
                                    std::vector<Key>& keys) const {
  if (mitigations_ == nullptr) return keys.push_back(key);
  const SaltRange salts = mitigations_->next_salts(key, attempt, false);
  for (std::uint32_t i = 0; i < salts.count; ++i)
    keys.push_back(mitigations_->salted_record(key, salts.first + i));
}

bool Table::has_acknowledged_write(const Key& key) const {
  const Versions& versions = shards_.versions();
  const std::uint32_t salts = mitigations_ == nullptr ? 1 : mitigations_->salt_count(key);
  for (std::uint32_t salt = 0; salt < salts; ++salt) {
    const Versions::Index record =
        versions.find(salt == 0 ? key : mitigations_->salted_record(key, salt));
    if (record != Versions::kAbsent && versions.newest_acknowledged_version(record) != Version{})
      return true;
  }
  return false;
}

void Table::sample_partition_keys() {
  key_sampler_ = std::make_unique<PartitionKeySampler>(shards_);
  until_key_sample_ = PartitionKeySampler::kInterval;
  shards_.cluster().counters().call_when_warmup_ends([this] { key_sampler_->clear(); });
}

void Table::sample_partition_key(const Key& key, const Attempt& attempt) {
  if (key_sampler_ == nullptr) return;
  until_key_sample_ = PartitionKeySampler::kInterval;
  key_sampler_->add(key, attempt);
}

std::uint32_t Table::send_batches() {
  if (--batch_depth_ > 0) return 0;
  const std::uint32_t partitions = partition_count_;
  replication_->message_batcher().send_batches();
  return partitions;
}

bool Table::opens_subrequest_in_batch(const Route& route) {
  count_partition(route.partition);
  const std::size_t id = shards_.subrequest_id(route.partition, route.replicas);
  if (id >= last_batch_.size()) last_batch_.resize(id + 1);
  return std::exchange(last_batch_[id], batch_number_) != batch_number_;
}

std::vector<std::uint64_t> Table::request_counts_by_partition() const {
  const LargeVector<std::uint64_t>& since_start = partition_requests_.counts();
  std::vector<std::uint64_t> requests(since_start.begin(), since_start.end());
  for (std::size_t i = 0; i < before_measurement_.size(); ++i) {
    requests[i] -= before_measurement_[i];
  }
  requests.resize(std::max(requests.size(), shards_.placement().partitions()));
  return requests;
}

namespace {

/// Each node grows by its share of the table's `stored` bytes.
void report_growth(const std::vector<double>& stored, double added_bytes_per_s,
                   SystemReport& report) {
  const double total = std::accumulate(stored.begin(), stored.end(), 0.0);
  if (!(total > 0 && added_bytes_per_s > 0)) return;
  report.history_bytes.resize(stored.size());
  report.added_bytes_per_s.resize(stored.size());
  for (std::size_t i = 0; i < stored.size(); ++i) {
    report.history_bytes[i] += stored[i];
    report.added_bytes_per_s[i] += added_bytes_per_s * stored[i] / total;
  }
}

}  // namespace

void Table::accumulate(const Workload& workload, OperationId insert, double bytes_per_insert) {
  const std::vector<double> rates = workload.history().per_s;
  if (insert.index() >= rates.size()) return;
  const double with_overhead =
      std::fmax(ratio(shards_.record_size().count, shards_.setup_.value_size.count), 1);
  shards_.added_bytes_per_s_ = rates[insert.index()] * bytes_per_insert * with_overhead;
}

void Table::report(SystemReport& report) const {
  const ConsistencyCounters& c = replication_->consistency_counters();
  report.reads += c.reads;
  report.stale_reads += c.stale_reads;
  report.staleness += c.staleness;
  report.acknowledged_writes += c.writes;
  report.acknowledged_writes_lost += shards_.lost_write_count(replication_->kept_for_others());
  report.visibility.add(c.visibility);
  report.session_reads += c.session_reads;
  report.monotonic_violations += c.monotonic_violations;
  replication_->report(report);

  const TableWork& work = shards_.work_counters();
  report.bytes_written += work.written;
  report.bytes_stored += work.stored;
  report.bytes_read += work.read;
  Mitigations::apply_client_view_corrections(report, read_counts_);
  report.bytes_fetched += work.fetched;
  report.scatter_seeks += work.scatter_seeks;
  report.unplaced_work += work.unplaced;
  report.unplaced_requests += work.scan_parts;
  const ReplicationConfig& replication = shards_.config().replication;
  if (!replication.is_leaderless()) {
    // Clients send requests to leaders, except for reads that followers may answer.
    const bool leaders_read = replication.leader.reads != LeaderReads::follower;
    report.leaders_work +=
        work.led + work.routed[0] + (leaders_read ? work.routed[1] : Duration{0});
    report.leaders_requests += work.led_reads;
  }
  const std::vector<double> stored =
      report.wants_storage ? shards_.storage_bytes() : std::vector<double>{};
  report.storage_bytes.resize(stored.size());
  for (std::size_t i = 0; i < stored.size(); ++i) report.storage_bytes[i] += stored[i];
  report_growth(stored, shards_.added_bytes_per_s_ * replication.replicas, report);
  if (report.wants_storage && report.wants_planned_storage) {
    const std::vector<double> planned =
        shards_.rebalancer().is_migrating() ? shards_.planned_storage_bytes() : stored;
    report.planned_storage_bytes.resize(planned.size());
    for (std::size_t i = 0; i < planned.size(); ++i) report.planned_storage_bytes[i] += planned[i];
  }
  std::ranges::copy(request_counts_by_partition(), std::back_inserter(report.partition_requests));
  if (shards_.migrations_->is_first_table(shards_)) shards_.migrations_->report(report);
  report.thrash = std::max(report.thrash, shards_.balancer().undone_move_fraction());
}

}  // namespace shardsim
