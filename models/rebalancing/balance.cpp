#include "models/rebalancing/balance.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "models/placement/spread.h"
#include "sim/config/readable.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {

// A move must lower the higher of the two nodes' relative loads by at least this fraction, or
// rounding errors could move a partition back and forth forever.
constexpr double kMinMoveGain = 1e-9;
// The report of a move names at most this many rejected targets.
constexpr std::size_t kMaxReportedRefusals = 4;

std::uint32_t planned_node_index(std::span<const PlannedNode> nodes, NodeId node) {
  const auto at =
      std::ranges::lower_bound(nodes, node, {}, [](const PlannedNode& n) { return n.member.node; });
  SHARDSIM_CHECK(at != nodes.end() && at->member.node == node, "replicas are on member nodes");
  return static_cast<std::uint32_t>(at - nodes.begin());
}

}  // namespace

Balance::Balance(const PlannerInput& input)
    : input_(&input), holds_(input.nodes.size()), load_(input.nodes.size(), 0) {
  for (std::uint32_t p = 0; p < input.partitions.size(); ++p) {
    const PlannedPartition& partition = input.partitions[p];
    replicas_.push_back(partition.replicas);
    for (const NodeId node : partition.replicas) {
      const std::uint32_t at = planned_node_index(input.nodes, node);
      holds_[at].push_back(p);
      load_[at] += partition.load;
    }
  }
  double all = 0;
  double capacity = 0;
  for (std::uint32_t i = 0; i < input.nodes.size(); ++i) {
    if (!input.nodes[i].up) continue;
    all += load_[i];
    capacity += input.nodes[i].capacity;
    max_capacity_ = std::max(max_capacity_, input.nodes[i].capacity);
    order_.insert({relative_load(i), i});
  }
  if (capacity > 0) mean_ = all / capacity;
}

std::uint32_t Balance::domain_of(std::uint32_t node) const {
  return spread_domain_of(input_->nodes[node].member, input_->spread);
}

Balance::Fit Balance::check_move_constraints(std::uint32_t partition, std::uint32_t from_node,
                                             std::uint32_t to_node) const {
  const NodeId leaves = input_->nodes[from_node].member.node;
  const NodeId joins = input_->nodes[to_node].member.node;
  const ReplicaSet& replicas = replicas_[partition];
  if (replicas.contains(joins)) return Fit::holds_copy;
  if (replicas.size() == 1) return Fit::fits;
  std::size_t in_target_domain = 0;
  std::size_t in_source_domain = 0;
  std::size_t near_target = 0;
  std::size_t near_source = 0;
  for (const NodeId other : replicas) {
    if (other == leaves) continue;
    const std::uint32_t at = planned_node_index(input_->nodes, other);
    const Member& member = input_->nodes[at].member;
    near_target += closeness_of(member, input_->nodes[to_node].member, input_->spread);
    near_source += closeness_of(member, input_->nodes[from_node].member, input_->spread);
    const std::uint32_t domain = domain_of(at);
    in_target_domain += domain == domain_of(to_node) ? 1 : 0;
    in_source_domain += domain == domain_of(from_node) ? 1 : 0;
  }
  if (in_target_domain > in_source_domain) return Fit::crowds_domain;
  return near_target > near_source ? Fit::crowds_subdomain : Fit::fits;
}

bool Balance::would_lower_peak_load(double load, std::uint32_t from_node, std::uint32_t to_node,
                                    double& peak) const {
  peak = std::max((load_[from_node] - load) / input_->nodes[from_node].capacity,
                  (load_[to_node] + load) / input_->nodes[to_node].capacity);
  return load > 0 && peak < relative_load(from_node) * (1 - kMinMoveGain);
}

std::optional<std::uint32_t> Balance::best_partition_to_move(std::uint32_t from_node,
                                                             std::uint32_t to_node,
                                                             bool skip_recently_moved) const {
  std::optional<std::uint32_t> found;
  double min_peak = std::numeric_limits<double>::infinity();
  double min_load = 0;
  for (const std::uint32_t p : holds_[from_node]) {
    const PlannedPartition& partition = input_->partitions[p];
    double peak = 0;
    if (skip_recently_moved && partition.cooling) continue;
    if (!would_lower_peak_load(partition.load, from_node, to_node, peak)) continue;
    if (peak > min_peak || (peak == min_peak && partition.load >= min_load)) continue;
    if (check_move_constraints(p, from_node, to_node) != Fit::fits) continue;
    found = p;
    min_peak = peak;
    min_load = partition.load;
  }
  return found;
}

double Balance::useless_target_level(std::uint32_t from_node, bool skip_recently_moved) const {
  double min_load = std::numeric_limits<double>::infinity();
  for (const std::uint32_t p : holds_[from_node]) {
    const PlannedPartition& partition = input_->partitions[p];
    if (partition.load > 0 && !(skip_recently_moved && partition.cooling))
      min_load = std::min(min_load, partition.load);
  }
  return relative_load(from_node) - min_load / max_capacity_;
}

PlannedMove Balance::move_replica(std::uint32_t partition, std::uint32_t from_node,
                                  std::uint32_t to_node) {
  const double load = input_->partitions[partition].load;
  const NodeId leaves = input_->nodes[from_node].member.node;
  const NodeId joins = input_->nodes[to_node].member.node;
  const double over = mean_ > 0 ? 1 / mean_ : 0;
  PlannedMove move{
      .partition = input_->partitions[partition].id, .from = leaves, .to = joins, .load = load};
  move.reason =
      fmt::format("node {} had {} times the mean and node {} {}; partition {} is {} of it",
                  leaves.value, plain_number(relative_load(from_node) * over, 3), joins.value,
                  plain_number(relative_load(to_node) * over, 3), move.partition.value,
                  plain_number(load / input_->nodes[from_node].capacity * over, 3));
  replace_node(replicas_[partition], leaves, joins);
  std::erase(holds_[from_node], partition);
  holds_[to_node].insert(std::ranges::lower_bound(holds_[to_node], partition), partition);
  order_.erase({relative_load(from_node), from_node});
  order_.erase({relative_load(to_node), to_node});
  load_[from_node] -= load;
  load_[to_node] += load;
  order_.insert({relative_load(from_node), from_node});
  order_.insert({relative_load(to_node), to_node});
  return move;
}

std::string Balance::describe_rejected_targets(std::uint32_t from_node, std::uint32_t to_node,
                                               bool skip_recently_moved) const {
  std::string text;
  std::size_t reported = 0;
  std::size_t more = 0;
  for (const NodeLevel& target : order_) {
    if (target.node == to_node) break;
    if (reported == kMaxReportedRefusals) {
      ++more;
      continue;
    }
    std::size_t cooling = 0;
    std::size_t holding = 0;
    std::size_t crowding = 0;
    std::size_t useless = 0;
    for (const std::uint32_t p : holds_[from_node]) {
      double peak = 0;
      if (skip_recently_moved && input_->partitions[p].cooling) {
        ++cooling;
      } else if (!would_lower_peak_load(input_->partitions[p].load, from_node, target.node, peak)) {
        ++useless;
      } else {
        (check_move_constraints(p, from_node, target.node) == Fit::holds_copy ? holding
                                                                              : crowding) += 1;
      }
    }
    const auto part = [&](std::size_t n, const char* why) {
      return n == 0 ? std::string() : fmt::format(", {} {}", n, why);
    };
    text += fmt::format(
        "{}node {}: of {} partitions{}{}{}{}", reported == 0 ? "" : "; ",
        input_->nodes[target.node].member.node.value, holds_[from_node].size(),
        part(holding, "have a copy there"), part(crowding, "would crowd its domain"),
        part(useless, "would not lessen the imbalance"), part(cooling, "have just moved"));
    ++reported;
  }
  if (more > 0) text += fmt::format("; and {} more", more);
  return text;
}

}  // namespace shardsim
