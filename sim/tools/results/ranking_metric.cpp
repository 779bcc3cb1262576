#include "sim/tools/results/ranking_metric.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

bool varies_offered_load(std::span<const PointRuns> points) {
  std::set<Selection> without_rate;
  for (const PointRuns& point : points) {
    Selection others = point.values;
    std::erase_if(others, [](const auto& v) {
      return v.first == "/workload/arrivals/rate" || is_within(v.first, "/workload/rates");
    });
    if (!without_rate.insert(std::move(others)).second) return true;
  }
  return false;
}

bool is_estimate_refuted(const PointRuns& design) {
  const RunRecord& run = *design.runs.front();
  return is_unconfirmed(design, kMaxThroughput) && run.throughput &&
         !run.throughput->omits_events && design.mean(kErrorRate) > kUsualFailures &&
         design.mean(kOfferedRate) < kJustBelowBound * design.mean(kMaxThroughput);
}

bool do_events_raise_p99(const PointRuns& design, const RankingCriteria& criteria) {
  const RunRecord& run = *design.runs.front();
  return run.throughput && (1 - criteria.matters) * run.metrics.find(kP99).value_or(NAN) >
                               run.throughput->p99_us_without_events;
}

bool is_ranked_by_effect_of_events(std::span<const PointRuns> designs,
                                   const RankingCriteria& criteria) {
  return criteria.rank_by.empty() && std::ranges::any_of(designs, [&](const PointRuns& d) {
           return do_events_raise_p99(d, criteria);
         });
}

std::string choose_ranking_metric(std::span<const PointRuns> designs,
                                  const RankingCriteria& criteria) {
  if (!criteria.rank_by.empty()) return criteria.rank_by;
  if (criteria.is_timeline) return kRecoveryTime;
  const auto some_design_has = [&](const char* metric) {
    return std::ranges::any_of(designs,
                               [&](const PointRuns& d) { return !std::isnan(d.mean(metric)); });
  };
  if (criteria.closed_loop) return some_design_has(kGoodput) ? kGoodput : "";
  // A design that fails at every rate was measured, but has no value.
  const auto is_unmeasured = [&](const PointRuns& design) {
    return std::isnan(design.mean(kMaxThroughput)) &&
           design.runs.front()->max_throughputs.empty() && meets_slo(criteria.objective, design);
  };
  if (!is_ranked_by_effect_of_events(designs, criteria) && some_design_has(kMaxThroughput) &&
      std::ranges::none_of(designs, is_unmeasured) &&
      std::ranges::none_of(designs, is_estimate_refuted) && !varies_offered_load(designs))
    return kMaxThroughput;
  return some_design_has(kP99) ? kP99 : "";
}

std::string qualifier_of_metric(const Ranking& ranking, const std::string& metric) {
  const auto omits_events = [](const PointRuns& design) {
    return design.runs.front()->throughput && design.runs.front()->throughput->omits_events;
  };
  return metric == kMaxThroughput && std::ranges::any_of(ranking.points, omits_events)
             ? " without the events"
             : "";
}

}  // namespace shardsim
