#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "models/store/scans.h"
#include "models/table/execution/table_workload.h"

namespace shardsim {

/// The time buckets that a request reads.
struct TimeBuckets {
  Interval numbers{};
  bool is_sequential{};  ///< whether they are read one by one, the newest first
};

/// The rows that match a request, and how many of them each subrequest reads and returns.
struct RowsToScan {
  std::uint32_t matching{};
  ScanLimits limits{};
};

/// Applies a query's plan to the values of one request: where in its table or index the request
/// seeks, and for how many rows. It sends nothing and knows no nodes.
class QueryRouter {
 public:
  /// A request that would need more seeks, and more than its IN list has values, becomes a
  /// scatter-gather instead.
  static constexpr std::size_t kMaxSeeks = 256;

  explicit QueryRouter(const TableWorkload& workload)
      : workload_(workload), plan_(workload.table_plan()) {}

  /// Whether one partition key follows from the request's values, or from each value of its IN
  /// list.
  bool knows_partition_key(const Request& request) const {
    const QueryPlan& plan = plan_.query_plan(request.operation.index());
    const KeyLayout& layout = plan_.key_layouts()[plan.layout];
    if (plan.path != AccessPath::key || layout.time_column_index() ||
        !plan.route.enumerated.empty()) {
      return false;
    }
    // The salt of a split value follows from the row's id.
    return !plan_.config().split.on || plan.id_column != RowModel::kNoColumn ||
           layout.salt_count(layout.key_values_of(workload_.target_row_of_request(request))) == 1;
  }
  /// The single bucket 0 if the key hashes no time column.
  TimeBuckets time_buckets(const Request& request) const;
  /// The expected number of matching rows in this time bucket and all later ones.
  double matching_rows_since(const Request& request, std::uint64_t bucket) const;
  /// The position of the request's row if that row were in this time bucket.
  std::uint64_t position_in_bucket(const Request& request, std::uint64_t bucket) const;
  /// Replaces `seeks` with the distinct intervals of positions that the request reads in these
  /// buckets; a whole key is an interval of one position. False if there are too many.
  bool plan_seeks(const Request& request, Interval buckets, std::vector<Interval>& seeks) const;
  RowsToScan rows_to_scan(const Request& request) const;

 private:
  const QueryConfig& query_of(const Request& request) const {
    return plan_.config().queries[request.operation.index()];
  }
  /// Appends the seeks for the values of one row in one bucket.
  void add_seeks(const QueryPlan& plan, const TableRow& row, KeyLayout::Values values,
                 std::vector<Interval>& seeks) const;

  const TableWorkload& workload_;
  const TablePlan& plan_;
};

}  // namespace shardsim
