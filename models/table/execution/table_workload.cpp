#include "models/table/execution/table_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>
#include <utility>

#include "models/store/collections.h"
#include "models/table/routing/pinned_placement.h"

namespace shardsim {

std::optional<Key> InitialRows::key(std::uint64_t key_index) const {
  return TableWorkload::record_key(
      key_index, plan_.key_layouts()[layout_].partition_key_position_of({.number = key_index}));
}

std::vector<std::uint64_t> InitialRows::sorted_positions() const {
  constexpr std::uint64_t kSampledRows = 65'536;
  const KeyLayout& layout = plan_.key_layouts()[layout_];
  if (sorted_positions_.empty() && !layout.has_random_key_per_row()) {
    const std::uint64_t rows = plan_.config().rows;
    const std::uint64_t sampled = std::min(rows, kSampledRows);
    for (std::uint64_t i = 0; i < sampled; ++i) {
      sorted_positions_.push_back(layout.partition_key_position_of({.number = i * rows / sampled}));
    }
    std::ranges::sort(sorted_positions_);
  }
  return sorted_positions_;
}

double InitialRows::partition_keys() const {
  // The shares of the hash space say nothing about dedicated nodes.
  return plan_.key_layouts()[layout_].has_random_key_per_row() && !plan_.config().pin.on ? count()
                                                                                         : 0;
}

// Indexes have no pinned keys, so they stay off the dedicated nodes.
std::unique_ptr<Placement> InitialRows::build_placement(const PlacementInput& input,
                                                        const BuildPlacement& strategy) const {
  const KeyLayout& table = plan_.key_layouts()[0];
  if (table.pinned_shard_key_value_count() == 0) return strategy(input);
  return std::make_unique<PinnedPlacement>(table.pinned_shard_key_value_count(),
                                           table.nodes_per_pinned_value(), input, strategy);
}

TableWorkload::TableWorkload(std::unique_ptr<Workload> base, const WorkloadInput& input,
                             const TableConfig& config, std::uint32_t replicas,
                             const TablePlacement& placement)
    : DerivedWorkload(std::move(base), input, "row"),
      plan_(config, replicas, input.seed, placement),
      popularity_(row_popularity()),
      stream_(input.seed, Purpose::row) {
  for (std::size_t i = 0; i < plan_.key_layouts().size(); ++i) initial_rows_.emplace_back(plan_, i);
}

/// Rows are equally popular, except to the queries that fix a unique column with a distribution. Of
/// several such columns, the one with the most popular row counts.
Popularity TableWorkload::row_popularity() const {
  const TableConfig& config = plan_.config();
  const auto rows = static_cast<double>(config.rows);
  const std::vector<double> shares = operation_shares();
  Popularity result{.groups = {{.share_each = 1 / rows, .keys = rows}}, .key_count = rows};
  for (std::size_t column = 0; column < config.columns.size(); ++column) {
    double requests = 0;
    for (std::size_t op = 0; op < shares.size(); ++op) {
      if (plan_.query_plan(op).id_column == column && config.queries[op].recent == 0) {
        requests += shares[op];
      }
    }
    const ValueDistribution& distribution = plan_.row_model().column_value_distribution(column);
    std::vector<PopularityGroup> groups = distribution.popularity_groups();
    if (distribution.size() < config.rows) {
      groups.push_back({.keys = static_cast<double>(config.rows - distribution.size())});
    }
    for (PopularityGroup& g : groups)
      g.share_each = requests * g.share_each + (1 - requests) / rows;
    if (groups[0].share_each > result.groups[0].share_each) result.groups = std::move(groups);
  }
  return result;
}

std::uint64_t TableWorkload::rows_eligible_for_query(const QueryConfig& query) const {
  const RowModel& rows = plan_.row_model();
  if (query.recent > 0) return std::min(query.recent, rows.row_count());
  return query.last ? rows.rows_in_last(*query.last) : rows.row_count();
}

std::uint64_t TableWorkload::draw_row_number(const Request& request) {
  const QueryConfig& query = plan_.config().queries[request.operation.index()];
  RowModel& rows = plan_.row_model();
  if (!query.insert) {
    return choose_existing_row(request.operation.index(),
                               stream_.bits({.request = request.id.value}).a, rows.row_count());
  }
  const std::uint64_t first = rows.row_count();
  for (std::uint32_t i = 0; i < query.rows; ++i) rows.insert_row(request.intended_start);
  return first;
}

std::uint64_t TableWorkload::choose_existing_row(std::size_t operation, std::uint64_t bits,
                                                 std::uint64_t row_count) const {
  const QueryConfig& query = plan_.config().queries[operation];
  const RowModel& rows = plan_.row_model();
  const std::size_t id = plan_.query_plan(operation).id_column;
  if (id == RowModel::kNoColumn || query.recent > 0 ||
      plan_.config().columns[id].distribution.kind == ValueDistributionConfig::Kind::uniform) {
    return row_count - 1 -
           uniform_int_below(bits, std::min(rows_eligible_for_query(query), row_count));
  }
  // A multiplier that is a prime above the row count scatters the ranks over the initial rows
  // without collisions.
  constexpr std::uint64_t kPrime = (std::uint64_t{1} << 61) - 1;
  __extension__ using Uint128 = unsigned __int128;
  const std::uint64_t rank =
      rows.column_value_distribution(id).value_at_quantile(uniform_unit_interval(bits)).id;
  return static_cast<std::uint64_t>((Uint128{rank} * kPrime + rows.column_seed(id)) %
                                    plan_.config().rows);
}

const std::uint64_t* TableWorkload::store_trace_row_cell_hashes(RequestId request) {
  const std::span<const std::uint64_t> cells = last_row_cell_hashes();
  if (cells.empty()) return nullptr;
  const std::size_t at = request.value % kKeptRequests * cells.size();
  if (kept_cells_.size() <= at) kept_cells_.resize(at + cells.size());
  std::ranges::copy(cells, &kept_cells_[at]);
  newest_request_ = request.value;
  return &kept_cells_[at];
}

TableRow TableWorkload::target_row_of_request(const Request& request) const {
  TableRow row{.number = request.system_payload().hash};
  if (!kept_cells_.empty() && newest_request_ - request.id.value < kKeptRequests) {
    row.cells = &kept_cells_[request.id.value % kKeptRequests * plan_.config().columns.size()];
  }
  return row;
}

TableRow TableWorkload::result_row(const Request& request, std::uint32_t row_index) const {
  const std::size_t op = request.operation.index();
  if (row_index < plan_.config().queries[op].list_length()) return batch_row(request, row_index);
  TableRow row = target_row_of_request(request);
  row.match = row.number;
  row.matched_columns = plan_.query_plan(op).matched_columns;
  if (row.matched_columns == 0) row.cells = nullptr;
  row.number = plan_.row_model().row_count() - 1 -
               uniform_int_below(mix64(request.key.hash, HashStream::further_key, row_index),
                                 rows_eligible_for_query(plan_.config().queries[op]));
  return row;
}

TableRow TableWorkload::batch_row(const Request& request, std::uint32_t row_index) const {
  TableRow row = target_row_of_request(request);
  if (row_index == 0) return row;
  const std::size_t op = request.operation.index();
  row.match = row.number;
  row.matched_columns = plan_.query_plan(op).matched_columns;
  if (row.matched_columns == 0) row.cells = nullptr;
  if (plan_.config().queries[op].insert) {
    row.number += row_index;
    return row;
  }
  // The list must not change with the rows that are inserted while the request is in flight.
  const std::uint64_t row_count = std::max(plan_.config().rows, row.match + 1);
  const std::uint64_t bits = stream_.bits({.request = request.id.value}).b;
  row.number = choose_existing_row(op, mix64(bits, HashStream::further_key, row_index), row_count);
  return row;
}

double TableWorkload::matching_rows(const Request& request) const {
  const std::size_t op = request.operation.index();
  const QueryConfig& query = plan_.config().queries[op];
  double rows = 0;
  for (std::uint32_t i = 0; i < query.list_length(); ++i) {
    rows += plan_.matching_rows(op, batch_row(request, i));
  }
  // The shares of replayed values are unknown, so a replayed read finds all rows that it asks for.
  const bool is_replayed = target_row_of_request(request).cells != nullptr;
  return is_replayed && !query.is_aggregate() ? std::max<double>(rows, query.row_limit()) : rows;
}

double TableWorkload::mean_rows_of(OperationId scan) const {
  const QueryConfig& query = plan_.config().queries[scan.index()];
  if (!query.is_aggregate()) return query.row_limit();
  constexpr std::uint64_t kSampledRows = 1024;
  double rows = 0;
  for (std::uint64_t i = 0; i < kSampledRows; ++i) {
    rows += plan_.matching_rows(scan.index(), {.number = i * plan_.config().rows / kSampledRows});
  }
  return rows / kSampledRows * query.list_length();
}

std::uint64_t TableWorkload::row_id_cell_hash(const std::uint64_t* cells) const {
  const std::vector<ColumnConfig>& columns = plan_.config().columns;
  for (std::size_t i = 0; cells != nullptr && i < columns.size(); ++i) {
    if (cells[i] != 0 && columns[i].has_unique_values()) return mix64(cells[i], i);
  }
  return 0;
}

std::uint64_t TableWorkload::choose_target_row(const Request& request, TableRow& row) {
  const KeyLayout& layout = plan_.key_layouts()[0];
  row.cells = store_trace_row_cell_hashes(request.id);
  const Key id{.hash = row_id_cell_hash(row.cells)};
  if (id.hash == 0 || plan_.config().queries[request.operation.index()].insert) {
    row.number = draw_row_number(request);
    const std::uint64_t position = layout.partition_key_position_of(row);
    if (id.hash != 0) replayed_rows_.add(id) = {row.number, position};
    return position;
  }
  if (const ReplayedRow* inserted = replayed_rows_.find(id)) {
    row.number = inserted->number;
    return inserted->position;
  }
  row.number = uniform_int_below(id.hash, plan_.config().rows);
  return layout.partition_key_position_of(row);
}

void TableWorkload::shape(Request& request) {
  TableRow row;
  const std::uint64_t position = choose_target_row(request, row);
  const std::size_t layout = plan_.query_plan(request.operation.index()).layout;
  request.key = record_key(row.number, position);
  request.system_payload() = {
      .hash = row.number,
      .position =
          layout == 0 ? position : plan_.key_layouts()[layout].partition_key_position_of(row)};
  const QueryConfig& query = plan_.config().queries[request.operation.index()];
  request.value_size = Bytes{plan_.config().row_size.count * std::max(query.written_rows(), 1u)};
  request.rows = 1;
  if (query.read_write_or_scan_access() == Access::scan) set_multi_row_read_size(request, row);
}

/// Identifies the result by the query's values, so that a repeated read finds it in a node's
/// memory, and limits it to the expected number of matching rows.
void TableWorkload::set_multi_row_read_size(Request& request, const TableRow& row) const {
  const std::size_t op = request.operation.index();
  const QueryPlan& plan = plan_.query_plan(op);
  request.key.hash = hash_integer(op);
  for (const RowModel::SelectivityFactor& factor : plan.selectivity_factors) {
    request.key.hash = hash_integer(request.key.hash ^
                                    plan_.row_model().column_value_of_row(row, factor.column).id);
  }
  const QueryConfig& query = plan_.config().queries[op];
  // The row determines where a range lies.
  if (!query.range.empty()) request.key.hash = hash_integer(request.key.hash ^ row.number);
  request.rows = static_cast<std::uint32_t>(std::min<double>(
      matching_rows(request) + 0.5, query.is_aggregate() ? UINT32_MAX : query.row_limit()));
}

std::string TableWorkload::name_of(const Key& key) const {
  constexpr std::uint64_t kNamedValues = 100;
  const KeyLayout& layout = plan_.key_layouts()[0];
  const std::size_t column = layout.shard_key_column_indexes()[0];
  const ColumnConfig& c = plan_.config().columns[column];
  std::string hash = fmt::format("key {:08x}", key.hash >> 32);
  const std::uint64_t values =
      c.kind == ColumnKind::values ? plan_.row_model().initial_distinct_value_count(column) : 0;
  for (std::uint64_t rank = 0; rank < std::min(values, kNamedValues); ++rank) {
    const Interval positions = layout.key_range_with_prefix(rank);
    if (key.position < positions.first || key.position > positions.last) continue;
    const auto& listed = c.distribution.hottest;
    const bool named = rank < listed.size() && !listed[rank].name.empty();
    return fmt::format("{} {}, {}", plan_.config().column_names[column],
                       named ? listed[rank].name : std::to_string(rank + 1), hash);
  }
  return hash;
}

}  // namespace shardsim
