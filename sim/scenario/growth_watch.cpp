#include "sim/scenario/growth_watch.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/system.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/time_scales.h"
#include "sim/scenario/window_coverage.h"

namespace shardsim {

namespace {

/// A node that sheds load nears full utilization slowly, so its threshold is higher than that of a
/// resource whose queue is not observed.
constexpr double kNeverIdleNode = 0.999;

double max_of(const std::vector<double>& values) {
  return values.empty() ? 0 : std::ranges::max(values);
}

/// How long one batch of background work is awaited. The warm-up covers the rest of a longer delay.
Duration batch_time_of(const Scenario& scenario) {
  return std::min(scenario.system_part<RunEstimates>().sample_rules(false).backlog_delay,
                  std::max<Duration>(scenario.duration - scenario.warmup, std::chrono::seconds{5}));
}

/// The standard error of `count` arrivals, as a share of them.
double error_share_of(double count) { return 1 / std::sqrt(std::max(count, 1.0)); }

std::vector<bool> nodes_serving_requests(const Cluster& cluster, bool is_migrating) {
  std::vector<bool> serving(is_migrating ? cluster.config().nodes : cluster.size());
  for (std::uint32_t i = 0; i < serving.size(); ++i)
    serving[i] = !cluster.is_out_of_service(NodeId{i});
  return serving;
}

}  // namespace

Duration min_growth_watch_time(const Scenario& scenario) {
  const Duration batch = batch_time_of(scenario);
  return batch + std::max(batch - scenario.warmup, Duration{0});
}

Duration max_growth_watch_time(const Scenario& scenario) {
  return std::max(4 * (scenario.duration - scenario.warmup), 4 * batch_time_of(scenario));
}

GrowthRules growth_rules_of_challenge(const Scenario& scenario) {
  return {
      .start = scenario.warmup,
      .watches_backlogs = covers_background_work(scenario, time_scales_of(scenario)),
      .drops_start_from = scenario.challenge.demand_threshold ? Duration{0} : scenario.duration};
}

GrowthRules growth_rules_of_stated_length(const Scenario& scenario) {
  const SampleRules rules = scenario.system_part<RunEstimates>().sample_rules(false);
  const Duration start = scenario.fills_caches.value_or(RateStep{}).at;
  return {.start = start,
          .watches_backlogs = scenario.has_static_cluster() &&
                              rules.effects_last <= scenario.warmup - start &&
                              3 * rules.rhythm / 2 <= scenario.duration - scenario.warmup,
          .drops_start_from =
              scenario.has_static_cluster_and_placement() ? Duration{0} : Duration::max()};
}

void GrowthWatch::observe(const RunProgress& progress) {
  last_ = progress.simulated;
  if (last_ <= scenario_->warmup) return;
  is_migrating_ = progress.system->moving();
  if (window_.empty()) serving_nodes_ = nodes_serving_requests(*progress.cluster, is_migrating_);
  if (unused_.empty()) unused_.emplace_back();
  Look& look = window_.emplace_back(std::move(unused_.back()));
  unused_.pop_back();
  look.at_s = seconds(last_ - rules_.start);
  look.requests = static_cast<double>(progress.requests);
  look.backlogs.clear();
  read_busy_times(*progress.cluster, scenario_->cluster, serving_nodes_, look.busy_ns);
  observe_nodes(*progress.cluster, look);
  const bool asks_system = rules_.reserved_looks == 0;
  if (asks_system) add_busy_times_of_system(*progress.system, look.busy_ns);
  constexpr std::size_t kStride = 3;  // a system's metrics take long to compute
  if (asks_system && rules_.watches_backlogs && observations_ % kStride == 0) {
    for (const Backlog& backlog : backlogs_of(*progress.system))
      look.backlogs[backlog.label] = backlog;
    last_backlogs_ = look.backlogs;
  }
  if (observations_++ == 0) {
    unused_.assign(rules_.reserved_looks, look);
    window_.reserve(rules_.reserved_looks);
  }
  while (last_ > rules_.drops_start_from && window_.front().at_s < window_.back().at_s / 4) {
    unused_.push_back(std::move(window_.front()));
    window_.erase(window_.begin());
  }
}

void GrowthWatch::observe_nodes(const Cluster& cluster, Look& look) const {
  // The loser of two tied requests is dropped too, but its work was done elsewhere.
  const bool counts_drops = !(scenario_->clients.hedge.on && scenario_->clients.hedge.cancel);
  look.nodes.clear();
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const Node& node = cluster[NodeId{i}];
    const NodeCounters counters = node.counters();
    const auto turned_away = static_cast<double>(counters.rejected + counters.shed +
                                                 (counts_drops ? counters.dropped : 0));
    const double length = node.is_up() ? node.queue_length() : 0;
    const bool compacts = node.storage() != nullptr;
    look.nodes.push_back({static_cast<double>(counters.jobs), length, turned_away,
                          compacts ? seconds(node.storage()->caused_compaction()) : 0});
  }
}

bool GrowthWatch::can_judge() const {
  constexpr std::size_t kMinLooks = 16;
  return window_.size() >= kMinLooks;
}

template <class Level>
bool GrowthWatch::grows(const Level& level, double min_rise) const {
  if (level(window_.back()) <= min_rise) return false;
  std::array<double, 4> minima{NAN, NAN, NAN, NAN};
  double first_maximum = 0;
  const double from_s = window_.front().at_s;
  const double quarter_s = (window_.back().at_s - from_s) / 4;
  for (const Look& look : window_) {
    const auto quarter = static_cast<std::size_t>(std::min(3.0, (look.at_s - from_s) / quarter_s));
    const double value = level(look);
    minima[quarter] = std::fmin(minima[quarter], value);
    if (quarter == 0) first_maximum = std::fmax(first_maximum, value);
  }
  const double rise = minima[3] - minima[0];
  const double fluctuation = std::max(0.0, first_maximum - minima[0] - rise / 3);
  return minima[0] < minima[2] && minima[2] < minima[3] && rise > min_rise + fluctuation;
}

bool GrowthWatch::grows_on_node(std::size_t node, double NodeQueue::* level,
                                double min_rise) const {
  return grows(
      [=](const Look& look) { return node < look.nodes.size() ? look.nodes[node].*level : NAN; },
      min_rise);
}

std::optional<Saturation> GrowthWatch::what_saturates(double min_share,
                                                      double standard_errors) const {
  if (!can_judge()) return {};
  const PerResource<double> utilizations = max_utilizations();
  // Only nodes show their queues. A consumer reports the work that it is offered.
  for (const ResourceDescription& r : kResourceKinds) {
    const bool has_queue = r.kind == ResourceKind::cpu || r.kind == ResourceKind::core;
    const bool streams = r.kind == ResourceKind::disk || r.kind == ResourceKind::outbound ||
                         r.kind == ResourceKind::inbound;
    if (has_queue || (streams && is_migrating_)) continue;
    const double limit = r.kind == ResourceKind::consumer ? 1 + min_share : kSaturated;
    if (utilizations[r.kind] > limit) return Saturation{.resource = r.kind};
  }
  const bool is_of_core = utilizations[ResourceKind::core] > utilizations[ResourceKind::cpu];
  const Saturation saturated{.resource = is_of_core ? ResourceKind::core : ResourceKind::cpu};
  if (overflows(min_share)) return saturated;
  const std::vector<double> busy = utilizations_since(0, ResourceKind::cpu);
  const bool is_steady =
      rules_.drops_start_from <= scenario_->warmup && !scenario_->challenge.demand_threshold;
  for (std::size_t i = 0; i < window_.front().nodes.size(); ++i) {
    // Among thousands of nodes, some queue rises by chance. That node is also idle at times.
    if (is_steady && std::max(busy[i], utilizations[ResourceKind::core]) <= kSaturated) continue;
    const double jobs = window_.back().nodes[i].jobs - window_.front().nodes[i].jobs;
    const double share = std::max(min_share, standard_errors * error_share_of(jobs));
    if (grows_on_node(i, &NodeQueue::length, share * jobs)) return saturated;
  }
  return {};
}

std::string GrowthWatch::which_backlog_grows() const {
  if (!can_judge()) return {};
  const Look& from = window_.front();
  const Look& to = window_.back();
  const double window_s = to.at_s - from.at_s;
  // Compactions may be further apart than the window is long, so their demand decides. They run on
  // one core.
  const std::vector<double> demands = utilizations_since(0, ResourceKind::cpu);
  for (std::size_t i = 0; i < from.nodes.size(); ++i) {
    const double cores = (to.nodes[i].compaction_s - from.nodes[i].compaction_s) / window_s;
    const double limit = 1 + error_share_of(to.nodes[i].jobs - from.nodes[i].jobs);
    if (cores > limit || (cores > 0 && !is_migrating_ && demands[i] > limit))
      return "compaction backlog";
  }
  const double requests = to.requests - from.requests;
  for (const auto& named : last_backlogs_) {
    const auto level = [&](const Look& look) {
      const auto found = look.backlogs.find(named.first);
      return found != look.backlogs.end() ? found->second.value : NAN;
    };
    if (grows(level, error_share_of(requests) * (named.second.in_seconds ? window_s : requests)))
      return named.first;
  }
  return {};
}

/// A full queue cannot grow, and the other replicas may hide its rejections from the clients.
bool GrowthWatch::overflows(double min_share) const {
  const std::size_t middle = window_.size() / 2;
  const std::vector<double> nodes = utilizations_since(middle, ResourceKind::cpu);
  const double core = max_of(utilizations_since(middle, ResourceKind::core));
  for (std::size_t i = 0; i < window_[middle].nodes.size(); ++i) {
    const NodeQueue& from = window_[middle].nodes[i];
    const NodeQueue& to = window_.back().nodes[i];
    if (std::max(nodes[i], core) > kNeverIdleNode &&
        to.turned_away - from.turned_away > min_share * (to.jobs - from.jobs))
      return true;
  }
  return false;
}

std::vector<double> GrowthWatch::utilizations_since(std::size_t first_look,
                                                    ResourceKind kind) const {
  const Look& to = window_.back();
  // Repartitioning replaces the consumers, and their busy times start over.
  while (window_[first_look].busy_ns[kind].size() != to.busy_ns[kind].size()) ++first_look;
  const Look& from = window_[first_look];
  std::vector<double> utilizations(to.busy_ns[kind].size());
  for (std::size_t i = 0; i < utilizations.size() && from.at_s < to.at_s; ++i)
    utilizations[i] = 1e-9 * (to.busy_ns[kind][i] - from.busy_ns[kind][i]) / (to.at_s - from.at_s);
  return utilizations;
}

PerResource<double> GrowthWatch::max_utilizations() const { return recent_max_utilizations(last_); }

PerResource<double> GrowthWatch::recent_max_utilizations(Duration time) const {
  const auto first = static_cast<std::size_t>(
      std::ranges::lower_bound(window_, window_.back().at_s - seconds(time), {}, &Look::at_s) -
      window_.begin());
  PerResource<double> utilizations;
  for (const ResourceDescription& r : kResourceKinds)
    utilizations[r.kind] = max_of(utilizations_since(first, r.kind));
  return utilizations;
}

}  // namespace shardsim
