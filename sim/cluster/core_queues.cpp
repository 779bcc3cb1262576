#include "sim/cluster/core_queues.h"

#include <utility>

#include "sim/cluster/node_storage.h"
#include "sim/engine/random.h"

namespace shardsim {

Node::CoreQueues::CoreQueues(Node& node, std::uint32_t cores_per_shard)
    : node_(node), cores_per_shard_(cores_per_shard) {
  add_shards_for_new_cores();
}

void Node::CoreQueues::add_shards_for_new_cores() {
  const std::size_t count = node_.setup_.servers / cores_per_shard_;
  shards_.resize(count, Shard{*node_.discipline_});
  busy_times_.resize(count);
}

void Node::CoreQueues::set_tied_requests(const TiedRequests* ties) {
  for (Shard& shard : shards_) shard.queue.set_tied_requests(ties);
}

std::uint16_t Node::CoreQueues::core_of(std::uint64_t partition_key_hash) const {
  return static_cast<std::uint16_t>(
      uniform_int_below(mix64(partition_key_hash, HashStream::core), shards_.size()));
}

std::uint16_t Node::CoreQueues::least_loaded_core() {
  const auto jobs_on = [this](std::size_t core) {
    return shards_[core].running + shards_[core].queue.length();
  };
  const std::size_t first = next_tie_break_++ % shards_.size();
  std::size_t best = first;
  for (std::size_t i = 1; i < shards_.size() && jobs_on(best) > 0; ++i) {
    const std::size_t core = (first + i) % shards_.size();
    if (jobs_on(core) < jobs_on(best)) best = core;
  }
  return static_cast<std::uint16_t>(best);
}

bool Node::CoreQueues::admit(Job& job) {
  if (job.core_ == Job::kAnyCore) job.core_ = least_loaded_core();
  Shard& shard = shards_[job.core_];
  if (node_.up_ && job.core_ == reserved_ && job.context_ != nullptr) {
    reserved_ = Job::kAnyCore;
    start_job_on_its_core(job);
    return true;
  }
  if (node_.up_ && shard.running < cores_per_shard_) {
    node_.accrue_busy_time();
    ++node_.busy_;
    ++shard.running;
    job.service_ += node_.setup_.wake;
    start_job_on_its_core(job);
    return true;
  }
  if (shard.queue.try_enqueue(node_, job)) return true;
  job.fail(node_.up_ ? JobEnd::rejected : JobEnd::lost);
  return false;
}

void Node::CoreQueues::start_job_on_its_core(Job& job) {
  node_.start_job(job);
  busy_times_[job.core_] += job.service_ - node_.pauses_in_last_job_;
}

void Node::CoreQueues::start_next_job_on_core(std::uint16_t core) {
  if (Job* next = shards_[core].queue.dequeue_next_job(node_)) return start_job_on_its_core(*next);
  node_.accrue_busy_time();
  --node_.busy_;
  --shards_[core].running;
}

void Node::CoreQueues::complete(Job& job) {
  if (job.storing_ != 0) {
    start_next_job_on_core(job.core_);
    node_.storage_->finish_job_io(&job);
    return;
  }
  if (job.context_ == nullptr) {
    start_next_job_on_core(job.core_);
    return job.process.resume();
  }
  reserved_ = job.core_;
  job.process.resume();  // this may destroy the job
  if (reserved_ != Job::kAnyCore) start_next_job_on_core(std::exchange(reserved_, Job::kAnyCore));
}

void Node::CoreQueues::start_jobs_on_idle_cores() {
  for (std::size_t core = 0; core < shards_.size(); ++core) {
    while (shards_[core].running < cores_per_shard_ && shards_[core].queue.length() > 0) {
      ++node_.busy_;
      ++shards_[core].running;
      start_next_job_on_core(static_cast<std::uint16_t>(core));
    }
  }
}

void Node::CoreQueues::free_core_of_completing_job() {
  if (reserved_ == Job::kAnyCore) return;
  --shards_[std::exchange(reserved_, Job::kAnyCore)].running;
  --node_.busy_;
}

void Node::CoreQueues::fail_all_jobs() {
  reserved_ = Job::kAnyCore;
  for (Shard& shard : shards_) {
    shard.running = 0;
    shard.queue.fail_all_queued_jobs(node_);
  }
}

}  // namespace shardsim
