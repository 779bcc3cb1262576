#pragma once

#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/output/document.h"
#include "sim/tools/output/placement_results.h"

// What a study of placements was given, and what it assumed.

namespace shardsim {

struct PlacementStudySetup {
  std::vector<std::string> studied;
  std::vector<std::string> assumed;

  Document header(const std::string& name) const;
};

PlacementStudySetup setup_of_placement_study(const Point& point, const PlacementResults& p);

/// The hash functions of a key file's keys: "xxh64", or "xxh64 (modulo, ring), none (range)".
std::string describe_key_hashes(const PlacementResults& results);

/// Empty if every key was placed.
std::string describe_key_sample(const PlacementResults& results);

}  // namespace shardsim
