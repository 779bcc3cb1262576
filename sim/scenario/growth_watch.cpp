#include "sim/scenario/growth_watch.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/system.h"

namespace shardsim {

namespace {

/// The margin of a backlog, as a fraction of the requests or of the measured time.
constexpr double kBacklogMargin = 0.02;
constexpr double kNeverIdle = 0.99;

bool can_show_backlog_growth(const Scenario& scenario) {
  const SampleRules rules = scenario.system_part<RunEstimates>().sample_rules(false);
  return scenario.has_static_cluster() && rules.effects_last <= scenario.warmup &&
         3 * rules.rhythm / 2 <= scenario.duration - scenario.warmup;
}

}  // namespace

GrowthWatch::GrowthWatch(const Scenario& scenario)
    : scenario_(&scenario), watches_backlogs_(can_show_backlog_growth(scenario)) {}

void GrowthWatch::observe(const RunProgress& progress) {
  if (progress.simulated < last_) *this = GrowthWatch{*scenario_};  // a sampled run restarts
  last_ = progress.simulated;
  if (last_ <= scenario_->warmup) return;
  Look& look = window_.emplace_back();
  look.at_s = seconds(last_);
  look.requests = static_cast<double>(progress.requests);
  look.busy_ns = busy_times_of(*progress.cluster, *progress.system, scenario_->cluster);
  observe_nodes(*progress.cluster, look);
  constexpr std::size_t kStride = 3;  // a system's metrics take long to compute
  if (watches_backlogs_ && observations_ % kStride == 0) {
    for (const Backlog& backlog : backlogs_of(*progress.system))
      look.backlogs[backlog.label] = backlog;
  }
  if (observations_++ == 0) first_ = look;
  while (scenario_->has_static_cluster_and_placement() && window_.front().at_s < look.at_s / 4)
    window_.pop_front();
}

void GrowthWatch::observe_nodes(const Cluster& cluster, Look& look) {
  // The loser of two tied requests is dropped too, but its work was done elsewhere.
  const bool counts_drops = !(scenario_->clients.hedge.on && scenario_->clients.hedge.cancel);
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const Node& node = cluster[NodeId{i}];
    const NodeCounters counters = node.counters();
    const auto turned_away = static_cast<double>(counters.rejected + counters.shed +
                                                 (counts_drops ? counters.dropped : 0));
    look.turned_away += turned_away;
    const double length = node.is_up() ? node.queue_length() : 0;
    if (i == turned_away_when_empty_.size()) turned_away_when_empty_.push_back(turned_away);
    if (length == 0) turned_away_when_empty_[i] = turned_away;
    const bool compacts = watches_backlogs_ && node.storage() != nullptr;
    look.nodes.push_back({static_cast<double>(counters.jobs), length,
                          length + turned_away - turned_away_when_empty_[i],
                          compacts ? seconds(node.storage()->compaction_backlog()) : 0});
  }
}

bool GrowthWatch::can_judge() const {
  constexpr std::size_t kMinLooks = 16;
  return window_.size() >= kMinLooks;
}

template <class Level>
bool GrowthWatch::grows(const Level& level, double margin, double share_of_minimum) const {
  if (level(window_.back()) <= margin) return false;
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
  return minima[0] < minima[2] && minima[2] < minima[3] &&
         rise > margin + share_of_minimum * minima[0] + fluctuation;
}

std::string GrowthWatch::what_grows(const std::string& server, double min_share) const {
  if (!can_judge()) return {};
  const Look& from = window_.front();
  const Look& to = window_.back();
  const double window_s = to.at_s - from.at_s;
  const auto of_node = [](std::size_t i, double NodeQueue::*level) {
    return [=](const Look& look) { return i < look.nodes.size() ? look.nodes[i].*level : NAN; };
  };
  const PerResource<double> utilizations = max_utilizations();
  // Only nodes show their queues. A consumer reports the work that it is offered.
  for (const ResourceDescription& r : kResourceKinds) {
    const bool has_queue = r.kind == ResourceKind::cpu || r.kind == ResourceKind::core;
    const double limit = r.kind == ResourceKind::consumer ? 1 + min_share : kNeverIdle;
    if (!has_queue && utilizations[r.kind] > limit) return r.phrase() + " is saturated";
  }
  const double share = std::max(kBacklogMargin, min_share);
  bool compaction_grows = false;
  for (std::size_t i = 0; i < from.nodes.size(); ++i) {
    // At full utilization, a queue's length varies by about the square root of the jobs served.
    const double jobs = to.nodes[i].jobs - from.nodes[i].jobs;
    if (grows(of_node(i, &NodeQueue::unserved), std::max(std::sqrt(jobs), min_share * jobs)))
      return "the most loaded " + server + " is saturated";
    compaction_grows |= grows(of_node(i, &NodeQueue::compaction_s), share * window_s);
  }
  if (compaction_grows) return "the compaction backlog grows";
  for (const auto& named : first_.backlogs) {
    const auto level = [&](const Look& look) {
      const auto found = look.backlogs.find(named.first);
      return found != look.backlogs.end() ? found->second.value : NAN;
    };
    const double scale = named.second.in_seconds ? window_s : to.requests - from.requests;
    // Batched work has a standing backlog, which varies in proportion to its size.
    if (grows(level, share * scale, 0.5)) return "the " + named.first + " grows";
  }
  return {};
}

PerResource<double> GrowthWatch::max_utilizations() const {
  const Look& to = window_.back();
  PerResource<double> utilizations;
  for (const ResourceDescription& r : kResourceKinds) {
    const std::vector<double>& after = to.busy_ns[r.kind];
    // Repartitioning replaces the consumers, and their busy times start over.
    const Look& from = *std::ranges::find_if(
        window_, [&](const Look& look) { return look.busy_ns[r.kind].size() == after.size(); });
    for (std::size_t i = 0; i < after.size() && from.at_s < to.at_s; ++i) {
      utilizations[r.kind] =
          std::max(utilizations[r.kind],
                   1e-9 * (after[i] - from.busy_ns[r.kind][i]) / (to.at_s - from.at_s));
    }
  }
  return utilizations;
}

bool GrowthWatch::shows_cold_start() const {
  if (!can_judge()) return false;
  const auto second_half = window_.begin() + std::ssize(window_) / 2;
  if (first_.turned_away > 0 && second_half->turned_away == window_.back().turned_away) return true;
  for (std::size_t i = 0; i < first_.nodes.size(); ++i) {
    double late_length = 0;
    for (auto look = second_half; look != window_.end(); ++look)
      late_length = std::max(late_length, look->nodes[i].length);
    const double jobs = window_.back().nodes[i].jobs - first_.nodes[i].jobs;
    if (first_.nodes[i].length - late_length > std::sqrt(jobs) / 2) return true;
  }
  return false;
}

}  // namespace shardsim
