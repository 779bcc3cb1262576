#include "models/table/plan_search/plan_work.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <string>
#include <utility>

#include "models/table/plan_search/constraint_work.h"
#include "models/table/plan_search/plan_score.h"
#include "models/table/plan_search/plan_space.h"
#include "models/table/plan_search/work_text.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

constexpr std::size_t kMaxExpensiveStatements = 10;

class WorkListBuilder {
 public:
  WorkListBuilder(const Schema& schema, const SchemaPlan& plan, const PlanTarget& target,
                  const std::vector<PlannedTable>& tables, const std::vector<CallRoute>& routes)
      : schema_(schema),
        plan_(plan),
        target_(target),
        tables_(tables),
        routes_(routes),
        largest_first_(tables.size()) {
    std::iota(largest_first_.begin(), largest_first_.end(), 0);
    std::ranges::stable_sort(largest_first_, std::greater{},
                             [&](std::size_t t) { return tables[t].bytes; });
  }

  std::vector<WorkItem> build() {
    add_missing_key_columns();
    for (WorkItem& item : constraint_work_list(schema_, plan_, target_, tables_))
      items_.push_back(std::move(item));
    add_expensive_statements();
    return std::move(items_);
  }

 private:
  /// The executions of a statement that need more than one subrequest for want of a shard key.
  struct ExpensiveStatement {
    std::size_t call{};  ///< the most frequent one
    std::size_t step{};
    double share{};  ///< of the calls
    double load{};   ///< its part of the score
    std::size_t last_call{kNoIndex};
  };

  /// A statement as a call of its own, to which fixes are applied in order to route it again.
  struct FixedStatement {
    SchemaCall call{};
    SchemaPlan plan{};
    std::vector<std::string> fixes{};
  };

  const std::string& statement_name(const SchemaStep& step) const {
    return schema_.config().statements.names[step.statement];
  }
  std::string qualified_key(std::size_t table) const {
    return fmt::format("{}.{}", tables_[table].name, tables_[table].key_text());
  }

  void add_missing_key_columns() {
    std::vector<std::vector<std::string>> inserts(tables_.size());
    std::vector<std::vector<std::string>> joins(tables_.size());
    for (std::size_t c = 0; c < routes_.size(); ++c) {
      for (std::size_t s = 0; s < routes_[c].steps.size(); ++s) {
        const SchemaStep& step = schema_.calls()[c].steps[s];
        for (const Fragment& fragment : routes_[c].steps[s].fragments) {
          const auto distributed = std::ranges::count_if(fragment.accesses, [&](std::size_t a) {
            return plan_[step.accesses[a].table].role == TableRole::distributed;
          });
          for (const std::size_t a : fragment.accesses) {
            const SchemaAccess& access = step.accesses[a];
            if (!tables_[access.table].key_through) continue;
            if (access.config->insert) {
              add_work_text_once(inserts[access.table], statement_name(step));
            } else if (distributed > 1) {
              add_work_text_once(joins[access.table], statement_name(step));
            }
          }
        }
      }
    }
    for (const std::size_t t : largest_first_) {
      const PlannedTable& table = tables_[t];
      if (!table.key_through) continue;
      const PlannedForeignKey& key = table.foreign_keys[*table.key_through];
      std::string fix = fmt::format("add {} and backfill it from {} through {}", table.shard_key,
                                    tables_[key.table].name, fmt::join(key.columns, ", "));
      if (!inserts[t].empty()) {
        fix += fmt::format("; supply it in the INSERT of {}", work_name_list(inserts[t]));
      }
      if (!joins[t].empty()) {
        fix += fmt::format("; add it to the join in {}", work_name_list(joins[t]));
      }
      items_.push_back({WorkItem::Kind::missing_key_column, table.name,
                        fmt::format("lacks the shard key column {}", table.shard_key),
                        std::move(fix)});
    }
  }

  void add_expensive_statements() {
    if (target_.shards <= 1) return;
    std::map<std::size_t, ExpensiveStatement> by_statement;
    for (std::size_t c = 0; c < routes_.size(); ++c) {
      const SchemaCall& call = schema_.calls()[c];
      for (std::size_t s = 0; s < call.steps.size(); ++s) {
        const StepRoute& route = routes_[c].steps[s];
        const auto is_broadcast = [](const Fragment& f) {
          return f.route >= FragmentRoute::scatter;
        };
        if (!route.has_cross_shard_join && std::ranges::none_of(route.fragments, is_broadcast)) {
          continue;
        }
        ExpensiveStatement& own =
            by_statement.try_emplace(call.steps[s].statement, ExpensiveStatement{c, s})
                .first->second;
        own.share += std::exchange(own.last_call, c) == c ? 0 : call.share;
        own.load += call.share * call.steps[s].mean_repeats() *
                    step_load(schema_, plan_, call, routes_[c], s, target_);
      }
    }
    std::vector<ExpensiveStatement> ranked;
    for (const auto& entry : by_statement) ranked.push_back(entry.second);
    std::ranges::stable_sort(ranked, std::greater{}, &ExpensiveStatement::load);
    ranked.resize(std::min(ranked.size(), kMaxExpensiveStatements));
    for (const ExpensiveStatement& own : ranked) {
      const SchemaCall& call = schema_.calls()[own.call];
      const StepRoute& route = routes_[own.call].steps[own.step];
      items_.push_back(
          {WorkItem::Kind::expensive_statement, statement_name(call.steps[own.step]),
           fmt::format("{} in {} of the calls", statement_problem(call.steps[own.step], route),
                       readable_percent(own.share)),
           statement_fix(call, own.step, route)});
    }
  }

  std::string statement_problem(const SchemaStep& step, const StepRoute& route) const {
    std::vector<std::string> scattered;
    std::vector<std::string> joined;
    std::vector<std::string> replicated;
    for (const Fragment& fragment : route.fragments) {
      if (fragment.route == FragmentRoute::any_shard) continue;
      const std::string& name = tables_[step.accesses[fragment.accesses[0]].table].name;
      if (fragment.route == FragmentRoute::scatter) add_work_text_once(scattered, name);
      add_work_text_once(fragment.route == FragmentRoute::all_shards ? replicated : joined, name);
    }
    std::vector<std::string> problems;
    if (route.has_cross_shard_join) {
      problems.push_back("cross-shard join of " + work_name_list(joined));
    }
    if (!scattered.empty()) problems.push_back("scatter-gather on " + work_name_list(scattered));
    if (!replicated.empty()) {
      problems.push_back("write to every shard's replica of " + work_name_list(replicated));
    }
    return fmt::format("{}", fmt::join(problems, ", with a "));
  }

  std::string statement_fix(const SchemaCall& call, std::size_t index,
                            const StepRoute& route) const {
    const SchemaStep& step = call.steps[index];
    FixedStatement fixed{{.steps = {step}, .variables = call.variables}, plan_};
    // By key domain: the first table of that family, and the variable for its key.
    std::map<std::size_t, std::pair<std::size_t, std::size_t>> families;
    std::vector<std::string> others;  // fixes that change more than the statement
    for (const Fragment& fragment : route.fragments) {
      if (fragment.route == FragmentRoute::any_shard) continue;
      const SchemaAccess& access = step.accesses[fragment.accesses[0]];
      const PlannedTable& table = tables_[access.table];
      if (fragment.route == FragmentRoute::all_shards) {
        add_work_text_once(others, fmt::format("batch the writes to {}", table.name));
        continue;
      }
      const bool is_distributed = table.role == TableRole::distributed;
      const auto [family, is_new] =
          families.try_emplace(is_distributed ? schema_.key_domain(plan_, access.table) : kNoIndex,
                               access.table, fixed.call.variables.size());
      const auto [first_table, variable] = family->second;
      if (is_new) fixed.call.variables.push_back({fragment.route != FragmentRoute::key_list});
      if (access.config->insert) continue;
      bind_shard_keys(fixed, fragment, variable);
      if (!is_new) {
        add_work_text_once(fixed.fixes,
                           fmt::format("add the join condition {} = {} if it always holds",
                                       qualified_key(access.table), qualified_key(first_table)));
      } else if (families.size() > 1) {
        add_work_text_once(
            others, fmt::format("copy the columns that it needs from {} into {}, or make {} ({}) a "
                                "reference table",
                                table.name, first_table_name(step, route), table.name,
                                readable_bytes(table.bytes)));
      } else if (fragment.route == FragmentRoute::scatter) {
        fixed.fixes.push_back("filter on " + qualified_key(access.table));
      }
    }
    if (!fixed.fixes.empty() && runs_on_one_shard(fixed)) {
      fixed.fixes.back() += ", which makes it single-shard";
    }
    fixed.fixes.insert(fixed.fixes.end(), others.begin(), others.end());
    return fmt::format("{}{}", fmt::join(fixed.fixes, "; "), lookup_fix(call, index, route));
  }

  const std::string& first_table_name(const SchemaStep& step, const StepRoute& route) const {
    return tables_[step.accesses[route.fragments[0].accesses[0]].table].name;
  }

  /// Equates the shard keys of the fragment's tables with a variable. A table that lacks the key
  /// column uses its foreign key's column in its place.
  void bind_shard_keys(FixedStatement& fixed, const Fragment& fragment,
                       std::size_t variable) const {
    for (const std::size_t a : fragment.accesses) {
      SchemaAccess& access = fixed.call.steps[0].accesses[a];
      TableAssignment& own = fixed.plan[access.table];
      if (own.role != TableRole::distributed) continue;
      if (own.through != kNoIndex) {
        own.key_column = schema_.tables()[access.table].foreign_keys[own.through].columns[0];
        own.through = kNoIndex;
      }
      access.bindings.insert(access.bindings.begin(), {own.key_column, variable, true});
    }
  }

  bool runs_on_one_shard(const FixedStatement& fixed) const {
    const std::vector<Fragment> fragments =
        route_call(schema_, fixed.plan, fixed.call, target_).steps[0].fragments;
    return fragments.size() == 1 && fragments[0].route <= FragmentRoute::lookup;
  }

  /// The first lookup index that saves the statement a scatter-gather, as an alternative fix.
  std::string lookup_fix(const SchemaCall& call, std::size_t index, const StepRoute& route) const {
    const SchemaCall alone{.steps = {call.steps[index]}, .variables = call.variables};
    const auto scatters = [](const StepRoute& r) {
      return std::ranges::count(r.fragments, FragmentRoute::scatter, &Fragment::route);
    };
    for (const SchemaAccess& access : alone.steps[0].accesses) {
      const SchemaTable& table = schema_.tables()[access.table];
      for (const ColumnBinding& b : access.bindings) {
        if (!can_have_lookup_index(table, plan_[access.table], b.column)) continue;
        SchemaPlan indexed = plan_;
        indexed[access.table].lookups.push_back(b.column);
        if (scatters(route_call(schema_, indexed, alone, target_).steps[0]) >= scatters(route))
          continue;
        const std::string& column = table.column_name(b.column);
        return target_.has_lookup_indexes
                   ? fmt::format("; or add a lookup index on {}.{}", table.name, column)
                   : fmt::format("; or first read {} from a new table distributed by {}",
                                 tables_[access.table].shard_key, column);
      }
    }
    return {};
  }

  const Schema& schema_;
  const SchemaPlan& plan_;
  const PlanTarget& target_;
  const std::vector<PlannedTable>& tables_;
  const std::vector<CallRoute>& routes_;
  std::vector<std::size_t> largest_first_;  ///< table indexes
  std::vector<WorkItem> items_;
};

}  // namespace

std::vector<WorkItem> plan_work_list(const Schema& schema, const SchemaPlan& plan,
                                     const PlanTarget& target,
                                     const std::vector<PlannedTable>& tables,
                                     const std::vector<CallRoute>& routes) {
  return WorkListBuilder{schema, plan, target, tables, routes}.build();
}

}  // namespace shardsim
