#include "sim/tools/output/metric_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdlib>
#include <mutex>
#include <optional>
#include <utility>

#include "sim/config/readable.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/config/shown_metric.h"

namespace shardsim {

namespace {

/// The descriptions of all metrics. They are put together when the first one is needed.
class KnownMetrics {
 public:
  void list_by(std::function<std::vector<MetricName>()> names) {
    const std::lock_guard lock{mutex_};
    names_ = std::move(names);
    all_.clear();
  }
  std::optional<MetricName> find(std::string_view pointer) {
    constexpr std::string_view kMetrics = "/metrics";
    if (pointer.starts_with(kMetrics)) pointer.remove_prefix(kMetrics.size());
    const std::lock_guard lock{mutex_};
    if (all_.empty()) all_ = names_();
    const auto it = std::ranges::find_if(
        all_, [&](const MetricName& m) { return metric_named_by(pointer, m.pointer); });
    return it == all_.end() ? std::nullopt : std::optional{*it};
  }

 private:
  std::mutex mutex_;
  std::function<std::vector<MetricName>()> names_{[] { return metric_names(); }};
  std::vector<MetricName> all_;
};

KnownMetrics& known_metrics() {
  static KnownMetrics known;
  return known;
}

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
  const std::size_t last = pointer.rfind('/');
  if (const std::optional<MetricName> m = known_metrics().find(pointer)) {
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
  return known_metrics().find(list) ? title_of_metric(list, over) + " " + step : step;
}

/// A condition as a column's title has it: "unavailable > 0". That it is about all requests goes
/// without saying.
std::string condition_text(const ShownFigure& shown, Over over = Over::files) {
  constexpr std::string_view kAll = "all ";
  std::string title = title_of_metric(shown.metric, over);
  if (title.starts_with(kAll)) title.erase(0, kAll.size());
  return fmt::format("{} {} {}", title, shown.sign, readable_bound(shown.metric, shown.bound));
}

std::string column_title(std::string_view name, std::size_t runs, Over over) {
  const ShownFigure shown = shown_figure(name);
  if (shown.is_condition()) return "runs with " + condition_text(shown, over);
  std::string title = title_of_metric(shown.metric, over);
  if (!shown.worst) return title;
  return runs == 0 ? title + ", worst run" : fmt::format("{}, worst of {} runs", title, runs);
}

}  // namespace

void know_metrics(std::function<std::vector<MetricName>()> names) {
  known_metrics().list_by(std::move(names));
}

std::string dotted_name(std::string_view pointer) {
  if (const ShownFigure shown = shown_figure(pointer); shown.metric != pointer) {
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
  const ShownFigure shown = shown_figure(pointer);
  if (shown.is_condition()) return "the share of runs with " + condition_text(shown);
  if (shown.worst) {
    constexpr std::string_view kThe = "the ";
    const std::string words = phrase(shown.metric);
    return "the worst " + words.substr(words.starts_with(kThe) ? kThe.size() : 0);
  }
  const std::optional<MetricName> m = known_metrics().find(pointer);
  if (!m || (m->phrase.empty() && m->phrase_end.empty())) return dotted_name(pointer);
  std::string words = (m->phrase.empty() ? name_in_entry(m->pointer) : m->phrase) + m->phrase_end;
  if (are_for(words, m->pointer, pointer)) {
    words = filled(std::move(words), m->pointer, pointer, true);
    if (!words.empty()) return words;
  }
  return dotted_name(pointer);
}

bool more_is_better(std::string_view pointer) {
  const std::optional<MetricName> m = known_metrics().find(shown_metric(pointer));
  return m && m->more_is_better;
}

bool is_share(std::string_view pointer) {
  if (pointer == kFailedShare || shown_figure(pointer).is_condition()) return true;
  const std::string metric = shown_metric(pointer);
  // These are indices of inequality, and no parts of anything.
  if (metric.ends_with("/gini") || metric.ends_with("/jain")) return false;
  if (metric.ends_with("_over_all")) return true;
  const std::optional<MetricName> m = known_metrics().find(metric);
  return m && (m->range.most == 1 || m->in_percent);
}

bool is_count(std::string_view pointer) {
  const std::optional<MetricName> m = known_metrics().find(shown_metric(pointer));
  return m && m->unit == "count";
}

std::string phrase_of_any_entry(std::string_view pointer) {
  const std::optional<MetricName> m = known_metrics().find(pointer);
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
  const std::optional<MetricName> m = known_metrics().find(pointer);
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
  return all_differ(headings) ? headings : column_titles(pointers, runs);
}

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

namespace {

/// If a number was shortened by a "k", "M", "G" or "T", as in "37.4k": what its last digit is
/// worth, here 100. Otherwise 0.
double step_of_count(std::string_view text) {
  const std::size_t digits = std::min(text.find_first_not_of("0123456789.-"), text.size());
  const std::string_view unit = text.substr(digits);
  double step = 1;
  for (const std::string_view shorter : {"k", "M", "G", "T"}) {
    step *= 1000;
    if (unit != shorter && unit != std::string{shorter} + "/s") continue;
    const std::size_t point = std::min(text.find('.'), digits);
    for (std::size_t i = point; i + 1 < digits; ++i) step /= 10;
    return step;
  }
  return 0;
}

}  // namespace

std::string readable_figure(const std::string& pointer, const Figure& figure) {
  std::string text = readable_metric(pointer, figure.value);
  if (std::isfinite(figure.low) && std::isfinite(figure.high)) {
    return fmt::format("{} ({} to {})", text, readable_metric(pointer, figure.low),
                       readable_metric(pointer, figure.high));
  }
  if (!std::isfinite(figure.value) || std::isnan(figure.within)) return text;
  if (const double step = step_of_count(text); step > 0) {
    const std::string within =
        figure.within < step / 2 ? "" : " ± " + with_commas(figure.within, step);
    return with_commas(figure.value, step) + within + (text.ends_with("/s") ? "/s" : "");
  }
  // The uncertainty gets the same unit and the same number of decimals as the value.
  const std::size_t digits = std::min(text.find_first_not_of("0123456789.-+e"), text.size());
  const std::size_t point = std::min(text.find('.'), digits);
  const int decimals = static_cast<int>(digits - std::min(point + 1, digits));
  const double shown = std::strtod(text.c_str(), nullptr);
  const double within = figure.within * (shown == 0 ? 1 : std::abs(shown / figure.value));
  if (within < 0.5 * std::pow(10, -decimals)) return text;
  return fmt::format("{} ± {:.{}f}{}", text.substr(0, digits), within, decimals,
                     text.substr(digits));
}

std::string readable_metric(const std::string& pointer, double value) {
  // The unit is the end of the pointer, or of a step before the last one, as in "latency_us/p99".
  const auto has = [&](std::string_view unit) {
    return pointer.ends_with(unit) || pointer.find(std::string{unit} + "/") != std::string::npos;
  };
  if (is_share(pointer)) return readable_percent(value);
  if (has("_us")) return readable_us(value);
  if (has("_s") && !has("_per_s")) return readable_us(value * 1e6);
  if (!std::isfinite(value)) return readable_ratio(value);
  if (has("_bytes") || pointer.ends_with("/bytes")) return readable_bytes(value);
  if (has("_per_s")) return readable_count(value) + "/s";
  if (std::abs(value) < 1000 && is_count(pointer)) return readable_count(value);
  return std::abs(value) >= 10000 ? readable_count(value) : readable_ratio(value);
}

std::string readable_bound(const std::string& pointer, double value) {
  std::string text = readable_metric(pointer, value);
  const std::size_t point = text.find('.');
  if (point == std::string::npos) return text;
  const std::size_t end = std::min(text.find_first_not_of("0123456789", point + 1), text.size());
  std::size_t last = end;
  while (text[last - 1] == '0') --last;
  if (last == point + 1) --last;
  return text.erase(last, end - last);
}

}  // namespace shardsim
