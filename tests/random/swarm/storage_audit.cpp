#include "tests/random/swarm/storage_audit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <numeric>

#include "models/store/service.h"

namespace shardsim::swarm {

namespace {

constexpr double kRoundingError = 1e-9;  // relative, in sums of doubles
constexpr std::size_t kKeysPerEstimate = 4096;

double bytes_of_table(const Shards& table) {
  return table.key_count() * static_cast<double>(table.record_size().count);
}

double bytes_of_tables(const Service& store) {
  double bytes = 0;
  for (const auto& table : store.all_tables()) bytes += bytes_of_table(table->shards());
  return bytes;
}

bool is_nearly(double value, double expected) {
  return std::abs(value - expected) <= kRoundingError * expected;
}

}  // namespace

std::vector<double> record_counts_of(const Service& store) {
  std::vector<double> records;
  for (const auto& table : store.all_tables()) records.push_back(table->shards().key_count());
  return records;
}

// Migrations may measure ranges of hashes instead of keys. Each partition key is placed on its own,
// so a table's error exceeds the bound with probability 1e-9 (Hoeffding, JASA 1963).
template <class Times>
StorageAudit::Estimate StorageAudit::estimate_bytes(const Service& store, const Times& times) {
  Estimate all;
  for (const auto& table : store.all_tables()) {
    const Shards& shards = table->shards();
    const std::vector<Key> keys = shards.key_sample(kKeysPerEstimate);
    const double bytes_per_key = bytes_of_table(shards) / static_cast<double>(keys.size());
    std::map<std::uint64_t, double> by_partition_key;
    double max_times = 1;
    for (const Key& key : keys) {
      const double n = times(shards.route(key).replicas);
      all.bytes += n * bytes_per_key;
      max_times = std::max(max_times, n);
      by_partition_key[shards.partition_key(key).hash] += bytes_per_key;
    }
    double squares = 0;
    for (const auto& [hash, bytes] : by_partition_key) squares += bytes * bytes;
    all.max_error += max_times * std::sqrt(squares * std::log(2e9) / 2);
  }
  return all;
}

std::uint32_t StorageAudit::disk_losses_of(NodeId node) const {
  return static_cast<std::uint32_t>(guarantees_.disk_losses.count(node.value));
}

std::size_t StorageAudit::fewest_replicas(const Cluster& cluster) const {
  // Nodes may leave while all others are declared dead.
  if (guarantees_.replaces && guarantees_.members.size() < cluster.size()) return 1;
  return std::min<std::size_t>({guarantees_.replicas, initial_nodes_, guarantees_.members.size()});
}

void StorageAudit::begun(const Service& store, RunParts run) {
  initial_nodes_ = run.cluster.size();
  initial_records_ = record_counts_of(store);
  sizes_.push_back({kStart, bytes_of_tables(store)});
  if (guarantees_.disk_losses.empty()) return;
  surviving_ = estimate_bytes(store, [&](const ReplicaSet& replicas) {
    const auto lost = static_cast<std::size_t>(
        std::ranges::count_if(replicas, [&](NodeId node) { return disk_losses_of(node) > 0; }));
    return lost == replicas.size() ? 0 : static_cast<double>(lost);
  });
}

void StorageAudit::offered(const Service& store, const Workload& workload, const Request& request,
                           Time now) {
  sizes_.push_back({now, bytes_of_tables(store)});
  if (!guarantees_.is_kv_store || guarantees_.salted_tables.empty()) return;
  requested_keys_.insert(request.key.hash);
  if (!guarantees_.operations[request.operation.index()].several) return;
  for (std::uint32_t i = 1; i < request.rows; ++i)
    requested_keys_.insert(workload.further_key(request, i).hash);
}

std::string StorageAudit::find_uncounted_copies(const Service& store,
                                                const Workload& workload) const {
  for (std::size_t i = 0; i < guarantees_.records_without_mitigations.size(); ++i) {
    const std::string& name = store.all_tables()[i]->shards().name();
    const double originals = guarantees_.records_without_mitigations[i];
    const std::uint32_t copies = guarantees_.copies_of_every_record(name);
    if (!is_nearly(initial_records_[i], originals * copies)) {
      return fmt::format("{} starts with {} records, not {} copies of {}", name,
                         initial_records_[i], copies, originals);
    }
  }
  if (!guarantees_.is_kv_store) return {};
  const Shards& table = store.all_tables().front()->shards();
  double expected = workload.records() * guarantees_.copies_of_every_record(table.name());
  for (const Guarantees::SaltedTable& salted : guarantees_.salted_tables) {
    if (!salted.has_copies || salted.has_all_keys) continue;
    // A written record that no request named is a copy of a hot key.
    for (Versions::Index i = 0; i < table.versions().size(); ++i)
      expected += requested_keys_.contains(table.versions().key(i).hash) ? 0 : 1;
  }
  if (is_nearly(table.key_count(), expected)) return {};
  return fmt::format("the table has {} records, but there are {} with their copies",
                     table.key_count(), expected);
}

std::string StorageAudit::find_wrong_size(const Service& store, RunParts run,
                                          const SystemReport& report) const {
  if (std::string found = find_uncounted_copies(store, run.workload); !found.empty()) return found;
  const double stored =
      std::accumulate(report.storage_bytes.begin(), report.storage_bytes.end(), 0.0);
  const double bytes = bytes_of_tables(store);
  const std::size_t replicas =
      std::min<std::size_t>(guarantees_.replicas, guarantees_.members.size());
  // If joins move nothing, old records keep the replicas of the smallest cluster.
  const std::size_t min_replicas =
      guarantees_.joins_move_nothing ? fewest_replicas(run.cluster) : replicas;
  if (stored >= bytes * static_cast<double>(min_replicas) * (1 - kRoundingError) &&
      stored <= bytes * static_cast<double>(replicas) * (1 + kRoundingError))
    return {};
  return fmt::format("the nodes store {:.0f} bytes, not {} replicas of {:.0f}", stored, replicas,
                     bytes);
}

std::string StorageAudit::find_wrong_share(const Service& store, const Cluster& cluster,
                                           const SystemReport& report) const {
  const std::size_t replicas = guarantees_.replicas;
  const auto min_replicas = static_cast<double>(fewest_replicas(cluster));
  const auto max_replicas = static_cast<double>(std::min(replicas, cluster.size()));
  for (const RebalanceOperation& o : report.rebalances) {
    // The requests just before and after the start bracket the size of growing tables.
    const auto [first, next] = std::ranges::equal_range(sizes_, o.start, {}, &Size::at);
    const double before = (first == sizes_.begin() ? *first : *std::prev(first)).bytes;
    const double after = next == sizes_.end() ? bytes_of_tables(store) : next->bytes;
    const double min = o.keys_moved_fraction * std::min(before, after) * min_replicas;
    const double max = o.keys_moved_fraction * std::max(before, after) * max_replicas;
    // Each chunk is rounded by up to half a byte, and each flow and table by up to one.
    const double rounding = 0.5 * static_cast<double>(o.chunks) +
                            static_cast<double>(o.flows + store.all_tables().size()) +
                            kRoundingError * max;
    const auto moved = static_cast<double>(o.bytes_moved.count);
    if (!o.finished || (moved >= min - rounding && moved <= max + rounding)) continue;
    return fmt::format("{}: {:.4g}% of the data is {:.0f} to {:.0f} bytes, but {:.0f} moved",
                       o.cause, 100 * o.keys_moved_fraction, min, max, moved);
  }
  return {};
}

std::string StorageAudit::find_wrong_rebuild(const Service& store,
                                             const SystemReport& report) const {
  if (guarantees_.disk_losses.empty()) return {};
  double rebuilt = 0;
  double rounding = 0;
  for (const RebalanceOperation& o : report.rebalances) {
    // Any other operation changes what the disks hold.
    if (!o.cause.contains("rebuilt")) return {};
    rebuilt += static_cast<double>(o.bytes_moved.count);
    rounding += static_cast<double>(o.chunks);
  }
  const Estimate replicated = estimate_bytes(store, [&](const ReplicaSet& replicas) {
    double losses = 0;
    for (const NodeId node : replicas) losses += disk_losses_of(node);
    return replicas.size() == 1 ? 0 : losses;
  });
  const double min = surviving_.bytes - surviving_.max_error;
  const double max = replicated.bytes + (guarantees_.replicas == 1 ? 0 : replicated.max_error);
  if (rebuilt >= min - rounding && rebuilt <= max + rounding) return {};
  return fmt::format("{:.0f} bytes were rebuilt, but other nodes had {:.0f} to {:.0f} of the lost",
                     rebuilt, min, max);
}

}  // namespace shardsim::swarm
