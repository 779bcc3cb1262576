#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "models/table/schema/schema.h"
#include "sim/engine/random.h"

namespace shardsim {

struct GivenValue {
  std::size_t column{};
  ColumnValue value{};
};

/// A row of a table. Its column values are a function of its number, so rows take no memory.
struct TableRow {
  std::uint64_t number{};     ///< position in insertion order, from 0
  std::uint64_t variation{};  ///< unless 0, the row has other random values than the stored one
  std::span<const GivenValue> given{};  ///< these replace the generated values; the first counts
};

/// Generates the column values of a table's rows.
///
/// A column's value is its distribution's quantile of a hash of the row number. For a column
/// `within` another, that hash selects a point in the interval of the parent's value. So every
/// column has exactly its configured shares, the largest parent contains the largest children, and
/// only a child on the border of two intervals has two parents.
class RowModel {
 public:
  /// `distributions` is by domain. It and `schema` must outlive the model.
  RowModel(const Schema& schema, std::size_t table,
           std::span<const ValueDistribution> distributions, std::uint64_t seed);
  /// Appends the column `source` of `owner`. A row takes its value from the column `parent_column`
  /// of the row of `parent` to which `key` refers.
  void inherit_column(const RowModel& owner, std::size_t source, const SchemaForeignKey& key,
                      const RowModel& parent, std::size_t parent_column);

  struct Column : SchemaColumn {
    const KeyDomain* domain{};
    /// The shares of an ordinary column's values, or the popularity of a unique column's.
    const ValueDistribution* distribution{};
    std::uint64_t domain_seed{};
    std::uint64_t seed{};
  };
  const Column& column(std::size_t index) const { return columns_[index]; }
  const SchemaTable& table() const { return table_; }
  std::uint64_t initial_rows() const { return table_.config.rows; }
  /// The number of rows, including the inserted ones.
  std::uint64_t row_count() const { return row_count_; }
  /// `now` never decreases.
  void insert_rows(Time now, std::uint64_t count);

  /// The row's value in a column. The value of the time column is the row's time bucket.
  ColumnValue column_value_of_row(const TableRow& row, std::size_t column) const;
  /// The number of the bucket that contains this offset from the start of the run. The run starts
  /// in the middle of a bucket.
  std::uint64_t time_bucket_at(Duration offset) const;
  /// The offset from the start of the run at which a bucket begins.
  Duration start_of_time_bucket(std::uint64_t bucket) const;
  /// The number of newest rows, out of `count`, among which an access chooses; at least 1.
  std::uint64_t eligible_rows(const AccessConfig& access, std::uint64_t count) const;
  /// The number of values that a column has when the run begins.
  std::uint64_t initial_distinct_value_count(std::size_t column) const;
  /// The expected share of all rows that match `row` in the columns of `factors`.
  double match_selectivity(const TableRow& row, std::span<const SelectivityFactor> factors) const;

 private:
  /// The first row that was inserted in a time bucket.
  struct BucketStart {
    std::uint64_t row{};
    std::uint64_t bucket{};
  };

  ColumnValue inherited_value(const TableRow& row) const;
  /// The start of the run, counted from the start of the oldest row's bucket.
  Duration run_start() const;
  std::uint64_t time_bucket_of_row(std::uint64_t row_number) const;

  const SchemaConfig& config_;
  const SchemaTable& table_;
  std::vector<Column> columns_;
  std::uint64_t row_count_;
  std::vector<BucketStart> bucket_starts_;
  bool has_time_column_{};
  // See inherit_column().
  std::size_t inherited_column_{kNoIndex};
  const SchemaForeignKey* parent_key_{};
  const RowModel* parent_{};
  std::size_t parent_column_{};
};

}  // namespace shardsim
