#pragma once

#include <cstdint>

#include "sim/tools/config/config_file.h"

// Settings that a point of a sweep needs so that it means what its config means.

namespace shardsim {

/// If the point has a `data_size` and another replication factor than the `unswept` config, makes
/// the size refer to the latter, and returns that factor. Otherwise returns 0.
std::uint32_t keep_records_of_data_size(JsonValue& point, const JsonValue& unswept,
                                        const ConfigFile& config);

/// If the point has a `node_rate` and other cores than the `unswept` config, restates the rate per
/// core of the latter, and returns these cores. Otherwise returns 0. Throws UsageError if they are
/// only assumed.
std::uint32_t keep_core_speed_of_node_rate(JsonValue& point, JsonValue unswept);

/// If classes give every node its cores, replaces the cores that a built-in problem assumes by the
/// fewest of any class. Nodes that join then resemble the others.
void take_assumed_cores_from_classes(JsonValue& point);

}  // namespace shardsim
