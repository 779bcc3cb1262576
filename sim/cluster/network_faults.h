#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/node.h"
#include "sim/cluster/places.h"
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
  bool in(const NodeGroup& group) const { return client ? group.has(zone) : group.has(node, rack); }
};

/// The faults of the network at a moment: cuts between two groups, nodes that are cut off from
/// everybody, and random loss. They apply to a message when it is sent.
class NetworkFaults {
 public:
  /// `base` is the probability of loss that the network has without any fault.
  explicit NetworkFaults(double base) : base_(base) {}

  /// Lets no message pass from one group to the other, nor back unless the cut is `one_way`.
  void cut(FaultId cause, NodeGroup from, NodeGroup to, bool one_way, Time now);
  /// Loses messages to and from these nodes with this probability; all messages, where `nodes` is
  /// empty.
  void add_loss(FaultId cause, double probability, std::vector<NodeId> nodes);
  void end(FaultId cause);
  void cut_off(NodeId node, Time now);
  void reconnect(NodeId node);

  /// Whether a message can be lost at all.
  bool any() const { return base_ > 0 || !losses_.empty() || cuts(); }
  /// Whether any node or client can't reach another one.
  bool cuts() const { return !cuts_.empty() || !cut_off_.empty(); }
  bool cut_between(const NetworkEndpoint& from, const NetworkEndpoint& to) const;
  /// The probability that a message is lost at random: the causes act independently of each other.
  double loss(const NetworkEndpoint& from, const NetworkEndpoint& to) const;
  /// Since when no message passes between the two; kNever where one does. Where cuts overlap, the
  /// one that began first counts.
  Time silent_since(const NetworkEndpoint& from, const NetworkEndpoint& to) const;

  // Compatibility aliases.
  void lose(FaultId id, double p, std::vector<NodeId> nodes) { add_loss(id, p, std::move(nodes)); }

 private:
  struct Cut {
    FaultId cause{};
    NodeGroup from;
    NodeGroup to;
    bool one_way{};
    Time since{};
    bool lies_between(const NetworkEndpoint& a, const NetworkEndpoint& b) const {
      return (a.in(from) && b.in(to)) || (!one_way && a.in(to) && b.in(from));
    }
  };
  struct Loss {
    FaultId cause{};
    double probability{};
    std::vector<NodeId> nodes{};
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

// Compatibility aliases.
using NetworkEnd = NetworkEndpoint;

}  // namespace shardsim
