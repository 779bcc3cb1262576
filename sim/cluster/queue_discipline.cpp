#include "sim/cluster/queue_discipline.h"

namespace shardsim {

std::size_t Node::Discipline::priority_class_of(const Job& job) const {
  if (config_.order == QueueOrder::fifo) return 0;
  // A replicated write is urgent, unless it follows the reply to its request, as a fan-out does.
  const bool follows_reply = job.context_ != nullptr &&
                             job.context_->priority == Priority::background &&
                             job.context_->origin != kBackgroundWork;
  if (job.replicates_ && !follows_reply) return static_cast<std::size_t>(Priority::write);
  return static_cast<std::size_t>(job.context_ == nullptr ? Priority::background
                                                          : job.context_->priority);
}

bool Node::Discipline::is_canceled_or_expired(const Job& job, Time now) const {
  const JobContext* context = job.context_;
  if (context == nullptr) return false;
  if (config_.shedding == Shedding::deadline && now >= context->deadline) return true;
  return ties_ != nullptr && context->tie != JobContext::kNoTie && ties_->is_canceled(*context);
}

Node::Job* Node::Discipline::pop_first_job(JobList& list) {
  Job* job = list.first;
  list.first = job->next_;
  if (list.first == nullptr) list.last = nullptr;
  return job;
}

// A queued job's process is resumed by an event, as after a service.
void Node::Discipline::reject_job(Node& node, Job& job, JobEnd outcome) {
  job.end_ = outcome;
  job.queued_ = node.simulation_->now() - job.arrived_;
  job.service_ = Duration{0};
  node.simulation_->schedule(node.simulation_->now(), job.process);
}

bool Node::Discipline::try_enqueue(Node& node, Job& job) {
  const std::size_t own = priority_class_of(job);
  if (length_ == 0) last_empty_ = node.simulation_->now();
  if (length_ >= node.queue_limit_for(job)) {
    ++node.counters_.rejected;
    std::size_t lowest = 0;
    while (lowest < own && queues_[lowest].first == nullptr) ++lowest;
    if (lowest == own) return false;
    reject_job(node, *pop_first_job(queues_[lowest]), JobEnd::rejected);
    --length_;
    --node.waiting_;
  }
  JobList& list = queues_[own];
  if (list.last == nullptr) {
    list.first = &job;
  } else {
    list.last->next_ = &job;
  }
  list.last = &job;
  ++length_;
  ++node.waiting_;
  node.announce_queued_job(job, length_);
  return true;
}

Node::Job* Node::Discipline::dequeue_next_job(Node& node) {
  const Time now = node.simulation_->now();
  for (std::size_t i = kPriorities; length_ > 0; --i) {
    JobList& list = queues_[i - 1];
    while (list.first != nullptr) {
      Job* job = pop_first_job(list);
      --length_;
      --node.waiting_;
      if (is_canceled_or_expired(*job, now)) {
        ++node.counters_.dropped;
        reject_job(node, *job, JobEnd::dropped);
        continue;
      }
      if (config_.shedding == Shedding::codel && !job->replicates_) {
        // The limit is fixed at the job's arrival. last_empty_ is unchanged since then, because the
        // job has been in the queue.
        const bool standing = job->arrived_ - last_empty_ > config_.interval;
        if (now - job->arrived_ > (standing ? config_.target : config_.interval)) {
          ++node.counters_.shed;
          reject_job(node, *job, JobEnd::rejected);
          continue;
        }
      }
      return job;
    }
  }
  return nullptr;
}

void Node::Discipline::fail_all_queued_jobs(Node& node) {
  length_ = 0;
  for (JobList& list : queues_) {
    while (list.first != nullptr) reject_job(node, *pop_first_job(list), JobEnd::lost);
  }
}

}  // namespace shardsim
