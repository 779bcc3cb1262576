#pragma once

#include <span>
#include <string>

#include "sim/scenario/notable_requests.h"
#include "sim/scenario/request_trace.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

// The option --trace-out writes a trace of some requests. These functions are for the commands that
// have it.

void add_trace_option(CLI::App& command, std::string& file);

/// Throws UsageError unless the config has exactly one point and this point has requests. `option`
/// is the option that needs these, for the message.
void check_one_run(const ConfigFile& config, const std::string& option);
/// Checks that a trace of the config is possible, see check_one_run(), and that `file` can be
/// written.
void check_trace(const ConfigFile& config, const std::string& file);

/// An observer for a run that picks the requests for a trace: the slowest ones, and some others
/// drawn at random to compare them with.
NotableRequests requests_to_trace(const Scenario& scenario, std::size_t slowest = 10);

/// Runs the config's point again and writes a trace of the requests that were picked. Returns a
/// line that tells the user about the file.
std::string write_trace(const Session& session, const ConfigFile& config,
                        const NotableRequests& requests, const std::string& file, bool quiet);

/// Writes the trace in Chrome's Trace Event Format, which ui.perfetto.dev, chrome://tracing and
/// speedscope can open. Each request has a track that shows the parts of its latency. Each node is
/// shown as a process, with the length of its queue and with tracks for its work on these requests.
/// Arrows show the messages.
std::string trace_text(const RequestTrace& trace, std::span<const Operation> operations,
                       const std::string& title);

}  // namespace shardsim
