#pragma once

#include <optional>
#include <span>
#include <vector>

namespace shardsim {

/// The b >= 0 that minimizes |y - x b|^2; nullopt if `x` has no rows. `x` may have at most ten
/// columns.
///
/// Solves the normal equations for every subset of columns and takes the best non-negative
/// solution, which is exact and fast for so few unknowns.
std::optional<std::vector<double>> non_negative_least_squares(
    std::span<const std::vector<double>> x, std::span<const double> y);

/// The columns of `x` that are linearly independent of the earlier ones: the residual of each is at
/// least 5% of its norm.
std::vector<std::size_t> independent_columns(std::span<const std::vector<double>> x);

}  // namespace shardsim
