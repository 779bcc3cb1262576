#include "sim/scenario/growth_watch.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/system.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {

/// The margin of a backlog, as a fraction of the requests or of the measured time.
constexpr double kBacklogMargin = 0.02;

/// Collects the backlogs that a system declares among its metrics: counts, and lags in seconds.
/// Lags in microseconds are percentiles over the whole run rather than levels.
class BacklogSink final : public MetricSink {
 public:
  struct Backlog {
    std::string label;
    double value{};
    bool in_seconds{};
  };
  std::vector<Backlog> backlogs;

  void integer(std::string_view, std::uint64_t value, std::string_view) override {
    last_ = {"", static_cast<double>(value), false};
  }
  void number(std::string_view name, double value, std::string_view, Range<double>) override {
    last_ = {"", value, name.ends_with("_s")};
  }
  void mark_as_background_work(Background kind, std::string_view label) override {
    if (kind == Background::backlog || last_.in_seconds) backlogs.emplace_back(last_).label = label;
  }
  void text(std::string_view, std::string_view, std::string_view) override {}
  void flag(std::string_view, bool, std::string_view) override {}
  void numbers(std::string_view, const std::vector<double>&, std::string_view,
               Range<double>) override {}
  void integers(std::string_view, const std::vector<std::uint64_t>&, std::string_view) override {}
  void rows(std::string_view, const std::vector<std::vector<double>>&, std::string_view) override {}

 protected:
  void open(Shape, std::string_view, std::string_view) override {}
  void close() override {}

 private:
  Backlog last_;
};

}  // namespace

GrowthWatch::GrowthWatch(const Scenario& scenario)
    : scenario_(&scenario),
      warmup_(scenario.warmup),
      watches_backlogs_(scenario.has_static_cluster() &&
                        scenario.system_part<RunEstimates>().sample_rules(false).effects_last <=
                            warmup_) {}

void GrowthWatch::Level::add(std::size_t quarter, double value, double margin_so_far) {
  minima[quarter] = std::min(minima[quarter], value);
  margin = margin_so_far;
}

bool GrowthWatch::Level::grows() const {
  return minima[0] < minima[2] && minima[2] < minima[3] && minima[3] - minima[0] > margin;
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
  BacklogSink sink;
  progress.system->describe_metrics(sink);
  for (const BacklogSink::Backlog& backlog : sink.backlogs) {
    const double scale = backlog.in_seconds ? measured_s : static_cast<double>(progress.requests);
    Level& level = backlogs_[backlog.label];
    // Batched work has a standing backlog, which varies in proportion to its size.
    level.add(quarter, backlog.value, kBacklogMargin * scale + level.minima[0] / 2);
  }
}

void GrowthWatch::observe_nodes(const Cluster& cluster, std::size_t quarter, double measured_s) {
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const Node& node = cluster[NodeId{i}];
    const NodeCounters counters = node.counters();
    const auto jobs = static_cast<double>(counters.jobs);
    const auto turned_away =
        static_cast<double>(counters.rejected + counters.dropped + counters.shed);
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

bool GrowthWatch::is_draining() const {
  return std::ranges::any_of(nodes_, [](const NodeQueue& queue) {
    return queue.initial_length - queue.late_length > queue.unserved.margin / 2;
  });
}

}  // namespace shardsim
