// The table system's model and registry entry.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "models/store/store_model.h"
#include "models/systems.h"
#include "models/table/execution/sharded_schema.h"
#include "models/table/execution/sharded_table.h"
#include "models/table/execution/table_workload.h"
#include "models/table/plan_search/plan_description.h"
#include "models/table/routing/key_extremes.h"
#include "models/table/table_advice.h"
#include "models/table/table_fit.h"

namespace shardsim {

namespace {

/// The model of a single table.
class ShardedTableModel : public StoreModel, public WorkloadMapping {
 public:
  explicit ShardedTableModel(const SystemContext& context) : StoreModel(context) {
    declare_operation_per_query();
  }

  void describe_section(Fields& settings, const ClusterConfig& /*cluster*/) override {
    settings.add(config_);
    if (settings.sets("queries")) declare_operation_per_query();
  }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    StoreModel::describe_store(settings, cluster);
    nodes_ = cluster.nodes;
    product_ = cluster.product;
    check_store_settings(settings);
  }
  std::span<const Operation> configured_operations() const override { return operations_; }
  std::span<const std::string> column_names() const override { return config_.column_names; }
  void report_unused_workload_settings(Objections& workload) const override {
    workload.without_effect("keys", "the table has its own rows and columns (/table)");
    workload.without_effect("value_size", "the table has its own row size (/table/row_size)");
    workload.without_effect("scan_length", "each query has its own row count (/table/queries)");
  }

  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    return std::make_unique<TableWorkload>(std::move(base_workload), input, config_,
                                           store_.replication.replicas, table_placement(nodes_));
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return std::make_unique<ShardedTable>(store_, operations_, input);
  }

  std::vector<Problem> validate(const ClusterConfig& cluster) const override {
    std::vector<Problem> all = StoreModel::validate(cluster);
    std::ranges::move(parse_validation_errors(
                          product_key_objections(config_, *cluster.product, has_range_placement())),
                      std::back_inserter(all));
    if (!config_.pin.on) return all;
    const std::uint32_t replicas = store_.replication.replicas;
    const std::uint32_t dedicated = config_.pin.values * std::max(config_.pin.nodes, replicas);
    if (config_.pin.nodes > 0 && config_.pin.nodes < replicas) {
      all.push_back({.setting = "/table/pin/nodes",
                     .what = fmt::format(
                         "{} is less than the replication factor (/store/replication/replicas)",
                         config_.pin.nodes),
                     .instead = fmt::format("at least {}", replicas)});
    } else if (config_.pin.nodes % nodes_per_shard() != 0) {
      all.push_back(
          {.setting = "/table/pin/nodes",
           .what = fmt::format("{} nodes are not a whole number of shards", config_.pin.nodes),
           .instead = fmt::format("a multiple of {}", nodes_per_shard())});
    } else if (dedicated + replicas > cluster.nodes) {
      all.push_back(
          {.setting = "/table/pin",
           .what = fmt::format("{} dedicated nodes and {} for the other rows need {} "
                               "nodes, but there are {} (/cluster/nodes)",
                               dedicated, replicas, dedicated + replicas, cluster.nodes)});
    }
    return all;
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool migrates_data) const override {
    std::vector<Problem> all = StoreModel::warnings(workload, duration, migrates_data);
    const std::vector<double> shares = workload.operation_shares();
    bool has_inserts = false;
    for (std::size_t op = 0; op < shares.size(); ++op) {
      has_inserts = has_inserts || (config_.queries[op].insert && shares[op] > 0);
    }
    std::ranges::move(shard_key_warnings(table_plan_of(workload),
                                         table_deployment_for_node_count(nodes_), has_inserts),
                      std::back_inserter(all));
    // The table's settings are read before the placement, so TableConfig::check() can't tell.
    if (config_.time_bucket != TableConfig{}.time_bucket && has_only_ordered_time(workload)) {
      all.push_back({Problem::Kind::warning, "/table/time_bucket",
                     "it changes nothing here: range placement (/store/placement) orders the time "
                     "column",
                     "remove it"});
    }
    return all;
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    const std::vector<TableKey> keys = config_.keys();
    if (keys.size() > 1) {
      rules.effects_last = std::max(rules.effects_last, config_.outbox_interval);
      if (has_faults) rules.needs_all = "a fault may delay any index write (/events, /faults)";
    }
    for (const TableKey& key : keys) {
      const auto grows = [this](const std::string& name) {
        return config_.column_config_by_name(name).is_monotonic();
      };
      if (std::ranges::any_of(key.partition, grows) ||
          (has_range_placement() && std::ranges::any_of(key.sort, grows))) {
        rules.needs_all = "a key grows with each insert (/table/shard_key, /table/indexes)";
      }
    }
    return rules;
  }
  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    SystemSize all = StoreModel::size(cluster, workload, duration);
    const auto tables = static_cast<double>(config_.partition_keys().size());
    all.partitions *= tables;
    all.keys_looked_up *= tables;
    all.flows *= tables;
    for (MemoryUse& use : all.memory) use.bytes *= tables;
    return all;
  }

 protected:
  CapacityUse capacity_use(std::size_t operation, const Workload& workload) const override {
    CapacityUse use = StoreModel::capacity_use(operation, workload);
    use.read_table = table_plan_of(workload).query_plan(operation).layout;
    use.accesses = std::max(config_.queries[operation].written_rows(), 1u);
    use.by_workload_key = false;
    return use;
  }
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    return table_key_extremes(table_plan_of(workload), workload.operation_shares());
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& cluster) const override {
    return shard_key_candidates(
        TablePlan{config_, store_.replication.replicas, 0, table_placement(cluster.nodes)},
        table_deployment_for_node_count(cluster.nodes));
  }
  std::span<const Operation> operations() const override { return operations_; }

  void declare_operations(std::vector<Operation> declared) { operations_ = std::move(declared); }
  std::uint32_t nodes_per_shard() const { return store_.replication.nodes_per_shard(); }
  std::uint32_t configured_nodes() const { return nodes_; }
  const DatabaseProduct& product() const { return *product_; }

 private:
  static const TablePlan& table_plan_of(const Workload& workload) {
    return dynamic_cast<const TableWorkload&>(workload).table_plan();
  }
  TableDeployment table_deployment_for_node_count(std::uint32_t node_count) const {
    return {.nodes = node_count,
            .replicas = store_.replication.replicas,
            .range_placement = has_range_placement(),
            .nodes_per_shard = nodes_per_shard()};
  }
  bool has_range_placement() const { return store_.placement_strategy().name == "range"; }
  TablePlacement table_placement(std::uint32_t node_count) const {
    return {.keeps_order = has_range_placement(),
            .always_hashes = !product_->keys.why_no_ordered_key.empty(),
            .shards = table_deployment_for_node_count(node_count).shards(),
            .nodes_per_shard = nodes_per_shard()};
  }
  /// Whether the time column is in the partition part of a key, but hashed in none.
  bool has_only_ordered_time(const Workload& workload) const {
    const auto has_time = [this](const auto& key) { return config_.has_time_column_in(key); };
    const auto hashes_time = [](const KeyLayout& key) {
      return key.time_column_index().has_value();
    };
    return std::ranges::any_of(config_.partition_keys(), has_time) &&
           std::ranges::none_of(table_plan_of(workload).key_layouts(), hashes_time);
  }

  void declare_operation_per_query() {
    operations_.clear();
    for (std::size_t i = 0; i < config_.queries.size(); ++i) {
      const QueryConfig& query = config_.queries[i];
      operations_.push_back({{config_.query_names[i], "a query of /table/queries"},
                             query.read_write_or_scan_access(),
                             1 / static_cast<double>(config_.queries.size()),
                             false,
                             query.update});
    }
  }

  void check_store_settings(Fields& settings) const {
    settings.without_effect("key_scheme", "the table has its own shard key (/table/shard_key)");
    if (store_.shards.on) {
      settings.objection("shards",
                         R"(a shard list works only with "system": "kv_store", not with a table)");
    }
    if (config_.pin.on && store_.rebalance.planner_kind().plan != nullptr) {
      settings.objection(
          "rebalance/planner",
          R"(a planner would move rows to the dedicated nodes (/table/pin); use "minimal")");
    }
    const bool copies = store_.mitigations.has_mitigation_of_kind(mitigation::key_copies);
    const bool has_global_index =
        std::ranges::any_of(config_.indexes, &TableIndexConfig::is_global);
    if ((copies || store_.mitigations.has_mitigation_of_kind(mitigation::salting)) &&
        (has_global_index || config_.pin.on)) {
      settings.objection(
          "mitigations",
          "salting and key_copies store a row under several keys, which global indexes "
          "(/table/indexes) and pinned values (/table/pin) don't follow; use /table/split");
    } else if (copies && std::ranges::none_of(config_.queries, &QueryConfig::insert)) {
      settings.objection("mitigations",
                         "key_copies creates its copies with an insert; add one to /table/queries");
    }
  }

  TableConfig config_;
  std::vector<Operation> operations_;  ///< one per query; the names point into config_
  std::uint32_t nodes_{1};
  const DatabaseProduct* product_{&database_products().front()};
};

/// Adds the settings for several tables. A config without them has a single table.
class ShardedSchemaModel final : public ShardedTableModel, public ShardingPlanner {
 public:
  using ShardedTableModel::ShardedTableModel;

  void describe_section(Fields& settings, const ClusterConfig& cluster) override {
    const bool is_read_now = settings.sets("tables") || settings.sets("statements");
    const bool has_tables = is_read_now || schema_.has_value();
    settings.only_where(!has_tables, "a single table",
                        [&](Fields& here) { ShardedTableModel::describe_section(here, cluster); });
    settings.only_where(has_tables, "several tables",
                        [this](Fields& here) { schema_config_.describe(here); });
    if (is_read_now && schema_.emplace(schema_config_, settings).is_valid()) {
      declare_operations(operations_of_schema(*schema_));
    }
  }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    ShardedTableModel::describe_store(settings, cluster);
    if (!schema_) return;
    if (store_.mitigations.has_any_mitigation()) {
      settings.objection("mitigations",
                         "mitigations act on the keys of a single table, not on /table/tables");
    }
    if (store_.mitigations.limits_capacity()) {
      settings.objection("capacity",
                         "capacity limits act on the keys of a single table, not on /table/tables");
    }
  }
  void report_unused_workload_settings(Objections& workload) const override {
    if (!schema_) return ShardedTableModel::report_unused_workload_settings(workload);
    for (const char* setting : {"keys", "value_size"}) {
      workload.without_effect(setting, "the tables have their own rows (/table/tables)");
    }
    for (const char* setting : {"mix", "scan_length"}) {
      workload.without_effect(setting,
                              "each statement has its own calls and rows (/table/statements)");
    }
  }

  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base,
                                         const WorkloadInput& input) const override {
    if (!schema_) return ShardedTableModel::map_workload(std::move(base), input);
    return std::make_unique<SchemaWorkload>(
        std::move(base), input, *schema_, plan_to_run(*schema_),
        std::max(configured_nodes() / store_.replication.replicas, 1u));
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    if (!schema_) return ShardedTableModel::build(input);
    return std::make_unique<ShardedSchema>(store_, operations(), input);
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool migrates_data) const override {
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): the single table's warnings don't apply
    return schema_ ? StoreModel::warnings(workload, duration, migrates_data)
                   : ShardedTableModel::warnings(workload, duration, migrates_data);
  }
  SampleRules sample_rules(bool has_faults) const override {
    if (!schema_) return ShardedTableModel::sample_rules(has_faults);
    SampleRules rules = store_time_sampling_rules(has_faults);
    if (has_faults) rules.needs_all = "a fault may affect any transaction (/events, /faults)";
    return rules;
  }

  bool has_several_tables() const override { return schema_.has_value(); }
  PlanSearch search_plans(const ClusterConfig& /*cluster*/) const override {
    if (!schema_ || !schema_->is_valid() || schema_->configured_plan()) return {};
    const PlanTarget target = plan_target();
    PlanSearch search{.rule = plan_search_rule(target)};
    for (const NamedPlan& found : search_schema_plans(*schema_, target)) {
      search.plans.push_back(
          {found.name, {{"/table/plan", plan_setting_json(*schema_, found.plan)}}});
    }
    return search;
  }
  std::optional<ShardingPlan> sharding_plan(const ClusterConfig& /*cluster*/) const override {
    if (!schema_ || !schema_->is_valid()) return {};
    return describe_schema_plan(*schema_, plan_to_run(*schema_), plan_target());
  }

 protected:
  CapacityUse capacity_use(std::size_t operation, const Workload& workload) const override {
    return schema_ ? CapacityUse{} : ShardedTableModel::capacity_use(operation, workload);
  }
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    if (!schema_) return ShardedTableModel::partition_key_extremes(workload);
    const SchemaRows& rows = dynamic_cast<const SchemaWorkload&>(workload).rows();
    return PartitionKeyExtremes{.largest_bytes = rows.largest_partition_bytes(),
                                .table_bytes = rows.bytes()};
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& cluster) const override {
    if (!schema_) return ShardedTableModel::section_changes(cluster);
    std::vector<CandidateChange> changes;
    for (const NamedPlan& found : search_schema_plans(*schema_, plan_target())) {
      if (found.plan == schema_->configured_plan()) continue;
      changes.push_back({found.name,
                         {{"/table/plan", plan_setting_json(*schema_, found.plan)}},
                         "the tables whose key changes have to move once"});
    }
    return changes;
  }

 private:
  SchemaPlan plan_to_run(const Schema& schema) const {
    if (const std::optional<SchemaPlan>& plan = schema.configured_plan()) return *plan;
    return search_schema_plans(schema, plan_target()).front().plan;
  }
  PlanTarget plan_target() const {
    const std::uint32_t shards = std::max(configured_nodes() / nodes_per_shard(), 1u);
    PlanTarget target{.shards = shards,
                      .scatter_subrequests = shards,
                      .has_lookup_indexes = product().keys.why_no_lookup_index.empty()};
    if (store_.subrequests == Subrequests::per_partition) {
      PlacementInput input;
      input.replicas = store_.replication.replicas;
      for (std::uint32_t node = 0; node < configured_nodes(); ++node) {
        input.membership.members.push_back({.node = NodeId{node}});
      }
      target.scatter_subrequests =
          static_cast<std::uint32_t>(store_.placement_size(input).partitions);
    }
    return target;
  }

  SchemaConfig schema_config_;
  std::optional<Schema> schema_;  ///< present if the config has several tables
};

constexpr std::array<Operation, 2> kDefaultTableQueries{
    {{{"get", "read a row by its id; the default table's, which /table/queries replaces"},
      Access::read,
      0.5},
     {{"insert", "insert a row; the default table's, which /table/queries replaces"},
      Access::write,
      0.5}}};

constexpr std::array<std::string_view, 6> kShardKeyMetrics{
    "/metrics/hotspot/carried_per_s",          "/metrics/hotspot/node/max_over_mean",
    "/metrics/hotspot/storage/max_over_mean",  "/metrics/table/largest_partition_bytes",
    "/metrics/ops/<operation>/latency_us/p99", "/metrics/ops/<operation>/partitions_touched"};

}  // namespace

const SystemKind table_store{
    .name = "table",
    .summary = "Your own tables and queries: shard keys, indexes, sharding plans",
    .theory =
        "A query that fixes the shard key reads one partition; any other query needs a global "
        "index or scatter-gather. No placement divides the rows of one key value, so a value with "
        "share s loads its R replicas among n nodes with at least s n / R times the mean.",
    .source =
        "Kleppmann, Designing data-intensive applications, O'Reilly 2017, chapter 6; Pavlo, Curino "
        "and Zdonik, Skew-aware automatic database partitioning, SIGMOD 2012",
    .operations = kDefaultTableQueries,
    .make = &make_system_model<ShardedSchemaModel>,
    .example = R"({
  "name": "my_table",
  "system": "table",
  "duration": "20s",
  "cluster": { "nodes": 12 },
  "table": {
    "rows": "100M", "row_size": "500B",
    "columns": { "tenant": { "distinct": 5000, "distribution": { "zipf": 0.8 } }, "id": "unique" },
    "queries": { "insert": { "insert": true },
                 "get": { "where": ["tenant", "id"] },
                 "list": { "where": ["tenant"], "rows": 20 } },
    "shard_key": ["tenant"]
  },
  "workload": { "arrivals": { "rate": "5k/s" }, "mix": { "insert": 0.1, "get": 0.7, "list": 0.2 } }
})",
    .has_settings = true,
    .describe_metrics = &ShardedTable::describe_blank_metrics,
    .tables = {.product = kDefaultFittedProduct},
    .database = "postgresql",
    .shown_metrics = kShardKeyMetrics,
    .fit = &fit_table,
};

}  // namespace shardsim
