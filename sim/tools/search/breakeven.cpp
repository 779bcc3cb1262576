#include "sim/tools/search/breakeven.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/pinned_designs.h"
#include "sim/tools/config/short_runs.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/ranking_metric.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/runs/trials.h"
#include "sim/tools/search/design_throughput.h"

namespace shardsim {

namespace {

constexpr std::size_t kGridValues = 5;  ///< number of setting values at which all designs run
constexpr std::size_t kMaxBisections = 5;

/// Whether a difference lies outside its confidence interval.
bool is_significant(const Estimate& gap) { return std::abs(gap.value) > gap.within; }

/// The valid values of the varied setting.
class SettingAxis {
 public:
  SettingAxis(const LoadWith& load, const BreakevenOptions& options)
      : load_(load),
        options_(options),
        step_(integer_step()),
        integer_(step_ > 1 || is_integer_setting()) {}

  std::vector<double> setting_values_to_scan() const {
    const double from = options_.from;
    const double to = options_.to;
    const bool logarithmic = from > 0 && to / from > 10;
    std::vector<double> all;
    for (std::size_t i = 0; i < kGridValues; ++i) {
      const double part = static_cast<double>(i) / (kGridValues - 1);
      const double value =
          logarithmic ? from * std::pow(to / from, part) : from + part * (to - from);
      all.push_back(round_setting_value(value));
    }
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
  }

  /// For an integer setting, the largest valid value below this one.
  double last_value_below(double value) const {
    return integer_ ? (std::ceil(value / step_) - 1) * step_ : value;
  }

  double round_setting_value(double value) const {
    if (step_ > 1) {
      const double fewest = std::max(std::ceil(options_.from / step_), 1.0);
      const double most = std::max(std::floor(options_.to / step_), fewest);
      return std::clamp(std::round(value / step_), fewest, most) * step_;
    }
    return integer_ ? std::round(value)
                    : text_as_number<double>(fmt::format("{:.12g}", value)).value_or(value);
  }

 private:
  /// The distance between valid values of an integer setting: a cluster grows by whole shards in
  /// every design.
  double integer_step() const {
    if (options_.setting != "/cluster/nodes") return 1;
    try {
      // The override only satisfies load_(): no valid size is known yet but the config's own.
      const ConfigFile config = load_("/name=breakeven");
      std::uint32_t step = 1;
      for (std::size_t i = 0; i < config.points.size(); ++i) {
        const Scenario design = config.scenario(i);
        if (design.study() == nullptr)
          step = std::lcm(step, design.system_properties().nodes_per_shard);
      }
      return step;
    } catch (const UsageError&) {
      return 1;  // the config may be valid only with the sizes to search
    }
  }
  /// Whether the config is invalid with a fraction and valid with the integer next to it.
  bool is_integer_setting() const {
    const double middle = std::floor((options_.from + options_.to) / 2);
    try {
      load_(format_setting_assignment(options_, middle + 0.5));
      return false;
    } catch (const UsageError&) {
      // This throws if the fraction was not the only error.
      load_(format_setting_assignment(options_, std::max(middle, options_.from)));
      return true;
    }
  }

  const LoadWith& load_;
  const BreakevenOptions& options_;
  double step_;
  bool integer_;
};

/// Interpolates the value at which the gap plus `half_width_offset` half-widths becomes positive.
double interpolate_zero_crossing(const std::map<double, Estimate>& gaps, double half_width_offset) {
  const auto of = [&](const Estimate& g) { return g.value + half_width_offset * g.within; };
  auto last = gaps.begin();
  if (of(last->second) >= 0) return last->first;
  for (auto next = std::next(last); next != gaps.end(); last = next++) {
    const double a = of(last->second);
    const double b = of(next->second);
    if (b >= 0) return last->first + (next->first - last->first) * -a / (b - a);
  }
  return last->first;
}

/// The design with the best mean among those that are not disqualified, or else the closest. A
/// metric that breaks a tie makes no crossover.
std::size_t leader_by_metric(const RankedGroup& group) {
  return group.contest.leaders.empty() ? group.order.front() : group.contest.leaders.front();
}

/// How much worse design `a` is than `b` in the metric, relative to the larger mean: from -1 to 1.
Estimate relative_metric_gap(const Ranking& ranking, const std::string& metric, std::size_t a,
                             std::size_t b) {
  const double sign = ranking.higher_is_better(metric) ? -1 : 1;
  const double mean_a = ranking.points[a].mean(metric);
  const double mean_b = ranking.points[b].mean(metric);
  if (std::isinf(mean_a) && std::isinf(mean_b)) return {0, 1};
  if (std::isinf(mean_a) || std::isinf(mean_b)) return {std::isinf(mean_a) ? sign : -sign, 0};
  const double larger = std::max(std::abs(mean_a), std::abs(mean_b));
  if (!(larger > 0)) return {0, 0};
  const Estimate difference = difference_of(ranking.points[a].series(metric),
                                            ranking.points[b].series(metric), kDefaultAlpha);
  const double gap = sign * difference.value / larger;
  // An estimate can put a design behind, but not ahead.
  if (is_unconfirmed(ranking.points[gap < 0 ? a : b], metric)) return {gap, 1};
  return {gap, std::isnan(difference.within) ? 0 : difference.within / larger};
}

/// The same, unless an earlier step of the ranking decides between two designs of the group and the
/// metric does not agree.
Estimate gap_between_designs(const Ranking& ranking, const RankedGroup& group, std::size_t a,
                             std::size_t b) {
  const Estimate gap = relative_metric_gap(ranking, group.contest.metric, a, b);

  const auto ties_in_p99 = [&](std::size_t d) {
    return group.undecided_by_p99 && std::ranges::contains(group.undecided_by_p99->leaders, d);
  };
  if (ranking.flags[a] == ranking.flags[b] && ties_in_p99(a) == ties_in_p99(b)) return gap;
  const double sign =
      std::ranges::find(group.order, a) < std::ranges::find(group.order, b) ? -1 : 1;
  return is_significant(gap) && sign * gap.value > 0 ? gap : Estimate{sign, 0};
}

class CrossoverSearch {
 public:
  using Load = std::function<ConfigFile(std::vector<std::string> set)>;

  CrossoverSearch(const Load& load, BreakevenMap& map) : load_(load), map_(map) {}

  void search() {
    const LoadWith load_one = [this](const std::string& set) { return load_({set}); };
    const SettingAxis axis{load_one, options_};
    const std::vector<double> values = axis.setting_values_to_scan();
    for (const double at :
         map_.second ? setting_grid_values(load_one, *map_.second) : std::vector{0.0})
      map_.rows.push_back({at, {.points = {}, .values = values, .figures = {}, .turns = {}}});
    const ConfigFile first = config_at(map_.rows[0], values[0]);
    read_designs_and_criteria(first);
    runner_.plan_runs(static_cast<double>(options_.seeds * map_.rows.size() *
                                          (designs_.size() * values.size() + 2 * kMaxBisections)));
    std::vector<RunRecord> runs;
    for (const BreakevenMap::Row& row : map_.rows) {
      for (const double value : values)
        std::ranges::move(run_designs(row, value, designs_), std::back_inserter(runs));
    }
    map_.assessment = assess_search(first, std::move(runs), criteria_, varied_settings());
    const Ranking& ranking = map_.assessment->ranking;
    map_.options.metric = ranking.metric;
    // The two designs of a bisection keep the metric of all.
    if (!is_ranked_by_effect_of_events(ranking.points, criteria_))
      criteria_.rank_by = ranking.metric;
    for (BreakevenMap::Row& row : map_.rows) {
      record_means(row, first.file);
      find_crossovers_in(row, axis);
    }
  }

 private:
  std::vector<std::string> varied_settings() const {
    if (map_.second) return {options_.setting, map_.second->setting};
    return {options_.setting};
  }

  Selection without_varied_settings(Selection values) const {
    std::erase_if(values,
                  [&](const auto& v) { return std::ranges::contains(varied_settings(), v.first); });
    return without_challenge(values);
  }

  /// A design under the conditions of one value.
  Selection point_at(const BreakevenMap::Row& row, double value, Selection design) const {
    const auto add = [&](const BreakevenOptions& axis, double at) {
      // Summaries show this value, so it has only the digits that tell the values apart.
      const bool is_wide = axis.to - axis.from > 0.02 * std::abs(axis.to);
      if (is_wide) at = text_as_number<double>(fmt::format("{:.4g}", at)).value_or(at);
      const std::string text = format_setting_assignment(axis, at).substr(axis.setting.size() + 1);
      design.emplace_back(axis.setting, axis.time ? '"' + text + '"' : text);
    };
    add(options_, value);
    if (map_.second) add(*map_.second, row.second_at);
    if (!challenge_.empty()) design.emplace_back(kChallengeName, challenge_);
    return design;
  }

  ConfigFile config_at(const BreakevenMap::Row& row, double value) const {
    std::vector<std::string> set{format_setting_assignment(options_, value)};
    if (map_.second)
      set.insert(set.begin(), format_setting_assignment(*map_.second, row.second_at));
    ConfigFile config = load_(std::move(set));
    if (throughput_need_of(config) == ThroughputNeed::unavailable && config.rank_by.empty())
      config.rank_by = kChallengePeak;
    if (options_.metric.empty()) return config;
    config.rank_by = options_.metric;
    config.higher_is_better.reset();
    return config;
  }

  void read_designs_and_criteria(const ConfigFile& first) {
    for (const Problem& p : first.without_effect) {
      if (p.setting == options_.setting && !is_warning_about_pinned_designs(p)) throw UsageError(p);
    }
    require_at_most_one_challenge(first, "breakeven");
    map_.omitted_challenges = omitted_challenges_line(first);
    if (first.replications > 1)
      throw UsageError(first.file + ": /replications: breakeven takes --seeds instead; remove it");
    for (const Point& p : first.points) designs_.push_back(without_varied_settings(p.values));
    if (designs_.size() < 2)
      throw UsageError(first.file + ": there is only one design; add a /sweep to compare several");
    criteria_ = first.ranking_criteria();
    criteria_.cores.clear();
    criteria_.baseline.clear();
    // All points of the sweep compete: a baseline too, and those that differ in their workload.
    criteria_.roles = SettingRoles{[](Fields&) {}};
    for (const std::string& setting : varied_settings())
      criteria_.roles.declare(setting, SettingRole::workload);
    kept_metrics_ = assessed_metrics(first, criteria_);
    has_max_throughput_ = first.rank_by.empty() || column_metric(first.rank_by) == kMaxThroughput ||
                          std::ranges::contains(criteria_.objective, kMaxThroughput, slo_metric);
    if (!first.first->challenge.on) return;
    challenge_ = compact_json_text(JsonValue::of_string(first.first->challenge.name));
    if (has_max_throughput_)
      throw UsageError(first.file + ": a challenge has no max throughput; see shardsim capacity");
  }

  /// The varied setting can merge named designs, and its value decides which name remains.
  std::size_t first_run_of(const Selection& design, const ConfigFile& config) const {
    for (const bool ignores_name : {false, true}) {
      const auto identity = [&](Selection values) {
        if (ignores_name)
          std::erase_if(values, [](const auto& v) { return v.first == kPointName; });
        return without_varied_settings(std::move(values));
      };
      for (std::size_t run = 0; run < config.points.size(); run += config.replications) {
        if (identity(config.points[run].values) == identity(design)) return run;
      }
    }
    // The varied setting is a part of the swept values, so the designs keep their order.
    if (config.points.size() != designs_.size() * config.replications)
      throw UsageError(
          fmt::format("{}: its designs change with {}", config.file, options_.setting));
    return static_cast<std::size_t>(std::ranges::find(designs_, design) - designs_.begin()) *
           config.replications;
  }

  /// Runs some designs at one value of the setting, as a sweep would.
  std::vector<RunRecord> run_designs(const BreakevenMap::Row& row, double value,
                                     const std::vector<Selection>& designs) {
    const ConfigFile config = config_at(row, value).repeated(options_.seeds);
    double part = 1;
    if (has_max_throughput_ && criteria_.objective.empty() &&
        std::ranges::all_of(config.points, &Point::stationary))
      part = shortest_part_of_run(*config.first,
                                  kBreakevenRunS / estimate_run_cost(*config.first).reference_s);
    const ThroughputNeed need = throughput_need_of(config);
    FirstSeeds meter;
    std::vector<RunRecord> runs(designs.size() * options_.seeds);
    runner_.for_each(runs.size(), [&](std::size_t i, const RunOptions& options) {
      const Selection& design = designs[i / options_.seeds];
      const std::size_t run = first_run_of(design, config) + i % options_.seeds;
      RunRecord& record = runs[i] =
          simulate(shortened_to(part, config.scenario(run)), options, config.requested_metrics());
      if (has_max_throughput_) add_max_throughput(meter, config, run, 1, need, record);
      if (!has_max_throughput_) record.metrics.erase(kMaxThroughput);
      record.metrics.keep_only(kept_metrics_);
      record.point = point_at(row, value, design);
    });
    return runs;
  }

  void record_means(BreakevenMap::Row& row, const std::string& file) const {
    const Ranking& ranking = map_.assessment->ranking;
    Breakeven& found = row.found;
    found.more_is_better = ranking.higher_is_better(ranking.metric);
    found.points = designs_;
    for (const double value : found.values) {
      const auto group =
          std::ranges::find(ranking.groups, point_at(row, value, {}), &RankedGroup::conditions);
      if (group == ranking.groups.end()) throw UsageError(file + ": all its designs are the same");
      found.groups.push_back(static_cast<std::size_t>(group - ranking.groups.begin()));
      std::vector<Estimate>& means = found.figures.emplace_back();
      for (const Selection& design : designs_) {
        const PointRuns& runs = ranking.points[ranking.index_of(point_at(row, value, design))];
        means.push_back(mean_of(runs.series(ranking.metric), kDefaultAlpha));
      }
      if (std::ranges::all_of(means, [](const Estimate& f) { return std::isnan(f.value); }))
        throw UsageError(fmt::format("{}: no design has the metric {}; see shardsim list metrics",
                                     file, ranking.metric));
    }
  }

  void find_crossovers_in(BreakevenMap::Row& row, const SettingAxis& axis) {
    const Ranking& ranking = map_.assessment->ranking;
    Breakeven& found = row.found;
    const auto gap = [&](std::size_t at, const Selection& a, const Selection& b) {
      return gap_between_designs(ranking, ranking.groups[found.groups[at]],
                                 ranking.index_of(point_at(row, found.values[at], a)),
                                 ranking.index_of(point_at(row, found.values[at], b)));
    };
    const auto is_better = [](const Estimate& g) { return is_significant(g) && g.value < 0; };
    Selection leader = designs_[0];
    std::size_t since = 0;  // last grid index at which the leading design is best
    for (std::size_t i = 0; i < found.values.size(); ++i) {
      // Where no design holds, none is ahead.
      if (!challenge_.empty() && ranking.are_all_flagged(ranking.groups[found.groups[i]])) continue;
      const Selection best = without_varied_settings(
          ranking.points[leader_by_metric(ranking.groups[found.groups[i]])].values);
      if (i > 0 && best != leader && !is_better(gap(i, best, leader))) continue;
      // If the initially best design was never significantly better, its lead was noise, not a
      // crossover.
      bool had_lead = !found.turns.empty();
      for (std::size_t j = 0; j < i; ++j) had_lead = had_lead || is_better(gap(j, leader, best));
      if (best != leader && had_lead) {
        std::map<double, Estimate> gaps;
        for (std::size_t j = since; j <= i; ++j) gaps[found.values[j]] = gap(j, leader, best);
        found.turns.push_back({.before = leader, .after = best});
        bisect_crossover(row, axis, found.turns.back(), std::move(gaps));
      }
      leader = best;
      since = i;
    }
  }

  /// Bisects for the setting value at which design `after` overtakes design `before`. `before`
  /// must be better at the lowest setting value in `gaps`, and `after` at the highest.
  void bisect_crossover(const BreakevenMap::Row& row, const SettingAxis& axis, Crossover& crossover,
                        std::map<double, Estimate> gaps) {
    double low = gaps.begin()->first;
    double high = gaps.rbegin()->first;
    // Where a flag or an unbounded value decides, the gap jumps somewhere in the bracket.
    const auto jumps = [&](double at) { return std::abs(gaps.at(at).value) == 1; };

    for (std::size_t i = 0; i < kMaxBisections; ++i) {
      const double value = axis.round_setting_value(
          low > 0 && high / low > 2 ? std::sqrt(low * high) : (low + high) / 2);
      if (value <= low || value >= high) break;
      const std::vector<RunRecord> runs =
          run_designs(row, value, {crossover.before, crossover.after});
      const Ranking pair = rank_designs(runs, criteria_);
      const Estimate gap = gaps[value] = gap_between_designs(pair, pair.groups[0], 0, 1);
      // Unless the gap jumps at one end, closer values would only measure noise.
      if (!is_significant(gap) && jumps(low) == jumps(high)) break;
      const bool is_below = is_significant(gap) ? gap.value < 0 : jumps(high);
      (is_below ? low : high) = value;
    }
    if (jumps(low) || jumps(high)) {
      crossover.low = low;
      crossover.at = axis.last_value_below((low + high) / 2);
      crossover.high = axis.last_value_below(high);
      return;
    }
    const auto crossing = [&](double half_widths) {
      return std::max(axis.last_value_below(interpolate_zero_crossing(gaps, half_widths)),
                      gaps.begin()->first);
    };
    crossover.low = crossing(+1);
    crossover.at = crossing(0);
    crossover.high = crossing(-1);
  }

  const Load& load_;
  BreakevenMap& map_;
  const BreakevenOptions options_{map_.options};  ///< as given
  Runner runner_{
      {.jobs = options_.jobs, .progress = adapt_fraction_done_callback(options_.progress)}};
  std::vector<Selection> designs_;
  std::string challenge_;  ///< its name as JSON text; empty without one
  RankingCriteria criteria_;
  std::vector<std::string> kept_metrics_;
  bool has_max_throughput_{};
};

}  // namespace

std::string format_setting_assignment(const BreakevenOptions& options, double value) {
  if (!options.time) return fmt::format("{}={}", options.setting, value);
  return options.setting + "=" + text_of(Duration{std::llround(value * 1e9)});
}

std::vector<double> setting_grid_values(const LoadWith& load, const BreakevenOptions& options) {
  return SettingAxis{load, options}.setting_values_to_scan();
}

Breakeven find_crossovers(const LoadWith& load, const BreakevenOptions& options) {
  const auto load_one = [&](const std::vector<std::string>& set) { return load(set.front()); };
  return find_crossover_grid(load_one, options, std::nullopt).rows[0].found;
}

BreakevenMap find_crossover_grid(
    const std::function<ConfigFile(std::vector<std::string> set)>& load,
    const BreakevenOptions& options, const std::optional<BreakevenOptions>& second) {
  BreakevenMap map{options, second};
  CrossoverSearch{load, map}.search();
  return map;
}

}  // namespace shardsim
