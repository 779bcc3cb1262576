#include "tests/random/swarm/guarantees.h"

#include <algorithm>
#include <array>

#include "models/mitigations/proportional_salts.h"
#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/config/reader.h"
#include "sim/engine/check.h"
#include "sim/scenario/product_defaults.h"

namespace shardsim::swarm {

namespace {

std::uint32_t setting_number(const std::vector<ResolvedValue>& values, std::string_view pointer) {
  const auto at = std::ranges::find(values, pointer, &ResolvedValue::pointer);
  SHARDSIM_CHECK(at != values.end(), "the store must have this setting");
  return static_cast<std::uint32_t>(std::stoul(at->value));
}

std::string setting_text(const std::vector<ResolvedValue>& values, std::string_view pointer) {
  const auto at = std::ranges::find(values, pointer, &ResolvedValue::pointer);
  if (at == values.end() || !at->value.starts_with('"')) return at == values.end() ? "" : at->value;
  return at->value.substr(1, at->value.size() - 2);
}

/// Reads the settings and events that decide how data moves. Call after the quorums are set.
void set_data_movement(const std::vector<ResolvedValue>& values, const Scenario& scenario,
                       Guarantees& p) {
  const auto text = [&](const std::string& name) {
    return setting_text(values, "/store/rebalance/" + name);
  };
  const auto bytes = [&](const std::string& name) {
    return parse_bytes(JsonValue::of_string(text(name))).value.value_or(Bytes{});
  };
  p.plans_periodically = scenario.system_model().properties().has_planner;
  p.joins_move_nothing = text("on_join") == "stay";
  p.throttle = bytes("throttle");
  p.receive_throttle = bytes("receive_throttle");
  if (text("instant") == "true") p.throttle = p.receive_throttle = Bytes{INT64_MAX};
  p.chunk = bytes("chunk");
  if (p.lost_disks != 1 || p.write_quorum < 2 || p.sloppy || p.replaces) return;
  for (const EventConfig& e : scenario.events) {
    if (e.disk == Disk::lost) p.sole_disk_loss = kStart + e.at;
  }
}

Guarantees::Orders orders_of(const std::vector<ResolvedValue>& values) {
  const std::string by = setting_text(values, "/orders/partition_by");
  Guarantees::Orders orders{.tables = 1, .found_by_id = by == "order"};
  for (const std::string index : {"customer", "order", "time"}) {
    if (index == by || setting_text(values, "/orders/by_" + index) == "local") continue;
    ++orders.tables;
    orders.found_by_id = orders.found_by_id || index == "order";
  }
  if (setting_text(values, "/orders/order_ids") == "with_shard") orders.found_by_id = true;
  return orders;
}

void add_effects_of_mitigations(const std::vector<ResolvedValue>& values, Guarantees& p) {
  for (int i = 0;; ++i) {
    const std::string entry = "/store/mitigations/" + std::to_string(i);
    const std::string kind = setting_text(values, entry + "/kind");
    if (kind.empty()) return;
    p.shares_reads = p.shares_reads || kind == "front_cache" || kind == "coalescing";
    if (kind != "salting" && kind != "key_copies") continue;
    const bool is_auto = setting_text(values, entry + "/salts") == "auto";
    p.salted_tables.push_back(
        {.table = setting_text(values, entry + "/table"),
         .salts = is_auto ? ProportionalSalts::kMaxSalts : setting_number(values, entry + "/salts"),
         .has_copies = kind == "key_copies",
         .has_all_keys = setting_text(values, entry + "/keys") == "all"});
  }
}

std::optional<Guarantees::Capacity> capacity_of(const std::vector<ResolvedValue>& values) {
  const std::string is_consistent = setting_text(values, "/store/capacity/consistent_reads");
  if (is_consistent.empty()) return {};
  return Guarantees::Capacity{.table = setting_text(values, "/store/capacity/table"),
                              .units_per_read = is_consistent == "true" ? 1 : 0.5};
}

bool is_fault_free(const Scenario& scenario) {
  return scenario.faults.empty() && scenario.cluster.network.loss == 0 &&
         std::ranges::none_of(scenario.events, [](const EventConfig& e) {
           return e.makes_nodes_unreachable() || e.loss || !e.crash_caches.empty();
         });
}

/// The fewest replicas that a read or write (`operation`) waits for.
std::uint32_t min_replies(const std::vector<ResolvedValue>& values, const std::string& operation,
                          std::uint32_t replicas, std::uint32_t regions) {
  const std::string level = setting_text(values, "/store/replication/" + operation + "_level");
  if (level == "count")
    return setting_number(values, "/store/replication/" + operation + "_quorum");
  if (level == "local_one") return 1;
  const std::uint32_t majority = replicas / regions / 2 + 1;
  return level == "each_quorum" ? regions * majority : majority;
}

void set_leaderless_quorums(const std::vector<ResolvedValue>& values, const Scenario& scenario,
                            Guarantees& p) {
  const std::uint32_t regions = scenario.cluster.topology.regions;
  const std::uint32_t replicas = std::min(p.replicas, scenario.cluster.nodes);
  // A region may have fewer nodes than its share of the replicas, above all after nodes have left.
  const bool is_regional = setting_text(values, "/store/replication/read_level") != "count" ||
                           setting_text(values, "/store/replication/write_level") != "count";
  const bool changes_members = !setting_text(values, "/store/rebalance/replace_after").empty() ||
                               std::ranges::any_of(scenario.events, [](const EventConfig& e) {
                                 return e.add_nodes || !e.remove.empty() || e.size.weight;
                               });
  if (is_regional && (changes_members || replicas % regions != 0)) {
    p.read_quorum = 0;
    p.write_quorum = 1;
    return;
  }
  p.read_quorum = min_replies(values, "read", replicas, regions);
  p.write_quorum = min_replies(values, "write", replicas, regions);
  const std::string reads = setting_text(values, "/store/replication/read_level");
  const std::string writes = setting_text(values, "/store/replication/write_level");
  p.quorums_share_a_region = reads.ends_with("quorum") && writes.ends_with("quorum") &&
                             (reads == "each_quorum" || writes == "each_quorum");
}

}  // namespace

std::uint32_t Guarantees::copies_of_every_record(std::string_view table) const {
  // The tables on which copies have no meaning; see docs/mitigations.md.
  if (table == "events" || table == "timelines" || table == "follows") return 1;
  for (const SaltedTable& salted : salted_tables) {
    if (salted.has_copies && salted.has_all_keys && (salted.table.empty() || salted.table == table))
      return salted.salts;
  }
  return 1;
}

Guarantees guarantees_of(Scenario& scenario, const std::string& config) {
  const ReadReport report = read_fields(with_product_defaults(parse_json(config, "config")),
                                        "config", [&](Fields& f) { f.add(scenario); });
  Guarantees p;
  p.replicas = setting_number(report.values, "/store/replication/replicas");
  // A leader has every committed write, so leader reads are fresh; follower reads guarantee
  // nothing.
  const bool leader = setting_text(report.values, "/store/replication/reads") != "follower";
  if (setting_text(report.values, "/store/replication/scheme") == "raft") {
    p.write_quorum = p.replicas / 2 + 1;
    p.read_quorum = leader ? p.replicas : 0;
  } else if (setting_text(report.values, "/store/replication/scheme") == "primary_backup") {
    // A primary does not wait for backups that are marked down, but one of them may become primary
    // later. So nothing is guaranteed once a node stops.
    const bool no_node_stops =
        scenario.faults.empty() && std::ranges::all_of(scenario.events, [](const EventConfig& e) {
          return e.crash.empty() && e.restart.empty() && e.outage.empty() && e.pause.empty();
        });
    p.write_quorum = no_node_stops ? p.replicas : 0;
    p.read_quorum = leader ? p.write_quorum : 0;
  } else {
    set_leaderless_quorums(report.values, scenario, p);
    p.sloppy = setting_text(report.values, "/store/replication/sloppy_quorum") == "true";
    // A key that waits for its row lock gets its version later than the request's other keys.
    p.sequential_versions = scenario.cluster.node.contention.kind != Contention::row_locks;
  }
  p.resends_after_crash = setting_text(report.values, "/store/connection_resets") == "true";
  if (scenario.system().name == "orders") p.orders = orders_of(report.values);
  const std::string spread = setting_text(report.values, "/store/replication/spread");
  p.anti_entropy = !setting_text(report.values, "/store/replication/anti_entropy/interval").empty();
  constexpr std::array<std::string_view, 4> kSpreads{"node", "rack", "zone", "region"};
  p.spread = static_cast<Spread>(std::ranges::find(kSpreads, spread) - kSpreads.begin());
  // A dedicated replica set has consecutive nodes, whatever the spread.
  if (scenario.system_properties().nodes_per_shard > 1) p.spread = std::min(p.spread, Spread::zone);
  for (std::uint32_t i = 0; i < scenario.cluster.nodes; ++i) p.members.insert(i);
  std::uint32_t next = scenario.cluster.nodes;
  for (const EventConfig& e : scenario.events) {
    for (std::uint32_t i = 0; i < e.add_nodes.value_or(0); ++i) p.members.insert(next++);
    p.changes += e.add_nodes || !e.remove.empty() || e.size.weight ? 1 : 0;
  }
  for (const EventConfig& e : scenario.events) {
    for (const std::uint32_t node : e.remove) p.members.erase(node);
    if (e.disk == Disk::lost) p.disk_losses.insert(e.crash.begin(), e.crash.end());
  }
  p.lost_disks = static_cast<std::uint32_t>(p.disk_losses.size());
  p.replaces = !setting_text(report.values, "/store/rebalance/replace_after").empty();
  if (p.replaces) {
    // A replacement copies from the remaining replicas. So if two nodes are down at once, a write
    // that only they have is lost. With a write quorum of 1, one node suffices.
    std::size_t away = 0;
    for (const EventConfig& e : scenario.events) {
      away += e.crash.size() + e.restarted.size() + e.pause.size() + e.cut_off.size() +
              e.outage.size() * scenario.cluster.nodes;
    }
    if (away > 1 || p.write_quorum == 1) p.lost_disks += static_cast<std::uint32_t>(away);
  }
  add_effects_of_mitigations(report.values, p);
  p.capacity = capacity_of(report.values);
  p.is_fault_free = is_fault_free(scenario);
  p.is_kv_store = scenario.system().name == "kv_store";
  p.has_composite_keys = setting_text(report.values, "/store/key_scheme/scheme") == "composite";
  set_data_movement(report.values, scenario, p);
  p.operations = scenario.operations();
  constexpr std::array<std::string_view, 3> kTrackedSystems{"kv_store", "orders", "time_series"};
  p.composite_records = !std::ranges::contains(kTrackedSystems, scenario.system().name);
  return p;
}

}  // namespace shardsim::swarm
