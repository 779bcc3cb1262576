#include "workloads/key_draw.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/engine/check.h"
#include "sim/engine/portable_math.h"
#include "sim/engine/random.h"
#include "sim/engine/shared_values.h"
#include "workloads/popularity.h"
#include "workloads/zipf.h"

namespace shardsim::workloads {

namespace {

double portable_power(double base, double exponent) {
  return portable::exp(exponent * portable::log(base));
}

}  // namespace

YcsbZipfian::YcsbZipfian(std::uint64_t keys)
    : keys_(keys),
      item1_threshold_(1 + portable_power(0.5, kTheta)),
      alpha_(1 / (1 - kTheta)),
      eta_((1 - portable_power(2 / kItems, 1 - kTheta)) / (1 - item1_threshold_ / kZeta)),
      head_items_(65536) {
  rank_most_popular_keys();
}

std::uint64_t YcsbZipfian::fnv1a_hash(std::uint64_t value) {
  std::uint64_t hash = 0xcbf29ce484222325u;
  for (int i = 0; i < 8; ++i) {
    hash = (hash ^ (value & 0xff)) * 1099511628211u;
    value >>= 8;
  }
  return (hash >> 63) != 0 ? ~hash + 1 : hash;
}

std::uint64_t YcsbZipfian::draw_zipfian_rank(std::uint64_t random_bits) const {
  const double u = uniform_unit_interval(random_bits);
  const double uz = u * kZeta;
  if (uz < 1) return 0;
  if (uz < item1_threshold_) return 1;
  return static_cast<std::uint64_t>(kItems * portable_power(eta_ * u - eta_ + 1, alpha_));
}

double YcsbZipfian::zipfian_rank_cdf(double zipfian_rank) const {
  if (zipfian_rank <= 0) return 0;
  if (zipfian_rank <= 1) return zipfian_rank / kZeta;
  if (zipfian_rank >= kItems) return 1;
  if (zipfian_rank < 2) return 1 / kZeta;
  return 1 - (1 - portable_power(zipfian_rank / kItems, 1 - kTheta)) / eta_;
}

void YcsbZipfian::rank_most_popular_keys() {
  for (std::uint64_t i = 0; i < static_cast<std::uint64_t>(head_items_); ++i) {
    const auto at = static_cast<double>(i);
    head_.push_back({scramble_rank_to_key(i), zipfian_rank_cdf(at + 1) - zipfian_rank_cdf(at), 0});
  }
  std::ranges::stable_sort(head_, {}, &Head::key);
  // Several items may have the same key: add their shares.
  std::size_t last = 0;
  for (std::size_t i = 1; i < head_.size(); ++i) {
    if (head_[i].key == head_[last].key) {
      head_[last].share += head_[i].share;
    } else {
      head_[++last] = head_[i];
    }
  }
  head_.resize(last + 1);
  std::ranges::sort(head_, [](const Head& a, const Head& b) {
    return a.share != b.share ? a.share > b.share : a.key < b.key;
  });
  for (std::size_t i = 0; i < head_.size(); ++i) head_[i].rank = i;
  std::ranges::sort(head_, {}, &Head::key);
  head_filter_.resize((std::size_t{1} << kFilterBits) / 64);
  for (const Head& h : head_) {
    head_filter_[bloom_filter_bit(h.key) / 64] |= std::uint64_t{1}
                                                  << (bloom_filter_bit(h.key) % 64);
  }
  for (std::uint64_t i = 0; i < static_cast<std::uint64_t>(head_items_); ++i) {
    item_rank_.push_back(
        static_cast<std::uint32_t>(find_popular_key(scramble_rank_to_key(i))->rank));
  }
}

const YcsbZipfian::Head* YcsbZipfian::find_popular_key(std::uint64_t key) const {
  const std::size_t bit = bloom_filter_bit(key);
  if ((head_filter_[bit / 64] >> (bit % 64) & 1) == 0) return nullptr;
  const auto found = std::ranges::lower_bound(head_, key, {}, &Head::key);
  return found != head_.end() && found->key == key ? &*found : nullptr;
}

std::uint64_t YcsbZipfian::rank(std::uint64_t item, std::uint64_t key) const {
  if (item < item_rank_.size()) return item_rank_[item];
  if (const Head* head = find_popular_key(key)) return head->rank;
  return std::clamp<std::uint64_t>(item, head_.size(), keys_);
}

Popularity YcsbZipfian::popularity() const {
  const auto keys = static_cast<double>(keys_);
  const auto ranked = static_cast<double>(head_.size());
  // Approximation: the first items after the head map one-to-one to the remaining keys, and the
  // rest are uniform over all keys.
  const double alone = head_items_ + std::max(0.0, keys - ranked);
  const double spread = (1 - zipfian_rank_cdf(alone)) / keys;
  std::vector<double> shares(head_.size());
  for (const Head& h : head_) shares[h.rank] = h.share;
  for (std::size_t i = 1; i < shares.size(); ++i) shares[i] += shares[i - 1];
  const auto below_rank = [&](double rank) {
    if (rank <= 0) return 0.0;
    if (rank <= ranked) return shares[static_cast<std::size_t>(rank) - 1];
    return shares.back() + zipfian_rank_cdf(head_items_ + rank - ranked) -
           zipfian_rank_cdf(head_items_);
  };
  return group_keys_by_rank(keys, [&](double from, double to) {
    return below_rank(to) - below_rank(from) + spread * (to - from);
  });
}

namespace {

/// Distributions that draw a key from the 128 random bits of one request.
class SingleDrawDistribution : public KeyDraw {
 public:
  SingleDrawDistribution(std::uint64_t count, std::uint64_t seed)
      : count_(count), stream_(seed, Purpose::key) {}

 protected:
  RandomBits random_bits_for_request(RequestId request) const {
    return stream_.bits({.request = request.value});
  }
  double key_count() const { return static_cast<double>(count_); }
  std::uint64_t count_;
  RandomStream stream_;
};

class UniformKeys final : public SingleDrawDistribution {
 public:
  using SingleDrawDistribution::SingleDrawDistribution;
  DrawnKey draw(RequestId request, [[maybe_unused]] std::uint64_t newest_key_index) const override {
    const std::uint64_t i = uniform_int_below(random_bits_for_request(request).a, count_);
    return {i, i};
  }
  Popularity popularity() const override { return {{{1 / key_count(), key_count()}}, key_count()}; }
};

class ZipfKeys : public KeyDraw {
 public:
  ZipfKeys(std::uint64_t count, double exponent, std::uint64_t seed)
      : zipf_(count, exponent), stream_(seed, Purpose::key) {}
  DrawnKey draw(RequestId request, [[maybe_unused]] std::uint64_t newest_key_index) const override {
    const std::uint64_t rank = zipf_.draw(stream_, request);
    return {rank, rank};
  }
  Popularity popularity() const override {
    const double s = zipf_.exponent();
    const auto n = static_cast<double>(zipf_.size());
    static SharedValues<Popularity> popularities{16};
    return *popularities.get(fmt::format("{} {}", n, s), [=] {
      const double total = generalized_harmonic_sum(0, n, s);
      return std::make_shared<Popularity>(group_keys_by_rank(n, [=](double from, double to) {
        return generalized_harmonic_sum(from, to, s) / total;
      }));
    });
  }

 protected:
  Zipf zipf_;
  RandomStream stream_;
};

class LatestKeys final : public ZipfKeys {
 public:
  using ZipfKeys::ZipfKeys;
  DrawnKey draw(RequestId request, std::uint64_t newest_key_index) const override {
    const std::uint64_t age = zipf_.draw(stream_, request);
    return {newest_key_index - age, age};
  }
};

class HotspotKeys final : public SingleDrawDistribution {
 public:
  HotspotKeys(const KeysConfig& c, std::uint64_t seed) : SingleDrawDistribution(c.count, seed) {
    const double keys = std::floor(c.hot_keys * key_count() + 0.5);
    hot_ = std::clamp<std::uint64_t>(static_cast<std::uint64_t>(keys), 1, count_);
    hot_requests_ = hot_ == count_ ? 1 : c.hot_requests;
    // The draw compares integers; UINT64_MAX stands for probability 1.
    threshold_ =
        hot_requests_ >= 1 ? UINT64_MAX : static_cast<std::uint64_t>(hot_requests_ * 0x1p64);
  }
  DrawnKey draw(RequestId request, [[maybe_unused]] std::uint64_t newest_key_index) const override {
    const RandomBits b = random_bits_for_request(request);
    const bool hot = threshold_ == UINT64_MAX || b.a < threshold_;
    const std::uint64_t i =
        hot ? uniform_int_below(b.b, hot_) : hot_ + uniform_int_below(b.b, count_ - hot_);
    return {i, i};
  }
  Popularity popularity() const override {
    const auto hot = static_cast<double>(hot_);
    Popularity p{{{hot_requests_ / hot, hot}}, key_count()};
    if (hot_ < count_)
      p.groups.push_back({(1 - hot_requests_) / (key_count() - hot), key_count() - hot});
    return p;
  }

 private:
  std::uint64_t hot_{};
  double hot_requests_{};
  std::uint64_t threshold_{};
};

/// The popularities of the keys are lognormal. The most popular fraction q of the keys has the
/// share Phi(sigma - z) of the requests, where z is the normal quantile of 1 - q. The inverse of
/// this function turns a uniform number into a rank.
class LognormalKeys final : public SingleDrawDistribution {
 public:
  LognormalKeys(const KeysConfig& c, std::uint64_t seed)
      : SingleDrawDistribution(c.count, seed), sigma_(c.sigma) {}
  DrawnKey draw(RequestId request, [[maybe_unused]] std::uint64_t newest_key_index) const override {
    const double q = normal_cdf(standard_normal(random_bits_for_request(request).a) - sigma_);
    const auto rank = std::min(static_cast<std::uint64_t>(q * key_count()), count_ - 1);
    return {rank, rank};
  }
  Popularity popularity() const override {
    const auto top = [this](double ranks) {
      if (ranks <= 0) return 0.0;
      return ranks >= key_count() ? 1.0 : normal_cdf(sigma_ + normal_quantile(ranks / key_count()));
    };
    return group_keys_by_rank(key_count(),
                              [&](double from, double to) { return top(to) - top(from); });
  }

 private:
  static double normal_cdf(double z_score) {
    return 0.5 * std::erfc(-z_score * 0.7071067811865476);
  }
  static double normal_quantile(double probability) {
    return standard_normal(static_cast<std::uint64_t>(probability * 0x1p52) << 12);
  }
  double sigma_;
};

class YcsbScrambledKeys final : public SingleDrawDistribution {
 public:
  YcsbScrambledKeys(std::uint64_t count, std::uint64_t seed)
      : SingleDrawDistribution(count, seed), zipfian_(count) {}
  DrawnKey draw(RequestId request, [[maybe_unused]] std::uint64_t newest_key_index) const override {
    const std::uint64_t item = zipfian_.draw_zipfian_rank(random_bits_for_request(request).a);
    return {zipfian_.scramble_rank_to_key(item), item};
  }
  std::uint64_t rank(const DrawnKey& drawn_key) const override {
    return zipfian_.rank(drawn_key.order, drawn_key.index);
  }
  Popularity popularity() const override { return zipfian_.popularity(); }

 private:
  YcsbZipfian zipfian_;
};

/// The hottest keys have the shares listed in the config, and the tail follows Zipf's law. Keys are
/// drawn from the same groups that popularity() reports.
class MeasuredKeys final : public SingleDrawDistribution {
 public:
  MeasuredKeys(const KeysConfig& c, std::uint64_t seed) : SingleDrawDistribution(c.count, seed) {
    const double listed = std::min(static_cast<double>(c.hottest.size()), key_count());
    std::vector<double> top{0};
    for (const HotKeyConfig& key : c.hottest) top.push_back(top.back() + key.share);
    const double of_listed = top[static_cast<std::size_t>(listed)];
    // If there is no tail, or no share left for it, the listed keys are normalized to sum to 1.
    const bool others = listed < key_count() && of_listed < 1;
    const double total = others ? 1 : of_listed;
    const double others_total =
        others ? generalized_harmonic_sum(listed, key_count(), c.tail_exponent) : 1;
    popularity_ = group_keys_by_rank(key_count(), [&](double from, double to) {
      const double own = top[static_cast<std::size_t>(std::min(to, listed))] -
                         top[static_cast<std::size_t>(std::min(from, listed))];
      if (!others || to <= listed) return own / total;
      const double rest = generalized_harmonic_sum(std::max(from, listed), to, c.tail_exponent);
      return own + (1 - of_listed) * rest / others_total;
    });
    double up_to = 0;
    double keys = 0;
    for (const PopularityGroup& g : popularity_.groups) {
      first_.push_back(static_cast<std::uint64_t>(keys));
      keys += g.keys;
      up_to += g.share_each * g.keys;
      end_.push_back(up_to < 1 ? static_cast<std::uint64_t>(up_to * 0x1p64) : UINT64_MAX);
    }
    first_.push_back(count_);
    std::ranges::stable_sort(popularity_.groups, std::greater<>{}, &PopularityGroup::share_each);
  }
  DrawnKey draw(RequestId request, [[maybe_unused]] std::uint64_t newest_key_index) const override {
    const RandomBits b = random_bits_for_request(request);
    const auto found = std::upper_bound(end_.begin(), end_.end() - 1, b.a) - end_.begin();
    const auto group = static_cast<std::size_t>(found);
    const std::uint64_t i =
        first_[group] + uniform_int_below(b.b, first_[group + 1] - first_[group]);
    return {i, i};
  }
  Popularity popularity() const override { return popularity_; }

 private:
  Popularity popularity_;
  std::vector<std::uint64_t> first_;  ///< the first rank of each group, and the number of keys
  std::vector<std::uint64_t> end_;    ///< random bits below end_[i] draw group i or an earlier one
};

}  // namespace

std::unique_ptr<KeyDraw> make_key_draw(const KeysConfig& config, std::uint64_t seed) {
  switch (config.distribution) {
    case KeyDistribution::zipf:
      if (config.exponent == 0) break;
      return std::make_unique<ZipfKeys>(config.count, config.exponent, seed);
    case KeyDistribution::ycsb_scrambled:
      return std::make_unique<YcsbScrambledKeys>(config.count, seed);
    case KeyDistribution::uniform:
      break;
    case KeyDistribution::hotspot:
      return std::make_unique<HotspotKeys>(config, seed);
    case KeyDistribution::latest:
      return std::make_unique<LatestKeys>(config.count, config.latest_exponent, seed);
    case KeyDistribution::lognormal:
      return std::make_unique<LognormalKeys>(config, seed);
    case KeyDistribution::measured:
      if (config.hottest.size() >= config.count && config.hottest[0].share == 0) break;
      return std::make_unique<MeasuredKeys>(config, seed);
  }
  return std::make_unique<UniformKeys>(config.count, seed);
}

}  // namespace shardsim::workloads
