#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/terminal.h"

namespace shardsim {

/// Latency over load of one operation, as it was predicted and as it was measured.
struct MeasuredFigure {
  /// A latency that is not known is NaN.
  struct Load {
    double rate_per_s{};
    double p50_us{};
    double p99_us{};
  };
  std::string operation{};
  std::vector<Load> predicted{};  ///< in the order of the rates
  std::vector<Load> measured{};
};

/// Draws lines for the predictions and points for the measurements. The text is empty if fewer than
/// two loads were simulated, or no latency was measured.
std::string measured_chart(const MeasuredFigure& figure, const Terminal& terminal);

/// A file of which `report` draws the same, with all operations in one figure.
std::string measured_report_file(const std::vector<MeasuredFigure>& figures,
                                 const std::string& name);

}  // namespace shardsim
