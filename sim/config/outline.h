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

/// One setting of a config, with the settings inside it. The JSON Schema, `explain`, completion and
/// resolved configs are made from this tree.
struct OutlineNode {
  enum class Kind : std::uint8_t {
    boolean,
    integer,
    real,
    text,
    quantity,      ///< a number, or text with a unit; `type` names the quantity
    distribution,  ///< a quantity, or a random one: { "exponential": … }
    count_or_all,  ///< a whole number, "auto" or "all"
    rate_steps,    ///< a rate, a list of steps, or the name of a file that has them
    choice,
    numbers,  ///< a list of whole numbers
    names,    ///< a list of words or whole numbers
    shares,
    object,
    list,    ///< a list of objects; `children` are the fields of one
    family,  ///< a choice as in Fields::family(); `members` has the fields of each alternative
    /// A list of such choices. In outline_as_chosen(), `members` has the fields of each element of
    /// the list, beginning with the tag.
    families,
    keyed,  ///< a choice whose name is the only key of an object: { "zipf": … }
    json,   ///< any other JSON, which `form` describes; `children` are the fields inside
  };
  std::string name{};
  Kind kind{Kind::object};
  std::string type{};  ///< "duration", "size", "rate", "bandwidth", "whole number" …
  std::string
      unit{};  ///< the quantity of a value with a unit: "duration", "size", "rate" or "bandwidth"
  std::string meaning{};
  std::optional<JsonValue>
      value{};  ///< the value that the struct has now; nullopt for a setting that may be missing
  std::string range{};  ///< the allowed values in words, e.g. "1 to 65536"
  std::optional<double>
      least{};  ///< the smallest number that is allowed, in the base unit of the quantity
  std::optional<double> most{};
  bool above{};  ///< `least` itself is not allowed
  JsonForm form{};
  std::string tag{};
  std::size_t chosen{};
  /// The allowed words, with their meanings.
  std::vector<std::pair<std::string, std::string>> options{};
  std::vector<OutlineNode> children{};
  std::vector<std::vector<OutlineNode>>
      members{};  ///< for a choice among alternatives: the fields of each, ordered as `options`
};

/// The whole description, with the fields of every alternative. To get them, this selects each
/// alternative in turn, which changes the described structs. So pass structs that are not needed
/// afterwards.
OutlineNode outline(const Fields::Describe& describe);

/// The names of the fields that `describe` names directly, without those inside them.
std::vector<std::string> top_names(const Fields::Describe& describe);

/// The description with only those alternatives that the structs have chosen now. The described
/// structs stay as they are.
OutlineNode outline_as_chosen(const Fields::Describe& describe);

}  // namespace shardsim
