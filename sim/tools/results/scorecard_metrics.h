#pragma once

#include <string>
#include <vector>

namespace shardsim {

class Scenario;

inline constexpr const char* kDashboardFreshness = "/metrics/analytics/freshness_us/p99";
inline constexpr const char* kSaltedRequests = "/metrics/mitigations/salting/hot_requests";
inline constexpr const char* kAddedPerDay = "/metrics/demand/growth/daily_bytes";
inline constexpr const char* kHistoryDays = "/metrics/demand/growth/history_days";
inline constexpr const char* kStoredImbalance = "/metrics/hotspot/storage/max_over_mean";
inline constexpr const char* kUnfinishedMigrations = "/metrics/rebalance/unfinished";

/// The group of metrics with an operation's demand.
std::string demand_path_of(const std::string& escaped_operation);

/// The metrics that a scorecard shows besides harms and background work, which a sweep must keep.
std::vector<std::string> scorecard_metrics(const Scenario& scenario);

}  // namespace shardsim
