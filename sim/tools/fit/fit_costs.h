#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/engine/units.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/fit/measurements.h"

namespace shardsim {

/// What the user has chosen for a config with the costs of his own database.
struct CostChoices {
  MeasuredFiles measured{};
  std::string config{};  ///< the path of the config
  std::uint32_t cores{1};
  std::optional<Rate> rate{};  ///< instead of the highest one from which the costs were learnt
  bool quiet{};
};

/// Learns what requests cost from measurements, writes a config of one such node, and prints how
/// sure the costs are.
void fit_costs(const Session& session, const CostChoices& choices);

}  // namespace shardsim
