#include "sim/cluster/fault_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <string_view>

#include "sim/cluster/failure_domains.h"
#include "sim/config/parse_double.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

constexpr std::array<Option, 2> kDisks{{
    {"kept", "the node restarts with its data"},
    {"lost", "the node restarts with an empty disk"},
}};
constexpr std::array<Option, 4> kScopes{{
    {"node", "each node independently"},
    {"rack", "all nodes of a rack at once"},
    {"zone", "all nodes of a zone at once"},
    {"region", "all nodes of a region at once"},
}};
constexpr std::array<Option, 5> kRandomFaults{{
    {"crash", "queued jobs are lost, stored data survives"},
    {"crash_and_lose_disk", "stored data is lost too"},
    {"pause", "the node freezes and later resumes without losing state"},
    {"slow", "service times are multiplied by `factor`"},
    {"cut_off", "the nodes are isolated from the network"},
}};

/// Replaces node names with node numbers. An all-digit name is already a number.
void resolve_node_names(std::vector<std::string>& names_or_numbers,
                        std::span<const std::string> node_names) {
  for (std::string& one : names_or_numbers) {
    const auto named = std::ranges::find(node_names, one);
    if (named == node_names.end() || is_node_number(one)) continue;
    one = std::to_string(named - node_names.begin());
  }
}

/// Describes a setting that lists nodes by number, or by name if `node_names` is not empty.
void describe_node_list_setting(Fields& f, std::span<const std::string> node_names,
                                std::string_view setting_name, std::vector<std::uint32_t>& nodes,
                                std::string_view help_text) {
  if (node_names.empty()) return f.field(setting_name, nodes, help_text);
  std::vector<std::string> given;
  f.field(setting_name, given, help_text);
  resolve_node_names(given, node_names);
  nodes.assign(given.size(), 0);
  for (std::size_t i = 0; i < given.size(); ++i) {
    const std::string& one = given[i];
    const auto [end, error] = std::from_chars(one.data(), one.data() + one.size(), nodes[i]);
    if (error == std::errc{} && end == one.data() + one.size()) continue;
    f.objection(setting_name,
                fmt::format("the list of shards (/store/shards/file) has no node \"{}\"; a "
                            "number, or a name from \"{}\" to \"{}\"",
                            one, node_names.front(), node_names.back()));
  }
}

void describe_restart(Fields& f, EventConfig& event, std::span<const std::string> node_names) {
  f.field("restart", event.restart,
          "Nodes that restart as planned, one after the other, or [\"all\"]. Each hands over its "
          "leaders, and gets no requests for the time in `for`, by default 10s.");
  f.field("wait", event.restart_wait,
          "Time from one node's return to the next one's restart, by default 5s.",
          {Duration{1}, std::chrono::hours{24}});
  if (event.restart.empty()) return f.without_effect("wait", "no node restarts (./restart)");
  if (!event.lasting) event.lasting = std::chrono::seconds{10};
  if (!event.restart_wait) event.restart_wait = std::chrono::seconds{5};
  resolve_node_names(event.restart, node_names);
  for (const std::string& node : event.restart) {
    if (is_node_number(node) || (node == EventConfig::kAllNodes && event.restart.size() == 1))
      continue;
    f.objection("restart", fmt::format(R"("{}" is no node; numbers from 0, or only "all")", node));
  }
}

}  // namespace

void PartitionConfig::describe(Fields& f) {
  f.field("from", from, "One side: failure domains (\"region0/zone1\") and node numbers.");
  f.field("to", to, "The other side; if omitted, all other nodes and clients.");
  f.field("one_way", one_way, "Only messages from `from` to `to` are lost.");
  if (from.empty()) {
    f.objection("from", "a partition needs a side, such as [\"region0/zone1\"] or [3, 17]");
  }
}

void EventConfig::describe(Fields& f, std::span<const std::string> node_names) {
  f.start_time("at", at, "Time of the event, from the start of the run.");
  f.count_or_percent("add_nodes", add_nodes, add_percent,
                     "Number of nodes to add, or a share such as \"10%\": at least one node or "
                     "replica set. They get the next free node numbers.",
                     {1, 100'000});
  f.count_or_percent(
      "remove_random", remove_random, remove_percent,
      "Number or share of nodes to decommission, drawn at random from the zones with "
      "the most nodes.",
      {1, 100'000});
  describe_node_list_setting(f, node_names, "remove", remove,
                             "Nodes to decommission: they hand over their data, then leave.");
  describe_node_list_setting(f, node_names, "crash", crash,
                             "Nodes that crash: queued jobs are lost, stored data survives.");
  f.field("crash_leader", crash_leader,
          "Crashes the node that, at that time, leads the partition of the most popular key; none "
          "if that partition has no leader then.");
  f.field("crash_fullest", crash_fullest,
          "Crashes the node that stores the most data at that time, unless `crash` names nodes.");
  if (!crash.empty()) f.without_effect("crash_fullest", "the event names its nodes (./crash)");
  describe_restart(f, *this, node_names);
  f.field("outage", outage,
          "Regions, zones or racks whose nodes and caches all crash, as in [\"region0/zone1\"].");
  f.choice("disk", disk, kDisks, "Whether stored data survives the crash or outage.");
  describe_node_list_setting(f, node_names, "pause", pause,
                             "Nodes that freeze, and later resume where they stopped.");
  describe_node_list_setting(f, node_names, "slow", slow, "Nodes that slow down by `factor`.");
  f.field("factor", factor, "Service time multiplier on slow nodes.", {0, 1e6, true});
  describe_node_list_setting(f, node_names, "cut_off", cut_off,
                             "Nodes that are isolated from the network.");
  f.optional_object("partition", has_partition, "A network partition between two sides.",
                    [&](Fields& inner) { inner.add(partition); });
  resolve_node_names(partition.from, node_names);
  resolve_node_names(partition.to, node_names);
  f.field("loss", loss, "Message loss probability, in addition to that of /cluster/network.",
          {0, 1, true});
  describe_node_list_setting(
      f, node_names, "nodes", nodes,
      "Limits `loss` to messages to and from these nodes; if omitted, all messages.");
  describe_node_list_setting(f, node_names, "restore", restore,
                             "Nodes whose faults all end: they are up again at full speed.");
  describe_node_list_setting(
      f, node_names, "resize", resize,
      "Nodes to scale up without downtime, to the given `servers`, `speed` and `weight`.");
  f.field("servers", size.servers, "New number of cores of the resized nodes.", {1, 4096});
  f.field("speed", size.speed,
          "New CPU speed of the resized nodes: service times are divided by it.", {0, 1e6, true});
  f.field("weight", size.weight,
          "New placement weight of the resized nodes; data is rebalanced to match.",
          {0, 1e6, true});
  f.field("crash_caches", crash_caches,
          "Caches of /store/caches that crash and return empty: their numbers, or [\"all\"].");
  f.field("flush_caches", flush_caches,
          "Caches of /store/caches that lose their entries: their numbers, or [\"all\"], which "
          "also empties free caches and those on nodes.");
  for (const std::string& cache : caches()) {
    if (cache == kAllCaches || is_node_number(cache)) continue;
    f.objection(crash_caches.empty() ? "flush_caches" : "crash_caches",
                fmt::format(R"("{}" is no cache; a number from 0, or "all")", cache));
  }
  f.field("for", lasting, "Duration of the fault; if omitted, it lasts until the end of the run.",
          {Duration{1}, Duration::max()});
  const int kinds = (add_nodes || add_percent ? 1 : 0) + (remove_random || remove_percent ? 1 : 0) +
                    (remove.empty() ? 0 : 1) + (crash.empty() && !crash_fullest ? 0 : 1) +
                    (crash_leader ? 1 : 0) + (outage.empty() ? 0 : 1) + (pause.empty() ? 0 : 1) +
                    (slow.empty() ? 0 : 1) + (cut_off.empty() ? 0 : 1) + (has_partition ? 1 : 0) +
                    (loss ? 1 : 0) + (restore.empty() ? 0 : 1) + (resize.empty() ? 0 : 1) +
                    (crash_caches.empty() ? 0 : 1) + (flush_caches.empty() ? 0 : 1) +
                    (restart.empty() ? 0 : 1);
  if (kinds != 1) {
    f.objection(
        "at", fmt::format(
                  "an event does one thing, this one {}; one of add_nodes, remove, remove_random, "
                  "crash, crash_fullest, crash_leader, restart, outage, pause, slow, cut_off, "
                  "partition, loss, restore, resize, crash_caches or flush_caches",
                  kinds == 0 ? "does nothing" : fmt::format("does {}", kinds)));
  }
  if (!slow.empty() && !factor) {
    f.objection("slow", "a slow node needs a \"factor\", e.g. 10 for ten times longer");
  }
  if (loss && *loss >= 1) {
    f.objection("loss",
                "for total loss use partition or cut_off, which failure detectors notice; below 1");
  }
  if (slow.empty()) f.without_effect("factor", "the event slows no node");
  if (!crashes_nodes()) f.without_effect("disk", "no node crashes");
  if (resize.empty()) {
    for (const char* name : {"servers", "speed", "weight"}) {
      f.without_effect(name, "the event resizes no node");
    }
  } else if (!size.servers && !size.speed && !size.weight) {
    f.objection("resize", "the resize changes nothing; set servers, speed or weight");
  }
  if (!flush_caches.empty()) f.without_effect("for", "a flush takes no time");
  if (!loss) f.without_effect("nodes", "the event has no \"loss\"");
  if (changes_membership() || add_percent || remove_percent || !restore.empty() ||
      !resize.empty()) {
    f.without_effect("for", "only faults have a duration");
  }
}

void EventConfig::resolve_percentages(std::uint32_t cluster_nodes, std::uint32_t nodes_per_shard) {
  const auto nodes_in = [=](double percent) {
    const double shards = std::round(percent * cluster_nodes / (100.0 * nodes_per_shard));
    return static_cast<std::uint32_t>(std::max(shards, 1.0)) * nodes_per_shard;
  };
  if (add_percent) add_nodes = nodes_in(*add_percent);
  if (remove_percent) remove_random = nodes_in(*remove_percent);
}

Duration EventConfig::time_of_restart(std::size_t turn) const {
  // The limit is beyond any run, and keeps the sum from overflowing.
  constexpr double kLatestNs = 1e18;
  const double turn_ns = static_cast<double>(lasting.value_or(Duration{0}).count()) +
                         static_cast<double>(restart_wait.value_or(Duration{0}).count());
  return at + Duration{std::llround(std::min(static_cast<double>(turn) * turn_ns, kLatestNs))};
}

std::optional<Duration> EventConfig::length() const {
  if (restarted.empty()) return lasting;
  return time_of_restart(restarted.size() - 1) + lasting.value_or(Duration{0}) - at;
}

void resolve_restarts(std::vector<EventConfig>& events, std::uint32_t cluster_nodes) {
  for (EventConfig& event : events) {
    event.restarted.clear();
    if (!std::ranges::contains(event.restart, EventConfig::kAllNodes)) {
      for (const std::string& node : event.restart) {
        if (is_node_number(node))
          event.restarted.push_back(text_as_number<std::uint32_t>(node).value_or(0));
      }
      continue;
    }
    std::uint32_t nodes = cluster_nodes;
    std::vector<std::uint32_t> removed;
    for (const EventConfig& earlier : events) {
      if (earlier.at < event.at) nodes += earlier.add_nodes.value_or(0);
      removed.append_range(earlier.remove);
    }
    for (std::uint32_t node = 0; node < nodes; ++node) {
      if (!std::ranges::contains(removed, node)) event.restarted.push_back(node);
    }
  }
}

void FaultConfig::describe(Fields& f) {
  f.choice("of", of, kScopes, "Failure domain that fails as a unit.");
  f.choice("what", what, kRandomFaults, "Failure mode.");
  f.field("mtbf", mtbf,
          "Mean time between failures, from recovery to the next failure; exponential.",
          {Duration{1}, Duration::max()});
  f.field("mttr", mttr, "Mean time to repair; exponential.", {Duration{1}, Duration::max()});
  f.field("factor", factor, "Service time multiplier on slow nodes.", {0, 1e6, true});
  f.field("from", from, "Earliest time at which a failure may start.");
  f.field("until", until, "No failure starts after this time; ongoing failures run their course.");
  if (!mtbf) {
    f.objection("mtbf",
                "a random fault needs the mean time between failures of one unit, such as "
                "\"30d\"");
  }
  if (!mttr) f.objection("mttr", "a random fault needs the mean time to repair, such as \"5min\"");
  if (what == RandomFault::slow && !factor) {
    f.objection("factor", "a slow node needs a \"factor\", e.g. 10 for ten times longer");
  }
  if (what != RandomFault::slow) f.without_effect("factor", "nothing is slowed (./what)");
  if (until && *until <= from) {
    f.objection("until", "the faults must begin before they end (./from)");
  }
}

namespace {

/// Validates events in time order, because the set of nodes changes as nodes join and leave.
class FaultConfigValidator {
 public:
  FaultConfigValidator(const ClusterConfig& cluster, Duration duration)
      : topology_(cluster.topology),
        racks_(without_links(cluster.topology), cluster.network),
        duration_(duration),
        removed_(cluster.nodes, false),
        servers_of_new_(cluster.node.servers) {
    for (std::uint32_t i = 0; i < cluster.nodes; ++i)
      servers_.push_back(cluster.class_of_node(i).servers.value_or(servers_of_new_));
  }

  void check_event(std::size_t event_index, const EventConfig& event_config) {
    at_ = fmt::format("/events/{}", event_index);
    if (event_config.at >= duration_)
      report_error("at", "the run has ended by then; before /duration");
    check_nodes("crash", event_config.crash);
    check_nodes("restart", event_config.restarted);
    check_nodes("pause", event_config.pause);
    check_nodes("slow", event_config.slow);
    check_nodes("cut_off", event_config.cut_off);
    check_nodes("nodes", event_config.nodes);
    check_nodes("restore", event_config.restore);
    check_nodes("remove", event_config.remove);
    check_nodes("resize", event_config.resize);
    check_resize(event_config);
    check_outage(event_config.outage);
    if (event_config.has_partition) check_network_partition(event_config.partition);
    for (const std::uint32_t n : event_config.remove) {
      if (n < removed_.size()) removed_[n] = true;
    }
    if (event_config.add_nodes) {
      removed_.resize(removed_.size() + *event_config.add_nodes, false);
      servers_.resize(removed_.size(), servers_of_new_);
    }
    if (std::ranges::all_of(removed_, [](bool g) { return g; })) {
      report_error("remove", "this removes the last node; at least one must stay");
    }
  }
  void check_random_fault(std::size_t fault_index, const FaultConfig& c) {
    at_ = fmt::format("/faults/{}", fault_index);
    if (c.from >= duration_) report_error("from", "the run has ended by then; before /duration");
    // Limit on expected failures per node or failure domain; simulating more would take hours.
    constexpr double kMaxFailuresPerUnit = 1e5;
    const double each_s = seconds(c.mtbf.value_or(duration_)) + seconds(c.mttr.value_or(duration_));
    if (seconds(duration_) <= kMaxFailuresPerUnit * each_s) return;
    report_error("mtbf", fmt::format("each {} would fail {} times in the run; at least {}",
                                     c.of == FaultScope::node ? "node" : "failure domain",
                                     plain_number(seconds(duration_) / each_s, 2),
                                     readable_us(seconds(duration_) / kMaxFailuresPerUnit * 1e6)));
  }
  std::vector<Problem> take_problems() { return std::move(problems_); }

 private:
  // Drops the topology's extra links: they affect only latency and are validated elsewhere.
  static TopologyConfig without_links(TopologyConfig topology) {
    topology.links.clear();
    return topology;
  }
  void report_error(std::string_view where, const std::string& text) {
    problems_.push_back({.setting = fmt::format("{}/{}", at_, where), .what = text});
  }
  void check_node(std::string_view setting_name, std::uint32_t node_number) {
    if (node_number >= removed_.size()) {
      report_error(setting_name,
                   fmt::format("there is no node {} at that time; nodes are numbered 0 to {}",
                               node_number, removed_.size() - 1));
    } else if (removed_[node_number]) {
      report_error(setting_name, fmt::format("node {} has already left the cluster", node_number));
    }
  }
  void check_nodes(std::string_view setting_name, std::vector<std::uint32_t> node_numbers) {
    for (const std::uint32_t n : node_numbers) check_node(setting_name, n);
    std::ranges::sort(node_numbers);
    const auto twice = std::ranges::adjacent_find(node_numbers);
    if (twice != node_numbers.end())
      report_error(setting_name, fmt::format("node {} is listed twice; list it once", *twice));
  }
  void check_resize(const EventConfig& event_config) {
    for (const std::uint32_t n : event_config.resize) {
      if (!event_config.size.servers || n >= servers_.size()) continue;
      if (*event_config.size.servers < servers_[n]) {
        report_error(
            "servers",
            fmt::format(
                "node {} has {} cores at that time, and nodes can only scale up; at least {}", n,
                servers_[n], servers_[n]));
      }
      servers_[n] = *event_config.size.servers;
    }
  }
  void check_outage(const std::vector<std::string>& failure_domain_names) {
    NodeGroup before{topology_};
    for (const std::string& name : failure_domain_names) {
      const std::optional<FailureDomain> domain = resolve_failure_domain("outage", name);
      if (!domain) continue;
      NodeGroup here{topology_};
      here.add(*domain);
      bool has_nodes = false;
      bool twice = false;
      for (std::uint32_t n = 0; n < removed_.size(); ++n) {
        if (!here.has(NodeId{n}, racks_.rack_of(NodeId{n}))) continue;
        has_nodes = has_nodes || !removed_[n];
        twice = twice || before.has(NodeId{n}, racks_.rack_of(NodeId{n}));
      }
      if (!has_nodes)
        report_error(
            "outage",
            fmt::format("\"{}\" has no nodes; choose a region, zone or rack with nodes", name));
      if (twice) {
        report_error("outage",
                     fmt::format("\"{}\" overlaps with an earlier entry; list it once", name));
      }
      before.add(*domain);
    }
  }
  std::optional<FailureDomain> resolve_failure_domain(std::string_view setting_name,
                                                      const std::string& name) {
    std::string why;
    const std::optional<FailureDomain> domain = parse_failure_domain(name, topology_, why);
    if (!domain) report_error(setting_name, why);
    return domain;
  }
  /// Resolves one side of a network partition to its nodes and clients. Reports duplicates and
  /// overlap with `other_side`.
  NodeGroup check_network_partition_side(const char* setting_name,
                                         const std::vector<std::string>& names,
                                         const NodeGroup* other_side) {
    NodeGroup all{topology_};
    for (const std::string& name : names) {
      NodeGroup one{topology_};
      if (is_node_number(name)) {
        const auto n = text_as_number<std::uint32_t>(name).value();
        const std::size_t errors = problems_.size();
        check_node(setting_name, n);
        if (problems_.size() > errors) continue;
        one.add(NodeId{n});
        if (node_groups_overlap(one, all))
          report_error(setting_name, fmt::format("node {} is listed twice; list it once", n));
        if (other_side != nullptr && node_groups_overlap(one, *other_side)) {
          report_error(setting_name,
                       fmt::format("node {} is on the other side too; put it on one side only", n));
        }
        all.add(NodeId{n});
        continue;
      }
      const std::optional<FailureDomain> domain = resolve_failure_domain(setting_name, name);
      if (!domain) continue;
      one.add(*domain);
      if (node_groups_overlap(one, all)) {
        report_error(setting_name,
                     fmt::format("\"{}\" overlaps with an earlier entry; list it once", name));
      }
      if (other_side != nullptr && node_groups_overlap(one, *other_side)) {
        report_error(
            setting_name,
            fmt::format("\"{}\" overlaps with the other side; the sides must be disjoint", name));
      }
      all.add(*domain);
    }
    return all;
  }
  bool node_groups_overlap(const NodeGroup& a, const NodeGroup& b) const {
    for (std::uint32_t z = 0; z < racks_.zone_count(); ++z) {
      if (a.has(ZoneId{z}) && b.has(ZoneId{z})) return true;
    }
    // Empty racks count too; they are queried with an unused node id.
    constexpr NodeId kNobody{0xffffffffu};
    for (std::uint32_t r = 0; r < racks_.rack_count(); ++r) {
      if (a.has(kNobody, RackId{r}) && b.has(kNobody, RackId{r})) return true;
    }
    for (std::uint32_t n = 0; n < removed_.size(); ++n) {
      const RackId rack = racks_.rack_of(NodeId{n});
      if (a.has(NodeId{n}, rack) && b.has(NodeId{n}, rack)) return true;
    }
    return false;
  }
  void check_network_partition(const PartitionConfig& c) {
    const NodeGroup from = check_network_partition_side("partition/from", c.from, nullptr);
    check_network_partition_side("partition/to", c.to, &from);
  }

  const TopologyConfig& topology_;
  Topology racks_;
  Duration duration_;
  std::vector<bool> removed_;  ///< by node: whether it has left the cluster
  std::uint32_t servers_of_new_;
  std::vector<std::uint32_t> servers_;  ///< core count of each node
  std::string at_;
  std::vector<Problem> problems_;
};

}  // namespace

std::vector<Problem> check_faults(const ClusterConfig& cluster,
                                  const std::vector<EventConfig>& events,
                                  const std::vector<FaultConfig>& faults, Duration duration) {
  if (events.empty() && faults.empty()) return {};
  std::vector<std::size_t> order(events.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return events[i].at; });
  FaultConfigValidator check{cluster, duration};
  for (const std::size_t i : order) check.check_event(i, events[i]);
  for (std::size_t i = 0; i < faults.size(); ++i) check.check_random_fault(i, faults[i]);
  return check.take_problems();
}

}  // namespace shardsim
