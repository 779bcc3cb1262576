#include "models/table/routing/key_extremes.h"

#include <algorithm>
#include <vector>

namespace shardsim {

namespace {

/// The share of a query's rows that have the hottest combination of values in `columns`.
/// `per_salt` says whether a request addresses only one salt.
double hottest_share_of_rows(const TablePlan& plan, std::size_t operation, const KeyLayout& layout,
                             ColumnSet columns, bool per_salt) {
  const TableConfig& config = plan.config();
  const QueryConfig& query = config.queries[operation];
  const RowModel& rows = plan.row_model();
  const auto all = static_cast<double>(config.rows);
  // The query chooses among this many newest rows.
  double eligible = query.last ? static_cast<double>(rows.rows_in_last(*query.last)) : all;
  if (query.recent > 0) eligible = std::min(static_cast<double>(query.recent), all);
  if (query.insert) eligible = 1;

  ColumnSet stationary = 0;
  double monotonic_share = 1;
  const std::vector<std::size_t>& key = layout.shard_key_column_indexes();
  for (std::size_t i = 0; i < key.size(); ++i) {
    const ColumnConfig& column = config.columns[key[i]];
    const bool is_ordered = i >= layout.hashed_column_count();
    const bool is_unique =
        column.has_unique_values() || (is_ordered && column.kind == ColumnKind::time);
    if (!has_column(columns, key[i])) continue;
    if (!column.is_monotonic() || (is_unique && !is_ordered)) {
      stationary |= set_of_column(key[i]);
    } else if (is_unique) {
      // No split divides the inserts at the end of an ordered column, whatever columns follow.
      monotonic_share = 1 / eligible;
      break;
    } else {
      const double rows_per_value = rows.column_value_of_row({}, key[i]).share * all;
      monotonic_share = std::min(monotonic_share, rows_per_value / eligible);
    }
  }
  const double share = layout.largest_row_fraction(stationary, per_salt) * monotonic_share;
  if (query.insert) return share;
  const std::size_t id = plan.query_plan(operation).id_column;
  const double hottest_row =
      id == RowModel::kNoColumn || query.recent > 0
          ? 0
          : rows.column_value_distribution(id).value_at_popularity_rank(0).share;
  return std::max(hottest_row + (1 - hottest_row) * share, 1 / eligible);
}

/// The share of a query's requests that read the hottest key of the layout that routes the query.
double hottest_share_of_routed_reads(const TablePlan& plan, std::size_t operation) {
  const QueryPlan& query_plan = plan.query_plan(operation);
  const KeyRoute& route = query_plan.route;
  const KeyLayout& layout = plan.key_layouts()[query_plan.layout];
  const std::vector<std::size_t>& key = layout.shard_key_column_indexes();
  // Every request reads all enumerated values and the newest time bucket.
  ColumnSet columns = layout.column_set(route.prefix);
  for (const std::size_t i : route.enumerated) columns &= ~set_of_column(key[i]);
  if (const auto time = layout.time_column_index()) columns &= ~set_of_column(key[*time]);
  const double share = hottest_share_of_rows(plan, operation, layout, columns,
                                             query_plan.id_column != RowModel::kNoColumn) *
                       (route.window.is_newest ? 1 : route.window.fraction);
  const bool is_equal_in_list = (columns & ~query_plan.matched_columns) == 0;
  return std::min(share * (is_equal_in_list ? 1 : plan.config().queries[operation].list_length()),
                  1.0);
}

/// The share of a query's requests that fetch a row of the table's hottest key after an index read.
double hottest_share_of_fetches(const TablePlan& plan, std::size_t operation) {
  const KeyLayout& table = plan.key_layouts()[0];
  const QueryConfig& query = plan.config().queries[operation];
  const double share = hottest_share_of_rows(plan, operation, table, table.column_set(), true);
  if ((table.column_set() & ~plan.query_plan(operation).matched_columns) == 0) return share;
  const double matching = plan.matching_rows(operation, {}) * query.list_length();
  return std::min(
      share * (query.is_aggregate() ? matching : std::min<double>(matching, query.row_limit())),
      1.0);
}

}  // namespace

PartitionKeyExtremes table_key_extremes(const TablePlan& plan,
                                        std::span<const double> operation_shares) {
  const TableConfig& config = plan.config();
  const auto bytes_of = [&](Bytes record) {
    return static_cast<double>(config.rows) * static_cast<double>(record.count);
  };
  PartitionKeyExtremes extremes{.table_bytes = bytes_of(config.row_size)};
  for (std::size_t i = 0; i < plan.key_layouts().size(); ++i) {
    const KeyLayout& layout = plan.key_layouts()[i];
    double reads = 0;
    double writes = 0;
    for (std::size_t op = 0; op < operation_shares.size(); ++op) {
      const QueryConfig& query = config.queries[op];
      const QueryPlan& query_plan = plan.query_plan(op);
      const double share = operation_shares[op];
      if (share == 0) continue;
      if (query.insert || (query.update && plan.holds_rows(i))) {
        writes += share * query.written_rows() *
                  hottest_share_of_rows(plan, op, layout, layout.column_set(), true);
      }
      if (query.insert || query_plan.path == AccessPath::scatter) continue;
      if (query_plan.layout == i) {
        reads += share * hottest_share_of_routed_reads(plan, op);
      } else if (i == 0 && !plan.holds_rows(query_plan.layout)) {
        reads += share * hottest_share_of_fetches(plan, op);
      }
    }
    extremes.largest_bytes =
        std::max(extremes.largest_bytes,
                 layout.largest_partition_row_fraction() * bytes_of(plan.record_size(i)));
    extremes.read_share = std::max(extremes.read_share, reads);
    extremes.write_share = std::max(extremes.write_share, writes);
  }
  return extremes;
}

}  // namespace shardsim
