#include "workloads/write_batches.h"

#include <algorithm>
#include <memory>

namespace shardsim::workloads {

namespace {

double records_per_request(std::string_view name, std::span<const Operation> operations) {
  const std::optional<OperationId> id = find_operation(operations, name);
  return id ? operations[id->index()].records_per_request : 1;
}

}  // namespace

double requests_per_arrival(const MixConfig& mix, std::span<const Operation> operations) {
  double arrivals = 0;
  double requests = 0;
  for (const auto& [name, share] : mix) {
    arrivals += share;
    requests += share / records_per_request(name, operations);
  }
  return arrivals > 0 ? requests / arrivals : 1;
}

GeneratedConfig in_requests(GeneratedConfig config, std::span<const Operation> operations) {
  if (std::ranges::all_of(operations, [](const auto& o) { return o.records_per_request == 1; }))
    return config;
  const double factor = config.requests_per_arrival = requests_per_arrival(config.mix, operations);
  for (auto& [name, share] : config.mix) share /= records_per_request(name, operations);
  config.arrivals.rate.per_second *= factor;
  config.arrivals.max_rate.per_second *= factor;
  for (RateStep& step : config.arrivals.steps.steps) step.rate.per_second *= factor;
  for (ExtraConfig& extra : config.extra) {
    const double records = records_per_request(extra.operation, operations);
    extra.rate.per_second /= records;
    if (extra.share) *extra.share /= records * factor;
  }
  if (auto& normal = config.history.normal)
    normal = std::make_shared<GeneratedConfig>(in_requests(*normal, operations));
  return config;
}

}  // namespace shardsim::workloads
