#include "models/table/table_plan.h"

#include <algorithm>

namespace shardsim {

TablePlan::TablePlan(const TableConfig& config, std::uint32_t replicas, std::uint64_t seed)
    : rows_(config, seed), layouts_{KeyLayout::for_shard_key(rows_, replicas)} {
  for (const TableIndexConfig& index : config.indexes) {
    if (!index.is_global()) continue;
    layouts_.emplace_back(rows_, index.columns);
    indexes_.push_back(&index);
  }
  for (const QueryConfig& query : config.queries) queries_.push_back(plan_query(query));
}

QueryPlan TablePlan::plan_query(const QueryConfig& query) const {
  if (query.insert) return {.path = AccessPath::key};
  const ColumnSet fixed = rows_.column_set_from_names(query.where);
  QueryPlan plan{.matched_columns = rows_.with_ancestor_columns(fixed),
                 .selectivity_factors = rows_.selectivity_factors(fixed)};
  const auto id = std::ranges::find_if(query.where, [this](const std::string& name) {
    return config().column_config_by_name(name).has_unique_values();
  });
  if (id != query.where.end()) plan.id_column = config().column_index(*id);

  // A router knows only the values in the query: a channel does not tell it the workspace.
  const auto is_covered = [&](std::size_t column) {
    return config().columns[column].kind == ColumnKind::time ? query.last.has_value()
                                                             : ((fixed >> column) & 1) != 0;
  };
  const auto covered = std::ranges::find_if(layouts_, [&](const KeyLayout& layout) {
    return std::ranges::all_of(layout.shard_key_column_indexes(), is_covered);
  });
  if (covered != layouts_.end()) {
    plan.path = AccessPath::key;
    plan.layout = static_cast<std::size_t>(covered - layouts_.begin());
  } else if (is_covered(layouts_[0].shard_key_column_indexes()[0])) {
    plan.path = AccessPath::prefix;
  }
  return plan;
}

}  // namespace shardsim
