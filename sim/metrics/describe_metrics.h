#pragma once

#include <span>

#include "sim/metrics/metric_sink.h"
#include "sim/metrics/metrics.h"
#include "sim/metrics/node_loads.h"

namespace shardsim {

/// Emits every metric of a run to `sink` with its name, value and description, in the order of the
/// result file. The names do not depend on the values.
void describe_metrics(const MetricsInput& input, MetricSink& sink);

// The functions below each describe one part of the metrics, for describe_metrics().

/// Labels for an operation, such as get, in the prose labels and column titles of its metrics.
struct OperationLabels {
  std::string_view title{"<operation>"};
  std::string_view one{"<operation>"};
  std::string_view all{"<operation>"};  ///< collective label, as in "the goodput of get"
  std::string_view several{"<operation>s"};
};
inline constexpr OperationLabels kAllOperations{
    .title = "all", .one = "request", .all = "requests", .several = "requests"};

/// The latency distribution of a run that ended at `end`. Failed requests count as infinite, and
/// in-flight requests as censored.
KaplanMeier latency_distribution_of(const OperationRecord& record, Time end);
/// Rates in the unit of the stated one, in which a batched write counts once for each record.
struct OperationRates {
  double offered_per_s{};
  double completed_per_s{};  ///< successes in the measurement window, whenever they started
};
OperationRates rates_of_operation(const Recorder& run, OperationId operation);
OperationRates rates_of_all_operations(const Recorder& run);
/// Describes the metrics of one operation of `run`, or of all of them together.
void describe_operation(const OperationRecord& record, OperationRates rates, const Recorder& run,
                        MetricSink& sink, const OperationLabels& labels = {});
void describe_clients(const MetricsInput& input, const OperationRecord& all_operations,
                      MetricSink& sink);
void describe_hotspots(const MetricsInput& input, MetricSink& sink);
/// Emits `loads` and `loads_by`, with each load divided by its weight. `weights` may be empty.
void describe_load_distribution(std::span<const double> loads, std::span<const double> weights,
                                const char* meaning, MetricSink& sink);
/// Describes the part of `hotspot` with max throughput and the utilizations that limit it.
void describe_max_throughput(const MetricsInput& input, const NodeLoads& nodes, MetricSink& sink);
void describe_waits(const MetricsInput& input, MetricSink& sink);
void describe_caches(const MetricsInput& input, MetricSink& sink);
void describe_routers(const MetricsInput& input, MetricSink& sink);
void describe_limits(const MetricsInput& input, MetricSink& sink);
void describe_rebalance(const MetricsInput& input, MetricSink& sink);
void describe_faults(const MetricsInput& input, MetricSink& sink);
void describe_autoscaling(const AutoscalingTally& tally, MetricSink& sink);
/// Describes the `storage` object, which is present only if nodes have a log, a disk or background
/// work.
void describe_storage(const StorageInput& input, MetricSink& sink);
void describe_row_locks(const ContentionInput& input, MetricSink& sink);
void describe_mitigations(const MetricsInput& input, MetricSink& sink);
void describe_capacity(const MetricsInput& input, MetricSink& sink);
void describe_unreached_settings(const MetricsInput& input, MetricSink& sink);
/// Emits the object `timeline`.
void describe_timeline(const Recorder& recorder, MetricSink& sink);
void describe_heatmap(const Heatmap& heatmap, MetricSink& sink);

/// The request statistics of all operations, merged into one record.
OperationRecord merged_operation_record(const Recorder& recorder);
/// The time in the measurement window during which clients sent requests, in seconds.
double measured_sending_duration_s(const Recorder& recorder);
/// The consumed capacity units as a multiple of what the tightest limit supplies without burst
/// capacity; NaN without provisioned capacity.
double sustained_capacity_utilization(const MetricsInput& input);
/// The highest ratio of a key's request rate to its limit; NaN without such a limit.
double key_rate_utilization(const MetricsInput& input);
/// The workload's expected key popularity or, if that is unknown, the popularity measured by the
/// heavy-hitter sketch.
Popularity key_popularity_of(const MetricsInput& input);

// The functions below each describe one part of the `replication` object.
void describe_consistency(const SystemReport& system, MetricSink& sink);
void describe_repairs(const RepairReport& repairs, MetricSink& sink);

}  // namespace shardsim
