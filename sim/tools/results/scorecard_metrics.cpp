#include "sim/tools/results/scorecard_metrics.h"

#include "sim/config/json_value.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {

std::string demand_path_of(const std::string& escaped_operation) {
  return std::string{kDemandMetrics} + "ops/" + escaped_operation;
}

std::vector<std::string> scorecard_metrics(const Scenario& scenario) {
  std::vector<std::string> all{
      kMeanStoredBytes, kCacheMachineCount,    kCacheMachineCores,  kCacheReads,
      kRouterCores,     kChallengeErrors,      kDashboardFreshness, kSaltedRequests,
      kMaxStoredBytes,  kUnfinishedMigrations, kChallengeMoved,     kFullestNodeBytes,
      kMeanCpu,         kJoinMovedShare,       kRateLimitedShare,   kOtherErrorShare,
      kMeanCpuDemand,   kAddedPerDay,          kHistoryDays,        kStoredImbalance};
  for (const std::string_view cost : kServiceCostNames) all.push_back(cost_share_metric(cost));
  for (const Operation& operation : scenario.operations()) {
    for (const char* work : {"/partitions_touched", "/replica_reads", "/replica_writes", "/cpu_us",
                             "/half_width_over_mean"})
      all.push_back(demand_path_of(escape_pointer_segment(operation.name)) + work);
  }
  return all;
}

}  // namespace shardsim
