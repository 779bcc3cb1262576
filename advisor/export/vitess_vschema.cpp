#include "advisor/export/vitess_vschema.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "sim/config/text.h"
#include "sim/tools/results/selection.h"

// The format is that of Vitess's proto/vschema.proto, as go/vt/vtgate/vindexes/vschema.go reads it.

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// A lookup vindex pastes its table and columns into SQL, so they must be plain or quoted.
bool is_plain_mysql_character(char c) { return is_alphanumeric(c) || c == '_'; }

std::string plain_mysql_name(std::string name) {
  constexpr std::size_t kMaxLength = 56;  // MySQL allows 64, and a number may follow
  std::ranges::replace_if(name, [](char c) { return !is_plain_mysql_character(c); }, '_');
  return name.substr(0, kMaxLength);
}

class VSchemaWriter {
 public:
  explicit VSchemaWriter(const ShardingPlan& plan) : plan_(plan) {
    std::map<std::string, int> uses;
    for (const PlannedTable& table : plan.tables) ++uses[table.identifier.back()];
    for (const auto& [name, count] : uses) taken_.insert(name);
    // A keyspace has no schemas, so tables that differ only in their schema need new names.
    for (const PlannedTable& table : plan.tables) {
      const bool is_unique = uses[table.identifier.back()] == 1;
      names_.push_back(is_unique ? table.identifier.back() : unused_name(table.name));
      if (!is_unique) notes_.push_back(fmt::format("{} is called {}", table.name, names_.back()));
    }
  }

  VitessVSchema write() && {
    std::vector<std::string> reference_tables;
    std::vector<std::string> unsharded_tables;
    for (std::size_t t = 0; t < plan_.tables.size(); ++t) {
      const PlannedTable& table = plan_.tables[t];
      if (table.role == TableRole::distributed) {
        add_distributed_table(table, names_[t]);
      } else if (table.role == TableRole::reference) {
        tables_[names_[t]] = {{"type", "reference"}};
        reference_tables.push_back(names_[t]);
      } else {
        unsharded_tables.push_back(names_[t]);
      }
    }
    if (!unsharded_tables.empty()) {  // vitessio/vitess issues 5802 and 19529
      notes_.push_back(
          "Vitess refuses inserts into a pinned table, so these are left out; keep them in an "
          "unsharded keyspace: " +
          join_with_commas(unsharded_tables));
    }
    if (!reference_tables.empty()) {
      notes_.push_back(
          "Vitess does not write reference tables to every shard; keep each in an unsharded "
          "keyspace, name it as \"source\" and copy it with Materialize: " +
          join_with_commas(reference_tables));
    }
    const Json all{{"sharded", true}, {"vindexes", vindexes_}, {"tables", tables_}};
    // ASCII escapes keep names from being altered by the terminal's filter.
    return {all.dump(2, ' ', true, Json::error_handler_t::replace) + "\n", std::move(notes_)};
  }

 private:
  std::string unused_name(const std::string& wanted) {
    const std::string base = plain_mysql_name(wanted);
    std::string name = base;
    for (int n = 2; !taken_.insert(name).second; ++n) name = fmt::format("{}_{}", base, n);
    return name;
  }

  static Json column_vindex(const std::string& column, const std::string& vindex) {
    return {{"column", column}, {"name", vindex}};
  }

  /// Vitess joins two tables on the shards only if they have the same vindex, so each family has
  /// one of its own.
  std::string hash_vindex(const std::string& name) {
    vindexes_[name] = {{"type", "xxhash"}};
    return name;
  }

  void add_distributed_table(const PlannedTable& table, const std::string& name) {
    Json vindexes = Json::array();
    vindexes.push_back(
        column_vindex(table.shard_key, hash_vindex(fmt::format("family_{}", table.family + 1))));
    if (table.key_through) {
      notes_.push_back(fmt::format("add the column {} to {}, and fill it from {}", table.shard_key,
                                   name, names_[table.foreign_keys[*table.key_through].table]));
    }
    for (const std::string& column : table.lookup_columns) {
      const std::vector<std::string> columns = lookup_source_columns(table, column);
      if (columns.empty()) {
        notes_.push_back(
            fmt::format("the lookup on {}.{} is left out, since it needs a primary key in {}", name,
                        column, name));
      } else if (columns.size() == 1) {
        vindexes.push_back(column_vindex(column, add_lookup_vindex(name, columns)));
      } else {
        vindexes.push_back({{"columns", columns}, {"name", add_lookup_vindex(name, columns)}});
      }
    }
    tables_[name] = {{"column_vindexes", std::move(vindexes)}};
  }

  /// The column, followed by those that make it identify a row; empty if there are none. A
  /// consistent lookup rejects a second row with the same `from` values: see handleDup() in
  /// go/vt/vtgate/vindexes/consistent_lookup.go.
  static std::vector<std::string> lookup_source_columns(const PlannedTable& table,
                                                        const std::string& column) {
    std::vector<std::string> columns{column};
    if (std::ranges::contains(table.unique_constraints, columns, &PlannedConstraint::columns))
      return columns;
    if (table.unique_constraints.empty()) return {};
    for (const std::string& further : table.unique_constraints.front().columns) {
      if (further != column) columns.push_back(further);
    }
    return columns;
  }

  std::string add_lookup_vindex(const std::string& owner, const std::vector<std::string>& columns) {
    const std::string name = unused_name(fmt::format("{}_{}_lookup", owner, columns[0]));
    // The lookup table's own columns have names that never need quotes.
    std::vector<std::string> from{"lookup_key"};
    while (from.size() < columns.size()) from.push_back(fmt::format("row_key_{}", from.size()));
    vindexes_[name] = {
        {"type", columns.size() == 1 ? "consistent_lookup_unique" : "consistent_lookup"},
        {"params",
         {{"table", name},
          {"from", fmt::format("{}", fmt::join(from, ","))},
          {"to", "keyspace_id"},
          {"ignore_nulls", "true"}}},
        {"owner", owner}};
    tables_[name]["column_vindexes"].push_back(column_vindex(from[0], hash_vindex("xxhash")));
    notes_.push_back(fmt::format(
        "create and fill the lookup table {0} ({1} as in {2} ({3}), keyspace_id varbinary(128), "
        "PRIMARY KEY ({1}))",
        name, fmt::join(from, ", "), owner, fmt::join(columns, ", ")));
    return name;
  }

  const ShardingPlan& plan_;
  std::vector<std::string> names_;  ///< by table
  std::set<std::string> taken_;
  Json vindexes_ = Json::object();
  Json tables_ = Json::object();
  std::vector<std::string> notes_;
};

}  // namespace

VitessVSchema vitess_vschema(const ShardingPlan& plan) { return VSchemaWriter{plan}.write(); }

}  // namespace shardsim
