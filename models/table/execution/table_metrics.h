#pragma once

#include <cstdint>
#include <optional>

#include "sim/metrics/metric_sink.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

/// Counts of a schema's calls since the end of the warm-up, without retries.
struct CallCounts {
  std::uint64_t all{};
  std::uint64_t scatter_gather{};
  std::uint64_t distributed{};
  std::uint64_t two_phase_commits{};
  std::uint64_t cross_shard_joins{};
  std::uint64_t in_doubt{};
};

/// The metrics of the `table` system; describe_table_metrics() documents each.
struct TableMetrics {
  double partition_keys{kUnknown};
  double largest_share{kUnknown};
  double bytes{kUnknown};
  std::uint64_t index_backlog{};
  std::optional<CallCounts> calls{};  ///< only for several tables
  double refused_share{};             ///< of the calls, by their shares in the config
};

void describe_table_metrics(const TableMetrics& metrics, const KaplanMeier& lag, MetricSink& sink);

}  // namespace shardsim
