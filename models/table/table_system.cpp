#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "models/store/collections.h"
#include "models/store/index_writes.h"
#include "models/store/outbox.h"
#include "models/store/service.h"
#include "models/store/store_factory.h"
#include "models/systems.h"
#include "models/table/table_advice.h"
#include "models/table/table_workload.h"
#include "sim/cluster/system_report.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

namespace {

/// The metrics of the `table` system; describe_table_metrics() documents each.
struct TableMetrics {
  double partition_keys{kUnknown};
  double largest_share{kUnknown};
  double bytes{kUnknown};
  std::uint64_t index_backlog{};
};

void describe_table_metrics(const TableMetrics& metrics, const KaplanMeier& lag, MetricSink& sink) {
  sink.number("partition_keys", metrics.partition_keys,
              "Upper bound on the number of shard key values, counting each salt and time bucket.");
  sink.called("the number of partition keys");
  sink.more_is_better();
  sink.number("largest_partition_bytes", metrics.largest_share * metrics.bytes,
              "Expected size of the rows with the most frequent shard key value, which no "
              "placement can divide; without replicas.");
  sink.called("the size of the largest partition", "largest partition");
  sink.number("largest_partition_fraction", metrics.largest_share,
              "That partition's share of the rows.", kFraction);
  sink.called("the share of the rows in the largest partition");
  sink.integer("index_backlog", metrics.index_backlog,
               "Rows whose index writes are pending in the outbox at the end of the run.");
  sink.called("the index backlog");
  sink.mark_as_background_work(Background::backlog, "index backlog");
  describe_lag("index_lag_us", lag,
               "Time from a row's write until the outbox has written its index entries.", sink,
               "all indexes have a row", "p99 index lag");
}

using RowIndexWrites = IndexWrites<TableConfig::kMaxIndexes>;

/// The table system: one table, partitioned by its shard key, and a table for each global index.
/// TablePlan decides how each query reaches its rows.
class ShardedTable final : public Service, private IndexMaintainer<RowIndexWrites> {
 public:
  ShardedTable(const StoreConfig& store, std::span<const Operation> operations,
               const SystemInput& input)
      : Service(input, store, operations),
        workload_(dynamic_cast<const TableWorkload&>(input.workload)),
        plan_(workload_.table_plan()),
        config_(plan_.config()),
        has_mitigations_(store.mitigations.any()),
        local_indexes_(
            static_cast<std::uint16_t>(config_.indexes.size() + 1 - plan_.key_layouts().size())),
        outbox_(*this, config_.outbox_interval) {
    for (std::size_t i = 0; i < plan_.key_layouts().size(); ++i) {
      const Bytes size = i == 0 ? row_size_with_local_indexes() : index_record_size(i);
      tables_.push_back(&add_table(workload_.initial_rows(i), size, KeyLayout::scheme()));
    }
    has_key_ranges_ = tables_[0]->shards().placement().keeps_order();
  }

  void report(SystemReport& report) const override {
    Service::report(report);
    report.diverted = true;  // requests are placed by their partition key, not by their row
  }
  void describe_metrics(MetricSink& sink) const override {
    const KeyLayout& layout = plan_.key_layouts()[0];
    describe_table_metrics(
        {.partition_keys = layout.key_count(),
         .largest_share = layout.largest_partition_row_fraction(),
         .bytes = static_cast<double>(config_.rows) * static_cast<double>(config_.row_size.count),
         .index_backlog = outbox_.pending_record_count()},
        outbox_.lag_including_pending(), sink);
  }

 protected:
  Route home(const Request& request) override {
    const QueryPlan& plan = query_plan_of(request);
    if (plan.path == AccessPath::key) return {tables_[plan.layout], record_key_for_lookup(request)};
    // Any node may coordinate a scatter-gather. Key ranges differ in width, so under range
    // placement only the key of a random row gives each node an equal chance.
    const std::uint64_t hash = hash_integer(request.id.value);
    if (!has_key_ranges_) return {tables_[0], {.hash = hash, .position = hash}};
    return {tables_[0], *workload_.key(uniform_int_below(hash, config_.rows))};
  }
  Task<Reply> perform(CoordinatedRequest coordinated) override {
    switch (access_of(coordinated.request())) {
      case Access::write:
        return write_row(coordinated);
      case Access::read_and_write:
        return update_row(coordinated);
      case Access::read:
        if (has_mitigations_ && !needs_base_row_read(coordinated.request())) {
          return read_row_with_version(coordinated);
        }
        break;
      case Access::scan:
        break;
    }
    return read_rows(coordinated);
  }
  bool charges_capacity_by_request_key() const override { return false; }
  void written_by(const Request& request, std::vector<Write>& writes) const override {
    writes.push_back(make_row_write(request));
    const DueIndexWrites<RowIndexWrites> due = global_index_writes_for(request);
    for (const RowIndexWrites* entries : {&due.now, &due.later}) {
      std::ranges::copy(entries->pending_writes(), std::back_inserter(writes));
    }
  }

 private:
  /// A query that would seek in more partition keys becomes a scatter-gather instead.
  static constexpr std::size_t kMaxSeeks = 256;

  const QueryPlan& query_plan_of(const Request& request) const {
    return plan_.query_plan(request.operation.index());
  }
  const QueryConfig& query_config_of(const Request& request) const {
    return config_.queries[request.operation.index()];
  }
  Bytes row_size_with_local_indexes() const {
    return config_.row_size + Bytes{TableConfig::kIndexEntry.count * local_indexes_};
  }
  Bytes index_record_size(std::size_t key_layout_index) const {
    return plan_.global_index_config(key_layout_index).covering ? config_.row_size
                                                                : TableConfig::kIndexEntry;
  }
  /// The record of the request's row in the table or index that its query uses.
  Key record_key_for_lookup(const Request& request) const {
    return query_plan_of(request).layout == 0
               ? request.key
               : TableWorkload::record_key(request.system_payload().hash,
                                           request.system_payload().position);
  }

  // Reads.

  /// Whether a router can compute the partition of the request's row. The salt of a split value
  /// follows from the row's id.
  bool can_route_to_one_partition(const Request& request) const {
    const QueryPlan& plan = query_plan_of(request);
    const KeyLayout& layout = plan_.key_layouts()[plan.layout];
    if (plan.path != AccessPath::key || layout.time_column_index()) return false;
    return !config_.split.on || plan.id_column != RowModel::kNoColumn ||
           layout.salt_count(layout.key_values_of(workload_.target_row_of_request(request))) == 1;
  }
  /// Whether a single-row read ends with a get of the row's record in the table.
  bool needs_base_row_read(const Request& request) const {
    const std::size_t layout = query_plan_of(request).layout;
    return layout == 0 ? can_route_to_one_partition(request)
                       : !plan_.global_index_config(layout).covering;
  }

  Task<Reply> read_rows(const CoordinatedRequest& coordinated) {
    const Request& r = coordinated.request();
    const QueryPlan& plan = query_plan_of(r);
    if (plan.path == AccessPath::prefix) return scan_shard_key_prefix(coordinated);
    if (plan.path == AccessPath::scatter) return scatter_gather_rows(coordinated);
    if (plan.layout > 0 && !plan_.global_index_config(plan.layout).covering)
      return read_through_index(coordinated);
    return read_by_key(coordinated, r.value_size);
  }
  Task<Reply> scatter_gather_rows(const CoordinatedRequest& coordinated) {
    return tables_[0]->scan_all(coordinated, coordinated.request().rows, config_.row_size);
  }

  /// Scans and index entries don't have the version of the row, which a cache needs to count stale
  /// hits.
  Task<Reply> read_row_with_version(CoordinatedRequest coordinated) {
    const Versions& versions = tables_[0]->shards().versions();
    const Versions::Index record = versions.find(coordinated.request().key);
    const Version version = record == Versions::kAbsent ? Version{} : versions.acknowledged(record);
    Reply found = co_await read_rows(coordinated);
    found.version = version.value;
    co_return found;
  }

  /// The first and last time bucket of a query's time range.
  Interval time_bucket_range(const Request& request) const {
    const Duration now = request.intended_start - kStart;
    return {plan_.row_model().time_bucket_at(now - *query_config_of(request).last),
            plan_.row_model().time_bucket_at(now)};
  }

  /// Reads from the table or index whose key the query covers, in each of its time buckets and
  /// salts.
  Task<Reply> read_by_key(const CoordinatedRequest& coordinated, Bytes record_size) {
    const Request& r = coordinated.request();
    const QueryPlan& plan = query_plan_of(r);
    Table& table = *tables_[plan.layout];
    seek_keys_.clear();
    if (can_route_to_one_partition(r)) {
      if (access_of(r) != Access::scan)
        return table.get(coordinated, record_key_for_lookup(r), record_size);
      seek_keys_.push_back(record_key_for_lookup(r));
      return table.scan_partitions_of_keys(coordinated, seek_keys_, r.rows, record_size);
    }
    const KeyLayout& layout = plan_.key_layouts()[plan.layout];
    const TableRow row = workload_.target_row_of_request(r);
    KeyLayout::Values values = layout.key_values_of(row);
    const Interval buckets = layout.time_column_index() ? time_bucket_range(r) : Interval{};
    const bool knows_salt = plan.id_column != RowModel::kNoColumn;
    const std::uint32_t salts = knows_salt ? 1 : layout.salt_count(values);
    if ((buckets.last - buckets.first + 1) * salts > kMaxSeeks) {
      return table.scan_all(coordinated, r.rows, record_size);
    }
    for (std::uint64_t bucket = buckets.first; bucket <= buckets.last; ++bucket) {
      if (layout.time_column_index()) values[*layout.time_column_index()] = bucket;
      for (std::uint32_t i = 0; i < salts; ++i) {
        const std::uint32_t salt = knows_salt ? layout.salt_index_of_row(row, values) : i;
        seek_keys_.push_back(
            TableWorkload::record_key(0, layout.partition_key_position(values, salt)));
      }
    }
    return scan_rows_at_seek_keys(coordinated, &table, record_size);
  }

  /// Reads the request's rows at seek_keys_. As in a scatter-gather, the partitions on one node
  /// count as one.
  Task<Reply> scan_rows_at_seek_keys(CoordinatedRequest coordinated, Table* table,
                                     Bytes record_size) {
    nodes_.clear();
    for (const Key& key : seek_keys_) nodes_.push_back(table->shards().route(key).replicas[0]);
    std::ranges::sort(nodes_);
    const auto nodes =
        static_cast<std::uint32_t>(std::ranges::unique(nodes_).begin() - nodes_.begin());
    Reply found = co_await table->scan_partitions_of_keys(coordinated, seek_keys_,
                                                          coordinated.request().rows, record_size);
    found.partitions_touched = nodes;
    co_return found;
  }

  Task<Reply> read_through_index(CoordinatedRequest coordinated) {
    const Reply entries = co_await read_by_key(coordinated, TableConfig::kIndexEntry);
    if (!entries.is_success()) co_return entries;
    co_return merge_index_and_record_replies(entries, co_await fetch_indexed_rows(coordinated));
  }

  /// Reads the rows that index entries point to.
  Task<Reply> fetch_indexed_rows(const CoordinatedRequest& coordinated) {
    const Request& r = coordinated.request();
    if (access_of(r) != Access::scan) return tables_[0]->get(coordinated, r.key, config_.row_size);
    seek_keys_.clear();
    for (std::uint32_t i = 0; i < std::min<std::size_t>(r.rows, kMaxSeeks); ++i) {
      const std::uint64_t position =
          plan_.key_layouts()[0].partition_key_position_of(workload_.result_row(r, i));
      seek_keys_.push_back(TableWorkload::record_key(0, position));
    }
    return scan_rows_at_seek_keys(coordinated, tables_[0], config_.row_size);
  }

  /// Under range placement, reads the ranges that hold the query's values of the shard key's first
  /// column.
  Task<Reply> scan_shard_key_prefix(const CoordinatedRequest& coordinated) {
    const Request& r = coordinated.request();
    const KeyLayout& layout = plan_.key_layouts()[0];
    const KeyLayout::Values values = layout.key_values_of(workload_.target_row_of_request(r));
    if (!has_key_ranges_ || layout.salt_count(values) > 1) {
      return scatter_gather_rows(coordinated);
    }
    const Interval prefixes =
        layout.time_column_index() == 0u ? time_bucket_range(r) : Interval{values[0], values[0]};
    return tables_[0]->scan(
        coordinated, {.position = layout.key_range_with_prefix(prefixes.first).first},
        {.position = layout.key_range_with_prefix(prefixes.last).last}, r.rows, config_.row_size);
  }

  // Writes. An update changes no indexed column, so it writes only the indexes that hold the row.

  Write make_row_write(const Request& request) const {
    if (!query_config_of(request).insert) return {tables_[0], request.key, request.written_size()};
    return {tables_[0], request.key, row_size_with_local_indexes(),
            static_cast<std::uint16_t>(1 + local_indexes_)};
  }
  DueIndexWrites<RowIndexWrites> global_index_writes_for(const Request& request) const {
    DueIndexWrites<RowIndexWrites> due;
    const TableRow row = workload_.target_row_of_request(request);
    for (std::size_t i = 1; i < tables_.size(); ++i) {
      const TableIndexConfig& index = plan_.global_index_config(i);
      if (!query_config_of(request).insert && !index.covering) continue;
      (index.kind == TableIndexKind::async ? due.later : due.now)
          .add(tables_[i],
               TableWorkload::record_key(row.number,
                                         plan_.key_layouts()[i].partition_key_position_of(row)),
               index.covering ? request.written_size() : TableConfig::kIndexEntry);
    }
    return due;
  }
  Task<Reply> write_row(const CoordinatedRequest& coordinated) {
    const Write write = make_row_write(coordinated.request());
    if (tables_.size() == 1)
      return tables_[0]->put(coordinated, write.key, write.size, write.records);
    return outbox_.write_with_indexes<RowIndexWrites>(coordinated, write, this);
  }
  DueIndexWrites<RowIndexWrites> index_writes_after(
      const Request& request, [[maybe_unused]] const Write& record,
      [[maybe_unused]] const Reply& written) override {
    return global_index_writes_for(request);
  }
  Task<Reply> update_row(CoordinatedRequest coordinated) {
    const Reply found = co_await read_rows(coordinated);
    if (!found.is_success()) co_return found;
    co_return merge_read_and_write_replies(found, co_await write_row(coordinated));
  }

  const TableWorkload& workload_;
  const TablePlan& plan_;
  const TableConfig& config_;
  bool has_mitigations_;
  bool has_key_ranges_{};
  std::uint16_t local_indexes_;
  std::vector<Table*> tables_;  ///< in the order of TablePlan::key_layouts()
  Outbox outbox_;
  // Scratch buffers, reused so that requests do not allocate.
  std::vector<Key> seek_keys_;
  std::vector<NodeId> nodes_;
};

class ShardedTableFactory final : public StoreFactory {
 public:
  explicit ShardedTableFactory(std::span<const PlacementStrategy* const> placements)
      : StoreFactory(placements) {
    declare_operation_per_query();
  }

  void set_cluster(const ClusterConfig& cluster) override { nodes_ = cluster.nodes; }
  void describe_own(Fields& system_settings) override {
    system_settings.add(config_);
    if (system_settings.sets("queries")) declare_operation_per_query();
  }
  void describe(Fields& settings, const ClusterConfig& cluster) override {
    StoreFactory::describe(settings, cluster);
    check_store_settings(settings);
  }
  void set_operations([[maybe_unused]] std::span<const Operation> operations) override {}
  std::span<const Operation> configured_operations() const override { return operations_; }
  std::span<const std::string> table_column_names() const override { return config_.column_names; }
  void report_unused_workload_settings(Objections& workload) const override {
    workload.without_effect("keys", "the table has its own rows and columns (/table)");
    workload.without_effect("value_size", "the table has its own row size (/table/row_size)");
    workload.without_effect("scan_length", "each query has its own row count (/table/queries)");
  }

  std::unique_ptr<Workload> workload(std::unique_ptr<Workload> base_workload,
                                     const WorkloadInput& input) const override {
    return std::make_unique<TableWorkload>(std::move(base_workload), input, config_,
                                           store_.replication.replicas);
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return std::make_unique<ShardedTable>(store_, operations_, input);
  }

  std::vector<std::string> objections(const ClusterConfig& cluster) const override {
    std::vector<std::string> all = StoreFactory::objections(cluster);
    if (!config_.pin.on) return all;
    const std::uint32_t replicas = store_.replication.replicas;
    const std::uint32_t dedicated = config_.pin.values * std::max(config_.pin.nodes, replicas);
    if (config_.pin.nodes > 0 && config_.pin.nodes < replicas) {
      all.push_back(
          fmt::format("/table/pin/nodes: {} is less than the replication factor "
                      "(/store/replication/replicas); at least {}",
                      config_.pin.nodes, replicas));
    } else if (dedicated + replicas > cluster.nodes) {
      all.push_back(
          fmt::format("/table/pin: {} dedicated nodes and {} for the other rows need {} "
                      "nodes, but there are {} (/cluster/nodes)",
                      dedicated, replicas, dedicated + replicas, cluster.nodes));
    }
    return all;
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool data_moves) const override {
    std::vector<Problem> all = StoreFactory::warnings(workload, duration, data_moves);
    const std::vector<double> shares = workload.operation_shares();
    bool has_inserts = false;
    for (std::size_t op = 0; op < shares.size(); ++op) {
      has_inserts = has_inserts || (config_.queries[op].insert && shares[op] > 0);
    }
    std::ranges::move(shard_key_warnings(table_plan_of(workload),
                                         table_deployment_for_node_count(nodes_), has_inserts),
                      std::back_inserter(all));
    return all;
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    const std::vector<std::vector<std::string>> keys = config_.partition_keys();
    if (keys.size() > 1) {
      rules.effects_last = std::max(rules.effects_last, config_.outbox_interval);
      if (has_faults) rules.needs_all = "a fault may delay any index write (/events, /faults)";
    }
    for (const std::vector<std::string>& key : keys) {
      const auto grows = [this](const std::string& name) {
        return config_.column_config_by_name(name).is_monotonic();
      };
      if (std::ranges::any_of(key, grows)) {
        rules.needs_all = "a key grows with each insert (/table/shard_key, /table/indexes)";
      }
    }
    return rules;
  }
  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    SystemSize all = StoreFactory::size(cluster, workload, duration);
    const auto tables = static_cast<double>(config_.partition_keys().size());
    all.partitions *= tables;
    all.keys_looked_up *= tables;
    all.flows *= tables;
    for (MemoryUse& use : all.memory) use.bytes *= tables;
    return all;
  }

 protected:
  CapacityUse capacity_use(std::size_t operation, const Workload& workload) const override {
    CapacityUse use = StoreFactory::capacity_use(operation, workload);
    use.read_table = table_plan_of(workload).query_plan(operation).layout;
    use.by_workload_key = false;
    return use;
  }
  std::vector<CandidateChange> own_remedies(const ClusterConfig& cluster) const override {
    return shard_key_candidates(TablePlan{config_, store_.replication.replicas, 0},
                                table_deployment_for_node_count(cluster.nodes));
  }

 private:
  static const TablePlan& table_plan_of(const Workload& workload) {
    return dynamic_cast<const TableWorkload&>(workload).table_plan();
  }
  TableDeployment table_deployment_for_node_count(std::uint32_t node_count) const {
    return {.nodes = node_count,
            .replicas = store_.replication.replicas,
            .range_placement = store_.placement_strategy().name == "range"};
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
    system_operations_ = operations_;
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
};

constexpr std::array<Operation, 2> kDefaultTableQueries{
    {{{"get", "read a row by its id; the default table's, which /table/queries replaces"},
      Access::read,
      0.5},
     {{"insert", "insert a row; the default table's, which /table/queries replaces"},
      Access::write,
      0.5}}};

constexpr std::array<std::string_view, 5> kTableWorkloadSettings{
    "/table/rows", "/table/row_size", "/table/history", "/table/columns", "/table/queries"};
constexpr std::array<std::string_view, 6> kShardKeyMetrics{
    "/metrics/hotspot/carried_per_s",          "/metrics/hotspot/node/max_over_mean",
    "/metrics/hotspot/storage/max_over_mean",  "/metrics/table/largest_partition_bytes",
    "/metrics/ops/<operation>/latency_us/p99", "/metrics/ops/<operation>/partitions_touched"};

}  // namespace

const SystemKind table_store{
    .name = "table",
    .summary = "Your own table and queries: shard keys, indexes, large tenants",
    .theory =
        "A query that fixes the shard key reads one partition; any other query needs a global "
        "index or scatter-gather. No placement divides the rows of one key value, so a value with "
        "share s loads its R replicas among n nodes with at least s n / R times the mean.",
    .source =
        "Kleppmann, Designing data-intensive applications, O'Reilly 2017, chapter 6; Pavlo, Curino "
        "and Zdonik, Skew-aware automatic database partitioning, SIGMOD 2012",
    .operations = kDefaultTableQueries,
    .make = &StoreFactory::make<ShardedTableFactory>,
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
    .database = "postgresql",
    .shown_metrics = kShardKeyMetrics,
    .workload_settings = kTableWorkloadSettings,
};

}  // namespace shardsim
