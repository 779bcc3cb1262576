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

/// Provisioned capacity of a table (DynamoDB): units a second, divided among its partitions.
struct CapacityConfig {
  Rate read_units{3000};
  Rate write_units{1000};
  bool consistent_reads{};
  std::uint32_t partitions{1};
  Duration burst{300'000'000'000};
  Duration saved{300'000'000'000};
  Rate partition_read_units{3000};
  Rate partition_write_units{1000};
  void describe(Fields& f);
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

/// Finds out whether more than half of a partition's requests ask for a single item. The majority
/// vote of a second (Boyer and Moore, 1981) names the only item that it can be, and the next second
/// counts that one.
class DominantKeyDetector {
 public:
  void add(std::uint64_t item) {
    ++requests_;
    watched_requests_ += item == watched_ ? 1 : 0;
    if (votes_ == 0) candidate_ = item;
    votes_ += item == candidate_ ? 1 : -1;
  }
  void end_second() {
    // In the first second there is only the vote, which ends below the number of such requests.
    found_ = 2 * std::max(watched_requests_, votes_) > requests_;
    watched_ = candidate_;
    requests_ = watched_requests_ = votes_ = 0;
  }
  /// Whether the last second had such an item.
  bool found() const { return found_; }

 private:
  std::uint64_t candidate_{};
  std::uint64_t watched_{};
  std::int64_t votes_{};
  std::int64_t requests_{};
  std::int64_t watched_requests_{};
  bool found_{};
};

/// How much capacity one partition (an interval of the hash space) may use.
struct Budget {
  /// The smallest hash of the partition, which ends where the next one begins.
  std::uint64_t first{};
  CapacityUnits quota{};  ///< the partition's part of the table's quota, in units a second
  CapacityUnits boost{};  ///< units a second that adaptive capacity lends to this partition
  /// Units that requests may take now, including the unused ones of the last `burst`.
  CapacityUnits saved{};
  CapacityUnits ceiling{};  ///< the units that the partition's hardware allows now
  Time filled{};            ///< when `saved` and `ceiling` were last brought up to date
  // The members below count what happens in the current second.
  CapacityUnits wanted{};
  CapacityUnits taken{};
  std::uint64_t throttled{};
  DominantKeyDetector single_item{};
  std::uint32_t hot_rounds{};  ///< how many seconds in a row requests were throttled
};

/// A rule that shifts capacity between partitions, once a second while requests come.
class CapacityRule {
 public:
  virtual ~CapacityRule() = default;
  /// The table calls this at the end of each second. `budgets` say how many units were wanted and
  /// taken in that second, and how many requests were throttled.
  virtual void round(std::vector<Budget>& budgets) = 0;
};

/// Admits requests by token buckets (Elhemali et al., DynamoDB, USENIX ATC 2022, sections 4.1 to
/// 4.3). A partition takes a request while it has units left: those of its quota, and the unused
/// ones of the last `burst`. It never gives more than its hardware allows. The last request may
/// take more units than are left, so that a request larger than a bucket passes; the debt is paid
/// before the next one. The partitions of capacity are equal intervals of the hash space. They are
/// independent of the placement's partitions: splitting one moves budget, but no data.
///
/// For each 4 KiB, a read takes half a read unit, or a whole one if it is strongly consistent,
/// which it is not by default. For each 1 KiB, a write takes a write unit; an update counts with
/// the whole item
/// (docs.aws.amazon.com/amazondynamodb/latest/developerguide/read-write-operations.html).
class Capacity {
 public:
  explicit Capacity(const CapacityConfig& config);

  /// Takes the units of a request and returns true. If too few are left, it takes none and returns
  /// false: the request is throttled. `now` never decreases. A call takes O(log partitions), and
  /// O(partitions) once a second.
  bool admit(const Key& key, const CapacityUnits& cost, Time now);
  /// For requests that need capacity of several tables: whether admit() would return true, and
  /// the part of it that takes the units.
  bool would_admit(const Key& key, const CapacityUnits& cost, Time now);
  void take(const Key& key, const CapacityUnits& cost) { take(budget_of(key), cost); }
  static double read_units(Bytes size, bool consistent = true) {
    return units(size, 4096) * (consistent ? 1 : 0.5);
  }
  static double write_units(Bytes size) { return units(size, 1024); }

  /// Adds a rule, which acts after those that were added before. The rule must live as long as
  /// requests come.
  void add(CapacityRule& rule) { rules_.push_back(&rule); }
  const CapacityConfig& config() const { return config_; }
  const std::vector<Budget>& budgets() const { return budgets_; }
  void begin_measurement();
  CapacityCounters counters() const;

 private:
  static double units(Bytes size, std::int64_t unit) {
    return static_cast<double>(std::max<std::int64_t>(1, (size.count + unit - 1) / unit));
  }
  Budget& budget_of(const Key& key);
  void take(Budget& b, const CapacityUnits& cost);
  void refill(Budget& b, Time now) const;
  void end_second(Time now);

  CapacityConfig config_;
  std::vector<Budget> budgets_;  ///< in ascending order of their first hashes
  std::vector<CapacityRule*> rules_;
  Time second_ends_;
  CapacityCounters counters_{};
};

// Compatibility aliases.
using SingleItem = DominantKeyDetector;

}  // namespace shardsim
