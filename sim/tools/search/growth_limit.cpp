#include "sim/tools/search/growth_limit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "sim/cluster/read_guarantees.h"
#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/challenge_errors.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/breaking_point.h"

namespace shardsim {

namespace {

constexpr std::uint32_t kLargerClusterFactor = 10;
/// Beyond it, the larger cluster would take longer than the scorecard.
constexpr std::uint32_t kMaxNodesForGrowth = 100;
/// Few plans look further ahead, and noise dominates the low demands behind higher limits.
constexpr double kMaxRelevantGrowth = 10;
/// About as many as a few cells of a default scorecard take.
constexpr double kMaxConfirmingEvents = 4e6;

/// Models the demand as fixed + divisible / nodes, where a hot key or a scatter-gather is fixed.
/// True if the fixed term is more than half of the demand on the larger cluster.
bool has_stopped_falling(double demand, double on_larger_cluster) {
  return on_larger_cluster > 2 * demand / (kLargerClusterFactor + 1);
}

/// Both demands are per unit of load. Doubling the nodes lowers a mostly fixed demand by under 25%.
/// A peak from sampling noise, such as one expensive request, falls further at a higher load.
bool is_limit_confirmed(double demand, double on_twice_the_nodes) {
  return on_twice_the_nodes > 0.75 * demand;
}

/// The setting that makes the added nodes as weak as the weakest, since a hot key may land on any.
/// Empty if those are the nodes without a class, which come first.
std::vector<std::string> grow_weakest_class(const ClusterConfig& cluster, std::uint32_t added) {
  const auto strength = [&](const NodeClassConfig& c) {
    return c.servers.value_or(cluster.node.servers) * c.speed.value_or(1);
  };
  const auto weakest = std::ranges::min_element(cluster.classes, {}, strength);
  if (weakest == cluster.classes.end() || strength(cluster.class_of_node(0)) < strength(*weakest))
    return {};
  return {fmt::format("/cluster/classes/{}/count={}", weakest - cluster.classes.begin(),
                      weakest->count + added)};
}

/// Whether requests get cheaper as more of them ask for one key.
bool saves_work_under_load(const Scenario& scenario, const MetricValues& run) {
  return scenario.system_part<ReadGuarantees>().may_cache_reads() ||
         run.find("/metrics/mitigations/coalescing/coalesced").value_or(0) > 0;
}

class GrowthSearch {
 public:
  GrowthSearch(const ConfigFile& config, const Scorecard& card, std::size_t normal_point,
               Trials& trials, std::uint32_t jobs)
      : config_(config),
        card_(card),
        design_(card.designs[card.chosen]),
        scenario_(config.scenario(normal_point)),
        rate_(scalable_rate_of(config, normal_point)),
        trials_(trials),
        runner_(RunnerOptions{.jobs = jobs}) {}

  std::optional<GrowthLimit> lowest_limit_in(const std::vector<std::size_t>& challenges) {
    try {
      for (const Candidate& candidate : candidates_in(challenges)) {
        if (std::optional<GrowthLimit> limit = confirmed_limit(candidate)) return limit;
      }
      return {};
    } catch (const UsageError& e) {
      return GrowthLimit{.design = design_.values,
                         .load_factor = kUnknown,
                         .nodes = nodes_,
                         .obstacle = reason_of_first_problem(e.problems())};
    } catch (const RunError&) {
      return {};  // the designs differ in what the search changes
    }
  }

 private:
  struct Candidate {
    std::size_t challenge;
    double demand;
    double events;  ///< of the run that has measured it
    GrowthLimit limit;
  };

  /// The design in each challenge, on `factor` times the nodes. Throws UsageError if the config
  /// does not allow that many.
  std::vector<RunRecord> run_larger(const std::vector<std::size_t>& challenges,
                                    std::uint32_t factor, double load_factor) {
    const ClusterConfig& cluster = scenario_.cluster;
    nodes_ = factor * cluster.nodes;
    SweepValues values{{"/cluster/nodes", JsonValue::of_number(std::to_string(nodes_))}};
    if (load_factor != 1 && rate_)
      values.emplace_back(kRateTarget, rate_->value_at(load_factor * rate_->per_s));
    std::vector<ConfigFile> cells;
    cells.reserve(challenges.size());
    for (const std::size_t c : challenges) {
      cells.push_back(config_of_cell(config_, {design_.values, card_.challenges[c]},
                                     grow_weakest_class(cluster, nodes_ - cluster.nodes), values));
    }
    return runner_.run(cells.size(), [&](std::size_t i, const RunOptions& /*options*/) {
      return trials_.run(cells[i].scenario(0), false);
    });
  }

  /// The lowest limit first.
  std::vector<Candidate> candidates_in(const std::vector<std::size_t>& challenges) {
    const std::vector<RunRecord> larger = run_larger(challenges, kLargerClusterFactor, 1);
    std::vector<Candidate> candidates;
    for (std::size_t i = 0; i < challenges.size(); ++i) {
      if (larger[i].has_metrics()) add_candidates(challenges[i], larger[i], candidates);
    }
    std::ranges::stable_sort(candidates, {},
                             [](const Candidate& c) { return c.limit.load_factor; });
    return candidates;
  }

  void add_candidates(std::size_t challenge, const RunRecord& run,
                      std::vector<Candidate>& candidates) const {
    const MetricValues& larger = run.metrics;
    const ScorecardCell& cell = design_.cells[challenge];
    const bool loads_every_node =
        has_stopped_falling(cell.run->metrics[kMeanCpuDemand], larger[kMeanCpuDemand]);
    for (const ResourceDescription& r : kResourceKinds) {
      const double demand = larger.needs().demand[r.kind];
      if (r.is_space() || !has_stopped_falling(cell.needs.demand[r.kind], demand)) continue;
      const double factor = (1 - cell.wanted_headroom) / demand;
      if (factor >= kMaxRelevantGrowth) continue;
      const double mean = larger[fmt::format("{}resources/{}/mean", kDemandMetrics, r.name)];
      candidates.push_back(
          {challenge,
           demand,
           run.events,
           {.design = design_.values,
            .load_factor = factor,
            .nodes = nodes_,
            .challenge = card_.challenges[challenge],
            .resource = r.kind,
            .is_on_every_node =
                loads_every_node && r.kind != ResourceKind::row_lock && 3 * mean > demand,
            .is_lower_bound = saves_work_under_load(scenario_, larger),
            .failing_nodes = larger.challenge()->verdict.holds() ? 0 : nodes_}});
    }
  }

  /// Measures the candidate again on twice the nodes, at its predicted load or the highest that the
  /// event budget allows. A demand on every node is no sampling noise, and needs no second run.
  std::optional<GrowthLimit> confirmed_limit(const Candidate& candidate) {
    GrowthLimit limit = candidate.limit;
    if (limit.is_on_every_node) return limit;
    const double affordable = std::max(kMaxConfirmingEvents / candidate.events, 1.0);
    const double load_factor = rate_ ? std::min(limit.load_factor, affordable) : 1;
    const RunRecord run =
        run_larger({candidate.challenge}, 2 * kLargerClusterFactor, load_factor).front();
    if (!run.has_metrics()) return {};
    const double demand = run.metrics.needs().demand[limit.resource] / load_factor;
    if (!is_limit_confirmed(candidate.demand, demand)) return {};
    limit.load_factor *= candidate.demand / demand;
    limit.nodes = nodes_;
    return limit;
  }

  const ConfigFile& config_;
  const Scorecard& card_;
  const ScoredDesign& design_;
  const Scenario scenario_;
  const std::optional<ScalableRate> rate_;
  Trials& trials_;
  Runner runner_;
  std::uint32_t nodes_{};  ///< of the last run
};

}  // namespace

std::optional<GrowthLimit> find_growth_limit(const ConfigFile& config, const Ranking& ranking,
                                             Trials& trials, std::uint32_t jobs) {
  if (!is_whole_scorecard(config, ranking) || !ranking.scorecards[0].recommends()) return {};
  const Scorecard& card = ranking.scorecards[0];
  const ScoredDesign& design = card.designs[card.chosen];
  const Point& first = point_of(config, design.cells[0]);
  const auto normal = static_cast<std::size_t>(&first - config.points.data());
  const ClusterConfig cluster = config.scenario(normal).cluster;
  if (cluster.nodes > kMaxNodesForGrowth || cluster.autoscaling.on || first.closed_loop) return {};

  std::vector<std::size_t> challenges;
  for (std::size_t c = 0; c < card.challenges.size(); ++c) {
    if (!point_of(config, design.cells[c]).has_events) challenges.push_back(c);
  }
  return GrowthSearch{config, card, normal, trials, jobs}.lowest_limit_in(challenges);
}

}  // namespace shardsim
