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
  NamedSettings<double> range{};  ///< by column: the fraction of the rows that it selects
  std::optional<Duration> last{};
  std::uint64_t recent{};
  std::vector<std::string> group_by{};
  void describe(Fields& settings);
};

struct StatementConfig {
  std::string sql{};
  std::optional<double> calls{};  ///< outside of transactions
  std::vector<AccessConfig> tables{};
  void describe(Fields& settings);
};

}  // namespace shardsim
