#include "models/table/table_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "sim/config/json_value.h"
#include "sim/config/nearest.h"

namespace shardsim {

namespace {

constexpr std::uint64_t kMaxTableRows = 1'000'000'000'000;
constexpr Range<Duration> kTableTimeSpans{std::chrono::milliseconds{1},
                                          std::chrono::hours{24 * 366 * 50}};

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
                   {0, kMaxTableRows});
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

Access QueryConfig::read_write_or_scan_access() const {
  if (insert) return Access::write;
  if (update) return Access::read_and_write;
  return rows > 1 ? Access::scan : Access::read;
}

void QueryConfig::describe(Fields& settings) {
  settings.field("insert", insert, "The query inserts a row.");
  settings.field("update", update, "The query finds one row, then writes it.");
  settings.field("where", where, "The columns that the query fixes to one value each.");
  settings.field("last", last, "The query's time range, which ends now.", kTableTimeSpans);
  settings.field("rows", rows, "Rows that a read returns, if that many match.", {1, 10'000'000});
  settings.field("recent", recent,
                 "The query is about one of this many newest rows. 0: about any row.",
                 {0, kMaxTableRows});
}

void QueryConfig::check(Objections& problems) const {
  if (insert && update) {
    problems.objection("update", "a query is an insert or an update, not both (./insert)");
  }
  if ((insert || update) && rows > 1) {
    problems.objection("rows", "an insert or an update writes one row; only a read has `rows`");
  }
  if (!insert) return;
  for (const char* field : {"where", "last", "recent"}) {
    problems.without_effect(field, "an insert has a value for every column (./insert)");
  }
}

void TableIndexConfig::describe(Fields& settings) {
  static constexpr std::array<Option, 3> kKinds{
      {{"global", "partitioned by its columns, and written before the reply"},
       {"async", "partitioned by its columns, and written from an outbox after the reply"},
       {"local", "stored with each row; queries still scatter-gather"}}};
  settings.field("columns", columns, "The indexed columns.");
  settings.choice("kind", kind, kKinds, "Where the index is stored, and when it is written.");
  settings.field(
      "covering", covering,
      "A global index holds a copy of each row. Otherwise a query reads the index, then the "
      "rows from the table.");
  if (!is_global())
    settings.without_effect("covering", "a local index is next to its rows (./kind)");
}

std::size_t TableConfig::column_index(std::string_view name) const {
  return static_cast<std::size_t>(std::ranges::find(column_names, name) - column_names.begin());
}

std::vector<std::vector<std::string>> TableConfig::partition_keys() const {
  std::vector<std::vector<std::string>> keys{shard_key};
  for (const TableIndexConfig& index : indexes) {
    if (index.is_global()) keys.push_back(index.columns);
  }
  return keys;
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
        inner.add(i < queries.size() ? queries[i] : blank);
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
  settings.field("time_bucket", time_bucket,
                 "In a shard key or index, the time column is rounded to buckets of this length.",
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
  for (std::size_t i = 0; i < indexes.size(); ++i) {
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
    problems.without_effect("time_bucket", "the time column is in no key (./shard_key, ./indexes)");
  }
  if (!has_time(column_names)) {
    problems.without_effect("history", "there is no time column (./columns)");
  }
  if (!has_index(TableIndexKind::async) && !has_index(TableIndexKind::global)) {
    problems.without_effect("outbox_interval", "there is no global index (./indexes)");
  }
}

}  // namespace shardsim
