#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/config/overridden_values.h"

namespace shardsim {

/// Finds the stated values that are overridden or have no effect: at all points, or at all points
/// of the challenge that sets or overrides them.
class UnusedSettings {
 public:
  explicit UnusedSettings(const ConfigFile& config) : config_(config) {}

  /// Adds a point, with the reader's warnings about settings without effect.
  void add(const Point& point, const std::vector<Problem>& without_effect,
           const OverriddenValues& overridden);

  /// Warnings, and notes on what the user need not remove: inherited values, those that are
  /// overridden deliberately, and those that may apply to points that a selection omits.
  std::vector<Problem> problems(bool is_selection) const;

 private:
  struct Unused {
    Problem problem{};
    bool is_overridden{};
    std::size_t points{};
    std::size_t last_point{};
  };
  void count(const std::string& challenge, const std::string& target, Unused unused);

  const ConfigFile& config_;
  std::map<std::string, std::size_t> points_;  ///< by challenge; "" counts all
  /// By challenge, setting, and what tells its overridden values apart.
  std::map<std::tuple<std::string, std::string, std::string>, Unused> unused_;
};

}  // namespace shardsim
