#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace shardsim::workloads {

/// Counts the distinct keys of a stream and keeps a uniform sample of them: the keys with the
/// 65,536 smallest hashes. The count is exact up to this number; above it, the standard error is
/// 0.4%. The sketch takes about 10 MB, however long the stream is. Source: Bar-Yossef et al.,
/// Counting distinct elements in a data stream, RANDOM 2002 (k minimum values).
class KeySketch {
 public:
  static constexpr std::size_t kKept = 65'536;
  static constexpr std::size_t kText = 64;  ///< characters stored per key

  void add(std::uint64_t key_hash, std::string_view key_name);
  double distinct_key_count() const;
  /// The length of the prefix common to all keys, at most kText - 8.
  std::size_t common_prefix_length() const { return prefix_; }
  /// The distinct positions (see key_name_as_sortable_integer()) of the keys in the sample, in
  /// ascending order.
  std::vector<std::uint64_t> sorted_key_space_positions() const;

  /// An order-preserving integer for a key: the eight bytes after the first `prefix_length`,
  /// big-endian, padded with zeros.
  static std::uint64_t key_name_as_sortable_integer(std::string_view key_name,
                                                    std::size_t prefix_length);

 private:
  struct Entry {
    std::uint64_t hash{};
    std::array<char, kText> text{};
  };
  void trim_sample_to_smallest_hashes() const;
  mutable std::vector<Entry>
      entries_;  ///< sampled keys; has duplicates until trim_sample_to_smallest_hashes()
  mutable std::uint64_t max_hash_{UINT64_MAX};  ///< keys with larger hashes are not in the sample
  std::array<char, kText> first_{};
  std::size_t prefix_{};
  bool any_{};
};

}  // namespace shardsim::workloads
