#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/metrics/resource_kinds.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

/// The one quantity that says how hard a challenge is.
struct ChallengeStrength {
  enum class Unit : std::uint8_t { number, share, per_s };
  std::string name{};     ///< for --set; empty if the challenge declares no strength
  std::string meaning{};  ///< "the largest customer has {} of the requests"
  double value{};
  Unit unit{};
  bool is_of_workload{};
  /// "huge_customers=50% (6.00k ops/s)", or what a user's challenge without a strength changes.
  std::string text{};
  bool is_assumed_hot_key{};  ///< it is the heat of one key, which only a built-in problem assumes

  /// "50%", which --set accepts.
  std::string value_text() const;
  std::string assignment() const { return name + "=" + value_text(); }
  /// `meaning` with the value, after a `qualifier` such as "up to ".
  std::string clause(const std::string& qualifier = {}) const;
};

/// Up to where a design keeps its headroom. Each value is from full runs that held.
struct BreakingPoint {
  Selection design{};
  std::vector<ChallengeStrength> strengths{};  ///< all must apply; empty if none were found
  std::uint32_t cores{};  ///< per node, instead of weaker challenges; 0 if cores do not help
  bool is_lower_bound{};  ///< no higher strength has failed
  /// The records per write with which it has headroom in every challenge as given; 0 if the
  /// system's usual batches do not help.
  std::uint32_t write_batch{};
  std::uint32_t failed_write_batch{};  ///< the usual batch, if it was tried and does not suffice
  std::string failed_with_batches{};   ///< the first challenge without headroom in that case
};

/// The recommended design in two of its challenges at once.
struct HotKeyInOutage {
  std::string hot_key{};  ///< the name of a challenge, as is `outage`
  std::string outage{};
  std::string failure{};  ///< empty if it holds
};

/// The load beyond which more nodes no longer give a design its headroom.
struct GrowthLimit {
  Selection design{};
  double load_factor{};   ///< a multiple of today's load
  std::uint32_t nodes{};  ///< on which it was measured
  std::string challenge{};
  ResourceKind resource{};
  bool is_on_every_node{};  ///< the nodes share that demand evenly, so its cause is no hot key
  bool is_lower_bound{};    ///< caches or coalescing save more at a higher load
  std::uint32_t failing_nodes{};  ///< a size on which it fails even at today's load; usually 0
  std::string obstacle{};         ///< why `nodes` are invalid; then the limit is unknown
};

}  // namespace shardsim
