#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/node.h"
#include "sim/cluster/queue_discipline.h"

namespace shardsim {

/// The cores of a shard-per-core node. Each core has its own queue, with the node's queue limit and
/// discipline, and serves the partition keys that hash to it. A hot key can therefore saturate its
/// core while the others are idle. A job that belongs to no key, such as migration or a
/// scatter-gather part, takes the core with the fewest jobs.
class Node::CoreQueues {
 public:
  /// `cores_per_shard` is 1, except in a pilot run, which overprovisions every shard.
  CoreQueues(Node& node, std::uint32_t cores_per_shard);

  /// Adds shards until every core of the node belongs to one. Keys are then rehashed.
  void add_shards_for_new_cores();
  void set_tied_requests(const TiedRequests* ties);
  std::uint16_t core_of(std::uint64_t partition_key_hash) const;

  /// Starts or queues a job; false if the job has failed.
  bool admit(Job& job);
  /// Ends a job's service and resumes its process.
  void complete(Job& job);
  void start_jobs_on_idle_cores();
  /// Frees the core of the job that is completing, since the node pauses.
  void free_core_of_completing_job();
  void fail_all_jobs();

  /// Service time started on each core since the start of the run.
  std::span<Duration> busy_time_per_core() { return busy_times_; }

 private:
  struct Shard {
    Discipline queue;
    std::uint32_t running{};
  };
  std::uint16_t least_loaded_core();
  void start_job_on_its_core(Job& job);
  /// Gives a core to its next queued job, or leaves it idle.
  void start_next_job_on_core(std::uint16_t core);

  Node& node_;
  std::uint32_t cores_per_shard_;
  std::vector<Shard> shards_;
  std::vector<Duration> busy_times_;
  /// The core of a job that has just completed; its request may keep the core for its next job.
  std::uint16_t reserved_{Job::kAnyCore};
  std::size_t next_tie_break_{};  ///< rotates, so that equally loaded cores take turns
};

}  // namespace shardsim
