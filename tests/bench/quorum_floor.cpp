// The floor program of tests/bench/speed: the events of thousand_nodes without its metrics,
// timeouts and failures.
#include "tests/bench/quorum_floor.h"

#include <iostream>

int main() {
  constexpr std::uint32_t kNodes = 1000;
  constexpr double kRequestsPerSecond = 2e6;
  constexpr double kSeconds = 1.5;
  shardsim::floors::QuorumFloor floor{kNodes, kRequestsPerSecond, kSeconds};
  floor.run();
  std::cout << floor.requests() << " requests, " << floor.events() << " events\n";
}
