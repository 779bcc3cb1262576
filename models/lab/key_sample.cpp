#include "models/lab/key_sample.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <string>

namespace shardsim {

namespace {

constexpr std::uint64_t kExactHotKeys = 1'000'000;
constexpr std::uint64_t kSampledKeys = 4'000'000;

/// A systematic sample: every `step`-th key by popularity rank, with its load scaled by `step`.
class KeysAtSteps final : public LabKeys {
 public:
  KeysAtSteps(const LabKeys& all, std::uint64_t first_rank, std::uint64_t count, double step)
      : all_(all), first_rank_(first_rank), count_(count), step_(step) {}

  std::uint64_t count() const override { return count_; }
  void fill(std::uint64_t first, std::span<Key> keys, std::span<double> shares) const override {
    for (std::size_t i = 0; i < keys.size(); ++i) {
      all_.fill(rank_of(first + i), keys.subspan(i, 1), shares.subspan(i, 1));
      shares[i] *= step_;
    }
  }
  std::string name(std::uint64_t index, KeyNames* names) const override {
    return all_.name(rank_of(index), names);
  }
  const Popularity& popularity() const override { return all_.popularity(); }

 private:
  std::uint64_t rank_of(std::uint64_t index) const {
    return first_rank_ + static_cast<std::uint64_t>((static_cast<double>(index) + 0.5) * step_);
  }

  const LabKeys& all_;
  std::uint64_t first_rank_;
  std::uint64_t count_;
  double step_;
};

/// The sum of the squared load shares of the keys from `first_rank` on.
double squared_shares_from(const Popularity& popularity, double first_rank) {
  double sum = 0;
  for (const PopularityGroup& group : popularity.groups) {
    sum +=
        std::clamp(group.keys - first_rank, 0.0, group.keys) * group.share_each * group.share_each;
    first_rank -= group.keys;
  }
  return sum;
}

/// Removes the sampling noise from the spread of `shares`. `noise` is the variance that sampling
/// adds to a share, divided by the fraction of the sample that the node expects.
void remove_sampling_noise(std::vector<double>& shares, std::span<const double> weights,
                           double noise) {
  const double total = std::accumulate(shares.begin(), shares.end(), 0.0);
  const double total_weight = std::accumulate(weights.begin(), weights.end(), 0.0);
  const auto expected = [&](std::size_t n) { return total * weights[n] / total_weight; };
  shares.resize(std::max(shares.size(), weights.size()));
  double observed = 0;
  double from_sampling = 0;
  for (std::size_t n = 0; n < weights.size(); ++n) {
    observed += (shares[n] - expected(n)) * (shares[n] - expected(n));
    from_sampling += noise * weights[n] / total_weight * (1 - weights[n] / total_weight);
  }
  if (!(total > 0 && observed > 0)) return;
  const double kept = std::sqrt(std::max(0.0, 1 - from_sampling / observed));
  for (std::size_t n = 0; n < weights.size(); ++n) {
    // A node that the strategy leaves empty stays so.
    if (shares[n] > 0) shares[n] = expected(n) + kept * (shares[n] - expected(n));
  }
}

/// Adds the tally of a sample, of which each key stands for `step`, to that of the hottest keys.
class SampleAdder {
 public:
  SampleAdder(const KeysAtSteps& sample, double step, double replicas, const EpochWeights& weights)
      : step_(step),
        weights_(weights),
        count_noise_(static_cast<double>(sample.count()) * replicas * (1 - 1 / step)),
        load_noise_((step - 1) * squared_shares_from(sample.popularity(), kExactHotKeys) /
                    replicas) {}

  void add(StrategyTally sample, StrategyTally& sum) const {
    std::vector<double> copies(sample.copies.begin(), sample.copies.end());
    remove_sampling_noise(copies, weights_.now, count_noise_);
    remove_sampling_noise(sample.load, weights_.now, load_noise_);
    for (std::size_t n = 0; n < sum.load.size(); ++n) {
      sum.copies[n] += scaled(copies[n]);
      sum.load[n] += sample.load[n];
      sum.cold_load[n] += sample.load[n];
    }
    add(sample.grown, weights_.grown, sum.grown);
    add(sample.shrunk, weights_.shrunk, sum.shrunk);
    add(sample.reweighted, weights_.reweighted, sum.reweighted);
    add(sample.from_first, weights_.now, sum.from_first);
  }
  double count_noise() const { return count_noise_; }
  double load_noise() const { return load_noise_; }

 private:
  std::uint64_t scaled(double count) const {
    return static_cast<std::uint64_t>(std::llround(count * step_));
  }
  void add(MovedReplicas& sample, std::span<const double> weights, MovedReplicas& sum) const {
    const auto scale = [this](std::uint64_t& n) { n = scaled(static_cast<double>(n)); };
    for (std::uint64_t* n : {&sample.copies, &sample.moved, &sample.between_survivors}) scale(*n);
    std::ranges::for_each(sample.inherited, scale);
    std::ranges::for_each(sample.between, scale);
    for (auto& counts : sample.by_place) std::ranges::for_each(counts, scale);
    remove_sampling_noise(sample.loads, weights, load_noise_);
    sum.add(sample);
  }

  double step_;
  const EpochWeights& weights_;
  double count_noise_;
  double load_noise_;
};

}  // namespace

SampledTallies tally_or_sample_keys(const LabKeys& keys, std::uint64_t max_exact_keys,
                                    std::span<const EpochsOfStrategy> strategies,
                                    const MembershipFlags& present, const EpochWeights& weights,
                                    const TallyOptions& options) {
  if (keys.count() <= std::max(max_exact_keys, kExactHotKeys + kSampledKeys))
    return {tally_keys(keys, strategies, present, options), {.exact = keys.count()}};

  const auto tally_part = [&](const KeysAtSteps& part, std::uint64_t hot, std::uint64_t done) {
    TallyOptions own{.hot = hot, .threads = options.threads};
    if (options.progress) {
      own.progress = [&](double fraction) {
        options.progress(
            (static_cast<double>(done) + fraction * static_cast<double>(part.count())) /
            (kExactHotKeys + kSampledKeys));
      };
    }
    return tally_keys(part, strategies, present, own);
  };
  const double step = static_cast<double>(keys.count() - kExactHotKeys) / kSampledKeys;
  const KeysAtSteps rest{keys, kExactHotKeys, kSampledKeys, step};
  SampledTallies result{tally_part({keys, 0, kExactHotKeys, 1}, options.hot, 0)};
  std::vector<StrategyTally> sampled = tally_part(rest, 0, kExactHotKeys);

  const auto replicas = static_cast<double>(strategies[0].now->locate({}).replicas.size());
  const SampleAdder adder{rest, step, replicas, weights};
  for (std::size_t s = 0; s < sampled.size(); ++s)
    adder.add(std::move(sampled[s]), result.tallies[s]);
  constexpr double kZ = 1.96;
  const auto other_nodes = static_cast<double>(weights.now.size() - 1);
  result.sampling = {.exact = kExactHotKeys,
                     .sampled = kSampledKeys,
                     .keys_error = kZ * std::sqrt(adder.count_noise() * other_nodes) * step /
                                   (static_cast<double>(keys.count()) * replicas),
                     .load_error = kZ * std::sqrt(adder.load_noise() * other_nodes)};
  return result;
}

}  // namespace shardsim
