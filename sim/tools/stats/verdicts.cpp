#include "sim/tools/stats/verdicts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <map>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/tools/output/metric_text.h"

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
std::string why_never(std::string_view metric, const std::vector<const RunRecord*>& runs) {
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
      latency != std::string_view::npos && std::ranges::any_of(runs, [&](const RunRecord* run) {
        const auto number = [&](const char* name) {
          return run->metrics.find(std::string{metric.substr(0, latency)} + name).value_or(NAN);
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

Verdict verdict_of(const Expectation& e, const Trial& t, const PointRuns& of, const Estimate& value,
                   const PointRuns* than, const Estimate& other, const Estimate& ratio) {
  const std::string where = point_text(e.of, of.values);
  std::string text = phrase(e.metric) + " is " + format_estimate(e.metric, value);
  if (!where.empty()) text += " " + with_point(where);
  if (std::isinf(value.value)) text += why_never(e.metric, of.runs);
  if (than != nullptr) {
    text += fmt::format(", against {} {}", format_estimate(e.metric, other),
                        with_point(point_text(e.than, than->values)));
    // A ratio to zero, or of an infinite latency, says nothing.
    if (!std::isinf(value.value) && !std::isinf(other.value) && other.value != 0) {
      text += fmt::format(", so {} times", format_estimate("", ratio));
    }
    text += fmt::format(" ({} {} times)", t.words, t.bound);
  } else {
    text += fmt::format(" ({} {}{})", t.words, format_value(e.metric, t.bound), assumed(e));
  }
  return {.metric = e.metric,
          .text = text,
          .passed = t.margin() >= 0,
          .measured = t.measured,
          .bound = t.bound,
          .within = t.times ? ratio.within : value.within,
          .ratio = t.times};
}

/// Judges an expectation at all points and returns the worst result: the one with the least margin,
/// relative to the bound. A margin that is not a number is the worst of all.
Verdict judge_one(const Expectation& e, std::span<const PointRuns> groups, double alpha) {
  std::optional<Verdict> worst;
  double least = std::numeric_limits<double>::infinity();
  const auto take = [&](Verdict v, double margin) {
    if (worst && !(margin < least)) return;
    worst = std::move(v);
    least = std::isnan(margin) ? -std::numeric_limits<double>::infinity() : margin;
  };
  for (const PointRuns& group : groups) {
    if (!matches(e.of, group.values)) continue;
    const Series series = group.series(e.metric);
    const Estimate figure = mean_of(series, alpha);
    const double value = figure.value;
    if (e.equals) {
      const bool same = value == *e.equals;
      take({.metric = e.metric,
            .text = fmt::format("{} is {}{} (expected {})", phrase(e.metric),
                                format_value(e.metric, value),
                                e.of.empty() ? "" : " with " + point_text(e.of, group.values),
                                format_value(e.metric, *e.equals) + assumed(e)),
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
    for (const PointRuns& other : groups) {
      if (!matches(e.than, other.values) || !comparable(e, group.values, other.values)) continue;
      const Series others = other.series(e.metric);
      const Estimate base = mean_of(others, alpha);
      const Estimate ratio = ratio_of(series, others, alpha);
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

std::vector<Verdict> check_expectations(std::span<const Expectation> expectations,
                                        std::span<const RunRecord> runs, double alpha) {
  const std::vector<PointRuns> groups = group_by_point(runs);
  std::vector<Verdict> verdicts;
  std::vector<std::string> errors;
  for (const Expectation& e : expectations) {
    const bool known = groups.empty() || std::ranges::any_of(groups, [&](const PointRuns& p) {
                         return !p.series(e.metric).values.empty();
                       });
    if (!known) {
      std::vector<std::string> names;
      for (const auto& [name, number] : groups[0].runs[0]->metrics.numbers()) names.push_back(name);
      errors.push_back(fmt::format("{}/metric: the result has no number at {}{}", e.where, e.metric,
                                   did_you_mean(e.metric, names)));
      continue;
    }
    verdicts.push_back(judge_one(e, groups, alpha));
  }
  if (!errors.empty()) throw UsageError(errors);
  return verdicts;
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
