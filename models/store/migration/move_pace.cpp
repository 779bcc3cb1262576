#include "models/store/migration/move_pace.h"

#include <algorithm>
#include <map>
#include <set>

#include "models/store/migration/node_streams.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {

/// A node's part of a move.
struct NodeTransfer {
  double sent{};
  double received{};
  double paced_s{};
};
using NodeTransfers = std::map<NodeId, NodeTransfer>;

/// The least time in which `bytes` pass a limit.
struct LimitedTime {
  MoveLimit limit{};
  double seconds{};
  double bytes{};
};

void add_stream(NodeTransfers& transfers, const PlannedStream& stream, double sent_factor = 1,
                double received_factor = 1) {
  transfers[stream.sender].sent += sent_factor * stream.bytes;
  transfers[stream.sender].paced_s += sent_factor * stream.paced_s;
  transfers[stream.destination].received += received_factor * stream.bytes;
}

NodeTransfers transfers_of(std::span<const PlannedStream> streams) {
  NodeTransfers transfers;
  for (const PlannedStream& stream : streams) add_stream(transfers, stream);
  return transfers;
}

/// The limit that takes longest on any node. A time with two causes is named after the larger one.
LimitedTime slowest_limit(const NodeTransfers& transfers, std::size_t max_senders,
                          const NodeStreams& nodes) {
  const auto throttle = static_cast<double>(nodes.config().throttle.count);
  const auto receive_throttle = static_cast<double>(nodes.config().receive_throttle.count);
  const double bandwidth = nodes.cluster().config().network.bandwidth.bits_per_second / 8;
  LimitedTime slowest;
  const auto consider = [&](MoveLimit limit, double time_s, double bytes) {
    // Rounding must not decide between equal times.
    constexpr double kMinFactor = 1.001;
    if (time_s > kMinFactor * slowest.seconds) slowest = {limit, time_s, bytes};
  };
  NodeTransfer all;
  for (const auto& [node, own] : transfers) {
    consider(own.paced_s > 2 * own.sent / throttle ? MoveLimit::handover : MoveLimit::throttle,
             own.paced_s, own.sent);
    all.sent += own.sent;
    all.paced_s += own.paced_s;
  }
  consider(MoveLimit::concurrent_senders, ratio(all.paced_s, static_cast<double>(max_senders)),
           all.sent);
  for (const auto& [node, own] : transfers) {
    consider(MoveLimit::receive_throttle, ratio(own.received, receive_throttle), own.received);
    const double one_way = std::max(own.sent, own.received);
    consider(MoveLimit::network, ratio(one_way, bandwidth), one_way);
    const NodeStreams::JobCost cost = nodes.measured_job_cost(node);
    consider(cost.disk_share > 0.5 ? MoveLimit::disk : MoveLimit::cpu,
             cost.s_per_byte * (own.sent + own.received), own.sent + own.received);
  }
  return slowest;
}

/// The transfers of one of the serial joins. The node gets more than its final share, since later
/// nodes take some of it, and the earlier ones help to send it. Moves between old nodes recur.
NodeTransfers transfers_of_join(std::span<const PlannedStream> streams, const MoveRules& rules,
                                const std::set<NodeId>& joining, std::size_t index) {
  const auto old_nodes = static_cast<double>(rules.members_before);
  const double senders = old_nodes + static_cast<double>(index);
  const double received_factor =
      (old_nodes + static_cast<double>(rules.serial_joins.size())) / (senders + 1);
  NodeTransfers transfers;
  for (const PlannedStream& stream : streams) {
    if (stream.destination == rules.serial_joins[index]) {
      add_stream(transfers, stream, received_factor * ratio(old_nodes, senders), received_factor);
    } else if (!joining.contains(stream.destination)) {
      add_stream(transfers, stream);
    }
  }
  return transfers;
}

/// The transfers of one of several nodes that leave in turn. It also sends the data that it took
/// over from earlier ones. Streams from nodes that stay are divided evenly among the turns.
NodeTransfers transfers_of_leave(std::span<const PlannedStream> streams, const MoveRules& rules,
                                 const std::set<NodeId>& leaving, std::size_t index) {
  const auto nodes = static_cast<double>(rules.members_before);
  const double grown = nodes / (nodes - static_cast<double>(index));
  NodeTransfers transfers;
  for (const PlannedStream& stream : streams) {
    const double factor = stream.sender == rules.serial_leaves[index] ? grown
                          : leaving.contains(stream.sender)
                              ? 0
                              : grown / static_cast<double>(leaving.size());
    if (factor > 0) add_stream(transfers, stream, factor, factor);
  }
  return transfers;
}

/// B bytes at the rate R, of which new writes take wB, need B / (R - wB) = T / (1 - wT).
double with_new_writes(double time_s, double write_share_per_s) {
  const double taken = write_share_per_s * time_s;
  return taken < 1 ? time_s / (1 - taken) : kInfinite;
}

}  // namespace

ThrottledTime throttled_time(std::span<const PlannedStream> streams,
                             const RebalanceConfig& config) {
  ThrottledTime longest;
  for (const bool is_at_receiver : {false, true}) {
    const Bytes throttle = is_at_receiver ? config.receive_throttle : config.throttle;
    if (throttle.count == 0) continue;
    std::map<NodeId, double> seconds_by_node;
    for (const PlannedStream& stream : streams) {
      double& own = seconds_by_node[is_at_receiver ? stream.destination : stream.sender];
      own += stream.bytes / static_cast<double>(throttle.count);
      if (own > longest.seconds) longest = {own, throttle, is_at_receiver};
    }
  }
  return longest;
}

MovePace estimate_pace(const PlannedStreams& planned, double simulated_s, const MoveRules& rules,
                       const NodeStreams& nodes) {
  const LimitedTime at_once =
      slowest_limit(transfers_of(planned.streams), planned.max_senders, nodes);
  if (at_once.seconds == 0) return {};
  MovePace pace{.cpu_per_kib = nodes.cluster().config().node.service.stream.mean()};
  LimitedTime slowest = at_once;
  const auto time_s_of = [&](const LimitedTime& part) {
    return simulated_s * part.seconds / at_once.seconds;
  };
  const bool joins = !rules.serial_joins.empty();
  if (const auto serial = joins ? rules.serial_joins : rules.serial_leaves; serial.size() > 1) {
    pace.serial_nodes = static_cast<std::uint32_t>(serial.size());
    pace.time_s = 0;
    slowest = {};
    const std::set<NodeId> changing{serial.begin(), serial.end()};
    const auto transfers_of_turn = joins ? transfers_of_join : transfers_of_leave;
    for (std::size_t i = 0; i < serial.size(); ++i) {
      const LimitedTime own = slowest_limit(transfers_of_turn(planned.streams, rules, changing, i),
                                            planned.max_senders, nodes);
      *pace.time_s += with_new_writes(time_s_of(own), rules.write_share_per_s);
      if (own.seconds > slowest.seconds) slowest = own;
    }
  } else if (rules.write_share_per_s > 0) {
    pace.time_s = with_new_writes(simulated_s, rules.write_share_per_s);
  }
  pace.new_bytes_per_s = rules.write_share_per_s * slowest.bytes;
  pace.new_write_share = rules.write_share_per_s * time_s_of(slowest);
  // A limit that explains less leaves the time to latencies, delays or faults.
  constexpr double kMinExplainedShare = 2.0 / 3;
  if (at_once.seconds >= kMinExplainedShare * simulated_s) {
    pace.limit = slowest.limit;
    pace.bytes_per_s = ratio(slowest.bytes, slowest.seconds);
    if (pace.limit == MoveLimit::throttle) pace.throttle = nodes.config().throttle;
    if (pace.limit == MoveLimit::receive_throttle) pace.throttle = nodes.config().receive_throttle;
  }
  return pace;
}

}  // namespace shardsim
