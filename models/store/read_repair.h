#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <utility>

#include "models/store/replica_work.h"

namespace shardsim {

/// Read repair. If the answers of a read's quorum differ, the coordinator writes the newest version
/// to the replicas that gave an older one, and replies when they have it. So no later read by a
/// quorum finds an older version. This is Cassandra's `read_repair: BLOCKING`, its default
/// since 4.0 (cassandra.apache.org/doc/latest/operating/read_repair.html).
///
/// Replicas beyond the quorum are compared when each of them has answered or can't answer any more.
/// Nobody awaits the writes to these (Dynamo, SOSP 2007, section 5).
class ReadRepair final : public ReplicaWork {
  struct Read;

 public:
  ReadRepair(Shards& shards, std::uint64_t seed);

  /// A reference to a read that is being observed. Each request to a replica has one; when the last
  /// reference ends, the answers are compared. A default Handle observes nothing.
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
    Handle another() const;
    /// Notes the version that `node` gave.
    void found(NodeId node, Version version) {
      if (read_ != nullptr) [[unlikely]]
        record_answer(node, version);
    }

    /// Whether the answers so far differ.
    bool differs() const { return read_ != nullptr && read_->differs(); }

   private:
    friend class ReadRepair;
    explicit Handle(Read* read) : read_(read) {}
    void record_answer(NodeId node, Version version);
    void release_reference();
    Read* read_{};
  };

  /// Begins to observe a read, before the coordinator sends its requests; gives an empty Handle
  /// where read repair is off.
  Handle watch(const ReplicaRequest& request, const Key& key) {
    return on_ ? begin(request, key) : Handle{};
  }

  /// Writes the newest version to the replicas that gave an older one. Gives false where one of
  /// them does not acknowledge it.
  Task<bool> repair_stale(const Handle* handle);

  std::uint64_t reads_that_differed() const { return reads_that_differed_; }
  std::uint64_t repairs() const { return repairs_; }

  // Compatibility aliases.
  using Part = Handle;
  Task<bool> mend(const Handle* handle) { return repair_stale(handle); }

 private:
  struct Answer {
    NodeId node{};
    Version version{};
  };
  struct Read {
    ReadRepair* owner{};
    Simulation* simulation{};
    ReplicaRequest request{};  ///< the request that all replicas get
    std::uint32_t incarnation{};
    std::uint32_t references{1};
    Key key{};
    std::uint32_t answers{};
    std::array<Answer, kMostReplicas> answer{};
    bool counted{};  ///< among the reads that differed

    std::span<const Answer> received() const { return {answer.data(), answers}; }
    Version newest() const;
    bool differs() const;
  };
  Handle begin(const ReplicaRequest& request, const Key& key);
  /// The replicas that gave an older version than others did.
  ReplicaSet stale_replicas(const Read& read) const;
  void repair_in_background(Read& read);
  void count_mismatch(Read& read);
  /// Writes the newest version to a replica that gave an older one, and notes in `read` that it has
  /// it.
  void repair_replica(Read& read, NodeId replica, Join<char>::Branch written);
  Process write_back(ReplicaRequest request, Key key, Version version, Join<char>::Branch written);

  bool on_;
  std::uint64_t reads_that_differed_{};
  std::uint64_t repairs_{};
};

}  // namespace shardsim
