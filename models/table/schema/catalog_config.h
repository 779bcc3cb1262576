#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "models/table/schema/named_settings.h"
#include "models/table/schema/table_config.h"

// The settings that describe an application's tables.

namespace shardsim {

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

}  // namespace shardsim
