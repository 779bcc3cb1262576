#include "sim/tools/fit/least_squares.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace shardsim {

namespace {

using Rows = std::span<const std::vector<double>>;

/// Solves the normal equations for the chosen columns by Gauss' elimination. Nullopt if less than
/// the part `least` of a column's square is no combination of those before it.
std::optional<std::vector<double>> least_squares(Rows x, std::span<const double> y,
                                                 const std::vector<std::size_t>& columns,
                                                 double least = 1e-10) {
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
      const double times = a[i][k] / a[k][k];
      for (std::size_t j = k; j <= n; ++j) a[i][j] -= times * a[k][j];
    }
    if (!(a[i][i] > least * before)) return {};
  }
  std::vector<double> b(n);
  for (std::size_t i = n; i-- > 0;) {
    double rest = a[i][n];
    for (std::size_t j = i + 1; j < n; ++j) rest -= a[i][j] * b[j];
    b[i] = rest / a[i][i];
  }
  return b;
}

}  // namespace

std::optional<std::vector<double>> non_negative_least_squares(Rows x, std::span<const double> y) {
  if (x.empty()) return {};
  const std::size_t numbers = x[0].size();
  std::optional<std::vector<double>> best;
  double least = 0;
  for (std::size_t choice = 0; choice < std::size_t{1} << numbers; ++choice) {
    std::vector<std::size_t> columns;
    for (std::size_t i = 0; i < numbers; ++i) {
      if ((choice >> i) % 2 == 1) columns.push_back(i);
    }
    const auto solved = least_squares(x, y, columns);
    if (!solved || std::ranges::any_of(*solved, [](double b) { return b < 0; })) continue;
    std::vector<double> b(numbers);
    for (std::size_t i = 0; i < columns.size(); ++i) b[columns[i]] = (*solved)[i];
    double squares = 0;
    for (std::size_t r = 0; r < x.size(); ++r) {
      double rest = y[r];
      for (std::size_t i = 0; i < numbers; ++i) rest -= x[r][i] * b[i];
      squares += rest * rest;
    }
    if (best && !(squares < least)) continue;
    best = std::move(b);
    least = squares;
  }
  return best;
}

std::vector<std::size_t> independent_columns(Rows x) {
  const std::vector<double> y(x.size());
  std::vector<std::size_t> found;
  for (std::size_t c = 0; !x.empty() && c < x[0].size(); ++c) {
    found.push_back(c);
    if (!least_squares(x, y, found, 0.05 * 0.05)) found.pop_back();
  }
  return found;
}

}  // namespace shardsim
