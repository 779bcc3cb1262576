#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "models/store/collections.h"
#include "models/store/index_writes.h"
#include "models/store/outbox.h"
#include "models/store/service.h"
#include "models/table/execution/record_batch.h"
#include "models/table/execution/table_workload.h"
#include "models/table/routing/query_router.h"

namespace shardsim {

using RowIndexWrites = IndexWrites<TableConfig::kMaxIndexes>;

/// The table system: one table, partitioned by its shard key, and a table for each global index.
/// TablePlan and QueryRouter decide how a query reaches its rows; this class executes it.
class ShardedTable final : public Service, private IndexMaintainer<RowIndexWrites> {
 public:
  ShardedTable(const StoreConfig& store, std::span<const Operation> operations,
               const SystemInput& input);

  void report(SystemReport& report) const override;
  void describe_metrics(MetricSink& sink) const override;
  /// Describes the metrics without a run.
  static void describe_blank_metrics(MetricSink& sink);

 protected:
  Route home(const Request& request) override;
  Task<Reply> perform(CoordinatedRequest coordinated) override;
  bool charges_capacity_by_request_key() const override { return false; }
  void written_by(const Request& request, std::vector<Write>& writes) const override;

 private:
  const QueryPlan& query_plan_of(const Request& request) const {
    return plan_.query_plan(request.operation.index());
  }
  const QueryConfig& query_config_of(const Request& request) const {
    return config_.queries[request.operation.index()];
  }
  /// The record of the request's row in the table or index that its query uses.
  Key record_key_for_lookup(const Request& request) const {
    return query_plan_of(request).layout == 0
               ? request.key
               : TableWorkload::record_key(request.system_payload().hash,
                                           request.system_payload().position);
  }
  Key record_key_of(const TableRow& row, std::size_t layout) const {
    return TableWorkload::record_key(row.number,
                                     plan_.key_layouts()[layout].partition_key_position_of(row));
  }
  /// The number of nodes, or of partitions if each gets its own subrequest, that hold `keys`.
  std::uint32_t count_subrequests(const Table& table, std::span<const Key> keys);
  /// Reads or writes the records of batch_, with one subrequest per table and node or partition.
  Task<Reply> run_batch(const CoordinatedRequest& coordinated, Access access) {
    return run_record_batch(cluster_, coordinated, access, tables_, batch_);
  }

  // Reads; see table_reads.cpp.

  /// Whether a single-row read ends with a get of the row's record in the table.
  bool needs_base_row_read(const Request& request) const;
  /// Whether the request's IN list identifies single rows, which it then gets in one batch.
  bool lists_row_ids(const Request& request) const;
  Task<Reply> read_rows(const CoordinatedRequest& coordinated);
  Task<Reply> read_row_with_version(CoordinatedRequest coordinated);
  Task<Reply> aggregate_rows(CoordinatedRequest coordinated);
  /// Reads the matching records of the table or index that the query's plan names.
  Task<Reply> read_records(const CoordinatedRequest& coordinated);
  Task<Reply> get_listed_rows(const CoordinatedRequest& coordinated, std::size_t layout);
  Task<Reply> walk_buckets(CoordinatedRequest coordinated, Interval buckets);
  Task<Reply> scan_seeks(const CoordinatedRequest& coordinated, const RowsToScan& rows);
  Task<Reply> scan_seek_keys(CoordinatedRequest coordinated, std::size_t layout, RowsToScan rows);
  Task<Reply> read_through_index(CoordinatedRequest coordinated);
  /// Reads the rows that index entries point to.
  Task<Reply> fetch_indexed_rows(const CoordinatedRequest& coordinated);

  // Writes; see table_writes.cpp.

  /// The write of the request's i-th row to the table, and its writes to the global indexes.
  Write row_write(const Request& request, std::uint32_t row_index) const;
  DueIndexWrites<RowIndexWrites> index_writes(const Request& request,
                                              std::uint32_t row_index) const;
  DueIndexWrites<RowIndexWrites> index_writes_after(const Request& request, const Write& record,
                                                    const Reply& written) override;
  Task<Reply> write_rows(const CoordinatedRequest& coordinated);
  Task<Reply> write_batch_of_rows(CoordinatedRequest coordinated);
  void deliver_index_entries_in_background(const CoordinatedRequest& coordinated, bool is_indexed);
  void deliver_from_outbox(const CoordinatedRequest& coordinated, const RowIndexWrites& writes);
  Task<Reply> update_rows(CoordinatedRequest coordinated);

  const TableWorkload& workload_;
  const TablePlan& plan_;
  const TableConfig& config_;
  QueryRouter router_;
  bool has_mitigations_;
  std::vector<Table*> tables_;  ///< in the order of TablePlan::key_layouts()
  Outbox outbox_;
  // Scratch buffers, reused so that requests do not allocate. A task reads them before it suspends.
  std::vector<Interval> seeks_;
  std::vector<Key> seek_keys_;
  std::vector<std::uint32_t> subrequest_ids_;
  std::vector<Write> batch_;
};

}  // namespace shardsim
