#include "models/table/schema/scaled_schema.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "models/table/schema/key_domains.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

constexpr std::uint64_t kMaxLookupTableRows = 1000;
constexpr std::uint64_t kMaxCategoryValues = 100;

bool is_named_like_tenant_or_id(std::string name) {
  name = lower_case(name);
  return name == "id" || name.ends_with("_id") || name.ends_with("uuid") || name.ends_with("key") ||
         name.contains("tenant");
}

/// A lookup table is small, refers to no table, and is never written. Unlike a table of tenants,
/// its key is no parameter in a filter on another table. If statements use it, it is not alone.
std::vector<bool> find_lookup_tables(const Schema& schema) {
  const std::vector<SchemaTable>& tables = schema.tables();
  std::vector<bool> is_lookup(tables.size());
  std::vector<bool> is_referenced(tables.size());
  for (std::size_t t = 0; t < tables.size(); ++t) {
    is_lookup[t] = tables[t].config.rows <= kMaxLookupTableRows && tables[t].foreign_keys.empty();
    for (const SchemaForeignKey& key : tables[t].foreign_keys) is_referenced[key.table] = true;
  }
  const auto note = [&](const SchemaCall& call, const SchemaAccess& access) {
    if (access.writes() || !is_referenced[access.table]) is_lookup[access.table] = false;
    if (access.config->insert) return;
    for (const ColumnBinding& binding : access.bindings) {
      if (!binding.is_filter || !call.variables[binding.variable].is_parameter) continue;
      for (const SchemaForeignKey& key : tables[access.table].foreign_keys) {
        if (has_column(key.columns, binding.column)) is_lookup[key.table] = false;
      }
    }
  };
  for (const SchemaCall& call : schema.calls()) {
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& access : step.accesses) note(call, access);
    }
  }
  return is_lookup;
}

/// By domain. The others are categories, such as a status, and the columns of lookup tables.
std::vector<bool> find_growing_domains(const Schema& schema, const std::vector<bool>& is_lookup) {
  std::vector<bool> grows(schema.domains().size());
  for (const bool of_lookup_tables : {false, true}) {
    for (std::size_t t = 0; t < is_lookup.size(); ++t) {
      const SchemaTable& table = schema.tables()[t];
      for (std::size_t c = 0; c < table.columns.size() && is_lookup[t] == of_lookup_tables; ++c) {
        const SchemaColumn& column = table.columns[c];
        if (of_lookup_tables) {
          grows[table.domains[c]] = false;
        } else if (column.distinct > kMaxCategoryValues || column.distinct >= table.config.rows ||
                   is_named_like_tenant_or_id(table.column_name(c))) {
          grows[table.domains[c]] = true;
        }
      }
    }
  }
  return grows;
}

/// Whether a statement aggregates a growing table without a filter that narrows it to a tenant.
bool aggregates_all_tenants(const Schema& schema, const SchemaStep& step,
                            const std::vector<bool>& is_lookup, const std::vector<bool>& grows) {
  return std::ranges::any_of(step.accesses, [&](const SchemaAccess& access) {
    const auto narrows = [&](std::size_t c) {
      return grows[schema.tables()[access.table].domains[c]];
    };
    return access.config->aggregate && !is_lookup[access.table] &&
           std::ranges::none_of(access.estimate.filtered, narrows);
  });
}

}  // namespace

SchemaConfig scaled_schema_config(const Schema& schema, Objections& problems) {
  SchemaConfig config = schema.config();
  const std::uint32_t scale = config.deployment.scale;
  const std::vector<bool> is_lookup = find_lookup_tables(schema);
  const std::vector<bool> grows = find_growing_domains(schema, is_lookup);
  for (std::size_t t = 0; t < is_lookup.size(); ++t) {
    SchemaTableConfig& table = config.tables.items[t];
    if (is_lookup[t]) continue;
    if (table.rows > TableConfig::kMaxTableRows / scale) {
      problems.objection("scale", fmt::format(R"("{}" would have more than {} rows)",
                                              config.tables.names[t], TableConfig::kMaxTableRows));
      return schema.config();
    }
    for (std::size_t c = 0; c < table.columns.size(); ++c) {
      ColumnConfig& column = table.columns.items[c].values;
      if (!grows[schema.tables()[t].domains[c]] || column.kind == ColumnKind::time) continue;
      column.distinct *= scale;
      column.distribution.copies = scale;
    }
    table.rows *= scale;
  }
  for (std::size_t k = 0; k < config.keys.size(); ++k) {
    for (const std::size_t d : key_domains_named(schema.tables(), config.keys.names[k])) {
      if (grows[d]) config.keys.items[k].distribution.copies = scale;
    }
  }
  for (const SchemaCall& call : schema.calls()) {
    for (const SchemaStep& step : call.steps) {
      if (!aggregates_all_tenants(schema, step, is_lookup, grows)) continue;
      const Duration measured = schema.config().statements.items[step.statement].cost.for_rows;
      config.statements.items[step.statement].cost.for_rows = Duration{
          round_capped(static_cast<double>(measured.count()) * scale, Durations::kLongest.count())};
    }
  }
  return config;
}

}  // namespace shardsim
