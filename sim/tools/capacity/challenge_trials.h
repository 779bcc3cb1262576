#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "sim/tools/capacity/capacity.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/scorecard/runs/cell_config.h"
#include "sim/tools/search/limit_search.h"

namespace shardsim {

inline constexpr const char* kCacheCountSetting = "/store/caches/count";

/// Whether `capacity` only estimates the sizes with headroom, and seeks no bare minimum.
inline bool is_quick_sizing(const ConfigFile& config, const CapacityOptions& options) {
  return config.notes.is_quick && options.rate;
}

/// Tests the loads of one design by the runs of its scorecard. Each run reads the config again, so
/// that changes relative to the rate or the nodes follow them.
class ChallengeTrials {
 public:
  /// `point` is the design's first. `after_run` is called in the search's thread. Throws UsageError
  /// if the config has no arrival rate to vary.
  ChallengeTrials(const ConfigFile& config, std::size_t point, const CapacityOptions& options,
                  std::function<void()> after_run);

  /// Makes a search use these trials, which must then stay in place.
  void attach_to(LimitSearch& search);
  /// The configured rate, without what a challenge adds.
  double configured_rate() const { return rate_.per_s; }
  const std::vector<ChallengeTrial>& finished() const { return finished_; }
  /// The flag_metrics() of a passed run, with the worst harms of all runs at its load.
  MetricValues harms_at(const LoadOutcome& passed) const;
  const std::vector<std::string>& challenges() const { return challenges_; }
  /// A trial of size_with_headroom(). `caches` is 0 for the config's count.
  LoadOutcome run_for_sizing(std::size_t test, double nodes, std::uint32_t caches,
                             const RunOptions& options);
  ConfigFile config_at(const ChallengeTrial& trial, std::uint32_t caches) const;

 private:
  /// Runs a test of ChallengeTests, unless it has run before.
  /// With `may_screen`, a conclusive short run suffices.
  const LoadOutcome& outcome_of(std::size_t test, double load, std::uint32_t caches,
                                const RunOptions& options, bool may_screen);
  const LoadOutcome& record(std::size_t test, const LoadOutcome& outcome);
  ChallengeTrial trial_of(std::size_t test, double load) const;
  LoadOutcome run(std::size_t test, double load, const RunOptions& options);
  bool is_lighter_load_useless(const LoadOutcome& failed) const;

  const ConfigFile& config_;
  const CapacityOptions& options_;
  const bool is_quick_{is_quick_sizing(config_, options_)};
  std::function<void()> after_run_;
  Selection design_;
  std::vector<std::string> challenges_;  ///< in the order of their first runs
  ScalableRate rate_;
  double first_load_{};
  std::vector<ChallengeTrial> finished_;
  std::vector<MetricValues> harms_;  ///< the flag_metrics() of each of `finished_`
  std::map<std::tuple<std::size_t, double, std::uint32_t>, LoadOutcome> outcomes_;
};

}  // namespace shardsim
