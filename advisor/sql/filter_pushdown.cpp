#include "advisor/sql/filter_pushdown.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <set>
#include <utility>

#include "advisor/sql/equality_closure.h"

namespace shardsim::sql {

namespace {

using SourceSet = std::set<std::size_t>;
using Equality = std::pair<Expression, Expression>;  ///< a column, and a column or value

/// The clauses below which a filter on a query's output also holds. Those that combine rows are
/// safe only for their keys.
constexpr std::string_view kClausesThatFiltersPass =
    " withClause targetList fromClause whereClause sortClause lockingClause limitOption op all "
    "larg rarg distinctClause groupClause havingClause windowClause ";

bool is_plain_equality(const Expression& condition) {
  if (condition.kind != Expression::Kind::equality) return false;
  const Expression& left = condition.operands[0];
  const Expression& right = condition.operands[1];
  return left.is_column() &&
         (right.is_value() || (right.is_column() && right.source != left.source));
}

bool is_conjunction(const Expression& condition) {
  return condition.kind == Expression::Kind::all_of || condition.kind == Expression::Kind::exists;
}

bool has_only_equalities(const Expression& condition) {
  return is_plain_equality(condition) ||
         (condition.kind == Expression::Kind::any_of &&
          std::ranges::all_of(condition.operands, has_only_equalities));
}

/// Makes `shared` hold in another branch too; returns false if that is impossible.
bool widen_to_branch(Equality& shared, const std::vector<Equality>& branch) {
  for (const auto& [column, other] : branch) {
    if (shared.first.is_same_column(other) && shared.second.is_same_column(column)) return true;
    if (!shared.first.is_same_column(column)) continue;
    if (shared.second.is_same_column(other)) return true;
    if (!shared.second.is_value() || !other.is_value()) continue;
    shared.second.value.add_alternative(other.value);
    return true;
  }
  return false;
}

/// The equalities that hold for every row that passes the condition.
std::vector<Equality> implied_equalities(const Expression& condition) {
  if (is_plain_equality(condition)) return {{condition.operands[0], condition.operands[1]}};
  std::vector<Equality> all;
  if (!is_conjunction(condition) && condition.kind != Expression::Kind::any_of) return all;
  for (const Expression& operand : condition.operands) {
    const std::vector<Equality> own = implied_equalities(operand);
    if (is_conjunction(condition) || &operand == condition.operands.data()) {
      all.insert(all.end(), own.begin(), own.end());
      continue;
    }
    for (Equality& shared : std::exchange(all, {})) {
      if (widen_to_branch(shared, own)) all.push_back(std::move(shared));
    }
  }
  if (is_conjunction(condition) || has_only_equalities(condition)) return all;
  for (Equality& shared : all)
    shared.second.value.is_of_unlike_branches = !shared.second.value.alternatives.empty();
  return all;
}

void for_each_leaf(const Expression& expression,
                   const std::function<void(const Expression&)>& visit) {
  if (expression.operands.empty()) visit(expression);
  for (const Expression& operand : expression.operands) for_each_leaf(operand, visit);
}

/// A subquery of IN is needed only for the values that it is asked about.
void add_semi_joins(const Expression& condition, SourceSet& restrictable) {
  if (condition.kind == Expression::Kind::exists) restrictable.insert(condition.source);
  for (const Expression& operand : condition.operands) add_semi_joins(operand, restrictable);
}

/// The sides of a join whose rows appear even without a match, so that its condition does not
/// restrict them.
struct PreservedSides {
  bool left{};
  bool right{};
};

class FilterPushdown {
 public:
  FilterPushdown(BoundStatement& statement, const Catalog& catalog)
      : statement_(statement),
        result_(statement.translation),
        closure_(statement, catalog),
        restrictable_(statement.queries.size()),
        components_(statement.sources.size()) {
    std::iota(components_.begin(), components_.end(), 0);
    for (std::size_t s = 0; s < statement.sources.size(); ++s)
      restrictable_[statement.sources[s].block].insert(s);
  }

  void run() {
    for (std::size_t block = 0; block < statement_.queries.size(); ++block) apply_conditions(block);
    closure_.bind_variables();
    for (const auto& [a, b] : compared_sources_) {
      if (components_[a] != components_[b])
        result_.approximations.insert("a join without an equality of columns");
    }
    for (const NamedExpression& output : statement_.queries[0].outputs) note_returned(output.value);
    for (const std::size_t source : statement_.queries[0].open_sources) {
      if (TableAccess* access = access_of(source)) access->returned.emplace_back("*");
    }
    extend_skip_locked();
  }

 private:
  using Link = EqualityClosure::Link;

  TableAccess* access_of(std::size_t source) {
    const std::size_t access = statement_.sources[source].access;
    return access == kNone ? nullptr : &result_.accesses[access];
  }
  const Expression& definition_of(const Expression& column) const {
    return statement_.queries[statement_.sources[column.source].query].outputs[column.output].value;
  }

  /// Whether a filter on this column of a subquery may be applied within the subquery.
  bool filter_passes(const Expression& column) const {
    const std::size_t block = statement_.sources[column.source].query;
    const BoundQuery& query = statement_.queries[block];
    const auto is_safe = [](const std::string& clause) {
      return is_listed(clause, kClausesThatFiltersPass);
    };
    const auto has_column = [&](const std::vector<Expression>& keys) {
      return std::ranges::any_of(
          keys, [&](const Expression& key) { return key.is_same_column(definition_of(column)); });
    };
    return !query.is_materialized && result_.blocks[block].kind != QueryBlock::Kind::expression &&
           std::ranges::all_of(query.clauses, is_safe) &&
           std::ranges::all_of(query.partitions, has_column);
  }

  /// Links a new column of a subquery to its definition.
  std::size_t term_of(const Expression& expression) {
    const auto [term, is_new] = closure_.term_of(expression);
    if (!is_new || expression.is_value() || access_of(expression.source) != nullptr) return term;
    const Expression& definition = definition_of(expression);
    const std::size_t block = statement_.sources[expression.source].query;
    if (definition.is_value()) {
      closure_.restrict(term, term_of(definition), Link::output);
    } else if (definition.is_column()) {
      const std::size_t inner = term_of(definition);
      connect(expression.source, definition.source);
      closure_.restrict(term, inner, Link::output);
      if (filter_passes(expression) && statement_.sources[definition.source].block == block)
        closure_.restrict(inner, term, Link::condition);
    } else if (definition.kind == Expression::Kind::branches && filter_passes(expression)) {
      for (const Expression& side : definition.operands) {
        if (side.is_column()) closure_.restrict(term_of(side), term, Link::branch);
      }
    } else if (definition.kind == Expression::Kind::branches) {
      result_.approximations.insert("a condition above a UNION that it cannot pass");
    } else if (definition.kind == Expression::Kind::unresolved) {
      result_.approximations.insert("a condition on an unknown column");
    }
    return term;
  }

  void connect(std::size_t a, std::size_t b) {
    std::ranges::replace(components_, std::size_t{components_[a]}, std::size_t{components_[b]});
  }

  void note_other_filter(const Expression& column) {
    if (!column.is_column()) return;
    if (TableAccess* access = access_of(column.source)) {
      access->has_other_filters = true;
    } else if (filtered_outputs_.emplace(column.source, column.output).second &&
               filter_passes(column)) {
      for_each_leaf(definition_of(column),
                    [this](const Expression& inner) { note_other_filter(inner); });
    }
  }

  /// Records what the condition says besides its equalities.
  void note_remainder(const Expression& condition, const SourceSet& restrictable) {
    if (condition.kind == Expression::Kind::exists) {
      // The subquery's conditions restrict the outer rows, unless it has a row even without a
      // match.
      const std::size_t block = statement_.sources[condition.source].query;
      if (statement_.queries[block].partitions.empty())
        restrictable_[block].insert(restrictable.begin(), restrictable.end());
    }
    if (is_conjunction(condition)) {
      for (const Expression& operand : condition.operands) note_remainder(operand, restrictable);
      return;
    }
    if (has_only_equalities(condition) && !implied_equalities(condition).empty()) return;
    const auto is_switch = [](const Expression& branch) {
      return branch.is_value() || (branch.kind == Expression::Kind::equality &&
                                   std::ranges::all_of(branch.operands, &Expression::is_value));
    };
    if (condition.kind == Expression::Kind::any_of &&
        std::ranges::any_of(condition.operands, is_switch))
      result_.approximations.insert("an OR with a branch that only parameters decide");
    std::size_t first = kNone;
    for_each_leaf(condition, [&](const Expression& leaf) {
      if (leaf.kind == Expression::Kind::unresolved)
        result_.approximations.insert("a condition on an unknown column");
      if (!leaf.is_column()) return;
      if (restrictable.contains(leaf.source)) note_other_filter(leaf);
      const std::size_t query = statement_.sources[leaf.source].query;
      if (query != kNone && result_.blocks[query].kind == QueryBlock::Kind::expression) return;
      if (first == kNone) first = leaf.source;
      compared_sources_.emplace(first, leaf.source);
    });
  }

  void apply(const Expression& condition, SourceSet restrictable, bool is_full_join = false) {
    add_semi_joins(condition, restrictable);
    for (const auto& [left, right] : implied_equalities(condition)) {
      const std::size_t a = term_of(left);
      const std::size_t b = term_of(right);
      if (restrictable.contains(left.source)) closure_.restrict(a, b, Link::condition);
      if (restrictable.contains(right.source)) closure_.restrict(b, a, Link::condition);
      if (!right.is_column()) continue;
      connect(left.source, right.source);
      if (is_full_join) closure_.restrict(a, b, Link::full_join);
    }
    note_remainder(condition, restrictable);
  }

  /// An equality rejects the NULLs of an outer join below it, which thus becomes an inner join.
  static std::vector<PreservedSides> preserved_sides(const BoundQuery& query) {
    SourceSet required;
    const auto require = [&](const Expression& condition) {
      for (const auto& [left, right] : implied_equalities(condition))
        required.insert({left.source, right.source});
    };
    std::ranges::for_each(query.conditions, require);
    std::vector<PreservedSides> sides(query.joins.size());
    for (std::size_t j = sides.size(); j-- > 0;) {
      const Join& join = query.joins[j];
      const auto is_required = [&](std::size_t source) { return required.contains(source); };
      const bool keeps_left =
          join.kind != Join::Kind::inner && std::ranges::none_of(join.right, is_required);
      const bool keeps_right =
          join.kind == Join::Kind::full && std::ranges::none_of(join.left, is_required);
      sides[j] = {keeps_left, keeps_right};
      if (!keeps_left && !keeps_right) require(join.condition);
    }
    return sides;
  }

  void apply_conditions(std::size_t block) {
    const BoundQuery& query = statement_.queries[block];
    const std::vector<PreservedSides> preserved = preserved_sides(query);
    for (std::size_t j = 0; j < preserved.size(); ++j) {
      const Join& join = query.joins[j];
      SourceSet restrictable;
      if (!preserved[j].left) restrictable.insert(join.left.begin(), join.left.end());
      if (!preserved[j].right) restrictable.insert(join.right.begin(), join.right.end());
      apply(join.condition, restrictable, preserved[j].left && preserved[j].right);
    }
    for (const Expression& condition : query.conditions) apply(condition, restrictable_[block]);
    note_correlated_columns(block);
  }

  /// PostgreSQL can't merge a subquery with a limit or an aggregate into its outer query, so it
  /// derives no constant for a column that only the correlation filters.
  void note_correlated_columns(std::size_t block) {
    const QueryBlock& own = result_.blocks[block];
    if (!own.is_correlated || own.kind == QueryBlock::Kind::semi_join ||
        !(own.limit.is_present || own.reads_all_rows))
      return;
    const Expression all{.kind = Expression::Kind::all_of,
                         .operands = statement_.queries[block].conditions};
    const std::vector<Equality> equalities = implied_equalities(all);
    const auto note = [&](const Expression& inner, const Expression& outer) {
      const auto has_value = [&](const Equality& e) {
        return e.first.is_same_column(inner) && e.second.is_value();
      };
      TableAccess* access = access_of(inner.source);
      if (access != nullptr && statement_.sources[inner.source].block == block &&
          statement_.sources[outer.source].block < block &&
          std::ranges::none_of(equalities, has_value))
        access->correlated_on.push_back(inner.column);
    };
    for (const auto& [left, right] : equalities) {
      if (!right.is_column()) continue;
      note(left, right);
      note(right, left);
    }
  }

  void note_returned(const Expression& output) {
    if (!output.is_column()) return;
    TableAccess* access = access_of(output.source);
    if (access == nullptr) return note_returned(definition_of(output));
    access->returned.push_back(output.column);
  }

  /// The update of a row that the statement claimed with SKIP LOCKED does not wait either.
  void extend_skip_locked() {
    for (const TableAccess& claim : result_.accesses) {
      for (TableAccess& write : result_.accesses) {
        if (!claim.skips_locked || write.table != claim.table ||
            write.kind != TableAccess::Kind::update)
          continue;
        for (const Binding& binding : write.bindings) {
          if (std::ranges::contains(claim.bindings, binding.variable, &Binding::variable))
            write.skips_locked = true;
        }
      }
    }
  }

  BoundStatement& statement_;
  Translation& result_;
  EqualityClosure closure_;
  std::vector<SourceSet> restrictable_;  ///< by block: the sources that its WHERE may restrict
  std::vector<std::size_t> components_;  ///< by source; equal for those that equalities connect
  std::set<std::pair<std::size_t, std::size_t>> compared_sources_;
  std::set<std::pair<std::size_t, std::size_t>> filtered_outputs_;
};

}  // namespace

Translation push_down_filters(BoundStatement statement, const Catalog& catalog) {
  FilterPushdown{statement, catalog}.run();
  return std::move(statement.translation);
}

}  // namespace shardsim::sql
