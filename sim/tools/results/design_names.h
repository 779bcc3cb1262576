#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/results/ranking.h"

// The short names under which the terminal and reports show designs. A name has only what
// distinguishes its design: a setting that is the same for all designs is left out, and so is a
// parameter of a kind, such as the size of a cache, unless designs of that kind differ in it.

namespace shardsim {

/// What tables and summaries call a design: "front cache", "ring, nodes 20". The values in
/// `conditions` are left out.
std::string design_name(const Selection& values, const Selection& conditions = {});

/// The conditions of a scorecard as the user sets them: "cores 2".
std::string conditions_name(Selection conditions);

/// The value of a setting that a design does not sweep, as JSON text; empty if it is unknown.
using SettingOfDesign = std::function<std::string(std::size_t design, const std::string& setting)>;

/// A swept setting that distinguishes designs. The lists have an entry per design.
struct DesignFactor {
  std::string setting;               ///< its JSON pointer
  std::string title;                 ///< its column heading: "shard key"
  std::vector<std::string> values;   ///< the cells below that heading: "16"; "-" if unset
  std::vector<std::string> phrases;  ///< its part of a name: "salts 16"; empty if not swept there
};

/// The swept settings that tables need: all of them or, if points have names, the name and the
/// settings in which points of one name differ.
std::vector<std::string> distinguishing_settings(std::span<const Selection> points);

/// Names the designs of a ranking, to which it refers.
class DesignNames {
 public:
  explicit DesignNames(const Ranking& ranking, const SettingOfDesign& unswept = {});

  const std::vector<DesignFactor>& factors() const { return factors_; }
  /// The swept settings that the points' own names stand for.
  const std::vector<DesignFactor>& implied_factors() const { return implied_factors_; }
  /// A design's name without the values in `conditions`: "ring, read one replica".
  std::string name(std::size_t design, const Selection& conditions = {}) const;
  /// A design's name among those of its group.
  std::string name_in(const RankedGroup& group, std::size_t design) const;
  /// name_in() as a noun: "sharding by tenant" for "by tenant".
  std::string noun_in(const RankedGroup& group, std::size_t design) const;
  /// noun_in() without the values that the design shares with `other`.
  std::string contrast_in(const RankedGroup& group, std::size_t design, std::size_t other) const;
  /// The name of a group's conditions; empty if it has none.
  std::string conditions_name(const RankedGroup& group) const;
  /// A line for each named design, with the settings in which it differs from the others:
  /// "by customer: partition_by=customer, order_ids=with_shard".
  std::vector<std::string> legend() const;

 private:
  /// The part before ": " that the `name` settings of a group share; empty if there is none.
  std::string shared_prefix(const RankedGroup& group) const;

  const Ranking& ranking_;
  std::vector<DesignFactor> factors_;
  std::vector<DesignFactor> implied_factors_;
};

}  // namespace shardsim
