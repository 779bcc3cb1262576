#pragma once

#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/runs/metric_values.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// A result of the study `placements`, with what its tables and summary derive from the metrics.
struct PlacementResults {
  struct Strategy {
    std::string path;   ///< the JSON pointer of its metrics: "/metrics/strategies/0"
    std::string label;  ///< the display name: "ring, 16 vnodes"
  };
  /// A membership or weight change.
  struct Change {
    std::string metric;  ///< the metric group: "add", "remove" or "reweight"
    std::string action;  ///< the summary label: "Add 1 node"
    std::string title;   ///< the table title: "10 to 11 nodes"
  };

  explicit PlacementResults(const Result& result);

  /// The most loaded node's load after salting if all requests are reads, relative to the mean load
  /// without salting. Loads are per unit of node weight. Above 1,000 nodes the metrics lack the
  /// per-node shares, so this is a lower bound; see is_salted_read_load_exact().
  double salted_read_load(const Strategy& strategy) const;
  bool is_salted_read_load_exact() const;
  bool has_salted_keys() const { return metrics["/metrics/salted_keys"] > 0; }

  MetricValues metrics;
  std::shared_ptr<const nlohmann::ordered_json>
      settings;                      ///< the section `lab` of the resolved config
  std::vector<Strategy> strategies;  ///< the compared strategies; empty for other studies
  std::vector<Change> changes;       ///< the cluster changes that the config requests
};

}  // namespace shardsim
