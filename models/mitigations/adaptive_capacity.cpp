#include <algorithm>

#include "models/mitigations/capacity.h"
#include "models/mitigations/mitigation.h"

namespace shardsim::mitigation {

namespace {

struct AdaptiveCapacitySettings {
  void describe([[maybe_unused]] Fields& settings) {}
};

/// Lends unused quota to throttled partitions. Boosts are recomputed every second, in proportion to
/// each partition's deficit in the last second. It never lends more than was unused, so the table
/// stays within its quota and each partition within its hardware limit.
class AdaptiveCapacity final : public Mitigation, public CapacityRule {
 public:
  AdaptiveCapacity(const AdaptiveCapacitySettings&, const MitigationInput& input)
      : Mitigation(input), limits_(input.capacity->config()) {}

  CapacityRule* rule() override { return this; }
  bool lends_quota() const override { return true; }
  void round(std::vector<Budget>& partition_budgets) override {
    const bool reads = lend_unused_capacity(partition_budgets, &CapacityUnits::reads,
                                            limits_.partition_read_units);
    const bool writes = lend_unused_capacity(partition_budgets, &CapacityUnits::writes,
                                             limits_.partition_write_units);
    counters_.acted += reads || writes ? 1 : 0;
  }

 private:
  static bool lend_unused_capacity(std::vector<Budget>& budgets,
                                   double CapacityUnits::* read_or_write_units,
                                   Rate partition_limit) {
    const auto deficit = [&](const Budget& b) {
      return std::max(0.0, std::min(b.wanted.*read_or_write_units, partition_limit.per_second) -
                               b.quota.*read_or_write_units);
    };
    double spare = 0;
    double total_deficit = 0;
    for (const Budget& b : budgets) {
      spare += std::max(0.0, b.quota.*read_or_write_units - b.wanted.*read_or_write_units);
      total_deficit += deficit(b);
    }
    const double granted = total_deficit > 0 ? std::min(1.0, spare / total_deficit) : 0;
    for (Budget& b : budgets) b.boost.*read_or_write_units = deficit(b) * granted;
    return granted > 0;
  }

  const CapacityConfig& limits_;
};

}  // namespace

const MitigationKind adaptive_capacity{
    .name = "adaptive_capacity",
    .summary = "throttled partitions borrow the unused quota of the table's other partitions",
    .source = "Elhemali et al., Amazon DynamoDB, USENIX ATC 2022, section 4.2",
    .seam = MitigationSeam::capacity,
    .make = &MitigationFactoryOf<AdaptiveCapacitySettings, AdaptiveCapacity>::make,
};

}  // namespace shardsim::mitigation
