#pragma once

#include <Random123/philox.h>

#include <array>
#include <cmath>
#include <cstdint>

namespace shardsim {

/// What a draw is for. This is part of the key of every draw, so that no two purposes share
/// numbers. The numbers of purposes are fixed, since old results depend on them: a new purpose gets
/// a new number.
enum class Purpose : std::uint32_t {
  arrival = 1,
  operation = 2,
  key = 3,
  value_size = 4,
  scan_length = 5,
  route = 6,    ///< which coordinator and which replicas a request asks
  service = 7,  ///< how long a job keeps a server busy
  network = 8,  ///< jitter and loss of a message
  backoff = 9,
  think_time = 10,
  identity = 11,   ///< the hashes of keys
  placement = 12,  ///< tokens of a ring and the like
  chance = 13,     ///< the ideal hashes with which the metric `chance` is computed
  failure = 14,
  rebalance = 15,
  sampling = 16,
  zone = 17,
  election = 40,  ///< how long a follower waits for its leader
  catch_up = 41,  ///< what is sent to a follower that was away
  salt = 31,      ///< which part or copy of a hot key a request asks for
  flash = 32,     ///< which key is hot for a while, and which requests ask for it
  drift = 33,     ///< which key takes over a rank of popularity, and when
  order = 50,     ///< which order a customer means
  event = 51,     ///< what page an event is about, and how late it comes
  shard = 52,     ///< which shard of a listed cluster a request goes to, and which key of it
  flush = 60,     ///< how long a flush of a node's log takes
  stall = 61,     ///< when a node's log stands still
  disk = 62,      ///< how long a node reads from its disk
  pause = 63,     ///< when a node's servers stand still, and for how long
  test = 1000,
};

/// Number `n` of the sequence that SplitMix64 gives from `value` on: 64 bits that look random,
/// where neighbouring values and neighbouring numbers share no structure. For each `n`, it is a
/// bijection. Source: Steele, Lea and Flood, "Fast Splittable Pseudorandom Number Generators",
/// OOPSLA 2014.
constexpr std::uint64_t mix64(std::uint64_t value, std::uint64_t n) {
  std::uint64_t z = value + 0x9e3779b97f4a7c15u * n;
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
  z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
  return z ^ (z >> 31);
}

/// What a record's hash is mixed for, so that two decisions about one record do not follow from the
/// same bits: where its second copy lies and when it moves, say. A use that draws several times
/// takes the numbers after its own.
///
/// Numbers are fixed, since results depend on them; a new use gets one that leaves a billion draws
/// to the one before it.
enum class HashStream : std::uint64_t {
  scatter = 1,                  ///< what follows from a name: a video's creator, a window's place
  copy = 1'000'000'000,         ///< where further copies lie, from draw 1 on
  copyset = 2'000'000'000,      ///< which of a node's copysets has the key
  tree_leaf = 3'000'000'000,    ///< the leaf of a Merkle tree that a key belongs to
  move_order = 4'000'000'000,   ///< in which order keys move to a new node
  stand_in = 5'000'000'000,     ///< which nodes keep hints for a replica that is down
  salt = 6'000'000'000,         ///< further names of a salted key, from draw 1 on
  further_key = 7'000'000'000,  ///< the other keys of a request for several, from draw 1 on
  last_use = 8'000'000'000,     ///< how long before the run a record was used last
  place = 9'000'000'000,        ///< where the n-th look-up of a scan begins, from draw 1 on
};
constexpr std::uint64_t mix64(std::uint64_t value, HashStream stream, std::uint64_t draw = 0) {
  return mix64(value, static_cast<std::uint64_t>(stream) + draw);
}

/// The 128 random bits of one draw. Use `a` and `b` at most once each.
struct RandomBits {
  std::uint64_t a{};
  std::uint64_t b{};
};

/// Names a draw by its request (or another entity), the attempt and the replica.
struct DrawKey {
  std::uint64_t request{};
  std::uint32_t entity{};
  std::uint16_t attempt{};
  std::uint16_t replica{};
};

/// Stateless random numbers: the answer depends on (seed, purpose, key of the draw) and on nothing
/// that happened before, so that two strategies under one seed meet the same world whatever order
/// things happen in. Philox4x32-10 (Salmon et al., SC 2011) from Random123; about 10 ns a draw.
class RandomStream {
 public:
  RandomStream(std::uint64_t seed, Purpose purpose)
      : RandomStream(mix64(seed, static_cast<std::uint64_t>(purpose) + 1)) {}

  /// This function is not inlined, since a dozen copies of its ten rounds would fill the
  /// instruction cache.
  RandomBits bits(DrawKey k) const;

 private:
  explicit RandomStream(std::uint64_t key)
      : key_{{static_cast<std::uint32_t>(key), static_cast<std::uint32_t>(key >> 32)}} {}

  std::array<std::uint32_t, 2> key_;
};

/// Turns random bits into a uniform number in (0, 1). It is never 0 nor 1, so that its logarithm is
/// finite and negative.
inline double unit(std::uint64_t bits) { return (static_cast<double>(bits >> 12) + 0.5) * 0x1p-52; }

/// Turns random bits into a uniform integer in [0, n), for n > 0, by Lemire's multiplication. The
/// bias is below n / 2^64.
inline std::uint64_t below(std::uint64_t bits, std::uint64_t n) {
  __extension__ using Wide = unsigned __int128;
  return static_cast<std::uint64_t>((static_cast<Wide>(bits) * n) >> 64);
}

/// Draws an exponential number of mean 1, by inversion. Round it to an integer before it affects a
/// result, since the last bit of libm's functions differs between processors.
inline double exponential(std::uint64_t bits) { return -std::log(unit(bits)); }

/// Draws a standard normal number by inversion (with Boost.Math's erfc_inv); takes about 60 ns.
double standard_normal(std::uint64_t bits);
/// The number that a standard normal number is below with this probability.
double normal_quantile(double probability);

/// As many random numbers as a draw takes, all derived from the draw's bits. Boost.Random takes
/// them from here too.
class DrawBitGenerator {
 public:
  using result_type = std::uint64_t;
  static constexpr result_type min() { return 0; }
  static constexpr result_type max() { return UINT64_MAX; }

  explicit DrawBitGenerator(std::uint64_t bits)
      : key_{{static_cast<std::uint32_t>(bits), static_cast<std::uint32_t>(bits >> 32)}} {}
  result_type operator()() {
    const auto out = r123::Philox4x32{}({{next_++, 0, 0, 0}}, key_);
    return (std::uint64_t{out[1]} << 32) | out[0];
  }

 private:
  r123::Philox4x32::key_type key_;
  std::uint32_t next_{};
};

// Compatibility aliases.
using NumbersOfDraw = DrawBitGenerator;

}  // namespace shardsim
