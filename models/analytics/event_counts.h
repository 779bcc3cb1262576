#pragma once

#include <cmath>
#include <cstdint>
#include <vector>

#include "sim/engine/units.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

/// Counters of the analytics system since the end of the warm-up. describe_analytics_metrics()
/// documents each.
struct EventCounts {
  std::uint64_t events{};
  std::uint64_t shown{};
  std::uint64_t waiting{};
  std::uint64_t late{};
  std::uint64_t writes{};
  Bytes written{};
  Bytes shuffled{};
  Bytes held{};  ///< peak total size of all consumers' in-memory sums
  double users{NAN};
  double users_error{NAN};
  std::uint64_t heavy_clients{};
  double busiest_partition{NAN};  ///< partition imbalance (max/mean)
  double clients_hurt{NAN};       ///< fraction of clients that miss the ingestion SLO
  std::uint64_t most_unread{};    ///< peak number of unread events in one log partition
  std::uint64_t moves{};          ///< reassignments of log partitions to consumer nodes
  std::uint64_t read_again{};     ///< events replayed after a consumer lost its state
  Lag lag{};
  /// Time from a pane's first event until a dashboard shows it.
  Histogram freshness{};
  /// Ages of the panes not yet on a dashboard, ascending.
  std::vector<InFlightStarts::Age> unseen{};
};

/// Writes the metrics of the `analytics` system, with their descriptions, to `sink`.
void describe_analytics_metrics(const EventCounts& counts, MetricSink& sink, Time now = kStart);

}  // namespace shardsim
