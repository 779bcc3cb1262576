#include "workloads/profiling/key_census.h"

#include <xxhash.h>

#include <algorithm>
#include <boost/math/special_functions/gamma.hpp>
#include <cmath>
#include <cstring>
#include <map>
#include <utility>

#include "sim/config/text.h"
#include "workloads/keys_config.h"
#include "workloads/zipf.h"

namespace shardsim::workloads {

namespace {

constexpr double kMaxKeys = 1e10;
constexpr int kMaxExactCount = 64;  ///< counts up to this are summed exactly

/// log(n!), also for non-integer n.
double log_factorial(double n) { return std::lgamma(n + 1); }

/// P(X >= k) for a Poisson variable X with the given mean, by the Wilson-Hilferty approximation,
/// which is accurate to 0.1% for k > 10.
double poisson_tail_probability(double event_count, double mean) {
  const double z =
      3 * std::sqrt(event_count) * (std::cbrt(mean / event_count) - 1 + 1 / (9 * event_count));
  return 0.5 * std::erfc(-z * 0.7071067811865476);
}

/// Models key counts as Poisson variables whose means follow Zipf's law.
class ZipfCountModel {
 public:
  ZipfCountModel(double rows, double skipped_ranks, double exponent, double keys)
      : skipped_ranks_(skipped_ranks), exponent_(exponent), keys_(keys) {
    const double scale =
        rows / generalized_harmonic_sum(skipped_ranks, skipped_ranks + keys, exponent);
    // The ranks are grouped as in a workload, but more coarsely.
    for (double from = skipped_ranks; from < skipped_ranks + keys;) {
      const double width =
          from < skipped_ranks + 256
              ? 1
              : std::min(std::floor((from - skipped_ranks) / 16), skipped_ranks + keys - from);
      groups_.push_back(
          {scale * generalized_harmonic_sum(from, from + width, exponent) / width, width});
      from += width;
    }
  }
  /// The expected number of keys that occur at least once.
  double expected_distinct_keys() const {
    double sum = 0;
    for (const Group& g : groups_) sum -= g.keys * std::expm1(-g.mean);
    return sum;
  }
  /// The expected sum of count * log(rank), with keys ranked by observed count.
  double expected_log_rank_sum() const {
    double plain = 0;
    double sum = 0;
    for (; plain < std::min(keys_, 100.0); ++plain) {
      const double rank = skipped_ranks_ + plain + 1;
      const double mean = groups_[static_cast<std::size_t>(plain)].mean;
      // While adjacent means differ by far more than the noise, observed rank equals true rank.
      if (std::sqrt(mean) * exponent_ < 4 * rank) break;
      sum += mean * std::log(rank);
    }
    if (plain == keys_) return sum;
    // The sum over all keys of count times log rank is the sum over all c of the log ranks of the
    // keys that occur at least c times.
    const double first = log_factorial(skipped_ranks_ + plain);
    const auto ranks = [&](double keys) {
      return log_factorial(skipped_ranks_ + std::max(keys, plain)) - first;
    };
    const std::vector<double> few = expected_keys_per_frequency_threshold();
    for (const double keys : few) sum += ranks(keys);
    double c = kMaxExactCount + 0.5;
    double last = ranks(expected_keys_with_min_frequency(c));
    while (last > 0) {
      const double next_c = c * 1.03;
      const double next = ranks(expected_keys_with_min_frequency(next_c));
      sum += (next_c - c) * (last + next) / 2;
      c = next_c;
      last = next;
    }
    return sum;
  }
  /// The expected number of keys that occur at least `min_count` times (an integer), and their
  /// total rows.
  KeyCount keys_occurring_at_least(double min_count) const {
    KeyCount sum;
    for (const Group& g : groups_) {
      if (g.mean < min_count - 8 * std::sqrt(min_count) - 8) break;
      const bool sure = g.mean > min_count + 8 * std::sqrt(min_count) + 8;
      sum.keys += g.keys * (sure ? 1 : boost::math::gamma_p(min_count, g.mean));
      sum.count += g.keys * g.mean *
                   (sure || min_count < 2 ? 1 : boost::math::gamma_p(min_count - 1, g.mean));
    }
    return sum;
  }

 private:
  struct Group {
    double mean{};
    double keys{};
  };
  /// The expected number of keys that occur at least c times, for c = 1 to kMaxExactCount.
  std::vector<double> expected_keys_per_frequency_threshold() const {
    std::vector<double> all(kMaxExactCount);
    for (const Group& g : groups_) {
      double exactly = std::exp(-g.mean);
      double more = 1 - exactly;
      for (int c = 1; c <= kMaxExactCount; ++c) {
        all[static_cast<std::size_t>(c - 1)] += g.keys * more;
        if (g.mean > 4 * kMaxExactCount) continue;
        exactly *= g.mean / c;
        more = std::max(0.0, more - exactly);
      }
    }
    return all;
  }
  double expected_keys_with_min_frequency(double min_count) const {
    double keys = 0;
    for (const Group& g : groups_) {
      if (g.mean > min_count + 8 * std::sqrt(min_count) + 8) {
        keys += g.keys;
      } else if (g.mean < min_count - 8 * std::sqrt(min_count)) {
        break;
      } else {
        keys += g.keys * poisson_tail_probability(min_count, g.mean);
      }
    }
    return keys;
  }

  double skipped_ranks_;
  double exponent_;
  double keys_;
  std::vector<Group> groups_;
};

/// The key count at which the expected number of distinct keys equals `observed_keys`.
double estimate_key_count(double rows, double skipped_ranks, double exponent,
                          double observed_keys) {
  double low = observed_keys;
  double high = kMaxKeys;
  if (ZipfCountModel{rows, skipped_ranks, exponent, high}.expected_distinct_keys() <= observed_keys)
    return high;
  while (high / low > 1.0005) {
    const double middle = std::floor(std::sqrt(low * high));
    if (middle <= low) break;
    (ZipfCountModel{rows, skipped_ranks, exponent, middle}.expected_distinct_keys() < observed_keys
         ? low
         : high) = middle;
  }
  return low;
}

}  // namespace

double total_rows(const KeyCurve& curve) {
  double sum = 0;
  for (const KeyCount& k : curve) sum += k.count * k.keys;
  return sum;
}

double distinct_keys(const KeyCurve& curve) {
  double sum = 0;
  for (const KeyCount& k : curve) sum += k.keys;
  return sum;
}

double rows_of_top_keys(const KeyCurve& curve, double top_key_count) {
  double sum = 0;
  for (const KeyCount& k : curve) {
    const double taken = std::min(k.keys, top_key_count);
    sum += k.count * taken;
    top_key_count -= taken;
    if (top_key_count <= 0) break;
  }
  return sum;
}

KeyCurve curve_without_top_keys(const KeyCurve& curve, double top_key_count) {
  KeyCurve rest;
  for (const KeyCount& k : curve) {
    const double taken = std::min(k.keys, top_key_count);
    top_key_count -= taken;
    if (k.keys > taken) rest.push_back({k.count, k.keys - taken});
  }
  return rest;
}

ZipfFit fit_zipf(const KeyCurve& curve, double skipped_ranks) {
  const double rows = total_rows(curve);
  const double observed_keys = std::round(distinct_keys(curve));
  if (observed_keys < 2) return {.exponent = 0, .keys = observed_keys};
  double measured = 0;
  double rank = skipped_ranks;
  for (const KeyCount& k : curve) {
    measured += k.count * (log_factorial(rank + k.keys) - log_factorial(rank));
    rank += k.keys;
  }
  double low = 0;
  double high = Zipf::kMaxExponent;
  while (high - low > 1e-4) {
    const double middle = (low + high) / 2;
    const double keys = estimate_key_count(rows, skipped_ranks, middle, observed_keys);
    const bool too_uniform =
        ZipfCountModel{rows, skipped_ranks, middle, keys}.expected_log_rank_sum() > measured;
    (too_uniform ? low : high) = middle;
  }
  const double exponent = low < 1e-3 ? 0 : (low + high) / 2;
  return {.exponent = exponent,
          .keys = estimate_key_count(rows, skipped_ranks, exponent, observed_keys)};
}

double max_cdf_error(const KeyCurve& curve, const ZipfFit& fit) {
  const double rows = total_rows(curve);
  const ZipfCountModel model{rows, 0, fit.exponent, fit.keys};
  double largest = 0;
  for (double c = 1; c <= curve.front().count; c = std::floor(c * 1.1) + 1) {
    const KeyCount top = model.keys_occurring_at_least(c);
    largest = std::max(largest, std::abs(top.count - rows_of_top_keys(curve, top.keys)) / rows);
  }
  return largest;
}

KeyCensus::KeyCensus() : entries_(1024), names_(kSketchCounters) {}

// The low bits of a hash select the slot; the high bits decide whether the key is sampled.
KeyCensus::Entry& KeyCensus::hash_table_slot(std::uint64_t hash) {
  const std::size_t mask = entries_.size() - 1;
  std::size_t at = hash & mask;
  while (entries_[at].count != 0 && entries_[at].hash != hash) at = (at + 1) & mask;
  return entries_[at];
}

void KeyCensus::grow_table_or_subsample() {
  const bool grow = used_ < kMaxCounted;
  std::vector<Entry> all(grow ? 2 * entries_.size() : entries_.size());
  all.swap(entries_);
  if (!grow) max_hash_ /= 2;
  used_ = 0;
  for (const Entry& e : all) {
    if (e.count == 0 || e.hash > max_hash_) continue;
    hash_table_slot(e.hash) = e;
    ++used_;
  }
}

void KeyCensus::add(std::string_view key) {
  const std::uint64_t hash = XXH3_64bits(key.data(), key.size());
  Name& name = names_[hottest_.add({.hash = hash, .position = 0})];
  if (name.size == 0 || name.hash != hash) {
    const std::size_t size = utf8_prefix(key, name.text.size()).size();
    name.hash = hash;
    name.size = static_cast<std::uint8_t>(size);
    std::memcpy(name.text.data(), key.data(), size);
  }
  if (hash > max_hash_) return;
  Entry& e = hash_table_slot(hash);
  if (e.count != 0) {
    ++e.count;
    return;
  }
  e = {.hash = hash, .count = 1};
  if (++used_ > entries_.size() / 2) grow_table_or_subsample();
}

double KeyCensus::inverse_key_sampling_rate() const {
  return max_hash_ == UINT64_MAX ? 1 : 0x1p64 / static_cast<double>(max_hash_);
}

double KeyCensus::distinct_key_count() const {
  return static_cast<double>(used_) * inverse_key_sampling_rate();
}

std::uint64_t KeyCensus::exact_count(std::uint64_t key_hash) const {
  if (key_hash > max_hash_) return 0;
  return const_cast<KeyCensus*>(this)->hash_table_slot(key_hash).count;
}

KeyCurve KeyCensus::frequency_histogram() const {
  std::map<double, double, std::greater<>> keys;  // number of keys, by occurrence count
  // When sampling, heavy hitters come from the sketch with weight 1 and are not scaled up.
  const double weight = inverse_key_sampling_rate();
  double hot = 0;
  if (weight > 1) {
    hot = 4 * static_cast<double>(counted_row_count()) / static_cast<double>(kSketchCounters);
    for (const HeavyHitters::Hitter& h : hottest_.most_frequent_keys(kSketchCounters)) {
      const std::uint64_t exact = exact_count(h.key.hash);
      const double count = exact > 0
                               ? static_cast<double>(exact)
                               : static_cast<double>(h.count) - static_cast<double>(h.error) / 2;
      if (count > hot) keys[count] += 1;
    }
  }
  for (const Entry& e : entries_) {
    const auto count = static_cast<double>(e.count);
    if (e.count > 0 && (weight == 1 || count <= hot)) keys[count] += weight;
  }
  KeyCurve curve;
  for (const auto& [count, n] : keys) curve.push_back({count, n});
  return curve;
}

std::vector<KeyCensus::HotKey> KeyCensus::hottest_keys(std::size_t max_keys) const {
  std::vector<HotKey> all;
  std::map<std::uint64_t, std::string> text;  // key names, by hash
  for (const Name& n : names_) {
    if (n.size > 0) text[n.hash] = {n.text.data(), n.size};
  }
  std::vector<std::pair<std::uint64_t, std::uint64_t>> counts;  // (count, hash)
  for (const HeavyHitters::Hitter& h : hottest_.most_frequent_keys(kSketchCounters)) {
    const std::uint64_t exact = exact_count(h.key.hash);
    if (exact == 0 && h.error * 20 > h.count) continue;
    if (exact > 0 ? exact < kMinHotCount : h.count < kMinHotCount) continue;
    counts.emplace_back(exact > 0 ? exact : h.count, h.key.hash);
  }
  std::ranges::sort(counts, std::greater<>{});
  for (const auto& [count, hash] : counts) {
    if (all.size() == max_keys) break;
    all.push_back(
        {text[hash], static_cast<double>(count) / static_cast<double>(counted_row_count())});
  }
  return all;
}

}  // namespace shardsim::workloads
