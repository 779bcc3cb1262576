#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "models/table/value_distribution.h"
#include "sim/cluster/workload.h"
#include "sim/config/fields.h"

namespace shardsim {

// Settings of the table system, which models one table with the user's own columns and queries.

enum class ColumnKind : std::uint8_t { values, unique, growing, time };

struct ColumnConfig {
  ColumnKind kind{ColumnKind::values};
  std::uint64_t distinct{};  ///< number of values; 0: one per row
  ValueDistributionConfig distribution{};
  std::string within{};  ///< name of the parent column; may be empty

  /// Whether no two rows have the same value.
  bool has_unique_values() const {
    return kind == ColumnKind::unique || (kind == ColumnKind::growing && distinct == 0);
  }
  /// Whether new rows have the highest values.
  bool is_monotonic() const { return kind == ColumnKind::growing || kind == ColumnKind::time; }
  void describe(Fields& settings, std::uint64_t rows);
};

struct QueryConfig {
  bool insert{};
  bool update{};
  std::vector<std::string> where{};
  std::optional<Duration> last{};
  std::uint32_t rows{1};
  std::uint64_t recent{};

  Access read_write_or_scan_access() const;
  void describe(Fields& settings);
  void check(Objections& problems) const;
};

enum class TableIndexKind : std::uint8_t { global, async, local };

struct TableIndexConfig {
  std::vector<std::string> columns{};
  TableIndexKind kind{TableIndexKind::global};
  bool covering{};

  /// Whether the index is a table of its own, partitioned by its columns.
  bool is_global() const { return kind != TableIndexKind::local; }
  void describe(Fields& settings);
};

/// The `table` section of a config.
struct TableConfig {
  static constexpr std::size_t kMaxColumns = 32;
  static constexpr std::size_t kMaxQueries = 64;
  static constexpr std::size_t kMaxKeyColumns = 4;
  static constexpr std::size_t kMaxIndexes = 8;
  static constexpr std::uint32_t kMaxSalts = 64;
  static constexpr std::uint32_t kMaxPinnedValues = 64;
  static constexpr std::uint32_t kMaxNodesPerPinnedValue = 64;
  /// The size of an index entry that points to its row.
  static constexpr Bytes kIndexEntry{100};

  std::uint64_t rows{100'000'000};
  Bytes row_size{1000};
  Duration history{std::chrono::hours{30 * 24}};
  std::vector<std::string> column_names{"id"};
  std::vector<ColumnConfig> columns{{.kind = ColumnKind::unique}};
  std::vector<std::string> query_names{"get", "insert"};
  std::vector<QueryConfig> queries{{.where = {"id"}}, {.insert = true}};
  std::vector<std::string> shard_key{"id"};
  Duration time_bucket{std::chrono::hours{24}};
  std::vector<TableIndexConfig> indexes{};
  Duration outbox_interval{100'000'000};
  struct Split {
    bool on{};
    std::uint32_t values{1};
    std::uint32_t into{8};
  } split{};
  struct Pin {
    bool on{};
    std::uint32_t values{1};
    std::uint32_t nodes{};  ///< dedicated nodes per value; 0: the replication factor
  } pin{};

  /// The index of the column with this name; columns.size() if there is none.
  std::size_t column_index(std::string_view name) const;
  /// The column with this name, which must exist.
  const ColumnConfig& column_config_by_name(std::string_view name) const {
    return columns[column_index(name)];
  }
  /// The shard key, then the key of each global index.
  std::vector<std::vector<std::string>> partition_keys() const;
  bool has_time_column_in(const std::vector<std::string>& key) const;
  bool has_index(TableIndexKind kind) const;

  void describe(Fields& settings);
  /// Reports unknown columns, contradictory settings and settings without effect.
  void check(Objections& problems) const;

 private:
  bool check_setting_list_lengths(Objections& problems) const;
  bool check_column_name(const std::string& setting, const std::string& name,
                         Objections& problems) const;
  bool check_column_list(const std::string& setting, const std::vector<std::string>& names,
                         Objections& problems) const;
  bool check_key_columns(const std::string& setting, const std::vector<std::string>& key,
                         Objections& problems) const;
  void check_columns(Objections& problems) const;
  void check_parent_column(std::size_t child, Objections& problems) const;
  void check_queries(Objections& problems) const;
  void check_hot_value_count_setting(std::string_view setting, std::uint32_t values,
                                     Objections& problems) const;
  void report_unused_settings(Objections& problems) const;
};

}  // namespace shardsim
