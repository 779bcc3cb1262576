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

/// What all nodes' storages share.
struct StorageShared {
  const StorageConfig& config;
  std::uint64_t seed{};
  StorageCounters counters{};
  std::vector<Duration> disk_busy{};  ///< by node: how long its disk's places were taken, summed
  /// The ages of records; null until a system has said what it stores.
  std::unique_ptr<UseAges> ages{};
  /// Gives the bytes that each node has, and those of all distinct records.
  struct Data {
    std::vector<double> by_node{};
    double distinct{};
  };
  std::function<Data()> count{};
  Data data{};
  std::uint32_t counted{};  ///< how often data was counted
  /// Merges follow from writes. So while a run leaves out the time between two samples, they stand
  /// still; otherwise the requests of samples would meet fewer of them.
  bool merges_rest{};
  std::vector<std::coroutine_handle<>> resting{};
  void pause_compaction() { merges_rest = true; }
  void resume_compaction(Simulation& simulation);
  bool outdated{true};  ///< whether data has moved since
  /// Says what the cluster stores, for the nodes' memories.
  void set_dataset(const Popularity& popularity, double records, std::function<Data()> count_data);
  void recount_data();

  // Compatibility aliases.
  void rest_merges() { pause_compaction(); }
  void go_on_with_merges(Simulation& simulation) { resume_compaction(simulation); }
  void know(const Popularity& p, double n, const std::function<Data()>& f) { set_dataset(p, n, f); }
  void count_again() { recount_data(); }
};

/// What a node needs besides servers: its log, memory and disk, and the work that these make in the
/// background.
///
/// A job that reads or writes first has its turn on a server. Then it gives the server away and
/// waits for the disk, or until its write is on disk. Node::Job::queued() includes that wait.
///
/// What had not been flushed when the node crashed is lost: nobody acknowledges it. In a pause, the
/// disk ends what it has begun, and the node answers afterwards. A node that is slow reads and
/// flushes slowly, too.
class NodeStorage {
 public:
  NodeStorage(Simulation& simulation, Node& node, StorageShared& shared);
  NodeStorage(const NodeStorage&) = delete;
  NodeStorage& operator=(const NodeStorage&) = delete;
  Simulation& simulation() { return simulation_; }

  // These functions say what a job does besides its service; call one before the job is awaited.
  /// The job reads a record of this size, or several that lie together.
  void read(Node::Job& job, std::uint64_t record, Bytes size);
  /// Counts such a read, and returns how many accesses of the disk it takes. A job that reads
  /// records in several places needs the sum of them. `before`: how much the same request has
  /// already read of what lies before these records; the last access may have brought some of them.
  std::uint32_t look_up(std::uint64_t record, Bytes size, Bytes before = {});
  /// The job writes a record, and is over when the record is on disk.
  void write(Node::Job& job, std::uint64_t record, Bytes size);
  /// The job reads data that moves, one piece after the other. With `changes`, it also stores that
  /// data, or will delete it.
  void stream(Node::Job& job, Bytes size, bool changes = false);

  bool has_log() const { return config_.has_log; }
  /// Counts a write that has had its service already; see flushed().
  void note_write(std::uint64_t record, Bytes size);
  /// Waits until what was written before is on disk; false where the node has crashed meanwhile.
  Task<bool> flushed();

  /// Lets a job wait for what it needs, and then resumes its process. The node calls this when the
  /// job's service is over.
  Process finish(Node::Job* job);

 private:
  /// Suspends while the node is paused.
  struct UntilUnpaused : Action {
    explicit UntilUnpaused(Node& n) : node(n) {}
    Node& node;
    bool await_ready() const noexcept { return false; }
    bool await_suspend(std::coroutine_handle<> waiting) {
      process = waiting;
      run = [](Action& self) { self.process.resume(); };
      return node.hold_if_paused(*this);
    }
    void await_resume() const noexcept {}
  };
  /// Suspends until a flush that has not begun yet is over.
  struct NextFlush {
    NodeStorage& storage;
    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> waiting) const { storage.wait_for_flush(waiting); }
    void await_resume() const noexcept {}
  };
  /// Suspends while merges rest.
  struct UntilCompactionResumes {
    StorageShared& shared;
    bool await_ready() const noexcept { return !shared.merges_rest; }
    void await_suspend(std::coroutine_handle<> merge) const { shared.resting.push_back(merge); }
    void await_resume() const noexcept {}
  };
  void wait_for_flush(std::coroutine_handle<> waiting);
  Process flush();
  Time end_of_flush();
  Task<bool> read_disk(std::uint32_t times);
  Task<bool> run_background_work(Duration demand, Duration* counter);
  Process run_compaction();
  /// Notes that the node's data has changed, so that there will be a snapshot.
  void note_change();
  Process take_snapshots();
  Duration slowed(Duration d) const;
  bool touch_cache(std::uint64_t record, Bytes size);

  Simulation& simulation_;
  Node& node_;
  StorageShared& shared_;
  const StorageConfig& config_;

  RandomStream flush_random_;
  RandomStream disk_random_;

  std::vector<std::coroutine_handle<>> unflushed_;  ///< who waits for the next flush
  std::vector<std::coroutine_handle<>> flushing_;   ///< who waits for the one that runs
  bool flush_running_{};
  std::uint64_t flush_count_{};  ///< number of the flush
  std::optional<RandomPauses> stalls_;

  std::optional<NodeMemory> memory_;
  std::uint32_t counted_{};      ///< the count of the data that memory_ knows
  std::uint32_t incarnation_{};  ///< the node's life in which memory_ was filled
  Permits disk_slots_;
  std::uint64_t access_count_{};

  Bytes unmerged_{};     ///< written since the last merge
  Duration to_merge_{};  ///< server time that merges still need
  bool merging_{};

  Time next_snapshot_{};  ///< none begins before
  bool unsaved_{};        ///< whether data has changed since the last snapshot began
  bool saving_{};         ///< whether take_snapshots() runs
};

}  // namespace shardsim
