#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"

// What a system with several tables tells the tools about its sharding plan. All names are the
// user's own text.

namespace shardsim {

enum class TableRole : std::uint8_t {
  distributed,   ///< partitioned by a shard key
  reference,     ///< whole on every shard
  single_shard,  ///< whole on one shard
};

/// How calls divide by the shards that they reach; the three add up to 1.
struct CallShares {
  double single_shard{};
  double scatter_gather{};  ///< a statement goes to every shard to find its rows
  double distributed{};     ///< no scatter-gather, but rows on several shards
};

struct PlannedConstraint {
  std::string name{};  ///< empty if unknown
  std::vector<std::string> columns{};
  bool is_primary_key{};
  bool holds{};  ///< whether a single shard can enforce it under the plan
};

struct PlannedForeignKey {
  std::string name{};  ///< empty if unknown
  std::vector<std::string> columns{};
  std::size_t table{};  ///< index into ShardingPlan::tables
  std::vector<std::string> referenced_columns{};
  bool is_inferred{};  ///< whether only joins imply it, and the database has no such constraint
};

struct PlannedTable {
  std::string name{};
  std::vector<std::string> identifier{};  ///< the parts of its qualified SQL name
  double rows{};
  double bytes{};
  TableRole role{};
  // The rest of the placement applies to a distributed table.
  std::string shard_key{};
  std::string shard_key_type{};  ///< SQL type; empty if unknown
  std::size_t family{};          ///< co-located tables have the same number; 0 is the largest
  /// If the table lacks the shard key column: the index of the foreign key that leads to its value.
  std::optional<std::size_t> key_through{};
  std::vector<std::string> lookup_columns{};
  std::vector<PlannedConstraint> unique_constraints{};  ///< including the primary key
  std::vector<PlannedForeignKey> foreign_keys{};
  std::vector<std::string> further_key_columns{};  ///< of a compound key, after `shard_key`

  /// "tenant", or "(tenant, day)".
  std::string key_text() const {
    std::string text = shard_key;
    for (const std::string& column : further_key_columns) text += ", " + column;
    return further_key_columns.empty() ? text : "(" + text + ")";
  }
};

/// A transaction, or a statement that runs on its own.
struct PlannedCall {
  std::string name{};
  std::string sql{};  ///< empty if unknown
  double share{};     ///< of all calls
  CallShares reach{};
  bool has_cross_shard_join{};
};

/// A change to the schema or the application that a plan needs or would gain from.
struct WorkItem {
  enum class Kind : std::uint8_t { missing_key_column, unique_constraint, expensive_statement };
  Kind kind{};
  std::string subject{};  ///< the table or statement
  std::string problem{};
  std::string fix{};
};

struct ShardingPlan {
  std::vector<PlannedTable> tables{};  ///< in the order of the config
  std::vector<PlannedCall> calls{};    ///< the most frequent first, in the same order for all plans
  CallShares reach{};                  ///< of all calls
  std::vector<WorkItem> work{};        ///< by kind, the most important first
  std::string search_rule{};           ///< see PlanSearch::rule
  /// JSON pointers of the settings that place rows too, but that `tables` does not describe.
  std::vector<std::string> further_settings{};
};

struct PlanSearch {
  /// The plans to simulate, the best by routing first, each with a short, unique name. Empty if
  /// there is nothing to search.
  std::vector<CandidateChange> plans{};
  std::string rule{};  ///< how the plans were chosen, in one or two sentences
};

/// An optional base class of a SystemModel, for configs with several tables.
class ShardingPlanner {
 public:
  virtual ~ShardingPlanner() = default;
  virtual bool has_several_tables() const = 0;
  /// Searches for plans if the config has several tables and names no plan.
  virtual PlanSearch search_plans(const ClusterConfig& cluster) const = 0;
  /// The plan that a run of this config uses; nullopt for a config with a single table.
  virtual std::optional<ShardingPlan> sharding_plan(const ClusterConfig& cluster) const = 0;
};

}  // namespace shardsim
