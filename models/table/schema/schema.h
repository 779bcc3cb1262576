#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/table/schema/schema_config.h"

// A SchemaConfig with its names resolved to indexes. Tables, columns, foreign keys and statements
// have the indexes that they have in the config.

namespace shardsim {

inline constexpr std::size_t kNoIndex = SIZE_MAX;

using ColumnList = std::vector<std::size_t>;

inline bool has_column(const ColumnList& list, std::size_t column) {
  return std::ranges::contains(list, column);
}
inline bool has_columns(const ColumnList& list, const ColumnList& columns) {
  return std::ranges::all_of(columns, [&](std::size_t c) { return has_column(list, c); });
}

/// The values that several columns share because foreign keys or variables equate them. Tables
/// whose shard keys have one domain are co-located.
struct KeyDomain {
  std::uint64_t values{1};  ///< the highest distinct count of its columns
  /// From SchemaConfig::keys, or else from the largest table that has a skewed column.
  ValueDistributionConfig distribution{};
  double top_share{1};    ///< of the most frequent value
  std::size_t members{};  ///< its columns and remote parameters
  bool is_ordered{};  ///< whether its values ascend with time; never if they are ranked by share
  /// Whether its values name something that rows belong to: several columns have it, or one has a
  /// `key` or a name such as `org_id`. An email address or a status is no tenant.
  bool is_tenant{};
};

struct SchemaColumn {
  ColumnKind kind{};
  std::uint64_t distinct{};
  bool is_unique{};              ///< whether its value is the row's number
  std::size_t parent{kNoIndex};  ///< the column that it lies within

  bool is_monotonic() const { return kind == ColumnKind::growing || kind == ColumnKind::time; }
};

struct SchemaForeignKey {
  ColumnList columns{};
  std::size_t table{};
  ColumnList referenced{};  ///< one for each of `columns`
};

struct SchemaTable {
  const std::string& name;
  const SchemaTableConfig& config;
  std::vector<SchemaColumn> columns{};
  std::vector<std::size_t> domains{};  ///< by column: index into Schema::domains()
  /// The primary key if there is one, then `config.unique`, then the other columns of kind unique.
  std::vector<ColumnList> unique_keys{};
  std::vector<SchemaForeignKey> foreign_keys{};

  double bytes() const {
    return static_cast<double>(config.rows) * static_cast<double>(config.row_size.count);
  }
  const std::string& column_name(std::size_t column) const { return config.columns.names[column]; }
  std::vector<std::string> column_names(const ColumnList& list) const {
    std::vector<std::string> names;
    for (const std::size_t c : list) names.push_back(column_name(c));
    return names;
  }
  /// `list` and every column that contains one of its columns, in ascending order.
  ColumnList with_ancestors(ColumnList list) const;
};

/// A column that equals a variable of its call.
struct ColumnBinding {
  std::size_t column{};
  std::size_t variable{};  ///< index into SchemaCall::variables
  bool is_filter{};        ///< false if the statement only returns the value
};

struct ColumnRange {
  std::size_t column{kNoIndex};
  double fraction{1};  ///< of the rows
  bool is_newest{};    ///< whether the range ends at the newest value, or surrounds the row's
};

/// A factor of the share of the rows that match a row in several columns.
struct SelectivityFactor {
  std::size_t column{};
  std::size_t given{kNoIndex};  ///< the ancestor on which the share is conditional
};

/// The rows that pass the filters of an access, under any plan; see estimate_rows().
struct RowEstimate {
  ColumnList filtered{};    ///< the columns whose values are known when the table is read
  ColumnList unique_key{};  ///< one among `filtered`; empty if there is none
  /// Each value of the IN list matches `rows` times the share of its values in `factors`.
  std::vector<SelectivityFactor> factors{};
  double rows{1};
  double mean{1};    ///< for the whole list, if all values had equal shares
  double groups{1};  ///< of an aggregate; an upper bound
  /// An aggregated access that supplies the values of a join, so that the rows grow with its rows.
  std::size_t grows_with{kNoIndex};
};

struct SchemaAccess {
  const AccessConfig* config{};
  std::size_t table{};
  std::vector<ColumnBinding> bindings{};
  std::size_t list_column{kNoIndex};
  std::vector<ColumnRange> ranges{};
  ColumnList group_by{};
  ColumnList conflict{};  ///< of an upsert, if `where` binds all its columns
  RowEstimate estimate{};

  std::uint32_t list_length() const { return list_column == kNoIndex ? 1 : config->list_length; }
  /// The rows that take part in a join: for an aggregate all that match, not its groups.
  double fetched_rows() const { return config->aggregate ? estimate.mean : config->rows; }
  bool adds_rows() const { return config->insert && conflict.empty(); }
  bool writes() const { return config->insert || config->update; }
  /// Null if the access does not bind the column.
  const ColumnBinding* binding_of(std::size_t column) const;
};

/// One statement of a call.
struct SchemaStep {
  std::size_t statement{};
  std::vector<SchemaAccess> accesses{};
  std::vector<std::size_t> join_order{};  ///< of the accesses, whatever the plan
  std::uint32_t min_repeats{1};
  std::uint32_t max_repeats{1};

  double mean_repeats() const { return (min_repeats + max_repeats) / 2.0; }
};

struct SchemaVariable {
  bool is_parameter{};
  bool is_shared{};  ///< whether it keeps its value in all steps and repetitions
  std::size_t domain{kNoIndex};
  /// A remote parameter equals this variable, but with `remote_probability` has another value.
  std::size_t remote_of{kNoIndex};
  double remote_probability{};
};

/// A transaction, or a statement that runs on its own.
struct SchemaCall {
  std::string name{};
  double share{};  ///< of all calls; above 0
  bool is_transaction{};
  std::vector<SchemaStep> steps{};
  std::vector<SchemaVariable> variables{};
};

struct GlobalIndex {
  ColumnList columns{};
  ColumnList sort_key{};
  bool is_async{};
  bool is_covering{};
  std::size_t number{};  ///< among all `indexes` of the table's config

  bool operator==(const GlobalIndex&) const = default;
};

struct TableAssignment {
  TableRole role{TableRole::single_shard};
  // A distributed table has one of these two.
  std::size_t key_column{kNoIndex};
  /// The foreign key whose parent row supplies the shard key, which the table lacks. The parent is
  /// distributed, and such references form no cycle.
  std::size_t through{kNoIndex};
  ColumnList lookups{};  ///< columns with a lookup index
  // The plan search sets none of the following.
  ColumnList further_key_columns{};  ///< of a compound key, after `key_column`
  ColumnList sort_key{};
  std::vector<GlobalIndex> indexes{};
  std::uint32_t local_indexes{};

  bool has_simple_key() const { return further_key_columns.empty() && sort_key.empty(); }
  bool operator==(const TableAssignment&) const = default;
};
using SchemaPlan = std::vector<TableAssignment>;  ///< by table

/// Whether one value of the column is on one shard, so that a lookup index can route by it: the
/// column is unique, or is the foreign key that supplies the shard key.
bool can_have_lookup_index(const SchemaTable& table, const TableAssignment& placement,
                           std::size_t column);

class Schema {
 public:
  /// Reports unknown names and contradictions to `problems`, with paths relative to /table.
  /// `config` must outlive the schema.
  Schema(const SchemaConfig& config, Objections& problems);

  /// If false, nothing else may be called.
  bool is_valid() const { return is_valid_; }
  const SchemaConfig& config() const { return config_; }
  const std::vector<SchemaTable>& tables() const { return tables_; }
  const std::vector<KeyDomain>& domains() const { return domains_; }
  /// The most frequent first.
  const std::vector<SchemaCall>& calls() const { return calls_; }
  /// The mean of StatementCostConfig::total_s() over the executions that have one; 0 if none has.
  double mean_measured_cost_s() const { return mean_measured_cost_s_; }

  /// The config's plan; nullopt if it has none. Tables that it omits are as in naive_plan().
  const std::optional<SchemaPlan>& configured_plan() const { return configured_plan_; }
  /// The domain that PlanSearchConfig::key names; kNoIndex if it names none.
  std::size_t chosen_key() const { return chosen_key_; }
  /// By table: its placement in PlanSearchConfig::tables.
  const std::vector<std::optional<TableAssignment>>& fixed_tables() const { return fixed_tables_; }
  /// Every table by the first column of its primary key; one without it stays on a single shard.
  SchemaPlan naive_plan() const;
  /// The table that has the shard key column of a distributed table: itself, or an ancestor.
  std::size_t key_owner(const SchemaPlan& plan, std::size_t table) const;
  /// The domain of a distributed table's shard key, which identifies its family.
  std::size_t key_domain(const SchemaPlan& plan, std::size_t table) const;
  /// The path below /table of the settings of a table's key; empty, or with a final slash.
  std::string plan_path(std::size_t table) const;

 private:
  friend class SchemaResolver;

  const SchemaConfig& config_;
  bool is_valid_{true};
  std::vector<SchemaTable> tables_;
  std::vector<KeyDomain> domains_;
  std::vector<SchemaCall> calls_;
  double mean_measured_cost_s_{};
  std::optional<SchemaPlan> configured_plan_;
  std::size_t chosen_key_{kNoIndex};
  std::vector<std::optional<TableAssignment>> fixed_tables_;
};

}  // namespace shardsim
