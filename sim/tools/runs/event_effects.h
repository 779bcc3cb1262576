#pragma once

#include <nlohmann/json_fwd.hpp>

#include "sim/tools/output/data_table.h"

namespace shardsim {

/// Whether a resolved config changes the load or the cluster while it runs.
bool changes_during_run(const nlohmann::ordered_json& config);

/// The events, flash crowds and rate steps of a resolved config, in the form
/// { "at_s": 5, "for_s": 2, "text": "crash node 3" }.
nlohmann::ordered_json config_event_markers(const nlohmann::ordered_json& config);

/// The errors that each event caused, and what the timeline shows from it to the next: the worst
/// p99 and the max CPU of an interval, and the time until the last abnormal interval ends. An
/// interval is abnormal if it has over twice the errors or the p99 of the worst one between the
/// warm-up and the first event, which is the first row. No rows without events.
DataTable event_effects_table(const nlohmann::ordered_json& metrics,
                              const nlohmann::ordered_json& config);

/// For each event that doubles the worst p99 of an operation, the one whose p99 rises the most,
/// with that value before the first event and during this one. No rows with a single operation.
DataTable most_affected_operations_table(const nlohmann::ordered_json& metrics,
                                         const nlohmann::ordered_json& config);

}  // namespace shardsim
