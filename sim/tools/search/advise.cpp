#include "sim/tools/search/advise.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <span>

#include "sim/engine/error.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/likely_remedies.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/search/max_throughput.h"
#include "sim/tools/search/remedies.h"
#include "sim/tools/search/short_run.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

/// What all runs take together on one core, in seconds, if the user sets no budget.
constexpr double kTrialsTakeTogether = 45;
/// How many runs there should be room for in the budget, and the part of it that the search leaves
/// for the final comparison.
constexpr std::size_t kRunsInBudget = 100;
constexpr double kForComparison = 0.3;
/// A remedy is only worth its price if it lowers slo_usage() by at least this share.
constexpr double kLeastGain = 0.02;
/// The highest utilisation that a node should have, so that it can also cope with unusual load.
constexpr double kBusy = 0.7;
/// Without an objective, loads and latencies that differ by a smaller factor count as equal.
constexpr double kLeastFactor = 1.1;
/// A config that uses less than this of the objective is not at its limit under other seeds either.
constexpr double kSure = 0.7;
/// How often the search goes on if the objective does not hold under other seeds.
constexpr std::size_t kRounds = 4;
/// How many remedies are combined at most. More would amount to another design.
constexpr std::size_t kTogether = 3;
/// How many remedies and how many combinations run at a time. The results of one batch decide what
/// comes next. So the numbers must not depend on the number of threads, or the advice would.
constexpr std::size_t kAloneAtATime = 8;
constexpr std::size_t kAtATime = 4;
/// How many combinations of remedies run at most. Each remedy alone runs in addition.
constexpr std::size_t kCombinations = 28;
/// A combination is not tried if it is expected to be worse than the best trial by more than this,
/// as a difference of log_used().
constexpr double kHopeless = 0.3;
/// How many of the best trials run again under further seeds, how many are left after some of them,
/// and how many after half of them.
constexpr std::size_t kFinalists = 6;
constexpr std::size_t kLeft = 3;
constexpr std::size_t kLast = 2;
/// Trials that use this many times as much of the objective as the best can't win by further runs.
constexpr double kOutclassed = 1.5;
constexpr const char* kPercentile = "/metrics/requests/latency_us/p99";

/// The remedies of a trial: their indices in Remedies::all(), in ascending order.
using Chosen = std::vector<std::size_t>;

/// What one run of a trial has found.
struct TrialRun {
  double used{};          ///< how much of its bound the worst part of the objective uses
  std::size_t nearest{};  ///< the index of that part
  std::vector<double> parts{};
  RemedyCost cost{};
  double failed{};
  double p99_us{};
};

/// The logarithm of slo_usage(). Some trials miss the objective by a factor of a thousand, and
/// without the logarithm they would hide the differences between the others.
double log_of(double used) { return std::log(std::max(used, 1e-4)); }

/// Finds the max throughput of a stationary trial whose own run cannot extrapolate it.
void complete_max_throughput(const ConfigFile& config, RunRecord& run) {
  constexpr double kProbeRequests = 100'000;
  if (!std::isnan(run.metrics[kMaxThroughput]) || !config.first->stationary()) return;
  run.requests += kProbeRequests;
  run.metrics.set(kMaxThroughput, extrapolate_max_throughput(LoadProbe{config, 0}, run.metrics));
}

/// The search for the best remedies, whose trials run once each to guide it. Under further seeds
/// they run for the final comparison.
class Advisor {
 public:
  Advisor(const Remedies& remedies, const Advice& advice, const AdviseOptions& options,
          const ShortRun& length, Runner& runner)
      : remedies_(remedies),
        advice_(advice),
        options_(options),
        length_(length),
        runner_(runner),
        carries_(advice.carries) {
    for (const Expectation& e : advice.objective) metrics_.push_back(e.metric);
    metrics_.emplace_back(kPercentile);
  }

  AdviceEnd search() {
    once({{}});
    if (runner_.stopped()) return AdviceEnd::stopped;
    if (const double used_now = used({}); used_now <= 1) {
      // Where nothing limits the latency and there is time to spare, one run says enough.
      const bool plain = carries_ && used_now < kSure && remedies_.swept() == 0;
      if (!plain) again({{}}, options_.seeds);
      holds_already_ = used({}) <= 1;
    }
    std::vector<Chosen> alone;
    for (std::size_t r = 0; r < remedies_.all().size(); ++r) alone.push_back({r});
    once({alone.begin(), alone.begin() + static_cast<std::ptrdiff_t>(remedies_.swept())});
    // A trial may keep to the objective in its first run and miss it under other seeds. Then the
    // search goes on.
    for (std::size_t round = 0; round < kRounds; ++round) {
      explore(alone);
      const bool held = holds();
      compare(!held);
      if (!held || used(best_) <= 1) break;
      if (spent_ || runner_.stopped() || round + 1 == kRounds) {
        compare(true);
        break;
      }
    }
    if (runner_.stopped()) return AdviceEnd::stopped;
    if (used(best_) <= 1) return AdviceEnd::holds;
    return spent_ ? AdviceEnd::budget : AdviceEnd::nothing;
  }

  /// Adds the trials that the user sees, the best first: the config as it is, each remedy alone,
  /// and the combinations that ran again.
  void describe(Advice& advice) const {
    std::vector<Chosen> shown;
    for (const auto& [chosen, runs] : trials_) {
      if (chosen.size() < 2 || runs.size() > 1) shown.push_back(chosen);
    }
    std::vector<Series> compared;
    std::vector<std::size_t> of;
    for (const Chosen& chosen : ranked(std::move(shown))) {
      if (chosen == best_) advice.best = advice.trials.size();
      if (chosen.empty()) advice.as_it_is = advice.trials.size();
      const std::span<const TrialRun> runs = counted(chosen);
      if (runs.size() == options_.seeds) {
        Series& s = compared.emplace_back();
        for (const TrialRun& run : runs) s.values.push_back(log_of(run.used));
        of.push_back(advice.trials.size());
      }
      advice.trials.push_back(described(chosen, runs));
    }
    const std::vector<std::string> letters = significance_letters(compared, kDefaultAlpha);
    for (std::size_t i = 0; i < of.size(); ++i) advice.trials[of[i]].letters = letters[i];
    advice.config = remedies_.applied(best_)->points.front().config;
  }

 private:
  RunRequest wanted(const Chosen& chosen, std::uint32_t seed) const {
    return {.id = fmt::format("{}", fmt::join(chosen, "+")),
            .replication = seed,
            .run = [this, chosen, seed](const RunOptions& options) {
              const ConfigFile config = *remedies_.applied(chosen);
              Scenario scenario = length_.of(config.scenario(0));
              scenario.seed = replication_seed(scenario.seed, seed);
              RunRecord found = simulate(scenario, options, metrics_);
              if (advice_.goal == AdviceGoal::max_throughput)
                complete_max_throughput(config, found);
              return found;
            }};
  }

  /// Runs each combination once, unless it has run already or is not a valid config. Leaves out the
  /// last ones if the budget does not allow them.
  void once(const std::vector<Chosen>& all) {
    std::vector<Chosen> fresh;
    const std::size_t most = runner_.runs_left(1 - kForComparison);
    for (const Chosen& chosen : all) {
      if (has_tried(chosen)) continue;
      // The unchanged config has run before the search began, so it costs no budget.
      if (!chosen.empty() && fresh.size() >= most) {
        spent_ = true;
        break;
      }
      if (remedies_.applied(chosen)) {
        fresh.push_back(chosen);
      } else {
        refused_.insert(chosen);
      }
    }
    run(fresh, 0, 0);
    for (const Chosen& chosen : fresh) {
      const auto trial = trials_.find(chosen);
      if (trial == trials_.end()) {
        refused_.insert(chosen);
      } else if (options_.tried) {
        // The first trial is the config as it is, and others must be better by more than chance.
        const double used = trial->second.front().used;
        const bool best = used < (1 - kLeastGain) * least_used_;
        if (best) least_used_ = used;
        options_.tried(advice_, described(chosen, trial->second), best);
      }
    }
  }
  /// Runs each of these combinations again until it has run under `seeds` further seeds. These are
  /// the same for all. Returns false, and runs none, if the budget has no room for all.
  bool again(const std::vector<Chosen>& all, std::uint32_t seeds) {
    std::size_t missing = 0;
    const std::size_t needed = std::size_t{seeds} + 1;
    for (const Chosen& chosen : all)
      missing += needed - std::min(needed, trials_.at(chosen).size());
    if (runner_.stopped() || missing > runner_.runs_left()) return false;
    run(all, 1, seeds);
    return !runner_.stopped();
  }
  void run(const std::vector<Chosen>& all, std::uint32_t first, std::uint32_t last) {
    std::vector<RunRequest> runs;
    std::vector<const Chosen*> of;
    for (const Chosen& chosen : all) {
      const auto trial = trials_.find(chosen);
      const std::size_t known = trial == trials_.end() ? 0 : trial->second.size();
      for (std::uint32_t seed = first; seed <= last; ++seed) {
        if (seed < known) continue;
        runs.push_back(wanted(chosen, seed));
        of.push_back(&chosen);
      }
    }
    const std::vector<const RunRecord*> found = runner_.run(runs);
    for (std::size_t i = 0; i < found.size(); ++i) {
      // Some remedies don't suit the config, or need more memory than there is.
      if (found[i] != nullptr && found[i]->error.empty()) {
        trials_[*of[i]].push_back(judged(found[i]->metrics));
      }
    }
  }
  TrialRun judged(const MetricValues& numbers) const {
    TrialRun run{
        .cost = {.node_hours = numbers.value_or("/metrics/cost/node_hours", 0),
                 .messages = numbers.value_or("/metrics/network/messages", 0),
                 .bytes = numbers.value_or("/metrics/network/bytes", 0),
                 .stale_reads = numbers.value_or("/metrics/replication/stale_fraction", 0)},
        .failed = numbers.value_or("/metrics/requests/latency_us/never_fraction", 0),
        .p99_us = numbers.value_or(kPercentile, 0)};
    for (const Expectation& part : advice_.objective) {
      const double used = slo_usage(part, numbers);
      if (used > run.used) {
        run.used = used;
        run.nearest = run.parts.size();
      }
      run.parts.push_back(slo_value(part, numbers));
    }
    return run;
  }
  bool has_tried(const Chosen& chosen) const {
    return trials_.contains(chosen) || refused_.contains(chosen);
  }

  /// Tries remedies alone, and then combinations, until the objective holds.
  void explore(const std::vector<Chosen>& alone) {
    std::vector<Chosen> next;
    for (const Chosen& chosen : alone) {
      if (!goes_on()) return;
      if (!has_tried(chosen)) next.push_back(chosen);
      if (next.size() < kAloneAtATime && chosen != alone.back()) continue;
      once(next);
      next.clear();
    }
    const std::size_t most = 1 + alone.size() + kCombinations;
    while (goes_on() && trials_.size() < most) {
      next = promising();
      if (next.empty()) return;
      once(next);
    }
  }

  bool more_nodes(const Chosen& chosen) const {
    return std::ranges::any_of(chosen, [this](std::size_t r) { return remedies_.adds_nodes(r); });
  }
  /// The lowest log_of(used) of all trials that add nodes, or of all that don't. The config as it
  /// is counts only if it keeps to the objective.
  double least(bool with_more_nodes) const {
    double least = HUGE_VAL;
    for (const auto& [chosen, runs] : trials_) {
      if (chosen.empty() ? !holds_already_ : more_nodes(chosen) != with_more_nodes) continue;
      least = std::min(least, log_of(used(chosen)));
    }
    return least;
  }
  /// Whether the objective holds in some trial without more nodes.
  bool holds() const { return least(false) <= 0; }
  bool goes_on() const { return !holds() && !spent_ && !runner_.stopped(); }

  double first_run(const Chosen& chosen) const { return log_of(trials_.at(chosen).front().used); }

  /// The combinations that should run next, the most promising first: each adds a remedy to a
  /// trial. It is expected to bring as much there as it has brought alone.
  std::vector<Chosen> promising() const {
    const double without = least(false);
    const double with = least(true);
    const double hopeless = kHopeless + (with <= 0 ? without : std::min(with, without));
    std::map<Chosen, double> expected;
    for (const auto& [chosen, runs] : trials_) {
      if (chosen.empty() || chosen.size() == kTogether) continue;
      for (std::size_t r = 0; r < remedies_.all().size(); ++r) {
        const auto excluded = [&](std::size_t other) { return remedies_.exclude(r, other); };
        if (!trials_.contains({r}) || std::ranges::any_of(chosen, excluded)) continue;
        // What changes nothing alone does not help others either.
        const double brings = first_run({r}) - first_run({});
        if (brings == 0) continue;
        Chosen next = chosen;
        next.insert(std::ranges::upper_bound(next, r), r);
        if (has_tried(next) || (with <= 0 && more_nodes(next))) continue;
        const double used = first_run(chosen) + brings;
        const auto entry = expected.try_emplace(std::move(next), used).first;
        entry->second = std::min(entry->second, used);
      }
    }
    std::vector<std::pair<double, Chosen>> all;
    for (const auto& [chosen, used] : expected) {
      if (used <= hopeless) all.emplace_back(used, chosen);
    }
    std::ranges::sort(all);
    all.resize(std::min(all.size(), kAtATime));
    std::vector<Chosen> first;
    for (auto& [used, chosen] : all) first.push_back(std::move(chosen));
    return first;
  }

  /// The runs that count in the final comparison. These are all but the first, by which the trial
  /// was chosen. If there is no other run, the first one counts.
  std::span<const TrialRun> counted(const Chosen& chosen) const {
    const std::span<const TrialRun> all{trials_.at(chosen)};
    return all.size() > 1 ? all.subspan(1) : all;
  }
  /// The mean over the runs that count. Without an objective it is the median: a run whose requests
  /// fail at any load may use any multiple, which would hide all other runs in a mean.
  double used(const Chosen& chosen) const {
    std::vector<double> all;
    for (const TrialRun& run : counted(chosen)) all.push_back(run.used);
    if (!carries_) return std::reduce(all.begin(), all.end()) / static_cast<double>(all.size());
    const auto middle = all.begin() + static_cast<std::ptrdiff_t>(all.size() / 2);
    std::ranges::nth_element(all, middle);
    return *middle;
  }
  double p99(const Chosen& chosen) const {
    double sum = 0;
    for (const TrialRun& run : counted(chosen)) sum += run.p99_us;
    return sum / static_cast<double>(counted(chosen).size());
  }
  /// Rates a trial; the lowest rating is the best. Each remedy makes the rating worse, so it must
  /// improve the result by more than that.
  double rated(const Chosen& chosen) const {
    return log_of(used(chosen)) + kLeastGain * static_cast<double>(chosen.size());
  }

  /// The best of these trials. Without an objective, it is the one that carries the most; of those
  /// that carry nearly as much, the one with the lowest latency; and of those that are nearly as
  /// fast, the one with the fewest remedies.
  std::size_t best_of(const std::vector<Chosen>& all) const {
    std::vector<std::size_t> left(all.size());
    for (std::size_t i = 0; i < all.size(); ++i) left[i] = i;
    const auto keep_lowest = [&](const auto& value, double as_good) {
      std::vector<double> values;
      for (const std::size_t i : left) values.push_back(value(all[i]));
      const double least = *std::ranges::min_element(values);
      std::size_t n = 0;
      std::erase_if(left, [&](std::size_t) { return values[n++] > least * as_good; });
    };
    if (carries_) {
      keep_lowest([this](const auto& c) { return used(c); }, kLeastFactor);
      keep_lowest([this](const auto& c) { return p99(c); }, kLeastFactor);
      keep_lowest([](const auto& c) { return static_cast<double>(c.size()); }, 1);
    }
    return *std::ranges::min_element(left, {}, [&](std::size_t i) { return rated(all[i]); });
  }
  std::vector<Chosen> ranked(std::vector<Chosen> all) const {
    std::vector<Chosen> order;
    while (!all.empty()) {
      const auto best = all.begin() + static_cast<std::ptrdiff_t>(best_of(all));
      order.push_back(std::move(*best));
      all.erase(best);
    }
    return order;
  }

  /// Finds the best trial. The candidates run under seeds that had no part in the search, beside
  /// the config as it is where that could win. After each seed the worst one is dropped until three
  /// are left, and after half of the seeds one more. If some trials keep to the objective, only
  /// those with the fewest remedies are candidates.
  void compare(bool with_more_nodes) {
    std::vector<Chosen> all;
    std::size_t fewest = kTogether;
    double least = trials_.at({}).front().used;
    for (const auto& [chosen, runs] : trials_) {
      if (chosen.empty() || (more_nodes(chosen) && !with_more_nodes)) continue;
      all.push_back(chosen);
      least = std::min(least, runs.front().used);
      if (runs.front().used <= 1) fewest = std::min(fewest, chosen.size());
    }
    std::erase_if(all, [&](const Chosen& c) {
      return c.size() > fewest || trials_.at(c).front().used > kOutclassed * least;
    });
    all = ranked(std::move(all));
    all.resize(std::min(all.size(), kFinalists));
    const bool near = trials_.at({}).front().used <= kOutclassed * least;
    if (all.empty() && carries_) return;  // best_ is the config as it is
    for (std::uint32_t s = 1; s <= options_.seeds; ++s) {
      std::vector<Chosen> next = all;
      if (near) next.emplace_back();
      if (!again(next, s)) break;
      all = ranked(std::move(all));
      if (all.size() > (2 * s < options_.seeds ? kLeft : kLast)) all.pop_back();
    }
    all.emplace_back();
    best_ = all[best_of(all)];
  }

  /// A trial in words and figures; `runs` are those that count.
  RemedyTrial described(const Chosen& chosen, std::span<const TrialRun> runs) const {
    const auto mean = [runs](const auto& part) {
      Series s;
      for (const TrialRun& run : runs) s.values.push_back(part(run));
      return mean_of(s, kDefaultAlpha);
    };
    // The load that a run carries is unknown if some of its requests fail at any load.
    const auto mean_of_known = [runs](std::size_t part) {
      Series s;
      for (const TrialRun& run : runs) {
        if (!std::isnan(run.parts[part])) s.values.push_back(run.parts[part]);
      }
      return 2 * s.values.size() > runs.size() ? mean_of(s, kDefaultAlpha) : Estimate{};
    };
    const auto cost = [&](double RemedyCost::*what) {
      return mean([what](const TrialRun& run) { return run.cost.*what; }).value;
    };
    RemedyTrial t;
    for (const std::size_t r : chosen) t.remedies.push_back(remedies_.all()[r].name);
    t.prices = remedies_.prices(chosen);
    for (std::size_t i = 0; i < advice_.objective.size(); ++i) {
      t.parts.push_back(mean_of_known(i));
    }
    t.used = mean([](const TrialRun& run) { return run.used; });
    if (carries_) t.used.value = used(chosen);
    t.nearest = std::ranges::max(runs, std::less{}, &TrialRun::used).nearest;
    t.kept = static_cast<std::uint32_t>(
        std::ranges::count_if(runs, [](const TrialRun& run) { return run.used <= 1; }));
    t.seeds = static_cast<std::uint32_t>(runs.size());
    t.cost = {.node_hours = cost(&RemedyCost::node_hours),
              .messages = cost(&RemedyCost::messages),
              .bytes = cost(&RemedyCost::bytes),
              .stale_reads = cost(&RemedyCost::stale_reads)};
    t.failed = mean([](const TrialRun& run) { return run.failed; });
    t.p99_us = mean([](const TrialRun& run) { return run.p99_us; });
    return t;
  }

  const Remedies& remedies_;
  const Advice& advice_;
  const AdviseOptions& options_;
  const ShortRun& length_;
  Runner& runner_;
  bool carries_;
  std::vector<std::string> metrics_;
  /// For each combination its runs, of which the first one guides the search.
  std::map<Chosen, std::vector<TrialRun>> trials_;
  std::set<Chosen> refused_;
  double least_used_{HUGE_VAL};  ///< of the best trial so far
  bool spent_{};
  bool holds_already_{};  ///< the config as it is keeps to the objective under most seeds
  Chosen best_;
};

bool dominates(const RemedyTrial& a, const RemedyTrial& b) {
  constexpr double kSame = 1.02;
  const auto no_more = [&](double RemedyCost::*what) {
    // The small constant is for costs that are both 0.
    return !(a.cost.*what > kSame * b.cost.*what + 1e-4);
  };
  const auto also_b = [&](const std::string& price) {
    return std::ranges::find(b.prices, price) != b.prices.end();
  };
  return a.used.value < (1 - kLeastGain) * b.used.value && no_more(&RemedyCost::node_hours) &&
         no_more(&RemedyCost::messages) && no_more(&RemedyCost::bytes) &&
         no_more(&RemedyCost::stale_reads) && std::ranges::all_of(a.prices, also_b);
}

/// The objective where no SLO is given: hardly any errors, and 30% headroom. `first` is the run of
/// the unchanged config.
std::vector<Expectation> default_objective(AdviceGoal goal, const MetricValues& first) {
  std::vector<Expectation> all(2);
  all[0].metric = kFailedShare;
  all[0].at_most = kUsualFailures;
  if (goal == AdviceGoal::utilization) {
    all[1].metric = kMaxUtilization;
    all[1].at_most = kBusy;
  } else if (goal == AdviceGoal::throughput) {
    all[1].metric = kGoodput;
    all[1].at_least = first.value_or(kGoodput, 0) * busiest_part(first).busy / kBusy;
  } else {
    all[1].metric = kMaxThroughput;
    all[1].at_least = first.value_or(kOfferedRate, 0) / kBusy;
  }
  return all;
}

}  // namespace

Advice advise_on(const ConfigFile& config, const AdviseOptions& options) {
  refuse_study(config);
  Advice advice;
  const RunEstimate whole = estimate(*config.first);
  const double request_takes_s = whole.reference_s / std::max(whole.requests, 1.0);
  advice.budget =
      options.budget > 0 ? options.budget : std::ceil(kTrialsTakeTogether / request_takes_s);
  const ShortRun length{*config.first,
                        advice.budget * request_takes_s / static_cast<double>(kRunsInBudget)};
  Runner runner{{.jobs = options.jobs,
                 .budget = advice.budget,
                 .progress = share_callback(options.progress),
                 .stop = options.stop}};
  advice.carries = options.objective.empty();
  advice.goal = !advice.carries                     ? AdviceGoal::slo
                : config.points.front().closed_loop ? AdviceGoal::throughput
                : config.first->stationary()        ? AdviceGoal::max_throughput
                                                    : AdviceGoal::utilization;
  std::vector<std::string> names;
  for (const Expectation& e : options.objective) names.push_back(e.metric);
  // The first run tells what holds the config back, and that which remedies are likely. It is that
  // of the trial without remedies.
  std::optional<RunMetrics> metrics;
  const auto run_first = [&](RunOptions run) {
    run.chance = std::ranges::any_of(names, needs_random_baseline);
    const RunResult result = run_scenario(length.of(config.scenario(0)), run);
    metrics.emplace(result.metrics);
    RunRecord found{.status = RunStatus::ok,
                    .metrics = MetricValues{*metrics, names},
                    .requests = static_cast<double>(result.requests)};
    if (advice.goal == AdviceGoal::max_throughput) complete_max_throughput(config, found);
    return found;
  };
  const std::vector<const RunRecord*> first =
      runner.run({{.id = "", .replication = 0, .run = run_first}});
  if (first[0] == nullptr) {
    advice.end = AdviceEnd::stopped;
    return advice;
  }
  if (!first[0]->error.empty()) throw_error(*first[0]);
  advice.offered_per_s = first[0]->metrics.value_or("/metrics/requests/offered_per_s", 0);
  advice.why = bottleneck_of(*metrics, *config.first);
  advice.objective =
      advice.carries ? default_objective(advice.goal, first[0]->metrics) : options.objective;

  const Remedies remedies{config, likely_remedies(config, advice.why, *metrics)};
  advice.swept = remedies.swept();
  Advisor advisor{remedies, advice, options, length, runner};
  advice.end = advisor.search();
  advice.runs = runner.runs();
  advice.requests = runner.requests();
  advisor.describe(advice);
  for (RemedyTrial& t : advice.trials) {
    t.dominated =
        std::ranges::any_of(advice.trials, [&](const RemedyTrial& u) { return dominates(u, t); });
  }
  return advice;
}

}  // namespace shardsim
