#include "models/table/schema/table_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

namespace shardsim {

void ColumnConfig::describe(Fields& settings, std::uint64_t rows) {
  static constexpr std::array<Option, 4> kKinds{
      {{"values", "`distinct` values that many rows share, such as a tenant or a status"},
       {"unique", "a random id, one per row"},
       {"growing",
        "ascending numbers, such as an auto-increment id; one per row unless `distinct` is set"},
       {"time", "when the row was inserted"}}};
  settings.choice("kind", kind, kKinds, "What the column holds.");
  settings.only_where(
      kind == ColumnKind::values || kind == ColumnKind::growing, "values", [this](Fields& here) {
        here.field("distinct", distinct,
                   "Number of distinct values. 0, for a growing column: one per row.",
                   {0, TableConfig::kMaxTableRows});
      });
  settings.only_where(!is_monotonic(), "values", [&](Fields& here) {
    distribution.describe(here, kind == ColumnKind::values && distinct > 0 ? distinct : rows);
  });
  settings.only_where(kind == ColumnKind::values, "values", [this](Fields& here) {
    here.field("within", within,
               "The column that contains this one: each value occurs with one value of that "
               "column, as a channel lies in one workspace. Empty: independent of the others.");
  });
  if (kind == ColumnKind::values && distinct == 0) {
    settings.objection("distinct", R"(give the number of distinct values, or "kind": "unique")");
  }
}

void QueryConfig::describe(Fields& settings, const NamedSettings<ColumnConfig>& columns) {
  std::vector<Option> names;
  for (const std::string& name : columns.names) names.push_back({name, "a column"});
  // The schema and `explain` list no column names, since these are the user's own.
  const auto names_for = [&](std::string_view setting) {
    return settings.sets(setting) ? std::span<const Option>{names} : std::span<const Option>{};
  };
  settings.field("insert", insert, "The query inserts rows.");
  settings.field("update", update,
                 "The query finds one row, or one per value of `in`, then writes it.");
  settings.field("where", where,
                 "The columns that the query fixes to one value each. For an insert: the columns "
                 "in which all its rows are equal.");
  settings.shares("in", in, names_for("in"),
                  R"(An IN list: a column and the number of values, such as { "id": 20 }.)");
  settings.shares("range", range, names_for("range"),
                  "Ranges on other columns than time, each with the fraction of the rows that it "
                  R"(selects, such as { "price": 0.01 }.)");
  settings.field("last", last, "The query's time range, which ends now.", kTableTimeSpans);
  settings.field("aggregate", aggregate,
                 "The query reads all matching rows and returns an aggregate, such as a count.");
  settings.field("group_by", group_by,
                 "The query returns an aggregate for each combination of these columns' values.");
  if (settings.sets("group_by") && !group_by.empty()) rows = kMaxRows;
  settings.field("rows", rows,
                 "Rows that a read returns, if that many match, for each value of `in`; or rows "
                 "that an insert writes. With `group_by`: groups, by default all.",
                 {1, kMaxRows});
  settings.field("recent", recent,
                 "The query is about one of this many newest rows. 0: about any row.",
                 {0, TableConfig::kMaxTableRows});
  check(settings);
  check_filters(columns, settings);
}

void QueryConfig::check(Objections& problems) const {
  if (insert && update) {
    problems.objection("update", "a query is an insert or an update, not both (./insert)");
  }
  if ((insert || update) && is_aggregate()) {
    problems.objection(
        aggregate ? "aggregate" : "group_by",
        "only a read aggregates; remove this setting, or make it a query of its own");
  } else if (update && rows > 1) {
    problems.objection("rows", R"(an update finds one row; for several, use "in": { COLUMN: N })");
  } else if (insert && rows > kMaxBatchRows) {
    problems.objection("rows",
                       fmt::format("an insert has {} rows; at most {}", rows, kMaxBatchRows));
  }
  if (in.size() > 1) {
    problems.objection("in", "a query has one IN list; move the other columns to ./where");
  }
  for (const auto& [column, values] : in) {
    if (values >= 1 && values <= kMaxBatchRows && values == std::floor(values)) continue;
    problems.objection(
        path_below("in", column),
        fmt::format("the list has {} values; a whole number from 1 to {}", values, kMaxBatchRows));
  }
  for (const auto& [column, fraction] : range) {
    if (fraction > 0 && fraction <= 1) continue;
    problems.objection(
        path_below("range", column),
        fmt::format("{} is not a fraction of the rows; above 0, at most 1", fraction));
  }
  if (!insert) return;
  for (const char* field : {"in", "range", "last", "recent"}) {
    problems.without_effect(field, "an insert has a value for every column (./insert)");
  }
  if (rows == 1) problems.without_effect("where", "the insert has only one row (./rows)");
}

void QueryConfig::check_filters(const NamedSettings<ColumnConfig>& columns,
                                Objections& problems) const {
  for (std::size_t c = 0; c < columns.size(); ++c) {
    const std::string& name = columns.names[c];
    const ColumnConfig& column = columns.items[c];
    const auto refuse = [&](bool is_wrong, const char* field, std::string_view what) {
      if (is_wrong) problems.objection(field, fmt::format("\"{}\" {}", name, what));
    };
    const bool is_time = column.kind == ColumnKind::time;
    const bool is_fixed = std::ranges::contains(where, name);
    const std::size_t others = in.count(name) + range.count(name);
    const char* const other = in.contains(name) ? "in" : "range";
    refuse(is_time && is_fixed, "where",
           R"(needs a range, as "last": "1h"; a query can't fix the time column)");
    refuse(is_time && others > 0, other, R"(is the time column; give its range as "last": "1h")");
    refuse(others > (is_fixed ? 0 : 1), other,
           "has two filters; keep it in one of `where`, `in` and `range`");
    refuse(in.contains(name) && column.distinct > 0 &&
               in.at(name) > static_cast<double>(column.distinct),
           "in", fmt::format("has only {} values; shorten the list", column.distinct));
    refuse(is_time && std::ranges::contains(group_by, name), "group_by",
           "differs in every row; group by a period such as "
           R"("day": { "kind": "growing", "distinct": 30 })");
    refuse(insert && rows > 1 && is_fixed && column.has_unique_values(), "where",
           "differs in every row; list only the columns that the rows share");
  }
}

void TableIndexConfig::describe(Fields& settings) {
  static constexpr std::array<Option, 3> kKinds{
      {{"global", "partitioned by its columns, and written before the reply"},
       {"async", "partitioned by its columns, and written from an outbox after the reply"},
       {"local", "stored with each row; queries still scatter-gather"}}};
  settings.field("columns", columns, "The indexed columns.");
  settings.field("sort_key", sort_key,
                 "The columns that order a global index's entries with equal `columns`.");
  settings.choice("kind", kind, kKinds, "Where the index is stored, and when it is written.");
  settings.field(
      "covering", covering,
      "A global index holds a copy of each row. Otherwise a query reads the index, then the "
      "rows from the table.");
  if (kind != TableIndexKind::local) return;
  for (const char* field : {"covering", "sort_key"}) {
    settings.without_effect(field, "a local index is next to its rows (./kind)");
  }
}

void TableConfig::describe(Fields& settings) {
  settings.role(SettingRole::workload, {"rows", "row_size", "columns", "queries"});
  settings.field("rows", rows, "Number of rows when the run begins.", {1, kMaxTableRows});
  settings.field("row_size", row_size, "Size of a row.", {Bytes{1}, Bytes{1'000'000'000}});
  describe_named(
      settings, "columns", columns, "kind",
      "The columns that queries, keys and indexes refer to. The default is a unique \"id\".",
      [this](ColumnConfig& column, Fields& inner) { column.describe(inner, rows); });
  describe_named(
      settings, "queries", queries, "",
      "The queries, which are the operations of /workload/mix. The default is \"get\" by id and "
      "\"insert\".",
      [this](QueryConfig& query, Fields& inner) { query.describe(inner, columns); });
  if (settings.sets("columns") && !columns.names.empty()) {
    shard_key = {columns.names.front()};
    if (!settings.sets("queries")) {
      queries.items.front().where = shard_key;  // avoids a second error about the default query
      settings.objection(
          "queries",
          R"(list the queries, such as { "add": { "insert": true }, "find": { "where": [COLUMN] } })");
    }
  }
  settings.field("shard_key", shard_key,
                 "The columns that determine a row's partition. The default is the first column.");
  settings.field("sort_key", sort_key,
                 "The columns that order the rows of one shard key value. Under range placement, "
                 "the shard key is then hashed, and a range can end between its rows.");
  settings.field("indexes", indexes, "Secondary indexes.");
}

void TableConfig::check(Objections& problems) const {
  const auto check_names = [&](const char* setting, const std::vector<std::string>& names,
                               std::size_t max) {
    if (names.empty() || names.size() > max) {
      problems.objection(setting,
                         fmt::format("there are {} {}; 1 to {}", names.size(), setting, max));
    }
    if (std::ranges::contains(names, "")) problems.objection(setting, "a name is empty");
  };
  check_names("columns", columns.names, kMaxColumns);
  check_names("queries", queries.names, kMaxQueries);
  const std::string* time_column = nullptr;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const std::string& name = columns.names[i];
    if (columns.items[i].distinct > rows) {
      problems.objection(path_below("columns", name) + "/distinct",
                         fmt::format("{} distinct values in {} rows (./rows); at most as many",
                                     columns.items[i].distinct, rows));
    }
    if (columns.items[i].kind != ColumnKind::time) continue;
    if (time_column != nullptr) {
      problems.objection(
          path_below("columns", name),
          fmt::format(R"("{}" is the time column already; make this one "growing")", *time_column));
    }
    time_column = &name;
  }
}

}  // namespace shardsim
