#include "models/store/replication/anti_entropy.h"

#include <algorithm>
#include <cmath>

namespace shardsim {

namespace {
// Polling interval while a round waits for exchanges that outlast the repair interval.
constexpr Duration kExchangePollInterval = 100ms;
constexpr char kDone = 'd';
constexpr char kAborted = 'g';
constexpr std::int64_t kTreeHashBytes = 16;  // size of one Merkle tree node in a message
constexpr std::uint64_t kRowsPerHashJob = 1024;
constexpr std::int64_t kRepairChunkBytes = std::int64_t{64} * 1024;
// Max sample size for estimating the fraction of keys that two nodes have in common.
constexpr std::size_t kOverlapSampleKeys = 1u << 16;

std::uint64_t merkle_leaf_of(const Key& key, std::uint32_t depth) {
  // Rehash the key, so that the Merkle tree leaves fill evenly, whichever hash ranges the two nodes
  // share.
  return depth == 0 ? 0 : mix64(key.hash, HashStream::tree_leaf) >> (64 - depth);
}
}  // namespace

AntiEntropy::AntiEntropy(Shards& shards, std::uint64_t seed)
    : ReplicaWork(shards, seed), config_(shards.config().replication.repair) {
  cluster_.counters().call_when_warmup_ends([this] { counters_ = {}; });
}

void AntiEntropy::start() {
  if (config_.has_anti_entropy) run_repair_rounds();
}

Process AntiEntropy::run_repair_rounds() {
  const Duration interval = config_.anti_entropy.interval;
  for (;;) {
    const Time began = simulation_.now();
    plan_repair_round();
    for (std::size_t i = 0; i < pairs_.size(); ++i) {
      const double part = static_cast<double>(i) / static_cast<double>(pairs_.size());
      const double wait = part * static_cast<double>(interval.count());
      const Time at = began + Duration{static_cast<std::int64_t>(wait)};
      if (at > simulation_.now()) co_await simulation_.until(at);
      run_repair_exchange(pairs_[i]);
    }
    // Running Merkle tree exchanges read shared_, so the next repair round must wait for them.
    if (began + interval > simulation_.now()) co_await simulation_.until(began + interval);
    while (active_exchanges_ > 0) co_await simulation_.delay(kExchangePollInterval);
  }
}

void AntiEntropy::estimate_keys_per_node_pair() {
  overlaps_.clear();
  overlaps_epoch_ = shards_.membership_epoch_number();
  const std::vector<Key> keys = shards_.key_sample(kOverlapSampleKeys);
  for (const Key& key : keys) {
    const ReplicaSet replicas = shards_.route(key).replicas;
    for (std::size_t i = 0; i < replicas.size(); ++i) {
      for (std::size_t j = i + 1; j < replicas.size(); ++j) {
        overlaps_[node_pair_key(replicas[i], replicas[j])] += 1 / static_cast<double>(keys.size());
      }
    }
  }
}

void AntiEntropy::plan_repair_round() {
  if (overlaps_epoch_ != shards_.membership_epoch_number()) estimate_keys_per_node_pair();
  const Versions& versions = shards_.versions();
  shared_.clear();
  for (Versions::Index record = 0; record < versions.size(); ++record) {
    const Key& key = versions.key(record);
    const ReplicaSet replicas = shards_.route(key).replicas;
    const std::uint64_t leaf = merkle_leaf_of(key, config_.anti_entropy.depth);
    for (std::size_t i = 0; i < replicas.size(); ++i) {
      for (std::size_t j = i + 1; j < replicas.size(); ++j) {
        const std::uint64_t pair = node_pair_key(replicas[i], replicas[j]);
        shared_.push_back({pair, leaf, record});
        overlaps_.try_emplace(pair, 0);  // adds pairs of nodes that share none of the sampled keys
      }
    }
  }
  std::ranges::sort(shared_);
  pairs_.clear();
  std::size_t next = 0;
  for (const auto& [nodes, share] : overlaps_) {
    Pair& pair = pairs_.emplace_back();
    pair.a = NodeId{static_cast<std::uint32_t>(nodes >> 32)};
    pair.b = NodeId{static_cast<std::uint32_t>(nodes)};
    pair.first = next;
    while (next < shared_.size() && shared_[next].pair == nodes) ++next;
    pair.last = next;
    const auto rows = static_cast<std::uint64_t>(std::llround(share * shards_.key_count()));
    pair.rows = std::max<std::uint64_t>(rows, pair.last - pair.first);
  }
}

Process AntiEntropy::run_repair_exchange(Pair pair) {
  ++active_exchanges_;
  Join<char> trees{simulation_, 2};
  build_merkle_tree(pair.a, pair.rows, trees.branch());
  build_merkle_tree(pair.b, pair.rows, trees.branch());
  co_await trees.first();
  bool completed = true;
  for (const char hashed : trees.answers()) completed = completed && hashed != kAborted;
  if (completed) {
    const Difference difference = compare_merkle_trees(pair);
    // Hashes to send: the root, and both children of each tree node on the path to a differing
    // leaf.
    const std::uint32_t depth = config_.anti_entropy.depth;
    const std::uint64_t nodes = std::min<std::uint64_t>(
        (std::uint64_t{2} << depth) - 1, 1 + std::uint64_t{2} * depth * difference.leaves);
    completed = co_await send_repair_message(
        pair.b, pair.a, kHeader + Bytes{kTreeHashBytes * static_cast<std::int64_t>(nodes)});
    if (completed && difference.leaves > 0) {
      const double rows_per_leaf =
          static_cast<double>(pair.rows) / std::ldexp(1, static_cast<int>(depth));
      const double rows = std::max(rows_per_leaf * static_cast<double>(difference.leaves),
                                   static_cast<double>(difference.written.size()));
      const Bytes size{
          static_cast<std::int64_t>(rows * static_cast<double>(shards_.record_size().count) + 0.5)};
      completed = co_await repair_rows(pair.a, pair.b, difference, size);
      if (completed) completed = co_await repair_rows(pair.b, pair.a, difference, size);
    }
    counters_.leaves_differed += difference.leaves;
  }
  ++(completed ? counters_.exchanges : counters_.exchanges_skipped);
  --active_exchanges_;
}

Process AntiEntropy::build_merkle_tree(NodeId node, std::uint64_t rows,
                                       Join<char>::Branch completion) {
  std::uint64_t done = 0;
  while (done < rows) {
    const std::uint64_t now = std::min(kRowsPerHashJob, rows - done);
    const ReplicaRequest request = next_replica_request(node, node);
    const Duration all =
        draw_service_time(costs_.scan, request, DrawFor::exchange) +
        draw_total_service_time(now, costs_.scan_row, request, DrawFor::hashed_row) +
        charge(request, ServiceCost::read_kib,
               costs_.read_time_for_size(shards_.record_size()) * static_cast<std::int64_t>(now));
    Node::Job job = cluster_[node].serve(all);
    add_sequential_io(job, node,
                      Bytes{shards_.record_size().count * static_cast<std::int64_t>(now)});
    if (const bool served = co_await job; !served) break;
    shards_.work_counters().unplaced += job.service_time();
    done += now;
  }
  completion.answer(done == rows ? kDone : kAborted);
}

AntiEntropy::Difference AntiEntropy::compare_merkle_trees(const Pair& pair) const {
  Difference difference;
  const Versions& versions = shards_.versions();
  for (std::size_t first = pair.first; first < pair.last;) {
    bool differs = false;
    std::size_t last = first;
    for (; last < pair.last && shared_[last].leaf == shared_[first].leaf; ++last) {
      const Versions::Index record = shared_[last].record;
      differs = differs || versions.version_on_node(record, pair.a) !=
                               versions.version_on_node(record, pair.b);
    }
    difference.leaves += differs ? 1 : 0;
    for (; differs && first < last; ++first) difference.written.push_back(shared_[first].record);
    first = last;
  }
  return difference;
}

Task<bool> AntiEntropy::send_repair_message(NodeId from, NodeId to, Bytes message_size) {
  if (!cluster_[from].is_up()) co_return false;
  const RandomBits bits = network_random_bits(next_replica_request(from, to), DrawFor::exchange);
  Network::Message hop = network_.send(from, to, message_size, bits.a);
  const bool arrived = co_await hop;
  counters_.exchange_bytes += message_size;
  co_return arrived;
}

// NOLINTNEXTLINE(cppcoreguidelines-avoid-reference-coroutine-parameters): the caller keeps it
Task<bool> AntiEntropy::repair_rows(NodeId from, NodeId to, const Difference& difference,
                                    Bytes size) {
  // Snapshot the sender's versions. Later writes are left to the next round.
  std::vector<Version> versions;
  versions.reserve(difference.written.size());
  for (const Versions::Index record : difference.written) {
    versions.push_back(shards_.versions().version_on_node(record, from));
  }
  for (std::int64_t done = 0; done < size.count;) {
    const Bytes chunk{std::min(kRepairChunkBytes, size.count - done)};
    const auto kib = static_cast<std::uint64_t>((chunk.count + 1023) / 1024);
    const Duration reading = draw_total_service_time(
        kib, costs_.stream, next_replica_request(from, to), DrawFor::exchange);
    Node::Job read = cluster_[from].serve(reading);
    add_sequential_io(read, from, chunk);
    if (const bool served = co_await read; !served) co_return false;
    shards_.work_counters().unplaced += read.service_time();
    if (const bool sent = co_await send_repair_message(from, to, chunk); !sent) co_return false;
    const Duration writing = draw_total_service_time(
        kib, costs_.stream, next_replica_request(from, to), DrawFor::exchange);
    Node::Job written = cluster_[to].serve(writing);
    add_sequential_io(written, to, chunk, true);
    if (const bool served = co_await written; !served) co_return false;
    shards_.work_counters().unplaced += written.service_time();
    done += chunk.count;
  }
  shards_.work_counters().stored += size;
  for (std::size_t i = 0; i < versions.size(); ++i) {
    const Versions::Index record = difference.written[i];
    if (versions[i] <= shards_.versions().version_on_node(record, to)) continue;
    // The key may have moved since the round was planned.
    if (!shards_.route(shards_.versions().key(record)).replicas.contains(to)) continue;
    shards_.versions().apply(record, to, versions[i]);
    ++counters_.keys_mended;
  }
  co_return true;
}

void AntiEntropy::report(RepairReport& report) const {
  report.exchanges += counters_.exchanges;
  report.exchanges_skipped += counters_.exchanges_skipped;
  report.leaves_differed += counters_.leaves_differed;
  report.keys_mended += counters_.keys_mended;
  report.exchange_bytes += counters_.exchange_bytes;
}

}  // namespace shardsim
