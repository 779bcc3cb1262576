#include "models/table/routing/statement_support.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

namespace shardsim {

namespace {

class StatementFeatureFinder {
 public:
  StatementFeatureFinder(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                         const SchemaStep& step, const StepRoute& route)
      : schema_(schema),
        plan_(plan),
        call_(call),
        step_(step),
        statement_(schema.config().statements.items[step.statement]),
        fragments_(step.accesses.size()) {
    for (const Fragment& fragment : route.fragments) {
      for (const std::size_t a : fragment.accesses) fragments_[a] = &fragment;
    }
  }

  std::vector<FeatureUse> find() && {
    for (std::size_t a = 0; a < step_.accesses.size(); ++a) {
      if (role_of(a) == TableRole::distributed) find_in_clauses(a);
      if (!reads_shards(a)) continue;
      for (std::size_t b = 0; b < step_.accesses.size(); ++b) {
        if (a != b && !config_of(b).insert && query_of(a) == query_of(b)) find_in_join(a, b);
      }
      if (config_of(a).lock != SqlLockStrength::none && !is_on_one_shard(a, query_of(a)))
        add(Feature::lock_on_several_shards, a);
    }
    if (!statement_.features.empty()) find_in_expressions();
    return std::move(found_);
  }

 private:
  using Feature = StatementFeature;

  const AccessConfig& config_of(std::size_t a) const { return *step_.accesses[a].config; }
  const TableAssignment& placement_of(std::size_t a) const {
    return plan_[step_.accesses[a].table];
  }
  TableRole role_of(std::size_t a) const { return placement_of(a).role; }
  bool reads_shards(std::size_t a) const {
    return role_of(a) == TableRole::distributed && !config_of(a).insert;
  }
  void add(Feature feature, std::size_t a, std::size_t b = kNoIndex) {
    if (!std::ranges::contains(found_, feature, &FeatureUse::feature))
      found_.push_back({feature, a, b});
  }

  /// The innermost query around the access that is not correlated, which a router can run on its
  /// own. Numbered as AccessConfig::subquery.
  std::size_t query_of(std::size_t a) const {
    std::size_t query = config_of(a).subquery;
    while (query > 0 && statement_.subqueries[query - 1].correlated)
      query = statement_.subqueries[query - 1].parent;
    return query;
  }
  bool is_correlated(std::size_t a) const { return query_of(a) != config_of(a).subquery; }
  bool is_in_expression(std::size_t a) const {
    return is_correlated(a) &&
           statement_.subqueries[config_of(a).subquery - 1].kind != SubqueryConfig::Kind::semi_join;
  }

  /// Whether access `a` is routed by key to one shard, together with all tables that `query`
  /// accesses, except reference tables and insert targets. kNoIndex selects the whole statement.
  bool is_on_one_shard(std::size_t a, std::size_t query) const {
    for (std::size_t b = 0; b < step_.accesses.size(); ++b) {
      const bool counts = role_of(b) != TableRole::reference && !config_of(b).insert &&
                          (query == kNoIndex || query_of(b) == query);
      if (counts && fragments_[b] != fragments_[a]) return false;
    }
    return fragments_[a]->route == FragmentRoute::key;
  }

  /// Whether the SQL equates the shard keys of two accesses, or gives both a value.
  bool has_equal_keys(std::size_t a, std::size_t b) const {
    const ColumnBinding* left = step_.accesses[a].binding_of(placement_of(a).key_column);
    const ColumnBinding* right = step_.accesses[b].binding_of(placement_of(b).key_column);
    if (left == nullptr || right == nullptr || !left->is_filter || !right->is_filter) return false;
    return left->variable == right->variable || (call_.variables[left->variable].is_parameter &&
                                                 call_.variables[right->variable].is_parameter);
  }

  /// `a` reads a distributed table, and `b` is another table of the same query.
  void find_in_join(std::size_t a, std::size_t b) {
    if (role_of(b) == TableRole::single_shard) {
      if (is_correlated(a) || is_correlated(b)) add(Feature::subquery_on_single_shard_table, a, b);
    } else if (role_of(b) == TableRole::reference) {
      if (config_of(b).update && config_of(b).lock == SqlLockStrength::none) {
        add(Feature::reference_update_from_shards, b, a);
      } else if (is_correlated(a) && !is_correlated(b) && !has_outer_distributed_table(a) &&
                 !is_on_one_shard(a, kNoIndex)) {
        add(Feature::subquery_on_reference_table, b, a);
      }
    } else if (fragments_[a] == fragments_[b]) {
      if (!has_equal_keys(a, b)) add(Feature::join_without_key, a, b);
    } else if (is_in_expression(a) || is_in_expression(b)) {
      add(Feature::subquery_across_shards, a, b);
    } else {
      const auto is_inner = [this](std::size_t x) {
        return !is_correlated(x) && config_of(x).join == SqlJoinKind::inner && !config_of(x).update;
      };
      add(is_inner(a) && is_inner(b) ? Feature::inner_join_across_shards
                                     : Feature::other_join_across_shards,
          a, b);
    }
  }

  bool has_outer_distributed_table(std::size_t a) const {
    for (std::size_t b = 0; b < step_.accesses.size(); ++b) {
      if (reads_shards(b) && config_of(b).subquery == query_of(a)) return true;
    }
    return false;
  }

  void find_in_clauses(std::size_t a) {
    const AccessConfig& config = config_of(a);
    const TableAssignment& placement = placement_of(a);
    const SchemaTable& table = schema_.tables()[step_.accesses[a].table];
    const auto lists = [&](const std::vector<std::string>& names, std::size_t column) {
      return column != kNoIndex && std::ranges::contains(names, table.column_name(column));
    };
    const auto changes = [&](std::size_t column) {
      return lists(config.set, column) && !lists(config.set_unchanged, column);
    };
    if (statement_.kind == StatementConfig::Kind::merge && step_.accesses.size() == 1)
      add(Feature::merge_without_source_table, a);
    if (changes(placement.key_column)) add(Feature::key_update, a);
    if (placement.through != kNoIndex) {
      if (config.insert) add(Feature::insert_without_key, a);
      if (std::ranges::any_of(table.foreign_keys[placement.through].columns, changes))
        add(Feature::parent_update, a);
    }
    if (!config.conflict.empty() && !lists(config.conflict, placement.key_column)) {
      const bool is_key_unique =
          std::ranges::contains(table.unique_keys, ColumnList{placement.key_column});
      add(is_key_unique ? Feature::conflict_target_lost : Feature::conflict_target_without_key, a);
    }
    const auto is_grouped = [&](std::size_t column) { return lists(config.grouped_by, column); };
    if (!table.config.primary_key.empty() && !is_grouped(placement.key_column) &&
        std::ranges::all_of(table.unique_keys[0], is_grouped))
      add(Feature::group_by_without_key, a);
  }

  /// Whether every window is partitioned by the shard key of `a`, or of a table co-located with it.
  bool has_windows_within_shards(std::size_t a) const {
    for (std::size_t b = 0; b < step_.accesses.size(); ++b) {
      const std::size_t key = placement_of(b).key_column;
      if (!reads_shards(b) || fragments_[b] != fragments_[a] || key == kNoIndex) continue;
      const SchemaTable& table = schema_.tables()[step_.accesses[b].table];
      if (std::ranges::contains(config_of(b).window_keys, table.column_name(key))) return true;
    }
    return false;
  }

  void find_in_expressions() {
    constexpr auto kOfWrites = std::to_array<std::pair<SqlFeature, Feature>>(
        {{SqlFeature::volatile_function, Feature::volatile_function_in_write},
         {SqlFeature::stable_function_of_column, Feature::stable_function_of_column},
         {SqlFeature::function_in_case, Feature::function_in_case},
         {SqlFeature::function_in_upsert, Feature::function_in_upsert},
         {SqlFeature::function_in_returning, Feature::function_in_returning},
         {SqlFeature::subquery_in_values, Feature::subquery_in_values}});
    for (std::size_t a = 0; a < step_.accesses.size(); ++a) {
      if (role_of(a) == TableRole::single_shard) continue;
      for (const auto& [in_sql, feature] : kOfWrites) {
        if (step_.accesses[a].writes() && statement_.has_feature(in_sql)) add(feature, a);
      }
      if (statement_.has_feature(SqlFeature::current_setting)) add(Feature::session_setting, a);
      if (!reads_shards(a) || is_on_one_shard(a, kNoIndex)) continue;
      if (statement_.has_feature(SqlFeature::recursive_cte))
        add(Feature::recursion_on_several_shards, a);
      if (statement_.has_feature(SqlFeature::grouping_sets))
        add(Feature::grouping_sets_on_several_shards, a);
      if (statement_.has_feature(SqlFeature::window_function) && !has_windows_within_shards(a))
        add(Feature::window_across_shards, a);
    }
  }

  const Schema& schema_;
  const SchemaPlan& plan_;
  const SchemaCall& call_;
  const SchemaStep& step_;
  const StatementConfig& statement_;
  std::vector<const Fragment*> fragments_;  ///< by access
  std::vector<FeatureUse> found_;
};

}  // namespace

std::vector<FeatureUse> find_statement_features(const Schema& schema, const SchemaPlan& plan,
                                                const SchemaCall& call, const SchemaStep& step,
                                                const StepRoute& route) {
  return StatementFeatureFinder{schema, plan, call, step, route}.find();
}

std::size_t find_reference_update_after_parallel_write(const Schema& schema, const SchemaPlan& plan,
                                                       const SchemaCall& call,
                                                       const CallRoute& route, std::size_t step) {
  const auto is_written_in_parallel_from = [&](std::size_t earlier, std::size_t reference) {
    for (const Fragment& fragment : route.steps[earlier].fragments) {
      if (fragment.route != FragmentRoute::key_list && fragment.route != FragmentRoute::scatter)
        continue;
      for (const std::size_t a : fragment.accesses) {
        const SchemaAccess& access = call.steps[earlier].accesses[a];
        const SchemaTable& table = schema.tables()[access.table];
        for (std::size_t k = 0; k < table.foreign_keys.size() && access.writes(); ++k) {
          if (table.foreign_keys[k].table == reference && !table.config.foreign_keys[k].inferred)
            return true;
        }
      }
    }
    return false;
  };
  for (std::size_t a = 0; a < call.steps[step].accesses.size(); ++a) {
    const SchemaAccess& access = call.steps[step].accesses[a];
    if (plan[access.table].role != TableRole::reference || !access.writes()) continue;
    for (std::size_t earlier = 0; earlier < step; ++earlier) {
      if (is_written_in_parallel_from(earlier, access.table)) return a;
    }
  }
  return kNoIndex;
}

}  // namespace shardsim
