#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <utility>

#include "models/store/replication/replica_work.h"

namespace shardsim {

/// Blocking read repair. If the replies of a read quorum differ, the coordinator writes the newest
/// version to the stale replicas and replies once they acknowledge, which makes quorum reads
/// monotonic. This is Cassandra's `read_repair: BLOCKING`, its default since 4.0
/// (cassandra.apache.org/doc/latest/operating/read_repair.html).
///
/// Replicas beyond the quorum are compared once all have replied or failed, and are repaired in the
/// background (Dynamo, SOSP 2007, section 5).
class ReadRepair final : public ReplicaWork {
  struct Read;

 public:
  ReadRepair(Shards& shards, std::uint64_t seed);

  /// A counted reference to a tracked read. Each replica request holds one; releasing the last one
  /// compares the replies. A default Handle tracks nothing.
  class Handle {
   public:
    Handle() = default;
    Handle(Handle&& o) noexcept : read_(std::exchange(o.read_, nullptr)) {}
    Handle& operator=(Handle&&) = delete;
    ~Handle() {
      if (read_ != nullptr) [[unlikely]]
        release_reference();
    }
    /// Makes another reference to the same read.
    Handle new_reference() const;
    /// Records the version that `node` returned.
    void record_returned_version(NodeId node, Version version) {
      if (read_ != nullptr) [[unlikely]]
        record_answer(node, version);
    }

    /// Whether the replicas have returned different versions so far.
    bool differs() const { return read_ != nullptr && read_->differs(); }

   private:
    friend class ReadRepair;
    explicit Handle(Read* read) : read_(read) {}
    void record_answer(NodeId node, Version version);
    void release_reference();
    Read* read_{};
  };

  /// Starts tracking a read; call it before sending the replica requests. Returns an empty Handle
  /// if read repair is off.
  Handle track_read(const ReplicaRequest& request, const Key& key) {
    return on_ ? start_tracking_read(request, key) : Handle{};
  }

  /// Writes the newest version to the stale replicas. Yields false if any of them fails to
  /// acknowledge.
  Task<bool> repair_stale_replicas(const Handle* handle);

  std::uint64_t mismatched_read_count() const { return reads_that_differed_; }
  std::uint64_t repair_count() const { return repairs_; }

 private:
  struct Answer {
    NodeId node{};
    Version version{};
  };
  struct Read {
    ReadRepair* owner{};
    Simulation* simulation{};
    ReplicaRequest request{};  ///< the read request sent to every replica
    std::uint32_t incarnation{};
    std::uint32_t references{1};
    Key key{};
    std::uint32_t answers{};
    std::array<Answer, kMaxReplicas> answer{};
    bool counted{};  ///< already counted in reads_that_differed_

    std::span<const Answer> received() const { return {answer.data(), answers}; }
    Version newest() const;
    bool differs() const;
  };
  Handle start_tracking_read(const ReplicaRequest& request, const Key& key);
  /// The replicas that returned an older version than the newest reply.
  ReplicaSet stale_replicas(const Read& read) const;
  void repair_in_background(Read& read);
  void count_replica_version_mismatch(Read& read);
  /// Sends the newest version to one stale replica and marks that replica as current in `read`.
  void repair_replica(Read& read, NodeId replica, Join<char>::Branch completion);
  Process write_newest_version(ReplicaRequest request, Key key, Version version,
                               Join<char>::Branch completion);

  bool on_;
  std::uint64_t reads_that_differed_{};
  std::uint64_t repairs_{};
};

}  // namespace shardsim
