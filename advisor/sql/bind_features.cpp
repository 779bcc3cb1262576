#include <algorithm>

#include "advisor/sql/binder.h"
#include "advisor/sql/built_in_functions.h"

// The uses of functions and subqueries in a write that a sharded database may refuse.

namespace shardsim::sql {

ValueType Binder::type_of_column(const std::string& name, std::size_t target) {
  const Column* column = table_of(target).find_column(column_name(name));
  return column != nullptr ? value_type_of(column->type) : ValueType::unknown;
}

ValueType Binder::type_of(Node expression, std::size_t target) {
  const Nesting nesting{*this};
  if (const Node column = expression["ColumnRef"])
    return type_of_column(column["fields"].last_name(), target);
  if (const Node type = expression["TypeCast"]["typeName"])
    return type["arrayBounds"] ? ValueType::unknown : value_type_of(type["names"].last_name());
  const std::string& keyword = expression["SQLValueFunction"]["op"].text();
  const std::string function = expression["FuncCall"]["funcname"].last_name();
  if (keyword.starts_with("SVFOP_CURRENT_TIMESTAMP") ||
      is_listed(function, " now statement_timestamp transaction_timestamp to_timestamp "))
    return ValueType::instant;
  if (keyword == "SVFOP_CURRENT_DATE" || keyword.starts_with("SVFOP_LOCALTIMESTAMP") ||
      function == "date")
    return ValueType::local_time;
  const std::vector<Node> arguments = expression["FuncCall"]["args"].items();
  if (function == "date_trunc" && arguments.size() > 1) return type_of(arguments[1], target);
  const Node sum = expression["A_Expr"];
  if (!sum || !is_listed(sum["name"].last_name(), " + - ")) return ValueType::unknown;
  const ValueType left = type_of(sum["lexpr"], target);
  const ValueType right = type_of(sum["rexpr"], target);
  const auto is_point_in_time = [](ValueType t) {
    return t == ValueType::instant || t == ValueType::local_time;
  };
  return is_point_in_time(left) && is_point_in_time(right) ? ValueType::unknown : left;
}

bool Binder::is_stable_operation(Node operation, std::size_t target) {
  const std::string name = operation["name"].last_name();
  const ValueType left = type_of(operation["lexpr"], target);
  std::vector<Node> operands =
      operation["rexpr"]["List"] ? operation["rexpr"].items() : std::vector{operation["rexpr"]};
  return std::ranges::any_of(operands, [&](Node operand) {
    const ValueType right = type_of(operand, target);
    // The operator that appends any type to text is stable. Date arithmetic depends on the time
    // zone.
    if (name == "||") return std::max(left, right) > ValueType::text;
    if (left == ValueType::instant &&
        (name == "+" || (name == "-" && right == ValueType::interval)))
      return true;
    return std::min(left, right) == ValueType::instant &&
           std::max(left, right) == ValueType::local_time;
  });
}

/// Of the node itself, without its operands.
Volatility Binder::volatility_of(Node node, std::size_t target) {
  const auto is_instant = [&](Node operand) {
    return type_of(operand, target) == ValueType::instant;
  };
  const Node assignment = node["ResTarget"];
  if (node["SQLValueFunction"] || (node["A_Expr"] && is_stable_operation(node["A_Expr"], target)) ||
      (node["TypeCast"] &&
       is_stable_cast(type_of(node["TypeCast"]["arg"], target), type_of(node, target))) ||
      (assignment["name"] && is_stable_cast(type_of(assignment["val"], target),
                                            type_of_column(assignment["name"].text(), target))))
    return Volatility::stable;
  const Node call = node["FuncCall"];
  if (!call) return Volatility::immutable;
  const std::string name = call["funcname"].last_name();
  if (const Routine* routine = catalog_.routine(name)) {
    return routine->is_immutable ? Volatility::immutable
           : routine->is_stable  ? Volatility::stable
                                 : Volatility::changing;
  }
  const std::vector<Node> arguments = call["args"].items();
  return volatility_of_function(name, arguments.size(), std::ranges::any_of(arguments, is_instant));
}

Volatility Binder::note_functions(Node node, std::size_t target, bool is_in_update) {
  if (!node || node["SubLink"]) return Volatility::immutable;
  const Nesting nesting{*this};
  const Volatility own = volatility_of(node, target);
  Volatility all = own;
  for (const Node child : node.children())
    all = std::max(all, note_functions(child, target, is_in_update));
  if (!is_in_update) return all;
  if (own == Volatility::changing) result().features.insert("volatile_function");
  if (own == Volatility::stable && !nodes_of_type(node, "ColumnRef").empty())
    result().features.insert("stable_function_of_column");
  if (all != Volatility::immutable && (node["CaseExpr"] || node["CoalesceExpr"]))
    result().features.insert("function_in_case");
  return all;
}

void Binder::note_window(const std::vector<Expression>& keys) {
  const bool is_first = result().features.insert("window_function").second;
  std::vector<std::pair<TableAccess*, std::string>> common;
  for (const Expression& key : keys) {
    if (!key.is_column() || !is_table(key.source)) continue;
    TableAccess& access = access_of(key.source);
    if (is_first || std::ranges::contains(access.window_keys, key.column))
      common.emplace_back(&access, key.column);
  }
  for (TableAccess& access : result().accesses) access.window_keys.clear();
  for (const auto& [access, column] : common) access->window_keys.push_back(column);
}

void Binder::note_features_of_write(Node statement, std::size_t target) {
  const auto note_if_mutable = [&](Node clause, const char* feature) {
    if (note_functions(clause, target, false) != Volatility::immutable)
      result().features.insert(feature);
  };
  note_functions(statement["targetList"], target, true);
  note_functions(statement["whereClause"], target, true);
  note_if_mutable(statement["onConflictClause"], "function_in_upsert");
  note_if_mutable(statement["returningList"], "function_in_returning");
  note_if_mutable(statement["returningClause"], "function_in_returning");
  if (!nodes_of_type(statement["selectStmt"]["SelectStmt"]["valuesLists"], "SubLink").empty())
    result().features.insert("subquery_in_values");
  for (const Node subquery :
       nodes_of_type(statement["selectStmt"]["SelectStmt"]["fromClause"], "RangeSubselect")) {
    if (note_functions(subquery["subquery"]["SelectStmt"]["targetList"], target, false) ==
        Volatility::changing)
      result().features.insert("volatile_function_in_from");
  }
}

}  // namespace shardsim::sql
