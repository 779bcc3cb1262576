#include "models/table/schema/catalog_config.h"

#include <fmt/format.h>

namespace shardsim {

void UniqueConstraintConfig::describe(Fields& settings) {
  settings.field("name", name, "The constraint's name in the database.");
  settings.field("columns", columns, "The columns whose values no two rows share.");
}

void ForeignKeyConfig::describe(Fields& settings) {
  settings.field("name", name, "The constraint's name in the database.");
  settings.field("columns", columns, "The referencing columns.");
  settings.field("table", table, "The referenced table.");
  settings.field("references", references, "The referenced columns. Default: the primary key.");
  settings.field("inferred", inferred, "Joins imply the relation, but no constraint declares it.");
}

void SchemaTableConfig::describe(Fields& settings) {
  settings.field("identifier", identifier,
                 R"(The parts of the table's SQL name, as in ["public", "users"]. Default: its )"
                 "name here.");
  settings.field("rows", rows, "Number of rows.", {1, TableConfig::kMaxTableRows});
  settings.field("row_size", row_size, "Size of a row.", {Bytes{1}, Bytes{1'000'000'000}});
  describe_named(settings, "columns", columns, "kind",
                 "The columns that statements, constraints and the plan refer to.",
                 [this](SchemaColumnConfig& column, Fields& inner) {
                   column.values.describe(inner, rows);
                   inner.field("type", column.type, "The column's SQL type, for generated DDL.");
                   if (column.values.distinct <= rows) return;
                   inner.objection("distinct",
                                   fmt::format("{} distinct values in {} rows; at most as many",
                                               column.values.distinct, rows));
                 });
  settings.field("primary_key", primary_key, "The columns of the primary key.");
  settings.field("primary_key_name", primary_key_name, "That constraint's name in the database.");
  settings.field("unique", unique, "Unique constraints.");
  settings.field("foreign_keys", foreign_keys, "References to other tables.");
}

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
  describe_named(
      settings, "range", range, "fraction",
      R"(Ranges on other columns than time, as in { "price": { "fraction": 0.01 } }.)",
      [](double& fraction, Fields& inner) {
        if (fraction == 0) fraction = 1;
        inner.field("fraction", fraction, "The fraction of the rows in the range.", {0, 1, true});
      });
  settings.field("last", last, "A range on the time column that ends now.", kTableTimeSpans);
  settings.field("recent", recent,
                 "The statement is about one of this many newest rows. 0: about any row.",
                 {0, TableConfig::kMaxTableRows});
  settings.field("group_by", group_by, "The columns of this table by which an aggregate groups.");
  if (!aggregate) settings.without_effect("group_by", "this is no aggregate (./aggregate)");
  if (insert && update) {
    settings.objection("update", "this is an insert or an update, not both (./insert)");
  } else if ((insert || update) && aggregate) {
    settings.objection("aggregate", "only a read aggregates; list the table again for the read");
  }
  if (in.empty()) settings.without_effect("list_length", "there is no IN list (./in)");
}

void StatementConfig::describe(Fields& settings) {
  settings.field("sql", sql, "The statement's text. It is only displayed.");
  settings.field("calls", calls,
                 "How often the statement runs on its own, relative to other calls. Default: 1, or "
                 "0 if a transaction has it.",
                 kCallCounts);
  settings.field("tables", tables, "The tables that the statement reads or writes.");
}

}  // namespace shardsim
