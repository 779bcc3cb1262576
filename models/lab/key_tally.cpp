#include "models/lab/key_tally.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>

#include "models/placement/movement.h"
#include "sim/engine/threads.h"

namespace shardsim {

namespace {

constexpr std::uint64_t kKeysPerBlock = 65'536;
constexpr std::size_t kMaxPairwiseNodes = 32;  ///< largest cluster with per-pair move counts

void count_replica_moves(const ReplicaSet& before, const ReplicaSet& after, double load_share,
                         std::uint64_t key_position, const std::vector<bool>& was_member,
                         const std::vector<bool>& is_member, MovedReplicas& moved) {
  moved.copies += after.size();
  if (before == after) return;
  for (const ReplicaMove& m : pair_replicas(before, after)) {
    ++moved.moved;
    moved.load += load_share / static_cast<double>(after.size());
    const std::size_t from = m.from.index();
    const std::size_t to = m.to.index();
    if (!moved.between.empty()) ++moved.between[from * moved.inherited.size() + to];
    const bool left = from >= is_member.size() || !is_member[from];
    if (left) ++moved.inherited[to];
    auto& [here, here_between_survivors] = moved.by_place[key_position >> 56];
    ++here;
    if (!left && to < was_member.size() && was_member[to]) {
      ++moved.between_survivors;
      ++here_between_survivors;
    }
  }
}

void reset_move_counts(MovedReplicas& moved, std::size_t nodes) {
  std::vector<std::uint64_t> inherited = std::move(moved.inherited);
  std::vector<std::uint64_t> between = std::move(moved.between);
  std::vector<double> loads = std::move(moved.loads);
  inherited.assign(nodes, 0);
  between.assign(nodes <= kMaxPairwiseNodes ? nodes * nodes : 0, 0);
  loads.assign(nodes, 0);
  moved = {
      .loads = std::move(loads), .inherited = std::move(inherited), .between = std::move(between)};
}

template <class Number>
void add_elementwise(const std::vector<Number>& addends, std::vector<Number>& sums) {
  sums.resize(std::max(sums.size(), addends.size()));
  for (std::size_t i = 0; i < addends.size(); ++i) sums[i] += addends[i];
}

/// The keys, placements and options of tally_keys(), shared read-only by all threads.
struct TallyTask {
  const LabKeys& keys;
  std::span<const EpochsOfStrategy> strategies;
  const MembershipFlags& present;
  std::uint64_t hot;

  std::vector<StrategyTally> make_empty_strategy_tallies() const {
    std::vector<StrategyTally> tallies(strategies.size());
    for (StrategyTally& t : tallies) clear_tally(t);
    return tallies;
  }
  void clear_tally(StrategyTally& tally) const {
    const std::size_t nodes = present.now.size();
    tally.copies.assign(nodes, 0);
    tally.load.assign(nodes, 0);
    tally.cold_load.assign(nodes, 0);
    tally.hot_load.assign(nodes, 0);
    reset_move_counts(tally.grown, present.grown.size());
    reset_move_counts(tally.shrunk, nodes);
    reset_move_counts(tally.reweighted, nodes);
    reset_move_counts(tally.from_first, nodes);
  }
};

/// One worker thread's buffers for looking up a block of keys in all placements.
class KeyBlockTallier {
 public:
  explicit KeyBlockTallier(const TallyTask& task)
      : task_(&task), keys_(kKeysPerBlock), shares_(kKeysPerBlock) {
    if (task.strategies.size() > 1) baseline_replicas_.resize(kKeysPerBlock);
  }
  void tally_key_block(std::uint64_t block, std::vector<StrategyTally>& tallies) {
    first_ = block * kKeysPerBlock;
    const std::size_t size = std::min(kKeysPerBlock, task_->keys.count() - first_);
    task_->keys.fill(first_, std::span{keys_}.first(size), std::span{shares_}.first(size));
    for (std::size_t s = 0; s < tallies.size(); ++s) {
      task_->keys.rehash(first_, std::span{keys_}.first(size), task_->strategies[s].hash_of_name);
      count_keys_for_strategy(s, size, tallies[s]);
    }
  }

 private:
  void prefetch_later_keys(const EpochsOfStrategy& epochs, std::size_t i, std::size_t count) const {
    constexpr std::size_t kAhead = 4;
    if (i + 2 * kAhead >= count) return;
    for (const Placement* placement :
         {epochs.now, epochs.grown, epochs.shrunk, epochs.reweighted}) {
      if (placement == nullptr) continue;
      placement->prefetch(keys_[i + 2 * kAhead], PrefetchStage::after_next);
      placement->prefetch(keys_[i + kAhead], PrefetchStage::next);
    }
  }
  void count_keys_for_strategy(std::size_t strategy, std::size_t key_count, StrategyTally& tally) {
    const EpochsOfStrategy& epochs = task_->strategies[strategy];
    const MembershipFlags& members = task_->present;
    task_->clear_tally(tally);
    for (std::size_t i = 0; i < key_count; ++i) {
      const Key& key = keys_[i];
      prefetch_later_keys(epochs, i, key_count);
      const ReplicaSet now = epochs.now->locate(key).replicas;
      const std::uint64_t place = key_space_position(key, *epochs.now);
      const double share = shares_[i] / static_cast<double>(now.size());
      std::vector<double>& part = first_ + i < task_->hot ? tally.hot_load : tally.cold_load;
      for (const NodeId node : now) {
        ++tally.copies[node.index()];
        tally.load[node.index()] += share;
        part[node.index()] += share;
      }
      const auto count = [&](const Placement* after, const std::vector<bool>& was_member,
                             const std::vector<bool>& is_member, MovedReplicas& moved) {
        if (after == nullptr) return;
        const ReplicaSet then = after->locate_after(key, now).replicas;
        count_replica_moves(now, then, shares_[i], place, was_member, is_member, moved);
        for (const NodeId node : then) {
          moved.loads[node.index()] += shares_[i] / static_cast<double>(then.size());
        }
      };
      count(epochs.grown, members.now, members.grown, tally.grown);
      count(epochs.shrunk, members.now, members.shrunk, tally.shrunk);
      count(epochs.reweighted, members.same_weight, members.same_weight, tally.reweighted);
      if (baseline_replicas_.empty()) continue;
      if (strategy == 0) baseline_replicas_[i] = now;
      count_replica_moves(baseline_replicas_[i], now, shares_[i], place, members.now, members.now,
                          tally.from_first);
    }
  }

  const TallyTask* task_;
  std::uint64_t first_{};
  std::vector<Key> keys_;
  std::vector<double> shares_;
  std::vector<ReplicaSet> baseline_replicas_;  ///< replica sets under the first strategy
};

/// Hands blocks to threads and adds the sums of the blocks in order. Blocks that finish out of
/// order wait in a small ring of slots, so that threads rarely block.
class OrderedTallyMerger {
 public:
  OrderedTallyMerger(const TallyTask& task, std::uint64_t blocks, std::size_t threads)
      : blocks_(blocks), sums_(task.make_empty_strategy_tallies()) {
    constexpr std::size_t kSlotsPerThread = 4;
    // Allocate here, not in a thread, so that the caller gets the exception if memory is short.
    slots_.resize(kSlotsPerThread * threads);
    for (PendingBlock& w : slots_) w.tallies = task.make_empty_strategy_tallies();
  }

  /// Processes blocks until none is left. Calls `after_each` with the number of blocks that are
  /// done.
  template <class AfterEach>
  void tally_remaining_key_blocks(KeyBlockTallier& keys, const AfterEach& after_each) {
    for (;;) {
      std::unique_lock lock{mutex_};
      const std::uint64_t block = next_++;
      freed_.wait(lock, [&] { return stopped_ || block < added_ + slots_.size(); });
      if (stopped_ || block >= blocks_) return;
      lock.unlock();
      PendingBlock& place = slots_[block % slots_.size()];
      keys.tally_key_block(block, place.tallies);
      lock.lock();
      place.ready = true;
      merge_ready_blocks();
      const std::uint64_t done = added_;
      lock.unlock();
      after_each(done);
    }
  }
  void stop_worker_threads() {
    const std::scoped_lock lock{mutex_};
    stopped_ = true;
    freed_.notify_all();
  }
  std::vector<StrategyTally> take_merged_tallies() { return std::move(sums_); }

 private:
  struct alignas(64) PendingBlock {
    std::vector<StrategyTally> tallies{};
    bool ready{};
  };

  void merge_ready_blocks() {
    for (;; ++added_) {
      PendingBlock& w = slots_[added_ % slots_.size()];
      if (!w.ready) break;
      w.ready = false;
      add_to_merged_tallies(w.tallies);
    }
    freed_.notify_all();
  }
  void add_to_merged_tallies(const std::vector<StrategyTally>& tallies) {
    for (std::size_t s = 0; s < sums_.size(); ++s) {
      for (std::size_t n = 0; n < sums_[s].load.size(); ++n) {
        sums_[s].copies[n] += tallies[s].copies[n];
        sums_[s].load[n] += tallies[s].load[n];
        sums_[s].cold_load[n] += tallies[s].cold_load[n];
        sums_[s].hot_load[n] += tallies[s].hot_load[n];
      }
      sums_[s].grown.add(tallies[s].grown);
      sums_[s].shrunk.add(tallies[s].shrunk);
      sums_[s].reweighted.add(tallies[s].reweighted);
      sums_[s].from_first.add(tallies[s].from_first);
    }
  }

  std::mutex mutex_;
  std::condition_variable freed_;
  std::uint64_t blocks_;
  std::uint64_t next_{};   ///< index of the next block of keys to assign to a thread
  std::uint64_t added_{};  ///< number of blocks merged into sums_
  bool stopped_{};
  std::vector<PendingBlock> slots_;
  std::vector<StrategyTally> sums_;
};

}  // namespace

void MovedReplicas::add(const MovedReplicas& other) {
  copies += other.copies;
  moved += other.moved;
  between_survivors += other.between_survivors;
  load += other.load;
  add_elementwise(other.loads, loads);
  add_elementwise(other.inherited, inherited);
  add_elementwise(other.between, between);
  for (std::size_t i = 0; i < by_place.size(); ++i) {
    by_place[i][0] += other.by_place[i][0];
    by_place[i][1] += other.by_place[i][1];
  }
}

std::vector<StrategyTally> tally_keys(const LabKeys& keys,
                                      std::span<const EpochsOfStrategy> strategies,
                                      const MembershipFlags& present, const TallyOptions& options) {
  const TallyTask task{keys, strategies, present, options.hot};
  const std::uint64_t blocks = (keys.count() + kKeysPerBlock - 1) / kKeysPerBlock;
  const std::uint64_t threads = std::clamp<std::uint64_t>(options.threads, 1, blocks);
  std::vector<KeyBlockTallier> workers(threads, KeyBlockTallier{task});
  OrderedTallyMerger sums{task, blocks, threads};
  run_on_threads(threads, [&](std::size_t w) {
    try {
      sums.tally_remaining_key_blocks(workers[w], [&](std::uint64_t done) {
        if (w == 0 && options.progress) {
          options.progress(static_cast<double>(done) / static_cast<double>(blocks));
        }
      });
    } catch (...) {  // progress() throws to stop the experiment
      sums.stop_worker_threads();
      throw;
    }
  });
  return sums.take_merged_tallies();
}

}  // namespace shardsim
