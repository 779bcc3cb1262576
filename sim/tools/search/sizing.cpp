#include "sim/tools/search/sizing.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/products/products.h"
#include "sim/tools/search/cluster_size.h"
#include "sim/tools/search/size_description.h"

namespace shardsim {

namespace {

class ClusterSizer {
 public:
  ClusterSizer(const SizingProblem& problem, AxisOutcomes& trials)
      : p_(problem), default_trials_(trials) {
    caches_goal_.only = {ResourceKind::caches, ResourceKind::cache_network};
    if (p_.may_add_caches)
      goal_.ends_search = [this](const LoadOutcome& failed) { return lacks_only_caches(failed); };
  }

  FoundSize size() {
    const std::optional<Bracket>& minimum = p_.minimum;
    const bool builds_on_minimum = minimum && !(p_.may_add_caches && minimum->failed &&
                                                is_limited_by_caches(*minimum->failed));
    Bracket found = minimum.value_or(Bracket{});
    if (!builds_on_minimum || found.passed) {
      const double fewest = builds_on_minimum && found.passed ? found.passed->load : p_.min_nodes;
      found = fewest_nodes(fewest, first_tests(p_.challenges.size()));
      if (builds_on_minimum && !found.failed) found.failed = minimum->failed;
    }
    SizedCluster sized{.nodes = nodes_of(found),
                       .zones = zones_,
                       .has_searched_caches = trials_ != &default_trials_,
                       .is_estimate = !goal_.runs_all_in_full};
    describe_size(p_, found, *trials_, sized);
    sized.normal_nodes = normal_nodes(sized);
    return {sized, found};
  }

 private:
  static std::uint32_t nodes_of(const Bracket& found) {
    return found.passed ? static_cast<std::uint32_t>(found.passed->load) : 0;
  }

  bool is_limited_by_caches(const LoadOutcome& failed) const {
    return caches_goal_.usage_of(failed) > 1 &&
           std::ranges::contains(caches_goal_.only, failed.needs.highest().resource);
  }

  /// The default count of caches grows with the nodes, so more are added only once those suffice.
  bool lacks_only_caches(LoadOutcome failed) const {
    if (caches_goal_.usage_of(failed) <= 1) return false;
    for (const ResourceKind kind : caches_goal_.only) failed.needs.demand[kind] = 0;
    return goal_.usage_of(failed) <= 1;
  }

  /// Switches to the fewest caches that have headroom in this trial. Returns false if more do not
  /// help, as when one hot key stays on one cache.
  bool add_caches(const LoadOutcome& failed, std::size_t test) {
    constexpr double kMaxGrowth = 100;
    const double now = (*failed.metrics)[kCacheMachineCount];
    const auto store_with = [this](double caches) -> AxisOutcomes& {
      const auto count = static_cast<std::uint32_t>(caches);
      return with_more_caches_.try_emplace(count, p_.with_caches(count)).first->second;
    };
    AxisOutcomes by_caches{[&](const TrialRequest& request) {
      LoadOutcome trial =
          store_with(request.value).at({test, failed.load, request.seed, request.may_be_short});
      trial.load = request.value;
      return trial;
    }};
    LoadOutcome with_too_few = failed;
    with_too_few.load = now;
    by_caches.add(0, 0, with_too_few);
    const Bracket found = find_limit(count_axis(now + 1, kMaxGrowth * now, zones_, p_.tolerance),
                                     caches_goal_, {0}, by_caches);
    if (found.passed) trials_ = &store_with(found.passed->load);
    return found.passed.has_value();
  }

  /// Further nodes can do harm, as when each request waits for all of them. If this trial fails
  /// although it has headroom, returns the largest smaller size that passed its checks; else 0.
  double size_before_harm(const LoadOutcome& failed) const {
    if (failed.passes() || failed.invalid || goal_.usage_of(failed) > 1) return 0;
    const auto test = std::ranges::find(p_.challenges, failed.challenge) - p_.challenges.begin();
    double size = 0;
    for (const LoadOutcome* trial : trials_->known(static_cast<std::size_t>(test))) {
      if (trial->passes() && !trial->is_skipped && trial->load < failed.load)
        size = std::max(size, trial->load);
    }
    return size;
  }

  /// A failure normally rules out all smaller sizes. If too many nodes may have caused it, this
  /// bisects between the failed size and the largest smaller one that passed its checks.
  Bracket search_nodes(double min, double max, const std::vector<std::size_t>& tests) {
    const auto search_up_to = [&](double ceiling, const SearchGoal& goal) {
      SearchAxis axis = count_axis(min, ceiling, unit_, p_.tolerance);
      axis.last_resort = p_.cluster.nodes;
      return find_limit(axis, goal, tests, *trials_);
    };
    SearchGoal until_harm = goal_;
    until_harm.ends_search = [this](const LoadOutcome& failed) {
      return size_before_harm(failed) > 0 || (goal_.ends_search && goal_.ends_search(failed));
    };
    Bracket found = search_up_to(max, until_harm);
    if (found.passed || !found.failed || size_before_harm(*found.failed) == 0) return found;
    double too_few = size_before_harm(*found.failed);
    double too_many = found.failed->load;
    while (too_many > too_few * (1 + p_.tolerance) + 2 * unit_) {
      const double middle = round_up_to_whole_shards(std::sqrt(too_few * too_many), unit_);
      found = search_up_to(middle, until_harm);
      if (found.passed) return found;
      if (found.failed && size_before_harm(*found.failed) > 0) {
        too_many = found.failed->load;
      } else {
        too_few = middle;
      }
    }
    return search_up_to(max, goal_);
  }

  Bracket fewest_nodes(double min, const std::vector<std::size_t>& tests) {
    const double max = std::max(min, std::floor(p_.max_nodes / unit_) * unit_);
    for (;;) {
      Bracket found = search_nodes(min, max, tests);
      if (found.passed || !found.failed || !goal_.ends_search ||
          !goal_.ends_search(*found.failed) || !add_caches(*found.failed, found.failed_test))
        return found;
    }
  }

  /// See SizedCluster::normal_nodes.
  std::uint32_t normal_nodes(const SizedCluster& sized) {
    if (p_.challenges.size() < 2 || p_.challenges[0] != kNormalChallenge ||
        (sized.nodes == 0 && sized.challenge == kNormalChallenge))
      return 0;
    if (sized.challenge == kNormalChallenge) return sized.nodes;
    const std::uint32_t nodes = nodes_of(fewest_nodes(p_.min_nodes, {0}));
    return sized.nodes > 0 ? std::min(nodes, sized.nodes) : nodes;
  }

  const SizingProblem& p_;
  AxisOutcomes& default_trials_;
  AxisOutcomes* trials_{&default_trials_};  ///< with the caches chosen so far
  std::map<std::uint32_t, AxisOutcomes> with_more_caches_;
  SearchGoal goal_{p_.goal};
  SearchGoal caches_goal_{p_.goal};
  const std::uint32_t zones_{p_.cluster.product->is_unsharded
                                 ? 1
                                 : p_.cluster.topology.regions * p_.cluster.topology.zones};
  const std::uint32_t unit_{std::lcm(zones_, p_.nodes_per_shard)};
};

}  // namespace

FoundSize size_with_headroom(const SizingProblem& problem, AxisOutcomes& trials) {
  return ClusterSizer{problem, trials}.size();
}

}  // namespace shardsim
