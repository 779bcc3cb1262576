#include "models/table/schema/statement_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "models/table/schema/sparse_fields.h"

namespace shardsim {

namespace {

/// By SqlFeature.
constexpr auto kSqlFeatureNames = std::to_array<std::string_view>(
    {"recursive_cte", "grouping_sets", "current_setting", "subquery_in_values", "volatile_function",
     "stable_function_of_column", "function_in_case", "function_in_upsert", "function_in_returning",
     "window_function", "volatile_function_in_from"});

/// The products' rules follow these numbers outward.
void check_subquery_numbers(const StatementConfig& statement, Fields& settings) {
  for (std::size_t i = 0; i < statement.subqueries.size(); ++i) {
    if (statement.subqueries[i].parent > i)
      settings.objection(fmt::format("subqueries/{}/parent", i), "name an earlier subquery, or 0");
  }
  for (std::size_t i = 0; i < statement.tables.size(); ++i) {
    if (statement.tables[i].subquery <= statement.subqueries.size()) continue;
    settings.objection(
        fmt::format("tables/{}/subquery", i),
        fmt::format("the statement has {} `subqueries`", statement.subqueries.size()));
  }
}

void describe_sql_clauses(const SparseFields& sparse, AccessConfig& access) {
  static constexpr std::array<Option, 5> kLocks{{{"none", "no locking clause"},
                                                 {"key_share", "FOR KEY SHARE"},
                                                 {"share", "FOR SHARE"},
                                                 {"no_key_update", "FOR NO KEY UPDATE"},
                                                 {"update", "FOR UPDATE"}}};
  static constexpr std::array<Option, 3> kJoins{
      {{"inner", "no outer join, or the preserved side of one"},
       {"left", "the nullable side of a LEFT or RIGHT JOIN"},
       {"full", "a side of a FULL JOIN"}}};
  sparse.field("alias", access.alias, "The table's alias in the SQL.");
  sparse.field("delete", access.deletes, "In the SQL, this update is a DELETE.");
  sparse.field("set", access.set, "The columns that the SQL assigns with SET.");
  sparse.field("set_unchanged", access.set_unchanged,
               "Those of `set` that get the value that they have.");
  sparse.field("correlated_on", access.correlated_on,
               "The columns of `where` that a subquery with a limit or an aggregate only gets from "
               "its outer query.");
  sparse.choice("lock", access.lock, kLocks,
                "The SQL's locking clause. Only `update: true` locks.");
  sparse.choice("join_kind", access.join, kJoins, "How the SQL joins this table.");
  sparse.field("subquery", access.subquery,
               "Which of the `subqueries` has this table, from 1. 0: the main query.");
  sparse.field("grouped_by", access.grouped_by, "This table's columns in the SQL's GROUP BY.");
  sparse.field("window_keys", access.window_keys,
               "This table's columns in the PARTITION BY of every window function.");
  sparse.field("other_filters", access.other_filters,
               "The SQL has conditions on this table besides `where` and `in`.");
}

}  // namespace

void VariableConfig::describe(Fields& settings) {
  settings.field("variable", variable,
                 "A name for a value. With a leading $, it is a parameter that the client "
                 "supplies; otherwise it joins the columns that have this name.");
  if (variable.empty()) settings.objection("variable", R"(name the value, such as "$id")");
}

void AccessConfig::describe(Fields& settings) {
  settings.field("table", table, "The table.");
  settings.field("insert", insert, "The statement inserts rows into this table.");
  settings.field("update", update, "The statement updates or deletes the rows that it finds.");
  describe_named(settings, "where", where, "variable",
                 R"(The columns that equal a variable, as in { "id": "$1" }. For an insert: the )"
                 "values that all its rows have.");
  describe_named(settings, "returns", returns, "variable",
                 "Columns whose values the client passes to later statements of a transaction.");
  settings.field("in", in, "The column that an IN list filters on.");
  settings.field("list_length", list_length, "Number of values in that list.",
                 {1, QueryConfig::kMaxBatchRows});
  settings.field("rows", rows,
                 "Rows of this table that one call reads or writes. For an aggregate: its groups.",
                 {1, QueryConfig::kMaxRows});
  settings.field("aggregate", aggregate, "The statement reads all matching rows of this table.");
  settings.field("selectivity", selectivity,
                 "The fraction of the rows that pass the other filters, such as LIKE.",
                 {0, 1, true});
  describe_named(settings, "range", range, "fraction",
                 R"(Ranges on other columns than time, as in { "price": { "fraction": 0.01 } }.)",
                 [](double& fraction, Fields& inner) {
                   if (fraction == 0) fraction = 1;
                   inner.field("fraction", fraction, "The fraction of the rows in the range.",
                               {0, 1, true});
                 });
  settings.field("last", last, "A range on the time column that ends now.", kTableTimeSpans);
  settings.field("recent", recent,
                 "The statement is about one of this many newest rows. 0: about any row.",
                 {0, TableConfig::kMaxTableRows});
  settings.field("group_by", group_by, "The columns of this table by which an aggregate groups.");
  if (!aggregate) settings.without_effect("group_by", "this is no aggregate (./aggregate)");
  const SparseFields sparse{settings, !table.empty()};
  sparse.field("upsert", upsert,
               "The insert updates and locks the row with its `conflict` values.");
  sparse.field("conflict", conflict, "The columns of the insert's ON CONFLICT target.");
  sparse.field("skip_locked", skip_locked, "The update skips locked rows, so it never waits.");
  describe_sql_clauses(sparse, *this);
  if (upsert && !insert) settings.objection("upsert", "an upsert is an insert; set ./insert too");
  if (insert && update) {
    settings.objection("update", "this is an insert or an update, not both (./insert)");
  } else if ((insert || update) && aggregate) {
    settings.objection("aggregate", "only a read aggregates; list the table again for the read");
  }
  if (in.empty()) settings.without_effect("list_length", "there is no IN list (./in)");
}

void SubqueryConfig::describe(Fields& settings) {
  static constexpr std::array<Option, 7> kKinds{
      {{"from", "in FROM, or the source of an INSERT"},
       {"lateral", "in FROM, with LATERAL"},
       {"cte", "a common table expression"},
       {"view", "the query of a view"},
       {"set_operand", "a side of UNION, INTERSECT or EXCEPT"},
       {"semi_join", "a condition with EXISTS or IN"},
       {"expression", "in any other expression"}}};
  settings.choice("kind", kind, kKinds, "Where the subquery is.");
  const SparseFields sparse{settings, settings.sets("kind")};
  sparse.field("parent", parent, "The subquery that contains it, from 1. 0: the main query.");
  sparse.field("correlated", correlated, "It refers to columns of an enclosing query.");
}

void StatementConfig::describe(Fields& settings) {
  settings.field("sql", sql, "The statement's text. It is only displayed.");
  settings.field("calls", calls,
                 "How often the statement runs on its own, relative to other calls. Default: 1, or "
                 "0 if a transaction has it.",
                 kCallCounts);
  settings.field("tables", tables, "The tables that the statement reads or writes.");
  cost.describe(settings, !tables.empty());
  static constexpr std::array<Option, 5> kKinds{
      {{"by_tables", "a SELECT, INSERT or UPDATE, as its `tables` show"},
       {"upsert", "INSERT with ON CONFLICT DO UPDATE"},
       {"delete", "DELETE"},
       {"merge", "MERGE"},
       {"copy", "COPY"}}};
  const SparseFields sparse{settings, !tables.empty()};
  sparse.choice("kind", kind, kKinds, "The SQL command.");
  sparse.field("offset", offset, "The SQL's mean OFFSET, which the tables' `rows` include.",
               Range<double>{0, 1e18});
  sparse.field("subqueries", subqueries, "The SQL's subqueries.");
  sparse.field("approximated", approximated,
               "The constructs of the SQL whose effect `tables` does not express.");
  sparse.field("features", features,
               "The constructs of the SQL that a product may refuse, such as \"recursive_cte\".");
  if (settings.sets("knows_tenant")) overrides_tenant_rule = true;
  if (overrides_tenant_rule || tables.empty()) {
    settings.field("knows_tenant", knows_tenant,
                   "Whether the application can add the tenant to this statement. Default: if it "
                   "filters on a primary or foreign key of the tenant's family.");
  }
  for (const std::string& name : features) {
    if (std::ranges::contains(kSqlFeatureNames, name)) continue;
    settings.objection("features", fmt::format(R"(there is no feature "{}"; one of {})", name,
                                               fmt::join(kSqlFeatureNames, ", ")));
  }
  check_subquery_numbers(*this, settings);
}

bool StatementConfig::has_feature(SqlFeature feature) const {
  return std::ranges::contains(features, kSqlFeatureNames.at(static_cast<std::size_t>(feature)));
}

}  // namespace shardsim
