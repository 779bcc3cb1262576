#include "tests/random/swarm/vocabulary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "models/placement/registry.h"
#include "sim/engine/error.h"
#include "sim/products/products.h"
#include "sim/tools/config/config_file.h"
#include "tests/random/swarm/drawn_mitigations.h"
#include "tests/random/swarm/drawn_planners.h"
#include "tests/random/swarm/drawn_systems.h"
#include "tests/support/built_in.h"

namespace shardsim::swarm {

namespace {

/// Draws 1 to `max_events` event times, in ascending order.
std::vector<std::uint64_t> draw_event_times(const Plan& p, Draws& d, std::uint64_t max_events) {
  std::vector<std::uint64_t> at(d.between(1, max_events));
  for (std::uint64_t& t : at) t = p.draw_event_time(d);
  std::ranges::sort(at);
  return at;
}

bool add_operation(Plan& p, Draws& d, std::string_view name) {
  if (p.non_kv_system) return false;
  p.mix(name, d.spread(1, 64));
  return true;
}

/// A multi-key request accesses many records, so the rate is lowered accordingly.
bool add_multi_key_operation(Plan& p, Draws& d, std::string_view name) {
  if (!add_operation(p, d, name)) return false;
  if (p.config.find("workload")->find("multi_keys") != nullptr) return true;
  const std::uint64_t keys = d.spread(2, 32);
  p.set("/workload/multi_keys", fmt::format("{}", keys));
  p.rate = std::max<std::uint64_t>(100, 2 * p.rate / keys);
  p.set("/workload/arrivals/rate", fmt::format("{}", p.rate));
  return true;
}

/// A third of them are planned restarts.
bool crash_temporarily(Plan& p, Draws& d) {
  for (const std::uint64_t at : draw_event_times(p, d, 5)) {
    p.event(at, fmt::format("\"{}\": [{}], \"for\": \"{}us\"", at % 3 == 0 ? "restart" : "crash",
                            p.draw_member(d, at), p.draw_duration_us(d, 1, 300)));
  }
  return true;
}

bool crash_and_restore(Plan& p, Draws& d) {
  for (const std::uint64_t at : draw_event_times(p, d, 3)) {
    const std::uint32_t node = p.draw_member(d, at);
    p.event(at, fmt::format("\"crash\": [{}]", node));
    const std::uint64_t later = at + p.draw_duration_us(d, 1, 200);
    if (p.is_member(node, later)) p.event(later, fmt::format("\"restore\": [{}]", node));
  }
  return true;
}

bool crash_together(Plan& p, Draws& d) {
  const std::uint64_t at = p.draw_event_time(d);
  std::vector<std::uint32_t> nodes;
  for (std::uint64_t i = d.between(2, 6); i > 0; --i) nodes.push_back(p.draw_member(d, at));
  std::ranges::sort(nodes);
  nodes.erase(std::ranges::unique(nodes).begin(), nodes.end());
  p.event(at, fmt::format("\"crash\": [{}], \"for\": \"{}us\"", fmt::join(nodes, ", "),
                          p.draw_duration_us(d, 1, 200)));
  return true;
}

bool slow_node(Plan& p, Draws& d) {
  for (const std::uint64_t at : draw_event_times(p, d, 3)) {
    p.event(at,
            fmt::format("\"slow\": [{}], \"factor\": {}, \"for\": \"{}us\"", p.draw_member(d, at),
                        d.spread(2, 100), p.draw_duration_us(d, 10, 400)));
  }
  return true;
}

bool nodes_join(Plan& p, Draws& d) {
  for (const std::uint64_t at : draw_event_times(p, d, 3)) {
    p.join(at, static_cast<std::uint32_t>(d.between(1, 3)));
  }
  return true;
}

bool nodes_leave(Plan& p, Draws& d) {
  bool any = false;
  for (const std::uint64_t at : draw_event_times(p, d, 3)) any = p.leave(d, at).has_value() || any;
  return any;
}

/// Adds 1 to `max_events` temporary faults of the kind `what`, each on a random node.
bool add_temporary_faults(Plan& p, Draws& d, std::uint64_t max_events, std::string_view what,
                          std::string_view more) {
  for (const std::uint64_t at : draw_event_times(p, d, max_events)) {
    p.event(at, fmt::format("\"{}\": [{}], {}\"for\": \"{}us\"", what, p.draw_member(d, at), more,
                            p.draw_duration_us(d, 1, 300)));
  }
  return true;
}

/// A Raft group in which a majority lose their disks never recovers, so its run would not drain.
/// With leaders, or with a product that may have them, only a minority lose theirs, if repeatedly.
bool lose_disks(Plan& p, Draws& d) {
  const bool may_have_leaders = value_at(p.config, "/store/replication/scheme") != nullptr ||
                                p.config.find("product") != nullptr;
  const std::uint32_t replicas = std::min(p.replicas, p.nodes);
  const std::size_t max_nodes = may_have_leaders ? std::max((replicas - 1) / 2, 1u) : p.nodes;
  std::vector<std::uint32_t> nodes;
  for (const std::uint64_t at : draw_event_times(p, d, d.chance(60) ? 1 : 4)) {
    const std::uint32_t node = nodes.size() < max_nodes ? p.draw_member(d, at) : nodes.front();
    if (!p.is_member(node, at)) continue;
    nodes.push_back(node);
    p.event(at, fmt::format(R"("crash": [{}], "disk": "lost", "for": "{}us")", node,
                            p.draw_duration_us(d, 1, 300)));
  }
  return true;
}

bool partition_network(Plan& p, Draws& d) {
  const std::uint64_t at = p.draw_event_time(d);
  std::vector<std::string> side;
  for (std::uint32_t i = 0; i < p.nodes; ++i) {
    if (p.is_member(i, at) && d.chance(40)) side.push_back(fmt::format("\"{}\"", i));
  }
  if (side.empty() || side.size() == p.nodes) return false;
  p.event(at, fmt::format("\"partition\": {{ \"from\": [{}], \"one_way\": {} }}, "
                          "\"for\": \"{}us\"",
                          fmt::join(side, ", "), d.chance(40), p.draw_duration_us(d, 10, 300)));
  return true;
}

/// Enables the replacement of unresponsive nodes, with a short failure detection time so that
/// replacements actually happen.
bool replace_failed_nodes(Plan& p, Draws& d) {
  // A replaced node that rejoins without data may leave its region without a replica to read.
  if (value_at(p.config, "/store/rebalance/on_join") != nullptr &&
      value_at(p.config, "/store/replication/read_level") != nullptr)
    return false;
  const std::uint64_t detection_us = p.draw_duration_us(d, 5, 30);
  p.set_us("/cluster/failure_detection", detection_us);
  p.set_us("/store/rebalance/replace_after", 1000 + detection_us + p.draw_duration_us(d, 1, 100));
  return true;
}

bool resize_nodes(Plan& p, Draws& d) {
  for (const std::uint64_t at : draw_event_times(p, d, 2)) {
    p.event(at, fmt::format("\"resize\": [{}], \"servers\": {}, \"speed\": {}, \"weight\": {}",
                            p.draw_member(d, at), 4, d.between(1, 3), d.between(1, 4)));
  }
  return true;
}

/// Places each new time window on the least loaded nodes. All devices share a window's partitions,
/// so each device still has a single partition.
bool new_windows(Plan& p, Draws& d) {
  const JsonValue* series = p.config.find("time_series");
  if (series == nullptr) return false;
  p.set("/time_series/partition_by", "\"window\"");
  p.set("/time_series/new_windows", d.chance(50) ? "\"fewest_partitions\"" : "\"least_data\"");
  p.set("/time_series/salts", fmt::format("{}", d.spread(1, 32)));
  return true;
}

/// Turns on a setting of /store/replication that is off by default.
bool enable_replication_flag(Plan& p, std::string_view name) {
  p.set(fmt::format("/store/replication/{}", name), "true");
  return true;
}

bool raft(Plan& p, Draws& d) {
  p.unset("/store/replication/read_quorum");
  p.unset("/store/replication/write_quorum");
  p.set("/store/replication/scheme", "\"raft\"");
  if (d.chance(30)) {
    p.set("/store/replication/reads", "\"follower\"");
  } else if (d.chance(30)) {
    p.set("/store/replication/reads", "\"read_index\"");
  }
  return true;
}

bool primary_backup(Plan& p, Draws& d) {
  p.unset("/store/replication/read_quorum");
  p.unset("/store/replication/write_quorum");
  p.set("/store/replication/scheme", "\"primary_backup\"");
  if (d.chance(30)) p.set("/store/replication/commit", "\"none\"");
  return true;
}

/// Chooses few partitions, so that keys on partition boundaries occur, and small lookup tables,
/// which build quickly.
bool placement_sizes(Plan& p, Draws& d) {
  const auto size = [&](std::string_view name, std::uint64_t n) {
    p.set(fmt::format("/store/placement/{}", name), fmt::format("{}", n));
  };
  const std::string& s = p.placement;
  const bool partitions = s == "range" || s == "directory" || s == "bounded_load";
  if (s == "ring" || s == "bounded_load") size("virtual_nodes", d.spread(1, 64));
  if (partitions) size("partitions", d.spread(16, 512));
  if (s == "slots") size("slots", d.spread(64, 1024));
  if (s == "multi_probe") size("probes", d.spread(1, 21));
  if (s == "maglev") size("table_size", d.chance(50) ? 251 : 1009);
  return s == "ring" || s == "slots" || s == "multi_probe" || s == "maglev" || partitions;
}

bool batch_outbox(Plan& p, Draws& /*d*/) {
  for (const char* system : {"orders", "video", "table"}) {
    if (value_at(p.config, fmt::format("/{}/outbox_interval", system)) == nullptr) continue;
    p.set(fmt::format("/{}/outbox_batching", system), "true");
    return true;
  }
  return false;
}

/// Selects a product. The plan's own sizes, placement strategy and timeouts override its defaults.
bool use_product(Plan& p, Draws& d) {
  const DatabaseProduct& product =
      database_products()[d.between(1, database_products().size() - 1)];
  if (product.name == "postgresql") return false;  // it would ignore the plan's number of nodes
  p.set("/product", fmt::format("\"{}\"", product.name));
  p.unset("/store/replication/read_quorum");
  p.unset("/store/replication/write_quorum");
  // Elections of many seconds would not end within the run.
  p.set("/store/replication/election_timeout_min", "\"150ms\"");
  p.set("/store/replication/election_timeout_max", "\"300ms\"");
  p.set("/store/replication/lease", "\"200ms\"");
  if (std::ranges::contains(product.facts, "\"dedicated\"", &ProductFact::value))
    p.use_replica_sets();
  // A subrequest for each of the default partitions would make one run take minutes.
  if (p.placement == "bounded_load" &&
      std::ranges::contains(product.facts, "\"per_partition\"", &ProductFact::value))
    p.set("/store/placement/partitions", "128");
  return true;
}

bool add_routers(Plan& p, Draws& d) {
  p.set_us("/cluster/routers/per_request", d.spread(1, 200));
  p.set_us("/cluster/routers/per_shard", d.spread(1, 50));
  if (d.chance(50)) p.set("/cluster/routers/count", fmt::format("{}", d.between(1, 6)));
  return true;
}

/// Two or three regions with equally many nodes, and a WAN that is fast enough for the timeouts.
bool use_regions(Plan& p, Draws& d) {
  const auto regions = static_cast<std::uint32_t>(d.between(2, 3));
  const auto zones = static_cast<std::uint32_t>(d.between(1, 2));
  p.set("/cluster/topology/regions", fmt::format("{}", regions));
  p.set("/cluster/topology/zones", fmt::format("{}", zones));
  p.set_us("/cluster/network/cross_region", d.spread(1000, 4000));
  p.grow_to_multiple_of(regions * zones);
  return true;
}

bool use_many_replicas(Plan& p, Draws& d) {
  const auto replicas = static_cast<std::uint32_t>(d.chance(70) ? kMaxReplicas : d.between(6, 8));
  p.rate = std::max<std::uint64_t>(100, p.rate * p.replicas / replicas);
  p.replicas = replicas;
  if (p.nodes < replicas) p.grow_to_multiple_of(12);
  p.set("/workload/arrivals/rate", fmt::format("{}", p.rate));
  p.set("/store/replication/replicas", fmt::format("{}", replicas));
  p.set("/store/replication/read_quorum", fmt::format("{}", replicas / 2 + 1));
  p.set("/store/replication/write_quorum", fmt::format("{}", replicas / 2 + 1));
  return true;
}

bool has_regions(const Plan& p) {
  return value_at(p.config, "/cluster/topology/regions") != nullptr;
}

bool use_regional_levels(Plan& p, Draws& d) {
  if (!has_regions(p) || value_at(p.config, "/store/replication/scheme") != nullptr) return false;
  constexpr std::array kLevels{"local_one", "local_quorum", "local_quorum", "each_quorum",
                               "each_quorum"};
  p.unset("/store/replication/read_quorum");
  p.unset("/store/replication/write_quorum");
  p.unset("/store/replication/spread");
  for (const char* operation : {"read", "write"}) {
    p.set(fmt::format("/store/replication/{}_level", operation),
          fmt::format("\"{}\"", kLevels[d.below(kLevels.size())]));
  }
  if (d.chance(50)) p.set("/store/replication/region_failover", "true");
  return true;
}

bool region_outage(Plan& p, Draws& d) {
  if (!has_regions(p)) return false;
  const std::uint64_t at = p.draw_event_time(d);
  const std::uint64_t region = d.below(2);
  p.event(at, fmt::format(R"("outage": ["region{}"], "for": "{}us")", region,
                          p.draw_duration_us(d, 1, 200)));
  return true;
}

constexpr std::array kVocabulary{
    // The systems come first, since later features may fit only some of them.
    Feature{"system", "orders", 15, use_orders_system},
    Feature{"system", "time_series", 10, use_time_series_system},
    Feature{"system", "video", 10, use_video_system},
    Feature{"system", "table", 10, use_table_system},
    Feature{"system", "others", 15, use_feed_or_analytics},
    Feature{"system", "batched outbox", 50, batch_outbox},

    Feature{"workload", "new windows", 50, new_windows},

    // The architecture comes before the features that depend on the number of nodes.
    Feature{"scheme", "six to nine replicas", 10, use_many_replicas},
    Feature{"cluster", "regions", 20, use_regions},
    Feature{"cluster", "product", 12, use_product},
    Feature{"cluster", "routers", 12, add_routers},
    Feature{"scheme", "dedicated replica sets", 6,
            [](Plan& p, Draws&) {
              p.set("/store/replication/replica_sets", "\"dedicated\"");
              p.use_replica_sets();
              return true;
            }},
    Feature{"scheme", "subrequests per partition", 40,
            [](Plan& p, Draws& d) {
              if (p.placement != "slots" && p.placement != "range") return false;
              p.set("/store/subrequests", "\"per_partition\"");
              p.set(
                  p.placement == "slots" ? "/store/placement/slots" : "/store/placement/partitions",
                  fmt::format("{}", d.spread(64, 128)));
              return true;
            }},

    // Operations are drawn independently. If none is drawn, draw_run() adds one.
    Feature{"operation", "get", 60, [](Plan& p, Draws& d) { return add_operation(p, d, "get"); }},
    Feature{"operation", "put", 60, [](Plan& p, Draws& d) { return add_operation(p, d, "put"); }},
    Feature{"operation", "insert", 40,
            [](Plan& p, Draws& d) { return add_operation(p, d, "insert"); }},
    Feature{"operation", "scan", 25, [](Plan& p, Draws& d) { return add_operation(p, d, "scan"); }},
    Feature{"operation", "read_modify_write", 40,
            [](Plan& p, Draws& d) { return add_operation(p, d, "read_modify_write"); }},

    Feature{"operation", "multi_get", 15,
            [](Plan& p, Draws& d) { return add_multi_key_operation(p, d, "multi_get"); }},
    Feature{"operation", "multi_put", 15,
            [](Plan& p, Draws& d) { return add_multi_key_operation(p, d, "multi_put"); }},

    // Features of the workload: arrival process, keys and client behavior.
    Feature{"workload", "closed loop", 25,
            [](Plan& p, Draws& d) {
              const std::uint64_t clients = d.spread(1, 64);
              p.set("/workload/arrivals",
                    fmt::format("{{ \"process\": \"closed_loop\", "
                                "\"clients\": {}, \"think_time\": \"{}us\" }}",
                                clients, clients * 1'000'000 / p.rate));
              return true;
            }},
    Feature{"workload", "bursts", 15,
            [](Plan& p, Draws& d) {
              if (p.config.find("workload")->find("arrivals")->find("process") != nullptr) {
                return false;
              }
              p.set("/workload/arrivals/process", "\"on_off\"");
              p.set_us("/workload/arrivals/on", p.draw_duration_us(d, 5, 100));
              p.set_us("/workload/arrivals/off", p.draw_duration_us(d, 5, 100));
              return true;
            }},
    Feature{"workload", "hot keys", 40,
            [](Plan& p, Draws& d) {
              p.set("/workload/keys/distribution",
                    fmt::format("{{ \"zipf\": {}.{} }}", d.below(2), d.below(10)));
              return true;
            }},
    Feature{"workload", "newest keys", 15,
            [](Plan& p, Draws&) {
              p.set("/workload/keys/distribution", "\"latest\"");
              return true;
            }},
    Feature{"workload", "scattered", 40,
            [](Plan& p, Draws& d) {
              p.set("/workload/keys/locality", d.chance(50) ? "\"scattered\"" : "\"adjacent\"");
              return true;
            }},
    Feature{"workload", "composite keys", 15,
            [](Plan& p, Draws& d) {
              if (p.non_kv_system) return false;
              p.set(
                  "/store/key_scheme",
                  fmt::format(R"({{ "scheme": "composite", "sort_keys": {} }})", d.spread(2, 25)));
              return true;
            }},
    Feature{"workload", "value size", 50,
            [](Plan& p, Draws& d) {
              p.value_bytes = d.spread(10, 10'000);
              p.set("/workload/value_size", fmt::format("{}", p.value_bytes));
              return true;
            }},
    Feature{"client", "retries", 50,
            [](Plan& p, Draws& d) {
              p.set("/clients/retries", fmt::format("{}", d.between(0, 5)));
              p.set_us("/clients/backoff", p.draw_duration_us(d, 1, 50));
              return true;
            }},

    Feature{"client", "retry budget", 15,
            [](Plan& p, Draws&) {
              p.set("/clients/retry_budget", "{}");
              return true;
            }},
    Feature{"client", "circuit breaker", 15,
            [](Plan& p, Draws&) {
              p.set("/clients/circuit_breaker", "{}");
              return true;
            }},
    Feature{"client", "hedges", 15,
            [](Plan& p, Draws&) {
              p.set("/clients/hedge", "{}");
              return true;
            }},

    // Features of the cluster: machines, zones and racks, and the network.
    Feature{"cluster", "zones", 60,
            [](Plan& p, Draws& d) {
              if (has_regions(p)) return false;
              p.set("/cluster/topology/zones", fmt::format("{}", d.between(1, 4)));
              p.set("/cluster/topology/racks", fmt::format("{}", d.between(1, 3)));
              return true;
            }},
    Feature{"cluster", "weights", 25,
            [](Plan& p, Draws& d) {
              p.set("/cluster/classes",
                    fmt::format("[{{ \"count\": {}, \"weight\": {}, \"speed\": {} }}]",
                                d.between(1, p.nodes - 1), d.between(2, 4), d.between(1, 3)));
              return true;
            }},
    Feature{"cluster", "short queues", 20,
            [](Plan& p, Draws& d) {
              p.set("/cluster/node/queue", fmt::format("{}", d.spread(1, 16)));
              return true;
            }},
    Feature{"cluster", "narrow network", 15,
            [](Plan& p, Draws& d) {
              p.set("/cluster/network/bandwidth", fmt::format("\"{}Mbit/s\"", d.spread(10, 1000)));
              return true;
            }},
    Feature{"cluster", "jitter", 25,
            [](Plan& p, Draws& d) {
              p.set("/cluster/network/jitter",
                    fmt::format("{{ \"exponential\": \"{}us\" }}", d.spread(20, 2000)));
              return true;
            }},

    Feature{"cluster", "pauses and waking", 15,
            [](Plan& p, Draws& d) {
              const std::uint64_t every = d.spread(1'000, 100'000);
              p.set("/cluster/node/pauses",
                    fmt::format("{{ \"every\": \"{}us\", \"length\": \"{}us\" }}", every,
                                every / d.spread(10, 100)));
              p.set("/cluster/node/wake", fmt::format("\"{}us\"", d.spread(1, 50)));
              return true;
            }},

    // A run has only one kind of contention. If both are drawn, shard per core replaces row locks.
    Feature{"cluster", "row locks", 30,
            [](Plan& p, Draws& d) {
              p.set("/cluster/node/contention", "\"row_locks\"");
              if (d.chance(50)) p.set_us("/cluster/node/lock_hold", d.spread(1, 2000));
              return true;
            }},
    Feature{"cluster", "shard per core", 20,
            [](Plan& p, Draws&) {
              p.set("/cluster/node/contention", "\"shard_per_core\"");
              return true;
            }},

    // Storage: log, disk, compaction and snapshots.
    Feature{"storage", "log", 25,
            [](Plan& p, Draws& d) {
              p.set("/cluster/node/log",
                    fmt::format("{{ \"flush\": \"{}us\" }}", d.spread(10, 10'000)));
              return true;
            }},
    Feature{"storage", "disk", 20,
            [](Plan& p, Draws& d) {
              const std::uint64_t data = p.keys * p.value_bytes * p.replicas / p.nodes;
              p.set("/cluster/node/memory",
                    fmt::format(R"("{}B")", 2 * p.value_bytes + data / d.spread(1, 64)));
              p.set("/cluster/node/disk", fmt::format("{{ \"read\": \"{}us\", \"places\": {} }}",
                                                      d.spread(10, 1000), d.spread(1, 32)));
              return true;
            }},
    Feature{"storage", "merges", 15,
            [](Plan& p, Draws& d) {
              p.set("/cluster/node/compaction",
                    fmt::format("{{ \"every\": {}, \"write_kib\": \"{}us\" }}",
                                d.spread(2'000, 1'000'000), d.spread(1, 100)));
              return true;
            }},
    Feature{"storage", "snapshots", 15,
            [](Plan& p, Draws& d) {
              const std::uint64_t every = p.draw_duration_us(d, 10, 300);
              p.set("/cluster/node/snapshot",
                    fmt::format("{{ \"every\": \"{}us\", \"work\": \"{}us\" }}", every,
                                every / d.spread(2, 100)));
              return true;
            }},

    // Features of replication.
    Feature{"scheme", "reads ask a quorum", 40,
            [](Plan& p, Draws&) {
              p.set("/store/replication/read_from", "\"quorum\"");
              return true;
            }},
    Feature{"scheme", "spread over nodes", 25,
            [](Plan& p, Draws&) {
              p.set("/store/replication/spread", "\"node\"");
              return true;
            }},
    Feature{"scheme", "spread over zones", 25,
            [](Plan& p, Draws&) {
              p.set("/store/replication/spread", "\"zone\"");
              return true;
            }},
    Feature{"scheme", "spread over regions", 40,
            [](Plan& p, Draws&) {
              if (has_regions(p)) p.set("/store/replication/spread", "\"region\"");
              return has_regions(p);
            }},
    Feature{"scheme", "copysets", 15,
            [](Plan& p, Draws&) {
              if (p.replicas == 1) return false;
              p.set("/store/replication/replica_sets", "\"copysets\"");
              p.set("/store/replication/scatter_width", fmt::format("{}", 2 * (p.replicas - 1)));
              return true;
            }},
    // A run has only one replication scheme. If two are drawn, the later one is left out.
    Feature{"scheme", "raft", 15, raft},
    Feature{"scheme", "primary_backup", 12, primary_backup},
    Feature{"scheme", "regional levels", 70, use_regional_levels},
    Feature{"scheme", "leaders return", 50,
            [](Plan& p, Draws& d) {
              const JsonValue* scheme = p.config.find("store")->find("replication")->find("scheme");
              if (scheme == nullptr) return false;
              p.set_us("/store/replication/return_leaders_every",
                       p.draw_duration_us(d, 10, 200) + 1000);
              return true;
            }},
    Feature{"scheme", "failover after detection", 40,
            [](Plan& p, Draws&) {
              const JsonValue* scheme = p.config.find("store")->find("replication")->find("scheme");
              if (scheme == nullptr) return false;
              p.set("/store/replication/failover", "\"failure_detection\"");
              return true;
            }},
    Feature{"scheme", "required standby", 40,
            [](Plan& p, Draws&) {
              const JsonValue* scheme = p.config.find("store")->find("replication")->find("scheme");
              if (scheme == nullptr || scheme->text != "primary_backup") return false;
              p.set("/store/replication/min_sync_backups", "1");
              return true;
            }},
    Feature{"scheme", "adaptive replica selection", 20,
            [](Plan& p, Draws& d) {
              const JsonValue* scheme = p.config.find("store")->find("replication")->find("scheme");
              if (scheme != nullptr) return false;
              p.set("/store/replication/replica_choice",
                    d.chance(50) ? "\"c3\"" : "\"two_choices\"");
              if (d.chance(50)) p.set("/clients/count", fmt::format("{}", d.spread(4, 64)));
              return true;
            }},
    Feature{"scheme", "read repair", 30,
            [](Plan& p, Draws&) { return enable_replication_flag(p, "read_repair"); }},
    Feature{"scheme", "hinted handoff", 30,
            [](Plan& p, Draws& d) {
              p.set_us("/store/replication/hint_interval", p.draw_duration_us(d, 10, 200) + 1000);
              return enable_replication_flag(p, "hinted_handoff");
            }},
    Feature{"scheme", "sloppy quorum", 40,
            [](Plan& p, Draws&) { return enable_replication_flag(p, "sloppy_quorum"); }},
    Feature{"scheme", "anti-entropy", 20,
            [](Plan& p, Draws& d) {
              // With several tables, some round of anti-entropy is always running, so the audit
              // would wait forever.
              if (p.several_tables) return false;
              p.set("/store/replication/anti_entropy",
                    fmt::format("{{ \"interval\": \"{}us\" }}",
                                p.draw_duration_us(d, 50, 500) + 1000));
              return true;
            }},
    Feature{"scheme", "planner", 50,
            [](Plan& p, Draws& d) {
              p.set("/store/rebalance/planner", d.chance(50) ? "\"greedy\"" : "\"threshold\"");
              return true;
            }},
    Feature{"scheme", "placement sizes", 70, placement_sizes},
    Feature{"scheme", "periodic planner", 20, plan_periodically},
    Feature{"scheme", "joins move nothing", 10,
            [](Plan& p, Draws&) {
              p.set("/store/rebalance/on_join", "\"stay\"");
              return true;
            }},
    Feature{"scheme", "throttled moves", 50, throttle_rebalancing},
    Feature{"scheme", "paced moves", 20, pace_moves},
    Feature{"scheme", "replacement", 30, replace_failed_nodes},

    // Nodes that join and leave. They come before the faults, which only hit members.
    Feature{"membership", "join", 40, nodes_join},
    Feature{"membership", "leave", 30, nodes_leave},
    Feature{"membership", "larger nodes", 20, resize_nodes},

    // Behaviors that products switch on.
    Feature{"scheme", "speculative retry", 25,
            [](Plan& p, Draws&) {
              if (value_at(p.config, "/store/replication/scheme") != nullptr) return false;
              p.set("/store/replication/read_from", "\"quorum\"");
              p.set("/store/replication/speculative_retry", "0.9");
              return true;
            }},
    Feature{"scheme", "full coverage", 40,
            [](Plan& p, Draws&) {
              const JsonValue* scheme = value_at(p.config, "/store/replication/scheme");
              if (scheme == nullptr || scheme->text != "primary_backup") return false;
              p.set("/store/replication/full_coverage", "true");
              return true;
            }},
    Feature{"client", "writes of many devices", 30,
            [](Plan& p, Draws& d) {
              if (p.config.find("time_series") == nullptr) return false;
              p.set("/time_series/write_devices", fmt::format("{}", d.between(2, 8)));
              return true;
            }},
    Feature{"scheme", "fixed senders", 30,
            [](Plan& p, Draws& d) {
              p.set("/store/rebalance/senders", "\"source\"");
              p.set("/store/rebalance/rebuild_senders", "\"first\"");
              p.set_us("/store/rebalance/rebuild_delay", p.draw_duration_us(d, 1, 20));
              return true;
            }},
    Feature{"scheme", "down until rebuilt", 40,
            [](Plan& p, Draws&) {
              if (value_at(p.config, "/store/replication/scheme") != nullptr) return false;
              p.set("/store/replication/down_until_rebuilt", "true");
              return true;
            }},
    Feature{"client", "connection resets", 20,
            [](Plan& p, Draws&) {
              p.set("/store/connection_resets", "true");
              return true;
            }},
    Feature{"cluster", "allocated tokens or split ranges", 50,
            [](Plan& p, Draws&) {
              if (p.placement == "ring") p.set("/store/placement/tokens", "\"allocated\"");
              if (p.placement != "range") return p.placement == "ring";
              p.set("/store/placement/partition_size", "\"1MB\"");
              p.set("/store/placement/load_splits_per_core", "2");
              return true;
            }},

    // Mitigations, on all tables or on one.
    Feature{"mitigation", "front cache", 12, add_front_cache},
    Feature{"mitigation", "coalescing", 12, add_coalescing},
    Feature{"mitigation", "cache machines", 60, add_cache_machines},
    Feature{"mitigation", "key copies", 14, add_key_copies},
    Feature{"mitigation", "salting", 14, add_salting},
    Feature{"mitigation", "provisioned capacity", 30, limit_capacity},
    Feature{"mitigation", "reverse order", 30, reverse_mitigations},
    Feature{"mitigation", "rate limit per key", 10, limit_key_rate},
    Feature{"mitigation", "limits of a product", 10, set_product_limits},

    // Features that inject faults.
    Feature{"fault", "loss", 30,
            [](Plan& p, Draws& d) {
              p.set("/cluster/network/loss", fmt::format("0.{:04}", d.spread(1, 500)));
              return true;
            }},
    Feature{"fault", "loss of caches", 70, lose_caches},
    Feature{"fault", "crash", 40, crash_temporarily},
    Feature{"fault", "crash and restore", 25, crash_and_restore},
    Feature{"fault", "crash together", 20, crash_together},
    Feature{"fault", "region outage", 30, region_outage},
    Feature{"fault", "slow node", 25, slow_node},
    Feature{"fault", "pause", 25,
            [](Plan& p, Draws& d) { return add_temporary_faults(p, d, 3, "pause", ""); }},
    Feature{"fault", "cut off", 15,
            [](Plan& p, Draws& d) { return add_temporary_faults(p, d, 2, "cut_off", ""); }},
    Feature{"fault", "partition", 20, partition_network},
    Feature{"fault", "lost disk", 18, lose_disks},
    Feature{"fault", "permanent crash", 10,
            [](Plan& p, Draws& d) {
              const std::uint64_t at = p.draw_event_time(d);
              p.event(at, fmt::format("\"crash\": [{}]", p.draw_member(d, at)));
              return true;
            }},
};

std::string name_of(const Feature& f) { return fmt::format("{}: {}", f.kind, f.name); }

bool config_is_valid(const Plan& plan) {
  try {
    config_from_text(plan.text(), "swarm", {}, built_in());
  } catch (const UsageError&) {
    return false;
  }
  return true;
}

DrawnRun draw_with_features(std::uint64_t seed, std::uint64_t operations,
                            const std::vector<const Feature*>& chosen) {
  DrawnRun run{Plan{seed, operations}, {}};
  Draws d{seed, "placement"};
  const std::vector<const PlacementStrategy*> placements = built_in_placements();
  run.plan.placement = placements[d.below(placements.size())]->name;
  run.plan.set("/store/placement/strategy", fmt::format("\"{}\"", run.plan.placement));
  run.features.push_back("placement: " + run.plan.placement);
  for (const Feature* f : chosen) {
    Draws own{seed, f->name};
    own.below(1);  // skips the random draw that selected this feature
    if (f->add(run.plan, own)) run.features.push_back(name_of(*f));
  }
  return run;
}

/// Appends to `kept` the `features` that leave the config valid. Bisects, since reading a config
/// takes a noticeable part of a run's time.
void keep_valid_features(std::uint64_t seed, std::uint64_t operations,
                         std::span<const Feature* const> features,
                         std::vector<const Feature*>& kept) {
  kept.insert(kept.end(), features.begin(), features.end());
  if (config_is_valid(draw_with_features(seed, operations, kept).plan)) return;
  kept.resize(kept.size() - features.size());
  if (features.size() <= 1) return;
  keep_valid_features(seed, operations, features.first(features.size() / 2), kept);
  keep_valid_features(seed, operations, features.subspan(features.size() / 2), kept);
}

}  // namespace

std::span<const Feature> vocabulary() { return kVocabulary; }

DrawnRun draw_run(std::uint64_t seed, std::uint64_t operations) {
  std::vector<const Feature*> chosen;
  bool has_operation = false;
  // Some laws are strictest without any fault, which independent draws would rarely give.
  const bool has_faults = !Draws{seed, "no faults"}.chance(10);
  for (const Feature& f : kVocabulary) {
    if (!Draws{seed, f.name}.chance(f.percent) || (f.kind == "fault" && !has_faults)) continue;
    chosen.push_back(&f);
    has_operation = has_operation || f.kind == "operation";
  }
  if (!has_operation) {
    const Feature* first =
        std::ranges::find(kVocabulary, std::string_view{"operation"}, &Feature::kind);
    chosen.push_back(first + Draws{seed, "operation"}.below(3));
  }
  std::vector<const Feature*> kept;
  keep_valid_features(seed, operations, chosen, kept);
  return draw_with_features(seed, operations, kept);
}

std::vector<std::string> all_features() {
  std::vector<std::string> names;
  for (const PlacementStrategy* p : built_in_placements()) {
    names.push_back(fmt::format("placement: {}", p->name));
  }
  for (const Feature& f : kVocabulary) names.push_back(name_of(f));
  return names;
}

}  // namespace shardsim::swarm
