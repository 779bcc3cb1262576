#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/metrics/heavy_hitters.h"

namespace shardsim::workloads {

/// How often the keys of a file occur, the most frequent first: each of `keys` keys occurred
/// `count` times. Where only a sample of the keys was counted, each stands for several.
struct KeyCount {
  double count{};
  double keys{};
};
using KeyCurve = std::vector<KeyCount>;

double total_rows(const KeyCurve& curve);
double distinct_keys(const KeyCurve& curve);
/// The rows of the `n` most frequent keys.
double top_rows(const KeyCurve& curve, double n);
/// The curve without its `n` most frequent keys.
KeyCurve without_top(const KeyCurve& curve, double n);

/// Zipf's law for a curve: of `keys` keys, that of rank r has a popularity of r to the minus
/// `exponent`.
struct ZipfFit {
  double exponent{};
  /// All keys, those that did not occur among them.
  double keys{};
};

/// Fits Zipf's law to the counts of all keys by maximum likelihood. `before` keys that are more
/// popular were taken away from the curve.
///
/// The likelihood of an exponent depends on the counts only through the sum of count times log
/// rank, and is highest where that sum has its expected value. But nobody knows the ranks: keys are
/// ordered by how often they occurred, which chance decides for rare ones, and some never did. So
/// the expected value is that of keys which are ordered in the same way, and the number of all keys
/// is the one that lets as many occur as did.
ZipfFit fit_zipf(const KeyCurve& curve, double skipped_ranks = 0);

/// How far the fit is off: the largest difference, over all n, between the share of the rows that
/// the n most frequent keys have and the share that they would have under the law.
double max_cdf_error(const KeyCurve& curve, const ZipfFit& fit);

/// Counts how often each key of a file occurs. Takes at most some
/// 70 MB, and twice as much for a moment, however many keys there are.
///
/// Up to kMaxCounted keys are all counted. If there are more, only those are whose hash is below a
/// limit, from their first row on: a random sample. The hottest keys are counted beside it, by
/// HeavyHitters.
class KeyCensus {
 public:
  static constexpr std::size_t kMaxCounted = std::size_t{1} << 20;

  KeyCensus();
  void add(std::string_view key);

  std::uint64_t rows() const { return hottest_.total(); }
  /// The number of distinct keys. It is exact if all were counted; if not, its standard error is
  /// 0.15%.
  double keys() const;
  KeyCurve curve() const;

  struct HotKey {
    std::string name{};
    double share{};
  };
  /// The hottest keys, the hottest first: at most `most`, only those whose count is certain to 5%,
  /// and none that came so rarely that this was chance.
  std::vector<HotKey> hottest(std::size_t max_keys) const;
  /// The name of the first key.
  std::string any_name() const { return {names_[0].text.data(), names_[0].size}; }

  // Compatibility aliases.
  static constexpr std::size_t kMostCounted = kMaxCounted;

 private:
  struct Entry {
    std::uint64_t hash{};
    std::uint64_t count{};  ///< 0 for a free place
  };
  static constexpr std::size_t kSketchCounters = 8192;
  static constexpr std::uint64_t kMinHotCount = 25;
  Entry& slot_for(std::uint64_t hash);
  void grow_or_subsample();
  double sample_weight() const;
  std::uint64_t exact_count(std::uint64_t hash) const;

  std::vector<Entry> entries_;  ///< a hash table with linear probing; its size is a power of two
  std::size_t used_{};
  std::uint64_t max_hash_{UINT64_MAX};  ///< keys with larger hashes are not counted
  HeavyHitters hottest_{kSketchCounters};
  struct Name {
    std::uint64_t hash{};
    std::uint8_t size{};
    std::array<char, 55> text{};
  };
  std::vector<Name> names_;  ///< by the counter that HeavyHitters has for the key
};

// Compatibility aliases.
inline double rows_of(const KeyCurve& curve) { return total_rows(curve); }
inline double keys_of(const KeyCurve& curve) { return distinct_keys(curve); }
inline constexpr auto& largest_gap = max_cdf_error;

}  // namespace shardsim::workloads
