#include "sim/metrics/histogram.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace shardsim {

void Histogram::merge(const Histogram& other) {
  for (std::size_t b = 0; b < counts_.size(); ++b) counts_[b] += other.counts_[b];
  count_ += other.count_;
  sum_ns_ += other.sum_ns_;
  max_ = std::max(max_, other.max_);
}

namespace {

/// Scales a sequence of counts, rounding the running total so that rounding errors do not
/// accumulate.
class CumulativeScaler {
 public:
  explicit CumulativeScaler(double weight) : weight_(weight) {}
  std::uint64_t scale_next_count(std::uint64_t bucket_count) {
    total_ += bucket_count;
    const auto sum =
        static_cast<std::uint64_t>(std::llround(static_cast<double>(total_) * weight_));
    return sum - std::exchange(scaled_total_, sum);
  }

 private:
  double weight_;
  std::uint64_t total_{};
  std::uint64_t scaled_total_{};
};

}  // namespace

void Histogram::merge(const Histogram& other, double weight) {
  CumulativeScaler counts{weight};
  for (std::size_t b = 0; b < counts_.size(); ++b) {
    if (other.counts_[b] == 0) continue;
    const std::uint64_t n = counts.scale_next_count(other.counts_[b]);
    counts_[b] += n;
    count_ += n;
  }
  sum_ns_ += static_cast<Wide>(static_cast<double>(other.sum_ns_) * weight + 0.5);
  max_ = std::max(max_, other.max_);
}

double Histogram::mean_ns() const {
  return count_ == 0 ? 0 : static_cast<double>(sum_ns_) / static_cast<double>(count_);
}

std::uint64_t percentile_rank(double quantile, std::uint64_t value_count) {
  // Floating-point error may put the product just above an integer, which must not raise the rank.
  const double exact = quantile * static_cast<double>(value_count);
  return static_cast<std::uint64_t>(std::max(1.0, std::ceil(exact - exact * 1e-14)));
}

std::optional<Duration> Histogram::percentile(double quantile,
                                              std::uint64_t failed_requests) const {
  if (count_ + failed_requests == 0) return std::nullopt;
  const std::uint64_t rank = percentile_rank(quantile, count_ + failed_requests);
  if (rank > count_) return kForever;
  if (rank == count_) return max_;
  std::uint64_t seen = 0;
  std::size_t b = 0;
  while (seen + counts_[b] < rank) seen += counts_[b++];
  return std::min(latency_buckets::mid_latency_of(b), max_);
}

std::uint64_t Histogram::count_at_most(Duration latency) const {
  const std::size_t end = latency_buckets::bucket_of(latency);
  std::uint64_t n = 0;
  for (std::size_t b = 0; b <= end; ++b) n += counts_[b];
  return n;
}

std::vector<Histogram::Bucket> Histogram::buckets() const {
  std::vector<Bucket> filled;
  for (std::size_t b = 0; b < counts_.size(); ++b) {
    if (counts_[b] == 0) continue;
    filled.push_back(
        {latency_buckets::min_latency_of(b), latency_buckets::max_latency_of(b), counts_[b]});
  }
  return filled;
}

void PartsByLatency::merge(const PartsByLatency& other) {
  for (std::size_t b = 0; b < buckets_.size(); ++b) {
    buckets_[b].count += other.buckets_[b].count;
    for (std::size_t i = 0; i < kParts; ++i) buckets_[b].ns[i] += other.buckets_[b].ns[i];
  }
}

void PartsByLatency::merge(const PartsByLatency& other, double weight) {
  CumulativeScaler counts{weight};
  for (std::size_t b = 0; b < buckets_.size(); ++b) {
    if (other.buckets_[b].count == 0) continue;
    buckets_[b].count += counts.scale_next_count(other.buckets_[b].count);
    for (std::size_t i = 0; i < kParts; ++i) {
      buckets_[b].ns[i] += std::llround(static_cast<double>(other.buckets_[b].ns[i]) * weight);
    }
  }
}

std::uint64_t PartsByLatency::count() const {
  std::uint64_t n = 0;
  for (const Sums& s : buckets_) n += s.count;
  return n;
}

PartsByLatency::Means PartsByLatency::mean_parts_above(double latency_quantile) const {
  Means means{};
  const double wanted = (1 - latency_quantile) * static_cast<double>(count());
  double left = wanted;
  for (std::size_t b = buckets_.size(); b-- > 0 && left > 0;) {
    const Sums& s = buckets_[b];
    if (s.count == 0) continue;
    const double part = std::min(1.0, left / static_cast<double>(s.count));
    for (std::size_t i = 0; i < kParts; ++i) means[i] += part * static_cast<double>(s.ns[i]);
    left -= part * static_cast<double>(s.count);
  }
  if (wanted > 0) {
    for (double& m : means) m /= wanted;
  }
  return means;
}

}  // namespace shardsim
