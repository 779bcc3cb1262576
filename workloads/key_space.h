#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/cluster/types.h"
#include "sim/engine/random.h"
#include "workloads/keys_config.h"

namespace shardsim::workloads {

/// A seeded bijection of [0, n) and its inverse, in constant memory: a Feistel network over a
/// rectangle of about sqrt(n) by sqrt(n). A result outside [0, n) is permuted again (cycle
/// walking); this is rare, since the rectangle has at most sqrt(n) extra cells. A call takes about
/// 20 ns. Source: Black and Rogaway, Ciphers with arbitrary finite domains, CT-RSA 2002.
class Permutation {
 public:
  Permutation(std::uint64_t n, std::uint64_t seed);

  std::uint64_t operator()(std::uint64_t index) const {
    do index = feistel_forward(index);
    while (index >= n_);
    return index;
  }
  std::uint64_t inverse(std::uint64_t permuted_index) const {
    do permuted_index = feistel_backward(permuted_index);
    while (permuted_index >= n_);
    return permuted_index;
  }

 private:
  // Number of Feistel rounds. Must be even, since the rounds alternate between the two halves.
  static constexpr std::size_t kRounds = 6;

  static std::uint64_t round_function(std::uint64_t half_block, std::uint64_t round_key,
                                      std::uint64_t size) {
    half_block = (half_block + round_key) * 0x9e3779b97f4a7c15u;
    half_block = (half_block ^ (half_block >> 32)) * 0xd6e8feb86659fd93u;
    return uniform_int_below(half_block ^ (half_block >> 32), size);
  }
  static std::uint64_t add_mod(std::uint64_t x, std::uint64_t y, std::uint64_t modulus) {
    const std::uint64_t sum = x + y;
    return sum >= modulus ? sum - modulus : sum;
  }
  std::uint64_t feistel_forward(std::uint64_t index) const {
    std::uint64_t left = index / right_size_;
    std::uint64_t right = index - left * right_size_;
    for (std::size_t r = 0; r < kRounds; r += 2) {
      left = add_mod(left, round_function(right, keys_[r], left_size_), left_size_);
      right = add_mod(right, round_function(left, keys_[r + 1], right_size_), right_size_);
    }
    return left * right_size_ + right;
  }
  std::uint64_t feistel_backward(std::uint64_t index) const {
    std::uint64_t left = index / right_size_;
    std::uint64_t right = index - left * right_size_;
    for (std::size_t r = kRounds; r > 0; r -= 2) {
      right = add_mod(right, right_size_ - round_function(left, keys_[r - 1], right_size_),
                      right_size_);
      left =
          add_mod(left, left_size_ - round_function(right, keys_[r - 2], left_size_), left_size_);
    }
    return left * right_size_ + right;
  }

  std::uint64_t n_;
  std::uint64_t left_size_{1};
  std::uint64_t right_size_{1};
  std::array<std::uint64_t, kRounds> keys_{};
};

/// Maps the number of a generated key to its hash and its position in key order, in constant
/// memory. `capacity` is the max number of keys, including inserted ones. With scattered locality,
/// the first `permuted` keys are shuffled and the rest follow in order.
///
/// A key's hash is XXH64 of its number (8 bytes, little-endian). The hash seed derives from the
/// run's seed, so that each replication places the keys differently. A key's position is
/// ceil(number * 2^64 / capacity), or one more.
class KeySpace {
 public:
  KeySpace(std::uint64_t capacity, Locality locality, std::uint64_t seed)
      : KeySpace(capacity, locality, seed, capacity) {}
  KeySpace(std::uint64_t capacity, Locality locality, std::uint64_t seed, std::uint64_t permuted);

  std::uint64_t max_key_count() const { return capacity_; }
  /// Returns the number of the key at `key_index` in order of popularity or insertion. Numbers
  /// follow key order.
  std::uint64_t key_number_of_popularity_rank(std::uint64_t key_index) const {
    if (key_index < permuted_) return order_(key_index);
    return sorts_as_text_ ? rank_in_text_order(key_index) : key_index;
  }
  /// Returns the key with this number, which must be below max_key_count().
  Key key(std::uint64_t key_number) const;
  /// Returns the number of a key, or nullopt for a key of another key space.
  std::optional<std::uint64_t> number_of(const Key& key) const;
  /// Equal only for equal key spaces.
  std::string identity() const;

 private:
  std::uint64_t position_in_key_space(std::uint64_t key_number) const;
  /// How many numbers below the capacity precede `key_index` if all are sorted as decimal text.
  std::uint64_t rank_in_text_order(std::uint64_t key_index) const;
  std::uint64_t capacity_;
  bool sorts_as_text_;
  std::uint64_t permuted_;  ///< number of keys that `order_` permutes
  Permutation order_;
  std::uint64_t hash_seed_;
  std::uint64_t step_{};      ///< integer part of 2^64 / capacity
  std::uint64_t fraction_{};  ///< fractional part of 2^64 / capacity, in units of 2^-64
};

}  // namespace shardsim::workloads
