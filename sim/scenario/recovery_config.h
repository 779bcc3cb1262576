#pragma once

#include <string>
#include <vector>

#include "sim/config/fields.h"

namespace shardsim {

/// The name of what happens at a time.
struct EventName {
  Duration at{};
  std::string name{};
  void describe(Fields& f);
};

/// The `recovery` section of a config, which the tools write from `timeline` and the SLO.
struct RecoveryConfig {
  bool on{};  ///< whether the config has the section
  std::vector<std::string> slo{};
  std::vector<EventName> names{};
  bool ends_run{};
  void describe(Fields& f);
  /// Whether the run plays a `timeline`, whose designs are ranked by their recovery.
  bool is_timeline() const { return !names.empty(); }
};

}  // namespace shardsim
