#include "sim/tools/fit/least_squares.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace shardsim {

namespace {

using DesignMatrix = std::span<const std::vector<double>>;

/// Solves the normal equations for the chosen columns by Gaussian elimination. Nullopt if a
/// column's squared residual against the earlier ones is below `tolerance` times its squared norm.
std::optional<std::vector<double>> least_squares(DesignMatrix x, std::span<const double> y,
                                                 const std::vector<std::size_t>& columns,
                                                 double tolerance = 1e-10) {
  const std::size_t n = columns.size();
  std::vector<std::vector<double>> a(n, std::vector<double>(n + 1));
  for (std::size_t r = 0; r < x.size(); ++r) {
    for (std::size_t i = 0; i < n; ++i) {
      for (std::size_t j = 0; j < n; ++j) a[i][j] += x[r][columns[i]] * x[r][columns[j]];
      a[i][n] += x[r][columns[i]] * y[r];
    }
  }
  for (std::size_t i = 0; i < n; ++i) {
    const double before = a[i][i];
    for (std::size_t k = 0; k < i; ++k) {
      const double factor = a[i][k] / a[k][k];
      for (std::size_t j = k; j <= n; ++j) a[i][j] -= factor * a[k][j];
    }
    if (!(a[i][i] > tolerance * before)) return {};
  }
  std::vector<double> b(n);
  for (std::size_t i = n; i-- > 0;) {
    double residual = a[i][n];
    for (std::size_t j = i + 1; j < n; ++j) residual -= a[i][j] * b[j];
    b[i] = residual / a[i][i];
  }
  return b;
}

}  // namespace

std::optional<std::vector<double>> non_negative_least_squares(DesignMatrix x,
                                                              std::span<const double> y) {
  if (x.empty()) return {};
  const std::size_t width = x[0].size();
  std::optional<std::vector<double>> best;
  double min_squares = 0;
  for (std::size_t choice = 0; choice < std::size_t{1} << width; ++choice) {
    std::vector<std::size_t> columns;
    for (std::size_t i = 0; i < width; ++i) {
      if ((choice >> i) % 2 == 1) columns.push_back(i);
    }
    const auto solved = least_squares(x, y, columns);
    if (!solved || std::ranges::any_of(*solved, [](double b) { return b < 0; })) continue;
    std::vector<double> b(width);
    for (std::size_t i = 0; i < columns.size(); ++i) b[columns[i]] = (*solved)[i];
    double squares = 0;
    for (std::size_t r = 0; r < x.size(); ++r) {
      double residual = y[r];
      for (std::size_t i = 0; i < width; ++i) residual -= x[r][i] * b[i];
      squares += residual * residual;
    }
    if (best && !(squares < min_squares)) continue;
    best = std::move(b);
    min_squares = squares;
  }
  return best;
}

std::vector<std::size_t> independent_columns(DesignMatrix x) {
  const std::vector<double> y(x.size());
  std::vector<std::size_t> found;
  for (std::size_t c = 0; !x.empty() && c < x[0].size(); ++c) {
    found.push_back(c);
    if (!least_squares(x, y, found, 0.05 * 0.05)) found.pop_back();
  }
  return found;
}

}  // namespace shardsim
