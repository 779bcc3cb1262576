#pragma once

#include <string>
#include <vector>

#include "sim/tools/fit/fit_config.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// The system that --system names; null for an empty name. Throws UsageError if it is unknown.
const SystemKind* system_by_name(const std::string& name, const Registries& registries);

/// Words that identify a key column, in order of preference: those of `chosen`, which may be null,
/// then those of all systems, interleaved.
std::vector<std::string> key_column_words(const SystemKind* chosen, const Registries& registries);

/// Writes the config for a data file, and returns its assumptions and the commands to run next. A
/// null `system` is detected. Throws UsageError if that fails, or if the choices don't suit the
/// file.
Document write_fitted_config(const FileProfile& facts, const SystemKind* system,
                             const FitChoices& choices, const Registries& registries);

}  // namespace shardsim
