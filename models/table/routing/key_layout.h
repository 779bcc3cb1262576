#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/store/key_scheme.h"
#include "models/table/schema/row_model.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// What keys and routes need to know about the store's placement.
struct TablePlacement {
  bool keeps_order{};  ///< whether partitions are key ranges
  bool
      always_hashes{};  ///< whether the product hashes the partition part of a key without sort key
  std::uint32_t shards{1};
  std::uint32_t nodes_per_shard{1};
};

/// Maps rows to the partition keys of the table or of a global index.
///
/// The layout has the columns that determine placement: first the hashed ones, then the ordered
/// ones. Hash placement hashes the key's partition part and ignores its sort part. Range placement
/// orders all columns of a key without sort part; otherwise it hashes the partition part and orders
/// the sort part. Hashed time is the row's time bucket, and ordered time is its row number.
///
/// A partition key is a position in key order, which all its rows share, so that no placement or
/// split divides it. From the top, the position has a field for the hashed columns, one for each
/// ordered column, and a hash of all columns in the remaining bits. An ordered time or growing
/// column keeps its order in its field; other values are in random order. A salt acts as a prefix
/// of the first field. The keys of pinned values are at the end of key order; see PinnedPlacement.
class KeyLayout {
 public:
  /// The ids of a row's values in the layout's columns.
  using Values = std::array<std::uint64_t, 2 * TableConfig::kMaxKeyColumns>;

  /// The layout of a global index on `key`.
  KeyLayout(const RowModel& rows, const std::vector<std::string>& key,
            const std::vector<std::string>& sort_key = {}, const TablePlacement& placement = {});
  /// The layout of the table itself, whose largest values may be split or pinned.
  static KeyLayout for_shard_key(const RowModel& rows, std::uint32_t replicas,
                                 const TablePlacement& placement = {});
  static KeyScheme scheme() { return KeyScheme::with_partition_key_count(std::uint64_t{1} << 63); }

  const std::vector<std::size_t>& shard_key_column_indexes() const { return columns_; }
  /// The set of the first `count` columns.
  ColumnSet column_set(std::size_t count = SIZE_MAX) const;
  std::size_t partition_column_count() const { return partition_columns_; }
  std::size_t hashed_column_count() const { return hashed_columns_; }
  bool keeps_order() const { return keeps_order_; }
  /// The index in Values of the time bucket; nullopt if the key hashes no time column.
  std::optional<std::size_t> time_column_index() const { return bucket_column_; }
  std::uint32_t pinned_shard_key_value_count() const { return pinned_values_; }
  /// The members of the placement that each pinned value has: nodes, or dedicated replica sets.
  std::uint32_t nodes_per_pinned_value() const { return nodes_per_pinned_value_; }

  Values key_values_of(const TableRow& row) const;
  /// The number of partition keys over which the rows with these values are split.
  std::uint32_t salt_count(const Values& values) const {
    return values[0] < split_values_ ? split_into_ : 1;
  }
  std::uint64_t partition_key_position(const Values& values, std::uint32_t salt) const;
  /// The salt of a row with these values: a hash of its number.
  std::uint32_t salt_index_of_row(const TableRow& row, const Values& values) const {
    return static_cast<std::uint32_t>(
        uniform_int_below(mix64(row.number, HashStream::salt), salt_count(values)));
  }
  /// The position of the row's partition key.
  std::uint64_t partition_key_position_of(const TableRow& row) const;
  /// The positions of all unsalted keys whose first field holds this value of the first column.
  Interval key_range_with_prefix(std::uint64_t first_column_value) const;

  /// The values that a query selects in the column after its prefix. By default, all.
  struct Window {
    double fraction{1};  ///< share of the column's values
    bool is_newest{};    ///< whether the window ends at the newest value, or surrounds the row's
  };
  /// The positions of the keys that have `values` in the first `prefix` columns, and a value within
  /// `window` in the next. The prefix includes all hashed columns, and not the last column.
  Interval positions_with_prefix(const Values& values, std::size_t prefix, std::uint32_t salt,
                                 const Window& window) const;

  /// An upper bound on the number of partition keys when the run begins.
  double key_count() const;
  /// An upper bound on the number of partition keys that receive inserts at one time.
  double partition_keys_receiving_inserts() const;
  /// The expected share of the rows in the largest partition key.
  double largest_partition_row_fraction() const;
  /// The expected share of the rows that have the most frequent combination of values in `columns`
  /// and, with `per_salt`, one salt.
  double largest_row_fraction(ColumnSet columns, bool per_salt) const;
  /// Whether every row has its own partition key, at a random position.
  bool has_random_key_per_row() const;

 private:
  /// A group of bits in a position.
  struct Field {
    std::size_t column{};  ///< index into Values
    int shift{};
    std::uint64_t codes{};           ///< the field's codes are below this number
    std::uint64_t ordered_values{};  ///< initial number of values if they keep their order, else 0
    std::uint64_t seed{};
  };

  void add_fields();
  const ColumnConfig& column_config(std::size_t key_column_index) const {
    return rows_->config().columns[columns_[key_column_index]];
  }
  bool is_ordered_time(std::size_t key_column_index) const {
    return key_column_index == ordered_time_column_;
  }
  std::uint64_t value_of(const TableRow& row, std::size_t key_column_index) const;
  std::uint64_t initial_value_count(std::size_t key_column_index) const;
  static std::uint64_t encode(const Field& field, std::uint64_t value);
  /// The bits of the first `field_count` fields of a position.
  std::uint64_t encode_fields(const Values& values, std::size_t field_count,
                              std::uint32_t salt) const;
  Interval positions_of_pinned_value(std::uint64_t value) const;
  double count_partition_keys(bool only_newest) const;

  const RowModel* rows_;
  std::vector<std::size_t> columns_;
  std::vector<Field> fields_;
  bool keeps_order_;
  std::size_t partition_columns_;
  std::size_t hashed_columns_;
  std::optional<std::size_t> bucket_column_{};
  std::size_t ordered_time_column_{RowModel::kNoColumn};
  std::uint32_t split_values_{};
  std::uint32_t split_into_{1};
  std::uint32_t pinned_values_{};
  std::uint32_t nodes_per_pinned_value_{};
};

}  // namespace shardsim
