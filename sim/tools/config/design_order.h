#pragma once

#include <string>
#include <vector>

#include "sim/tools/results/sweep_points.h"

namespace shardsim {

/// An entry of `designs`.
struct NamedDesign {
  JsonValue name{};
  SweepValues values{};
  JsonValue after{};  ///< the name of the next simpler design; null if it states none

  bool sets(const std::string& setting) const;
  /// A built-in design with `after` was added to a released problem. It is numbered after the
  /// user's designs, whose files keep their names.
  bool is_late_addition() const { return after.is_assumed; }
};

/// The names from simple to elaborate. They keep their order, except that:
///
/// 1. A user's design without cache machines precedes the built-in ones with them.
/// 2. A design directly follows the one that its `after` names.
/// 3. A design precedes all that only add mitigations, caches or its system's mechanisms to it; see
/// SettingTraits.
std::vector<std::string> names_by_simplicity(const std::vector<NamedDesign>& designs);

}  // namespace shardsim
