#include "sim/scenario/overload_predictor.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

#include "sim/metrics/utilization_levels.h"

namespace shardsim {

namespace {
// Decay of a sample's weight per later sample: the average covers about ten samples.
constexpr double kNodeWorkDecay = 0.9;
constexpr double kOverloadEndUtilization = 0.9;
// Above this utilization, queueing is so sensitive to load that a few seconds determine the tail
// latency of the whole run.
constexpr double kPeakStartUtilization = 0.8;
constexpr double kPeakEndUtilization = 0.6;
// Share of the run's event budget that all peaks together may use.
constexpr double kMaxPeakEventShare = 0.1;
}  // namespace

void NodeWork::add(const Busy& busy_ns, double requests) {
  busy_ns_.resize(std::max(busy_ns_.size(), busy_ns.size()));
  for (double& b : busy_ns_) b *= kNodeWorkDecay;
  for (std::size_t i = 0; i < busy_ns.size(); ++i) busy_ns_[i] += busy_ns[i];
  requests_ = kNodeWorkDecay * requests_ + requests;
}

double NodeWork::max_busy_ns() const {
  return busy_ns_.empty() ? 0 : *std::ranges::max_element(busy_ns_);
}

double NodeWork::mean_busy_ns_per_request() const {
  if (!(requests_ > 0)) return 0;
  const double all = std::accumulate(busy_ns_.begin(), busy_ns_.end(), 0.0);
  return all / static_cast<double>(busy_ns_.size()) / requests_;
}

double NodeWork::load_imbalance() const {
  const double mean = mean_busy_ns_per_request() * requests_;
  return mean > 0 ? max_busy_ns() / mean : 1;
}

double NodeWork::max_throughput_of(std::size_t node) const {
  const bool works = node < busy_ns_.size() && busy_ns_[node] > 0;
  return works ? requests_ * 1e9 / busy_ns_[node] : std::numeric_limits<double>::infinity();
}

double NodeWork::max_throughput() const {
  if (!(max_busy_ns() > 0)) return std::numeric_limits<double>::infinity();
  return 1e9 * requests_ / max_busy_ns();
}

double OverloadPredictor::add_sample(const NodeWork::Busy& busy_ns, double requests) {
  work_.add(busy_ns, requests);
  // Adding nodes lowers the work per node, but not the total work per request.
  const double all = std::accumulate(busy_ns.begin(), busy_ns.end(), 0.0);
  if (!autoscaling_ || !(all > 0)) return 1;
  all_work_.add({all}, requests);
  return all_work_.mean_busy_ns_per_request() * requests / all;
}

void OverloadPredictor::reset() {
  work_.reset();
  next_.reset();
}

void OverloadPredictor::predict_next_overload(Time now, double events_per_request,
                                              double events_left) {
  const double capacity = work_.max_throughput();
  next_ = curve_.next_period_above_rate(kUnstableUtilization * capacity, now);
  is_peak_ = false;
  // Peaks are not predicted with autoscaling, which may have added nodes by then.
  if (autoscaling_) return;
  const std::optional<Overload> peak =
      curve_.next_period_above_rate(kPeakStartUtilization * capacity, now);
  if (!peak || peak->from <= now || (next_ && next_->from < peak->from)) return;
  if ((in_peaks_ + peak->requests) * events_per_request > kMaxPeakEventShare * plan_.most_events)
    return;
  if (plan_.may_fail) {
    double to_come = peak->requests;
    for (const PlannedSample& s : plan_.samples) {
      if (s.from > now) to_come += expected_requests_between(s.from - plan_.lead, s.to);
    }
    if (to_come * events_per_request > events_left) return;
  }
  next_ = peak;
  is_peak_ = true;
}

bool OverloadPredictor::is_overload_ongoing(double max_utilization) const {
  return max_utilization > (is_peak_ ? kPeakEndUtilization : kOverloadEndUtilization);
}

double OverloadPredictor::expected_requests_between(Time from, Time to) const {
  return to > from ? workload_.expected_until(to) - workload_.expected_until(from) : 0;
}

Duration OverloadPredictor::queue_warmup_duration_at(Time t) const {
  // Queues reach steady state after about 1 / (1 - sqrt(load))^2 service times (the relaxation time
  // of an M/M/1 queue; Cohen, The single server queue, 1982, II.2.1).
  const double load = std::min(kUnstableUtilization, curve_.rate_at(t) / work_.max_throughput());
  const double services = 4 / ((1 - std::sqrt(load)) * (1 - std::sqrt(load)));
  const double lead = services * static_cast<double>(plan_.service.count());
  return std::max(plan_.lead,
                  std::min(SamplePlan::kMaxLead, Duration{static_cast<std::int64_t>(lead)}));
}

}  // namespace shardsim
