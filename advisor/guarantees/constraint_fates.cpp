#include "advisor/guarantees/constraint_fates.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>

// Citus 13.2: ErrorIfUnsupportedForeignConstraintExists() in src/backend/distributed/commands/
// foreign_constraint.c, and ErrorIfUnsupportedConstraint() in table.c beside it. Vitess: rows that
// a foreign key relates must be on one shard (vitess.io/docs/19.0/user-guides/vschema-guide/
// foreign-keys).

namespace shardsim {

namespace {

/// The index of the shard key in `columns`, or `columns.size()` if it is not among them.
std::size_t shard_key_position(const std::vector<std::string>& columns, const PlannedTable& table) {
  return static_cast<std::size_t>(std::ranges::find(columns, table.shard_key) - columns.begin());
}

bool supplies_shard_key(const PlannedTable& table, const PlannedForeignKey& key) {
  return table.key_through && &table.foreign_keys[*table.key_through] == &key;
}

}  // namespace

std::vector<const PlannedConstraint*> key_constraints_of(const PlannedTable& table) {
  std::vector<const PlannedConstraint*> all;
  for (const auto* list : {&table.unique_constraints, &table.other_constraints}) {
    for (const PlannedConstraint& constraint : *list) all.push_back(&constraint);
  }
  return all;
}

UniqueFate unique_fate(std::span<const PlannedTable> tables, const PlannedTable& table,
                       const PlannedConstraint& constraint) {
  const auto has = [&](const std::string& column) {
    return std::ranges::count(constraint.columns, column) >
           std::ranges::count(constraint.expression_columns, column);
  };
  if (table.role != TableRole::distributed ||
      (has(table.shard_key) && std::ranges::all_of(table.further_key_columns, has)))
    return UniqueFate::kept;
  // A NULL reference determines nothing, but conflicts under NULLS NOT DISTINCT.
  const bool nulls_conflict =
      constraint.clauses.contains("NOT DISTINCT") || constraint.clauses.contains("not distinct");
  const auto determines_key = [&](const PlannedForeignKey& key) {
    if (!std::ranges::all_of(key.columns, has)) return false;
    return supplies_shard_key(table, key) ||
           (!key.is_inferred && !nulls_conflict &&
            foreign_key_fate(tables, table, key, ConstraintRules::citus) ==
                ForeignKeyFate::widened);
  };
  if (std::ranges::any_of(table.foreign_keys, determines_key)) return UniqueFate::implied;
  return table.is_key_unique ? UniqueFate::lost : UniqueFate::weakened;
}

ForeignKeyFate foreign_key_fate(std::span<const PlannedTable> tables, const PlannedTable& table,
                                const PlannedForeignKey& key, ConstraintRules rules) {
  const PlannedTable& parent = tables[key.table];
  const bool is_child_whole = table.role != TableRole::distributed;
  if (rules == ConstraintRules::global) return ForeignKeyFate::kept;
  if (parent.role != TableRole::distributed) {
    // Vitess copies a reference table to the shards asynchronously.
    const bool is_on_every_shard =
        parent.role == TableRole::reference && rules == ConstraintRules::citus;
    return is_child_whole || is_on_every_shard ? ForeignKeyFate::kept : ForeignKeyFate::lost;
  }
  if (is_child_whole || table.family != parent.family) return ForeignKeyFate::lost;
  const std::size_t position = shard_key_position(key.columns, table);
  if (position != shard_key_position(key.referenced_columns, parent)) {
    return rules == ConstraintRules::per_shard && supplies_shard_key(table, key)
               ? ForeignKeyFate::kept
               : ForeignKeyFate::lost;
  }
  return position < key.columns.size() ? ForeignKeyFate::kept : ForeignKeyFate::widened;
}

PlannedForeignKey foreign_key_on_citus(std::span<const PlannedTable> tables,
                                       const PlannedTable& table, PlannedForeignKey key) {
  const PlannedTable& parent = tables[key.table];
  if (foreign_key_fate(tables, table, key, ConstraintRules::citus) == ForeignKeyFate::widened) {
    key.columns.push_back(table.shard_key);
    key.referenced_columns.push_back(parent.shard_key);
  }
  const bool has_key = table.role == TableRole::distributed &&
                       shard_key_position(key.columns, table) < key.columns.size();
  const bool is_to_local =
      table.role == TableRole::reference && parent.role == TableRole::single_shard;
  if (!has_key && !is_to_local) return key;
  if (key.on_update != "RESTRICT") key.on_update.clear();
  if (key.on_delete != "RESTRICT" && (is_to_local || key.on_delete != "CASCADE"))
    key.on_delete.clear();
  return key;
}

std::string constraint_text(const PlannedConstraint& constraint, const std::string& shard_key) {
  std::string elements = constraint.elements.empty()
                             ? fmt::format("{}", fmt::join(constraint.columns, ", "))
                             : constraint.elements;
  if (!shard_key.empty()) elements += ", " + shard_key + (constraint.is_exclusion ? " WITH =" : "");
  const char* kind = constraint.is_primary_key ? "PRIMARY KEY"
                     : constraint.is_exclusion ? "EXCLUDE"
                                               : "UNIQUE";
  return fmt::format("{} ({}){}{}", kind, elements, constraint.clauses.empty() ? "" : " ",
                     constraint.clauses);
}

}  // namespace shardsim
