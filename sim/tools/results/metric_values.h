#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/error.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/headroom.h"
#include "sim/metrics/metric_names.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/run_metrics.h"
#include "sim/metrics/utilization_levels.h"

namespace shardsim {

struct ChallengeOutcome;
struct Measurement;
struct RunEvents;

/// Whether a peak CPU utilization exceeds the max by more than chance does under a steady load.
constexpr bool is_distinct_peak(double peak, double max) { return peak - max >= 0.1; }

/// Registers the metrics of all systems and studies. Without this call only the metrics that every
/// run has are declared. `names` is called when the first declaration is needed.
void register_metric_declarations(std::function<std::vector<MetricName>()> names);
/// The same, unless a program has registered its own.
void register_default_metric_declarations(const std::function<std::vector<MetricName>()>& names);
/// The declaration of the metric at this JSON pointer; nullopt if there is none.
std::optional<MetricName> declared_metric(std::string_view pointer);
/// The metrics that systems declare as background work; see MetricSink::mark_as_background_work().
std::vector<MetricName> background_work_metrics();
/// The metrics that are declared as harms; see MetricSink::mark_as_harm().
std::vector<MetricName> declared_harm_metrics();

/// The metrics of one run, parsed once. Paths are JSON pointers into a result ("/metrics/…").
class MetricValues {
 public:
  MetricValues() = default;
  explicit MetricValues(Numbers numbers);
  /// Entries of long lists are numbers only if `also` names them; see numbers_of().
  explicit MetricValues(const RunMetrics& metrics, std::span<const std::string> also = {});

  /// A metric's value; NaN if the run did not measure it. Aborts if no metric declares the path, so
  /// a misspelled path in the code cannot pass for a missing value.
  double operator[](std::string_view path) const;
  double value_or(std::string_view path, double unmeasured) const;
  /// Looks up a user-supplied metric path; nullopt if the run lacks it, declared or not.
  std::optional<double> find(std::string_view path) const;
  const Numbers& numbers() const { return numbers_; }

  /// The JSON at a path, for lists and texts. Null if it is missing, and after keep_only().
  const nlohmann::ordered_json& json(std::string_view path = "/metrics") const;
  /// The string value at a path; empty if json() is null there.
  std::string text(std::string_view path) const;
  /// The list of numbers at a path, with 0 for null; empty if json() is null there.
  std::vector<double> number_list(std::string_view path) const;

  /// A warning for each setting in `unreached`, and for a cache that was still filling, and for
  /// automatic salts that cannot help. keep_only() keeps them.
  const std::vector<Problem>& warnings() const { return warnings_; }
  /// Null if the run had no challenge. keep_only() keeps it.
  const ChallengeOutcome* challenge() const { return challenge_.get(); }
  /// What `metrics.checks` has stored; null in a challenge. keep_only() keeps it.
  const Measurement* window() const { return window_.get(); }
  /// Null without events. keep_only() keeps them.
  const RunEvents* events() const { return events_.get(); }
  /// keep_only() keeps them.
  const ResourceNeeds& needs() const { return needs_; }
  /// Sets challenge(), window() and events() from a result's `metrics`, for an object that was
  /// built from numbers.
  void read_challenge(const nlohmann::ordered_json& metrics);

  void set(const std::string& path, double value) { numbers_[path] = value; }
  void erase(const std::string& path) { numbers_.erase(path); }
  /// Frees all metrics except `paths`; the full set takes 130 KiB per run.
  void keep_only(std::span<const std::string> paths);
  /// Frees the JSON, and keeps all numbers and warnings.
  void drop_json() { source_.reset(); }

 private:
  Numbers numbers_;
  std::shared_ptr<const RunMetrics> source_;
  std::vector<Problem> warnings_;
  std::shared_ptr<const ChallengeOutcome> challenge_;
  std::shared_ptr<const Measurement> window_;
  std::shared_ptr<const RunEvents> events_;
  ResourceNeeds needs_;
};

/// Whether kImbalance differs from kImbalanceOfAllNodes.
bool imbalance_omits_idle_nodes(const MetricValues& run);
/// Whether saturation caps the imbalance that output shows, since the run's demand is unknown.
bool is_imbalance_capped(const MetricValues& run);

inline constexpr const char* kExpectedTop10Share = "/metrics/workload/top_10_share/expected";
std::vector<std::string> hottest_key_share_metrics();
/// The share of the requests for the hottest key, or the ten hottest; 0 if it is unknown.
double top_1_share_of(const MetricValues& run);
double top_10_share_of(const MetricValues& run);

/// The endings of an operation's main metrics.
inline constexpr std::array kMainOperationMetrics{
    "/completed",      "/failed/total",   "/throughput_per_s", "/latency_us/completed/mean",
    "/latency_us/p50", "/latency_us/p99", "/latency_us/p999"};

/// The metrics of a run that `index.csv` and `summary.json` list.
std::vector<std::string> main_metrics(const Numbers& numbers);

/// The most utilized hardware resource of a run.
struct BusiestPart {
  std::string_view name{};  ///< such as "node", "disk" or "router tier"
  double busy{};            ///< its utilization
  /// The setting that limits a resource of the whole cluster, which more nodes do not relieve.
  /// Empty for the resources of a node.
  std::string_view setting{};
  /// "the most loaded node", "the router tier"
  std::string phrase() const {
    return (setting.empty() ? "the most loaded " : "the ") + std::string{name};
  }
};
BusiestPart busiest_part(const MetricValues& run);
/// The most utilized of what more nodes do not relieve: a fixed number of routers, caches,
/// provisioned capacity, and the rate limit per key.
BusiestPart cluster_wide_bottleneck(const MetricValues& run);
/// What limits max throughput: busiest_part() or a quota. Unlike hardware, a quota can be exceeded
/// without any sign in a run's latency, or be reached on purpose to throttle some requests.
BusiestPart throughput_bottleneck(const MetricValues& run);

}  // namespace shardsim
