#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/tools/search/capacity.h"
#include "sim/tools/search/max_rate.h"

namespace shardsim {

/// The searches of `capacity` for one design: for its max throughput, or for its fewest nodes.
class DesignCapacity {
 public:
  /// `point` is the design's first. `after_full_trial` is called in the thread of a search.
  DesignCapacity(const ConfigFile& config, std::size_t point, const CapacityOptions& options,
                 std::function<void()> after_full_trial);

  /// Call it first, and result() last.
  void search(const RunOptions& options);
  /// For each further one of the ranking_seeds(). These calls may run at the same time.
  void search_later_seed(std::uint32_t seed, const RunOptions& options);
  SustainedLoad result(const RunOptions& options);

  const SearchedDesign& design() const { return design_; }
  /// The seeds that get a max throughput each.
  std::uint32_t ranking_seeds() const { return static_cast<std::uint32_t>(by_seed_.size()); }
  const MeasuredThroughput& under_first_seed() const { return by_seed_[0].found; }
  /// That of the trials of a size: 0 if they keep the config's load.
  double sized_rate() const;
  double events() const { return events_; }

 private:
  TrialTerms terms(const RunOptions& options);
  SearchGoal goal() const;
  SearchGoal goal_with_headroom() const;
  MaxRate search_rate(std::uint32_t seed, const RunOptions& options);
  double limit_of_other_checks(const LoadOutcome& failed, const RunOptions& options) const;
  void search_size(const RunOptions& options);
  SearchAxis size_axis() const;
  Bracket find_minimum(AxisOutcomes& store) const;
  void describe_sized_cluster();
  void describe_limit(const Bracket& found);
  void describe_load_margin(const LoadOutcome& passed);
  void estimate_nodes_needed_if_balanced();
  MetricValues harms_at(const LoadOutcome& passed) const;

  const ConfigFile& config_;
  const Point& point_;
  const CapacityOptions& options_;
  std::function<void()> after_full_trial_;
  SearchedDesign design_;
  std::vector<MaxRate> by_seed_;
  std::vector<LoadOutcome> finished_;  ///< like SustainedLoad::trials, with their flag_metrics()
  SustainedLoad result_;
  double events_{};
};

/// The smallest valid cluster that survives this failure.
std::uint32_t min_cluster_size(const SearchedDesign& design, const Spare& spare);

}  // namespace shardsim
