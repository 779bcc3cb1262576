#include "sim/tools/output/charts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <span>

#include "sim/config/readable.h"
#include "sim/metrics/histogram.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

constexpr const char* kNodeLoads = "/metrics/hotspot/served/loads";

/// A bar of the chart: the requests above the previous bar, up to `up_to` microseconds.
struct LatencyBar {
  double up_to{};
  double requests{};
  std::string marks{};
};

/// The "histogram" of a result: per bucket, its upper bound in microseconds and its count.
using LatencyPairs = std::vector<std::array<double, 2>>;

/// Merges the buckets into bars on the finest log scale that needs at most 14 bars.
std::vector<LatencyBar> latency_histogram_bars(const LatencyPairs& pairs) {
  constexpr int kMaxLatencyBars = 14;
  std::vector<LatencyBar> bars;
  for (const int per_decade : {20, 10, 5, 2, 1}) {
    const auto step = [&](double us) { return std::ceil(per_decade * std::log10(us) - 1e-9); };
    bars.clear();
    for (double i = step(pairs.front()[0]); i <= step(pairs.back()[0]); ++i) {
      bars.push_back({.up_to = std::pow(10, i * (1.0 / per_decade))});
    }
    if (std::ssize(bars) <= kMaxLatencyBars) break;
  }
  std::size_t bar = 0;
  for (const auto& [up_to, requests] : pairs) {
    while (bar + 1 < bars.size() && up_to > bars[bar].up_to * (1 + 1e-9)) ++bar;
    bars[bar].requests += requests;
  }
  return bars;
}

/// Marks the bar of each percentile, unless that is the maximum. Returns the first bar above p99.
std::size_t label_bars_with_percentiles(std::vector<LatencyBar>& bars, double total_requests) {
  std::size_t slow = bars.size();
  for (const double share : {0.5, 0.9, 0.95, 0.99, 0.999, 0.9999}) {
    const auto rank =
        static_cast<double>(percentile_rank(share, static_cast<std::uint64_t>(total_requests)));
    if (rank >= total_requests) break;
    std::size_t at = 0;
    for (double seen = bars[0].requests; seen < rank; seen += bars[at].requests) ++at;
    bars[at].marks += fmt::format("{}p{:g}", bars[at].marks.empty() ? "" : " ", 100 * share);
    if (share == 0.99) slow = at + 1;
  }
  return slow;
}

/// The name of the only operation with requests, or "all requests".
std::string charted_operation_name(const nlohmann::ordered_json& metrics) {
  std::string one;
  for (const auto& [name, op] : metrics.at("ops").items()) {
    if (op.at("offered").get<double>() <= 0) continue;
    if (!one.empty()) return "all requests";
    one = name;
  }
  return one;
}

/// The character for a cell of the heat map.
std::string_view heat_map_shade(double load_over_mean, bool utf8) {
  constexpr std::array kUpperBounds{0.5, 2.0, 4.0, 8.0};
  constexpr std::array kBlocks{" ", "░", "▒", "▓", "█"};
  const auto level = static_cast<std::size_t>(
      std::ranges::lower_bound(kUpperBounds, load_over_mean) - kUpperBounds.begin());
  return utf8 ? kBlocks[level] : std::string_view{" .+%#"}.substr(level, 1);
}

/// Groups the heat map's columns into at most `max_buckets` time spans, and returns their ends.
/// Each span has enough requests that no cell reaches twice the mean by chance. The last takes the
/// remainder.
std::vector<std::size_t> heat_map_time_bucket_ends(std::size_t columns,
                                                   double mean_requests_per_cell,
                                                   std::size_t max_buckets) {
  constexpr double kMinRequestsPerCell = 25;
  const std::size_t to_fit = (columns + max_buckets - 1) / max_buckets;
  const auto against_noise = static_cast<std::size_t>(
      std::ceil(std::min(kMinRequestsPerCell / mean_requests_per_cell, 1e6)));
  const std::size_t per_span = std::min(columns, std::max(to_fit, against_noise));
  std::vector<std::size_t> ends;
  for (std::size_t end = per_span; end <= columns; end += per_span) ends.push_back(end);
  ends.back() = columns;
  return ends;
}

/// For each span of time, the highest load of any of these rows, as a multiple of the mean.
std::vector<double> peak_load_per_time_bucket(std::span<const std::vector<double>> rows,
                                              const std::vector<std::size_t>& ends, double mean) {
  std::vector<double> hottest;
  std::size_t from = 0;
  for (const std::size_t end : ends) {
    double peak = 0;
    for (const std::vector<double>& row : rows) {
      double sum = 0;
      for (std::size_t c = from; c < end; ++c) sum += row[c];
      peak = std::max(peak, sum);
    }
    hottest.push_back(peak / (mean * static_cast<double>(end - from)));
    from = end;
  }
  return hottest;
}

}  // namespace

std::string latency_chart(const nlohmann::ordered_json& metrics, const Terminal& terminal) {
  const nlohmann::ordered_json::json_pointer at{"/requests/latency_us/histogram"};
  if (!metrics.contains(at)) return {};
  const auto pairs = metrics.at(at).get<LatencyPairs>();
  const auto failed = metrics.at("/requests/failed/total"_json_pointer).get<double>();
  std::vector<LatencyBar> bars =
      pairs.empty() ? std::vector<LatencyBar>{} : latency_histogram_bars(pairs);
  if (failed > 0) bars.push_back({.up_to = INFINITY, .requests = failed});
  if (bars.empty()) return {};
  double all = 0;
  for (const LatencyBar& b : bars) all += b.requests;
  const std::size_t slow = label_bars_with_percentiles(bars, all);

  const double peak = std::ranges::max(bars, {}, &LatencyBar::requests).requests;
  const std::size_t label = std::max<std::size_t>(6, readable_us(bars.back().up_to).size());
  constexpr std::size_t kShare = 8;
  std::size_t marks = 0;
  for (const LatencyBar& b : bars) marks = std::max(marks, b.marks.size());
  const std::size_t width = terminal.width - 2 - label - 2 - 1 - kShare - 2 - marks;
  std::string lines =
      format_heading(terminal, fmt::format("Latency of {}", charted_operation_name(metrics)));
  for (std::size_t i = 0; i < bars.size(); ++i) {
    const LatencyBar& b = bars[i];
    const std::string drawn = format_horizontal_bar(b.requests / peak, width, terminal.utf8);
    const std::string gap(width - display_width(drawn), ' ');
    const Ink ink = std::isinf(b.up_to) ? Ink::red : (i >= slow ? Ink::yellow : Ink::green);
    std::string line =
        fmt::format("  {:>{}}  {}{} {:>{}}  {}", readable_us(b.up_to), label,
                    with_text_style(terminal, ink, drawn), gap,
                    b.requests > 0 ? format_percent(b.requests / all) : "", kShare, b.marks);
    line.erase(line.find_last_not_of(' ') + 1);
    lines += line + "\n";
  }
  const std::string legend =
      fmt::format("   up to  a full bar is {} requests", readable_count(peak));
  return lines + with_text_style(terminal, Ink::dim, legend) + "\n";
}

std::string format_key_heat_map(const nlohmann::ordered_json& metrics, const Terminal& terminal) {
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
  const std::size_t room = terminal.width - kMargin;
  const std::vector<std::size_t> ends = heat_map_time_bucket_ends(columns, mean, room);
  const std::size_t wide = room / ends.size();

  std::string lines;
  double hottest = 0;
  for (std::size_t line = 0; line < kLines; ++line) {
    const std::size_t first = line * rows.size() / kLines;
    const std::size_t last = (line + 1) * rows.size() / kLines;
    lines += fmt::format("  {:>2}%  ", line * 100 / kLines);
    for (const double times :
         peak_load_per_time_bucket(std::span{rows}.subspan(first, last - first), ends, mean)) {
      hottest = std::max(hottest, times);
      for (std::size_t i = 0; i < wide; ++i) lines += heat_map_shade(times, terminal.utf8);
    }
    lines += "\n";
  }
  if (hottest <= 2) return {};
  const double end_s =
      metrics.at("/heatmap/column_s"_json_pointer).get<double>() * static_cast<double>(columns);
  const std::string axis =
      fmt::format("{:{}}0s{:>{}}", "", kMargin, format_duration(end_s), ends.size() * wide - 2);
  std::string legend = "peak load as a multiple of the mean: ";
  for (const int n : {2, 4, 8})
    legend += fmt::format("{} up to {}, ", heat_map_shade(n, terminal.utf8), n);
  legend += fmt::format("{} more", heat_map_shade(INFINITY, terminal.utf8));
  return format_heading(terminal, "Requests by key range over time") + lines +
         with_text_style(terminal, Ink::dim, axis + "\n" + wrap_text(legend, terminal.width, 2)) +
         "\n";
}

std::string format_waterfall_chart(const nlohmann::ordered_json& steps, const Terminal& terminal) {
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
  constexpr std::size_t kMaxSteps = 12;
  std::ranges::stable_sort(shown, std::greater{}, &Step::took_us);
  shown.resize(std::min(shown.size(), kMaxSteps));
  std::ranges::stable_sort(shown, {}, &Step::begin_us);

  const std::size_t margin = label + 13;  // the words, and the time with its spaces
  const std::size_t width = std::clamp(terminal.width, margin + 4, margin + 50) - margin;
  std::string lines;
  for (const Step& s : shown) {
    const auto column = [&](double us) {
      return static_cast<std::size_t>(us / whole_us * static_cast<double>(width) + 0.5);
    };
    const std::size_t from = std::min(column(s.begin_us), width - 1);
    const std::size_t columns = std::min(column(s.took_us), width - from);
    std::string drawn = format_horizontal_bar(1, columns, terminal.utf8);
    if (drawn.empty()) drawn = terminal.utf8 ? "▏" : "|";
    lines += fmt::format("  {:<{}}  {:>7}  {:{}}{}\n", s.words, label, readable_us(s.took_us), "",
                         from, with_text_style(terminal, Ink::yellow, drawn));
  }
  if (shown.size() == steps.size()) return lines;
  return lines + fmt::format("  The {} longest of {} steps\n", shown.size(), steps.size());
}

std::vector<LoadBar> node_load_bars(std::vector<double> loads, bool by_node_id) {
  constexpr std::size_t kMaxBars = 20;
  std::vector<LoadBar> bars;
  if (loads.empty() || (loads.size() <= kMaxBars && by_node_id)) {
    for (const double load : loads) bars.push_back({fmt::format("node {}", bars.size()), load});
    return bars;
  }
  std::ranges::sort(loads);
  constexpr std::array kLabels{"max", "p99", "p95", "p90", "p75", "median", "p25", "p10", "min"};
  for (const double q : {1.0, 0.99, 0.95, 0.9, 0.75, 0.5, 0.25, 0.1, 0.0}) {
    const double rank = q * static_cast<double>(loads.size() - 1) + 0.5;
    bars.push_back({kLabels[bars.size()], loads[static_cast<std::size_t>(rank)]});
  }
  return bars;
}

std::string utilization_chart(const MetricValues& metrics, const Terminal& terminal) {
  const std::vector<LoadBar> bars = node_load_bars(
      metrics.number_list(kNodeLoads), metrics.text("/metrics/hotspot/served/loads_by") == "id");
  if (bars.empty()) return {};
  std::size_t label = 0;
  for (const LoadBar& b : bars) label = std::max(label, b.label.size());
  const double peak = std::ranges::max(bars, {}, &LoadBar::load).load;
  const std::size_t width = std::min<std::size_t>(50, terminal.width - label - 14);
  // The scale does not simply end at the hottest node's load. That node would then look busy even
  // in an idle cluster.
  double whole = 1;
  for (const double share : {0.5, 0.2, 0.1, 0.05, 0.02, 0.01}) {
    if (peak <= share) whole = share;
  }
  std::string lines = format_heading(
      terminal, wrap_text(fmt::format("CPU utilization by node (a full bar is {:g}%)", 100 * whole),
                          terminal.width));
  for (const LoadBar& b : bars) {
    const std::string drawn = format_horizontal_bar(b.load / whole, width, terminal.utf8);
    const Ink ink = b.load > 0.95 ? Ink::red : (b.load > 0.8 ? Ink::yellow : Ink::green);
    lines += fmt::format("  {:<{}}  {} {}\n", b.label, label, with_text_style(terminal, ink, drawn),
                         readable_percent(b.load));
  }
  return lines;
}

std::string_view utilization_character(double utilization, bool utf8) {
  static constexpr std::array<std::string_view, 8> kHeights{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  static constexpr std::string_view kDigits = "0123456789";
  const double share = std::clamp(utilization, 0.0, 1.0);
  if (!utf8)
    return kDigits.substr(std::min<std::size_t>(static_cast<std::size_t>(share * 10), 9), 1);
  return kHeights.at(std::min<std::size_t>(static_cast<std::size_t>(share * 8), 7));
}

std::string utilization_sparkline(const MetricValues& metrics) {
  constexpr std::size_t kMaxColumns = 24;
  const std::vector<double> loads = metrics.number_list("/metrics/hotspot/node/loads");
  const std::size_t together = (loads.size() + kMaxColumns - 1) / kMaxColumns;
  std::string line;
  for (std::size_t i = 0; i < loads.size(); i += together) {
    const auto nodes = std::span{loads}.subspan(i, std::min(together, loads.size() - i));
    line += utilization_character(std::ranges::max(nodes), true);
  }
  return line;
}

}  // namespace shardsim
