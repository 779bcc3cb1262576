#include "advisor/sql/binder.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "advisor/sql/built_in_functions.h"

namespace shardsim::sql {

Binder::Nesting::Nesting(Binder& binder) : depth_(binder.depth_) {
  constexpr std::size_t kMaxDepth = 700;
  constexpr std::size_t kMaxWork = 300'000;
  if (++depth_ > kMaxDepth) refuse("its subqueries are nested too deeply");
  if (++binder.work_ > kMaxWork) refuse("it has too many columns and expressions");
}

BoundStatement Binder::bind(Node root) {
  if (root["DeclareCursorStmt"]) approximate("a cursor");
  for (const char* wrapper : {"PrepareStmt", "DeclareCursorStmt"}) {
    if (root[wrapper]) root = root[wrapper]["query"];
  }
  if (root["CallStmt"]) throw Untranslatable{Outcome::routine_call, "it runs a procedure"};
  if (root["ExecuteStmt"]) throw Untranslatable{Outcome::omitted, "EXECUTE without its statement"};
  // Mode 1 is the ACCESS SHARE that pg_dump takes, which blocks no query.
  if ((root["LockStmt"] && root["LockStmt"]["mode"].text() != "1") || root["TruncateStmt"] ||
      root["RefreshMatViewStmt"])
    throw Untranslatable{Outcome::omitted, "a lock on a whole table"};
  bind_query(root, open_block(nullptr, kNone, BlockKind::from));
  if (result().accesses.empty()) {
    if (!called_routine_.empty())
      throw Untranslatable{Outcome::routine_call, "it runs the function " + called_routine_};
    if (result().approximations.contains(kAdvisoryLock))
      throw Untranslatable{Outcome::omitted, kAdvisoryLock};
    throw Untranslatable{Outcome::left_out, "statements without a table"};
  }
  result().verb = lower_case(root.type().substr(0, root.type().rfind("Stmt")));
  return std::move(bound_);
}

Binder::Scope& Binder::open_block(Scope* outer, std::size_t parent, BlockKind kind) {
  constexpr std::size_t kMaxBlocks = 1000;
  if (bound_.queries.size() == kMaxBlocks) refuse("it has too many subqueries");
  result().blocks.push_back({kind, parent});
  bound_.queries.emplace_back();
  return scopes_.emplace_back(Scope{outer, bound_.queries.size() - 1});
}

/// Records the statement's clauses, and declares its common table expressions.
void Binder::read_clauses(Node statement, std::string_view known, Scope& scope) {
  for (const std::string_view clause : statement.member_names()) {
    query_of(scope).clauses.emplace_back(clause);
    if (!is_listed(clause, known))
      approximate(clause == "intoClause" ? "SELECT INTO" : fmt::format("the clause {}", clause));
  }
  const Node with = statement["withClause"];
  for (const Node item : with["ctes"].items()) {
    const Node common = item["CommonTableExpr"];
    scope.outer = &scopes_.emplace_back(
        Scope{scope.outer, scope.block, {}, common, with["recursive"].is_true()});
    // A write runs even if nothing uses its result.
    if (!common["ctequery"]["SelectStmt"])
      scope.outer->common_query = bind_query(
          common["ctequery"], open_block(scope.outer->outer, scope.block, BlockKind::cte));
  }
}

std::size_t Binder::bind_query(Node node, Scope& scope) {
  const std::string_view type = node.type();
  if (type == "SelectStmt") {
    bind_select(node[type], scope);
  } else if (type == "CopyStmt") {
    bind_copy(node[type], scope);
  } else if (is_listed(type, " InsertStmt UpdateStmt DeleteStmt MergeStmt ")) {
    bind_write(node[type], lower_case(type.substr(0, type.rfind("Stmt"))), scope);
  } else {
    throw Untranslatable{Outcome::left_out, "DDL and utility statements"};
  }
  return scope.block;
}

Binder::Relation Binder::bind_subquery(Node node, Scope* outer, std::size_t parent,
                                       BlockKind kind) {
  return use_query(bind_query(node, open_block(outer, parent, kind)), parent);
}

void Binder::bind_select(Node select, Scope& scope) {
  const Nesting nesting{*this};
  read_clauses(select,
               " withClause distinctClause targetList fromClause whereClause groupClause "
               "havingClause windowClause valuesLists sortClause limitOffset limitCount "
               "limitOption lockingClause op all larg rarg ",
               scope);
  if (select["larg"]) bind_set_operation(select, scope);
  bind_values(select["valuesLists"], scope);
  for (const Node item : select["fromClause"].items()) bind_from_item(item, scope);
  for (const char* clause : {"whereClause", "havingClause"}) {
    if (select[clause]) query_of(scope).conditions.push_back(bind_condition(select[clause], scope));
  }
  bind_outputs(select["targetList"], scope);
  bind_order(select, scope);
  bind_grouping(select, scope);
  for (const Node item : select["lockingClause"].items()) {
    const std::vector<Node> named = item["LockingClause"]["lockedRels"].items();
    for (const Relation& relation : scope.relations) {
      const auto is_this = [&](Node n) {
        return n["RangeVar"]["relname"].text() == relation.alias;
      };
      if (relation.source != kNone && (named.empty() || std::ranges::any_of(named, is_this)))
        lock_rows(relation.source, item["LockingClause"]);
    }
  }
}

void Binder::bind_set_operation(Node select, Scope& scope) {
  std::vector<Relation> sides;
  for (const char* side : {"larg", "rarg"}) {
    Scope& inner = open_block(&scope, scope.block, BlockKind::set_operand);
    bind_select(select[side], inner);
    sides.push_back(use_query(inner.block, scope.block));
  }
  BoundQuery& query = query_of(scope);
  query.is_set_operation = true;
  if (select["op"].text() != "SETOP_UNION") result().blocks[scope.block].reads_all_rows = true;
  if (sides[0].is_open || sides[1].is_open) {
    query.open_sources = {sides[0].source, sides[1].source};
    return;
  }
  for (std::size_t i = 0; i < std::min(sides[0].columns.size(), sides[1].columns.size()); ++i) {
    Expression both{Expression::Kind::branches};
    for (const Relation& side : sides) both.operands.push_back(side.columns[i].value);
    query.outputs.push_back({sides[0].columns[i].name, std::move(both)});
  }
}

void Binder::bind_values(Node rows, Scope& scope) {
  std::vector<NamedExpression>& outputs = query_of(scope).outputs;
  for (const Node row : rows.items()) {
    std::size_t column = 0;
    for (const Node item : row.items()) {
      Expression value = bind_expression(item, scope);
      if (column < outputs.size()) {
        add_alternative(outputs[column].value, value);
      } else {
        outputs.push_back({fmt::format("column{}", column + 1), std::move(value)});
      }
      ++column;
    }
  }
}

void Binder::bind_outputs(Node targets, Scope& scope) {
  BoundQuery& query = query_of(scope);
  for (const Node item : targets.items()) {
    const Node target = item["ResTarget"];
    const Node plain = without_casts(target["val"]);
    const std::vector<std::string> parts = plain["ColumnRef"]["fields"].names();
    if (parts.empty() || !parts.back().empty()) {
      const std::string name = target["name"]  ? target["name"].text()
                               : parts.empty() ? plain["FuncCall"]["funcname"].last_name()
                                               : parts.back();
      Expression value = bind_expression(target["val"], scope);
      query.outputs.push_back({column_name(name), std::move(value)});
      continue;
    }
    for (const Relation& from : scope.relations) {
      if (parts.size() > 1 && from.alias != parts[parts.size() - 2]) continue;
      for (const NamedExpression& column : from.columns) {
        if (parts.size() > 1 || !std::ranges::contains(from.merged, column.name))
          query.outputs.push_back(column);
      }
      if (from.is_open || from.is_opaque) query.open_sources.push_back(from.source);
      if (query.outputs.size() > 2 * Catalog::kMaxColumns)
        refuse("its result has too many columns");
    }
  }
}

/// An item of GROUP BY, ORDER BY or DISTINCT ON, which may be an output's position or name.
Expression Binder::bind_key(Node key, Scope& scope) {
  const BoundQuery& query = query_of(scope);
  const std::vector<std::string> name = key["ColumnRef"]["fields"].names();
  const std::string& position = key["A_Const"]["ival"]["ival"].text();
  for (std::size_t i = 0; i < query.outputs.size(); ++i) {
    if (name.size() == 1 ? query.outputs[i].name == name[0]
                         : position == std::to_string(i + 1) && query.open_sources.empty())
      return query.outputs[i].value;
  }
  return bind_expression(key, scope);
}

void Binder::bind_grouping(Node select, Scope& scope) {
  BoundQuery& query = query_of(scope);
  const auto add_partition = [&](Node list) {
    std::vector<Expression> keys;
    for (const Node key : list.items()) keys.push_back(bind_key(key, scope));
    query.partitions.push_back(std::move(keys));
    result().blocks[scope.block].reads_all_rows = true;
  };
  if (select["groupClause"]) {
    add_partition(select["groupClause"]);
    for (const Expression& key : query.partitions.back()) {
      if (key.is_column() && is_table(key.source))
        access_of(key.source).grouped_by.push_back(key.column);
    }
  } else if (query.aggregates || select["havingClause"]) {
    query.partitions.emplace_back();
    QueryBlock& block = result().blocks[scope.block];
    if (!block.reads_all_rows) block.limit = {true, kNone, 1};
  }
  for (const Node window : select["windowClause"].items()) {
    add_partition(window["WindowDef"]["partitionClause"]);
    if (!window["WindowDef"]["refname"]) note_window(query.partitions.back());
  }
  const std::vector<Node> distinct = select["distinctClause"].items();
  if (distinct.empty()) return;
  if (!distinct[0].type().empty()) return add_partition(select["distinctClause"]);
  // With a unique column, DISTINCT removes only the duplicates of a join.
  const auto is_unique = [this](const NamedExpression& output) {
    const Expression& value = output.value;
    return value.is_column() && is_table(value.source) &&
           (value.column == "id" || table_of(value.source).is_unique(value.column));
  };
  if (query.open_sources.empty() && std::ranges::none_of(query.outputs, is_unique))
    result().blocks[scope.block].reads_all_rows = true;
}

void Binder::bind_order(Node select, Scope& scope) {
  for (const Node item : select["sortClause"].items()) {
    const Node key = item["SortBy"]["node"];
    bind_key(key, scope);
    if (kind_of_function(key["FuncCall"]["funcname"].last_name()) == FunctionKind::changing)
      result().blocks[scope.block].reads_all_rows = true;
  }
  if (select["limitOption"].text() == "LIMIT_OPTION_WITH_TIES") approximate("WITH TIES");
  const RowCount limit = bind_row_count(select["limitCount"], scope);
  const RowCount offset = bind_row_count(select["limitOffset"], scope);
  QueryBlock& block = result().blocks[scope.block];
  block.limit = limit;
  block.offset = offset;
  if (offset.is_present && block.is_correlated) approximate("OFFSET in a correlated subquery");
}

RowCount Binder::bind_row_count(Node count, Scope& scope) {
  const Node constant = without_casts(count)["A_Const"];
  if (!count || constant["isnull"]) return {};
  if (constant) {
    const double number = plain_number(constant["ival"]["ival"].text()).value_or(0);
    return {number > 0, kNone, number};
  }
  const Expression bound = bind_expression(count, scope);
  return {true, bound.is_value() && bound.value.expression.empty() ? bound.value.index : kNone};
}

/// A locking clause reaches into views and subqueries in FROM, but into no common table expression.
void Binder::lock_rows(std::size_t source, Node clause) {
  if (!is_table(source)) {
    const std::size_t query = bound_.sources[source].query;
    const BlockKind kind = result().blocks[query].kind;
    if (kind != BlockKind::from && kind != BlockKind::lateral && kind != BlockKind::view) return;
    for (std::size_t inner = 0; inner < bound_.sources.size(); ++inner) {
      if (bound_.sources[inner].block == query) lock_rows(inner, clause);
    }
    return;
  }
  TableAccess& access = access_of(source);
  const std::string& strength = clause["strength"].text();
  if (strength.ends_with("UPDATE")) {
    access.kind = TableAccess::Kind::update;
    access.lock = strength == "LCS_FORUPDATE" ? "update" : "no_key_update";
  } else {
    access.lock = strength == "LCS_FORSHARE" ? "share" : "key_share";
    approximate(access.lock == "share" ? "FOR SHARE" : "FOR KEY SHARE");
  }
  access.skips_locked = clause["waitPolicy"].text() == "LockWaitSkip";
  if (clause["waitPolicy"].text() == "LockWaitError") approximate("NOWAIT");
}

}  // namespace shardsim::sql
