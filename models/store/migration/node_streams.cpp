#include "models/store/migration/node_streams.h"

#include <algorithm>

#include "sim/cluster/node_storage.h"
#include "sim/cluster/wait_log.h"

namespace shardsim {

bool NodeStreams::is_partitioned(NodeId from, NodeId to) const {
  if (from == to || !cluster_.network().has_partition()) return false;
  const Time since = cluster_.network().faults().blocked_since(NetworkEndpoint{cluster_[from]},
                                                               NetworkEndpoint{cluster_[to]});
  return since != kNever && cluster_.simulation().now() >=
                                cluster_.failure_detector().time_when_marked_down(from, since);
}

Task<char> NodeStreams::wait_for_throttles(NodeId sender, NodeId destination, Bytes size,
                                           Duration interval) {
  Time begin = std::max((*this)[sender].next_send, simulation().now());
  (*this)[sender].next_send = begin + interval;
  co_await simulation().until(begin);
  if (config_.receive_throttle.count == 0 || config_.instant) co_return 'd';
  // Reserving the destination only now keeps it busy while other senders wait for their throttles.
  const double ns =
      static_cast<double>(size.count) * 1e9 / static_cast<double>(config_.receive_throttle.count);
  begin = std::max((*this)[destination].next_receive, simulation().now());
  (*this)[destination].next_receive = begin + Duration{static_cast<std::int64_t>(ns)};
  (*this)[sender].next_send = std::max((*this)[sender].next_send, begin + interval);
  co_await simulation().until(begin);
  co_return 'd';
}

std::uint32_t NodeStreams::max_chunk_jobs(NodeId node) const {
  // A move is no faster on the ample cores of a demand run.
  return cluster_[node].setup().servers / cluster_.config().node.contention.overprovisioning;
}

ChunkTimes NodeStreams::chunk_times(NodeId sender, NodeId destination, Bytes size,
                                    Duration throttled_interval) const {
  if (config_.instant) return {};
  const double transmission_s =
      seconds(transmission_time(size, cluster_.config().network.bandwidth));
  ChunkTimes times{.interval_s = std::max(seconds(throttled_interval), transmission_s),
                   .latency_s = transmission_s + seconds(cluster_.topology().latency(
                                                     cluster_[sender].setup().rack,
                                                     cluster_[destination].setup().rack))};
  if (const Bytes limit = config_.receive_throttle; limit.count > 0)
    times.interval_s = std::max(times.interval_s,
                                static_cast<double>(size.count) / static_cast<double>(limit.count));
  for (const NodeId node : {sender, destination}) {
    const double job_s = seconds(cluster_.config().node.service.stream.mean()) *
                         static_cast<double>(size.count) / 1024 *
                         cluster_.condition(node).slowness / cluster_[node].setup().speed;
    times.interval_s = std::max(times.interval_s, job_s / max_chunk_jobs(node));
    times.latency_s += job_s;
  }
  times.interval_s = std::max(times.interval_s, times.latency_s / kMaxChunksInFlight);
  return times;
}

NodeStreams::JobCost NodeStreams::measured_job_cost(NodeId node) const {
  if (node.index() >= nodes_.size() || nodes_[node.index()].job_time == Duration{0}) return {};
  const State& state = nodes_[node.index()];
  const NodeStorage* const storage = cluster_[node].storage();
  const double job_s = seconds(state.job_time);
  return {.s_per_byte = job_s / max_chunk_jobs(node) / static_cast<double>(state.processed.count),
          .disk_share = storage == nullptr ? 0 : seconds(storage->streaming_wait()) / job_s};
}

Task<bool> NodeStreams::run_chunk_job(NodeId node, Duration cpu_time, Bytes size, Duration* work,
                                      bool stores_chunk) {
  Node& worker = cluster_[node];
  Permits& slots = chunk_slots_.try_emplace(node, simulation(), max_chunk_jobs(node)).first->second;
  co_await slots.take();
  Node::Job job =
      worker.serve(cluster_.work().charge(kStreamingWork, ServiceCost::stream, cpu_time));
  job.mark_as_streaming();
  if (NodeStorage* storage = worker.storage()) {
    storage->add_sequential_io(job, size, true);
    if (stores_chunk) storage->add_sequential_write(job, size);
  }
  const bool served = co_await job;
  slots.give_back();
  if (!served) co_return false;
  *work += job.service_time();
  (*this)[node].processed += size;
  (*this)[node].job_time += job.queue_time() + job.service_time();
  cluster_.waits().record_migration_work(node, WaitCause::cpu,
                                         job.service_time() / worker.setup().servers);
  co_return true;
}

}  // namespace shardsim
