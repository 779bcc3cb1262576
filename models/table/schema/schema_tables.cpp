// The stage of SchemaResolver that resolves columns, unique keys and foreign keys.
#include <fmt/format.h>

#include <algorithm>

#include "models/table/schema/schema_resolver.h"

namespace shardsim {

void SchemaResolver::resolve_tables() {
  for (std::size_t t = 0; t < config_.tables.size(); ++t) {
    schema_.tables_.push_back({config_.tables.names[t], config_.tables.items[t]});
    column_names_.emplace_back(config_.tables.items[t].columns.names);
  }
  for (std::size_t t = 0; t < config_.tables.size(); ++t) {
    const std::string path = path_below("tables", config_.tables.names[t]);
    const SchemaTableConfig& config = config_.tables.items[t];
    check_count(path + "/columns", "columns", config.columns.size(), 0,
                SchemaConfig::kMaxColumnsPerTable);
    resolve_columns(t, config_.is_single_table ? "columns" : path + "/columns");
    resolve_unique_keys(t, path);
    for (std::size_t i = 0; i < config.foreign_keys.size(); ++i) {
      resolve_foreign_key(t, config.foreign_keys[i], fmt::format("{}/foreign_keys/{}", path, i));
    }
  }
}

void SchemaResolver::resolve_columns(std::size_t t, const std::string& path) {
  SchemaTable& table = schema_.tables_[t];
  for (const SchemaColumnConfig& column : table.config.columns.items) {
    const ColumnConfig& c = column.values;
    table.columns.push_back(
        {c.kind, c.distinct > 0 ? c.distinct : table.config.rows, c.has_unique_values()});
  }
  for (std::size_t c = 0; c < table.columns.size(); ++c) {
    const std::string& name = table.config.columns.items[c].values.within;
    if (name.empty()) continue;
    const std::string at = path_below(path, table.column_name(c)) + "/within";
    const std::size_t parent = find_column(t, name, at);
    if (parent == kNoIndex) continue;
    if (table.columns[parent].kind != ColumnKind::values) {
      object(at, fmt::format(R"("{}" is a unique, growing or time column, which contains no other)",
                             name));
    } else if (table.columns[parent].distinct > table.columns[c].distinct) {
      object(at, fmt::format(R"({} values can't lie within the {} values of "{}"; the containing )"
                             "column has fewer values",
                             table.columns[c].distinct, table.columns[parent].distinct, name));
    } else if (has_column(table.with_ancestors({parent}), c)) {
      object(at, fmt::format(R"("{}" would lie within itself)", table.column_name(c)));
    } else {
      table.columns[c].parent = parent;
    }
  }
}

void SchemaResolver::resolve_unique_keys(std::size_t table, const std::string& path) {
  const SchemaTableConfig& config = config_.tables.items[table];
  std::vector<ColumnList>& keys = schema_.tables_[table].unique_keys;
  if (!config.primary_key.empty()) {
    keys.push_back(find_columns(table, config.primary_key, path + "/primary_key"));
  }
  for (std::size_t i = 0; i < config.unique.size(); ++i) {
    const std::string at = fmt::format("{}/unique/{}", path, i);
    if (config.unique[i].columns.empty()) object(at, "list its `columns`");
    keys.push_back(find_columns(table, config.unique[i].columns, at + "/columns"));
  }
  for (std::size_t c = 0; c < config.columns.size(); ++c) {
    const ColumnList key{c};
    if (config.columns.items[c].values.has_unique_values() && !std::ranges::contains(keys, key))
      keys.push_back(key);
  }
}

void SchemaResolver::resolve_foreign_key(std::size_t table, const ForeignKeyConfig& config,
                                         const std::string& path) {
  const std::size_t parent = find(table_names_, config.table, "table", path + "/table");
  if (parent == kNoIndex) return;
  const std::vector<std::string>& referenced =
      config.references.empty() ? config_.tables.items[parent].primary_key : config.references;
  if (config.columns.empty() || referenced.size() != config.columns.size()) {
    return object(path, fmt::format(R"({} columns refer to {} of "{}"; give as many `columns` )"
                                    "as `references`",
                                    config.columns.size(), referenced.size(), config.table));
  }
  SchemaForeignKey& key = schema_.tables_[table].foreign_keys.emplace_back();
  key.columns = find_columns(table, config.columns, path + "/columns");
  key.table = parent;
  key.referenced = find_columns(parent, referenced, path + "/references");
}

}  // namespace shardsim
