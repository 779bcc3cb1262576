#pragma once

#include <optional>
#include <span>
#include <vector>

namespace shardsim {

/// The numbers b, none negative, for which the squares of `y - x b` add up to the least. Each row
/// of `x` has as many numbers as there are unknowns, at most ten. Nullopt if there is no row.
///
/// It solves the normal equations for every choice of unknowns that are not 0, and takes the best
/// of the solutions that are allowed. That is exact, and quick for so few unknowns.
std::optional<std::vector<double>> non_negative_least_squares(
    std::span<const std::vector<double>> x, std::span<const double> y);

/// The columns of `x` that are determined beside those before them: at least a twentieth of each
/// one's length is no combination of the others.
std::vector<std::size_t> independent_columns(std::span<const std::vector<double>> x);

}  // namespace shardsim
