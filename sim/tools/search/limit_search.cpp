#include "sim/tools/search/limit_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/engine/error.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

/// The neighbours at which a search ends differ by no more than this factor, or by one node.
constexpr double kNeighbours = 1.01;
/// Loads that are tried one after the other differ by no more than this factor.
constexpr double kWidest = 4;
// The search tries no rates outside of these limits. They are shares of the rate that would keep
// all servers busy.
constexpr double kLeastLoad = 0.002;
constexpr double kMostLoad = 3;
/// The next number of nodes to try.
void next_nodes(LimitSearch& s) {
  const double least = s.nodes;
  if (!s.holds) {
    s.next = std::max(std::round(s.breaks->load * s.step), s.breaks->load + 1);
    s.step = std::min(s.step * s.step, kWidest);
    if (s.next > s.most_nodes) s.next = s.breaks->load < s.most_nodes ? s.most_nodes : 0;
  } else if (!s.breaks) {
    s.next = s.holds->load <= least ? 0 : std::max(least, s.holds->load - std::exp2(s.between++));
  } else {
    const double gap = s.holds->load - s.breaks->load;
    const bool neighbours = gap <= std::max(1.0, (kNeighbours - 1) * s.breaks->load);
    s.next = neighbours ? 0 : s.breaks->load + std::floor(gap / 2);
  }
}

}  // namespace

LimitSearches::LimitSearches(const std::vector<Expectation>& objective, double run_takes_s,
                             Runner& runner)
    : objective_(objective),
      time_counts_(objective.empty()),
      run_takes_s_(run_takes_s),
      runner_(runner) {
  for (const Expectation& e : objective) {
    metrics_.push_back(e.metric);
    time_counts_ = time_counts_ || e.metric.find("/latency_us/") != std::string::npos;
  }
  for (std::size_t i = 0; i < 10; ++i) {
    metrics_.push_back(fmt::format("/metrics/hotspot/node/hottest/{}/id", i));
  }
}

void LimitSearches::run(std::vector<LimitSearch>& searches) {
  for (;;) {
    std::vector<LimitSearch*> active;
    std::vector<RunRequest> wanted;
    for (LimitSearch& s : searches) {
      if (s.next == 0) continue;
      active.push_back(&s);
      wanted.push_back(
          {.id = fmt::format("{} {} {} {} {} {}", s.design, s.spare.nodes, s.spare.zone, s.rate,
                             s.rate > 0 ? 0 : s.nodes, s.next),
           .replication = s.seed,
           .run = [this, &s](const RunOptions& options) { return run_one(s, options); }});
    }
    if (active.empty()) return;
    const std::vector<const RunRecord*> found = runner_.run(wanted);
    for (std::size_t i = 0; i < active.size(); ++i) {
      LimitSearch& s = *active[i];
      const RunRecord& f = *found[i];
      if (f.error.empty()) {
        learn(s, outcome(s.next, f.metrics, s.unavoidable));
      } else if (f.status == RunStatus::invalid_config && s.rate > 0 && s.next < s.dial->nodes()) {
        // A smaller cluster may lack a node that an event names. That says nothing about its load.
        learn(s, {.load = s.next,
                  .beyond = HUGE_VAL,
                  .breaks = fmt::format("the config is invalid ({})", f.error),
                  .hottest = std::nan(""),
                  .invalid = true});
      } else {
        throw_error(f);
      }
    }
  }
}

double LimitSearches::takes_s(const LimitSearch& s) const {
  const double rate = s.rate > 0 ? s.rate : s.next;
  Scenario e = scenario(s, rate, s.dial->nodes(), {}, 1);
  const double requests = rate * (e.stationary() ? seconds(e.duration) : s.dial->sending_s(rate));
  return run_overhead_s(std::move(e), {.chance = false, .stored = false}) +
         requests * s.dial->request_takes_s();
}

RunRecord LimitSearches::run_one(LimitSearch& s, const RunOptions& options) const {
  const double rate = s.rate > 0 ? s.rate : s.next;
  const std::uint32_t nodes = s.rate > 0 ? static_cast<std::uint32_t>(s.next) : s.nodes;
  auto down = s.down.find(nodes);
  if (down == s.down.end()) {
    down = s.down.emplace(nodes, unlucky(s, rate, nodes, options)).first;
  }
  if (objective_.empty() && !s.spare.any() && !s.dial->steady() && !s.unavoidable) {
    constexpr double kLow = 0.2;
    s.unavoidable = s.dial->run(kLow * s.dial->full(), s.seed).metrics[kErrorRate];
  }
  return simulate(scenario(s, rate, nodes, down->second, 1), options, metrics_);
}

/// The scenario of a run that takes `part` of the usual time. Where nodes are down for good and
/// there is no objective, nothing else happens to the cluster.
Scenario LimitSearches::scenario(const LimitSearch& s, double rate, std::uint32_t nodes,
                                 const LimitSearch::Down& down, double part) const {
  Scenario e = s.dial->scenario(rate, nodes, s.seed);
  if (objective_.empty() && s.spare.any()) {
    e.events.clear();
    e.faults.clear();
    e.cluster.autoscaling.on = false;
  }
  if (e.stationary()) {
    constexpr double kFewestRequests = 3'000;
    constexpr double kEnough = 300'000;
    const double requests =
        part * std::clamp(run_takes_s_ / s.dial->request_takes_s(), kFewestRequests, kEnough);
    // In two seconds, what happens once a second has happened. The first is not measured, because
    // systems still learn then who sends the most, and which nodes are down. At a low rate, a run
    // takes no longer than the point's own one, or ten seconds.
    const double longest = std::max(s.dial->sending_s(rate), 10.0);
    double whole = std::min(requests / rate, std::max(3.0, requests / 3 / rate));
    double warmup = std::min(1.0, whole / 3);
    whole = std::min(whole, warmup + longest);
    if (const double most = s.dial->sending_s(rate); s.dial->trace() && whole > most) {
      warmup = down.nodes.empty() && down.zone.empty() ? 0 : most / 4;
      whole = most;
    }
    e.warmup = Duration{std::llround(warmup * 1e9)};
    e.duration = Duration{std::llround(whole * 1e9)};
  }
  if (down.nodes.empty() && down.zone.empty()) return e;
  EventConfig& crash = e.events.emplace_back();
  crash.crash = down.nodes;
  if (!down.zone.empty()) crash.outage.push_back(down.zone);
  e.cluster.detector = DetectorKind::timeout;
  e.cluster.failure_detection = std::chrono::milliseconds{1};
  return e;
}

/// Chooses what is down. Of the busiest nodes, each is tried, and that one goes down whose loss
/// leaves another node the busiest; further nodes are chosen one after the other in the same way.
/// Of several largest zones, each is tried.
LimitSearch::Down LimitSearches::unlucky(const LimitSearch& s, double rate, std::uint32_t nodes,
                                         const RunOptions& options) const {
  constexpr double kToCompare = 0.15;
  const auto run = [&](const LimitSearch::Down& down) {
    return simulate(scenario(s, rate, nodes, down, kToCompare), options, metrics_).metrics;
  };
  const auto worst = [&](const std::vector<LimitSearch::Down>& tried) {
    if (tried.size() == 1) return tried.front();
    return *std::ranges::max_element(
        tried, {}, [&](const auto& down) { return busiest_part(run(down)).busy; });
  };
  std::vector<LimitSearch::Down> tried;
  if (s.spare.zone) {
    // Nodes are dealt to the zones in turn. So the first zones have one more, if any has.
    const TopologyConfig& places = s.dial->places();
    const std::uint32_t zones = places.regions * places.zones;
    for (std::uint32_t z = 0; z < (nodes % zones == 0 ? zones : nodes % zones); ++z) {
      tried.push_back({.zone = fmt::format("region{}/zone{}", z / places.zones, z % places.zones)});
    }
    return worst(tried);
  }
  LimitSearch::Down down;
  while (down.nodes.size() < s.spare.nodes) {
    // The hottest keys are on the busiest nodes, and whoever else has a copy of such a key gets
    // more to do when one of these nodes is lost.
    constexpr std::size_t kTried = 4;
    const MetricValues now = run(down);
    tried.clear();
    for (const std::string& metric : metrics_) {
      const auto id = now.find(metric);
      if (!metric.ends_with("/id") || !id || tried.size() == kTried) continue;
      const auto node = static_cast<std::uint32_t>(*id);
      if (std::ranges::find(down.nodes, node) != down.nodes.end()) continue;
      tried.push_back(down);
      tried.back().nodes.push_back(node);
    }
    if (tried.empty()) break;  // nobody has any load, since all requests fail
    down = worst(tried);
  }
  return down;
}

LoadOutcome LimitSearches::outcome(double load, const MetricValues& run,
                                   std::optional<double> unavoidable) const {
  const bool some_fail = unavoidable && *unavoidable > kUsualFailures / 10;
  std::vector<Expectation> few(1);
  few[0].metric = kFailedShare;
  // How many requests an event meets is a matter of chance, so half as many again are no sign.
  few[0].at_most = kUsualFailures + (some_fail ? 1.5 * *unavoidable : 0);
  LoadOutcome o{.load = load,
                .beyond = -HUGE_VAL,
                .hottest = run[kMaxUtilization],
                .mean = run[kMeanUtilization]};
  for (const Expectation& e : objective_.empty() ? few : objective_) {
    const double used = std::log(slo_usage(e, run));
    if (used <= o.beyond) continue;
    o.beyond = used;
    o.breaks = some_fail                  ? "clearly more requests fail than at a low rate"
               : objective_.empty()       ? "more than 0.1% of the requests fail"
               : e.metric == kFailedShare ? "more than " + breach_text(e)
                                          : breach_text(e);
  }
  const BusiestPart part = busiest_part(run);
  const double full = std::log(part.busy / kSaturated);
  if (time_counts_ && full > std::min(o.beyond, 0.0)) {
    o.beyond = std::max(o.beyond, full);
    o.breaks = fmt::format("the busiest {} has no time left", part.name);
  }
  return o;
}

void LimitSearches::learn(LimitSearch& s, LoadOutcome o) const {
  // Where nodes have time, and many more of them hardly help, no number of nodes does.
  constexpr double kIdle = 0.5;
  const bool hopeless = s.rate > 0 && !s.holds && s.breaks && o.hottest < kIdle &&
                        o.load > 1.5 * s.breaks->load && o.beyond > 0.95 * s.breaks->beyond;
  (o.holds() ? s.holds : s.breaks) = std::move(o);
  if (hopeless) {
    s.next = 0;
  } else if (s.rate > 0) {
    next_nodes(s);
  } else {
    next_rate(s);
  }
}

/// The next rate to try. How busy everybody is grows in proportion to the rate. So without an
/// objective, a rate that holds tells where the limit is, if that is a matter of time.
void LimitSearches::next_rate(LimitSearch& s) const {
  if (!s.holds) {
    s.next = s.breaks->load / s.step;
    s.step = std::min(s.step * s.step, kWidest);
    if (s.next < kLeastLoad * s.dial->full()) s.next = 0;
    return;
  }
  const double low = s.holds->load;
  constexpr double kBeside = 1.003;
  constexpr double kNear = 1.008;
  constexpr double kMost = 4;
  const double foreseen = low * std::min(std::exp(-s.holds->beyond) * kBeside, kMost);
  if (!s.breaks) {
    s.next = objective_.empty() ? std::max(foreseen, low * kNear) : low * s.step;
    s.step = std::min(s.step * s.step, kWidest);
    if (low > kMostLoad * s.dial->full()) s.next = 0;
    return;
  }
  const double high = s.breaks->load;
  const bool jumps = objective_.empty() && high > low * kNear * kNear && s.between++ % 2 == 0;
  s.next = jumps ? std::clamp(foreseen, low * kNear, high / kNear) : std::sqrt(low * high);
  if (high <= low * kNeighbours) s.next = 0;
}

}  // namespace shardsim
