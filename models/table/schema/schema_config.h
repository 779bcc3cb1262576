#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/table/schema/table_config.h"
#include "sim/cluster/sharding_plan.h"

// The settings of the table system for several tables: the schema, its statements and transactions,
// and the sharding plan.

namespace shardsim {

/// Config objects under names that the user chooses, in the order of the config.
template <class Settings>
struct NamedSettings {
  std::vector<std::string> names{};
  std::vector<Settings> items{};

  std::size_t size() const { return items.size(); }
};

struct SchemaColumnConfig {
  ColumnConfig values{};
  std::string type{};
};

struct UniqueConstraintConfig {
  std::string name{};
  std::vector<std::string> columns{};
  void describe(Fields& settings);
};

struct ForeignKeyConfig {
  std::string name{};
  std::vector<std::string> columns{};
  std::string table{};
  std::vector<std::string> references{};  ///< empty: the table's primary key
  bool inferred{};
  void describe(Fields& settings);
};

struct SchemaTableConfig {
  std::vector<std::string> identifier{};  ///< empty: the table's name in the config
  std::uint64_t rows{1'000'000};
  Bytes row_size{200};
  NamedSettings<SchemaColumnConfig> columns{};
  std::vector<std::string> primary_key{};
  std::string primary_key_name{};
  std::vector<UniqueConstraintConfig> unique{};
  std::vector<ForeignKeyConfig> foreign_keys{};
  void describe(Fields& settings);
};

/// A name for a value. One that starts with `$` is a parameter, which the client supplies; any
/// other joins the columns that have it.
struct VariableConfig {
  std::string variable{};
  void describe(Fields& settings);
};

/// One table of a statement.
struct AccessConfig {
  std::string table{};
  bool insert{};
  bool update{};
  NamedSettings<VariableConfig> where{};    ///< by column
  NamedSettings<VariableConfig> returns{};  ///< by column
  std::string in{};                         ///< the column with an IN list; may be empty
  std::uint32_t list_length{10};
  std::uint32_t rows{1};
  bool aggregate{};
  double selectivity{1};
  void describe(Fields& settings);
};

struct StatementConfig {
  std::string sql{};
  std::optional<double> calls{};  ///< outside of transactions
  std::vector<AccessConfig> tables{};
  void describe(Fields& settings);
};

struct StepConfig {
  static constexpr std::uint32_t kMaxRepeats = 100;
  std::string statement{};
  NamedSettings<VariableConfig> parameters{};  ///< by the statement's parameter
  std::vector<std::uint32_t> repeat{};         ///< empty, a count, or a minimum and a maximum
  void describe(Fields& settings);
};

struct RemoteConfig {
  std::string of{};
  double probability{0.1};
  void describe(Fields& settings);
};

struct TransactionConfig {
  double calls{1};
  std::vector<StepConfig> steps{};
  NamedSettings<RemoteConfig> remote{};  ///< by parameter
  void describe(Fields& settings);
};

struct TablePlanConfig {
  TableRole role{TableRole::distributed};
  std::string shard_key{};
  std::string through{};
  std::vector<std::string> lookups{};
  void describe(Fields& settings);
};

struct SchemaConfig {
  static constexpr std::size_t kMaxTables = 2000;
  static constexpr std::size_t kMaxColumnsPerTable = 1600;  ///< as in PostgreSQL
  static constexpr std::size_t kMaxStatements = 20'000;
  static constexpr std::size_t kMaxTransactions = 2000;
  static constexpr std::size_t kMaxTablesPerStatement = 64;
  static constexpr std::size_t kMaxSteps = 100;

  NamedSettings<SchemaTableConfig> tables{};
  NamedSettings<StatementConfig> statements{};
  NamedSettings<TransactionConfig> transactions{};
  NamedSettings<TablePlanConfig> plan{};  ///< by table; empty if the plan is to be searched

  /// Declares the settings. Schema's constructor checks them against each other.
  void describe(Fields& settings);
};

}  // namespace shardsim
