#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/config/fields.h"
#include "sim/config/json_value.h"

namespace shardsim {

/// A node in the tree of settings. The JSON Schema, `explain`, shell completion and resolved
/// configs are generated from this tree.
struct OutlineNode {
  enum class Kind : std::uint8_t {
    boolean,
    integer,
    real,
    text,
    quantity,      ///< a number or a string with a unit; see `type`
    distribution,  ///< a constant or a distribution: { "exponential": … }
    count_or_all,  ///< an integer, "auto" or "all"
    count_or_percent,
    rate_steps,  ///< a rate, a list of rate steps, or a file name
    choice,
    numbers,  ///< a list of integers
    names,    ///< a list of names or integers
    shares,
    object,
    list,    ///< a list of objects; `children` are the fields of an element
    family,  ///< a tagged union, see Fields::family(); `members` has each one's fields
    /// A list of tagged unions. In build_selected_settings_tree(), `members` has the fields of
    /// each list element, starting with the tag.
    families,
    keyed,  ///< a tagged union whose tag is the only key: { "zipf": … }
    json,   ///< raw JSON described by `form`; `children` are its nested fields
    /// Objects under user-chosen names, see Fields::named_objects(). `children` are the fields of
    /// one object, and `tag` is its short form. In build_selected_settings_tree(), `options`
    /// has the names and `members` the fields of each.
    named,
  };
  std::string name{};
  Kind kind{Kind::object};
  std::string type{};  ///< "duration", "size", "rate", "bandwidth", "whole number" …
  std::string unit{};  ///< the kind of quantity: "duration", "size", "rate" or "bandwidth"
  std::string meaning{};
  std::optional<JsonValue> value{};  ///< current value; nullopt for an unset optional setting
  std::string range{};               ///< allowed range as text, e.g. "1 to 65536"
  std::optional<double> least{};     ///< minimum, in the base unit; `most` is the maximum
  std::optional<double> most{};
  bool above{};  ///< the minimum is exclusive
  JsonForm form{};
  std::string tag{};
  std::size_t chosen{};
  /// The allowed enum values or alternatives, each with its description.
  std::vector<std::pair<std::string, std::string>> options{};
  std::vector<OutlineNode> children{};
  /// The fields of each alternative, in the order of `options`.
  std::vector<std::vector<OutlineNode>> members{};
  /// What Fields::role() declared for the fields of an object.
  std::vector<std::pair<std::string, SettingRole>> roles{};
  Bytes min_plausible{};  ///< see Fields::plausible_from()
};

/// The full tree of settings, including the fields of every alternative. Selects each alternative
/// in turn, which modifies the described structs, so pass scratch copies.
OutlineNode build_settings_tree(const Fields::Describe& describe);

/// The names of the top-level fields that `describe` declares.
std::vector<std::string> top_level_field_names(const Fields::Describe& describe);

/// The tree of settings with only the currently selected alternatives. Does not modify the
/// described structs.
OutlineNode build_selected_settings_tree(const Fields::Describe& describe);

}  // namespace shardsim
