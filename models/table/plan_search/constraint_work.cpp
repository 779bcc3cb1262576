#include "models/table/plan_search/constraint_work.h"

#include <functional>
#include <numeric>

#include "models/table/plan_search/work_text.h"

namespace shardsim {

namespace {

class ConstraintWorkBuilder {
 public:
  ConstraintWorkBuilder(const PlanTarget& target, const std::vector<PlannedTable>& tables)
      : target_(target), tables_(tables), largest_first_(tables.size()) {
    std::iota(largest_first_.begin(), largest_first_.end(), 0);
    std::ranges::stable_sort(largest_first_, std::greater{},
                             [&](std::size_t t) { return tables[t].bytes; });
  }

  std::vector<WorkItem> build() {
    add_unique_constraints();
    return std::move(items_);
  }

 private:
  void add_unique_constraints() {
    std::vector<std::size_t> with_surrogate_key;
    for (const std::size_t t : largest_first_) {
      for (const PlannedConstraint& constraint : tables_[t].unique_constraints) {
        if (constraint.holds) continue;
        if (constraint.is_primary_key && constraint.columns.size() == 1) {
          with_surrogate_key.push_back(t);
          continue;
        }
        items_.push_back({WorkItem::Kind::unique_constraint, tables_[t].name,
                          fmt::format("{} ({}) cannot hold across shards",
                                      constraint.is_primary_key ? "PRIMARY KEY" : "UNIQUE",
                                      fmt::join(constraint.columns, ", ")),
                          unique_constraint_fix(tables_[t], constraint)});
      }
    }
    if (with_surrogate_key.empty()) return;
    std::vector<std::string> names;
    std::vector<std::string> keys;
    for (const std::size_t t : with_surrogate_key) {
      names.push_back(tables_[t].name);
      add_work_text_once(keys, tables_[t].key_text());
    }
    items_.push_back(
        {WorkItem::Kind::unique_constraint, work_name_list(names),
         "the primary key lacks the shard key, so no shard can enforce it",
         fmt::format("add {} to the primary key and to the foreign keys that refer to it, and "
                     "generate values that are unique across shards",
                     keys.size() == 1 ? keys[0] : "the shard key")});
  }

  std::string unique_constraint_fix(const PlannedTable& table,
                                    const PlannedConstraint& constraint) const {
    const auto has_column = [&](const std::string& column) {
      return std::ranges::count(constraint.columns, column) > 0;
    };
    if (table.key_through) {
      const std::vector<std::string>& parent = table.foreign_keys[*table.key_through].columns;
      if (std::ranges::all_of(parent, has_column)) {
        return fmt::format("add {} to it; it stays as strict, since {} determines {}",
                           table.shard_key, fmt::join(parent, ", "), table.shard_key);
      }
    }
    if (constraint.columns.size() == 1 && std::ranges::any_of(table.lookup_columns, has_column)) {
      return fmt::format("make the plan's lookup index on {} unique", constraint.columns[0]);
    }
    return fmt::format("add {} to it if uniqueness per {} is enough; otherwise enforce it with {}",
                       table.key_text(), table.key_text(),
                       target_.has_lookup_indexes
                           ? "a unique lookup index"
                           : "a separate table distributed by " + constraint.columns[0]);
  }

  const PlanTarget& target_;
  const std::vector<PlannedTable>& tables_;
  std::vector<std::size_t> largest_first_;  ///< table indexes
  std::vector<WorkItem> items_;
};

}  // namespace

std::vector<WorkItem> constraint_work_list(const Schema& /*schema*/, const SchemaPlan& /*plan*/,
                                           const PlanTarget& target,
                                           const std::vector<PlannedTable>& tables) {
  return ConstraintWorkBuilder{target, tables}.build();
}

}  // namespace shardsim
