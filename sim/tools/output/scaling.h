#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/tools/output/data_table.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/ranking.h"

namespace shardsim {

/// One design at every swept cluster size.
struct ScalingSeries {
  std::string name;
  std::vector<std::size_t> points;  ///< indices into Ranking::points, by ascending size
};

/// The designs of a sweep over the number of nodes that is ranked by max throughput.
struct Scaling {
  std::string setting{};  ///< the swept size
  std::vector<double> sizes{};
  std::vector<ScalingSeries> series{};  ///< the best at the largest size first
};

/// A workload setting with one value per size, such as a zipped key count, grows with the cluster
/// and so distinguishes no series. There are no series unless each has a point at every size.
Scaling scaling_of(const Ranking& ranking, const DesignNames& names);

/// A row per series. Its *efficiency* is the max throughput per node at the largest size over that
/// at the smallest, and its bottleneck is what lowers that ratio most between the two largest.
DataTable scaling_table(const Ranking& ranking, const Scaling& scaling);

}  // namespace shardsim
