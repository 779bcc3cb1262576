#include "sim/tools/search/capacity.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/engine/threads.h"
#include "sim/scenario/machine.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/search/limit_search.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

constexpr const char* kServices = "/cluster/node/service";
/// Processor time that all runs should take together, in seconds: half a minute on two cores.
constexpr double kSearchTakes = 50;
/// How many runs a search takes for each point and seed, about.
constexpr double kRunsWithObjective = 10;

/// Throws UsageError if the cluster can't lose what it should be able to lose.
void check_spare(const Spare& spare, const Scenario& e) {
  const std::uint32_t nodes = e.cluster.nodes;
  if (spare.nodes >= nodes) {
    throw UsageError(fmt::format(
        "--spare: {} node{} can't be down: the cluster has {} (/cluster/nodes); at most {}",
        spare.nodes, spare.nodes == 1 ? "" : "s", nodes, nodes - 1));
  }
  if (spare.zone && std::min(e.cluster.topology.regions * e.cluster.topology.zones, nodes) < 2) {
    throw UsageError(
        "--spare: the only zone can't be down; at least 2 (/cluster/topology/zones, "
        "/cluster/nodes)");
  }
}

std::vector<CostEffect> costs_of(const ServiceConfig& s) {
  return {{"coordinate", "coordinating a request", s.coordinate.mean()},
          {"get", "reading a record", s.get.mean()},
          {"multi_get", "reading a further record of a message", s.multi_get.mean()},
          {"put", "writing a record", s.put.mean()},
          {"multi_put", "writing a further record of a message", s.multi_put.mean()},
          {"append", "appending a record to a log", s.append.mean()},
          {"scan", "finding the start of a scan", s.scan.mean()},
          {"multi_scan", "finding a further start in the same message", s.multi_scan.mean()},
          {"scan_row", "a row of a scan", s.scan_row.mean()},
          {"read_kib", "reading a KiB", s.read_kib},
          {"write_kib", "writing a KiB", s.write_kib}};
}

/// Where a point's clients wait for each answer: its config with requests that come at a rate,
/// since the question is how many of them the cluster carries.
std::optional<JsonValue> at_a_rate(JsonValue config, const Scenario& e) {
  if (e.study() != nullptr || workload_of(e)->closed_loop_clients() == 0) return {};
  JsonValue arrivals = JsonValue::of_object();
  arrivals.members.emplace_back(
      "rate", JsonValue::of_number(fmt::format("{}", std::max(1.0, estimate(e).pilot.rate))));
  set_value(config, "/workload/arrivals", std::move(arrivals));
  return config;
}

class CapacityQuestion {
 public:
  CapacityQuestion(const ConfigFile& config, const CapacityOptions& options)
      : config_(config),
        options_(options),
        rate_(options.rate ? options.rate->per_second : 0),
        runs_(options.objective.empty() ? kRunsPerSearch : kRunsWithObjective),
        runner_({.jobs = options.jobs, .progress = share_callback(options.progress)}) {
    for (std::size_t i = 0; i < config.points.size(); i += config.replications) {
      const Scenario e = config.scenario(i);
      if (e.study() == nullptr) check_spare(options.spare, e);
      const std::optional<JsonValue> changed = at_a_rate(config.points[i].config, e);
      waiting_clients_ = waiting_clients_ || changed;
      const JsonValue& of_point = changed ? *changed : config.points[i].config;
      designs_.push_back(
          {.point = i,
           .config = of_point,
           .dial = LoadProbe{of_point, config.file, config.folder, *config.registries},
           .copies = static_cast<std::uint32_t>(e.store().replicas())});
    }
    const double searches = static_cast<double>(designs_.size()) * options.seeds;
    runner_.plan_runs((searches + (options.explain ? options.seeds + 4 : 0)) * runs_);
    run_takes_s_ = kSearchTakes / (searches * runs_);
  }

  Capacities find() {
    Capacities all;
    all.waiting_clients = waiting_clients_;
    for (const Expectation& e : options_.objective) all.objective.push_back(objective_text(e));
    // The designs are searched side by side under the first seed, so that all cores have work.
    std::vector<LimitSearch> firsts;
    for (Design& d : designs_) {
      d.even = d.dial.foreseen();
      firsts.push_back(first_search_of(d));
    }
    const bool telling = options_.tell && warn(firsts);
    search(firsts);
    for (std::size_t i = 0; i < designs_.size(); ++i) {
      all.points.push_back(limit_of(designs_[i], std::move(firsts[i])));
      if (telling) options_.tell(text_of(all.points.back()));
    }
    compare(all);
    if (all.best == designs_.size() || !options_.explain) return all;
    constexpr double kShort = 0.2;
    run_takes_s_ = std::min(run_takes_s_, kShort);
    const Design& best = designs_[all.best];
    const SustainedLoad& limit = all.points[all.best];
    // What is found out besides must be cheap, or the answer would come late.
    constexpr double kCheap = 1e8;
    const auto cheap = [this] { return runner_.events() < kCheap; };
    if (cheap() && !options_.spare.any() && best.dial.steady())
      all.one_down = with_one_down(best, limit);
    if (cheap()) all.sizes = other_sizes(best, options_.rate ? limit.nodes : best.dial.nodes());
    if (cheap() && !options_.rate) all.costs = cost_effects(best, limit);
    return all;
  }

 private:
  struct Design {
    std::size_t point;  ///< its number in the config, in which points may be repeated
    JsonValue config;
    LoadProbe dial;
    std::uint32_t copies;        ///< how many copies there are of each record
    std::vector<double> even{};  ///< see LoadProbe::foreseen()
  };

  /// Says how long the searches take, if that is long. Returns whether it is.
  bool warn(const std::vector<LimitSearch>& firsts) {
    const LimitSearches searches{options_.objective, run_takes_s_, runner_};
    double takes_s = 0;
    for (const LimitSearch& s : firsts) takes_s += options_.seeds * runs_ * searches.takes_s(s);
    takes_s /= static_cast<double>(effective_thread_count(options_.jobs));
    constexpr double kLong = 30;
    if (takes_s <= kLong) return false;
    options_.tell(fmt::format(
        "This takes about {}: {} under {} seeds. Fewer seeds take less.", readable_seconds(takes_s),
        designs_.size() == 1 ? "a search" : fmt::format("{} searches", designs_.size()),
        options_.seeds));
    return true;
  }
  std::string text_of(const SustainedLoad& c) const {
    const std::string found = !c.error.empty() ? c.error
                              : options_.rate  ? fmt::format("{} nodes", c.nodes)
                                               : readable_figure("rate_per_s", c.limit);
    return c.values.empty() ? found : selection_text(c.values) + ": " + found;
  }

  void search(std::vector<LimitSearch>& all) {
    LimitSearches{options_.objective, run_takes_s_, runner_}.run(all);
  }
  /// Repeats a search that has ended under the other seeds, as `like` says. They begin where it
  /// ended, or where the predicted imbalance of the nodes says that they differ from it.
  std::vector<LimitSearch> under_all_seeds(LimitSearch ended, const LimitSearch& like,
                                           std::uint32_t seeds, const std::vector<double>& even) {
    const bool found = ended.holds && (ended.breaks || like.rate > 0);
    std::vector<LimitSearch> first{std::move(ended)};
    std::vector<LimitSearch> others(found ? seeds - 1 : 0, like);
    for (std::uint32_t seed = 1; seed <= others.size(); ++seed) {
      LimitSearch& s = others[seed - 1];
      s.seed = seed;
      s.next = first[0].holds->load;
      if (s.rate == 0 && seed < even.size()) s.next *= even[seed] / even[0];
      constexpr double kNear = 1.03;
      s.step = s.rate == 0 ? kNear : 1;
    }
    search(others);
    std::ranges::move(others, std::back_inserter(first));
    return first;
  }

  std::uint32_t least_nodes(const Design& d, const Spare& spare) const {
    return std::max({d.copies, spare.nodes + 1, spare.zone ? 2U : 1U});
  }
  LimitSearch search_of(const Design& d, const Spare& spare, double rate) const {
    LimitSearch s{.design = fmt::format("{}", d.point), .dial = &d.dial, .spare = spare};
    s.rate = rate;
    s.nodes = rate > 0 ? least_nodes(d, spare) : d.dial.nodes();
    return s;
  }

  LimitSearch first_search_of(const Design& d) const {
    LimitSearch like = search_of(d, options_.spare, rate_);
    // So many nodes would be busy all the time if all had the same load.
    const double fewest = std::ceil(rate_ / d.dial.full() * d.dial.nodes());
    constexpr double kLeastBusy = 0.03;
    like.most_nodes = std::ceil(std::max<double>(fewest, like.nodes) / kLeastBusy);
    like.most_nodes = std::max<double>(like.most_nodes, d.dial.nodes());  // known to be valid
    constexpr double kBelow = 0.9;
    like.next = options_.rate ? std::max<double>(fewest, like.nodes)
                              : kBelow * (d.even.empty() ? 0.7 : d.even[0]) * d.dial.full();
    return like;
  }

  /// `first` is the search under the first seed, which has ended.
  SustainedLoad limit_of(const Design& d, LimitSearch first) {
    SustainedLoad c;
    c.values = config_.points[d.point].values;
    std::vector<LimitSearch> seeds =
        under_all_seeds(std::move(first), first_search_of(d), options_.seeds, d.even);
    const auto without = std::ranges::find_if(
        seeds, [this](const LimitSearch& s) { return !s.holds || (!s.breaks && !options_.rate); });
    if (without != seeds.end()) {
      c.error = why_no_limit(*without);
      return c;
    }
    for (const LimitSearch& s : seeds) c.limits.values.push_back(s.holds->load);
    if (!options_.rate) c.limits.foreseen = d.even;
    c.limit = mean_of(c.limits, kDefaultAlpha);
    if (options_.rate) {
      c.nodes = enough_under_all(seeds);
      if (c.nodes == 0) c.error = "no number of nodes was enough under every seed";
    }
    const auto n = static_cast<double>(seeds.size());
    for (const LimitSearch& s : seeds) {
      if (!s.holds) continue;
      c.hottest_utilisation += s.holds->hottest / n;
      c.mean_utilisation += s.holds->mean / n;
      if (!c.breaks_first.empty() || !s.breaks) continue;
      c.breaks_first = s.breaks->breaks;
      c.limited_by_config = s.breaks->invalid;
    }
    return c;
  }

  /// The fewest nodes that are enough under every seed; 0 if a few attempts find none. Each number
  /// of nodes has another placement, more or less even by luck, so each is run under every seed.
  std::uint32_t enough_under_all(std::vector<LimitSearch>& seeds) {
    constexpr int kTries = 6;
    for (int i = 0; i < kTries; ++i) {
      double most = 0;
      for (const LimitSearch& s : seeds) most = std::max(most, s.holds ? s.holds->load : 0);
      bool all = true;
      for (LimitSearch& s : seeds) {
        if (s.holds && s.holds->load == most) continue;
        all = false;
        s.next = most;
        s.holds.reset();
        if (!s.breaks || s.breaks->load < most - 1) {
          s.breaks = LoadOutcome{.load = most - 1, .beyond = 1};
        }
        s.step = 1;
      }
      if (all) return static_cast<std::uint32_t>(most);
      search(seeds);
    }
    return 0;
  }

  std::string why_no_limit(const LimitSearch& s) const {
    if (s.holds) return "no load breaks the objective";
    const std::string tried = options_.rate
                                  ? fmt::format("even with {:.0f} nodes", s.breaks->load)
                                  : "even at " + readable_metric("rate_per_s", s.breaks->load);
    if (!options_.objective.empty()) {
      return fmt::format("nothing meets the objective: {} {}", tried, s.breaks->breaks);
    }
    return fmt::format("{} {}{}", tried, s.breaks->breaks,
                       options_.spare.any() ? ", since the copies that answer are down "
                                              "(/store/replication)"
                                            : "");
  }

  /// Finds the best point, and the letters that tell which points differ.
  void compare(Capacities& all) const {
    std::vector<Series> series;
    std::vector<std::size_t> of;
    all.best = designs_.size();
    for (std::size_t i = 0; i < designs_.size(); ++i) {
      const SustainedLoad& c = all.points[i];
      if (!c.error.empty()) continue;
      series.push_back(c.limits);
      of.push_back(i);
      if (all.best == designs_.size() || better(c, all.points[all.best])) all.best = i;
    }
    const std::vector<std::string> letters = significance_letters(series, kDefaultAlpha);
    for (std::size_t i = 0; i < of.size(); ++i) all.points[of[i]].letters = letters[i];
  }
  bool better(const SustainedLoad& a, const SustainedLoad& b) const {
    if (!options_.rate) return a.limit.value > b.limit.value;
    return a.nodes != b.nodes ? a.nodes < b.nodes : a.limit.value < b.limit.value;
  }

  /// Finds how many nodes a design needs to carry its load with any one of them down, unless that
  /// takes more than twice as many.
  std::optional<OneDown> with_one_down(const Design& d, const SustainedLoad& c) {
    const std::uint32_t now = options_.rate ? c.nodes : d.dial.nodes();
    std::vector<LimitSearch> seeds;
    for (std::uint32_t seed = 0; seed < options_.seeds; ++seed) {
      LimitSearch& s = seeds.emplace_back(
          search_of(d, {.nodes = 1}, options_.rate ? rate_ : c.limits.values[seed]));
      s.seed = seed;
      s.nodes = std::max(s.nodes, now);
      s.next = s.nodes;
      s.most_nodes = 2.0 * now + 1;
    }
    search(seeds);
    if (!std::ranges::all_of(seeds, [](const auto& s) { return s.holds.has_value(); })) return {};
    const std::uint32_t nodes = enough_under_all(seeds);
    if (nodes == 0) return {};
    return OneDown{.nodes = nodes, .more = nodes - now};
  }

  /// Copies in three zones, or a hot key, may leave a further node without effect.
  std::vector<OtherSize> other_sizes(const Design& d, std::uint32_t now) {
    constexpr std::uint32_t kSeeds = 2;
    constexpr std::uint32_t kMore = 4;
    std::vector<OtherSize> all;
    for (std::uint32_t nodes = now; nodes <= now + kMore; ++nodes) {
      LimitSearch like = search_of(d, options_.spare, 0);
      like.nodes = nodes;
      like.next =
          all.empty() ? 0.5 * d.dial.full() * nodes / d.dial.nodes() : all.back().rate_per_s;
      std::vector<LimitSearch> first{like};
      search(first);
      double sum = 0;
      for (const LimitSearch& s :
           under_all_seeds(first[0], like, std::min(kSeeds, options_.seeds), {})) {
        if (!s.holds || !s.breaks) return {};
        sum += s.holds->load;
      }
      const double rate = sum / std::min(kSeeds, options_.seeds);
      const double more = all.empty() ? 0 : rate / all.front().rate_per_s - 1;
      all.push_back({nodes, rate, nodes > now && more > (nodes - now) / (3.0 * now)});
      if (all.back().helps) break;
    }
    return all.size() > 2 ? all : std::vector<OtherSize>{};
  }

  /// The costs on which the limit of a design depends by more than 3%, the most important first.
  /// Each is doubled in a search of its own under the first seed.
  std::vector<CostEffect> cost_effects(const Design& d, const SustainedLoad& c) {
    constexpr double kWorthNaming = 0.97;
    const Scenario e = config_.scenario(d.point);
    const ServiceConfig& now = e.cluster.node.service;
    std::vector<CostEffect> costs = costs_of(now);
    std::erase_if(costs, [](const CostEffect& cost) {
      return cost.cost <= Duration{0} || cost.cost > std::chrono::hours{1};  // it may be infinite
    });
    // These follow from `get` and `put` unless they are set, and only one cost is to change.
    JsonValue fixed = d.config;
    for (const auto& [name, cost] :
         {std::pair{"multi_get", &now.multi_get}, std::pair{"multi_put", &now.multi_put},
          std::pair{"append", &now.append}, std::pair{"multi_scan", &now.multi_scan}}) {
      set_value(fixed, fmt::format("{}/{}", kServices, name), json_of(*cost));
    }
    // The first search is that without a change.
    std::vector<LoadProbe> dials;
    dials.reserve(costs.size() + 1);
    std::vector<LimitSearch> searches;
    for (std::size_t i = 0; i <= costs.size(); ++i) {
      JsonValue changed = fixed;
      if (i > 0) {
        set_value(changed, fmt::format("{}/{}", kServices, costs[i - 1].name),
                  JsonValue::of_string(shardsim::text_of(2 * costs[i - 1].cost)));
      }
      dials.emplace_back(changed, config_.file, config_.folder, *config_.registries);
      LimitSearch& s = searches.emplace_back(search_of(d, options_.spare, 0));
      s.design += fmt::format(" cost {}", i);
      s.dial = &dials.back();
      s.next = kWorthNaming * c.limits.values.front();
    }
    search(searches);
    const double before = searches[0].holds ? searches[0].holds->load : HUGE_VAL;
    for (std::size_t i = 0; i < costs.size(); ++i) {
      const auto& limit = searches[i + 1].holds;
      costs[i].if_twice = limit ? limit->load / before : 1;
    }
    std::erase_if(costs, [](const CostEffect& cost) { return cost.if_twice >= kWorthNaming; });
    std::ranges::sort(costs, {}, &CostEffect::if_twice);
    return costs;
  }

  const ConfigFile& config_;
  const CapacityOptions& options_;
  double rate_;  ///< for which nodes are sought; 0 if the rate is
  double runs_;  ///< how many each search takes, about
  Runner runner_;
  std::vector<Design> designs_;
  double run_takes_s_{};
  bool waiting_clients_{};
};

}  // namespace

Capacities capacities(const ConfigFile& config, const CapacityOptions& options) {
  return CapacityQuestion{config, options}.find();
}

}  // namespace shardsim
