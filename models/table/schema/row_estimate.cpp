#include "models/table/schema/row_estimate.h"

#include <map>
#include <tuple>

namespace shardsim {

namespace {

struct KnownValues {
  double count{};                           ///< 0 if the variable is unknown so far
  std::size_t aggregated_access{kNoIndex};  ///< the one that supplies them
};

/// Whether another filter is on a foreign key whose parent row has this column's key, as a ticket
/// has its tenant.
bool is_determined_by_parent(const Schema& schema, const SchemaTable& table,
                             const ColumnList& filtered, std::size_t column) {
  const auto is_own = [&](std::size_t c) { return table.domains[c] == table.domains[column]; };
  return std::ranges::any_of(table.foreign_keys, [&](const SchemaForeignKey& key) {
    const SchemaTable& parent = schema.tables()[key.table];
    return has_columns(filtered, key.columns) && std::ranges::none_of(key.columns, is_own) &&
           schema.domains()[table.domains[column]].members > 1 &&
           parent.config.rows > table.columns[column].distinct &&
           has_column(parent.domains, table.domains[column]);
  });
}

double estimate_groups(const SchemaTable& table, const SchemaAccess& access, ColumnList fixed) {
  if (access.group_by.empty()) return access.config->rows;
  const auto distinct = [&](std::size_t c) {
    return static_cast<double>(table.columns[c].distinct);
  };
  std::erase(fixed, access.list_column);
  // A column adds no groups if it is fixed, or contains a fixed or grouped column.
  ColumnList determined = fixed;
  for (const std::size_t c : access.group_by) determined.push_back(table.columns[c].parent);
  determined = table.with_ancestors(determined);
  double groups = 1;
  for (const std::size_t c : access.group_by) {
    if (has_column(determined, c)) continue;
    double values = distinct(c);
    for (const std::size_t ancestor : table.with_ancestors({c})) {
      if (has_column(fixed, ancestor)) values = std::min(values, distinct(c) / distinct(ancestor));
    }
    for (const ColumnRange& range : access.ranges) {
      if (range.column == c || (range.is_newest && table.columns[c].is_monotonic()))
        values *= range.fraction;
    }
    groups *= c == access.list_column ? access.list_length() : std::max(values, 1.0);
  }
  return groups;
}

RowEstimate estimate_access(const Schema& schema, const SchemaAccess& access,
                            const std::vector<KnownValues>& known) {
  if (access.config->insert) return {access.conflict, access.conflict};
  const SchemaTable& table = schema.tables()[access.table];
  std::map<std::size_t, KnownValues> filters;  // by column
  for (const ColumnBinding& b : access.bindings) {
    if (b.is_filter && known[b.variable].count > 0) filters[b.column] = known[b.variable];
  }
  if (access.list_column != kNoIndex) filters[access.list_column] = {1};
  RowEstimate result{.rows = static_cast<double>(table.config.rows) * access.config->selectivity};
  for (const auto& filter : filters) result.filtered.push_back(filter.first);
  for (const ColumnList& key : table.unique_keys) {
    const bool is_shorter = result.unique_key.empty() || key.size() < result.unique_key.size();
    if (is_shorter && has_columns(result.filtered, key)) result.unique_key = key;
  }
  for (const ColumnRange& range : access.ranges) result.rows *= range.fraction;
  ColumnList fixed;
  for (const auto& [c, values] : filters) {
    const bool is_unique = !result.unique_key.empty();
    if (is_unique ? !has_column(result.unique_key, c)
                  : is_determined_by_parent(schema, table, result.filtered, c))
      continue;
    if (values.count == 1 && !is_unique && !table.columns[c].is_unique) {
      fixed.push_back(c);
      continue;
    }
    result.rows *= std::min(values.count / static_cast<double>(table.columns[c].distinct), 1.0);
    result.grows_with = std::min(result.grows_with, values.aggregated_access);
  }
  result.factors = selectivity_factors(table, fixed);
  const auto values_of = [&](std::size_t c) {
    return c == kNoIndex ? 1 : static_cast<double>(schema.domains()[table.domains[c]].values);
  };
  double share = 1;
  for (const auto& [c, given] : result.factors) {
    share *= values_of(given) / values_of(c);
    // Requests ask only for the values of the domain that the table has.
    result.rows *= values_of(c) / static_cast<double>(table.columns[c].distinct);
  }
  result.mean = std::max(result.rows * share, 1.0) * access.list_length();
  result.groups = estimate_groups(table, access, fixed);
  return result;
}

}  // namespace

void estimate_rows(const Schema& schema, const std::vector<SchemaVariable>& variables,
                   SchemaStep& step) {
  std::vector<KnownValues> known;
  for (const SchemaVariable& v : variables) known.push_back({v.is_parameter ? 1.0 : 0.0});
  const auto rank = [&](std::size_t a) {
    const SchemaAccess& own = step.accesses[a];
    return std::tuple{own.config->insert, own.estimate.filtered.empty(), own.estimate.mean};
  };
  while (step.join_order.size() < step.accesses.size()) {
    std::size_t next = kNoIndex;
    for (std::size_t a = 0; a < step.accesses.size(); ++a) {
      if (std::ranges::contains(step.join_order, a)) continue;
      step.accesses[a].estimate = estimate_access(schema, step.accesses[a], known);
      if (next == kNoIndex || rank(a) < rank(next)) next = a;
    }
    step.join_order.push_back(next);
    const SchemaAccess& access = step.accesses[next];
    for (const ColumnBinding& b : access.bindings) {
      if (known[b.variable].count > 0) continue;
      const auto distinct =
          static_cast<double>(b.column == access.list_column
                                  ? access.list_length()
                                  : schema.tables()[access.table].columns[b.column].distinct);
      const bool grows = access.config->aggregate && access.fetched_rows() < distinct;
      known[b.variable] = {std::min(access.fetched_rows(), distinct), grows ? next : kNoIndex};
    }
  }
}

std::vector<SelectivityFactor> selectivity_factors(const SchemaTable& table,
                                                   const ColumnList& columns) {
  // Columns with a common ancestor are independent only given that ancestor.
  std::map<std::size_t, int> descendants;
  for (const std::size_t column : columns) {
    for (const std::size_t c : table.with_ancestors({column})) ++descendants[c];
  }
  std::erase_if(descendants,
                [&](const auto& d) { return d.second < 2 && !has_column(columns, d.first); });
  std::vector<SelectivityFactor> factors;
  for (const auto& [c, count] : descendants) {
    std::size_t given = c < table.columns.size() ? table.columns[c].parent : kNoIndex;
    while (given != kNoIndex && !descendants.contains(given)) given = table.columns[given].parent;
    factors.push_back({c, given});
  }
  return factors;
}

}  // namespace shardsim
