#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/attempt.h"
#include "sim/cluster/node.h"
#include "sim/cluster/node_faults.h"
#include "sim/cluster/span.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// Opens a span in `faults` for each fault of the node that begins now, and closes those that end.
void update_fault_spans(std::vector<FaultSpan>& faults, NodeId node, const NodeCondition& before,
                        const NodeCondition& after, Time now);

/// Request tracing: records the messages and jobs of a few selected requests, and the faults of all
/// nodes. The attempts of these requests carry a trace number (JobContext::traced), under which
/// clients, nodes and the network report their spans.
class SpanLog {
 public:
  /// The number of requests that JobContext::traced can distinguish.
  static constexpr std::size_t kMaxRequests = JobContext::kMaxTraced;

  explicit SpanLog(std::vector<RequestId> requests);

  /// The request's trace number, starting at 1; 0 if the request is not traced.
  std::uint8_t traced_request_number(RequestId request) const;
  /// The spans of the traced request with this 0-based index: messages in send order, jobs in
  /// completion order.
  std::span<const Span> spans_of_request(std::size_t traced_request_index) const {
    return traces_[traced_request_index].spans;
  }

  /// The failed and retried attempts of the traced request with this index, in time order.
  std::span<const FailedAttempt> failed_attempts_of_request(
      std::size_t traced_request_index) const {
    return traces_[traced_request_index].failures;
  }
  std::span<const FaultSpan> faults() const { return faults_; }

  /// Records that the client tries a request again, since an attempt has failed.
  void record_retry(const JobContext& context, Failure failure, Time now);
  /// Records which faults of a node have begun or ended now.
  void record_fault_changes(NodeId node, const NodeCondition& before, const NodeCondition& after,
                            Time now);
  /// Records that a message is sent; returns its number for record_message_arrival().
  std::uint32_t record_message_sent(const JobContext& context, NodeId from, NodeId to, Time now);
  void record_message_arrival(std::uint32_t message_span_index, Time now);
  /// Records the completion of a job that arrived at the node at `begin`.
  void record_job_end(const JobContext& context, NodeId node, Time begin, const Node::Job& job,
                      Time now);

 private:
  struct RequestSpans {
    std::vector<Span> spans;
    std::vector<std::uint32_t> ended;  ///< indices of the ended spans, in order of their end
    std::vector<FailedAttempt> failures;
  };
  static std::uint32_t last_span_ended_on_node(const RequestSpans& trace, NodeId node, Time until);

  struct Sent {
    std::uint8_t traced{};  ///< the request's trace number, as in JobContext
    std::uint32_t span{};   ///< index of the span in its request's list
  };

  std::vector<RequestId> requests_;
  std::vector<RequestSpans> traces_;
  std::vector<Sent> messages_;
  std::vector<FaultSpan> faults_;
};

}  // namespace shardsim
