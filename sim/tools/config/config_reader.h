#pragma once

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Reads the root object of a config into `config`, whose file, folder and registries must be set.
/// Expands the sweep and its replications into points, and validates everything. Appends errors to
/// `errors`; if there are any, `config` must not be used.
void read_config(ConfigFile& config, const JsonValue& root, const ConfigOverrides& overrides,
                 std::vector<Problem>& errors);

/// The config without the `expect` and `answer` that ConfigOverrides::built_in drops.
JsonValue without_expectations_and_answer(JsonValue root, const ConfigOverrides& overrides);

}  // namespace shardsim
