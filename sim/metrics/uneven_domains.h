#pragma once

#include <span>

#include "sim/cluster/placement.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

struct DomainLoads {
  std::span<const Member> nodes{};   ///< empty unless replicas are spread over constant members
  std::span<const double> busy_s{};  ///< by node
  std::span<const double> capacity_s{};
  Spread spread{};
  std::size_t replicas{};
  double replicated{};  ///< the fraction of the work that all replicas of a key share
  double
      hot_replica_share{};  ///< the fraction of the work that one replica of the hottest key does
};

/// Emits `uneven_regions`, `uneven_zones` or `uneven_racks` if failure domains with different
/// numbers of nodes cause the CPU imbalance. Replicas are spread over domains of any size, so the
/// nodes of the smallest ones saturate first.
void describe_uneven_domains(const DomainLoads& loads, MetricSink& sink);

}  // namespace shardsim
