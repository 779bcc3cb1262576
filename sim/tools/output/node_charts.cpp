#include "sim/tools/output/node_charts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "sim/config/readable.h"

namespace shardsim {

namespace {

std::vector<double> node_utilizations(const MetricValues& metrics) {
  std::vector<double> loads;
  for (const auto& load : metrics.json("/metrics/hotspot/node/loads")) {
    loads.push_back(load.is_number() ? load.get<double>() : 0);
  }
  return loads;
}

struct LoadBar {
  std::string label;
  double load{};
};

/// One bar for each node if there are at most 20. Otherwise there are bars for the hottest node and
/// for quantiles.
std::vector<LoadBar> load_bars(const MetricValues& metrics) {
  std::vector<LoadBar> bars;
  std::vector<double> loads = node_utilizations(metrics);
  if (loads.empty()) return bars;
  constexpr std::size_t kMaxBars = 20;
  if (loads.size() <= kMaxBars && metrics.text("/metrics/hotspot/node/loads_by") == "id") {
    for (std::size_t i = 0; i < loads.size(); ++i) {
      bars.push_back({fmt::format("node {}", i), loads[i]});
    }
    return bars;
  }
  std::ranges::sort(loads);
  const auto quantile = [&](double q) {
    return loads[static_cast<std::size_t>(q * static_cast<double>(loads.size() - 1) + 0.5)];
  };
  bars.push_back({"max", loads.back()});
  for (const auto& [label, q] :
       {std::pair{"p99", 0.99}, std::pair{"p95", 0.95}, std::pair{"p90", 0.9},
        std::pair{"p75", 0.75}, std::pair{"median", 0.5}, std::pair{"p25", 0.25},
        std::pair{"p10", 0.1}}) {
    bars.push_back({label, quantile(q)});
  }
  bars.push_back({"min", loads.front()});
  return bars;
}

}  // namespace

std::string utilization_chart(const MetricValues& metrics, const Terminal& terminal) {
  const std::vector<LoadBar> bars = load_bars(metrics);
  if (bars.empty()) return {};
  std::size_t label = 0;
  double most = 0;
  for (const LoadBar& b : bars) {
    label = std::max(label, b.label.size());
    most = std::max(most, b.load);
  }
  const std::size_t width = std::min<std::size_t>(50, terminal.width - label - 14);
  // The scale does not simply end at the hottest node's load. That node would then look busy even
  // in an idle cluster.
  double whole = 1;
  for (const double share : {0.5, 0.2, 0.1, 0.05, 0.02, 0.01}) {
    if (most <= share) whole = share;
  }
  std::string lines = heading(
      terminal, wrapped(fmt::format("CPU utilization by node (a full bar is {:g}%)", 100 * whole),
                        terminal.width));
  for (const LoadBar& b : bars) {
    const std::string drawn = bar(b.load / whole, width, terminal.utf8);
    const Ink ink = b.load > 0.95 ? Ink::red : (b.load > 0.8 ? Ink::yellow : Ink::green);
    lines += fmt::format("  {:<{}}  {} {}\n", b.label, label, inked(terminal, ink, drawn),
                         readable_percent(b.load));
  }
  return lines;
}

std::string_view utilization_mark(double utilization, bool utf8) {
  static constexpr std::array<std::string_view, 8> kHeights{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  static constexpr std::string_view kDigits = "0123456789";
  const double share = std::clamp(utilization, 0.0, 1.0);
  if (!utf8)
    return kDigits.substr(std::min<std::size_t>(static_cast<std::size_t>(share * 10), 9), 1);
  return kHeights.at(std::min<std::size_t>(static_cast<std::size_t>(share * 8), 7));
}

std::string utilization_sparkline(const MetricValues& metrics, bool utf8) {
  constexpr std::size_t kMaxColumns = 24;
  const std::vector<double> loads = node_utilizations(metrics);
  const std::size_t together = (loads.size() + kMaxColumns - 1) / kMaxColumns;
  std::string line;
  for (std::size_t i = 0; i < loads.size(); i += together) {
    const auto nodes = std::span{loads}.subspan(i, std::min(together, loads.size() - i));
    line += utilization_mark(std::ranges::max(nodes), utf8);
  }
  return line;
}

}  // namespace shardsim
