#include <sim/cluster/node.h>
#include <sim/engine/process.h>
#include <sim/metrics/histogram.h>

namespace node_example {

using namespace shardsim;

/// A queue of one's own: a job at a node, and how long it waited there.
Process customer(Simulation& simulation, Node& node, Time at, Duration work, Histogram& waits) {
  co_await simulation.until(at);
  Node::Job job = node.serve(work);
  if (co_await job) waits.add(job.queue_time());
}

}  // namespace node_example
