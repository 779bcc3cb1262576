#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "models/table/schema/value_distribution.h"
#include "sim/cluster/workload.h"
#include "sim/config/fields.h"

namespace shardsim {

// Settings of the table system, which models one table with the user's own columns and queries.

inline constexpr Range<Duration> kTableTimeSpans{std::chrono::milliseconds{1},
                                                 std::chrono::hours{24 * 366 * 50}};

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
  static constexpr std::uint32_t kMaxRows = 10'000'000;
  /// The limit on the rows of an insert and on the values of an IN list.
  static constexpr std::uint32_t kMaxBatchRows = 5000;
  using NumberByColumn = std::map<std::string, double, std::less<>>;

  bool insert{};
  bool update{};
  std::vector<std::string> where{};
  std::optional<Duration> last{};
  std::uint32_t rows{1};
  std::uint64_t recent{};
  NumberByColumn in{};     ///< the length of the IN list; at most one column has one
  NumberByColumn range{};  ///< the fraction of the rows that the range on each column selects
  bool aggregate{};
  std::vector<std::string> group_by{};

  bool is_aggregate() const { return aggregate || !group_by.empty(); }
  /// The number of values in the IN list; 1 without a list.
  std::uint32_t list_length() const {
    return in.empty() ? 1 : static_cast<std::uint32_t>(in.begin()->second);
  }
  std::uint32_t written_rows() const { return insert ? rows : update ? list_length() : 0; }
  /// The most rows that a read returns, or that an update finds.
  std::uint32_t row_limit() const;
  Access read_write_or_scan_access() const;
  /// `columns` names the table's columns.
  void describe(Fields& settings, std::span<const Option> columns = {});
  void check(Objections& problems) const;
};

enum class TableIndexKind : std::uint8_t { global, async, local };

struct TableIndexConfig {
  std::vector<std::string> columns{};
  TableIndexKind kind{TableIndexKind::global};
  bool covering{};
  std::vector<std::string> sort_key{};

  /// Whether the index is a table of its own, partitioned by its columns.
  bool is_global() const { return kind != TableIndexKind::local; }
  void describe(Fields& settings);
};

/// The key of the table or of a global index.
struct TableKey {
  std::vector<std::string> partition{};
  std::vector<std::string> sort{};
  std::string partition_setting{};  ///< JSON pointer
  std::string sort_setting{};       ///< JSON pointer
};

/// The `table` section of a config.
struct TableConfig {
  static constexpr std::uint64_t kMaxTableRows = 1'000'000'000'000;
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
  std::vector<std::string> sort_key{};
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
  /// The key of the table, then that of each global index.
  std::vector<TableKey> keys() const;
  /// The partition part of each of keys().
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
  void check_sort_key(const std::string& setting, const std::vector<std::string>& partition,
                      const std::vector<std::string>& sort, Objections& problems) const;
  void check_query_filters(std::size_t query_index, Objections& problems) const;
  void check_columns(Objections& problems) const;
  void check_parent_column(std::size_t child, Objections& problems) const;
  void check_queries(Objections& problems) const;
  void check_hot_value_count_setting(std::string_view setting, std::uint32_t values,
                                     Objections& problems) const;
  void report_unused_settings(Objections& problems) const;
};

}  // namespace shardsim
