#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "models/store/replica_work.h"

namespace shardsim {

/// Anti-entropy with hash trees (Dynamo, SOSP 2007, section 4.7; Cassandra's `repair`). In every
/// interval, each two nodes that share keys compare their copies of these and update the older
/// ones.
///
/// The simulation charges what an exchange costs. Both nodes scan and hash all rows that they share
/// (`scan` and `scan_row`), in jobs that are short enough to let other work in between. One sends
/// the hashes from which the other finds the leaves of the tree that differ. Then both send each
/// other all rows of those leaves, also rows that were never written (`stream`, in chunks), and the
/// newer version of each row wins. The simulator finds the leaves that differ from the written keys
/// alone, so its own time and memory depend on their number, not on the number of all keys.
///
/// An exchange fails where a node is down or a message is lost; the next round tries again. The
/// next round also finds rows that are written during an exchange.
class AntiEntropy final : public ReplicaWork {
 public:
  AntiEntropy(Shards& shards, std::uint64_t seed);

  /// Starts the rounds, where the config has anti-entropy.
  void start();

  void report(RepairReport& report) const;

 private:
  /// A written record that two nodes share.
  struct SharedRecord {
    std::uint64_t pair{};
    std::uint64_t leaf{};
    Versions::Index record{};
    auto operator<=>(const SharedRecord&) const = default;
  };
  /// Two nodes that share keys, the number of rows they share, and which entries of shared_ are
  /// theirs.
  struct Pair {
    NodeId a{};
    NodeId b{};
    std::uint64_t rows{};
    std::size_t first{};
    std::size_t last{};
  };
  /// The difference that two nodes have found.
  struct Difference {
    std::uint64_t leaves{};
    std::vector<Versions::Index> written{};  ///< all written records in leaves that differ
  };
  static std::uint64_t pair_of(NodeId a, NodeId b) {
    return (static_cast<std::uint64_t>(std::min(a, b).value) << 32) | std::max(a, b).value;
  }

  Process run_rounds();
  void estimate_overlaps();
  void plan_round();
  Process exchange(Pair pair);
  Process build_tree(NodeId node, std::uint64_t rows, Join<char>::Branch hashed);
  Difference diff_trees(const Pair& pair) const;
  Task<bool> send(NodeId from, NodeId to, Bytes size);
  Task<bool> repair_rows(NodeId from, NodeId to, const Difference& difference, Bytes size);
  ReplicaRequest next_request(NodeId from, NodeId to) {
    return {{.request = next_request_id_++}, from, to};
  }

  const RepairConfig& config_;
  std::map<std::uint64_t, double> overlaps_;  ///< by pair of nodes: share of all keys that both
                                              ///< have, in the epoch `overlaps_epoch_`
  std::uint32_t overlaps_epoch_{UINT32_MAX};
  std::vector<SharedRecord> shared_;  ///< records that the present round compares
  std::vector<Pair> pairs_;
  std::size_t active_exchanges_{};
  std::uint64_t next_request_id_{};
  RepairReport counters_{};
};

}  // namespace shardsim
