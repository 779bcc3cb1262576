#include "models/table/schema/table_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "sim/config/json_value.h"
#include "sim/config/nearest.h"

namespace shardsim {

namespace {

/// The relative JSON pointer of a field of a named column or query.
std::string named_setting_path(std::string_view section, const std::string& name,
                               std::string_view field = {}) {
  return fmt::format("{}/{}{}{}", section, escape_pointer_segment(name), field.empty() ? "" : "/",
                     field);
}

}  // namespace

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

std::uint32_t QueryConfig::row_limit() const {
  if (is_aggregate()) return rows;
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>(std::uint64_t{rows} * list_length(), kMaxRows));
}

Access QueryConfig::read_write_or_scan_access() const {
  if (insert) return Access::write;
  if (update) return Access::read_and_write;
  return rows > 1 || !in.empty() || is_aggregate() ? Access::scan : Access::read;
}

void QueryConfig::describe(Fields& settings, std::span<const Option> columns) {
  // The schema and `explain` list no column names, since these are the user's own.
  const auto names_for = [&](std::string_view setting) {
    return settings.sets(setting) ? columns : std::span<const Option>{};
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
        named_setting_path("in", column),
        fmt::format("the list has {} values; a whole number from 1 to {}", values, kMaxBatchRows));
  }
  for (const auto& [column, fraction] : range) {
    if (fraction > 0 && fraction <= 1) continue;
    problems.objection(
        named_setting_path("range", column),
        fmt::format("{} is not a fraction of the rows; above 0, at most 1", fraction));
  }
  if (!insert) return;
  for (const char* field : {"in", "range", "last", "recent"}) {
    problems.without_effect(field, "an insert has a value for every column (./insert)");
  }
  if (rows == 1) problems.without_effect("where", "the insert has only one row (./rows)");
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
  if (is_global()) return;
  for (const char* field : {"covering", "sort_key"}) {
    settings.without_effect(field, "a local index is next to its rows (./kind)");
  }
}

std::size_t TableConfig::column_index(std::string_view name) const {
  return static_cast<std::size_t>(std::ranges::find(column_names, name) - column_names.begin());
}

std::vector<TableKey> TableConfig::keys() const {
  std::vector<TableKey> all{{shard_key, sort_key, "/table/shard_key", "/table/sort_key"}};
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    if (!indexes[i].is_global()) continue;
    all.push_back({indexes[i].columns, indexes[i].sort_key,
                   fmt::format("/table/indexes/{}/columns", i),
                   fmt::format("/table/indexes/{}/sort_key", i)});
  }
  return all;
}

std::vector<std::vector<std::string>> TableConfig::partition_keys() const {
  std::vector<std::vector<std::string>> all;
  for (const TableKey& key : keys()) all.push_back(key.partition);
  return all;
}

bool TableConfig::has_time_column_in(const std::vector<std::string>& key) const {
  return std::ranges::any_of(key, [this](const std::string& name) {
    return column_config_by_name(name).kind == ColumnKind::time;
  });
}

bool TableConfig::has_index(TableIndexKind kind) const {
  return std::ranges::find(indexes, kind, &TableIndexConfig::kind) != indexes.end();
}

void TableConfig::describe(Fields& settings) {
  settings.role(SettingRole::workload, {"rows", "row_size", "history", "columns", "queries"});
  settings.field("rows", rows, "Number of rows when the run begins.", {1, kMaxTableRows});
  settings.field("row_size", row_size, "Size of a row.", {Bytes{1}, Bytes{1'000'000'000}});
  settings.field("history", history, "Age of the oldest row when the run begins.", kTableTimeSpans);
  settings.named_objects(
      "columns", column_names, "kind",
      "The columns that queries, keys and indexes refer to. The default is a unique \"id\".",
      [this](std::size_t n) { columns.assign(n, {}); },
      [this](std::size_t i, Fields& inner) {
        ColumnConfig blank;
        (i < columns.size() ? columns[i] : blank).describe(inner, rows);
      });
  settings.named_objects(
      "queries", query_names, "",
      "The queries, which are the operations of /workload/mix. The default is \"get\" by id and "
      "\"insert\".",
      [this](std::size_t n) { queries.assign(n, {}); },
      [this](std::size_t i, Fields& inner) {
        QueryConfig blank;
        QueryConfig& query = i < queries.size() ? queries[i] : blank;
        std::vector<Option> names;
        for (const std::string& name : column_names) names.push_back({name, "a column"});
        query.describe(inner, names);
        query.check(inner);
      });
  if (settings.sets("columns") && !column_names.empty()) {
    shard_key = {column_names.front()};
    if (!settings.sets("queries")) {
      queries.front().where = shard_key;  // avoids a second error about the default query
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
  settings.field("time_bucket", time_bucket,
                 "Where a key hashes the time column, it is rounded to buckets of this length.",
                 kTableTimeSpans);
  settings.field("indexes", indexes, "Secondary indexes.");
  settings.field("outbox_interval", outbox_interval,
                 "Polling interval of the outbox that feeds asynchronous indexes.",
                 {Duration{1'000'000}, Duration{3'600'000'000'000}});
  settings.optional_object(
      "split", split.on,
      "Salt the largest values of the shard key's first column, such as the largest tenants.",
      [this](Fields& s) {
        s.field("values", split.values, "Number of values to split.", {1, 1'000'000});
        s.field("into", split.into, "Partition keys (salts) per split value.", {2, kMaxSalts});
      });
  settings.optional_object(
      "pin", pin.on,
      "Give the largest values of the shard key's first column nodes of their own, out of "
      "/cluster/nodes.",
      [this](Fields& p) {
        p.field("values", pin.values, "Number of values to pin.", {1, kMaxPinnedValues});
        p.field("nodes", pin.nodes, "Dedicated nodes per pinned value. 0: the replication factor.",
                {0, kMaxNodesPerPinnedValue});
      });
}

void TableConfig::check(Objections& problems) const {
  if (!check_setting_list_lengths(problems)) return;
  check_columns(problems);
  check_queries(problems);
  bool keys_are_valid = check_key_columns("shard_key", shard_key, problems);
  check_sort_key("sort_key", shard_key, sort_key, problems);
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    check_sort_key(fmt::format("indexes/{}/sort_key", i), indexes[i].columns, indexes[i].sort_key,
                   problems);
    keys_are_valid &=
        check_key_columns(fmt::format("indexes/{}/columns", i), indexes[i].columns, problems);
  }
  if (!keys_are_valid) return;
  if (split.on) check_hot_value_count_setting("split", split.values, problems);
  if (pin.on) check_hot_value_count_setting("pin", pin.values, problems);
  report_unused_settings(problems);
}

bool TableConfig::check_setting_list_lengths(Objections& problems) const {
  bool valid = true;
  const auto check_count = [&](const char* setting, std::size_t n, std::size_t min,
                               std::size_t max) {
    if (n >= min && n <= max) return;
    problems.objection(setting, fmt::format("there are {} {}; {} to {}", n, setting, min, max));
    valid = false;
  };
  check_count("columns", columns.size(), 1, kMaxColumns);
  check_count("queries", queries.size(), 1, kMaxQueries);
  check_count("indexes", indexes.size(), 0, kMaxIndexes);
  if (std::ranges::count(column_names, "") > 0) problems.objection("columns", "a name is empty");
  if (std::ranges::count(query_names, "") > 0) problems.objection("queries", "a name is empty");
  return valid;
}

bool TableConfig::check_column_name(const std::string& setting, const std::string& name,
                                    Objections& problems) const {
  if (column_index(name) < columns.size()) return true;
  problems.objection(
      setting, fmt::format(R"(there is no column "{}"; one of "{}"{})", name,
                           fmt::join(column_names, "\", \""), did_you_mean(name, column_names)));
  return false;
}

bool TableConfig::check_column_list(const std::string& setting,
                                    const std::vector<std::string>& names,
                                    Objections& problems) const {
  bool valid = true;
  for (auto name = names.begin(); name != names.end(); ++name) {
    const std::string at = fmt::format("{}/{}", setting, name - names.begin());
    valid &= check_column_name(at, *name, problems);
    if (std::find(names.begin(), name, *name) != name) {
      problems.objection(at, fmt::format("\"{}\" is listed twice", *name));
    }
  }
  return valid;
}

bool TableConfig::check_key_columns(const std::string& setting, const std::vector<std::string>& key,
                                    Objections& problems) const {
  if (!key.empty() && key.size() <= kMaxKeyColumns)
    return check_column_list(setting, key, problems);
  problems.objection(setting,
                     fmt::format("the key has {} columns; 1 to {}", key.size(), kMaxKeyColumns));
  return false;
}

void TableConfig::check_sort_key(const std::string& setting,
                                 const std::vector<std::string>& partition,
                                 const std::vector<std::string>& sort, Objections& problems) const {
  if (sort.empty() || !check_key_columns(setting, sort, problems)) return;
  for (const std::string& name : sort) {
    // Time orders the rows of one bucket.
    if (std::ranges::count(partition, name) == 0 || has_time_column_in({name})) continue;
    problems.objection(
        setting,
        fmt::format("\"{}\" is in the key's partition part already; remove it here", name));
  }
}

void TableConfig::check_columns(Objections& problems) const {
  const std::string* time_column = nullptr;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const std::string& name = column_names[i];
    if (columns[i].distinct > rows) {
      problems.objection(named_setting_path("columns", name, "distinct"),
                         fmt::format("{} distinct values in {} rows (./rows); at most as many",
                                     columns[i].distinct, rows));
    }
    if (!columns[i].within.empty()) check_parent_column(i, problems);
    if (columns[i].kind != ColumnKind::time) continue;
    if (time_column != nullptr) {
      problems.objection(
          named_setting_path("columns", name),
          fmt::format(R"("{}" is the time column already; make this one "growing")", *time_column));
    }
    time_column = &name;
  }
}

void TableConfig::check_parent_column(std::size_t child, Objections& problems) const {
  const std::string setting = named_setting_path("columns", column_names[child], "within");
  const std::string& name = columns[child].within;
  if (!check_column_name(setting, name, problems)) return;
  const ColumnConfig& parent = column_config_by_name(name);
  if (parent.kind != ColumnKind::values) {
    problems.objection(
        setting,
        fmt::format("\"{}\" is a unique, growing or time column, which contains no other", name));
  } else if (parent.distinct > columns[child].distinct) {
    problems.objection(setting, fmt::format("{} values can't lie within the {} values of \"{}\"; "
                                            "the containing column has fewer values",
                                            columns[child].distinct, parent.distinct, name));
  }
  std::size_t ancestor = child;
  for (std::size_t step = 0; step < columns.size() && ancestor < columns.size(); ++step) {
    ancestor = column_index(columns[ancestor].within);
    if (ancestor != child) continue;
    problems.objection(setting, fmt::format("\"{}\" would lie within itself", column_names[child]));
    return;
  }
}

void TableConfig::check_queries(Objections& problems) const {
  for (std::size_t i = 0; i < queries.size(); ++i) {
    const std::string where = named_setting_path("queries", query_names[i], "where");
    if (check_column_list(where, queries[i].where, problems) &&
        has_time_column_in(queries[i].where)) {
      problems.objection(where,
                         R"(a query can't fix the time column; give a range, as "last": "1h")");
    }
    if (queries[i].last && !has_time_column_in(column_names)) {
      problems.objection(named_setting_path("queries", query_names[i], "last"),
                         R"(a time range needs a time column (./columns), as "created": "time")");
    }
    const std::string group_by = named_setting_path("queries", query_names[i], "group_by");
    if (check_column_list(group_by, queries[i].group_by, problems) &&
        has_time_column_in(queries[i].group_by)) {
      problems.objection(group_by,
                         "each row has its own time; group by a period such as "
                         R"("day": { "kind": "growing", "distinct": 30 })");
    }
    check_query_filters(i, problems);
  }
}

void TableConfig::check_query_filters(std::size_t query_index, Objections& problems) const {
  const QueryConfig& query = queries[query_index];
  const auto object = [&](std::string_view field, const std::string& name, std::string_view what) {
    problems.objection(named_setting_path("queries", query_names[query_index], field),
                       fmt::format("\"{}\" {}", name, what));
  };
  const auto check_filter = [&](std::string_view field, const std::string& name) {
    if (has_time_column_in({name})) {
      object(field, name, R"(is the time column; give its range as "last": "1h")");
    } else if (std::ranges::count(query.where, name) > 0 ||
               (field == "in" && query.range.contains(name))) {
      object(field, name, "has two filters; keep it in one of `where`, `in` and `range`");
    }
  };
  for (const auto& [name, fraction] : query.range) check_filter("range", name);
  for (const auto& [name, values] : query.in) {
    check_filter("in", name);
    const std::uint64_t distinct = column_config_by_name(name).distinct;
    if (distinct > 0 && values > static_cast<double>(distinct)) {
      object("in", name, fmt::format("has only {} values; shorten the list", distinct));
    }
  }
  if (!query.insert || query.rows == 1) return;
  for (const std::string& name : query.where) {
    if (column_index(name) < columns.size() && column_config_by_name(name).has_unique_values()) {
      object("where", name, "differs in every row; list only the columns that the rows share");
    }
  }
}

void TableConfig::check_hot_value_count_setting(std::string_view setting, std::uint32_t values,
                                                Objections& problems) const {
  const ColumnConfig& first = column_config_by_name(shard_key.front());
  if (first.kind != ColumnKind::values) {
    problems.objection(setting,
                       fmt::format("the shard key starts with the unique, growing or time "
                                   "column \"{}\" (./shard_key), which has no large values",
                                   shard_key.front()));
  } else if (values > first.distinct) {
    problems.objection(fmt::format("{}/values", setting),
                       fmt::format("\"{}\" has only {} values", shard_key.front(), first.distinct));
  }
}

void TableConfig::report_unused_settings(Objections& problems) const {
  const auto has_time = [this](const auto& key) { return has_time_column_in(key); };
  if (std::ranges::none_of(partition_keys(), has_time)) {
    problems.without_effect("time_bucket",
                            "no key hashes the time column (./shard_key, ./indexes)");
  }
  if (!has_time(column_names)) {
    problems.without_effect("history", "there is no time column (./columns)");
  }
  if (!has_index(TableIndexKind::async) && !has_index(TableIndexKind::global)) {
    problems.without_effect("outbox_interval", "there is no global index (./indexes)");
  }
}

}  // namespace shardsim
