#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "models/store/config/key_scheme.h"
#include "models/store/records/inserted_keys.h"
#include "sim/cluster/identified_keys.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Placement rule for partitions that are created over time; see CreatedPartitions.
struct CreationRule {
  bool by_weight{};        ///< balance data per node weight instead of partition counts
  std::size_t kept{};      ///< number of newest partitions that are within retention
  std::size_t at_once{1};  ///< partitions created per batch, such as the shards of an index
  /// One record of each partition that exists when the run begins; the oldest partition comes
  /// first.
  std::vector<Key> at_start{};
};

/// A table's key set. Keys are computed from their index and take no memory.
class Keys {
 public:
  virtual ~Keys() = default;
  /// The current record count, without the records of Table::count_inserts_of().
  virtual double count() const = 0;
  /// The i-th key, i < count(); nullopt if only sorted_positions() are known.
  virtual std::optional<Key> key(std::uint64_t key_index) const = 0;
  /// An ascending sample of key positions, used to choose range boundaries; empty if positions are
  /// uniform.
  virtual std::vector<std::uint64_t> sorted_positions() const { return {}; }
  /// The number of partition keys, if records share them and each has the same number of records;
  /// else 0.
  virtual double partition_keys() const { return 0; }
  /// The share of the records, from index 0 on, whose partition keys are too large to count as
  /// equal.
  virtual double skewed_share() const { return 0; }
  /// The number of partitions if EvenPartitions is to place them; 0 if the store's placement
  /// decides where keys are.
  virtual std::uint32_t even_partitions() const { return 0; }
  /// The placement rule for partitions created over time; nullopt if the store's placement strategy
  /// applies.
  virtual std::optional<CreationRule> creation() const { return {}; }
  /// Builds the table's placement from the store's `strategy`. An override may place some keys
  /// itself.
  using BuildPlacement = std::function<std::unique_ptr<Placement>(const PlacementInput&)>;
  virtual std::unique_ptr<Placement> build_placement(const PlacementInput& input,
                                                     const BuildPlacement& strategy) const {
    return strategy(input);
  }
  /// The first time from `now` on at which writes begin new windows of data, which need not be
  /// stored with the older ones; kNever if records are updated in place. See OnJoin::stay.
  virtual Time start_of_new_data(Time /*now*/) const { return kNever; }
};

/// A deterministic sample of a table's keys for estimates; all keys if the table is small.
class KeySample {
 public:
  /// The table stores each record under `copies` salts of `scheme`.
  explicit KeySample(const Keys& keys, const InsertedKeys* inserted = nullptr,
                     std::uint32_t copies = 1,
                     const KeyScheme& scheme = KeyScheme::partition_by_whole_key())
      : keys_(keys), inserted_(inserted), copies_(copies), scheme_(scheme) {}

  /// How many keys the table has.
  double count() const { return distinct_count() * copies_; }
  double skewed_share() const {
    return keys_.skewed_share() * keys_.count() / std::max(distinct_count(), 1.0);
  }
  std::uint32_t copies() const { return copies_; }
  /// Calls visit(key) for at most `max_keys` keys at evenly spaced indices, or for the
  /// `first_share` of those.
  template <class F>
  void for_each_key(std::size_t max_keys, F&& visit, double first_share = 1) const {
    const auto [step, size] = stride_for(max_keys);
    const double initial = keys_.count();
    const double end = first_share * size;
    std::uint64_t i = 0;
    if (const auto shared = shared_initial_keys(step, end)) {
      for (const Key& key : *shared) visit(copy_of(key, i++));
    }
    for (; static_cast<double>(i) < end; ++i) {
      const double index = static_cast<double>(i) * step / copies_;
      const std::optional<Key> key = index < initial || distinct_count() == initial
                                         ? keys_.key(static_cast<std::uint64_t>(index))
                                         : inserted_->key(index - initial);
      if (!key) break;
      visit(copy_of(*key, i));
    }
    if (i > 0) return;
    // For a trace, only a sample of key positions is known. Synthesize uniform hashes for it.
    const std::vector<std::uint64_t> positions = keys_.sorted_positions();
    for (std::size_t p = 0; p < positions.size(); ++p) {
      visit(copy_of({.hash = UINT64_MAX / positions.size() * p, .position = positions[p]}, p));
    }
  }
  /// The keys that for_each_key() visits; never empty. Falls back to evenly spaced keys if none are
  /// known, as for an index over the keys of a trace.
  std::vector<Key> sampled_keys(std::size_t max_keys) const {
    std::vector<Key> keys;
    keys.reserve(static_cast<std::size_t>(std::min(count(), static_cast<double>(max_keys))));
    for_each_key(max_keys, [&](const Key& key) { keys.push_back(key); });
    if (!keys.empty()) return keys;
    const auto n =
        static_cast<std::uint64_t>(std::clamp(count(), 1.0, static_cast<double>(max_keys)));
    for (std::uint64_t i = 0; i < n; ++i) {
      keys.push_back({.hash = UINT64_MAX / n * i, .position = UINT64_MAX / n * i});
    }
    return keys;
  }

 private:
  struct Stride {
    double step{};
    double size{};  ///< of the sample
  };
  /// A large sample has a round step, so that runs with slightly different inserts can share it.
  Stride stride_for(std::size_t max_keys) const;
  /// The part of a large sample before the inserted keys, computed once for all runs with the same
  /// keys. May be null.
  std::shared_ptr<const std::vector<Key>> shared_initial_keys(double step,
                                                              double sample_size) const;
  double distinct_count() const {
    return keys_.count() + (inserted_ == nullptr ? 0 : inserted_->count());
  }
  Key copy_of(const Key& key, std::uint64_t sample_index) const {
    if (copies_ == 1) return key;
    return scheme_.salted_record(key, static_cast<std::uint32_t>(sample_index % copies_), copies_);
  }

  const Keys& keys_;
  const InsertedKeys* inserted_;
  std::uint32_t copies_;
  KeyScheme scheme_;
};

/// The key set of the workload.
class KeysOfWorkload final : public Keys, public IdentifiedKeys {
 public:
  explicit KeysOfWorkload(const Workload& workload) : workload_(workload) {}
  double count() const override { return workload_.records(); }
  std::string keys_identity() const override { return identity_of_keys(workload_); }
  std::optional<Key> key(std::uint64_t key_index) const override {
    return workload_.key(key_index);
  }
  std::vector<std::uint64_t> sorted_positions() const override {
    return workload_.sorted_positions();
  }

 private:
  const Workload& workload_;
};

}  // namespace shardsim
