#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/cluster/workload.h"

namespace shardsim {

/// How partitions are placed that are created over time; see CreatedPartitions.
struct CreationRule {
  bool by_weight{};    ///< where the least data is for a node's weight, not the fewest partitions
  std::size_t kept{};  ///< how many of the newest partitions have data that is still kept
  std::size_t at_once{1};  ///< how many partitions are created together, such as those of an index
  /// One record of each partition that exists when the run begins; the oldest partition comes
  /// first.
  std::vector<Key> at_start{};
};

/// The records that a table has, by number. They take no memory: a key is worked out from its
/// number.
class Keys {
 public:
  virtual ~Keys() = default;
  /// How many records there are by now. It grows with those that requests insert into `kv_store`;
  /// in other systems it is that of the beginning.
  virtual double count() const = 0;
  /// The i-th key, i < count(); nullopt where only sorted_positions() are known.
  virtual std::optional<Key> key(std::uint64_t i) const = 0;
  /// A sample of the keys' positions, ascending, by which ranges are cut; empty if positions are
  /// spread evenly.
  virtual std::vector<std::uint64_t> sorted_positions() const { return {}; }
  /// The number of partition keys, if records share them and each has the same number of records;
  /// else 0.
  virtual double partition_keys() const { return 0; }
  /// The number of partitions if EvenPartitions is to place them; 0 if the store's placement
  /// decides where keys are.
  virtual std::uint32_t even_partitions() const { return 0; }
  /// If partitions are created over time, and placed when they are: by which rule. Else nullopt,
  /// and the store's placement decides where keys are.
  virtual std::optional<CreationRule> creation() const { return {}; }
};

/// A table's keys, over which things are counted: all of them if there are few, else a fixed
/// sample.
class KeySample {
 public:
  explicit KeySample(const Keys& keys) : keys_(keys) {}

  /// How many keys the table has.
  double count() const { return keys_.count(); }
  /// Calls f(key) for at most `most` keys, evenly spread over their numbers.
  template <class F>
  void each(std::size_t max_keys, F&& f) const {
    const double all = count();
    const auto n = static_cast<std::uint64_t>(std::min(all, static_cast<double>(max_keys)));
    const double step = all / static_cast<double>(n);
    bool any = false;
    for (std::uint64_t i = 0; i < n; ++i) {
      const auto key = keys_.key(static_cast<std::uint64_t>(static_cast<double>(i) * step));
      if (!key) break;
      f(*key);
      any = true;
    }
    if (any) return;
    // The keys of a trace are not known, but a sample of their positions is. Hashes are made up for
    // them, since hashes are spread evenly anyway.
    const std::vector<std::uint64_t> positions = keys_.sorted_positions();
    for (std::size_t i = 0; i < positions.size(); ++i) {
      f(Key{.hash = UINT64_MAX / positions.size() * i, .position = positions[i]});
    }
  }
  /// The keys that each() finds; never empty. If nothing is known about them, as for an index over
  /// the keys of a trace, they are spread evenly.
  std::vector<Key> take(std::size_t max_keys) const {
    std::vector<Key> keys;
    keys.reserve(static_cast<std::size_t>(std::min(count(), static_cast<double>(max_keys))));
    each(max_keys, [&](const Key& key) { keys.push_back(key); });
    if (!keys.empty()) return keys;
    const auto n =
        static_cast<std::uint64_t>(std::clamp(count(), 1.0, static_cast<double>(max_keys)));
    for (std::uint64_t i = 0; i < n; ++i) {
      keys.push_back({.hash = UINT64_MAX / n * i, .position = UINT64_MAX / n * i});
    }
    return keys;
  }

 private:
  const Keys& keys_;
};

/// The keys that the workload's requests ask for.
class KeysOfWorkload final : public Keys {
 public:
  explicit KeysOfWorkload(const Workload& workload) : workload_(workload) {}
  double count() const override { return workload_.records(); }
  std::optional<Key> key(std::uint64_t i) const override { return workload_.key(i); }
  std::vector<std::uint64_t> sorted_positions() const override {
    return workload_.sorted_positions();
  }

 private:
  const Workload& workload_;
};

}  // namespace shardsim
