#include "models/table/routing/call_routing.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <span>
#include <tuple>
#include <utility>

#include "models/table/routing/statement_support.h"
#include "models/table/routing/tenant_rule.h"
#include "models/table/schema/disjoint_sets.h"

namespace shardsim {

namespace {

/// Finds the accesses that provably have the same shard key value: those whose key equals one
/// variable, and those that identify one row or take their key from it. Changed statements also
/// have the equalities of the tenant rule.
class KeyEqualities {
 public:
  KeyEqualities(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                const PlanTarget& target)
      : schema_(schema),
        plan_(plan),
        call_(call),
        target_(target),
        home_(sets_.add(call.variables.size() + 1)) {
    home_ += call.variables.size();
  }

  /// Returns an element for the key value of each access. Element i stands for variable i.
  std::vector<std::size_t> add_step(const SchemaStep& step, const std::vector<bool>& is_given) {
    std::vector<std::size_t> keys;
    for (const SchemaAccess& access : step.accesses) {
      const std::size_t key = keys.emplace_back(add(access));
      if (target_.changes_statements && has_tenant_key(schema_, plan_, access.table))
        add_tenant(access, key, is_given[keys.size() - 1]);
    }
    return keys;
  }
  /// The accesses that are given a tenant get the first that the client names, unless one of them
  /// has a named tenant already.
  void identify_given_tenants() {
    for (const auto& [domain, tenant] : tenants_) {
      if (tenant.given == kNoIndex || tenant.named.empty()) continue;
      const std::size_t set = set_of(tenant.given);
      if (std::ranges::none_of(tenant.named, [&](std::size_t v) { return set_of(v) == set; }))
        sets_.join(tenant.given, tenant.named[0]);
    }
  }
  std::size_t set_of(std::size_t element) { return sets_.set_of(element); }

 private:
  struct Tenant {
    std::size_t given{kNoIndex};       ///< the element of the accesses that are given it
    std::vector<std::size_t> named{};  ///< the parameters that are shard key values
  };
  /// A table, and pairs of a column and its variable.
  using RowName = std::pair<std::size_t, std::vector<std::pair<std::size_t, std::size_t>>>;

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

  void add_tenant(const SchemaAccess& access, std::size_t key, bool is_given) {
    const std::vector<SchemaForeignKey>& parents = schema_.tables()[access.table].foreign_keys;
    for (std::size_t k = 0; k < parents.size(); ++k) {
      if (access.binding_of(parents[k].columns[0]) != nullptr &&
          shares_tenant_with_parent(schema_, plan_, access.table, k))
        join_with_row(key, access, parents[k].columns, parents[k].table, parents[k].referenced);
    }
    Tenant& tenant = tenants_[schema_.key_domain(plan_, access.table)];
    if (is_given) {
      if (tenant.given == kNoIndex) tenant.given = key;
      sets_.join(key, tenant.given);
    } else if (const ColumnBinding* binding = access.binding_of(plan_[access.table].key_column)) {
      const SchemaVariable& variable = call_.variables[binding->variable];
      if (variable.is_parameter && variable.remote_of == kNoIndex)
        tenant.named.push_back(binding->variable);
    }
  }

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
  const SchemaCall& call_;
  const PlanTarget& target_;
  DisjointSets sets_;
  std::size_t home_;  ///< the element of all single-shard tables
  std::map<RowName, std::size_t> rows_;
  std::map<std::size_t, Tenant> tenants_;  ///< by key domain
};

/// Divides a statement into fragments, and orders them so that each has its best route.
class StatementRouter {
 public:
  StatementRouter(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                  const SchemaStep& step, const PlanTarget& target,
                  const std::vector<bool>& is_given)
      : schema_(schema),
        plan_(plan),
        target_(target),
        step_(step),
        is_given_(is_given),
        known_values_(call.variables.size()) {
    for (std::size_t v = 0; v < call.variables.size(); ++v) {
      known_values_[v] = call.variables[v].is_parameter ? 1 : 0;
    }
    KeyEqualities equal{schema, plan, call, target};
    const std::vector<std::size_t> keys = equal.add_step(step, is_given);
    equal.identify_given_tenants();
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
    for (Fragment& fragment : result.fragments) fragment.locks_table = locks_table(fragment);
    return result;
  }

 private:
  TableRole role_of(std::size_t access) const { return plan_[step_.accesses[access].table].role; }
  bool inserts(std::size_t access) const { return step_.accesses[access].config->insert; }

  bool locks_table(const Fragment& fragment) const {
    if (!target_.rules->locks_tables || fragment.route < FragmentRoute::scatter) return false;
    // A scatter-gather with a locking clause is refused, and its replacement locks only rows.
    const auto has_locking_clause = [](const SchemaAccess& access) {
      return access.config->lock != SqlLockStrength::none;
    };
    if (fragment.route == FragmentRoute::scatter &&
        std::ranges::any_of(step_.accesses, has_locking_clause))
      return false;
    if (target_.changes_statements && can_skip_table_lock(*target_.rules, step_, fragment))
      return false;
    return std::ranges::any_of(fragment.accesses, [this](std::size_t a) {
      return step_.accesses[a].writes() && !step_.accesses[a].adds_rows();
    });
  }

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
    if (is_given_[index]) {
      return {.accesses = {index},
              .route = FragmentRoute::key,
              .by_key = {.prefix = 1, .filtered_columns = 1, .covers_partition_part = true},
              .is_given_key = true};
    }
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
    const auto hides_key = [this](std::size_t a) { return has_key_only_from_outer_query(a); };
    if (target_.rules->routes_through_subqueries || best.route != FragmentRoute::key ||
        std::ranges::none_of(group, hides_key))
      return best;
    // The change repeats the filter within the subquery.
    best.is_given_key = true;
    return target_.changes_statements ? best : Fragment{best.accesses, FragmentRoute::scatter};
  }
  bool has_key_only_from_outer_query(std::size_t index) const {
    const SchemaAccess& access = step_.accesses[index];
    const std::size_t key = plan_[access.table].key_column;
    return key != kNoIndex &&
           std::ranges::contains(access.config->correlated_on,
                                 schema_.tables()[access.table].column_name(key));
  }
  bool is_better(const Fragment& a, const Fragment& b) const {
    const auto rank = [this](const Fragment& f) {
      const bool looks_up_list = f.route == FragmentRoute::lookup && f.key_values > 1;
      return std::tuple{inserts(f.accesses[0]), looks_up_list ? FragmentRoute::key_list : f.route,
                        f.key_values * (looks_up_list ? 2 : 1), f.is_given_key};
    };
    return rank(a) < rank(b);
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
  const std::vector<bool>& is_given_;             ///< see accesses_given_tenant()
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
                        const PlanTarget& target, const std::vector<std::vector<bool>>& is_given,
                        CallRoute& route) {
  KeyEqualities equal{schema, plan, call, target};
  std::vector<std::vector<std::size_t>> elements;  // by step and access
  for (std::size_t s = 0; s < call.steps.size(); ++s)
    elements.push_back(equal.add_step(call.steps[s], is_given[s]));
  equal.identify_given_tenants();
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
                      fragment.is_given_key || has_shared_row(schema, plan, call, access);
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

}  // namespace

CallRoute route_call(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                     const PlanTarget& target) {
  CallRoute route;
  std::vector<std::vector<bool>> is_given;  // by step and access
  for (const SchemaStep& step : call.steps) {
    is_given.push_back(target.changes_statements ? accesses_given_tenant(schema, plan, call, step)
                                                 : std::vector<bool>(step.accesses.size()));
    route.steps.push_back(
        StatementRouter{schema, plan, call, step, target, is_given.back()}.route());
    if (target.rules->statements.empty()) continue;
    for (const FeatureUse& use :
         find_statement_features(schema, plan, call, step, route.steps.back()))
      route.is_refused |= is_refused_without_fix(*target.rules, use.feature);
  }
  identify_call_keys(schema, plan, call, target, is_given, route);
  if (route.is_refused && !target.changes_statements) {
    PlanTarget changed = target;
    changed.changes_statements = true;
    route.is_refused = route_call(schema, plan, call, changed).is_refused;
  }
  return route;
}

bool can_skip_table_lock(const ProductRules& rules, const SchemaStep& step,
                         const Fragment& fragment) {
  const SchemaAccess& access = step.accesses[fragment.accesses[0]];
  return !rules.setting_without_table_lock.empty() && fragment.route == FragmentRoute::scatter &&
         step.accesses.size() == 1 && access.config->update && access.list_column == kNoIndex &&
         std::ranges::none_of(access.bindings, &ColumnBinding::is_filter);
}

bool is_atomic_call(const SchemaPlan& plan, const SchemaCall& call, const PlanTarget& target) {
  const std::vector<SchemaAccess>& accesses = call.steps[0].accesses;
  const TableAssignment& first = plan[accesses[0].table];
  return target.has_atomic_statements || call.is_transaction || accesses.size() > 1 ||
         first.role == TableRole::reference ||
         (accesses[0].config->insert && !first.lookups.empty());
}

}  // namespace shardsim
