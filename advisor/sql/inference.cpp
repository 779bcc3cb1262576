#include "advisor/sql/inference.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <vector>

#include "advisor/sql/shared_keys.h"

namespace shardsim::sql {

namespace {

class CatalogCompleter {
 public:
  CatalogCompleter(Catalog& catalog, const Workload& workload)
      : catalog_(catalog), workload_(workload), tables_(catalog.tables()) {
    for (const Statement& statement : workload.statements()) {
      if (statement.is_modeled() && statement.calls > 0) statements_.push_back(&statement);
    }
    std::ranges::stable_sort(statements_, std::greater{}, &Statement::calls);
  }

  Inference complete() {
    find_used_columns();
    assume_primary_keys();
    find_polymorphic_columns();
    for (const Statement* statement : statements_) infer_from_joins(statement->translation);
    drop_contradicted_keys();
    infer_from_names();
    add_constrained_columns();
    for (const Transaction& transaction : workload_.transactions()) use_inserted_keys(transaction);
    use_inserted_keys_of_keyless_tables();
    find_shared_keys(catalog_, result_);
    count_values_of_shared_keys();
    result_.rows_of_empty_table = median_rows();
    for (const auto& entry : result_.used_columns) complete_size(tables_[entry.first]);
    // Keys come first, since their references have at most as many values.
    for (const bool wants_references : {false, true}) {
      for (const auto& [t, columns] : result_.used_columns) {
        for (const std::string& name : columns) {
          if ((tables_[t].foreign_key_with(name) != nullptr) == wants_references)
            complete_distinct(t, tables_[t].find_or_add_column(name));
        }
      }
    }
    return std::move(result_);
  }

 private:
  void find_used_columns() {
    for (std::size_t t = 0; t < tables_.size(); ++t) {
      if (tables_[t].is_declared && tables_[t].parent == kNone) result_.used_columns[t];
    }
    for (const Statement* statement : statements_) {
      const Translation& translation = statement->translation;
      for (const Variable& variable : translation.variables) {
        for (const ParameterUse& use : variable.parameters) {
          if (use.is_of_session) result_.session_values.insert(use.expression);
        }
      }
      for (const TableAccess& access : translation.accesses) {
        std::set<std::string>& used = result_.used_columns[access.table];
        for (const Binding& binding : access.bindings) {
          tables_[access.table].find_or_add_column(binding.column);
          if (access.kind != TableAccess::Kind::insert) used.insert(binding.column);
        }
        for (const std::string& column : access.conflict)
          used.insert(tables_[access.table].find_or_add_column(column).name);
        for (const std::string& column : access.returned) {
          if (column != "*") tables_[access.table].find_or_add_column(column);
        }
      }
    }
  }

  void assume_primary_keys() {
    for (const auto& entry : result_.used_columns) {
      Table& table = tables_[entry.first];
      if (table.is_declared || table.find_column("id") == nullptr) continue;
      table.primary_key.columns = {"id"};
      ++result_.primary_keys_by_name;
    }
  }

  /// Rails and Laravel pair x_id with x_type, and Django object_id with content_type_id.
  void find_polymorphic_columns() {
    for (const auto& entry : result_.used_columns) {
      Table& table = tables_[entry.first];
      for (Column& column : table.columns) {
        const std::string stem =
            column.name == "object_pk" ? "object" : identifier_stem(column.name);
        if (stem.empty() || table.foreign_key_with(column.name) != nullptr ||
            table.is_unique(column.name) || table_named_by(table, column.name) != kNone)
          continue;
        for (const char* ending :
             {"_type", "Type", "_kind", "_table", "_class", "_model", "_type_id"}) {
          if (table.find_column(stem + ending) != nullptr) column.type_column = stem + ending;
        }
        if (stem.ends_with("object")) {
          const std::string django = stem.substr(0, stem.rfind("object")) + "content_type_id";
          if (table.find_column(django) != nullptr) column.type_column = django;
        }
        if (!column.type_column.empty())
          result_.polymorphic_columns.push_back(table.name + '.' + column.name);
      }
    }
  }

  /// A column that is joined to the own IDs of two tables is polymorphic, whatever its name.
  void drop_contradicted_keys() {
    for (const auto& entry : joined_ids_) {
      const ColumnName& column = entry.first;
      if (entry.second.size() < 2) continue;
      Table& table = tables_[column.first];
      const std::size_t dropped = std::erase_if(table.foreign_keys, [&](const ForeignKey& key) {
        return key.is_inferred && key.columns == std::vector{column.second};
      });
      result_.foreign_keys_by_join -= dropped;
      if (dropped > 0 && table_named_by(table, column.second) == kNone)
        result_.polymorphic_columns.push_back(table.name + '.' + column.second);
    }
  }

  /// Whether the reference is new, and does not make a table's own id a reference.
  bool add_inferred_key(std::size_t child, const std::vector<std::string>& columns,
                        std::size_t parent, const std::vector<std::string>& references) {
    Table& table = tables_[child];
    const auto has_key = [&](const std::string& c) { return table.foreign_key_with(c) != nullptr; };
    const bool is_own_id = std::ranges::is_permutation(columns, table.primary_key.columns) &&
                           (columns == references || columns.back() == "id");
    const auto is_polymorphic = [&](const std::string& c) {
      return !table.find_column(c)->type_column.empty();
    };
    if (is_own_id || std::ranges::any_of(columns, is_polymorphic) ||
        std::ranges::all_of(columns, has_key) ||
        catalog_.referenced_key({parent, references.back()}) == ColumnName{child, columns.back()}) {
      return false;
    }
    table.foreign_keys.push_back({"", columns, parent, references, true});
    return true;
  }

  /// The columns of `child` that equal the columns `key` of `parent`; empty unless all are found.
  static std::vector<std::string> joined_columns(const TableAccess& child,
                                                 const TableAccess& parent,
                                                 const std::vector<std::string>& key) {
    std::vector<std::string> columns;
    for (const std::string& column : key) {
      const auto own = std::ranges::find(parent.bindings, column, &Binding::column);
      if (own == parent.bindings.end()) return {};
      const auto other = std::ranges::find(child.bindings, own->variable, &Binding::variable);
      if (other == child.bindings.end() || std::ranges::contains(columns, other->column)) return {};
      columns.push_back(other->column);
    }
    return columns;
  }

  void infer_from_joins(const Translation& translation) {
    for (const TableAccess& parent : translation.accesses) {
      for (const UniqueKey* key : tables_[parent.table].unique_keys()) {
        for (const TableAccess& child : translation.accesses) {
          if (child.table == parent.table) continue;
          const std::vector<std::string> columns = joined_columns(child, parent, key->columns);
          const bool is_unique_too =
              columns.size() == 1 && tables_[child.table].is_unique(columns[0]);
          if (columns.empty() || (is_unique_too && key != &tables_[parent.table].primary_key))
            continue;
          if (key->columns == std::vector<std::string>{"id"})
            joined_ids_[{child.table, columns[0]}].insert(
                catalog_.referenced_key({parent.table, "id"}));
          if (add_inferred_key(child.table, columns, parent.table, key->columns))
            ++result_.foreign_keys_by_join;
        }
      }
    }
  }

  /// The used table that a column such as company_id or companyId names; kNone if there is none.
  std::size_t table_named_by(const Table& table, const std::string& column) const {
    if (!column.ends_with("_id") && !column.ends_with("Id")) return kNone;
    const std::string stem = column.substr(0, column.size() - (column.ends_with("Id") ? 2 : 3));
    if (stem.empty()) return kNone;
    // The task_id of action_task_output names action_task, even if there is a table task.
    if (const std::size_t at = table.name.find('_' + stem + '_'); at != stem.npos) {
      const std::string owner = table.name.substr(0, at + 1 + stem.size());
      for (const std::string& name : {owner, owner + "s"}) {
        const std::size_t named = catalog_.find(table.schema, name);
        if (result_.used_columns.contains(named)) return named;
      }
    }
    std::string capitalized = stem;
    if (stem[0] >= 'a' && stem[0] <= 'z') capitalized[0] = static_cast<char>(stem[0] - 'a' + 'A');
    for (const std::string& name :
         {stem, stem + "s", stem + "es", stem.substr(0, stem.size() - 1) + "ies", capitalized}) {
      const std::size_t named = catalog_.find(table.schema, name);
      if (result_.used_columns.contains(named)) return named;
    }
    return kNone;
  }

  void infer_from_names() {
    for (const auto& entry : result_.used_columns) {
      const Table& table = tables_[entry.first];
      for (const Column& column : table.columns) {
        const std::size_t parent = table_named_by(table, column.name);
        if (parent == kNone || parent == entry.first) continue;
        const std::vector<std::string>& key = tables_[parent].primary_key.columns;
        if (key.size() != 1) continue;
        const std::string& type = tables_[parent].find_column(key[0])->type;
        const bool are_integers =
            type.find("int") != type.npos && column.type.find("int") != type.npos;
        if ((type == column.type || are_integers) &&
            add_inferred_key(entry.first, {column.name}, parent, key)) {
          ++result_.foreign_keys_by_name;
        }
      }
    }
  }

  void add_constrained_columns() {
    for (auto& [t, used] : result_.used_columns) {
      std::erase_if(tables_[t].foreign_keys, [this](const ForeignKey& key) {
        return !result_.used_columns.contains(key.table);
      });
      for (const UniqueKey* key : tables_[t].unique_keys()) {
        used.insert(key->columns.begin(), key->columns.end());
      }
      for (const ForeignKey& key : tables_[t].foreign_keys) {
        used.insert(key.columns.begin(), key.columns.end());
        result_.used_columns[key.table].insert(key.references.begin(), key.references.end());
      }
    }
  }

  bool is_used_identifier(const ColumnName& column) const {
    const auto used = result_.used_columns.find(column.first);
    return used != result_.used_columns.end() && used->second.contains(column.second) &&
           tables_[column.first].is_identifier(column.second);
  }

  /// A column that only inserts set is a key if it always has the value of a key in its
  /// transaction.
  void use_inserted_keys(const Transaction& transaction) {
    std::vector<std::vector<ColumnName>> slots;
    for (const Transaction::Step& step : transaction.steps) {
      const Statement& statement = workload_.statements()[step.statement];
      for (const std::size_t variable : statement.slots)
        slots.push_back(statement.columns_of(variable));
    }
    const auto use = [&](const ColumnName& column, const ColumnName& key) {
      if (!is_used_identifier(key) || !result_.used_columns.contains(column.first)) return;
      if (result_.used_columns[column.first].insert(column.second).second)
        inserted_keys_.emplace(column, key);
    };
    for (std::size_t b = 0; b < slots.size(); ++b) {
      const ValueMatches::Slot& matches = transaction.matches.slot(b);
      for (const auto& entry : matches.equal) {
        if (!matches.varies() || matches.share_equal_to(entry.first) < ValueMatches::kAlways)
          continue;
        use(slots[b][0], slots[entry.first][0]);
        use(slots[entry.first][0], slots[b][0]);
      }
    }
  }

  /// A table that would have no column to distribute it by gets the inserted columns that are named
  /// like an ID, or like another table's key.
  void use_inserted_keys_of_keyless_tables() {
    std::map<std::string, ColumnName> keys_by_name;
    std::set<std::size_t> keyless;
    for (const auto& [t, columns] : result_.used_columns) {
      if (columns.empty()) keyless.insert(t);
      const std::vector<std::string>& key = tables_[t].primary_key.columns;
      if (key.size() == 1 && key[0] != "id") keys_by_name.emplace(key[0], ColumnName{t, key[0]});
    }
    for (const Statement* statement : statements_) {
      for (const TableAccess& access : statement->translation.accesses) {
        if (!keyless.contains(access.table)) continue;
        for (const Binding& binding : access.bindings) {
          const auto key = keys_by_name.find(binding.column);
          if (key != keys_by_name.end()) {
            inserted_keys_.emplace(ColumnName{access.table, binding.column}, key->second);
          } else if (!tables_[access.table].is_identifier(binding.column)) {
            continue;
          }
          result_.used_columns[access.table].insert(binding.column);
        }
      }
    }
  }

  /// The number of values that the files state or imply; 0 if they don't.
  double measured_values(const Table& table, const Column& column) const {
    if (table.is_unique(column.name) && table.rows >= 1) return table.rows;
    if (column.distinct != 0)
      return column.distinct > 0 ? column.distinct : -column.distinct * table.rows;
    const ForeignKey* reference = table.foreign_key_with(column.name);
    const bool is_counted = reference != nullptr && reference->columns.size() == 1 &&
                            !tables_[reference->table].is_size_unknown;
    return is_counted ? tables_[reference->table].rows : 0;
  }

  void count_values_of_shared_keys() {
    for (const auto& entry : result_.used_columns) {
      for (const Column& column : tables_[entry.first].columns) {
        const double values =
            column.key.empty() ? 0 : measured_values(tables_[entry.first], column);
        if (values > 0) key_values_[column.key] = std::max(key_values_[column.key], values);
      }
    }
  }

  double median_rows() const {
    constexpr double kMinRows = 1000;  // fewer would make the updates of a drained queue contend
    std::vector<double> rows;
    for (const auto& entry : result_.used_columns) {
      if (tables_[entry.first].rows >= 1) rows.push_back(tables_[entry.first].rows);
    }
    std::ranges::sort(rows);
    return rows.empty() ? kAssumedTableRows : std::max(kMinRows, rows[(rows.size() - 1) / 2]);
  }

  /// With one row for each value of a key, the table has no more rows than that key has values.
  double rows_of_empty_table(const Table& table) const {
    for (const Column& column : table.columns) {
      if (!table.is_unique(column.name)) continue;
      const double values = key_values_.contains(column.key) ? key_values_.at(column.key)
                                                             : measured_values(table, column);
      if (values >= 1) return std::min(values, result_.rows_of_empty_table);
    }
    return result_.rows_of_empty_table;
  }

  void complete_size(Table& table) {
    // Below this, the fixed pages of a table hide the size of its rows.
    constexpr double kMinTellingBytes = 128 * 1024;
    constexpr double kMaxRows = 1e12;
    constexpr double kMaxRowBytes = 1e9;
    if (table.rows < 1 && table.has_row_count) {
      table.rows = std::max(rows_of_empty_table(table),
                            table.bytes < kMinTellingBytes ? 0 : table.bytes / kAssumedRowBytes);
      table.bytes = 0;
      table.has_row_count = false;
      table.is_size_unknown = true;
      ++result_.empty_tables;
    } else if (table.rows < 1 && table.bytes > 0) {
      table.rows = table.bytes / kAssumedRowBytes;
    } else if (!table.has_row_count && table.bytes == 0) {
      table.rows = kAssumedTableRows;
      ++result_.tables_without_size;
    }
    table.rows = std::clamp(std::round(table.rows), 1.0, kMaxRows);
    const double row_bytes =
        table.bytes < kMinTellingBytes ? kAssumedRowBytes : table.bytes / table.rows;
    table.bytes = table.rows * std::clamp(std::round(row_bytes), 1.0, kMaxRowBytes);
  }

  double assumed_distinct(std::size_t t, const Column& column) const {
    if (tables_[t].foreign_key_with(column.name) != nullptr) {
      const auto [parent, name] = catalog_.referenced_key({t, column.name});
      const double distinct = tables_[parent].find_column(name)->distinct;
      return distinct > 0 ? distinct : tables_[parent].rows;
    }
    if (key_values_.contains(column.key)) return key_values_.at(column.key);
    if (const auto key = inserted_keys_.find({t, column.name}); key != inserted_keys_.end()) {
      const Table& source = tables_[key->second.first];
      const double values = measured_values(source, *source.find_column(key->second.second));
      if (values > 0) return values;
    }
    if (column.type == "boolean") return 2;
    if (const std::size_t labels = catalog_.enum_size(column.type))
      return static_cast<double>(labels);
    return is_category_name(column.name) ? kAssumedCategories : kAssumedDistinctValues;
  }

  void complete_distinct(std::size_t t, Column& column) {
    const Table& table = tables_[t];
    if (table.is_unique(column.name)) {
      column.distinct = table.rows;
    } else if (column.distinct < 0) {
      column.distinct *= -table.rows;
    } else if (column.distinct == 0) {
      column.distinct = assumed_distinct(t, column);
      if (!table.is_size_unknown) ++result_.columns_without_statistics;
    }
    const ForeignKey* reference = table.foreign_key_with(column.name);
    if (reference != nullptr && tables_[reference->table].has_row_count)
      column.distinct = std::min(column.distinct, tables_[reference->table].rows);
    column.distinct = std::clamp(std::round(column.distinct), 1.0, table.rows);
  }

  Catalog& catalog_;
  const Workload& workload_;
  std::deque<Table>& tables_;
  std::vector<const Statement*> statements_;  ///< the most frequent first
  std::map<ColumnName, std::set<ColumnName>> joined_ids_;
  std::map<std::string, double> key_values_;
  std::map<ColumnName, ColumnName> inserted_keys_;  ///< the key whose values inserts give a column
  Inference result_;
};

}  // namespace

Inference complete_catalog(Catalog& catalog, const Workload& workload) {
  return CatalogCompleter{catalog, workload}.complete();
}

}  // namespace shardsim::sql
