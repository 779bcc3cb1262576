#include "models/mitigations/proportional_salts.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/engine/random.h"

namespace shardsim {

namespace {

/// A round is so long that a key with `hot.share` of the accesses has this many in it.
constexpr double kAccessesPerRound = 3;
/// Shorter rounds would make the ratio of a key's reads and writes too noisy.
constexpr double kMinRoundLength = 512;
/// The time constant of the decay, in rounds.
constexpr double kRememberedRounds = 16;
/// A key with fewer accesses does not count toward the load of its nodes.
constexpr double kMinAccessesForNodeLoad = 3;
/// The undivided accesses that a key is assumed to have besides those seen, since a few writes do
/// not show that it is never read. Thus a key gets no more salts than it has had accesses.
constexpr double kUnseenAccesses = 2;

/// The relative error allowed for a sum of this many accesses: about two standard errors of a
/// decayed Poisson count. Without it, noise would ratchet up a count that can only grow.
double sampling_margin(double accesses) { return 1.5 / std::sqrt(std::max(accesses, 1.0)); }

Key key_of_salt(const Key& key, std::uint32_t salt) {
  return {.hash = mix64(key.hash, HashStream::salt, salt), .position = 0};
}

/// The n-th of a sequence of distinct suffixes, of which any few are far apart in key order. The
/// multiplier is odd, and near kSuffixes divided by the golden ratio.
std::uint32_t nth_suffix(std::uint32_t n) { return n * 648'055u % ProportionalSalts::kSuffixes; }

/// How many suffixes to try for a key's next salt, so that about kCandidates of them start on a
/// node with the fewest of its `salts`. For one salt on each of n nodes, the sum is 16 n ln n.
/// Replica sets do not tile the nodes exactly: with three replicas and as many salts as nodes, some
/// nodes get four salts instead of three.
std::size_t candidate_count(std::size_t salts, std::size_t nodes_per_salt, std::size_t nodes) {
  const std::size_t free_nodes = nodes - salts * nodes_per_salt % nodes;
  return ProportionalSalts::kCandidates *
         (nodes / std::min(std::max(free_nodes, nodes_per_salt), nodes));
}

}  // namespace

ProportionalSalts::ProportionalSalts(const HotConfig& config, bool stores_copies, ClusterLoad& load,
                                     Layout layout)
    : config_(config),
      stores_copies_(stores_copies),
      load_(load),
      layout_(std::move(layout)),
      round_length_(
          static_cast<std::uint64_t>(std::max(kAccessesPerRound / config.share, kMinRoundLength))),
      next_plan_time_(kStart + config.window) {
  load.tables.push_back(this);
}

double ProportionalSalts::salts_for(double divided, double undivided, double hot_share) {
  return std::max(1.0, std::ceil(divided / std::max(hot_share, undivided / 2)));
}

std::uint32_t ProportionalSalts::suffix_of(const Key& key, std::uint32_t salt) const {
  const std::uint32_t* suffix = salt == 0 ? nullptr : suffixes_.find(key_of_salt(key, salt));
  return suffix == nullptr ? 0 : *suffix;
}

void ProportionalSalts::record(const KeyAccess& access, Time now) {
  std::uint32_t& index = index_.add(access.key);
  if (index == 0) {
    tracked_.push_back({.key = access.key,
                        .record = access.record,
                        .work_until_review_ns = max_unreviewed_work_ns(1)});
    index = static_cast<std::uint32_t>(tracked_.size());
  }
  TrackedKey& tracked = tracked_[index - 1];
  const bool is_divided = access.is_read == stores_copies_;
  Usage& usage = is_divided ? tracked.divided : tracked.undivided;
  ++usage.accesses;
  usage.work_ns += access.work_ns;
  if (is_divided) tracked.work_until_review_ns -= access.work_ns;

  const bool is_piling_up =
      tracked.work_until_review_ns < 0 && tracked.divided.accesses >= HotKeys::kMinRequests;
  if (is_piling_up || load_.accesses >= next_plan_accesses_ || now >= next_plan_time_) [[unlikely]]
    plan(load_, now);
}

double ProportionalSalts::max_unreviewed_work_ns(std::uint32_t salts) const {
  return salts * static_cast<double>(config_.window.count()) / 2;
}

void ProportionalSalts::plan(ClusterLoad& load, Time now) {
  std::ranges::fill(load.hot_share_by_node, 0);
  for (ProportionalSalts* table : load.tables) table->review_keys();
  for (ProportionalSalts* table : load.tables) {
    table->grow_keys();
    table->schedule_next_plan(now);
  }
}

void ProportionalSalts::schedule_next_plan(Time now) {
  if (load_.accesses - round_start_ >= round_length_) end_round();
  next_plan_time_ = now + std::min(config_.window, kNever - now);
  // The hottest keys must not wait for the whole first round, since they may overload their nodes.
  next_plan_accesses_ = std::min(2 * load_.accesses, round_start_ + round_length_);
}

void ProportionalSalts::review_keys() {
  growing_.clear();
  cluster_work_ns_ += load_.work_ns - std::exchange(counted_work_ns_, load_.work_ns);
  if (cluster_work_ns_ <= 0) return;
  const std::uint32_t max_count = std::min(layout_.node_count(), kMaxSalts);
  for (std::uint32_t i = 0; i < tracked_.size(); ++i) {
    TrackedKey& tracked = tracked_[i];
    if (tracked.accesses() < kMinAccessesForNodeLoad) continue;
    const std::uint32_t had = count_of(tracked.key);
    const std::uint32_t count = needed_count(tracked, max_count);
    tracked.work_until_review_ns = max_unreviewed_work_ns(count);
    if (count < had) drop_salts(tracked.key, count);
    for (std::uint32_t salt = 0; salt < std::min(had, count); ++salt) {
      add_to_nodes(tracked, count,
                   layout_.replicas_of(tracked.record, suffix_of(tracked.key, salt)));
    }
    if (count <= had) continue;
    growing_.push_back({i, count, tracked.divided.work_ns / count + tracked.undivided.work_ns});
  }
}

void ProportionalSalts::grow_keys() {
  // Greedy placement is most even if the largest parts go first.
  std::ranges::sort(growing_, {}, [](const Growth& growth) {
    return std::pair{-growth.work_per_salt_ns, growth.tracked};
  });
  for (const Growth& growth : growing_) add_salts(tracked_[growth.tracked], growth.count);
}

std::uint32_t ProportionalSalts::needed_count(const TrackedKey& tracked,
                                              std::uint32_t max_count) const {
  const double divided = tracked.divided.work_ns / cluster_work_ns_;
  const double undivided = tracked.undivided.work_ns / cluster_work_ns_;
  const auto limited = [&](double divided_share, double undivided_share) {
    return static_cast<std::uint32_t>(
        std::min<double>(salts_for(divided_share, undivided_share, config_.share), max_count));
  };
  std::uint32_t count = count_of(tracked.key);
  // As with a fixed count, copies stay down to half of the load that they were made for.
  if (stores_copies_) count = std::min(count, limited(2 * divided, undivided));
  if (tracked.divided.accesses < HotKeys::kMinRequests) return count;
  const double min_divided = divided * (1 - sampling_margin(tracked.divided.accesses));
  // A read of a log can cost as much as many appends.
  const double unseen = std::max(divided / tracked.divided.accesses,
                                 stores_copies_ ? 0 : layout_.seek_ns / cluster_work_ns_);
  const double max_undivided =
      undivided * (1 + sampling_margin(tracked.undivided.accesses)) + kUnseenAccesses * unseen;
  return std::max(count, limited(min_divided, max_undivided));
}

void ProportionalSalts::drop_salts(const Key& key, std::uint32_t kept_count) {
  for (std::uint32_t salt = count_of(key); salt-- > kept_count;)
    suffixes_.erase(key_of_salt(key, salt));
  if (kept_count == 1) {
    counts_.erase(key);
  } else {
    counts_.add(key) = kept_count;
  }
}

void ProportionalSalts::add_salts(const TrackedKey& tracked, std::uint32_t count) {
  used_suffixes_.clear();
  std::ranges::fill(salts_by_node_, 0);
  const std::uint32_t had = count_of(tracked.key);
  std::size_t nodes_per_salt = 1;
  for (std::uint32_t salt = 0; salt < count; ++salt) {
    if (salt >= had) {
      suffixes_.add(key_of_salt(tracked.key, salt)) = choose_suffix(
          tracked.record, salt, candidate_count(salt, nodes_per_salt, layout_.node_count()));
    }
    used_suffixes_.push_back(suffix_of(tracked.key, salt));
    const ReplicaSet replicas = layout_.replicas_of(tracked.record, used_suffixes_.back());
    if (salt >= had) add_to_nodes(tracked, count, replicas);
    nodes_per_salt = replicas_with_divided_work(replicas);
    for (std::size_t i = 0; i < nodes_per_salt; ++i) {
      const std::size_t node = replicas[i].index();
      if (node >= salts_by_node_.size()) salts_by_node_.resize(node + 1);
      ++salts_by_node_[node];
    }
  }
  counts_.add(tracked.key) = count;
}

std::uint32_t ProportionalSalts::choose_suffix(const Key& record, std::uint32_t salt,
                                               std::size_t candidates) const {
  std::pair<std::uint32_t, double> min_load{UINT32_MAX, 0};
  std::uint32_t chosen = 0;  // the key's own suffix, which is always in use
  for (std::uint32_t candidate = 0; candidate < candidates || chosen == 0; ++candidate) {
    const std::uint32_t suffix = nth_suffix(salt * kCandidates + candidate);
    const ReplicaSet replicas = layout_.replicas_of(record, suffix);
    const std::pair load{max_salts_on(replicas), hot_share_of_busiest(replicas)};
    if (load >= min_load || std::ranges::contains(used_suffixes_, suffix)) continue;
    min_load = load;
    chosen = suffix;
  }
  return chosen;
}

std::size_t ProportionalSalts::replicas_with_divided_work(const ReplicaSet& replicas) const {
  return stores_copies_ ? std::min<std::size_t>(layout_.serving_replicas, replicas.size())
                        : replicas.size();
}

std::uint32_t ProportionalSalts::max_salts_on(const ReplicaSet& replicas) const {
  std::uint32_t salts = 0;
  for (std::size_t i = 0; i < replicas_with_divided_work(replicas); ++i) {
    if (const std::size_t node = replicas[i].index(); node < salts_by_node_.size())
      salts = std::max(salts, salts_by_node_[node]);
  }
  return salts;
}

double ProportionalSalts::hot_share_of_busiest(const ReplicaSet& replicas) const {
  double share = 0;
  for (const NodeId node : replicas) {
    if (node.index() < load_.hot_share_by_node.size())
      share = std::max(share, load_.hot_share_by_node[node.index()]);
  }
  return share;
}

void ProportionalSalts::add_to_nodes(const TrackedKey& tracked, std::uint32_t count,
                                     const ReplicaSet& replicas) {
  const double divided = tracked.divided.work_ns / count / cluster_work_ns_;
  const double undivided = tracked.undivided.work_ns / cluster_work_ns_;
  const double of_writes = stores_copies_ ? undivided : divided;
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const std::size_t node = replicas[i].index();
    if (node >= load_.hot_share_by_node.size()) load_.hot_share_by_node.resize(node + 1);
    load_.hot_share_by_node[node] += i < layout_.serving_replicas ? divided + undivided : of_writes;
  }
}

void ProportionalSalts::end_round() {
  // A round is longer if only tables without proportional salts were accessed at its end.
  const double rounds =
      static_cast<double>(load_.accesses - std::exchange(round_start_, load_.accesses)) /
      static_cast<double>(round_length_);
  const double decay = kRememberedRounds / (kRememberedRounds + rounds);
  cluster_work_ns_ *= decay;
  std::uint32_t kept = 0;
  for (TrackedKey& tracked : tracked_) {
    for (Usage* usage : {&tracked.divided, &tracked.undivided})
      *usage = {usage->accesses * decay, usage->work_ns * decay};
    if (tracked.accesses() >= 1) {
      index_.add(tracked.key) = kept + 1;
      tracked_[kept++] = tracked;
      continue;
    }
    index_.erase(tracked.key);
    if (stores_copies_) drop_salts(tracked.key, 1);
  }
  tracked_.resize(kept);
}

}  // namespace shardsim
