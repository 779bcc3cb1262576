#include "workloads/key_sketch.h"

#include <algorithm>
#include <cstring>

namespace shardsim::workloads {

void KeySketch::add(std::uint64_t key_hash, std::string_view key_name) {
  const std::size_t length = std::min(key_name.size(), kText);
  if (!any_) {
    any_ = true;
    std::memcpy(first_.data(), key_name.data(), length);
    prefix_ = std::min(length, kText - 8);
  }
  const auto differs =
      std::mismatch(key_name.begin(), key_name.begin() + std::min(prefix_, length), first_.begin());
  prefix_ = static_cast<std::size_t>(differs.first - key_name.begin());
  if (key_hash > max_hash_) return;
  Entry entry{.hash = key_hash};
  std::memcpy(entry.text.data(), key_name.data(), length);
  entries_.push_back(entry);
  if (entries_.size() >= 2 * kKept) trim_sample_to_smallest_hashes();
}

void KeySketch::trim_sample_to_smallest_hashes() const {
  // Entries with equal hashes are nearly always the same key. Break ties by text, so that the
  // result does not depend on the sort implementation.
  std::ranges::sort(entries_, [](const Entry& a, const Entry& b) {
    return a.hash != b.hash ? a.hash < b.hash : a.text < b.text;
  });
  const auto duplicates = std::ranges::unique(entries_, {}, &Entry::hash);
  entries_.erase(duplicates.begin(), duplicates.end());
  if (entries_.size() <= kKept) return;
  entries_.resize(kKept);
  max_hash_ = entries_.back().hash;
}

double KeySketch::distinct_key_count() const {
  trim_sample_to_smallest_hashes();
  if (max_hash_ == UINT64_MAX) return static_cast<double>(entries_.size());
  return (static_cast<double>(kKept) - 1) / (static_cast<double>(max_hash_) * 0x1p-64);
}

std::uint64_t KeySketch::key_name_as_sortable_integer(std::string_view key_name,
                                                      std::size_t prefix_length) {
  std::uint64_t position = 0;
  for (std::size_t i = 0; i < 8; ++i) {
    const std::size_t at = prefix_length + i;
    position =
        (position << 8) | (at < key_name.size() ? static_cast<unsigned char>(key_name[at]) : 0u);
  }
  return position;
}

std::vector<std::uint64_t> KeySketch::sorted_key_space_positions() const {
  trim_sample_to_smallest_hashes();
  std::vector<std::uint64_t> positions;
  for (const Entry& e : entries_) {
    positions.push_back(key_name_as_sortable_integer({e.text.data(), e.text.size()}, prefix_));
  }
  std::ranges::sort(positions);
  const auto duplicates = std::ranges::unique(positions);
  positions.erase(duplicates.begin(), duplicates.end());
  return positions;
}

}  // namespace shardsim::workloads
