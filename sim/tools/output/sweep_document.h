#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/tools/output/decision.h"
#include "sim/tools/output/document.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/runs/assessment.h"
#include "sim/tools/runs/sweep_result.h"

namespace shardsim {

/// A finished sweep with its assessment. It refers to the config and the result.
struct RankedSweep : Assessment {
  /// `predicted` is from config_warnings().
  RankedSweep(const ConfigFile& of_config, const SweepResult& result,
              std::vector<ConfigWarning> predicted = {});

  /// The config's first run of a point of the ranking.
  const Point& sweep_point_of_design(std::size_t design) const;
  /// The worst cell of the first scorecard's chosen design; null without one.
  const MetricValues* deciding_run() const;
  /// The metrics that summary.json compares: those of `show` or the featured ones, all that the
  /// summary cites, and the router cores if a design has routers.
  std::vector<std::string> metrics() const;
  /// Those of featured_metrics_of() that some point has.
  std::vector<std::string> featured_metrics() const;
  /// The metrics that follow the summary in CSV: those that the config shows or ranks by.
  std::vector<std::string> csv_metrics() const;
  /// The config's own answer if it applies, and otherwise the summary.
  std::string answer() const;
  /// What the terminal shows at this level.
  Decision decision(Verbosity level = Verbosity::normal) const;

  const ConfigFile& config;
  const SweepResult& sweep;
  RankingSummary summary;                                   ///< its lines without the tables
  mutable std::map<std::size_t, double> unchanged_rates{};  ///< caches unchanged_max_throughput()
};

/// What a sweep shows unless its config has `show`: the FeaturedMetrics of its system, or the main
/// metric of a study that names no other. Runs may lack some of them.
std::vector<std::string> featured_metrics_of(const ConfigFile& config);

/// The names of the operations that write.
std::vector<std::string> write_operations_of(const ConfigFile& config);

/// The metrics that runs must keep for RankedSweep::decision().
std::vector<std::string> decision_metrics(const ConfigFile& config);

/// What `run` and `sweep` print of a sweep. `files` says where the results are, and `capacity` is
/// the command that measures max throughput. `level` decides whether a sharding plan is abridged.
Document sweep_document(const RankedSweep& ranked, const Document& files,
                        const std::string& capacity, Verbosity level = Verbosity::normal);

/// The distinguishing settings, then `metrics`, with the rows in the order of the points.
DataTable sweep_points_table(const RankedSweep& ranked, const std::vector<std::string>& metrics);

}  // namespace shardsim
