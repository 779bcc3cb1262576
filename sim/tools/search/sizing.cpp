#include "sim/tools/search/sizing.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "sim/cluster/work_counters.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/products/products.h"
#include "sim/tools/scorecard/wording/design_price.h"
#include "sim/tools/search/cluster_size.h"

namespace shardsim {

namespace {

struct SizeTrial {
  LoadOutcome outcome{};
  bool has_headroom{};
  double utilization{};  ///< of what needs headroom
  std::string limit{};   ///< see SizedCluster
  SizeLimit kind{};

  bool is_of_caches() const { return kind == SizeLimit::caches; }

  /// Whether utilization is capped at 100%, and so cannot predict the size needed. Disk space usage
  /// has no such cap.
  bool hides_demand() const {
    return !has_headroom && outcome.utilization >= kSaturated &&
           outcome.space_usage < outcome.utilization;
  }
};

SizeLimit size_limit_of(ResourceKind resource) {
  if (resource == ResourceKind::caches || resource == ResourceKind::cache_network)
    return SizeLimit::caches;
  if (description_of(resource).is_space()) return SizeLimit::space;
  return resource == ResourceKind::cpu ? SizeLimit::cpu : SizeLimit::other;
}

SizeTrial judge_size_trial(const LoadOutcome& outcome, double headroom) {
  if (outcome.metrics == nullptr) return {outcome};
  const ResourceNeeds& needs = outcome.metrics->needs();
  const ResourceNeed peak = needs.highest();
  if (!needs.has_headroom(headroom))
    return {outcome, false, peak.demand, std::string{description_of(peak.resource).label()},
            size_limit_of(peak.resource)};
  const ChallengeOutcome* cell = outcome.metrics->challenge();
  return {outcome, outcome.passes(), peak.demand,
          cell == nullptr || outcome.passes() ? outcome.failure : cell->verdict.cell};
}

std::vector<std::pair<std::string, double>> cost_shares_in(const MetricValues& run) {
  std::vector<std::pair<std::string, double>> shares;
  for (const std::string_view cost : kServiceCostNames) {
    if (const auto share = run.find(fmt::format("{}costs/{}/cpu_fraction", kDemandMetrics, cost)))
      shares.emplace_back(cost, *share);
  }
  return shares;
}

class ClusterSizer {
 public:
  ClusterSizer(const SizingProblem& problem, bool is_estimate)
      : p_(problem), is_estimate_(is_estimate) {
    const auto challenge_of = [&](std::size_t test) {
      return p_.challenges[test % p_.challenges.size()];
    };
    for (std::size_t test = 0; test < p_.challenges.size() * p_.seeds; ++test) {
      tests_.push_back(test);
      if (challenge_of(test) == kNormalChallenge && p_.challenges.size() > 1)
        normal_tests_.push_back(test);
    }
    std::ranges::stable_partition(tests_, [&](std::size_t test) {
      return p_.failed && challenge_of(test) == p_.failed->challenge;
    });
  }

  SizedCluster size() {
    if (p_.failed) limit_ = judge_size_trial(*p_.failed, p_.headroom);
    const std::uint32_t smallest = round_up(p_.min_nodes);
    SizedCluster sized{.zones = zones_};
    if (limit_.is_of_caches() && p_.may_add_caches) {
      limit_ = {};
      sized.nodes =
          smallest_size(tests_, smallest,
                        round_up(p_.passing_nodes > 0 ? std::min(p_.passing_nodes, p_.cluster.nodes)
                                                      : p_.cluster.nodes));
    } else if (p_.passing_nodes > 0) {
      sized.nodes = smallest_size(tests_, round_up(p_.passing_nodes), round_up(p_.passing_nodes));
    }
    sized.limit = limit_.limit;
    sized.limit_kind = limit_.kind;
    sized.challenge = limit_.outcome.challenge;
    if (sized.nodes > 0) count_machines(sized);
    if (!normal_tests_.empty() && (sized.nodes > 0 || sized.challenge != kNormalChallenge))
      sized.normal_nodes = smallest_size(
          normal_tests_, smallest, sized.nodes > 0 ? sized.nodes : round_up(p_.cluster.nodes));
    return sized;
  }

  EstimatedSize estimate(const std::function<void(std::uint32_t, const std::string&)>& on_growth) {
    EstimatedSize result{{.nodes = round_up(p_.min_nodes), .zones = zones_, .is_estimate = true}};
    SizedCluster& sized = result.sized;
    const auto is_normal = [&](std::size_t test) {
      return std::ranges::count(normal_tests_, test) > 0;
    };
    std::vector<std::size_t> queue = tests_;
    std::ranges::stable_partition(queue, is_normal);
    for (std::size_t i = 0; i < queue.size(); ++i) {
      const std::size_t test = queue[i];
      const std::uint32_t before = sized.nodes;
      sized.nodes = smallest_size_for(
          test, before, i == 0 ? std::max(before, round_up(p_.cluster.nodes)) : before);
      if (is_normal(test)) sized.normal_nodes = sized.nodes;
      sized.limit = limit_.limit;
      sized.limit_kind = limit_.kind;
      sized.challenge = limit_.outcome.challenge;
      if (sized.nodes == 0) {
        if (limit_.outcome.passes())
          limit_.outcome.failure = limit_.limit + " has too little headroom";
        return {.sized = sized, .failed = limit_.outcome};
      }
      const LoadOutcome& passed = trial(test, sized.nodes, caches_).outcome;
      // The share of data moved depends on the cluster size, so retest joins and leaves at the end.
      if (i < tests_.size() && (*passed.metrics)[kChallengeMoved] > 0) queue.push_back(test);
      if (sized.nodes == before && i > 0) continue;
      result.passed = passed;
      on_growth(sized.nodes, passed.challenge);
    }
    count_machines(sized);
    return result;
  }

 private:
  std::uint32_t round_up(double nodes) const { return round_up_to_whole_shards(nodes, unit_); }

  const SizeTrial& trial(std::size_t test, std::uint32_t nodes, std::uint32_t caches) {
    const auto [entry, is_new] = trials_.try_emplace({test, nodes, caches});
    if (is_new) entry->second = judge_size_trial(p_.run(test, nodes, caches), p_.headroom);
    return entry->second;
  }

  /// Keeps more caches only if they then are no longer the limit; one hot key stays on one cache.
  const SizeTrial& trial_with_enough_caches(std::size_t test, std::uint32_t nodes) {
    constexpr int kMaxSteps = 4;
    const SizeTrial* last = &trial(test, nodes, caches_);
    for (int step = 0;
         step < kMaxSteps && p_.may_add_caches && !last->has_headroom && last->is_of_caches();
         ++step) {
      const double factor = last->outcome.passes() ? last->utilization / (1 - p_.headroom) : 2;
      const std::uint32_t caches =
          round_up_to_whole_shards(factor * (*last->outcome.metrics)[kCacheMachineCount], zones_);
      last = &trial(test, nodes, caches);
      if (!last->is_of_caches() && !last->outcome.invalid) caches_ = caches;
    }
    return trial(test, nodes, caches_);
  }

  /// Whether a full run of the limiting challenge predicts that the next smaller size lacks
  /// headroom.
  bool is_predicted_minimum(const SizeTrial& last) const {
    const double nodes = last.outcome.load;
    return last.has_headroom && !last.outcome.is_screened && !limit_.limit.empty() &&
           limit_.outcome.challenge == last.outcome.challenge &&
           (1 + p_.tolerance) * round_up(nodes * last.utilization / (1 - p_.headroom)) >= nodes;
  }

  /// The smallest size from `lowest` on that passes one test; 0 if more nodes stop helping. The
  /// first runs assume that utilization is inversely proportional to the nodes.
  std::uint32_t smallest_size_for(std::size_t test, std::uint32_t lowest, std::uint32_t first) {
    constexpr int kPredictedRuns = 3;
    std::uint32_t passed = 0;
    std::uint32_t nodes = first;
    double earlier_utilization = HUGE_VAL;
    for (int runs = 1; nodes <= p_.max_nodes; ++runs) {
      const SizeTrial& last = trial_with_enough_caches(test, nodes);
      if (last.has_headroom) {
        passed = nodes;
      } else {
        lowest = nodes + unit_;
        limit_ = last;
      }
      if (passed > 0 && (passed <= lowest || passed <= (1 + p_.tolerance) * (lowest - unit_)))
        return passed;
      if (is_estimate_ && is_predicted_minimum(last)) return passed;
      const bool is_busy = last.utilization > 1 - p_.headroom;
      const bool has_improved = is_busy && last.utilization < kRelievedShare * earlier_utilization;
      // An estimate has no minimum to start from, so it gives up where the search for that would.
      const bool gives_up = is_estimate_ && !last.outcome.passes()
                                ? last.outcome.is_hopeless
                                : runs > kPredictedRuns + 2 && !has_improved;
      if (passed == 0 && gives_up) break;
      earlier_utilization = last.outcome.passes() || !is_estimate_ ? last.utilization : HUGE_VAL;
      double aim = nodes * last.utilization / (1 - p_.headroom);
      if (is_estimate_ && last.hides_demand()) {
        aim = passed > 0 ? (nodes + passed) / 2.0 : nodes * (runs > kPredictedRuns ? 4.0 : 2.0);
      } else if (runs > kPredictedRuns || !(last.has_headroom || is_busy)) {
        aim = passed > 0              ? (lowest + passed - unit_) / 2.0
              : runs > kPredictedRuns ? 2.0 * nodes
                                      : lowest;
      }
      nodes = std::max(
          lowest, round_up(std::fmin(aim, passed > 0 ? passed - unit_ : p_.max_nodes - unit_ + 1)));
    }
    return 0;
  }

  /// A larger cluster can have a worse imbalance, so every test runs again at the final size.
  std::uint32_t smallest_size(const std::vector<std::size_t>& tests, std::uint32_t lowest,
                              std::uint32_t first) {
    constexpr int kMaxRounds = 12;
    std::uint32_t nodes = smallest_size_for(tests[0], lowest, std::max(lowest, first));
    for (int round = 0; round < kMaxRounds && nodes > 0; ++round) {
      const auto failed = std::ranges::find_if(
          tests, [&](std::size_t test) { return !trial(test, nodes, caches_).has_headroom; });
      if (failed == tests.end()) return nodes;
      nodes = smallest_size_for(*failed, nodes, nodes);
    }
    return 0;
  }

  void count_machines(SizedCluster& sized) {
    std::vector<const LoadOutcome*> at_size;
    double router_load = 0;  // an estimate may have met the peak load at a smaller size
    for (const auto& [key, known] : trials_) {
      if (known.outcome.metrics && std::get<1>(key) == sized.nodes && std::get<2>(key) == caches_)
        at_size.push_back(&known.outcome);
      if (is_estimate_ && known.has_headroom)
        router_load = std::fmax(router_load, (*known.outcome.metrics)[kRouterCores]);
    }
    const auto highest = [&](std::string_view metric) {
      double value = NAN;
      for (const LoadOutcome* run : at_size) value = std::fmax(value, (*run->metrics)[metric]);
      return value;
    };
    const ClusterConfig& cluster = p_.cluster;
    sized.fullest_node_bytes = std::fmax(highest(kFullestNodeBytes), highest(kMaxStoredBytes));
    for (const LoadOutcome* run : at_size) {
      if (run->space_usage > 0)
        sized.space_utilization = std::fmax(sized.space_utilization, run->space_usage);
    }
    sized.disk_utilization = highest(description_of(ResourceKind::disk_space).utilization);
    sized.written_bytes_per_s = highest("/metrics/demand/written_bytes_per_s");
    if (limit_.outcome.metrics) sized.cost_shares = cost_shares_in(*limit_.outcome.metrics);
    for (const TimedMove& move : kTimedMoves) {
      const auto longest =
          std::ranges::find(at_size, highest(move.time),
                            [&](const LoadOutcome* run) { return (*run->metrics)[move.time]; });
      if (longest == at_size.end()) continue;
      const std::string text = move_time_and_causes_text(
          move, [&](const std::string& metric) { return (*(*longest)->metrics)[metric]; });
      if (!text.empty()) sized.move_times.push_back(move.title() + ": " + text);
    }
    sized.caches = std::fmax(highest(kCacheMachineCount), 0);
    sized.has_searched_caches = caches_ > 0;
    if (cluster.routers.is_on()) {
      sized.routers = cluster.routers.count.value_or(round_up_to_whole_shards(
          std::fmax(highest(kRouterCores), router_load) / (1 - p_.headroom) / cluster.routers.cores,
          zones_));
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

  const SizingProblem& p_;
  const bool is_estimate_;
  const std::uint32_t zones_{p_.cluster.product->is_unsharded
                                 ? 1
                                 : p_.cluster.topology.regions * p_.cluster.topology.zones};
  const std::uint32_t unit_{std::lcm(zones_, p_.nodes_per_shard)};
  std::vector<std::size_t> tests_;  ///< the likely limit first
  std::vector<std::size_t> normal_tests_;
  std::uint32_t caches_{};
  SizeTrial limit_;  ///< the last without headroom
  std::map<std::tuple<std::size_t, std::uint32_t, std::uint32_t>, SizeTrial> trials_;
};

}  // namespace

SizedCluster size_with_headroom(const SizingProblem& problem) {
  return ClusterSizer{problem, false}.size();
}

EstimatedSize estimate_size_with_headroom(
    const SizingProblem& problem,
    const std::function<void(std::uint32_t nodes, const std::string& challenge)>& on_growth) {
  return ClusterSizer{problem, true}.estimate(on_growth);
}

}  // namespace shardsim
