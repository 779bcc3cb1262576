// ShardedTable: inserts and updates. An update changes no indexed column, so it writes only the
// indexes that hold the row.
#include <algorithm>
#include <iterator>

#include "models/table/execution/sharded_table.h"

namespace shardsim {

namespace {

Bytes written_size_per_row(const Request& request, const QueryConfig& query) {
  return Bytes{request.written_size().count / query.written_rows()};
}

}  // namespace

Write ShardedTable::row_write(const Request& request, std::uint32_t row_index) const {
  const Key key =
      row_index == 0 ? request.key : record_key_of(workload_.batch_row(request, row_index), 0);
  const QueryConfig& query = query_config_of(request);
  if (!query.insert) return {tables_[0], key, written_size_per_row(request, query)};
  return {tables_[0], key, plan_.row_size_with_local_indexes(),
          static_cast<std::uint16_t>(1 + plan_.local_index_count())};
}

DueIndexWrites<RowIndexWrites> ShardedTable::index_writes(const Request& request,
                                                          std::uint32_t row_index) const {
  DueIndexWrites<RowIndexWrites> due;
  const QueryConfig& query = query_config_of(request);
  const TableRow row = workload_.batch_row(request, row_index);
  for (std::size_t i = 1; i < tables_.size(); ++i) {
    const TableIndexConfig& index = plan_.global_index_config(i);
    if (!query.insert && !index.covering) continue;
    (index.kind == TableIndexKind::async ? due.later : due.now)
        .add(tables_[i], record_key_of(row, i),
             index.covering ? written_size_per_row(request, query) : TableConfig::kIndexEntry);
  }
  return due;
}

DueIndexWrites<RowIndexWrites> ShardedTable::index_writes_after(
    const Request& request, [[maybe_unused]] const Write& record,
    [[maybe_unused]] const Reply& written) {
  return index_writes(request, 0);
}

void ShardedTable::written_by(const Request& request, std::vector<Write>& writes) const {
  for (std::uint32_t i = 0; i < query_config_of(request).written_rows(); ++i) {
    writes.push_back(row_write(request, i));
    const DueIndexWrites<RowIndexWrites> due = index_writes(request, i);
    for (const RowIndexWrites* entries : {&due.now, &due.later}) {
      std::ranges::copy(entries->pending_writes(), std::back_inserter(writes));
    }
  }
}

Task<Reply> ShardedTable::write_rows(const CoordinatedRequest& coordinated) {
  const Request& r = coordinated.request();
  if (query_config_of(r).written_rows() > 1) return write_batch_of_rows(coordinated);
  const Write write = row_write(r, 0);
  if (tables_.size() == 1)
    return tables_[0]->put(coordinated, write.key, write.size, write.records);
  return outbox_.write_with_indexes<RowIndexWrites>(coordinated, write, this);
}

/// Outbox::write_with_indexes() for several rows: one batch for the rows, then one for their
/// synchronous index entries.
Task<Reply> ShardedTable::write_batch_of_rows(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  const std::uint32_t rows = query_config_of(r).written_rows();
  const NodeId coordinator = coordinated.coordinator;
  const std::uint32_t incarnation = cluster_[coordinator].incarnation();
  batch_.clear();
  for (std::uint32_t i = 0; i < rows; ++i) batch_.push_back(row_write(r, i));
  Reply done = co_await run_batch(coordinated, Access::write);
  if (!done.is_success() || tables_.size() == 1) co_return done;

  batch_.clear();
  for (std::uint32_t i = 0; i < rows; ++i) {
    const DueIndexWrites<RowIndexWrites> due = index_writes(r, i);
    std::ranges::copy(due.now.pending_writes(), std::back_inserter(batch_));
  }
  bool is_indexed = true;
  if (!batch_.empty()) {
    const Reply indexed = co_await run_batch(coordinated, Access::write);
    is_indexed = indexed.is_success() && cluster_[coordinator].incarnation() == incarnation;
    const std::uint32_t subrequests = done.partitions_touched + indexed.partitions_touched;
    done = indexed.plus_latency_of(done);
    done.partitions_touched = subrequests;
  }
  if (!is_indexed || config_.has_index(TableIndexKind::async))
    deliver_index_entries_in_background(coordinated, is_indexed);
  co_return done;
}

/// Delivers the asynchronous index entries of a batch, and its synchronous ones unless it
/// `is_indexed`.
void ShardedTable::deliver_index_entries_in_background(const CoordinatedRequest& coordinated,
                                                       bool is_indexed) {
  const Request& r = coordinated.request();
  const std::uint32_t rows = query_config_of(r).written_rows();
  for (std::uint32_t i = 0; i < rows; ++i) {
    const DueIndexWrites<RowIndexWrites> due = index_writes(r, i);
    if (!is_indexed) deliver_from_outbox(coordinated, due.now);
    deliver_from_outbox(coordinated, due.later);
  }
}

void ShardedTable::deliver_from_outbox(const CoordinatedRequest& coordinated,
                                       const RowIndexWrites& writes) {
  if (writes.n == 0) return;
  outbox_.deliver_in_background(*coordinated.attempt, coordinated.coordinator, writes);
  // The next delivery copies the attempt too, and needs other random draws.
  for (std::uint32_t i = 0; i < writes.n; ++i) coordinated.attempt->next_table_operation_number();
}

Task<Reply> ShardedTable::update_rows(CoordinatedRequest coordinated) {
  const Reply found = co_await read_rows(coordinated);
  if (!found.is_success()) co_return found;
  const Reply written = co_await write_rows(coordinated);
  Reply both = merge_read_and_write_replies(found, written);
  const Request& r = coordinated.request();
  if (const std::uint32_t rows = query_config_of(r).written_rows(); rows > 1) {
    // The partitions of the rows count once, although they are read and written.
    seek_keys_.clear();
    for (std::uint32_t i = 0; i < rows; ++i) seek_keys_.push_back(row_write(r, i).key);
    both.partitions_touched -=
        std::min(count_subrequests(*tables_[0], seek_keys_), written.partitions_touched) - 1;
  }
  co_return both;
}

}  // namespace shardsim
