#pragma once

#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/results/metric_values.h"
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
    std::string metric;   ///< the metric group: "add", "remove" or "reweight"
    std::string action;   ///< the summary label: "Add 1 node"
    std::string title;    ///< the table title: "10 to 11 nodes"
    bool of_one_node{};   ///< one node joins or leaves, so ideally 1/n of the data moves
    bool is_shown{true};  ///< false for a default, if the user has asked for another change
  };

  explicit PlacementResults(const Result& result);

  /// The most loaded node's load after salting if all requests are reads, relative to the mean load
  /// without salting. Loads are per unit of node weight. Above 1,000 nodes the metrics lack the
  /// per-node shares, so this is a lower bound; see has_exact_salted_read_load().
  double max_load_of_salted_reads(const Strategy& strategy) const;
  bool has_exact_salted_read_load() const;
  std::vector<Change> shown_changes() const;
  bool has_salted_keys() const { return metrics["/metrics/salted_keys"] > 0; }
  /// The section `lab` of the resolved config; null for other studies.
  const nlohmann::ordered_json& settings() const { return *settings_; }

  MetricValues metrics;
  std::vector<Strategy> strategies;  ///< the compared strategies; empty for other studies
  std::vector<Change> changes;       ///< the cluster changes that the config requests
  bool has_stated_change{};          ///< the user has asked for one of them

 private:
  std::shared_ptr<const nlohmann::ordered_json> settings_;
};

using NumberFormat = std::string (*)(double);

/// "1.25x".
std::string format_as_multiple(double ratio);

}  // namespace shardsim
