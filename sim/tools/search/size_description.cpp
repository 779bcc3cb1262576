#include "sim/tools/search/size_description.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/work_counters.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/tools/search/cluster_size.h"

namespace shardsim {

namespace {

using SizeTrials = std::vector<const LoadOutcome*>;

SizeLimit size_limit_of(ResourceKind resource) {
  if (resource == ResourceKind::caches || resource == ResourceKind::cache_network)
    return SizeLimit::caches;
  if (description_of(resource).is_space()) return SizeLimit::space;
  return resource == ResourceKind::cpu ? SizeLimit::cpu : SizeLimit::other;
}

std::vector<std::pair<std::string, double>> cost_shares_in(const MetricValues& run) {
  std::vector<std::pair<std::string, double>> shares;
  for (const std::string_view cost : kServiceCostNames) {
    if (const auto share = run.find(cost_share_metric(cost))) shares.emplace_back(cost, *share);
  }
  return shares;
}

void describe_size_limit(const LoadOutcome& failed, double headroom, SizedCluster& sized) {
  sized.challenge = failed.challenge;
  if (failed.metrics == nullptr) return;
  const MetricValues& run = *failed.metrics;
  sized.cost_shares = cost_shares_in(run);
  if (run.needs().has_headroom(headroom)) {
    sized.limit = failed.brief_failure;
    return;
  }
  const ResourceDescription& resource = description_of(run.needs().tightest(headroom).resource);
  sized.limit = resource.label();
  sized.limit_kind = size_limit_of(resource.kind);
  sized.hottest_key_share = top_1_share_of(run);
  sized.imbalance = run[kImbalance];
  sized.failing_nodes = static_cast<std::uint32_t>(failed.load);
  if (const auto mean = run.find(fmt::format("{}resources/{}/mean", kDemandMetrics, resource.name)))
    sized.even_nodes = failed.load * *mean / run.needs().allowed_demand(resource.kind, headroom);
}

/// Those on this many nodes, under the stated seeds.
SizeTrials trials_of_size(const SizingProblem& problem, const AxisOutcomes& trials, double nodes) {
  SizeTrials all;
  for (std::size_t test = 0; test < problem.challenges.size(); ++test) {
    for (std::uint32_t seed = 0; seed < problem.goal.seeds; ++seed) {
      for (const LoadOutcome* trial : trials.known(test, seed)) {
        if (trial->load == nodes && problem.goal.is_met_by(*trial)) all.push_back(trial);
      }
    }
  }
  return all;
}

double highest_in(const SizeTrials& trials, std::string_view metric) {
  double value = NAN;
  for (const LoadOutcome* trial : trials) value = std::fmax(value, (*trial->metrics)[metric]);
  return value;
}

/// Assumes that each demand is inversely proportional to the nodes.
void estimate_nodes_by_resource(const SizingProblem& problem, const SizeTrials& trials,
                                SizedCluster& sized) {
  const std::uint32_t unit = std::lcm(sized.zones, problem.nodes_per_shard);
  for (const ResourceDescription& r : kResourceKinds) {
    double nodes = 0;
    for (const LoadOutcome* trial : trials) {
      if (r.setting.empty() && !trial->needs.is_independent_of_hardware(r.kind))
        nodes = std::max(
            nodes, trial->load * trial->needs.demand[r.kind] /
                       trial->needs.allowed_demand(r.kind, problem.goal.headroom.value_or(0)));
    }
    const bool is_always_given = r.kind == ResourceKind::cpu || r.kind == ResourceKind::disk_space;
    if (nodes > (is_always_given ? 0 : sized.nodes / 2.0)) {
      sized.nodes_by_resource.emplace_back(
          r.kind, round_up_to_whole_shards(std::max<double>(nodes, problem.min_nodes), unit));
    }
  }
  std::ranges::stable_sort(sized.nodes_by_resource, std::greater{},
                           [](const auto& need) { return need.second; });
}

void describe_data_and_moves(const SizeTrials& at_size, SizedCluster& sized) {
  const auto highest = [&](std::string_view metric) { return highest_in(at_size, metric); };
  sized.fullest_node_bytes = std::fmax(highest(kFullestNodeBytes), highest(kMaxStoredBytes));
  for (const LoadOutcome* run : at_size) {
    if (run->space_usage > 0)
      sized.space_utilization = std::fmax(sized.space_utilization, run->space_usage);
  }
  sized.disk_utilization = highest(description_of(ResourceKind::disk_space).utilization);
  sized.written_bytes_per_s = highest("/metrics/demand/written_bytes_per_s");
  std::string previous_causes;
  for (const TimedMove& move : kTimedMoves) {
    const auto longest =
        std::ranges::find(at_size, highest(move.time),
                          [&](const LoadOutcome* run) { return (*run->metrics)[move.time]; });
    if (longest == at_size.end()) continue;
    std::string text = move_time_and_causes_text(
        move, [&](const std::string& metric) { return (*(*longest)->metrics)[metric]; });
    if (const std::size_t causes = text.find(", limited by");
        causes != std::string::npos &&
        std::exchange(previous_causes, text.substr(causes)) == text.substr(causes))
      text.replace(causes, std::string::npos, ", with the same limit");
    if (!text.empty()) sized.move_times.push_back(move.title() + ": " + text);
  }
}

void count_machines(const SizingProblem& problem, const SizeTrials& trials, SizedCluster& sized) {
  const auto highest = [&](std::string_view metric) { return highest_in(trials, metric); };
  const ClusterConfig& cluster = problem.cluster;
  sized.caches = std::fmax(highest(kCacheMachineCount), 0);
  if (cluster.routers.is_on()) {
    const double cores =
        std::fmax(highest(kRouterCores), 0) / (1 - problem.goal.headroom.value_or(0));
    sized.routers = cluster.routers.count.value_or(
        round_up_to_whole_shards(cores / cluster.routers.cores, sized.zones));
  }
  double node_cores = 0;
  for (std::uint32_t n = 0; n < sized.nodes; ++n)
    node_cores += cluster.class_of_node(n).servers.value_or(cluster.node.servers);
  const double cache_cores = std::fmax(highest(kCacheMachineCores), 0);
  const double router_cores = sized.routers * cluster.routers.cores;
  sized.cores = node_cores + cache_cores + router_cores;
  const double per_core = cluster.prices.node.value_or(NAN) / cluster.node.servers;
  sized.price =
      per_core * node_cores +
      (cluster.prices.cache ? *cluster.prices.cache * sized.caches : per_core * cache_cores) +
      (cluster.prices.router ? *cluster.prices.router * sized.routers : per_core * router_cores);
}

}  // namespace

void describe_size(const SizingProblem& problem, const Bracket& found, const AxisOutcomes& trials,
                   SizedCluster& sized) {
  const double headroom = problem.goal.headroom.value_or(0);
  if (found.failed) describe_size_limit(*found.failed, headroom, sized);
  if (!found.passed) return;
  sized.check = found.check;
  SizeTrials passed = trials_of_size(problem, trials, sized.nodes);
  for (const LoadOutcome* trial : passed) {
    if (trial->is_skipped) append_unique(sized.skipped_challenges, trial->challenge);
    sized.demand = std::fmax(sized.demand, trial->demand());
    sized.is_close =
        sized.is_close || is_close_to_threshold(trial->demand(), headroom, trial->top_10_share);
  }
  std::ranges::sort(sized.skipped_challenges);
  std::erase_if(passed, [](const LoadOutcome* trial) { return trial->metrics == nullptr; });
  estimate_nodes_by_resource(problem, passed, sized);
  count_machines(problem, passed, sized);
  describe_data_and_moves(passed, sized);
}

}  // namespace shardsim
