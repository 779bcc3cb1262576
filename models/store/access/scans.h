#pragma once

#include <cstdint>
#include <memory>

#include "models/store/access/read_query.h"
#include "models/store/access/scan_freshness.h"
#include "models/store/access/scan_planner.h"
#include "models/store/config/replica_choice.h"
#include "models/store/replication/replica_work.h"
#include "sim/cluster/node_views.h"

namespace shardsim {

/// Executes a table's ReadQuery: sends the subrequests of the ScanPlanner, and completes when each
/// partition has its quorum.
class Scans final : public ReplicaWork {
 public:
  Scans(Table& table, Replication& replication, std::uint64_t seed);

  /// See Table::read().
  Task<Reply> read(CoordinatedRequest coordinated, ReadQuery query);
  void handle_disk_loss() { freshness_.handle_disk_loss(); }

 private:
  struct Scan;
  /// A scan shares its state with its subrequests, which may end later.
  using ScanRef = std::shared_ptr<Scan>;
  /// What one replica does for a scan.
  struct ReplicaScan {
    std::uint64_t rows{};
    std::uint64_t seeks{};
    Bytes fetched{};
    Bytes returned{};
    Duration known_cost{};  ///< negative if the service times apply
    std::uint32_t index{};  ///< among the scan's subrequests
    std::uint16_t core{};
    bool is_point_read{};
  };

  /// Copies what the query refers to into the scan, with the table's salts.
  void take_query(const CoordinatedRequest& coordinated, ReadQuery& query, Scan& scan);
  ReadOrigin origin_of(const CoordinatedRequest& coordinated, const ReadQuery& query) const;
  void send_subrequests(const CoordinatedRequest& coordinated, const ReadQuery& query,
                        const ScanRef& scan, Join<Reply>& outcome);
  /// The CPU time of one subrequest with a ScanCost.
  Duration draw_known_cost(const ReplicaRequest& request, const ReadQuery& query) const;
  /// Answers `outcome` if its reply decides the scan, and `timer` in any case.
  Process run_subrequest(ReplicaRequest request, ReplicaScan work, ScanRef scan,
                         Join<Reply>::Branch outcome, Join<Reply>::Branch timer);
  /// run_subrequest() that also records the replica's response time, for adaptive replica
  /// selection.
  Process run_timed_subrequest(ReplicaRequest request, ReplicaScan work, ScanRef scan,
                               Join<Reply>::Branch outcome);
  /// Adds the memory and disk I/O for rows [first_row, first_row + page_row_count) of a subrequest,
  /// with one lookup per seek position that the page covers.
  void add_page_io(Node::Job& job, const ReplicaRequest& request, const ReplicaScan& work,
                   std::uint64_t first_row, std::uint64_t page_row_count);

  Table& table_;
  Replication& replication_;
  ScanPlanner planner_;
  ScanFreshness freshness_;
  RandomStream route_;
  ReplicaChoice choice_;
  NodeViews views_{};  ///< each coordinator's observations of its scans' replicas
  std::uint64_t choice_seed_;
  bool records_latencies_;
};

}  // namespace shardsim
