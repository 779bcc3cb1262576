#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "advisor/sql/binder.h"

// The items of FROM: tables with their policies, views, common table expressions, functions and
// joins.

namespace shardsim::sql {

namespace {

/// Adds the branches of a policy's OR. One without a column, such as a setting for administrators,
/// is taken to be false for the application.
void add_policy_branches(Node condition, std::vector<Node>& branches) {
  if (condition["BoolExpr"]["boolop"].text() == "OR_EXPR") {
    for (const Node part : condition["BoolExpr"]["args"].items())
      add_policy_branches(part, branches);
  } else if (condition.identity().contains("\"ColumnRef\"")) {
    branches.push_back(condition);
  }
}

}  // namespace

void Binder::rename(Relation& relation, const std::string& alias, Node column_names) {
  if (!alias.empty()) relation.alias = alias;
  const std::vector<std::string> names = column_names.names();
  if (relation.is_open && !names.empty()) {
    approximate("column aliases for unknown columns");
    relation.columns.clear();
  }
  relation.columns.resize(std::max(names.size(), relation.columns.size()));
  for (std::size_t i = 0; i < names.size(); ++i) relation.columns[i].name = column_name(names[i]);
}

Binder::Relation Binder::use_query(std::size_t query, std::size_t block) {
  Relation relation{.source = bound_.sources.size(),
                    .is_open = !bound_.queries[query].open_sources.empty()};
  bound_.sources.push_back({block, kNone, query});
  for (const NamedExpression& output : bound_.queries[query].outputs)
    relation.columns.push_back(
        {output.name, {Expression::Kind::column, relation.source, "", relation.columns.size()}});
  work_ += relation.columns.size();
  return relation;
}

/// PostgreSQL inlines a common table expression only if it is used once.
Binder::Relation Binder::use_common_table(Scope& definition, Scope& scope) {
  const Node common = definition.common_table;
  const bool is_first_use = definition.common_query == kNone;
  if (is_first_use) {
    Scope& inner = open_block(definition.may_recurse ? &definition : definition.outer, scope.block,
                              BlockKind::cte);
    definition.common_query = inner.block;
    definition.is_being_bound = true;
    bind_query(common["ctequery"], inner);
    definition.is_being_bound = false;
  }
  std::size_t query = definition.common_query;
  const std::string& mode = common["ctematerialized"].text();
  if (!is_first_use || mode == "CTEMaterializeAlways") bound_.queries[query].is_materialized = true;
  const auto is_sibling = [&](const Source& s) {
    return s.query == query && s.block == scope.block;
  };
  if (definition.is_being_bound) {
    approximate("a recursive CTE");
    result().features.insert("recursive_cte");
    query = open_block(nullptr, scope.block, BlockKind::cte).block;
  } else if (std::ranges::any_of(bound_.sources, is_sibling) ||
             (!is_first_use && mode == "CTEMaterializeNever")) {
    approximate("a CTE that is used twice");
  }
  Relation relation = use_query(query, scope.block);
  relation.is_opaque =
      definition.is_being_bound || common["search_clause"] || common["cycle_clause"];
  rename(relation, common["ctename"].text(), common["aliascolnames"]);
  return relation;
}

void Binder::check_schema_is_clear(const std::string& table) const {
  const std::vector<std::string> schemas = catalog_.schemas_with(table);
  if (schemas.size() < 2) return;
  const auto is_tenant = [this](const std::string& schema) {
    return catalog_.tenant_schemas().contains(schema);
  };
  const bool is_of_tenants = std::ranges::count_if(schemas, is_tenant) > 1;
  if (!is_of_tenants && std::ranges::contains(schemas, "public")) return;
  throw Untranslatable{is_of_tenants ? Outcome::any_tenant : Outcome::not_understood,
                       fmt::format("{} schemas have a table {}, and the statement names none",
                                   schemas.size(), table)};
}

Binder::Relation Binder::use_table_or_view(Node range, Scope& scope, std::string_view command) {
  constexpr std::size_t kMaxViewDepth = 8;
  const std::string& schema = range["schemaname"].text();
  const std::string& name = range["relname"].text();
  const std::string& alias = range["alias"]["aliasname"].text();
  if (schema.empty()) check_schema_is_clear(name);
  std::size_t table = catalog_.find(schema, name);
  if (table == kNone || !catalog_.tables()[table].is_declared) {
    if (schema == "information_schema" || schema.starts_with("pg_") || name.starts_with("pg_"))
      throw Untranslatable{Outcome::left_out, "catalog and monitoring queries"};
    if (const Node view = catalog_.view(name)) {
      if (++view_depth_ > kMaxViewDepth) refuse("its views are nested too deeply");
      Relation rows = bind_subquery(view["query"], nullptr, scope.block, BlockKind::view);
      --view_depth_;
      rename(rows, alias.empty() ? name : alias, view["aliases"]);
      return rows;
    }
    if (catalog_.has_schema()) refuse(fmt::format("the table {} is not in the schema", name));
    table = catalog_.find_or_add(schema, name);
  }
  if (result().accesses.size() == Translation::kMaxAccesses)
    refuse(fmt::format("it has more than {} tables", Translation::kMaxAccesses));
  Relation relation{name, bound_.sources.size()};
  bound_.sources.push_back({scope.block, result().accesses.size()});
  result().accesses.push_back(
      {.table = catalog_.root_of(table), .block = scope.block, .alias = alias});
  const Table& root = table_of(relation.source);
  relation.is_open = !root.is_declared || root.columns.empty();
  for (const Column& column : root.columns)
    relation.columns.push_back(
        {column.name, {Expression::Kind::column, relation.source, column.name}});
  if (catalog_.root_of(table) == table) {
    apply_policies(relation, scope, command);
  } else if (command != "insert") {
    approximate("a single partition");
  }
  rename(relation, alias, {});
  return relation;
}

/// A row must pass all restrictive policies and one permissive policy.
void Binder::apply_policies(const Relation& relation, Scope& scope, std::string_view command) {
  const Table& table = table_of(relation.source);
  if (!table.has_row_security ||
      std::ranges::contains(tables_in_policy_, access_of(relation.source).table))
    return;
  std::vector<std::vector<Node>> disjunctions(1);  // the permissive policies, then each other one
  bool permits_all = false;
  for (const Policy& stored : table.policies) {
    const Node policy = stored.definition.root()["CreatePolicyStmt"];
    if (policy["cmd_name"].text() != "all" && policy["cmd_name"].text() != command) continue;
    const Node condition =
        policy[command == "insert" && policy["with_check"] ? "with_check" : "qual"];
    add_policy_branches(condition,
                        policy["permissive"] ? disjunctions[0] : disjunctions.emplace_back());
    const auto is_public = [](Node role) {
      return role["RoleSpec"]["roletype"].text() == "ROLESPEC_PUBLIC";
    };
    permits_all = permits_all ||
                  (policy["permissive"] && condition["A_Const"]["boolval"]["boolval"].is_true() &&
                   std::ranges::any_of(policy["roles"].items(), is_public));
  }
  if (permits_all) disjunctions[0].clear();
  tables_in_policy_.push_back(access_of(relation.source).table);
  Scope& own = scopes_.emplace_back(Scope{nullptr, scope.block, {relation}});
  for (const std::vector<Node>& branches : disjunctions) {
    Expression condition{branches.size() > 1 ? Expression::Kind::any_of : Expression::Kind::all_of};
    for (const Node branch : branches)
      condition.operands.push_back(bind_condition(branch, own, branches.size() == 1));
    query_of(scope).joins.push_back(
        {Join::Kind::left, {}, {relation.source}, std::move(condition)});
  }
  tables_in_policy_.pop_back();
}

Binder::Relation Binder::bind_function_in_from(Node item, Scope& scope) {
  const Node function = item["RangeFunction"]["functions"];
  const std::vector<Node> calls = nodes_of_type(function, "FuncCall");
  const std::string name = calls.empty() ? "" : calls[0]["funcname"].last_name();
  Scope& inner = open_block(&scope, scope.block, BlockKind::lateral);
  bool is_understood = name == "unnest" && function.items().size() == 1;
  if (is_understood) {
    const Node alias = item["RangeFunction"]["alias"];
    for (const Node array : calls[0]["args"].items()) {
      Expression elements = bind_array(array, inner);
      is_understood = is_understood && elements.is_value();
      query_of(inner).outputs.push_back(
          {alias ? alias["aliasname"].text() : name, std::move(elements)});
    }
  } else {
    bind_expression(function ? function : item, inner);
  }
  if (!is_understood && !name.empty()) approximate("the function " + name);
  Relation relation = use_query(inner.block, scope.block);
  relation.alias = name;
  relation.is_opaque = true;
  return relation;
}

/// Returns the item's sources.
std::vector<std::size_t> Binder::bind_from_item(Node item, Scope& scope) {
  const Nesting nesting{*this};
  if (item["RangeTableSample"]) {
    approximate("TABLESAMPLE");
    item = item["RangeTableSample"]["relation"];
  }
  if (const Node join = item["JoinExpr"]) return bind_join(join, scope);
  Relation relation;
  if (const Node range = item["RangeVar"]) {
    Scope* definition = range["schemaname"] ? nullptr : &scope;
    while (definition != nullptr &&
           definition->common_table["ctename"].text() != range["relname"].text())
      definition = definition->outer;
    relation = definition != nullptr ? use_common_table(*definition, scope)
                                     : use_table_or_view(range, scope, "select");
  } else if (const Node subquery = item["RangeSubselect"]) {
    const bool is_lateral = subquery["lateral"].is_true();
    relation = bind_subquery(subquery["subquery"], is_lateral ? &scope : scope.outer, scope.block,
                             is_lateral ? BlockKind::lateral : BlockKind::from);
  } else {
    relation = bind_function_in_from(item, scope);
  }
  const Node alias = item[item.type()]["alias"];
  rename(relation, alias["aliasname"].text(), alias["colnames"]);
  return {scope.relations.emplace_back(std::move(relation)).source};
}

/// Binds USING and NATURAL. The relations of the two sides start at `first` and `middle`.
void Binder::merge_join_columns(Node node, Scope& scope, std::size_t first, std::size_t middle,
                                Join& join) {
  const std::span<Relation> both = std::span{scope.relations}.subspan(first);
  const std::span<Relation> lefts = both.first(middle - first);
  std::vector<std::string> names = node["usingClause"].names();
  if (node["isNatural"]) {
    if (std::ranges::any_of(both, &Relation::is_open)) refuse("a natural join needs the schema");
    for (const Relation& relation : lefts) {
      for (const NamedExpression& column : relation.columns) names.push_back(column.name);
    }
  }
  Relation merged{node["join_using_alias"]["aliasname"].text()};
  for (const std::string& written : names) {
    const std::string name = column_name(written);
    std::optional<Expression> left = find_column(lefts, "", name);
    const std::optional<Expression> right = find_column(both.subspan(lefts.size()), "", name);
    if (left && left->kind == Expression::Kind::unresolved) {
      approximate("USING without the schema");
      left = find_column(lefts.last(1), "", name);
    }
    if (!left || !right) {
      if (!node["isNatural"]) approximate("USING with an unknown column");
      continue;
    }
    join.condition.operands.push_back(equality_of(*left, *right));
    const std::string& kind = node["jointype"].text();
    if (kind == "JOIN_FULL") approximate("FULL JOIN with USING");
    merged.columns.push_back({name, kind == "JOIN_FULL"    ? Expression{}
                                    : kind == "JOIN_RIGHT" ? *right
                                                           : *left});
    for (Relation& relation : both) relation.merged.push_back(name);
  }
  if (!merged.columns.empty())
    scope.relations.insert(scope.relations.begin() + static_cast<std::ptrdiff_t>(first),
                           std::move(merged));
}

std::vector<std::size_t> Binder::bind_join(Node node, Scope& scope) {
  const std::string& kind = node["jointype"].text();
  Join join{kind == "JOIN_INNER"  ? Join::Kind::inner
            : kind == "JOIN_FULL" ? Join::Kind::full
                                  : Join::Kind::left};
  join.condition.kind = Expression::Kind::all_of;
  const std::size_t first = scope.relations.size();
  const std::size_t first_access = result().accesses.size();
  join.left = bind_from_item(node["larg"], scope);
  const std::size_t middle = scope.relations.size();
  const std::size_t middle_access = result().accesses.size();
  join.right = bind_from_item(node["rarg"], scope);
  for (std::size_t a = first_access; a < result().accesses.size(); ++a) {
    std::string& own = result().accesses[a].join;
    if (kind == "JOIN_FULL") own = "full";
    if (own.empty() && kind == (a < middle_access ? "JOIN_RIGHT" : "JOIN_LEFT")) own = "left";
  }
  merge_join_columns(node, scope, first, middle, join);
  if (node["quals"]) join.condition = bind_condition(node["quals"], scope);
  if (kind == "JOIN_RIGHT") std::swap(join.left, join.right);
  for (Relation& relation : std::span{scope.relations}.subspan(first))
    rename(relation, node["alias"]["aliasname"].text(), {});
  if (node["alias"]["colnames"]) approximate("column aliases for a join");
  std::vector<std::size_t> sources = join.left;
  sources.insert(sources.end(), join.right.begin(), join.right.end());
  query_of(scope).joins.push_back(std::move(join));
  return sources;
}

}  // namespace shardsim::sql
