#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/tools/config/challenges.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Fits designs and challenges to the user's product and cluster while their points are read, and
/// states each change in ConfigFile::notes. docs/challenges.md has the rules. Nothing here reads a
/// file or catches an exception.
class ProblemFit {
 public:
  ProblemFit(ConfigFile& config, const std::vector<NamedChallenge>& challenges)
      : config_(config), challenges_(challenges) {}

  /// False if the design's `values` choose a placement that the product or a shard list rules out,
  /// unless the user has selected the design. `point` is the config with these values.
  bool admit_design(const JsonValue& point, const SweepValues& values, bool is_selected);
  /// Gives a built-in design the product's kind of global index. finish() leaves out a design whose
  /// requests the product can serve only by scanning the table, unless the user has selected it.
  void fit_to_data_model(Point& point, ReadScenario& read, bool is_selected);
  /// Lets the time to adapt cover a failover. `read` is the point's scenario, without errors.
  void allow_for_failover(Point& point, ReadScenario& read);
  /// See place_window().
  void place_window_of(Point& point, ReadScenario& read);
  /// False if the cluster cannot face the point's challenge.
  bool admit_challenge(const Point& point, const Scenario& scenario);
  /// Notes whether the point's challenge applies to its design, and what its reads guarantee.
  void note_read_guarantees(const Point& point, const Scenario& scenario);
  /// Notes whether the point's challenge is a common one, and whether it states its own times.
  void note_kind_of_challenge(const Point& point);
  /// Call it after the last point. It is an error if no point remains, or if only some clusters of
  /// a sweep can face a challenge.
  void finish(std::vector<Problem>& errors);

 private:
  bool has_fixed_time_to_adapt(const Point& point, const Scenario& scenario) const;

  ConfigFile& config_;
  const std::vector<NamedChallenge>& challenges_;
  std::map<std::string, std::string> impossible_;  ///< the reason, by challenge
  /// The quoted names of the designs that a product lacks, by the reason.
  std::map<std::string, std::vector<std::string>> unavailable_;
  bool runs_unavailable_{};
  std::set<Selection> unserved_designs_;
  std::vector<std::string> lengthened_;  ///< the quoted names of challenges
  std::set<Duration> times_to_adapt_;
};

}  // namespace shardsim
