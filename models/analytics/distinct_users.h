#pragma once

#include <cstdint>
#include <vector>

#include "models/analytics/analytics_config.h"

namespace shardsim {

/// A cardinality sketch with 4,096 one-byte registers. The relative standard error is 1.04 /
/// sqrt(4096) = 1.6% at any cardinality. Merging two sketches gives the sketch of the union, and
/// duplicates count once. Source: Flajolet et al., "HyperLogLog", AofA 2007; estimate() by Ertl,
/// "New cardinality estimation algorithms for HyperLogLog sketches", arXiv 1702.01284, algorithm 6.
class HyperLogLog {
 public:
  static constexpr std::uint32_t kBits = 12;
  static constexpr std::uint32_t kRegisters = 1U << kBits;
  /// Serialized sketch size, at 6 bits per register.
  static constexpr std::int64_t kBytes = kRegisters * 6 / 8;

  /// Adds an element to the sketch, given as a uniformly distributed 64-bit hash.
  void add(std::uint64_t hash);
  void merge(const HyperLogLog& other);
  double estimate() const;
  bool operator==(const HyperLogLog&) const = default;

 private:
  std::vector<std::uint8_t> registers_ = std::vector<std::uint8_t>(kRegisters);
};

/// Counts the distinct users in the event log, as the partition consumers would.
class DistinctUsers {
 public:
  explicit DistinctUsers(const AnalyticsConfig& config);

  /// Records that the partition's consumer has read the event with this id. Idempotent.
  void add_event(std::uint32_t partition, std::uint64_t event);
  /// The memory and wire size of the user set in a sum of `events` events: 8 bytes per user for an
  /// exact set; for a sketch, 4 bytes per user while it is sparse (Heule et al., "HyperLogLog in
  /// practice", EDBT 2013).
  static Bytes user_set_size(const AnalyticsConfig& config, std::uint64_t events);

  /// Distinct users over all partitions: estimated_count() is the consumers' estimate, true_count()
  /// the exact value. Both are NaN if distinct counting is off.
  double estimated_count() const;
  double true_count() const;

 private:
  std::vector<HyperLogLog> sketches_;  ///< one sketch per log partition
  std::vector<bool> seen_;             ///< per user: whether any event was added
  std::uint64_t users_{};              ///< number of set bits in seen_
};

}  // namespace shardsim
