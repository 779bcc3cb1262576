#include "models/table/routing/call_routing.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <span>
#include <tuple>
#include <utility>

#include "models/table/schema/disjoint_sets.h"

namespace shardsim {

namespace {

/// Finds the accesses that provably have the same shard key value: those whose key equals one
/// variable, and those that identify one row or take their key from it.
class KeyEqualities {
 public:
  KeyEqualities(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                const PlanTarget& target)
      : schema_(schema), plan_(plan), target_(target), home_(sets_.add(call.variables.size() + 1)) {
    home_ += call.variables.size();
  }

  /// Returns an element for the access's key value. Element i stands for variable i.
  std::size_t add(const SchemaAccess& access) {
    const TableAssignment& assignment = plan_[access.table];
    if (assignment.role == TableRole::single_shard) return home_;
    const std::size_t key = sets_.add();
    if (assignment.role == TableRole::reference) return key;
    const SchemaTable& table = schema_.tables()[access.table];
    if (assignment.through != kNoIndex) {
      const SchemaForeignKey& parent = table.foreign_keys[assignment.through];
      join_with_row(key, access, parent.columns, parent.table, parent.referenced);
    } else if (target_.keeps_order ? !assignment.has_simple_key()
                                   : !assignment.further_key_columns.empty()) {
      // Equal compound keys name one row of an imaginary table for each number of hashed columns.
      const KeyShape shape{table, assignment, 0, target_};
      join_with_row(key, access, shape.columns, plan_.size() + shape.hashed_columns,
                    {0, 1, 2, 3, 4, 5, 6, 7});
    } else if (const ColumnBinding* binding = access.binding_of(assignment.key_column)) {
      sets_.join(key, binding->variable);
    }
    for (const ColumnList& columns : table.unique_keys) {
      join_with_row(key, access, columns, access.table, columns);
    }
    return key;
  }
  std::size_t set_of(std::size_t element) { return sets_.set_of(element); }

 private:
  /// A table, and pairs of a column and its variable.
  using RowName = std::pair<std::size_t, std::vector<std::pair<std::size_t, std::size_t>>>;

  /// Equates `key` with that of the row of `table` whose `row_columns` equal the access's
  /// `columns`.
  void join_with_row(std::size_t key, const SchemaAccess& access, const ColumnList& columns,
                     std::size_t table, const ColumnList& row_columns) {
    RowName row{table, {}};
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const ColumnBinding* binding = access.binding_of(columns[i]);
      if (binding == nullptr) return;
      row.second.emplace_back(row_columns[i], binding->variable);
    }
    std::ranges::sort(row.second);
    sets_.join(key, rows_.try_emplace(std::move(row), key).first->second);
  }

  const Schema& schema_;
  const SchemaPlan& plan_;
  const PlanTarget& target_;
  DisjointSets sets_;
  std::size_t home_;  ///< the element of all single-shard tables
  std::map<RowName, std::size_t> rows_;
};

/// Divides a statement into fragments, and orders them so that each has its best route.
class StatementRouter {
 public:
  StatementRouter(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                  const SchemaStep& step, const PlanTarget& target)
      : schema_(schema),
        plan_(plan),
        target_(target),
        step_(step),
        known_values_(call.variables.size()) {
    for (std::size_t v = 0; v < call.variables.size(); ++v) {
      known_values_[v] = call.variables[v].is_parameter ? 1 : 0;
    }
    KeyEqualities equal{schema, plan, call, target};
    std::vector<std::size_t> keys;
    for (const SchemaAccess& access : step.accesses) keys.push_back(equal.add(access));
    std::map<std::size_t, std::size_t> group_of_set;
    for (std::size_t a = 0; a < keys.size(); ++a) {
      if (role_of(a) == TableRole::reference) continue;
      const auto [at, is_new] = group_of_set.try_emplace(equal.set_of(keys[a]), groups_.size());
      if (is_new) groups_.emplace_back();
      groups_[at->second].push_back(a);
    }
  }

  StepRoute route() {
    StepRoute result;
    while (!groups_.empty()) result.fragments.push_back(take_best_group());
    result.has_cross_shard_join =
        std::ranges::count_if(result.fragments, [this](const Fragment& fragment) {
          return !std::ranges::all_of(fragment.accesses, [this](auto a) { return inserts(a); });
        }) > 1;
    add_reference_tables(result.fragments);
    return result;
  }

 private:
  TableRole role_of(std::size_t access) const { return plan_[step_.accesses[access].table].role; }
  bool inserts(std::size_t access) const { return step_.accesses[access].config->insert; }

  /// How many values the router knows for a column of an access; 0 if none.
  std::uint32_t known_values(const SchemaAccess& access, std::size_t column) const {
    const ColumnBinding* binding = access.binding_of(column);
    if (binding != nullptr && binding->is_filter && known_values_[binding->variable] > 0) {
      return known_values_[binding->variable];
    }
    return access.list_column == column ? access.config->list_length : 0;
  }

  Fragment route_of_access(std::size_t index) const {
    if (role_of(index) == TableRole::single_shard) return {{index}, FragmentRoute::home_shard};
    const SchemaAccess& access = step_.accesses[index];
    const auto known = [&](std::size_t column) { return known_values(access, column); };
    const std::optional<KeyRoute> route =
        inserts(index) ? route_of_insert(access)
                       : best_key_route(schema_, plan_[access.table], access, known, target_);
    if (!route) return {{index}, FragmentRoute::scatter};
    // A range on the first column has its share of the shards.
    const double ranges =
        route->prefix == 0 ? std::ceil(route->window.fraction * target_.shards) : 1;
    const auto values = static_cast<std::uint32_t>(
        std::min<double>(ranges * route->values * route->combinations, QueryConfig::kMaxBatchRows));
    const FragmentRoute by_shard_key = values == 1 ? FragmentRoute::key : FragmentRoute::key_list;
    return {{index}, route->key > 0 ? FragmentRoute::lookup : by_shard_key, 0, values, *route};
  }

  /// The application supplies a missing key column; rows with one parent then share it.
  KeyRoute route_of_insert(const SchemaAccess& access) const {
    const SchemaTable& table = schema_.tables()[access.table];
    const TableAssignment& assignment = plan_[access.table];
    KeyShape key{table, assignment, 0, target_};
    if (assignment.through != kNoIndex)
      key.columns[0] = table.foreign_keys[assignment.through].columns[0];
    std::uint32_t values = 1;
    for (const std::size_t column : key.columns) {
      const std::uint32_t known = known_values(access, column);
      values = std::max(values, known > 0 ? known : access.config->rows);
    }
    return {.prefix = key.columns.size(), .values = std::min(values, QueryConfig::kMaxBatchRows)};
  }

  /// An insert learns its shard from the rows that it is co-located with, not they from it.
  Fragment route_of_group(const std::vector<std::size_t>& group) const {
    Fragment best = route_of_access(group[0]);
    for (const std::size_t access : std::span{group}.subspan(1)) {
      Fragment own = route_of_access(access);
      if (is_better(own, best)) best = std::move(own);
    }
    for (const std::size_t access : group) {
      if (access != best.accesses[0]) best.accesses.push_back(access);
    }
    return best;
  }
  bool is_better(const Fragment& a, const Fragment& b) const {
    return std::tuple{inserts(a.accesses[0]), a.route, a.key_values} <
           std::tuple{inserts(b.accesses[0]), b.route, b.key_values};
  }

  Fragment take_best_group() {
    auto best_group = groups_.begin();
    Fragment best = route_of_group(*best_group);
    for (auto group = groups_.begin() + 1; group != groups_.end(); ++group) {
      Fragment own = route_of_group(*group);
      if (!is_better(own, best)) continue;
      best = std::move(own);
      best_group = group;
    }
    groups_.erase(best_group);
    for (const std::size_t a : best.accesses) {
      const auto rows = static_cast<std::uint32_t>(
          std::clamp<double>(step_.accesses[a].fetched_rows() + 0.5, step_.accesses[a].config->rows,
                             QueryConfig::kMaxRows));
      for (const ColumnBinding& binding : step_.accesses[a].bindings) {
        std::uint32_t& values = known_values_[binding.variable];
        if (values == 0) values = rows;
      }
    }
    return best;
  }

  /// The first fragment joins the reference tables on its shards.
  void add_reference_tables(std::vector<Fragment>& fragments) const {
    for (std::size_t a = 0; a < step_.accesses.size(); ++a) {
      if (role_of(a) != TableRole::reference || step_.accesses[a].writes()) continue;
      if (fragments.empty()) fragments.push_back({.route = FragmentRoute::any_shard});
      fragments[0].accesses.push_back(a);
    }
    for (std::size_t a = 0; a < step_.accesses.size(); ++a) {
      if (role_of(a) != TableRole::reference || !step_.accesses[a].writes()) continue;
      fragments.push_back({{a}, FragmentRoute::all_shards});
    }
  }

  const Schema& schema_;
  const SchemaPlan& plan_;
  const PlanTarget& target_;
  const SchemaStep& step_;
  std::vector<std::uint32_t> known_values_;       ///< by variable; see known_values()
  std::vector<std::vector<std::size_t>> groups_;  ///< co-located accesses that have no route yet
};

/// Whether all repetitions of its step access the same row, or the children of the same row.
bool has_shared_row(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                    const SchemaAccess& access) {
  const auto are_shared = [&](const ColumnList& columns) {
    return std::ranges::all_of(columns, [&](std::size_t column) {
      const ColumnBinding* binding = access.binding_of(column);
      return binding != nullptr && call.variables[binding->variable].is_shared;
    });
  };
  const SchemaTable& table = schema.tables()[access.table];
  const std::size_t through = plan[access.table].through;
  return (through != kNoIndex && are_shared(table.foreign_keys[through].columns)) ||
         std::ranges::any_of(table.unique_keys, are_shared);
}

void identify_call_keys(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                        const PlanTarget& target, CallRoute& route) {
  KeyEqualities equal{schema, plan, call, target};
  std::vector<std::vector<std::size_t>> elements;  // by step and access
  for (const SchemaStep& step : call.steps) {
    std::vector<std::size_t>& own = elements.emplace_back();
    for (const SchemaAccess& access : step.accesses) own.push_back(equal.add(access));
  }
  std::map<std::size_t, std::size_t> key_of_set;
  for (std::size_t s = 0; s < call.steps.size(); ++s) {
    for (Fragment& fragment : route.steps[s].fragments) {
      const std::size_t set = equal.set_of(elements[s][fragment.accesses[0]]);
      const auto [at, is_new] = key_of_set.try_emplace(set, route.keys.size());
      fragment.key = at->second;
      if (is_new) route.keys.emplace_back();
      CallKey& key = route.keys[fragment.key];
      const SchemaAccess& access = call.steps[s].accesses[fragment.accesses[0]];
      if (plan[access.table].role == TableRole::distributed) {
        key.domain = schema.key_domain(plan, access.table);
      }
      key.is_shared = key.is_shared || fragment.route == FragmentRoute::home_shard ||
                      has_shared_row(schema, plan, call, access);
    }
  }
  for (std::size_t v = 0; v < call.variables.size(); ++v) {
    const auto at = key_of_set.find(equal.set_of(v));
    if (at == key_of_set.end()) continue;
    CallKey& key = route.keys[at->second];
    if (key.variable == kNoIndex || call.variables[v].is_shared) key.variable = v;
    key.is_shared = key.is_shared || call.variables[v].is_shared;
  }
}

/// base^count for a whole number, by multiplication, which is bit-identical on every machine.
double probability_of_all(double base, double count) {
  double result = 1;
  for (auto n = static_cast<std::uint64_t>(count); n > 0; n /= 2, base *= base) {
    if (n % 2 == 1) result *= base;
  }
  return result;
}

double step_repeats_at_quantile(const SchemaStep& step, double quantile) {
  return step.min_repeats + std::floor(quantile * (step.max_repeats - step.min_repeats + 1));
}

/// The probability that a call without scatter-gather stays on one shard, if its repeated steps
/// run for this quantile of their range.
double single_shard_probability(const Schema& schema, const SchemaPlan& plan,
                                const SchemaCall& call, const CallRoute& route, double shards,
                                double quantile) {
  std::vector<double> values(route.keys.size());  // how many each key takes
  double independent_keys = 0;
  for (std::size_t s = 0; s < call.steps.size(); ++s) {
    const SchemaStep& step = call.steps[s];
    const double repeats = step_repeats_at_quantile(step, quantile);
    for (const Fragment& fragment : route.steps[s].fragments) {
      if (fragment.route == FragmentRoute::any_shard || repeats == 0) continue;
      if (fragment.route == FragmentRoute::all_shards) return 0;
      const double draws = route.keys[fragment.key].is_shared ? 1 : repeats;
      values[fragment.key] = std::max(values[fragment.key], draws * fragment.key_values);
      for (const std::size_t a : fragment.accesses) {
        const SchemaAccess& access = step.accesses[a];
        if (!access.config->insert) continue;
        independent_keys +=
            repeats * access.config->rows * static_cast<double>(plan[access.table].lookups.size());
      }
    }
  }
  const auto is_key_value = [&](std::size_t variable) {
    return std::ranges::count(route.keys, variable, &CallKey::variable) > 0;
  };
  double all_local = 1;
  for (std::size_t k = 0; k < values.size(); ++k) {
    const CallKey& key = route.keys[k];
    const std::size_t usual =
        key.variable == kNoIndex ? kNoIndex : call.variables[key.variable].remote_of;
    if (usual == kNoIndex || values[k] == 0) {
      independent_keys += values[k];
      continue;
    }
    // Of the other values, those on the usual value's shard are still local.
    const auto count = static_cast<double>(schema.domains()[key.domain].values);
    const double elsewhere = count > 1 ? std::min((1 - 1 / shards) * count / (count - 1), 1.0) : 0;
    const bool has_usual_value = is_key_value(usual);
    independent_keys += has_usual_value ? 0 : 1;
    all_local *= probability_of_all(1 - call.variables[key.variable].remote_probability * elsewhere,
                                    values[k] - (has_usual_value ? 0 : 1));
  }
  return all_local * probability_of_all(1 / shards, std::max(independent_keys - 1, 0.0));
}

}  // namespace

CallRoute route_call(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                     const PlanTarget& target) {
  CallRoute route;
  for (const SchemaStep& step : call.steps) {
    route.steps.push_back(StatementRouter{schema, plan, call, step, target}.route());
  }
  identify_call_keys(schema, plan, call, target, route);
  return route;
}

bool is_atomic_call(const SchemaPlan& plan, const SchemaCall& call, const PlanTarget& target) {
  const std::vector<SchemaAccess>& accesses = call.steps[0].accesses;
  const TableAssignment& first = plan[accesses[0].table];
  return target.has_atomic_statements || call.is_transaction || accesses.size() > 1 ||
         first.role == TableRole::reference ||
         (accesses[0].config->insert && !first.lookups.empty());
}

CallShares expected_reach(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                          const CallRoute& route, std::uint32_t shards) {
  if (shards <= 1) return {.single_shard = 1};
  std::uint32_t quantiles = 1;
  for (const SchemaStep& step : call.steps) {
    quantiles = std::max(quantiles, step.max_repeats - step.min_repeats + 1);
  }
  CallShares reach;
  for (std::uint32_t i = 0; i < quantiles; ++i) {
    const double quantile = (i + 0.5) / quantiles;
    bool scatters = false;
    for (std::size_t s = 0; s < call.steps.size(); ++s) {
      scatters |= step_repeats_at_quantile(call.steps[s], quantile) > 0 &&
                  std::ranges::count(route.steps[s].fragments, FragmentRoute::scatter,
                                     &Fragment::route) > 0;
    }
    if (scatters) {
      reach.scatter_gather += 1;
      continue;
    }
    const double single = single_shard_probability(schema, plan, call, route, shards, quantile);
    reach.single_shard += single;
    reach.distributed += 1 - single;
  }
  return {reach.single_shard / quantiles, reach.scatter_gather / quantiles,
          reach.distributed / quantiles};
}

}  // namespace shardsim
