#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "models/table/key_layout.h"
#include "models/table/row_model.h"
#include "models/table/table_config.h"

namespace shardsim {

/// How a query finds its rows.
enum class AccessPath : std::uint8_t {
  key,      ///< the query covers the key of the table or of a global index
  prefix,   ///< it covers the shard key's first column, which narrows it under range placement
  scatter,  ///< scatter-gather over all shards
};

struct QueryPlan {
  AccessPath path{AccessPath::scatter};
  std::size_t layout{};  ///< index into TablePlan::key_layouts()
  /// The columns in which all result rows are equal.
  ColumnSet matched_columns{};
  /// The first unique column that the query fixes; RowModel::kNoColumn if there is none.
  std::size_t id_column{RowModel::kNoColumn};
  std::vector<RowModel::SelectivityFactor> selectivity_factors{};
};

/// The rows of a table, the key layouts of the table and its global indexes, and the access path of
/// each query.
class TablePlan {
 public:
  /// `config` must be valid and outlive the plan.
  TablePlan(const TableConfig& config, std::uint32_t replicas, std::uint64_t seed);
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
  const QueryPlan& query_plan(std::size_t operation) const { return queries_[operation]; }

 private:
  QueryPlan plan_query(const QueryConfig& query) const;

  RowModel rows_;
  std::vector<KeyLayout> layouts_;
  std::vector<const TableIndexConfig*> indexes_;
  std::vector<QueryPlan> queries_;
};

}  // namespace shardsim
