#include "sim/scenario/phase_judge.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <string>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/config/parse_double.h"
#include "sim/metrics/headline_metrics.h"

namespace shardsim {

namespace {

/// A level is back once it is below this multiple of its level before the events.
constexpr double kUsualLevelFactor = 2;
/// An operation's p99 needs this many of its requests, so that it is not that of a single one.
constexpr double kRequestsPerTail = 200;

/// 0.99 for a metric that ends in "/p99"; NaN for an error rate.
double quantile_of_bounded_metric(const std::string& metric) {
  const std::string name = metric.substr(metric.rfind('/') + 1);
  return name.starts_with('p') ? leading_double("0." + name.substr(1)).value_or(kUnknown)
                               : kUnknown;
}

}  // namespace

bool is_backlog_above(const Backlog& backlog, double usual, double rate) {
  constexpr double kNegligibleS = 0.05;
  constexpr double kNegligibleCount = 10;
  return backlog.value >
         kUsualLevelFactor * usual +
             (backlog.in_seconds ? kNegligibleS : std::max(kNegligibleCount, kNegligibleS * rate));
}

PhaseJudge::PhaseJudge(const EventIntervals& requests, std::span<const IntervalLevels> levels,
                       std::span<const Operation> operations, Goal goal, bool has_baseline,
                       Duration now)
    : requests_(requests),
      levels_(levels),
      operations_(operations),
      goal_(std::move(goal)),
      now_(now) {
  if (!has_baseline || levels.empty()) return;
  baseline_ = span_from(0, kInfinite);
  // If a slow operation has about 1% of the requests, p99 jumps between it and the others.
  constexpr double kAboveP999 = 1.25;
  double limit_us = kUsualLevelFactor * baseline_.all.percentile_us(0.99);
  if (const double p999_us = baseline_.all.percentile_us(0.999); std::isfinite(p999_us))
    limit_us = std::max(limit_us, kAboveP999 * p999_us);
  const auto bounds_latency = [](const MeasuredBound& bound) {
    return bound.metric.contains("/latency_us/");
  };
  if (std::isfinite(limit_us) && std::ranges::none_of(goal_.slo, bounds_latency))
    goal_.slo.push_back({.label = "p99",
                         .metric = kP99,
                         .dimension = Dimension::microseconds,
                         .is_upper = true,
                         .limit = limit_us});
}

PhaseJudge::Span PhaseJudge::span_from(std::size_t first, double requests,
                                       double min_length_s) const {
  const std::vector<EventIntervals::Interval>& intervals = requests_.intervals();
  Span span{first, first, std::vector<RequestTally>(operations_.size())};
  for (double started = 0;
       span.end < levels_.size() && intervals[span.end].phase == intervals[first].phase &&
       (started < requests ||
        seconds(intervals[span.end].start - intervals[first].start) < min_length_s);
       ++span.end) {
    for (std::size_t op = 0; op < operations_.size(); ++op) {
      const RequestTally& tally = requests_.requests_in(span.end)[op];
      started += tally.started();
      span.open += operations_[op].is_batch ? 0 : tally.open();
      (span.by_operation[op] += tally).complete_open(now_ - intervals[span.end].end);
    }
  }
  for (const RequestTally& tally : span.by_operation) span.all += tally;
  return span;
}

Measurement PhaseJudge::measured(const Span& span) const {
  Measurement seen{.error_rate = ratio(span.all.failed(), span.all.started())};
  for (std::size_t op = 0; op < operations_.size(); ++op)
    seen.operations.push_back({std::string{operations_[op].name}, span.by_operation[op].started(),
                               span.by_operation[op].failed()});
  for (const MeasuredBound& bound : goal_.slo) {
    const auto own =
        std::ranges::find(operations_, operation_of_bounded_metric(bound.metric),
                          [](const Operation& o) { return escape_pointer_segment(o.name); });
    const RequestTally& tally =
        own == operations_.end()
            ? span.all
            : span.by_operation[static_cast<std::size_t>(own - operations_.begin())];
    const double quantile = quantile_of_bounded_metric(bound.metric);
    const double value =
        std::isnan(quantile)
            ? ratio(tally.failed(), tally.started())
            : tally.percentile_us(quantile, quantile >= 0.99 ? kRequestsPerTail : 0);
    seen.metrics[bound.metric] = std::fmax(value, 0);
  }
  return seen;
}

CacheReads PhaseJudge::cache_reads_in(const Span& span) const {
  if (span.end == span.first) return {};
  const CacheReads before = span.first == 0 ? CacheReads{} : levels_[span.first - 1].cache;
  const CacheReads& after = levels_[span.end - 1].cache;
  return {after.reads - before.reads, after.hits - before.hits};
}

double PhaseJudge::rate_in(const Span& span) const {
  return span.all.started() /
         seconds(requests_.intervals()[span.end - 1].end - requests_.intervals()[span.first].start);
}

/// The hit ratio must fall by a tenth, and by four standard errors.
bool PhaseJudge::has_lost_hits(const Span& span) const {
  const CacheReads before = cache_reads_in(baseline_);
  const CacheReads now = cache_reads_in(span);
  if (before.reads == 0 || now.reads == 0) return false;
  const double usual = ratio(before.hits, before.reads);
  return usual - ratio(now.hits, now.reads) >
         std::max(0.1 * usual, 4 * std::sqrt(usual * (1 - usual) / static_cast<double>(now.reads)));
}

/// A level may grow with the rate.
bool PhaseJudge::has_backlog(std::size_t interval, double rate, EventMetrics& event) const {
  if (!(baseline_.all.started() > 0)) return false;
  bool is_above = false;
  for (const Backlog& backlog : levels_[interval].backlogs) {
    double usual = 0;
    for (const IntervalLevels& before : levels_.first(baseline_.end)) {
      const auto same = std::ranges::find(before.backlogs, backlog.label, &Backlog::label);
      if (same != before.backlogs.end()) usual = std::fmax(usual, same->value);
    }
    if (!is_backlog_above(backlog, usual * std::max(1.0, rate / rate_in(baseline_)), rate))
      continue;
    is_above = true;
    // A lag says more than a count.
    if (std::pair{backlog.in_seconds, backlog.value} <=
        std::pair{event.is_backlog_in_seconds, std::fmax(event.peak_backlog, 0)})
      continue;
    event.backlog = backlog.label;
    event.peak_backlog = backlog.value;
    event.is_backlog_in_seconds = backlog.in_seconds;
  }
  return is_above;
}

bool PhaseJudge::is_passing_backlog(std::size_t interval, const Span& whole) const {
  constexpr Duration kLasting = std::chrono::seconds{1};
  const std::vector<EventIntervals::Interval>& intervals = requests_.intervals();
  const auto is_behind = [&](std::size_t i) {
    EventMetrics ignored;
    return has_backlog(i, rate_in(whole), ignored);
  };
  if (!is_behind(interval)) return false;
  std::size_t first = interval;
  std::size_t last = interval;
  const auto is_brief = [&] { return intervals[last].end - intervals[first].end < kLasting; };
  while (is_brief() && first > whole.first && is_behind(first - 1)) --first;
  while (is_brief() && last + 1 < whole.end && is_behind(last + 1)) ++last;
  return is_brief() && intervals[first].start - intervals[whole.first].start >= kLasting;
}

void PhaseJudge::raise_worst_p99(const Span& span, double min_requests, EventMetrics& event) const {
  for (std::size_t op = 0; op < operations_.size(); ++op) {
    if (operations_[op].is_batch || span.by_operation[op].started() < min_requests) continue;
    const double p99_us = span.by_operation[op].percentile_us(0.99);
    if (p99_us <= event.worst_p99_us) continue;
    event.worst_p99_us = p99_us;
    event.worst_operation = operations_[op].name;
  }
}

void PhaseJudge::list_backlog_levels(const Span& whole, std::size_t last_above,
                                     EventMetrics& event) const {
  for (std::size_t i = whole.first; i < std::min(last_above + 2, whole.end); ++i) {
    const auto backlog = std::ranges::find(levels_[i].backlogs, event.backlog, &Backlog::label);
    if (backlog == levels_[i].backlogs.end()) continue;
    event.backlog_times_s.push_back(seconds(requests_.intervals()[i].end));
    event.backlog_levels.push_back(backlog->value);
  }
}

std::size_t PhaseJudge::first_interval_of(std::size_t phase) const {
  const std::vector<EventIntervals::Interval>& intervals = requests_.intervals();
  return static_cast<std::size_t>(
      std::ranges::find(intervals, phase, &EventIntervals::Interval::phase) - intervals.begin());
}

void PhaseJudge::measure_interval_of_event(std::size_t phase, double recovery_s,
                                           EventMetrics& event) const {
  constexpr double kRequestsBeyondPercentile = 10;
  const std::span<const MeasuredBound> bounds = std::span{goal_.slo}.first(stated_bounds_);
  double requests = kRequestsPerSpan;
  for (const MeasuredBound& bound : bounds)
    requests = std::fmax(
        requests, kRequestsBeyondPercentile / (1 - quantile_of_bounded_metric(bound.metric)));
  const Span span =
      span_from(first_interval_of(phase), requests, recovery_s + seconds(kHealthyTime));
  if (span.all.started() == 0) return;
  event.judged_s = span.all.started() / rate_in(span);
  const Measurement seen = measured(span);
  event.judged_values[kErrorRate] = seen.error_rate;
  const bool has_own_error_bounds = std::ranges::any_of(
      operations_, [this](const Operation& o) { return goal_.has_own_error_bound(o.name); });
  for (const OperationErrors& one : seen.operations) {
    if (has_own_error_bounds && one.requests > 0)
      event.judged_values[fmt::format("/metrics/ops/{}/error_fraction",
                                      escape_pointer_segment(one.operation))] =
          one.errors / one.requests;
  }
  for (const MeasuredBound& bound : bounds) {
    if (bound.metric != kChallengeErrors)
      event.judged_values[bound.metric] = seen.metrics.at(bound.metric);
  }
}

EventMetrics PhaseJudge::judge_phase(std::size_t phase, std::vector<JudgedInterval>& judged) const {
  const std::vector<EventIntervals::Interval>& intervals = requests_.intervals();
  const std::size_t first = first_interval_of(phase);
  EventMetrics event;
  if (first >= levels_.size()) return event;
  const Span whole = span_from(first, kInfinite);
  raise_worst_p99(whole, 1, event);
  bool has_missed = true;
  std::size_t last_backlog = first;
  for (std::size_t i = first; i < whole.end; ++i) {
    const Span span = span_from(i, kRequestsPerSpan);
    // The last requests of a phase are too few to begin a miss, but they can continue one.
    const bool is_full = span.all.started() >= kRequestsPerSpan || i == first;
    has_missed = (is_full || has_missed) && span.all.started() > 0 &&
                 (!judge(measured(span), goal_).holds() || has_lost_hits(span));
    if (is_full) {
      raise_worst_p99(span, kRequestsPerTail, event);
      event.min_hit_ratio = std::fmin(event.min_hit_ratio,
                                      ratio(cache_reads_in(span).hits, cache_reads_in(span).reads));
    }
    const bool is_behind = !is_passing_backlog(i, whole) && has_backlog(i, rate_in(whole), event);
    if (is_behind) last_backlog = i;
    bool misses = is_behind || has_missed;
    // What misses now and then in a sample does so in the time that it stands for.
    for (std::size_t j = std::max(first, intervals[i].first_of_sample);
         j < intervals[i].end_of_sample; ++j)
      misses = misses || judged[judged.size() - (i - j)].misses;
    double started = 0;
    for (const RequestTally& tally : requests_.requests_in(i)) started += tally.started();
    // Requests that are still in flight may yet fail, and so confirm nothing.
    const bool is_open =
        span.open > kUsualFailures * span.all.started() && span.end == levels_.size();
    judged.push_back(
        {intervals[i].start, intervals[i].end, phase, is_open && !misses ? 0 : started, misses});
  }
  list_backlog_levels(whole, last_backlog, event);
  return event;
}

}  // namespace shardsim
