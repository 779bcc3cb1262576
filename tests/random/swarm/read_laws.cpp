#include "tests/random/swarm/read_laws.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_observer.h"
#include "sim/tools/config/config_file.h"
#include "tests/random/swarm/draws.h"

namespace shardsim::swarm {

namespace {

constexpr std::uint64_t kLawSeekUs = 10;  // and 1 us per row
constexpr std::uint64_t kLawValueBytes = 1500;
constexpr const char* kLawConfig = R"({{ "seed": {}, "system": "{}", "warmup": "0s",
  "duration": "100ms", "cluster": {{ "nodes": {}, "failure_detection": "1ms", "node": {{ "service": {{
    "coordinate": "0us", "get": "10us", "multi_get": "10us", "scan": "10us", "multi_scan": "10us",
    "put": "10us", "scan_row": "1us", "read_kib": "0us", "write_kib": "0us" }} }} }},
  "store": {{ "placement": "{}", "replication": {{ {} }}, "capacity": {{ "consistent_reads": true }} }},
  "workload": {{ "arrivals": {{ "rate": "300/s" }}, "mix": {{ "{}": 1 }}, "value_size": {},
    "keys": {{ "count": 200, "distribution": {{ "zipf": 2 }} }} }} }})";

enum class LawAccess : std::uint8_t { get, list, put };

/// What one request asks for, as the manual describes it.
struct LawOperation {
  const char* system{};
  const char* name{};
  const char* table{};
  LawAccess access{};
  std::uint64_t rows{1};  ///< that match
  std::uint64_t limit{UINT64_MAX};
  std::uint64_t row_bytes{kLawValueBytes};
  std::vector<std::string> settings{};
  const char* own_salts{};  ///< the system's setting for salts, if any
  const char* scatter{};    ///< makes the operation a scatter-gather, if possible
};

const std::vector<LawOperation>& law_operations() {
  using enum LawAccess;
  static const std::vector<LawOperation> all{
      {.system = "kv_store", .name = "get", .table = "records", .access = get},
      {.system = "kv_store", .name = "put", .table = "records", .access = put},
      {.system = "time_series",
       .name = "last",
       .table = "points",
       .access = get,
       .row_bytes = 16,
       .own_salts = "time_series.salts"},
      {.system = "time_series",
       .name = "recent",
       .table = "points",
       .access = list,
       .rows = 900,
       .row_bytes = 16,
       .settings = {"time_series.partition_by=device", "time_series.interval=1s",
                    "time_series.recent=900s"},
       .own_salts = "time_series.salts"},
      {.system = "time_series",
       .name = "write",
       .table = "points",
       .access = put,
       .settings = {"time_series.partition_by=device"},
       .own_salts = "time_series.salts"},
      {.system = "feed", .name = "tweet", .table = "tweets", .access = get},
      {.system = "feed",
       .name = "user",
       .table = "tweets",
       .access = list,
       .rows = 20,
       .settings = {"feed.page=20", "feed.partition_by=user"},
       .scatter = "feed.partition_by=tweet"},
      {.system = "video",
       .name = "tag",
       .table = "by_tag",
       .access = list,
       .rows = 200,
       .limit = 50,
       .row_bytes = 100,
       .settings = {R"(video={"by_tag": "global", "tags": 2, "tags_per_video": 2,
                     "tag_exponent": 0, "page": 50})"},
       .own_salts = "video.tag_salts",
       .scatter = "video.by_tag=local"},
      {.system = "video",
       .name = "views",
       .table = "views",
       .access = get,
       .row_bytes = 16,
       .own_salts = "video.counter_shards"},
      {.system = "analytics",
       .name = "dashboard",
       .table = "dashboards",
       .access = list,
       .rows = 30,
       .row_bytes = 16,
       .settings = {"analytics.dashboard_rows=30"}},
      {.system = "orders",
       .name = "get",
       .table = "orders",
       .access = get,
       .settings = {"orders.order_ids=with_shard"},
       .scatter = "orders.order_ids=random"},
      {.system = "orders",
       .name = "list",
       .table = "orders",
       .access = list,
       .rows = 30,
       .limit = 8,
       .settings = {"orders.past_orders=30", "workload.keys.count=1",
                    R"(workload.scan_length={"constant": 8})"},
       .scatter = "orders.partition_by=order"},
      {.system = "orders",
       .name = "range",
       .table = "by_time",
       .access = list,
       .rows = 40,
       .settings = {"orders.by_time=global", "orders.range_orders=40"},
       .own_salts = "orders.time_shards",
       .scatter = "orders.by_time=local"},
      {.system = "table",
       .name = "list",
       .table = "",
       .access = list,
       .rows = 30,
       .limit = 8,
       .settings = {R"(workload={"arrivals": {"rate": "300/s"}})",
                    R"(table={"rows": 300, "row_size": 1500, "shard_key": ["user"],
           "columns": {"user": {"distinct": 10}, "id": "unique"},
           "queries": {"list": {"where": ["user"], "rows": 8}}})"},
       .scatter = R"(table.shard_key=["id"])"},
  };
  return all;
}

struct LayoutCost {
  std::uint64_t cpu_us{};
  std::uint64_t units{};
};

/// Measures a run after it has drained.
struct LayoutMeter final : RunObserver {
  void offered(const Request&) override { ++requests; }
  void finished(const Attempt& last, const Reply& reply, Time) override {
    if (reply.is_success()) last_success = std::max(last_success, last.sent);
  }
  void ended(RunParts run, const std::string&) override {
    run.simulation.run_until(run.simulation.now() + 100ms);
    SystemReport report;
    run.system.report(report);
    for (std::uint32_t n = 0; n < run.cluster.size(); ++n)
      cost.cpu_us += static_cast<std::uint64_t>(run.cluster[NodeId{n}].counters().busy_ns) / 1000;
    cost.units =
        static_cast<std::uint64_t>(report.capacity.read_units + report.capacity.write_units);
    stored_bytes = std::accumulate(report.storage_bytes.begin(), report.storage_bytes.end(), 0.0);
  }

  std::uint64_t requests{};
  Time last_success{kStart};
  LayoutCost cost{};
  double stored_bytes{};
};

class ReadLawTrial {
 public:
  ReadLawTrial(std::uint64_t seed, const Registries& registries)
      : registries_(registries), operation_(law_operations()[seed % law_operations().size()]) {
    Draws d{seed, "read laws"};
    nodes_ = d.between(5, 12);
    salts_ = d.between(2, 6);
    const char* placement = std::array{"ring", "slots", "modulo", "rendezvous"}[d.below(4)];
    const std::string replication = draw_replication(d);
    config_ = fmt::format(kLawConfig, seed, operation_.system, nodes_, placement, replication,
                          operation_.name, kLawValueBytes);
  }

  Violation check() {
    unspread_ = measure({});
    check_layout({}, cost_at_keys(1));
    const bool is_put = operation_.access == LawAccess::put;
    const LayoutCost salted = cost_at_keys(is_put ? 1 : salts_);
    check_layout({mitigation("salting", R"("keys": "all")")}, salted);
    if (operation_.own_salts != nullptr)
      check_layout({fmt::format("{}={}", operation_.own_salts, salts_)}, salted);
    check_layout({mitigation("key_copies", R"("keys": "all")")}, cost_at_keys(is_put ? salts_ : 1));
    if (operation_.scatter != nullptr) check_layout({operation_.scatter}, cost_at_all_shards());
    if (!is_put) check_space_of_hot_copies();
    return violation_;
  }

 private:
  using Settings = std::vector<std::string>;

  std::string draw_replication(Draws& d) {
    if (d.chance(30)) {
      replicas_ = 3;
      const std::string_view reads = std::array{"leader", "follower", "read_index"}[d.below(3)];
      // A follower read needs one replica, as a read quorum of 1 does.
      too_few_nodes_ = reads == "follower" ? 0 : 1;
      return fmt::format(
          R"("scheme": "raft", "reads": "{}", "election_timeout_min": "20ms", "heartbeat": "5ms",
          "max_staleness": "20ms")",
          reads);
    }
    replicas_ = d.between(1, 5);
    const std::uint64_t quorum = d.between(1, replicas_);
    const bool asks_all = d.chance(50);
    asked_ = asks_all ? replicas_ : quorum;
    too_few_nodes_ = quorum - 1;
    return fmt::format(R"("replicas": {}, "read_quorum": {}, "read_from": "{}")", replicas_, quorum,
                       asks_all ? "all" : "quorum");
  }
  std::string mitigation(const char* kind, const char* keys) const {
    return fmt::format(R"(store.mitigations=[{{"kind": "{}", "table": "{}", "salts": {}, {}}}])",
                       kind, operation_.table, salts_, keys);
  }

  /// The cost of reading `rows` rows on one replica of each of `parts` keys or shards.
  LayoutCost cost_of_parts(std::uint64_t rows, std::uint64_t parts) const {
    LayoutCost cost;
    for (std::uint64_t part = 0; part < parts; ++part) {
      const std::uint64_t read =
          std::min(rows / parts + (part < rows % parts ? 1 : 0), operation_.limit);
      cost.cpu_us += kLawSeekUs + (operation_.access == LawAccess::list ? read : 0);
      cost.units += std::max<std::uint64_t>((read * operation_.row_bytes + 4095) / 4096, 1);
    }
    return cost;
  }
  LayoutCost cost_at_keys(std::uint64_t keys) const {
    if (operation_.access == LawAccess::put)
      return {keys * replicas_ * kLawSeekUs, keys * ((operation_.row_bytes + 1023) / 1024)};
    const LayoutCost one_replica = cost_of_parts(operation_.rows, keys);
    return {asked_ * one_replica.cpu_us, one_replica.units};
  }
  /// A node reads the rows of all its replicas with one seek.
  LayoutCost cost_at_all_shards() const {
    return {cost_of_parts(asked_ * operation_.rows, nodes_).cpu_us,
            cost_of_parts(operation_.rows, nodes_).units};
  }

  LayoutMeter measure(const Settings& layout) const {
    ConfigOverrides overrides{.set = operation_.settings, .seed = {}};
    overrides.set.insert(overrides.set.end(), layout.begin(), layout.end());
    LayoutMeter meter;
    run_scenario(config_from_text(config_, "read laws", overrides, registries_).scenario(0),
                 {.observer = &meter, .chance = false, .measures_excess_demand = false});
    return meter;
  }
  void report(std::string_view law, const Settings& layout, const std::string& found) {
    if (violation_.broken()) return;
    violation_ = {
        std::string{law},
        fmt::format("{} {}: {}, with {} {} in {}", operation_.system, operation_.name, found,
                    fmt::join(operation_.settings, " "), fmt::join(layout, " "), config_)};
  }

  void check_layout(const Settings& layout, LayoutCost each) {
    const LayoutMeter run = layout.empty() ? unspread_ : measure(layout);
    const auto differs_from = [&](LayoutCost other) {
      return fmt::format("{} requests take {} us and {} units, against {} and {}", run.requests,
                         run.cost.cpu_us, run.cost.units, other.cpu_us, other.units);
    };
    if (run.cost.cpu_us < unspread_.cost.cpu_us || run.cost.units < unspread_.cost.units)
      report(kSpreadReads, layout, differs_from(unspread_.cost));
    const LayoutCost expected{run.requests * each.cpu_us, run.requests * each.units};
    if (run.cost.cpu_us != expected.cpu_us || run.cost.units != expected.units)
      report(kEqualLayouts, layout, differs_from(expected));
    if (operation_.access != LawAccess::put && too_few_nodes_ > 0) check_quorum(layout);
  }
  /// Every node has every record, so that a single replica could answer.
  void check_quorum(Settings layout) {
    std::vector<std::uint64_t> crashed(replicas_ - too_few_nodes_);
    std::iota(crashed.begin(), crashed.end(), 0);
    layout.push_back(fmt::format("cluster.nodes={}", replicas_));
    layout.push_back(
        fmt::format(R"(events=[{{"at": "1ms", "crash": [{}]}}])", fmt::join(crashed, ", ")));
    constexpr Duration kLeaseAndMaxStaleness = 40ms;
    if (measure(layout).last_success > kStart + 1ms + kLeaseAndMaxStaleness)
      report(kSpreadReads, layout, "a read succeeds without a quorum");
  }
  void check_space_of_hot_copies() {
    const Settings layout{mitigation("key_copies", R"("hot": {"share": 0.05, "window": "20ms"})"),
                          "workload.arrivals.rate=5k/s"};
    const LayoutMeter run = measure(layout);
    const bool has_written_copies = run.cost.units > run.requests * cost_at_keys(1).units;
    if (has_written_copies && run.stored_bytes < unspread_.stored_bytes + 1)
      report(kEqualLayouts, layout, "the copies of hot keys take no space");
  }

  const Registries& registries_;
  const LawOperation& operation_;
  std::uint64_t nodes_{};
  std::uint64_t salts_{};
  std::uint64_t replicas_{};
  std::uint64_t asked_{1};          ///< the replicas that a get asks
  std::uint64_t too_few_nodes_{1};  ///< the most live replicas with which a get fails
  std::string config_;
  LayoutMeter unspread_;
  Violation violation_{};
};

}  // namespace

std::size_t read_law_operation_count() { return law_operations().size(); }

Violation check_read_laws(std::uint64_t seed, const Registries& registries) {
  return ReadLawTrial{seed, registries}.check();
}

}  // namespace shardsim::swarm
