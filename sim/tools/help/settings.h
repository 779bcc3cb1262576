#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/config/explain.h"
#include "sim/scenario/registries.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

/// All settings that a config can have. This includes those that concern several runs, such as
/// `sweep`.
std::vector<FieldRow> setting_rows(const Registries& registries);

/// The names of all settings in dotted form ("cluster.node.queue"), in the order of setting_rows().
std::vector<std::string> setting_names(const Registries& registries);

/// Turns the JSON pointer "/cluster/node/queue" into "cluster.node.queue".
std::string dotted(std::string_view pointer);

/// A table with the value of every setting at the config's first point, and where the value came
/// from.
std::string resolved_table(const ConfigFile& config, const Terminal& terminal);

/// The JSON Schema of configs.
std::string schema_of_configs(const Registries& registries);

}  // namespace shardsim
