#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "sim/cluster/system.h"
#include "sim/engine/process.h"
#include "sim/scenario/run_observer.h"
#include "tests/swarm_runs/feed_audit.h"
#include "tests/swarm_runs/judgement.h"
#include "tests/swarm_runs/promise.h"
#include "tests/swarm_runs/video_audit.h"

namespace shardsim::swarm {

/// Judges a run by the requests and answers of its clients, and by what its nodes hold after all
/// faults are repaired and all work is done. It checks these invariants:
///
/// - durable: an acknowledged write is on at least min(W, copies) nodes, less the number of lost
/// disks,
///   in its own version or a newer one, and can be read back. Sloppy quorums promise no number of
///   nodes. The result reports acknowledged writes that are lost.
/// - fresh: if strict quorums overlap and no disk is lost, a read returns the newest version that
/// was
///   acknowledged before the read began, or a newer one. Writes that timed out may have happened or
///   not.
/// - ordered: if a write begins after another write of its key was acknowledged, it gets a newer
/// version.
///   No version is used twice.
/// - true: a read returns the initial value, or one that a client wrote to the same key.
/// - several keys: a reply has the newest version of all its keys. So a read returns one that is at
///   least as new as what had been acknowledged of any of them, and was written to one of them.
///   After a write, each of them has a newer version than before.
/// - placed: each key is on min(N, members) nodes, all of them members, in as many different racks
/// or
///   zones as possible.
/// - moved: after a change of membership, the data that had to move have arrived. If nodes are
/// replaced, there are further changes.
/// - books: each request ends once, and the metrics count as many requests of each kind as the
/// audit saw.
/// - in range: each metric is within the range that its description gives.
/// - caught up: the indexes and counters of videos agree with the videos and with what clients
/// sent.
/// - found: an acknowledged order is in every table of orders, and a read finds it by its id. The
/// result
///   counts as many orders as clients sent.
/// - seen: each post is stored once. A home timeline shows only posts of authors whom the reader
/// follows,
///   and never an older newest post than before. After repair it shows the newest acknowledged
///   post.
/// - quiet: at the end no process and no timer is left.
class Audit final : public RunObserver {
 public:
  explicit Audit(Guarantees guarantees) : guarantees_(std::move(guarantees)) {}

  void offered(const Request& request) override;
  void finished(const Attempt& last, const Reply& reply, Time end) override;
  void begun(RunParts run) override;
  void ended(RunParts run, const std::string& metrics) override;

  const Violation& violation() const { return violation_; }
  std::uint64_t requests() const { return requests_; }

 private:
  struct KeyHistory {
    Key key{};
    Request request{};                       ///< the first request for this key
    std::uint64_t acknowledged{};            ///< the newest acknowledged version
    std::uint64_t unknown_writes{};          ///< failed attempts whose write may have happened
    std::unordered_set<std::uint64_t> seen;  ///< versions that reads returned
  };
  struct RequestCounts {
    std::uint64_t offered{};
    std::uint64_t completed{};
    std::uint64_t failed{};
  };
  /// A key of a request that has not ended.
  struct RequestedKey {
    std::size_t history{};
    /// Newest acknowledged version of the key when the request began.
    std::uint64_t acknowledged{};
  };
  using RequestedKeys = std::vector<RequestedKey>;

  bool is_multi_key(OperationId op) const { return guarantees_.operations[op.index()].several; }
  bool is_read(OperationId op) const {
    return guarantees_.operations[op.index()].access == Access::read;
  }
  bool is_write(OperationId op) const {
    const Access access = guarantees_.operations[op.index()].access;
    return access == Access::write || access == Access::read_and_write;
  }
  void report_violation(std::string_view invariant, std::string text) {
    if (!violation_.broken()) violation_ = {std::string{invariant}, std::move(text)};
  }
  std::size_t history_index_of(const Request& request);
  /// Names a request for people, with the time at which it ended.
  std::string describe_request(const Request& request, Time end) const;
  void check_read(const Request& request, const RequestedKeys& asked, const Reply& reply, Time end);
  void check_write(const Attempt& last, const RequestedKeys& asked, const Reply& reply, Time end);
  void check_request_counts(const std::string& metrics);
  void check_videos(RunParts& run);
  void restore_nodes_and_drain(RunParts& run);
  void check_no_leaked_processes(RunParts& run);
  void check_reads();
  void check_replicas(RunParts& run);
  void check_durability(const KeyHistory& history, const std::vector<HeldCopy>& copies, bool& lost);
  void check_failure_domains(RunParts& run, const Key& key, const std::vector<HeldCopy>& copies);
  void check_rebalancing(RunParts& run);
  void read_back(RunParts& run);
  void read_timelines(RunParts& run);

  Guarantees guarantees_;
  std::optional<FeedAudit> feed_{};  ///< present if the system is the feed
  Violation violation_{};
  std::uint64_t requests_{};
  std::vector<RequestCounts> counts_;
  std::optional<VideoAudit> videos_{};  ///< present if the system stores videos
  std::vector<KeyHistory> histories_;   ///< in the order of the first request for each key
  std::unordered_map<std::uint64_t, std::size_t>
      history_index_;  ///< by hash of the key: index in histories_
  std::unordered_map<std::uint64_t, RequestedKeys> in_flight_;  ///< by id of the request
  /// By version: index in histories_, or kMultiKeyWrite.
  std::unordered_map<std::uint64_t, std::size_t> written_;
  static constexpr std::size_t kMultiKeyWrite = SIZE_MAX;
  /// The nodes with a copy of a record when it came into being: at the start, or with an insert.
  struct InitialReplicas {
    Key key{};
    Time since{};
    std::vector<NodeId> nodes{};
  };
  void record_initial_replicas(const Key& key, Time since);
  const Workload* workload_{};
  const System* system_{};
  std::size_t frames_{};  ///< coroutine frames in use before the first request
  /// By hash of the key; empty if there are too many.
  std::unordered_map<std::uint64_t, InitialReplicas> initial_replicas_;
};

}  // namespace shardsim::swarm
