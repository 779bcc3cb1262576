#include "sim/cluster/cluster_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/cluster/failure_domains.h"
#include "sim/products/databases.h"

namespace shardsim {

namespace {
Durations constant_durations(Duration d) {
  return Durations{Distribution::constant(static_cast<double>(d.count()))};
}
constexpr std::array<Option, 2> kDetectors{{
    {"timeout", "all observers mark a node down after failure_detection"},
    {"phi_accrual", "marks a node down when its heartbeat gap has a probability below 10^-phi"},
}};
Durations exponential_durations(Duration mean) {
  return Durations{Distribution::exponential(static_cast<double>(mean.count()))};
}
}  // namespace

ServiceConfig::ServiceConfig() : ServiceConfig(database_presets().front().service) {}

ServiceConfig::ServiceConfig(const DatabaseCosts& costs)
    : coordinate(constant_durations(costs.coordinate.mean)),
      get(exponential_durations(costs.get.mean)),
      multi_get(exponential_durations(costs.multi_get.mean)),
      put(exponential_durations(costs.put.mean)),
      multi_put(exponential_durations(costs.multi_put.mean)),
      append(constant_durations(costs.append.mean)),
      scan(exponential_durations(costs.scan.mean)),
      multi_scan(exponential_durations(costs.multi_scan.mean)),
      scan_row(constant_durations(costs.scan_row.mean)),
      read_kib(costs.read_kib.mean),
      write_kib(costs.write_kib.mean),
      stream(constant_durations(costs.stream.mean)) {}

ServiceConfig ServiceConfig::service_times_for_append_only_table() const {
  ServiceConfig log = *this;
  log.put = log.multi_put = append;
  log.is_append_only = true;
  return log;
}

void ServiceConfig::describe(Fields& f) {
  f.field("coordinate", coordinate, "Coordinator CPU time per request.");
  // Configured service times override the database's defaults. The default time of an additional
  // record in a batch must not exceed that of a single record, and a configured `put` also applies
  // to `append`.
  const auto cheaper = [](const Durations& further, const Durations& alone) {
    return further.mean() < alone.mean() ? further : alone;
  };
  f.field("get", get, "Reading one record at one replica, excluding the per-KiB cost.");
  if (f.sets("get")) multi_get = cheaper(multi_get, get);
  f.field("multi_get", multi_get,
          "Reading each additional record of a batch. If only `get` is set, the default is capped "
          "at it.");
  f.field("put", put, "Writing one record at one replica, excluding the per-KiB cost.");
  if (f.sets("put")) {
    multi_put = cheaper(multi_put, put);
    append = put;
  }
  f.field("multi_put", multi_put,
          "Writing each additional record of a batch. If only `put` is set, the default is capped "
          "at it.");
  f.field("append", append,
          "Appending one record to a log, such as an event of `analytics`, excluding the per-KiB "
          "cost. If only `put` is set, it defaults to that.");
  f.field("scan", scan, "Seeking to the start of a range in one partition.");
  if (f.sets("scan")) multi_scan = cheaper(multi_scan, scan);
  f.field("multi_scan", multi_scan,
          "Each additional seek of a batch, such as another device of a dashboard. If only `scan` "
          "is set, the default is capped at it.");
  f.field("scan_row", scan_row,
          "Each row that a scan reads, excluding the seek and the per-KiB cost.");
  f.field("read_kib", read_kib, "Each KiB of a record that is read, by a get or a scan.");
  f.field("write_kib", write_kib, "Each KiB of a record that is written.");
  f.field("stream", stream, "Each KiB that a node sends or receives during rebalancing.");
}

void NodeConfig::describe(Fields& f) {
  f.role(SettingRole::hardware, {"servers", "weight", "database", "service", "wake", "node_rate"});
  f.role(SettingRole::design, {"queue"});
  f.field("servers", servers, "Cores per node: the number of jobs that it serves concurrently.",
          {1, 4096});
  f.field("queue", queue,
          "Maximum queue length per node, and per core or row lock with ./contention; further jobs "
          "are rejected, except replicated writes.",
          {0, 100'000'000});
  f.add(discipline);
  f.field("weight", weight,
          "Relative share of the data, for placement strategies that support weights.",
          {0, 1e6, true});
  const std::size_t before = database;
  f.choice("database", database, database_options(),
           "Database preset: supplies the default service times for ./service. Naming one also "
           "selects the product's replication scheme, contention, failover timeouts, read fan-out "
           "and record overhead.");
  f.supplies("database", "/cluster/node/service");
  if (f.sets("database")) {
    product = &database_presets()[database].behavior;
    contention.kind = product->contention;
    storage.is_in_memory = product->is_in_memory;
    if (!is_database_borrowed)
      storage.disk_reserve = database_presets()[database].space.compaction_reserve;
    storage.record_overhead = database_presets()[database].space.record_overhead;
    storage.record_layout = database_presets()[database].space.record_layout;
    if (product->failure_detection) f.supplies("database", "/cluster/failure_detection");
    if (product->is_unthrottled) f.supplies("database", "/store/rebalance/throttle");
    if (product->throttles_receivers) f.supplies("database", "/store/rebalance/receive_throttle");
  }
  if (database != before || f.sets("database")) apply_database_preset(database);
  f.add(contention);
  f.field("service", service,
          "Service times: how long each kind of job occupies one core. A single time sets get and "
          "put.");
  f.field("wake", wake, "Wake-up latency added to a job that starts on an idle core.",
          {Duration{0}, Durations::kLongest});
  f.add(pauses);
  f.add(storage);
}

void NodeConfig::apply_database_preset(std::size_t preset_index) {
  database = preset_index;
  DatabaseCosts costs = database_presets()[database].service;
  if (product == nullptr) {
    for (Cost* read : {&costs.get, &costs.scan})
      read->mean = system_costs.read.value_or(read->mean);
    costs.append.mean = system_costs.append.value_or(costs.append.mean);
  }
  costs.put.mean *= system_costs.statements_per_write;
  service = ServiceConfig{costs};
  const StorageConfig usual;
  const LogCosts* const log = write_ahead_log_timings_of(database_presets()[database]);
  storage.flush = log != nullptr ? constant_durations(log->flush.mean) : usual.flush;
  storage.stall = log != nullptr ? log->stall.mean : usual.stall;
  storage.stall_every = log != nullptr ? log->stall_every.mean : usual.stall_every;
}

void NodeClassConfig::describe(Fields& f) {
  f.field("name", name, "Display name of the class.");
  f.field("count", count,
          "Number of nodes; classes apply to the highest-numbered nodes, in list order.",
          {1, 1'000'000});
  f.field("servers", servers, "As in /cluster/node.", {1, 4096});
  f.field("queue", queue, "As in /cluster/node.", {0, 100'000'000});
  f.field("weight", weight, "As in /cluster/node.", {0, 1e6, true});
  f.field("speed", speed, "Relative CPU speed: service times are divided by it.", {0, 1e6, true});
  f.field("disk", disk, "Size of the disk; 0: as in /cluster/node/disk/size.");
  f.plausible_from(Bytes{100'000'000});
}

void LinkConfig::describe(Fields& f) {
  f.field("from", from,
          "One end of the link: \"region0\", \"region0/zone1\" or \"region0/zone1/rack2\".");
  f.field("to", to, "The other end of the link.");
  f.field("latency", latency, "One-way latency; messages take the shortest path over all links.");
}

void TopologyConfig::describe(Fields& f) {
  f.field("regions", regions, "Number of regions.", {1, kMaxRegions});
  f.field("zones", zones, "Availability zones per region.", {1, kMaxZones});
  f.field("racks", racks, "Racks per zone; nodes are assigned to zones and racks round-robin.",
          {1, kMaxRacks});
  f.field(
      "node_racks", node_racks,
      "The rack of node 0, node 1 and so on, such as \"region0/zone1/rack0\". Further nodes are "
      "assigned round-robin. A shard list that names failure domains sets it.");
  for (const std::string& name : node_racks) {
    std::string why = fmt::format("\"{}\" is not a rack, such as \"region0/zone1/rack0\"", name);
    const std::optional<FailureDomain> domain = parse_failure_domain(name, *this, why);
    if (!domain || domain->level != FailureDomain::Level::rack) f.objection("node_racks", why);
  }
  f.field("links", links, "Direct links in addition to the tree of regions, zones and racks.");
  for (std::size_t i = 0; i < links.size(); ++i) {
    const auto check = [&](const char* end, const std::string& name) {
      std::string why;
      if (!parse_failure_domain(name, *this, why))
        f.objection(fmt::format("links/{}/{}", i, end), why);
    };
    check("from", links[i].from);
    check("to", links[i].to);
  }
}

NetworkConfig::NetworkConfig() : jitter(exponential_durations(10us)) {}

void NetworkConfig::describe(Fields& f) {
  f.field("same_rack", same_rack, "One-way latency between nodes of one rack.");
  f.field("same_zone", same_zone,
          "One-way latency between racks of one zone, and between its clients and nodes.");
  f.field("cross_zone", cross_zone, "One-way latency between zones of one region.");
  f.field("cross_region", cross_region, "One-way latency between regions.");
  f.field("jitter", jitter, "Random delay added to each message's latency.");
  f.field("bandwidth", bandwidth, "Network bandwidth per node and direction; 0 is unlimited.");
  f.field("loss", loss, "Probability that a message is lost.", {0, 1});
  if (same_rack > same_zone || same_zone > cross_zone || cross_zone > cross_region) {
    f.objection("same_zone",
                "latencies must not fall with distance: same_rack <= same_zone <= cross_zone <= "
                "cross_region");
  }
}

namespace {

void describe_autoscaling(AutoscalingConfig& c, Fields& f) {
  f.field("target_utilization", c.target_utilisation, "Target mean CPU utilization.", {0, 1, true});
  f.field("min_nodes", c.min_nodes, "Minimum number of nodes.", {1, 1'000'000});
  f.field("max_nodes", c.max_nodes, "Maximum number of nodes.", {1, 1'000'000});
  f.field("window", c.window, "Evaluation interval; utilization is averaged over it.",
          {Duration{1'000'000}, Duration::max()});
  f.field("boot", c.boot, "Time from a scale-up decision until the new nodes join.");
  f.field("cool_down", c.cool_down,
          "Stabilization window: scales down only if fewer nodes sufficed for this long.");
  if (c.min_nodes > c.max_nodes) {
    f.objection("min_nodes",
                fmt::format("the minimum of {} exceeds the maximum of {} (./max_nodes); at most {}",
                            c.min_nodes, c.max_nodes, c.max_nodes));
  }
}

}  // namespace

void RoutersConfig::describe(Fields& f) {
  constexpr Range<Duration> kCpuTimes{Duration{0}, Duration{1'000'000'000}};
  f.field("enabled", enabled, "False removes the routers of a product.");
  f.field("count", count, "Number of routers. Unset: enough that no request waits for one.",
          {1, 100'000});
  f.field("cores", cores, "Cores per router.", {1, 4096});
  f.field("per_request", per_request, "CPU time to parse and route a request.", kCpuTimes);
  f.field("per_shard", per_shard, "CPU time for each subrequest to a shard.", kCpuTimes);
  f.field("per_row", per_row, "CPU time to merge each row that a scan returns.", kCpuTimes);
  if (!count) f.without_effect("cores", "there are as many routers as needed (./count)");
}

const NodeClassConfig& ClusterConfig::class_of_node(std::size_t node_index) const {
  static const NodeClassConfig no_class;
  if (node_index >= nodes) return no_class;
  std::uint32_t first = nodes;
  for (auto c = classes.rbegin(); c != classes.rend(); ++c) {
    first -= std::min(first, c->count);
    if (node_index >= first) return *c;
  }
  return no_class;
}

const Database* ClusterConfig::own_database() const {
  const Database& database = database_presets()[node.database];
  const bool is_own =
      product->is_generic() ? node.product != nullptr : database.name == product->own_database;
  return is_own ? &database : nullptr;
}

void ClusterConfig::apply_product_timeouts(const ProductBehavior& behavior) {
  if (has_own_detector_settings) return;
  failure_detection = behavior.failure_detection.value_or(failure_detection);
}

void ClusterConfig::describe(Fields& f) {
  f.role(SettingRole::hardware,
         {"nodes", "shards", "topology", "classes", "network", "routers", "prices"});
  f.role(SettingRole::design,
         {"detector", "failure_detection", "agreement_delay", "heartbeat", "phi", "autoscaling"});
  f.field("nodes", nodes, "Initial number of nodes.", {1, 1'000'000});
  f.field("topology", topology, "Regions, zones and racks of the cluster.");
  const ProductBehavior* const product_before = node.product;
  node.is_database_borrowed = !product->is_generic() && product->own_database.empty();
  f.field("node", node, "Cores, queue, service times and storage of each node.");
  f.field("classes", classes, "Groups of nodes that override the common node settings.");
  f.field("network", network, "Network latency, bandwidth and message loss.");
  f.object(
      "prices",
      "Prices per machine and month, in any currency, by which `capacity` ranks cluster sizes.",
      [this](Fields& inner) {
        inner.field("node", prices.node,
                    "Price of a node. Unset: sizes are ranked by their total cores.",
                    {0, 1e12, true});
        inner.field("cache", prices.cache,
                    "Price of a cache machine. Unset: that of a node, in proportion to the cores.",
                    {0, 1e12});
        inner.field("router", prices.router,
                    "Price of a router. Unset: that of a node, in proportion to the cores.",
                    {0, 1e12});
        if (prices.node) return;
        for (const char* name : {"cache", "router"})
          inner.without_effect(name, "nodes have no price (./node)");
      });
  f.optional_object("routers", routers.is_described,
                    "A router tier between clients and nodes, such as mongos or vtgate.",
                    [this](Fields& inner) { inner.add(routers); });
  if (routers.is_on()) {
    f.without_effect("node/service/coordinate", "routers coordinate the requests (./routers)");
  }
  has_own_detector_settings |= f.sets("failure_detection");
  if (node.product != product_before) apply_product_timeouts(*node.product);
  f.choice("detector", detector, kDetectors,
           "Failure detector that marks unresponsive nodes down.");
  has_own_detector_settings |= detector != DetectorKind::timeout;
  f.field("failure_detection", failure_detection,
          "How long a node is unresponsive before coordinators and clients mark it down.");
  f.field("agreement_delay", agreement_delay,
          "The further time until the nodes agree on a failure, as a share of failure_detection.",
          {0, 10});
  f.field("heartbeat", heartbeat, "Heartbeat interval.", {Duration{1'000'000}, Duration::max()});
  f.field("phi", phi, "Phi threshold at which a node is marked down.", {1, 100});
  if (detector == DetectorKind::timeout) {
    f.without_effect("heartbeat", "the detector uses a fixed timeout (/cluster/detector)");
    f.without_effect("phi", "the detector uses a fixed timeout (/cluster/detector)");
  } else {
    for (const char* name : {"failure_detection", "agreement_delay"})
      f.without_effect(name, "the detector is phi_accrual (/cluster/detector)");
    if (network.loss >= 1) f.objection("network/loss", "all heartbeats are lost; below 1");
  }
  f.optional_object("autoscaling", autoscaling.on,
                    "Adds and removes nodes automatically to track a target CPU utilization.",
                    [this](Fields& inner) { describe_autoscaling(autoscaling, inner); });
  std::uint64_t in_classes = 0;
  for (const NodeClassConfig& k : classes) in_classes += k.count;
  if (in_classes > nodes) {
    f.objection("classes", fmt::format("the classes have {} nodes together; the cluster has {}",
                                       in_classes, nodes));
  }
  if (topology.regions == 1) {
    f.without_effect("network/cross_region", "there is one region (/cluster/topology/regions)");
  }
}

}  // namespace shardsim
