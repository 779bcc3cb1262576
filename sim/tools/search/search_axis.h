#pragma once

#include <cstdint>
#include <vector>

namespace shardsim {

/// The values among which a search chooses. They do not depend on where it starts.
struct SearchAxis {
  std::vector<double> values{};  ///< ascending, above 0, and not empty
  bool is_capacity{};            ///< a higher value is easier, as with nodes; otherwise harder
  double first{};                ///< the first run has this value, or the next easier one
  /// A value that is worth a run before the search gives up for lack of progress; 0 for none.
  double last_resort{};
};

/// The multiples of `unit` from `min` to `max`, both rounded up. Neighbors are one unit or at most
/// `tolerance` apart. It starts at the fewest.
SearchAxis count_axis(double min, double max, std::uint32_t unit, double tolerance);

/// Whole rates of three digits, as they are printed, from 1/s to `max`.
SearchAxis rate_axis(double first, double max, double tolerance);

/// Rates of three digits, up to a thousand times above and below `edge`, which is the first. The
/// next higher one is at least `gap` times that.
SearchAxis rate_axis_with_gap(double edge, double gap, double tolerance);

/// The round values from a hundredth of a strength to four times it, and that strength.
SearchAxis strength_axis(double given);

/// Adds a value, and starts there.
void start_axis_at(SearchAxis& axis, double value);

}  // namespace shardsim
