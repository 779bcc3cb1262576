#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/failure_domains.h"
#include "sim/cluster/node.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Identifies a fault, scripted or random, from its beginning to its end.
using FaultId = Id<struct FaultTag>;

/// A sender or receiver of messages: a node, or the clients of a zone.
struct NetworkEndpoint {
  bool client{};
  NodeId node{};
  RackId rack{};
  ZoneId zone{};
  explicit NetworkEndpoint(const Node& n)
      : node(n.id()), rack(n.setup().rack), zone(n.setup().zone) {}
  explicit NetworkEndpoint(ZoneId clients) : client(true), zone(clients) {}
  bool is_in_group(const NodeGroup& group) const {
    return client ? group.has(zone) : group.has(node, rack);
  }
};

/// The active network faults: partitions between two groups, isolated nodes, and random message
/// loss. They apply to a message at send time.
class NetworkFaults {
 public:
  /// `base` is the message loss probability of the fault-free network.
  explicit NetworkFaults(double base) : base_(base) {}

  /// Starts a partition that blocks messages from `from` to `to`, and back unless `one_way`.
  void begin_partition(FaultId cause, NodeGroup from, NodeGroup to, bool one_way, Time now);
  /// Drops messages to and from `nodes` with this probability; all messages if `nodes` is empty.
  void begin_packet_loss(FaultId cause, double probability, std::vector<NodeId> nodes,
                         Time now = kStart);
  void end_fault(FaultId cause);
  void isolate_node(NodeId node, Time now);
  void reconnect(NodeId node);

  /// Whether a message can be lost at all.
  bool can_lose_messages() const { return base_ > 0 || !losses_.empty() || has_partition(); }
  /// Whether a network partition or node isolation is active.
  bool has_partition() const { return !cuts_.empty() || !cut_off_.empty(); }
  bool is_blocked(const NetworkEndpoint& from, const NetworkEndpoint& to) const;
  /// The probability that a message is lost at random: the causes act independently of each other.
  double loss_probability(const NetworkEndpoint& from, const NetworkEndpoint& to) const;
  /// Since when messages from `from` to `to` have been blocked; kNever if they are not. Of
  /// overlapping partitions, the earliest counts.
  Time blocked_since(const NetworkEndpoint& from, const NetworkEndpoint& to) const;
  /// The begin of the earliest message loss event that applies to these messages; kNever if none
  /// does.
  Time lossy_since(const NetworkEndpoint& from, const NetworkEndpoint& to) const;
  /// The begin of the earliest active partition between groups; kNever if there is none.
  Time partitioned_since() const { return cuts_.empty() ? kNever : cuts_.front().since; }

 private:
  struct Cut {
    FaultId cause{};
    NodeGroup from;
    NodeGroup to;
    bool one_way{};
    Time since{};
    bool lies_between(const NetworkEndpoint& a, const NetworkEndpoint& b) const {
      return (a.is_in_group(from) && b.is_in_group(to)) ||
             (!one_way && a.is_in_group(to) && b.is_in_group(from));
    }
  };
  struct Loss {
    FaultId cause{};
    double probability{};
    std::vector<NodeId> nodes{};
    Time since{};
    bool involves(const NetworkEndpoint& end) const;
  };
  struct CutOff {
    NodeId node{};
    Time since{};
  };
  double base_;
  std::vector<Cut> cuts_;
  std::vector<Loss> losses_;
  std::vector<CutOff> cut_off_;
};

}  // namespace shardsim
