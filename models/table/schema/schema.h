#pragma once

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

/// The values that several columns share because foreign keys or variables equate them. Tables
/// whose shard keys have one domain are co-located.
struct KeyDomain {
  std::uint64_t values{1};  ///< the highest distinct count of its columns
  /// That of the column in the largest table that has a skewed one; otherwise uniform.
  ValueDistributionConfig distribution{};
  double top_share{1};  ///< of the most frequent value
};

struct SchemaForeignKey {
  std::vector<std::size_t> columns{};
  std::size_t table{};
  std::vector<std::size_t> referenced{};  ///< one for each of `columns`
};

struct SchemaTable {
  const std::string& name;
  const SchemaTableConfig& config;
  std::vector<std::size_t> domains{};  ///< by column: index into Schema::domains()
  /// The primary key if there is one, then `config.unique`, then the other columns of kind unique.
  std::vector<std::vector<std::size_t>> unique_keys{};
  std::vector<SchemaForeignKey> foreign_keys{};

  double bytes() const {
    return static_cast<double>(config.rows) * static_cast<double>(config.row_size.count);
  }
  const std::string& column_name(std::size_t column) const { return config.columns.names[column]; }
  std::uint64_t distinct_values(std::size_t column) const;
};

/// A column that equals a variable of its call.
struct ColumnBinding {
  std::size_t column{};
  std::size_t variable{};  ///< index into SchemaCall::variables
  bool is_filter{};        ///< false if the statement only returns the value
};

struct SchemaAccess {
  const AccessConfig* config{};
  std::size_t table{};
  std::vector<ColumnBinding> bindings{};
  std::size_t list_column{kNoIndex};

  bool writes() const { return config->insert || config->update; }
  /// Null if the access does not bind the column.
  const ColumnBinding* binding_of(std::size_t column) const;
};

/// One statement of a call.
struct SchemaStep {
  std::size_t statement{};
  std::vector<SchemaAccess> accesses{};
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

struct TableAssignment {
  TableRole role{TableRole::single_shard};
  // A distributed table has one of these two.
  std::size_t key_column{kNoIndex};
  /// The foreign key whose parent row supplies the shard key, which the table lacks. The parent is
  /// distributed, and such references form no cycle.
  std::size_t through{kNoIndex};
  std::vector<std::size_t> lookups{};  ///< columns with a lookup index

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

  /// The config's plan; nullopt if it has none. Tables that it omits are as in naive_plan().
  const std::optional<SchemaPlan>& configured_plan() const { return configured_plan_; }
  /// Every table by the first column of its primary key; one without it stays on a single shard.
  SchemaPlan naive_plan() const;
  /// The table that has the shard key column of a distributed table: itself, or an ancestor.
  std::size_t key_owner(const SchemaPlan& plan, std::size_t table) const;
  /// The domain of a distributed table's shard key, which identifies its family.
  std::size_t key_domain(const SchemaPlan& plan, std::size_t table) const;

 private:
  friend class SchemaResolver;

  const SchemaConfig& config_;
  bool is_valid_{true};
  std::vector<SchemaTable> tables_;
  std::vector<KeyDomain> domains_;
  std::vector<SchemaCall> calls_;
  std::optional<SchemaPlan> configured_plan_;
};

}  // namespace shardsim
