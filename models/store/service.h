#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "models/mitigations/mitigations.h"
#include "models/store/access/table.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/partition_names.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_kind.h"
#include "sim/cluster/workload.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Base class of all simulated systems that store data in partitioned, replicated tables. It
/// carries each request from the client through the hot-key mitigations to a coordinator, which is
/// a router or a node, and the reply back, and passes membership changes on to the tables.
///
/// A system derives from it, adds its tables, and defines home() and perform(). Each Table combines
/// Shards (placement and rebalancing) with a Replication scheme (leaderless or leader-based).
/// Values are not stored: the model tracks versions, sizes and time.
class Service : public System, public PartitionNames {
 public:
  /// `operations` lists the system's request types, indexed by OperationId.
  Service(const SystemInput& input, const StoreConfig& config,
          std::span<const Operation> operations);

  Simulation& simulation() { return cluster_.simulation(); }
  void start() override;
  void prefetch(const Request& request, PrefetchStage cpu_cache_stage) override;
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override;
  bool only_reads(OperationId operation) const override;
  bool watches_nodes() const override;
  bool watches_latencies() const override;
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) override;
  void disk_lost(NodeId node) override;
  NodeId leader_of_first_key() override;
  bool recovering() const override;
  bool moving() const override;
  std::size_t partitions() const override;
  void fill_caches_at(Time time, Rate rate) override;
  void report(SystemReport& report) const override;
  /// The replicas of the request's record in the first table.
  std::vector<HeldCopy> copies_of(const Request& request) const override;
  std::string partition_name(std::size_t index) const override;
  bool stores_partition(NodeId node, std::size_t index) const override;
  bool stores_record_of(NodeId node, const Request& request) override;
  std::span<const std::unique_ptr<Table>> all_tables() const { return tables_; }

 protected:
  /// The request's routing key: one of this record's replicas becomes the coordinator.
  virtual Route home(const Request& request) = 0;
  /// Performs the request at its coordinator, by operations on the tables.
  virtual Task<Reply> perform(CoordinatedRequest coordinated) = 0;
  /// Hook called after perform(), before the coordinator replies. Takes no simulated time.
  virtual void performed(const CoordinatedRequest& /*coordinated*/, const Reply& /*reply*/) {}

  /// Appends all records that a request writes. A request with several is admitted only
  /// if each has capacity, and these writes are then never throttled. Otherwise each access is
  /// throttled on its own. Either way, only the accesses are charged.
  virtual void written_by(const Request& /*request*/, std::vector<Write>& /*writes*/) const {}
  /// Fills in the empty `page` with what a read-only request returns, if a cache may keep it. The
  /// default for Access::read is the record at home(), or Request::key if the system's model has no
  /// StoreModel::declared_tables().
  virtual void describe_page(const Request& request, CacheablePage& page);
  /// What the partition key of `record` stands for, such as "tag 0"; empty if unknown. `request`
  /// has accessed the record. Only declared tables have named partitions.
  virtual std::string name_of_partition_key(const Table& table, const Key& record,
                                            const Request& request) const;

  /// Adds a table with the records `keys`, which must live as long as the system. Tables with the
  /// same placement strategy colocate equal partition keys. With `is_append_only`, records are
  /// immutable and the lower 32 bits of a record's hash are its sequence number.
  Table& add_table(const Keys& keys, Bytes record_size, const KeyScheme& scheme,
                   bool is_append_only = false) {
    return add_table({}, keys, record_size, scheme, is_append_only);
  }
  /// As above, with a name for configs and results.
  Table& add_table(std::string name, const Keys& keys, Bytes record_size, const KeyScheme& scheme,
                   bool is_append_only = false);

  /// Sets the fraction of a table's data that reads touch. Only this working set occupies node
  /// memory.
  void set_working_set(const Table& table, double accessed_fraction);
  /// Sets the fraction of a table's data that is recent, and belongs to the working set in any
  /// case. It has priority in memory, since it has just been written. An attempt that reads only
  /// such data sets JobContext::reads_recent_data.
  void set_recent_data(const Table& table, double recent_fraction);

  /// Runs all `writes` in parallel. The reply has the slowest write's latency and fails if any
  /// write fails. `writes` is read when the task starts.
  Task<Reply> put_all(CoordinatedRequest coordinated, std::span<const Write> writes);
  /// Executes a multi-key get or put, with one message per node involved.
  Task<Reply> execute_multi_key_request(const CoordinatedRequest& coordinated, Table& table);
  /// Writes a record in the background and retries until it succeeds, with exponential backoff from
  /// `initial_backoff` up to 10 s. Returns the number of tries. The attempt must come from
  /// make_background_attempt(). With a `source`, a replica of that record sends the write to a
  /// coordinator, as a client would; otherwise the write starts at the coordinator. `source` must
  /// outlive the task.
  Task<std::uint32_t> put_with_retries(Attempt* attempt, Write write, Duration initial_backoff,
                                       Route* source = nullptr);
  static Attempt make_background_attempt(const Attempt& attempt) {
    return background_attempt_of(attempt);
  }
  std::string name_of_workload_key(const Key& key) const { return input_.workload.name_of(key); }

  /// The operation with this name, which must exist.
  OperationId operation_named(std::string_view name) const;
  Access access_of(const Request& request) const {
    return operations_[request.operation.index()].access;
  }

  Cluster& cluster_;

  /// The next delay between the retries of a background write, given the previous one.
  static Duration next_backoff(Duration pause, Duration initial_backoff);
  /// Chooses a live replica of `source` to send a derived write; false if there is none.
  bool choose_replica_to_send_write(const Attempt& attempt, Route& source, NodeId& from) const;

 private:
  friend class NodeFetchCache;
  friend class Outbox;

  /// Reads or writes all keys of a multi-key request in parallel.
  Task<Reply> scatter_gather(CoordinatedRequest coordinated, Table* table);

  /// The last routing step after the mitigations: sends the attempt to the store.
  class Path final : public RouterStep {
   public:
    explicit Path(Service& service) : service_(service) {}
    void serve(const Attempt& attempt, Join<Reply>::Branch client) override;
    NodeId asked() const override { return service_.last_coordinator_; }

   private:
    Service& service_;
  };

  NodeId send_attempt(const Attempt& attempt, Join<Reply>::Branch client);
  /// send_attempt() with routers, connection resets or required full coverage.
  NodeId send_attempt_with_options(const Attempt& attempt, const Route& route,
                                   Join<Reply>::Branch client);
  /// Sends the attempt to a replica, and again whenever a crash has reset its connection. Sets
  /// `first_coordinator` before it suspends.
  Process send_until_connected(Attempt attempt, Route route, NodeId* first_coordinator,
                               Join<Reply>::Branch client);
  void place_tables_by_requests();
  /// Simulates one attempt end to end: request message, coordinator queue, perform(), and reply
  /// message.
  Process simulate_attempt(Attempt attempt, Route route, NodeId coordinator,
                           Join<Reply>::Branch client);
  // Helpers of simulate_attempt().

  Network::Message send_to_coordinator(NodeId coordinator, Attempt& attempt,
                                       std::uint64_t& reply_random_bits);
  Network::Message send_reply(NodeId coordinator, const Attempt& attempt, const Reply& reply,
                              std::uint64_t network_random_bits);
  Duration draw_coordinator_cpu_time(const Attempt& attempt) const;
  void record_coordination_time(const Route& route, const Attempt& attempt, Duration service_time);
  /// Whether all of written_by() has capacity; sets Attempt::admitted_tables if so.
  bool admit_writes(Attempt& attempt);
  void attach_mitigations(Table& table);
  /// Sets Mitigations::current_page(). Returns the first stage that may answer the request instead
  /// of the store; null if there is none.
  RouterStep* look_up_page(const Request& request);
  /// Appends the records that a request passes to CachedPages::read_part(), and returns their
  /// table; null if there are none. By default, these are the keys of a multi-key read.
  virtual Table* append_parts_of(const Request& request, std::vector<Key>& records);
  /// Shows the warm caches what the workload has read before the run.
  void prefill_caches();
  Process fill_caches_for_trial(Time time, Rate rate);
  /// See show_earlier_requests().
  void replay_earlier_requests(Rate rate, Duration max_age, double required_requests);
  void log_writes_before_run(const Request& request);
  /// Invalidates the default page of a system without declared tables, if the request is a write.
  void log_write_of_request_key(const Request& request, const Reply& reply);
  /// The working set in bytes, by node and in total, for the memory model.
  StorageShared::Data working_set_bytes_by_node() const;

  const StoreConfig& config_;
  const SystemInput input_;
  std::span<const Operation> operations_;
  std::shared_ptr<Migrations> migrations_;
  std::vector<std::unique_ptr<Table>> tables_;
  struct WorkingSet {
    double accessed{1};
    double recent{};
  };
  std::vector<WorkingSet> working_sets_;  ///< fractions of each table's data
  RandomStream service_;
  RandomStream network_random_;
  Path path_{*this};
  NodeId last_coordinator_{kNoNode};  ///< coordinator of the last attempt sent by a mitigation
  Mitigations mitigations_;
  const bool has_page_readers_;  ///< whether routers cache or coalesce reads
  const bool has_capacity_;
  CacheablePage page_;          ///< output of describe_page(); reused to avoid allocation
  std::vector<Write> written_;  ///< output of written_by(); reused to avoid allocation
  const bool has_shard_per_core_;
  Routers* const routers_;          ///< null without a router tier
  const bool has_sending_options_;  ///< see send_attempt_with_options()
};

/// The fraction of the workload's requests that use the operation `name`.
double request_share_of_operation(const Workload& workload, std::span<const Operation> operations,
                                  std::string_view name);

/// How an operation accesses records. Converts implicitly from `Access`, with all flags false.
struct RecordUse {
  constexpr RecordUse(Access a, bool key_is_new = false, bool part = false, bool keys = false)
      : access(a), new_key(key_is_new), updates(part), several(keys) {}
  static constexpr RecordUse scan_within_key() {
    RecordUse use{Access::scan};
    use.within_key = true;
    return use;
  }
  static constexpr RecordUse batch_scan() {
    RecordUse use{Access::scan};
    use.is_batch = true;
    return use;
  }
  Access access;
  bool new_key, updates, several, within_key{},
      is_batch{};  ///< flags of the same name in Operation
};

/// A row of a system's operation table: the operation's user-facing description and the member
/// functions of the system `S` that serve it. `Drawn` is the type of the workload's request
/// generator for the operation, if there is one.
template <class S, class Drawn = std::nullptr_t>
struct OperationOf {
  std::string_view name;
  std::string_view meaning;
  RecordUse use;
  double share{};  ///< fraction of requests; see Operation::share
  /// Finds the request's routing key; see Service::home().
  Route (S::*home)(const Request& request);
  /// Performs the request at its coordinator; see Service::perform().
  Task<Reply> (S::*perform)(CoordinatedRequest coordinated);
  Drawn drawn{};
};

/// Extracts the user-facing descriptions from a system's operation table, for its SystemKind.
template <class Row, std::size_t N>
constexpr std::array<Operation, N> operation_descriptors_of(const Row (&table)[N]) {
  std::array<Operation, N> known;
  for (std::size_t i = 0; i < N; ++i) {
    const RecordUse& use = table[i].use;
    known[i] = {{table[i].name, table[i].meaning},
                use.access,
                table[i].share,
                use.new_key,
                use.updates,
                use.several,
                use.within_key,
                use.is_batch};
  }
  return known;
}

/// A Service that dispatches requests through the operation table S::kOperations.
template <class S>
class ServiceByTable : public Service {
 public:
  using Service::Service;

 protected:
  Route home(const Request& request) final {
    return (self().*S::kOperations[request.operation.index()].home)(request);
  }
  Task<Reply> perform(CoordinatedRequest coordinated) final {
    return (self().*S::kOperations[coordinated.request().operation.index()].perform)(coordinated);
  }

 private:
  S& self() { return static_cast<S&>(*this); }
};

}  // namespace shardsim
