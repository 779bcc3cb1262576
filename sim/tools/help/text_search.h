#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/tools/help/explainer.h"

namespace shardsim {

std::string lowercase(std::string_view text);

/// The lowercase word stems of a text, each between spaces: " hot partit " for "Hot partitions".
/// Empty if the text has no letters or digits.
std::string search_key(std::string_view text);

/// Searches settings, their values, metrics and built-in scenarios, and returns the best few of
/// each kind that `shown` does not have. A match contains every word of the query. A word in its
/// name counts more than one in its description, and the whole phrase counts most, above all at the
/// start of the name.
Explanation search_descriptions(const std::string& query, std::span<const FieldRow> settings,
                                std::span<const MetricName> metrics,
                                std::span<const Explanation> shown);

}  // namespace shardsim
