#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/span_log.h"
#include "sim/scenario/notable_requests.h"
#include "sim/scenario/run.h"

namespace shardsim {

/// A request with all work that was done for it, even after the client had its answer.
struct TracedRequest {
  EndedRequest of{};
  bool slowest{};  ///< it is one of the slowest; otherwise it was drawn at random
  std::vector<Span> spans{};
  std::vector<FailedAttempt> failures{};  ///< after each of these the client tried again
};

/// A fault that nodes had at the same time, or one of the network.
struct TracedFault {
  std::string what{};
  std::vector<NodeId> nodes{};  ///< empty: it was not one of certain nodes
  Time begin{};
  Time end{};
};

/// The number of jobs in the queue of a node, which holds from a certain time on.
struct QueueLength {
  Time from{};
  NodeId node{};
  std::uint32_t jobs{};
};

struct RequestTrace {
  std::vector<TracedRequest> requests;
  std::vector<std::string> places;  ///< for each node: the rack or zone that it is in
  /// The queue lengths of the nodes that worked on the requests, in order of time. They were
  /// sampled now and then, and more often while one of the requests was at the node.
  std::vector<QueueLength> queues;
  std::vector<TracedFault> faults;  ///< in order of time
};

/// Runs the scenario a second time, exactly as in the run from which the requests were chosen,
/// and records what happens to them. If there are more than SpanLog::kMostRequests, the fastest of
/// them are left out.
RequestTrace trace_requests(const Scenario& scenario, const NotableRequests& chosen,
                            const std::function<void(const RunProgress&)>& progress = {});

/// A part of the time that a request took, and what the request waited for during that time.
struct LatencySegment {
  enum class On : std::uint8_t { client, retries, network, queue, service, other };
  On on{};
  /// The node whose queue or service it was, or that received the message; kNoNode stands for the
  /// client.
  NodeId node{kNoNode};
  Time begin{};
  Time end{};
};

/// Divides the time of a request, from its intended start to its answer, into parts without gaps.
/// If several things happened at the same time, the part shows the one that ended last. `other` is
/// time for which nothing was recorded: a lost message, an election, or a wait for the answer to
/// another request.
std::vector<LatencySegment> latency_segments(const TracedRequest& request);

// Compatibility aliases.
using Stretch = LatencySegment;
inline constexpr auto& stretches_of = latency_segments;

}  // namespace shardsim
