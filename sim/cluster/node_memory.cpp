#include "sim/cluster/node_memory.h"

#include <algorithm>
#include <cmath>

#include "sim/engine/portable_math.h"
#include "sim/engine/random.h"

namespace shardsim {

namespace {

constexpr double kAgeFactor = 1.08;  // ratio between consecutive ages in the table
constexpr double kAgeBuckets = 256;
constexpr std::size_t kMaxAgeBuckets = 1024;

/// Where `x` lies between two points, from 0 to 1.
double interpolation_fraction(double x, double from, double to) {
  return from == to ? 0 : (x - from) / (to - from);
}

}  // namespace

AccessAgeDistribution::AccessAgeDistribution(const Popularity& popularity, double records) {
  std::vector<PopularityGroup> groups = popularity.groups;
  if (groups.empty()) groups = {{.share_each = 1 / records, .keys = records}};
  double rarest = 1;
  for (const PopularityGroup& g : groups) {
    if (g.share_each > 0) rarest = std::min(rarest, g.share_each);
  }
  // The age table ends at 40 / (rarest record's share): e^-40 of those records are older.
  constexpr double kAllUsed = 40;
  points_.push_back({.uses = 0, .younger = 0, .older = 1});
  for (double uses = 0.01; points_.back().uses * rarest < kAllUsed; uses *= kAgeFactor) {
    Point p{.uses = uses};
    for (const PopularityGroup& g : groups) {
      const double unused = portable::exp(-g.share_each * uses);
      p.younger += g.keys * (1 - unused) / records;
      p.older += g.keys * g.share_each * unused;
    }
    p.older = std::min(p.older, points_.back().older);
    points_.push_back(p);
  }
  // Records that are never requested count as older than all others.
  points_.push_back({.uses = 2 * points_.back().uses, .younger = 1, .older = 0});
}

double AccessAgeDistribution::access_fraction_older_than(double age_in_accesses) const {
  const auto to = std::ranges::lower_bound(points_, age_in_accesses, {}, &Point::uses);
  if (to == points_.begin()) return 1;
  if (to == points_.end()) return 0;
  const Point& from = *(to - 1);
  return from.older +
         interpolation_fraction(age_in_accesses, from.uses, to->uses) * (to->older - from.older);
}

double AccessAgeDistribution::access_age_tail_quantile(double tail_fraction) const {
  const auto to = std::ranges::lower_bound(points_, tail_fraction, std::greater<>{}, &Point::older);
  if (to == points_.begin()) return 0;
  if (to == points_.end()) return points_.back().uses;
  const Point& from = *(to - 1);
  return from.uses +
         interpolation_fraction(tail_fraction, from.older, to->older) * (to->uses - from.uses);
}

double AccessAgeDistribution::lru_miss_ratio(double cached_fraction) const {
  const auto to = std::ranges::lower_bound(points_, cached_fraction, {}, &Point::younger);
  if (cached_fraction >= 1 || to == points_.end()) return 0;
  if (to == points_.begin()) return 1;
  const Point& from = *(to - 1);
  return from.older + interpolation_fraction(cached_fraction, from.younger, to->younger) *
                          (to->older - from.older);
}

void NodeMemory::set_data_size(double stored_bytes, double fraction_of_dataset) {
  bytes_ = stored_bytes;
  share_ = fraction_of_dataset;
  constexpr double kRounding = 1 + 1e-9;
  if (has_all_ && bytes_ > capacity_ * kRounding) warm_cache_to_steady_state();
}

// Builds the steady-state cache: the table's ages become age buckets, youngest first, until it is
// full.
void NodeMemory::warm_cache_to_steady_state() {
  has_all_ = false;
  tracked_since_ = now_;
  age_buckets_.clear();
  first_ = 0;
  used_ = 0;
  const std::vector<AccessAgeDistribution::Point>& ages = ages_.age_distribution_points();
  for (std::size_t i = 1; i < ages.size() && used_ < capacity_; ++i) {
    const double bytes = bytes_ * (ages[i].younger - ages[i - 1].younger);
    const double fits = std::min(bytes, capacity_ - used_);
    const double part = bytes > 0 ? fits / bytes : 1;
    horizon_ = now_ - share_ * (ages[i - 1].uses + part * (ages[i].uses - ages[i - 1].uses));
    if (fits > 0)
      age_buckets_.push_back({.until = now_ - share_ * ages[i - 1].uses, .bytes = fits});
    used_ += fits;
  }
  std::ranges::reverse(age_buckets_);
}

void NodeMemory::clear() {
  has_all_ = false;
  horizon_ = now_;
  age_buckets_.clear();
  first_ = 0;
  used_ = 0;
}

double NodeMemory::last_access_time(std::uint64_t record) const {
  // The age is derived from the record's hash, so it is the same for every strategy and replica.
  const double quantile = uniform_unit_interval(mix64(record, HashStream::last_use));
  if (!is_in_tracked_sample(record)) {
    const double again = uniform_unit_interval(mix64(record, static_cast<std::uint64_t>(now_)));
    return now_ - share_ * ages_.access_age_tail_quantile(again);
  }
  if (!last_uses_.empty()) {
    const std::size_t mask = last_uses_.size() - 1;
    for (std::size_t i = mix64(record, 1) & mask; last_uses_[i].when > 0; i = (i + 1) & mask) {
      if (last_uses_[i].record == record) return last_uses_[i].when;
    }
  }
  const double unseen = ages_.access_fraction_older_than((now_ - tracked_since_) / share_);
  return std::min(tracked_since_,
                  now_ - share_ * ages_.access_age_tail_quantile(quantile * unseen));
}

bool NodeMemory::access_record(std::uint64_t record, Bytes size) {
  if (has_all_) return true;
  const auto bytes = static_cast<double>(size.count);
  now_ += 1;
  const double last = last_access_time(record);
  const bool hit = last > horizon_;
  if (hit) remove_bytes_from_lru_age_bucket(last, bytes);
  add_bytes_to_newest_lru_age_bucket(bytes);
  evict_to_capacity();
  if (is_in_tracked_sample(record)) hash_slot_for(record).when = now_;
  return hit;
}

void NodeMemory::remove_bytes_from_lru_age_bucket(double last_access, double record_bytes) {
  const auto from = age_buckets_.begin() + static_cast<std::ptrdiff_t>(first_);
  const auto bucket =
      std::ranges::lower_bound(from, age_buckets_.end(), last_access, {}, &AgeBucket::until);
  if (bucket == age_buckets_.end()) return;
  const double less = std::min(record_bytes, bucket->bytes);
  bucket->bytes -= less;
  used_ -= less;
}

void NodeMemory::add_bytes_to_newest_lru_age_bucket(double record_bytes) {
  used_ += record_bytes;
  if (first_ < age_buckets_.size() && age_buckets_.back().until > tracked_since_ &&
      age_buckets_.back().bytes + record_bytes <= capacity_ / kAgeBuckets) {
    age_buckets_.back().until = now_;
    age_buckets_.back().bytes += record_bytes;
    return;
  }
  if (age_buckets_.size() - first_ >= kMaxAgeBuckets) merge_adjacent_lru_age_buckets();
  if (first_ >= kMaxAgeBuckets) {
    age_buckets_.erase(age_buckets_.begin(),
                       age_buckets_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }
  age_buckets_.push_back({.until = now_, .bytes = record_bytes});
}

void NodeMemory::evict_to_capacity() {
  while (used_ > capacity_) {
    AgeBucket& oldest = age_buckets_[first_];
    const double excess = used_ - capacity_;
    // A remainder below half a byte is rounding error, so the whole age bucket is evicted.
    if (oldest.bytes >= excess + 0.5) {
      horizon_ += (oldest.until - horizon_) * excess / oldest.bytes;
      oldest.bytes -= excess;
      used_ = capacity_;
      return;
    }
    used_ -= oldest.bytes;
    horizon_ = oldest.until;
    ++first_;
  }
}

void NodeMemory::merge_adjacent_lru_age_buckets() {
  std::size_t to = 0;
  for (std::size_t i = first_; i < age_buckets_.size(); i += 2, ++to) {
    AgeBucket joined = age_buckets_[i];
    if (i + 1 < age_buckets_.size()) {
      joined.until = age_buckets_[i + 1].until;
      joined.bytes += age_buckets_[i + 1].bytes;
    }
    age_buckets_[to] = joined;
  }
  age_buckets_.resize(to);
  first_ = 0;
}

NodeMemory::LastUse& NodeMemory::hash_slot_for(std::uint64_t record) {
  if (tracked_count_ * 2 >= last_uses_.size()) rebuild_hash_table();
  const std::size_t mask = last_uses_.size() - 1;
  std::size_t i = mix64(record, 1) & mask;
  while (last_uses_[i].when > 0 && last_uses_[i].record != record) i = (i + 1) & mask;
  if (last_uses_[i].when == 0) {
    last_uses_[i].record = record;
    ++tracked_count_;
  }
  return last_uses_[i];
}

// Drops evicted records from the table: they count as last used before the run, which is equally a
// miss.
void NodeMemory::rebuild_hash_table() {
  const std::vector<LastUse> before = std::move(last_uses_);
  // The horizon may be negative, so free slots (when == 0) need their own test.
  const auto stays = [this](const LastUse& u) {
    return u.when > 0 && u.when > horizon_ && is_in_tracked_sample(u.record);
  };
  auto left = static_cast<std::size_t>(std::ranges::count_if(before, stays));
  while (left > max_tracked_) {
    untracked_mask_ = untracked_mask_ << 1 | 1;
    left = static_cast<std::size_t>(std::ranges::count_if(before, stays));
  }
  std::size_t size = 64;
  while (size < 4 * left) size *= 2;
  last_uses_.assign(size, {});
  tracked_count_ = 0;
  for (const LastUse& u : before) {
    if (stays(u)) hash_slot_for(u.record).when = u.when;
  }
}

}  // namespace shardsim
