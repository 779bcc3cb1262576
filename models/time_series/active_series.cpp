#include "models/time_series/active_series.h"

#include <algorithm>
#include <cmath>

#include "sim/engine/random.h"

namespace shardsim {

namespace {
constexpr Duration kSeriesJob = std::chrono::milliseconds{2};
}  // namespace

std::int64_t ActiveSeries::current_window() const {
  if (!layout_.is_partitioned_by_window_only()) return 0;
  return config_.new_windows == NewWindows::hashed
             ? layout_.window_index({}, simulation().now() - kStart)
             : stored_.newest_window();
}

std::vector<double> ActiveSeries::count_by_node() const {
  // The standard error of a node's count is at most 3% with three replicas.
  constexpr double kSamplesPerNode = 400;
  constexpr double kMinSamples = 32'768;
  std::vector<double> counts(points_.shards().cluster().size());
  const std::uint32_t salts = layout_.partition_keys_per_device();
  const double keys = devices_.key_count() * salts;
  const double samples =
      std::min(keys, std::max(kMinSamples, kSamplesPerNode * static_cast<double>(counts.size())));
  const double series_per_sample =
      keys / samples * TimeSeriesConfig::series_per_device(devices_.mean_value_size());
  const std::int64_t window = current_window();
  for (std::uint64_t i = 0; static_cast<double>(i) < samples; ++i) {
    const auto rank = static_cast<std::uint64_t>(static_cast<double>(i) * (keys / samples) / salts);
    // A trace's devices are not known by rank.
    const Key device = devices_.key(rank).value_or(Key{hash_integer(rank), hash_integer(rank)});
    for (const NodeId node : points_.shards().route(layout_.key(device, window, i)).replicas)
      counts[node.index()] += series_per_sample;
  }
  return counts;
}

ResidentMemory ActiveSeries::memory() const {
  const Bytes each = config_.memory_per_series(points_.shards().cluster().config().node);
  if (each == Bytes{0}) return {};
  ResidentMemory memory{.bytes_by_node = count_by_node(), .subject = "active series"};
  for (double& bytes : memory.bytes_by_node) bytes *= static_cast<double>(each.count);
  return memory;
}

double ActiveSeries::count_on(NodeId node) {
  if (const std::pair now{points_.shards().membership_epoch_number(), current_window()};
      counted_at_ != now) {
    counts_ = count_by_node();
    counted_at_ = now;
  }
  return node.index() < counts_.size() ? counts_[node.index()] : 0;
}

void ActiveSeries::start_background_work(std::span<const NodeId> nodes) {
  if (config_.series_per_core == 0) return;
  for (const NodeId node : nodes) offer_background_work(node);
}

Process ActiveSeries::offer_background_work(NodeId node) {
  constexpr Duration kMaxPause = std::chrono::milliseconds{100};
  const Cluster& cluster = points_.shards().cluster();
  // The part of the next job that is due. Nodes begin at different phases.
  double due = uniform_unit_interval(hash_integer(node.value));
  while (cluster.time_when_node_left(node) == kNever) {
    const double jobs_per_ns =
        count_on(node) / config_.series_per_core / static_cast<double>(kSeriesJob.count());
    const double pause_ns =
        std::fmin(std::ceil((1 - due) / jobs_per_ns), static_cast<double>(kMaxPause.count()));
    co_await simulation().delay(Duration{static_cast<std::int64_t>(pause_ns)});
    for (due += pause_ns * jobs_per_ns; due >= 1; --due) run_background_job(node);
  }
}

Process ActiveSeries::run_background_job(NodeId node) {
  Cluster& cluster = points_.shards().cluster();
  Node::Job job = cluster[node].serve(
      cluster.work().charge(kBackgroundWork, ServiceCost::maintenance, kSeriesJob));
  if (const bool served = co_await job; served)
    points_.shards().work_counters().unplaced += job.service_time();
}

}  // namespace shardsim
