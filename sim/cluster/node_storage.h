#pragma once

#include <coroutine>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/cluster/node.h"
#include "sim/cluster/node_config.h"
#include "sim/cluster/node_memory.h"
#include "sim/cluster/random_pauses.h"
#include "sim/engine/permits.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"

namespace shardsim {

/// State shared by the storage of all nodes.
struct StorageShared {
  const StorageConfig& config;
  std::uint64_t seed{};
  StorageCounters counters{};
  std::vector<Duration> disk_busy{};  ///< by node: disk busy time, summed over queue slots
  /// Last-access ages of records; null until set_dataset().
  std::unique_ptr<AccessAgeDistribution> ages{};
  /// The working set without the recent data: its bytes on each node, and without replicas.
  struct Data {
    std::vector<double> by_node{};
    double distinct{};
    /// The same of the recent data, which has priority in memory; empty if there is none.
    std::vector<double> recent_by_node{};
    double recent_distinct{};
    std::vector<double> stored_by_node{};  ///< all data, whether requests read it or not
  };
  std::function<Data()> count{};
  Data data{};
  std::uint32_t counted{};  ///< number of recompute_stored_bytes_per_node() calls
  /// Whether compaction is paused. Writes drive compaction, so it pauses while a sampled run skips
  /// time; otherwise sampled requests would see too little of it.
  bool merges_rest{};
  std::vector<std::coroutine_handle<>> resting{};
  Time resumed_at{};
  void pause_compaction() { merges_rest = true; }
  void resume_compaction(Simulation& simulation);
  bool outdated{true};  ///< whether data has moved since the last recompute_stored_bytes_per_node()
  /// Describes the stored data, for the nodes' caches.
  void set_dataset(const Popularity& popularity, double records, std::function<Data()> count_data);
  void recompute_stored_bytes_per_node();
};

/// A node's write-ahead log, cache and disk, and their background work: compaction and snapshots.
///
/// A read or write job is first served on a core. It then releases the core and waits for its disk
/// reads or its log flush. Node::Job::queue_time() includes that wait.
///
/// Each node starts at its own phase of the compactions and snapshots.
///
/// A crash loses unflushed writes, which are never acknowledged. During a pause the disk finishes
/// started operations, and the node replies afterwards. A slowdown also applies to disk reads and
/// flushes.
class NodeStorage {
 public:
  NodeStorage(Simulation& simulation, Node& node, StorageShared& shared);
  NodeStorage(const NodeStorage&) = delete;
  NodeStorage& operator=(const NodeStorage&) = delete;
  Simulation& simulation() { return simulation_; }

  // These functions declare a job's storage access; call one before awaiting the job.
  /// Declares that `job` reads one record, or contiguous records, of this total size.
  void read(Node::Job& job, std::uint64_t record, Bytes size);
  /// Performs a cache lookup for such a read and returns the number of disk reads needed. A job
  /// with several seeks needs their sum. `bytes_already_read` is the size of the preceding
  /// contiguous data that the request has already read, whose read-ahead may cover some of these
  /// records.
  std::uint32_t look_up_and_count_disk_reads(std::uint64_t record, Bytes size,
                                             Bytes bytes_already_read = {}, bool is_recent = false);
  /// Declares that `job` writes a record. It completes when the write is durable.
  void write(Node::Job& job, std::uint64_t record, Bytes size);
  /// The job sequentially reads migrating data. With `modifies_data`, it also stores or later
  /// deletes that data.
  void add_sequential_io(Node::Job& job, Bytes size, bool modifies_data = false);
  /// The job stores migrating data, which takes its share of the disk's write bandwidth.
  void add_sequential_write(Node::Job& job, Bytes size);

  /// The CPU time of compaction that all writes so far have caused.
  Duration caused_compaction() const { return caused_compaction_; }
  /// How long streaming jobs have waited for the disk since the start of the run.
  Duration streaming_wait() const { return streaming_wait_; }
  bool has_write_ahead_log() const { return config_.has_log; }
  /// Whether a write must wait_until_durable().
  bool delays_writes() const { return config_.delays_writes(); }
  /// Records a write whose service has already finished; see wait_until_durable().
  void record_served_write(std::uint64_t record, Bytes size);
  /// Waits until earlier writes are durable; false if the node crashed meanwhile.
  Task<bool> wait_until_durable(WaitTicket ticket = {});

  /// Waits for the job's disk reads and log flush, then resumes its process. The node calls this
  /// when the job's service ends.
  Process finish_job_io(Node::Job* job);

 private:
  /// Suspends while the node is paused.
  struct UntilUnpaused : Action {
    explicit UntilUnpaused(Node& n) : node(n) {}
    Node& node;
    bool await_ready() const noexcept { return false; }
    bool await_suspend(std::coroutine_handle<> waiting) {
      process = waiting;
      run = [](Action& self) { self.process.resume(); };
      return node.hold_message_if_paused(*this);
    }
    void await_resume() const noexcept {}
  };
  /// Suspends until the next flush to start has completed.
  struct NextFlush {
    NodeStorage& storage;
    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> waiting) const { storage.wait_for_flush(waiting); }
    void await_resume() const noexcept {}
  };
  /// Suspends while compaction is paused.
  struct UntilCompactionResumes {
    StorageShared& shared;
    bool await_ready() const noexcept { return !shared.merges_rest; }
    void await_suspend(std::coroutine_handle<> merge) const { shared.resting.push_back(merge); }
    void await_resume() const noexcept {}
  };
  void wait_for_flush(std::coroutine_handle<> waiting);
  Process run_log_flushes();
  Time draw_flush_end_time();
  void use_write_bandwidth(Bytes size);
  Task<bool> read_disk(std::uint32_t read_count, bool is_streaming);
  Task<bool> run_background_work(Duration cpu_time, Duration* cpu_time_counter);
  /// Counts background work when it becomes due, so that the demand does not depend on its phase.
  void count_due_work(Bytes written);
  /// Resumes the compaction and the snapshot that would still be running if the writes so far had
  /// always arrived.
  void resume_work_from_before_run();
  Duration compaction_time_of(Bytes size) const;
  Process run_compaction();
  Process finish_earlier_snapshot(Duration cpu_time);
  /// Marks the node's data as modified, which schedules a snapshot.
  void mark_dirty_for_snapshot();
  Process run_periodic_snapshots();
  Duration scaled_by_slowdown(Duration nominal_duration) const;
  /// Sizes the caches after data has moved, and empties them after a crash. False if all data is
  /// taken to be in memory.
  bool update_page_caches();
  bool access_page_cache(std::uint64_t record, Bytes size, bool is_recent);

  Simulation& simulation_;
  Node& node_;
  StorageShared& shared_;
  const StorageConfig& config_;

  RandomStream flush_random_;
  RandomStream disk_random_;

  std::vector<std::coroutine_handle<>> unflushed_;  ///< writes that wait for the next flush
  std::vector<std::coroutine_handle<>> flushing_;   ///< writes in the running flush
  bool flush_running_{};
  std::uint64_t flush_count_{};  ///< log flushes so far; keys their random draws
  std::optional<RandomPauses> stalls_;

  std::optional<NodeMemory> memory_;
  std::optional<NodeMemory> recent_memory_;  ///< empty unless the system declares recent data
  bool exceeds_memory_{};                    ///< whether the node stores more than fits
  std::uint32_t counted_{};                  ///< StorageShared::counted when memory_ was last sized
  std::uint32_t incarnation_{};              ///< the node's incarnation in which memory_ was filled
  Permits disk_slots_;
  std::uint64_t access_count_{};
  Time writing_until_{};  ///< when the disk will have stored the writes so far
  Duration streaming_wait_{};

  Bytes unmerged_{};     ///< bytes written since the last compaction was triggered
  Duration to_merge_{};  ///< compaction backlog, in CPU time
  bool merging_{};

  Duration caused_compaction_{};

  // For resume_work_from_before_run().
  Time created_;
  std::uint64_t write_count_{};
  Bytes written_{};
  Time last_write_;

  Time next_snapshot_{};  ///< earliest start of the next snapshot
  bool unsaved_{};        ///< whether data has changed since the last snapshot began
  bool saving_{};         ///< whether run_periodic_snapshots() runs
};

}  // namespace shardsim
