#include "sim/metrics/recorder.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/wait_log.h"
#include "sim/engine/check.h"

namespace shardsim {

Heatmap::Heatmap(std::size_t rows, std::size_t max_columns, Duration width,
                 std::span<const std::uint64_t> sample)
    : rows_(sample.empty() ? rows : std::min(rows, sample.size())),
      max_columns_(max_columns),
      width_(width),
      cells_(rows_ * max_columns) {
  SHARDSIM_CHECK(rows > 0 && max_columns >= 2 && width > 0ns,
                 "a heat map has at least 1 row, 2 columns and a positive width");
  for (std::size_t r = 1; r < rows_ && !sample.empty(); ++r) {
    row_starts_.push_back(sample[r * sample.size() / rows_]);
  }
}

std::size_t Heatmap::row_for_key_space_position(std::uint64_t position) const {
  return static_cast<std::size_t>(std::ranges::upper_bound(row_starts_, position) -
                                  row_starts_.begin());
}

void Heatmap::select_column_for_time(Time t) {
  SHARDSIM_CHECK(t >= kStart, "event times are not before the start of the run");
  auto column = static_cast<std::size_t>((t - kStart) / width_);
  while (column >= max_columns_) {
    merge_column_pairs();
    column = static_cast<std::size_t>((t - kStart) / width_);
  }
  column_ = column;
  first_ = kStart + width_ * static_cast<std::int64_t>(column);
  end_ = first_ + width_;
  used_ = std::max(used_, column + 1);
}

void Heatmap::extrapolate(const SimulatedPartOf& simulated_share_between) {
  for (std::size_t c = 0; c < used_; ++c) {
    const Time from = kStart + width_ * static_cast<std::int64_t>(c);
    const double by = simulated_share_between(from, from + width_).times;
    for (std::uint32_t& n : std::span{cells_}.subspan(c * rows_, rows_)) {
      n = static_cast<std::uint32_t>(std::min(static_cast<double>(n) * by + 0.5, 4e9));
    }
  }
}

void Heatmap::merge_column_pairs() {
  for (std::size_t c = 0; c < used_; ++c) {
    for (std::size_t r = 0; r < rows_; ++r) {
      const std::uint32_t n = std::exchange(cells_[c * rows_ + r], 0u);
      cells_[(c / 2) * rows_ + r] += n;
    }
  }
  width_ *= 2;
  used_ = (used_ + 1) / 2;
  first_ = end_ = Time{};  // invalidate the cached column
}

namespace {

constexpr double kOverCapacity = 0.95;

std::uint64_t unsigned_ns(Time t) { return static_cast<std::uint64_t>((t - kStart).count()); }
std::uint64_t unsigned_ns(Duration d) { return static_cast<std::uint64_t>(d.count()); }

// The column width at which the run just fills the heat map; at least 1 ms.
Duration heatmap_column_width(const RecorderSetup& s) {
  const auto columns = static_cast<std::int64_t>(s.heatmap_columns);
  const std::int64_t run = (s.measure_to - kStart).count();
  return std::max<Duration>(1ms, Duration{run / columns + (run % columns == 0 ? 0 : 1)});
}

}  // namespace

Recorder::Recorder(const RecorderSetup& setup)
    : setup_(setup),
      from_(setup.measure_from),
      to_(setup.sampled ? setup.measure_from : setup.measure_to),
      operations_(setup.operations.size()),
      open_from_warmup_(setup.measure_from > kStart ? setup.operations.size() : 0),
      timeline_(setup.operations.size(), setup.interval, setup.timeline_rows),
      heatmap_(setup.heatmap_rows, setup.heatmap_columns, heatmap_column_width(setup),
               setup.heatmap_sample),
      hitters_(setup.hitters),
      window_begun_(setup.measure_from == kStart),
      integrated_until_(setup.measure_from) {
  ranks_.percent = static_cast<std::uint64_t>(std::max(1.0, setup.key_count / 100));
}

void Recorder::add_node(const RecordedNode& node) { nodes_.push_back({.node = node}); }

void Recorder::remove_node(NodeId node, Time when) { nodes_[node.index()].node.left = when; }
void Recorder::resize_node(NodeId node, std::uint32_t servers, double weight) {
  WatchedNode& n = nodes_[node.index()];
  const Time from = std::max(setup_.measure_from, n.node.joined);
  if (last_tick_ > from)
    n.pre_resize_deficit_s += seconds(last_tick_ - from) * (servers - n.node.servers);
  n.node.servers = servers;
  n.node.weight = weight;
}

// Advances the time integral of the number of requests in the system (for Little's law) to `t`,
// then applies `in_flight_change`: +1 for a request that starts, -1 for one that ends.
inline void Recorder::update_in_flight_integral(Time t, int in_flight_change) {
  if (t > integrated_until_) {
    time_in_system_ns_ += static_cast<Wide>(in_system_) * unsigned_ns(t - integrated_until_);
    integrated_until_ = t;
  } else if (in_flight_change > 0) {
    // The client sent this request late, but it counts from its intended start.
    time_in_system_ns_ += unsigned_ns(integrated_until_ - t);
  }
  in_system_ += static_cast<std::uint64_t>(static_cast<std::int64_t>(in_flight_change));
}

void Recorder::offered(OperationId operation, const Key& key, Time intended_start) {
  timeline_.record_offered(operation, intended_start);
  heatmap_.add(key, intended_start);
  if (!is_in_measurement_window(intended_start)) {
    if (intended_start < setup_.measure_from)
      open_from_warmup_[operation.index()].begin(intended_start);
    return;
  }
  OperationRecord& r = operations_[operation.index()];
  ++r.offered;
  r.open.begin(intended_start);
  hitters_.add(key);
  starts_ns_ += unsigned_ns(intended_start);
  update_in_flight_integral(intended_start, 1);
}

void Recorder::finished(const Attempt& last_attempt, const Reply& reply, Time end) {
  const OperationId operation = last_attempt.request.operation;
  const Time intended_start = last_attempt.request.intended_start;
  const Duration latency = end - intended_start;
  const std::size_t bucket = latency_buckets::bucket_of(latency);
  if (reply.is_success()) {
    timeline_.record_completed(operation, intended_start, end, bucket);
  } else {
    timeline_.record_failed(
        operation, intended_start, end,
        waits_ == nullptr ? intended_start : waits_->begin_of_cause(last_attempt, reply.failure));
  }
  OperationRecord& r = operations_[operation.index()];
  if (!is_in_measurement_window(intended_start)) {
    // A sample's lead-in does not count, since the sample's own requests all end before the next.
    if (intended_start >= setup_.measure_from) return;
    open_from_warmup_[operation.index()].end(intended_start);
    if (end >= setup_.measure_from && reply.is_success()) ++r.completed_from_warmup;
    return;
  }
  ++r.ended[static_cast<std::size_t>(reply.failure)];
  r.attempts += last_attempt.attempts;
  r.open.end(intended_start);
  if (reply.is_success()) {
    r.latency.add(latency, bucket);
    r.service_time.add(end - last_attempt.sent);
    r.parts.add(LatencyParts::from_attempt(last_attempt, reply), bucket);
    r.partitions_touched += reply.partitions_touched;
  } else {
    r.failed_ns += unsigned_ns(latency);
  }
  ended_starts_ns_ += unsigned_ns(intended_start);
  update_in_flight_integral(end, -1);
  const std::size_t stratum =
      reply.is_success() ? bucket / WaitSampler::kBucketsPerStratum : WaitSampler::kFailed;
  if (wait_sampler_.count(stratum)) [[unlikely]]
    keep_in_sample(last_attempt, reply.failure, end, stratum);
}

void Recorder::keep_in_sample(const Attempt& attempt, Failure failure, Time now,
                              std::size_t stratum) {
  if (waits_ == nullptr) return;
  wait_sampler_.keep({.request = attempt.request,
                      .waits = waits_->waits_of(attempt, failure),
                      .latency = now - attempt.request.intended_start,
                      .stratum = stratum});
}

std::vector<SampledRequest> Recorder::take_sampled_requests(Time now) {
  if (waits_ == nullptr) return {};
  for (const Attempt* attempt : waits_->attempts_in_flight()) {
    const Time start = attempt->request.intended_start;
    const std::size_t stratum =
        latency_buckets::bucket_of(now - start) / WaitSampler::kBucketsPerStratum;
    if (is_in_measurement_window(start) && wait_sampler_.count(stratum))
      keep_in_sample(*attempt, Failure::timeout, now, stratum);
  }
  return wait_sampler_.take();
}

Time Recorder::next_counter_poll_time(Time now) const {
  const Time boundary = timeline_.next_interval_boundary(now);
  return now < setup_.measure_from ? std::min(boundary, setup_.measure_from) : boundary;
}

void Recorder::poll_node_counters(Time now, std::span<const NodeCounters> nodes) {
  SHARDSIM_CHECK(nodes.size() == nodes_.size(),
                 "poll_node_counters() gets counters for every recorded node");
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    WatchedNode& n = nodes_[i];
    const auto busy_ns = static_cast<double>(nodes[i].busy_ns - n.now.busy_ns);
    n.now = nodes[i];
    const Time from = std::max(last_tick_, n.node.joined);
    const Time to = std::min(now, n.node.left);
    if (to <= from) continue;
    const double available_ns = static_cast<double>((to - from).count()) * n.node.servers;
    // The extrapolated counters of a sampled run can exceed the available time.
    const double worked = std::min(busy_ns, available_ns);
    n.interval_busy_ns += worked;
    n.interval_available_ns += available_ns;
    if (window_begun_ && worked >= kOverCapacity * available_ns)
      n.over_capacity_ns += (to - from).count();
  }
  last_tick_ = now;
  if (now >= timeline_.next_interval_boundary(interval_began_)) end_utilization_interval();
  if (!window_begun_ && now >= setup_.measure_from) {
    window_begun_ = true;
    for (WatchedNode& n : nodes_) n.before = n.now;
  }
}

void Recorder::end_utilization_interval() {
  double largest = 0;
  double busy = 0;
  double capacity = 0;
  for (WatchedNode& n : nodes_) {
    if (n.interval_available_ns > 0)
      largest = std::max(largest, n.interval_busy_ns / n.interval_available_ns);
    busy += std::exchange(n.interval_busy_ns, 0);
    capacity += std::exchange(n.interval_available_ns, 0);
  }
  if (capacity > 0)
    timeline_.record_utilization(interval_began_, last_tick_, largest, busy / capacity);
  interval_began_ = last_tick_;
}

void Recorder::finish_recording(Time end, std::span<const NodeCounters> nodes) {
  poll_node_counters(end, nodes);
  end_utilization_interval();
  end_ = end;
  timeline_.close();
  if (setup_.sampled) return;
  sampled_requests_ = take_sampled_requests(end);
  update_in_flight_integral(std::max(end, integrated_until_), 0);
  check_invariants();
  record_unfinished_requests(end);
}

void Recorder::record_unfinished_requests(Time now) {
  timeline_.forget_unfinished_requests();
  for (std::size_t i = 0; i < operations_.size(); ++i) {
    InFlightStarts open = operations_[i].open;
    if (!open_from_warmup_.empty()) open.merge(open_from_warmup_[i]);
    for (const InFlightStarts::Age& age : open.in_flight_ages(now)) {
      timeline_.record_unfinished_requests(OperationId{static_cast<std::uint8_t>(i)},
                                           now - age.at_least, age.at_least, age.count);
    }
  }
}

void Recorder::begin_sample(Time from, Time to) {
  SHARDSIM_CHECK(in_system_ == 0, "a sample begins when all requests of the last one have ended");
  from_ = integrated_until_ = from;
  to_ = to;
}

Recorder::Sample Recorder::end_sample_and_take_counts(Time now) {
  update_in_flight_integral(std::max(now, integrated_until_), 0);
  check_invariants();
  Sample sample{.operations = std::vector<OperationRecord>(operations_.size()),
                .in_system_ns = static_cast<double>(time_in_system_ns_),
                .requests = take_sampled_requests(now)};
  sample.operations.swap(operations_);
  time_in_system_ns_ = 0;
  in_system_ = starts_ns_ = ended_starts_ns_ = 0;
  to_ = from_;
  return sample;
}

Recorder::Sample Recorder::take_ended_requests(Time now) {
  update_in_flight_integral(std::max(now, integrated_until_), 0);
  check_invariants();
  Sample sample{.operations = std::vector<OperationRecord>(operations_.size()),
                .requests = wait_sampler_.take()};
  sample.operations.swap(operations_);
  std::uint64_t latencies_ns = 0;
  for (std::size_t i = 0; i < operations_.size(); ++i) {
    OperationRecord& ended = sample.operations[i];
    operations_[i].offered = ended.in_flight();
    ended.offered -= operations_[i].offered;
    std::swap(operations_[i].open, ended.open);
    latencies_ns += ended.latency.sum_ns() + ended.failed_ns;
  }
  sample.in_system_ns = static_cast<double>(latencies_ns);
  time_in_system_ns_ -= latencies_ns;
  starts_ns_ -= std::exchange(ended_starts_ns_, 0);
  return sample;
}

void Recorder::install_extrapolated_totals(Sample weighted_totals) {
  operations_ = std::move(weighted_totals.operations);
  sampled_requests_ = std::move(weighted_totals.requests);
  time_in_system_ns_ = static_cast<Wide>(weighted_totals.in_system_ns);
  integrated_until_ = end_;
}

void Recorder::extrapolate_over_time(const SimulatedPartOf& simulated_share_between) {
  timeline_.extrapolate(simulated_share_between);
  heatmap_.extrapolate(simulated_share_between);
}

void Recorder::check_invariants() const {
  std::uint64_t offered = 0;
  std::uint64_t ended = 0;
  std::uint64_t times_ns = 0;
  for (const OperationRecord& r : operations_) {
    SHARDSIM_CHECK(r.completed() + r.failed() <= r.offered,
                   "no operation ends more requests than were offered");
    SHARDSIM_CHECK(r.latency.count() == r.completed(), "every completed request has its latency");
    SHARDSIM_CHECK(r.parts.count() == r.completed(),
                   "every completed request has a latency breakdown");
    offered += r.offered;
    ended += r.completed() + r.failed();
    times_ns += r.latency.sum_ns() + r.failed_ns;
  }
  SHARDSIM_CHECK(offered == ended + in_system_, "offered = completed + failed + in flight");
  // Requests that have not ended have been in the system from their start until now.
  times_ns += in_system_ * unsigned_ns(integrated_until_) - (starts_ns_ - ended_starts_ns_);
  SHARDSIM_CHECK(static_cast<std::uint64_t>(time_in_system_ns_) == times_ns,
                 "Little's law: the area under the requests in the system is the sum of times");
}

double Recorder::mean_requests_in_system() const {
  const double span = static_cast<double>((integrated_until_ - setup_.measure_from).count());
  return span > 0 ? static_cast<double>(time_in_system_ns_) / span : 0;
}

NodeCounters Recorder::counters(NodeId id) const {
  const WatchedNode& n = nodes_[id.index()];
  return {.jobs = n.now.jobs - n.before.jobs,
          .requests = n.now.requests - n.before.requests,
          .rejected = n.now.rejected - n.before.rejected,
          .busy_ns = n.now.busy_ns - n.before.busy_ns,
          .messages = n.now.messages - n.before.messages,
          .bytes = n.now.bytes - n.before.bytes,
          .dropped = n.now.dropped - n.before.dropped,
          .shed = n.now.shed - n.before.shed,
          .wasted_ns = n.now.wasted_ns - n.before.wasted_ns,
          .receiving_ns = n.now.receiving_ns - n.before.receiving_ns,
          .written = n.now.written - n.before.written,
          .unpaused_ns = n.now.unpaused_ns - n.before.unpaused_ns,
          .deferred_ns = n.now.deferred_ns - n.before.deferred_ns};
}

double Recorder::node_membership_s(NodeId id) const {
  const RecordedNode& n = nodes_[id.index()].node;
  const Time from = std::max(setup_.measure_from, n.joined);
  const Time to = std::min(end_, n.left);
  return to > from ? seconds(to - from) : 0;
}

double Recorder::available_core_seconds(NodeId id) const {
  const WatchedNode& n = nodes_[id.index()];
  return node_membership_s(id) * n.node.servers - n.pre_resize_deficit_s;
}

double Recorder::cpu_saturated_s(NodeId id) const {
  return seconds(Duration{nodes_[id.index()].over_capacity_ns});
}

LatencyAroundRebalance Recorder::p99_around_rebalance(OperationId operation, Time begun, Time ended,
                                                      Time quiet_until) const {
  const Duration interval = timeline_.interval_duration();
  const auto row = [&](Time t) { return static_cast<std::size_t>((t - kStart) / interval); };
  const std::size_t first = row(begun);
  const std::size_t last = std::max(first, row(std::max(begun, ended - 1ns))) + 1;
  const std::size_t length = last - first;
  // Rows of the warm-up are left out, since latencies are not yet steady there.
  const std::size_t window = row(setup_.measure_from + (interval - 1ns));
  const std::size_t quiet = row(std::min(begun, quiet_until));
  const std::size_t before = std::max(quiet < length ? 0 : quiet - length, std::min(window, quiet));
  return {.before = timeline_.percentile(before, quiet, operation, 0.99),
          .during = timeline_.percentile(first, last, operation, 0.99),
          .after = timeline_.percentile(last, last + length, operation, 0.99)};
}

}  // namespace shardsim
