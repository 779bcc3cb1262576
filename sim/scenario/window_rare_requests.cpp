#include "sim/scenario/window_rare_requests.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <utility>

#include "sim/metrics/design_checks.h"
#include "sim/scenario/demand.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/time_scales.h"

namespace shardsim {

namespace {

constexpr double kShareOfTimeInTail = 0.01;
/// A window that expects this many requests has none in under 1% of the runs.
constexpr double kEnoughRequests = 5;
/// The estimate of a burst's errors omits imbalance and chance. In six feeds of 4 to 24 nodes,
/// simulated bursts caused 0.9 to 2.3 times as many.
constexpr double kBurstErrorMargin = 1.5;

double mean_cpu_s(const RequestDemand& demand) {
  double sum = 0;
  for (const auto& part : demand.resources[ResourceKind::cpu].by_operation_s) sum += part.second;
  return sum;
}

/// A flush without a cache must equal normal load, whose result it shares.
bool is_cell_under_normal_load(const Scenario& scenario, const Workload& workload) {
  const auto is_flush = [](const EventConfig& event) { return !event.flush_caches.empty(); };
  return scenario.challenge.on && workload.needs_every_request().empty() &&
         std::ranges::all_of(scenario.events, is_flush) && time_scales_of(scenario).changes.empty();
}

}  // namespace

WindowRareRequests rare_requests_of_window(const Scenario& scenario, const Workload& workload) {
  if (!is_cell_under_normal_load(scenario, workload)) return {};
  const double rate = workload.mean_rate().per_second;
  const double requests = rate * seconds(scenario.duration - scenario.warmup);
  // The workload itself sends batch work in every such window.
  const std::vector<RequestClass> all = workload.request_classes();
  const auto is_batch = [&](const RequestClass& c) {
    return scenario.operations()[c.operation.index()].is_batch;
  };
  if (std::ranges::none_of(all, [&](const RequestClass& c) {
        return c.share > 0 && c.share < kRareShare && c.share * requests < kEnoughRequests &&
               !is_batch(c);
      }))
    return {};

  RequestDemand demand = survey_demand(scenario);
  std::vector<RareClass>& classes = demand.rare_classes;
  std::erase_if(classes, [&](const RareClass& c) { return is_batch(all[c.index]); });
  std::vector<std::size_t> by_cost(classes.size());
  std::iota(by_cost.begin(), by_cost.end(), std::size_t{0});
  std::ranges::stable_sort(by_cost, std::greater{},
                           [&](std::size_t i) { return classes[i].burst_s; });
  double busy_share = 0;
  double failing_share = 0;
  double expected = 0;
  for (const std::size_t i : by_cost) {
    const RareClass& c = classes[i];
    expected += c.share * requests;
    if (expected >= kEnoughRequests) break;
    const double busy = c.share * rate * c.recovery_time_s(rate * mean_cpu_s(demand));
    busy_share += busy;
    // Requests fail while the queue is longer than the timeout.
    failing_share += busy * std::max(1 - seconds(scenario.clients.timeout) / c.burst_s, 0.0);
    if (busy_share < kShareOfTimeInTail && kBurstErrorMargin * failing_share < kUsualFailures)
      continue;
    const auto burst = c.is_expected_among(requests) ? std::nullopt : std::optional{i};
    return {std::move(classes), burst};
  }
  return {};
}

}  // namespace shardsim
