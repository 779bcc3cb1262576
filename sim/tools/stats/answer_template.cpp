#include "sim/tools/stats/answer_template.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <optional>

#include "sim/config/metric_bound.h"
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

namespace {

/// A placeholder in the text of an answer, such as {1} or {METRIC with ring}.
struct Slot {
  std::string_view text;  ///< the placeholder with its braces
  /// The index of the expectation whose figure is shown; if none, that of `metric` is.
  std::optional<std::size_t> expectation;
  std::string metric;
  std::vector<std::string> with;
};

Slot slot_of(std::string_view text) {
  Slot slot{.text = text, .expectation = {}, .metric = {}, .with = {}};
  std::string_view inner = trimmed(text.substr(1, text.size() - 2));
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(inner.data(), inner.data() + inner.size(), number);
  if (error == std::errc{} && end == inner.data() + inner.size()) {
    slot.expectation = number;
    return slot;
  }
  constexpr std::string_view kWith = " with ";
  const std::size_t with = inner.find(kWith);
  slot.metric = shown_name(trimmed(inner.substr(0, with)));
  if (with == std::string_view::npos) return slot;
  inner.remove_prefix(with + kWith.size());
  while (!inner.empty()) {
    const std::size_t comma = std::min(inner.find(','), inner.size());
    slot.with.emplace_back(trimmed(inner.substr(0, comma)));
    inner.remove_prefix(std::min(comma + 1, inner.size()));
  }
  return slot;
}

std::vector<Slot> slots_of(std::string_view text) {
  std::vector<Slot> slots;
  for (std::size_t at = 0; (at = text.find('{', at)) != std::string_view::npos;) {
    const std::size_t end = text.find('}', at);
    if (end == std::string_view::npos) break;
    slots.push_back(slot_of(text.substr(at, end - at + 1)));
    at = end;
  }
  return slots;
}

/// Whether a point's values include one that users write as `word`. That is "ring" for a strategy,
/// and "nodes 20" for the value of /cluster/nodes. For a value with settings of its own, the first
/// word is enough.
bool has(const Selection& values, const std::string& word) {
  return std::ranges::any_of(values, [&](const auto& value) {
    const std::string text = value_text(value.second);
    const std::string setting = value.first.substr(value.first.rfind('/') + 1);
    return text == word || text.starts_with(word + ", ") || setting + " " + text == word;
  });
}
bool has_all(const Selection& values, const std::vector<std::string>& words) {
  return std::ranges::all_of(words, [&](const std::string& w) { return has(values, w); });
}

/// The figure as a sentence shows it: a whole number has no decimals.
std::string figure_text(const std::string& metric, const Estimate& figure) {
  std::string text = format_estimate(metric, figure);
  const std::size_t point = text.find('.');
  const std::size_t end = std::min(text.find_first_not_of("0123456789", point + 1), text.size());
  const bool whole = figure.value == std::floor(figure.value) && point != std::string::npos &&
                     text.find_first_not_of('0', point + 1) >= end;
  return whole && text.find("±") == std::string::npos ? text.erase(point, end - point) : text;
}

std::string figure_at(const Slot& slot, std::span<const PointRuns> points, double alpha) {
  std::vector<Estimate> figures;
  for (const PointRuns& p : points) {
    if (!has_all(p.values, slot.with)) continue;
    const Series series = p.series(slot.metric);
    if (!series.values.empty()) figures.push_back(mean_of(series, alpha));
  }
  if (figures.empty()) return "?";
  const auto [least, most] = std::ranges::minmax_element(figures, {}, &Estimate::value);
  const std::string from = figure_text(slot.metric, {.value = least->value});
  const std::string to = figure_text(slot.metric, {.value = most->value});
  if (figures.size() == 1) return figure_text(slot.metric, *most);
  return from == to ? to : from + " to " + to;
}

}  // namespace

std::vector<std::string> AnswerTemplate::metrics() const {
  std::vector<std::string> metrics;
  for (const Slot& s : slots_of(text_)) {
    if (!s.expectation) metrics.push_back(s.metric);
  }
  return metrics;
}

std::vector<std::string> AnswerTemplate::objections(std::size_t expectations,
                                                    std::span<const Selection> points) const {
  std::vector<std::string> wrong;
  for (const Slot& s : slots_of(text_)) {
    if (s.expectation && *s.expectation >= expectations) {
      wrong.push_back(
          fmt::format("{} is no expectation: there are {}, counted from 0", s.text, expectations));
    }
    const auto somewhere = [&](const std::vector<std::string>& words) {
      return std::ranges::any_of(points, [&](const Selection& p) { return has_all(p, words); });
    };
    if (s.with.empty() || somewhere(s.with)) continue;
    const auto unknown =
        std::ranges::find_if(s.with, [&](const std::string& w) { return !somewhere({w}); });
    wrong.push_back(unknown == s.with.end()
                        ? fmt::format("{}: no point has all these values together", s.text)
                        : fmt::format("{}: no point of the sweep has \"{}\"", s.text, *unknown));
  }
  return wrong;
}

std::string AnswerTemplate::filled(std::span<const Verdict> verdicts,
                                   std::span<const RunRecord> runs, double alpha) const {
  const std::vector<PointRuns> points = group_by_point(runs);
  if (points.empty() || !std::ranges::all_of(verdicts, &Verdict::passed)) return {};
  std::string text = text_;
  const std::vector<Slot> slots = slots_of(text_);
  for (auto slot = slots.rbegin(); slot != slots.rend(); ++slot) {
    std::string figure;
    if (!slot->expectation) {
      figure = figure_at(*slot, points, alpha);
    } else if (*slot->expectation < verdicts.size()) {
      const Verdict& v = verdicts[*slot->expectation];
      figure = figure_text(v.ratio ? "" : v.metric, {v.measured, v.within});
    }
    text.replace(static_cast<std::size_t>(slot->text.data() - text_.data()), slot->text.size(),
                 figure);
  }
  return text;
}

}  // namespace shardsim
