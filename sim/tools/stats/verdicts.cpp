#include "sim/tools/stats/verdicts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <map>

#include "sim/config/nearest.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/stats/ranking.h"

namespace shardsim {

namespace {

bool matches(const Selection& selection, const Selection& values) {
  return std::ranges::all_of(selection, [&](const auto& wanted) {
    const std::string* value = selected_value(values, wanted.first);
    return value != nullptr && same_value(*value, wanted.second);
  });
}

/// Whether two points may be compared for an expectation. They must have the same values for all
/// settings, except those that the expectation's `of` or `than` names.
bool comparable(const Expectation& e, const Selection& a, const Selection& b) {
  return std::ranges::all_of(a, [&](const auto& value) {
    if (selected_value(e.of, value.first) != nullptr ||
        selected_value(e.than, value.first) != nullptr) {
      return true;
    }
    const std::string* other = selected_value(b, value.first);
    return value.first == kPointName || (other != nullptr && same_value(*other, value.second));
  });
}

/// Whether a metric is about the balance of the nodes, which placement and popularity largely
/// decide. For such metrics the prediction JudgedRun::foreseen makes the mean more precise.
bool follows_placement(std::string_view metric) {
  for (const char* of : {"/metrics/hotspot/node/", "/metrics/hotspot/node_requests/"}) {
    if (!metric.starts_with(of)) continue;
    metric.remove_prefix(std::string_view{of}.size());
    return metric == "max_over_mean" || metric == "max" || metric == "hottest/0/load";
  }
  return false;
}

/// A comparison of a measured value with a bound. The value is a metric at one point, or the ratio
/// of two points.
struct Trial {
  const char* words;
  double measured;
  double bound;
  bool upper;
  bool times;
  double margin() const { return upper ? bound - measured : measured - bound; }
};

std::vector<Trial> trials(const Expectation& e, double value, double other) {
  std::vector<Trial> all;
  const double ratio = value / other;  // 0 / 0 is not a number, and then no bound holds
  if (e.at_most) all.push_back({"at most", value, *e.at_most, true, false});
  if (e.at_least) all.push_back({"at least", value, *e.at_least, false, false});
  if (e.at_most_times) all.push_back({"at most", ratio, *e.at_most_times, true, true});
  if (e.at_least_times) all.push_back({"at least", ratio, *e.at_least_times, false, true});
  return all;
}

/// The reason for an infinite time: so many requests failed that the percentile falls on one, or so
/// much was open when the run ended that it can't be reached.
std::string why_never(std::string_view metric, const std::vector<const JudgedRun*>& runs) {
  struct Part {
    std::string_view name;
    std::string_view words;
    double share;
  };
  constexpr Part kParts[] = {{"p50", "more than half", 0.5},
                             {"p90", "more than 10%", 0.1},
                             {"p95", "more than 5%", 0.05},
                             {"p9999", "more than 0.01%", 0.0001},
                             {"p999", "more than 0.1%", 0.001},
                             {"p99", "more than 1%", 0.01},
                             {"mean", "some", 0},
                             {"max", "some", 0},
                             {"longest", "some", 0}};
  const auto part = std::ranges::find_if(
      kParts, [&](const Part& p) { return metric.find(p.name) != std::string_view::npos; });
  if (part == std::end(kParts)) return {};
  const std::size_t latency = metric.find("/latency_us/");
  const bool failed =
      latency != std::string_view::npos && std::ranges::any_of(runs, [&](const JudgedRun* run) {
        const auto number = [&](const char* name) {
          const auto found = run->numbers.find(std::string{metric.substr(0, latency)} + name);
          return found == run->numbers.end() ? NAN : found->second;
        };
        return !(number("/failed/total") <= part->share * number("/offered"));
      });
  return fmt::format(", since {} {}{}", part->words,
                     failed ? "failed" : "were still open at the end",
                     runs.size() > 1 ? " in one of the runs" : "");
}

/// What a sentence calls a point: its name, or else the values by which an expectation selects it.
std::string point_text(const Selection& selected_by, const Selection& values) {
  const bool named = selected_value(values, kPointName) != nullptr;
  return selection_text(named || selected_by.empty() ? values : selected_by);
}

/// What a bound without a unit was taken for, to follow the bound.
std::string assumed(const Expectation& e) { return e.assumed.empty() ? "" : "; " + e.assumed; }

Verdict verdict_of(const Expectation& e, const Trial& t, const JudgedPoint& of, const Figure& value,
                   const JudgedPoint* than, const Figure& other, const Figure& ratio) {
  const std::string where = point_text(e.of, of.values);
  std::string text = phrase(e.metric) + " is " + readable_figure(e.metric, value);
  if (!where.empty()) text += " " + with_point(where);
  if (std::isinf(value.value)) text += why_never(e.metric, of.runs);
  if (than != nullptr) {
    text += fmt::format(", against {} {}", readable_figure(e.metric, other),
                        with_point(point_text(e.than, than->values)));
    // A ratio to zero, or of an infinite latency, says nothing.
    if (!std::isinf(value.value) && !std::isinf(other.value) && other.value != 0) {
      text += fmt::format(", so {} times", readable_figure("", ratio));
    }
    text += fmt::format(" ({} {} times)", t.words, t.bound);
  } else {
    text += fmt::format(" ({} {}{})", t.words, readable_metric(e.metric, t.bound), assumed(e));
  }
  return {.metric = e.metric,
          .text = text,
          .passed = t.margin() >= 0,
          .measured = t.measured,
          .bound = t.bound,
          .within = t.times ? ratio.within : value.within,
          .ratio = t.times};
}

/// A sentence that names the points at which more than 0.1% of the requests failed. Empty if there
/// are none.
std::string failure_sentence(std::span<const JudgedRun> runs) {
  struct Failures {
    double share;
    std::string where;
  };
  std::vector<Failures> points;
  const std::vector<JudgedPoint> groups = judged_points(runs);
  for (const JudgedPoint& group : groups) {
    double failed = 0;
    double offered = 0;
    for (const JudgedRun* run : group.runs) {
      for (const auto& [name, number] : run->numbers) {
        if (!name.starts_with("/metrics/ops/")) continue;
        if (name.ends_with("/failed/total")) failed += number;
        if (name.ends_with("/offered")) offered += number;
      }
    }
    if (failed > 0.001 * offered) {
      points.push_back({failed / offered, selection_text(group.values)});
      std::ranges::replace(points.back().where, '_', ' ');
    }
  }
  if (points.empty()) return {};
  std::ranges::stable_sort(points, std::greater{}, &Failures::share);
  const auto share = [](const Failures& f) { return readable_percent(f.share); };
  if (groups.size() == 1) return share(points[0]) + " of the requests failed.";
  // If there is only one point too many, name it as well, since "1 more" would take as much room.
  constexpr std::size_t kMost = 4;
  const std::size_t shown = points.size() <= kMost ? points.size() : kMost - 1;
  // Names with commas in them need more than a comma between them.
  const bool long_names = std::ranges::any_of(
      points, [](const Failures& f) { return f.where.find(',') != std::string::npos; });
  const char* next = long_names ? ";" : ",";
  std::string text =
      fmt::format("{} of the requests failed {}", share(points[0]), with_point(points[0].where));
  for (std::size_t i = 1; i < shown; ++i) {
    const bool last = i + 1 == points.size();
    text += fmt::format("{}{} {} {}", next, last ? " and" : "", share(points[i]),
                        with_point(points[i].where));
  }
  if (points.size() > shown) {
    text += fmt::format("{} and some at {} more", next, points.size() - shown);
  }
  return text + ".";
}

/// Judges an expectation at all points and returns the worst result: the one with the least margin,
/// relative to the bound. A margin that is not a number is the worst of all.
Verdict judge_one(const Expectation& e, std::span<const JudgedPoint> groups, double false_alarm) {
  std::optional<Verdict> worst;
  double least = std::numeric_limits<double>::infinity();
  const auto take = [&](Verdict v, double margin) {
    if (worst && !(margin < least)) return;
    worst = std::move(v);
    least = std::isnan(margin) ? -std::numeric_limits<double>::infinity() : margin;
  };
  for (const JudgedPoint& group : groups) {
    if (!matches(e.of, group.values)) continue;
    const Series series = group.series(e.metric);
    const Figure figure = mean_of(series, false_alarm);
    const double value = figure.value;
    if (e.equals) {
      const bool same = value == *e.equals;
      take({.metric = e.metric,
            .text = fmt::format("{} is {}{} (expected {})", phrase(e.metric),
                                readable_metric(e.metric, value),
                                e.of.empty() ? "" : " with " + point_text(e.of, group.values),
                                readable_metric(e.metric, *e.equals) + assumed(e)),
            .passed = same,
            .measured = value,
            .bound = *e.equals},
           same ? 0 : -std::numeric_limits<double>::infinity());
    }
    if (e.than.empty()) {
      for (const Trial& t : trials(e, value, 1)) {
        take(verdict_of(e, t, group, figure, nullptr, {}, {}),
             t.margin() / std::max(std::abs(t.bound), 1e-300));
      }
      continue;
    }
    for (const JudgedPoint& other : groups) {
      if (!matches(e.than, other.values) || !comparable(e, group.values, other.values)) continue;
      const Series others = other.series(e.metric);
      const Figure base = mean_of(others, false_alarm);
      const Figure ratio = ratio_of(series, others, false_alarm);
      for (const Trial& t : trials(e, value, base.value)) {
        take(verdict_of(e, t, group, figure, &other, base, ratio),
             t.margin() / std::max(std::abs(t.bound), 1e-300));
      }
    }
  }
  if (!worst) {
    return {.metric = e.metric,
            .text = phrase(e.metric) + " is unknown: no point that it is about has run",
            .passed = false,
            .measured = std::numeric_limits<double>::quiet_NaN(),
            .bound = std::numeric_limits<double>::quiet_NaN()};
  }
  return *worst;
}

}  // namespace

Series JudgedPoint::series(const std::string& name) const {
  const ShownFigure shown = shown_figure(name);
  const std::string& metric = shown.metric;
  Series s{.values = {}, .share = shown.is_condition()};
  for (const JudgedRun* run : runs) {
    const auto found = run->numbers.find(metric);
    if (found == run->numbers.end()) continue;
    const bool measured = !std::isnan(found->second);
    if (!measured && (s.share || shown.worst)) continue;
    s.values.push_back(s.share ? (shown.holds(found->second) ? 1 : 0) : found->second);
    s.seeds.push_back(run->seed);
  }
  if (s.share || s.values.empty()) return s;
  if (shown.worst) {
    return {.values = {more_is_better(metric) ? std::ranges::min(s.values)
                                              : std::ranges::max(s.values)}};
  }
  const std::vector<double>& further = runs.front()->carried;
  if (s.values.size() == 1 && metric == kCarried) {
    s.values.insert(s.values.end(), further.begin(), further.end());
  }
  if (s.values.size() > 1 && follows_placement(metric)) s.foreseen = runs.front()->foreseen;
  if (s.values.size() > 1 && metric == kCarried) {
    // The busiest node decides what all carry.
    for (const double skew : runs.front()->foreseen) s.foreseen.push_back(1 / skew);
  }
  const Batches& batches = runs.front()->batches;
  if (const auto found = batches.find(metric); s.values.size() == 1 && found != batches.end()) {
    s.batches = found->second;
  }
  return s;
}

std::vector<JudgedPoint> judged_points(std::span<const JudgedRun> runs) {
  std::vector<JudgedPoint> points;
  std::map<Selection, std::size_t> known;
  for (const JudgedRun& run : runs) {
    const auto [at, fresh] = known.emplace(run.values, points.size());
    if (fresh) points.push_back({run.values, {}});
    points[at->second].runs.push_back(&run);
  }
  return points;
}

std::vector<std::string> unmatched_selections(std::span<const Expectation> expectations,
                                              std::span<const Selection> points) {
  std::vector<std::string> errors;
  for (const Expectation& e : expectations) {
    for (const auto& [word, selection] : {std::pair{"of", &e.of}, std::pair{"than", &e.than}}) {
      if (selection->empty()) continue;
      if (std::ranges::any_of(points, [&](const Selection& p) { return matches(*selection, p); })) {
        continue;
      }
      std::string why;
      for (const auto& [pointer, value] : *selection) {
        std::vector<std::string> seen;
        for (const Selection& p : points) {
          const std::string* found = selected_value(p, pointer);
          if (found != nullptr && std::ranges::find(seen, *found) == seen.end()) {
            seen.push_back(*found);
          }
        }
        if (std::ranges::any_of(seen, [&](const auto& s) { return same_value(s, value); })) {
          continue;
        }
        why = seen.empty() ? fmt::format("{} is not swept", pointer)
                           : fmt::format("no point has {} at {}; one of {}", value, pointer,
                                         fmt::join(seen, ", "));
        break;
      }
      if (why.empty()) why = "no point has all these values together";
      errors.push_back(fmt::format("{}/{}: {}", e.where, word, why));
    }
    if (e.than.empty() || !errors.empty()) continue;
    for (const Selection& p : points) {
      if (!matches(e.of, p)) continue;
      const bool has_other = std::ranges::any_of(points, [&](const Selection& other) {
        return matches(e.than, other) && comparable(e, p, other);
      });
      if (has_other) continue;
      errors.push_back(fmt::format(
          "{}/than: the point with {} has no counterpart that differs only in this; name more of "
          "its values in \"of\" and \"than\"",
          e.where, selection_text(p)));
      break;
    }
  }
  return errors;
}

std::vector<Verdict> judge(std::span<const Expectation> expectations,
                           std::span<const JudgedRun> runs, double false_alarm) {
  const std::vector<JudgedPoint> groups = judged_points(runs);
  std::vector<Verdict> verdicts;
  std::vector<std::string> errors;
  for (const Expectation& e : expectations) {
    const bool known = runs.empty() || std::ranges::any_of(runs, [&](const JudgedRun& r) {
                         return r.numbers.contains(e.metric);
                       });
    if (!known) {
      std::vector<std::string> names;
      for (const auto& [name, number] : runs.front().numbers) names.push_back(name);
      errors.push_back(fmt::format("{}/metric: the result has no number at {}{}", e.where, e.metric,
                                   did_you_mean(e.metric, names)));
      continue;
    }
    verdicts.push_back(judge_one(e, groups, false_alarm));
  }
  if (!errors.empty()) throw UsageError(errors);
  return verdicts;
}

std::string verdict_sentence(std::span<const Verdict> verdicts, std::span<const JudgedRun> runs) {
  std::string failures = failure_sentence(runs);
  if (verdicts.empty()) return failures;
  std::vector<std::string> failed;
  std::vector<std::string> passed;
  for (const Verdict& v : verdicts) (v.passed ? passed : failed).push_back(v.text);
  const std::vector<std::string>& clauses = failed.empty() ? passed : failed;
  std::string sentence = (failed.empty() ? "Yes: " : "No: ") + clauses[0];
  if (clauses.size() == 2) sentence += "; " + clauses[1];
  if (clauses.size() > 2) {
    sentence += fmt::format("; and {} more {}", clauses.size() - 1,
                            failed.empty() ? "expectations hold" : "expectations fail");
  }
  return sentence + "." + (failures.empty() ? "" : " ") + failures;
}

}  // namespace shardsim
