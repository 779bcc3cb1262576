#include "sim/cluster/cluster.h"

#include <algorithm>
#include <cmath>

#include "sim/cluster/cache_machines.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/random_pauses.h"
#include "sim/cluster/routers.h"
#include "sim/cluster/row_locks.h"
#include "sim/cluster/span_log.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/cluster/wait_log.h"
#include "sim/engine/check.h"

namespace shardsim {

FailureDetector::FailureDetector(const ClusterConfig& config)
    : kind_(config.detector),
      heartbeat_(config.heartbeat),
      detection_delay_(failure_detection_delay(config)) {}

Time FailureDetector::time_when_marked_down(NodeId node, Time unresponsive_since) const {
  return (kind_ == DetectorKind::timeout ? unresponsive_since
                                         : last_heartbeat(node, unresponsive_since)) +
         detection_delay_;
}

Time FailureDetector::last_heartbeat(NodeId node, Time before) const {
  // Each node has its own heartbeat phase: multiples of the golden ratio spread any number of nodes
  // evenly over the interval.
  const auto phase = static_cast<double>(node.value * 0x9e3779b9u) * 0x1p-32;
  const std::int64_t interval = heartbeat_.count();
  const auto offset = static_cast<std::int64_t>(phase * static_cast<double>(interval));
  const std::int64_t at =
      (before - kStart).count() + interval;  // plus one interval: heartbeats predate the run
  return kStart + Duration{(at - offset) / interval * interval + offset - interval};
}

Cluster::Cluster(Simulation& simulation, const ClusterConfig& config, std::uint64_t seed)
    : simulation_(simulation),
      config_(config),
      pause_random_(seed, Purpose::pause),
      topology_(config.topology, config.network),
      detector_(config),
      network_(simulation, topology_, config.network, nodes_) {
  counters_.add(network_.counters());
  counters_.add_without_warmup_reset([this] { return std::as_writable_bytes(work_.all()); });
  counters_.call_when_warmup_ends([this] { std::ranges::fill(work_.all(), OfferedWork{}); });
  counters_.add_without_warmup_reset(
      [this] { return std::as_writable_bytes(by_operation_.all()); });
  counters_.call_when_warmup_ends([this] { std::ranges::fill(by_operation_.all(), 0); });
  for (std::uint32_t i = 0; i < config.nodes; ++i) add_node();
  waits_ = std::make_unique<WaitLog>(*this);
  network_.attach(*waits_);
  for (const auto& node : nodes_) node->attach(*waits_);
  if (config.routers.is_on()) {
    routers_ = std::make_unique<Routers>(simulation, config, topology_, counters_, seed);
    router_nodes_ = &routers_->nodes();
    network_.connect_routers(*router_nodes_);
    for (const auto& router : *router_nodes_) router->attach(*waits_);
  }
  const ContentionConfig& contention = config.node.contention;
  if (contention.kind == Contention::row_locks) {
    row_locks_ = std::make_unique<RowLocks>(*this, contention.overprovisioning == 1);
  }
  if (!has_shard_per_core()) return;
  counters_.call_when_warmup_ends([this] {
    for (const auto& node : nodes_) {
      const std::span<const Duration> busy = node->core_busy_times();
      core_busy_at_warmup_.emplace_back(busy.begin(), busy.end());
    }
  });
}

std::vector<Duration> Cluster::measured_core_busy_times(NodeId node) const {
  const std::span<const Duration> since_start = nodes_[node.index()]->core_busy_times();
  std::vector<Duration> busy(since_start.begin(), since_start.end());
  if (node.index() >= core_busy_at_warmup_.size()) return busy;
  const std::vector<Duration>& before = core_busy_at_warmup_[node.index()];
  for (std::size_t core = 0; core < before.size(); ++core) busy[core] -= before[core];
  return busy;
}

Cluster::~Cluster() = default;

CacheMachines& Cluster::add_caches(std::uint32_t cache_count, std::uint32_t cores_per_cache) {
  SHARDSIM_CHECK(!caches_, "a cluster has one cache tier");
  caches_ = std::make_unique<CacheMachines>(*this, cache_count, cores_per_cache);
  cache_nodes_ = &caches_->nodes();
  network_.connect_caches(*cache_nodes_);
  return *caches_;
}

void Cluster::enable_storage_model(std::uint64_t seed) {
  const StorageConfig& config = config_.node.storage;
  if (!config.is_enabled() || storage_) return;
  storage_ = std::make_unique<StorageShared>(StorageShared{.config = config, .seed = seed});
  std::vector<Duration>& disk_busy = storage_->disk_busy;
  counters_.add(storage_->counters);
  counters_.add_without_warmup_reset([&] { return std::as_writable_bytes(std::span{disk_busy}); });
  counters_.call_when_warmup_ends([&] { disk_busy.clear(); });
  for (const auto& node : nodes_) attach_storage(*node);
}

void Cluster::attach_storage(Node& node) {
  node.attach(std::make_unique<NodeStorage>(simulation_, node, *storage_));
}

Node::Setup Cluster::node_setup(NodeId id, std::size_t position_in_node_classes) const {
  const RackId rack = topology_.rack_of(id);
  const NodeClassConfig& node_class = config_.class_of_node(position_in_node_classes);
  return {.servers = node_class.servers.value_or(config_.node.servers),
          .queue = node_class.queue.value_or(config_.node.queue),
          .rack = rack,
          .zone = topology_.zone_of(rack),
          .weight = node_class.weight.value_or(config_.node.weight),
          .speed = node_class.speed.value_or(1) / cpu_time_factor_,
          .wake = config_.node.wake};
}

void Cluster::scale_cpu_times(double factor) {
  cpu_time_factor_ = factor;
  for (const auto& node : nodes_) node->resize({}, node->setup().speed / factor, {});
  if (!routers_) return;
  for (const auto& router : routers_->nodes()) router->resize({}, 1 / factor, {});
}

NodeId Cluster::add_node(std::uint32_t vacated) {
  const NodeId id{static_cast<std::uint32_t>(nodes_.size())};
  const NodeId like{id.index() < config_.topology.node_racks.size() ? id.value
                                                                    : id.value - vacated};
  nodes_.push_back(std::make_unique<Node>(simulation_, id, node_setup(like, nodes_.size())));
  if (!config_.node.discipline.is_plain_fifo())
    nodes_.back()->set_queue_discipline(config_.node.discipline);
  if (has_shard_per_core()) {
    nodes_.back()->enable_shard_per_core(config_.node.contention.overprovisioning);
    counters_.add_without_warmup_reset([this, id] {
      const Node& node = *nodes_[id.index()];
      const bool has_load = node.is_up() && time_when_node_left(id) == kNever;
      return has_load ? std::as_writable_bytes(node.core_busy_times()) : LoadCounters{};
    });
  }
  if (const PausesConfig& pauses = config_.node.pauses; pauses.on) {
    nodes_.back()->attach(RandomPauses{pause_random_, id, pauses.every, pauses.length});
  }
  if (ties_) nodes_.back()->attach(*ties_);
  if (storage_) attach_storage(*nodes_.back());
  if (waits_) nodes_.back()->attach(*waits_);
  if (spans_ != nullptr) nodes_.back()->enable_tracing(*spans_);
  node_faults_.add_node();
  by_operation_.add_node();
  is_out_of_service_.push_back(0);
  planned_stops_.emplace_back();
  silent_since_.push_back(kStart);
  responsive_since_.push_back(kStart);
  suspected_from_.push_back(kNever);
  left_at_.push_back(kNever);
  return id;
}

void Cluster::mark_node_left(NodeId node) {
  left_at_[node.index()] = simulation_.now();
  counters_when_left_.resize(nodes_.size());
  counters_when_left_[node.index()] = nodes_[node.index()]->counters();
}

NodeCounters Cluster::counters_as_member(NodeId node) const {
  return time_when_node_left(node) == kNever ? nodes_[node.index()]->counters()
                                             : counters_when_left_[node.index()];
}

TiedRequests& Cluster::enable_tied_requests(std::uint64_t seed) {
  ties_ = std::make_unique<TiedRequests>(simulation_, network_, seed);
  for (const auto& node : nodes_) node->attach(*ties_);
  return *ties_;
}

void Cluster::enable_tracing(SpanLog& spans) {
  spans_ = &spans;
  network_.enable_tracing(spans);
  for (const auto& node : nodes_) node->enable_tracing(spans);
  for (const Nodes* tier : {router_nodes_, cache_nodes_}) {
    if (tier == nullptr) continue;
    for (const auto& machine : *tier) machine->enable_tracing(spans);
  }
}

void Cluster::begin_fault(NodeId node, NodeFault fault_kind, FaultId cause,
                          double slowdown_factor) {
  const NodeCondition before = node_faults_.condition(node);
  node_faults_.begin_fault(node, fault_kind, cause, slowdown_factor, simulation_.now());
  apply_fault_changes(node, before);
}

void Cluster::end_fault(NodeId node, FaultId cause) {
  const NodeCondition before = node_faults_.condition(node);
  node_faults_.end_fault(node, cause, simulation_.now());
  apply_fault_changes(node, before);
}

void Cluster::restore(NodeId node) {
  const NodeCondition before = node_faults_.condition(node);
  node_faults_.end_all_faults(node, simulation_.now());
  apply_fault_changes(node, before);
}

void Cluster::apply_fault_changes(NodeId id, const NodeCondition& previous_condition) {
  const NodeCondition& now = node_faults_.condition(id);
  Node& node = *nodes_[id.index()];
  if (spans_ != nullptr)
    spans_->record_fault_changes(id, previous_condition, now, simulation_.now());
  waits_->record_fault_changes(id, previous_condition, now);
  apply_condition(node, network_, previous_condition, now);
  if (now[NodeFault::crash] && row_locks_) row_locks_->handle_crash(id);
  if (now.is_unresponsive() == previous_condition.is_unresponsive()) return;
  record_liveness_change(id, now.is_unresponsive());
  for (const auto& watcher : liveness_callbacks_) watcher(id);
}

void Cluster::record_liveness_change(NodeId id, bool is_unresponsive) {
  const std::size_t i = id.index();
  if (is_unresponsive) {
    ++silent_;
    silent_since_[i] = simulation_.now();
    suspected_from_[i] = detector_.time_when_marked_down(id, simulation_.now());
    return;
  }
  --silent_;
  responsive_since_[i] = simulation_.now();
  if (simulation_.now() >= suspected_from_[i]) {
    ++detection_.suspected;
    detection_.taken += suspected_from_[i] - silent_since_[i];
  }
  suspected_from_[i] = kNever;
}

void Cluster::set_out_of_service(NodeId id, bool is_out) {
  if (is_out == is_out_of_service(id)) return;
  is_out_of_service_[id.index()] = is_out ? 1 : 0;
  silent_ = is_out ? silent_ + 1 : silent_ - 1;
}

void Cluster::begin_planned_stop(NodeId id) {
  ++silent_;
  ++planned_stops_[id.index()].open;
  if (condition(id).is_unresponsive()) return;  // it announces nothing
  planned_stops_[id.index()].incarnation = nodes_[id.index()]->incarnation();
  silent_since_[id.index()] = simulation_.now();
}

void Cluster::end_planned_stop(NodeId id) {
  --silent_;
  --planned_stops_[id.index()].open;
}

DetectionTally Cluster::failure_detection_tally() const {
  DetectionTally all = detection_;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (simulation_.now() < suspected_from_[i]) continue;
    ++all.suspected;
    all.taken += suspected_from_[i] - silent_since_[i];
  }
  return all;
}

bool Cluster::receives_heartbeats(const NetworkEndpoint& observer, NodeId id) const {
  const Time since =
      network_.faults().blocked_since(NetworkEndpoint{*nodes_[id.index()]}, observer);
  return since == kNever || simulation_.now() < detector_.time_when_marked_down(id, since);
}

Member Cluster::placement_member(NodeId id) const {
  const Node::Setup& s = nodes_[id.index()]->setup();
  return {.node = id,
          .weight = s.weight,
          .rack = s.rack,
          .zone = s.zone,
          .region = topology_.region_of(s.zone)};
}

}  // namespace shardsim
