#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "models/mitigations/mitigations.h"
#include "models/store/table.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_kind.h"
#include "sim/cluster/workload.h"
#include "sim/engine/random.h"

namespace shardsim {

/// The base of all systems with tables. It brings a request from its client to a coordinator and
/// its reply back, through the mitigations, and lets the tables follow changes of the cluster. A
/// system derives from it, adds its tables, and defines home() and perform().
class Service : public System {
 public:
  /// `operations` are the operations of the system, in the order of OperationId.
  Service(const SystemInput& input, const StoreConfig& config,
          std::span<const Operation> operations);

  Simulation& simulation() { return cluster_.simulation(); }
  void start() override;
  void prefetch(const Request& request, Soon when) override;
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override;
  bool only_reads(OperationId op) const override;
  bool watches_nodes() const override;
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) override;
  void disk_lost(NodeId node) override;
  bool recovering() const override;
  bool moving() const override;
  std::size_t partitions() const override;
  void report(SystemReport& report) const override;
  /// The copies of the request's record in the first table.
  std::vector<HeldCopy> copies_of(const Request& request) const override;

 protected:
  /// The record that decides which node a client asks: one of those that hold it becomes the
  /// request's coordinator.
  virtual Route home(const Request& request) = 0;
  /// Performs the request at its coordinator, by operations on the tables.
  virtual Task<Reply> perform(CoordinatedRequest coordinated) = 0;
  /// Is called when perform() has ended, before the coordinator replies. It takes no simulated
  /// time.
  virtual void performed(const CoordinatedRequest& coordinated, const Reply& reply);

  /// Adds all records that a request writes to `all`, so that it is admitted only if every table
  /// has the capacity. A system with several tables that allows /store/capacity defines this.
  virtual void written_by(const Request& request, std::vector<Write>& all) const;

  /// Adds a table with the records `keys`, which must live as long as the system. Tables with the
  /// same placement strategy have equal partition keys on the same nodes. `log`: the lower half of
  /// a record's hash is its number, and values never change.
  Table& add_table(const Keys& keys, Bytes record_size, const KeyScheme& scheme, bool log = false);

  /// Says which part of a table's data requests read or write. Only that is ever in memory.
  void set_working_set(const Table& table, double part);

  /// Begins all `writes` at once and waits for them. The reply has the times of the slowest, and
  /// fails where one of them fails. `writes` are read when the task begins.
  Task<Reply> put_all(CoordinatedRequest coordinated, std::span<const Write> writes);
  /// Reads or writes all keys of a request for several, with one message to each node that is
  /// needed.
  Task<Reply> all_keys(const CoordinatedRequest& coordinated, Table& table);
  /// Writes a record for which no client waits, and repeats it until the table has taken it. The
  /// waits between tries begin at `wait` and double up to ten seconds. Returns the number of tries.
  /// The attempt must come from follow_up(). With a `source`, a node that holds that record sends
  /// the write to a coordinator, as a client would; without one, the coordinator itself begins it.
  /// `source` must outlive the task.
  Task<std::uint32_t> put_with_retries(Attempt* attempt, Write write, Duration wait,
                                       Route* source = nullptr);
  /// An attempt for work that follows from `attempt` in the background: without a deadline, and
  /// with no regard to what clients know of the nodes.
  static Attempt follow_up(const Attempt& attempt);

  Access access_of(const Request& r) const { return operations_[r.operation.index()].access; }

  Cluster& cluster_;

  // Compatibility aliases.
  void use_part(const Table& table, double part) { set_working_set(table, part); }
  Task<std::uint32_t> put_until_taken(Attempt* attempt, Write write, Duration wait,
                                      Route* source = nullptr) {
    return put_with_retries(attempt, write, wait, source);
  }

 private:
  friend class Outbox;

  /// Begins to perform a request: as perform() does, or under all names of a salted key.
  Task<Reply> dispatch(const CoordinatedRequest& coordinated);
  /// Reads or writes the records of keys_ at once.
  Task<Reply> scatter_gather(CoordinatedRequest coordinated, Table* table);
  std::uint32_t count_partitions_touched(const Table& table);
  Process access_key(CoordinatedRequest coordinated, Table* table, Key key,
                     Join<Reply>::Branch done);
  Reply merge_replies(const Request& request, const Join<Reply>& all);

  /// The last step of an attempt's way, after all mitigations.
  class Path final : public RouterStep {
   public:
    explicit Path(Service& service) : service_(service) {}
    void serve(const Attempt& attempt, Join<Reply>::Branch client) override;
    NodeId asked() const override { return service_.last_coordinator_; }
    bool reads_names() const override { return true; }
    Acknowledged acknowledged(const Key& key) const override;

   private:
    Service& service_;
  };

  Process put(CoordinatedRequest coordinated, Write write, Join<Reply>::Branch done);
  /// Chooses the node that sends a write which follows from the record `source`; false where there
  /// is none.
  bool choose_sender(const Attempt& attempt, Route& source, NodeId& from) const;
  NodeId send(const Attempt& attempt, Join<Reply>::Branch client);
  /// The way of an attempt from its sending to its reply. It waits for the message to the
  /// coordinator, for the coordinator's queue, for perform(), and for the message back.
  Process handle(Attempt attempt, Route route, NodeId coordinator, Join<Reply>::Branch client);
  // Functions that handle() calls.

  Network::Message send_to_coordinator(NodeId coordinator, Attempt& attempt, std::uint64_t& back);
  Network::Message send_reply(NodeId coordinator, const Attempt& attempt, const Reply& reply,
                              std::uint64_t bits);
  Duration coordination_time(const Attempt& attempt) const;
  void count_routing(const Route& route, const Attempt& attempt, Duration service);
  bool admits(const Request& request, const Route& home);
  bool admits(const Request& request, const Key& key);
  Capacity& capacity_of(const Table* table);
  /// How much data the nodes have that requests use, for their memories.
  StorageShared::Data working_set() const;
  void release_node(NodeId node);

  const StoreConfig& config_;
  const SystemInput input_;
  std::span<const Operation> operations_;
  std::vector<std::unique_ptr<Table>> tables_;
  std::vector<double> working_set_fractions_;  ///< by table; see set_working_set()
  std::vector<std::uint32_t>
      released_by_;  ///< by node: how many tables no longer have data on the node
  RandomStream service_;
  RandomStream network_random_;
  Path path_{*this};
  std::vector<Key>
      keys_;  ///< what scatter_gather() is to ask for; a member so that requests allocate nothing
  std::vector<PartitionId> partitions_;  ///< the same, for count_partitions_touched()
  ClientView
      salted_read_corrections_{};     ///< what clients saw where one read asked for several names
  NodeId last_coordinator_{kNoNode};  ///< the node to which a mitigation has sent an attempt last
  std::uint32_t sent_{};  ///< how often mitigations have sent the last attempt, or parts of it
  Mitigations mitigations_;
  Capacity* capacity_;  ///< that of the first table; null if none is limited
  /// As DynamoDB's global indexes, each further table has as much capacity as the first.
  std::vector<std::unique_ptr<Capacity>> secondary_capacity_;
  std::vector<Write>
      written_;  ///< what a request writes; a member so that requests allocate nothing
};

/// The part of all requests that has one of a system's operations.
double share_of(const Workload& workload, std::span<const Operation> operations,
                std::string_view name);

/// What an operation does to records: `Access::read` or the like is enough where the rest is false.
struct RecordUse {
  constexpr RecordUse(Access a, bool key_is_new = false, bool part = false, bool keys = false)
      : access(a), new_key(key_is_new), updates(part), several(keys) {}
  Access access;
  bool new_key, updates, several;  ///< as in Operation
};

/// A row of a system's table of operations: what users know of an operation, and the functions of
/// the system `S` that serve it. `Drawn` is how the system's workload draws a request for it: a
/// function of its own, where it has one.
template <class S, class Drawn = std::nullptr_t>
struct OperationOf {
  std::string_view name;
  std::string_view meaning;
  RecordUse use;
  double share{};  ///< see Operation::share
  /// Finds the record that decides which node the client asks; see Service::home().
  Route (S::*home)(const Request& request);
  /// Performs the request at its coordinator; see Service::perform().
  Task<Reply> (S::*perform)(CoordinatedRequest coordinated);
  Drawn drawn{};
};

/// What users know of the operations in a system's table, for its SystemKind.
template <class S, class Drawn, std::size_t N>
constexpr std::array<Operation, N> public_operations(const OperationOf<S, Drawn> (&table)[N]) {
  std::array<Operation, N> known;
  for (std::size_t i = 0; i < N; ++i) {
    const auto& [name, meaning, use, share, home, perform, drawn] = table[i];
    known[i] = {{name, meaning}, use.access, share, use.new_key, use.updates, use.several};
  }
  return known;
}

/// The base of a system `S` whose functions are named in its table of operations, S::kOperations.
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

// Compatibility aliases.
template <class S, class Drawn, std::size_t N>
constexpr std::array<Operation, N> known_of(const OperationOf<S, Drawn> (&table)[N]) {
  return public_operations(table);
}

}  // namespace shardsim
