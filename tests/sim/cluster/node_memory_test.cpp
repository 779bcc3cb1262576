// Goal: a node's cache holds the same records as an exact LRU cache of equal size, and starts in
// steady state. Method: a list-based reference LRU, and an independent evaluation of Che's
// approximation.
#include "sim/cluster/node_memory.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <list>
#include <unordered_map>
#include <vector>

#include "sim/engine/random.h"

namespace shardsim::stored {
namespace {

/// Reference LRU cache.
class Lru {
 public:
  explicit Lru(std::size_t records) : capacity_(records) {}
  bool use(std::uint64_t record) {
    const auto found = positions_.find(record);
    const bool cached = found != positions_.end();
    if (cached) records_.erase(found->second);
    records_.push_front(record);
    positions_[record] = records_.begin();
    if (records_.size() > capacity_) {
      positions_.erase(records_.back());
      records_.pop_back();
    }
    return cached;
  }

 private:
  std::size_t capacity_;
  std::list<std::uint64_t> records_;
  std::unordered_map<std::uint64_t, std::list<std::uint64_t>::iterator> positions_;
};

std::uint64_t record_hash(std::uint64_t record) { return mix64(record, 77); }

RC_GTEST_PROP(NodeMemory, MatchesExactLruCacheAfterCrash, ()) {
  const auto records = *rc::gen::inRange<std::uint64_t>(2, 60);
  const auto fits = *rc::gen::inRange<std::uint64_t>(1, records);
  const auto uses =
      *rc::gen::container<std::vector<std::uint64_t>>(rc::gen::inRange<std::uint64_t>(0, records));
  const AccessAgeDistribution ages{{}, static_cast<double>(records)};
  NodeMemory memory{ages, Bytes{100 * static_cast<std::int64_t>(fits)}};
  memory.set_data_size(100 * static_cast<double>(records), 1);
  memory.clear();
  Lru lru{fits};
  for (const std::uint64_t record : uses) {
    RC_ASSERT(memory.access_record(record_hash(record), Bytes{100}) == lru.use(record));
  }
}

/// A table of 20,000 records with Zipf(0.9) popularity.
struct Skewed {
  static constexpr std::size_t kRecords = 20'000;
  Popularity popularity;
  std::vector<double> up_to;  ///< cumulative share by rank

  Skewed() {
    double sum = 0;
    for (std::size_t i = 0; i < kRecords; ++i) sum += std::pow(i + 1, -0.9);
    double all = 0;
    for (std::size_t i = 0; i < kRecords; ++i) {
      const double share = std::pow(i + 1, -0.9) / sum;
      popularity.groups.push_back({.share_each = share, .keys = 1});
      up_to.push_back(all += share);
    }
    popularity.key_count = kRecords;
  }
  std::uint64_t draw(std::uint64_t use) const {
    const double u = uniform_unit_interval(mix64(use, 5));
    return static_cast<std::uint64_t>(std::ranges::lower_bound(up_to, u) - up_to.begin());
  }
  /// The miss ratio by Che's approximation: the cache holds the records used within the
  /// characteristic time t, where the sum of 1 - e^(-pt) equals the cache size.
  double misses(double fits) const {
    double low = 0;
    double high = 1e9;
    for (int i = 0; i < 100; ++i) {
      const double t = (low + high) / 2;
      double cached = 0;
      for (const PopularityGroup& g : popularity.groups) cached += 1 - std::exp(-g.share_each * t);
      (cached < fits ? low : high) = t;
    }
    double missed = 0;
    for (const PopularityGroup& g : popularity.groups) {
      missed += g.share_each * std::exp(-g.share_each * low);
    }
    return missed;
  }
};

// Last accesses of untracked records are redrawn, so the miss ratio depends on which popular
// records are untracked; the popularities give a standard deviation of up to 0.017. Each window
// therefore averages 25 caches with different records, which leaves 0.0034, plus 0.0016 from its
// 100,000 accesses. The bound of 0.02 is exceeded at random less than once in 10^6 runs. All draws
// are fixed, so the test is not flaky.
TEST(NodeMemory, MissRatioMatchesCheApproximationWithoutWarmup) {
  constexpr std::size_t kWindows = 5;
  constexpr std::uint64_t kMemories = 25;
  constexpr int kUses = 4'000;
  const Skewed skewed;
  const AccessAgeDistribution ages{skewed.popularity, Skewed::kRecords};
  for (const std::size_t fits : {200U, 2'000U, 12'000U}) {
    const double expected = skewed.misses(static_cast<double>(fits));
    EXPECT_NEAR(ages.lru_miss_ratio(static_cast<double>(fits) / Skewed::kRecords), expected, 0.003);
    // With the second limit, most accessed records are untracked.
    for (const std::size_t max_tracked : {NodeMemory::kMaxTracked, std::size_t{500}}) {
      std::array<double, kWindows> missed{};
      std::uint64_t use = 0;
      for (std::uint64_t m = 0; m < kMemories; ++m) {
        NodeMemory memory{ages, Bytes{1000 * static_cast<std::int64_t>(fits)}, max_tracked};
        memory.set_data_size(1000.0 * Skewed::kRecords, 1);
        for (double& window : missed) {
          for (int i = 0; i < kUses; ++i) {
            const std::uint64_t record = skewed.draw(use++) + m * Skewed::kRecords;
            window += memory.access_record(record_hash(record), Bytes{1000}) ? 0 : 1;
          }
        }
      }
      for (const double window : missed) {
        EXPECT_NEAR(window / (kMemories * kUses), expected, 0.02)
            << fits << " fit, " << max_tracked << " known";
      }
    }
  }
}

TEST(NodeMemory, CacheAlwaysHitsWhenAllDataFitsUntilCleared) {
  const AccessAgeDistribution ages{{}, 1000};
  NodeMemory memory{ages, Bytes{1000}};
  memory.set_data_size(1000, 1);
  for (std::uint64_t i = 0; i < 1000; ++i)
    EXPECT_TRUE(memory.access_record(record_hash(i), Bytes{1}));
  memory.clear();
  EXPECT_FALSE(memory.access_record(record_hash(3), Bytes{1}));
  EXPECT_TRUE(memory.access_record(record_hash(3), Bytes{1}));
}

TEST(NodeMemory, LongScanEvictsHotRecords) {
  const Skewed skewed;
  const AccessAgeDistribution ages{skewed.popularity, Skewed::kRecords};
  NodeMemory memory{ages, Bytes{2'000'000}};
  memory.set_data_size(1000.0 * Skewed::kRecords, 1);
  memory.access_record(record_hash(0), Bytes{1000});  // the first access may hit or miss
  EXPECT_TRUE(memory.access_record(record_hash(0), Bytes{1000}));
  memory.access_record(record_hash(1'000'000), Bytes{2'000'000});
  EXPECT_FALSE(memory.access_record(record_hash(0), Bytes{1000}));
}

}  // namespace
}  // namespace shardsim::stored
