#include "models/table/routing/call_plan.h"

#include <algorithm>

namespace shardsim {

namespace {

/// How many values a variable has in a statement: one for a parameter, and for a join variable the
/// rows of a table that is not aggregated. 0 if no such table has it.
double values_of_variable(const SchemaCall& call, const SchemaStep& step, const SchemaAccess& own,
                          std::size_t variable) {
  if (call.variables[variable].is_parameter) return 1;
  for (const SchemaAccess& other : step.accesses) {
    if (&other == &own || other.config->aggregate) continue;
    if (std::ranges::count(other.bindings, variable, &ColumnBinding::variable) > 0) {
      return other.config->rows;
    }
  }
  return 0;
}

struct MatchingRows {
  double mean{};
  bool grows_with_key{};
};

/// Filters are independent, except that a column with more values than the shard key lies within
/// it, as a tenant's tickets do. `key_values` is 0 if the fragment does not fix the key.
MatchingRows estimate_matching_rows(const Schema& schema, const SchemaPlan& plan,
                                    const SchemaCall& call, const SchemaStep& step,
                                    const SchemaAccess& access, double key_values) {
  const SchemaTable& table = schema.tables()[access.table];
  const bool has_key = key_values > 0 && plan[access.table].role == TableRole::distributed;
  const double keys =
      has_key ? static_cast<double>(schema.domains()[schema.key_domain(plan, access.table)].values)
              : 1;
  double rows = static_cast<double>(table.config.rows) * access.config->selectivity;
  bool has_finer_filter = false;
  const auto filter = [&](std::size_t column, double values) {
    if (values == 0 || (has_key && column == plan[access.table].key_column)) return;
    const auto distinct = static_cast<double>(table.distinct_values(column));
    rows *= std::min(values / distinct, 1.0);
    // The columns of one unique key, such as a warehouse and its district, are independent.
    const auto has_both = [&](const std::vector<std::size_t>& key) {
      return std::ranges::count(key, column) > 0 &&
             std::ranges::count(key, plan[access.table].key_column) > 0;
    };
    has_finer_filter |= distinct > keys && std::ranges::none_of(table.unique_keys, has_both);
  };
  for (const ColumnBinding& b : access.bindings) {
    if (b.is_filter) filter(b.column, values_of_variable(call, step, access, b.variable));
  }
  if (access.list_column != kNoIndex) filter(access.list_column, access.config->list_length);
  if (!has_key || has_finer_filter) return {rows};
  return {rows * std::min(key_values / keys, 1.0), true};
}

FragmentRows estimate_fragment_rows(const Schema& schema, const SchemaPlan& plan,
                                    const SchemaCall& call, const SchemaStep& step,
                                    const Fragment& fragment) {
  const double key_values = fragment.route == FragmentRoute::scatter ? 0 : fragment.key_values;
  FragmentRows rows;
  double bytes = 0;
  double matching_per_row = 1;
  for (const std::size_t a : fragment.accesses) {
    const SchemaAccess& access = step.accesses[a];
    const AccessConfig& config = *access.config;
    const MatchingRows matching =
        estimate_matching_rows(schema, plan, call, step, access, key_values);
    const double read = config.aggregate ? std::max(matching.mean, 1.0) : config.rows;
    bytes += read * static_cast<double>(schema.tables()[access.table].config.row_size.count);
    if (config.aggregate) {
      rows.aggregated += read;
      rows.grows_with_key |= matching.grows_with_key;
      rows.groups = std::max(rows.groups, config.rows);
    } else {
      rows.limit += config.rows;
      if (a == fragment.accesses[0]) matching_per_row = std::max(matching.mean / read, 1.0);
    }
  }
  rows.matching = rows.limit * matching_per_row;
  rows.row_size = Bytes{static_cast<std::int64_t>(bytes / (rows.limit + rows.aggregated) + 0.5)};
  return rows;
}

AccessIdentity identify_rows_of_access(const Schema& schema, const SchemaAccess& access) {
  const auto is_filtered = [&](std::size_t column) {
    const ColumnBinding* binding = access.binding_of(column);
    return binding != nullptr && binding->is_filter;
  };
  const std::vector<std::vector<std::size_t>>& keys = schema.tables()[access.table].unique_keys;
  const auto unique = std::ranges::find_if(
      keys, [&](const auto& columns) { return std::ranges::all_of(columns, is_filtered); });
  AccessIdentity identity{.is_unique = unique != keys.end()};
  std::vector<std::size_t> columns = identity.is_unique ? *unique : std::vector<std::size_t>{};
  for (const ColumnBinding& binding : access.bindings) {
    if (!identity.is_unique && binding.is_filter) columns.push_back(binding.column);
  }
  std::ranges::sort(columns);
  for (const std::size_t c : columns) identity.variables.push_back(access.binding_of(c)->variable);
  identity.is_random =
      access.config->insert ||
      (!identity.is_unique && (access.list_column != kNoIndex || access.config->selectivity < 1));
  return identity;
}

}  // namespace

Access access_of_call(const SchemaCall& call) {
  bool reads = false;
  bool writes = false;
  bool scans = call.is_transaction;
  for (const SchemaStep& step : call.steps) {
    for (const SchemaAccess& access : step.accesses) {
      reads |= !access.config->insert;
      writes |= access.writes();
      scans |= access.config->rows > 1 || access.config->aggregate;
    }
  }
  if (writes) return reads ? Access::read_and_write : Access::write;
  return scans ? Access::scan : Access::read;
}

CallPlan::CallPlan(const Schema& schema, const SchemaPlan& plan, const SchemaCall& of_call)
    : call(of_call), route(route_call(schema, plan, call)) {
  for (std::size_t s = 0; s < call.steps.size(); ++s) {
    StepPlan& step = steps.emplace_back();
    for (const Fragment& fragment : route.steps[s].fragments) {
      step.rows.push_back(estimate_fragment_rows(schema, plan, call, call.steps[s], fragment));
    }
    for (const SchemaAccess& table_access : call.steps[s].accesses) {
      step.identities.push_back(identify_rows_of_access(schema, table_access));
    }
    has_cross_shard_join |= route.steps[s].has_cross_shard_join;
  }
}

}  // namespace shardsim
