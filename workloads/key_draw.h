#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/cluster/workload.h"
#include "sim/engine/random.h"
#include "workloads/keys_config.h"

namespace shardsim::workloads {

/// Draws the same keys as YCSB's ScrambledZipfianGenerator, for comparison with papers that used
/// YCSB. Gray's approximate Zipf generator with exponent 0.99 draws one of 1e10 items, and the key
/// is the item's FNV-64 hash modulo the key count. So the hottest key gets 3.78% of the requests
/// for any key count (an exact Zipf 0.99 over 1e6 keys gives 6.5%), and popular keys are scattered
/// in key order.
///
/// Sources: github.com/brianfrankcooper/YCSB at d9faaac8, ScrambledZipfianGenerator.java (some
/// older copies draw from 1e16 items) and ZipfianGenerator.java; Gray et al., Quickly generating
/// billion-record synthetic databases, SIGMOD 1994.
class YcsbZipfian {
 public:
  static constexpr double kTheta = 0.99;
  static constexpr double kZeta = 26.46902820178302;
  static constexpr double kItems = 1e10 + 1;  // 0 to ITEM_COUNT, inclusive

  explicit YcsbZipfian(std::uint64_t keys);

  /// Maps 64 random bits to an item; item 0 is the most popular.
  std::uint64_t draw_zipfian_rank(std::uint64_t random_bits) const;
  std::uint64_t scramble_rank_to_key(std::uint64_t item) const { return fnv1a_hash(item) % keys_; }
  /// The probability that a drawn item is below `zipfian_rank`.
  double zipfian_rank_cdf(double zipfian_rank) const;

  /// The popularity rank of `key`, given the `item` that was drawn for it. Exact for the keys of
  /// the 65,536 most popular items; otherwise approximated by the item number.
  std::uint64_t rank(std::uint64_t item, std::uint64_t key) const;
  /// The popularity of all keys. The contribution of the 65,536 most popular items is exact; that
  /// of the other items is assumed uniform.
  Popularity popularity() const;

  /// FNV-1a over the eight bytes in little-endian order, then Java's Math.abs.
  static std::uint64_t fnv1a_hash(std::uint64_t value);

 private:
  struct Head {
    std::uint64_t key{};
    double share{};
    std::uint64_t rank{};
  };
  static constexpr std::size_t kFilterBits = 20;
  static std::size_t bloom_filter_bit(std::uint64_t key) {
    return static_cast<std::size_t>((key * 0x9e3779b97f4a7c15u) >> (64 - kFilterBits));
  }
  void rank_most_popular_keys();
  const Head* find_popular_key(std::uint64_t key) const;
  std::uint64_t keys_;
  double item1_threshold_;  ///< the item is 1 if u times zeta (`uz` in YCSB) is below this
  double alpha_;
  double eta_;
  double head_items_;
  std::vector<Head> head_;  ///< the keys of the most popular items, ordered by key
  /// Popularity rank of the key of each of the most popular items.
  std::vector<std::uint32_t> item_rank_;
  std::vector<std::uint64_t> head_filter_;  ///< one-hash Bloom filter of the keys in head_
};

/// A drawn key: its index, and its position in the distribution's own order (rank, age or item).
struct DrawnKey {
  std::uint64_t index{};
  std::uint64_t order{};
};

/// A distribution of popularity over the keys 0 to count - 1. The drawn key depends only on the
/// request and, for `latest`, on the newest key.
class KeyDraw {
 public:
  virtual ~KeyDraw() = default;
  virtual DrawnKey draw(RequestId request, std::uint64_t newest_key_index) const = 0;
  /// Returns the popularity rank of a drawn key; the most popular key has rank 0.
  virtual std::uint64_t rank(const DrawnKey& drawn) const { return drawn.order; }
  virtual Popularity popularity() const = 0;
};

std::unique_ptr<KeyDraw> make_key_draw(const KeysConfig& config, std::uint64_t seed);

}  // namespace shardsim::workloads
