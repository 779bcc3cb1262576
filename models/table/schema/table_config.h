#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "models/table/schema/named_settings.h"
#include "models/table/schema/value_distribution.h"
#include "sim/cluster/workload.h"
#include "sim/config/fields.h"

namespace shardsim {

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
  void describe(Fields& settings, const NamedSettings<ColumnConfig>& columns);
  void check(Objections& problems) const;
  void check_filters(const NamedSettings<ColumnConfig>& columns, Objections& problems) const;
};

enum class TableIndexKind : std::uint8_t { global, async, local };

struct TableIndexConfig {
  std::vector<std::string> columns{};
  TableIndexKind kind{TableIndexKind::global};
  bool covering{};
  std::vector<std::string> sort_key{};

  void describe(Fields& settings);
};

/// The short form of the `table` section, for a single table; see SchemaConfig::set_single_table().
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
  NamedSettings<ColumnConfig> columns{{"id"}, {{.kind = ColumnKind::unique}}};
  NamedSettings<QueryConfig> queries{{"get", "insert"}, {{.where = {"id"}}, {.insert = true}}};
  std::vector<std::string> shard_key{"id"};
  std::vector<std::string> sort_key{};
  std::vector<TableIndexConfig> indexes{};

  void describe(Fields& settings);
  /// Reports what only this form forbids. Schema's constructor checks the rest.
  void check(Objections& problems) const;
};

}  // namespace shardsim
