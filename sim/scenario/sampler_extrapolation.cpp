// The part of Sampler that extrapolates skipped time and weights the samples.
#include <algorithm>
#include <ranges>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/workload.h"
#include "sim/engine/check.h"
#include "sim/scenario/sampler.h"

namespace shardsim {

void Sampler::extrapolate_counters() {
  load_.extrapolate(skipped_to_sampled_request_ratio(),
                    predictor_.expected_requests_between(reference_.to, simulation().now()),
                    work_correction_);
}

void Sampler::catch_up() {
  const Time now = simulation().now();
  if (state_ == State::sampling || now <= reference_.to) return;
  if (state_ != State::leading) extrapolate_counters();
  if (skips_.empty() || skips_.back().span.from != reference_.to)
    skips_.push_back({{reference_.to, reference_.to}, reference_requests_.error_rate()});
  const Time from = std::exchange(skips_.back().span.to, now);
  parts_.add_skipped({{from, now}, reference_requests_, parts_.workload});
}

bool Sampler::can_end_run() const {
  return state_ == State::sampling ? sample_.is_of_change
                                   : state_ != State::leading && last_.has_value();
}

CacheReads Sampler::estimated_cache_reads() const {
  if (state_ == State::sampling) {
    const CacheReads simulated = parts_.cache_reads();
    return {cache_estimated_.reads + simulated.reads - cache_simulated_.reads,
            cache_estimated_.hits + simulated.hits - cache_simulated_.hits};
  }
  const auto skipped = [this](std::uint64_t in_reference) {
    return static_cast<std::uint64_t>(static_cast<double>(in_reference) *
                                      skipped_to_sampled_request_ratio());
  };
  return {cache_estimated_.reads + skipped(cache_in_reference_.reads),
          cache_estimated_.hits + skipped(cache_in_reference_.hits)};
}

SkippedTime Sampler::skipped_time() const {
  SkippedTime skipped;
  for (const auto& [before, after] : std::views::pairwise(sent_)) {
    skipped.from_s.push_back(seconds(before.to - kStart));
    skipped.to_s.push_back(seconds(after.from - kStart));
  }
  if (sent_.back().to < end_) {
    skipped.from_s.push_back(seconds(sent_.back().to - kStart));
    skipped.to_s.push_back(seconds(end_ - kStart));
  }
  for (std::size_t i = 0; i < skipped.from_s.size(); ++i)
    skipped.share += (skipped.to_s[i] - skipped.from_s[i]) / seconds(end_ - kStart);
  return skipped;
}

double Sampler::skipped_to_sampled_request_ratio() const {
  const double had = predictor_.expected_requests_between(reference_.from, reference_.to);
  return had > 0
             ? predictor_.expected_requests_between(reference_.to, parts_.simulation.now()) / had
             : 0;
}

void Sampler::close_sample() {
  if (state_ != State::draining) return;
  enter_state(State::resting);
  if (StorageShared* storage = parts_.cluster.shared_storage_state()) storage->pause_compaction();
  const Sample sample = std::exchange(sample_, {});
  if (plan_.is_of_cell) return;
  const Time now = simulation().now();
  Recorder::Sample counted = parts_.recorder.in_flight() == 0 || now >= end_
                                 ? parts_.recorder.end_sample_and_take_counts(now)
                                 : parts_.recorder.take_ended_requests(now);
  if (sample.is_of_change) return samples_.add(std::move(counted), 1, sample.busy_ns);
  SHARDSIM_CHECK(!last_.has_value(),
                 "the previous sample was recorded before the next one is taken");
  last_ = FinishedSample{std::move(counted), sample};
}

void Sampler::weight_last_sample(Time represented_until) {
  SHARDSIM_CHECK(last_.has_value(), "a finished sample awaits its weight");
  FinishedSample last = std::move(*last_);
  last_.reset();
  const TimeSpan span = last.sample.span;
  const Time until = std::max(represented_until, span.to);
  const Time from = std::max(measured_from_, represented_until_);
  SHARDSIM_CHECK(until >= represented_until_, "samples represent consecutive periods");
  represented_until_ = until;
  const double had =
      predictor_.expected_requests_between(std::max(span.from, measured_from_), span.to);
  if (until <= measured_from_ || !(had > 0)) return;
  const double weight = std::max(1.0, predictor_.expected_requests_between(from, until) / had);
  samples_.add(std::move(last.counted), weight, last.sample.busy_ns, std::move(last.sample.looks));
}

void Sampler::end_last_sample() {
  end_ = simulation().now();
  catch_up();
  sent_.back().to = std::min(sent_.back().to, end_);
  if (plan_.is_of_cell) return;
  if (sent_.back().to < end_) parts_.workload.skip_to(end_);
  if (state_ == State::sampling) {
    sample_.busy_ns = total_node_busy_ns() - sample_.busy_before_ns;
    enter_state(State::draining);
  }
  close_sample();
  if (last_) weight_last_sample(end_);
}

void Sampler::report_weighted_totals() {
  if (!plan_.is_of_cell)
    parts_.recorder.install_extrapolated_totals(samples_.weighted_sum_of_samples());
  parts_.recorder.extrapolate_over_time(
      [this](Time from, Time to) { return simulated_request_share_between(from, to); });
}

SimulatedPart Sampler::simulated_request_share_between(Time from, Time to) const {
  const auto requests_in = [&](TimeSpan span) {
    return predictor_.expected_requests_between(std::max(span.from, from), std::min(span.to, to));
  };
  double simulated = 0;
  for (const TimeSpan& span : sent_) simulated += requests_in(span);
  double skipped = 0;
  double errors = 0;
  for (const Skip& skip : skips_) {
    skipped += requests_in(skip.span);
    errors += requests_in(skip.span) * skip.error_rate;
  }
  const double all = requests_in({kStart, end_});
  return {.times = simulated > 0 ? all / simulated : 0,
          .requests = all,
          .skipped_error_rate = skipped > 0 ? errors / skipped : 0};
}

double Sampler::max_relative_error() const {
  constexpr double kMinOperationShareForError = 0.05;
  std::vector<Samples::Operations> asked{samples_.all_operation_indexes()};
  double offered = 0;
  for (const OperationRecord& r : samples_.weighted_sum_of_samples().operations)
    offered += static_cast<double>(r.offered);
  for (std::size_t i = 0; i < samples_.weighted_sum_of_samples().operations.size(); ++i) {
    const auto own = static_cast<double>(samples_.weighted_sum_of_samples().operations[i].offered);
    if (own > kMinOperationShareForError * offered) asked.push_back({i, i + 1});
  }
  double worst = 0;
  for (const Samples::Operations of : asked) {
    for (const double q : {0.5, 0.99})
      worst = std::max(
          worst,
          samples_.percentile_error(of, q, Samples::ErrorScope::of_time_left_out).value_or(0));
  }
  return worst;
}

}  // namespace shardsim
