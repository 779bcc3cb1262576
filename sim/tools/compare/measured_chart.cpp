#include "sim/tools/compare/measured_chart.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/readable.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/report/report_data.h"

namespace shardsim {

std::string measured_chart(const MeasuredFigure& figure, const Terminal& terminal) {
  using Load = MeasuredFigure::Load;
  struct Percentile {
    double Load::*us;
    char line;
    char point;
  };
  constexpr std::array<Percentile, 2> kBoth{{{&Load::p50_us, '.', 'o'}, {&Load::p99_us, '-', 'x'}}};
  const auto known = [](double us) { return us > 0 && std::isfinite(us); };
  double most_rate = 0;
  std::vector<double> all_us;
  for (const auto* loads : {&figure.measured, &figure.predicted}) {
    for (const Load& at : *loads) {
      most_rate = std::max(most_rate, at.rate_per_s);
      for (const Percentile& p : kBoth) {
        if (known(at.*p.us)) all_us.push_back(at.*p.us);
      }
    }
    if (all_us.empty()) return {};
  }
  const auto& curve = figure.predicted;
  if (curve.size() < 2 || curve.front().rate_per_s == curve.back().rate_per_s) return {};

  constexpr std::size_t kRows = 13;
  const std::size_t columns = std::clamp<std::size_t>(terminal.width, 40, 80) - 12;
  const double top = std::log(std::ranges::max(all_us));
  const double each_row = std::max(top - std::log(std::ranges::min(all_us)), 0.1) / (kRows - 1);
  const auto column_of = [&](double rate) {
    return static_cast<std::size_t>(
        std::lround(rate / most_rate * static_cast<double>(columns - 1)));
  };
  std::vector<std::string> rows(kRows, std::string(columns, ' '));
  const auto put = [&](std::size_t column, double us, char sign) {
    if (!known(us)) return;
    rows[static_cast<std::size_t>(std::lround((top - std::log(us)) / each_row))][column] = sign;
  };
  for (const Percentile& p : kBoth) {
    for (std::size_t i = 1; i < curve.size(); ++i) {
      const std::size_t from = column_of(curve[i - 1].rate_per_s);
      const std::size_t to = column_of(curve[i].rate_per_s);
      for (std::size_t c = from; c <= to && from < to; ++c) {
        const double way = static_cast<double>(c - from) / static_cast<double>(to - from);
        put(c, std::pow(curve[i - 1].*p.us, 1 - way) * std::pow(curve[i].*p.us, way), p.line);
      }
    }
  }
  for (const Percentile& p : kBoth) {
    for (const Load& at : figure.measured) put(column_of(at.rate_per_s), at.*p.us, p.point);
  }

  std::string text = heading(terminal, "Latency over load: " + figure.operation);
  for (std::size_t r = 0; r < kRows; ++r) {
    const double us = std::exp(top - each_row * static_cast<double>(r));
    rows[r].erase(rows[r].find_last_not_of(' ') + 1);
    text += fmt::format("{:>9} |{}\n", r % 3 == 0 ? readable_us(us) : "", rows[r]);
  }
  return text + fmt::format("{:>11}{:>{}}\n", 0, readable_count(most_rate) + "/s", columns) +
         wrapped("Predicted: - p99, . p50. Measured: x p99, o p50.", terminal.width, 2) + "\n";
}

std::string measured_report_file(const std::vector<MeasuredFigure>& figures,
                                 const std::string& name) {
  using Written = nlohmann::ordered_json;
  const auto written = [](const std::vector<MeasuredFigure::Load>& loads) {
    Written all = Written::array();
    for (const MeasuredFigure::Load& at : loads) {
      Written one{{"rate_per_s", at.rate_per_s}};
      one["latency_us"]["request"] = {{"p50", json_of_number(at.p50_us)},
                                      {"p99", json_of_number(at.p99_us)}};
      all.push_back(std::move(one));
    }
    return all;
  };
  Written designs = Written::array();
  for (const MeasuredFigure& f : figures) {
    designs.push_back({{"name", f.operation},
                       {"curve", written(f.predicted)},
                       {"measured", written(f.measured)}});
  }
  return report_file_of(
      {{"name", name},
       {"question", "How close are the predicted latencies to the measured ones?"},
       {"answer", ""},
       {"load", {{"bounds", Written::array()}, {"designs", std::move(designs)}}}});
}

}  // namespace shardsim
