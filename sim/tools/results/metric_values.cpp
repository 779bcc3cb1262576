#include "sim/tools/results/metric_values.h"

#include <algorithm>
#include <cmath>
#include <mutex>
#include <nlohmann/json.hpp>

#include "sim/engine/check.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/event_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/metrics/window_metrics.h"
#include "sim/scenario/resources.h"
#include "sim/tools/results/hot_key_metrics.h"
#include "sim/tools/results/served_cpu.h"

namespace shardsim {

namespace {

constexpr std::string_view kMetricsRoot = "/metrics";

/// The declarations of all metrics, listed on first use.
struct MetricCatalog {
  std::mutex mutex;
  std::function<std::vector<MetricName>()> list{[] { return metric_names(); }};
  std::vector<MetricName> names;
  bool is_registered{};

  /// All metric declarations. The caller must hold the mutex.
  const std::vector<MetricName>& all() {
    if (names.empty()) names = list();
    return names;
  }
};

MetricCatalog& metric_catalog() {
  static MetricCatalog catalog;
  return catalog;
}

std::vector<MetricName> declared_metrics_where(bool (*is_wanted)(const MetricName&)) {
  const std::lock_guard lock{metric_catalog().mutex};
  std::vector<MetricName> found;
  for (const MetricName& m : metric_catalog().all()) {
    if (is_wanted(m)) found.emplace_back(m).pointer.insert(0, kMetricsRoot);
  }
  return found;
}

bool is_main_operation_metric(std::string_view metric) {
  return std::ranges::any_of(kMainOperationMetrics,
                             [&](const char* ending) { return metric.ends_with(ending); });
}

BusiestPart most_utilized_resource(const MetricValues& run,
                                   bool (*counts)(const ResourceDescription&)) {
  BusiestPart most{.busy = -1};
  for (const ResourceDescription& r : kResourceKinds) {
    if (r.is_space()) continue;
    const double utilization = r.kind == ResourceKind::cpu ? std::fmax(max_served_cpu(run), 0)
                                                           : run.value_or(r.utilization, 0);
    if (counts(r) && utilization > most.busy) most = {r.noun, utilization, r.setting};
  }
  return most;
}

/// Names a nearly saturated resource that automatic salts do not watch, and so cannot relieve, such
/// as a row lock. Empty if there is none.
std::string_view limit_hidden_from_automatic_salts(const MetricValues& run) {
  const auto limits = [&](const char* utilization) {
    return run.find(utilization).value_or(0) >= kLimitingUtilization;
  };
  if (limits(kMaxServedCpu)) return {};
  if (limits(kMaxLockUtilization)) return "a row lock";
  if (limits(kMaxCoreUtilization)) return "a single core";
  if (limits(kKeyRateUtilization)) return "a key's rate limit";
  if (run.find("/metrics/capacity/throttled_while_underused").value_or(0) > 0)
    return "a partition's provisioned capacity";
  return {};
}

}  // namespace

void register_metric_declarations(std::function<std::vector<MetricName>()> names) {
  MetricCatalog& catalog = metric_catalog();
  const std::lock_guard lock{catalog.mutex};
  catalog.list = std::move(names);
  catalog.names.clear();
  catalog.is_registered = true;
}

void register_default_metric_declarations(const std::function<std::vector<MetricName>()>& names) {
  MetricCatalog& catalog = metric_catalog();
  const std::lock_guard lock{catalog.mutex};
  if (!std::exchange(catalog.is_registered, true)) catalog.names = names();
}

std::optional<MetricName> declared_metric(std::string_view pointer) {
  if (pointer.starts_with(kMetricsRoot)) pointer.remove_prefix(kMetricsRoot.size());
  const std::lock_guard lock{metric_catalog().mutex};
  for (const MetricName& m : metric_catalog().all()) {
    if (metric_matches_pattern(pointer, m.pointer)) return m;
  }
  return {};
}

std::vector<MetricName> background_work_metrics() {
  return declared_metrics_where(
      [](const MetricName& m) { return m.background != Background::none; });
}

std::vector<MetricName> declared_harm_metrics() {
  return declared_metrics_where([](const MetricName& m) { return m.harm.has_value(); });
}

MetricValues::MetricValues(Numbers numbers) : numbers_(std::move(numbers)) {
  add_implied_headline_metrics(numbers_);
  needs_ = resource_needs_in(numbers_);
}

MetricValues::MetricValues(const RunMetrics& metrics, std::span<const std::string> also)
    : MetricValues(metrics.numbers(also)) {
  source_ = std::make_shared<RunMetrics>(metrics);
  read_challenge(metrics.json());
  for (const auto& unreached : json("/metrics/unreached/settings")) {
    if (!unreached.is_object()) continue;
    warnings_.push_back({Problem::Kind::warning, unreached.value("setting", ""),
                         "it acted on no request: " + unreached.value("reason", "")});
  }
  std::ranges::move(endless_move_warnings([this](const std::string& metric) {
                      return find(metric).value_or(kUnknown);
                    }),
                    std::back_inserter(warnings_));
  if (const std::string_view limit = limit_hidden_from_automatic_salts(*this);
      !limit.empty() && json("/metrics/automatic_salts").is_object()) {
    warnings_.push_back({Problem::Kind::warning, "/store/mitigations",
                         std::string{limit} + " limits this run, but automatic salts follow only "
                                              "the nodes' CPU load, with at most one per node",
                         R"(give "salts" a number)"});
  }
  constexpr double kMinShareOfReads = 0.01;
  constexpr double kMinShareOfMisses = 0.2;
  if (find(kColdMisses).value_or(0) >
      std::max(kMinShareOfReads * find(kCacheReads).value_or(0),
               kMinShareOfMisses * find(kCacheMisses).value_or(0))) {
    warnings_.push_back(
        {Problem::Kind::warning, "/store/mitigations",
         "the cache was still filling, so its hit ratio is not that of the steady state",
         "set a longer /warmup"});
  }
}

void MetricValues::read_challenge(const nlohmann::ordered_json& metrics) {
  // A copy has no spare capacity, and a sweep keeps one of each run.
  if (const std::optional<Measurement> seen = window_measurement_of(metrics))
    window_ = std::make_shared<const Measurement>(*seen);
  if (RunEvents run = events_of(metrics); !run.events.empty())
    events_ = std::make_shared<const RunEvents>(std::move(run));
  std::optional<ChallengeOutcome> outcome = challenge_outcome_of(metrics);
  if (!outcome) return;
  if (!metrics.contains("demand")) {
    // Only the demand tells streaming from requests, so only space counts during a move.
    needs_ = {};
    if (!outcome->is_streaming)
      needs_.demand[resource_kind_named(outcome->peak_resource)] = outcome->peak_utilization;
    if (!outcome->space.empty())
      needs_.demand[resource_kind_named(outcome->space + "_space")] = outcome->space_utilization;
  }
  challenge_ = std::make_shared<const ChallengeOutcome>(std::move(*outcome));
}

std::optional<double> MetricValues::find(std::string_view path) const {
  const auto found = numbers_.find(path);
  return found == numbers_.end() ? std::nullopt : std::optional{found->second};
}

double MetricValues::operator[](std::string_view path) const {
  if (const auto value = find(path)) return *value;
  if (const auto& in_list = json(path); !in_list.is_null()) {
    return number_of_json(in_list).value_or(NAN);
  }
  SHARDSIM_CHECK(declared_metric(path).has_value(), "a tool reads an undeclared metric");
  return NAN;
}

double MetricValues::value_or(std::string_view path, double unmeasured) const {
  const double value = (*this)[path];
  return std::isnan(value) ? unmeasured : value;
}

const nlohmann::ordered_json& MetricValues::json(std::string_view path) const {
  static const nlohmann::ordered_json missing;
  if (source_ == nullptr || !path.starts_with(kMetricsRoot)) return missing;
  const nlohmann::ordered_json::json_pointer at{std::string{path.substr(kMetricsRoot.size())}};
  return source_->json().contains(at) ? source_->json().at(at) : missing;
}

std::string MetricValues::text(std::string_view path) const {
  const nlohmann::ordered_json& value = json(path);
  return value.is_string() ? value.get<std::string>() : "";
}

std::vector<double> MetricValues::number_list(std::string_view path) const {
  std::vector<double> all;
  for (const auto& value : json(path)) all.push_back(value.is_number() ? value.get<double>() : 0);
  return all;
}

void MetricValues::keep_only(std::span<const std::string> paths) {
  Numbers kept;
  // Copies, since the names in `numbers_` have spare capacity.
  for (const std::string& path : paths) {
    if (const auto found = numbers_.find(path); found != numbers_.end()) kept.insert(*found);
  }
  numbers_ = std::move(kept);
  source_.reset();
}

std::vector<std::string> hottest_key_share_metrics() {
  std::vector<std::string> all;
  for (int rank = 0; rank < 10; ++rank)
    all.push_back("/metrics/hotspot/key/hottest/" + std::to_string(rank) + "/share");
  return all;
}

double top_1_share_of(const MetricValues& run) {
  return std::max(run.value_or("/metrics/workload/top_1_share/expected", 0),
                  run.value_or(kHottestKeyShare, 0));
}

double top_10_share_of(const MetricValues& run) {
  double measured = 0;  // the workload's own shares omit its extra requests
  for (const std::string& metric : hottest_key_share_metrics()) measured += run.value_or(metric, 0);
  return std::max(run.value_or(kExpectedTop10Share, 0), measured);
}

bool imbalance_omits_idle_nodes(const MetricValues& run) {
  return std::abs(run.find(kImbalance).value_or(NAN) -
                  run.find(kImbalanceOfAllNodes).value_or(NAN)) > 0;
}

bool is_imbalance_capped(const MetricValues& run) {
  return run.find(kDemandIsCapped).value_or(0) > 0;
}

std::vector<std::string> main_metrics(const Numbers& numbers) {
  std::vector<std::string> names;
  for (const auto& [name, value] : numbers) {
    if (std::isnan(value)) continue;
    const std::size_t end = name.find('/', 13);
    const auto offered = numbers.find(name.substr(0, end) + "/offered");
    const bool operation = name.starts_with("/metrics/ops/") && offered != numbers.end() &&
                           offered->second > 0 && is_main_operation_metric(name);
    const bool balance = (name.starts_with("/metrics/hotspot/node/") ||
                          name.starts_with("/metrics/hotspot/partition/") ||
                          name.starts_with("/metrics/hotspot/storage/")) &&
                         (name.ends_with("/max_over_mean") || name.ends_with("/lower_bound") ||
                          name.ends_with("/random_hash"));
    const bool moves = name == "/metrics/rebalance/keys_moved_over_all" ||
                       name == "/metrics/rebalance/least_over_all";
    const bool compared =
        name.starts_with("/metrics/strategies/") &&
        (name.ends_with("/max_over_mean") || name.ends_with("/keys_moved_fraction"));
    const bool of_trace = value > 0 && (name == "/metrics/workload/spread_over_s" ||
                                        name == "/metrics/workload/bad_rows");
    const bool load =
        name == kMaxThroughput || name == kMaxCpu || name == kOfferedRate || name == kRouterCores;
    if (operation || balance || load || moves || compared || of_trace) names.push_back(name);
  }
  return names;
}

BusiestPart busiest_part(const MetricValues& run) {
  return most_utilized_resource(run, [](const ResourceDescription& r) { return !r.is_quota(); });
}

BusiestPart cluster_wide_bottleneck(const MetricValues& run) {
  return most_utilized_resource(run,
                                [](const ResourceDescription& r) { return !r.setting.empty(); });
}

BusiestPart throughput_bottleneck(const MetricValues& run) {
  return most_utilized_resource(run, [](const ResourceDescription&) { return true; });
}

}  // namespace shardsim
