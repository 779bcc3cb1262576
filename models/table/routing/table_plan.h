#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "models/table/routing/key_layout.h"
#include "models/table/schema/row_model.h"
#include "models/table/schema/table_config.h"

namespace shardsim {

/// How a query finds its rows.
enum class AccessPath : std::uint8_t {
  key,      ///< it seeks to whole keys of the table or of a global index
  prefix,   ///< it scans the key ranges under a prefix of such a key
  scatter,  ///< scatter-gather over all shards
};

/// How a query's filters apply to the columns of one KeyLayout.
struct KeyRoute {
  /// The number of leading columns whose values the query fixes or enumerates.
  std::size_t prefix{};
  /// The columns of the prefix, as indexes into KeyLayout::Values, whose values are enumerated.
  std::vector<std::size_t> enumerated{};
  std::uint64_t combinations{1};   ///< of the values of the enumerated columns
  KeyLayout::Window window{};      ///< the range in the column after the prefix
  std::size_t filtered_columns{};  ///< how many columns a filter of the query narrows
  /// Whether equality filters and `last` determine the key's whole partition part.
  bool covers_partition_part{};
  /// Whether the query may read the newest time buckets one by one until it has its rows.
  bool walks_buckets{};
};

struct QueryPlan {
  AccessPath path{AccessPath::scatter};
  std::size_t layout{};  ///< index into TablePlan::key_layouts()
  /// The columns in which all result rows, or all inserted rows, are equal.
  ColumnSet matched_columns{};
  /// The first unique column that the query fixes or lists; RowModel::kNoColumn if there is none.
  std::size_t id_column{RowModel::kNoColumn};
  std::vector<RowModel::SelectivityFactor> selectivity_factors{};
  KeyRoute route{};
  double range_selectivity{1};  ///< the share of the rows within the ranges other than `last`
  double groups{1};             ///< an upper bound on the number of an aggregate's groups
  bool is_pushed_down{};        ///< whether each group of an aggregate lies in one partition key
};

/// The rows of a table, the key layouts of the table and its global indexes, and the access path of
/// each query.
class TablePlan {
 public:
  /// `config` must be valid and outlive the plan.
  TablePlan(const TableConfig& config, std::uint32_t replicas, std::uint64_t seed,
            const TablePlacement& placement = {});
  TablePlan(const TablePlan&) = delete;
  TablePlan& operator=(const TablePlan&) = delete;

  const TableConfig& config() const { return rows_.config(); }
  RowModel& row_model() { return rows_; }
  const RowModel& row_model() const { return rows_; }
  /// The layout of the table, then that of each global index.
  const std::vector<KeyLayout>& key_layouts() const { return layouts_; }
  /// The settings of the global index with this layout, for layout >= 1.
  const TableIndexConfig& global_index_config(std::size_t key_layout_index) const {
    return *indexes_[key_layout_index - 1];
  }
  /// Whether the records of a layout are whole rows, rather than entries that point to them.
  bool holds_rows(std::size_t key_layout_index) const {
    return key_layout_index == 0 || global_index_config(key_layout_index).covering;
  }
  Bytes record_size(std::size_t key_layout_index) const {
    return holds_rows(key_layout_index) ? config().row_size : TableConfig::kIndexEntry;
  }
  std::uint16_t local_index_count() const {
    return static_cast<std::uint16_t>(config().indexes.size() - indexes_.size());
  }
  Bytes row_size_with_local_indexes() const {
    return config().row_size + Bytes{TableConfig::kIndexEntry.count * local_index_count()};
  }

  const QueryPlan& query_plan(std::size_t operation) const { return queries_[operation]; }
  /// The length of the time range that a query filters on; the whole history if it has none.
  Duration time_range(const QueryConfig& query) const;
  /// The expected number of rows that pass a query's filters if it takes its values from `row`.
  /// At least 1, the row itself.
  double matching_rows(std::size_t operation, const TableRow& row) const;

 private:
  QueryPlan plan_query(const QueryConfig& query) const;
  /// The route by one key; nullopt if the query needs a scatter-gather. `fixed` has the columns of
  /// `where` and `in`.
  std::optional<KeyRoute> route_by_key(const KeyLayout& layout, const QueryConfig& query,
                                       ColumnSet fixed, bool has_id) const;
  /// The query's range on a column; nullopt if it has none.
  std::optional<KeyLayout::Window> window_on(const QueryConfig& query, std::size_t column) const;
  double count_groups(const QueryConfig& query) const;

  RowModel rows_;
  std::uint32_t shards_;
  std::vector<KeyLayout> layouts_;
  std::vector<const TableIndexConfig*> indexes_;
  std::vector<QueryPlan> queries_;
};

}  // namespace shardsim
