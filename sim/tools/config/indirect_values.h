#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// A quantity that differs between the points of a sweep although the sweep does not name it.
struct IndirectValue {
  std::string_view setting{};
  std::string_view title{};
  std::vector<double> values{};  ///< by point; NaN where it does not apply
};

/// Those of these points: what shorthands expand to, and the system's derived quantities.
std::vector<IndirectValue> indirect_values(const ConfigFile& config,
                                           const std::vector<const Point*>& points);

}  // namespace shardsim
