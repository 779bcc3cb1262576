#pragma once

// The judge: the one list of checks that decides whether a design holds, in runs, cells, sweeps and
// searches. Nothing here uses files, threads or exceptions.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/limits.h"
#include "sim/cluster/types.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/metric_unit.h"
#include "sim/metrics/resource_kinds.h"

namespace shardsim {

/// The error rate that is tolerated where no bound gives one.
inline constexpr double kUsualFailures = 0.001;
/// With this multiple of the allowed errors, no remaining part of a window can save a cell.
inline constexpr double kHopelessErrorFactor = 10;
/// A join or leave may move this many times the ideal share of the data.
inline constexpr double kMaxMovedFactor = 2;
constexpr bool moves_too_much(double moved_share, double ideal_share) {
  return moved_share > kMaxMovedFactor * ideal_share;
}

/// A bound of an SLO, in the unit of its metric. judge() gives it its value.
struct MeasuredBound {
  std::string label{};   ///< the metric's name in messages
  std::string metric{};  ///< its JSON pointer
  Dimension dimension{};
  bool is_upper{};
  double limit{};
  double value{kUnknown};
  std::string brief_label{};   ///< for a cell; empty for the end of `label`
  bool is_of_optional_work{};  ///< a lag or a move, which a run need not have
  bool is_estimate{};          ///< see estimate_marker_of()

  /// The value relative to the limit; 1 if they are equal, also at 0.
  double usage() const { return value == limit ? 1 : is_upper ? value / limit : limit / value; }
  bool is_met() const { return is_upper ? value <= limit : value >= limit; }
};

struct OperationErrors {
  std::string operation{};
  double requests{};
  double errors{};
  bool is_batch{};  ///< so rare that a single request counts
  // Parts of `errors`, where they are known.
  double timeouts{};
  double rate_limited{};
};

/// The operations that had requests in a run.
std::vector<OperationErrors> operation_errors_in(const Numbers& metrics);

struct LostData {
  std::string label{};  ///< "acknowledged writes"
  double count{kUnknown};
};

/// How a run has shown that it is overloaded.
struct Saturation {
  enum class Sign : std::uint8_t { growing_queue, piling_batches, full_queues, request_memory };
  Sign sign{};
  ResourceKind resource{};
  double limit_bytes{};  ///< of the simulator's memory, for `request_memory`
};

/// What has been measured of a design. The defaults pass all checks.
struct Measurement {
  double keys_lost{};  ///< a share
  std::vector<LostData> losses{};
  double error_rate{};
  std::string event_of_errors{};  ///< set if that is the error rate in one event's interval
  /// The part of `error_rate` that `key_rate_limit` has rejected; unknown without that limit.
  double rate_limited{kUnknown};
  std::vector<OperationErrors> operations{};
  std::optional<Saturation> overload{};
  std::string growing_backlog{};  ///< Backlog::label; empty if none grows
  std::string stalled{};          ///< why a migration does not progress; empty if all do
  /// Shares of the stored data; unknown without a join or leave.
  double moved{kUnknown};
  double ideal_moved{kUnknown};
  double moved_without_large_keys{kUnknown};  ///< see RebalanceOperation
  /// The bounded metrics, their estimate markers, and the requests offered of each operation.
  Numbers metrics{};
  bool has_requests{true};
  std::vector<LimitUse> limits{};
  double refused{};      ///< the share of a schema's calls that the product refuses
  bool is_undecided{};   ///< a short run has shown neither that it holds nor that it fails
  std::string missed{};  ///< what the config declares, but the window lacks; usually empty

  /// Sets `limits` and `refused`. `value_of` gives NaN for a missing metric.
  void read_limits(const std::function<double(const std::string&)>& value_of);
};

/// What a design must achieve, beyond the checks that always apply.
struct Goal {
  std::vector<MeasuredBound> slo{};

  /// The error rate that all requests, and those of each operation without its own bound, may have.
  double allowed_error_rate() const;
  bool has_own_error_bound(std::string_view operation) const;
};

// Parts of a measurement in words, as results store them; empty if there is nothing to say.
std::string data_loss_text(const Measurement& seen);
std::string overload_text(const Measurement& seen);
std::string growing_backlog_text(const Measurement& seen);

/// The checks, the worst first.
enum class DesignCheck : std::uint8_t {
  none,
  data_loss,
  errors,
  overload,
  backlog,
  stalled_migration,
  data_moved,
  bound,
  no_requests,
  limit,
  refused,
  undecided
};

/// The enumerator's name, as results store it.
std::string_view design_check_name(DesignCheck check);
std::optional<DesignCheck> design_check_named(std::string_view name);

struct FailedCheck {
  DesignCheck check{};
  std::string brief{};      ///< in about ten columns: "30% errors"
  std::string reason{};     ///< a clause: "30% of the requests fail"
  std::string operation{};  ///< set if only the errors of one operation fail the check
};

struct Judgment {
  /// In the order of DesignCheck. `undecided` is listed only if no other check fails.
  std::vector<FailedCheck> failed{};
  /// The bounds with their values, except those on operations, lags and moves that the run lacks.
  std::vector<MeasuredBound> bounds{};

  bool holds() const { return failed.empty(); }
  /// The first failure of a check; null if it passes.
  const FailedCheck* failure_of(DesignCheck check) const;
  /// All failures as a clause: "30% of the requests fail, and the most loaded node is saturated".
  std::string reason() const;
};

Judgment judge(const Measurement& seen, const Goal& goal);

/// The escaped name of the operation that a metric is about; empty if there is none.
std::string_view operation_of_bounded_metric(std::string_view metric);

/// The metric beside `metric` that is above 0 if that is an estimate. Most have none.
std::string estimate_marker_of(std::string_view metric);

}  // namespace shardsim
