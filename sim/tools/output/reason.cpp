#include "sim/tools/output/reason.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/tools/results/hot_key_metrics.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

/// A ratio below this explains nothing.
constexpr double kMinExplainingRatio = 1.1;

/// Below this utilization, a resource causes little queueing.
constexpr double kQueueingUtilization = 0.8;

constexpr const char* kMeanCpuOfAllNodes = "/metrics/hotspot/node/mean";
constexpr const char* kMeanRequestsPerNode = "/metrics/hotspot/node_requests/mean";
constexpr const char* kMaxLoadNodeShare = "/metrics/hotspot/node/hottest/0/share";
constexpr const char* kHottestPartitionShare = "/metrics/hotspot/partition/hottest/0/share";
constexpr const char* kMaxStorageNodeId = "/metrics/hotspot/storage/hottest/0/id";
constexpr const char* kSecondMaxStorageShare = "/metrics/hotspot/storage/hottest/1/share";
constexpr const char* kLargestPartitionShare = "/metrics/table/largest_partition_fraction";
constexpr const char* kMinDataMoved = "/metrics/rebalance/least_over_all";

using NamedPhrase = std::pair<const char*, const char*>;
constexpr auto kLatencyPartPhrases = std::to_array<NamedPhrase>({
    {"client_wait", "waiting in the client"},
    {"network", "on the network"},
    {"queue", "in queues"},
    {"service", "in service time"},
    {"retry", "on failed attempts and retries"},
    {"straggler", "waiting for the slowest replica or shard"},
    {"lock", "waiting for row locks"},
});
constexpr auto kFailurePhrases = std::to_array<NamedPhrase>({
    {"timeout", "time out"},
    {"rejected", "are rejected"},
    {"throttled", "are throttled"},
    {"unavailable", "find too few available replicas"},
});

std::string joined_clauses(const std::string& first, const char* separator,
                           const std::string& second) {
  return first.empty() || second.empty() ? first + second : first + separator + second;
}

/// "with X, statement". A name with commas needs a stronger separator.
std::string statement_about(const std::string& design, const std::string& statement) {
  return fmt::format("with {}{} {}", design, !design.contains(',') ? ',' : ':', statement);
}

std::string format_as_factor(double ratio) {
  return fmt::format("{:.{}f}x", ratio, ratio < 0.95 ? 2 : 1);
}

/// The metric counts partitions, of which a shard may have several.
std::string describe_fan_out(double fan_out, double otherwise, bool is_write) {
  return otherwise < 1.5 && fan_out > 2.5 && !is_write
             ? fmt::format("is a scatter-gather with fan-out {}", format_fan_out(fan_out))
             : fmt::format("has fan-out {} instead of {}", format_fan_out(fan_out),
                           format_fan_out(otherwise));
}

/// Explains in which way one design is worse than another.
class LossExplainer {
 public:
  LossExplainer(const Ranking& ranking, std::size_t winner, std::size_t loser, std::string key,
                std::span<const std::string> writes)
      : r_(ranking),
        winner_(ranking.points[winner]),
        loser_(ranking.points[loser]),
        key_(std::move(key)),
        writes_(writes) {}

  std::string explain(const std::string& metric) const {
    const bool fails_more = loser_.mean(kErrorRate) > winner_.mean(kErrorRate) + kUsualFailures;
    if (is_error_rate(metric) || metric.contains("/failed/") || (metric == kGoodput && fails_more))
      return explain_errors();
    if (metric == kMaxThroughput && loser_.runs[0]->throughput && winner_.runs[0]->throughput)
      return explain_max_throughput();
    if (metric == kMaxThroughput) return {};
    if (metric == kGoodput) return explain_closed_loop();
    if (metric == kMaxCpu) return explain_max_cpu();
    if (metric == kMeanCpuOfAllNodes || metric == kMeanCpu)
      return cause_of_extra_work(ResourceKind::cpu);
    if (metric == kDemandImbalance ||
        (metric.starts_with("/metrics/hotspot/") && metric.ends_with("/max_over_mean")))
      return !metric.contains("/storage/") ? cause_of_imbalance() : "";
    if (metric == kDataMoved) return explain_data_moved();
    const std::size_t latency = metric.find("/latency_us/");
    if (latency == std::string::npos) return {};
    return explain_latency(metric.substr(0, latency), metric.contains("/p99"));
  }

 private:
  double ratio(const std::string& metric) const {
    return loser_.mean(metric) / winner_.mean(metric);
  }

  double cores_ratio() const {
    const auto loser = r_.criteria.cores.find(loser_.values);
    const auto winner = r_.criteria.cores.find(winner_.values);
    const bool known = loser != r_.criteria.cores.end() && winner != r_.criteria.cores.end();
    return known ? loser->second / winner->second : 1;
  }

  static double value_in(const RunRecord* run, const char* metric) {
    return run->metrics.find(metric).value_or(NAN);
  }

  /// Whether a test holds in each of the loser's runs that kept the metrics of its nodes.
  template <class Test>
  bool holds_in_loser_runs(const Test& test) const {
    return test(loser_.runs[0]) && std::ranges::all_of(loser_.runs, [&](const RunRecord* run) {
             return std::isnan(value_in(run, kBusiestNode)) || test(run);
           });
  }

  /// Whether the most loaded node also stores the most data, and no other has room for the largest
  /// partition.
  bool most_loaded_node_stores_largest_partition() const {
    return holds_in_loser_runs([](const RunRecord* run) {
      return value_in(run, kBusiestNode) == value_in(run, kMaxStorageNodeId) &&
             value_in(run, kLargestPartitionShare) > value_in(run, kSecondMaxStorageShare);
    });
  }

  /// A key or partition whose share of the requests is at least half of the most loaded node's
  /// excess load (max minus mean).
  std::string cause_of_imbalance() const {
    if (most_loaded_node_stores_largest_partition()) {
      return fmt::format("the most loaded node stores the largest {} ({} of the rows)", key_,
                         format_percent(loser_.mean(kLargestPartitionShare)));
    }
    const double excess = loser_.mean(kMaxLoadNodeShare) * (1 - 1 / loser_.mean(kImbalance));
    const double key = loser_.mean(kHottestKeyShare);
    const double partition = loser_.mean(kHottestPartitionShare);
    // A key with far more requests than the most loaded node has been spread over many nodes.
    constexpr double kMaxReplicasOfHotKey = 5;
    const bool is_spread = key > kMaxReplicasOfHotKey * loser_.mean(kMaxLoadNodeShare);
    if (key >= excess / 2 && key >= partition / 2 && !is_spread)
      return fmt::format("the hottest key gets {} of the requests", format_percent(key));
    const double rows = loser_.mean(kLargestPartitionShare);
    if (partition >= excess / 2 && rows >= excess / 2)
      return fmt::format("the largest {} has {} of the rows", key_, format_percent(rows));
    // Without a finer unit, a partition is all that a node stores, and so explains nothing.
    if (partition >= excess / 2 && partition >= 2 * winner_.mean(kHottestPartitionShare))
      return fmt::format("the hottest partition gets {} of the requests",
                         format_percent(partition));
    return {};
  }

  /// The mean of a value over the seeds under which a design's max throughput was measured.
  template <class Value>
  static double mean_over_measurements(const PointRuns& design, const Value& value) {
    Series series;
    for (const RunRecord* run : design.runs) {
      if (run->throughput) series.values.push_back(value(*run->throughput));
    }
    return mean_of(series, 1).value;
  }

  static double mean_demand_s(const PointRuns& design, ResourceKind kind) {
    return mean_over_measurements(design, [kind](const MeasuredThroughput& m) {
      return m.requests_per_op * m.demand.resources[kind].mean_s;
    });
  }

  /// The operation that accounts for most of the difference in the demand for a resource; empty if
  /// none does.
  std::string costlier_operation(ResourceKind kind) const {
    if (!loser_.runs[0]->throughput || !winner_.runs[0]->throughput) return {};
    const auto& cheaper = winner_.runs[0]->throughput->demand.resources[kind].by_operation_s;
    double largest =
        std::abs(mean_demand_s(loser_, kind) * cores_ratio() - mean_demand_s(winner_, kind)) / 2;
    std::string cause;
    for (const auto& [name, demand_s] :
         loser_.runs[0]->throughput->demand.resources[kind].by_operation_s) {
      const double extra =
          demand_s * cores_ratio() - (cheaper.contains(name) ? cheaper.at(name) : 0);
      if (!(extra > largest)) continue;
      largest = extra;
      const std::string operation = "/metrics/ops/" + escape_pointer_segment(name);
      const double share = share_of_requests(loser_, operation);
      const double shards = loser_.mean(operation + "/partitions_touched");
      const double otherwise = winner_.mean(operation + "/partitions_touched");
      cause = fmt::format(
          "most of the extra work is {}{}{}", name,
          share > 0 ? fmt::format(" ({} of the requests)", format_request_share(share)) : "",
          shards >= otherwise + 1
              ? ", which " +
                    describe_fan_out(shards, otherwise, std::ranges::contains(writes_, name))
              : "");
    }
    return cause;
  }

  /// The winner's cache, an operation, or else the number of requests that reach the nodes.
  std::string cause_of_extra_work(ResourceKind kind) const {
    if (const double hits = winner_.mean(kCacheHitRatio);
        hits > 0 && !(loser_.mean(kCacheHitRatio) > 0))
      return fmt::format("the winner's cache keeps {} of the reads off the nodes",
                         format_request_share(hits));
    std::string cause = costlier_operation(kind);
    const double requests = ratio(kMeanRequestsPerNode) / ratio(kOfferedRate);
    if (!cause.empty() || cores_ratio() != 1 || !(requests >= kMinExplainingRatio)) return cause;
    return fmt::format("the nodes receive {} as many requests", format_as_factor(requests));
  }

  /// Splits the ratio of the demands on a resource's most loaded instance into factors, and names
  /// the cause of the largest. `mean_ratio` is the ratio of the mean demands.
  std::string explain_demand(const ResourceDescription& resource, double max_ratio,
                             double mean_ratio) const {
    const bool is_cpu = resource.kind == ResourceKind::cpu || resource.kind == ResourceKind::core;
    const bool is_per_key =
        resource.kind == ResourceKind::row_lock || resource.kind == ResourceKind::key_rate;
    const double cores = is_cpu ? cores_ratio() : 1;
    const double work = mean_ratio * cores;
    const double imbalance = max_ratio / mean_ratio;
    std::string factors;
    const auto add = [&factors](double factor, std::string_view what) {
      if (!std::isfinite(factor) || format_as_factor(factor) == format_as_factor(1)) return;
      factors = joined_clauses(factors, " and ",
                               fmt::format("{} the {}", format_as_factor(factor), what));
    };
    add(work, fmt::format("{} per request", resource.work));
    add(imbalance, "imbalance");
    add(cores, "cores");
    if (factors.empty() || max_ratio * cores < kMinExplainingRatio) return factors;
    return joined_clauses(
        factors, "; ",
        is_per_key || imbalance > work ? cause_of_imbalance() : cause_of_extra_work(resource.kind));
  }

  /// Max throughput is the load that a design sustains on a resource, divided by its demand. So the
  /// factors of the demand and the ratio of those loads multiply to the lead.
  std::string explain_max_throughput() const {
    const ResourceDescription& resource = loser_.runs[0]->throughput->demand.bottleneck();
    const auto load_at_limit = [&](const MeasuredThroughput& m) {
      return m.rate * m.requests_per_op * m.demand.resources[resource.kind].max_s;
    };
    const double loser_load = mean_over_measurements(loser_, load_at_limit);
    const double winner_load = mean_over_measurements(winner_, load_at_limit);
    if (!(loser_load > 0)) return {};
    if (const std::string& burst = loser_.runs[0]->throughput->burst_of; !burst.empty()) {
      return fmt::format("errors after {} set the limit, while {} has {:.0f}% load",
                         rare_requests_phrase(burst), resource.phrase(), 100 * loser_load);
    }
    std::string text = fmt::format("{} is the bottleneck", resource.phrase());
    if (!(winner_load > 0)) return text;
    text = joined_clauses(text, ", with ",
                          explain_demand(resource, loser_load / winner_load / ratio(kMaxThroughput),
                                         mean_demand_s(loser_, resource.kind) /
                                             mean_demand_s(winner_, resource.kind)));
    if (format_as_factor(winner_load / loser_load) == format_as_factor(1)) return text;
    if (std::max(winner_load, loser_load) > kMinExplainingRatio) {
      return fmt::format("{}; the other {} is work that is merged or moved away under load", text,
                         format_as_factor(winner_load / loser_load));
    }
    return fmt::format("{}; it reaches its limit at {:.0f}% load there, and the winner at {:.0f}%",
                       text, 100 * loser_load, 100 * winner_load);
  }

  std::string explain_max_cpu() const {
    const std::string factors =
        explain_demand(kResourceKinds.front(), ratio(kMaxCpu) / ratio(kOfferedRate),
                       ratio(kMeanCpu) / ratio(kOfferedRate));
    return factors.empty() ? "" : "the nodes have " + factors;
  }

  /// Clients that saturate nothing are limited by their latency.
  std::string explain_closed_loop() const {
    const BusiestPart limit = throughput_bottleneck(loser_.runs[0]->metrics);
    if (limit.busy < kQueueingUtilization) return explain_latency("/metrics/requests", false);
    if (limit.name == "node") return explain_max_cpu();
    const bool is_per_key =
        limit.name == "core" || limit.name == "row lock" || limit.name == "rate limit per key";
    return joined_clauses(limit.phrase() + " is the bottleneck", "; ",
                          is_per_key ? cause_of_imbalance() : "");
  }

  /// The resource behind queueing and timeouts, if one is busy enough to cause them.
  std::string describe_overload() const {
    const BusiestPart busiest = busiest_part(loser_.runs[0]->metrics);
    if (busiest.busy < kQueueingUtilization) return {};
    const std::string state = busiest.busy > kSaturated && loser_.mean(kErrorRate) > 0
                                  ? "saturated"
                                  : fmt::format("at {:.0f}% utilization", 100 * busiest.busy);
    return joined_clauses(fmt::format("{} is {}", busiest.phrase(), state), "; ",
                          ratio(kImbalance) >= kMinExplainingRatio ? cause_of_imbalance() : "");
  }

  std::string explain_errors() const {
    const auto count = [&](const NamedPhrase& kind) {
      const double failed = loser_.mean(fmt::format("/metrics/requests/failed/{}", kind.first));
      return std::isnan(failed) ? 0 : failed;
    };
    const NamedPhrase most = std::ranges::max(kFailurePhrases, {}, count);
    const std::string failure = count(most) > 0 ? fmt::format("requests {}", most.second) : "";
    return joined_clauses(failure, ": ", describe_overload());
  }

  /// `requests` is the path of all requests or of an operation.
  std::string explain_latency(const std::string& requests, bool of_tail) const {
    const auto time_in = [&](const PointRuns& design, const NamedPhrase& part) {
      const double us = design.mean(fmt::format("{}/latency_parts_us/{}/{}", requests,
                                                of_tail ? "slowest_1_percent" : "all", part.first));
      return std::isnan(us) ? 0 : us;
    };
    const NamedPhrase part = std::ranges::max(kLatencyPartPhrases, {}, [&](const NamedPhrase& p) {
      return time_in(loser_, p) - time_in(winner_, p);
    });
    if (!(time_in(loser_, part) > kMinExplainingRatio * time_in(winner_, part))) return {};
    const std::string which = operation_of_metric(requests).empty()
                                  ? "requests"
                                  : operation_display_name(requests) + " requests";
    const std::string time =
        fmt::format("{}{} spend {} {}, against {}", of_tail ? "the slowest 1% of " : "", which,
                    format_duration(time_in(loser_, part) / 1e6), part.second,
                    format_duration(time_in(winner_, part) / 1e6));
    return joined_clauses(time, "; ", describe_overload());
  }

  std::string explain_data_moved() const {
    const double excess = loser_.mean(kDataMoved) / loser_.mean(kMinDataMoved);
    if (!std::isfinite(excess) || excess < kMinExplainingRatio) return {};
    return fmt::format("{} of the data moves, although only {} has to",
                       format_percent(loser_.mean(kDataMoved)),
                       format_percent(loser_.mean(kMinDataMoved)));
  }

  const Ranking& r_;
  const PointRuns& winner_;
  const PointRuns& loser_;
  std::string key_;  ///< what the loser's partitions are called
  std::span<const std::string> writes_;
};

/// The column of a design's shard key, if it is swept and has only one; otherwise "partition".
std::string partition_noun(const DesignNames& names, std::size_t design) {
  for (const DesignFactor& f : names.factors()) {
    if (f.setting == "/table/shard_key" && !f.phrases[design].contains(' ') &&
        !f.phrases[design].empty())
      return f.phrases[design];
  }
  return "partition";
}

}  // namespace

std::string reason_for_ranking(const Ranking& ranking, const RankedGroup& group,
                               const DesignNames& names, std::span<const std::string> writes,
                               std::optional<std::size_t> rival) {
  const Contest& contest = group.comparison_that_decided_winner();
  if (contest.leaders.empty() || group.identical || group.sizes_only) return {};
  const auto is_behind = [&](std::size_t d) { return !std::ranges::contains(contest.leaders, d); };
  const auto behind = std::ranges::find_if(group.order, is_behind);
  if (behind == group.order.end()) return {};
  const std::size_t winner = contest.leaders[0];
  const std::size_t loser =
      rival.value_or(group.tie_break ? contest.rival.value_or(*behind) : *behind);
  std::string metric = contest.metric;
  switch (ranking.flags[loser]) {
    case DesignFlag::overloaded:
      if (ranking.higher_is_better(metric) ==
          (ranking.points[loser].mean(metric) > ranking.points[winner].mean(metric)))
        return {};
      [[fallthrough]];
    case DesignFlag::none:
      // A reason says why a value is worse in the usual sense.
      if (ranking.higher_is_better(metric) != more_is_better(metric)) return {};
      break;
    case DesignFlag::more_errors:
      metric = ranking.error_metric;
      break;
    case DesignFlag::misses_slo:
      metric =
          slo_metric(*check_slo(ranking.criteria.objective, ranking.points[loser]).front().part);
      break;
    default:
      return {};
  }
  const std::string cause =
      LossExplainer{ranking, winner, loser, partition_noun(names, loser), writes}.explain(
          column_metric(metric));
  return cause.empty() ? "" : statement_about(names.contrast_in(group, loser, winner), cause);
}

std::string fan_out_trade_off(const Ranking& ranking, const RankedGroup& group,
                              const DesignNames& names, std::span<const std::string> writes) {
  const Contest& contest = group.comparison_that_decided_winner();
  if (contest.result != Contest::Result::winner) return {};
  const std::size_t winner = contest.leaders[0];
  std::string text;
  double max_extra = 0;
  for (const std::string& operation : operations_by_frequency(ranking)) {
    const std::string metric = operation + "/partitions_touched";
    const double shards = ranking.points[winner].mean(metric);
    double fewest = shards;
    for (const std::size_t d : group.order)
      fewest = std::fmin(fewest, ranking.points[d].mean(metric));
    const double extra = share_of_requests(ranking.points[winner], operation) * (shards - fewest);
    if (!(shards >= 2 * std::max(fewest, 1.0) && extra > max_extra)) continue;
    max_extra = extra;
    const std::string name = operation_display_name(operation);
    text = statement_about(
        names.noun_in(group, winner),
        name + " " + describe_fan_out(shards, fewest, std::ranges::contains(writes, name)));
  }
  return text;
}

std::vector<std::string> reason_metrics(std::span<const std::string> operations,
                                        const std::string& ranked_metric) {
  std::vector<std::string> all{kMeanCpuOfAllNodes, kMeanRequestsPerNode,   kBusiestNode,
                               kMaxLoadNodeShare,  kHottestKeyShare,       kHottestPartitionShare,
                               kMaxStorageNodeId,  kSecondMaxStorageShare, kLargestPartitionShare,
                               kMeanCpu,           kCacheHitRatio};
  for (const NamedPhrase& kind : kFailurePhrases)
    all.push_back(fmt::format("/metrics/requests/failed/{}", kind.first));
  for (const std::string& name : operations)
    all.push_back(fmt::format("/metrics/ops/{}/partitions_touched", escape_pointer_segment(name)));
  const std::string operation = operation_of_metric(column_metric(ranked_metric));
  for (const NamedPhrase& part : kLatencyPartPhrases) {
    all.push_back(
        fmt::format("/metrics/requests/latency_parts_us/slowest_1_percent/{}", part.first));
    all.push_back(fmt::format("/metrics/requests/latency_parts_us/all/{}", part.first));
    if (!ranked_metric.contains("/latency_us/")) continue;
    all.push_back(fmt::format(
        "/metrics/{}/latency_parts_us/{}/{}", operation.empty() ? "requests" : "ops/" + operation,
        !ranked_metric.contains("/p99") ? "all" : "slowest_1_percent", part.first));
  }
  return all;
}

std::string operation_display_name(const std::string& operation_path) {
  return unescape_pointer_segment(operation_of_metric(operation_path));
}

double share_of_requests(const PointRuns& design, const std::string& operation_path) {
  return design.mean(operation_path + "/offered") / design.mean("/metrics/requests/offered");
}

std::string format_request_share(double share) {
  return share >= 0.01 ? fmt::format("{:.0f}%", 100 * share) : format_percent(share);
}

std::string format_fan_out(double shards) {
  if (std::isnan(shards)) return "-";
  const bool is_whole = shards >= 10 || std::abs(shards - std::round(shards)) < 0.05;
  return fmt::format("{:.{}f}", shards, is_whole ? 0 : 1);
}

}  // namespace shardsim
