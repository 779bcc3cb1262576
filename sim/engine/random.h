#pragma once

#include <array>
#include <cmath>
#include <cstdint>

#include "sim/engine/portable_math.h"

namespace shardsim {

/// The purpose of a random draw. It is part of every draw's key, so that purposes have independent
/// streams. Results depend on the numeric values: never change one, and give a new purpose a new
/// value.
enum class Purpose : std::uint32_t {
  arrival = 1,
  operation = 2,
  key = 3,
  value_size = 4,
  scan_length = 5,
  route = 6,    ///< which coordinator and which replicas a request asks
  service = 7,  ///< service time of a job
  network = 8,  ///< jitter and loss of a message
  backoff = 9,
  think_time = 10,
  identity = 11,   ///< the hashes of keys
  placement = 12,  ///< placement randomness, such as ring tokens
  chance = 13,     ///< the random-hash baseline (metric `chance`)
  failure = 14,
  rebalance = 15,
  sampling = 16,
  zone = 17,
  election = 40,  ///< election timeout of a follower
  catch_up = 41,  ///< catch-up traffic to a lagging follower
  salt = 31,      ///< which salted part or replica of a hot key a request uses
  flash = 32,     ///< flash crowds: the hot key and the requests for it
  drift = 33,     ///< popularity drift: which key takes over a rank, and when
  order = 50,     ///< which order a customer's request refers to
  event = 51,     ///< the page and the lateness of an analytics event
  shard = 52,     ///< the shard and key of a request, given a list of shards
  row = 57,       ///< which row of a table a request refers to, and the rows' column values
  flush = 60,     ///< duration of a write-ahead log flush
  stall = 61,     ///< times of write-ahead log stalls
  disk = 62,      ///< duration of a disk read
  pause = 63,     ///< times and lengths of stop-the-world pauses
  extra = 64,     ///< times and hot keys of extra requests
  leave = 65,     ///< the nodes of a random leave
  test = 1000,
};

/// Whether draws of this purpose are made for every request, message or job. The other purposes
/// determine a run's layout, such as ring tokens, key hashes and fault times.
constexpr bool is_drawn_per_request(Purpose purpose) {
  using enum Purpose;
  for (const Purpose p :
       {arrival, operation, key, value_size, scan_length, route, service, network, backoff,
        think_time, sampling, zone, salt, order, event, shard, flush, disk}) {
    if (p == purpose) return true;
  }
  return false;
}

/// The `output_index`-th output of SplitMix64 seeded with `seed`: 64 pseudorandom bits,
/// uncorrelated for adjacent `seed` or `output_index`. A bijection for each fixed `output_index`.
/// Source: Steele, Lea and Flood, "Fast Splittable Pseudorandom Number Generators", OOPSLA 2014.
constexpr std::uint64_t mix64(std::uint64_t seed, std::uint64_t output_index) {
  std::uint64_t z = seed + 0x9e3779b97f4a7c15u * output_index;
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
  z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
  return z ^ (z >> 31);
}

/// Independent streams derived from a record's hash, so that two decisions about one record (say,
/// where its second replica is and when it migrates) use different bits. A stream with several
/// draws uses the numbers that follow its own.
///
/// Results depend on the numeric values: never change one, and start a new stream a billion after
/// the last.
enum class HashStream : std::uint64_t {
  scatter = 1,                ///< values derived from an id: a video's creator, a window's position
  copy = 1'000'000'000,       ///< nodes of additional replicas, from draw 1 on
  copyset = 2'000'000'000,    ///< which of a node's copysets has the key
  tree_leaf = 3'000'000'000,  ///< the leaf of a Merkle tree that a key belongs to
  move_order = 4'000'000'000,   ///< in which order keys move to a new node
  stand_in = 5'000'000'000,     ///< fallback nodes that store hints for a down replica
  salt = 6'000'000'000,         ///< additional names of a salted key, from draw 1 on
  further_key = 7'000'000'000,  ///< the other keys of a multi-key request, from draw 1 on
  last_use = 8'000'000'000,     ///< time of a record's last access before the run
  place = 9'000'000'000,        ///< start of a scan's n-th seek, from draw 1 on
  core = 10'000'000'000,        ///< the core that serves a partition key on a shard-per-core node
  row_lock = 11'000'000'000,    ///< the identity of a record's row lock
};
constexpr std::uint64_t mix64(std::uint64_t seed, HashStream stream, std::uint64_t draw = 0) {
  return mix64(seed, static_cast<std::uint64_t>(stream) + draw);
}

/// The 128 random bits of one draw. Use `a` and `b` at most once each.
struct RandomBits {
  std::uint64_t a{};
  std::uint64_t b{};
};

/// Identifies a random draw by request (or other entity), attempt and replica.
struct DrawKey {
  std::uint64_t request{};
  std::uint32_t entity{};
  std::uint16_t attempt{};
  std::uint16_t replica{};
};

/// A counter-based random number generator: the output depends only on (seed, purpose, DrawKey),
/// never on earlier draws. Two strategies run with one seed therefore see the same random inputs in
/// any event order (common random numbers).
///
/// Per-request purposes use SplitMix64, which is cheap. Layout purposes use
/// Philox4x32-10 (Salmon et al., SC 2011) from Random123; a seed gives the same layout
/// in every release.
class RandomStream {
 public:
  RandomStream(std::uint64_t seed, Purpose purpose)
      : key_(mix64(seed, static_cast<std::uint64_t>(purpose) + 1)),
        is_per_request_(is_drawn_per_request(purpose)) {}

  /// The random bits of draw `draw_key`.
  [[gnu::always_inline]] RandomBits bits(DrawKey draw_key) const {
    if (!is_per_request_) [[unlikely]]
      return philox_bits(draw_key);
    // The key is a position in a lattice. Each axis has its own odd increment, so that the draws
    // along any axis are a SplitMix64 sequence.
    const std::uint32_t lane = std::uint32_t{draw_key.attempt} << 16 | draw_key.replica;
    const std::uint64_t position =
        key_ + draw_key.entity * 0xd1b54a32d192ed03u + lane * 0xaef17502108ef2d9u;
    return {mix64(position, draw_key.request),
            mix64(position + 0xdb4f0b9175ae2165u, draw_key.request)};
  }

 private:
  RandomBits philox_bits(DrawKey draw_key) const;

  std::uint64_t key_;
  bool is_per_request_;
};

/// Turns random bits into a uniform number in (0, 1). It is never 0 nor 1, so that its logarithm is
/// finite and negative.
inline double uniform_unit_interval(std::uint64_t bits) {
  return (static_cast<double>(bits >> 12) + 0.5) * 0x1p-52;
}

/// Turns random bits into a uniform integer in [0, n), for n > 0, by Lemire's multiplication. The
/// bias is below n / 2^64.
inline std::uint64_t uniform_int_below(std::uint64_t bits, std::uint64_t exclusive_limit) {
  __extension__ using Wide = unsigned __int128;
  return static_cast<std::uint64_t>((static_cast<Wide>(bits) * exclusive_limit) >> 64);
}

/// Draws an exponential number of mean 1, by inversion.
inline double exponential(std::uint64_t random_bits) { return portable::exponential(random_bits); }

/// Draws a standard normal number by inversion, with Boost.Math's erfc_inv.
double standard_normal(std::uint64_t random_bits);
/// The inverse CDF of the standard normal distribution.
double normal_quantile(double probability);

/// A UniformRandomBitGenerator seeded with the bits of one draw, for samplers that need several
/// random numbers, including those of Boost.Random.
class DrawBitGenerator {
 public:
  using result_type = std::uint64_t;
  static constexpr result_type min() { return 0; }
  static constexpr result_type max() { return UINT64_MAX; }

  explicit DrawBitGenerator(std::uint64_t bits) : seed_(bits) {}
  result_type operator()() { return mix64(seed_, ++drawn_); }

 private:
  std::uint64_t seed_;
  std::uint64_t drawn_{};
};

}  // namespace shardsim
