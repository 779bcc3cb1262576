#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/node.h"
#include "sim/engine/distribution.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"
#include "tests/oracles/batch_means.h"

namespace shardsim {

/// Compares the fraction of a series that exceeds a threshold with its theoretical value.
inline void expect_share_above(const std::vector<double>& series, double threshold, double theory,
                               const char* what) {
  std::vector<double> above;
  above.reserve(series.size());
  for (const double x : series) above.push_back(x > threshold ? 1 : 0);
  expect_mean(above, theory, what, 0.15);
}

/// A queueing station: a node that serves customers and records the outcome for each.
struct Station {
  Simulation simulation;
  Node node;
  RandomStream arrivals{11, Purpose::arrival};
  RandomStream services{11, Purpose::service};
  std::vector<double> waits;     ///< queue waits in seconds
  std::vector<double> sojourns;  ///< wait plus service time, in seconds
  std::vector<double> refused;   ///< by customer: 1 if the queue was full, otherwise 0
  explicit Station(std::uint32_t servers, std::uint32_t queue = 1'000'000, Duration wake = {})
      : node(simulation, NodeId{0}, {.servers = servers, .queue = queue, .wake = wake}) {}
};

inline Process customer(Simulation& s, Station& at, Duration demand) {
  const Time came = s.now();
  Node::Job job = at.node.serve(demand);
  const bool served = co_await job;
  at.refused.push_back(served ? 0 : 1);
  if (!served) co_return;
  at.waits.push_back(seconds(job.queue_time()));
  at.sojourns.push_back(seconds(s.now() - came));
}

/// Generates `n` arrivals with exponential interarrival times of the given mean.
inline Process source(Simulation& s, Station& at, Duration gap, Distribution service,
                      std::uint64_t n) {
  const Durations gaps{Distribution::exponential(static_cast<double>(gap.count()))};
  const Durations demands{service};
  for (std::uint64_t i = 0; i < n; ++i) {
    co_await s.delay(gaps.draw(at.arrivals.bits({i}).a));
    customer(s, at, demands.draw(at.services.bits({i}).a));
  }
}

}  // namespace shardsim
