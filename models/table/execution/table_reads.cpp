// ShardedTable: reads.
#include <algorithm>

#include "models/table/execution/sharded_table.h"

namespace shardsim {

bool ShardedTable::needs_base_row_read(const Request& request) const {
  const std::size_t layout = query_plan_of(request).layout;
  return layout == 0 ? router_.knows_partition_key(request) : !plan_.holds_rows(layout);
}

bool ShardedTable::lists_row_ids(const Request& request) const {
  const QueryConfig& query = query_config_of(request);
  return !query.in.empty() && query_plan_of(request).id_column != RowModel::kNoColumn;
}

Task<Reply> ShardedTable::read_rows(const CoordinatedRequest& coordinated) {
  return plan_.holds_rows(query_plan_of(coordinated.request()).layout)
             ? read_records(coordinated)
             : read_through_index(coordinated);
}

/// Scans and index entries don't have the version of the row, which a cache needs to count stale
/// hits.
Task<Reply> ShardedTable::read_row_with_version(CoordinatedRequest coordinated) {
  const Versions& versions = tables_[0]->shards().versions();
  const Versions::Index record = versions.find(coordinated.request().key);
  const Version version =
      record == Versions::kAbsent ? Version{} : versions.newest_acknowledged_version(record);
  Reply found = co_await read_rows(coordinated);
  found.version = version.value;
  co_return found;
}

/// The request is charged for the rows that it reads, but its reply has only the groups.
Task<Reply> ShardedTable::aggregate_rows(CoordinatedRequest coordinated) {
  const Reply found = co_await read_rows(coordinated);
  Request& r = coordinated.attempt->request;
  r.rows = static_cast<std::uint32_t>(
      std::min<double>(query_plan_of(r).groups, std::min(r.rows, query_config_of(r).row_limit())));
  co_return found;
}

Task<Reply> ShardedTable::read_records(const CoordinatedRequest& coordinated) {
  const Request& r = coordinated.request();
  const QueryPlan& plan = query_plan_of(r);
  const QueryConfig& query = query_config_of(r);
  Table& table = *tables_[plan.layout];
  const Bytes size = plan_.record_size(plan.layout);
  if (router_.knows_partition_key(r)) {
    if (lists_row_ids(r)) return get_listed_rows(coordinated, plan.layout);
    if (query.in.empty() && !query.is_aggregate()) {
      if (access_of(r) != Access::scan)
        return table.get(coordinated, record_key_for_lookup(r), size);
      seek_keys_.assign(1, record_key_for_lookup(r));
      return table.scan_partitions_of_keys(coordinated, seek_keys_, r.rows, size);
    }
  }
  RowsToScan rows = router_.rows_to_scan(r);
  // Index entries are not aggregated; the rows that they point to are.
  if (!plan_.holds_rows(plan.layout)) {
    rows.limits = {.rows_read = rows.limits.rows_read, .is_point_read = rows.limits.is_point_read};
  }
  if (plan.path != AccessPath::scatter) {
    const TimeBuckets buckets = router_.time_buckets(r);
    if (router_.plan_seeks(r, buckets.numbers, seeks_)) {
      return buckets.is_sequential ? walk_buckets(coordinated, buckets.numbers)
                                   : scan_seeks(coordinated, rows);
    }
  }
  return table.scan_all(coordinated, rows.matching, size, rows.limits);
}

Task<Reply> ShardedTable::get_listed_rows(const CoordinatedRequest& coordinated,
                                          std::size_t layout) {
  const Request& r = coordinated.request();
  batch_.clear();
  for (std::uint32_t i = 0; i < query_config_of(r).list_length(); ++i) {
    batch_.push_back({tables_[layout], record_key_of(workload_.batch_row(r, i), layout),
                      plan_.record_size(layout)});
  }
  coordinated.attempt->rows_received += static_cast<std::uint32_t>(batch_.size());
  return run_batch(coordinated, Access::read);
}

/// Reads the newest bucket, then each older one for the rows that are still missing.
Task<Reply> ShardedTable::walk_buckets(CoordinatedRequest coordinated, Interval buckets) {
  const Request& r = coordinated.request();
  const std::uint32_t limit = query_config_of(r).row_limit();
  Reply all{.failure = Failure::none, .partitions_touched = 0};
  std::uint32_t found = 0;
  for (std::uint64_t bucket = buckets.last;; --bucket) {
    const auto total = static_cast<std::uint32_t>(
        std::min<double>(router_.matching_rows_since(r, bucket) + 0.5, UINT32_MAX));
    router_.plan_seeks(r, {bucket, bucket}, seeks_);
    const RowsToScan rows{total - found, {.rows_read = limit - std::min(found, limit)}};
    Reply step = co_await scan_seeks(coordinated, rows);
    step.partitions_touched += all.partitions_touched;
    all = step.plus_latency_of(all);
    if (!all.is_success() || bucket == buckets.first) co_return all;
    found = total;
  }
}

/// Scans seeks_ in the table or index that the query's plan names.
Task<Reply> ShardedTable::scan_seeks(const CoordinatedRequest& coordinated,
                                     const RowsToScan& rows) {
  const QueryPlan& plan = query_plan_of(coordinated.request());
  if (plan.path == AccessPath::prefix) {
    return tables_[plan.layout]->scan_intervals(coordinated, seeks_, rows.matching,
                                                plan_.record_size(plan.layout), rows.limits);
  }
  seek_keys_.clear();
  for (const Interval& seek : seeks_)
    seek_keys_.push_back(TableWorkload::record_key(0, seek.first));
  return scan_seek_keys(coordinated, plan.layout, rows);
}

/// Scans at seek_keys_. As in a scatter-gather, the keys of one subrequest count as one partition.
Task<Reply> ShardedTable::scan_seek_keys(CoordinatedRequest coordinated, std::size_t layout,
                                         RowsToScan rows) {
  Table& table = *tables_[layout];
  const std::uint32_t subrequests = count_subrequests(table, seek_keys_);
  Reply found = co_await table.scan_partitions_of_keys(coordinated, seek_keys_, rows.matching,
                                                       plan_.record_size(layout), rows.limits);
  found.partitions_touched = subrequests;
  co_return found;
}

Task<Reply> ShardedTable::read_through_index(CoordinatedRequest coordinated) {
  const Reply entries = co_await read_records(coordinated);
  if (!entries.is_success()) co_return entries;
  co_return merge_index_and_record_replies(entries, co_await fetch_indexed_rows(coordinated));
}

Task<Reply> ShardedTable::fetch_indexed_rows(const CoordinatedRequest& coordinated) {
  const Request& r = coordinated.request();
  const QueryConfig& query = query_config_of(r);
  if (lists_row_ids(r) || (query.update && !query.in.empty())) {
    return get_listed_rows(coordinated, 0);
  }
  if (access_of(r) != Access::scan) return tables_[0]->get(coordinated, r.key, config_.row_size);
  seek_keys_.clear();
  for (std::uint32_t i = 0; i < std::min<std::size_t>(r.rows, QueryRouter::kMaxSeeks); ++i) {
    const std::uint64_t position =
        plan_.key_layouts()[0].partition_key_position_of(workload_.result_row(r, i));
    seek_keys_.push_back(TableWorkload::record_key(0, position));
  }
  return scan_seek_keys(coordinated, 0,
                        query.is_aggregate() ? router_.rows_to_scan(r) : RowsToScan{r.rows});
}

}  // namespace shardsim
