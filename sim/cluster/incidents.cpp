#include "sim/cluster/incidents.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/cluster/cache_machines.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/config/parse_double.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {

std::vector<NodeId> to_node_ids(const std::vector<std::uint32_t>& numbers) {
  std::vector<NodeId> all;
  for (const std::uint32_t n : numbers) all.emplace_back(n);
  return all;
}

/// Draws an exponential time of at least a nanosecond.
Duration draw_exponential_time(Duration mean, std::uint64_t bits) {
  const double ns = static_cast<double>(mean.count()) * exponential(bits);
  constexpr double kMaxNanoseconds = 4e18;
  return Duration{std::max<std::int64_t>(1, std::llround(std::min(ns, kMaxNanoseconds)))};
}

NodeFault node_fault_kind(RandomFault what) {
  switch (what) {
    case RandomFault::pause:
      return NodeFault::pause;
    case RandomFault::slow:
      return NodeFault::slow;
    case RandomFault::cut_off:
      return NodeFault::cut_off;
    case RandomFault::crash:
    case RandomFault::crash_and_lose_disk:
      break;
  }
  return NodeFault::crash;
}

NodeFault node_fault_kind(const EventConfig& event_config) {
  if (!event_config.pause.empty()) return NodeFault::pause;
  if (!event_config.slow.empty()) return NodeFault::slow;
  return event_config.cut_off.empty() ? NodeFault::crash : NodeFault::cut_off;
}

std::uint32_t domain_count_at_scope(FaultScope scope, const TopologyConfig& topology_config) {
  const std::uint32_t zones = topology_config.regions * topology_config.zones;
  if (scope == FaultScope::region) return topology_config.regions;
  return scope == FaultScope::zone ? zones : zones * topology_config.racks;
}

/// The first of equally full nodes.
NodeId fullest_node_of(const System& system) {
  SystemReport report;
  system.report(report);
  const std::vector<double>& bytes = report.storage_bytes;
  return NodeId{static_cast<std::uint32_t>(std::ranges::max_element(bytes) - bytes.begin())};
}

/// `scope` must not be FaultScope::node.
NodeGroup group_of_domain(FaultScope scope, std::uint32_t domain_index,
                          const TopologyConfig& topology) {
  NodeGroup domain{topology};
  domain.add(FailureDomain{scope == FaultScope::rack   ? FailureDomain::Level::rack
                           : scope == FaultScope::zone ? FailureDomain::Level::zone
                                                       : FailureDomain::Level::region,
                           domain_index});
  return domain;
}

/// Draws the uptime before the next failure of a node or failure domain, and the downtime after it.
std::pair<Duration, Duration> draw_time_to_failure_and_repair(const RandomStream& stream,
                                                              const FaultConfig& c,
                                                              std::uint16_t fault_index,
                                                              std::uint32_t domain_index,
                                                              std::uint64_t occurrence) {
  const RandomBits bits =
      stream.bits({.request = occurrence, .entity = domain_index, .attempt = fault_index});
  return {draw_exponential_time(*c.mtbf, bits.a), draw_exponential_time(*c.mttr, bits.b)};
}

}  // namespace

std::vector<TimeSpan> random_fault_intervals(const ClusterConfig& cluster,
                                             const std::vector<EventConfig>& events,
                                             const std::vector<FaultConfig>& faults,
                                             std::uint64_t seed, Duration run_duration) {
  std::vector<Duration> joined(cluster.nodes);
  for (const EventConfig& e : events) joined.insert(joined.end(), e.add_nodes.value_or(0), e.at);
  std::sort(joined.begin(), joined.end());
  const RandomStream stream{seed, Purpose::failure};
  std::vector<TimeSpan> all;
  std::uint16_t entry = 0;
  for (const FaultConfig& c : faults) {
    const bool nodes = c.of == FaultScope::node;
    const auto units = nodes ? static_cast<std::uint32_t>(joined.size())
                             : domain_count_at_scope(c.of, cluster.topology);
    const Time until = kStart + std::min(c.until.value_or(run_duration), run_duration);
    for (std::uint32_t unit = 0; unit < units; ++unit) {
      Time healthy = kStart + std::max(nodes ? joined[unit] : Duration{0}, c.from);
      for (std::uint64_t occurrence = 0; healthy < until; ++occurrence) {
        const auto [uptime, downtime] =
            draw_time_to_failure_and_repair(stream, c, entry, unit, occurrence);
        if (uptime >= until - healthy) break;
        all.push_back({healthy + uptime, healthy + uptime + downtime});
        healthy = all.back().to;
      }
    }
    ++entry;
  }
  return all;
}

Incidents::Incidents(Cluster& cluster, System& system, Setup setup)
    : cluster_(cluster),
      system_(system),
      setup_(std::move(setup)),
      random_(setup_.seed, Purpose::failure) {}

void Incidents::start() {
  std::vector<const EventConfig*> events;
  for (const EventConfig& e : setup_.events) events.push_back(&e);
  std::ranges::stable_sort(events, {}, [](const EventConfig* e) { return e->at; });
  for (const EventConfig* e : events) {
    if (e->restart.empty()) {
      run_scheduled_event(e);
    } else {
      restart_in_turn(e);
    }
  }
  const auto faults = static_cast<std::uint16_t>(setup_.faults.size());
  for (std::uint16_t i = 0; i < faults; ++i) {
    const std::uint32_t n = failure_domain_count(setup_.faults[i].of);
    for (std::uint32_t unit = 0; unit < n; ++unit) run_random_faults(i, unit);
  }
}

Process Incidents::run_scheduled_event(const EventConfig* event) {
  const EventConfig& e = *event;
  co_await simulation().until(kStart + e.at);
  if (e.add_nodes) add_nodes(*e.add_nodes);
  if (!e.remove.empty()) decommission_nodes(to_node_ids(e.remove));
  if (e.remove_random) decommission_nodes(draw_leaving_nodes(*e.remove_random));
  for (const NodeId n : to_node_ids(e.restore)) cluster_.restore(n);
  if (!e.resize.empty()) resize_nodes(e);
  const FaultId fault = next_fault_id();
  const std::vector<NodeId> affected = affected_nodes(e);
  inject_fault(affected, node_fault_kind(e), fault, e.factor.value_or(1), e.disk);
  begin_cache_faults(e, fault);
  begin_event_faults(e, fault);
  if (!e.lasting) co_return;
  co_await simulation().delay(*e.lasting);
  end_event_faults(e, fault, affected);
}

Process Incidents::restart_in_turn(const EventConfig* event) {
  const Duration downtime = event->lasting.value_or(Duration{0});
  const Duration drain_time = drain_time_of_restart(downtime);
  for (std::size_t turn = 0; turn < event->restarted.size(); ++turn) {
    const NodeId node{event->restarted[turn]};
    co_await simulation().until(kStart + event->time_of_restart(turn));
    cluster_.begin_planned_stop(node);
    co_await simulation().delay(drain_time);
    const FaultId fault = next_fault_id();
    inject_fault({node}, NodeFault::crash, fault, 1, Disk::kept);
    co_await simulation().delay(downtime - drain_time);
    cluster_.end_planned_stop(node);
    cluster_.end_fault(node, fault);
  }
}

void Incidents::decommission_nodes(const std::vector<NodeId>& nodes) {
  last_change_ = simulation().now();
  system_.change_membership({}, nodes);
}

std::vector<NodeId> Incidents::draw_leaving_nodes(std::uint32_t node_count) {
  const std::uint32_t size = setup_.nodes_per_shard;
  std::vector<NodeId> spared = drawn_to_leave_;
  for (const EventConfig& e : setup_.events) {
    for (const std::uint32_t n : e.remove) spared.emplace_back(n);
  }
  std::ranges::sort(spared);
  using Lot = std::pair<std::uint64_t, std::uint32_t>;  // a priority, and a shard's first node
  std::vector<std::vector<Lot>> zones(cluster_.topology().zone_count());
  const RandomStream stream{setup_.seed, Purpose::leave};
  for (std::uint32_t n = 0; n + size <= cluster_.size(); n += size) {
    if (std::ranges::binary_search(spared, NodeId{n})) continue;
    const bool is_newest = n + size == cluster_.size();
    // A replica set spans the zones.
    zones[size > 1 ? 0 : cluster_.placement_member(NodeId{n}).zone.index()].emplace_back(
        is_newest ? 0 : stream.bits({.request = n}).a, n);
  }
  for (std::vector<Lot>& zone : zones) std::ranges::sort(zone);
  std::vector<NodeId> leaving;
  while (leaving.size() < node_count) {
    std::vector<Lot>& largest = *std::ranges::max_element(zones, {}, [](const auto& zone) {
      return std::pair{zone.size(), zone.empty() ? Lot{} : zone.back()};
    });
    SHARDSIM_CHECK(!largest.empty(), "validation leaves enough nodes for a random leave");
    for (std::uint32_t i = 0; i < size; ++i) leaving.emplace_back(largest.back().second + i);
    largest.pop_back();
  }
  std::ranges::sort(leaving);
  drawn_to_leave_.insert(drawn_to_leave_.end(), leaving.begin(), leaving.end());
  return leaving;
}

std::vector<NodeId> Incidents::add_nodes(std::uint32_t node_count, std::uint32_t vacated) {
  std::vector<NodeId> joined;
  for (std::uint32_t i = 0; i < node_count; ++i) {
    joined.push_back(cluster_.add_node(vacated));
    if (setup_.joined) setup_.joined(joined.back());
  }
  last_change_ = simulation().now();
  system_.change_membership(joined, {});
  const auto faults = static_cast<std::uint16_t>(setup_.faults.size());
  for (const NodeId n : joined) {
    for (std::uint16_t i = 0; i < faults; ++i) {
      if (setup_.faults[i].of == FaultScope::node) run_random_faults(i, n.value);
    }
  }
  return joined;
}

void Incidents::resize_nodes(const EventConfig& event_config) {
  last_change_ = simulation().now();
  std::optional<double> speed = event_config.size.speed;
  if (speed) *speed /= cluster_.cpu_time_factor();
  std::optional<std::uint32_t> cores = event_config.size.servers;
  if (cores) *cores *= cluster_.config().node.contention.overprovisioning;
  for (const NodeId n : to_node_ids(event_config.resize)) {
    cluster_[n].resize(cores, speed, event_config.size.weight);
    if (setup_.resized) setup_.resized(n);
  }
  // Rebuilds the placement with the new weights.
  if (event_config.size.weight) system_.change_membership({}, {});
}

std::vector<NodeId> Incidents::affected_nodes(const EventConfig& event_config) const {
  if (event_config.crash_leader) {
    const NodeId leader = system_.leader_of_first_key();
    return leader == kNoNode ? std::vector<NodeId>{} : std::vector{leader};
  }
  if (event_config.crash_fullest && event_config.crash.empty()) return {fullest_node_of(system_)};
  if (event_config.outage.empty()) {
    for (const auto* nodes :
         {&event_config.crash, &event_config.pause, &event_config.slow, &event_config.cut_off}) {
      if (!nodes->empty()) return to_node_ids(*nodes);
    }
    return {};
  }
  const NodeGroup domains = parse_node_group(event_config.outage, cluster_.config().topology);
  std::vector<NodeId> all;
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    const NodeId n{i};
    if (domains.has(n, cluster_[n].setup().rack)) all.push_back(n);
  }
  return all;
}

void Incidents::begin_cache_faults(const EventConfig& event_config, FaultId fault) {
  if (event_config.flushes_all_caches()) cluster_.flush_caches_without_machines();
  CacheMachines* const caches = cluster_.caches();
  if (caches == nullptr) return;
  inject_cache_fault(parse_node_group(event_config.outage, cluster_.config().topology),
                     NodeFault::crash, fault, 1);
  for (const std::string& name : event_config.caches()) {
    const bool is_all = name == EventConfig::kAllCaches;
    const std::uint32_t first = is_all ? 0 : text_as_number<std::uint32_t>(name).value();
    for (std::uint32_t cache = first; cache < (is_all ? caches->count() : first + 1); ++cache) {
      if (event_config.crash_caches.empty()) {
        caches->flush(cache);
      } else {
        caches->begin_fault(cache, NodeFault::crash, fault);
      }
    }
  }
}

void Incidents::inject_cache_fault(const NodeGroup& domains, NodeFault fault_kind, FaultId fault,
                                   double slowdown_factor) {
  CacheMachines& caches = *cluster_.caches();
  for (std::uint32_t cache = 0; cache < caches.count(); ++cache) {
    if (NetworkEndpoint{*caches.nodes()[cache]}.is_in_group(domains))
      caches.begin_fault(cache, fault_kind, fault, slowdown_factor);
  }
}

void Incidents::begin_event_faults(const EventConfig& event_config, FaultId fault) {
  const Time now = simulation().now();
  tally_.outages += event_config.outage.size();
  if (event_config.has_partition) {
    tally_.partitions.accrue_fault_duration(now);
    ++tally_.partitions.begun;
    ++tally_.partitions.open;
    const TopologyConfig& topology = cluster_.config().topology;
    NodeGroup from = parse_node_group(event_config.partition.from, topology);
    NodeGroup to = event_config.partition.to.empty()
                       ? from
                       : parse_node_group(event_config.partition.to, topology);
    if (event_config.partition.to.empty()) to.replace_with_complement();
    cluster_.network().change_faults([&](NetworkFaults& f) {
      f.begin_partition(fault, std::move(from), std::move(to), event_config.partition.one_way, now);
    });
  }
  if (event_config.loss) {
    tally_.losses.accrue_fault_duration(now);
    ++tally_.losses.begun;
    ++tally_.losses.open;
    cluster_.network().change_faults([&](NetworkFaults& f) {
      f.begin_packet_loss(fault, *event_config.loss, to_node_ids(event_config.nodes), now);
    });
  }
}

void Incidents::end_event_faults(const EventConfig& event_config, FaultId fault,
                                 const std::vector<NodeId>& affected) {
  const Time now = simulation().now();
  for (const NodeId n : affected) cluster_.end_fault(n, fault);
  if (CacheMachines* const caches = cluster_.caches()) caches->end_fault(fault);
  if (event_config.has_partition) {
    tally_.partitions.accrue_fault_duration(now);
    --tally_.partitions.open;
  }
  if (event_config.loss) {
    tally_.losses.accrue_fault_duration(now);
    --tally_.losses.open;
  }
  if (event_config.has_partition || event_config.loss) {
    cluster_.network().change_faults([&](NetworkFaults& f) { f.end_fault(fault); });
  }
}

Process Incidents::run_random_faults(std::uint16_t fault_index, std::uint32_t domain_index) {
  const FaultConfig& c = setup_.faults[fault_index];
  const Time until = c.until ? kStart + *c.until : kNever;
  Time healthy_from = std::max(simulation().now(), kStart + c.from);
  for (std::uint64_t occurrence = 0;; ++occurrence) {
    const auto [uptime, downtime] = shardsim::draw_time_to_failure_and_repair(
        random_, c, fault_index, domain_index, occurrence);
    if (uptime >= until - healthy_from) co_return;
    co_await simulation().until(healthy_from + uptime);
    const std::vector<NodeId> affected = nodes_in_failure_domain(c.of, domain_index);
    const FaultId fault = next_fault_id();
    const bool keeps = c.what != RandomFault::crash_and_lose_disk;
    inject_fault(affected, node_fault_kind(c.what), fault, c.factor.value_or(1),
                 keeps ? Disk::kept : Disk::lost);
    const bool includes_caches = c.of != FaultScope::node && cluster_.caches() != nullptr;
    if (includes_caches) {
      inject_cache_fault(group_of_domain(c.of, domain_index, cluster_.config().topology),
                         node_fault_kind(c.what), fault, c.factor.value_or(1));
    }
    co_await simulation().delay(downtime);
    if (includes_caches) cluster_.caches()->end_fault(fault);
    for (const NodeId n : affected) cluster_.end_fault(n, fault);
    healthy_from = simulation().now();
  }
}

std::uint32_t Incidents::failure_domain_count(FaultScope scope) const {
  if (scope != FaultScope::node) return domain_count_at_scope(scope, cluster_.config().topology);
  return static_cast<std::uint32_t>(cluster_.size());
}

std::vector<NodeId> Incidents::nodes_in_failure_domain(FaultScope scope,
                                                       std::uint32_t domain_index) const {
  if (scope == FaultScope::node) return {NodeId{domain_index}};
  const NodeGroup domain = group_of_domain(scope, domain_index, cluster_.config().topology);
  std::vector<NodeId> all;
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    if (domain.has(NodeId{i}, cluster_[NodeId{i}].setup().rack)) all.push_back(NodeId{i});
  }
  return all;
}

void Incidents::inject_fault(const std::vector<NodeId>& nodes, NodeFault fault_kind, FaultId fault,
                             double slowdown_factor, Disk disk) {
  for (const NodeId n : nodes) {
    if (cluster_.time_when_node_left(n) != kNever) continue;
    cluster_.begin_fault(n, fault_kind, fault, slowdown_factor);
    if (disk == Disk::kept) continue;
    ++tally_.disks_lost;
    system_.disk_lost(n);
  }
}

IncidentTally Incidents::incident_statistics() const {
  IncidentTally all = tally_;
  all.partitions.accrue_fault_duration(cluster_.simulation().now());
  all.losses.accrue_fault_duration(cluster_.simulation().now());
  return all;
}

}  // namespace shardsim
