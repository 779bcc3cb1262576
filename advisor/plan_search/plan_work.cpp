#include "advisor/plan_search/plan_work.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <string>
#include <tuple>
#include <utility>

#include "advisor/plan_search/call_reach.h"
#include "advisor/plan_search/constraint_work.h"
#include "advisor/plan_search/plan_score.h"
#include "advisor/plan_search/work_text.h"
#include "models/table/routing/tenant_rule.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

constexpr std::size_t kMaxExpensiveStatements = 10;

std::string fix_of_statement_change(const NeededChange& needed, const std::string& key) {
  switch (needed.change) {
    case StatementChange::filter_on_key:
      return fmt::format("filter each table of the family on {}, qualified by its alias", key);
    case StatementChange::join_on_key:
      return fmt::format("add {0} to each join, and qualify every {0} by its alias", key);
    case StatementChange::keep_key:
      return fmt::format("leave {0} out of SET; to change a row's {0}, delete and insert it", key);
    case StatementChange::keep_tenant_of_parent:
      return fmt::format(
          "make sure that the new parent has the same {}, or else delete and insert "
          "the row",
          key);
    case StatementChange::add_key_to_conflict_target:
      return fmt::format("add {} to the conflict target", key);
    case StatementChange::add_key_to_group_by:
      return fmt::format("add {} to GROUP BY", key);
    case StatementChange::pass_function_values:
      return "compute the value in the application, and pass it as a parameter";
    case StatementChange::run_subquery_first:
      return "run the subquery first and pass its value as a parameter, or use INSERT ... SELECT";
    case StatementChange::pass_setting:
      return fmt::format(
          "pass its value as a parameter; where a policy reads it, also set {} and "
          "use SET LOCAL",
          needed.rule->setting);
    case StatementChange::write_as_upsert:
      return "write it as INSERT ... ON CONFLICT";
    case StatementChange::run_sequentially:
      return fmt::format("move it to the start of its transaction, or SET LOCAL {}",
                         needed.rule->setting);
    case StatementChange::pass_inserted_values:
      return fmt::format(
          "pass its value as a parameter, or give the joined table its own filter on {}", key);
    case StatementChange::none:
    case StatementChange::skip_table_lock:
    case StatementChange::supply_key:
      break;
  }
  return {};
}

bool is_outer_joined(const SchemaAccess& access) {
  return access.config->join != SqlJoinKind::inner;
}

class WorkListBuilder {
 public:
  WorkListBuilder(const Schema& schema, const SchemaPlan& plan, const PlanTarget& target,
                  const std::vector<PlannedTable>& tables, const PlanReview& review)
      : schema_(schema), plan_(plan), target_(target), tables_(tables), review_(review) {
    for (const StatementReview& statement : review.statements) statements_.push_back(&statement);
    std::ranges::stable_sort(statements_, std::greater{}, &StatementReview::unchanged_load);
  }

  std::vector<WorkItem> build() {
    items_ = constraint_work_list(schema_, plan_, target_, tables_);
    add_refused_statements();
    add_missing_key_columns();
    add_statement_changes();
    add_lost_atomicity();
    add_expensive_statements();
    std::ranges::stable_sort(items_, {}, &WorkItem::kind);
    return std::move(items_);
  }

 private:
  using Kind = WorkItem::Kind;

  const SchemaStep& step_of(const StatementReview& own) const {
    return schema_.calls()[own.call].steps[own.step];
  }
  const PlannedTable& table_of(const StatementReview& own, std::size_t access) const {
    return tables_[step_of(own).accesses[access].table];
  }
  void list_statement(const SchemaStep& step, WorkItem& item) const {
    const auto& all = schema_.config().statements;
    if (!std::ranges::contains(item.statements, all.names[step.statement], &ListedStatement::name))
      item.statements.push_back({all.names[step.statement], all.items[step.statement].sql});
  }
  static std::string names_of(const std::vector<ListedStatement>& statements) {
    std::vector<std::string> names;
    for (const ListedStatement& statement : statements) names.push_back(statement.name);
    return work_name_list(names);
  }

  /// Adds the statement to the item that has this problem and fix.
  void add_to_group(const StatementReview& own, Kind kind, const std::string& problem,
                    const std::string& fix) {
    const auto [at, is_new] = groups_.try_emplace({kind, problem, fix}, items_.size());
    if (is_new) items_.push_back({kind, "", problem, fix});
    list_statement(step_of(own), items_[at->second]);
    items_[at->second].subject = names_of(items_[at->second].statements);
  }

  std::string refusal_of(StatementFeature feature) const {
    return fmt::format("{} refuses {}", target_.rules->name, describe_statement_feature(feature));
  }

  void add_refused_statements() {
    for (const StatementReview* own : statements_) {
      for (const FeatureUse& use : own->refusals) {
        const StatementRule& rule = *target_.rules->rule_for(use.feature);
        std::string problem = refusal_of(use.feature);
        std::string fix = fmt::format("run it for one {} at a time, with a filter on that column",
                                      table_of(*own, use.access).key_text());
        if (use.other_access != kNoIndex) {
          std::vector<std::string> names{table_of(*own, use.access).name};
          add_work_text_once(names, table_of(*own, use.other_access).name);
          std::ranges::sort(names);
          problem += fmt::format(" ({})", work_name_list(names));
          fix = "query the tables in turn, and join the rows in the application";
        } else if (use.feature == StatementFeature::conflict_target_lost) {
          fix = fmt::format(
              "upsert into a new table distributed by {} to get the row's {}, then upsert by that",
              step_of(*own).accesses[use.access].config->conflict[0],
              table_of(*own, use.access).key_text());
        } else if (use.feature == StatementFeature::lock_on_several_shards) {
          fix = fmt::format("read the rows without a lock, then lock each with a filter on its {}",
                            table_of(*own, use.access).key_text());
        } else if (!is_tenant(step_of(*own).accesses[use.access].table)) {
          fix = "fetch the rows, and compute the result in the application";
        }
        if (!rule.setting.empty())
          fix += fmt::format("; {} admits it, but takes seconds per call", rule.setting);
        add_to_group(*own, Kind::refused_statement, problem, fix);
      }
    }
  }

  void add_missing_key_columns() {
    std::vector<WorkItem> by_table(tables_.size());
    for (const StatementReview* own : statements_) {
      for (const SchemaAccess& access : step_of(*own).accesses) {
        if (access.config->insert) list_statement(step_of(*own), by_table[access.table]);
      }
    }
    std::vector<std::size_t> largest_first(tables_.size());
    std::iota(largest_first.begin(), largest_first.end(), 0);
    std::ranges::stable_sort(largest_first, std::greater{},
                             [&](std::size_t t) { return tables_[t].bytes; });
    for (const std::size_t t : largest_first) {
      const PlannedTable& table = tables_[t];
      if (!table.key_through) continue;
      const PlannedForeignKey& key = table.foreign_keys[*table.key_through];
      std::vector<ListedStatement>& inserts = by_table[t].statements;
      items_.push_back(
          {Kind::missing_key_column, table.name,
           fmt::format("lacks the shard key column {}", table.shard_key),
           fmt::format("add it and backfill it from {} through {}; supply it in {}",
                       tables_[key.table].name, fmt::join(key.columns, ", "),
                       inserts.empty() ? "every INSERT" : "the INSERT of " + names_of(inserts)),
           std::move(inserts)});
    }
  }

  void add_statement_changes() {
    for (const StatementReview* own : statements_) {
      for (const NeededChange& needed : own->changes) {
        if (needed.change == StatementChange::supply_key) continue;  // listed with its column
        const std::string key = table_of(*own, needed.access).key_text();
        std::string fix = fix_of_statement_change(needed, key);
        const bool adds_key = needed.change <= StatementChange::join_on_key;
        if (adds_key && std::ranges::any_of(step_of(*own).accesses, is_outer_joined)) {
          fix +=
              "; on the nullable side of an outer join put it in ON, since in WHERE it drops rows";
        }
        if (needed.change == StatementChange::skip_table_lock) {
          add_to_group(
              *own, Kind::table_lock,
              "each locks its table on all shards, so they queue and limit the cluster at any size",
              fmt::format("run them after SET LOCAL {}, and retry after a deadlock",
                          target_.rules->setting_without_table_lock));
        } else if (needed.change == StatementChange::pass_inserted_values) {
          add_to_group(
              *own, Kind::expensive_statement,
              fmt::format("{} runs it on all shards, since a subquery has a volatile function",
                          target_.rules->name),
              fix);
        } else if (needed.rule == nullptr) {
          add_to_group(*own, Kind::tenant_filter, "without " + key + ", more shards take part",
                       fix);
        } else if (adds_key && needed.rule->feature != StatementFeature::lock_on_several_shards) {
          add_to_group(*own, Kind::statement_change,
                       fmt::format("{} refuses the SQL without {}", target_.rules->name, key), fix);
        } else {
          add_to_group(*own, Kind::statement_change, refusal_of(needed.rule->feature), fix);
        }
      }
    }
  }

  void add_lost_atomicity() {
    if (target_.commits_in_two_phases || target_.shards <= 1) return;
    WorkItem item{.kind = Kind::lost_guarantee};
    std::vector<std::string> calls;
    for (std::size_t c = 0; c < review_.routes.size(); ++c) {
      const SchemaCall& call = schema_.calls()[c];
      if (!writes_rows_on_several_shards(call, review_.routes[c])) continue;
      calls.push_back(call.name);
      for (const SchemaStep& step : call.steps) {
        if (std::ranges::any_of(step.accesses, &SchemaAccess::writes)) list_statement(step, item);
      }
    }
    if (calls.empty()) return;
    item.subject = work_name_list(calls);
    item.problem = "writes on several shards are not atomic, since they commit one by one";
    item.fix =
        "tolerate a partial commit, or enable two-phase commit (Vitess: transaction_mode "
        "TWOPC) and simulate it with table.commit=two_phase";
    items_.push_back(std::move(item));
  }

  void add_expensive_statements() {
    if (target_.shards <= 1) return;
    std::vector<const StatementReview*> ranked = statements_;
    std::erase_if(ranked, [](const StatementReview* own) {
      const auto is_broadcast = [](const Fragment& f) { return f.route >= FragmentRoute::scatter; };
      return !own->refusals.empty() || (!own->route.has_cross_shard_join &&
                                        std::ranges::none_of(own->route.fragments, is_broadcast));
    });
    const auto cost = [](const StatementReview* own) {
      const bool locks = std::ranges::any_of(own->route.fragments, &Fragment::locks_table);
      return own->load + (locks ? own->share * kTableLockLoad : 0);
    };
    std::ranges::stable_sort(ranked, std::greater{}, cost);
    ranked.resize(std::min(ranked.size(), kMaxExpensiveStatements));
    for (const StatementReview* own : ranked) {
      WorkItem& item = items_.emplace_back(WorkItem{
          Kind::expensive_statement, "",
          fmt::format("{} in {} of the calls", cost_problem(*own), readable_percent(own->share)),
          cost_fix(*own)});
      list_statement(step_of(*own), item);
      item.subject = item.statements[0].name;
    }
  }

  std::string cost_problem(const StatementReview& own) const {
    std::vector<std::string> scattered;
    std::vector<std::string> joined;
    std::vector<std::string> replicated;
    for (const Fragment& fragment : own.route.fragments) {
      if (fragment.route == FragmentRoute::any_shard) continue;
      const std::string& name = table_of(own, fragment.accesses[0]).name;
      if (fragment.route == FragmentRoute::scatter) add_work_text_once(scattered, name);
      add_work_text_once(fragment.route == FragmentRoute::all_shards ? replicated : joined, name);
    }
    std::vector<std::string> problems;
    if (own.route.has_cross_shard_join)
      problems.push_back("cross-shard join of " + work_name_list(joined));
    if (!scattered.empty()) problems.push_back("scatter-gather on " + work_name_list(scattered));
    if (!replicated.empty())
      problems.push_back("write to every shard's replica of " + work_name_list(replicated));
    const bool locks = std::ranges::any_of(own.route.fragments, &Fragment::locks_table);
    return fmt::format("{}{}", fmt::join(problems, ", with a "),
                       locks ? ", one at a time per table," : "");
  }

  /// Whether the table's shard key is a tenant that several of its rows have.
  bool is_tenant(std::size_t table) const {
    const std::size_t key = plan_[table].key_column;
    return has_tenant_key(schema_, plan_, table) &&
           (key == kNoIndex || !schema_.tables()[table].columns[key].is_unique);
  }

  std::string cost_fix(const StatementReview& own) const {
    const SchemaStep& step = step_of(own);
    const bool is_overridden =
        schema_.config().statements.items[step.statement].overrides_tenant_rule;
    std::vector<std::string> fixes;
    if (const std::string lookup = lookup_fix(own); !lookup.empty()) fixes.push_back(lookup);
    const PlannedTable& first = table_of(own, own.route.fragments[0].accesses[0]);
    for (const Fragment& fragment : own.route.fragments) {
      const SchemaAccess& access = step.accesses[fragment.accesses[0]];
      const PlannedTable& table = tables_[access.table];
      if (fragment.route == FragmentRoute::all_shards) {
        add_work_text_once(fixes, fmt::format("batch the writes to {}", table.name));
      } else if (fragment.route == FragmentRoute::scatter && is_tenant(access.table) &&
                 !is_overridden) {
        add_work_text_once(fixes, fmt::format("if the caller knows {}, filter on it and set the "
                                              "statement's knows_tenant",
                                              table.key_text()));
      } else if (own.route.has_cross_shard_join && table.name != first.name &&
                 !access.config->insert) {
        add_work_text_once(fixes, fmt::format("copy the columns that it needs from {} into {}",
                                              table.name, first.name));
      }
    }
    if (fixes.empty())
      return "keep it rare, or serve it from a cache or a separate copy of the data";
    return fmt::format("{}", fmt::join(fixes, "; or "));
  }

  /// The first lookup index that saves the statement a scatter-gather.
  std::string lookup_fix(const StatementReview& own) const {
    const SchemaCall alone{.steps = {step_of(own)},
                           .variables = schema_.calls()[own.call].variables};
    const auto scatters = [](const StepRoute& r) {
      return std::ranges::count(r.fragments, FragmentRoute::scatter, &Fragment::route);
    };
    PlanTarget changed = target_;
    changed.changes_statements = true;
    for (const SchemaAccess& access : alone.steps[0].accesses) {
      const SchemaTable& table = schema_.tables()[access.table];
      for (const ColumnBinding& b : access.bindings) {
        if (!can_have_lookup_index(table, plan_[access.table], b.column)) continue;
        SchemaPlan indexed = plan_;
        indexed[access.table].lookups.push_back(b.column);
        if (scatters(route_call(schema_, indexed, alone, changed).steps[0]) >= scatters(own.route))
          continue;
        const std::string& column = table.column_name(b.column);
        return target_.has_lookup_indexes || target_.has_global_indexes
                   ? fmt::format("add a lookup index on {}.{}", table.name, column)
                   : fmt::format("first read {} from a new table distributed by {}",
                                 tables_[access.table].shard_key, column);
      }
    }
    return {};
  }

  const Schema& schema_;
  const SchemaPlan& plan_;
  const PlanTarget& target_;
  const std::vector<PlannedTable>& tables_;
  const PlanReview& review_;
  std::vector<const StatementReview*> statements_;  ///< the highest unchanged load first
  std::vector<WorkItem> items_;
  std::map<std::tuple<Kind, std::string, std::string>, std::size_t> groups_;  ///< index of an item
};

}  // namespace

std::vector<WorkItem> plan_work_list(const Schema& schema, const SchemaPlan& plan,
                                     const PlanTarget& target,
                                     const std::vector<PlannedTable>& tables,
                                     const PlanReview& review) {
  return WorkListBuilder{schema, plan, target, tables, review}.build();
}

}  // namespace shardsim
