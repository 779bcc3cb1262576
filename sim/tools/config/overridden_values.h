#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/engine/error.h"

namespace shardsim {

/// A value that has lost to another.
struct OverriddenValue {
  std::string setting{};
  JsonValue value{};
  std::string winning_setting{};
  JsonValue winner{};
  /// The setting that `value` would have given, if it is a shorthand or a preset; otherwise empty.
  std::string target{};
  bool is_against_precedence{};  ///< the winner leaves no room for it, whatever their origins

  /// Whether the user meant it: overriding is the purpose of an option, of an extending config, and
  /// of a config's own designs and challenges.
  bool is_deliberate() const;
  /// A note if it is deliberate, and otherwise a warning. `challenge` may be empty.
  Problem problem(const std::string& file, const std::string& challenge = {}) const;
};

using OverriddenValues = std::vector<OverriddenValue>;

/// Calls `write`, which gives `setting` this value in `config`, and appends what that overrides.
void record_overridden_values(const JsonValue& config, const std::string& setting,
                              const JsonValue& value, OverriddenValues& overridden,
                              const std::function<void()>& write);

}  // namespace shardsim
