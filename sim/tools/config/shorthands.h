#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "sim/config/explain.h"
#include "sim/tools/config/config_file.h"

// A shorthand is a setting that stands for other settings: a consistency level for the quorums, and
// a data size for the key count. It is expanded at each point of a sweep, because its meaning
// depends on the replication factor. Scenarios and results see only the expanded settings.

namespace shardsim {

inline constexpr const char* kConsistencySetting = "/store/replication/consistency";
inline constexpr const char* kDataSizeSetting = "/workload/data_size";
/// The settings that shorthands expand to.
inline constexpr std::array kShorthandTargets{
    "/store/replication/read_quorum", "/store/replication/write_quorum",
    "/store/replication/read_from", "/workload/keys/count"};

/// The descriptions of the shorthands, for `explain`, hints and the JSON Schema.
std::vector<FieldRow> shorthand_rows();

/// Whether one of the two pointers is a shorthand that sets the other.
bool linked_by_shorthand(std::string_view a, std::string_view b);

/// Whether a JSON text has a shorthand as a key, at any depth.
bool mentions_shorthand(std::string_view json);

/// If `pointer` is the read or the write level of a `consistency` that is a single word, turns that
/// word into an object, so that the other level keeps its value.
void split_read_write_consistency(JsonValue& config, std::string_view pointer);

/// Replaces the shorthands in the config of one point, and returns the errors. `swept` has the
/// values that the sweep set. Between a shorthand and its target, the command line overrides the
/// sweep, which overrides the file; setting both in the same source is an error.
std::vector<Problem> expand_shorthands(JsonValue& point, const SweepValues& swept,
                                       const ConfigFile& config);

}  // namespace shardsim
