#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace shardsim {

/// Load imbalance statistics. `x` is a node's load divided by its weight, e.g. busy time over
/// capacity. The mean of x is total load over total weight; cv, gini and jain are weighted too. The
/// ratios are NaN if there is no load, and p99_over_p50 is also NaN if the median is 0.
struct Imbalance {
  double mean{};  ///< mean load per unit of node weight
  double max_over_mean{};
  /// Coefficient of variation of the load per unit of weight: the standard deviation (population
  /// form) over the mean.
  double cv{};
  /// Gini coefficient: 0 if the load is even, close to 1 if all is on one node.
  double gini{};
  /// Jain's fairness index, 1 / (1 + cv^2): 1 if the load is even, close to 1/n if all is on one of
  /// n nodes.
  double jain{};
  /// The ratio of the p99 to the median node load per unit of weight, unweighted and by nearest
  /// rank.
  double p99_over_p50{};
  struct Hot {
    std::size_t index{};
    double x{};
    double share{};  ///< fraction of the total load
  };
  /// Up to ten nodes with the highest load per unit of weight, in descending order; ties go to the
  /// lower index.
  std::vector<Hot> hottest;
};

/// Computes the imbalance of `loads` in O(n log n). `weights` has the same length, or is empty if
/// all weights are 1. Nodes of weight 0 are ignored.
Imbalance imbalance(std::span<const double> loads, std::span<const double> weights = {});

}  // namespace shardsim
