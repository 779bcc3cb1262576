#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "models/analytics/analytics_config.h"
#include "models/analytics/event_partitioner.h"
#include "models/store/config/limits_config.h"
#include "models/store/records/keys.h"
#include "models/store/records/record_history.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system_kind.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// The events that the log stores: those from before the run, and those appended since, as far as
/// they are within the retention.
///
/// Without a retention or a stated size, the log starts with one event per client. The older events
/// are divided evenly if the log is partitioned by time. Otherwise they are divided as those of the
/// normal load or, for a trace, as the run's own.
class StoredLog final : public Keys {
 public:
  StoredLog(const SystemInput& input, const AnalyticsConfig& config, const LogPartitions& log,
            const MitigationsConfig& mitigations);
  StoredLog(const StoredLog&) = delete;
  StoredLog& operator=(const StoredLog&) = delete;

  /// Counts an event that is sent to the partition, even if a fault keeps it from being stored.
  void assign(std::uint32_t partition) {
    if (!history_.follows_skew()) ++assigned_[partition];
    is_outdated_ = true;
  }
  void append(std::uint32_t partition) {
    ++appended_[partition];
    is_outdated_ = true;
  }

  double count() const override;
  std::optional<Key> key(std::uint64_t key_index) const override;
  std::uint32_t even_partitions() const override {
    return config_.log_placement == LogPlacement::even ? log_.partition_count() : 0;
  }

 private:
  /// Recomputes ends_ if events were appended or time has passed.
  void update_partition_sizes() const;
  /// Sets assigned_ from a sample of the history, which a partitioner of its own divides.
  void assign_history();

  const Workload& workload_;
  RecordHistory history_;
  std::uint64_t seed_;
  const AnalyticsConfig& config_;
  const LogPartitions& log_;
  Simulation& simulation_;
  std::vector<std::uint64_t> appended_;  ///< by partition: events since the start of the run
  std::vector<double> assigned_;
  mutable std::vector<double> ends_;  ///< the events stored in each partition and those before
  mutable Time updated_at_{};
  mutable bool is_outdated_{true};
};

/// The initial size of the event log and of its largest partition. If events are not partitioned by
/// key, as with D-Choices, all partitions count as equally large.
PartitionKeyExtremes extremes_of_log(const Workload& workload, const AnalyticsConfig& config,
                                     const MitigationsConfig& mitigations);

}  // namespace shardsim
