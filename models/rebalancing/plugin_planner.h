#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "models/rebalancing/planners.h"

namespace shardsim {

class PluginConnection;
struct Plugin;

/// One run's instance of a planner plug-in, which starts at the first round. Unlike a built-in
/// planner, it may keep state between rounds and may make moves that worsen the balance.
class PluginPlanner {
 public:
  /// `balanced_by` is the value of the setting `by`, and must outlive this object.
  PluginPlanner(const Plugin& plugin, std::string_view balanced_by, std::uint64_t seed);
  ~PluginPlanner();

  /// Requests the moves of one round and checks that each is legal. Throws PluginError, which names
  /// the round and the cause.
  std::vector<PlannedMove> request_moves_from_plugin(const PlannerInput& input);

 private:
  std::string format_request(const PlannerInput& input) const;

  const Plugin& plugin_;
  std::string_view balanced_by_;
  std::uint64_t seed_;
  std::uint64_t round_{};
  std::unique_ptr<PluginConnection> connection_;
};

/// The registry entry of a plug-in. Its `plan` calls PlannerInput::plugin.
PlannerKind planner_kind_of(const Plugin& plugin);

}  // namespace shardsim
