#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "sim/tools/capacity/capacity.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/scorecard/runs/cell_config.h"
#include "sim/tools/search/find_limit.h"

namespace shardsim {

inline constexpr const char* kCacheCountSetting = "/store/caches/count";

/// Whether `capacity` confirms less of a size with headroom, and seeks no bare minimum.
inline bool is_quick_sizing(const ConfigFile& config, const CapacityOptions& options) {
  return config.notes.is_quick && options.rate;
}

/// Tests the rates or sizes of one design by the runs of its scorecard. Each run reads the config
/// again, so that changes and defaults relative to the rate or the nodes follow them.
class ChallengeTrials {
 public:
  /// `point` is the design's first. `after_run` is called in the search's thread. Throws UsageError
  /// if the config has no arrival rate to vary.
  ChallengeTrials(const ConfigFile& config, std::size_t point, const CapacityOptions& options,
                  std::function<void(bool is_short)> after_run);

  /// The configured rate, without what a challenge adds.
  double configured_rate() const { return rate_.per_s; }
  /// By test. Sizing includes those that the configured cluster is too small for.
  const std::vector<std::string>& challenges() const { return challenges_; }
  /// Whether the config is valid on this many nodes, in the first challenge.
  bool is_valid_size(double nodes) const;
  /// `caches` is 0 for the config's count. Throws UsageError if the first trial's config is invalid
  /// at another rate, or at the configured size.
  LoadOutcome run(const TrialRequest& request, std::uint32_t caches, const RunOptions& options);
  const std::vector<ChallengeTrial>& finished() const { return finished_; }
  /// The flag_metrics() of a passed run, with the worst harms of all full runs that pass at its
  /// load, or with headroom.
  MetricValues harms_at(const LoadOutcome& passed) const;
  ConfigFile config_at(const ChallengeTrial& trial, std::uint32_t caches) const;

 private:
  SweepValues settings_at(double load, std::uint32_t caches) const;
  bool is_hopeless(const LoadOutcome& failed) const;

  const ConfigFile& config_;
  const CapacityOptions& options_;
  std::function<void(bool is_short)> after_run_;
  Selection design_;
  std::uint32_t configured_nodes_{};
  std::vector<std::string> challenges_;  ///< in the order of their first runs
  ScalableRate rate_;
  std::vector<ChallengeTrial> finished_;
  std::vector<MetricValues> harms_;  ///< the flag_metrics() of each of `finished_`
};

}  // namespace shardsim
