#include "sim/tools/results/metric_labels.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/results/shown_metric.h"

namespace shardsim {

namespace {

/// The word for the index of a list's entry: "first" for "0". Empty from the ninth entry on.
std::string_view ordinal_word(std::string_view index) {
  constexpr std::array<std::string_view, 8> kWords{"first", "second", "third",   "fourth",
                                                   "fifth", "sixth",  "seventh", "eighth"};
  const auto i = static_cast<std::size_t>(index.front() - '0');
  return index.size() == 1 && i < kWords.size() ? kWords[i] : std::string_view{};
}

constexpr std::string_view kIndex = "<index>";

/// Whether a declared label applies to the list entry that the pointer names. A label without
/// "<index>" applies only to the first entry; see MetricSink::called().
bool label_applies_to_array_element(std::string_view label, std::string_view pattern,
                                    std::string_view pointer) {
  if (label.contains(kIndex)) return true;
  const std::vector<std::string> names = split_json_pointer(pattern);
  const std::vector<std::string> steps = split_json_pointer(pointer);
  return std::equal(
      names.rbegin(), names.rend(), steps.rbegin(),
      [](const auto& name, const auto& step) { return name != kIndex || step == "0"; });
}

/// Replaces the placeholders in a label by the corresponding segments of the pointer. With
/// `ordinals`, an index becomes "first" to "eighth", and later entries give an empty result.
std::string fill_label_placeholders(std::string label, std::string_view pattern,
                                    std::string_view pointer, bool ordinals) {
  const std::vector<std::string> names = split_json_pointer(pattern);
  const std::vector<std::string> steps = split_json_pointer(pointer);
  // The pointer may start with "/metrics", which the pattern lacks.
  const std::size_t before = steps.size() - names.size();
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!names[i].starts_with('<')) continue;
    std::string step = unescape_pointer_segment(steps[before + i]);
    if (ordinals && names[i] == kIndex) step = ordinal_word(step);
    for (std::size_t at = 0; (at = label.find(names[i], at)) != std::string::npos;
         at += step.size()) {
      if (step.empty()) return {};
      label.replace(at, names[i].size(), step);
    }
  }
  return label;
}

enum class LabelTarget : std::uint8_t { csv, terminal };

/// Headings for metrics whose declared title is a released CSV header that reads badly.
constexpr auto kTerminalHeadings = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"/metrics/demand/resources/cpu/mean", "mean CPU demand"},
    {"/metrics/hotspot/key/hottest/0/share", "hottest key"},
    {"/metrics/hotspot/node/hottest/0/load", "max CPU"},
    {"/metrics/hotspot/node_requests/max_over_mean", "request imbalance"},
    {"/metrics/hotspot/node_requests/mean", "requests per node"},
    {"/metrics/hotspot/served/max", "max CPU utilization"},
    {"/metrics/hotspot/served/max_over_mean", "max/mean of utilization"},
    {"/metrics/hotspot/served/mean", "mean CPU utilization"},
    {"/metrics/hotspot/storage/max", "max storage"},
    {"/metrics/hotspot/storage/max_over_mean", "storage imbalance"},
    {"/metrics/requests/failed/total", "failed requests"},
    {"/metrics/requests/latency_us/p50", "p50"},
    {"/metrics/requests/latency_us/p999", "p99.9"},
});

std::string metric_title(std::string_view pointer, LabelTarget target) {
  using Labels = std::span<const std::pair<std::string_view, std::string_view>>;
  for (const Labels labels : {Labels{kHeadlineLabels}, Labels{kTerminalHeadings}}) {
    for (const auto& [metric, label] : labels) {
      if (target == LabelTarget::terminal && metric == pointer) return std::string{label};
    }
  }
  if (target == LabelTarget::terminal && pointer.ends_with("/partitions_touched") &&
      !operation_of_metric(pointer).empty()) {
    return unescape_pointer_segment(operation_of_metric(pointer)) + " fan-out";
  }
  if (target == LabelTarget::terminal && is_error_rate(pointer)) {
    return unescape_pointer_segment(operation_of_metric(pointer)) + " errors";
  }
  const std::size_t last = pointer.rfind('/');
  if (const std::optional<MetricName> m = declared_metric(pointer)) {
    // column_headings() adds the ordinal of a list entry.
    const std::string& label = !m->heading.empty() ? m->heading : m->title;
    if (target == LabelTarget::terminal && !label.empty()) {
      return fill_label_placeholders(label, m->pointer, pointer, false);
    }
    const bool own =
        !m->title.empty() && label_applies_to_array_element(m->title, m->pointer, pointer);
    return fill_label_placeholders(own ? m->title : m->usual_title, m->pointer, pointer, false);
  }
  std::string step{pointer.substr(last + 1)};
  std::ranges::replace(step, '_', ' ');
  const std::string_view list = pointer.substr(0, last == std::string_view::npos ? 0 : last);
  return declared_metric(list) ? metric_title(list, target) + " " + step : step;
}

/// A condition in a column title, without the prefix "all ": "unavailable > 0".
std::string format_metric_threshold_condition(const ShownMetric& shown,
                                              LabelTarget target = LabelTarget::csv) {
  const std::string title = without_prefix(metric_title(shown.metric, target), "all ");
  return fmt::format("{} {} {}", title, shown.sign, readable_bound(shown.metric, shown.bound));
}

std::string column_title(std::string_view name, std::size_t runs, LabelTarget target) {
  const ShownMetric shown = parse_shown_metric(name);
  if (shown.is_condition()) return "runs with " + format_metric_threshold_condition(shown, target);
  std::string title = metric_title(shown.metric, target);
  if (!shown.worst) return title;
  return runs == 0 ? title + ", worst run" : fmt::format("{}, worst of {} runs", title, runs);
}

/// The last `n` segments of a pointer in dotted form: "keys.count".
std::string dotted_path_suffix(const std::string& pointer, std::size_t n) {
  std::size_t begin = pointer.size();
  for (std::size_t i = 0; i < n && begin != std::string::npos && begin > 0; ++i) {
    begin = pointer.rfind('/', begin - 1);
  }
  return dotted_setting_name(pointer.substr(begin == std::string::npos ? 0 : begin));
}

}  // namespace

std::string capitalized(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string without_prefix(std::string_view text, std::string_view prefix) {
  return std::string{text.substr(text.starts_with(prefix) ? prefix.size() : 0)};
}

std::string dotted_setting_name(std::string_view pointer) {
  std::string name = without_prefix(pointer, "/");
  std::ranges::replace(name, '/', '.');
  return name;
}

std::string dotted_name(std::string_view metric_pointer) {
  if (const ShownMetric shown = parse_shown_metric(metric_pointer);
      shown.metric != metric_pointer) {
    return shown.worst
               ? "worst " + dotted_name(shown.metric)
               : fmt::format("{} {} {}", dotted_name(shown.metric), shown.sign, shown.bound);
  }
  return unescape_pointer_segment(dotted_setting_name(without_prefix(metric_pointer, "/metrics/")));
}

std::string metric_prose_name(std::string_view pointer) {
  if (pointer == kFailedShare) return "the share of requests that failed";
  const ShownMetric shown = parse_shown_metric(pointer);
  if (shown.is_condition())
    return "the share of runs with " + format_metric_threshold_condition(shown);
  if (shown.worst) return "the worst " + without_prefix(metric_prose_name(shown.metric), "the ");
  const std::optional<MetricName> m = declared_metric(pointer);
  if (!m || (m->phrase.empty() && m->phrase_end.empty())) return dotted_name(pointer);
  // Without a phrase, "/strategies/<index>/keys/best" has its name within the entry: "keys.best".
  const std::size_t at = m->pointer.rfind(kIndex);
  const std::string in_entry = m->pointer.substr(at == std::string::npos ? 0 : at + kIndex.size());
  std::string label = (m->phrase.empty() ? dotted_name(in_entry) : m->phrase) + m->phrase_end;
  if (label_applies_to_array_element(label, m->pointer, pointer)) {
    label = fill_label_placeholders(std::move(label), m->pointer, pointer, true);
    if (!label.empty()) return label;
  }
  return dotted_name(pointer);
}

std::string operation_of_metric(std::string_view metric_pointer) {
  constexpr std::string_view kOperationsRoot = "/metrics/ops/";
  if (!metric_pointer.starts_with(kOperationsRoot)) return {};
  metric_pointer.remove_prefix(kOperationsRoot.size());
  return std::string{metric_pointer.substr(0, metric_pointer.find('/'))};
}

std::string operation_error_rate(std::string_view operation) {
  return fmt::format("/metrics/ops/{}/error_fraction", operation);
}

bool is_error_rate(std::string_view metric_pointer) {
  return metric_pointer == kErrorRate ||
         metric_pointer == operation_error_rate(operation_of_metric(metric_pointer));
}

bool more_is_better(std::string_view metric_pointer) {
  const std::optional<MetricName> m = declared_metric(column_metric(metric_pointer));
  return m && m->more_is_better;
}

Dimension dimension_of_metric(std::string_view metric_pointer) {
  const ShownMetric shown = parse_shown_metric(metric_pointer);
  if (metric_pointer == kFailedShare || shown.is_condition()) return Dimension::share;
  const std::optional<MetricName> declared = declared_metric(shown.metric);
  return dimension_of(declared ? *declared : MetricName{shown.metric, "", ""});
}

bool is_percentage_metric(std::string_view metric_pointer) {
  return dimension_of_metric(metric_pointer) == Dimension::share;
}

bool is_count(std::string_view metric_pointer) {
  const std::optional<MetricName> m = declared_metric(column_metric(metric_pointer));
  return m && m->unit == "count";
}

std::string metric_name_without_array_index(std::string_view metric_pointer) {
  const std::optional<MetricName> m = declared_metric(metric_pointer);
  return m ? m->phrase : std::string{};
}

std::string_view array_index_as_ordinal_word(std::string_view metric_pointer) {
  const std::optional<MetricName> m = declared_metric(metric_pointer);
  if (!m || m->heading.contains(kIndex)) return {};
  const std::vector<std::string> names = split_json_pointer(m->pointer);
  const std::vector<std::string> steps = split_json_pointer(metric_pointer);
  const auto index = std::ranges::find(names, kIndex);
  if (index == names.end()) return {};
  return ordinal_word(steps[steps.size() - static_cast<std::size_t>(names.end() - index)]);
}

std::vector<std::string> column_titles(std::span<const std::string> pointers, std::size_t runs) {
  std::vector<std::string> titles;
  for (const std::string& p : pointers)
    append_unique(titles, column_title(p, runs, LabelTarget::csv));
  if (titles.size() == pointers.size()) return titles;
  titles.clear();
  for (const std::string& p : pointers) titles.push_back(dotted_name(p));
  return titles;
}

std::vector<std::string> column_headings(std::span<const std::string> pointers, std::size_t runs) {
  std::vector<std::string> titles;
  for (const std::string& p : pointers)
    titles.push_back(column_title(p, runs, LabelTarget::terminal));
  std::vector<std::string> headings = titles;
  for (std::size_t i = 0; i < titles.size(); ++i) {
    const std::string_view entry = array_index_as_ordinal_word(column_metric(pointers[i]));
    const bool needed = entry != "first" || std::ranges::count(titles, titles[i]) > 1;
    if (needed && !entry.empty()) headings[i] += fmt::format(" ({})", entry);
    if (pointers[i] == kImbalanceOfAllNodes && std::ranges::contains(pointers, kImbalance))
      headings[i] = "max/mean with idle nodes";
  }
  const auto rename_equal_headings = [&](const auto& rename) {
    const std::vector<std::string> before = headings;
    for (std::size_t i = 0; i < headings.size(); ++i) {
      if (std::ranges::count(before, before[i]) > 1) headings[i] = rename(pointers[i], before[i]);
    }
  };
  rename_equal_headings([](const std::string& metric, const std::string& heading) {
    return is_count(metric) ? heading + " (count)" : heading;
  });
  rename_equal_headings([](const std::string& metric, const std::string&) {
    return without_prefix(metric_prose_name(metric), "the ");
  });
  rename_equal_headings(
      [](const std::string& metric, const std::string&) { return dotted_name(metric); });
  return headings;
}

std::string metric_label(const std::string& pointer) { return column_headings({&pointer, 1})[0]; }

std::vector<std::string> setting_titles(std::span<const std::string> pointers) {
  constexpr std::size_t kMaxDepth = 16;
  std::vector<std::string> titles;
  for (const std::string& p : pointers) {
    std::size_t steps = 1;
    const auto suffix = [&](const std::string& of) { return dotted_path_suffix(of, steps); };
    while (steps < kMaxDepth && std::ranges::count(pointers, suffix(p), suffix) > 1) ++steps;
    titles.push_back(suffix(p));
  }
  return titles;
}

}  // namespace shardsim
