#include "models/table/schema/schema.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "models/table/schema/schema_resolver.h"
#include "sim/config/nearest.h"

namespace shardsim {

void SchemaResolver::resolve() {
  for (const auto stage : {&SchemaResolver::check_counts, &SchemaResolver::resolve_tables,
                           &SchemaResolver::resolve_statements, &SchemaResolver::resolve_calls,
                           &SchemaResolver::find_domains, &SchemaResolver::resolve_search,
                           &SchemaResolver::resolve_plan}) {
    if (schema_.is_valid_) (this->*stage)();
  }
}

void SchemaResolver::object(const std::string& path, const std::string& message) {
  problems_.objection(path, message);
  schema_.is_valid_ = false;
}

std::size_t SchemaResolver::find(const NameIndex& index, const std::string& name,
                                 std::string_view what, const std::string& path) {
  if (const auto at = index.indexes.find(name); at != index.indexes.end()) return at->second;
  object(path,
         fmt::format(R"(there is no {} "{}"{})", what, name, did_you_mean(name, index.names)));
  return kNoIndex;
}

std::size_t SchemaResolver::find_column(std::size_t table, const std::string& name,
                                        const std::string& path) {
  const NameIndex& columns = column_names_[table];
  if (const auto at = columns.indexes.find(name); at != columns.indexes.end()) return at->second;
  const std::string problem =
      config_.is_single_table
          ? fmt::format(R"(there is no column "{}"; one of "{}")", name,
                        fmt::join(columns.names, "\", \""))
          : fmt::format(R"("{}" has no column "{}")", config_.tables.names[table], name);
  object(path, problem + did_you_mean(name, columns.names));
  return kNoIndex;
}

ColumnList SchemaResolver::find_columns(std::size_t table, const std::vector<std::string>& names,
                                        const std::string& path) {
  ColumnList columns;
  for (const std::string& name : names) {
    const std::string at =
        config_.is_single_table ? fmt::format("{}/{}", path, columns.size()) : path;
    const std::size_t column = find_column(table, name, at);
    if (column != kNoIndex && std::ranges::contains(columns, column)) {
      object(at, fmt::format(R"("{}" is listed twice)", name));
    }
    columns.push_back(column);
  }
  return columns;
}

void SchemaResolver::check_count(const std::string& path, std::string_view what, std::size_t count,
                                 std::size_t min, std::size_t max) {
  if (count >= min && count <= max) return;
  object(path, fmt::format("there are {} {}; {} to {}", count, what, min, max));
}

void SchemaResolver::check_counts() {
  if (config_.is_single_table) {  // TableConfig::check() reports its counts
    schema_.is_valid_ = config_.statements.size() > 0 && config_.tables.items[0].columns.size() > 0;
    return;
  }
  check_count("tables", "tables", config_.tables.size(), 1, SchemaConfig::kMaxTables);
  check_count("statements", "statements", config_.statements.size(), 1,
              SchemaConfig::kMaxStatements);
  check_count("transactions", "transactions", config_.transactions.size(), 0,
              SchemaConfig::kMaxTransactions);
  for (const auto& [path, names] : {std::pair{"tables", &config_.tables.names},
                                    std::pair{"statements", &config_.statements.names},
                                    std::pair{"transactions", &config_.transactions.names}}) {
    if (std::ranges::contains(*names, "")) object(path, "a name is empty");
  }
}

ColumnList SchemaTable::with_ancestors(ColumnList list) const {
  for (std::size_t i = 0; i < list.size(); ++i) {
    const std::size_t parent = list[i] < columns.size() ? columns[list[i]].parent : kNoIndex;
    if (parent != kNoIndex && !has_column(list, parent)) list.push_back(parent);
  }
  std::ranges::sort(list);
  return list;
}

const ColumnBinding* SchemaAccess::binding_of(std::size_t column) const {
  const auto at = std::ranges::find(bindings, column, &ColumnBinding::column);
  return at == bindings.end() ? nullptr : &*at;
}

bool can_have_lookup_index(const SchemaTable& table, const TableAssignment& placement,
                           std::size_t column) {
  if (placement.role != TableRole::distributed || column == placement.key_column) return false;
  const auto is_column = [&](const ColumnList& key) { return key.size() == 1 && key[0] == column; };
  return std::ranges::any_of(table.unique_keys, is_column) ||
         (placement.through != kNoIndex &&
          is_column(table.foreign_keys[placement.through].columns));
}

Schema::Schema(const SchemaConfig& config, Objections& problems) : config_(config) {
  SchemaResolver{*this, problems}.resolve();
}

SchemaPlan Schema::naive_plan() const {
  SchemaPlan plan(tables_.size());
  for (std::size_t t = 0; t < plan.size(); ++t) {
    if (tables_[t].config.primary_key.empty()) continue;
    plan[t] = {.role = TableRole::distributed, .key_column = tables_[t].unique_keys[0][0]};
  }
  return plan;
}

std::size_t Schema::key_owner(const SchemaPlan& plan, std::size_t table) const {
  while (plan[table].through != kNoIndex) {
    table = tables_[table].foreign_keys[plan[table].through].table;
  }
  return table;
}

std::size_t Schema::key_domain(const SchemaPlan& plan, std::size_t table) const {
  const std::size_t owner = key_owner(plan, table);
  return tables_[owner].domains[plan[owner].key_column];
}

std::string Schema::plan_path(std::size_t table) const {
  return config_.is_single_table ? "" : path_below("plan", tables_[table].name) + "/";
}

}  // namespace shardsim
