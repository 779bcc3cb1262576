#include "models/table/routing/query_router.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace shardsim {

TimeBuckets QueryRouter::time_buckets(const Request& request) const {
  const QueryPlan& plan = plan_.query_plan(request.operation.index());
  if (!plan_.key_layouts()[plan.layout].time_column_index()) return {};
  const QueryConfig& query = query_of(request);
  const RowModel& rows = plan_.row_model();
  const Duration now = request.intended_start - kStart;
  const Interval all{rows.time_bucket_at(query.last ? now - *query.last : -plan_.config().history),
                     rows.time_bucket_at(now)};
  if (!plan.route.walks_buckets) return {all};
  // Matching rows are spread evenly over time.
  const double needed = std::min(query.row_limit() / workload_.matching_rows(request), 1.0);
  const Duration span{
      static_cast<std::int64_t>(needed * static_cast<double>(plan_.time_range(query).count()))};
  const std::uint64_t oldest = needed < 1 ? rows.time_bucket_at(now - span) : all.first;
  if (query.last && oldest <= all.first) return {all};
  return {{oldest, all.last}, true};
}

double QueryRouter::matching_rows_since(const Request& request, std::uint64_t bucket) const {
  const Duration span =
      request.intended_start - kStart - plan_.row_model().start_of_time_bucket(bucket);
  return workload_.matching_rows(request) *
         std::min(seconds(span) / seconds(plan_.time_range(query_of(request))), 1.0);
}

std::uint64_t QueryRouter::position_in_bucket(const Request& request, std::uint64_t bucket) const {
  const KeyLayout& layout = plan_.key_layouts()[plan_.query_plan(request.operation.index()).layout];
  const TableRow row = workload_.target_row_of_request(request);
  KeyLayout::Values values = layout.key_values_of(row);
  if (const std::optional<std::size_t> time = layout.time_column_index()) values[*time] = bucket;
  return layout.partition_key_position(values, layout.salt_index_of_row(row, values));
}

bool QueryRouter::plan_seeks(const Request& request, Interval buckets,
                             std::vector<Interval>& seeks) const {
  const QueryPlan& plan = plan_.query_plan(request.operation.index());
  const KeyLayout& layout = plan_.key_layouts()[plan.layout];
  const std::optional<std::size_t> time = layout.time_column_index();
  const std::uint32_t list_length = query_of(request).list_length();
  const std::size_t max_seeks = std::max<std::size_t>(kMaxSeeks, list_length);
  seeks.clear();
  for (std::uint32_t i = 0; i < list_length; ++i) {
    const TableRow row = workload_.batch_row(request, i);
    KeyLayout::Values values = layout.key_values_of(row);
    const std::size_t before = seeks.size();
    for (std::uint64_t bucket = buckets.first; bucket <= buckets.last; ++bucket) {
      if (time) values[*time] = bucket;
      add_seeks(plan, row, values, seeks);
      if (seeks.size() - before > kMaxSeeks) return false;
    }
  }
  // The values of a list may repeat, or lie outside the key; a pinned value has one interval.
  if (list_length > 1 || plan.path == AccessPath::prefix) {
    const auto bounds = [](const Interval& seek) { return std::pair{seek.first, seek.last}; };
    std::ranges::sort(seeks, {}, bounds);
    seeks.erase(std::ranges::unique(seeks, {}, bounds).begin(), seeks.end());
  }
  return seeks.size() <= max_seeks;
}

void QueryRouter::add_seeks(const QueryPlan& plan, const TableRow& row, KeyLayout::Values values,
                            std::vector<Interval>& seeks) const {
  const KeyLayout& layout = plan_.key_layouts()[plan.layout];
  const KeyRoute& route = plan.route;
  const bool knows_salt = plan.id_column != RowModel::kNoColumn;
  for (std::uint64_t combination = 0; combination < route.combinations; ++combination) {
    std::uint64_t digits = combination;
    for (const std::size_t i : route.enumerated) {
      const std::uint64_t base =
          plan_.row_model().initial_distinct_value_count(layout.shard_key_column_indexes()[i]);
      values[i] = digits % base;
      digits /= base;
    }
    const std::uint32_t salts = knows_salt ? 1 : layout.salt_count(values);
    for (std::uint32_t i = 0; i < salts; ++i) {
      const std::uint32_t salt = knows_salt ? layout.salt_index_of_row(row, values) : i;
      if (plan.path == AccessPath::prefix) {
        seeks.push_back(layout.positions_with_prefix(values, route.prefix, salt, route.window));
      } else {
        const std::uint64_t position = layout.partition_key_position(values, salt);
        seeks.push_back({position, position});
      }
    }
  }
}

RowsToScan QueryRouter::rows_to_scan(const Request& request) const {
  const QueryConfig& query = query_of(request);
  const auto matching = static_cast<std::uint32_t>(
      std::min<double>(workload_.matching_rows(request) + 0.5, UINT32_MAX));
  if (!query.is_aggregate()) {
    return {matching,
            {.rows_read = query.row_limit(),
             .is_point_read = query.read_write_or_scan_access() != Access::scan}};
  }
  const QueryPlan& plan = plan_.query_plan(request.operation.index());
  const double groups = std::min<double>(plan.groups, matching);
  if (plan.is_pushed_down) {
    return {matching, {.rows_returned = query.row_limit(), .groups_per_row = groups / matching}};
  }
  // Every shard may have a part of every group, and none can tell which groups are in the result.
  return {matching, {.rows_returned = static_cast<std::uint32_t>(groups)}};
}

}  // namespace shardsim
