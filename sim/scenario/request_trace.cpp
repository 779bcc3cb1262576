#include "sim/scenario/request_trace.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <string_view>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/span_log.h"
#include "sim/engine/process.h"

namespace shardsim {

namespace {

class RequestTracer final : public RunObserver {
 public:
  RequestTracer(std::vector<TracedRequest>& requests, std::vector<RequestId> ids, Duration run)
      : requests_(requests), log_(std::move(ids)), run_(run) {}

  Simulation& simulation() { return cluster_->simulation(); }

  void offered(const Request& /*request*/) override {}
  void finished(const Attempt& /*last_attempt*/, const Reply& /*reply*/, Time /*end*/) override {}
  void begun(RunParts run) override {
    cluster_ = &run.cluster;
    run.cluster.enable_tracing(log_);
    run.clients.enable_tracing(log_);
    sample_all_queues();
    for (std::size_t i = 0; i < requests_.size(); ++i) sample_queues_during_request(i);
  }
  void ended(RunParts run, const std::string& /*metrics_json*/) override {
    for (std::size_t i = 0; i < requests_.size(); ++i) {
      const std::span<const Span> spans = log_.spans_of_request(i);
      requests_[i].spans.assign(spans.begin(), spans.end());
      const std::span<const FailedAttempt> failures = log_.failed_attempts_of_request(i);
      requests_[i].failures.assign(failures.begin(), failures.end());
    }
    faults.assign(log_.faults().begin(), log_.faults().end());
    for (std::uint32_t n = 0; n < run.cluster.size(); ++n) {
      places.push_back(run.cluster.topology().rack_path(run.cluster[NodeId{n}].setup().rack));
    }
  }

  std::vector<QueueLength> queues;  ///< the queue lengths of all nodes
  std::vector<std::string> places;
  std::vector<FaultSpan> faults;

 private:
  // Samples the queue lengths of all nodes periodically; less often in large clusters, to save
  // memory.
  Process sample_all_queues() {
    constexpr std::size_t kMaxSamplesPerNode = 500;
    constexpr std::size_t kMaxTotalSamples = 2'000'000;
    const std::size_t samples =
        std::clamp<std::size_t>(kMaxTotalSamples / cluster_->size(), 1, kMaxSamplesPerNode);
    for (std::size_t i = 0; i < samples; ++i) {
      for (std::uint32_t n = 0; n < cluster_->size(); ++n)
        sample_queue(NodeId{n}, simulation().now());
      co_await simulation().delay(run_ / static_cast<std::int64_t>(samples));
    }
  }

  // Samples the queues of the nodes that serve request `request_index`, 100 times during the
  // request.
  Process sample_queues_during_request(std::size_t request_index) {
    constexpr std::int64_t kSamplesPerRequest = 100;
    const EndedRequest& request = requests_[request_index].of;
    const Time begin = request.request.intended_start;
    for (std::int64_t sample = 0; sample <= kSamplesPerRequest; ++sample) {
      const Time at = begin + request.latency() * sample / kSamplesPerRequest;
      if (at > simulation().now()) co_await simulation().until(at);
      for (const Span& s : log_.spans_of_request(request_index)) {
        if (is_data_node(s.at)) sample_queue(s.at, simulation().now());
      }
    }
  }

  void sample_queue(NodeId node, Time now) {
    if (seen_.size() <= node.index()) seen_.resize(node.index() + 1);
    const std::uint32_t jobs = (*cluster_)[node].queue_length();
    if (jobs == seen_[node.index()]) return;
    seen_[node.index()] = jobs;
    queues.push_back({now, node, jobs});
  }

  std::vector<TracedRequest>& requests_;
  SpanLog log_;
  Duration run_;
  Cluster* cluster_{};
  std::vector<std::uint32_t> seen_;  ///< per node: the last sampled queue length
};

/// The causal chain of messages and jobs that led to the reply, in time order.
std::vector<const Span*> request_critical_path(const TracedRequest& traced_request) {
  const auto answer =
      std::ranges::find_if(std::views::reverse(traced_request.spans), [&](const Span& s) {
        return s.kind == Span::Kind::message && s.at == kNoNode && s.end == traced_request.of.end;
      });
  std::vector<const Span*> path;
  if (answer == traced_request.spans.rend()) return path;
  for (const Span* s = &*answer;; s = &traced_request.spans[s->cause]) {
    path.push_back(s);
    if (s->cause == Span::kNone || s->sent_by_client()) break;
  }
  std::ranges::reverse(path);
  return path;
}

std::string_view traced_fault_name(NodeFault fault) {
  constexpr std::array<std::string_view, kNodeFaults> kWords{"crash", "pause", "slow", "cut off"};
  return kWords.at(static_cast<std::size_t>(fault));
}

/// The node faults, merged where kind, start and end are equal, and the network faults that the
/// config lists.
std::vector<TracedFault> collect_traced_faults(std::span<const FaultSpan> node_faults,
                                               const std::vector<EventConfig>& events, Time end) {
  std::vector<TracedFault> faults;
  for (const FaultSpan& f : node_faults) {
    const Time until = std::min(f.end, end);
    const auto same = std::ranges::find_if(faults, [&](const TracedFault& other) {
      return other.begin == f.begin && other.end == until &&
             other.what == traced_fault_name(f.what);
    });
    TracedFault& one = same != faults.end() ? *same : faults.emplace_back();
    if (one.nodes.empty()) {
      one = {.what = std::string{traced_fault_name(f.what)}, .begin = f.begin, .end = until};
    }
    one.nodes.push_back(f.node);
  }
  for (const EventConfig& e : events) {
    if (!e.has_partition && !e.loss) continue;
    const Time begin = kStart + e.at;
    faults.push_back({.what = e.has_partition ? "network partition" : "messages get lost",
                      .begin = begin,
                      .end = e.lasting ? std::min(begin + *e.lasting, end) : end});
  }
  std::ranges::stable_sort(faults, {}, &TracedFault::begin);
  return faults;
}

}  // namespace

RequestTrace trace_requests(const Scenario& scenario, const NotableRequests& requests_to_record,
                            const std::function<void(const RunProgress&)>& progress) {
  RequestTrace trace;
  std::vector<RequestId> ids;
  const auto add = [&](std::span<const EndedRequest> some, bool slowest) {
    for (const EndedRequest& r : some) {
      trace.requests.push_back({.of = r, .slowest = slowest});
      ids.push_back(r.request.id);
    }
  };
  const std::size_t room = SpanLog::kMaxRequests - requests_to_record.random_sample().size();
  add(requests_to_record.slowest_requests().first(
          std::min(requests_to_record.slowest_requests().size(), room)),
      true);
  add(requests_to_record.random_sample(), false);
  RequestTracer tracer{trace.requests, ids, scenario.duration};
  run_scenario(scenario,
               {.progress = progress, .observer = &tracer, .measures_excess_demand = false});
  trace.places = std::move(tracer.places);
  trace.faults = collect_traced_faults(tracer.faults, scenario.events, kStart + scenario.duration);
  std::vector<bool> visited(trace.places.size());
  for (const TracedRequest& r : trace.requests) {
    for (const Span& s : r.spans) {
      if (is_data_node(s.at)) visited[s.at.index()] = true;
    }
  }
  std::ranges::copy_if(tracer.queues, std::back_inserter(trace.queues),
                       [&](const QueueLength& q) { return visited[q.node.index()]; });
  return trace;
}

std::vector<LatencySegment> latency_segments(const TracedRequest& traced_request) {
  std::vector<LatencySegment> all;
  Time now = traced_request.of.request.intended_start;
  const auto until = [&](Time end, LatencySegment::On on, NodeId node = kNoNode) {
    if (end <= now) return;
    all.push_back({on, node, now, end});
    now = end;
  };
  until(now + traced_request.of.parts.client_wait, LatencySegment::On::client);
  until(now + traced_request.of.parts.retry, LatencySegment::On::retries);
  for (const Span* s : request_critical_path(traced_request)) {
    until(s->begin, LatencySegment::On::other);
    if (s->kind == Span::Kind::message) {
      until(s->end, LatencySegment::On::network, s->at);
    } else {
      until(s->served, LatencySegment::On::queue, s->at);
      until(s->end, LatencySegment::On::service, s->at);
    }
  }
  until(traced_request.of.end, LatencySegment::On::other);
  return all;
}

}  // namespace shardsim
