#pragma once

#include <boost/crc.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "sim/cluster/placement.h"

namespace shardsim {

/// CRC-16/XMODEM: polynomial 0x1021, initially 0, neither reflected nor inverted.
inline std::uint16_t crc16_xmodem(std::string_view bytes) {
  boost::crc_optimal<16, 0x1021, 0, 0, false, false> crc;
  crc.process_bytes(bytes.data(), bytes.size());
  return static_cast<std::uint16_t>(crc.checksum());
}

/// The slot, of 16384, that Redis Cluster gives a key. If the key has a '{' and after it a '}', and
/// there is something between the first '{' and the first '}' that follows, only that part counts
/// (the "hash tag"). So keys with the same tag share a slot. Source: Redis Cluster specification,
/// "Key distribution model", "Hash tags".
inline std::uint32_t redis_slot(std::string_view key) {
  const std::size_t open = key.find('{');
  if (open != std::string_view::npos) {
    const std::size_t close = key.find('}', open + 1);
    if (close != std::string_view::npos && close > open + 1) {
      key = key.substr(open + 1, close - open - 1);
    }
  }
  return crc16_xmodem(key) % 16384u;
}

/// The member (by index) of each of `slots` slots in a new cluster. Members get contiguous runs of
/// slots in member order, ending at the rounded cumulative weighted shares; `redis-cli --cluster
/// create` does the same. Since redis-cli adds up in single precision, a few of its runs end one
/// slot earlier or later from 78 masters on. Takes O(slots).
std::vector<std::uint32_t> contiguous_slots(std::size_t slots, const std::vector<Member>& members);

/// The member (by index) of each slot after a change of the cluster. `owners` are the previous slot
/// owners; `members` may be other nodes, or have other weights. Every member gets its weighted
/// share, rounded down or up, and no assignment with such shares moves fewer slots.
///
/// Shares are rounded up for members that would otherwise give one more slot away, and then for
/// those with the largest remainders. Members give away their lowest slots. These slots, and those
/// of nodes that left, go to the members in their order, in ascending runs. Takes O(slots + members
/// * log(members)).
std::vector<std::uint32_t> rebalanced_slots(std::span<const NodeId> owners,
                                            const std::vector<Member>& members);

/// The placement of `slots` in which slot s has the primary `owners[s]`, a member of `input`. Later
/// epochs of the strategy can start from it.
std::unique_ptr<Placement> place_slots_on_owners(std::span<const NodeId> owners,
                                                 const PlacementInput& input);

}  // namespace shardsim
