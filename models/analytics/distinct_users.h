#pragma once

#include <cstdint>
#include <vector>

#include "models/analytics/analytics_config.h"

namespace shardsim {

/// Estimates how many different values were added, with 4,096 registers of a byte. The estimate's
/// standard deviation is 1.04 / sqrt(4096) = 1.6%, however many values there are. Two sketches can
/// be merged: the result is the sketch of all values of both. Values that are added twice count
/// once. Source: Flajolet et al., "HyperLogLog", AofA 2007; estimate() by Ertl, "New cardinality
/// estimation algorithms for HyperLogLog sketches", arXiv 1702.01284, algorithm 6.
class HyperLogLog {
 public:
  static constexpr std::uint32_t kBits = 12;
  static constexpr std::uint32_t kRegisters = 1U << kBits;
  static constexpr std::int64_t kBytes = kRegisters * 6 / 8;  ///< size in a message: 6 bits each

  /// `hash` has 64 random bits.
  void add(std::uint64_t hash);
  void merge(const HyperLogLog& other);
  double estimate() const;
  bool operator==(const HyperLogLog&) const = default;

 private:
  std::vector<std::uint8_t> registers_ = std::vector<std::uint8_t>(kRegisters);
};

/// Counts the different users of the log's events, as the consumers of its partitions would.
class DistinctUsers {
 public:
  explicit DistinctUsers(const AnalyticsConfig& config);

  /// Notes that the consumer of a partition has read the event with this id. A second call for the
  /// same event changes nothing.
  void add(std::uint32_t partition, std::uint64_t event);
  /// The size of the set of users in a sum of `events` events, in memory and in a message: 8 bytes
  /// for each user, or a sketch, which takes 4 bytes for each user while there are few (Heule et
  /// al., "HyperLogLog in practice", EDBT 2013).
  static Bytes size(const AnalyticsConfig& config, std::uint64_t events);

  /// The number of different users over all partitions: counted() as the consumers count them,
  /// truly() the true one. Both are not a number if users are not counted.
  double counted() const;
  double true_count() const;

  // Compatibility aliases.
  double truly() const { return true_count(); }

 private:
  const AnalyticsConfig& config_;
  std::vector<HyperLogLog> sketches_;  ///< indexed by partition
  std::vector<bool> seen_;             ///< by user: whether an event of theirs was added
  std::uint64_t users_{};              ///< how many users are in seen_
};

}  // namespace shardsim
