#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "models/mitigations/mitigation.h"
#include "models/store/access/read_query.h"
#include "models/store/access/scan_planner.h"
#include "sim/cluster/key_map.h"
#include "sim/engine/frame_allocator.h"

namespace shardsim {

/// Detects stale scans. As a get, a scan is stale if the replicas that have answered it lack a
/// write that was acknowledged before it began.
///
/// A query does not list its rows, so the class tracks the *lagging* records, whose last
/// acknowledged write may be missing on a replica. It starts with the table's first scan, and
/// only if the consistency settings allow stale reads.
class ScanFreshness final : private AcknowledgmentListener {
 public:
  /// A write that a scan in flight should return, and that one of its replicas lacked at the start.
  struct Probe {
    Key key{};
    std::uint32_t result{};  ///< see KeyRead::result
    Version expected{};
    Time acknowledged{};
    ReplicaSet asked{};
    std::array<Version, kMaxReplicas> read{};  ///< by index in `asked`
    Version returned{};
    bool has_reply{};
  };

  /// The probes of one scan, with an index, since it may have thousands of subrequests.
  struct Probes {
    explicit Probes(FramePool& pool) : all(pool), by_node(pool) {}
    struct Asked {
      std::uint32_t node{};
      std::uint32_t probe{};
      std::uint32_t replica{};  ///< its index in Probe::asked
    };
    FrameVector<Probe> all;
    FrameVector<Asked> by_node;  ///< sorted
  };

  ScanFreshness(Shards& shards, Replication& replication, ScanPlanner& planner);

  /// An empty replica can make even overlapping quorums stale.
  void handle_disk_loss();

  /// Fills the empty `probes` for the read that the planner has just assigned.
  void begin(const ReadQuery& query, std::span<const KeyRead> keys, std::uint64_t random_bits,
             Probes& probes);
  void record_read_at(NodeId node, Probes& probes);
  static void record_reply_from(NodeId node, Probes& probes);
  /// Adds the stale results of a completed scan to `counts`, and returns the greatest staleness.
  Duration count_stale_results(Probes& probes, ClientView& counts);

 private:
  struct Lagging {
    Key key{};
    std::uint32_t previous{};  ///< index plus 1 of the one before it under its partition key, or 0
  };

  void write_acknowledged(Versions::Index record) override;
  void add_lagging(const Key& key);
  void drop_replicated_records();
  /// Whether one of `nodes` would return less than the record's last acknowledged write.
  bool lags_on_any(const Key& key, const ReplicaSet& nodes);
  void add_probes(const ReadQuery& query, std::span<const KeyRead> keys, std::uint64_t random_bits,
                  FrameVector<Probe>& probes);
  void add_probe(const Key& key, std::uint32_t result, FrameVector<Probe>& probes);
  Duration staleness_of(const Probe& probe);

  Shards& shards_;
  Replication& replication_;
  ScanPlanner& planner_;
  bool may_be_stale_;
  std::vector<Lagging> lagging_;  ///< oldest first; some have been replicated meanwhile
  std::vector<Lagging> checked_;  ///< scratch buffer
  KeyMap<char> is_listed_;        ///< by record
  KeyMap<std::uint32_t> newest_;  ///< by partition key, as Lagging::previous
  std::size_t size_after_drop_{};
};

}  // namespace shardsim
