#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>
#include <ostream>

#include "sim/tools/cli/options.h"
#include "sim/tools/cli/trace_file.h"
#include "sim/tools/cli/why.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/output/report_data.h"
#include "sim/tools/sweep/command_cost.h"

namespace shardsim {

namespace {

struct WhyArguments : ConfigArguments {
  std::uint32_t requests{10};
  std::string trace_out;  ///< the trace file; empty for none
  std::string out;        ///< the file for `report`; empty for none

  void add_options(CLI::App& command) {
    add_config_argument(command, config,
                        "A config, a built-in scenario, or a result or sweep folder to rerun");
    add_overrides(command, set, seed);
    add_over_option(command, over);
    add_value_option(command, "--requests", requests, "N",
                     "How many of the slowest requests to show [10]")
        ->check(CLI::Range(0, 1000));
    add_trace_option(command, trace_out);
    add_report_option(command, out);
    add_names_option(command);
    add_format_option(command);
    command.add_flag("--json", json, "Print JSON instead of a table");
    command.add_flag("-q,--quiet", quiet, "Print only the diagnosis, and no progress");
  }
};

int explain_slowest_requests(const Session& session, const WhyArguments& arguments) {
  const Terminal& t = session.terminal;
  const ConfigFile config = arguments.load_config_requiring_plugin_use(session);
  if (!arguments.trace_out.empty())
    validate_trace_output(config, arguments.trace_out, session.outputs);
  if (!arguments.out.empty()) check_output(arguments.out, Output::result, session.outputs);
  print_settings_without_effect(t, config);
  const bool on_screen = !arguments.quiet && !arguments.json && t.tables == TableFormat::text;
  ProgressBar progress{t, arguments.quiet};
  const bool traces_slowest = on_screen || !arguments.out.empty();
  if (progress.is_on())
    progress.expect(
        why_time(config, (traces_slowest ? 2 : 1) + (arguments.trace_out.empty() ? 0 : 1)));
  const std::vector<PointDiagnosis> points = run_and_diagnose_sweep_points(
      config, {.requests = arguments.requests,
               .trace_slowest = traces_slowest,
               .progress = [&](double share) { progress.show(share, 0); }});
  const std::shared_ptr<const Assessment> assessment = assess_diagnosed_runs(config, points);
  progress.clear();
  std::string trace_line;
  if (!arguments.trace_out.empty()) {
    trace_line = write_trace(session.terminal, config, points.front().requests, arguments.trace_out,
                             session.outputs, arguments.quiet);
    if (!on_screen && !arguments.quiet && !arguments.json) t.err << trace_line << "\n";
  }
  if (!arguments.out.empty())
    write_output(arguments.out, Output::result,
                 format_search_report_file(diagnosis_report(config, points, *assessment)),
                 session.outputs);
  arguments.print_document_or_json(session,
                                   diagnosis_document(config, points, *assessment, trace_line),
                                   why_json(config, points, *assessment));
  print_caveats_beside_tables(session.terminal, caveats_document(*assessment),
                              arguments.verbosity());
  return kGood;
}

}  // namespace

constinit const Command commands::why{
    .name = "why",
    .summary = "Diagnose tail latency and errors, and name the setting to change",
    .examples = R"(Examples:
  shardsim why config.json
  shardsim why results/hot_keys/000_modulo.json --requests 30)",
    .add_options = &add_options<WhyArguments, explain_slowest_requests>,
    .plugins = Command::Plugins::all};

}  // namespace shardsim
