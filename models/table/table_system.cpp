// The table system's model and registry entry.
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
#include "models/table/advisor_hooks.h"
#include "models/table/execution/call_executor.h"
#include "models/table/execution/call_limits.h"
#include "models/table/execution/key_extremes.h"
#include "models/table/routing/call_routing.h"
#include "models/table/schema/scaled_schema.h"
#include "models/table/schema_model.h"
#include "models/table/table_advice.h"
#include "models/table/table_fit.h"
#include "sim/cluster/schema_facts.h"
#include "sim/cluster/setting_traits.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

class TableSystemModel final : public StoreModel,
                               public WorkloadMapping,
                               public SchemaFacts,
                               public SchemaModel,
                               public DeclaredSettingTraits {
 public:
  explicit TableSystemModel(const SystemContext& context) : StoreModel(context) {
    Objections none;
    config_.is_single_table = true;
    resolve_schema(none);
  }

  void describe_section(Fields& settings, const ClusterConfig& cluster) override {
    product_ = cluster.product;
    if (settings.sets("tables") || settings.sets("statements")) config_ = {};
    settings.only_where(config_.is_single_table, "a single table",
                        [this](Fields& here) { here.add(single_table_); });
    settings.only_where(!config_.is_single_table, "several tables",
                        [this](Fields& here) { config_.describe(here); });
    config_.describe_common(settings);
    // Only the config reader sets anything. Other visitors leave the schema, which may be in use.
    constexpr std::array kSchemaSettings{"tables",  "statements", "rows",     "row_size", "columns",
                                         "queries", "shard_key",  "sort_key", "indexes",  "keys"};
    if (std::ranges::any_of(kSchemaSettings, [&](const char* name) { return settings.sets(name); }))
      resolve_schema(settings);
    config_.report_unused_settings(settings);
    if (is_unsharded_schema()) settings.without_effect("plan", "postgresql has one primary");
  }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    StoreModel::describe_store(settings, cluster);
    nodes_ = cluster.nodes;
    product_ = cluster.product;
    check_store_settings(settings);
  }
  std::span<const Operation> configured_operations() const override { return operations_; }
  std::span<const std::string> column_names() const override { return single_table_.columns.names; }
  void report_unused_workload_settings(Objections& workload) const override {
    workload.without_effect("keys", "a table has its own rows and columns (/table)");
    workload.without_effect("value_size", "a table has its own row size (/table)");
    workload.without_effect("scan_length", "each query has its own row count (/table)");
    workload.without_effect("extra/0/keys", "a table has its own rows and columns (/table)");
    if (config_.is_single_table) return;
    workload.without_effect("extra/0/operation",
                            "statements are drawn by their calls (/table/statements)");
    workload.without_effect("mix", "each statement has its own calls (/table/statements)");
  }

  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base,
                                         const WorkloadInput& input) const override {
    return std::make_unique<TableWorkload>(std::move(base), input, *schema_, plan_to_run(),
                                           plan_target(nodes_));
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return std::make_unique<CallExecutor>(store_, operations_, input);
  }

  std::vector<Problem> validate(const ClusterConfig& cluster) const override {
    std::vector<Problem> all = StoreModel::validate(cluster);
    if (!schema_->is_valid()) return all;
    std::ranges::move(shard_key_errors(*schema_, plan_target(cluster.nodes), *cluster.product),
                      std::back_inserter(all));
    return all;
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool migrates_data) const override {
    std::vector<Problem> all = StoreModel::warnings(workload, duration, migrates_data);
    std::ranges::move(shard_key_warnings(mapped(workload)), std::back_inserter(all));
    std::ranges::move(call_limit_warnings(mapped(workload)), std::back_inserter(all));
    const StoredTables& tables = mapped(workload).tables();
    double reference_share = 0;
    for (std::size_t t = 0; migrates_data && t < tables.plan().size(); ++t) {
      if (const RecordSet& set = tables.records(t)[0]; set.copies > 0)
        reference_share += set.bytes() / tables.sizes_of_store(0).bytes;
    }
    if (reference_share > 0.05) {
      all.push_back({Problem::Kind::warning, "/events",
                     "reference tables are " + readable_percent(reference_share) +
                         " of the data, and are moved like sharded rows: a join moves too little, "
                         "and a removal too much",
                     "count one copy of them for each new shard, and none for a removal"});
    }
    return all;
  }
  SettingTraits setting_traits() const override {
    return {.mechanism_values = {"global", "async"}, .has_own_stored_sizes = true};
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    if (has_faults && has_several_tables())
      rules.need_all_requests(Stretch::failures,
                              "a failed request may leave a transaction open (/events, /faults)");
    if (global_index_count() > 0) {
      rules.effects_last = std::max(rules.effects_last, config_.outbox_interval);
      rules.backlog_delay = config_.outbox_interval;
      if (has_faults)
        rules.need_all_requests(Stretch::failures,
                                "a failed request may leave an index behind (/events, /faults)");
    }
    if (has_time_ordered_key())
      rules.need_all_requests(Stretch::whole_run, "a key grows with each insert (/table)");
    return rules;
  }
  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    return size_of_tables(static_cast<double>(1 + global_index_count()), cluster, workload,
                          duration);
  }

  bool has_several_tables() const override { return !config_.is_single_table; }
  std::string table_lock_advice() const override {
    const std::optional<PlannedSchema> planned = planned_schema();
    if (!planned) return {};
    for (const SchemaCall& call : schema_->calls()) {
      if (call.share > 0 &&
          route_call(*schema_, planned->plan, call, planned->target).locks_table())
        return call.name +
               " locks a whole table, so batch its updates or confine each to one shard";
    }
    return {};
  }
  std::vector<CandidateChange> plans_to_compare() const override {
    if (!schema_->is_valid() || schema_->configured_plan()) return {};
    return other_plans("");
  }
  std::optional<PlannedSchema> planned_schema() const override {
    if (config_.is_single_table || !schema_->is_valid() || is_unsharded_schema()) return {};
    return PlannedSchema{*schema_, plan_to_run(), search_target()};
  }

 protected:
  CapacityUse capacity_use(std::size_t operation, const Workload& workload) const override {
    const PreparedCall& call = mapped(workload).calls()[operation];
    const double rows =
        call.rows_written > 0
            ? 1 / call.rows_written
            : mapped(workload).mean_rows_of(OperationId{static_cast<std::uint8_t>(operation)});
    return {.size = Bytes{round_capped(static_cast<double>(call.value_size.count) * rows,
                                       Sizes::kLargest.count)},
            .accesses = std::max(call.rows_written, 1.0),
            .read_table = call.start_store};
  }
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    PartitionKeyExtremes keys = table_key_extremes(mapped(workload), store_.limits);
    // At least this much remains of a key's load; a run counts the rest.
    const Treatment spread = store_.mitigations.estimate_spreading_over_salted_keys(1);
    keys.read_share *= store_.mitigations.routers_answer_reads() ? 0 : 1 / spread.names;
    keys.write_share *= spread.writes / spread.names;
    return keys;
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& cluster) const override {
    const SchemaPlan plan = plan_to_run();
    const PlanTarget target = plan_target(cluster.nodes);
    std::vector<CandidateChange> all =
        config_.is_single_table ? shard_key_candidates(single_table_, *schema_, plan, target)
                                : other_plans("the tables whose key changes have to move once");
    add_large_value_candidates(*schema_, plan, target, all);
    return all;
  }
  std::span<const Operation> operations() const override { return operations_; }

 private:
  static const TableWorkload& mapped(const Workload& workload) {
    return dynamic_cast<const TableWorkload&>(workload);
  }

  void resolve_schema(Objections& problems) {
    if (config_.is_single_table) config_.set_single_table(single_table_);
    schema_ = std::make_unique<Schema>(config_, problems);
    if (schema_->is_valid() && config_.deployment.scale > 1) {
      scaled_config_ = scaled_schema_config(*schema_, problems);
      schema_ = std::make_unique<Schema>(scaled_config_, problems);
    }
    if (schema_->is_valid()) {
      operations_ = operations_of_schema(*schema_);
      return;
    }
    operations_.clear();  // the names avoid further errors about /workload/mix
    for (const std::string& name : single_table_.queries.names)
      operations_.push_back({{name, ""}, Access::write, 1});
  }
  bool is_unsharded_schema() const { return !config_.is_single_table && product_->is_unsharded; }
  SchemaPlan plan_to_run() const {
    if (is_unsharded_schema()) return SchemaPlan(schema_->tables().size());
    if (const std::optional<SchemaPlan>& plan = schema_->configured_plan()) return *plan;
    return advisor::best_plan(*schema_, search_target());
  }
  /// Stands in for plan_to_run() where a search would take too long.
  SchemaPlan configured_or_naive_plan() const {
    return schema_->configured_plan().value_or(schema_->naive_plan());
  }
  std::vector<CandidateChange> other_plans(const char* price) const {
    if (is_unsharded_schema()) return {};
    std::vector<CandidateChange> changes = advisor::other_plans(*schema_, search_target());
    for (CandidateChange& change : changes) change.price = price;
    return changes;
  }
  PlanTarget plan_target(std::uint32_t nodes) const {
    const std::uint32_t shards = std::max(nodes / store_.replication.nodes_per_shard(), 1u);
    const ProductRules& rules = *product_->rules;
    const bool is_changed = config_.sql == SimulatedSql::by_plan
                                ? !schema_->configured_plan()
                                : config_.sql == SimulatedSql::changed;
    return {.shards = shards,
            .scatter_subrequests = shards,
            .has_lookup_indexes =
                product_->keys.why_no_lookup_index.empty() && !rules.has_global_indexes,
            .has_atomic_statements = rules.has_atomic_statements,
            .keeps_order = store_.placement_strategy().name == "range",
            .always_hashes = !product_->keys.why_no_ordered_key.empty(),
            .nodes = nodes,
            .replicas = store_.replication.replicas,
            .nodes_per_shard = store_.replication.nodes_per_shard(),
            .commits_in_two_phases = config_.commit == CommitProtocol::of_product
                                         ? rules.commits_in_two_phases
                                         : config_.commit == CommitProtocol::two_phase,
            .has_global_indexes = rules.has_global_indexes,
            .changes_statements = is_changed && !config_.is_single_table,
            .rules = &rules};
  }
  /// plan_target() with the subrequests of a scatter-gather, which only scores need.
  PlanTarget search_target() const {
    PlanTarget target = plan_target(nodes_);
    if (store_.subrequests != Subrequests::per_partition) return target;
    PlacementInput input;
    input.replicas = store_.replication.replicas;
    for (std::uint32_t node = 0; node < nodes_; ++node)
      input.membership.members.push_back({.node = NodeId{node}});
    target.scatter_subrequests =
        static_cast<std::uint32_t>(store_.placement_size(input).partitions);
    return target;
  }
  std::size_t global_index_count() const {
    std::size_t count = 0;
    for (const TableAssignment& table : configured_or_naive_plan()) count += table.indexes.size();
    return count;
  }
  /// Whether a key has a growing column, other than a hashed ID.
  bool has_time_ordered_key() const override {
    const SchemaPlan plan = configured_or_naive_plan();
    for (std::size_t t = 0; t < plan.size(); ++t) {
      for (std::size_t k = plan[t].through == kNoIndex ? 0 : 1; k <= plan[t].indexes.size(); ++k) {
        const KeyShape key{schema_->tables()[t], plan[t], k, plan_target(nodes_)};
        for (std::size_t i = 0; i < key.columns.size(); ++i) {
          const SchemaColumn& column = schema_->tables()[t].columns[key.columns[i]];
          if (column.is_monotonic() && (!column.is_unique || i >= key.hashed_columns)) return true;
        }
      }
    }
    return false;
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
    if (!schema_->is_valid() ||
        !(store_.mitigations.has_mitigation_of_kind(mitigation::key_copies) ||
          store_.mitigations.has_mitigation_of_kind(mitigation::salting)))
      return;
    const auto has_several_accesses = [](const SchemaCall& call) {
      return call.is_transaction || call.steps[0].accesses.size() > 1;
    };
    if (config_.pin.on || std::ranges::any_of(schema_->calls(), has_several_accesses)) {
      settings.objection(
          "mitigations",
          "salting and key_copies store a row under several keys, which joins, transactions "
          "and pinned values (/table/pin) don't follow; use /table/split");
    }
  }

  TableConfig single_table_;
  SchemaConfig config_;
  SchemaConfig scaled_config_;  ///< that of schema_, if /table/scale is above 1
  std::unique_ptr<Schema> schema_;
  std::vector<Operation> operations_;
  std::uint32_t nodes_{1};
  const DatabaseProduct* product_{&database_products().front()};
};

constexpr std::array<Operation, 2> kDefaultTableQueries{
    {{{"get", "read a row by its id; the default table's, which /table/queries replaces"},
      Access::read,
      0.5},
     {{"insert", "insert a row; the default table's, which /table/queries replaces"},
      Access::write,
      0.5}}};

constexpr std::array<std::string_view, 6> kShardKeyMetrics{
    "/metrics/hotspot/max_throughput_per_s",   "/metrics/hotspot/node/max_over_mean",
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
    .make = &make_system_model<TableSystemModel>,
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
    .describe_metrics = [](MetricSink& sink) { describe_table_metrics({}, {}, sink); },
    .tables = {.product = kDefaultFittedProduct},
    .database = "postgresql",
    .shown_metrics = kShardKeyMetrics,
    .fit = &fit_table,
};

}  // namespace shardsim
