#include "sim/metrics/design_checks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/config/readable.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/limit_usage.h"

namespace shardsim {

namespace {

using FailedChecks = std::vector<FailedCheck>;

/// "30%", "7.8%", "0.12%"
std::string two_digit_percent(double share) {
  if (share >= 0.1) return fmt::format("{:.0f}%", 100 * share);
  return share < 1e-5 ? "0%" : plain_number(100 * share, 2) + "%";
}

std::string bounded_value_text(double value, Dimension dimension) {
  if (dimension == Dimension::share) return readable_percent(value);
  if (dimension == Dimension::microseconds) return readable_us(value);
  if (dimension == Dimension::seconds)
    return value >= 60 && std::isfinite(value) ? readable_seconds(value) : readable_us(1e6 * value);
  if (dimension == Dimension::bytes) return readable_bytes(value);
  if (dimension == Dimension::ops_per_s || dimension == Dimension::per_s)
    return readable_count(value) + "/s";
  return brief_count(value);
}

bool bounds_all_errors(const MeasuredBound& bound) {
  return bound.is_upper && (bound.metric == kErrorRate || bound.metric == kChallengeErrors);
}

FailedChecks failure_if(bool fails, const char* brief, const std::string& reason) {
  if (!fails) return {};
  return {{.brief = brief, .reason = reason}};
}

FailedChecks check_data_loss(const Measurement& seen, const Goal& /*goal*/) {
  return failure_if(seen.keys_lost > 0 || !seen.losses.empty(), "data lost",
                    fmt::format("data is lost ({})", data_loss_text(seen)));
}

/// The error rate without the operations that have a bound of their own.
double error_rate_without_own_bounds(const Measurement& seen, const Goal& goal) {
  OperationErrors rest;
  bool has_own_bounds = false;
  for (const OperationErrors& one : seen.operations) {
    if (goal.has_own_error_bound(one.operation)) {
      has_own_bounds = true;
    } else {
      rest.requests += one.requests;
      rest.errors += one.errors;
    }
  }
  return has_own_bounds ? ratio(rest.errors, rest.requests) : seen.error_rate;
}

/// Sets the rejections of a deliberate rate limit apart from the other errors.
FailedCheck describe_error_rate(const Measurement& seen, const Goal& goal, double rate) {
  if (!(seen.rate_limited > 0)) {
    return {
        .brief = two_digit_percent(rate) + " errors",
        .reason = two_digit_percent(rate) + " of the requests fail" +
                  (seen.event_of_errors.empty() ? "" : " after \"" + seen.event_of_errors + '"')};
  }
  const double others = seen.error_rate - seen.rate_limited;
  const bool has_bound = std::ranges::any_of(goal.slo, bounds_all_errors);
  return {.brief = others > goal.allowed_error_rate()
                       ? two_digit_percent(rate) + " errors"
                       : two_digit_percent(seen.rate_limited) + " limited",
          .reason = fmt::format("key_rate_limit rejects {} of the requests ({} fail otherwise){}",
                                two_digit_percent(seen.rate_limited), two_digit_percent(others),
                                has_bound ? "" : ", which needs a bound on errors in `slo`")};
}

std::string operation_errors_text(const OperationErrors& one) {
  std::string text = one.requests == 1 ? fmt::format("the only {} request fails", one.operation)
                                       : fmt::format("{:.0f} of the {:.0f} {} requests fail",
                                                     one.errors, one.requests, one.operation);
  if (one.rate_limited > 0)
    text += fmt::format(" (key_rate_limit rejects {:.0f})", one.rate_limited);
  if (one.is_batch && one.timeouts == one.errors) text += " by timing out (clients.batch_timeout)";
  return text;
}

/// An operation may exceed its allowed errors by one, and by four standard deviations. At exactly
/// the allowed rate, it then fails in at most 0.2% of the runs. Batch work must succeed once.
/// A bound on all errors covers the deliberate rejections, whichever operations they hit.
FailedChecks check_errors(const Measurement& seen, const Goal& goal) {
  const double allowed = goal.allowed_error_rate();
  if (const double rate = error_rate_without_own_bounds(seen, goal); rate > allowed)
    return {describe_error_rate(seen, goal, rate)};
  const bool has_bound = std::ranges::any_of(goal.slo, bounds_all_errors);
  FailedChecks failed;
  for (const OperationErrors& one : seen.operations) {
    const double expected = allowed * one.requests;
    const double errors = one.errors - (has_bound ? one.rate_limited : 0);
    const bool never_succeeds = one.is_batch && one.errors > 0 && one.errors == one.requests;
    if (!(never_succeeds || errors > 1 + expected + 4 * std::sqrt(expected)) ||
        goal.has_own_error_bound(one.operation))
      continue;
    failed.push_back({.brief = one.operation + " fails",
                      .reason = operation_errors_text(one),
                      .operation = one.operation});
  }
  return failed;
}

FailedChecks check_overload(const Measurement& seen, const Goal& /*goal*/) {
  return failure_if(seen.overload.has_value(), "saturated", overload_text(seen));
}

FailedChecks check_backlog(const Measurement& seen, const Goal& /*goal*/) {
  return failure_if(!seen.growing_backlog.empty(), "backlog", growing_backlog_text(seen));
}

FailedChecks check_migration_progress(const Measurement& seen, const Goal& /*goal*/) {
  return failure_if(!seen.stalled.empty(), "stalled",
                    fmt::format("a migration is stalled ({})", seen.stalled));
}

FailedChecks check_data_moved(const Measurement& seen, const Goal& /*goal*/) {
  if (!moves_too_much(std::fmin(seen.moved, seen.moved_without_large_keys), seen.ideal_moved))
    return {};
  return {
      {.brief = "moves " + two_digit_percent(seen.moved),
       .reason = fmt::format("{} of the data moves, more than twice the ideal {}",
                             two_digit_percent(seen.moved), two_digit_percent(seen.ideal_moved))}};
}

FailedCheck describe_missed_bound(const MeasuredBound& bound) {
  // A cell has no room for a whole path.
  const std::string name = !bound.brief_label.empty()
                               ? bound.brief_label
                               : bound.label.substr(bound.label.find_last_of("./") + 1);
  if (std::isnan(bound.value))
    return {.brief = "no " + name, .reason = bound.label + " is not measured"};
  const std::string value = bounded_value_text(bound.value, bound.dimension);
  return {.brief = fmt::format("{} {}{}", name, bound.is_estimate ? "~" : "", value),
          .reason = fmt::format("{} is {}{}, {} the bound of {}", bound.label, value,
                                bound.is_estimate ? " (estimate)" : "",
                                bound.is_upper ? "above" : "below",
                                bounded_value_text(bound.limit, bound.dimension))};
}

FailedChecks check_bounds(const Measurement& /*seen*/, const Goal& goal) {
  FailedChecks failed;
  for (const MeasuredBound& bound : goal.slo) {
    if (!bound.is_met() && !std::isnan(bound.value)) failed.push_back(describe_missed_bound(bound));
  }
  return failed;
}

FailedChecks check_has_requests(const Measurement& seen, const Goal& /*goal*/) {
  return failure_if(!seen.has_requests, "no requests", "no request starts in the window");
}

FailedChecks check_limits(const Measurement& seen, const Goal& /*goal*/) {
  FailedChecks failed;
  for (const LimitUse& use : seen.limits) {
    if (!use.disqualifies()) continue;
    if (const std::string_view space = use.kind().space; space.empty()) {
      failed.push_back({.brief = "over limit",
                        .reason = fmt::format("it breaks a limit ({})", broken_limit_text(use))});
    } else {
      const SizeUnits units =
          std::fmod(use.limit, 1e6) == 0 ? SizeUnits::decimal : SizeUnits::binary;
      failed.push_back({.brief = fmt::format("{} full", space),
                        .reason = fmt::format("a node stores {}, {:.0f}% of its {}",
                                              readable_size(use.value, units),
                                              std::ceil(100 * use.usage()), space)});
    }
  }
  return failed;
}

FailedChecks check_refused_calls(const Measurement& seen, const Goal& /*goal*/) {
  return failure_if(seen.refused > 0, "refused",
                    readable_percent(seen.refused) + " of the calls are refused");
}

FailedChecks check_is_decided(const Measurement& seen, const Goal& goal) {
  if (!seen.missed.empty())
    return failure_if(true, "undecided", "the window misses " + seen.missed);
  const auto is_unmeasured = [](const MeasuredBound& bound) { return std::isnan(bound.value); };
  if (const auto bound = std::ranges::find_if(goal.slo, is_unmeasured);
      bound != goal.slo.end() && !seen.is_undecided)
    return {describe_missed_bound(*bound)};
  return failure_if(seen.is_undecided, "undecided", "a short run cannot decide this cell");
}

std::vector<MeasuredBound> with_values(std::vector<MeasuredBound> bounds, const Numbers& metrics) {
  const auto value_of = [&](const std::string& metric) {
    const auto found = metrics.find(metric);
    return found != metrics.end() ? found->second : kUnknown;
  };
  std::erase_if(bounds, [&](const MeasuredBound& bound) {
    const std::string_view operation = operation_of_bounded_metric(bound.metric);
    return value_of(fmt::format("/metrics/ops/{}/offered", operation)) == 0 ||
           (bound.is_of_optional_work && std::isnan(value_of(bound.metric)));
  });
  for (MeasuredBound& bound : bounds) {
    bound.value = value_of(bound.metric);
    bound.is_estimate = value_of(estimate_marker_of(bound.metric)) > 0;
  }
  return bounds;
}

struct ListedCheck {
  DesignCheck check;
  std::string_view name;
  FailedChecks (*run)(const Measurement&, const Goal&);
};

constexpr auto kDesignChecks = std::to_array<ListedCheck>({
    {DesignCheck::data_loss, "data_loss", &check_data_loss},
    {DesignCheck::errors, "errors", &check_errors},
    {DesignCheck::overload, "overload", &check_overload},
    {DesignCheck::backlog, "backlog", &check_backlog},
    {DesignCheck::stalled_migration, "stalled_migration", &check_migration_progress},
    {DesignCheck::data_moved, "data_moved", &check_data_moved},
    {DesignCheck::bound, "bound", &check_bounds},
    {DesignCheck::no_requests, "no_requests", &check_has_requests},
    {DesignCheck::limit, "limit", &check_limits},
    {DesignCheck::refused, "refused", &check_refused_calls},
    {DesignCheck::undecided, "undecided", &check_is_decided},
});

}  // namespace

std::vector<OperationErrors> operation_errors_in(const Numbers& metrics) {
  constexpr std::string_view kPrefix = "/metrics/ops/";
  constexpr std::string_view kSuffix = "/failed/total";
  std::vector<OperationErrors> all;
  for (const auto& [metric, errors] : metrics) {
    if (!metric.starts_with(kPrefix) || !metric.ends_with(kSuffix)) continue;
    const std::string operation = metric.substr(0, metric.size() - kSuffix.size());
    const auto requests = metrics.find(operation + "/offered");
    if (requests != metrics.end() && requests->second > 0)
      all.push_back(
          {unescape_pointer_segment(operation.substr(kPrefix.size())), requests->second, errors});
  }
  return all;
}

void Measurement::read_limits(const std::function<double(const std::string&)>& value_of) {
  limits = measured_limit_usage(value_of);
  refused = std::fmax(value_of(kRefusedCalls), 0);
}

double Goal::allowed_error_rate() const {
  double allowed = kUnknown;
  for (const MeasuredBound& bound : slo) {
    if (bounds_all_errors(bound)) allowed = std::fmin(allowed, bound.limit);
  }
  return std::isnan(allowed) ? kUsualFailures : allowed;
}

bool Goal::has_own_error_bound(std::string_view operation) const {
  const std::string metric =
      fmt::format("/metrics/ops/{}/error_fraction", escape_pointer_segment(operation));
  return std::ranges::contains(slo, metric, &MeasuredBound::metric);
}

std::string data_loss_text(const Measurement& seen) {
  std::vector<std::string> parts;
  if (seen.keys_lost > 0) parts.push_back(readable_percent(seen.keys_lost) + " of the keys");
  for (const auto& [label, count] : seen.losses)
    parts.push_back(std::isnan(count) ? label : fmt::format("{}: {:.0f}", label, count));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string overload_text(const Measurement& seen) {
  if (!seen.overload) return {};
  switch (seen.overload->sign) {
    case Saturation::Sign::piling_batches:
      return "batch requests pile up on a saturated node";
    case Saturation::Sign::full_queues:
      return "over half of all queue slots are full";
    case Saturation::Sign::request_memory:
      return "requests in flight pile up beyond the simulator's limit of " +
             readable_bytes(seen.overload->limit_bytes);
    case Saturation::Sign::growing_queue:
      break;
  }
  return description_of(seen.overload->resource).phrase() + " is saturated";
}

std::string growing_backlog_text(const Measurement& seen) {
  return seen.growing_backlog.empty() ? "" : "the " + seen.growing_backlog + " grows";
}

std::string_view design_check_name(DesignCheck check) {
  if (check == DesignCheck::none) return "none";
  return std::ranges::find(kDesignChecks, check, &ListedCheck::check)->name;
}

std::optional<DesignCheck> design_check_named(std::string_view name) {
  if (name == "none") return DesignCheck::none;
  for (const ListedCheck& listed : kDesignChecks) {
    if (listed.name == name) return listed.check;
  }
  return {};
}

const FailedCheck* Judgment::failure_of(DesignCheck check) const {
  const auto found = std::ranges::find(failed, check, &FailedCheck::check);
  return found == failed.end() ? nullptr : &*found;
}

std::string Judgment::reason() const {
  std::vector<std::string> reasons;
  for (const FailedCheck& one : failed) reasons.push_back(one.reason);
  return fmt::format("{}", fmt::join(reasons, ", and "));
}

Judgment judge(const Measurement& seen, const Goal& goal) {
  Goal measured{with_values(goal.slo, seen.metrics)};
  FailedChecks all;
  for (const ListedCheck& listed : kDesignChecks) {
    if (listed.check == DesignCheck::undecided && !all.empty()) continue;
    for (FailedCheck& failed : listed.run(seen, measured))
      all.emplace_back(std::move(failed)).check = listed.check;
  }
  return {std::move(all), std::move(measured.slo)};
}

std::string_view operation_of_bounded_metric(std::string_view metric) {
  constexpr std::string_view kOperationsPrefix = "/metrics/ops/";
  if (!metric.starts_with(kOperationsPrefix)) return {};
  metric.remove_prefix(kOperationsPrefix.size());
  return metric.substr(0, metric.find('/'));
}

std::string estimate_marker_of(std::string_view metric) {
  return fmt::format("{}/estimated", metric.substr(0, metric.rfind('/')));
}

}  // namespace shardsim
