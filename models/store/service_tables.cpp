// The part of Service that owns the tables: construction, startup, membership changes and reports.
#include <algorithm>
#include <utility>

#include "models/store/config/replica_choice.h"
#include "models/store/config/store_config.h"
#include "models/store/records/request_sizes.h"
#include "models/store/service.h"
#include "models/store/shards/migrations.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/routers.h"
#include "sim/cluster/system_report.h"
#include "sim/engine/check.h"

namespace shardsim {

Service::Service(const SystemInput& input, const StoreConfig& config,
                 std::span<const Operation> operations)
    : cluster_(input.cluster),
      config_(config),
      input_(input),
      operations_(operations),
      migrations_(std::make_shared<Migrations>(cluster_, config)),
      service_(input.seed, Purpose::service),
      network_random_(input.seed, Purpose::network),
      mitigations_(config.mitigations, cluster_, path_, operations, input.workload.key_count(),
                   input.seed),
      has_page_readers_(config.mitigations.routers_answer_reads()),
      has_capacity_(config.mitigations.limits_capacity()),
      has_shard_per_core_(cluster_.has_shard_per_core()),
      routers_(cluster_.routers()),
      has_sending_options_(
          routers_ != nullptr ||
          (!input.steady &&
           (config.connection_resets || config.replication.leader.may_stop_whole_cluster()))) {
  cluster_.enable_storage_model(input.seed);
}

Table& Service::add_table(std::string name, const Keys& keys, Bytes record_size,
                          const KeyScheme& scheme, bool is_append_only) {
  working_sets_.emplace_back();
  Table& table = *tables_.emplace_back(std::make_unique<Table>(
      TableSetup{.cluster = cluster_,
                 .config = config_,
                 .keys = keys,
                 .record_size = cluster_.config().node.storage.stored_size_of(record_size),
                 .seed = input_.seed,
                 .scheme = scheme,
                 .log = is_append_only,
                 .closed_loop = input_.workload.closed_loop_clients() > 0,
                 .steady_log = is_append_only && input_.steady,
                 .like = tables_.empty() ? nullptr : &tables_[0]->shards(),
                 .number = static_cast<std::uint32_t>(tables_.size()),
                 .name = std::move(name),
                 .migrations = migrations_,
                 .value_size = record_size}));
  attach_mitigations(table);
  return table;
}

void Service::set_working_set(const Table& table, double accessed_fraction) {
  working_sets_[table.number()].accessed = accessed_fraction;
}

void Service::set_recent_data(const Table& table, double recent_fraction) {
  working_sets_[table.number()].recent = recent_fraction;
}

// Startup and membership changes.

void Service::place_tables_by_requests() {
  const auto needs_sample = [](const auto& table) {
    return table->shards().needs_request_sample();
  };
  if (!input_.copy_workload || !std::ranges::all_of(tables_, needs_sample)) return;
  constexpr std::uint64_t kSampledRequests = 1u << 14;
  const std::unique_ptr<Workload> workload = input_.copy_workload();
  std::vector<std::vector<std::uint64_t>> positions(tables_.size());
  for (std::uint64_t i = 0; i < kSampledRequests; ++i) {
    Request request{.id = RequestId{i}};
    if (workload->closed_loop_clients() > 0) {
      workload->draw(request);
    } else if (!workload->next(request)) {
      break;
    }
    // Splitting at keys that do not exist yet would spread sequential inserts.
    const Operation& operation = operations_[request.operation.index()];
    if (operation.new_key || (operation.access == Access::write && !operation.updates)) continue;
    const Route route = home(request);
    const auto table = std::ranges::find(tables_, route.table, &std::unique_ptr<Table>::get);
    positions[static_cast<std::size_t>(table - tables_.begin())].push_back(
        route.table->shards().partition_key(route.key).position);
  }
  for (std::size_t t = 0; t < tables_.size(); ++t) {
    if (!positions[t].empty()) tables_[t]->shards().place_by_requests(std::move(positions[t]));
  }
}

void Service::start() {
  place_tables_by_requests();
  if (StorageShared* storage = cluster_.shared_storage_state()) {
    storage->set_dataset(input_.workload.popularity(), input_.workload.key_count(),
                         [this] { return working_set_bytes_by_node(); });
  }
  for (const auto& table : tables_) table->start();
  prefill_caches();
}

StorageShared::Data Service::working_set_bytes_by_node() const {
  StorageShared::Data all;
  for (std::size_t t = 0; t < tables_.size(); ++t) {
    const Shards& shards = tables_[t]->shards();
    const std::vector<double> bytes = shards.storage_bytes();
    const auto add_to = [&](std::vector<double>& by_node, double fraction) {
      by_node.resize(std::max(by_node.size(), bytes.size()));
      for (std::size_t i = 0; i < bytes.size(); ++i) by_node[i] += fraction * bytes[i];
      return fraction * shards.key_count() * static_cast<double>(shards.record_size().count);
    };
    const auto [accessed, recent] = working_sets_[t];
    all.distinct += add_to(all.by_node, std::max(accessed - recent, 0.0));
    if (recent > 0) all.recent_distinct += add_to(all.recent_by_node, recent);
    add_to(all.stored_by_node, 1);
  }
  return all;
}

void Service::change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) {
  migrations_->change_membership(joined, leaving);
}

void Service::disk_lost(NodeId node) {
  for (const auto& table : tables_) table->handle_disk_loss(node);
}

NodeId Service::leader_of_first_key() {
  Table& table = *tables_.front();
  return table.leader_of(table.shards().key_sample(1).front());
}

// Accessors for clients and metrics.

bool Service::only_reads(OperationId operation) const {
  return !is_write_access(operations_[operation.index()].access);
}

OperationId Service::operation_named(std::string_view name) const {
  const auto at = std::ranges::find(operations_, name, &Operation::name);
  SHARDSIM_CHECK(at != operations_.end(), "the system has this operation");
  return OperationId{static_cast<std::uint8_t>(at - operations_.begin())};
}

bool Service::watches_nodes() const {
  return ReplicaChoice::needs_node_load_estimates(config_.replication.replica_choice);
}

bool Service::watches_latencies() const {
  return ReplicaChoice::needs_observed_latencies(config_.replication.replica_choice);
}

std::size_t Service::partitions() const {
  std::size_t all = 0;
  for (const auto& table : tables_) all += table->shards().placement().partitions();
  return all;
}

bool Service::recovering() const {
  return std::ranges::any_of(tables_, [](const auto& t) { return t->replication().recovering(); });
}

bool Service::moving() const { return !migrations_->is_idle() || migrations_->is_rebuilding(); }

void Service::report(SystemReport& report) const {
  for (const auto& table : tables_) table->report(report);
  const Shards& first = tables_.front()->shards();
  report.keys_without_replica_fraction = first.unavailable_key_fraction();
  report.replicas = config_.replication.replicas;
  report.nodes_per_shard = config_.replication.nodes_per_shard();
  // Backups in a listed replica set are as idle as dedicated ones, unless a planner mixes the sets.
  if (const auto list = config_.initial_shard_list();
      list && !config_.replication.is_leaderless() &&
      config_.rebalance.planner_kind().plan == nullptr) {
    report.shard_of_node = list->dedicated_replica_set_of_each_node();
    // With only one replica set, imbalance is measured among its nodes, not among sets.
    if (report.shard_of_node.size() <= list->max_replicas()) report.shard_of_node.clear();
    if (!report.shard_of_node.empty()) report.nodes_per_shard = list->max_replicas();
  }
  if (routers_ != nullptr) report.routers = routers_->report();
  report.spread = config_.replication.spread;
  report.copysets = first.placement().copysets();
  report.members = first.membership();
  std::vector<bool> is_accessed;
  for (const auto& table : tables_) {
    const TableMitigations* of_table = table->mitigations();
    is_accessed.push_back(of_table != nullptr && of_table->is_accessed());
    if (of_table != nullptr) of_table->report(report);
  }
  mitigations_.report(report, is_accessed);
}

std::vector<HeldCopy> Service::copies_of(const Request& request) const {
  return tables_.front()->shards().replica_versions_of(request.key);
}

double request_share_of_operation(const Workload& workload, std::span<const Operation> operations,
                                  std::string_view name) {
  const auto at = std::ranges::find(operations, name, &Operation::name) - operations.begin();
  return workload.operation_shares()[static_cast<std::size_t>(at)];
}

}  // namespace shardsim
