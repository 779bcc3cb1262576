#include "sim/tools/scorecard/runs/growth_limit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "sim/cluster/read_guarantees.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/scorecard/runs/breaking_point.h"
#include "sim/tools/scorecard/runs/cell_config.h"

namespace shardsim {

namespace {

constexpr std::uint32_t kLargerClusterFactor = 10;
/// Beyond it, the larger cluster would take longer than the scorecard.
constexpr std::uint32_t kMaxNodesForGrowth = 100;
/// Few plans look further ahead, and noise dominates the low demands behind higher limits.
constexpr double kMaxRelevantGrowth = 10;

/// With a demand of a + b / nodes, this says that a is most of it on the larger cluster.
bool has_stopped_falling(double demand, double on_larger_cluster) {
  return on_larger_cluster > 2 * demand / (kLargerClusterFactor + 1);
}

/// Twice the nodes then lower it by less than a quarter. They lower it more if it was mostly
/// imbalance, which grows with the cluster.
bool is_limit_confirmed(double demand, double on_twice_the_nodes) {
  return on_twice_the_nodes > 0.75 * demand;
}

/// Whether requests get cheaper as more of them ask for one key.
bool saves_work_under_load(const Scenario& scenario, const MetricValues& run) {
  return scenario.system_part<ReadGuarantees>().may_cache_reads() ||
         run.find("/metrics/mitigations/coalescing/coalesced").value_or(0) > 0;
}

class GrowthSearch {
 public:
  GrowthSearch(const ConfigFile& config, const Scorecard& card, const Scenario& scenario,
               std::uint32_t jobs)
      : config_(config),
        card_(card),
        design_(card.designs[card.chosen]),
        scenario_(scenario),
        runner_(RunnerOptions{.jobs = jobs}) {}

  std::optional<GrowthLimit> lowest_limit_in(const std::vector<std::size_t>& challenges) {
    std::vector<RunRequest> requests;
    requests.reserve(challenges.size());
    for (const std::size_t c : challenges) requests.push_back(request(c, kLargerClusterFactor));
    const std::vector<const RunRecord*> larger = runner_.run(requests);
    std::vector<Candidate> candidates;
    for (std::size_t i = 0; i < challenges.size(); ++i) {
      // A shard list or an unsharded product has no larger cluster.
      if (larger[i] == nullptr || !larger[i]->has_metrics()) return {};
      add_candidates(challenges[i], larger[i]->metrics, candidates);
    }
    std::ranges::stable_sort(candidates, {},
                             [](const Candidate& c) { return c.limit.load_factor; });
    std::map<std::size_t, ResourceNeeds> on_twice_the_nodes;
    for (const auto& [challenge, demand, limit] : candidates) {
      if (!on_twice_the_nodes.contains(challenge)) {
        requests = {request(challenge, 2 * kLargerClusterFactor)};
        const RunRecord* run = runner_.run(requests).front();
        if (run == nullptr || !run->has_metrics()) return {};
        on_twice_the_nodes[challenge] = run->metrics.needs();
      }
      if (is_limit_confirmed(demand, on_twice_the_nodes[challenge].demand[limit.resource]))
        return limit;
    }
    return {};
  }

 private:
  struct Candidate {
    std::size_t challenge;
    double demand;
    GrowthLimit limit;
  };

  RunRequest request(std::size_t challenge, std::uint32_t factor) const {
    const std::string& name = card_.challenges[challenge];
    return {.id = fmt::format("{} on {}x", name, factor),
            .run = [this, &name, factor](const RunOptions& /*options*/) {
              return run_on_larger_cluster(name, factor);
            }};
  }

  RunRecord run_on_larger_cluster(const std::string& challenge, std::uint32_t factor) const {
    const ClusterConfig& cluster = scenario_.cluster;
    std::vector<std::string> classes;
    classes.reserve(cluster.classes.size());
    for (std::size_t i = 0; i < cluster.classes.size(); ++i)
      classes.push_back(
          fmt::format("/cluster/classes/{}/count={}", i, factor * cluster.classes[i].count));
    const SweepValues size{
        {"/cluster/nodes", JsonValue::of_number(std::to_string(factor * cluster.nodes))}};
    return simulate(config_of_cell(config_, {design_.values, challenge}, classes, size).scenario(0),
                    {});
  }

  void add_candidates(std::size_t challenge, const MetricValues& larger,
                      std::vector<Candidate>& candidates) const {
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
           {.design = design_.values,
            .load_factor = factor,
            .nodes = kLargerClusterFactor * scenario_.cluster.nodes,
            .challenge = card_.challenges[challenge],
            .resource = r.kind,
            .is_on_every_node =
                loads_every_node && r.kind != ResourceKind::row_lock && 3 * mean > demand,
            .is_lower_bound = saves_work_under_load(scenario_, larger),
            .fails_on_these_nodes = !larger.challenge()->verdict.holds()}});
    }
  }

  const ConfigFile& config_;
  const Scorecard& card_;
  const ScoredDesign& design_;
  const Scenario& scenario_;
  Runner runner_;
};

}  // namespace

std::optional<GrowthLimit> find_growth_limit(const ConfigFile& config, const Ranking& ranking,
                                             std::uint32_t jobs) {
  if (!is_whole_scorecard(config, ranking) || !ranking.scorecards[0].recommends()) return {};
  const Scorecard& card = ranking.scorecards[0];
  const ScoredDesign& design = card.designs[card.chosen];
  const auto point_of = [&](std::size_t challenge) {
    return std::ranges::find(config.points, design.cells[challenge].run->point, &Point::values);
  };
  const Scenario scenario =
      config.scenario(static_cast<std::size_t>(point_of(0) - config.points.begin()));
  const ClusterConfig& cluster = scenario.cluster;
  if (cluster.nodes > kMaxNodesForGrowth || cluster.autoscaling.on || point_of(0)->closed_loop)
    return {};

  std::vector<std::size_t> challenges;
  for (std::size_t c = 0; c < card.challenges.size(); ++c) {
    if (!point_of(c)->has_events) challenges.push_back(c);
  }
  return GrowthSearch{config, card, scenario, jobs}.lowest_limit_in(challenges);
}

}  // namespace shardsim
