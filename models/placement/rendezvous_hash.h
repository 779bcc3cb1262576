#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "models/placement/spread.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// Weighted rendezvous hashing: for each key, every member draws u in (0, 1), and the key prefers
/// the member with the lowest cost -ln(u) / weight. So a member ranks first with probability weight
/// / total weight, and changing one member moves no keys between the others.
///
/// With equal weights, draws are compared as integers. Otherwise portable_log() computes the costs,
/// so that all machines agree. Ties go to the lower NodeId. Takes O(members) for each key, and
/// allocates nothing. Sources: Thaler and Ravishankar 1998; Schindelhauer and Schomaker, SPAA 2005
/// (weights).
class RendezvousHash {
 public:
  /// `members` must come from ordered_members(). The draws of a member depend on the seed and its
  /// NodeId alone.
  RendezvousHash(const std::vector<Member>& members, std::uint64_t seed);

  /// Adds members in rank order to `choice` until it is complete.
  void choose_remaining_replicas(std::uint64_t key, SpreadRule::Choice& choice) const;

  /// The top-ranked member for `key`.
  std::uint32_t top_ranked_member(std::uint64_t key) const;

  /// The top-ranked `eligible` member for `key`; at least one must be eligible.
  std::uint32_t top_ranked_eligible_member(std::uint64_t key, std::span<const char> eligible) const;

  bool weighs_equally() const { return equal_weights_; }
  /// The top-ranked of `member` and its `rivals`, which must have equal weights.
  std::uint32_t top_ranked_of(std::uint64_t key, std::uint32_t member,
                              std::span<const std::uint32_t> rivals) const;

  Bytes memory() const;

 private:
  bool equal_weights_;
  std::vector<std::uint64_t> salts_;
  std::vector<double> weights_;
};

/// The natural logarithm of a normal positive number. It uses only operations that IEEE 754 rounds
/// exactly, so it is bit-identical on every machine. The relative error is below 1e-14.
double portable_log(double x);

}  // namespace shardsim
