#include "models/time_series/maintenance.h"

#include <algorithm>
#include <utility>

#include "models/store/records/collections.h"
#include "sim/cluster/node_storage.h"
#include "sim/engine/random.h"

namespace shardsim {

namespace {
constexpr Duration kMaintenanceRetryDelay = std::chrono::milliseconds{100};
/// Background work yields its core after this time slice, so that requests are not starved.
constexpr Duration kMaxMaintenanceSlice = std::chrono::milliseconds{10};
}  // namespace

Duration PointMaintenance::rewrite_cpu_time(const ServiceConfig& service,
                                            const TimeSeriesConfig& config, Bytes size) {
  if (service.read_kib > Duration{0})
    return service.read_time_for_size(size) + service.write_time_for_size(size);
  // If reads have no per-byte cost, as with compressed blocks, charge per point instead.
  const double points = static_cast<double>(size.count) * config.compression /
                        static_cast<double>(TimeSeriesConfig::kPoint.count);
  const double reading = points * static_cast<double>(service.scan_row.mean().count());
  return Duration{round_capped(reading, Durations::kLongest.count())} +
         service.write_time_for_size(size);
}

Bytes PointMaintenance::rewrite_bytes_per_time_slice(const ServiceConfig& service,
                                                     const TimeSeriesConfig& config) {
  Bytes size{65'536};
  while (size > Bytes{1024} && rewrite_cpu_time(service, config, size) > kMaxMaintenanceSlice) {
    size = Bytes{size.count / 2};
  }
  return size;
}

void PointMaintenance::start_retention_purge(std::span<const NodeId> nodes) {
  if (config_.has_sealed_blocks()) return;
  const Cluster& cluster = points_.shards().cluster();
  for (const NodeId node : nodes) {
    // With one worker per overprovisioned core, none would be due within a short run.
    const std::uint32_t parts =
        cluster.core_count(node) / cluster.config().node.contention.overprovisioning;
    for (std::uint32_t part = 0; part < parts; ++part) purge_expired_points(node, part, parts);
  }
}

void PointMaintenance::schedule_block_merge(const Key& record, std::uint64_t block) {
  if (block_has_unmerged_points(block)) return;
  unmerged_.add({.hash = block});
  merge_block_after_delay(record, block);
}

// Merges, like roll-ups, stay on a device's original replicas when a mitigation salts it.
Process PointMaintenance::merge_block_after_delay(Key record, std::uint64_t block) {
  co_await simulation().delay(config_.merge_after);
  unmerged_.erase({.hash = block});
  ++counts_.merges;
  for (const NodeId node : points_.shards().route(record).replicas) merge_block_on_node(node);
}

Process PointMaintenance::merge_block_on_node(NodeId node) {
  const std::uint32_t incarnation = points_.shards().cluster()[node].incarnation();
  for (Bytes left = block_; left > Bytes{0};) {
    const Bytes part = std::min(left, slice_bytes_);
    const bool done = co_await rewrite_bytes_on_node(node, part);
    // Abandon the merge after a crash; retry later if the node's queue was full.
    if (points_.shards().cluster()[node].incarnation() != incarnation) co_return;
    if (done) left = left - part;
    if (!done) co_await simulation().delay(kMaintenanceRetryDelay);
  }
}

void PointMaintenance::queue_points_for_roll_up(const ReplicaSet& nodes, std::uint64_t points) {
  for (const NodeId node : nodes) {
    if (node.index() >= to_roll_up_.size()) to_roll_up_.resize(node.index() + 1);
    std::uint64_t& waiting = to_roll_up_[node.index()];
    waiting += points;
    if (waiting < kPointsPerSlice) continue;
    roll_up_points_on_node(node, std::exchange(waiting, 0));
  }
}

Process PointMaintenance::roll_up_points_on_node(NodeId node, std::uint64_t points) {
  Cluster& cluster = points_.shards().cluster();
  const ServiceConfig& service = cluster.config().node.service;
  const RandomBits bits = service_.bits(
      {.request = ++roll_ups_, .entity = 1u << kDrawForBits, .attempt = kBackgroundDraws});
  const auto all = static_cast<double>(points);
  const auto rows = static_cast<std::uint64_t>(all * config_.roll_up_io_per_point().read + 0.5);
  const Duration needed =
      roll_up_cpu_time(service, config_, all, service.scan_row.draw_sum(rows, bits.a));
  // If the node is down, retry until it recovers.
  while (cluster.time_when_node_left(node) == kNever) {
    Node::Job job = cluster[node].serve(
        cluster.work().charge(kBackgroundWork, ServiceCost::maintenance, needed));
    if (const bool served = co_await job; served) {
      points_.shards().work_counters().unplaced += job.service_time();
      counts_.rolled_up += points;
      counts_.rolling_up += job.service_time();
      co_return;
    }
    co_await simulation().delay(kMaintenanceRetryDelay);
  }
}

Duration PointMaintenance::roll_up_cpu_time(const ServiceConfig& service,
                                            const TimeSeriesConfig& config, double points,
                                            Duration row_read_time) {
  const TimeSeriesConfig::RollUp each = config.roll_up_io_per_point();
  const double size = points * static_cast<double>(TimeSeriesConfig::kPoint.count);
  return row_read_time +
         service.read_time_for_size(Bytes{static_cast<std::int64_t>(size * each.read)}) +
         service.write_time_for_size(
             Bytes{static_cast<std::int64_t>(size * each.written / config.compression)});
}

Process PointMaintenance::purge_expired_points(NodeId node, std::uint32_t core_index,
                                               std::uint32_t core_count) {
  const Cluster& cluster = points_.shards().cluster();
  // Stagger the start times of the purge across nodes and across a node's cores.
  const std::uint64_t begins =
      uniform_int_below(hash_integer(node.value * std::uint64_t{core_count} + core_index),
                        static_cast<std::uint64_t>(kMaintenanceRetryDelay.count()));
  co_await simulation().delay(Duration{static_cast<std::int64_t>(begins)});
  // Points expire continuously, so the purge never ends.
  Time due = simulation().now();
  while (cluster.time_when_node_left(node) == kNever) {
    const double slices = stored_bytes(node) / static_cast<double>(slice_bytes_.count) / core_count;
    if (slices <= 0) {  // the node has just joined, and holds nothing yet
      co_await simulation().delay(kMaintenanceRetryDelay);
      due = simulation().now();
      continue;
    }
    due += Duration{
        static_cast<std::int64_t>(static_cast<double>(config_.purge_every.count()) / slices)};
    if (due > simulation().now()) co_await simulation().until(due);
    if (const bool done = co_await rewrite_bytes_on_node(node, slice_bytes_); !done) {
      co_await simulation().delay(kMaintenanceRetryDelay);
    }
    counts_.behind = std::max(counts_.behind, simulation().now() - due);
  }
}

Task<bool> PointMaintenance::rewrite_bytes_on_node(NodeId node, Bytes size) {
  Cluster& cluster = points_.shards().cluster();
  Node::Job job = cluster[node].serve(
      cluster.work().charge(kBackgroundWork, ServiceCost::maintenance,
                            rewrite_cpu_time(cluster.config().node.service, config_, size)));
  if (NodeStorage* storage = cluster[node].storage()) storage->add_sequential_io(job, size, true);
  if (const bool served = co_await job; !served) co_return false;
  points_.shards().work_counters().unplaced += job.service_time();
  counts_.rewritten += size;
  counts_.work += job.service_time();
  co_return true;
}

double PointMaintenance::stored_bytes(NodeId node) {
  const Shards& shards = points_.shards();
  if (stored_epoch_ != shards.membership_epoch_number()) {
    stored_ = shards.storage_bytes();
    stored_epoch_ = shards.membership_epoch_number();
  }
  return node.index() < stored_.size() ? stored_[node.index()] : 0;
}

void PointMaintenance::describe_metrics(const Counts& counts, MetricSink& sink) {
  sink.integer("blocks_merged", counts.merges,
               "Sealed blocks rewritten on all replicas to merge late points.");
  sink.integer("rewritten_bytes", static_cast<std::uint64_t>(counts.rewritten.count),
               "Bytes rewritten to merge late points or purge expired ones.");
  sink.called("the data that is rewritten", "", "data rewritten");
  sink.number("rewriting_s", seconds(counts.work), "CPU time of rewrites, over all nodes.");
  sink.number("purge_behind_s", seconds(counts.behind),
              "Maximum lag of a node's retention purge behind its schedule.");
  sink.mark_as_background_work(Background::lag, "retention lag");
  sink.integer("rolled_up_points", counts.rolled_up, "Points rolled up, counted once per replica.");
  sink.number("rolling_up_s", seconds(counts.rolling_up), "CPU time of roll-ups, over all nodes.");
}

}  // namespace shardsim
