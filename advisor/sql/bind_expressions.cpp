#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "advisor/sql/binder.h"
#include "advisor/sql/built_in_functions.h"

// Columns, values and conditions.

namespace shardsim::sql {

namespace {

using ExpressionKind = Expression::Kind;

/// The nodes that only compute a value from their operands.
constexpr std::string_view kComputingNodes =
    " A_Expr A_Const ParamRef String Integer Float Boolean List TypeCast CollateClause BoolExpr "
    "NullTest BooleanTest CaseExpr CaseWhen CoalesceExpr MinMaxExpr RowExpr A_ArrayExpr "
    "A_Indirection A_Indices A_Star SQLValueFunction NamedArgExpr SortBy GroupingFunc ColumnDef ";

std::string construct_name(std::string_view node_type) {
  if (node_type == "GroupingSet") return "GROUPING SETS, ROLLUP or CUBE";
  if (node_type == "CurrentOfExpr") return "WHERE CURRENT OF";
  if (node_type == "RangeTableFunc") return "XMLTABLE";
  return fmt::format("the expression {}", node_type);
}

Expression ambiguous_column(const std::string& name) {
  return {ExpressionKind::unresolved, kNone,
          "only the schema tells which table has the column " + name};
}

std::vector<Node> row_fields(Node expression) {
  return expression["RowExpr"] ? expression["RowExpr"]["args"].items() : std::vector{expression};
}

/// The parameter that the expression is, or that is its array or the only element of its array.
Node plain_parameter(Node node) {
  node = without_casts(node);
  const bool unnests = node["FuncCall"]["funcname"].last_name() == "unnest";
  const std::vector<Node> items =
      (unnests ? node["FuncCall"]["args"] : node["A_ArrayExpr"]["elements"]).items();
  return items.size() == 1 ? plain_parameter(items[0]) : node["ParamRef"];
}

/// Types between which a cast keeps the value and the use of an index have one name here.
std::string cast_class(std::string type) {
  type.erase(std::min(type.find('('), type.size()));
  return type == "varchar" ? "text" : type == "int8" ? "bigint" : type == "int4" ? "integer" : type;
}

}  // namespace

/// A column of a source whose columns are not all known.
Expression Binder::unlisted_column(std::size_t source, const std::string& name) {
  if (is_table(source)) return {ExpressionKind::column, source, name};
  BoundQuery& query = bound_.queries[bound_.sources[source].query];
  const auto output = static_cast<std::size_t>(
      std::ranges::find(query.outputs, name, &NamedExpression::name) - query.outputs.begin());
  if (output == query.outputs.size()) {
    if (query.open_sources.empty()) return {};
    if (query.open_sources.size() > 1 && !query.is_set_operation) return ambiguous_column(name);
    Expression sides{ExpressionKind::branches};
    for (const std::size_t inner : query.open_sources) {
      sides.operands.push_back(unlisted_column(inner, name));
      if (sides.operands.back().kind == ExpressionKind::unresolved) return sides.operands.back();
    }
    query.outputs.push_back({name, query.is_set_operation ? sides : sides.operands[0]});
  }
  return {ExpressionKind::column, source, "", output};
}

std::optional<Expression> Binder::find_column(std::span<const Relation> relations,
                                              const std::string& alias, const std::string& name) {
  std::vector<std::size_t> candidates;
  for (const Relation& relation : relations) {
    if (alias.empty() ? std::ranges::contains(relation.merged, name) : relation.alias != alias)
      continue;
    const auto column = std::ranges::find(relation.columns, name, &NamedExpression::name);
    if (column != relation.columns.end()) return column->value;
    if (relation.is_open) candidates.push_back(relation.source);
  }
  if (candidates.empty()) return std::nullopt;
  return candidates.size() == 1 ? unlisted_column(candidates[0], name) : ambiguous_column(name);
}

Expression Binder::routine_variable(Node reference) {
  result().has_routine_variable = true;
  return {.kind = ExpressionKind::value, .value = {.expression = reference.identity()}};
}

Expression Binder::bind_column(Node reference, Scope& scope) {
  const std::vector<std::string> parts = reference["fields"].names();
  if (parts.empty() || parts.back().empty()) return {};
  const std::string name = column_name(parts.back());
  const std::string alias = parts.size() > 1 ? parts[parts.size() - 2] : "";
  if (name == "ctid") approximate("ctid");
  if (is_listed(name, " ctid xmin xmax cmin cmax tableoid ")) return {};
  bool is_opaque = false;
  bool is_of_relation = false;
  for (const Scope* s = &scope; s != nullptr; s = s->outer) {
    if (std::optional<Expression> column = find_column(s->relations, alias, name)) {
      for (std::size_t b = scope.block; b != s->block && b != kNone; b = result().blocks[b].parent)
        result().blocks[b].is_correlated = true;
      return std::move(*column);
    }
    for (const Relation& relation : s->relations) {
      const bool is_named = !alias.empty() && relation.alias == alias;
      is_of_relation = is_of_relation || is_named;
      is_opaque = is_opaque || (relation.is_opaque && (alias.empty() || is_named)) ||
                  (alias.empty() && relation.alias == name);
    }
  }
  if (is_opaque) return {};
  if (!is_of_relation && (options_.is_nested || alias == "new" || alias == "old" ||
                          catalog_.is_word_of_routine(parts[0])))
    return routine_variable(reference);
  return {ExpressionKind::unresolved, kNone,
          fmt::format("the column {} is not in the schema", name)};
}

bool Binder::cast_keeps_value(const Expression& column, Node type) {
  // A policy names the tenant even where it compares it as text.
  if (!tables_in_policy_.empty()) return true;
  if (!is_table(column.source)) {
    const Expression& inner =
        bound_.queries[bound_.sources[column.source].query].outputs[column.output].value;
    return inner.is_column() ? cast_keeps_value(inner, type) : inner.is_value();
  }
  const Column* own = table_of(column.source).find_column(column.column);
  return own != nullptr && !type["typmods"] &&
         cast_class(own->type) == cast_class(type["names"].last_name());
}

bool Binder::may_access_tables(const std::string& function) const {
  const Routine* routine = catalog_.routine(function);
  return routine != nullptr ? routine->may_access_tables
                            : kind_of_function(function) == FunctionKind::unknown;
}

bool Binder::bind_call(Node call, Scope& scope, std::vector<Expression>& columns) {
  const std::string name = call["funcname"].last_name();
  const FunctionKind kind = kind_of_function(name);
  if (kind == FunctionKind::advisory_lock) approximate(kAdvisoryLock);
  if (name == "current_setting") result().features.insert(name);
  if (name.starts_with("pg_sleep")) approximate("the function " + name);
  if (may_access_tables(name)) {
    approximate("the function " + name);
    // A function that the schema lacks is PostgreSQL's own or that of an extension.
    if (catalog_.has_schema() ? catalog_.routine(name) != nullptr
                              : call["funcname"].names()[0] != "pg_catalog")
      called_routine_ = name;
  }
  const Node window = call["over"];
  if (!window && kind != FunctionKind::aggregate && kind != FunctionKind::extreme &&
      !call["agg_star"] && !call["agg_within_group"])
    return bind_parts(call["args"], scope, columns) && kind != FunctionKind::changing;
  for (const Node part :
       {call["args"], call["agg_order"], call["agg_filter"], window["orderClause"]})
    bind_expression(part, scope);
  if (window || kind != FunctionKind::extreme) result().blocks[scope.block].reads_all_rows = true;
  if (!window) {
    query_of(scope).aggregates = true;
  } else if (!window["name"] && !window["refname"]) {
    std::vector<Expression> keys;
    for (const Node key : window["partitionClause"].items())
      keys.push_back(bind_expression(key, scope));
    note_window(keys);
    query_of(scope).partitions.push_back(std::move(keys));
  }
  return false;
}

bool Binder::bind_parts(Node node, Scope& scope, std::vector<Expression>& columns) {
  const Nesting nesting{*this};
  const std::string_view type = node.type();
  if (type == "ColumnRef") return columns.emplace_back(bind_column(node[type], scope)).is_value();
  if (type == "FuncCall") return bind_call(node[type], scope, columns);
  if (type == "SetToDefault") return false;
  if (type == "SubLink") {
    const std::size_t accesses = result().accesses.size();
    const std::size_t source =
        bind_subquery(node[type]["subselect"], &scope, scope.block, BlockKind::expression).source;
    QueryBlock& block = result().blocks[bound_.sources[source].query];
    const Node tested = node[type]["testexpr"];
    if (tested && !block.is_correlated && !block.limit.is_present) block.reads_all_rows = true;
    const bool is_constant = !block.is_correlated && accesses == result().accesses.size() &&
                             !node[type]["subselect"]["SelectStmt"]["fromClause"];
    return bind_parts(tested, scope, columns) && is_constant;
  }
  if (type == "GroupingSet") result().features.insert("grouping_sets");
  bool is_constant = type.empty() || is_listed(type, kComputingNodes);
  if (!is_constant) approximate(construct_name(type));
  for (const Node child : node.children())
    is_constant = bind_parts(child, scope, columns) && is_constant;
  return is_constant;
}

Expression Binder::bind_expression(Node node, Scope& scope) {
  if (!node) return {};
  if (node["ColumnRef"]) return bind_column(node["ColumnRef"], scope);
  if (node["TypeCast"] || node["CollateClause"]) {
    Expression inner = bind_expression(node[node.type()]["arg"], scope);
    if (!inner.is_column() ||
        (node["TypeCast"] && cast_keeps_value(inner, node["TypeCast"]["typeName"])))
      return inner;
    return {.operands = {std::move(inner)}};
  }
  if (node["SubLink"]["subLinkType"].text() == "EXPR_SUBLINK") {
    const Relation rows =
        bind_subquery(node["SubLink"]["subselect"], &scope, scope.block, BlockKind::expression);
    const std::size_t query = bound_.sources[rows.source].query;
    if (!result().blocks[query].limit.is_present) result().blocks[query].limit = {true, kNone, 1};
    return rows.columns.empty() ? Expression{} : rows.columns[0].value;
  }
  Expression bound;
  if (!bind_parts(node, scope, bound.operands)) return bound;
  ParameterUse use;
  const std::vector<Node> parameters = nodes_of_type(node, "ParamRef");
  if (parameters.size() == 1)
    use.index =
        static_cast<std::size_t>(plain_number(parameters[0]["number"].text()).value_or(0)) - 1;
  if (!plain_parameter(node)) use.expression = node.identity();
  // Equal constants in a view don't relate their columns.
  if (node["A_Const"]) use.expression = std::to_string(work_);
  use.is_list = std::ranges::any_of(nodes_of_type(node, "FuncCall"), [](Node call) {
    return call["funcname"].last_name() == "unnest";
  });
  use.is_of_session = !tables_in_policy_.empty() && !node["A_Const"];
  return {.kind = ExpressionKind::value, .value = std::move(use)};
}

/// The elements of an array.
Expression Binder::bind_array(Node node, Scope& scope) {
  if (const Node link = without_casts(node)["SubLink"];
      link["subLinkType"].text() == "ARRAY_SUBLINK") {
    const Relation rows =
        bind_subquery(link["subselect"], &scope, scope.block, BlockKind::expression);
    return rows.columns.empty() ? Expression{} : rows.columns[0].value;
  }
  Expression array = bind_expression(node, scope);
  if (!array.is_value()) return {.operands = {std::move(array)}};
  array.value.is_list = true;
  return array;
}

Expression Binder::equality_of(Expression left, Expression right) {
  for (const Expression* side : {&left, &right}) {
    if (side->kind == ExpressionKind::unresolved) refuse(side->column);
  }
  if (!left.is_column()) std::swap(left, right);
  return {.kind = ExpressionKind::equality, .operands = {std::move(left), std::move(right)}};
}

void Binder::add_alternative(Expression& list, const Expression& item) {
  if (list.is_value() && item.is_value()) return list.value.add_alternative(item.value);
  if (list.kind != ExpressionKind::opaque) list = {.operands = {list}};
  list.operands.push_back(item);
}

/// `=`, `IN` with a list, or `= ANY`, also between rows.
Expression Binder::bind_comparison(Node comparison, Scope& scope) {
  const std::string& kind = comparison["kind"].text();
  const std::vector<Node> lefts = row_fields(comparison["lexpr"]);
  const std::vector<Node> items =
      kind == "AEXPR_IN" ? comparison["rexpr"].items() : std::vector{comparison["rexpr"]};
  if (std::ranges::any_of(items,
                          [&](Node item) { return row_fields(item).size() != lefts.size(); })) {
    approximate("a comparison of whole rows");
    return bind_expression(comparison, scope);
  }
  Expression all{ExpressionKind::all_of};
  for (std::size_t i = 0; i < lefts.size(); ++i) {
    Expression left = bind_expression(lefts[i], scope);
    Expression right;
    for (const Node& item : items) {
      const Node field = row_fields(item)[i];
      // Without a schema, only its position tells a variable from a column.
      const bool is_variable = options_.is_nested && !catalog_.has_schema() && left.is_column() &&
                               field["ColumnRef"]["fields"].items().size() == 1;
      Expression own = is_variable              ? routine_variable(field["ColumnRef"])
                       : kind == "AEXPR_OP_ANY" ? bind_array(field, scope)
                                                : bind_expression(field, scope);
      own.value.is_list = own.value.is_list || kind == "AEXPR_OP_ANY";
      own.value.may_be_list = kind == "AEXPR_IN";
      if (&item == items.data()) right = own;
      if (&item != items.data()) add_alternative(right, own);
    }
    all.operands.push_back(equality_of(std::move(left), std::move(right)));
  }
  return all.operands.size() == 1 ? all.operands[0] : all;
}

Expression Binder::bind_semi_join(Node link, Scope& scope) {
  const Relation rows = bind_subquery(link["subselect"], &scope, scope.block, BlockKind::semi_join);
  Expression exists{ExpressionKind::exists, rows.source};
  if (!link["testexpr"]) return exists;
  const std::vector<Node> fields = row_fields(link["testexpr"]);
  if (fields.size() != rows.columns.size()) approximate("IN with unknown columns");
  for (std::size_t i = 0; i < std::min(fields.size(), rows.columns.size()); ++i)
    exists.operands.push_back(
        equality_of(bind_expression(fields[i], scope), rows.columns[i].value));
  return exists;
}

Expression Binder::bind_condition(Node node, Scope& scope, bool must_hold) {
  const Nesting nesting{*this};
  const std::string& connective = node["BoolExpr"]["boolop"].text();
  if (connective == "AND_EXPR" || connective == "OR_EXPR") {
    const bool is_and = connective == "AND_EXPR";
    Expression combined{is_and ? ExpressionKind::all_of : ExpressionKind::any_of};
    for (const Node part : node["BoolExpr"]["args"].items())
      combined.operands.push_back(bind_condition(part, scope, must_hold && is_and));
    return combined;
  }
  const Node link = node["SubLink"];
  if (must_hold && is_listed(link["subLinkType"].text(), " EXISTS_SUBLINK ANY_SUBLINK ") &&
      (!link["operName"] || link["operName"].last_name() == "="))
    return bind_semi_join(link, scope);
  const auto is_equality = [](Node comparison) {
    return comparison["name"].last_name() == "=" &&
           is_listed(comparison["kind"].text(), " AEXPR_OP AEXPR_OP_ANY AEXPR_IN ");
  };
  if (is_equality(node["A_Expr"])) return bind_comparison(node["A_Expr"], scope);
  if (node["A_Expr"]["kind"].text() == "AEXPR_NOT_DISTINCT") approximate("IS NOT DISTINCT FROM");
  // The database may simplify these to an equality.
  const bool is_negated = !connective.empty();
  for (const Node comparison : nodes_of_type(node, "A_Expr")) {
    if (is_negated ? comparison["name"].last_name() == "<>" : is_equality(comparison))
      approximate(is_negated ? "a double negation"
                             : "an equality within an expression, such as CASE");
  }
  return bind_expression(node, scope);
}

}  // namespace shardsim::sql
