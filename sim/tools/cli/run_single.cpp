#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/config/whole_file.h"
#include "sim/engine/threads.h"
#include "sim/tools/cli/run_modes.h"
#include "sim/tools/diagnosis/trace_file.h"
#include "sim/tools/output/live_load.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/runs/rerun_comparison.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/runs/setup_document.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

int status_of(const std::vector<Verdict>& verdicts) {
  return std::ranges::all_of(verdicts, &Verdict::passed) ? kGood : kExpectFailed;
}

std::string capacity_command_text(const RunArguments& arguments, const ConfigFile& config) {
  std::string command = "shardsim capacity " + quote_for_shell(arguments.config);
  for (const std::string& set : config.set) {
    const std::string setting = to_json_pointer(set.substr(0, set.find('=')));
    if (setting != "/replications" && setting != "/rank_by" && setting != "/objective")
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
  std::error_code unknown;  // ignored: check_writable() reports a bad path
  if (std::filesystem::is_directory(file, unknown)) {
    throw UsageError(
        fmt::format("--out {}: is a folder; a single run writes one file", arguments.out));
  }
  // Rerunning a result file does not overwrite it, so that a difference stays visible.
  const bool keep = !config.earlier_metrics || !arguments.out.empty();
  if (keep) check_writable(file);
  if (!arguments.csv.empty())
    check_writable(std::filesystem::path{arguments.csv} / "operations.csv");
  ProgressBar progress{session.terminal, arguments.quiet};
  LiveLoad live{session.terminal};
  RunOptions options;
  options.tables = !arguments.csv.empty();
  options.progress = [&](const RunProgress& p) {
    if (arguments.live) progress.print(live.take_due_lines(p));
    progress.show(p.completed_fraction(), static_cast<double>(p.requests));
  };
  options.threads = effective_thread_count(arguments.jobs);
  Scenario& scenario = *config.first;
  NotableRequests notable = requests_to_trace(scenario);
  if (!arguments.trace_out.empty()) options.observer = &notable;
  Result result = run_point(scenario, options);
  result.doubts = std::move(config_warning_list);
  result.config_folder = config.folder_from(keep ? file.parent_path() : ".");
  progress.clear();
  std::vector<RunRecord> runs{{.point = config.points[0].values,
                               .status = RunStatus::ok,
                               .metrics = MetricValues{result.metrics, config.requested_metrics()},
                               .batches = result.batches()}};
  complete_max_throughput(config, 0, runs[0]);
  result.carried_per_s = runs[0].max_throughputs;
  result.expect = check_expectations(config.expectations, runs);
  const std::vector<Expectation> slo = config.ranking_criteria().objective;
  const std::string authored = config.answer.filled(result.expect, runs, kDefaultAlpha);
  result.answer = authored.empty() ? run_summary_text(result, slo) : authored;

  const std::string replaced = keep ? result_member(file, "config") : "";
  const std::optional<RunError> unwritten = write_result(result, keep ? file : "", arguments.csv);
  std::string where = !keep       ? "Not written: the earlier result stays (--out PATH writes one)"
                      : unwritten ? kNotWritten
                                  : "Result: " + file.string();
  if (!replaced.empty() && !unwritten && replaced != result_member(file, "config")) {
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
  return status_of(result.expect);
}

}  // namespace shardsim
