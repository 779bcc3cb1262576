#include "sim/tools/results/answer_template.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>

#include "sim/config/metric_bound.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shown_metric.h"

namespace shardsim {

namespace {

/// A placeholder in the text of an answer, such as {1} or {METRIC with ring}.
struct AnswerPlaceholder {
  std::string_view text;  ///< the placeholder with its braces
  /// The index of the expectation whose measured value is shown; nullopt to show `metric`.
  std::optional<std::size_t> expectation{};
  std::string metric{};
  std::vector<std::string> with{};
};

AnswerPlaceholder parse_placeholder(std::string_view text) {
  std::string_view inner = trimmed(text.substr(1, text.size() - 2));
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(inner.data(), inner.data() + inner.size(), number);
  if (error == std::errc{} && end == inner.data() + inner.size()) return {text, number};
  constexpr std::string_view kWith = " with ";
  const std::size_t with = inner.find(kWith);
  AnswerPlaceholder placeholder{text, {}, expand_column_spec(trimmed(inner.substr(0, with)))};
  if (with == std::string_view::npos) return placeholder;
  inner.remove_prefix(with + kWith.size());
  while (!inner.empty()) {
    const std::size_t comma = std::min(inner.find(','), inner.size());
    placeholder.with.emplace_back(trimmed(inner.substr(0, comma)));
    inner.remove_prefix(std::min(comma + 1, inner.size()));
  }
  return placeholder;
}

std::vector<AnswerPlaceholder> placeholders_in(std::string_view text) {
  std::vector<AnswerPlaceholder> placeholders;
  for (std::size_t at = 0; (at = text.find('{', at)) != std::string_view::npos;) {
    const std::size_t end = text.find('}', at);
    if (end == std::string_view::npos) break;
    placeholders.push_back(parse_placeholder(text.substr(at, end - at + 1)));
    at = end;
  }
  return placeholders;
}

/// Whether a point has all values that users write as `labels`: "ring" for a strategy, "nodes 20"
/// for /cluster/nodes. An object also matches by its first member alone.
bool sweep_point_matches_labels(const Selection& values, const std::vector<std::string>& labels) {
  return std::ranges::all_of(labels, [&](const std::string& word) {
    return std::ranges::any_of(values, [&](const auto& value) {
      const std::string text = value_text(value.second);
      const std::string setting = value.first.substr(value.first.rfind('/') + 1);
      return text == word || text.starts_with(word + ", ") || setting + " " + text == word ||
             setting_value_label(value.first, value.second) == word;
    });
  });
}

/// Like format_estimate(), but an exact integer has no decimals.
std::string format_estimate_for_prose(const std::string& metric, const Estimate& estimate) {
  std::string text = format_estimate(metric, estimate);
  const std::size_t point = text.find('.');
  const std::size_t end = std::min(text.find_first_not_of("0123456789", point + 1), text.size());
  const bool whole = estimate.value == std::floor(estimate.value) && point != std::string::npos &&
                     text.find_first_not_of('0', point + 1) >= end;
  return whole && !text.contains("±") ? text.erase(point, end - point) : text;
}

std::string format_metric_placeholder(const AnswerPlaceholder& placeholder,
                                      std::span<const PointRuns> points, double alpha) {
  std::vector<Estimate> means;
  for (const PointRuns& p : points) {
    if (!sweep_point_matches_labels(p.values, placeholder.with)) continue;
    const Series series = p.series(placeholder.metric);
    if (!series.values.empty()) means.push_back(mean_of(series, alpha));
  }
  if (means.empty()) return "?";
  const auto [min, max] = std::ranges::minmax_element(means, {}, &Estimate::value);
  const std::string from = format_estimate_for_prose(placeholder.metric, {.value = min->value});
  const std::string to = format_estimate_for_prose(placeholder.metric, {.value = max->value});
  if (means.size() == 1) return format_estimate_for_prose(placeholder.metric, *max);
  return from == to ? to : from + " to " + to;
}

}  // namespace

std::vector<std::string> AnswerTemplate::metrics() const {
  std::vector<std::string> metrics;
  for (const AnswerPlaceholder& s : placeholders_in(text_)) {
    if (!s.expectation) metrics.push_back(s.metric);
  }
  return metrics;
}

std::vector<std::string> AnswerTemplate::objections(std::size_t expectation_count,
                                                    std::span<const Selection> sweep_points) const {
  std::vector<std::string> errors;
  for (const AnswerPlaceholder& s : placeholders_in(text_)) {
    if (s.expectation && *s.expectation >= expectation_count) {
      errors.push_back(
          fmt::format("{} is out of range: the config has {} expectations, numbered from 0", s.text,
                      expectation_count));
    }
    const auto any_point_has = [&](const std::vector<std::string>& words) {
      return std::ranges::any_of(
          sweep_points, [&](const Selection& p) { return sweep_point_matches_labels(p, words); });
    };
    if (s.with.empty() || any_point_has(s.with)) continue;
    const auto unknown =
        std::ranges::find_if(s.with, [&](const std::string& w) { return !any_point_has({w}); });
    errors.push_back(unknown == s.with.end()
                         ? fmt::format("{}: no point has all these values together", s.text)
                         : fmt::format("{}: no point of the sweep has \"{}\"", s.text, *unknown));
  }
  return errors;
}

std::string AnswerTemplate::filled(std::span<const Verdict> verdicts,
                                   std::span<const RunRecord> runs, double alpha) const {
  const std::vector<PointRuns> points = group_by_point(runs);
  if (points.empty() || !std::ranges::all_of(verdicts, &Verdict::passed)) return {};
  std::string text;
  const char* copied_to = text_.data();
  for (const AnswerPlaceholder& placeholder : placeholders_in(text_)) {
    text.append(copied_to, placeholder.text.data());
    copied_to = placeholder.text.data() + placeholder.text.size();
    if (!placeholder.expectation) {
      text += format_metric_placeholder(placeholder, points, alpha);
    } else if (*placeholder.expectation < verdicts.size()) {
      const Verdict& v = verdicts[*placeholder.expectation];
      text += format_estimate_for_prose(v.ratio ? "" : v.metric, {v.measured, v.within});
    }
  }
  return text.append(copied_to, text_.data() + text_.size());
}

}  // namespace shardsim
