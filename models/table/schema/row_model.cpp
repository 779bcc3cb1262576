#include "models/table/schema/row_model.h"

#include <algorithm>

namespace shardsim {

namespace {

/// The share of the rows that have the value `value_of(column)` in each column of `factors`.
template <class ValueOf>
double joint_share_of_values(std::span<const RowModel::SelectivityFactor> factors,
                             const ValueOf& value_of) {
  double share = 1;
  for (const RowModel::SelectivityFactor& factor : factors) {
    const ColumnValue own = value_of(factor.column);
    if (factor.given == RowModel::kNoColumn) {
      share *= own.share;
      continue;
    }
    const ColumnValue given = value_of(factor.given);
    const double overlap = std::min(own.begin + own.share, given.begin + given.share) -
                           std::max(own.begin, given.begin);
    share *= std::clamp(overlap / given.share, 0.0, 1.0);
  }
  return share;
}

}  // namespace

RowModel::RowModel(const TableConfig& config, std::uint64_t seed)
    : config_(config), row_count_(config.rows) {
  const RandomStream stream{seed, Purpose::row};
  for (const ColumnConfig& c : config.columns) {
    const auto entity = static_cast<std::uint32_t>(columns_.size() + 1);
    Column column{.distribution = {c.distribution, c.distinct > 0 ? c.distinct : config.rows},
                  .parent = c.within.empty() ? kNoColumn : config.column_index(c.within),
                  .seed = stream.bits({.entity = entity}).a};
    if (c.distribution.kind == ValueDistributionConfig::Kind::measured) {
      for (std::size_t rank = 0; rank < c.distribution.hottest.size(); ++rank) {
        column.listed_cells.emplace_back(c.distribution.hottest[rank].cell_hash(), rank);
      }
      std::ranges::sort(column.listed_cells);
    }
    columns_.push_back(std::move(column));
  }
  has_time_key_ = std::ranges::any_of(
      config.partition_keys(), [&](const auto& key) { return config.has_time_column_in(key); });
}

std::uint64_t RowModel::insert_row(Time now) {
  if (has_time_key_) {
    const std::uint64_t bucket = time_bucket_at(now - kStart);
    if (bucket_starts_.empty() || bucket > bucket_starts_.back().bucket) {
      bucket_starts_.push_back({row_count_, bucket});
    }
  }
  return row_count_++;
}

Duration RowModel::run_start() const {
  const Duration bucket = config_.time_bucket;
  return (config_.history + bucket / 2) / bucket * bucket + bucket / 2;
}

std::uint64_t RowModel::time_bucket_at(Duration offset) const {
  return static_cast<std::uint64_t>((run_start() + std::max(offset, -config_.history)) /
                                    config_.time_bucket);
}

Duration RowModel::start_of_time_bucket(std::uint64_t bucket) const {
  return config_.time_bucket * static_cast<std::int64_t>(bucket) - run_start();
}

std::uint64_t RowModel::rows_in_last(Duration range) const {
  if (range >= config_.history) return row_count_;
  const double share = seconds(range) / seconds(config_.history);
  return std::max<std::uint64_t>(
      static_cast<std::uint64_t>(share * static_cast<double>(config_.rows)), 1);
}

std::uint64_t RowModel::time_bucket_of_row(std::uint64_t row_number) const {
  const auto next = std::ranges::upper_bound(bucket_starts_, row_number, {}, &BucketStart::row);
  if (next != bucket_starts_.begin()) return (next - 1)->bucket;
  const double age =
      1 - (static_cast<double>(row_number) + 0.5) / static_cast<double>(config_.rows);
  return time_bucket_at(
      Duration{static_cast<std::int64_t>(-age * static_cast<double>(config_.history.count()))});
}

std::uint64_t RowModel::initial_distinct_value_count(std::size_t column) const {
  if (config_.columns[column].kind == ColumnKind::time) return time_bucket_at(Duration{0}) + 1;
  return config_.columns[column].has_unique_values() ? config_.rows
                                                     : columns_[column].distribution.size();
}

ColumnValue RowModel::column_value_of_row(const TableRow& row, std::size_t column) const {
  const bool matched = has_column(row.matched_columns, column);
  const std::uint64_t number = matched ? row.match : row.number;
  const ColumnConfig& c = config_.columns[column];
  if (c.kind == ColumnKind::values) {
    const ColumnValue drawn = generate_column_value(row, number, column);
    const bool replayed =
        row.cells != nullptr && row.cells[column] != 0 && (matched || row.matched_columns == 0);
    return replayed ? column_value_of_trace_cell(row.cells[column], columns_[column], drawn)
                    : drawn;
  }
  if (c.has_unique_values()) return {.id = number, .share = 1 / static_cast<double>(config_.rows)};
  if (c.kind == ColumnKind::time) {
    return {.id = time_bucket_of_row(number),
            .share = std::min(1.0, seconds(config_.time_bucket) / seconds(config_.history))};
  }
  __extension__ using Uint128 = unsigned __int128;
  return {.id = static_cast<std::uint64_t>(Uint128{number} * c.distinct / config_.rows),
          .share = 1 / static_cast<double>(c.distinct)};
}

ColumnValue RowModel::generate_column_value(const TableRow& row, std::uint64_t row_number,
                                            std::size_t column) const {
  const Column& c = columns_[column];
  const double quantile = uniform_unit_interval(mix64(c.seed, row_number));
  if (c.parent == kNoColumn) return c.distribution.value_at_quantile(quantile);
  const ColumnValue parent = column_value_of_row(row, c.parent);
  return c.distribution.value_at_quantile(parent.begin + quantile * parent.share);
}

ColumnValue RowModel::column_value_of_trace_cell(std::uint64_t cell, const Column& column,
                                                 ColumnValue drawn) const {
  const auto listed = std::ranges::lower_bound(column.listed_cells,
                                               std::pair<std::uint64_t, std::uint64_t>{cell, 0});
  if (listed != column.listed_cells.end() && listed->first == cell) {
    return column.distribution.value_at_popularity_rank(listed->second);
  }
  drawn.id = cell | (std::uint64_t{1} << 63);  // above every rank
  return drawn;
}

ColumnSet RowModel::column_set_from_names(const std::vector<std::string>& names) const {
  ColumnSet set = 0;
  for (const std::string& name : names) set |= ColumnSet{1} << config_.column_index(name);
  return set;
}

ColumnSet RowModel::with_ancestor_columns(ColumnSet columns) const {
  ColumnSet all = 0;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (!has_column(columns, i)) continue;
    for (std::size_t c = i; c != kNoColumn; c = columns_[c].parent) all |= ColumnSet{1} << c;
  }
  return all;
}

std::vector<RowModel::SelectivityFactor> RowModel::selectivity_factors(ColumnSet columns) const {
  // Columns with a common ancestor are independent only given that ancestor.
  ColumnSet seen = 0;
  ColumnSet included = columns;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const ColumnSet lineage = with_ancestor_columns(columns & (ColumnSet{1} << i));
    included |= seen & lineage;
    seen |= lineage;
  }
  std::vector<SelectivityFactor> factors;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (!has_column(included, i)) continue;
    std::size_t given = columns_[i].parent;
    while (given != kNoColumn && !has_column(included, given)) given = columns_[given].parent;
    factors.push_back({i, given});
  }
  return factors;
}

double RowModel::match_selectivity(const TableRow& row,
                                   std::span<const SelectivityFactor> factors) const {
  return joint_share_of_values(
      factors, [&](std::size_t column) { return column_value_of_row(row, column); });
}

double RowModel::selectivity_of_top_values(std::span<const SelectivityFactor> factors) const {
  return joint_share_of_values(factors, [this](std::size_t column) {
    return config_.columns[column].kind == ColumnKind::values
               ? columns_[column].distribution.value_at_popularity_rank(0)
               : column_value_of_row({}, column);
  });
}

}  // namespace shardsim
