#pragma once

#include "models/store/store_config.h"
#include "sim/cluster/system_kind.h"

namespace shardsim {

/// Compatibility stub for programs that override SystemFactory::costs(). The values are unused: a
/// pilot run estimates node utilization (sim/scenario/pilot.h).
class TableCosts {
 public:
  TableCosts(const StoreConfig&, const ClusterConfig&, Bytes, bool = false) {}
  OperationCost get(double = 1) const { return {}; }
  OperationCost put(double = 1) const { return {}; }
  OperationCost multi_get(double) const { return {}; }
  OperationCost multi_put(double) const { return {}; }
  OperationCost scan_each(double, double) const { return {}; }
  OperationCost scan(double, double) const { return {}; }
  OperationCost both(const OperationCost&, const OperationCost&) const { return {}; }
  static OperationCost times(double, const OperationCost&) { return {}; }
  double parts_of_all() const { return 1; }
};

}  // namespace shardsim
