#include "models/mitigations/capacity.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/engine/check.h"

namespace shardsim {

namespace {

constexpr Duration kCapacityRound{1'000'000'000};

CapacityUnits elementwise_min_capacity_units(const CapacityUnits& a, const CapacityUnits& b) {
  return {std::min(a.reads, b.reads), std::min(a.writes, b.writes)};
}
bool has_units_for(const CapacityUnits& available, const CapacityUnits& cost) {
  return (cost.reads == 0 || available.reads > 0) && (cost.writes == 0 || available.writes > 0);
}
CapacityUnits subtract_units(const CapacityUnits& available, const CapacityUnits& cost) {
  return {available.reads - cost.reads, available.writes - cost.writes};
}

}  // namespace

void CapacityConfig::describe(Fields& settings) {
  settings.field(
      "read_units", read_units,
      "Provisioned read units per second for the whole table; a read costs half a unit per 4 "
      "KiB, or one with ./consistent_reads.");
  settings.field(
      "write_units", write_units,
      "Provisioned write units per second for the whole table; a write costs one unit per 1 KiB.");
  settings.field("consistent_reads", consistent_reads,
                 "Reads are strongly consistent and cost twice the units.");
  settings.field("partitions", partitions,
                 "Number of equal hash ranges among which the table's units are divided.",
                 {1, 1'000'000});
  settings.field("burst", burst, "Burst capacity: how long a partition retains unused units.",
                 {Duration{1'000'000'000}, Duration{std::int64_t{86'400} * 1'000'000'000}});
  settings.field("saved", saved, "Burst capacity at the start of the run, as time spent idle.");
  settings.field("partition_read_units", partition_read_units,
                 "Max read units per second of one partition, regardless of its quota.");
  settings.field("partition_write_units", partition_write_units,
                 "Max write units per second of one partition, regardless of its quota.");
  if (saved > burst) {
    settings.objection(
        "saved",
        fmt::format("a partition retains unused units for only {}s (./burst); use at most that",
                    seconds(burst)));
  }
}

Capacity::Capacity(const CapacityConfig& config)
    : config_(config), second_ends_(kStart + kCapacityRound) {
  const CapacityUnits quota =
      CapacityUnits{config.read_units.per_second, config.write_units.per_second} *
      (1.0 / config.partitions);
  const std::uint64_t width = UINT64_MAX / config.partitions;
  for (std::uint32_t i = 0; i < config.partitions; ++i) {
    budgets_.push_back({.first = width * i,
                        .quota = quota,
                        .saved = quota * seconds(config.saved),
                        .ceiling = {config.partition_read_units.per_second,
                                    config.partition_write_units.per_second}});
  }
}

Budget& Capacity::partition_budget_of(const Key& key) {
  const auto after = std::ranges::upper_bound(budgets_, key.hash, {}, &Budget::first);
  return *(after - 1);
}

void Capacity::refill_tokens(Budget& budget, Time now) const {
  const double passed = seconds(now - budget.filled);
  const CapacityUnits rate = budget.quota + budget.boost;
  const CapacityUnits partition_limit{config_.partition_read_units.per_second,
                                      config_.partition_write_units.per_second};
  budget.saved = elementwise_min_capacity_units(
      budget.saved + rate * passed, budget.quota * seconds(config_.burst) + budget.boost);
  budget.ceiling =
      elementwise_min_capacity_units(budget.ceiling + partition_limit * passed, partition_limit);
  budget.filled = now;
}

bool Capacity::try_consume_capacity_units(const Key& key, const CapacityUnits& cost, Time now) {
  const bool admitted = would_admit(key, cost, now);
  Budget& b = partition_budget_of(key);
  b.wanted = b.wanted + cost;
  b.single_item.add(key.hash);
  if (admitted) {
    consume_units(b, cost);
    ++counters_.admitted;
  } else {
    ++b.throttled;
    ++counters_.throttled;
  }
  return admitted;
}

bool Capacity::would_admit(const Key& key, const CapacityUnits& cost, Time now) {
  if (now >= second_ends_) end_one_second_window(now);
  Budget& b = partition_budget_of(key);
  refill_tokens(b, now);
  return has_units_for(b.saved, cost) && has_units_for(b.ceiling, cost);
}

void Capacity::consume_units(Budget& budget, const CapacityUnits& cost) {
  budget.saved = subtract_units(budget.saved, cost);
  budget.ceiling = subtract_units(budget.ceiling, cost);
  budget.taken = budget.taken + cost;
  counters_.read_units += cost.reads;
  counters_.write_units += cost.writes;
}

void Capacity::end_one_second_window(Time now) {
  CapacityUnits taken;
  std::uint64_t throttled = 0;
  for (Budget& b : budgets_) {
    refill_tokens(b, now);
    taken = taken + b.taken;
    throttled += b.throttled;
    b.single_item.end_one_second_window();
    b.hot_rounds = b.throttled > 0 ? b.hot_rounds + 1 : 0;
  }
  if (taken.reads < config_.read_units.per_second &&
      taken.writes < config_.write_units.per_second) {
    counters_.throttled_while_underused += throttled;
  }
  for (CapacityRule* rule : rules_) rule->round(budgets_);
  for (Budget& b : budgets_) {
    b.wanted = {};
    b.taken = {};
    b.throttled = 0;
  }
  second_ends_ += kCapacityRound * ((now - second_ends_) / kCapacityRound + 1);
}

void Capacity::begin_measurement() { counters_ = {}; }

CapacityCounters Capacity::counters() const {
  CapacityCounters c = counters_;
  c.limited = true;
  c.budgets = budgets_.size();
  return c;
}

}  // namespace shardsim
