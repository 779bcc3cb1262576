#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/tools/output/data_table.h"
#include "sim/tools/results/metric_labels.h"

// One unit for many values, which a table's header or a chart's axis names once.

namespace shardsim {

struct CommonUnit {
  std::string name{};  ///< "kops/s"; empty for plain numbers
  double factor{1};    ///< converts from the base unit
};

/// The largest unit in which the largest finite value is at least 1.
CommonUnit common_unit(Dimension dimension, std::span<const double> values);

struct UnitlessCells {
  std::string unit{};
  std::vector<std::string> texts{};
};

/// Cells as numbers in one unit, with equal decimals and every known interval: "4.73 ± 0.12". If
/// they have no common unit, each keeps its own.
UnitlessCells without_common_unit(std::span<const TableCell> cells);

}  // namespace shardsim
