#include "sim/metrics/heavy_hitters.h"

#include <algorithm>
#include <bit>

#include "sim/engine/check.h"

namespace shardsim {

HeavyHitters::HeavyHitters(std::size_t capacity)
    : capacity_(capacity),
      counters_(capacity),
      buckets_(capacity + 1),
      slots_(std::bit_ceil(4 * capacity)),
      mask_(slots_.size() - 1) {
  SHARDSIM_CHECK(capacity > 0 && capacity < kNone / 8,
                 "sketch capacity is positive and fits the index type");
  clear();
}

void HeavyHitters::clear() {
  total_ = 0;
  used_ = 0;
  min_bucket_ = kNone;
  free_buckets_ = kNone;
  std::ranges::fill(slots_, Slot{});
  for (std::size_t b = buckets_.size(); b-- > 0;) {
    buckets_[b].next = free_buckets_;
    free_buckets_ = static_cast<Index>(b);
  }
}

// The low bits of the hash select the slot. The high bits are stored as a tag, which rejects most
// mismatches without loading the counter.
std::size_t HeavyHitters::find_hash_table_slot(std::uint64_t hash) const {
  const auto tag = static_cast<std::uint32_t>(hash >> 32);
  std::size_t at = hash & mask_;
  while (slots_[at].counter != kNone) {
    if (slots_[at].tag == tag && counters_[slots_[at].counter].key.hash == hash) break;
    at = (at + 1) & mask_;
  }
  return at;
}

// Linear probing without tombstones: later entries shift back to fill the hole (Knuth, 6.4,
// algorithm R).
void HeavyHitters::erase_hash_table_slot(std::uint64_t hash) {
  std::size_t hole = find_hash_table_slot(hash);
  for (std::size_t at = (hole + 1) & mask_; slots_[at].counter != kNone; at = (at + 1) & mask_) {
    const std::size_t home = counters_[slots_[at].counter].key.hash & mask_;
    if (((at - home) & mask_) >= ((at - hole) & mask_)) {
      slots_[hole] = slots_[at];
      hole = at;
    }
  }
  slots_[hole] = {};
}

std::uint32_t HeavyHitters::add(const Key& key) {
  ++total_;
  std::size_t at = find_hash_table_slot(key.hash);
  if (slots_[at].counter != kNone) {
    const Index counter = slots_[at].counter;
    increment_counter(counter);
    return counter;
  }
  Index counter{};
  if (used_ < capacity_) {
    counter = used_++;
    counters_[counter] = {.key = key};
    if (min_bucket_ == kNone || buckets_[min_bucket_].count != 1)
      min_bucket_ = insert_count_bucket(1, kNone);
    link_to_bucket(counter, min_bucket_);
  } else {
    // Evict a key with the minimum count. The new key inherits that count, which becomes its error
    // bound.
    counter = buckets_[min_bucket_].first;
    erase_hash_table_slot(counters_[counter].key.hash);
    at = find_hash_table_slot(key.hash);
    counters_[counter].key = key;
    counters_[counter].error = buckets_[min_bucket_].count;
    increment_counter(counter);
  }
  slots_[at] = {static_cast<std::uint32_t>(key.hash >> 32), counter};
  return counter;
}

void HeavyHitters::increment_counter(Index counter_index) {
  const Index from = counters_[counter_index].bucket;
  const std::uint64_t count = buckets_[from].count + 1;
  Index to = buckets_[from].next;
  if (to == kNone || buckets_[to].count != count) {
    // If the counter is alone in its bucket, increment the bucket in place.
    const Index first = buckets_[from].first;
    if (first == counter_index && counters_[first].next == kNone) {
      buckets_[from].count = count;
      return;
    }
    to = insert_count_bucket(count, from);
  }
  unlink_from_bucket(counter_index);
  link_to_bucket(counter_index, to);
  free_bucket_if_empty(from);
}

void HeavyHitters::unlink_from_bucket(Index counter_index) {
  const Counter& c = counters_[counter_index];
  if (c.previous == kNone) {
    buckets_[c.bucket].first = c.next;
  } else {
    counters_[c.previous].next = c.next;
  }
  if (c.next != kNone) counters_[c.next].previous = c.previous;
}

void HeavyHitters::link_to_bucket(Index counter_index, Index bucket) {
  Counter& c = counters_[counter_index];
  c.bucket = bucket;
  c.previous = kNone;
  c.next = buckets_[bucket].first;
  if (c.next != kNone) counters_[c.next].previous = counter_index;
  buckets_[bucket].first = counter_index;
}

HeavyHitters::Index HeavyHitters::insert_count_bucket(std::uint64_t count, Index after) {
  const Index made = free_buckets_;
  SHARDSIM_CHECK(made != kNone, "at most one bucket per counter, plus one spare");
  free_buckets_ = buckets_[made].next;
  const Index next = after == kNone ? min_bucket_ : buckets_[after].next;
  buckets_[made] = {.count = count, .first = kNone, .next = next, .previous = after};
  if (next != kNone) buckets_[next].previous = made;
  if (after != kNone) buckets_[after].next = made;
  return made;
}

void HeavyHitters::free_bucket_if_empty(Index bucket) {
  Bucket& b = buckets_[bucket];
  if (b.first != kNone) return;
  if (b.previous == kNone) {
    min_bucket_ = b.next;
  } else {
    buckets_[b.previous].next = b.next;
  }
  if (b.next != kNone) buckets_[b.next].previous = b.previous;
  b.next = free_buckets_;
  free_buckets_ = bucket;
}

std::vector<HeavyHitters::Hitter> HeavyHitters::most_frequent_keys(std::size_t key_count) const {
  std::vector<Hitter> all;
  most_frequent_keys(key_count, all);
  return all;
}

void HeavyHitters::most_frequent_keys(std::size_t key_count, std::vector<Hitter>& all) const {
  all.clear();
  all.reserve(used_);
  for (Index i = 0; i < used_; ++i) {
    const Counter& c = counters_[i];
    all.push_back({c.key, buckets_[c.bucket].count, c.error});
  }
  std::ranges::sort(all, [](const Hitter& a, const Hitter& b) {
    return a.count != b.count ? a.count > b.count : a.key.hash < b.key.hash;
  });
  if (all.size() > key_count) all.resize(key_count);
}

}  // namespace shardsim
