#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/tools/assessment/decision.h"
#include "sim/tools/output/document.h"
#include "sim/tools/ranking/ranking.h"
#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

/// A finished sweep with its ranking. It refers to the config and the result.
struct RankedSweep {
  RankedSweep(const ConfigFile& of_config, const SweepResult& result);

  /// The config's first run of a point of the ranking.
  const Point& sweep_point_of_design(std::size_t design) const;
  /// The metrics that the sweep's files must have: those of `show`, all that the summary cites, and
  /// the router cores if a design has routers.
  std::vector<std::string> metrics() const;
  /// The metrics of all columns and harms that the terminal shows.
  std::vector<std::string> metrics_on_screen() const;
  /// The config's own answer if it applies, and otherwise the summary.
  std::string answer() const;
  /// What the terminal shows at this level.
  Decision decision(Verbosity level = Verbosity::normal) const;

  const ConfigFile& config;
  const SweepResult& sweep;
  Ranking ranking;
  RankingSummary summary;  ///< with the released names of designs, for JSON
  mutable std::map<std::size_t, double> unchanged_rates{};  ///< caches unchanged_max_throughput()
};

/// The metrics that runs must keep for RankedSweep::decision().
std::vector<std::string> decision_metrics(const ConfigFile& config);

/// What `run` and `sweep` print of a sweep. `files` says where the results are, and `capacity` is
/// the command that measures max throughput. `level` decides whether a sharding plan is abridged.
Document sweep_document(const RankedSweep& ranked, const std::vector<ConfigWarning>& warnings,
                        const Document& files, const std::string& capacity,
                        Verbosity level = Verbosity::normal);

/// The distinguishing settings, then `metrics`, with the rows in the order of the points. CSV ends
/// with the settings that the points' names stand for.
DataTable sweep_points_table(const RankedSweep& ranked, const std::vector<std::string>& metrics,
                             bool csv);

}  // namespace shardsim
