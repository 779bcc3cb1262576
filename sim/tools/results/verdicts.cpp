#include "sim/tools/results/verdicts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

/// Whether `selected_by` has a name, and all points of that name agree with `point` in the setting.
bool follows_from_point_name(const std::string& setting, const Selection& selected_by,
                             const Selection& point, std::span<const Selection> points) {
  const auto text = [](const Selection& values, std::string_view pointer) {
    const std::string* json = selected_value(values, pointer);
    return json == nullptr ? std::string_view{} : std::string_view{*json};
  };
  const std::string_view name = text(selected_by, kPointName);
  return !name.empty() && std::ranges::all_of(points, [&](const Selection& other) {
    return text(other, kPointName) != name || text(other, setting) == text(point, setting);
  });
}

/// Whether `than` selects `candidate_baseline`, and both points agree in all settings except those
/// that `of` or `than` names, or that follow from the names of both points.
bool is_expectation_baseline_for_point(const Expectation& e, const Selection& point,
                                       const Selection& candidate_baseline,
                                       std::span<const Selection> points) {
  return selection_matches_sweep_point(e.than, candidate_baseline) &&
         std::ranges::all_of(point, [&](const auto& value) {
           return value.first == kPointName || selected_value(e.of, value.first) ||
                  selected_value(e.than, value.first) ||
                  selection_matches_sweep_point({value}, candidate_baseline) ||
                  (follows_from_point_name(value.first, e.of, point, points) &&
                   follows_from_point_name(value.first, e.than, candidate_baseline, points));
         });
}

/// Explains an infinite latency or lag: the percentile falls on a failed request, or on work that
/// was unfinished at the end of the run.
std::string describe_infinite_value_cause(std::string_view metric,
                                          const std::vector<const RunRecord*>& runs) {
  // Each statistic, and the share of the requests beyond it.
  constexpr std::pair<std::string_view, double> kTails[] = {
      {"p50", 0.5},  {"p90", 0.1}, {"p95", 0.05}, {"p9999", 0.0001}, {"p999", 0.001},
      {"p99", 0.01}, {"mean", 0},  {"max", 0},    {"longest", 0}};
  const auto tail = std::ranges::find_if(
      kTails, [&](const auto& t) { return metric.find(t.first) != metric.npos; });
  if (tail == std::end(kTails)) return {};
  const double share = tail->second;
  const std::string how_many = share == 0     ? "some"
                               : share == 0.5 ? "more than half"
                                              : fmt::format("more than {:g}%", 100 * share);
  const std::size_t latency = metric.find("/latency_us/");
  const bool failed =
      latency != std::string_view::npos && std::ranges::any_of(runs, [&](const RunRecord* run) {
        const auto number = [&](const char* name) {
          return run->metrics.find(std::string{metric.substr(0, latency)} + name).value_or(NAN);
        };
        return !(number("/failed/total") <= share * number("/offered"));
      });
  return fmt::format(", since {} {}{}", how_many, failed ? "failed" : "were unfinished at the end",
                     runs.size() > 1 ? " in one of the runs" : "");
}

/// A sweep point's name, or else the values by which the expectation selects it.
std::string selected_sweep_point_label(const Selection& selected_by, const Selection& values) {
  const bool named = selected_value(values, kPointName) != nullptr;
  if (const std::string* challenge = selected_value(values, kChallengeName)) {
    const std::string design = selection_text(without_challenge(values));
    return design.empty() ? *challenge : design + " in " + *challenge;
  }
  return selection_text(named || selected_by.empty() ? values : selected_by);
}

/// Checks an expectation at all its points and returns the verdict with the smallest margin
/// relative to the bound. A NaN margin is the worst.
/// Adds the points that fail it to `failing`, unless that is null.
Verdict check_expectation(const Expectation& e, std::span<const PointRuns> points, double alpha,
                          std::vector<Selection>* failing = nullptr) {
  const std::string subject = metric_prose_name(e.metric) + " is ";
  const std::string unit_note = e.assumed.empty() ? "" : "; " + e.assumed;
  Verdict worst{e.metric, subject + "unknown: none of its points has a result", false, NAN, NAN};
  std::optional<double> min_margin;
  const PointRuns* checked = nullptr;
  const auto keep_if_worse = [&](std::string text, const Estimate& measured, double bound,
                                 double margin, bool is_ratio) {
    if (failing != nullptr && !(margin >= 0)) failing->push_back(checked->values);
    const double relative =
        std::isnan(margin) ? -HUGE_VAL : margin / std::max(std::abs(bound), 1e-300);
    if (min_margin && (std::isnan(margin) || relative >= *min_margin)) return;
    worst = {e.metric, std::move(text), margin >= 0, measured.value,
             bound,    measured.within, is_ratio};
    min_margin = relative;
  };
  const auto check_bounds = [&](const std::string& text, const Estimate& measured, bool is_ratio) {
    for (const bool upper : {true, false}) {
      const std::optional<double> bound = is_ratio ? (upper ? e.at_most_times : e.at_least_times)
                                                   : (upper ? e.at_most : e.at_least);
      if (!bound) continue;
      const std::string limit =
          is_ratio ? fmt::format("{} times", *bound) : format_value(e.metric, *bound) + unit_note;
      keep_if_worse(fmt::format("{} (at {} {})", text, upper ? "most" : "least", limit), measured,
                    *bound, upper ? *bound - measured.value : measured.value - *bound, is_ratio);
    }
  };
  std::vector<Selection> selections;
  for (const PointRuns& point : points) selections.push_back(point.values);
  for (const PointRuns& point : points) {
    if (!selection_matches_sweep_point(e.of, point.values)) continue;
    checked = &point;
    const Series series = point.series(e.metric);
    const Estimate mean = mean_of(series, alpha);
    const std::string where = selected_sweep_point_label(e.of, point.values);
    if (e.equals) {
      keep_if_worse(
          fmt::format("{}{}{} (expected {}{})", subject, format_value(e.metric, mean.value),
                      e.of.empty() && selected_value(point.values, kChallengeName) == nullptr
                          ? ""
                          : " with " + where,
                      format_value(e.metric, *e.equals), unit_note),
          {.value = mean.value}, *e.equals, mean.value == *e.equals ? 0 : -HUGE_VAL, false);
    }
    std::string text = subject + format_estimate(e.metric, mean);
    if (!where.empty()) text += " " + prefix_label_with_preposition(where);
    if (std::isinf(mean.value)) text += describe_infinite_value_cause(e.metric, point.runs);
    check_bounds(text, mean, false);
    for (const PointRuns& other : points) {
      if (e.than.empty() ||
          !is_expectation_baseline_for_point(e, point.values, other.values, selections))
        continue;
      const Estimate base = mean_of(other.series(e.metric), alpha);
      const Estimate ratio = ratio_of(series, other.series(e.metric), alpha);
      // A ratio is meaningless with a zero denominator or an infinite value.
      const bool has_ratio = !std::isinf(mean.value) && !std::isinf(base.value) && base.value != 0;
      check_bounds(fmt::format("{}, against {} {}{}", text, format_estimate(e.metric, base),
                               prefix_label_with_preposition(
                                   selected_sweep_point_label(e.than, other.values)),
                               has_ratio ? ", so " + format_estimate("", ratio) + " times" : ""),
                   ratio, true);
    }
  }
  return worst;
}

/// Why a selection has none of the points; empty if it has one.
std::string why_no_sweep_point_matches(const Selection& selection,
                                       std::span<const Selection> points) {
  const auto has_point = [&](const Selection& wanted) {
    return std::ranges::any_of(
        points, [&](const Selection& p) { return selection_matches_sweep_point(wanted, p); });
  };
  if (selection.empty() || has_point(selection)) return {};
  for (const auto& [pointer, value] : selection) {
    if (has_point({{pointer, value}})) continue;
    std::vector<std::string> seen;
    for (const Selection& p : points) {
      if (const std::string* found = selected_value(p, pointer)) append_unique(seen, *found);
    }
    if (seen.empty()) return pointer + " is not swept";
    return fmt::format("no point has {} at {}; one of {}", value, pointer, fmt::join(seen, ", "));
  }
  return "no point has all these values together";
}

}  // namespace

std::vector<std::string> unmatched_expectation_errors(std::span<const Expectation> expectations,
                                                      std::span<const Selection> points) {
  std::vector<std::string> errors;
  for (const Expectation& e : expectations) {
    for (const auto& [word, selection] : {std::pair{"of", &e.of}, std::pair{"than", &e.than}}) {
      const std::string why = why_no_sweep_point_matches(*selection, points);
      if (!why.empty()) errors.push_back(fmt::format("{}/{}: {}", e.where, word, why));
    }
    if (e.than.empty() || !errors.empty()) continue;
    for (const Selection& p : points) {
      const auto is_baseline = [&](const Selection& other) {
        return is_expectation_baseline_for_point(e, p, other, points);
      };
      if (!selection_matches_sweep_point(e.of, p) || std::ranges::any_of(points, is_baseline))
        continue;
      errors.push_back(fmt::format(
          "{}/than: the point with {} has no counterpart that differs only in this; name more of "
          "its values in \"of\" and \"than\"",
          e.where, selection_text(p)));
      break;
    }
  }
  return errors;
}

std::vector<Verdict> check_expectations(std::span<const Expectation> expectations,
                                        std::span<const RunRecord> runs, double alpha) {
  const std::vector<PointRuns> groups = group_by_point(runs);
  std::vector<Verdict> verdicts;
  std::vector<std::string> errors;
  for (const Expectation& e : expectations) {
    const auto has_metric = [&](const PointRuns& p) { return !p.series(e.metric).values.empty(); };
    verdicts.push_back(check_expectation(e, groups, alpha));
    if (groups.empty() || std::ranges::any_of(groups, has_metric)) continue;
    std::vector<std::string> names;
    for (const auto& [name, number] : groups[0].runs[0]->metrics.numbers()) names.push_back(name);
    errors.push_back(fmt::format("{}/metric: the result has no numeric metric {}{}", e.where,
                                 e.metric, did_you_mean(e.metric, names)));
  }
  if (!errors.empty()) throw UsageError(errors);
  return verdicts;
}

std::vector<Selection> points_that_fail(const Expectation& expectation,
                                        std::span<const RunRecord> runs, double alpha) {
  std::vector<Selection> failing;
  check_expectation(expectation, group_by_point(runs), alpha, &failing);
  return failing;
}

nlohmann::ordered_json verdict_json(const Verdict& verdict) {
  return {{"text", verdict.text},
          {"passed", verdict.passed},
          {"metric", verdict.metric},
          {"measured", json_of_number(verdict.measured)},
          {"bound", json_of_number(verdict.bound)}};
}

std::vector<std::string> verdict_lines(std::span<const Verdict> verdicts) {
  std::vector<std::string> lines;
  for (const Verdict& v : verdicts) {
    if (!v.passed) lines.push_back("Expectation failed: " + v.text);
  }
  const std::size_t passed = verdicts.size() - lines.size();
  if (verdicts.size() == 1 && passed == 1) return {"Expectation passed: " + verdicts[0].text};
  if (passed > 0) {
    lines.insert(lines.begin(),
                 fmt::format("Expectations: {} of {} passed", passed, verdicts.size()));
  }
  return lines;
}

}  // namespace shardsim
