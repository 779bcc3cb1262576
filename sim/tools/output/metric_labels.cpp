#include "sim/tools/output/metric_labels.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdlib>
#include <optional>
#include <utility>

#include "sim/config/readable.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/metric_values.h"

namespace shardsim {

namespace {

/// The word for the index of a list's entry: "first" for "0". Empty from the ninth entry on.
std::string_view ordinal(std::string_view index) {
  constexpr std::array<std::string_view, 8> kWords{"first", "second", "third",   "fourth",
                                                   "fifth", "sixth",  "seventh", "eighth"};
  const auto i = static_cast<std::size_t>(index.front() - '0');
  return index.size() == 1 && i < kWords.size() ? kWords[i] : std::string_view{};
}

constexpr std::string_view kIndex = "<index>";

/// Whether the words for a metric fit the list entry that the pointer names. Words without
/// "<index>" fit the first entry alone; see MetricSink::called().
bool are_for(std::string_view words, std::string_view pattern, std::string_view pointer) {
  if (words.find(kIndex) != std::string_view::npos) return true;
  const std::vector<std::string> names = pointer_steps(pattern);
  const std::vector<std::string> steps = pointer_steps(pointer);
  return std::equal(
      names.rbegin(), names.rend(), steps.rbegin(),
      [](const auto& name, const auto& step) { return name != kIndex || step == "0"; });
}

/// Replaces the placeholders in the words for a metric by what its pointer has in their places.
/// With `ordinals`, an index becomes "first" to "eighth"; the result is empty for later entries.
std::string filled(std::string words, std::string_view pattern, std::string_view pointer,
                   bool ordinals) {
  const std::vector<std::string> names = pointer_steps(pattern);
  const std::vector<std::string> steps = pointer_steps(pointer);
  // The pointer may have "metrics" in front.
  const std::size_t before = steps.size() - names.size();
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!names[i].starts_with('<')) continue;
    std::string_view step = steps[before + i];
    if (ordinals && names[i] == kIndex) step = ordinal(step);
    for (std::size_t at; (at = words.find(names[i])) != std::string::npos;) {
      if (step.empty()) return {};
      words.replace(at, names[i].size(), step);
    }
  }
  return words;
}

/// The dotted name that a metric has within an entry of a list: "keys.best" for
/// "/strategies/<index>/keys/best".
std::string name_in_entry(std::string_view pattern) {
  const std::size_t at = pattern.rfind(kIndex);
  return dotted_name(at == std::string_view::npos ? pattern : pattern.substr(at + kIndex.size()));
}

/// The name of a metric's column in files, or what stands over it on a screen.
enum class Over : std::uint8_t { files, screens };

std::string title_of_metric(std::string_view pointer, Over over) {
  for (const auto& [metric, label] : kHeadlineLabels) {
    if (over == Over::screens && metric == pointer) return std::string{label};
  }
  const std::size_t last = pointer.rfind('/');
  if (const std::optional<MetricName> m = declared_metric(pointer)) {
    // On a screen, column_headings() says which entry of a list is meant.
    const std::string& words = !m->heading.empty() ? m->heading : m->title;
    if (over == Over::screens && !words.empty()) {
      return filled(words, m->pointer, pointer, false);
    }
    const bool own = !m->title.empty() && are_for(m->title, m->pointer, pointer);
    return filled(own ? m->title : m->usual_title, m->pointer, pointer, false);
  }
  std::string step{pointer.substr(last + 1)};
  std::ranges::replace(step, '_', ' ');
  const std::string_view list = pointer.substr(0, last == std::string_view::npos ? 0 : last);
  return declared_metric(list) ? title_of_metric(list, over) + " " + step : step;
}

/// A condition as a column's title has it: "unavailable > 0". That it is about all requests goes
/// without saying.
std::string condition_text(const ShownMetric& shown, Over over = Over::files) {
  constexpr std::string_view kAll = "all ";
  std::string title = title_of_metric(shown.metric, over);
  if (title.starts_with(kAll)) title.erase(0, kAll.size());
  return fmt::format("{} {} {}", title, shown.sign, readable_bound(shown.metric, shown.bound));
}

std::string column_title(std::string_view name, std::size_t runs, Over over) {
  const ShownMetric shown = parse_shown_metric(name);
  if (shown.is_condition()) return "runs with " + condition_text(shown, over);
  std::string title = title_of_metric(shown.metric, over);
  if (!shown.worst) return title;
  return runs == 0 ? title + ", worst run" : fmt::format("{}, worst of {} runs", title, runs);
}

}  // namespace

std::string dotted_name(std::string_view pointer) {
  if (const ShownMetric shown = parse_shown_metric(pointer); shown.metric != pointer) {
    return shown.worst
               ? "worst " + dotted_name(shown.metric)
               : fmt::format("{} {} {}", dotted_name(shown.metric), shown.sign, shown.bound);
  }
  if (pointer.starts_with("/metrics/")) pointer.remove_prefix(9);
  if (pointer.starts_with('/')) pointer.remove_prefix(1);
  std::string words{pointer};
  std::ranges::replace(words, '/', '.');
  return words;
}

std::string phrase(std::string_view pointer) {
  if (pointer == kFailedShare) return "the share of requests that failed";
  const ShownMetric shown = parse_shown_metric(pointer);
  if (shown.is_condition()) return "the share of runs with " + condition_text(shown);
  if (shown.worst) {
    constexpr std::string_view kThe = "the ";
    const std::string words = phrase(shown.metric);
    return "the worst " + words.substr(words.starts_with(kThe) ? kThe.size() : 0);
  }
  const std::optional<MetricName> m = declared_metric(pointer);
  if (!m || (m->phrase.empty() && m->phrase_end.empty())) return dotted_name(pointer);
  std::string words = (m->phrase.empty() ? name_in_entry(m->pointer) : m->phrase) + m->phrase_end;
  if (are_for(words, m->pointer, pointer)) {
    words = filled(std::move(words), m->pointer, pointer, true);
    if (!words.empty()) return words;
  }
  return dotted_name(pointer);
}

bool more_is_better(std::string_view pointer) {
  const std::optional<MetricName> m = declared_metric(shown_metric(pointer));
  return m && m->more_is_better;
}

bool is_share(std::string_view pointer) {
  if (pointer == kFailedShare || parse_shown_metric(pointer).is_condition()) return true;
  const std::string metric = shown_metric(pointer);
  // These are indices of inequality, and no parts of anything.
  if (metric.ends_with("/gini") || metric.ends_with("/jain")) return false;
  if (metric.ends_with("_over_all")) return true;
  const std::optional<MetricName> m = declared_metric(metric);
  return m && (m->range.most == 1 || m->in_percent);
}

bool is_count(std::string_view pointer) {
  const std::optional<MetricName> m = declared_metric(shown_metric(pointer));
  return m && m->unit == "count";
}

std::string phrase_of_any_entry(std::string_view pointer) {
  const std::optional<MetricName> m = declared_metric(pointer);
  return m ? m->phrase : std::string{};
}

namespace {

/// The last `n` steps of a pointer in dotted form, as users write a setting: "keys.count".
std::string last_steps(const std::string& pointer, std::size_t n) {
  std::size_t begin = pointer.size();
  for (std::size_t i = 0; i < n && begin != std::string::npos && begin > 0; ++i) {
    begin = pointer.rfind('/', begin - 1);
  }
  std::string name = pointer.substr(begin == std::string::npos ? 0 : begin + 1);
  std::ranges::replace(name, '/', '.');
  return name;
}

bool all_differ(std::vector<std::string> titles) {
  std::ranges::sort(titles);
  return std::ranges::adjacent_find(titles) == titles.end();
}

/// Which entry of a list a metric is in: "first" for "/strategies/0/add/nodes". Empty for a metric
/// in none, and where its heading says that anyway.
std::string_view entry_of(std::string_view pointer) {
  const std::optional<MetricName> m = declared_metric(pointer);
  if (!m || m->heading.find(kIndex) != std::string::npos) return {};
  const std::vector<std::string> names = pointer_steps(m->pointer);
  const std::vector<std::string> steps = pointer_steps(pointer);
  const auto index = std::ranges::find(names, kIndex);
  if (index == names.end()) return {};
  return ordinal(steps[steps.size() - static_cast<std::size_t>(names.end() - index)]);
}

std::vector<std::string> titles_of(std::span<const std::string> pointers, std::size_t runs,
                                   Over over) {
  std::vector<std::string> titles;
  titles.reserve(pointers.size());
  for (const std::string& p : pointers) titles.push_back(column_title(p, runs, over));
  return titles;
}

}  // namespace

std::vector<std::string> column_titles(std::span<const std::string> pointers, std::size_t runs) {
  std::vector<std::string> titles = titles_of(pointers, runs, Over::files);
  if (all_differ(titles)) return titles;
  std::vector<std::string> whole;
  whole.reserve(pointers.size());
  for (const std::string& p : pointers) whole.push_back(dotted_name(p));
  return whole;
}

std::vector<std::string> column_headings(std::span<const std::string> pointers, std::size_t runs) {
  const std::vector<std::string> titles = titles_of(pointers, runs, Over::screens);
  std::vector<std::string> headings = titles;
  for (std::size_t i = 0; i < titles.size(); ++i) {
    const std::string_view entry = entry_of(shown_metric(pointers[i]));
    const bool needed = entry != "first" || std::ranges::count(titles, titles[i]) > 1;
    if (needed && !entry.empty()) {
      headings[i] += fmt::format(" ({})", entry);
    }
  }
  const std::vector<std::string> before = headings;
  for (std::size_t i = 0; i < headings.size(); ++i) {
    if (std::ranges::count(before, before[i]) > 1) headings[i] = dotted_name(pointers[i]);
  }
  return headings;
}

std::string metric_label(const std::string& pointer) { return column_headings({&pointer, 1})[0]; }

std::vector<std::string> setting_titles(std::span<const std::string> pointers) {
  // Each title has as many steps as it takes to tell it from the others.
  const auto alone = [&](const std::string& pointer, std::size_t steps) {
    return std::ranges::count(pointers, last_steps(pointer, steps),
                              [&](const std::string& p) { return last_steps(p, steps); }) < 2;
  };
  constexpr std::size_t kDeepest = 16;
  std::vector<std::string> titles;
  titles.reserve(pointers.size());
  for (const std::string& p : pointers) {
    std::size_t steps = 1;
    while (steps < kDeepest && !alone(p, steps)) ++steps;
    titles.push_back(last_steps(p, steps));
  }
  return titles;
}

}  // namespace shardsim
