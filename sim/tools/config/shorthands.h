#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/explain.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/overridden_values.h"
#include "sim/tools/config/workload_shorthands.h"

// Settings that are derived at each point of a sweep, from shorthands and from input files.
//
// A shorthand is a setting that stands for other settings, such as a consistency level for the
// quorums, or devices for the key count and the rate. Its meaning depends on the point's other
// settings. Scenarios see only the expanded settings.

namespace shardsim {

inline constexpr const char* kConsistencySetting = "/store/replication/consistency";
inline constexpr const char* kDataSizeSetting = "/workload/data_size";
inline constexpr const char* kDataSizeReplicasSetting = "/workload/data_size_replicas";
inline constexpr const char* kShardCountSetting = "/cluster/shards";
inline constexpr const char* kNodeServiceSetting = "/cluster/node/service";
inline constexpr const char* kNodeDiskSetting = "/cluster/node/disk";
inline constexpr const char* kMitigationListSetting = "/store/mitigations";
inline constexpr const char* kLabVnodesSetting = "/lab/virtual_nodes";
inline constexpr const char* kThrottleSetting = "/store/rebalance/throttle";
inline constexpr const char* kReceiveThrottleSetting = "/store/rebalance/receive_throttle";
inline constexpr std::string_view kPerCoreSuffix = "/core";  ///< of either throttle
inline constexpr std::string_view kSameAsThrottle = "same";  ///< a value of the second
/// The settings that shorthands expand to.
inline constexpr std::array kShorthandTargets{"/store/replication/read_quorum",
                                              "/store/replication/write_quorum",
                                              "/store/replication/read_from",
                                              kKeyCountTarget,
                                              "/cluster/nodes",
                                              "/store/replication/read_level",
                                              "/store/replication/write_level",
                                              kDistributionTarget,
                                              kRateTarget,
                                              kMixTarget};

/// The descriptions of the shorthands, for `explain`, hints and the JSON Schema.
std::vector<FieldRow> shorthand_setting_descriptions();

/// The shorthands that can set this setting, or a part of it.
std::vector<std::string> shorthands_for(std::string_view setting);
/// Whether one of the two pointers is a shorthand that sets the other.
bool is_either_shorthand_for_other(std::string_view setting_a, std::string_view setting_b);

/// Whether the value of a setting has a shorthand or is a short form, which the expansion changes.
bool contains_shorthand_setting(std::string_view setting, const JsonValue& value);

/// Whether the value is one service time for reads and writes, or one mitigation or "none" in place
/// of a list.
bool is_short_form(std::string_view setting, const JsonValue& value);

/// Replaces such a value by its long form.
void write_long_form(JsonValue& config, std::string_view setting);
/// Replaces a single consistency level by one for reads and one for writes.
void write_both_consistency_levels(JsonValue& config);

/// Like set_value(), but one level of `consistency` keeps the other, and one service time for reads
/// and writes keeps those of other jobs.
void set_keeping_other_members(JsonValue& config, std::string_view pointer, const JsonValue& value);

/// Removes the file's axes that sweep `setting` under another name, so that --over replaces them.
SweepValues take_other_forms_of_grid_axis(JsonValue& config, const std::string& setting);

/// Leaves only what read_scenario() understands, and returns a config of the rest.
JsonValue take_shorthands_from_config(JsonValue& point);

/// Replaces the shorthands in the config of one point, and appends to `errors` and `overridden`.
/// Between a shorthand and its target, the greater origin wins, and equal origins are an error.
/// Returns the settings whose values have no effect at all.
std::vector<std::string> expand_shorthands(JsonValue& point, const ConfigFile& config,
                                           std::vector<Problem>& errors,
                                           OverriddenValues& overridden);

/// The length of each trace that was read, by the JSON text of its workload.
using TraceLengths = std::map<std::string, std::optional<Duration>>;

/// Adds the defaults that follow from a point's input files to its config and scenario: the key
/// count from the system's data files, and the duration from the trace. Unreadable files are left
/// to config_warnings() and the run.
void apply_input_file_defaults(JsonValue& point_config, Scenario& scenario,
                               const ConfigFile& config, TraceLengths& known_lengths);

}  // namespace shardsim
