#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>

#include "sim/config/renamed.h"

// The names that configs and command lines no longer accept, each with its successor. Errors name
// the successor, and migrate() in sim/tools/stored writes it into stored files.

namespace shardsim {

/// Only the last segment of a setting may differ from its successor's.
std::span<const Renamed> removed_settings();
/// The pointers begin with "/metrics".
std::span<const Renamed> removed_metrics();

/// The settings that only turned on what now always applies.
inline constexpr auto kDroppedSettings = std::to_array<std::string_view>(
    {"/store/warm_node_caches", "/time_series/sizing_guide", "/workload/history/follows_skew"});

/// A value of a choice. `setting` is a JSON pointer without the indexes of lists.
struct RemovedValue {
  std::string_view setting;
  std::string_view before;
  std::string_view now;
};
inline constexpr auto kRemovedValues = std::to_array<RemovedValue>({
    {"/orders/by_customer", "later", "async"},
    {"/orders/by_order", "later", "async"},
    {"/orders/by_time", "later", "async"},
    {"/video/by_creator", "later", "async"},
    {"/video/by_tag", "later", "async"},
    {"/video/by_creator_and_tag", "later", "async"},
    {"/table/indexes/kind", "later", "async"},
});

// Each returns the end of an error message, `; it is now "SUCCESSOR"`, or nothing for other names.

/// For the JSON pointer of a setting or a metric.
std::string removed_path_hint(std::string_view pointer);
/// For a value of the setting with this JSON pointer.
std::string removed_value_hint(std::string_view setting, std::string_view value);
/// For an option of the command line, such as "--objective".
std::string removed_option_hint(std::string_view option);

/// A JSON pointer or a dotted path as a pointer without the indexes of lists. "~1" separates
/// segments too, as in a pointer into a sweep's grid.
std::string pointer_without_indexes(std::string_view path);

}  // namespace shardsim
