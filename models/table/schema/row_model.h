#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "models/table/schema/table_config.h"
#include "models/table/schema/value_distribution.h"
#include "sim/engine/random.h"

namespace shardsim {

/// A set of columns: bit i is set for column i.
using ColumnSet = std::uint32_t;

constexpr ColumnSet set_of_column(std::size_t column) { return ColumnSet{1} << column; }
constexpr bool has_column(ColumnSet set, std::size_t column) { return ((set >> column) & 1) != 0; }

/// A row of the table. Its column values are a function of its number, so rows take no memory.
struct TableRow {
  std::uint64_t number{};  ///< position in insertion order, from 0
  /// Hashes of the cells of a replayed row by column, which replace the generated values; 0 for an
  /// empty cell. Null for a generated row.
  const std::uint64_t* cells{};
  /// The row has the values of row `match` in these columns, as the rows of one result do.
  ColumnSet matched_columns{};
  std::uint64_t match{};
};

/// Generates the column values of the table's rows.
///
/// A column's value is its distribution's quantile of a hash of the row number. For a column
/// `within` another, that hash selects a point in the interval of the parent's value. So every
/// column has exactly its configured shares, the largest parent contains the largest children, and
/// only a child on the border of two intervals has two parents.
class RowModel {
 public:
  /// A factor of the share of the rows that match a row in several columns.
  struct SelectivityFactor {
    std::size_t column{};
    std::size_t given{};  ///< the ancestor on which the share is conditional; kNoColumn if none
  };
  static constexpr std::size_t kNoColumn = SIZE_MAX;

  /// `config` must be valid and outlive the model.
  RowModel(const TableConfig& config, std::uint64_t seed);

  const TableConfig& config() const { return config_; }
  /// The number of rows, including the inserted ones.
  std::uint64_t row_count() const { return row_count_; }
  /// Adds a row at `now`, which never decreases. Returns its number.
  std::uint64_t insert_row(Time now);

  /// The row's value in a column. The value of the time column is the row's time bucket.
  ColumnValue column_value_of_row(const TableRow& row, std::size_t column) const;
  /// The number of the bucket that contains this offset from the start of the run. The run starts
  /// in the middle of a bucket.
  std::uint64_t time_bucket_at(Duration offset) const;
  /// The offset from the start of the run at which a bucket begins.
  Duration start_of_time_bucket(std::uint64_t bucket) const;
  /// The number of rows in the time range of this length that ends now; at least 1.
  std::uint64_t rows_in_last(Duration range) const;
  /// The number of values that a column has when the run begins.
  std::uint64_t initial_distinct_value_count(std::size_t column) const;
  /// A random number for the column, which differs between runs with different seeds.
  std::uint64_t column_seed(std::size_t column) const { return columns_[column].seed; }
  /// The shares of an ordinary column's values, or the popularity of a unique column's.
  const ValueDistribution& column_value_distribution(std::size_t column) const {
    return columns_[column].distribution;
  }

  ColumnSet column_set_from_names(const std::vector<std::string>& names) const;
  /// `columns` and every column that contains one of them.
  ColumnSet with_ancestor_columns(ColumnSet columns) const;
  std::vector<SelectivityFactor> selectivity_factors(ColumnSet columns) const;
  /// The expected share of all rows that match `row` in the columns of `factors`.
  double match_selectivity(const TableRow& row, std::span<const SelectivityFactor> factors) const;
  /// match_selectivity() for a row that has the most frequent value in every column.
  double selectivity_of_top_values(std::span<const SelectivityFactor> factors) const;

 private:
  struct Column {
    ValueDistribution distribution;
    std::size_t parent{};
    std::uint64_t seed{};
    /// The cell hash and the rank of each listed value, in ascending order.
    std::vector<std::pair<std::uint64_t, std::uint64_t>> listed_cells{};
  };
  /// The first row that was inserted in a time bucket.
  struct BucketStart {
    std::uint64_t row{};
    std::uint64_t bucket{};
  };

  ColumnValue generate_column_value(const TableRow& row, std::uint64_t row_number,
                                    std::size_t column) const;
  ColumnValue column_value_of_trace_cell(std::uint64_t cell, const Column& column,
                                         ColumnValue drawn) const;
  /// The start of the run, counted from the start of the oldest row's bucket.
  Duration run_start() const;
  std::uint64_t time_bucket_of_row(std::uint64_t row_number) const;

  const TableConfig& config_;
  std::vector<Column> columns_;
  std::uint64_t row_count_;
  std::vector<BucketStart> bucket_starts_;
  bool has_time_key_{};
};

}  // namespace shardsim
