#include "sim/tools/capacity/further_searches.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <optional>

#include "sim/config/quantities.h"
#include "sim/tools/config/node_rate.h"

namespace shardsim {

namespace {

std::vector<CostEffect> service_times_of(const ServiceConfig& s) {
  return {{"coordinate", "coordinating a request", s.coordinate.mean()},
          {"get", "reading a record", s.get.mean()},
          {"multi_get", "reading each additional record of a message", s.multi_get.mean()},
          {"put", "writing a record", s.put.mean()},
          {"multi_put", "writing each additional record of a message", s.multi_put.mean()},
          {"append", "appending a record to a log", s.append.mean()},
          {"scan", "the seek of a scan", s.scan.mean()},
          {"multi_scan", "each additional seek of a message", s.multi_scan.mean()},
          {"scan_row", "a row of a scan", s.scan_row.mean()},
          {"read_kib", "reading a KiB", s.read_kib},
          {"write_kib", "writing a KiB", s.write_kib}};
}

class FurtherSearches {
  /// How many seeds the searches for one node down and for other sizes use.
  static constexpr std::uint32_t kFurtherSeeds = 2;

 public:
  FurtherSearches(const ConfigFile& config, const CapacityOptions& options, SearchRunner& runner)
      : config_(config), options_(options), runner_(runner) {}

  /// Finds the cluster size that sustains the load with one node down, up to about twice the
  /// current size.
  std::optional<OneDown> find_cluster_size_surviving_node_failure(const SearchedDesign& design,
                                                                  const SustainedLoad& result,
                                                                  const LimitSearch& first) {
    const std::uint32_t now = options_.rate ? result.nodes : design.probe.nodes();
    // At the bound itself, half of the trials fail even with all nodes up.
    const bool is_bound =
        options_.objective.empty() && first.found.basis != MeasuredThroughput::Basis::searched;
    const double share = is_bound ? kJustBelowBound : 1;
    const std::uint32_t count =
        options_.rate ? options_.seeds : std::min(kFurtherSeeds, options_.seeds);
    LimitSearches seeds;
    for (std::uint32_t seed = 0; seed < count; ++seed) {
      LimitSearch& s = seeds.emplace_back(
          make_capacity_search(design, options_.objective, {.nodes = 1},
                               options_.rate ? first.rate : share * result.limits.values[seed]));
      s.test.seed = seed;
      // The size must suffice under every seed, so none smaller than the first seed's is tried.
      s.nodes =
          std::max(s.nodes, seed == 0 ? now : static_cast<std::uint32_t>(seeds[0].passed->load));
      s.max_nodes = 2.0 * now + design.probe.nodes_per_shard();
      if (seed > 0) continue;
      runner_.run(seeds);
      if (!s.passed) return {};
    }
    runner_.run(std::span{seeds}.subspan(1));
    if (!std::ranges::all_of(seeds, [](const auto& s) { return s.passed.has_value(); })) return {};
    const std::optional<LoadOutcome> passed = runner_.min_nodes_for_all_seeds(seeds).passed;
    if (!passed) return {};
    const auto nodes = static_cast<std::uint32_t>(passed->load);
    return OneDown{.nodes = nodes, .more = nodes - now};
  }

  /// Measures max throughput with more nodes. With one replica per zone, or with a hot key, an
  /// added node may not help.
  std::vector<OtherSize> measure_larger_clusters(const SearchedDesign& design,
                                                 std::uint32_t current_nodes,
                                                 const LimitSearch& searched) {
    constexpr std::uint32_t kMaxAdded = 4;
    std::vector<OtherSize> all;
    const std::uint32_t unit = design.probe.nodes_per_shard();
    const double largest =
        std::min<double>(current_nodes + kMaxAdded * unit, design.probe.max_nodes());
    for (std::uint32_t nodes = current_nodes; nodes <= largest; nodes += unit) {
      LimitSearch like = make_capacity_search(design, options_.objective, options_.spare, 0);
      like.nodes = nodes;
      if (!options_.rate) like.similar = searched.found;
      LimitSearches first{like};
      runner_.run(first);
      double sum = 0;
      for (const LimitSearch& s : runner_.repeat_with_other_seeds(
               first[0], like, std::min(kFurtherSeeds, options_.seeds))) {
        if (std::isnan(s.limit())) return {};
        sum += s.limit();
      }
      const double rate = sum / std::min(kFurtherSeeds, options_.seeds);
      const double more = all.empty() ? 0 : rate / all.front().rate_per_s - 1;
      const bool helps = more > (nodes - current_nodes) / (3.0 * current_nodes);
      all.push_back({nodes, rate, helps});
      if (helps) break;
    }
    return all.size() > 2 ? all : std::vector<OtherSize>{};
  }

  /// Doubles each service time in a search of its own, under the first seed, and returns those that
  /// lower max throughput by more than 3%.
  std::vector<CostEffect> measure_service_time_sensitivity(const SearchedDesign& design,
                                                           const LimitSearch& first) {
    constexpr double kRelevantFactor = 0.97;
    const Scenario e = config_.scenario(design.point);
    const ServiceConfig& now = e.cluster.node.service;
    std::vector<CostEffect> costs = service_times_of(now);
    std::erase_if(costs, [](const CostEffect& cost) {
      return cost.cost <= Duration{0} || cost.cost > std::chrono::hours{1};  // it may be infinite
    });
    // Some service times default to values derived from others. Pin them, so that only one changes
    // at a time.
    JsonValue fixed = design.config;
    for (const auto& [name, cost] :
         {std::pair{"multi_get", &now.multi_get}, std::pair{"multi_put", &now.multi_put},
          std::pair{"append", &now.append}, std::pair{"multi_scan", &now.multi_scan}}) {
      set_value(fixed, fmt::format("{}/{}", kServiceTimesSetting, name), json_of(*cost));
    }
    // The first search is the unchanged baseline.
    std::vector<LoadProbe> probes;
    probes.reserve(costs.size() + 1);
    LimitSearches searches;
    for (std::size_t i = 0; i <= costs.size(); ++i) {
      JsonValue changed = fixed;
      if (i > 0) {
        set_value(changed, fmt::format("{}/{}", kServiceTimesSetting, costs[i - 1].name),
                  JsonValue::of_string(text_of(2 * costs[i - 1].cost)));
      }
      probes.emplace_back(changed, config_.file, config_.folder, *config_.registries);
      LimitSearch& s = searches.emplace_back(
          make_capacity_search(design, options_.objective, options_.spare, 0));
      s.test.probe = &probes.back();
      s.similar = first.found;
    }
    runner_.run(searches);
    for (std::size_t i = 0; i < costs.size(); ++i)
      costs[i].if_twice = searches[i + 1].limit() / searches[0].limit();
    std::erase_if(costs, [](const CostEffect& cost) { return !(cost.if_twice < kRelevantFactor); });
    std::ranges::stable_sort(costs, {}, &CostEffect::if_twice);
    return costs;
  }

 private:
  const ConfigFile& config_;
  const CapacityOptions& options_;
  SearchRunner& runner_;
};

}  // namespace

void run_further_searches(const ConfigFile& config, const CapacityOptions& options,
                          const SearchedDesign& best, const LimitSearch& first,
                          SearchRunner& runner, Capacities& found) {
  FurtherSearches further{config, options, runner};
  const SustainedLoad& result = found.points[found.best];
  // A search starts only while events are left in the budget.
  constexpr double kEventBudget = 1e8;
  const auto cheap = [&] { return runner.events() < kEventBudget; };
  const bool all_up = !options.spare.any() && best.probe.is_stationary();
  if (cheap() && all_up)
    found.one_down = further.find_cluster_size_surviving_node_failure(best, result, first);
  // Cluster size and service times hardly matter where routers or a quota set the limit.
  if (!options.rate && !throughput_bottleneck(result.metrics).setting.empty()) return;
  if (cheap()) {
    found.sizes = further.measure_larger_clusters(
        best, options.rate ? result.nodes : best.probe.nodes(), first);
  }
  if (cheap() && !options.rate) found.costs = further.measure_service_time_sensitivity(best, first);
}

}  // namespace shardsim
