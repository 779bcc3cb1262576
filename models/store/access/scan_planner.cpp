#include "models/store/access/scan_planner.h"

#include <algorithm>
#include <utility>

#include "sim/engine/random.h"

namespace shardsim {

namespace {

constexpr ReadTargets::Status kTargetsReady = ReadTargets::Status::ready;

/// How many of the `rows` in `range` lie at or before `position`.
std::uint64_t rows_up_to(std::uint64_t position, Interval range, std::uint64_t rows) {
  if (position >= range.last) return rows;
  const double covered = (static_cast<double>(position - range.first) + 1) /
                         (static_cast<double>(range.last - range.first) + 1);
  return std::min(rows, static_cast<std::uint64_t>(static_cast<double>(rows) * covered));
}

}  // namespace

// The parts of a read.

void ScanPlanner::divide(const ReadQuery& query, std::span<const KeyRead> keys,
                         std::uint64_t random_bits) {
  query_ = &query;
  parts_.clear();
  accesses_.clear();
  partitions_touched_ = 0;
  first_seek_ = last_seek_ + 1;
  if (!keys.empty()) return divide_by_keys(keys);
  for (std::size_t i = 0; i < query.intervals.size(); ++i) {
    const auto [first, last] = query.intervals[i];
    divide_ordered_range({first, first}, last,
                         rows_in_share(query.rows, i, query.intervals.size()));
  }
  if (query.range) {
    const Key& first = query.range->first;
    const std::uint64_t last = query.range->last.position;
    const KeyScheme& scheme = shards_.key_scheme();
    if (shards_.placement().keeps_order()) {
      if (first.position > 0 || last < UINT64_MAX) divide_ordered_range(first, last, query.rows);
    } else if (scheme.is_composite_key() &&
               scheme.partition_key_index_at(last) - scheme.partition_key_index_at(first.position) <
                   shards_.membership().members.size()) {
      divide_by_partition_keys(first, last);
    }
  }
  if (parts_.empty()) divide_among_all_shards(random_bits);
}

ScanPlanner::LastAccess& ScanPlanner::touch(std::size_t id) {
  if (id >= last_access_.size())
    last_access_.resize(std::max(id + 1, shards_.placement().partitions()));
  if (last_access_[id].seek < first_seek_) ++partitions_touched_;
  return last_access_[id];
}

void ScanPlanner::divide_by_keys(std::span<const KeyRead> keys) {
  // In a large placement each lookup misses the CPU cache, so they are started together.
  for (const PrefetchStage stage : {PrefetchStage::after_next, PrefetchStage::next}) {
    for (const KeyRead& read : keys.subspan(1)) shards_.placement().prefetch(read.key, stage);
  }
  for (const KeyRead& read : keys) {
    const Located location = locate(read.key);
    const bool repeats = !parts_.empty() &&
                         parts_.back().location.partition == location.partition &&
                         shards_.have_same_partition_key(parts_.back().key, read.key);
    parts_.push_back({location, read.key, read.rows, ++last_seek_, true});
    touch(location.partition.index()).seek = last_seek_;
    if (!repeats) accesses_.push_back({.key = read.key, .seeks = 0, .is_keyed = true});
    accesses_.back().rows += std::min(read.rows, query_->limit);
    accesses_.back().seeks += query_->seeks;
  }
}

void ScanPlanner::divide_ordered_range(const Key& first, std::uint64_t last, std::uint64_t rows) {
  ++last_seek_;
  Key from = first;
  std::uint64_t given = 0;
  const std::span<const Placement::Piece> pieces = shards_.key_ranges();
  for (auto piece = std::ranges::lower_bound(pieces, first.position, {}, &Placement::Piece::last);;
       ++piece) {
    const bool is_last = piece->last >= last;
    const std::uint64_t share = rows_up_to(piece->last, {first.position, last}, rows) - given;
    given += share;
    parts_.push_back({piece->located, from, share, last_seek_, is_last && from == first});
    LastAccess& of_shard =
        touch(shards_.subrequest_id(piece->located.partition, piece->located.replicas));
    if (of_shard.seek != last_seek_) {
      of_shard = {last_seek_, accesses_.size()};
      accesses_.push_back({.key = from, .is_keyed = from == first});
    }
    ReadAccess& access = accesses_[of_shard.index];
    access.rows = std::min(access.rows + share, query_->limit);
    if (is_last) return;
    from = {piece->last + 1, piece->last + 1};
  }
}

void ScanPlanner::divide_by_partition_keys(const Key& first, std::uint64_t last) {
  const KeyScheme& scheme = shards_.key_scheme();
  std::uint64_t given = 0;
  for (Key from = first;;) {
    const std::uint64_t end =
        scheme.last_position_under_partition_key(scheme.partition_key_index_at(from.position));
    const std::uint64_t share = rows_up_to(end, {first.position, last}, query_->rows) - given;
    given += share;
    parts_.push_back({locate(from), from, share, ++last_seek_, true});
    accesses_.push_back(
        {.key = from, .rows = std::min(share, query_->limit), .is_keyed = from == first});
    ++partitions_touched_;
    if (end >= last) return;
    from.position = end + 1;
  }
}

void ScanPlanner::divide_among_all_shards(std::uint64_t random_bits) {
  layout_.refresh();
  const std::size_t count = layout_.shards().size();
  const Key first = query_->range ? query_->range->first : Key{random_bits, random_bits};
  const std::uint64_t step = UINT64_MAX / count;
  for (std::size_t i = 0; i < count; ++i) {
    accesses_.push_back({.key = {first.hash + i * step, first.position + i * step},
                         .rows = std::min(rows_in_share(query_->rows, i, count), query_->limit),
                         .is_keyed = i == 0 && query_->range.has_value()});
  }
  partitions_touched_ = static_cast<std::uint32_t>(count);
}

// The replicas of each part.

ReadTargets::Status ScanPlanner::assign(Replication& replication, const ReadOrigin& origin,
                                        ScanQuorums& quorums) {
  replication_ = &replication;
  origin_ = origin;
  quorums_ = &quorums;
  targets_.not_before = {};
  clear_subrequests();
  if (parts_.empty()) return assign_scatter_gather();
  for (const Part& part : parts_) {
    if (const auto status = assign_part(part); status != kTargetsReady) return status;
  }
  mean_replicas_asked_ = static_cast<double>(replicas_asked_) / static_cast<double>(parts_.size());
  return kTargetsReady;
}

void ScanPlanner::clear_subrequests() {
  first_of_node_.resize(shards_.cluster().size());
  for (const Subrequest& subrequest : subrequests_) first_of_node_[subrequest.node.index()] = 0;
  subrequests_.clear();
  quorums_->clear();
  replicas_asked_ = 0;
}

ReadTargets::Status ScanPlanner::assign_scatter_gather() {
  if (layout_.has_shard_per_partition()) return assign_equal_parts(layout_.shards());
  // The sampled replica sets may lack the one that has no quorum.
  const Located least_available = layout_.least_available_partition(origin_.coordinator);
  if (const auto status = find_targets(least_available, {}); status != kTargetsReady) return status;
  const ReplicationConfig& config = shards_.config().replication;
  if (!config.any_replica_serves_reads() || (origin_.needs_leader && !config.is_leaderless())) {
    const auto status = assign_equal_parts(layout_.shards());
    const auto is_at_primary = [](const Subrequest& subrequest, const Located& shard) {
      return subrequest.node == shard.replicas[0];
    };
    if (status != kTargetsReady ||
        std::ranges::equal(subrequests_, layout_.shards(), is_at_primary))
      return status;
    clear_subrequests();  // after a failover, a shard's partitions have different leaders
  } else if (loads_all_nodes_equally()) {
    assign_equally_to_live_nodes();
    return kTargetsReady;
  } else if (reads_only_best_replica()) {
    assign_to_best_replicas();
    return kTargetsReady;
  }
  return assign_equal_parts(layout_.replica_sets());
}

ReadTargets::Status ScanPlanner::assign_equal_parts(std::span<const Located> locations) {
  ++last_seek_;
  for (std::size_t i = 0; i < locations.size(); ++i) {
    const auto status = assign_part({.location = locations[i],
                                     .key = {.hash = mix64(i, 1)},
                                     .rows = rows_in_share(query_->rows, i, locations.size()),
                                     .seek = last_seek_});
    if (status != kTargetsReady) return status;
  }
  mean_replicas_asked_ =
      static_cast<double>(replicas_asked_) / static_cast<double>(locations.size());
  return kTargetsReady;
}

/// If every node is a first replica, an equal share for each is what random selection gives on
/// average, and much cheaper to plan.
bool ScanPlanner::loads_all_nodes_equally() const {
  const ReplicationConfig& config = shards_.config().replication;
  const Cluster& cluster = shards_.cluster();
  if (layout_.shards().size() < shards_.membership().members.size()) return false;
  if (!config.is_leaderless()) return cluster.all_nodes_reachable();
  if (config.read_level != QuorumLevel::count && cluster.config().topology.regions > 1)
    return false;
  return config.read_from == ReadFrom::all || !origin_.choice->compares_replica_scores();
}

/// Takes the size of a quorum from targets_.
void ScanPlanner::assign_equally_to_live_nodes() {
  const ReplicationConfig& config = shards_.config().replication;
  const std::span<const Located> all = layout_.shards();
  const auto is_live = [this](const Located& shard) {
    return shards_.cluster().is_believed_up(origin_.coordinator, shard.replicas[0]);
  };
  const std::size_t need = targets_.quorums.front().need;
  const bool asks_all = config.is_leaderless() && config.read_from == ReadFrom::all;
  const std::size_t asked = asks_all ? std::min<std::size_t>(config.replicas, all.size()) : need;
  const auto live = static_cast<std::size_t>(std::ranges::count_if(all, is_live));
  // No other node takes over the share of a down replica if all are asked anyway.
  const std::size_t shares = asks_all ? all.size() : live;
  mean_replicas_asked_ = static_cast<double>(asked * live) / static_cast<double>(shares);
  Part part{.seek = ++last_seek_};
  for (const Located& shard : all) {
    if (!is_live(shard)) continue;
    part.rows = rows_in_share(query_->rows * asked, subrequests_.size(), shares);
    const std::uint32_t subrequest = add_to_subrequest(shard.replicas[0], part);
    if (asked > need) continue;
    quorums_->add_member(subrequest);
    quorums_->end_quorum(1);
  }
  if (asked <= need) return;
  for (const Located& set : layout_.replica_sets()) {
    std::size_t members = 0;
    for (const NodeId node : set.replicas) {
      if (first_of_node_[node.index()] == 0) continue;
      quorums_->add_member(first_of_node_[node.index()] - 1);
      ++members;
    }
    quorums_->end_quorum(std::min(need, members));  // a sloppy quorum may have fewer replicas
  }
}

/// Takes the size of a quorum from targets_.
bool ScanPlanner::reads_only_best_replica() const {
  const ReplicationConfig& config = shards_.config().replication;
  const Cluster& cluster = shards_.cluster();
  return config.is_leaderless() && config.read_from != ReadFrom::all &&
         config.nodes_per_shard() == 1 &&
         (config.read_level == QuorumLevel::count || cluster.config().topology.regions == 1) &&
         targets_.quorums.front().need == 1 && origin_.choice->compares_all_replicas() &&
         cluster.all_nodes_reachable();
}

/// The plan of assign_equal_parts() for all replica sets, with one score and one quorum per node
/// instead of per set.
void ScanPlanner::assign_to_best_replicas() {
  scores_.resize(shards_.cluster().size());
  for (std::uint32_t n = 0; n < scores_.size(); ++n)
    scores_[n] = origin_.choice->score_at_node(origin_.coordinator, NodeId{n}, *origin_.views);
  const std::span<const Located> sets = layout_.replica_sets();
  Part part{.seek = ++last_seek_};
  for (std::size_t s = 0; s < sets.size(); ++s) {
    const ReplicaSet& replicas = sets[s].replicas;
    std::size_t at =
        uniform_int_below(mix64(origin_.random_bits, sets[s].partition.value), replicas.size());
    NodeId best = replicas[at];
    for (std::size_t i = 1; i < replicas.size(); ++i) {
      at = at + 1 == replicas.size() ? 0 : at + 1;
      if (scores_[replicas[at].index()] < scores_[best.index()]) best = replicas[at];
    }
    part.rows = rows_in_share(query_->rows, s, sets.size());
    if (part.rows > 0 || first_of_node_[best.index()] == 0) add_to_subrequest(best, part);
  }
  for (std::uint32_t subrequest = 0; subrequest < subrequests_.size(); ++subrequest) {
    quorums_->add_member(subrequest);
    quorums_->end_quorum(1);
  }
  mean_replicas_asked_ = 1;
}

ReadTargets::Status ScanPlanner::find_targets(const Located& location, const Key& key) {
  // All partitions of a dedicated replica set are read from the same nodes.
  const bool is_dedicated = shards_.config().replication.nodes_per_shard() > 1;
  ReadOrigin origin = origin_;
  // The client has already selected the coordinator among the replicas of the first partition.
  origin.prefers_coordinator =
      is_dedicated || (!parts_.empty() && location.partition == parts_[0].location.partition &&
                       location.replicas == parts_[0].location.replicas);
  origin.random_bits = mix64(origin_.random_bits,
                             is_dedicated ? location.replicas[0].value : location.partition.value);
  targets_.quorums.clear();
  const auto status = replication_->add_read_targets(origin, location, key, targets_);
  if (status != kTargetsReady) blocking_ = location;
  return status;
}

ReadTargets::Status ScanPlanner::assign_part(const Part& part) {
  if (const auto status = find_targets(part.location, part.key); status != kTargetsReady)
    return status;
  for (const ReadTargets::Quorum& quorum : targets_.quorums) {
    for (const NodeId node : quorum.asked) quorums_->add_member(add_to_subrequest(node, part));
    quorums_->end_quorum(quorum.need);
    replicas_asked_ += quorum.asked.size();
  }
  return kTargetsReady;
}

std::uint32_t ScanPlanner::add_to_subrequest(NodeId node, const Part& part) {
  std::uint32_t& first = first_of_node_[node.index()];
  Subrequest added{.node = node, .next_of_node = first};
  if (part.has_one_partition_key && shards_.cluster().has_shard_per_core())
    added.core = shards_.core_of(node, part.key);
  if (!parts_.empty() && shards_.has_subrequest_per_partition())
    added.partition = part.location.partition;
  std::uint32_t number = parts_.empty() && layout_.has_shard_per_partition() ? 0 : first;
  while (number != 0 && (subrequests_[number - 1].core != added.core ||
                         subrequests_[number - 1].partition != added.partition))
    number = subrequests_[number - 1].next_of_node;
  if (number == 0) {
    subrequests_.push_back(added);
    quorums_->add_subrequest();
    first = number = static_cast<std::uint32_t>(subrequests_.size());
  }
  Subrequest& subrequest = subrequests_[number - 1];
  if (std::exchange(subrequest.last_seek, part.seek) != part.seek) {
    subrequest.seeks += query_->seeks;
    subrequest.rows_of_last_seek = 0;
  }
  const std::uint64_t rows = std::min(part.rows, query_->limit - subrequest.rows_of_last_seek);
  subrequest.rows_of_last_seek += rows;
  subrequest.rows += rows;
  return number - 1;
}

ReplicaSet ScanPlanner::replicas_asked_for(const Key& record) {
  ReplicaSet asked;
  if (find_targets(locate(record), record) != kTargetsReady) return asked;
  for (const ReadTargets::Quorum& quorum : targets_.quorums) {
    for (const NodeId node : quorum.asked) asked.push_back(node);
  }
  return asked;
}

}  // namespace shardsim
