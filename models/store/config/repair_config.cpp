// The settings of read repair, hinted handoff and anti-entropy.
#include "models/store/config/store_config.h"

namespace shardsim {

void AntiEntropyConfig::describe(Fields& settings) {
  settings.field(
      "interval", interval,
      "Time between the starts of repair rounds. In a round, each pair of nodes compares its "
      "shared keys; the pairs are spread evenly over the interval.",
      {Duration{1ms}, Duration::max()});
  settings.field(
      "depth", depth,
      "Merkle tree depth: a tree has 2^depth leaves, and all rows of a differing leaf are "
      "streamed.",
      {0, 24});
}

void describe_repair_settings(RepairConfig& config, std::uint32_t replicas,
                              std::uint32_t replicas_per_read, Fields& settings) {
  settings.field(
      "read_repair", config.read_repair,
      "If the replies of a read quorum differ, the read blocks until the stale replicas are "
      "repaired. Replicas that reply after the quorum are repaired in the background.");
  settings.field(
      "hinted_handoff", config.hinted_handoff,
      "The coordinator stores writes for a replica that is marked down, as hints, and delivers "
      "them when the replica recovers. With sloppy_quorum or routers, another node stores them.");
  settings.only_where(config.hinted_handoff, "hinted_handoff", [&config](Fields& hints) {
    hints.field("sloppy_quorum", config.sloppy_quorum,
                "Nodes that store hints count toward read and write quorums. R + W > N then no "
                "longer guarantees fresh reads while replicas are down.");
    hints.field("hint_window", config.hint_window,
                "No new hints are stored for a replica that has been down for this long.",
                {Duration{1ms}, Duration::max()});
    if (config.sloppy_quorum) {
      hints.without_effect("hint_window", "a sloppy quorum always stores hints (./sloppy_quorum)");
    }
    hints.field("hint_throttle", config.hint_throttle,
                "Max bytes per second of hints delivered to one replica, by all nodes together.",
                {Bytes{1}, Bytes{INT64_MAX}});
    hints.field("hint_interval", config.hint_interval,
                "How often a node with hints checks whether their replicas have recovered.",
                {Duration{1ms}, Duration::max()});
  });
  settings.optional_object(
      "anti_entropy", config.has_anti_entropy,
      "Periodic repair: replicas compare Merkle trees and stream the rows that differ.",
      [&config](Fields& inner) { inner.add(config.anti_entropy); });
  settings.field(
      "observe_sessions", config.observe_sessions,
      "Count monotonic-read violations: reads that return an older version than their session "
      "has already read. A session is one client in a closed loop, or all clients of a zone in "
      "an open loop. Uses about 50 bytes of memory per written key that a session reads.");
  if (replicas == 1) {
    settings.without_effect("read_repair", "the replication factor is 1 (./replicas)");
    settings.without_effect("anti_entropy", "the replication factor is 1 (./replicas)");
  } else if (replicas_per_read == 1) {
    settings.without_effect(
        "read_repair",
        "a read contacts one replica, so there is nothing to compare (./read_quorum, ./read_from)");
  }
}

}  // namespace shardsim
