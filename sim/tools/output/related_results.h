#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

// How a report of several results divides them into sections, and names those.

namespace shardsim {

/// Groups single results by their resolved configs; returns indices in ascending order. Results
/// are compared if they have the same name, system and kinds of events and faults, and no different
/// `questions`. Results without events join those with events only as their one baseline: if all
/// else but the duration is equal, and no other kind of event claims them.
std::vector<std::vector<std::size_t>> group_related_results(
    const std::vector<nlohmann::ordered_json>& configs, const std::vector<std::string>& questions);

/// Gives sections with the same question, or else name, a `title` that also names their `paths`.
void add_distinct_titles(std::vector<nlohmann::ordered_json>& sections,
                         const std::vector<std::string>& paths);

}  // namespace shardsim
