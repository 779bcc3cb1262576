#pragma once

#include <nlohmann/json_fwd.hpp>

namespace shardsim {

/// The data that a report's figures need of a single run: the load of each node, the run over time,
/// and the events. `metrics` and `config` are those of the result. `missing` lists what can't be
/// shown since the result lacks a part of it.
nlohmann::ordered_json shown_of_run(const nlohmann::ordered_json& metrics,
                                    const nlohmann::ordered_json& config);

}  // namespace shardsim
