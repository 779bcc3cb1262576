#pragma once

#include <array>
#include <span>
#include <string>

#include "sim/scenario/notable_requests.h"
#include "sim/scenario/request_trace.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/terminal.h"
#include "sim/tools/runs/own_files.h"

namespace shardsim {

// The option --trace-out, which writes a trace of the slowest requests and a random sample.

/// Throws UsageError unless the config has exactly one point and is not a lab study. The message
/// begins with `option`.
void require_single_run_config(const ConfigFile& config, const std::string& option);
/// Checks that the config has a single run to trace and that `file` may be written.
void validate_trace_output(const ConfigFile& config, const std::string& file,
                           const OutputRules& rules);

/// A run observer that picks the slowest requests, and a random sample for comparison.
NotableRequests requests_to_trace(const Scenario& scenario, std::size_t slowest = 10);

/// Reruns the config's point and writes a trace of the picked requests. Returns the output line
/// that names the file.
std::string write_trace(const Terminal& terminal, const ConfigFile& config,
                        const NotableRequests& requests, const std::string& file,
                        const OutputRules& rules, bool quiet);

/// The components of a request's latency, by their names in traces and in the output of `why`.
inline constexpr std::array<std::pair<const char*, Duration LatencyParts::*>, 7> kLatencyColumns{
    {{"client", &LatencyParts::client_wait},
     {"network", &LatencyParts::network},
     {"queue", &LatencyParts::queue},
     {"service", &LatencyParts::service},
     {"retries", &LatencyParts::retry},
     {"straggler", &LatencyParts::straggler},
     {"lock", &LatencyParts::lock}}};

/// The display label of a latency segment: "queue of node 3", "network to the client".
std::string latency_segment_label(const LatencySegment& segment);

/// The trace in Chrome's Trace Event Format, which ui.perfetto.dev, chrome://tracing and
/// speedscope can open. Each request has a track that shows the parts of its latency. Each node is
/// shown as a process, with the length of its queue and with tracks for its work on these requests.
/// Arrows show the messages.
std::string format_chrome_trace(const RequestTrace& trace, std::span<const Operation> operations,
                                const std::string& title);

}  // namespace shardsim
