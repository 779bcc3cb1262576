#include "sim/tools/output/charts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <span>
#include <string_view>
#include <vector>

#include "sim/config/readable.h"
#include "sim/metrics/histogram.h"

namespace shardsim {

namespace {

/// A bar of the chart: the requests that took more than `above` and at most `up_to` microseconds.
struct LatencyBar {
  double above{};
  double up_to{};
  double requests{};
  std::string marks{};
};

/// The "histogram" of a result. Each pair has the upper end of a range in microseconds, and the
/// number of requests in it.
using LatencyPairs = std::vector<std::array<double, 2>>;

/// Makes the bars of the chart. They divide each power of ten into equal steps, but only into so
/// many that there are few bars.
std::vector<LatencyBar> bars_of(const LatencyPairs& pairs) {
  constexpr int kMostBars = 14;
  int in_decade = 20;
  int first = 0;
  int last = 0;
  for (const int n : {20, 10, 5, 2, 1}) {
    in_decade = n;
    first = static_cast<int>(std::ceil(n * std::log10(pairs.front()[0]) - 1e-9));
    last = static_cast<int>(std::ceil(n * std::log10(pairs.back()[0]) - 1e-9));
    if (last - first < kMostBars) break;
  }
  std::vector<LatencyBar> bars;
  for (int i = first; i <= last; ++i) {
    const double step = 1.0 / in_decade;
    bars.push_back({.above = std::pow(10, (i - 1) * step), .up_to = std::pow(10, i * step)});
  }
  std::size_t bar = 0;
  for (const auto& [up_to, requests] : pairs) {
    while (bar + 1 < bars.size() && up_to > bars[bar].up_to * (1 + 1e-9)) ++bar;
    bars[bar].requests += requests;
  }
  return bars;
}

/// Writes the name of each percentile beside the bar in which it lies. A percentile that equals the
/// largest latency gets no mark. Returns the first bar that lies completely beyond the p99.
std::size_t mark_percentiles(std::vector<LatencyBar>& bars) {
  constexpr std::array<std::pair<double, const char*>, 6> kShares{{{0.5, "p50"},
                                                                   {0.9, "p90"},
                                                                   {0.95, "p95"},
                                                                   {0.99, "p99"},
                                                                   {0.999, "p99.9"},
                                                                   {0.9999, "p99.99"}}};
  double all = 0;
  for (const LatencyBar& b : bars) all += b.requests;
  std::size_t slow = bars.size();
  for (const auto& [share, name] : kShares) {
    const auto rank = static_cast<double>(percentile_rank(share, static_cast<std::uint64_t>(all)));
    if (rank >= all) break;
    std::size_t at = 0;
    for (double seen = bars[0].requests; seen < rank; seen += bars[at].requests) ++at;
    bars[at].marks += fmt::format("{}{}", bars[at].marks.empty() ? "" : " ", name);
    if (share == 0.99) slow = at + 1;
  }
  return slow;
}

/// Whose latencies the chart shows: the name of the operation if there was only one, else "all
/// requests".
std::string whose(const nlohmann::ordered_json& metrics) {
  std::string one;
  for (const auto& [name, op] : metrics.at("ops").items()) {
    if (op.at("offered").get<double>() <= 0) continue;
    if (!one.empty()) return "all requests";
    one = name;
  }
  return one;
}

}  // namespace

std::string latency_chart(const nlohmann::ordered_json& metrics, const Terminal& t) {
  const nlohmann::ordered_json::json_pointer at{"/requests/latency_us/histogram"};
  if (!metrics.contains(at)) return {};
  const auto pairs = metrics.at(at).get<LatencyPairs>();
  const auto failed = metrics.at("/requests/failed/total"_json_pointer).get<double>();
  std::vector<LatencyBar> bars;
  if (!pairs.empty()) bars = bars_of(pairs);
  if (failed > 0) bars.push_back({.up_to = INFINITY, .requests = failed});
  if (bars.empty()) return {};
  const std::size_t slow = mark_percentiles(bars);

  double all = 0;
  double most = 0;
  for (const LatencyBar& b : bars) {
    all += b.requests;
    most = std::max(most, b.requests);
  }
  constexpr std::size_t kLabel = 6;
  constexpr std::size_t kShare = 8;
  std::size_t marks = 0;
  for (const LatencyBar& b : bars) marks = std::max(marks, b.marks.size());
  const std::size_t width = t.width - 2 - kLabel - 2 - 1 - kShare - 2 - marks;
  std::string lines = heading(t, fmt::format("How long {} took", whose(metrics)));
  for (std::size_t i = 0; i < bars.size(); ++i) {
    const LatencyBar& b = bars[i];
    const std::string drawn = bar(b.requests / most, width, t.utf8);
    const std::string gap(width - display_width(drawn), ' ');
    const Ink ink = std::isinf(b.up_to) ? Ink::red : (i >= slow ? Ink::yellow : Ink::green);
    std::string line =
        fmt::format("  {:>{}}  {}{} {:>{}}  {}", readable_us(b.up_to), kLabel, inked(t, ink, drawn),
                    gap, b.requests > 0 ? readable_percent(b.requests / all) : "", kShare, b.marks);
    line.erase(line.find_last_not_of(' ') + 1);
    lines += line + "\n";
  }
  return lines +
         inked(t, Ink::dim,
               fmt::format("  {:>{}}  a full bar is {} requests", "up to", kLabel,
                           readable_count(most))) +
         "\n";
}

namespace {

/// The shade for loads of up to `up_to` times the mean. The last shade is for all higher loads.
struct Shade {
  double up_to{};
  std::string_view utf8{};
  std::string_view ascii{};
};
constexpr std::array<Shade, 5> kShades{
    {{0.5, " ", " "}, {2, "░", "."}, {4, "▒", "+"}, {8, "▓", "%"}, {INFINITY, "█", "#"}}};

std::string_view sign(const Shade& shade, const Terminal& t) {
  return t.utf8 ? shade.utf8 : shade.ascii;
}

const Shade& shade_of(double times_mean) {
  return *std::ranges::find_if(kShades, [&](const Shade& s) { return times_mean <= s.up_to; });
}

/// Divides the columns of the heat map into spans, each of which becomes a column of the picture.
/// Returns their ends. The picture has at most `room` columns. Each span has enough requests that
/// no place gets twice the mean load by chance alone. Columns that are left over belong to the last
/// span.
std::vector<std::size_t> ends_of_spans(std::size_t columns, double mean, std::size_t room) {
  constexpr double kSure = 25;
  const std::size_t to_fit = (columns + room - 1) / room;
  const auto to_be_sure = static_cast<std::size_t>(std::ceil(std::min(kSure / mean, 1e6)));
  const std::size_t together = std::min(columns, std::max(to_fit, to_be_sure));
  std::vector<std::size_t> ends;
  for (std::size_t end = together; end <= columns; end += together) ends.push_back(end);
  ends.back() = columns;
  return ends;
}

/// For each span of time, the highest load of any of these rows, as a multiple of the mean.
std::vector<double> hottest_of_rows(std::span<const std::vector<double>> rows,
                                    const std::vector<std::size_t>& ends, double mean) {
  std::vector<double> hottest;
  std::size_t from = 0;
  for (const std::size_t end : ends) {
    double most = 0;
    for (const std::vector<double>& row : rows) {
      double sum = 0;
      for (std::size_t c = from; c < end; ++c) sum += row[c];
      most = std::max(most, sum);
    }
    hottest.push_back(most / (mean * static_cast<double>(end - from)));
    from = end;
  }
  return hottest;
}

std::string legend(const Terminal& t) {
  std::string text = "hottest places, times the mean: ";
  for (const Shade& s : kShades) {
    if (s.up_to < 1) continue;
    text += std::isinf(s.up_to) ? fmt::format("{} more", sign(s, t))
                                : fmt::format("{} up to {:g}, ", sign(s, t), s.up_to);
  }
  return text;
}

}  // namespace

std::string heat_strip(const nlohmann::ordered_json& metrics, const Terminal& t) {
  constexpr std::size_t kLines = 10;
  constexpr std::size_t kMargin = 7;  // "  90%  "
  const nlohmann::ordered_json::json_pointer at{"/heatmap/requests"};
  if (!metrics.contains(at)) return {};
  const auto rows = metrics.at(at).get<std::vector<std::vector<double>>>();
  double mean = 0;
  for (const std::vector<double>& row : rows) {
    for (const double n : row) mean += n / static_cast<double>(rows.size() * row.size());
  }
  if (mean <= 0 || rows.size() < kLines) return {};
  const std::size_t columns = rows[0].size();
  const std::size_t room = t.width - kMargin;
  const std::vector<std::size_t> ends = ends_of_spans(columns, mean, room);
  const std::size_t wide = room / ends.size();

  std::string lines;
  double hottest = 0;
  for (std::size_t line = 0; line < kLines; ++line) {
    const std::size_t first = line * rows.size() / kLines;
    const std::size_t last = (line + 1) * rows.size() / kLines;
    lines += fmt::format("  {:>2}%  ", line * 100 / kLines);
    for (const double times :
         hottest_of_rows(std::span{rows}.subspan(first, last - first), ends, mean)) {
      hottest = std::max(hottest, times);
      for (std::size_t i = 0; i < wide; ++i) lines += sign(shade_of(times), t);
    }
    lines += "\n";
  }
  if (hottest <= 2) return {};
  const double end_s =
      metrics.at("/heatmap/column_s"_json_pointer).get<double>() * static_cast<double>(columns);
  const std::string end = end_s < 3600 ? readable_us(end_s * 1e6) : readable_seconds(end_s);
  const std::string axis = fmt::format("{:{}}0s{:>{}}", "", kMargin, end, ends.size() * wide - 2);
  return heading(t, "Requests by place in the key space, over time") + lines +
         inked(t, Ink::dim, fmt::format("{}\n{}", axis, wrapped(legend(t), t.width, 2))) + "\n";
}

std::string waterfall(const nlohmann::ordered_json& steps, const Terminal& t) {
  struct Step {
    std::string words;
    double begin_us{};
    double took_us{};
  };
  std::vector<Step> shown;
  double whole_us = 0;
  std::size_t label = 0;
  for (const auto& step : steps) {
    const double begin_us = step.at("begin_us").get<double>();
    whole_us = step.at("end_us").get<double>();
    shown.push_back({step.at("words").get<std::string>(), begin_us, whole_us - begin_us});
    label = std::max(label, shown.back().words.size());
  }
  constexpr std::size_t kMostSteps = 12;
  std::ranges::stable_sort(shown, std::greater{}, &Step::took_us);
  shown.resize(std::min(shown.size(), kMostSteps));
  std::ranges::stable_sort(shown, {}, &Step::begin_us);

  const std::size_t margin = label + 13;  // the words, and the time with its spaces
  const std::size_t width = std::clamp(t.width, margin + 4, margin + 50) - margin;
  std::string lines;
  for (const Step& s : shown) {
    const auto column = [&](double us) {
      return static_cast<std::size_t>(us / whole_us * static_cast<double>(width) + 0.5);
    };
    const std::size_t from = std::min(column(s.begin_us), width - 1);
    const std::size_t columns = std::min(column(s.took_us), width - from);
    const std::string drawn = columns > 0 ? bar(1, columns, t.utf8) : t.utf8 ? "▏" : "|";
    lines += fmt::format("  {:<{}}  {:>7}  {:{}}{}\n", s.words, label, readable_us(s.took_us), "",
                         from, inked(t, Ink::yellow, drawn));
  }
  if (shown.size() == steps.size()) return lines;
  return lines + fmt::format("  These are the longest of {} steps.\n", steps.size());
}

}  // namespace shardsim
