#include <algorithm>

#include "models/mitigations/capacity.h"
#include "models/mitigations/mitigation.h"

namespace shardsim::mitigation {

namespace {

struct AdaptiveCapacitySettings {
  void describe(Fields&) {}
};

/// Lends the unused quota of some partitions to those that were throttled. It does so anew each
/// second, in proportion to the units that each lacked in the last second. It never lends more than
/// was unused, so the table stays within its own quota, and each partition within the limit of its
/// hardware.
class AdaptiveCapacity final : public Mitigation, public CapacityRule {
 public:
  AdaptiveCapacity(const AdaptiveCapacitySettings&, const MitigationInput& input)
      : Mitigation(input), most_(input.capacity->config()) {}

  CapacityRule* rule() override { return this; }
  void round(std::vector<Budget>& budgets) override {
    const bool reads = lend(budgets, &CapacityUnits::reads, most_.partition_read_units);
    const bool writes = lend(budgets, &CapacityUnits::writes, most_.partition_write_units);
    counters_.acted += reads || writes ? 1 : 0;
  }

 private:
  static bool lend(std::vector<Budget>& budgets, double CapacityUnits::*kind, Rate most) {
    const auto lacking = [&](const Budget& b) {
      return std::max(0.0, std::min(b.wanted.*kind, most.per_second) - b.quota.*kind);
    };
    double spare = 0;
    double lacked = 0;
    for (const Budget& b : budgets) {
      spare += std::max(0.0, b.quota.*kind - b.wanted.*kind);
      lacked += lacking(b);
    }
    const double part = lacked > 0 ? std::min(1.0, spare / lacked) : 0;
    for (Budget& b : budgets) b.boost.*kind = lacking(b) * part;
    return part > 0;
  }

  const CapacityConfig& most_;
};

}  // namespace

const MitigationKind adaptive_capacity{
    .name = "adaptive_capacity",
    .summary = "partitions that are throttled use what the table's others leave of their quotas",
    .source = "Elhemali et al., Amazon DynamoDB, USENIX ATC 2022, section 4.2",
    .seam = MitigationSeam::capacity,
    .make = &MitigationFactoryOf<AdaptiveCapacitySettings, AdaptiveCapacity>::make,
};

}  // namespace shardsim::mitigation
