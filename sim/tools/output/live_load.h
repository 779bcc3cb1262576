#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

/// The output of --live: a line per twentieth of the run, with a column per node for its CPU
/// utilization. If there are more nodes than columns, a column shows the max of several nodes from
/// the same racks, so that a rack or zone outage appears as a gap.
class LiveLoad {
 public:
  explicit LiveLoad(const Terminal& terminal) : terminal_(terminal) {}

  /// The lines that are due since the last call, each with its line break; usually none.
  std::string take_due_lines(const RunProgress& progress);

  // Compatibility aliases.
  std::string due(const RunProgress& progress) { return take_due_lines(progress); }

 private:
  struct Load {
    NodeId node{};
    RackId rack{};
    double busy{};  ///< CPU utilization since the last line
    bool up{};      ///< the node is up and belongs to the cluster
  };
  std::vector<Load> sample_node_utilizations(const RunProgress& progress);

  const Terminal& terminal_;
  int lines_{};
  Duration last_{};
  std::vector<Duration> busy_;  ///< per node: its total CPU time at the last line
};

}  // namespace shardsim
