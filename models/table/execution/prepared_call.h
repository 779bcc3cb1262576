#pragma once

#include "models/table/execution/stored_tables.h"
#include "models/table/routing/call_routing.h"

// What the simulation needs of a routed call, computed once per run.

namespace shardsim {

/// What makes two accesses reach the same record, and thus the same lock and cache entry.
enum class RowIdentity : std::uint8_t {
  number,   ///< the same row
  filters,  ///< equal filter values: they fix a unique key, or the access takes all that match
  result,   ///< one statement with equal filter values, for a read of several rows
  none,     ///< nothing: the access skips locked rows
};

struct PreparedAccess {
  const SchemaAccess& access;
  const AccessConfig& config;
  const RowModel& rows;
  const std::vector<RecordSet>& records;
  RowIdentity identity{};
  std::vector<ColumnBinding> links{};    ///< the bindings whose variables occur elsewhere too
  ColumnList equal_columns{};            ///< in which all its rows are equal
  std::size_t popular_column{kNoIndex};  ///< a skewed unique column, by which it chooses its row
  /// Whether it draws its values anew, since the stored rows of a small table would misrepresent
  /// the shares of a key.
  bool draws_values{};
  double table_growth{};  ///< the rows that its table gains per call

  bool is_unique() const { return !access.estimate.unique_key.empty(); }
};

struct PreparedFragment : Fragment {
  std::uint32_t values{1};  ///< of the first access, from an IN list, a join or inserted rows
  std::uint32_t limit{};    ///< the rows of the tables that it does not aggregate
  std::size_t aggregate{kNoIndex};  ///< the aggregated access with the most groups
  double mean_rows{};               ///< that it reads
  Bytes row_size{};
  bool has_whole_keys{};  ///< whether each of `values` gives one partition key, but for its salt
  bool knows_salt{};
  bool is_point_read{};   ///< whether it reads one row of each table for each of `values`
  bool is_pushed_down{};  ///< whether each group lies in one partition key
  bool only_writes{};
};

struct PreparedStep {
  std::vector<PreparedAccess> accesses{};
  std::vector<PreparedFragment> fragments{};
};

struct PreparedCall {
  /// `growth` has the rows that each table gains per call.
  PreparedCall(const StoredTables& tables, const SchemaCall& of_call,
               std::span<const double> growth);

  /// The access whose row is drawn first.
  const PreparedAccess& lead() const { return steps[0].accesses[call.steps[0].join_order[0]]; }

  const SchemaCall& call;
  Access access;
  bool is_atomic;
  std::vector<PreparedStep> steps{};
  std::vector<CallKey> keys{};
  bool has_cross_shard_join{};
  bool is_refused{};  ///< see CallRoute
  bool starts_at_request_key{};
  std::size_t start_store{};
  // The request has all keys of these calls, so they need no expansion.
  bool is_one_operation{};  ///< a single get, put or scan at Request::key
  bool is_get_by_index{};   ///< of one row, by a global index
  // Means over all steps.
  std::vector<std::pair<std::size_t, std::uint64_t>> inserted_rows{};  ///< with their table
  double rows_read{};
  double result_rows{};
  double rows_written{};
  Bytes value_size{};  ///< of all written rows, or else of one row read
};

/// `read` for a statement that reads one row of each table, `scan` for other reads, `write` for a
/// call that only inserts, and `read_and_write` for the rest.
Access access_of_call(const SchemaCall& call);

}  // namespace shardsim
