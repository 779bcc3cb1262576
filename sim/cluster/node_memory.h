#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/cluster/workload.h"

namespace shardsim {

/// How long ago records were used last, as it follows from their popularity. Time is counted in
/// uses of any record, so neither rates nor clocks matter.
///
/// A record that gets the share p of all uses was unused for the last u uses with the probability
/// e^(-pu). This is the assumption of Che's approximation (Che, Tung and Wang, IEEE JSAC 2002).
class UseAges {
 public:
  /// Without groups, all `records` count as equally popular.
  UseAges(const Popularity& popularity, double records);

  struct Point {
    double uses{};     ///< an age
    double younger{};  ///< the share of all records that were used within this age
    double older{};    ///< the share of uses whose record was used last before that
  };
  /// A table of ages, ascending.
  const std::vector<Point>& points() const { return points_; }
  double older(double uses) const;
  /// The age from which on only the share `older` of uses finds its record.
  double age(double older) const;
  /// The share of uses whose record is not in memory, if this part of all records fits (Che's
  /// approximation).
  double misses(double fits) const;

 private:
  std::vector<Point> points_;
};

/// Which records a node has in memory: those used last, as many as fit (LRU).
///
/// A record is in memory if it was used after a certain moment, the horizon, which moves on as
/// others come in. So no list of the records in memory is needed. Their bytes are counted by
/// the time of their last use, in some hundred cohorts, and the oldest ones leave. When a record
/// was used last is known if that was in this run. Otherwise it is drawn from the ages that follow
/// from popularity: the memory begins as it would be after days of such requests, and records that
/// nobody has used take no space.
///
/// If more than `max_tracked` records in memory were used, the last uses of a part are
/// forgotten and drawn as well. This part is chosen by the records' hashes.
class NodeMemory {
 public:
  static constexpr std::size_t kMaxTracked = std::size_t{1} << 20;

  NodeMemory(const UseAges& ages, Bytes capacity, std::size_t max_tracked = kMaxTracked)
      : ages_(ages), capacity_(static_cast<double>(capacity.count)), max_tracked_(max_tracked) {}

  /// Sets how much data the node has, and which share that is of all distinct records.
  void set_data_size(double bytes, double share);
  /// Empties the memory, as a crash does.
  void clear();
  /// Uses a record, or several that are always used together; returns whether it was in memory. Now
  /// it is. O(log cohorts), apart from one look-up.
  bool use(std::uint64_t record, Bytes size);
  /// Whether all data of the node is in memory.
  bool has_all() const { return has_all_; }

  // Compatibility aliases.
  static constexpr std::size_t kMostKnown = kMaxTracked;
  void hold(double bytes, double share) { set_data_size(bytes, share); }
  void lose_all() { clear(); }

 private:
  /// Records that were used last after the cohort before this one, and up to `until`.
  struct Cohort {
    double until{};
    double bytes{};
  };
  struct LastUse {
    std::uint64_t record{};
    double when{};  ///< 0: the slot is free
  };
  void fill_from_ages();
  double last_use(std::uint64_t record) const;
  void remove_from_cohort(double used, double bytes);
  void add_to_newest_cohort(double bytes);
  void evict_to_capacity();
  void halve_cohorts();
  LastUse& slot(std::uint64_t record);
  void rehash();
  bool is_tracked(std::uint64_t record) const { return (record & untracked_mask_) == 0; }

  const UseAges& ages_;
  double capacity_;
  std::size_t max_tracked_;
  double bytes_{};   ///< of all records of the node
  double share_{1};  ///< the part of all distinct records that the node has
  bool has_all_{true};
  double now_{1};                   ///< the clock: one tick for each use of a record
  double tracked_since_{1};         ///< since when last uses are noted
  double horizon_{};                ///< records that were used after this are in memory
  double used_{};                   ///< bytes in memory
  std::vector<Cohort> cohorts_;     ///< the oldest first
  std::size_t first_{};             ///< index of the oldest cohort that is in memory
  std::vector<LastUse> last_uses_;  ///< a hash table with open addressing
  std::size_t tracked_count_{};
  std::uint64_t untracked_mask_{};  ///< a record with one of these bits is not noted
};

}  // namespace shardsim
