#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/cluster/types.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Provisioned capacity of a table (DynamoDB): units per second, divided among its partitions.
struct CapacityConfig {
  Rate read_units{3000};
  Rate write_units{1000};
  bool consistent_reads{};
  std::uint32_t partitions{1};
  Duration burst{300'000'000'000};
  Duration saved{300'000'000'000};
  Rate partition_read_units{3000};
  Rate partition_write_units{1000};
  void describe(Fields& settings);
};

/// An amount of capacity: read units and write units.
struct CapacityUnits {
  double reads{};
  double writes{};
  CapacityUnits operator+(const CapacityUnits& o) const {
    return {reads + o.reads, writes + o.writes};
  }
  CapacityUnits operator*(double x) const { return {reads * x, writes * x}; }
};

/// Detects whether one item gets more than half of a partition's requests. A majority vote (Boyer
/// and Moore, 1981) over one second yields the only candidate, and the next second counts that
/// candidate's requests.
class DominantKeyDetector {
 public:
  void add(std::uint64_t key_hash) {
    ++requests_;
    watched_requests_ += key_hash == watched_ ? 1 : 0;
    if (votes_ == 0) candidate_ = key_hash;
    votes_ += key_hash == candidate_ ? 1 : -1;
  }
  void end_one_second_window() {
    // A new majority candidate has no exact request count yet, but its votes are a lower bound.
    found_ = 2 * std::max(watched_requests_, votes_) > requests_;
    watched_ = candidate_;
    requests_ = watched_requests_ = votes_ = 0;
  }
  /// Whether one item got the majority of the last second's requests.
  bool has_dominant_key() const { return found_; }

 private:
  std::uint64_t candidate_{};
  std::uint64_t watched_{};
  std::int64_t votes_{};
  std::int64_t requests_{};
  std::int64_t watched_requests_{};
  bool found_{};
};

/// The token buckets and usage of one partition (an interval of the hash space).
struct Budget {
  /// The smallest hash of the partition, which ends where the next one begins.
  std::uint64_t first{};
  CapacityUnits quota{};  ///< the partition's share of the table's quota, in units/s
  CapacityUnits boost{};  ///< units/s that adaptive capacity lends to this partition
  /// Capacity units now in the token bucket, including those unused during the last `burst`.
  CapacityUnits saved{};
  CapacityUnits ceiling{};  ///< tokens of the bucket that models the hardware limit
  Time filled{};            ///< when `saved` and `ceiling` were last refilled
  // Usage in the current second.
  CapacityUnits wanted{};  ///< units requested, admitted or not
  CapacityUnits taken{};   ///< units consumed
  std::uint64_t throttled{};
  DominantKeyDetector single_item{};
  std::uint32_t hot_rounds{};  ///< consecutive seconds with throttled requests
  CapacityUnits measured{};    ///< units consumed since the measurement began
};

/// A policy that shifts capacity between partitions. Runs once per second while requests arrive.
class CapacityRule {
 public:
  virtual ~CapacityRule() = default;
  /// Called at the end of each second. `partition_budgets` hold the units requested and consumed in
  /// that second, and the number of throttled requests.
  virtual void round(std::vector<Budget>& partition_budgets) = 0;
  /// Whether a partition may use the unused quota of others.
  virtual bool lends_quota() const { return false; }
  /// Whether a partition at its hardware limit is split, unless one key dominates it.
  virtual bool splits_partitions() const { return false; }
};

/// Token-bucket admission control (Elhemali et al., DynamoDB, USENIX ATC 2022, sections 4.1 to
/// 4.3). A partition admits requests while it has units left: its quota plus the unused units of
/// the last `burst`, capped by its hardware limit. A request may overdraw the bucket, so that one
/// larger than the bucket can pass; the debt is repaid before the next admission. Capacity
/// partitions are equal intervals of the hash space, independent of the placement's partitions:
/// splitting one moves budget, but no data.
///
/// A read costs half a read unit per 4 KiB, or a whole unit if strongly consistent (not the
/// default). A write costs one write unit per 1 KiB; an update is charged for the whole item
/// (docs.aws.amazon.com/amazondynamodb/latest/developerguide/read-write-operations.html).
class Capacity {
 public:
  explicit Capacity(const CapacityConfig& config);

  /// Consumes the request's units and returns true, or consumes nothing and returns false if the
  /// request is throttled. `now` must not decrease. Takes O(log partitions), plus O(partitions)
  /// once per second.
  bool try_consume_capacity_units(const Key& key, const CapacityUnits& cost, Time now);
  /// would_admit() checks for capacity and consume_units() consumes it. They split
  /// try_consume_capacity_units() for requests that need capacity in several partitions.
  bool would_admit(const Key& key, const CapacityUnits& cost, Time now);
  void consume_units(const Key& key, const CapacityUnits& cost) {
    consume_units(record_demand(key, cost), cost);
  }
  /// The same at a later time than that of would_admit(); it may overdraw the partition's buckets.
  void consume_units(const Key& key, const CapacityUnits& cost, Time now) {
    would_admit(key, cost, now);
    consume_units(key, cost);
  }
  /// Counts a read, whether or not it will be admitted.
  void count_offered_read(double units) { counters_.offered_read_units += units; }
  static double read_units(Bytes size, bool consistent = true) {
    return size_in_capacity_units(size, 4096) * (consistent ? 1 : 0.5);
  }
  static double write_units(Bytes size) { return size_in_capacity_units(size, 1024); }

  /// Adds a capacity-shifting rule, which runs after those added earlier. The rule must outlive the
  /// last request.
  void add(CapacityRule& rule) { rules_.push_back(&rule); }
  /// As add(), but the rule runs before the others.
  void add_first(CapacityRule& rule) { rules_.insert(rules_.begin(), &rule); }
  const CapacityConfig& config() const { return config_; }
  const std::vector<Budget>& partition_budgets() const { return budgets_; }
  void begin_measurement();
  CapacityCounters counters() const;

 private:
  static double size_in_capacity_units(Bytes size, std::int64_t bytes_per_unit) {
    return static_cast<double>(
        std::max<std::int64_t>(1, (size.count + bytes_per_unit - 1) / bytes_per_unit));
  }
  Budget& partition_budget_of(const Key& key);
  /// Counts a request toward its partition's demand, from which the rules work.
  Budget& record_demand(const Key& key, const CapacityUnits& cost);
  void consume_units(Budget& budget, const CapacityUnits& cost);
  void refill_tokens(Budget& budget, Time now) const;
  void end_one_second_window(Time now);
  SustainedCapacityUse tightest_sustained_limit(bool for_reads) const;

  CapacityConfig config_;
  std::vector<Budget> budgets_;  ///< token buckets of each partition, sorted by Budget::first
  std::vector<CapacityRule*> rules_;
  Time second_ends_;
  CapacityCounters counters_{};
  CapacityUnits squared_costs_{};  ///< sum over the measured requests; gives the sampling noise
};

}  // namespace shardsim
