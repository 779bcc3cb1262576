#include "sim/tools/cli/trace_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/shell_quoting.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

// The process ids in the trace.
constexpr std::uint32_t kSlowestProcess = 1;
constexpr std::uint32_t kSampledProcess = 2;
constexpr std::uint32_t kFaultsProcess = 3;
constexpr std::uint32_t kFirstNodeProcess = 1000;

/// A timestamp in microseconds. Viewers round down to whole nanoseconds, so a fifth of a nanosecond
/// is added to absorb floating-point error.
double trace_timestamp(Time t) { return microseconds(t - kStart) + 0.0002; }

std::string endpoint_name(NodeId node) {
  if (is_router(node)) return fmt::format("router {}", node.value - kFirstRouterId);
  if (is_cache(node)) return fmt::format("cache {}", node.value - kFirstCacheId);
  return node == kNoNode ? "the client" : fmt::format("node {}", node.value);
}

/// A bar on a track of the viewer, with nested slices in time order.
struct Slice {
  std::string name{};
  Time begin{};
  Time end{};
  Json args{};
  std::vector<std::uint32_t> arrows_in{};
  std::vector<std::uint32_t> arrows_out{};
  std::vector<Slice> parts{};
};

struct Track {
  std::uint32_t process{};
  std::uint32_t thread{};
};

class TraceWriter {
 public:
  TraceWriter(const RequestTrace& trace, std::span<const Operation> operations)
      : trace_(trace), operations_(operations) {
    std::uint32_t spans = 0;
    for (const TracedRequest& r : trace.requests) {
      first_span_.push_back(spans);
      spans += static_cast<std::uint32_t>(r.spans.size());
    }
  }

  std::string format_trace(const std::string& title) {
    write_process_name(kSlowestProcess, "slowest requests");
    write_process_name(kSampledProcess, "randomly sampled requests");
    write_faults();
    for (std::size_t i = 0; i < trace_.requests.size(); ++i) {
      write_request_track(i);
      add_request_to_node_tracks(i);
    }
    for (auto& [node, visits] : visits_) write_node_tracks(node, visits);
    for (const QueueLength& q : trace_.queues) {
      write({{"ph", "C"},
             {"name", "queue"},
             {"pid", kFirstNodeProcess + q.node.value},
             {"ts", trace_timestamp(q.from)},
             {"args", {{"jobs", q.jobs}}}});
    }
    return fmt::format(
        "{{\"displayTimeUnit\": \"ns\", \"otherData\": {{\"title\": {}}}, \"traceEvents\": "
        "[\n{}\n]}}\n",
        json_text(Json(title)), events_);
  }

 private:
  void write(const Json& event) {
    if (!events_.empty()) events_ += ",\n";
    events_ += json_text(event);
  }
  void write_process_name(std::uint32_t process, const std::string& name) {
    write({{"ph", "M"}, {"name", "process_name"}, {"pid", process}, {"args", {{"name", name}}}});
  }
  Track new_track(std::uint32_t process, const std::string& name) {
    const Track track{process, ++threads_};
    write({{"ph", "M"},
           {"name", "thread_name"},
           {"pid", track.process},
           {"tid", track.thread},
           {"args", {{"name", name}}}});
    return track;
  }
  static Json make_trace_event(const char* phase, Track track, Time at) {
    return {
        {"ph", phase}, {"pid", track.process}, {"tid", track.thread}, {"ts", trace_timestamp(at)}};
  }
  /// Writes one end of an arrow (a flow event). Viewers attach it to the innermost open slice.
  void write_flow_event(const char* phase, Track track, Time at, std::uint32_t id) {
    Json arrow = make_trace_event(phase, track, at);
    arrow.update({{"name", "message"}, {"cat", "message"}, {"id", id}});
    if (*phase == 'f') arrow["bp"] = "e";
    write(arrow);
  }
  void write(Track track, const Slice& slice) {
    Json begin = make_trace_event("B", track, slice.begin);
    begin["name"] = slice.name;
    if (!slice.args.empty()) begin["args"] = slice.args;
    write(begin);
    for (const std::uint32_t id : slice.arrows_in) write_flow_event("f", track, slice.begin, id);
    for (const std::uint32_t id : slice.arrows_out) write_flow_event("s", track, slice.begin, id);
    for (const Slice& part : slice.parts) write(track, part);
    write(make_trace_event("E", track, slice.end));
  }

  std::string format_request_title(const TracedRequest& request) const {
    return fmt::format("{} {}", operations_[request.of.request.operation.index()].name,
                       request.of.key);
  }
  static std::string describe_failure(Failure why) {
    if (why == Failure::timeout) return "timeout";
    if (why == Failure::rejected) return "rejected by a full queue";
    if (why == Failure::unavailable) return "too few live replicas";
    return why == Failure::throttled ? "throttled" : "unknown";
  }
  static Json trace_event_args(const TracedRequest& request) {
    Json args{{"latency_us", microseconds(request.of.latency())},
              {"attempts", request.of.attempts}};
    for (const auto& [name, part] : kLatencyColumns) {
      args[fmt::format("{}_us", name)] = microseconds(request.of.parts.*part);
    }
    return args;
  }

  /// Appends the flow id of a message, which connects the two ends of its arrow. A message has an
  /// arrow only if there is a slice at both ends.
  void add_flow_arrow(std::vector<std::uint32_t>& arrows, std::size_t request,
                      std::size_t span) const {
    const Span& s = trace_.requests[request].spans[span];
    if (s.kind == Span::Kind::message && s.end != kNever &&
        (s.sent_by_client() || s.cause != Span::kNone)) {
      arrows.push_back(first_span_[request] + static_cast<std::uint32_t>(span) + 1);
    }
  }

  /// Writes the track of a request: its latency segments, with the client's events nested in them.
  /// Replies that arrived after the request ended follow at the end.
  void write_request_track(std::size_t request_index) {
    const TracedRequest& r = trace_.requests[request_index];
    const std::string outcome =
        r.of.failure == Failure::none ? readable_us(microseconds(r.of.latency())) : "failed";
    const Track track = new_track(r.slowest ? kSlowestProcess : kSampledProcess,
                                  format_request_title(r) + ", " + outcome);
    Slice whole{.name = format_request_title(r),
                .begin = r.of.request.intended_start,
                .end = r.of.end,
                .args = trace_event_args(r)};
    for (const LatencySegment& s : latency_segments(r)) {
      whole.parts.push_back({.name = latency_segment_label(s), .begin = s.begin, .end = s.end});
    }
    std::vector<Slice> late;
    for (Slice& instant : client_event_trace_slices(request_index)) {
      const auto within = std::ranges::find_if(whole.parts, [&](const Slice& s) {
        return s.begin <= instant.begin && instant.begin < s.end;
      });
      std::vector<Slice>& after_parts = instant.begin <= whole.end ? whole.parts : late;
      (within != whole.parts.end() ? within->parts : after_parts).push_back(std::move(instant));
    }
    write(track, whole);
    for (const Slice& instant : late) write(track, instant);
  }

  std::vector<Slice> client_event_trace_slices(std::size_t request_index) const {
    const std::vector<Span>& spans = trace_.requests[request_index].spans;
    std::vector<Slice> instants;
    for (const FailedAttempt& f : trace_.requests[request_index].failures) {
      instants.push_back({.name = "retry: " + describe_failure(f.why), .begin = f.at, .end = f.at});
    }
    for (std::size_t m = 0; m < spans.size(); ++m) {
      const Span& s = spans[m];
      if (s.sent_by_client()) {
        Slice sent{.name = "sent to " + endpoint_name(s.at), .begin = s.begin, .end = s.begin};
        add_flow_arrow(sent.arrows_out, request_index, m);
        instants.push_back(std::move(sent));
      } else if (s.kind == Span::Kind::message && s.at == kNoNode && s.end != kNever) {
        Slice reply{.name = "reply from " + endpoint_name(s.from), .begin = s.end, .end = s.end};
        add_flow_arrow(reply.arrows_in, request_index, m);
        instants.push_back(std::move(reply));
      }
    }
    std::ranges::stable_sort(instants, {}, &Slice::begin);
    return instants;
  }

  /// Adds a slice to a node for each message of the request that it received, with the job that the
  /// message started.
  void add_request_to_node_tracks(std::size_t request_index) {
    const TracedRequest& r = trace_.requests[request_index];
    // Indexed by trace span: the message spans that it caused.
    std::vector<std::vector<std::uint32_t>> sent(r.spans.size());
    // Indexed by message span: the job span that the message started.
    std::vector<std::uint32_t> job(r.spans.size(), Span::kNone);
    std::vector<bool> started_by_message(r.spans.size());
    for (std::uint32_t k = 0; k < r.spans.size(); ++k) {
      const Span& s = r.spans[k];
      if (s.cause == Span::kNone || s.sent_by_client()) continue;
      if (s.kind == Span::Kind::message) {
        add_flow_arrow(sent[s.cause], request_index, k);
      } else if (r.spans[s.cause].kind == Span::Kind::message && job[s.cause] == Span::kNone &&
                 r.spans[s.cause].end == s.begin) {
        job[s.cause] = k;
        started_by_message[k] = true;
      }
    }
    for (std::uint32_t k = 0; k < r.spans.size(); ++k) {
      const Span& s = r.spans[k];
      if (s.at == kNoNode || s.end == kNever || started_by_message[k]) continue;
      Slice visit{.name = format_request_title(r), .begin = s.begin, .end = s.end};
      if (s.kind == Span::Kind::message) {
        Slice transit{
            .name = "network from " + endpoint_name(s.from), .begin = s.begin, .end = s.end};
        add_flow_arrow(transit.arrows_in, request_index, k);
        transit.arrows_out = std::move(sent[k]);
        visit.parts.push_back(std::move(transit));
        if (job[k] != Span::kNone)
          add_queue_and_service_slices(visit, r.spans[job[k]], std::move(sent[job[k]]));
      } else {
        add_queue_and_service_slices(visit, s, std::move(sent[k]));
      }
      visits_[s.at].push_back(std::move(visit));
    }
  }

  static void add_queue_and_service_slices(Slice& visit, const Span& job,
                                           std::vector<std::uint32_t> arrows) {
    constexpr std::array<const char*, 4> kEnds{"service", "refused", "lost", "dropped"};
    const char* const how = kEnds[static_cast<std::size_t>(job.how)];
    if (job.served > job.begin) {
      visit.parts.push_back({.name = "queue", .begin = job.begin, .end = job.served});
    }
    visit.parts.push_back(
        {.name = how, .begin = job.served, .end = job.end, .arrows_out = std::move(arrows)});
    visit.end = job.end;
  }

  /// Writes all node and network faults, even those that hit no traced request.
  void write_faults() {
    if (trace_.faults.empty()) return;
    write_process_name(kFaultsProcess, "faults");
    std::vector<Slice> slices;
    for (const TracedFault& f : trace_.faults) {
      Slice slice{.name = f.what, .begin = f.begin, .end = f.end};
      if (f.nodes.size() == 1) slice.name += fmt::format(": node {}", f.nodes[0].value);
      if (f.nodes.size() > 1) slice.name += fmt::format(": {} nodes", f.nodes.size());
      for (const NodeId node : f.nodes) slice.args["nodes"].push_back(node.value);
      slices.push_back(std::move(slice));
    }
    write_slices_without_overlap(kFaultsProcess, "faults", slices);
  }

  void write_node_tracks(NodeId node, std::vector<Slice>& visits) {
    const std::uint32_t process = kFirstNodeProcess + node.value;
    write_process_name(
        process,
        endpoint_name(node) + (is_data_node(node) ? " in " + trace_.places[node.index()] : ""));
    std::ranges::stable_sort(visits, {}, &Slice::begin);
    write_slices_without_overlap(process, "requests", visits);
  }

  /// Writes slices, given in time order, on as many tracks as it takes to avoid overlaps.
  void write_slices_without_overlap(std::uint32_t process, const char* what,
                                    std::span<const Slice> slices) {
    // The trace viewer tracks created so far, each with the end time of its last slice.
    std::vector<std::pair<Time, Track>> tracks;
    for (const Slice& slice : slices) {
      auto free =
          std::ranges::find_if(tracks, [&](const auto& t) { return t.first <= slice.begin; });
      if (free == tracks.end()) {
        const std::string name =
            tracks.empty() ? what : fmt::format("concurrent {}", tracks.size());
        free = tracks.insert(free, {Time{}, new_track(process, name)});
      }
      free->first = slice.end;
      write(free->second, slice);
    }
  }

  const RequestTrace& trace_;
  std::span<const Operation> operations_;
  /// For each request: the number of its first span among the spans of all requests.
  std::vector<std::uint32_t> first_span_;
  std::map<NodeId, std::vector<Slice>> visits_;  ///< by node or router
  std::uint32_t threads_{};
  std::string events_;
};

}  // namespace

std::string latency_segment_label(const LatencySegment& s) {
  using On = LatencySegment::On;
  if (s.on == On::network) return "network to " + endpoint_name(s.node);
  if (s.on == On::queue) return "queue of " + endpoint_name(s.node);
  if (s.on == On::service) return "service at " + endpoint_name(s.node);
  return s.on == On::client ? "client" : s.on == On::retries ? "retries" : "other";
}

std::string format_chrome_trace(const RequestTrace& trace, std::span<const Operation> operations,
                                const std::string& title) {
  return TraceWriter{trace, operations}.format_trace(title);
}

void require_single_run_config(const ConfigFile& config, const std::string& option) {
  if (config.first->study() != nullptr) {
    throw UsageError(
        fmt::format("{}: {} is a study, which has no nodes or requests", option, config.file));
  }
  if (config.points.size() > config.replications) {
    std::string first;
    std::vector<Selection> points;
    for (const Point& point : config.points) points.push_back(point.values);
    const std::vector<std::string> needed = distinguishing_settings(points);
    for (const auto& [setting, value] : points[0]) {
      if (setting == kPointName || setting == kChallengeName) {
        first += (setting == kPointName ? " --design " : " --challenge ") +
                 quote_for_shell(value_text(value));
      } else if (std::ranges::contains(needed, setting)) {
        first += " --set " + quote_for_shell(setting + "=" + value);
      }
    }
    throw UsageError(
        fmt::format("{}: needs a single run, but {} has {} points; to choose the first, add{}",
                    option, config.file, config.points.size() / config.replications, first));
  }
}

void validate_trace_output(const ConfigFile& config, const std::string& file,
                           const OutputRules& rules) {
  require_single_run_config(config, "--trace-out " + file);
  check_output(file, Output::trace, rules);
}

NotableRequests requests_to_trace(const Scenario& scenario, std::size_t slowest) {
  return {{.slowest = slowest, .drawn = 10}, kStart + scenario.warmup, scenario.seed};
}

std::string write_trace(const Terminal& terminal, const ConfigFile& config,
                        const NotableRequests& requests, const std::string& file,
                        const OutputRules& rules, bool quiet) {
  const Scenario& scenario = *config.first;
  ProgressBar progress{terminal, quiet};
  const RequestTrace trace = trace_requests(scenario, requests, [&](const RunProgress& p) {
    progress.show(p.completed_fraction(), 0, "trace");
  });
  progress.clear();
  write_output(file, Output::trace, format_chrome_trace(trace, scenario.operations(), config.name),
               rules);
  const auto slowest = std::ranges::count(trace.requests, true, &TracedRequest::slowest);
  return fmt::format("Trace: {} (the {} slowest requests and {} others; open in ui.perfetto.dev)",
                     file, slowest, trace.requests.size() - static_cast<std::size_t>(slowest));
}

}  // namespace shardsim
