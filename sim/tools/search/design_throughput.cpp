#include "sim/tools/search/design_throughput.h"

#include <algorithm>
#include <cmath>

#include "sim/engine/error.h"
#include "sim/plugins/plugin.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

namespace {

/// Whether the run served a rate above a predicted limit without errors. Either the prediction is
/// wrong, or the run is too short for its queues to fill.
bool is_served_above(const RunRecord& record, double limit) {
  return record.metrics[kOfferedRate] > limit && record.metrics[kErrorRate] <= kUsualFailures;
}

}  // namespace

MeasuredThroughput FirstSeeds::measure(const std::string& name, std::uint32_t replication,
                                       const Measure& measure_seed) {
  std::unique_lock entries_lock{mutex_};
  Entry& first = entries_[name];
  entries_lock.unlock();
  std::unique_lock first_lock{first.mutex};
  if (!first.result) first.result = measure_seed(0, nullptr);
  first_lock.unlock();
  if (replication == 0) return *first.result;
  MeasuredThroughput result = measure_seed(replication, &*first.result);
  result.demand.rare_classes = {};
  for (ResourceDemand& resource : result.demand.resources.values) resource.by_operation_s.clear();
  return result;
}

ThroughputNeed throughput_need_of(const ConfigFile& config) {
  if (config.first->challenge.on || config.first->recovery.is_timeline())
    return ThroughputNeed::unavailable;
  if (std::ranges::contains(config.requested_metrics(), kMaxThroughput))
    return ThroughputNeed::named;
  if (config.points.size() <= config.replications) return ThroughputNeed::none;
  return config.rank_by.empty() ? ThroughputNeed::ranking : ThroughputNeed::column;
}

bool skips_max_throughput(const Point& point, ThroughputNeed need) {
  if (need == ThroughputNeed::named) return false;
  return need == ThroughputNeed::ranking ? point.has_controller : !point.stationary;
}

MeasuredThroughput measure_design(FirstSeeds& meter, const ConfigFile& config,
                                  const DesignMeasurement& wanted, const RunOptions& options) {
  const Point& point = config.points[wanted.first_run];
  const bool omits_events =
      wanted.need != ThroughputNeed::named && point.has_events && !point.has_controller;
  const SearchedDesign design{config,
                              omits_events ? config_without_events(point.config) : point.config};
  MeasuredThroughput measured = meter.measure(
      wanted.name, wanted.replication, [&](std::uint32_t seed, const MeasuredThroughput* first) {
        return measure_max_throughput(design, seed, first, options);
      });
  measured.omits_events = omits_events;
  if (!wanted.chooses_metric || !config.points[wanted.first_run].has_events) return measured;
  Scenario scenario = config.scenario(wanted.first_run);
  scenario.seed = replication_seed(scenario.seed, wanted.replication);
  scenario.events.clear();
  scenario.faults.clear();
  measured.p99_us_without_events = simulate(scenario, options).metrics[kP99];
  return measured;
}

void add_max_throughput(FirstSeeds& meter, const ConfigFile& config, std::size_t run,
                        std::uint32_t seeds, ThroughputNeed need, RunRecord& record) {
  const Point& point = config.points[run];
  if (!record.metrics.find(kMaxThroughput) || point.closed_loop) return;  // as in a study
  if (record.measured_no_request()) return;
  std::vector<double>& values = record.max_throughputs;
  record.max_throughput_skipped = skips_max_throughput(point, need);
  const bool chooses_metric = point.has_events && point.replication == 0 &&
                              config.rank_by.empty() && config.points.size() > config.replications;
  // Dropping the seeds whose estimate is just below the rate would bias the mean.
  const double tolerance = (point.replication > 0 ? kConfirmAbove : 1) / kJustBelowBound;
  const bool estimates = need == ThroughputNeed::column || need == ThroughputNeed::none;
  const auto suffices = [&](const MeasuredThroughput& known) {
    return known.basis != MeasuredThroughput::Basis::estimate ||
           (estimates && !is_served_above(record, tolerance * known.rate));
  };
  const MeasuredThroughput* stored = record.throughput.get();
  if (record.max_throughput_skipped || stored == nullptr || !suffices(*stored) ||
      stored->omits_events != (point.has_events && need != ThroughputNeed::named) ||
      (chooses_metric && std::isnan(stored->p99_us_without_events))) {
    values.clear();
    record.throughput.reset();
  }
  if (record.max_throughput_skipped) return;
  try {
    const std::string design = std::to_string(run / config.replications);
    const std::size_t first_run = run - point.replication;
    while (values.size() < (point.stationary || need == ThroughputNeed::ranking ? seeds : 1)) {
      const auto seed = static_cast<std::uint32_t>(point.replication + values.size());
      MeasuredThroughput measured;
      if (estimates) {
        const SearchedDesign searched{config, first_run};
        measured = meter.measure("estimate of " + design, seed,
                                 [&](std::uint32_t own, const MeasuredThroughput* first) {
                                   return estimate_max_throughput(searched, own, first);
                                 });
      }
      // A search under the first seed suffices to detect overload, so later seeds stay null.
      if (!suffices(measured) && estimates && (seed > 0 || need == ThroughputNeed::none)) {
        record.metrics.erase(kMaxThroughput);
        break;
      }
      if (!suffices(measured))
        measured = measure_design(meter, config,
                                  {design, first_run, seed, need, chooses_metric && seed == 0});
      values.push_back(measured.rate);
      if (!record.throughput)
        record.throughput = std::make_shared<const MeasuredThroughput>(std::move(measured));
    }
  } catch (const UsageError&) {  // the rate cannot be changed; the run's own result stands
  } catch (const PluginError&) {
    throw;
  } catch (const RunError&) {  // a load test ran out of memory; the run's own result stands
  }
  if (!values.empty()) record.metrics.set(kMaxThroughput, values.front());
}

}  // namespace shardsim
