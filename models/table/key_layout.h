#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/store/key_scheme.h"
#include "models/table/row_model.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// Maps rows to the partition keys of the table or of a global index.
///
/// A partition key is a position in key order, which all its rows share, so that no placement or
/// split divides it. From the top, the position has 28 bits for the first column, 17 for the second
/// and 19 for a hash of all columns. A time or growing column keeps its order in its field, and
/// other columns are hashed. A salt acts as a prefix of the first column. The keys of pinned values
/// are at the end of key order; see PinnedPlacement.
class KeyLayout {
 public:
  /// The ids of a row's values in the key's columns.
  using Values = std::array<std::uint64_t, TableConfig::kMaxKeyColumns>;

  /// The layout of a global index on `key`.
  KeyLayout(const RowModel& rows, const std::vector<std::string>& key);
  /// The layout of the table itself, whose largest values may be split or pinned.
  static KeyLayout for_shard_key(const RowModel& rows, std::uint32_t replicas);
  static KeyScheme scheme() { return KeyScheme::with_partition_key_count(std::uint64_t{1} << 63); }

  const std::vector<std::size_t>& shard_key_column_indexes() const { return columns_; }
  /// The index in Values of the time column; nullopt if the key has none.
  std::optional<std::size_t> time_column_index() const { return time_field_; }
  std::uint32_t pinned_shard_key_value_count() const { return pinned_values_; }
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
  /// The positions of all unsalted keys whose first column has this value.
  Interval key_range_with_prefix(std::uint64_t first_column_value) const;

  /// An upper bound on the number of partition keys when the run begins.
  double key_count() const;
  /// An upper bound on the number of partition keys that receive inserts at one time.
  double partition_keys_receiving_inserts() const;
  /// The expected share of the rows in the largest partition key.
  double largest_partition_row_fraction() const;
  /// Whether every row has its own partition key, at a random position.
  bool has_random_key_per_row() const;

 private:
  std::uint64_t encode_column_bits(std::size_t key_column_index, std::uint64_t value,
                                   std::uint64_t output_range) const;
  std::uint64_t encode_first_column(std::uint64_t value, std::uint32_t salt) const;
  double count_partition_keys(bool only_newest) const;

  const RowModel* rows_;
  std::vector<std::size_t> columns_;
  /// For the first two columns: the number of initial values if the column only grows, else 0.
  std::array<std::uint64_t, 2> ordered_values_{};
  std::optional<std::size_t> time_field_{};
  std::uint32_t split_values_{};
  std::uint32_t split_into_{1};
  std::uint32_t pinned_values_{};
  std::uint32_t nodes_per_pinned_value_{};
};

}  // namespace shardsim
