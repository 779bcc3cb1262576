#include "sim/tools/output/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "sim/config/json_text.h"
#include "sim/config/metric_bound.h"
#include "sim/config/nearest.h"
#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/tools/output/settings.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/point_runs.h"
#include "sim/tools/results/scorecard.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Whether an entry of config_differences() is only a default that changed between the releases
/// that wrote the two results.
bool is_due_to_changed_default(const std::string& config_difference, const Json& first_result,
                               const Json& second_result) {
  const auto has_new_default = [&](const Json& older, const Json& newer) {
    const Json defaults = older.value("changed_defaults", Json::object());
    for (const auto& now : defaults.items()) {
      if (config_difference.starts_with(now.key() + ":"))
        return newer.at("config").value(Json::json_pointer{now.key()}, Json{}) == now.value();
    }
    return false;
  };
  return has_new_default(first_result, second_result) ||
         has_new_default(second_result, first_result);
}

bool is_default_of_setting(const std::string& setting, const Json& value,
                           const std::vector<FieldRow>& rows) {
  const auto row = std::ranges::find(rows, setting, &FieldRow::pointer);
  if (row != rows.end() && row->default_value == json_text(value)) return true;
  // Other sections turn something on by their presence.
  if (setting != "/workload/history" && setting != "/cluster/prices") return false;
  for (const auto& member : value.items()) {
    if (!is_default_of_setting(setting + "/" + member.key(), member.value(), rows)) return false;
  }
  return true;
}

/// The settings in which two configs differ: "/cluster/nodes: 10, then 20". A setting that one
/// config lacks may be newer than that config, so its default value is not a difference.
std::vector<std::string> config_differences(const Json& a, const Json& b,
                                            const Registries& registries) {
  std::vector<std::string> all;
  for (const Json& step : Json::diff(a, b)) {
    std::string path = step.at("path").get<std::string>();
    if (path == "/name" || path == "/question" || path == "/seed") continue;
    const bool added = step.at("op") == "add";
    const bool removed = step.at("op") == "remove";
    const std::string before = added ? "nothing" : json_text(a.at(Json::json_pointer{path}));
    const std::string after = removed ? "nothing" : json_text(step.at("value"));
    if ((added || removed) &&
        is_default_of_setting(path, Json::parse(added ? after : before), setting_rows(registries)))
      continue;
    if (path.ends_with("/-")) path.resize(path.size() - 2);  // an element appended to a list
    all.push_back(fmt::format("{}: {}, then {}", path, before, after));
  }
  return all;
}

/// The settings and program versions in which two results differ. Without `force`, throws
/// UsageError if the workload differs.
std::vector<std::string> changed_settings(const StoredResults& a, const StoredResults& b,
                                          bool force, const Registries& registries) {
  const Json first = result_json(a.runs[0].file);
  const Json second = result_json(b.runs[0].file);
  std::vector<std::string> settings =
      config_differences(first.at("config"), second.at("config"), registries);
  const auto version = [](const Json& result) {
    return fmt::format("{}, model {}", result.at("shardsim").get<std::string>(),
                       result.value("model", 0));
  };
  for (std::string& s : settings) {
    if (is_due_to_changed_default(s, first, second)) {
      s += kChangedDefaultMark;
    } else if (!force && !s.starts_with("/workload/history: ") &&
               (s.starts_with("/workload") || s.starts_with("/duration") ||
                s.starts_with("/warmup"))) {
      throw UsageError(
          fmt::format("{} and {} have different workloads ({}){}; --force compares them anyway",
                      a.path, b.path, s,
                      first.contains("challenge") && !s.starts_with("/workload")
                          ? ", as when --quick has shortened a cell"
                          : ""));
    }
  }
  if (version(first) != version(second)) {
    settings.insert(settings.begin(),
                    fmt::format("shardsim version: {}, then {}", version(first), version(second)));
  }
  return settings;
}

bool is_placement_strategy_metric(const std::string& metric) {
  return metric.starts_with("/metrics/strategies/") &&
         (metric.ends_with("/max_over_mean") || metric.ends_with("/keys_moved_fraction"));
}

/// Every sweep's summary.json has these metrics, so its result files need not be read.
bool is_compared_by_default(const std::string& metric) {
  return metric.ends_with("/latency_us/p99") || metric.ends_with("/latency_us/p50") ||
         metric.ends_with("/failed/total") || metric == kImbalanceOfAllNodes || metric == kMaxCpu ||
         metric == kDataMoved || metric == kMaxThroughput || is_placement_strategy_metric(metric);
}

/// Two single runs without batch means give a difference no confidence interval.
bool lacks_confidence_interval(const Series& x, const Series& y) {
  return x.values.size() == 1 && y.values.size() == 1 &&
         (x.batches.size() < 2 || y.batches.size() < 2);
}

/// Whether a single run's difference may be due to its seed. Batch means don't measure that, since
/// the seed fixes the placement and the hot keys for the whole run.
bool may_be_due_to_seed(const std::string& metric, const Series& x, const Series& y) {
  if (x.values.size() != 1) return false;
  return metric.starts_with("/metrics/hotspot/") || metric.starts_with(kDemandMetrics) ||
         is_placement_strategy_metric(metric) || (y.values.size() == 1 && x.seeds != y.seeds);
}

/// `all` are the metrics in the run's result file.
MetricValues all_metrics_of(const RunRecord& run, MetricValues all) {
  // The metrics have only the run's own estimate, which further runs may have replaced or refuted.
  all.erase(kMaxThroughput);
  if (const auto rate = run.metrics.find(kMaxThroughput)) all.set(kMaxThroughput, *rate);
  return all;
}

/// Reads the result files that exist, since a sweep's summary.json lacks most harms.
Assessment assess_compared_result(const StoredResults& result) {
  std::vector<RunRecord> runs = result.runs;
  std::vector<std::string> kept = flag_metrics();
  kept.emplace_back(kMaxThroughput);
  for (RunRecord& run : runs) {
    if (!std::filesystem::is_regular_file(run.file)) continue;
    const RunRecord stored = std::move(load_results(run.file).runs[0]);
    run.metrics = all_metrics_of(run, stored.metrics);
    run.metrics.keep_only(kept);
    run.throughput =
        stored.throughput ? stored.throughput : std::make_shared<const MeasuredThroughput>();
  }
  return assess_stored(*result.json, std::move(runs));
}

/// Why a point fails its challenge under some seed; empty if it holds, and nullopt without one.
std::optional<std::string> stored_challenge_failure(const PointRuns& point) {
  for (const RunRecord* run : point.runs) {
    if (run->metrics.challenge() == nullptr) return {};
    if (const ScorecardCell cell = judge_challenge_run(*run); !cell.holds()) return cell.reason;
  }
  return "";
}

void compare_challenge_verdicts(ComparedResult& compared) {
  const Ranking& before = compared.assessment_before.ranking;
  const Ranking& after = compared.assessment_after.ranking;
  for (const PointRuns& point : before.points) {
    if (stored_challenge_failure(point) && after.index_of(point.values) == after.points.size())
      ++compared.unmatched_challenges;
  }
  for (const PointRuns& point : after.points) {
    const std::optional<std::string> now = stored_challenge_failure(point);
    const std::size_t same = before.index_of(point.values);
    const std::optional<std::string> then =
        same < before.points.size() ? stored_challenge_failure(before.points[same]) : std::nullopt;
    if (now.has_value() != then.has_value()) {
      ++compared.unmatched_challenges;
    } else if (now && now->empty() != then->empty()) {
      compared.verdicts.push_back({point.values, now->empty(), now->empty() ? *then : *now});
    }
  }
}

/// Loads results and compares each with the baseline, which has the index 0.
class BaselineComparer {
 public:
  BaselineComparer(const std::vector<std::string>& paths, const std::vector<ChangeLimit>& limits)
      : limits_(limits) {
    for (const std::string& path : paths) results_.push_back(load_results(path));
    for (const ChangeLimit& limit : limits) limited_.push_back(limit.metric);
    // A summary may have only the imbalance of all nodes.
    if (regression_thresholds_need_all_metrics() || has_idle_nodes()) load_all_metrics();
    keep_common_seeds();
    for (const StoredResults& result : results_) points_.push_back(group_by_point(result.runs));
  }

  const std::vector<StoredResults>& results() const { return results_; }

  ComparedResult compare_with_baseline(std::size_t result_index,
                                       std::vector<std::string> settings) const {
    ComparedResult c{results_[0].path, results_[result_index].path, std::move(settings)};
    c.runs = describe_seed_pairing(result_index);
    c.assessment_before = assess_compared_result(results_[0]);
    c.assessment_after = assess_compared_result(results_[result_index]);
    compare_challenge_verdicts(c);
    const bool adds_imbalance = has_idle_nodes();
    const bool adds_demand = has_excess_demand();
    for (const PointRuns& p : points_[0]) {
      const std::ptrdiff_t first = std::ssize(c.changes);
      std::vector<std::string> metrics;
      for (const auto& entry : p.runs.front()->metrics.numbers()) metrics.push_back(entry.first);
      for (const std::string& metric : limited_) append_unique(metrics, metric);
      for (const std::string& metric : metrics) {
        const bool limited = std::ranges::contains(limited_, metric);
        const bool added =
            (adds_imbalance && metric == kImbalance) || (adds_demand && metric == kPeakDemand);
        if (!limited && !added && !is_compared_by_default(metric)) continue;
        std::optional<Change> change = metric_change(result_index, p.values, metric);
        if (!change || (change->before.value == 0 && change->after.value == 0 && !limited))
          continue;
        c.changes.push_back(std::move(*change));
      }
      // The released rows of a point come first.
      std::stable_partition(c.changes.begin() + first, c.changes.end(),
                            [](const Change& change) { return change.metric != kMaxCpu; });
    }
    test_significance(result_index, c.changes);
    for (const ChangeLimit& limit : limits_) check_regression_threshold(limit, result_index, c);
    return c;
  }

 private:
  Series metric_values_across_seeds(std::size_t result_index, const Selection& point,
                                    const std::string& metric) const {
    const auto found = std::ranges::find(points_[result_index], point, &PointRuns::values);
    return found == points_[result_index].end() ? Series{} : found->series(metric);
  }

  /// A metric's change from the baseline; nullopt if a result lacks the sweep point or metric.
  std::optional<Change> metric_change(std::size_t result_index, const Selection& point,
                                      const std::string& metric) const {
    const Series x = metric_values_across_seeds(0, point, metric);
    const Series y = metric_values_across_seeds(result_index, point, metric);
    if (x.values.empty() || y.values.empty()) return std::nullopt;
    Change c{point, metric, mean_of(x, kDefaultAlpha), mean_of(y, kDefaultAlpha)};
    if (std::isnan(c.before.value) && std::isnan(c.after.value)) return std::nullopt;
    if (metric == kMaxThroughput && std::isnan(c.before.value + c.after.value)) return std::nullopt;
    c.relative = ratio_of(y, x, kDefaultAlpha);
    c.relative.value -= 1;
    const bool unequal = c.before.value != c.after.value;
    c.lacks_interval = unequal && lacks_confidence_interval(x, y);
    c.chance = c.lacks_interval ? 0 : p_value(y, x);
    c.luck = unequal && may_be_due_to_seed(metric, x, y);
    return c;
  }

  /// Marks the significant changes, with a correction for multiple comparisons.
  void test_significance(std::size_t result_index, std::vector<Change>& changes) const {
    std::vector<double> p_values;
    for (const Change& c : changes) p_values.push_back(c.chance);
    const double threshold =
        benjamini_hochberg_p_value_threshold(std::move(p_values), kDefaultAlpha);
    for (Change& c : changes) {
      std::vector<Series> all;
      for (std::size_t i = 0; i < points_.size(); ++i)
        all.push_back(metric_values_across_seeds(i, c.point, c.metric));
      const std::vector<std::string> letters = significance_letters(all, threshold);
      c.letter_before = letters[0];
      c.letter_after = letters[result_index];
      c.differs = c.letter_before.empty()
                      ? c.chance <= threshold
                      : c.letter_after.find_first_of(c.letter_before) == std::string::npos;
      c.luck = c.luck && c.differs;
      c.lacks_interval = c.lacks_interval && c.differs;
      if (c.differs) c.times = ratio_interval(all[result_index], all[0], kDefaultAlpha);
    }
  }

  /// The change that a limit applies to. A percentile that is infinite on both sides cannot change,
  /// so the error rate replaces it.
  Change error_change_if_latency_infinite(std::size_t result_index, const Change& c) const {
    if (c.before.value != INFINITY || c.after.value != INFINITY) return c;
    const std::string requests = c.metric.substr(0, c.metric.rfind("/latency_us/"));
    return metric_change(result_index, c.point, requests + "/error_fraction").value_or(c);
  }

  /// Whether the error rate at a point rises from a usual one to over ten times that. No choice of
  /// seed explains it.
  bool has_new_outage(std::size_t result_index, const Selection& point) const {
    const std::optional<Change> errors = metric_change(result_index, point, kErrorRate);
    return errors && errors->before.value <= kUsualFailures &&
           errors->after.value > 10 * kUsualFailures;
  }

  /// Whether the runs show on which side of the limit the change lies.
  bool is_decided(const ChangeLimit& limit, std::size_t result_index, const Change& c,
                  double alpha) const {
    const Series x = metric_values_across_seeds(0, c.point, c.metric);
    const Series y = metric_values_across_seeds(result_index, c.point, c.metric);
    if (std::isinf(c.before.value) && std::isinf(c.after.value)) return false;
    // Under different seeds, two single percentiles may fall into one bucket by chance.
    const bool may_be_coincidence =
        x.values.size() == 1 && x.seeds != y.seeds && c.before.value != 0;
    if (c.before.value == c.after.value && c.chance == 1 && !may_be_coincidence) return true;
    if (x.seeds == y.seeds && lacks_confidence_interval(x, y)) return true;
    if (limit.is_exceeded_by(c) && has_new_outage(result_index, c.point)) return true;
    return !may_be_due_to_seed(c.metric, x, y) && p_value(y, x, limit.times) <= alpha;
  }

  /// Whether a result has a value of the metric at a point. A run without requests has none.
  bool is_measured(std::size_t result_index, const Selection& point,
                   const std::string& metric) const {
    const auto found = std::ranges::find(points_[result_index], point, &PointRuns::values);
    return found != points_[result_index].end() && !found->measured_no_request() &&
           !std::isnan(found->mean(metric));
  }

  /// Throws UsageError unless the baseline could have a value of the limit's metric.
  void require_known_metric(const ChangeLimit& limit) const {
    std::vector<std::string> known{kMaxThroughput};
    for (const auto& entry : results_[0].runs[0].metrics.numbers()) known.push_back(entry.first);
    if (std::ranges::contains(known, limit.metric)) return;
    throw UsageError(fmt::format("--fail-if {}: the results have no {} in common{}", limit.text,
                                 dotted_name(limit.metric),
                                 did_you_mean_path(limit.metric, known)));
  }

  /// Appends a LimitCheck for each point of the baseline, unless the runs show that it keeps the
  /// limit, or the metric applies to it in neither result.
  void check_regression_threshold(const ChangeLimit& limit, std::size_t result_index,
                                  ComparedResult& compared) const {
    using State = LimitCheck::State;
    const auto is_compared = [&](const PointRuns& p) {
      return is_measured(0, p.values, limit.metric) ||
             is_measured(result_index, p.values, limit.metric) || p.measured_no_request();
    };
    const bool has_no_values = std::ranges::none_of(points_[0], is_compared);
    if (has_no_values) require_known_metric(limit);
    std::vector<Selection> measured;
    for (const PointRuns& p : points_[0]) {
      const bool before = is_measured(0, p.values, limit.metric);
      if (before && is_measured(result_index, p.values, limit.metric)) {
        measured.push_back(p.values);
      } else if (has_no_values || is_compared(p)) {
        compared.limits.push_back(
            {limit.text,
             {.point = p.values, .metric = limit.metric, .before = {}, .after = {}},
             before ? State::lacks_after : State::lacks_before});
      }
    }
    for (const Selection& point : measured) {
      const double alpha = kDefaultAlpha / static_cast<double>(measured.size());  // Bonferroni
      const auto listed = std::ranges::find_if(compared.changes, [&](const Change& c) {
        return c.metric == limit.metric && c.point == point;
      });
      Change c = error_change_if_latency_infinite(result_index, *listed);
      const bool decided = is_decided(limit, result_index, c, alpha);
      if (decided && !limit.is_exceeded_by(c)) continue;
      // The summary must not report "no significant difference" beside an exceeded limit.
      if (decided && !c.none()) c.differs = listed->differs = true;
      c.times = ratio_interval(metric_values_across_seeds(result_index, point, c.metric),
                               metric_values_across_seeds(0, point, c.metric), kDefaultAlpha);
      compared.limits.push_back(
          {limit.text, std::move(c), decided ? State::exceeded : State::needs_seeds});
    }
  }

  /// Explains how runs were paired; empty if the result has as many seeds as the baseline.
  std::string describe_seed_pairing(std::size_t result_index) const {
    const std::size_t a = seeds_[0];
    const std::size_t b = seeds_[result_index];
    if (a == b) return {};
    const std::string counts =
        fmt::format("{} in {}, {} in {}; ", a, results_[0].path, b, results_[result_index].path);
    if (a == 1 || b == 1) {
      return counts + fmt::format("one seed cannot show significance, rerun it with --seeds {}",
                                  std::max(a, b));
    }
    return counts + (common_seeds_ == 0
                         ? "different seeds, so the test is unpaired"
                         : fmt::format("the {} common seeds are paired", common_seeds_));
  }

  bool has_excess_demand() const {
    return std::ranges::any_of(results_, [](const StoredResults& result) {
      return std::ranges::any_of(result.runs, [](const RunRecord& run) {
        return run.metrics.find(kPeakDemand).value_or(0) > 1;
      });
    });
  }

  bool has_idle_nodes() const {
    return std::ranges::any_of(results_, [](const StoredResults& result) {
      return std::ranges::any_of(result.runs, imbalance_omits_idle_nodes, &RunRecord::metrics);
    });
  }

  /// Whether a limit needs a metric that summary.json lacks, or the error rate that replaces an
  /// infinite latency.
  bool regression_thresholds_need_all_metrics() const {
    for (const StoredResults& result : results_) {
      for (const RunRecord& run : result.runs) {
        for (const std::string& metric : limited_) {
          if (std::isinf(run.metrics.find(metric).value_or(INFINITY))) return true;
        }
      }
    }
    return false;
  }

  void load_all_metrics() {
    for (StoredResults& result : results_) {
      for (RunRecord& run : result.runs) {
        Numbers numbers = numeric_metrics_by_pointer(result_json(run.file).at("metrics"), limited_);
        run.metrics = all_metrics_of(run, MetricValues{std::move(numbers)});
      }
    }
  }

  /// Drops the runs whose seed is not in all results, unless that would shorten the result with the
  /// fewest seeds. Paired runs see the same requests and faults, which reduces the variance.
  void keep_common_seeds() {
    std::set<std::uint64_t> common;
    for (const StoredResults& result : results_) {
      std::set<std::uint64_t> seeds;
      for (const RunRecord& run : result.runs) seeds.insert(run.seed);
      if (seeds_.empty()) common = seeds;
      seeds_.push_back(seeds.size());
      std::erase_if(common, [&](std::uint64_t seed) { return !seeds.contains(seed); });
    }
    if (common.size() < std::max<std::size_t>(std::ranges::min(seeds_), 2)) return;
    common_seeds_ = common.size();
    for (StoredResults& result : results_) {
      std::erase_if(result.runs, [&](const RunRecord& run) { return !common.contains(run.seed); });
    }
  }

  const std::vector<ChangeLimit>& limits_;
  std::vector<std::string> limited_;  ///< the metrics of `limits_`
  std::vector<StoredResults> results_;
  std::vector<std::vector<PointRuns>> points_;  ///< by result
  std::vector<std::size_t> seeds_;              ///< the number of seeds, by result
  std::size_t common_seeds_{};                  ///< 0 if the runs are not paired
};

}  // namespace

ChangeLimit parse_change_limit(const std::string& text) {
  const std::optional<MetricBound> parts = split_metric_bound(text);
  std::string_view change = parts ? std::string_view{parts->bound} : "";
  const double sign = change.starts_with('-') ? -1 : 1;
  if (change.starts_with('+') || change.starts_with('-')) change.remove_prefix(1);
  const std::optional<double> percent = leading_digits(change).empty() && !change.starts_with('.')
                                            ? std::nullopt
                                            : consume_double(change);
  if (!percent || change != "%" || parts->sign == '=') {
    throw UsageError(fmt::format(
        "--fail-if {}: must be a metric, < or >, and a change, such as \"ops.get.p99 > +5%\"",
        text));
  }
  return {.text = text,
          .metric =
              parts->metric == kFailedShare ? kFailedShare : resolve_metric_pointer(parts->metric),
          .times = 1 + sign * *percent / 100,
          .above = parts->sign == '>'};
}

bool ChangeLimit::is_exceeded_by(const Change& change) const {
  const double bound = times * change.before.value;
  return above ? change.after.value > bound : change.after.value < bound;
}

bool ComparedResult::fails() const {
  return std::ranges::contains(limits, LimitCheck::State::exceeded, &LimitCheck::state);
}

std::vector<ComparedResult> compare_with_first(const std::vector<std::string>& paths,
                                               const std::vector<ChangeLimit>& limits, bool force,
                                               const Registries& registries) {
  const BaselineComparer comparer{paths, limits};
  const std::vector<StoredResults>& results = comparer.results();
  for (const StoredResults& result : results) {
    if (force || !result.edited) continue;
    throw UsageError(result.path +
                     ": its metrics were edited since shardsim wrote them; --force compares them "
                     "anyway");
  }
  std::vector<ComparedResult> all;
  for (std::size_t i = 1; i < results.size(); ++i) {
    all.push_back(comparer.compare_with_baseline(
        i, changed_settings(results[0], results[i], force, registries)));
  }
  return all;
}

}  // namespace shardsim
