#include "sim/tools/output/assumed_costs.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/value_origin.h"
#include "sim/metrics/demand_metrics.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/results/schema_settings.h"

namespace shardsim {

namespace {

struct ChargedCost {
  std::string_view name;
  Duration time;
  double share{};
};

std::vector<ChargedCost> costs_of(const ServiceConfig& service) {
  return {{"coordinate", service.coordinate.mean()},
          {"get", service.get.mean()},
          {"multi_get", service.multi_get.mean()},
          {"put", service.put.mean()},
          {"multi_put", service.multi_put.mean()},
          {"append", service.append.mean()},
          {"scan", service.scan.mean()},
          {"multi_scan", service.multi_scan.mean()},
          {"scan_row", service.scan_row.mean()},
          {"read_kib", service.read_kib},
          {"write_kib", service.write_kib},
          {"stream", service.stream.mean()}};
}

bool is_stated_by_user(const JsonValue& config, std::string_view cost) {
  const JsonValue* time = value_at(config, fmt::format("{}/{}", kServiceTimesSetting, cost));
  if (time == nullptr) return cost == "append" && is_stated_by_user(config, "put");
  return origin_of(*time).source != ValueSource::problem;
}

}  // namespace

std::vector<Assumption> assumed_costs(const SetupSettings& setup, const MetricValues& run) {
  constexpr double kLargeShare = 0.1;
  constexpr std::size_t kDecisiveCosts = 2;
  const ConfigFile& config = setup.config();
  if (has_measured_costs(config.points[0].config) || setup.is_swept(kServiceTimesSetting) ||
      setup.is_swept("/cluster/node/database") ||
      (config.resolution && value_at(config.resolution->first.config, kNodeRateSetting) != nullptr))
    return {};
  std::vector<ChargedCost> costs = costs_of(setup.scenario().cluster.node.service);
  // Demand omits the streaming of moves, and no cost matters to a cluster that lacks space.
  const auto share_of = [&](std::string_view cost) {
    return run.find(cost_share_metric(cost)).value_or(0);
  };
  const bool lacks_space = description_of(run.needs().highest().resource).is_space();
  for (ChargedCost& cost : costs) {
    if (cost.name != "stream" && !lacks_space && share_of(cost.name) > 0)
      cost.share = share_of(cost.name) / (1 - share_of("stream"));
  }
  std::ranges::stable_sort(costs, std::greater{}, &ChargedCost::share);
  std::vector<Assumption> all;
  for (const auto& [name, time, share] : costs) {
    if (time == Duration{0} || is_stated_by_user(config.points[0].config, name)) continue;
    Assumption cost{fmt::format("service.{}={}", name, text_of(time)), kServiceTimesSetting,
                    Relevance::routine};
    if (share >= kLargeShare) {
      cost.text += fmt::format(" ({:.0f}%{})", 100 * share, all.empty() ? " of the CPU" : "");
      cost.relevance = all.size() < kDecisiveCosts ? Relevance::decisive : Relevance::likely;
    }
    all.push_back(std::move(cost));
  }
  return all;
}

}  // namespace shardsim
