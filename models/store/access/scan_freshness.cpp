#include "models/store/access/scan_freshness.h"

#include <algorithm>
#include <utility>

#include "models/store/config/store_guarantees.h"
#include "sim/engine/random.h"

namespace shardsim {

namespace {

/// Bounds the cost of a scan while a replica is down, and thus lacks every new write.
constexpr std::size_t kMaxProbesPerKey = 16;

std::span<const ScanFreshness::Probes::Asked> probes_at_node(const ScanFreshness::Probes& probes,
                                                             NodeId node) {
  constexpr auto kNode = &ScanFreshness::Probes::Asked::node;
  return {std::ranges::lower_bound(probes.by_node, node.value, {}, kNode),
          std::ranges::upper_bound(probes.by_node, node.value, {}, kNode)};
}

}  // namespace

ScanFreshness::ScanFreshness(Shards& shards, Replication& replication, ScanPlanner& planner)
    : shards_(shards),
      replication_(replication),
      planner_(planner),
      may_be_stale_(allows_stale_reads(shards.config().replication)) {}

void ScanFreshness::handle_disk_loss() {
  may_be_stale_ = may_be_stale_ || shards_.config().replication.is_leaderless();
}

// The lagging records.

void ScanFreshness::write_acknowledged(Versions::Index record) {
  if (lagging_.size() >= 2 * size_after_drop_ + kMaxProbesPerKey / 2) drop_replicated_records();
  add_lagging(shards_.versions().key(record));
}

void ScanFreshness::add_lagging(const Key& key) {
  if (std::exchange(is_listed_.add({.hash = mix64(key.hash, 1)}), 1) != 0) return;
  std::uint32_t& newest = newest_.add(shards_.partition_key(key));
  lagging_.push_back({key, newest});
  newest = static_cast<std::uint32_t>(lagging_.size());
}

void ScanFreshness::drop_replicated_records() {
  replication_.refresh();
  checked_.swap(lagging_);
  lagging_.clear();
  for (const Lagging& record : checked_) {
    is_listed_.erase({.hash = mix64(record.key.hash, 1)});
    newest_.erase(shards_.partition_key(record.key));
  }
  for (const Lagging& record : checked_) {
    if (lags_on_any(record.key, planner_.locate(record.key).replicas)) add_lagging(record.key);
  }
  size_after_drop_ = lagging_.size();
}

bool ScanFreshness::lags_on_any(const Key& key, const ReplicaSet& nodes) {
  const Versions::Index record = shards_.versions().find(key);
  if (record == Versions::kAbsent) return false;
  const Version newest = shards_.versions().newest_acknowledged_version(record);
  return std::ranges::any_of(
      nodes, [&](NodeId node) { return replication_.version_read_at(key, node) < newest; });
}

// The probes of a scan.

void ScanFreshness::begin(const ReadQuery& query, std::span<const KeyRead> keys,
                          std::uint64_t random_bits, Probes& probes) {
  add_probes(query, keys, random_bits, probes.all);
  for (std::uint32_t p = 0; p < probes.all.size(); ++p) {
    const ReplicaSet& asked = probes.all[p].asked;
    for (std::uint32_t r = 0; r < asked.size(); ++r)
      probes.by_node.push_back({asked[r].value, p, r});
  }
  std::ranges::sort(probes.by_node, {},
                    [](const Probes::Asked& a) { return std::pair{a.node, a.probe}; });
}

void ScanFreshness::add_probes(const ReadQuery& query, std::span<const KeyRead> keys,
                               std::uint64_t random_bits, FrameVector<Probe>& probes) {
  if (!may_be_stale_) return;
  if (query.sought_record) return add_probe(*query.sought_record, 0, probes);
  if (query.keys_are_records) {
    for (const KeyRead& read : keys) add_probe(read.key, read.result, probes);
    return;
  }
  replication_.set_acknowledgment_listener(this);
  for (const KeyRead& read : keys) {
    const std::uint32_t* newest = newest_.find(shards_.partition_key(read.key));
    std::uint32_t number = newest == nullptr ? 0 : *newest;
    for (std::size_t i = 0; i < kMaxProbesPerKey && number != 0; ++i) {
      add_probe(lagging_[number - 1].key, read.result, probes);
      number = lagging_[number - 1].previous;
    }
  }
  if (!keys.empty() || lagging_.empty()) return;
  if (query.range) add_probe(query.range->first, 0, probes);
  // Any other lagging record is as likely to match as any record of the table.
  const double others = static_cast<double>(query.rows) - (query.range ? 1 : 0);
  const double matches = std::clamp(others / std::max(shards_.key_count(), 1.0), 0.0, 1.0) *
                             static_cast<double>(lagging_.size()) +
                         uniform_unit_interval(mix64(~random_bits, 1));
  const std::size_t count = std::min(static_cast<std::size_t>(matches), kMaxProbesPerKey);
  const std::size_t first = uniform_int_below(mix64(~random_bits, 2), lagging_.size());
  for (std::size_t i = 0; i < count; ++i)
    add_probe(lagging_[(first + i * lagging_.size() / count) % lagging_.size()].key, 0, probes);
}

void ScanFreshness::add_probe(const Key& key, std::uint32_t result, FrameVector<Probe>& probes) {
  const Versions& versions = shards_.versions();
  const Versions::Index record = versions.find(key);
  if (record == Versions::kAbsent) return;
  const ReplicaSet asked = planner_.replicas_asked_for(key);
  if (!lags_on_any(key, asked)) return;
  probes.push_back({.key = key,
                    .result = result,
                    .expected = versions.newest_acknowledged_version(record),
                    .acknowledged = versions.last_acknowledgment_time(record),
                    .asked = asked});
}

void ScanFreshness::record_read_at(NodeId node, Probes& probes) {
  for (const Probes::Asked& asked : probes_at_node(probes, node)) {
    Probe& probe = probes.all[asked.probe];
    const Version version = replication_.version_read_at(probe.key, node);
    // A log prunes a record once all replicas have it.
    const bool is_pruned = shards_.versions().find(probe.key) == Versions::kAbsent;
    probe.read[asked.replica] = is_pruned ? probe.expected : version;
  }
}

void ScanFreshness::record_reply_from(NodeId node, Probes& probes) {
  for (const Probes::Asked& asked : probes_at_node(probes, node)) {
    Probe& probe = probes.all[asked.probe];
    probe.returned = std::max(probe.returned, probe.read[asked.replica]);
    probe.has_reply = true;
  }
}

Duration ScanFreshness::staleness_of(const Probe& probe) {
  if (!probe.has_reply || probe.returned >= probe.expected) return 0ns;
  Time missed = probe.acknowledged;
  if (const Versions::Index record = shards_.versions().find(probe.key);
      record != Versions::kAbsent)
    missed = std::min(missed, shards_.versions().time_when_overwritten(record, probe.returned));
  return std::max(1ns, shards_.simulation().now() - missed);
}

Duration ScanFreshness::count_stale_results(Probes& probes, ClientView& counts) {
  probes.by_node.clear();  // later replies do not count
  // The order of ties does not change their maximum.
  std::ranges::sort(probes.all, {}, &Probe::result);
  Duration greatest{};
  for (std::size_t i = 0; i < probes.all.size();) {
    Duration staleness{};
    for (const std::uint32_t result = probes.all[i].result;
         i < probes.all.size() && probes.all[i].result == result; ++i)
      staleness = std::max(staleness, staleness_of(probes.all[i]));
    counts.stale_reads += staleness > 0ns ? 1 : 0;
    counts.staleness += staleness;
    greatest = std::max(greatest, staleness);
  }
  return greatest;
}

}  // namespace shardsim
