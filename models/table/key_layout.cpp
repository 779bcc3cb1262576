#include "models/table/key_layout.h"

#include <algorithm>

#include "models/store/collections.h"
#include "models/table/pinned_placement.h"

namespace shardsim {

namespace {

constexpr int kKeyHashBits = 19;
constexpr int kSecondFieldBits = 17;
constexpr int kFirstFieldShift = kSecondFieldBits + kKeyHashBits;

}  // namespace

KeyLayout::KeyLayout(const RowModel& rows, const std::vector<std::string>& key) : rows_(&rows) {
  for (const std::string& name : key) {
    const std::size_t column = rows.config().column_index(name);
    const ColumnConfig& c = rows.config().columns[column];
    if (c.kind == ColumnKind::time) time_field_ = columns_.size();
    if (c.is_monotonic() && columns_.size() < ordered_values_.size()) {
      ordered_values_[columns_.size()] = rows.initial_distinct_value_count(column);
    }
    columns_.push_back(column);
  }
}

KeyLayout KeyLayout::for_shard_key(const RowModel& rows, std::uint32_t replicas) {
  const TableConfig& config = rows.config();
  KeyLayout layout{rows, config.shard_key};
  if (config.split.on) {
    layout.split_values_ = config.split.values;
    layout.split_into_ = config.split.into;
  }
  if (config.pin.on) {
    layout.pinned_values_ = config.pin.values;
    layout.nodes_per_pinned_value_ = std::max(config.pin.nodes, replicas);
  }
  return layout;
}

KeyLayout::Values KeyLayout::key_values_of(const TableRow& row) const {
  Values values{};
  for (std::size_t i = 0; i < columns_.size(); ++i)
    values[i] = rows_->column_value_of_row(row, columns_[i]).id;
  return values;
}

/// Maps a value of the key's column `key_column_index` to [0, output_range). The initial values of
/// a column that only grows fill the lower half.
std::uint64_t KeyLayout::encode_column_bits(std::size_t key_column_index, std::uint64_t value,
                                            std::uint64_t output_range) const {
  if (ordered_values_[key_column_index] == 0) {
    return uniform_int_below(mix64(value, rows_->column_seed(columns_[key_column_index])),
                             output_range);
  }
  __extension__ using Uint128 = unsigned __int128;
  return static_cast<std::uint64_t>(std::min<Uint128>(
      Uint128{value} * (output_range / 2) / ordered_values_[key_column_index], output_range - 1));
}

std::uint64_t KeyLayout::encode_first_column(std::uint64_t value, std::uint32_t salt) const {
  const std::uint64_t last =
      rows_->config().pin.on ? PinnedPlacement::kFirstPosition - 1 : UINT64_MAX;
  const std::uint64_t salted = salt == 0 ? value : mix64(value, HashStream::salt, salt);
  return encode_column_bits(0, salted, (last >> kFirstFieldShift) + 1) << kFirstFieldShift;
}

std::uint64_t KeyLayout::partition_key_position(const Values& values, std::uint32_t salt) const {
  std::uint64_t hash = 0;
  for (std::size_t i = 0; i < columns_.size(); ++i) hash = hash_integer(hash ^ values[i]);
  if (values[0] < pinned_values_) {
    // Consecutive salts go to consecutive nodes.
    const std::uint64_t node = ((hash >> 32) + salt) % nodes_per_pinned_value_;
    return PinnedPlacement::key_position_in_dedicated_partition(
        values[0] * nodes_per_pinned_value_ + node, hash_integer(hash + salt));
  }
  const std::uint64_t second =
      columns_.size() > 1 ? encode_column_bits(1, values[1], std::uint64_t{1} << kSecondFieldBits)
                          : hash & ((std::uint64_t{1} << kSecondFieldBits) - 1);
  return encode_first_column(values[0], salt) | (second << kKeyHashBits) |
         (hash >> (64 - kKeyHashBits));
}

std::uint64_t KeyLayout::partition_key_position_of(const TableRow& row) const {
  const Values values = key_values_of(row);
  return partition_key_position(values, salt_index_of_row(row, values));
}

Interval KeyLayout::key_range_with_prefix(std::uint64_t first_column_value) const {
  if (first_column_value < pinned_values_) {
    const std::uint64_t first = first_column_value * nodes_per_pinned_value_;
    return {PinnedPlacement::key_position_in_dedicated_partition(first, 0),
            PinnedPlacement::key_position_in_dedicated_partition(
                first + nodes_per_pinned_value_ - 1, UINT64_MAX)};
  }
  const std::uint64_t first = encode_first_column(first_column_value, 0);
  return {first, first | ((std::uint64_t{1} << kFirstFieldShift) - 1)};
}

double KeyLayout::count_partition_keys(bool only_newest) const {
  // A column adds no keys if it contains another column of the key.
  ColumnSet containing = 0;
  for (const std::size_t column : columns_) {
    const ColumnSet own = ColumnSet{1} << column;
    containing |= rows_->with_ancestor_columns(own) & ~own;
  }
  double keys = 1;
  for (const std::size_t column : columns_) {
    const ColumnConfig& c = rows_->config().columns[column];
    const bool has_one_open_value = c.is_monotonic() && !c.has_unique_values();
    if (((containing >> column) & 1) != 0 || (only_newest && has_one_open_value)) continue;
    keys *= static_cast<double>(rows_->initial_distinct_value_count(column));
  }
  const double keys_per_value =
      keys / static_cast<double>(rows_->initial_distinct_value_count(columns_[0]));
  keys += keys_per_value * split_values_ * (split_into_ - 1);
  return std::min(keys, static_cast<double>(rows_->config().rows));
}

double KeyLayout::key_count() const { return count_partition_keys(false); }
double KeyLayout::partition_keys_receiving_inserts() const { return count_partition_keys(true); }

double KeyLayout::largest_partition_row_fraction() const {
  ColumnSet key = 0;
  for (const std::size_t column : columns_) key |= ColumnSet{1} << column;
  const std::vector<RowModel::SelectivityFactor> factors = rows_->selectivity_factors(key);
  // Rows are in large keys more often than in small ones, so a sample of rows finds any key with
  // over 0.1% of the rows. The expected share of each sampled key is exact.
  constexpr std::uint64_t kSampledRows = 8192;
  const std::uint64_t rows = rows_->config().rows;
  const std::uint64_t sampled = std::min(rows, kSampledRows);
  double largest = 1 / static_cast<double>(rows);
  for (std::uint64_t i = 0; i < sampled; ++i) {
    const TableRow row{.number = i * rows / sampled};
    largest =
        std::max(largest, rows_->match_selectivity(row, factors) / salt_count(key_values_of(row)));
  }
  return largest;
}

bool KeyLayout::has_random_key_per_row() const {
  return rows_->config().columns[columns_[0]].kind == ColumnKind::unique;
}

}  // namespace shardsim
