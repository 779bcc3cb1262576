#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>
#include <ostream>

#include "sim/config/whole_file.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/diagnosis/trace_file.h"
#include "sim/tools/diagnosis/why.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/report/report_data.h"

namespace shardsim {

namespace {

struct WhyArguments {
  std::string config;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::uint32_t requests{10};
  std::string trace_out;  ///< the trace file; empty for none
  std::string out;        ///< the file for `report`; empty for none
  bool json{false};
  bool quiet{false};

  void add_options(CLI::App& c) {
    add_config_argument(c, config,
                        "A config, a result file (which is rerun) or a built-in scenario");
    add_overrides(c, set, seed);
    c.add_option("--requests", requests, "How many of the slowest requests to show [10]")
        ->type_name("N")
        ->check(CLI::Range(0, 1000));
    add_trace_option(c, trace_out);
    add_report_option(c, out);
    add_format_option(c);
    c.add_flag("--json", json, "Print JSON instead of a table");
    c.add_flag("-q,--quiet", quiet, "Print only the diagnosis, and no progress");
  }
};

int explain_slowest_requests(const Session& session, const WhyArguments& a) {
  const Terminal& t = session.terminal;
  const ConfigFile config = load_config(resolve_config_path(a.config, &t),
                                        {.set = a.set, .seed = a.seed}, session.registries);
  if (!a.trace_out.empty()) validate_trace_output(config, a.trace_out);
  if (!a.out.empty()) check_writable(a.out);
  const bool on_screen = !a.quiet && !a.json && t.tables == TableFormat::text;
  ProgressBar progress{t, a.quiet};
  const std::vector<PointDiagnosis> points =
      diagnose_points(config, {.requests = a.requests,
                               .trace_slowest = on_screen || !a.out.empty(),
                               .progress = [&](double share) { progress.show(share, 0); }});
  progress.clear();
  std::string trace_line;
  if (!a.trace_out.empty()) {
    trace_line = write_trace(session, config, points.front().requests, a.trace_out, a.quiet);
    if (!on_screen && !a.quiet && !a.json) t.err << trace_line << "\n";
  }
  if (!a.out.empty())
    write_atomically(a.out, format_search_report_file(why_report(config, points)));
  if (a.json) {
    t.out << why_json(config, points);
  } else {
    print(session, why_document(config, points, trace_line), verbosity_of(a.quiet));
  }
  return kGood;
}

}  // namespace

void add_trace_option(CLI::App& command, std::string& file) {
  command
      .add_option("--trace-out", file,
                  "Write a trace of the slowest requests and a random sample, for ui.perfetto.dev")
      ->type_name("FILE");
}

constinit const Command commands::why{
    .name = "why",
    .summary = "Diagnose tail latency and errors, and name the setting to change",
    .examples = R"(Examples:
  shardsim why config.json
  shardsim why results/hot_keys/000_modulo.json --requests 30)",
    .add_options = &add_options<WhyArguments, explain_slowest_requests>};

}  // namespace shardsim
