#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/table/schema/named_settings.h"
#include "models/table/schema/table_config.h"

// The settings that describe an application: its tables and its statements.

namespace shardsim {

inline constexpr Range<double> kCallCounts{0, 1e18};

/// What the database's catalog says about a column.
struct ColumnDefinitionConfig {
  std::string type{};
  bool nullable{};
  double null_share{};
  void describe(Fields& settings);
};

struct SchemaColumnConfig {
  ColumnConfig values{};
  std::string type{};
  bool nullable{};
  double null_share{};
  std::string key{};          ///< columns with the same one form a key domain; may be empty
  std::string type_column{};  ///< of a polymorphic reference; may be empty
};

enum class ConstraintDeferral : std::uint8_t { none, deferrable, deferred };
enum class ForeignKeyAction : std::uint8_t { no_action, restrict, cascade, set_null, set_default };

struct UniqueConstraintConfig {
  std::string name{};
  std::vector<std::string> columns{};
  ConstraintDeferral deferral{};
  std::string sql{};  ///< empty if the other members say all
  void describe(Fields& settings);
};

struct ForeignKeyConfig {
  std::string name{};
  std::vector<std::string> columns{};
  std::string table{};
  std::vector<std::string> references{};  ///< empty: the table's primary key
  bool inferred{};
  ForeignKeyAction on_delete{};
  ForeignKeyAction on_update{};
  ConstraintDeferral deferral{};
  std::string sql{};  ///< empty if the other members say all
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
  bool size_unknown{};
  NamedSettings<ColumnDefinitionConfig> other_columns{};
  ConstraintDeferral primary_key_deferral{};
  std::vector<std::string> partitioned_by{};
  std::vector<std::string> views{};
  // Definitions in SQL, whose literals are replaced by $1, $2, …
  std::vector<std::string> indexes{};
  std::vector<std::string> constraints{};
  std::vector<std::string> triggers{};
  std::vector<std::string> policies{};
  void describe(Fields& settings);
};

/// A name for a value. One that starts with `$` is a parameter, which the client supplies; any
/// other joins the columns that have it.
struct VariableConfig {
  std::string variable{};
  void describe(Fields& settings);
};

enum class SqlJoinKind : std::uint8_t { inner, left, full };
enum class SqlLockStrength : std::uint8_t { none, key_share, share, no_key_update, update };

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
  NamedSettings<double> range{};  ///< by column: the fraction of the rows that it selects
  std::optional<Duration> last{};
  std::uint64_t recent{};
  std::vector<std::string> group_by{};
  bool upsert{};
  std::vector<std::string> conflict{};
  bool skip_locked{};

  // These describe the SQL, and do not affect the simulation.
  std::string alias{};
  bool deletes{};
  std::vector<std::string> set{};
  SqlLockStrength lock{};
  SqlJoinKind join{};
  std::uint32_t subquery{};  ///< 1-based index into StatementConfig::subqueries; 0: the main query
  std::vector<std::string> grouped_by{};
  bool other_filters{};

  void describe(Fields& settings);
};

struct SubqueryConfig {
  enum class Kind : std::uint8_t { from, lateral, cte, view, set_operand, semi_join, expression };
  Kind kind{};
  std::uint32_t parent{};  ///< as AccessConfig::subquery
  bool correlated{};
  void describe(Fields& settings);
};

struct StatementConfig {
  std::string sql{};
  std::optional<double> calls{};  ///< outside of transactions
  std::vector<AccessConfig> tables{};

  // These describe the SQL, and do not affect the simulation.
  enum class Kind : std::uint8_t { by_tables, upsert, deletion, merge, copy };
  Kind kind{};
  double offset{};
  std::vector<SubqueryConfig> subqueries{};
  std::vector<std::string> approximated{};

  void describe(Fields& settings);
};

}  // namespace shardsim
