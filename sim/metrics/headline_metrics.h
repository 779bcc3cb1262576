#pragma once

#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "sim/metrics/metric_path.h"

namespace shardsim {

// The headline metrics, as JSON pointers into a result.
inline constexpr const char* kMaxThroughput = "/metrics/hotspot/max_throughput_per_s";
inline constexpr const char* kGoodput = "/metrics/requests/goodput_per_s";
inline constexpr const char* kOfferedRate = "/metrics/requests/offered_per_s";
inline constexpr const char* kOfferedRequests = "/metrics/requests/offered";
inline constexpr const char* kP99 = "/metrics/requests/latency_us/p99";
/// The share of requests that failed or never got a reply.
inline constexpr const char* kErrorRate = "/metrics/requests/error_fraction";
/// The same in a challenge's window, after its open requests have ended.
inline constexpr const char* kChallengeErrors = "/metrics/challenge/error_fraction";
inline constexpr const char* kChallengeMoved = "/metrics/challenge/moved_over_all";
/// The mean demand of the most loaded node; it may exceed 1.
inline constexpr const char* kMaxCpu = "/metrics/hotspot/node/max";
inline constexpr const char* kPeakUtilization = "/metrics/hotspot/peak/cpu";
inline constexpr const char* kMaxConsumerUtilization = "/metrics/hotspot/consumer_max";
inline constexpr const char* kMaxCoreUtilization = "/metrics/hotspot/core_max";
inline constexpr const char* kMaxLockUtilization = "/metrics/hotspot/lock_max";
inline constexpr const char* kRouterCores = "/metrics/routers/cores_busy";
/// Only a fixed number of routers has a utilization.
inline constexpr const char* kRouterUtilization = "/metrics/routers/utilization";
inline constexpr const char* kCacheMachineCount = "/metrics/caches/count";
inline constexpr const char* kCacheMachineCores = "/metrics/caches/cores";
inline constexpr const char* kCacheUtilization = "/metrics/caches/utilization";
inline constexpr const char* kMaxCacheUtilization = "/metrics/caches/max_utilization";
inline constexpr const char* kCacheInterfaceUtilization = "/metrics/caches/interface_utilization";
inline constexpr const char* kCacheHitRatio = "/metrics/mitigations/front_cache/hit_ratio";
inline constexpr const char* kCacheReads = "/metrics/mitigations/front_cache/reads";
inline constexpr const char* kCacheMisses = "/metrics/mitigations/front_cache/misses";
inline constexpr const char* kColdMisses = "/metrics/mitigations/front_cache/cold_misses";
inline constexpr const char* kFaultMisses = "/metrics/mitigations/front_cache/fault_misses";
/// The demand for capacity units as a multiple of the sustained limit; may exceed 1.
inline constexpr const char* kCapacityUtilization = "/metrics/capacity/sustained/utilization";
inline constexpr const char* kWastedWork = "/metrics/clients/wasted_work_fraction";
inline constexpr const char* kMaxStoredBytes = "/metrics/hotspot/storage/max";
inline constexpr const char* kMeanStoredBytes = "/metrics/hotspot/storage/mean";
/// The hottest partition key's request rate as a multiple of its limit; may exceed 1.
inline constexpr const char* kKeyRateUtilization = "/metrics/hotspot/key_rate/utilization";
/// The longest time that a replica group had no leader; absent unless a leader was lost.
inline constexpr const char* kTimeWithoutLeader = "/metrics/replication/failover/longest_s";
/// The nodes of each shard; absent unless replica sets are dedicated.
inline constexpr const char* kNodesPerShard = "/metrics/hotspot/shards/nodes_each";
/// Mean CPU and imbalance exclude dead and empty nodes, and all but the most loaded node of a
/// dedicated replica set. A result has them only if it has such nodes; otherwise MetricValues
/// copies them from `hotspot.node`.
inline constexpr const char* kMeanCpu = "/metrics/hotspot/serving_nodes/mean";
inline constexpr const char* kImbalance = "/metrics/hotspot/serving_nodes/max_over_mean";
inline constexpr const char* kServingNodes = "/metrics/hotspot/serving_nodes/count";
inline constexpr const char* kImbalanceOfAllNodes = "/metrics/hotspot/node/max_over_mean";
/// The prefix of a result's `demand`, which tools read like a group of its metrics.
inline constexpr std::string_view kDemandMetrics = "/metrics/demand/";
inline bool is_demand_metric(std::string_view metric) { return metric.starts_with(kDemandMetrics); }
inline constexpr const char* kPeakDemand = "/metrics/demand/peak";
inline constexpr const char* kMeanCpuDemand = "/metrics/demand/resources/cpu/mean";
inline constexpr const char* kDemandImbalance = "/metrics/demand/max_over_mean";  ///< = kImbalance
/// That of kImbalanceOfAllNodes.
inline constexpr const char* kImbalanceLowerBound = "/metrics/hotspot/node/lower_bound";
/// kMeanCpu at the peak of a rate that varies.
inline constexpr const char* kServingCpuDemand = "/metrics/demand/mean_cpu_fraction";
inline constexpr const char* kBusiestNode = "/metrics/hotspot/node/hottest/0/id";
/// 1 if saturation caps the demand and its imbalance.
inline constexpr const char* kDemandIsCapped = "/metrics/demand/is_lower_bound";
inline constexpr const char* kDemandIsUpperBound = "/metrics/demand/is_upper_bound";
inline constexpr const char* kDataMoved = "/metrics/rebalance/keys_moved_over_all";
inline constexpr const char* kCatchUpTime = "/metrics/replication/catch_up/longest_s";
inline constexpr const char* kStaleReads = "/metrics/replication/stale_fraction";
/// Of all events together; absent without events.
inline constexpr const char* kRecoveryTime = "/metrics/recovery/time_s";
inline constexpr const char* kWorstEventP99 = "/metrics/recovery/worst_p99_us";

/// The labels of the headline metrics, which are the same in all commands and in reports. A
/// config may name a metric by its label; the first entry counts.
inline constexpr auto kHeadlineLabels =
    std::to_array<std::pair<std::string_view, std::string_view>>({
        {kMaxThroughput, "max throughput"},
        {kGoodput, "throughput"},
        {kP99, "p99"},
        {kErrorRate, "errors"},
        {kMaxCpu, "max CPU"},
        {kPeakUtilization, "peak CPU"},
        {kMeanCpu, "mean CPU"},
        {"/metrics/hotspot/node/mean", "mean CPU"},
        {kPeakDemand, "demand"},
        {kImbalance, "imbalance"},
        {kImbalanceOfAllNodes, "imbalance"},
        {kDemandImbalance, "imbalance"},
        {kImbalanceLowerBound, "lower bound"},
        {kMaxConsumerUtilization, "max consumer utilization"},
        {kDataMoved, "data moved"},
        {kStaleReads, "stale reads"},
        {kRouterCores, "router cores"},
        {kRecoveryTime, "recovery"},
    });

/// The JSON pointer of a metric that a user names: by its path, or a headline metric by its label,
/// such as "max_throughput", "errors" or "get p99".
std::string resolve_metric_pointer(std::string_view metric_name);

/// The metric with the share of an operation's replica requests that its busiest node gets.
std::string busiest_node_share_metric(std::string_view operation);

/// Adds the headline metrics that a result omits where they equal others.
void add_implied_headline_metrics(Numbers& numbers);

}  // namespace shardsim
