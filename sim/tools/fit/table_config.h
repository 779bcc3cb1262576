#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/records/file_profile.h"
#include "sim/tools/fit/fit_config.h"

// The parts of a fitted config that are specific to the table system.

namespace shardsim {

/// The `table` section. Comments mark what the file can't tell.
std::string format_table_section(const FileProfile& facts, const FitChoices& choices);
/// The members of `workload.mix`.
std::string format_query_mix(const FileProfile& facts);
/// The `sweep` section, after a comma. It compares the candidate keys or, if there is only one and
/// it has a large tenant, the ways to isolate that. Empty if there is nothing to compare.
std::string format_shard_key_sweep(const FileProfile& facts, std::uint32_t nodes);
/// What the section's comments say, for the terminal.
std::vector<std::string> table_assumptions(const FileProfile& facts);

}  // namespace shardsim
