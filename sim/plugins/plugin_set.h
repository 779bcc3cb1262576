#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "sim/plugins/plugin.h"
#include "sim/plugins/plugin_placement.h"
#include "sim/scenario/registries.h"

namespace shardsim {

/// The values of --planner, --placement and --plugin-timeout.
struct PluginOptions {
  std::vector<std::string> planners{};  ///< each NAME=COMMAND
  std::vector<std::string> placements{};
  double timeout_s{30};
};

/// The plug-ins of one command. Only the command line names programs, because configs and results
/// are passed around. No process starts before a run needs it.
class PluginSet {
 public:
  /// Throws UsageError if an option is malformed, a name is taken or a program is missing.
  PluginSet(const PluginOptions& options, Registries built_in);
  PluginSet(const PluginSet&) = delete;
  PluginSet& operator=(const PluginSet&) = delete;

  /// The built-in registries with the plug-ins added; they refer to this object.
  const Registries& registries() const { return registries_; }

 private:
  Registries registries_;
  std::deque<Plugin> planners_;
  std::deque<PluginPlacementStrategy> placements_;
};

/// Splits a command into words by the quoting rules of a POSIX shell, without any expansion. Throws
/// UsageError if a quote is not closed.
std::vector<std::string> split_command_words(std::string_view command);

}  // namespace shardsim
