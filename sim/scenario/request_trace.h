#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/span.h"
#include "sim/scenario/notable_requests.h"
#include "sim/scenario/run.h"

namespace shardsim {

/// A request with the spans of all its work, including work after the client got its reply.
struct TracedRequest {
  EndedRequest of{};
  bool slowest{};  ///< whether the request is among the slowest, or a random sample
  std::vector<Span> spans{};
  std::vector<FailedAttempt> failures{};  ///< failed attempts that the client retried
};

/// A fault that hit one or more nodes over the same period, or a network fault.
struct TracedFault {
  std::string what{};
  std::vector<NodeId> nodes{};  ///< the affected nodes; empty for a network fault
  Time begin{};
  Time end{};
};

/// A node's queue length, valid from `from` until the node's next entry.
struct QueueLength {
  Time from{};
  NodeId node{};
  std::uint32_t jobs{};
};

struct RequestTrace {
  std::vector<TracedRequest> requests;
  std::vector<std::string> places;  ///< per node: the name of its rack or zone
  /// Queue lengths of the nodes that served the traced requests, in time order. They are sampled
  /// periodically, and more often while a traced request is at the node.
  std::vector<QueueLength> queues;
  std::vector<TracedFault> faults;  ///< the run's faults, in time order
};

/// Replays the run from which the requests were chosen and records their spans. If there are more
/// requests than a SpanLog holds, the fastest of the slow requests are dropped.
RequestTrace trace_requests(const Scenario& scenario, const NotableRequests& requests_to_record,
                            const std::function<void(const RunProgress&)>& progress = {});

/// A segment of a request's latency, with what the request was waiting for.
struct LatencySegment {
  enum class On : std::uint8_t { client, retries, network, queue, service, other };
  On on{};
  /// The node that queued or served the job, or received the message; kNoNode for the client.
  NodeId node{kNoNode};
  Time begin{};
  Time end{};
};

/// Splits a request's latency, from its intended start to its reply, into contiguous segments along
/// the critical path: of concurrent activities, the one that ended last is shown. `other` is time
/// without a span: a lost message, an election, or a wait for another request's reply.
std::vector<LatencySegment> latency_segments(const TracedRequest& request);

}  // namespace shardsim
