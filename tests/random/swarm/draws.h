#pragma once

#include <cstdint>
#include <string_view>

#include "sim/engine/random.h"

namespace shardsim::swarm {

/// Random numbers for one feature of a run. A draw depends only on the seed, the feature's name and
/// the draw's index, so that adding a feature does not change the draws of others. Uses only
/// integers, so that every machine draws the same run.
class Draws {
 public:
  Draws(std::uint64_t seed, std::string_view feature)
      : stream_(seed, Purpose::test), entity_(name_hash(feature)) {}

  /// Returns true with a probability of `percent` / 100.
  bool chance(std::uint32_t percent) { return shardsim::uniform_int_below(next(), 100) < percent; }
  std::uint64_t below(std::uint64_t n) { return shardsim::uniform_int_below(next(), n); }
  /// Returns a uniform integer in [min, max].
  std::uint64_t between(std::uint64_t min, std::uint64_t max) { return min + below(max - min + 1); }
  /// Returns a roughly log-uniform integer in [min, max]. Requires min > 0.
  std::uint64_t spread(std::uint64_t min, std::uint64_t max) {
    std::uint64_t doublings = 1;
    while (min << doublings <= max) ++doublings;
    const std::uint64_t from = min << below(doublings);
    return between(from, from * 2 - 1 < max ? from * 2 - 1 : max);
  }

 private:
  // The FNV-1a hash of `name`.
  static std::uint32_t name_hash(std::string_view name) {
    std::uint32_t h = 2166136261u;
    for (const char c : name) h = (h ^ static_cast<unsigned char>(c)) * 16777619u;
    return h;
  }
  std::uint64_t next() { return stream_.bits({.request = drawn_++, .entity = entity_}).a; }

  RandomStream stream_;
  std::uint32_t entity_;
  std::uint64_t drawn_{};
};

}  // namespace shardsim::swarm
