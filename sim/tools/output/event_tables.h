#pragma once

#include <nlohmann/json_fwd.hpp>

#include "sim/tools/output/data_table.h"

namespace shardsim {

/// A row for the baseline and for each event. No rows without events.
DataTable event_effects_table(const nlohmann::ordered_json& metrics,
                              const nlohmann::ordered_json& config);

/// A row for each of the most_affected_operations().
DataTable most_affected_operations_table(const nlohmann::ordered_json& metrics,
                                         const nlohmann::ordered_json& config);

}  // namespace shardsim
