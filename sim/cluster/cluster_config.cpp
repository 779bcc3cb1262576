#include "sim/cluster/cluster_config.h"

#include <fmt/format.h>

#include <array>

#include "sim/cluster/databases.h"
#include "sim/cluster/places.h"

namespace shardsim {

namespace {
Durations constant(Duration d) {
  return Durations{Distribution::constant(static_cast<double>(d.count()))};
}
constexpr std::array<Option, 2> kDetectors{{
    {"timeout", "after failure_detection, everybody at once"},
    {"phi_accrual", "when no heartbeat has come for so long that its chance is 10^-phi"},
}};
Durations exponential_of(Duration mean) {
  return Durations{Distribution::exponential(static_cast<double>(mean.count()))};
}
}  // namespace

ServiceConfig::ServiceConfig() : ServiceConfig(databases().front().service) {}

ServiceConfig::ServiceConfig(const DatabaseCosts& costs)
    : coordinate(constant(costs.coordinate.mean)),
      get(exponential_of(costs.get.mean)),
      multi_get(exponential_of(costs.multi_get.mean)),
      put(exponential_of(costs.put.mean)),
      multi_put(exponential_of(costs.multi_put.mean)),
      append(constant(costs.append.mean)),
      scan(exponential_of(costs.scan.mean)),
      multi_scan(exponential_of(costs.multi_scan.mean)),
      scan_row(constant(costs.scan_row.mean)),
      read_kib(costs.read_kib.mean),
      write_kib(costs.write_kib.mean),
      stream(constant(costs.stream.mean)) {}

ServiceConfig ServiceConfig::for_append_log() const {
  ServiceConfig log = *this;
  log.put = log.multi_put = append;
  log.write_kib = Duration{0};
  return log;
}

void ServiceConfig::describe(Fields& f) {
  f.field("coordinate", coordinate, "A coordinator's own work on a request.");
  // Configured costs override the database's defaults. The default cost of an additional record in
  // a batch must not exceed that of a single record, and a configured `put` also applies to
  // `append`.
  const auto cheaper = [](const Durations& further, const Durations& alone) {
    return further.mean() < alone.mean() ? further : alone;
  };
  f.field("get", get, "Reading one record at one replica, besides its size.");
  if (f.sets("get")) multi_get = cheaper(multi_get, get);
  f.field(
      "multi_get", multi_get,
      "Reading each further record of the same message. Where only `get` is set: at most that.");
  f.field("put", put, "Writing one record at one replica, besides its size.");
  if (f.sets("put")) {
    multi_put = cheaper(multi_put, put);
    append = put;
  }
  f.field(
      "multi_put", multi_put,
      "Writing each further record of the same message. Where only `put` is set: at most that.");
  f.field(
      "append", append,
      "Appending one record to a log, such as an event of `analytics`, whatever its size. Where "
      "only `put` is set: that.");
  f.field("scan", scan, "Seeking the start of a range at one partition.");
  if (f.sets("scan")) multi_scan = cheaper(multi_scan, scan);
  f.field(
      "multi_scan", multi_scan,
      "Each further start that the same message asks for, such as another device of a dashboard. "
      "Where only `scan` is set: at most that.");
  f.field("scan_row", scan_row, "Each row that a scan reads, besides the seek and its size.");
  f.field("read_kib", read_kib, "Each KiB of a record that is read, by a get or a scan.");
  f.field("write_kib", write_kib, "Each KiB of a record that is written.");
  f.field("stream", stream, "Each KiB of data that a node sends or takes when data moves.");
}

void NodeConfig::describe(Fields& f) {
  f.field("servers", servers, "Jobs that a node serves at once: its cores.", {1, 4096});
  f.field("queue", queue,
          "Jobs that may wait at a node; one more is rejected, unless it replicates a write.",
          {0, 100'000'000});
  f.add(discipline);
  f.field("weight", weight, "Share of the data relative to other nodes, where the strategy weighs.",
          {0, 1e6, true});
  const std::size_t before = database;
  f.choice("database", database, database_options(),
           "What the nodes run: it decides what work costs where ./service has no cost.");
  if (database != before) set_database(database);
  f.field("service", service, "How long one server is busy with one job.");
  f.field("wake", wake, "What a job takes longer if its server was idle, and has to be woken.",
          {Duration{0}, Durations::kLongest});
  f.add(pauses);
  f.add(storage);
}

void NodeConfig::set_database(std::size_t database_number) {
  database = database_number;
  service = ServiceConfig{databases()[database].service};
  const StorageConfig usual;
  const LogCosts* const log = log_costs_of(databases()[database]);
  storage.flush = log != nullptr ? constant(log->flush.mean) : usual.flush;
  storage.stall = log != nullptr ? log->stall.mean : usual.stall;
  storage.stall_every = log != nullptr ? log->stall_every.mean : usual.stall_every;
}

void NodeClassConfig::describe(Fields& f) {
  f.field("name", name, "A name for people.");
  f.field("count", count, "How many nodes; classes take the last nodes, in this order.",
          {1, 1'000'000});
  f.field("servers", servers, "As in /cluster/node.", {1, 4096});
  f.field("queue", queue, "As in /cluster/node.", {0, 100'000'000});
  f.field("weight", weight, "As in /cluster/node.", {0, 1e6, true});
  f.field("speed", speed, "Service takes 1/speed of the time.", {0, 1e6, true});
}

void LinkConfig::describe(Fields& f) {
  f.field("from", from, "A place: \"region0\", \"region0/zone1\" or \"region0/zone1/rack2\".");
  f.field("to", to, "The other place.");
  f.field("latency", latency, "One way; paths take the shortest way through all links.");
}

void TopologyConfig::describe(Fields& f) {
  f.field("regions", regions, "Regions.", {1, 100});
  f.field("zones", zones, "Zones in a region.", {1, 100});
  f.field("racks", racks, "Racks in a zone; nodes fill zones and racks in turn.", {1, 1000});
  f.field("links", links, "Direct links besides the tree of regions, zones and racks.");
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

NetworkConfig::NetworkConfig() : jitter(exponential_of(10us)) {}

void NetworkConfig::describe(Fields& f) {
  f.field("same_rack", same_rack, "Latency one way between nodes of one rack.");
  f.field("same_zone", same_zone,
          "Latency one way between racks of one zone, and between clients and nodes there.");
  f.field("cross_zone", cross_zone, "Latency one way between zones of one region.");
  f.field("cross_region", cross_region, "Latency one way between regions.");
  f.field("jitter", jitter, "Added to each message's latency.");
  f.field("bandwidth", bandwidth, "Of each node's interface, each way; 0 is without limit.");
  f.field("loss", loss, "Probability that a message is lost.", {0, 1});
  if (same_rack > same_zone || same_zone > cross_zone || cross_zone > cross_region) {
    f.objection("same_zone",
                "latencies must not fall with distance: same_rack <= same_zone <= cross_zone <= "
                "cross_region");
  }
}

namespace {

void describe_autoscaling(AutoscalingConfig& c, Fields& f) {
  f.field("target_utilisation", c.target_utilisation, "How busy the servers are to be, on average.",
          {0, 1, true});
  f.field("min_nodes", c.min_nodes, "Members at least.", {1, 1'000'000});
  f.field("max_nodes", c.max_nodes, "Members at most.", {1, 1'000'000});
  f.field("window", c.window, "How often it looks, at what was since the last time.",
          {Duration{1'000'000}, Duration::max()});
  f.field("boot", c.boot, "From the decision until a new node joins.");
  f.field("cool_down", c.cool_down, "Nodes leave only if fewer were enough for all of this time.");
  if (c.min_nodes > c.max_nodes) {
    f.objection("min_nodes", fmt::format("{} at least and {} at most (./max_nodes) is none; at "
                                         "most {}",
                                         c.min_nodes, c.max_nodes, c.max_nodes));
  }
}

}  // namespace

void ClusterConfig::describe(Fields& f) {
  f.field("nodes", nodes, "Nodes at the start.", {1, 1'000'000});
  f.field("topology", topology, "Where the nodes stand.");
  f.field("node", node, "What a node is.");
  f.field("classes", classes, "Nodes that differ from the others.");
  f.field("network", network, "How messages travel.");
  f.choice("detector", detector, kDetectors, "How nodes that fell silent are found out.");
  f.field("failure_detection", failure_detection,
          "A node is silent for this long; then coordinators and clients leave it out.");
  f.field("heartbeat", heartbeat, "How often a node says that it is there.",
          {Duration{1'000'000}, Duration::max()});
  f.field("phi", phi, "The suspicion from which a node is left out.", {1, 100});
  if (detector == DetectorKind::timeout) {
    f.without_effect("heartbeat", "the detector is a time-out (/cluster/detector)");
    f.without_effect("phi", "the detector is a time-out (/cluster/detector)");
  } else {
    f.without_effect("failure_detection", "phi decides (/cluster/detector)");
    if (network.loss >= 1) f.objection("network/loss", "all heartbeats are lost; below 1");
  }
  f.optional_object("autoscaling", autoscaling.on,
                    "The cluster grows and shrinks by itself with its load.",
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
