#include "advisor/sql/catalog.h"

#include <fmt/format.h>

#include <algorithm>

#include "advisor/sql/sql_text.h"
#include "sim/engine/error.h"

namespace shardsim::sql {

namespace {

bool has_each_column_once(const Table& table, const std::vector<std::string>& columns) {
  return !columns.empty() && std::ranges::all_of(columns, [&](const std::string& column) {
    return table.find_column(column) != nullptr && std::ranges::count(columns, column) == 1;
  });
}

/// Keeps the SQL of a constraint or index for which the table has no other place.
void keep_definition(Table& table, const std::string& sql) {
  if (!sql.empty())
    (Lexer{sql}.next().is("create") ? table.indexes : table.constraints).push_back(sql);
}

}  // namespace

std::string identifier_stem(const std::string& column) {
  for (const std::string_view suffix : {"_id", "_ID", "Id", "ID", "_uuid", "_key", "_no"}) {
    if (column.ends_with(suffix)) return column.substr(0, column.size() - suffix.size());
  }
  return "";
}

bool Table::is_identifier(const std::string& column) const {
  return column == "id" || !identifier_stem(column).empty() || is_unique(column) ||
         foreign_key_with(column) != nullptr ||
         (!primary_key.columns.empty() && primary_key.columns[0] == column);
}

const Column* Table::find_column(const std::string& column) const {
  const auto at = std::ranges::find(columns, column, &Column::name);
  return at == columns.end() ? nullptr : &*at;
}

Column& Table::find_or_add_column(const std::string& column) {
  const auto at = std::ranges::find(columns, column, &Column::name);
  if (at != columns.end()) return *at;
  if (columns.size() == Catalog::kMaxColumns) {
    throw UsageError(fmt::format("table {} has more than {} columns, which is PostgreSQL's limit",
                                 name, Catalog::kMaxColumns));
  }
  return columns.emplace_back(Column{column});
}

std::vector<const UniqueKey*> Table::unique_keys() const {
  std::vector<const UniqueKey*> keys;
  if (!primary_key.columns.empty()) keys.push_back(&primary_key);
  for (const UniqueKey& key : unique) keys.push_back(&key);
  return keys;
}

bool Table::is_unique(const std::string& column) const {
  return std::ranges::any_of(unique_keys(), [&](const UniqueKey* key) {
    return key->columns.size() == 1 && key->columns[0] == column;
  });
}

const ForeignKey* Table::foreign_key_with(const std::string& column) const {
  const auto at = std::ranges::find_if(foreign_keys, [&](const ForeignKey& key) {
    return std::ranges::contains(key.columns, column);
  });
  return at == foreign_keys.end() ? nullptr : &*at;
}

std::size_t Catalog::find(const std::string& schema, const std::string& name) const {
  const auto named = tables_by_name_.find(name);
  if (named == tables_by_name_.end()) return kNone;
  std::size_t fallback = kNone;
  for (const std::size_t t : named->second) {
    const std::string& own = tables_[t].schema;
    if (own == schema || (schema.empty() && own == "public")) return t;
    if (fallback == kNone && (own.empty() || schema.empty())) fallback = t;
  }
  return fallback;
}

std::size_t Catalog::find_or_add(const std::string& schema, const std::string& name) {
  if (const std::size_t found = find(schema, name); found != kNone) return found;
  if (tables_.size() == kMaxRelations) {
    throw UsageError(fmt::format(
        "the files name more than {} tables and partitions; export one schema", kMaxRelations));
  }
  tables_by_name_[name].push_back(tables_.size());
  tables_.push_back({schema, name});
  return tables_.size() - 1;
}

std::size_t Catalog::root_of(std::size_t table) const {
  while (tables_[table].parent != kNone) table = tables_[table].parent;
  return table;
}

ColumnName Catalog::referenced_key(ColumnName column) const {
  constexpr int kMaxHops = 16;  // references may form a cycle
  for (int hop = 0; hop < kMaxHops; ++hop) {
    const ForeignKey* key = tables_[column.first].foreign_key_with(column.second);
    if (key == nullptr) break;
    const auto position = std::ranges::find(key->columns, column.second) - key->columns.begin();
    column = {key->table, *(key->references.begin() + position)};
  }
  return column;
}

Node Catalog::view(const std::string& name) const {
  const auto at = views_.find(name);
  return at == views_.end() ? Node{} : at->second.root()["ViewStmt"];
}

std::size_t Catalog::enum_size(const std::string& type) const {
  std::string name = type.substr(type.rfind('.') + 1);
  std::erase(name, '"');
  const auto at = enum_sizes_.find(name);
  return at == enum_sizes_.end() ? 0 : at->second;
}

std::size_t Catalog::declare(const std::string& schema, const std::string& name) {
  std::size_t t = find_or_add(schema, name);
  if (tables_[t].is_declared && tables_[t].schema != schema) {  // a namesake in another schema
    if (tables_[t].schema.empty()) tables_[t].schema = "public";
    t = find_or_add(schema.empty() ? "public" : schema, name);
  }
  tables_[t] = {schema.empty() ? tables_[t].schema : schema, name, true};
  has_schema_ = true;
  return t;
}

void Catalog::set_parent(std::size_t partition, std::size_t parent) {
  if (root_of(parent) != root_of(partition)) tables_[partition].parent = parent;
}

const Routine* Catalog::routine(const std::string& name) const {
  const auto at = routines_.find(name);
  return at == routines_.end() ? nullptr : &at->second;
}

void Catalog::add_routine(const std::string& name, Routine routine, std::set<std::string> words) {
  const bool is_first = !routines_.contains(name);
  Routine& own = routines_[name];
  own.is_stable = (is_first || own.is_stable) && (routine.is_stable || routine.is_immutable);
  own.is_immutable = (is_first || own.is_immutable) && routine.is_immutable;
  own.may_access_tables = own.may_access_tables || routine.may_access_tables;
  own.callees.merge(routine.callees);
  routine_words_.merge(words);
}

std::vector<std::string> Catalog::schemas_with(const std::string& name) const {
  std::vector<std::string> schemas;
  const auto named = tables_by_name_.find(name);
  if (named == tables_by_name_.end()) return schemas;
  for (const std::size_t t : named->second) {
    if (tables_[t].is_declared) schemas.push_back(tables_[t].schema);
  }
  return schemas;
}

std::vector<ForeignKey> Catalog::cascading_keys(std::size_t table) const {
  const auto at = cascading_keys_.find(table);
  return at == cascading_keys_.end() ? std::vector<ForeignKey>{} : at->second;
}

/// A dump repeats the parent's keys for each partition; only the others are kept. A partition's
/// foreign key counts as one of the whole table.
void Catalog::adopt_definitions_of_partition(std::size_t partition) {
  const Table& own = tables_[partition];
  Table& root = tables_[root_of(partition)];
  for (const UniqueKey* key : own.unique_keys()) {
    if (!std::ranges::contains(root.unique_keys(), key->columns, &UniqueKey::columns))
      keep_definition(root, key->sql);
  }
  for (const ForeignKey& key : own.foreign_keys) {
    const auto is_same = [&](const ForeignKey& other) {
      return other.table == key.table && other.columns == key.columns;
    };
    if (std::ranges::none_of(root.foreign_keys, is_same) && has_each_column_once(root, key.columns))
      root.foreign_keys.push_back(key);
  }
  for (const std::string& sql : own.constraints) keep_definition(root, sql);
  for (const std::string& sql : own.indexes) {
    if (tokens_of(sql)[1].is("unique")) keep_definition(root, sql);
  }
  root.triggers.insert(root.triggers.end(), own.triggers.begin(), own.triggers.end());
  root.views.insert(own.views.begin(), own.views.end());
}

void Catalog::find_tenant_schemas() {
  std::map<std::pair<std::string, std::set<std::string>>, std::vector<std::string>>
      schemas_by_shape;
  for (const Table& table : tables_) {
    if (!table.is_declared || table.parent != kNone || table.schema.empty() ||
        table.schema == "public")
      continue;
    std::set<std::string> columns;
    for (const Column& column : table.columns) columns.insert(column.name);
    schemas_by_shape[{table.name, std::move(columns)}].push_back(table.schema);
  }
  std::map<std::string, int> balances;  // repeated tables minus the others
  for (const auto& entry : schemas_by_shape) {
    for (const std::string& schema : entry.second)
      balances[schema] += entry.second.size() > 1 ? 1 : -1;
  }
  for (const auto& [schema, balance] : balances) {
    if (balance > 0) tenant_schemas_.insert(schema);
  }
  if (tenant_schemas_.size() == 1) tenant_schemas_.clear();
}

void Catalog::finish_schema() {
  for (Table& table : tables_) {
    if (!has_each_column_once(table, table.primary_key.columns)) table.primary_key = {};
    std::set<std::vector<std::string>> seen{table.primary_key.columns};
    std::erase_if(table.unique, [&](const UniqueKey& key) {
      if (has_each_column_once(table, key.columns) && seen.insert(key.columns).second) return false;
      keep_definition(table, key.sql);
      return true;
    });
    for (const std::string& column : table.primary_key.columns)
      table.find_or_add_column(column).is_nullable = false;
    names_.insert(table.name);
    for (const Column& column : table.columns) names_.insert(column.name);
  }
  for (Table& table : tables_) {
    for (ForeignKey& key : table.foreign_keys) {
      key.table = root_of(key.table);
      if (key.references.empty()) key.references = tables_[key.table].primary_key.columns;
    }
    std::set<std::pair<std::size_t, std::vector<std::string>>> seen;
    std::erase_if(table.foreign_keys, [&](const ForeignKey& key) {
      const bool is_unusable = key.columns.size() != key.references.size() ||
                               !has_each_column_once(table, key.columns) ||
                               !has_each_column_once(tables_[key.table], key.references) ||
                               !seen.emplace(key.table, key.columns).second;
      if (is_unusable) keep_definition(table, key.sql);
      return is_unusable;
    });
    for (const ForeignKey& key : table.foreign_keys) {
      if (!key.on_delete.empty() || !key.on_update.empty())
        cascading_keys_[key.table].push_back(key);
    }
  }
  for (std::size_t t = 0; t < tables_.size(); ++t) {
    if (tables_[t].parent != kNone) adopt_definitions_of_partition(t);
  }
  for (auto& entry : routines_) {
    for (const std::string& callee : entry.second.callees) {
      if (callee != entry.first && routines_.contains(callee))
        entry.second.may_access_tables = true;
    }
  }
  find_tenant_schemas();
}

}  // namespace shardsim::sql
