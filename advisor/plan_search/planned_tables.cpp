#include "advisor/plan_search/planned_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "advisor/plan_search/definition_text.h"

namespace shardsim {

namespace {

/// By key domain: the family's number, in descending order of size.
std::map<std::size_t, std::size_t> number_plan_families(const Schema& schema,
                                                        const SchemaPlan& plan) {
  std::map<std::size_t, double> bytes;
  for (std::size_t t = 0; t < plan.size(); ++t) {
    if (plan[t].role != TableRole::distributed) continue;
    bytes[schema.key_domain(plan, t)] += schema.tables()[t].bytes();
  }
  std::vector<std::size_t> domains;
  for (const auto& entry : bytes) domains.push_back(entry.first);
  std::ranges::stable_sort(domains, std::greater{}, [&](std::size_t d) { return bytes[d]; });
  std::map<std::size_t, std::size_t> numbers;
  for (const std::size_t domain : domains) numbers.emplace(domain, numbers.size());
  return numbers;
}

bool has_column_named(const SchemaTableConfig& table, const std::string& name) {
  return std::ranges::contains(table.columns.names, name) ||
         std::ranges::contains(table.other_columns.names, name);
}

/// A column that is yet to be added has the name of its source, prefixed by the source's table
/// while a table between the two has another column of that name.
std::string planned_shard_key_name(const Schema& schema, const SchemaPlan& plan,
                                   std::size_t table) {
  const std::size_t owner = schema.key_owner(plan, table);
  const SchemaTable& source = schema.tables()[owner];
  const std::string& prefix =
      source.config.identifier.empty() ? source.name : source.config.identifier.back();
  std::string name = source.column_name(plan[owner].key_column);
  for (std::size_t t = table; t != owner;) {
    const SchemaTable& own = schema.tables()[t];
    if (!has_column_named(own.config, name)) {
      t = own.foreign_keys[plan[t].through].table;
    } else {
      name = fmt::format("{}_{}", prefix, name);
      t = table;
    }
  }
  return name;
}

std::string deferral_as_sql(ConstraintDeferral deferral) {
  constexpr std::array kTexts{"", "DEFERRABLE", "DEFERRABLE INITIALLY DEFERRED"};
  return kTexts.at(static_cast<std::size_t>(deferral));
}

std::string action_as_sql(ForeignKeyAction action) {
  constexpr std::array kTexts{"", "RESTRICT", "CASCADE", "SET NULL", "SET DEFAULT"};
  return kTexts.at(static_cast<std::size_t>(action));
}

PlannedConstraint describe_unique_constraint(const UniqueConstraintConfig& config) {
  PlannedConstraint result{.name = config.name, .columns = config.columns};
  if (const std::optional<PlannedConstraint> defined = read_constraint_definition(config.sql)) {
    result.elements = defined->elements;
    result.clauses = defined->clauses;
    for (const std::string& column : config.columns) {
      if (!std::ranges::contains(defined->columns, column))
        result.expression_columns.push_back(column);
    }
  }
  if (config.deferral != ConstraintDeferral::none && result.elements.empty())
    result.clauses += (result.clauses.empty() ? "" : " ") + deferral_as_sql(config.deferral);
  return result;
}

void describe_key_constraints(const SchemaTableConfig& config, const PlanTarget& target,
                              PlannedTable& table) {
  if (!config.primary_key.empty()) {
    table.unique_constraints.push_back({.name = config.primary_key_name,
                                        .columns = config.primary_key,
                                        .is_primary_key = true,
                                        .clauses = deferral_as_sql(config.primary_key_deferral)});
  }
  for (const UniqueConstraintConfig& unique : config.unique)
    table.unique_constraints.push_back(describe_unique_constraint(unique));
  for (const auto* definitions : {&config.indexes, &config.constraints}) {
    for (const std::string& sql : *definitions) {
      std::optional<PlannedConstraint> defined = read_constraint_definition(sql);
      if (!defined) continue;
      if (defined->is_primary_key && !config.primary_key.empty() &&
          defined->columns == config.primary_key) {
        table.unique_constraints.front().clauses = defined->clauses;
      } else {
        table.other_constraints.push_back(std::move(*defined));
      }
    }
  }
  for (auto* constraints : {&table.unique_constraints, &table.other_constraints}) {
    for (PlannedConstraint& constraint : *constraints) {
      const auto has = [&](const std::string& column) {
        return std::ranges::count(constraint.columns, column) >
               std::ranges::count(constraint.expression_columns, column);
      };
      constraint.holds =
          table.role != TableRole::distributed || target.has_global_indexes ||
          (has(table.shard_key) && std::ranges::all_of(table.further_key_columns, has));
    }
  }
}

/// Before model 11, `fit` inferred a foreign key for x_id beside x_type, and did not mark the pair.
std::string type_column_of_reference(const Schema& schema, const SchemaTable& table,
                                     std::size_t index) {
  const SchemaForeignKey& key = table.foreign_keys[index];
  const std::size_t column = key.columns.back();
  const std::string& marked = table.config.columns.items[column].type_column;
  const std::string& name = table.column_name(column);
  if (!marked.empty() || !table.config.foreign_keys[index].inferred || !name.ends_with("_id"))
    return marked;
  const std::string stem = name.substr(0, name.rfind('_'));
  const bool names_parent = schema.tables()[key.table].name.find(stem) != stem.npos;
  return !names_parent && has_column_named(table.config, stem + "_type") ? stem + "_type" : "";
}

void describe_foreign_keys(const Schema& schema, const SchemaTable& source, PlannedTable& table) {
  for (std::size_t k = 0; k < source.foreign_keys.size(); ++k) {
    const SchemaForeignKey& key = source.foreign_keys[k];
    const ForeignKeyConfig& config = source.config.foreign_keys[k];
    table.foreign_keys.push_back(
        {.name = config.name,
         .columns = config.columns,
         .table = key.table,
         .referenced_columns = schema.tables()[key.table].column_names(key.referenced),
         .is_inferred = config.inferred,
         .on_delete = action_as_sql(config.on_delete),
         .on_update = action_as_sql(config.on_update),
         .deferral = deferral_as_sql(config.deferral),
         .type_column = type_column_of_reference(schema, source, k)});
  }
}

void describe_dependent_objects(const SchemaTableConfig& config, PlannedTable& table) {
  for (const std::string& sql : config.triggers) {
    const std::string rule = defined_object_name(sql, "rule");
    if (rule.empty()) {
      table.triggers.push_back(defined_object_name(sql, "trigger"));
    } else {
      table.rules.push_back(rule);
    }
  }
  for (const std::string& sql : config.policies)
    table.policies.push_back(read_policy_definition(sql));
  table.views = config.views;
  table.is_partitioned = !config.partitioned_by.empty();
  const auto is_detailed = [](const SchemaColumnConfig& column) {
    return column.nullable || !column.key.empty() || !column.type_column.empty();
  };
  table.has_catalog_details = !config.other_columns.names.empty() || !config.indexes.empty() ||
                              !config.triggers.empty() ||
                              std::ranges::any_of(config.columns.items, is_detailed);
}

void describe_null_keys(const SchemaTable& source, const TableAssignment& assignment,
                        PlannedTable& table) {
  const ColumnList columns = table.key_through ? source.foreign_keys[assignment.through].columns
                                               : ColumnList{assignment.key_column};
  for (const std::size_t c : columns) {
    const SchemaColumnConfig& column = source.config.columns.items[c];
    if (column.null_share <= table.null_key_share &&
        !(column.nullable && table.nullable_key_column.empty()))
      continue;
    table.nullable_key_column = source.column_name(c);
    table.null_key_share = column.null_share;
  }
}

/// Whether the shard key is unique, or comes from such a key through one-to-one references.
bool has_unique_shard_key(const Schema& schema, const SchemaPlan& plan, std::size_t t) {
  const std::size_t owner = schema.key_owner(plan, t);
  const auto is_unique = [&](const ColumnList& columns) {
    return std::ranges::any_of(schema.tables()[t].unique_keys,
                               [&](const ColumnList& key) { return has_columns(columns, key); });
  };
  while (t != owner) {
    const SchemaForeignKey& through = schema.tables()[t].foreign_keys[plan[t].through];
    if (!is_unique(through.columns)) return false;
    t = through.table;
  }
  ColumnList key = plan[t].further_key_columns;
  key.push_back(plan[t].key_column);
  return is_unique(key);
}

PlannedTable describe_planned_table(const Schema& schema, const SchemaPlan& plan,
                                    const PlanTarget& target, std::size_t index) {
  const SchemaTable& table = schema.tables()[index];
  const SchemaTableConfig& config = table.config;
  PlannedTable result{.name = table.name,
                      .identifier = config.identifier,
                      .rows = static_cast<double>(config.rows),
                      .bytes = table.bytes(),
                      .role = plan[index].role};
  if (result.identifier.empty()) result.identifier = {table.name};
  if (result.role == TableRole::distributed) {
    const std::size_t owner = schema.key_owner(plan, index);
    result.shard_key = planned_shard_key_name(schema, plan, index);
    result.shard_key_type =
        schema.tables()[owner].config.columns.items[plan[owner].key_column].type;
    if (owner != index) result.key_through = plan[index].through;
    result.further_key_columns = table.column_names(plan[index].further_key_columns);
    result.lookup_columns = table.column_names(plan[index].lookups);
    result.is_key_unique = has_unique_shard_key(schema, plan, index);
    const KeyDomain& domain = schema.domains()[schema.key_domain(plan, index)];
    result.key_values = static_cast<double>(domain.values);
    result.top_key_share = domain.top_share;
    describe_null_keys(table, plan[index], result);
  }
  describe_key_constraints(config, target, result);
  describe_foreign_keys(schema, table, result);
  describe_dependent_objects(config, result);
  return result;
}

}  // namespace

std::vector<PlannedTable> describe_planned_tables(const Schema& schema, const SchemaPlan& plan,
                                                  const PlanTarget& target) {
  const std::map<std::size_t, std::size_t> families = number_plan_families(schema, plan);
  std::vector<PlannedTable> tables;
  for (std::size_t t = 0; t < plan.size(); ++t) {
    PlannedTable& table = tables.emplace_back(describe_planned_table(schema, plan, target, t));
    if (table.role == TableRole::distributed)
      table.family = families.at(schema.key_domain(plan, t));
  }
  return tables;
}

}  // namespace shardsim
