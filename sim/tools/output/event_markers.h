#pragma once

#include <nlohmann/json_fwd.hpp>

namespace shardsim {

/// Whether a resolved config changes the load or the cluster while it runs.
bool changes_during_run(const nlohmann::ordered_json& config);

/// The events, flash crowds and rate steps of a resolved config, in the form
/// { "at_s": 5, "for_s": 2, "text": "crash node 3" }.
nlohmann::ordered_json config_event_markers(const nlohmann::ordered_json& config);

}  // namespace shardsim
