#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/config/json_value.h"

// The settings and metrics of the user's own tables that the tools treat specially.

namespace shardsim {

inline constexpr const char* kPlanSetting = "/table/plan";
inline constexpr const char* kSqlSetting = "/table/sql";

inline constexpr const char* kSingleShardCalls = "/metrics/table/calls/single_shard_fraction";
inline constexpr const char* kScatterGatherCalls = "/metrics/table/calls/scatter_gather_fraction";
inline constexpr const char* kDistributedCalls = "/metrics/table/calls/distributed_fraction";

/// The default of `show` for a config with several tables.
std::vector<std::string> plan_comparison_metrics();

/// Whether the config of a run has several tables.
bool has_several_tables(const JsonValue& run_config);

/// Whether a statement of this config has a `cost`.
bool has_measured_costs(const JsonValue& run_config);

/// Whether a setting chooses a shard key or a sort key.
bool is_key_setting(std::string_view setting);

}  // namespace shardsim
