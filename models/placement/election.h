#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "models/placement/spread.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// Weighted rendezvous hashing: for each key, every member draws u in (0, 1), and the key prefers
/// the member with the lowest cost -ln(u) / weight. So a member comes first with probability weight
/// / sum of all weights, and a change of one member moves nothing between the others.
///
/// With equal weights, draws are compared as integers. Otherwise portable_log() computes the costs,
/// so that all machines agree. Of equal costs, the one with the lower NodeId wins. Takes O(members)
/// for each key, and allocates nothing. Sources: Thaler and Ravishankar 1998; Schindelhauer and
/// Schomaker, SPAA 2005 (weights).
class RendezvousHash {
 public:
  /// `members` must be as ordered_members() gives them. The draws of a member depend on the seed
  /// and its NodeId alone.
  RendezvousHash(const std::vector<Member>& members, std::uint64_t seed);

  /// Takes preferred members into `choice` until it is complete.
  void complete(std::uint64_t key, SpreadRule::Choice& choice) const;

  /// The member that this key prefers.
  std::uint32_t first(std::uint64_t key) const;

  /// The member that this key prefers among the `eligible` ones, of which there must be one.
  std::uint32_t preferred(std::uint64_t key, std::span<const char> eligible) const;

  Bytes memory() const;

 private:
  bool equal_weights_;
  std::vector<std::uint64_t> salts_;
  std::vector<double> weights_;
};

/// The natural logarithm of a normal positive number. It uses only operations that IEEE 754 rounds
/// exactly, so it gives the same bits on every machine. The relative error is below 1e-14.
double portable_log(double x);

// Compatibility aliases.
using Election = RendezvousHash;

}  // namespace shardsim
