#include "sim/scenario/steady_state.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/cluster/system.h"
#include "sim/metrics/utilization_levels.h"

namespace shardsim {

namespace {

constexpr double kMaxSteadyDemand = 0.9;
/// So many give the error rate within a fifth, at two standard errors.
constexpr double kMinErrorsToExtrapolate = 100;

/// Whether two counts differ by at most a tenth and two standard errors.
bool are_counts_alike(double a, double b) {
  const double larger = std::max(a, b);
  return std::abs(a - b) <= 0.1 * larger + 2 * std::sqrt(larger);
}

}  // namespace

std::uint64_t SteadyStateTest::jobs_turned_away_by(std::size_t node) const {
  const NodeCounters counters = cluster_[NodeId{static_cast<std::uint32_t>(node)}].counters();
  return counters.rejected + counters.shed;
}

void SteadyStateTest::begin_window(Duration now, const CacheReads& cache) {
  window_ = {};
  meter_.begin(now);
  cache_before_ = cache;
  turned_away_before_.clear();
  for (std::size_t i = 0; i < cluster_.size(); ++i)
    turned_away_before_.push_back(jobs_turned_away_by(i));
}

void SteadyStateTest::observe_backlogs() {
  const std::vector<Backlog> backlogs = backlogs_of(system_);
  for (std::size_t i = 0; i < backlogs.size(); ++i) {
    if (i == window_.backlogs.size()) window_.backlogs.push_back({backlogs[i]});
    Levels& levels = window_.backlogs[i];
    levels.lowest.value = std::fmin(levels.lowest.value, backlogs[i].value);
    levels.highest = std::fmax(levels.highest, backlogs[i].value);
  }
}

bool SteadyStateTest::is_like(const Window& before, const Window& after) {
  // Batches make a backlog rise and fall, so its minima are compared.
  const auto is_level = [](const Levels& a, const Levels& b) {
    constexpr double kNegligibleS = 0.01;
    const double noise = a.lowest.in_seconds ? kNegligibleS : 3 + 3 * std::sqrt(a.highest);
    return !(std::abs(a.lowest.value - b.lowest.value) > noise + (a.highest - a.lowest.value) / 2);
  };
  return are_counts_alike(before.in_flight, after.in_flight) &&
         are_counts_alike(before.errors * after.length_s / before.length_s, after.errors) &&
         std::ranges::equal(before.backlogs, after.backlogs, is_level) &&
         before.losses == after.losses;
}

SteadyStateTest::Outcome SteadyStateTest::outcome_by_demand(Duration now, double hit_ratio) {
  const ResourceTimes demands = meter_.demands(now);
  // Beside a full queue, the verdict is certain. Other busy nodes, which skew always brings about,
  // show in the requests in flight if their queues grow much.
  bool has_full_queue = false;
  bool are_queues_bounded = hit_ratio == 0;
  was_busy_ = false;
  for (const ResourceDescription& r : kResourceKinds) {
    // The entries of a cache expire in a skip, and its reads then go to the nodes.
    const double misses = r.kind == ResourceKind::caches ? 1 : 1 - hit_ratio;
    const double limit = judges_recovery_ ? kMaxSteadyDemand * misses : kUnstableUtilization;
    for (std::size_t i = 0; i < demands[r.kind].size(); ++i) {
      if (demands[r.kind][i] <= limit) continue;
      was_busy_ = true;
      are_queues_bounded = are_queues_bounded && r.kind == ResourceKind::cpu;
      has_full_queue = has_full_queue || (i < turned_away_before_.size() &&
                                          jobs_turned_away_by(i) > turned_away_before_[i]);
    }
  }
  if (!was_busy_) return Outcome::steady;
  return has_full_queue && are_queues_bounded ? Outcome::steady_overload : Outcome::changing;
}

SteadyStateTest::Outcome SteadyStateTest::end_window(const EndedRequests& requests,
                                                     const CacheReads& cache) {
  window_.length_s = seconds(requests.span.to - requests.span.from);
  window_.in_flight = requests.mean_in_flight;
  window_.errors = requests.all().failed();
  window_.losses = data_losses_of(system_);
  const auto hits = static_cast<double>(cache.hits - cache_before_.hits);
  const auto reads = static_cast<double>(cache.reads - cache_before_.reads);
  const Outcome outcome = outcome_by_demand(requests.span.to - kStart, hits / std::max(reads, 1.0));
  const std::optional<Window> before = std::exchange(previous_, window_);
  if (outcome == Outcome::changing || !before || !is_like(*before, window_) || system_.recovering())
    return Outcome::changing;
  const bool has_few_errors = window_.errors > 0 && window_.errors < kMinErrorsToExtrapolate;
  return has_few_errors ? Outcome::too_few_errors : outcome;
}

}  // namespace shardsim
