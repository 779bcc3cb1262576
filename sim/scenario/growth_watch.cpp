#include "sim/scenario/growth_watch.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/system.h"
#include "sim/scenario/backlogs.h"

namespace shardsim {

namespace {

/// The margin of a backlog, as a fraction of the requests or of the measured time.
constexpr double kBacklogMargin = 0.02;

bool can_show_backlog_growth(const Scenario& scenario) {
  const SampleRules rules = scenario.system_part<RunEstimates>().sample_rules(false);
  return scenario.has_static_cluster() && rules.effects_last <= scenario.warmup &&
         3 * rules.rhythm / 2 <= scenario.duration - scenario.warmup;
}

}  // namespace

GrowthWatch::GrowthWatch(const Scenario& scenario)
    : scenario_(&scenario),
      warmup_(scenario.warmup),
      watches_backlogs_(can_show_backlog_growth(scenario)) {}

void GrowthWatch::Level::add(std::size_t quarter, double value, double margin_so_far) {
  minima[quarter] = std::min(minima[quarter], value);
  if (quarter == 0) first_maximum = std::max(first_maximum, value);
  margin = margin_so_far;
}

bool GrowthWatch::Level::grows() const {
  const double rise = minima[3] - minima[0];
  const double fluctuation = std::max(0.0, first_maximum - minima[0] - rise / 3);
  return minima[0] < minima[2] && minima[2] < minima[3] && rise > margin + fluctuation;
}

void GrowthWatch::observe(const RunProgress& progress) {
  if (progress.simulated < last_) *this = GrowthWatch{*scenario_};  // a sampled run restarts
  last_ = progress.simulated;
  if (last_ <= warmup_) return;
  const double measured_s = seconds(last_ - warmup_);
  const auto quarter = std::min<std::size_t>(
      3, static_cast<std::size_t>(4 * measured_s / seconds(progress.duration - warmup_)));
  observe_nodes(*progress.cluster, quarter, measured_s);
  observe_consumers(*progress.system, last_);
  constexpr std::size_t kStride = 3;  // a system's metrics take long to compute
  if (!watches_backlogs_ || observations_++ % kStride != 0) return;
  for (const Backlog& backlog : backlogs_of(*progress.system)) {
    const double scale = backlog.in_seconds ? measured_s : static_cast<double>(progress.requests);
    Level& level = backlogs_[backlog.label];
    // Batched work has a standing backlog, which varies in proportion to its size.
    level.add(quarter, backlog.value, kBacklogMargin * scale + level.minima[0] / 2);
  }
}

void GrowthWatch::observe_nodes(const Cluster& cluster, std::size_t quarter, double measured_s) {
  // The loser of two tied requests is dropped too, but its work was done elsewhere.
  const bool counts_drops = !(scenario_->clients.hedge.on && scenario_->clients.hedge.cancel);
  const bool is_first = nodes_.empty();
  turned_away_[quarter] = 0;
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const Node& node = cluster[NodeId{i}];
    const NodeCounters counters = node.counters();
    const auto jobs = static_cast<double>(counters.jobs);
    const auto turned_away = static_cast<double>(counters.rejected + counters.shed +
                                                 (counts_drops ? counters.dropped : 0));
    turned_away_[quarter] += turned_away;
    if (is_first) turned_away_in_warmup_ += turned_away;
    const double length = node.is_up() ? node.queue_length() : 0;
    if (i == nodes_.size()) nodes_.push_back({{}, {}, jobs, turned_away, length});
    NodeQueue& queue = nodes_[i];
    if (quarter >= 2) queue.late_length = std::max(queue.late_length, length);
    if (length == 0) queue.turned_away_before = turned_away;
    // At full utilization, a queue's length varies by about the square root of the jobs served.
    queue.unserved.add(quarter, length + turned_away - queue.turned_away_before,
                       std::sqrt(jobs - queue.first_job));
    if (watches_backlogs_ && node.storage() != nullptr) {
      queue.compaction.add(quarter, seconds(node.storage()->compaction_backlog()),
                           kBacklogMargin * measured_s);
    }
  }
}

void GrowthWatch::observe_consumers(const System& system, Duration now) {
  const std::vector<Duration> demand = system.log_consumer_cpu_demand();
  if (demand.size() != first_consumer_demand_.size()) {
    first_consumer_demand_ = demand;
    consumers_since_ = now;
  }
  consumer_falls_behind_ = false;
  for (std::size_t i = 0; i < demand.size(); ++i)
    consumer_falls_behind_ |= demand[i] - first_consumer_demand_[i] > now - consumers_since_;
}

std::string GrowthWatch::what_grows(const std::string& server) const {
  if (std::ranges::any_of(nodes_, &Level::grows, &NodeQueue::unserved))
    return "the most loaded " + server + " is saturated";
  if (consumer_falls_behind_) return "the most loaded consumer is saturated";
  if (std::ranges::any_of(nodes_, &Level::grows, &NodeQueue::compaction))
    return "the compaction backlog grows";
  for (const auto& [label, level] : backlogs_) {
    if (level.grows()) return "the " + label + " grows";
  }
  return {};
}

bool GrowthWatch::shows_cold_start() const {
  if (turned_away_in_warmup_ > 0 && turned_away_[1] == turned_away_[3]) return true;
  return std::ranges::any_of(nodes_, [](const NodeQueue& queue) {
    return queue.initial_length - queue.late_length > queue.unserved.margin / 2;
  });
}

}  // namespace shardsim
