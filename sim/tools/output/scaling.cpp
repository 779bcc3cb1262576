#include "sim/tools/output/scaling.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>

#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/tools/output/reason.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

using PointsBySize = std::map<double, std::vector<std::size_t>>;

/// Empty unless every point has a number for the setting, and a measured max throughput.
PointsBySize points_by_size(const Ranking& ranking, const std::string& setting) {
  PointsBySize by_size;
  for (std::size_t p = 0; p < ranking.points.size(); ++p) {
    const std::string* json = selected_value(ranking.points[p].values, setting);
    const auto size =
        json == nullptr ? std::nullopt : parse_any_quantity(parse_json(*json, "size"));
    if (!size || !ranking.points[p].runs[0]->throughput) return {};
    by_size[size->value].push_back(p);
  }
  return by_size;
}

bool has_one_value_per_size(const Ranking& ranking, const PointsBySize& by_size,
                            const Selection::value_type& example) {
  const auto value_of = [&](std::size_t point) {
    const std::string* json = selected_value(ranking.points[point].values, example.first);
    return json == nullptr ? "" : *json;
  };
  return std::ranges::all_of(by_size, [&](const auto& size) {
    return std::ranges::adjacent_find(size.second, std::not_equal_to{}, value_of) ==
           size.second.end();
  });
}

/// Why the larger of two clusters has less max throughput per node.
class ScalingLimit {
 public:
  ScalingLimit(const PointRuns& small, const PointRuns& large, double nodes, double growth)
      : small_(small),
        large_(large),
        before_(*small.runs[0]->throughput),
        after_(*large.runs[0]->throughput),
        nodes_(nodes),
        growth_(growth) {}

  std::string text() const {
    // Random placement alone costs about a fifth per tenfold growth.
    const double min_efficiency = std::max(0.5, 1 - 0.25 * std::log10(growth_));
    const double efficiency = large_.mean(kMaxThroughput) / small_.mean(kMaxThroughput) / growth_;
    if (std::isnan(efficiency)) return "-";
    if (efficiency >= std::min(min_efficiency, 0.9)) return "none yet";
    if (!after_.burst_of.empty())
      return fmt::format("errors after rare {} requests", after_.burst_of);
    const ResourceDescription& resource = after_.demand.bottleneck();
    if (resource.kind == ResourceKind::consumer) return "the consumer of one log partition";
    if (!resource.setting.empty() || resource.kind == ResourceKind::row_lock)
      return resource.phrase();
    const ResourceDemand& from = before_.demand.resources[resource.kind];
    const ResourceDemand& to = after_.demand.resources[resource.kind];
    const double work = to.mean_s * growth_ / from.mean_s;
    const double imbalance = to.max_s / to.mean_s / (from.max_s / from.mean_s);
    const double unexplained = 1 / (efficiency * work * imbalance);
    if (unexplained > std::max(work, imbalance))
      return fmt::format("{}, at {:.0f}% load", resource.phrase(),
                         100 * after_.rate * after_.requests_per_op * to.max_s);
    return work > imbalance ? growing_operation(from, to) : hot_spot(to.max_s / to.mean_s);
  }

 private:
  /// The scatter-gather that adds most subrequests, or else the operation whose work grows most.
  std::string growing_operation(const ResourceDemand& from, const ResourceDemand& to) const {
    if (to.by_operation_s.empty()) return "more work per request";
    const auto path = [](const auto& part) {
      return "/metrics/ops/" + escape_pointer_segment(part.first);
    };
    const auto fan_out = [&](const PointRuns& design, const auto& part) {
      return design.mean(path(part) + "/partitions_touched");
    };
    const auto extra_subrequests = [&](const auto& part) {
      return std::fmax(
          share_of_requests(large_, path(part)) * (fan_out(large_, part) - fan_out(small_, part)),
          0);
    };
    const auto& widest = *std::ranges::max_element(to.by_operation_s, {}, extra_subrequests);
    if (extra_subrequests(widest) >= 0.5 &&
        fan_out(large_, widest) >= 1.5 * fan_out(small_, widest))
      return fmt::format("scatter-gather: {}, fan-out {}", widest.first,
                         format_fan_out(fan_out(large_, widest)));
    const auto extra_s = [&](const auto& part) {
      const auto earlier = from.by_operation_s.find(part.first);
      return part.second * growth_ - (earlier == from.by_operation_s.end() ? 0 : earlier->second);
    };
    return "more work per " + std::ranges::max_element(to.by_operation_s, {}, extra_s)->first;
  }

  /// A key or partition explains an imbalance if it has a quarter of the most loaded node's share.
  /// Below 2x, it has been spread out, and any other key may be on that node.
  std::string hot_spot(double imbalance) const {
    const double min_share = imbalance < 2 ? HUGE_VAL : imbalance / nodes_ / 4;
    const double key = large_.mean("/metrics/hotspot/key/hottest/0/share");
    const double partition = large_.mean("/metrics/hotspot/partition/hottest/0/share");
    if (key >= min_share && key >= partition / 2)
      return fmt::format("hot key: {} of the requests", format_percent(key));
    if (partition >= min_share && partition >= 2 / nodes_)
      return fmt::format("hot partition: {} of the requests", format_percent(partition));
    return fmt::format("uneven load: {}x max/mean", format_value("", imbalance));
  }

  const PointRuns& small_;
  const PointRuns& large_;
  const MeasuredThroughput& before_;
  const MeasuredThroughput& after_;
  double nodes_;
  double growth_;
};

}  // namespace

Scaling scaling_of(const Ranking& ranking, const DesignNames& names) {
  if (ranking.metric != kMaxThroughput) return {};
  const bool has_shards = selected_value(ranking.points[0].values, "/cluster/shards") != nullptr;
  Scaling scaling{has_shards ? "/cluster/shards" : "/cluster/nodes"};
  const PointsBySize by_size = points_by_size(ranking, scaling.setting);
  if (by_size.size() < 2) return {};
  const auto grows = [&](const Selection::value_type& value) {
    return value.first == scaling.setting || (ranking.criteria.is_condition(value.first) &&
                                              has_one_value_per_size(ranking, by_size, value));
  };
  std::map<Selection, ScalingSeries> by_design;
  for (const auto& [size, points] : by_size) {
    scaling.sizes.push_back(size);
    for (const std::size_t p : points) {
      Selection design;
      Selection of_size;
      for (const auto& value : ranking.points[p].values)
        (grows(value) ? of_size : design).push_back(value);
      by_design[design].points.push_back(p);
      by_design[design].name = design.empty() ? "this design" : names.name(p, of_size);
    }
  }
  for (auto& [design, series] : by_design) {
    if (series.points.size() != by_size.size()) return {};
    scaling.series.push_back(std::move(series));
  }
  std::ranges::stable_sort(scaling.series, std::greater{}, [&](const ScalingSeries& series) {
    return std::fmax(ranking.points[series.points.back()].mean(kMaxThroughput), 0);
  });
  return scaling;
}

DataTable scaling_table(const Ranking& ranking, const Scaling& scaling) {
  constexpr std::size_t kMaxRows = 12;
  if (scaling.series.empty() || scaling.series.size() > kMaxRows) return {};
  const std::vector<double>& sizes = scaling.sizes;
  const double growth = sizes.back() / sizes.front();
  DataTable table{{{fmt::format("{:.0f} to {:.0f} {}", sizes.front(), sizes.back(),
                                scaling.setting.substr(scaling.setting.rfind('/') + 1))},
                   {"efficiency", Align::right},

                   {"bottleneck"}}};
  for (const ScalingSeries& series : scaling.series) {
    const PointRuns& largest = ranking.points[series.points.back()];
    const Estimate speedup =
        ratio_of(largest.series(kMaxThroughput),
                 ranking.points[series.points.front()].series(kMaxThroughput), ranking.alpha);
    const Estimate efficiency{speedup.value / growth, speedup.within / growth, speedup.low / growth,
                              speedup.high / growth};
    const ScalingLimit limit{ranking.points[series.points[sizes.size() - 2]], largest, sizes.back(),
                             sizes.back() / sizes[sizes.size() - 2]};
    constexpr const char* kAnyShare = kMaxCpu;
    table.rows.push_back({series.name, format_estimate(kAnyShare, efficiency), limit.text()});
  }
  return table;
}

}  // namespace shardsim
