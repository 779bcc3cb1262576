#include "models/table/routing/table_plan.h"

#include <algorithm>
#include <string>

namespace shardsim {

namespace {

/// Whether a query prefers `route` to the route by an earlier key.
bool is_better_route(const KeyRoute& route, const KeyRoute& earlier) {
  if (earlier.covers_partition_part) return false;
  return route.covers_partition_part || route.filtered_columns > earlier.filtered_columns;
}

}  // namespace

TablePlan::TablePlan(const TableConfig& config, std::uint32_t replicas, std::uint64_t seed,
                     const TablePlacement& placement)
    : rows_(config, seed),
      shards_(placement.shards),
      layouts_{KeyLayout::for_shard_key(rows_, replicas, placement)} {
  for (const TableIndexConfig& index : config.indexes) {
    if (!index.is_global()) continue;
    layouts_.emplace_back(rows_, index.columns, index.sort_key, placement);
    indexes_.push_back(&index);
  }
  for (const QueryConfig& query : config.queries) queries_.push_back(plan_query(query));
}

Duration TablePlan::time_range(const QueryConfig& query) const {
  return std::min(query.last.value_or(config().history), config().history);
}

double TablePlan::matching_rows(std::size_t operation, const TableRow& row) const {
  const QueryPlan& plan = queries_[operation];
  const double rows = rows_.match_selectivity(row, plan.selectivity_factors) *
                      static_cast<double>(config().rows) *
                      seconds(time_range(config().queries[operation])) / seconds(config().history);
  return std::max(rows * plan.range_selectivity, 1.0);
}

QueryPlan TablePlan::plan_query(const QueryConfig& query) const {
  QueryPlan plan{.matched_columns =
                     rows_.with_ancestor_columns(rows_.column_set_from_names(query.where))};
  if (query.insert) {
    plan.path = AccessPath::key;
    return plan;
  }
  std::vector<std::string> names = query.where;
  for (const auto& [name, values] : query.in) names.push_back(name);
  const ColumnSet fixed = rows_.column_set_from_names(names);
  plan.selectivity_factors = rows_.selectivity_factors(fixed);
  for (const auto& [name, fraction] : query.range) plan.range_selectivity *= fraction;
  const auto id = std::ranges::find_if(names, [this](const std::string& name) {
    return config().column_config_by_name(name).has_unique_values();
  });
  if (id != names.end()) plan.id_column = config().column_index(*id);

  for (std::size_t i = 0; i < layouts_.size(); ++i) {
    const std::optional<KeyRoute> route =
        route_by_key(layouts_[i], query, fixed, id != names.end());
    // Enumerating an index finds nothing unless a filter narrows it.
    if (!route || (i > 0 && route->filtered_columns == 0)) continue;
    if (plan.path != AccessPath::scatter && !is_better_route(*route, plan.route)) continue;
    const bool has_whole_keys = route->prefix == layouts_[i].shard_key_column_indexes().size();
    plan.path = has_whole_keys ? AccessPath::key : AccessPath::prefix;
    plan.layout = i;
    plan.route = *route;
  }

  const std::size_t aggregated = holds_rows(plan.layout) ? plan.layout : 0;
  const ColumnSet equal_in_group =
      rows_.column_set_from_names(query.group_by) | rows_.column_set_from_names(query.where);
  plan.groups = count_groups(query);
  plan.is_pushed_down = (layouts_[aggregated].column_set() & ~equal_in_group) == 0 &&
                        (aggregated > 0 || !config().split.on);
  return plan;
}

std::optional<KeyLayout::Window> TablePlan::window_on(const QueryConfig& query,
                                                      std::size_t column) const {
  if (config().columns[column].kind == ColumnKind::time && query.last) {
    return KeyLayout::Window{seconds(time_range(query)) / seconds(config().history), true};
  }
  const auto range = query.range.find(config().column_names[column]);
  if (range == query.range.end()) return {};
  return KeyLayout::Window{.fraction = range->second};
}

// A router knows only the values in the query: a channel does not tell it the workspace.
std::optional<KeyRoute> TablePlan::route_by_key(const KeyLayout& layout, const QueryConfig& query,
                                                ColumnSet fixed, bool has_id) const {
  const std::vector<std::size_t>& columns = layout.shard_key_column_indexes();
  const std::size_t hashed = layout.hashed_column_count();
  const bool is_unfiltered = fixed == 0 && query.range.empty();
  const bool wants_latest_rows = !has_id && !query.is_aggregate() &&
                                 ((fixed & layout.column_set(hashed)) != 0 || is_unfiltered);
  // `route` grows by a column at a time. An enumerated ordered column pays off only if a filter
  // follows it, so `best` is the longest route that does not end in one.
  KeyRoute route;
  std::optional<KeyRoute> best;
  std::size_t covered = 0;  // the columns that equality or `last` narrows
  while (route.prefix < columns.size()) {
    const std::size_t i = route.prefix;
    const ColumnConfig& column = config().columns[columns[i]];
    const std::optional<KeyLayout::Window> window = window_on(query, columns[i]);
    const std::uint64_t values = rows_.initial_distinct_value_count(columns[i]);
    bool is_filtered = true;
    if (has_column(fixed, columns[i])) {
      ++covered;
    } else if (layout.time_column_index() == i && (query.last || wants_latest_rows)) {
      route.walks_buckets = wants_latest_rows;
      if (query.last) ++covered;
    } else if (i >= hashed && window) {
      route.window = *window;
      ++route.filtered_columns;
      if (window->is_newest) ++covered;
      best = route;
      break;
    } else if (column.kind == ColumnKind::values && values < shards_ &&
               route.combinations * values < shards_) {
      route.enumerated.push_back(i);
      route.combinations *= values;
      is_filtered = false;
    } else {
      break;
    }
    ++route.prefix;
    if (is_filtered) ++route.filtered_columns;
    if (route.prefix == hashed || (route.prefix > hashed && is_filtered)) best = route;
  }
  if (best) {
    best->covers_partition_part =
        covered >= layout.partition_column_count() &&
        (best->enumerated.empty() || best->enumerated[0] >= layout.partition_column_count()) &&
        (query.last || !best->walks_buckets);
  }
  return best;
}

double TablePlan::count_groups(const QueryConfig& query) const {
  const ColumnSet fixed = rows_.column_set_from_names(query.where);
  const ColumnSet grouped = rows_.column_set_from_names(query.group_by);
  const auto ancestors_of = [this](std::size_t column) {
    return rows_.with_ancestor_columns(set_of_column(column)) & ~set_of_column(column);
  };
  const auto distinct = [this](std::size_t column) {
    return static_cast<double>(rows_.initial_distinct_value_count(column));
  };
  // A column adds no groups if it is fixed, or contains a fixed or grouped column.
  ColumnSet determined = rows_.with_ancestor_columns(fixed);
  for (std::size_t i = 0; i < config().columns.size(); ++i) {
    if (has_column(grouped, i)) determined |= ancestors_of(i);
  }
  double groups = 1;
  for (const std::string& name : query.group_by) {
    const std::size_t column = config().column_index(name);
    if (has_column(determined, column)) continue;
    double values = distinct(column);
    for (std::size_t i = 0; i < config().columns.size(); ++i) {
      if (has_column(fixed & ancestors_of(column), i)) {
        values = std::min(values, distinct(column) / distinct(i));
      }
    }
    if (config().columns[column].is_monotonic()) {
      values *= seconds(time_range(query)) / seconds(config().history);
    }
    if (const std::optional<KeyLayout::Window> window = window_on(query, column)) {
      values *= window->fraction;
    }
    groups *= query.in.contains(name) ? query.list_length() : std::max(values, 1.0);
  }
  return groups;
}

}  // namespace shardsim
