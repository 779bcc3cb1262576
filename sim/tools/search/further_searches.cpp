#include "sim/tools/search/further_searches.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cmath>
#include <numeric>
#include <optional>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/runs/runner.h"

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
 public:
  FurtherSearches(const ConfigFile& config, const CapacityOptions& options,
                  const DesignCapacity& best, const SustainedLoad& result)
      : config_(config), options_(options), best_(best), result_(result) {}

  double events() const { return events_; }

  /// Finds the cluster size that sustains the load with one node down, up to about twice the
  /// current size.
  std::optional<OneDown> find_cluster_size_surviving_node_failure() {
    constexpr double kTolerance = 0.01;
    const Spare one{.nodes = 1};
    DesignTrials trials{design_, {.slo = options_.objective, .spare = one}};
    AxisOutcomes store = trials.over_nodes(options_.rate ? best_.sized_rate() : result_.max_rate);
    const std::uint32_t fewest = std::max(nodes_, min_cluster_size(design_, one));
    const double most = std::min(2.0 * nodes_ + design_.nodes_per_shard(), design_.max_nodes());
    const Bracket found = find_limit(
        count_axis(fewest, std::max<double>(most, fewest), design_.nodes_per_shard(), kTolerance),
        {.seeds = options_.seeds}, {0}, store);
    events_ += trials.events();
    if (!found.passed) return {};
    const auto nodes = static_cast<std::uint32_t>(found.passed->load);
    return OneDown{.nodes = nodes, .more = nodes - nodes_};
  }

  /// Measures max throughput with more nodes. With one replica per zone, or with a hot key, an
  /// added node may not help.
  std::vector<OtherSize> measure_larger_clusters() {
    constexpr std::uint32_t kMaxAdded = 4;
    constexpr std::uint32_t kSeeds = 2;
    std::vector<OtherSize> all;
    const std::uint32_t unit = design_.nodes_per_shard();
    const double largest = std::min<double>(nodes_ + kMaxAdded * unit, design_.max_nodes());
    const MeasuredThroughput similar =
        options_.rate ? max_throughput_of(design_, {.nodes = nodes_}) : best_.under_first_seed();
    for (std::uint32_t nodes = nodes_; nodes <= largest; nodes += unit) {
      std::array<double, kSeeds> rates{};
      runner_.for_each(kSeeds, [&](std::size_t seed, const RunOptions& /*options*/) {
        rates[seed] = seed == 0 && nodes == nodes_
                          ? similar.rate
                          : max_throughput_of(design_, {.seed = static_cast<std::uint32_t>(seed),
                                                        .nodes = nodes,
                                                        .similar = &similar})
                                .rate;
      });
      const double rate = std::accumulate(rates.begin(), rates.end(), 0.0) / kSeeds;
      if (std::isnan(rate)) return {};
      const double more = all.empty() ? 0 : rate / all.front().rate_per_s - 1;
      const bool helps = more > (nodes - nodes_) / (3.0 * nodes_);
      all.push_back({nodes, rate, helps});
      if (helps) break;
    }
    return all.size() > 2 ? all : std::vector<OtherSize>{};
  }

  /// Doubles each service time in a search of its own, under the first seed, and returns those that
  /// lower max throughput by more than 3%.
  std::vector<CostEffect> measure_service_time_sensitivity() {
    constexpr double kRelevantFactor = 0.97;
    const Scenario e = design_.scenario({});
    const ServiceConfig& now = e.cluster.node.service;
    std::vector<CostEffect> costs = service_times_of(now);
    std::erase_if(costs, [](const CostEffect& cost) {
      return cost.cost <= Duration{0} || cost.cost > std::chrono::hours{1};  // it may be infinite
    });
    // Some service times default to values derived from others. Pin them, so that only one changes
    // at a time.
    JsonValue fixed = design_.config();
    for (const auto& [name, cost] :
         {std::pair{"multi_get", &now.multi_get}, std::pair{"multi_put", &now.multi_put},
          std::pair{"append", &now.append}, std::pair{"multi_scan", &now.multi_scan}}) {
      set_value(fixed, fmt::format("{}/{}", kServiceTimesSetting, name), json_of(*cost));
    }
    // The first search is the unchanged baseline.
    std::vector<double> rates(costs.size() + 1);
    runner_.for_each(rates.size(), [&](std::size_t i, const RunOptions& /*options*/) {
      JsonValue changed = fixed;
      if (i > 0) {
        set_value(changed, fmt::format("{}/{}", kServiceTimesSetting, costs[i - 1].name),
                  JsonValue::of_string(text_of(2 * costs[i - 1].cost)));
      }
      rates[i] =
          max_throughput_of({config_, std::move(changed)}, {.similar = &best_.under_first_seed()})
              .rate;
    });
    for (std::size_t i = 0; i < costs.size(); ++i) costs[i].if_twice = rates[i + 1] / rates[0];
    std::erase_if(costs, [](const CostEffect& cost) { return !(cost.if_twice < kRelevantFactor); });
    std::ranges::stable_sort(costs, {}, &CostEffect::if_twice);
    return costs;
  }

 private:
  MeasuredThroughput max_throughput_of(const SearchedDesign& design, RateSearch search) {
    DesignTrials trials{design, {.slo = options_.objective, .spare = options_.spare}};
    search.tolerance = options_.tolerance;
    MeasuredThroughput found = find_max_rate(trials, search).found;
    events_ += std::round(found.requests * found.demand.events_per_request);
    return found;
  }

  const ConfigFile& config_;
  const CapacityOptions& options_;
  const DesignCapacity& best_;
  const SustainedLoad& result_;
  Runner runner_{{.jobs = options_.jobs}};
  const SearchedDesign& design_{best_.design()};
  const std::uint32_t nodes_{options_.rate ? result_.nodes : design_.nodes()};
  std::atomic<double> events_{};  ///< whole numbers, so their sum does not depend on the threads
};

}  // namespace

void run_further_searches(const ConfigFile& config, const CapacityOptions& options,
                          const DesignCapacity& best, double events, Capacities& found) {
  const SustainedLoad& result = found.points[found.best];
  FurtherSearches further{config, options, best, result};
  // A search starts only while events are left in the budget.
  constexpr double kEventBudget = 1e8;
  const auto cheap = [&] { return events + further.events() < kEventBudget; };
  if (cheap() && !options.spare.any() && best.design().course().is_steady)
    found.one_down = further.find_cluster_size_surviving_node_failure();
  // Cluster size and service times hardly matter where routers or a quota set the limit.
  if (!options.rate && !throughput_bottleneck(result.metrics).setting.empty()) return;
  if (cheap()) found.sizes = further.measure_larger_clusters();
  if (cheap() && !options.rate) found.costs = further.measure_service_time_sensitivity();
}

}  // namespace shardsim
