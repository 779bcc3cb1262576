#pragma once

#include <array>
#include <cstdint>

#include "sim/cluster/node.h"
#include "sim/cluster/ties.h"

namespace shardsim {

/// The queue of a node that does more than first come, first served. It may serve jobs by priority,
/// the most urgent class first, and it may drop jobs that are not worth serving.
///
/// - `deadline`: drops a job at its turn where its client has given up.
///
/// - `codel`: refuses a job at its turn where it has waited too long. Its limit is set when it
/// arrives: `target` if the queue has not been empty for `interval`, otherwise `interval` (Maurer,
/// Fail at Scale, ACM Queue 13(8), 2015, "onNewRequest"; after Nichols and Jacobson's CoDel, 2012).
///
/// - With priorities, a full queue refuses the oldest job of the least urgent class to make room
/// for a more urgent one.
///
/// - A job whose attempt was cancelled (see Ties) is dropped at its turn.
class Node::Discipline {
 public:
  Discipline(const QueueConfig& config, const Ties* ties) : config_(config), ties_(ties) {}
  void use(const Ties* ties) { ties_ = ties; }

  /// Adds a job to the queue; false where the queue refuses it.
  bool put(Node& node, Job& job);
  /// Removes and returns the next job to serve; null where none is left.
  Job* take(Node& node);
  /// Whether nobody waits for the job's result any more.
  bool is_obsolete(const Job& job, Time now) const;
  /// Ends all waiting jobs as lost.
  void lose_all(Node& node);

 private:
  struct JobList {
    Job* first{};
    Job* last{};
  };
  std::size_t priority_class_of(const Job& job) const;
  static Job* pop(JobList& list);
  static void refuse(Node& node, Job& job, JobEnd how);

  QueueConfig config_;
  const Ties* ties_;
  Time last_empty_{};
  std::array<JobList, kPriorities> queues_{};
};

}  // namespace shardsim
