#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

/// Prints the load of the nodes while a run goes on: one line for each twentieth of the run, in
/// which each node has a column as high as the node was busy. Where there are more nodes than
/// columns, a column shows the busiest of several nodes, which are beside each other in their
/// racks: so the outage of a place is a gap.
class LiveLoad {
 public:
  explicit LiveLoad(const Terminal& terminal) : terminal_(terminal) {}

  /// Returns the lines that are due since the last call, each with its line break. Mostly there are
  /// none.
  std::string due(const RunProgress& progress);

 private:
  struct Load {
    NodeId node{};
    RackId rack{};
    double busy{};  ///< the share of the time for which the servers of the node were busy
    bool there{};   ///< the node is up and belongs to the cluster
  };
  std::vector<Load> loads_since_last(const RunProgress& progress);

  const Terminal& terminal_;
  int lines_{};
  Duration last_{};
  std::vector<Duration> busy_;  ///< of each node, when the last line was printed
};

}  // namespace shardsim
