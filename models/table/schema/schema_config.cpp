#include "models/table/schema/schema_config.h"

#include <fmt/format.h>

#include <array>

namespace shardsim {

namespace {

constexpr Range<double> kCallCounts{0, 1e18};

template <class Settings, class Describe>
void describe_named(Fields& settings, std::string_view name, NamedSettings<Settings>& named,
                    std::string_view short_form, std::string_view help, const Describe& describe) {
  settings.named_objects(
      name, named.names, short_form, help, [&](std::size_t n) { named.items.assign(n, {}); },
      [&](std::size_t i, Fields& inner) {
        Settings blank;
        describe(i < named.size() ? named.items[i] : blank, inner);
      });
}

template <class Settings>
void describe_named(Fields& settings, std::string_view name, NamedSettings<Settings>& named,
                    std::string_view short_form, std::string_view help) {
  describe_named(settings, name, named, short_form, help,
                 [](Settings& item, Fields& inner) { inner.add(item); });
}

}  // namespace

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
                   inner.without_effect("within", "the columns of several tables are independent");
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
                 "The fraction of the rows that pass the other filters, such as ranges.",
                 {0, 1, true});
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

void StepConfig::describe(Fields& settings) {
  settings.field("statement", statement, "The statement's name.");
  describe_named(settings, "parameters", parameters, "variable",
                 R"(Renames the statement's parameters, as in { "$1": "$user" }. Steps share the )"
                 "parameters that have names, but not the numbered ones.");
  settings.field("repeat", repeat,
                 "How often the step runs: [N], or [MIN, MAX] for a uniform number. Default: once.",
                 {0, kMaxRepeats});
  if (repeat.size() > 2 || (!repeat.empty() && (repeat[0] > repeat.back() || repeat.back() == 0))) {
    settings.objection("repeat", "give [N] or [MIN, MAX], where the last number is above 0");
  }
}

void RemoteConfig::describe(Fields& settings) {
  settings.field("of", of, "The parameter that this one usually equals.");
  settings.field("probability", probability,
                 "How often it has another value instead. Each repetition draws anew.", {0, 1});
}

void TransactionConfig::describe(Fields& settings) {
  settings.field("calls", calls, "How often the transaction runs, relative to other calls.",
                 kCallCounts);
  settings.field("steps", steps, "Its statements, in order.");
  describe_named(settings, "remote", remote, "", "Parameters that usually equal another one.");
}

void TablePlanConfig::describe(Fields& settings) {
  static constexpr std::array<Option, 3> kRoles{
      {{"distributed", "partitioned by `shard_key`"},
       {"reference", "whole on every shard; a write goes to all"},
       {"single_shard", "whole on one shard"}}};
  settings.choice("role", role, kRoles, "Where the table's rows are.");
  settings.only_where(role == TableRole::distributed, "distributed", [this](Fields& here) {
    here.field("shard_key", shard_key,
               "The column that determines a row's shard. Default: the first of the primary key.");
    here.field("through", through,
               "Instead of `shard_key`: the first column of a foreign key. The table gets the "
               "shard key of the referenced row as a new column.");
    here.field("lookups", lookups, "Columns with a lookup index, which tells a value's shard.");
    if (!shard_key.empty() && !through.empty()) {
      here.objection("through", "the table has a shard key of its own (./shard_key); keep one");
    }
  });
}

void SchemaConfig::describe(Fields& settings) {
  settings.role(SettingRole::workload, {"tables", "statements", "transactions"});
  describe_named(settings, "tables", tables, "",
                 "Several tables. With `statements` and `plan`, they replace the settings of the "
                 "single table.");
  describe_named(settings, "statements", statements, "", "The statements on these tables.");
  describe_named(settings, "transactions", transactions, "",
                 "Lists of statements that share parameters and commit together.");
  describe_named(settings, "plan", plan, "role",
                 "The sharding plan, by table. Default: the best plans are searched and compared.");
}

}  // namespace shardsim
