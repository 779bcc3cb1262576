#include "models/table/plan_search/planned_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>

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
    if (std::ranges::count(own.config.columns.names, name) == 0) {
      t = own.foreign_keys[plan[t].through].table;
    } else {
      name = fmt::format("{}_{}", prefix, name);
      t = table;
    }
  }
  return name;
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
  }
  const auto add_constraint = [&](const std::string& name, const std::vector<std::string>& columns,
                                  bool is_primary_key) {
    const auto has = [&](const std::string& c) { return std::ranges::count(columns, c) > 0; };
    const bool holds =
        result.role != TableRole::distributed || target.has_global_indexes ||
        (has(result.shard_key) && std::ranges::all_of(result.further_key_columns, has));
    result.unique_constraints.push_back({name, columns, is_primary_key, holds});
  };
  if (!config.primary_key.empty())
    add_constraint(config.primary_key_name, config.primary_key, true);
  for (const UniqueConstraintConfig& u : config.unique) add_constraint(u.name, u.columns, false);
  for (std::size_t k = 0; k < table.foreign_keys.size(); ++k) {
    const SchemaForeignKey& key = table.foreign_keys[k];
    result.foreign_keys.push_back(
        {config.foreign_keys[k].name, config.foreign_keys[k].columns, key.table,
         schema.tables()[key.table].column_names(key.referenced), config.foreign_keys[k].inferred});
  }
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
