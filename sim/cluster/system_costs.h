#pragma once

#include <cstdint>
#include <optional>

#include "sim/engine/units.h"

namespace shardsim {

/// How a system's default service times differ from those of a database preset.
struct SystemCosts {
  // These replace the costs of the system's own database, unless the config names one.
  std::optional<Duration> read{};  ///< `get` and `scan`
  std::optional<Duration> append{};
  /// A write is a transaction of this many statements, each at the `put` of any database.
  std::uint32_t statements_per_write{1};
};

}  // namespace shardsim
