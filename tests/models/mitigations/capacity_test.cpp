// Goal: provisioned capacity throttles exactly when token buckets of the configured sizes would.
// Method: offer evenly spaced requests at known rates and compare with closed forms.
#include "models/mitigations/capacity.h"

#include <gtest/gtest.h>

#include "models/mitigations/mitigation.h"

namespace shardsim {
namespace {

Key key_at(double fraction) {
  return {.hash = static_cast<std::uint64_t>(fraction * 0x1p64), .position = 0};
}

/// A stream of one-unit reads that cycles through `keys`, given as fractions of the hash space.
struct Demand {
  std::vector<double> keys;
  int per_second{};
};

/// The read units that were admitted in the last second, and when a request was first throttled.
struct DemandOutcome {
  std::vector<int> last;  ///< read units admitted in the last second, per Demand
  double first_throttled{-1};
};

DemandOutcome offer_demand(Capacity& capacity, const std::vector<Demand>& demands,
                           int total_seconds) {
  constexpr int kTicks = 10'000;  // ticks per second
  DemandOutcome served{.last = std::vector<int>(demands.size())};
  for (int tick = 0; tick < total_seconds * kTicks; ++tick) {
    const Time now = kStart + 100us * tick;
    for (std::size_t d = 0; d < demands.size(); ++d) {
      const int every = kTicks / demands[d].per_second;
      if (tick % every != 0) continue;
      const auto& keys = demands[d].keys;
      const Key key = key_at(keys[static_cast<std::size_t>(tick / every) % keys.size()]);
      const bool admitted =
          capacity.try_consume_capacity_units(key, {.reads = 1, .writes = 0}, now);
      if (!admitted && served.first_throttled < 0) served.first_throttled = seconds(now - kStart);
      served.last[d] += admitted && tick >= (total_seconds - 1) * kTicks ? 1 : 0;
    }
  }
  return served;
}

/// A placeholder for MitigationInput::next; capacity rules never forward requests.
class UnusedRouterStep final : public RouterStep {
 public:
  void serve(const Attempt&, Join<Reply>::Branch) override {}
};

class CapacityWithRules {
 public:
  CapacityWithRules(const CapacityConfig& config, const std::vector<const MitigationKind*>& kinds)
      : capacity(config) {
    for (const MitigationKind* kind : kinds) {
      factories_.push_back(kind->make());
      rules_.push_back(factories_.back()->build({.simulation = simulation_,
                                                 .next = path_,
                                                 .counters = counters_,
                                                 .operations = {},
                                                 .zones = 1,
                                                 .seed = 1,
                                                 .capacity = &capacity}));
      capacity.add(*rules_.back()->rule());
    }
  }
  Capacity capacity;

 private:
  Simulation simulation_;
  RunCounters counters_;
  UnusedRouterStep path_;
  std::vector<std::unique_ptr<MitigationFactory>> factories_;
  std::vector<std::unique_ptr<Mitigation>> rules_;
};

CapacityConfig table_config(double units, std::uint32_t partitions) {
  return {.read_units = Rate{units},
          .write_units = Rate{100},
          .consistent_reads = true,
          .partitions = partitions,
          .burst = 1s,
          .saved = 0s,
          .partition_read_units = Rate{1e6},
          .partition_write_units = Rate{1e6}};
}

TEST(Capacity, BurstCreditDrainsAtTheExcessRate) {
  // The credit is 300 s * 100 units/s. Consuming 400/s against a refill of 100/s drains it in 100
  // s.
  CapacityConfig config = table_config(100, 1);
  config.burst = 300s;
  config.saved = 300s;
  Capacity capacity{config};
  const DemandOutcome served = offer_demand(capacity, {{{0.3}, 400}}, 120);
  EXPECT_NEAR(served.first_throttled, 100, 0.01);
  EXPECT_NEAR(served.last[0], 100, 1) << "then only the refill rate";
}

TEST(Capacity, ThrottlesImmediatelyWithoutBurstCredit) {
  Capacity capacity{table_config(100, 1)};
  EXPECT_LT(offer_demand(capacity, {{{0.3}, 400}}, 5).first_throttled, 0.01);
}

TEST(Capacity, SplittingTableQuotaOverTwoPartitionsThrottlesAHotKeyAtHalfOfIt) {
  Capacity whole{table_config(1000, 1)};
  Capacity halves{table_config(1000, 2)};
  const std::vector<Demand> hot{{{0.1}, 625}};
  EXPECT_NEAR(offer_demand(whole, hot, 10).last[0], 625, 1);
  EXPECT_NEAR(offer_demand(halves, hot, 10).last[0], 500, 1);
  EXPECT_LE(whole.counters().throttled_while_underused, 1u)
      << "only the first request, at an empty bucket";
  // The table left 375 units unused in each whole second. The last second is not over, so it does
  // not count.
  EXPECT_NEAR(static_cast<double>(halves.counters().throttled_while_underused), 9 * 125, 10);
}

TEST(Capacity, ReadsAndWritesHaveSeparateBudgets) {
  Capacity capacity{table_config(1000, 1)};
  int written = 0;
  for (int i = 0; i < 1000; ++i) {
    written += capacity.try_consume_capacity_units(key_at(0.5), {.reads = 0, .writes = 1},
                                                   kStart + 1ms * i)
                   ? 1
                   : 0;
    EXPECT_TRUE(i == 0 || capacity.try_consume_capacity_units(
                              key_at(0.5), {.reads = 0.5, .writes = 0}, kStart + 1ms * i));
  }
  EXPECT_NEAR(written, 100, 1);
}

TEST(Capacity, CapacityUnitsRoundUpToWholePages) {
  EXPECT_EQ(Capacity::read_units(Bytes{0}), 1);
  EXPECT_EQ(Capacity::read_units(Bytes{4096}), 1);
  EXPECT_EQ(Capacity::read_units(Bytes{4097}), 2);
  EXPECT_EQ(Capacity::read_units(Bytes{4096}, false), 0.5) << "DynamoDB: eventually consistent";
  EXPECT_EQ(Capacity::read_units(Bytes{4097}, false), 1);
  EXPECT_EQ(Capacity::write_units(Bytes{1024}), 1);
  EXPECT_EQ(Capacity::write_units(Bytes{10'000}), 10);
}

TEST(AdaptiveCapacity, HotPartitionBorrowsOnlyUnusedThroughputQuota) {
  {
    CapacityWithRules with_rules{table_config(1000, 2), {&mitigation::adaptive_capacity}};
    EXPECT_NEAR(offer_demand(with_rules.capacity, {{{0.1}, 625}}, 10).last[0], 625, 2)
        << "the table has spare quota";
  }
  {
    // Demand is 1,000 and 250 against a quota of 1,000: the hot half gets its own 500 plus the
    // other half's unused 250.
    CapacityWithRules with_rules{table_config(1000, 2), {&mitigation::adaptive_capacity}};
    const DemandOutcome served =
        offer_demand(with_rules.capacity, {{{0.1}, 1000}, {{0.9}, 250}}, 10);
    EXPECT_NEAR(served.last[0], 750, 2);
    EXPECT_NEAR(served.last[1], 250, 1);
  }
  {
    CapacityConfig config = table_config(1000, 2);
    config.partition_read_units = Rate{600};
    CapacityWithRules with_rules{config, {&mitigation::adaptive_capacity}};
    EXPECT_NEAR(offer_demand(with_rules.capacity, {{{0.1}, 1000}}, 10).last[0], 600, 1)
        << "capped by the partition limit";
  }
}

TEST(SplitForHeat, SplittingHelpsSeveralHotKeysButNotASingleOne) {
  CapacityConfig config = table_config(4000, 1);
  config.partition_read_units = Rate{550};
  const std::vector<Demand> many{{{0.1, 0.6}, 1000}};
  const std::vector<Demand> one{{{0.1}, 1000}};
  Capacity unsplit{config};
  EXPECT_NEAR(offer_demand(unsplit, many, 20).last[0], 550, 1);
  CapacityWithRules of_many{config, {&mitigation::split_for_heat}};
  EXPECT_NEAR(offer_demand(of_many.capacity, many, 20).last[0], 1000, 1);
  EXPECT_EQ(of_many.capacity.partition_budgets().size(), 2u);
  CapacityWithRules of_one{config, {&mitigation::split_for_heat}};
  EXPECT_NEAR(offer_demand(of_one.capacity, one, 20).last[0], 550, 1);
  EXPECT_EQ(of_one.capacity.partition_budgets().size(), 1u) << "ATC 2022, section 4.4";
  // The same hot key, plus 200 requests/s for other keys.
  CapacityWithRules of_one_and_more{config, {&mitigation::split_for_heat}};
  offer_demand(of_one_and_more.capacity, {{{0.1}, 1000}, {{0.2, 0.4, 0.6, 0.8}, 200}}, 20);
  EXPECT_EQ(of_one_and_more.capacity.partition_budgets().size(), 1u);
}

TEST(SplitForHeat, SplitHalvesPartitionThroughputQuotaWithoutAdaptiveCapacity) {
  // Two adjacent hot keys request the table's whole quota of 1,000; the partition limit is 600.
  CapacityConfig config = table_config(1000, 1);
  config.partition_read_units = Rate{600};
  const std::vector<Demand> hot{{{0.1, 0.11}, 1000}};
  CapacityWithRules alone{config, {&mitigation::split_for_heat}};
  EXPECT_LE(offer_demand(alone.capacity, hot, 12).last[0], 501);
  CapacityWithRules both{config, {&mitigation::adaptive_capacity, &mitigation::split_for_heat}};
  EXPECT_GE(offer_demand(both.capacity, hot, 12).last[0], 590);
}

}  // namespace
}  // namespace shardsim
