#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/table/schema/catalog_config.h"
#include "sim/cluster/sharding_plan.h"

// The settings of the table system for several tables: the schema, its statements and transactions,
// and the sharding plan.

namespace shardsim {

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
