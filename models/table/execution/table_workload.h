#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/mitigations/key_map.h"
#include "models/store/keys.h"
#include "models/table/routing/table_plan.h"
#include "sim/cluster/workload.h"
#include "sim/engine/random.h"

namespace shardsim {

/// The records that the table or a global index has when the run begins.
class InitialRows final : public Keys {
 public:
  InitialRows(const TablePlan& plan, std::size_t layout) : plan_(plan), layout_(layout) {}

  double count() const override { return static_cast<double>(plan_.config().rows); }
  std::optional<Key> key(std::uint64_t key_index) const override;
  std::vector<std::uint64_t> sorted_positions() const override;
  double partition_keys() const override;
  std::unique_ptr<Placement> build_placement(const PlacementInput& input,
                                             const BuildPlacement& strategy) const override;

 private:
  const TablePlan& plan_;
  std::size_t layout_;
  mutable std::vector<std::uint64_t> sorted_positions_;  ///< computed on first use
};

/// Turns the workload's requests into queries of the table.
///
/// Each query is about one row, and fixes that row's values. So a value gets the same share of the
/// requests as of the rows. In a request, `key` is the row's record in the table, `detail().hash`
/// is the row's number, and `detail().position` is its partition key in the table or index that the
/// query uses. A read of several rows has a `key.hash` that identifies its result. An aggregate's
/// `rows` are the rows that it reads, and a write's `value_size` covers all its rows.
class TableWorkload final : public DerivedWorkload {
 public:
  /// `config` must be valid and outlive the workload.
  TableWorkload(std::unique_ptr<Workload> base, const WorkloadInput& input,
                const TableConfig& config, std::uint32_t replicas,
                const TablePlacement& placement = {});

  /// The key of the record of a row whose partition key is at `partition_key_position`. A replayed
  /// row can reappear with other cells, and is then another record.
  static Key record_key(std::uint64_t row_number, std::uint64_t partition_key_position) {
    return {.hash = mix64(partition_key_position, row_number), .position = partition_key_position};
  }

  const TablePlan& table_plan() const { return plan_; }
  const InitialRows& initial_rows(std::size_t key_layout_index) const {
    return initial_rows_[key_layout_index];
  }
  /// The row that a request is about. Its cells are valid until the next request is drawn.
  TableRow target_row_of_request(const Request& request) const;
  /// The i-th row of a read's result; row 0 is target_row_of_request().
  TableRow result_row(const Request& request, std::uint32_t row_index) const;
  /// The i-th row of an insert, or the row that supplies the i-th value of an IN list; row 0 is
  /// target_row_of_request().
  TableRow batch_row(const Request& request, std::uint32_t row_index) const;
  /// The expected number of rows that match a query's filters; at least 1 per value of its IN list.
  double matching_rows(const Request& request) const;

  std::optional<std::uint64_t> last_rank() const override { return {}; }
  const Popularity& popularity() const override { return popularity_; }
  bool hottest_key_is_newest() const override { return false; }
  double key_count() const override { return initial_rows_[0].count(); }
  std::optional<Key> key(std::uint64_t key_index) const override {
    return initial_rows_[0].key(key_index);
  }
  std::vector<std::uint64_t> sorted_positions() const override {
    return initial_rows_[0].sorted_positions();
  }
  std::string name_of(const Key& key) const override;
  Bytes mean_value_size() const override { return plan_.config().row_size; }
  double mean_rows_of(OperationId scan) const override;

 protected:
  void shape(Request& request) override;

 private:
  /// A row that a replayed insert with a unique id has added.
  struct ReplayedRow {
    std::uint64_t number{};
    std::uint64_t position{};
  };
  /// The number of replayed requests whose cells are kept. A request that is still in flight after
  /// that many others uses generated values for its indexes.
  static constexpr std::uint64_t kKeptRequests = std::uint64_t{1} << 17;

  Popularity row_popularity() const;
  /// The number of newest rows among which a query chooses.
  std::uint64_t rows_eligible_for_query(const QueryConfig& query) const;
  std::uint64_t draw_row_number(const Request& request);
  /// The row that a read or update chooses with these random bits, among the first `row_count`.
  std::uint64_t choose_existing_row(std::size_t operation, std::uint64_t bits,
                                    std::uint64_t row_count) const;
  /// Stores the cells of the request's row, and returns them; null if the workload is generated.
  const std::uint64_t* store_trace_row_cell_hashes(RequestId request);
  /// The hash of the row's first filled cell that identifies a row; 0 if there is none.
  std::uint64_t row_id_cell_hash(const std::uint64_t* cells) const;
  /// Chooses the row of a request, and returns the position of its partition key.
  std::uint64_t choose_target_row(const Request& request, TableRow& row);
  void set_multi_row_read_size(Request& request, const TableRow& row) const;

  TablePlan plan_;
  std::vector<InitialRows> initial_rows_;
  Popularity popularity_;
  RandomStream stream_;
  std::vector<std::uint64_t> kept_cells_;  ///< ring buffer of kKeptRequests rows, by request id
  std::uint64_t newest_request_{};         ///< id of the last request in kept_cells_
  KeyMap<ReplayedRow> replayed_rows_;      ///< by row_id_cell_hash()
};

}  // namespace shardsim
