#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/explain.h"
#include "sim/scenario/registries.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/document.h"
#include "sim/tools/results/metric_labels.h"

// The names that a config can use, for `list`, `schema`, `explain`, `check` and shell completion.

namespace shardsim {

/// All settings that a config can have, including TopSettings and shorthands, without aliases.
std::vector<FieldRow> setting_rows(const Registries& registries);

/// The dotted names ("cluster.node.queue") of setting_rows(), followed by their aliases.
std::vector<std::string> setting_names(const Registries& registries);

/// The names of all strategies, systems, studies and workload parts, and setting_names().
std::vector<std::string> component_and_setting_names(const Registries& registries);

/// The value of every setting at the config's first point, and its origin.
Document resolved_settings_document(const ConfigFile& config);

/// The JSON Schema of configs, including shorthands and aliases.
std::string schema_of_configs(const Registries& registries);

/// A line of `shardsim list`.
struct ListEntry {
  std::string name;
  std::string summary;
  std::string kind{};  ///< such as "preset"; empty if all entries of the list are of one kind
};

/// The list with this name, except for the gallery. Throws UsageError if there is none.
std::vector<ListEntry> entries_for_list_command(const std::string& list_name,
                                                const Registries& registries);

/// The output of `list`: wrapped on a terminal, and one line per entry in a pipe, for grep.
Document list_command_document(const std::vector<ListEntry>& entries, const Terminal& terminal);
nlohmann::ordered_json list_command_json(const std::vector<ListEntry>& entries);

/// A table that is never shortened or folded, whatever the width of the terminal.
Document untruncated_table_document(DataTable table, std::size_t indent = 0);

}  // namespace shardsim
