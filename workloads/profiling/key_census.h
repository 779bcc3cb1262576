#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/metrics/heavy_hitters.h"

namespace shardsim::workloads {

/// A key frequency histogram, most frequent first: each of `keys` keys occurred `count` times. If
/// the keys were sampled, `keys` is scaled up to the whole file.
struct KeyCount {
  double count{};
  double keys{};
};
using KeyCurve = std::vector<KeyCount>;

double total_rows(const KeyCurve& curve);
double distinct_keys(const KeyCurve& curve);
/// The total number of rows of the `top_key_count` most frequent keys.
double rows_of_top_keys(const KeyCurve& curve, double top_key_count);
/// The curve without its `top_key_count` most frequent keys.
KeyCurve curve_without_top_keys(const KeyCurve& curve, double top_key_count);

/// A fitted Zipf distribution over `keys` keys: the popularity of rank r is proportional to
/// r^-exponent.
struct ZipfFit {
  double exponent{};
  /// Estimated size of the key space, including keys that never occurred.
  double keys{};
};

/// Fits a Zipf distribution to the key counts by maximum likelihood. `skipped_ranks` is the number
/// of more popular keys that were removed from the curve.
///
/// The likelihood of an exponent depends on the counts only through the sum of count * log(rank),
/// and is maximal where that sum equals its expected value. The true ranks are unknown: keys are
/// ranked by observed count, which is noisy for rare keys, and some keys never occur. So the
/// expectation is taken over keys that are also ranked by observed count, and the key count is
/// chosen so that the expected number of distinct keys matches the observed one.
ZipfFit fit_zipf(const KeyCurve& curve, double skipped_ranks = 0);

/// The largest error of the fitted CDF: the maximum over n of the difference between the observed
/// and the fitted share of the n most frequent keys.
double max_cdf_error(const KeyCurve& curve, const ZipfFit& fit);

/// Counts the occurrences of each key in a file. Uses at most about 70 MB for any number of keys,
/// and briefly twice that while rehashing.
///
/// Counts are exact for up to kMaxCounted keys. Beyond that, only keys whose hash is below a
/// threshold are counted, from their first row on, which gives a uniform sample. A HeavyHitters
/// sketch counts the hottest keys separately.
class KeyCensus {
 public:
  static constexpr std::size_t kMaxCounted = std::size_t{1} << 20;

  KeyCensus();
  void add(std::string_view key);

  std::uint64_t counted_row_count() const { return hottest_.total_count(); }
  /// The number of distinct keys: exact without sampling, otherwise with a standard error of 0.15%.
  double distinct_key_count() const;
  KeyCurve frequency_histogram() const;

  struct HotKey {
    std::string name{};
    double share{};
  };
  /// Up to `max_keys` keys, hottest first. Omits keys whose count is uncertain by more than 5% or
  /// too small to be significant.
  std::vector<HotKey> hottest_keys(std::size_t max_keys) const;
  /// The name of one of the counted keys.
  std::string example_key_name() const { return {names_[0].text.data(), names_[0].size}; }

 private:
  struct Entry {
    std::uint64_t hash{};
    std::uint64_t count{};  ///< occurrences of the key; 0 marks an empty hash table slot
  };
  static constexpr std::size_t kSketchCounters = 8192;
  static constexpr std::uint64_t kMinHotCount = 25;
  Entry& hash_table_slot(std::uint64_t hash);
  void grow_table_or_subsample();
  double inverse_key_sampling_rate() const;
  std::uint64_t exact_count(std::uint64_t key_hash) const;

  std::vector<Entry> entries_;  ///< a hash table with linear probing; its size is a power of two
  std::size_t used_{};
  std::uint64_t max_hash_{UINT64_MAX};  ///< keys with larger hashes are not counted
  HeavyHitters hottest_{kSketchCounters};
  struct Name {
    std::uint64_t hash{};
    std::uint8_t size{};
    std::array<char, 55> text{};
  };
  std::vector<Name> names_;  ///< key names, indexed by HeavyHitters counter
};

}  // namespace shardsim::workloads
