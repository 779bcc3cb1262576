#pragma once

#include <algorithm>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shardsim {

/// The values of some settings, which select the points of a sweep that have them. Settings are
/// JSON pointers, and values are compact JSON text.
using Selection = std::vector<std::pair<std::string, std::string>>;

/// The setting that names a point of a sweep. Points without a name are labeled by their swept
/// settings.
inline constexpr std::string_view kPointName = "/name";
/// The setting that names a point's challenge, and the challenge that changes nothing.
inline constexpr std::string_view kChallengeName = "/challenge/name";
inline constexpr std::string_view kNormalChallenge = "normal";

inline Selection without_challenge(Selection point) {
  std::erase_if(point, [](const auto& value) { return value.first == kChallengeName; });
  return point;
}

/// The selection's value for a setting; null where the selection does not name the setting.
const std::string* selected_value(const Selection& selection, std::string_view setting_pointer);

/// Whether both texts are the same JSON value. Numbers are compared by value, everything else
/// literally.
bool same_value(std::string_view json_a, std::string_view json_b);

/// Whether a point with these `point_values` has all values of `selection`.
bool selection_matches_sweep_point(const Selection& selection, const Selection& point_values);

/// The selection as a JSON object of settings and values.
nlohmann::ordered_json selection_json(const Selection& selection);

/// Appends a name to a list of settings or metrics, unless the list has it.
inline void append_unique(std::vector<std::string>& names, const std::string& name) {
  if (!std::ranges::contains(names, name)) names.push_back(name);
}

// Labels for summaries and tables.

std::string join_with_commas(const std::vector<std::string>& items);
/// "a, b and c"
std::string join_with_and(const std::vector<std::string>& items);

/// Writes a JSON value without quotes and braces: `ring` for "ring", `front cache, entries 1000`
/// for { "kind": "front_cache", "entries": 1000 }, `none` for an empty list.
std::string value_text(std::string_view json);
/// Like value_text(), but a list of the user's own names, such as columns, keeps its underscores.
std::string setting_value_label(std::string_view setting, std::string_view json);

/// Writes a selection in short, as in "ring, nodes 20, after 5ms". A quantity follows the name of
/// its setting; a word stands alone. A point with a name is called by it.
std::string selection_text(const Selection& selection);
/// Prefixes a sweep point's label with a preposition: "with 3 replicas", or "at 3h".
std::string prefix_label_with_preposition(const std::string& sweep_point_label);

/// Writes a selection with the name of every setting, as in "strategy ring, nodes 20".
std::string full_selection_text(const Selection& selection);

}  // namespace shardsim
