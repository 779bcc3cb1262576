#pragma once

#include <array>
#include <cstdint>

#include "sim/cluster/node.h"
#include "sim/cluster/ties.h"

namespace shardsim {

/// A node's queue with priorities or load shedding. Priority order serves the highest class first.
///
/// - `deadline` shedding drops a job at dequeue if its client has timed out.
///
/// - `codel` shedding rejects a job at dequeue if it has waited too long. The limit is fixed on
/// arrival: `target` if the queue has not been empty for `interval`, otherwise `interval` (Maurer,
/// Fail at Scale, ACM Queue 13(8), 2015, "onNewRequest"; after Nichols and Jacobson's CoDel, 2012).
///
/// - With priorities, a full queue evicts the oldest job of the lowest class to admit a job of a
/// higher class.
///
/// - A job whose attempt was canceled (see TiedRequests) is dropped at dequeue.
class Node::Discipline {
 public:
  Discipline(const QueueConfig& config, const TiedRequests* ties) : config_(config), ties_(ties) {}
  void set_tied_requests(const TiedRequests* ties) { ties_ = ties; }

  std::uint32_t length() const { return length_; }
  /// Adds a job to the queue; false if the queue refuses it.
  bool try_enqueue(Node& node, Job& job);
  /// Removes and returns the next job to serve; null if none is left.
  Job* dequeue_next_job(Node& node);
  /// Whether the job's attempt was canceled or, with deadline shedding, has expired.
  bool is_canceled_or_expired(const Job& job, Time now) const;
  /// Ends all waiting jobs as lost.
  void fail_all_queued_jobs(Node& node);

 private:
  struct JobList {
    Job* first{};
    Job* last{};
  };
  std::size_t priority_class_of(const Job& job) const;
  static Job* pop_first_job(JobList& list);
  static void reject_job(Node& node, Job& job, JobEnd outcome);

  QueueConfig config_;
  const TiedRequests* ties_;
  Time last_empty_{};
  std::uint32_t length_{};
  std::array<JobList, kPriorities> queues_{};
};

}  // namespace shardsim
