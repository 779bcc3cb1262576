#include "sim/tools/fit/requests_log.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <span>

#include "sim/config/text.h"
#include "sim/records/operation_names.h"

namespace shardsim {

namespace {

/// Requests per measurement interval, chosen so that twenty lie above the p99.
constexpr std::size_t kMinSpanRequests = 2000;
constexpr std::size_t kMaxLogSpans = 100;

MeasuredLatency latency_statistics(std::vector<float> latencies) {
  if (latencies.empty()) return {};
  std::ranges::sort(latencies);
  const auto at = [&](double q) -> double {
    const auto rank = static_cast<std::size_t>(q * static_cast<double>(latencies.size()));
    return latencies[std::min(rank, latencies.size() - 1)];
  };
  double sum = 0;
  for (const float l : latencies) sum += l;
  return {.mean = sum / static_cast<double>(latencies.size()),
          .p50 = at(0.5),
          .p90 = at(0.9),
          .p99 = at(0.99),
          .p999 = at(0.999),
          .p95 = at(0.95)};
}

void add_logged_requests_to_span(MeasuredSpan& span, std::span<const LoggedRequest> requests,
                                 const std::vector<std::string>& operations) {
  std::vector<float> latencies;
  std::vector<float> reads;
  std::vector<float> writes;
  const bool count = span.requests() == 0;
  for (const LoggedRequest& r : requests) {
    latencies.push_back(r.latency_us);
    (r.writes ? writes : reads).push_back(r.latency_us);
    if (!count) continue;
    MeasuredWork& work = r.writes ? span.writes : span.reads;
    work.requests += 1;
    work.records += static_cast<double>(r.records);
    work.kib += static_cast<double>(r.kib);
  }
  const bool one = std::ranges::all_of(
      requests, [&](const LoggedRequest& r) { return r.operation == requests.front().operation; });
  if (one && !requests.empty()) span.operation = operations[requests.front().operation];
  if (!std::isnan(span.latency.p50)) return;
  span.latency = latency_statistics(std::move(latencies));
  // Separate read and write latencies need at least a fifth of the requests each.
  if (5 * std::min(reads.size(), writes.size()) < requests.size()) return;
  span.read_latency = latency_statistics(std::move(reads));
  span.write_latency = latency_statistics(std::move(writes));
}

/// Whether the load changed within a span, as between two runs of a load generator: the request
/// counts of its halves differ by more than 10% and by more than four standard deviations.
bool has_load_change(const MeasuredSpan& span, std::span<const LoggedRequest> requests) {
  const auto half = std::ranges::lower_bound(requests, span.start_s + span.seconds / 2, {},
                                             &LoggedRequest::time_s);
  const auto first = static_cast<double>(half - requests.begin());
  const auto second = static_cast<double>(requests.end() - half);
  return std::abs(first - second) >
         std::max(0.1 * std::max(first, second), 4 * std::sqrt(first + second));
}

/// 60 or 1 if all timestamps are whole minutes or seconds, as in access logs; otherwise 0.
double timestamp_resolution_s(std::span<const LoggedRequest> requests) {
  for (const double unit : {60.0, 1.0}) {
    if (std::ranges::all_of(
            requests, [&](const LoggedRequest& r) { return std::fmod(r.time_s, unit) == 0; })) {
      return unit;
    }
  }
  return 0;
}

void sort_by_time(RequestsLog& log) {
  std::ranges::stable_sort(log.requests, {}, &LoggedRequest::time_s);
}

}  // namespace

std::uint32_t RequestsLog::find_or_add_operation(std::string_view name) {
  const auto found = std::ranges::find(operations, name);
  const auto index = static_cast<std::uint32_t>(found - operations.begin());
  if (found == operations.end()) operations.emplace_back(name);
  return index;
}

std::vector<MeasuredSpan> split_log_into_time_intervals(RequestsLog log, bool per_operation) {
  std::vector<MeasuredSpan> spans;
  if (log.requests.empty()) return spans;
  if (per_operation && log.operations.size() > 1) {
    for (std::uint32_t i = 0; i < log.operations.size(); ++i) {
      RequestsLog one{.operations = {log.operations[i]}};
      for (LoggedRequest r : log.requests) {
        if (r.operation != i) continue;
        r.operation = 0;
        one.requests.push_back(r);
      }
      const std::vector<MeasuredSpan> own_spans =
          split_log_into_time_intervals(std::move(one), false);
      spans.insert(spans.end(), own_spans.begin(), own_spans.end());
    }
    return spans;
  }
  sort_by_time(log);
  const double first = log.requests.front().time_s;
  const double unit = timestamp_resolution_s(log.requests);
  const double length = std::max(log.requests.back().time_s + unit - first, 1e-3);
  std::size_t parts =
      std::clamp<std::size_t>(log.requests.size() / kMinSpanRequests, 1, kMaxLogSpans);
  double part = length / static_cast<double>(parts);
  if (unit > 0) {  // each half of a span covers whole units
    part = 2 * unit * std::ceil(part / (2 * unit));
    parts = static_cast<std::size_t>(std::ceil(length / part));
  }
  auto at = log.requests.begin();
  for (std::size_t i = 0; i < parts; ++i) {
    const double begun = part * static_cast<double>(i);
    MeasuredSpan span{.start_s = first + begun, .seconds = std::min(part, length - begun)};
    const auto end = i + 1 == parts
                         ? log.requests.end()
                         : std::ranges::lower_bound(at, log.requests.end(), span.start_s + part, {},
                                                    &LoggedRequest::time_s);
    add_logged_requests_to_span(span, {at, end}, log.operations);
    span.steady = !has_load_change(span, {at, end});
    at = end;
    if (span.requests() > 0) spans.push_back(std::move(span));
  }
  return spans;
}

void add_logged_requests_to_intervals(std::vector<MeasuredSpan>& spans, RequestsLog log) {
  sort_by_time(log);
  for (MeasuredSpan& span : spans) {
    const auto first_at = [&](double time) {
      return std::ranges::lower_bound(log.requests, time, {}, &LoggedRequest::time_s);
    };
    add_logged_requests_to_span(
        span, {first_at(span.start_s), first_at(span.start_s + span.seconds)}, log.operations);
  }
}

bool has_evenly_spaced_requests(const RequestsLog& log) {
  constexpr std::size_t kWindowRequests = 50;
  constexpr std::size_t kMinWindowPairs = 20;
  std::vector<double> times;
  for (const LoggedRequest& r : log.requests) times.push_back(r.time_s);
  std::ranges::sort(times);
  const auto median = [](std::vector<double>& values) {
    std::ranges::sort(values);
    return values[values.size() / 2];
  };
  std::vector<double> lengths;
  for (std::size_t i = kWindowRequests; i < times.size(); i += kWindowRequests) {
    lengths.push_back(times[i] - times[i - kWindowRequests]);
  }
  if (lengths.empty()) return false;
  // Windows are whole ticks of the timestamps, which are at least as fine as milliseconds or else
  // whole seconds or minutes.
  const double tick = std::max(timestamp_resolution_s(log.requests), 1e-3);
  const double window = tick * std::max(1.0, std::round(median(lengths) / tick));
  std::map<double, double> counts;
  for (const double t : times) counts[std::floor((t - times[0] + tick / 2) / window)] += 1;
  // For Poisson arrivals, each term is chi-squared with one degree of freedom, whose median is
  // 0.45. Comparing neighbors ignores slow changes of load.
  std::vector<double> terms;
  for (const auto& [index, count] : counts) {
    const auto next = counts.find(index + 1);
    if (next == counts.end()) continue;
    terms.push_back((next->second - count) * (next->second - count) / (next->second + count));
  }
  return terms.size() >= kMinWindowPairs && median(terms) < 0.05;
}

bool is_write_operation(std::string_view operation, bool default_answer) {
  const OperationEffect effect = classify_operation_by_name(operation);
  return effect == OperationEffect::unknown ? default_answer : effect != OperationEffect::read;
}

const Operation* operation_with_name(std::string_view name, std::span<const Operation> operations) {
  const auto found = std::ranges::find_if(
      operations, [&](const Operation& o) { return equal_ignoring_case(o.name, name); });
  return found == operations.end() ? nullptr : &*found;
}

bool is_write_among(std::string_view name, std::span<const Operation> operations,
                    bool default_answer) {
  const Operation* known = operation_with_name(name, operations);
  if (known == nullptr) return is_write_operation(name, default_answer);
  return known->access == Access::write || known->access == Access::read_and_write;
}

}  // namespace shardsim
