#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "models/table/routing/call_routing.h"

// What the simulation needs of a routed call, computed once per run.

namespace shardsim {

/// The rows that a fragment reads, summed over its tables.
struct FragmentRows {
  std::uint32_t limit{};  ///< those of the tables that it does not aggregate
  double aggregated{};    ///< the mean of those that it aggregates
  double matching{};      ///< the mean number that pass its filters, if it had no limit
  /// Whether `aggregated` is in proportion to the share of the shard key's value.
  bool grows_with_key{};
  std::uint32_t groups{};  ///< result rows of an aggregate; 0 if it aggregates nothing
  Bytes row_size{};
};

struct AccessIdentity {
  /// The variables that tell the access's rows from others of its table.
  std::vector<std::size_t> variables{};
  bool is_random{};  ///< whether every call has other rows, whatever its variables
  bool is_unique{};  ///< whether the variables fix a unique key
};

struct StepPlan {
  std::vector<FragmentRows> rows{};          ///< by fragment
  std::vector<AccessIdentity> identities{};  ///< by access
};

struct CallPlan {
  CallPlan(const Schema& schema, const SchemaPlan& plan, const SchemaCall& of_call);

  const SchemaCall& call;
  CallRoute route;
  std::vector<StepPlan> steps{};
  bool has_cross_shard_join{};
};

/// `read` for a statement that reads one row of each table, `scan` for other reads, `write` for a
/// call that only inserts, and `read_and_write` for the rest.
Access access_of_call(const SchemaCall& call);

}  // namespace shardsim
