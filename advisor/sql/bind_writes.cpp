#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "advisor/sql/binder.h"

// INSERT, UPDATE, DELETE, MERGE and COPY. A `target` is the source of the written table.

namespace shardsim::sql {

void Binder::bind_write(Node statement, std::string_view command, Scope& scope) {
  read_clauses(statement,
               " withClause relation cols selectStmt onConflictClause override targetList "
               "fromClause usingClause whereClause sourceRelation joinCondition mergeWhenClauses "
               "returningList returningClause ",
               scope);
  std::size_t target = bound_.sources.size();
  Relation relation =
      use_table_or_view(statement["relation"], scope, command == "merge" ? "update" : command);
  if (!is_table(relation.source)) approximate("a write through a view");
  while (target < bound_.sources.size() && !is_table(target)) ++target;
  if (target == bound_.sources.size()) refuse("it writes to a view without a table");
  access_of(target).kind =
      command == "insert" ? TableAccess::Kind::insert : TableAccess::Kind::update;
  access_of(target).deletes = command == "delete";
  scope.relations.push_back(std::move(relation));
  if (statement["selectStmt"]) bind_inserted_rows(statement, target, scope);
  for (const char* clause : {"fromClause", "usingClause"}) {
    for (const Node item : statement[clause].items()) bind_from_item(item, scope);
  }
  if (command == "merge") bind_merge(statement, target, scope);
  if (statement["whereClause"])
    query_of(scope).conditions.push_back(bind_condition(statement["whereClause"], scope));
  bind_assignments(statement["targetList"], target, scope);
  // PostgreSQL 18 wraps the list in a clause.
  const Node returning = statement["returningClause"];
  bind_outputs(returning ? returning["exprs"] : statement["returningList"], scope);
  if (statement["onConflictClause"]) bind_conflict(statement["onConflictClause"], target, scope);
  note_side_effects(target, command);
  note_features_of_write(statement, target);
}

void Binder::bind_inserted_rows(Node insert, std::size_t target, Scope& scope) {
  const Relation rows =
      bind_subquery(insert["selectStmt"], scope.outer, scope.block, BlockKind::from);
  const std::size_t listed_rows = insert["selectStmt"]["SelectStmt"]["valuesLists"].items().size();
  if (listed_rows > 1) result().unlike_value_rows = listed_rows - 1;
  const Relation& into = scope.relations[0];
  std::vector<std::string> names;
  for (const Node item : insert["cols"].items())
    names.push_back(column_name(item["ResTarget"]["name"].text()));
  if (rows.is_open || (names.empty() && into.is_open))
    return approximate("an INSERT whose columns only the schema tells");
  if (names.empty()) {
    for (const NamedExpression& column : into.columns) names.push_back(column.name);
  }
  Join supply{Join::Kind::left, {}, {target}, {Expression::Kind::all_of}};
  for (std::size_t i = 0; i < std::min(names.size(), rows.columns.size()); ++i) {
    if (into.is_open || table_of(target).find_column(names[i]) != nullptr) {
      supply.condition.operands.push_back(
          equality_of({Expression::Kind::column, target, names[i]}, rows.columns[i].value));
    } else {
      approximate("a column that is not in the schema");
    }
  }
  query_of(scope).joins.push_back(std::move(supply));
}

void Binder::bind_conflict(Node clause, std::size_t target, Scope& scope) {
  const Node infer = clause["infer"];
  const Table& table = table_of(target);
  std::vector<std::string> columns;
  for (const Node item : infer["indexElems"].items()) {
    for (const std::string& column : columns_of_key(item["IndexElem"])) {
      if (!scope.relations[0].is_open && table.find_column(column) == nullptr)
        refuse(fmt::format("the column {} is not in the schema", column));
      if (!std::ranges::contains(columns, column)) columns.push_back(column);
    }
  }
  for (const UniqueKey* key : table.unique_keys()) {
    const std::string default_name =
        key == &table.primary_key
            ? table.name + "_pkey"
            : fmt::format("{}_{}_key", table.name, fmt::join(key->columns, "_"));
    if (infer["conname"].text() == (key->name.empty() ? default_name : key->name))
      columns = key->columns;
  }
  access_of(target).conflict = std::move(columns);
  if (clause["action"].text() != "ONCONFLICT_UPDATE") return;
  access_of(target).is_upsert = true;
  scope.relations.push_back({.alias = "excluded", .source = target, .is_opaque = true});
  bind_assignments(clause["targetList"], target, scope);
  bind_expression(clause["whereClause"], scope);
  note_side_effects(target, "update");
}

void Binder::bind_assignments(Node targets, std::size_t target, Scope& scope) {
  for (const Node item : targets.items()) {
    const std::string name = column_name(item["ResTarget"]["name"].text());
    std::vector<std::string>& assigned = access_of(target).assigned;
    if (!std::ranges::contains(assigned, name)) assigned.push_back(name);
    // In SET (a, b) = (…), each column repeats the source.
    const Node shared = item["ResTarget"]["val"]["MultiAssignRef"];
    if (shared) {
      if (shared["colno"].text() == "1") bind_expression(shared["source"], scope);
      continue;
    }
    const Node written = item["ResTarget"]["val"];
    const Expression value = bind_expression(written, scope);
    const std::vector<std::string> reference = written["ColumnRef"]["fields"].names();
    if (value.is_same_column({Expression::Kind::column, target, name}) ||
        (reference == std::vector<std::string>{"excluded", name} &&
         std::ranges::contains(access_of(target).conflict, name))) {
      access_of(target).unchanged.push_back(name);
    } else if (value.is_value() && value.value.expression.empty()) {
      access_of(target).assigned_arguments.emplace_back(name, value.value.index);
    }
  }
}

/// The rows without a match are read too if a clause acts on them, as in an outer join.
void Binder::bind_merge(Node merge, std::size_t target, Scope& scope) {
  Join join{.right = {scope.relations[0].source}};
  join.left = bind_from_item(merge["sourceRelation"], scope);
  join.condition = bind_condition(merge["joinCondition"], scope);
  for (const Node item : merge["mergeWhenClauses"].items()) {
    const Node clause = item["MergeWhenClause"];
    const std::string& type = clause["commandType"].text();
    if (clause["matchKind"].text().ends_with("BY_SOURCE")) join.kind = Join::Kind::full;
    if (type == "CMD_INSERT") {
      join.kind = std::max(join.kind, Join::Kind::left);
      approximate("the INSERT of a MERGE");
    }
    if (type == "CMD_UPDATE") bind_assignments(clause["targetList"], target, scope);
    bind_expression(clause["condition"], scope);
    bind_expression(clause["values"], scope);
    note_side_effects(target, lower_case(type.substr(type.find('_') + 1)));
  }
  query_of(scope).joins.push_back(std::move(join));
}

void Binder::bind_copy(Node copy, Scope& scope) {
  if (copy["query"]) {
    bind_query(copy["query"], scope);
    return;
  }
  const std::size_t source =
      use_table_or_view(copy["relation"], scope, copy["is_from"] ? "insert" : "select").source;
  if (!is_table(source)) refuse("it copies a view");
  result().blocks[scope.block].reads_all_rows = !copy["is_from"];
  if (!copy["is_from"]) return;
  access_of(source).kind = TableAccess::Kind::insert;
  note_side_effects(source, "insert");
}

void Binder::note_side_effects(std::size_t target, std::string_view command) {
  for (const Trigger& trigger : table_of(target).triggers) {
    if (is_listed(command, trigger.commands) && may_access_tables(trigger.routine))
      approximate((trigger.routine.empty() ? "the rule " : "the trigger ") + trigger.name);
  }
  if (command == "insert") return;
  const std::vector<std::string>& assigned = access_of(target).assigned;
  for (const ForeignKey& key : catalog_.cascading_keys(access_of(target).table)) {
    const bool deletes = command == "delete";
    const std::string& action = deletes ? key.on_delete : key.on_update;
    if (action.empty() || action == "restrict" ||
        (!deletes && std::ranges::find_first_of(assigned, key.references) == assigned.end()))
      continue;
    approximate(fmt::format("ON {} {}", deletes ? "DELETE" : "UPDATE",
                            action == "cascade"    ? "CASCADE"
                            : action == "set_null" ? "SET NULL"
                                                   : "SET DEFAULT"));
  }
}

}  // namespace shardsim::sql
