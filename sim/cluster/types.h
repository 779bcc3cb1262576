#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

#include "sim/engine/check.h"
#include "sim/engine/units.h"

namespace shardsim {

using NodeId = Id<struct NodeTag>;  ///< a machine; numbered from 0 in the order of joining
using PartitionId = Id<struct PartitionTag>;  ///< a set of keys that are placed and moved together
using RegionId = Id<struct RegionTag>;
using ZoneId = Id<struct ZoneTag>;  ///< zones are numbered through all regions
using RackId = Id<struct RackTag>;  ///< racks are numbered through all zones
using RequestId = Id<struct RequestTag, std::uint64_t>;
using OperationId = Id<struct OperationTag, std::uint8_t>;  ///< index into a system's operations

/// The key of a record, as a placement sees it.
struct Key {
  std::uint64_t
      hash{};  ///< identifies the key, and decides its place under hash placements; see NameHash
  /// The key's place in key order, from 0 to 2^64 - 1; used by range placements and scans.
  std::uint64_t position{};
  constexpr bool operator==(const Key&) const = default;
};

/// The largest number of copies that a record may have.
inline constexpr std::size_t kMaxReplicas = 8;

/// The nodes that hold a key, in preference order. Trivially copyable, since coroutines keep it in
/// their frames.
class ReplicaSet {
 public:
  constexpr void push_back(NodeId node) {
    SHARDSIM_CHECK(size_ < kMaxReplicas, "a replica set holds at most kMostReplicas nodes");
    nodes_[size_++] = node;
  }
  constexpr bool contains(NodeId node) const {
    for (const NodeId n : *this) {
      if (n == node) return true;
    }
    return false;
  }
  constexpr std::size_t size() const { return size_; }
  constexpr bool empty() const { return size_ == 0; }
  constexpr NodeId operator[](std::size_t i) const { return nodes_[i]; }
  constexpr NodeId& operator[](std::size_t i) { return nodes_[i]; }
  constexpr const NodeId* begin() const { return nodes_.data(); }
  constexpr const NodeId* end() const { return nodes_.data() + size_; }
  constexpr bool operator==(const ReplicaSet& o) const {
    if (size_ != o.size_) return false;
    for (std::size_t i = 0; i < size_; ++i) {
      if (nodes_[i] != o.nodes_[i]) return false;
    }
    return true;
  }

 private:
  std::array<NodeId, kMaxReplicas> nodes_{};
  std::uint32_t size_{};
};

/// A request as a workload draws it. Under one seed, every strategy meets the same requests.
struct Request {
  RequestId id{};         ///< identifies the request and its random draws
  Time intended_start{};  ///< when the client wants to send it; latency counts from here
  Key key{};              ///< the key that is asked for; for a scan, the first one
  Key last_key{};         ///< for a scan, the last key that is asked for; for others see detail()
  std::uint64_t popularity_rank{
      UINT64_MAX};        ///< rank of the key, 0 for the most popular; UINT64_MAX: unknown
  Bytes value_size{};     ///< size of the value read or written, or of each row of a scan
  std::uint32_t rows{1};  ///< number of records: 1, the length of a scan, or the number of keys
  OperationId operation{};
  /// Under how many names the key is to be read: above 1 where a mitigation salts it.
  std::uint8_t names{1};
  ZoneId zone{};          ///< zone of the client
  float update_share{1};  ///< part of the value that is written, where a record is updated

  /// What a request that is no scan of keys says beside its key, in a form that its workload and
  /// its system agree on, such as the id and time of an order. It has the place of last_key.
  Key& detail() { return last_key; }
  const Key& detail() const { return last_key; }

  /// The size of what is written.
  Bytes written_size() const {
    if (update_share == 1) [[likely]]
      return value_size;
    const double bytes = static_cast<double>(value_size.count) * double{update_share};
    return Bytes{static_cast<std::int64_t>(bytes + 0.5)};
  }
};

/// A copy of a record on a node.
struct HeldCopy {
  std::uint32_t
      table{};  ///< the table that the copy belongs to; a system may keep a record in several
  NodeId node{};
  std::uint64_t version{};  ///< version that the copy has; see Reply::version
};

/// A function that computes Key::hash from the name of a key, for keys of files and traces.
/// Generated keys are numbers and have no names (workloads/key_space.h).
using NameHash = std::uint64_t (*)(std::string_view name);

/// XXH64 with seed 0, for every strategy that has no hash function of its own.
std::uint64_t xxhash_of_name(std::string_view name);

/// For products that hash names to a number of `bits` bits. The result has that number, `place`, in
/// its upper bits and the XXH64 of the name below, so that keys with equal numbers stay distinct.
std::uint64_t hash_with_prefix(std::uint64_t prefix, int bits, std::string_view name);

// Compatibility aliases.
inline constexpr auto kMostReplicas = kMaxReplicas;
inline constexpr auto& hash_below_place = hash_with_prefix;

}  // namespace shardsim
