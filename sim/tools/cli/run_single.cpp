#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/tools/cli/run_modes.h"
#include "sim/tools/diagnosis/trace_file.h"
#include "sim/tools/output/live_load.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

int exit_status_for_verdicts(const std::vector<Verdict>& verdicts) {
  return std::ranges::all_of(verdicts, &Verdict::passed) ? kGood : kExpectFailed;
}

std::string capacity_command_text(const RunArguments& arguments, const ConfigFile& config) {
  std::string command = "shardsim capacity " + quote_for_shell(arguments.config);
  for (const std::string& set : config.set) {
    const std::string setting = to_json_pointer(set.substr(0, set.find('=')));
    if (setting != "/replications" && setting != "/rank_by" && setting != "/objective" &&
        !is_within(setting, "/sweep/also"))
      command += " --set " + quote_for_shell(set);
  }
  return command;
}

int run_single_simulation(const Session& session, const RunArguments& arguments,
                          const ConfigFile& config,
                          std::vector<ConfigWarning> config_warning_list) {
  const std::filesystem::path file =
      arguments.out.empty() ? std::filesystem::path{"results"} / (file_name(config.name) + ".json")
                            : std::filesystem::path{arguments.out};
  std::error_code unknown;  // ignored: the Runner reports a bad path
  if (std::filesystem::is_directory(file, unknown)) {
    throw UsageError(
        fmt::format("--out {}: is a folder; a single run writes one file", arguments.out));
  }
  // Rerunning a result file does not overwrite it, so that a difference stays visible.
  const bool keep = !config.earlier_metrics || !arguments.out.empty();
  ProgressBar progress{session.terminal, arguments.quiet};
  LiveLoad live{session.terminal};
  const Scenario& scenario = *config.first;
  NotableRequests notable = requests_to_trace(scenario);
  SingleRunStore store{.file = keep ? file : "", .csv = arguments.csv};
  if (!arguments.trace_out.empty()) store.observer = &notable;
  if (arguments.live) {
    store.progress = [&](const RunProgress& p) { progress.print(live.take_due_lines(p)); };
  }
  const std::vector<Expectation> slo = config.ranking_criteria().objective;
  std::vector<RunRecord> runs;
  std::string authored;
  store.complete = [&](Result& finished) {
    progress.clear();
    runs.push_back({.point = config.points[0].values,
                    .status = RunStatus::ok,
                    .metrics = MetricValues{finished.metrics, config.requested_metrics()},
                    .batches = finished.batches()});
    complete_max_throughput(config, 0, runs[0]);
    finished.carried_per_s = runs[0].max_throughputs;
    finished.doubts = std::move(config_warning_list);
    finished.expect = check_expectations(config.expectations, runs);
    authored = config.answer.filled(finished.expect, runs, kDefaultAlpha);
    finished.answer = authored.empty() ? run_summary_text(finished, slo) : authored;
  };
  const auto show_progress = [&](const RunnerProgress& p) { progress.show(p.share, p.requests); };
  const auto [result, unwritten, replaced] =
      Runner{{.jobs = arguments.jobs, .progress = show_progress}}.run(config, store);

  std::string where = !keep       ? "Not written: the earlier result stays (--out PATH writes one)"
                      : unwritten ? kNotWritten
                                  : "Result: " + file.string();
  if (replaced) {
    where += ", replacing a result of other settings";
    if (arguments.out.empty()) where += " (--out keeps both)";
  }
  const std::string traced =
      arguments.trace_out.empty()
          ? ""
          : write_trace(session, config, notable, arguments.trace_out, arguments.quiet);

  if (arguments.json) {
    session.terminal.out << result_text(result);
  } else {
    RunDocumentOptions shown{
        .capacity = config.points[0].closed_loop ? "" : capacity_command_text(arguments, config),
        .utf8 = session.terminal.utf8};
    if (scenario.study() == nullptr) shown.bottleneck = bottleneck_of(result.metrics, scenario);
    print(session,
          setup_document(config, runs[0].metrics)
              .append(run_document(result, shown))
              .append(warnings_and_files_document(result.doubts,
                                                  Document{}.verbatim(where).verbatim(traced)))
              .append(run_summary(result, slo))
              .summary(authored),
          verbosity_of(arguments.quiet, arguments.verbose));
  }
  if (config.earlier_metrics) {
    const Comparison c = compare_with_stored_result(config, result.metrics);
    (arguments.json || session.terminal.tables != TableFormat::text ? session.terminal.err
                                                                    : session.terminal.out)
        << c.text << "\n";
    if (!c.same) return kRunFailed;
  }
  if (unwritten) throw *unwritten;
  return exit_status_for_verdicts(result.expect);
}

}  // namespace shardsim
