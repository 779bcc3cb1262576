#include "sim/cluster/autoscaler.h"

#include <algorithm>
#include <cmath>

namespace shardsim {

Autoscaler::Autoscaler(Cluster& cluster, Incidents& incidents)
    : cluster_(cluster), incidents_(incidents), config_(cluster.config().autoscaling) {}

void Autoscaler::start() {
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) members_.emplace_back(i);
  tally_.nodes = tally_.most_nodes = static_cast<std::uint32_t>(members_.size());
  recommendations_.push_back({simulation().now(), tally_.nodes});
  if (config_.on) run_autoscaling_loop();
}

Process Autoscaler::run_autoscaling_loop() {
  for (;;) {
    co_await simulation().delay(config_.window);
    make_scaling_decision();
  }
}

double Autoscaler::measure_utilization() {
  busy_before_.resize(cluster_.size());
  double busy = 0;
  double servers = 0;
  // Nodes that are still receiving their data count with their low utilization. Kubernetes likewise
  // treats unready pods as idle before it scales up.
  for (const NodeId n : members_) {
    const std::int64_t now = cluster_[n].counters().busy_ns;
    busy += static_cast<double>(now - busy_before_[n.index()]);
    busy_before_[n.index()] = now;
    servers += cluster_.core_count(n);
  }
  return busy / (servers * static_cast<double>(config_.window.count()));
}

void Autoscaler::make_scaling_decision() {
  constexpr double kTolerance = 0.1;
  const auto current = static_cast<double>(members_.size());
  const double needed = current * measure_utilization() / config_.target_utilisation;
  const double window = seconds(config_.window);
  tally_.missing_node_s += std::max(0.0, needed - current) * window;
  tally_.idle_node_s += std::max(0.0, current - needed) * window;

  const bool near_target = std::abs(needed - current) <= kTolerance * current;
  const double desired =
      std::clamp(near_target ? current : std::ceil(needed), static_cast<double>(config_.min_nodes),
                 static_cast<double>(config_.max_nodes));
  const auto provisioned = static_cast<std::uint32_t>(members_.size()) + booting_;
  const std::uint32_t stabilized = apply_scale_down_cooldown(static_cast<std::uint32_t>(desired));
  if (desired > provisioned) {
    record_scaling_direction(1);
    boot_nodes(static_cast<std::uint32_t>(desired) - provisioned);
  } else if (stabilized < provisioned && booting_ == 0) {
    record_scaling_direction(-1);
    remove_newest_nodes(provisioned - stabilized);
  }
}

std::uint32_t Autoscaler::apply_scale_down_cooldown(std::uint32_t desired_node_count) {
  const Time now = simulation().now();
  std::erase_if(recommendations_,
                [&](const Recommendation& w) { return w.at + config_.cool_down <= now; });
  recommendations_.push_back({now, desired_node_count});
  return std::ranges::max_element(recommendations_, {}, &Recommendation::nodes)->nodes;
}

void Autoscaler::record_scaling_direction(int direction) {
  if (direction_ == -direction) ++tally_.reversals;
  direction_ = direction;
}

Process Autoscaler::boot_nodes(std::uint32_t node_count) {
  booting_ += node_count;
  incidents_.expect_node_join_at(simulation().now() + config_.boot);
  co_await simulation().delay(config_.boot);
  booting_ -= node_count;
  for (const NodeId n : incidents_.add_nodes(node_count)) members_.push_back(n);
  tally_.added += node_count;
  tally_.nodes = static_cast<std::uint32_t>(members_.size());
  tally_.most_nodes = std::max(tally_.most_nodes, tally_.nodes);
}

void Autoscaler::remove_newest_nodes(std::uint32_t node_count) {
  const std::vector<NodeId> leaving(members_.end() - node_count, members_.end());
  members_.resize(members_.size() - node_count);
  incidents_.decommission_nodes(leaving);
  tally_.removed += node_count;
  tally_.nodes = static_cast<std::uint32_t>(members_.size());
}

}  // namespace shardsim
