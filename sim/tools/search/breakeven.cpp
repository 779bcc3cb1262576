#include "sim/tools/search/breakeven.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/runner.h"

namespace shardsim {

namespace {

constexpr std::size_t kValues = 5;  ///< at how many values of the setting all points run
/// How many values are tried between two neighbouring ones of these, at most.
constexpr std::size_t kCloser = 5;

/// How much worse one point is than another: their difference as a share of the larger mean, from
/// -1 to 1.
struct Gap {
  double value{};
  double within{};
  bool sure() const { return std::abs(value) > within; }
};

class TurnSearch {
 public:
  TurnSearch(const LoadWith& load, const BreakevenOptions& options)
      : load_(load),
        options_(options),
        whole_(needs_whole_numbers()),
        runner_({.jobs = options.jobs, .progress = share_callback(options.progress)}) {}

  std::vector<double> values() const {
    const auto [from, to, closer] = std::tuple{options_.from, options_.to, kValues - 1};
    // If the largest value is more than ten times the smallest, the values grow by equal factors
    // and not by equal steps.
    const bool factors = from > 0 && to / from > 10;
    std::vector<double> all;
    for (std::size_t i = 0; i <= closer; ++i) {
      const double part = static_cast<double>(i) / static_cast<double>(closer);
      const double value = factors ? from * std::pow(to / from, part) : from + part * (to - from);
      all.push_back(rounded(value));
    }
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
  }
  double middle(double a, double b) const {
    return rounded(a > 0 && b / a > 2 ? std::sqrt(a * b) : (a + b) / 2);
  }

  /// Runs some of the points under all seeds, with this value of the setting. Returns the metric of
  /// each point.
  std::vector<Series> at(double value, const std::vector<std::size_t>& points) {
    const ConfigFile config = load_(setting(value)).repeated(options_.seeds);
    std::vector<RunRequest> wanted;
    for (const std::size_t p : points) {
      for (std::uint32_t seed = 0; seed < options_.seeds; ++seed) {
        wanted.push_back(
            {.id = fmt::format("{} {}", value, p),
             .replication = seed,
             .run = [&config, this, run = p * options_.seeds + seed](const RunOptions& options) {
               return simulate(config.scenario(run), options, {options_.metric});
             }});
      }
    }
    const std::vector<const RunRecord*> found = runner_.run(wanted);
    std::vector<Series> all(config.points.size() / config.replications);
    for (std::size_t i = 0; i < found.size(); ++i) {
      if (!found[i]->error.empty()) throw_error(*found[i]);
      all[points[i / options_.seeds]].values.push_back(
          found[i]->metrics.find(options_.metric).value_or(NAN));
    }
    return all;
  }
  /// Sets how many runs there will be, approximately, for the progress.
  void plan_runs(double runs) { runner_.plan_runs(runs); }

  /// Finds the value of the setting at which two points are equally good. `gaps` must have two
  /// values: the lowest, at which one point is better, and the highest, at which the other is.
  void narrow(Turn& turn, std::size_t before, std::size_t after, std::map<double, Gap> gaps) {
    double low = gaps.begin()->first;
    double high = gaps.rbegin()->first;
    for (std::size_t i = 0; i < kCloser; ++i) {
      const double value = middle(low, high);
      if (value <= low || value >= high) break;
      const std::vector<Series> found = at(value, {before, after});
      const Gap gap = gap_of(found[before], found[after]);
      gaps[value] = gap;
      // At this value the seeds can't tell the points apart, so closer values would not help.
      if (!gap.sure()) break;
      (gap.value < 0 ? low : high) = value;
    }
    turn.low = last_before(crossing(gaps, +1), gaps.begin()->first);
    turn.at = last_before(crossing(gaps, 0), gaps.begin()->first);
    turn.high = last_before(crossing(gaps, -1), gaps.begin()->first);
  }

  /// How much worse point `a` is than point `b`; negative if it is better.
  Gap gap_of(const Series& a, const Series& b) const {
    const double sign = more_is_better() ? -1 : 1;
    const double mean_a = mean_of(a, kDefaultAlpha).value;
    const double mean_b = mean_of(b, kDefaultAlpha).value;
    if (std::isinf(mean_a) || std::isinf(mean_b)) {
      if (std::isinf(mean_a) && std::isinf(mean_b)) return {0, 1};
      return {std::isinf(mean_a) ? sign : -sign, 0};
    }
    const double larger = std::max(std::abs(mean_a), std::abs(mean_b));
    if (!(larger > 0)) return {0, 0};
    const Estimate difference = difference_of(a, b, kDefaultAlpha);
    return {sign * difference.value / larger, difference.within / larger};
  }
  bool more_is_better() const { return shardsim::more_is_better(options_.metric); }

 private:
  /// If the setting takes only whole numbers, the last of them below the crossing, but not one
  /// below `first`. Else the crossing itself.
  double last_before(double crossing, double first) const {
    return whole_ ? std::max(std::ceil(crossing) - 1, first) : crossing;
  }
  std::string setting(double value) const { return setting_option(options_, value); }
  double rounded(double value) const { return whole_ ? std::round(value) : value; }
  /// Whether the setting takes only whole numbers: the config is an error with a fraction, and
  /// right with the whole number next to it.
  bool needs_whole_numbers() const {
    const double middle = std::floor((options_.from + options_.to) / 2);
    try {
      load_(setting(middle + 0.5));
      return false;
    } catch (const UsageError&) {
      // This throws if the fraction was not the only error.
      load_(setting(std::max(middle, options_.from)));
      return true;
    }
  }
  /// The value of the setting at which the gap becomes positive, by linear interpolation. To get
  /// the limits of the uncertain range, `intervals` times the uncertainty is added to the gap.
  static double crossing(const std::map<double, Gap>& gaps, double intervals) {
    const auto of = [&](const Gap& g) { return g.value + intervals * g.within; };
    auto last = gaps.begin();
    if (of(last->second) >= 0) return last->first;
    for (auto next = std::next(last); next != gaps.end(); last = next++) {
      const double a = of(last->second);
      const double b = of(next->second);
      if (b >= 0) return last->first + (next->first - last->first) * -a / (b - a);
    }
    return last->first;
  }

  const LoadWith& load_;
  const BreakevenOptions& options_;
  bool whole_;
  Runner runner_;
};

}  // namespace

std::string setting_option(const BreakevenOptions& options, double value) {
  const Duration time{options.time ? std::llround(value * 1e9) : 0};
  return options.time ? fmt::format("{}={}", options.setting, text_of(time))
                      : fmt::format("{}={}", options.setting, value);
}

std::vector<double> values_along(const LoadWith& load, const BreakevenOptions& options) {
  return TurnSearch{load, options}.values();
}

Breakeven breakeven_of(const LoadWith& load, const BreakevenOptions& options) {
  TurnSearch search{load, options};
  Breakeven all{.more_is_better = search.more_is_better(),
                .points = {},
                .values = search.values(),
                .figures = {},
                .turns = {}};
  const ConfigFile first = load(setting_option(options, all.values.front()));
  for (const Problem& p : first.without_effect) {
    if (p.setting == options.setting) throw UsageError(p);
  }
  if (first.replications > 1) {
    throw UsageError(
        fmt::format("{}: /replications: the seeds are --seeds here; leave it out", first.file));
  }
  std::vector<std::size_t> everyone;
  for (const Point& p : first.points) {
    everyone.push_back(all.points.size());
    all.points.push_back(p.values);
    std::erase_if(all.points.back(), [&](const auto& v) { return v.first == options.setting; });
  }
  if (everyone.size() < 2) {
    throw UsageError(
        fmt::format("{}: there is one point, and nothing to compare it with; give the "
                    "config a /sweep of strategies",
                    first.file));
  }
  search.plan_runs(static_cast<double>(options.seeds) *
                   static_cast<double>(everyone.size() * all.values.size() + 2 * kCloser));

  std::vector<std::vector<Series>> series;
  for (const double value : all.values) {
    series.push_back(search.at(value, everyone));
    std::vector<Estimate>& figures = all.figures.emplace_back();
    for (const Series& s : series.back()) figures.push_back(mean_of(s, kDefaultAlpha));
    if (std::ranges::all_of(figures, [](const Estimate& f) { return std::isnan(f.value); })) {
      throw UsageError(fmt::format("{}: no point has the metric {}; shardsim list metrics has all",
                                   first.file, options.metric));
    }
  }

  const auto better = [&](std::size_t at, std::size_t a, std::size_t b) {
    const Gap gap = search.gap_of(series[at][a], series[at][b]);
    return gap.sure() && gap.value < 0;
  };
  const auto better_before = [&](std::size_t at, std::size_t a, std::size_t b) {
    for (std::size_t i = 0; i < at; ++i) {
      if (better(i, a, b)) return true;
    }
    return false;
  };
  const auto best_at = [&](std::size_t at) {
    std::size_t best = 0;
    for (std::size_t p = 1; p < everyone.size(); ++p) {
      if (search.gap_of(series[at][p], series[at][best]).value < 0) best = p;
    }
    return best;
  };
  std::size_t leader = best_at(0);
  std::size_t since = 0;  // the last value at which the leader is the best
  for (std::size_t i = 1; i < all.values.size(); ++i) {
    const std::size_t best = best_at(i);
    if (best == leader || !better(i, best, leader)) {
      if (best == leader) since = i;
      continue;
    }
    if (all.turns.empty() && !better_before(i, leader, best)) {
      leader = best;  // it may have been the best from the first value on
      since = i;
      continue;
    }
    std::map<double, Gap> gaps;
    for (std::size_t j = since; j <= i; ++j) {
      gaps[all.values[j]] = search.gap_of(series[j][leader], series[j][best]);
    }
    Turn turn{.before = all.points[leader], .after = all.points[best]};
    search.narrow(turn, leader, best, std::move(gaps));
    all.turns.push_back(std::move(turn));
    leader = best;
    since = i;
  }
  return all;
}

}  // namespace shardsim
