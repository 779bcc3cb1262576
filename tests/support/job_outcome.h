#pragma once

#include "sim/cluster/node.h"

namespace shardsim {

/// The outcome of a node job, kept for inspection after the job is destroyed.
struct JobOutcome {
  JobEnd end{JobEnd::served};
  Duration queued{};

  JobOutcome() = default;
  explicit JobOutcome(const Node::Job& job) : end(job.end()), queued(job.queue_time()) {}
};

}  // namespace shardsim
