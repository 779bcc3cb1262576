#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <vector>

#include "sim/config/fields.h"
#include "sim/config/json_value.h"
#include "sim/config/nearest.h"
#include "sim/config/outline.h"
#include "sim/config/reader.h"
#include "sim/engine/error.h"

namespace shardsim {

/// Collects the errors of a config, each with the source location of the value that is wrong.
struct ConfigErrors {
  const std::string& file;
  std::vector<Problem>& list;

  void add(const JsonValue& value, std::string setting, std::string what,
           std::string instead = {}) const {
    list.push_back({Problem::Kind::error, std::move(setting), std::move(what), std::move(instead),
                    value_origin_text(value, file)});
  }
};

// The settings that span several runs: the sweep, the SLO, the ranking and the expectations.
// Scenario has those of a single run. Each member is the raw JSON, or null if it is not set.

struct TopSettings {
  const JsonValue* sweep{};  ///< read by sweep_points()
  const JsonValue* replications{};
  const JsonValue* source{};
  const JsonValue* answer{};     ///< read by AnswerTemplate
  const JsonValue* objective{};  ///< read by read_objective()
  const JsonValue* rank_by{};
  const JsonValue* matters{};
  const JsonValue* show{};     ///< read by read_metrics()
  const JsonValue* expect{};   ///< read by read_expectations()
  const JsonValue* extends{};  ///< read by merge_extended_configs()
  const JsonValue* designs{};  ///< read by apply_designs()
  const JsonValue* design{};
  const JsonValue* challenges{};  ///< read by read_challenges()
  const JsonValue* select{};      ///< read by PointSelector
  const JsonValue* origins{};     ///< read by restore_stored_origins()
  const JsonValue* strengths{};   ///< read by apply_strength()
  const JsonValue* headroom{};
  const JsonValue* timeline{};  ///< read by read_timeline()

  void describe(Fields& f);
};

struct SweepSettings {
  const JsonValue* grid{};
  const JsonValue* zip{};
  const JsonValue* list{};
  const JsonValue* also{};
  const JsonValue* names{};
  const JsonValue* baseline{};
  const JsonValue* columns{};

  void describe(Fields& f);
};

inline constexpr const char* kTimelineSetting = "/timeline";
inline constexpr const char* kSelectedDesigns = "/select/designs";
inline constexpr const char* kSelectedChallenges = "/select/challenges";
inline constexpr const char* kQuickSelection = "/select/quick";

struct SelectSettings {
  const JsonValue* designs{};
  const JsonValue* challenges{};
  const JsonValue* quick{};

  void describe(Fields& f);
};

/// The fields of an entry of `expect`.
struct ExpectSettings {
  const JsonValue* metric{};
  const JsonValue* of{};
  const JsonValue* than{};
  const JsonValue* at_most{};
  const JsonValue* at_least{};
  const JsonValue* equals{};
  const JsonValue* at_most_times{};
  const JsonValue* at_least_times{};
  const JsonValue* published{};

  void describe(Fields& f);
};

/// Reads the members of `object` into one of these structs. Unknown keys are ignored.
template <DescribesFields Struct>
Struct settings_in(const JsonValue& object) {
  Struct settings;
  read_fields(object, "", [&](Fields& f) { f.add(settings); });
  return settings;
}

/// The config keys of one of these structs, in declaration order.
template <DescribesFields Struct>
std::vector<std::string> names_of_fields() {
  Struct blank;
  return top_level_field_names([&](Fields& f) { f.add(blank); });
}

/// The error for a key that is not one of the struct's.
template <DescribesFields Struct>
std::string unknown_key_message(const std::string& key) {
  const std::vector<std::string> keys = names_of_fields<Struct>();
  return fmt::format("there is no such key; one of {}{}", fmt::join(keys, ", "),
                     did_you_mean(key, keys));
}

}  // namespace shardsim
