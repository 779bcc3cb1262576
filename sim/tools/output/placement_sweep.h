#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/tools/output/document.h"
#include "sim/tools/output/placement_summary.h"

namespace shardsim {

/// The results of a sweep of the study `placements`, as `partition` and reports present them.
struct PlacementSweep {
  std::vector<std::string> settings{};             ///< the swept ones, as JSON pointers
  std::vector<std::vector<std::string>> values{};  ///< their texts, by point
  std::vector<PlacementResults> runs{};            ///< by point, and then by seed

  std::size_t seeds() const { return runs.size() / values.size(); }
  /// They refer to `runs`.
  std::vector<PlacementPoint> points() const;
  /// A row for each strategy at each point, with its legend.
  Document table_document() const;
};

}  // namespace shardsim
