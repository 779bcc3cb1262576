#include "advisor/plan_search/global_indexes.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

namespace shardsim {

NeededGlobalIndexes::NeededGlobalIndexes(const Schema& schema, const PlanTarget& target)
    : filters_(schema.tables().size()) {
  if (!target.has_global_indexes) return;
  std::map<std::pair<std::size_t, std::size_t>, double> uses;  // by table and column
  for (const SchemaCall& call : schema.calls()) {
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& access : step.accesses) {
        ColumnList columns = access.estimate.filtered;
        if (access.list_column != kNoIndex) columns.push_back(access.list_column);
        if (access.config->insert || columns.empty()) continue;
        const std::size_t finest = std::ranges::max(columns, {}, [&](std::size_t c) {
          return schema.tables()[access.table].columns[c].distinct;
        });
        uses[{access.table, finest}] += call.share;
        filters_[access.table].push_back({finest, std::move(columns)});
      }
    }
  }
  std::vector<std::pair<std::size_t, std::size_t>> most_used;
  for (const auto& entry : uses) most_used.push_back(entry.first);
  std::ranges::stable_sort(most_used, std::greater{}, [&](const auto& c) { return uses[c]; });
  most_used.resize(std::min(most_used.size(), kMaxIndexedColumns));
  for (std::size_t t = 0; t < filters_.size(); ++t) {
    std::erase_if(filters_[t], [&](const Filter& filter) {
      return !std::ranges::contains(most_used, std::pair{t, filter.indexed_column});
    });
  }
}

void NeededGlobalIndexes::add_to(std::size_t table, TableAssignment& placement) const {
  if (placement.role != TableRole::distributed) return;
  for (const Filter& filter : filters_[table]) {
    const ColumnList columns{filter.indexed_column};
    if (has_column(filter.columns, placement.key_column) ||
        placement.indexes.size() == TableConfig::kMaxIndexes ||
        std::ranges::contains(placement.indexes, columns, &GlobalIndex::columns))
      continue;
    placement.indexes.push_back({.columns = columns, .number = placement.indexes.size()});
  }
}

}  // namespace shardsim
