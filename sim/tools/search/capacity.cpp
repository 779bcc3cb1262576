#include "sim/tools/search/capacity.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <deque>
#include <mutex>
#include <tuple>

#include "sim/engine/error.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/assumed_hot_keys.h"
#include "sim/tools/search/cluster_size.h"
#include "sim/tools/search/design_capacity.h"
#include "sim/tools/search/further_searches.h"

namespace shardsim {

namespace {

/// Throws UsageError if no node would survive the failure.
void validate_failure_to_survive(const Spare& spare, const ClusterConfig& cluster) {
  if (spare.nodes >= cluster.nodes) {
    throw UsageError(
        fmt::format("--spare: {} can't be down: the cluster has {} (/cluster/nodes); at most {}",
                    format_counted_noun(spare.nodes, "node"), cluster.nodes, cluster.nodes - 1));
  }
  const std::uint32_t zones = cluster.topology.regions * cluster.topology.zones;
  if (spare.zone && std::min(zones, cluster.nodes) < 2) {
    throw UsageError(
        "--spare: a zone failure needs at least 2 zones with nodes (/cluster/topology/zones, "
        "/cluster/nodes)");
  }
}

void reject_one_price_for_different_machines(const ClusterConfig& a, const ClusterConfig& b) {
  const auto size = [](const NodeConfig& n) {
    return std::tuple{n.servers, n.storage.memory.count, n.storage.disk_size.count};
  };
  if (!a.prices.node || a.prices.node != b.prices.node || size(a.node) == size(b.node)) return;
  throw UsageError(
      "/cluster/prices/node: nodes of different sizes have one price; give each its own, in a "
      "design or with sweep.zip, or remove it to rank by cores");
}

class CapacitySearch {
 public:
  CapacitySearch(const ConfigFile& config, const CapacityOptions& options)
      : config_(config), options_(options) {
    for (std::size_t i = 0; i < config.points.size(); i += runs_per_design(config)) {
      const Scenario e = config.scenario(i);
      if (e.study() == nullptr) validate_failure_to_survive(options.spare, e.cluster);
      if (options.rate) reject_one_price_for_different_machines(config.first->cluster, e.cluster);
      designs_.emplace_back(config, i, options, [this] { count_full_trial(); });
    }
  }

  Capacities find_capacity_of_each_design() {
    Capacities all;
    all.waiting_clients = std::ranges::any_of(config_.points, &Point::closed_loop);
    for (const Expectation& e : options_.objective) all.objective.push_back(describe_slo_met(e));
    const std::size_t count = designs_.size();
    const std::uint32_t later = designs_[0].ranking_seeds() - 1;
    const auto finish = [&](std::size_t d, const RunOptions& options) {
      tell(all.points[d] = designs_[d].result(options));
    };
    all.points.resize(count);
    runner_.for_each(count, [&](std::size_t d, const RunOptions& options) {
      designs_[d].search(options);
      if (later == 0) finish(d, options);
    });
    if (later > 0) {
      runner_.for_each(count * later, [&](std::size_t i, const RunOptions& options) {
        designs_[i / later].search_later_seed(static_cast<std::uint32_t>(i % later) + 1, options);
      });
      runner_.for_each(count, finish);
      add_predicted_evenness(all.points);
    }
    assess_capacities(config_, options_, all);
    recommend_sized_designs(config_, all);
    if (options_.answered) options_.answered(all);
    if (all.best < count && options_.explain && !config_.notes.is_quick &&
        designs_[all.best].design().challenges().size() == 1) {
      double events = 0;
      for (const DesignCapacity& design : designs_) events += design.events();
      run_further_searches(config_, options_, designs_[all.best], events, all);
    }
    return all;
  }

 private:
  /// 1 / the predicted imbalance of each seed is a control variate. Predicting costs as much as the
  /// search, so a design reuses the values of an earlier one whose first predictions are identical.
  void add_predicted_evenness(std::vector<SustainedLoad>& results) const {
    constexpr std::uint32_t kComparedSeeds = 8;
    for (std::size_t d = 0; d < results.size(); ++d) {
      if (!results[d].error.empty()) continue;
      const SearchedDesign& design = designs_[d].design();
      const std::vector<double> first = design.predicted_inverse_imbalance_per_seed(kComparedSeeds);
      const auto same = std::ranges::find_if(results, [&](const SustainedLoad& other) {
        return !other.limits.predictions.empty() &&
               std::equal(first.begin(), first.end(), other.limits.predictions.begin());
      });
      if (!first.empty())
        results[d].limits.predictions = same != results.end()
                                            ? same->limits.predictions
                                            : design.predicted_inverse_imbalance_per_seed();
      results[d].limit = mean_of(results[d].limits, kDefaultAlpha);
    }
  }

  void tell(const SustainedLoad& result) {
    const std::string text = result.sized.nodes > 0
                                 ? format_cluster_size(result.sized.nodes, result.nodes_per_shard)
                             : !result.error.empty() ? result.error
                             : options_.rate         ? "no size has headroom"
                                                     : format_rate(result.max_rate);
    const std::lock_guard lock{output_mutex_};
    if (options_.tell)
      options_.tell(result.values.empty() ? text : selection_text(result.values) + ": " + text);
  }

  /// Reports progress as finished full trials over expected ones. A search may need more than
  /// expected, so at least kMinRemainingShare of that estimate always counts as remaining.
  void count_full_trial() {
    constexpr double kMinRemainingShare = 0.2;
    const std::size_t passes =
        config_.notes.is_quick ? options_.seeds : 1 + (options_.rate ? 2 : 1) * options_.seeds;
    const std::size_t tests = config_.runs() / config_.replications * passes;
    const double expected =
        static_cast<double>(tests) + kRunsPerSearch * static_cast<double>(designs_.size());
    const double finished = ++finished_trials_;
    if (options_.progress)
      options_.progress(finished / std::max(expected, finished + kMinRemainingShare * expected));
  }

  const ConfigFile& config_;
  const CapacityOptions& options_;
  Runner runner_{{.jobs = options_.jobs}};
  std::deque<DesignCapacity> designs_;
  std::atomic<int> finished_trials_{};
  std::mutex output_mutex_;
};

}  // namespace

Capacities capacities(const ConfigFile& config, const CapacityOptions& options) {
  const std::optional<ConfigFile> sized_for = without_assumed_hot_keys(config, options);
  if (!sized_for) return CapacitySearch{config, options}.find_capacity_of_each_design();
  CapacityOptions part = options;
  part.answered = nullptr;
  Capacities found = CapacitySearch{*sized_for, part}.find_capacity_of_each_design();
  if (test_sizes_with_hot_keys(config, *sized_for, options, found)) {
    ConfigFile with_hot_keys = config;
    with_hot_keys.notes.is_quick = true;  // no minimum is needed
    part.progress = nullptr;
    part.tell = nullptr;
    found.with_hot_keys = CapacitySearch{with_hot_keys, part}.find_capacity_of_each_design().points;
    std::erase_if(found.with_hot_keys,
                  [](const SustainedLoad& design) { return !design.sized.is_recommended; });
  }
  if (options.answered) options.answered(found);
  return found;
}

std::string describe_limiting_challenge(const SustainedLoad& design,
                                        const CapacityOptions& options) {
  if (design.breaks_first.empty()) return {};
  const std::string& name = design.limiting_challenge;
  return fmt::format(
      "{} fails {}: {}", name.empty() ? "it" : '"' + name + '"',
      options.rate ? "with " + format_cluster_size(design.failing_load, design.nodes_per_shard)
                   : "at " + format_rate(design.failing_load),
      design.breaks_first);
}

}  // namespace shardsim
