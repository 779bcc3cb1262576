#include "sim/tools/cli/run_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <ostream>
#include <set>
#include <sstream>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin_names.h"
#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/cli/trace_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/config/size_units.h"
#include "sim/tools/output/advisor_hooks.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/design_summaries.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/sweep_document.h"
#include "sim/tools/output/sweep_files.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/results/summarize_run.h"
#include "sim/tools/results/top_settings.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/runs/trials.h"
#include "sim/tools/search/design_throughput.h"
#include "sim/tools/sweep/command_cost.h"
#include "sim/tools/sweep/rerun_comparison.h"
#include "sim/tools/sweep/shared_sweep.h"

namespace shardsim {

namespace {

constexpr const char* kNotWritten = "Results were not written completely; see the error.";

SweepPart parse_shard_option(const std::string& option_text) {
  SweepPart part;
  char slash = 0;
  std::istringstream text{option_text};
  if (!(text >> part.number >> slash >> part.of) || slash != '/' || !text.eof() ||
      part.number < 1 || part.number > part.of) {
    throw UsageError(
        fmt::format("--shard {}: must be I/N, such as 2/8 for the second of eight", option_text));
  }
  return part;
}

void require_several_tables(const ConfigFile& config, std::string_view format) {
  if (std::ranges::all_of(config.points, has_several_tables, &Point::config)) return;
  throw UsageError(
      fmt::format("--format {}: {} has no schema of several tables (/table/tables); `shardsim fit "
                  "schema.sql statements.csv` writes such a config",
                  format, config.name));
}

void reject_max_throughput_under_challenges(const ConfigFile& config) {
  if (throughput_need_of(config) != ThroughputNeed::unavailable ||
      !std::ranges::contains(config.requested_metrics(), kMaxThroughput))
    return;
  // A table has that column by default, and leaves it empty.
  if (config.first->recovery.is_timeline() && config.rank_by != kMaxThroughput) return;
  throw UsageError(
      fmt::format("{}: challenges run at the configured rate, and measure no max throughput; "
                  "`shardsim capacity` finds the highest rate at which each design holds",
                  config.name));
}

int exit_status_for_verdicts(const std::vector<Verdict>& verdicts) {
  return std::ranges::all_of(verdicts, &Verdict::passed) ? kGood : kExpectFailed;
}

bool changes_settings(const RunArguments& arguments) {
  return !arguments.set.empty() || arguments.seed || !arguments.over.empty();
}

/// Runs a loaded config. Each run_…() prints its output and returns the exit status.
class ConfigRun {
 public:
  ConfigRun(const Session& session, const RunArguments& arguments, ConfigFile& config)
      : session_(session), arguments_(arguments), config_(config) {}

  /// `stored_sweep` is the folder of the sweep that is being rerun; empty if there is none.
  int run(const std::string& stored_sweep) {
    std::vector<RunEstimate> estimates;
    warnings_ = arguments_.trace_out.empty()
                    ? choose_sampling_and_warn(config_, estimates, PilotGoal::detect_saturation)
                    : config_warnings(config_, estimates, PilotGoal::detect_saturation);
    const bool changed = changes_settings(arguments_);
    if (!config_.replications_given && (arguments_.once || !is_shared_between_tasks())) {
      if (stored_sweep.empty() || changed) {
        run_length_ = shortest_run_length(config_, estimates);
      } else if (const auto stored = run_length_of_stored_sweep(stored_sweep)) {
        run_length_ = stored->length;
        budget_ = budget_.value_or(stored->budget);
      }
    }
    if (run_length_) convert_estimates_to_length(*run_length_, estimates, warnings_);
    if (run_length_ && !adds_seeds()) set_run_length(config_, *run_length_);
    if (!arguments_.shard.empty())
      return run_sweep_shard(parse_shard_option(arguments_.shard), estimates);
    for (const ConfigWarning& w : warnings_) {
      if (w.kind != Problem::Kind::long_run || arguments_.quiet) continue;
      print_message(terminal_, fmt::format("note: {}: {}", w.setting, w.problem_and_fix_text()));
    }
    predict_cost(estimates, is_shared_between_tasks()
                                ? SweepPart{mpi_task_index() + 1, mpi_task_count()}
                                : SweepPart{});
    if (!config_.swept) return run_single_simulation();
    const std::optional<int> status = run_whole_sweep();
    if (!status || stored_sweep.empty() || changed || arguments_.json)
      return status.value_or(kGood);
    const Comparison c = compare_sweep_folders(stored_sweep, arguments_.out);
    human_readable_output_stream() << wrap_text(c.text, terminal_.width) << "\n";
    return *status == kGood && !c.same ? kRunFailed : *status;
  }

 private:
  bool adds_seeds() const { return !config_.replications_given && !arguments_.once; }
  bool is_shared_between_tasks() const { return !arguments_.alone && mpi_task_count() > 1; }

  int run_single_simulation() {
    const std::filesystem::path file = output_path(".json");
    std::error_code unknown;  // ignored: the Runner reports a bad path
    if (std::filesystem::is_directory(file, unknown)) {
      throw UsageError(
          fmt::format("--out {}: is a folder; a single run writes one file", arguments_.out));
    }
    // Rerunning a result file does not overwrite it, so that a difference stays visible.
    const bool keep = !config_.earlier_metrics || !arguments_.out.empty();
    ProgressBar progress{terminal_, arguments_.quiet};
    progress.expect(cost_.time);
    LiveLoad live{terminal_};
    const Scenario& scenario = *config_.first;
    NotableRequests notable = requests_to_trace(scenario);
    SingleRunStore store{
        .file = keep ? file : "", .csv = arguments_.csv, .rules = session_.outputs};
    if (!arguments_.trace_out.empty()) store.observer = &notable;
    if (arguments_.live) {
      store.progress = [&](const RunProgress& p) {
        progress.print(live.format_node_load_if_due(p));
      };
    }
    const std::vector<Expectation> slo = config_.ranking_criteria().objective;
    std::vector<RunRecord> runs;
    Assessment assessment;
    std::string authored;
    RunDocumentOptions shown{.size_units = size_units_of(config_), .slo = slo};
    store.complete = [&](Result& finished) {
      progress.clear();
      runs.push_back({.point = config_.points[0].values,
                      .status = RunStatus::ok,
                      .metrics = MetricValues{finished.metrics, config_.requested_metrics()},
                      .batches = finished.batches(),
                      .events = static_cast<double>(finished.events)});
      measure_max_throughput_if_requested(config_, 0, runs[0]);
      finished.max_throughputs = runs[0].max_throughputs;
      finished.throughput = runs[0].throughput;
      finished.summary = runs[0].summary = summarize_run(runs[0], finished.config, slo);
      assessment = assess(config_, runs, {.objective = slo}, warnings_);
      finished.assessment = json_text(caveats_json(assessment));
      finished.warnings = assessment.warnings;
      finished.question = config_.question;
      shown.misses_slo = !meets_slo(slo, {.values = {}, .runs = {runs.data()}});
      if (scenario.study() == nullptr) {
        shown.bottleneck = bottleneck_of(finished.metrics, scenario);
        nlohmann::ordered_json setup = setup_json(config_, runs[0].metrics);
        setup["findings"] = run_document(finished, shown).findings_json();
        finished.setup = json_text(setup);
      }
      finished.expect = check_expectations(config_.expectations, runs);
      authored = config_.answer.filled(finished.expect, runs, kDefaultAlpha);
      finished.answer = authored.empty() ? run_summary_text(finished, slo) : authored;
    };
    const auto show_progress = [&](const RunnerProgress& p) { progress.show(p.share, p.requests); };
    const auto [result, unwritten] =
        Runner{{.jobs = arguments_.jobs, .progress = show_progress}}.run(config_, store);

    const std::string where = !keep
                                  ? "Not written: the earlier result stays (--out PATH writes one)"
                              : unwritten ? kNotWritten
                                          : "Result: " + file.string();
    const Document files = Document{}.verbatim(where).verbatim(write_requested_trace(notable));

    if (arguments_.json) {
      std::string text = result_text(result);
      if (const nlohmann::ordered_json sharding = advisor::plan_summary(scenario);
          !sharding.is_null())
        text.insert(text.rfind("\n}"), ",\n\"sharding\": " + json_text(sharding));
      terminal_.out << text;
    } else if (arguments_.plan_format.empty() ||
               !advisor::export_plan(terminal_, config_, arguments_.plan_format)) {
      shown.utf8 = terminal_.utf8;
      if (!config_.points[0].closed_loop) shown.capacity = equivalent_capacity_command_line();
      Document doc = scenario_setup_summary(config_, runs[0].metrics);
      doc.append(run_document(result, shown));
      if (result.summary) {
        doc.table(design_summaries_table(config_, runs, assessment.ranking, config_.show),
                  TableIn::csv);
      }
      doc.append(advisor::plan_sections(scenario, verbosity_));
      doc.append(warnings_and_files_document(assessment.warnings, files));
      if (scenario.recovery.is_timeline()) {
        for (const std::string& line : config_.notes.lines) doc.summary("Note: " + line);
      }
      print_document(session_, doc.append(run_summary(result, slo, verbosity_)).summary(authored),
                     verbosity_);
      print_caveats_beside_tables(
          terminal_, caveats_document(assessment).summary(challenge_run_line(runs[0])), verbosity_);
    }
    if (config_.earlier_metrics) {
      const Comparison c = compare_with_stored_result(config_, result.metrics);
      human_readable_output_stream() << c.text << "\n";
      if (!c.same) return kRunFailed;
    }
    if (unwritten) throw *unwritten;
    return exit_status_for_verdicts(result.expect);
  }

  /// Returns nullopt if another MPI or Slurm task prints the output.
  std::optional<int> run_whole_sweep() {
    const std::filesystem::path folder = checked_sweep_output_folder();
    if (!arguments_.fresh) warn_if_model_version_differs(folder);
    const nlohmann::ordered_json stored_options =
        arguments_.fresh ? nullptr : stored_scaling_options(folder);
    SweepResult sweep;
    const bool shared = is_shared_between_tasks();
    std::optional<SharedSweep> task;  // its marker tells late tasks that there is a coordinator
    {
      ProgressBar progress{terminal_, arguments_.quiet || (shared && mpi_task_index() > 0)};
      if (!arguments_.merge) progress.expect(cost_.time);
      LiveLoad live{terminal_};
      SweepOptions options = make_sweep_options(folder, progress);
      if (shared) {
        options.jobs = 1;
        bool complete = true;
        const bool coordinator = task.emplace(config_, options).run([&](const std::string& note) {
          complete = false;
          progress.print_message("note: " + note);
        });
        if (!coordinator) return {};
        options = make_sweep_options(folder, progress);
        if (complete) {  // the tasks have written all results and tables
          options.fresh = false;
          options.reuse_plugin_runs = true;
          options.csv.clear();
        }
      }
      options.warnings = warnings_;
      if (progress.is_on() && cost_.time.is_long()) {
        options.so_far = [&](const std::string& answer) {
          progress.print_message((config_.challenges.empty()
                                      ? "note: so far, after one run of each point: "
                                      : "note: ") +
                                 answer);
        };
      }
      if (budget_) options.budget = *budget_;
      if (arguments_.live) {
        options.fresh = true;
        options.first_run = [&](const RunProgress& p) {
          progress.print(live.format_node_load_if_due(p));
        };
      }
      options.race = true;
      options.run_length = run_length_;
      sweep = adds_seeds() ? execute_sweep_until_settled(config_, options)
                           : execute_sweep(config_, options);
    }
    NotableRequests notable = requests_to_trace(*config_.first);
    if (!arguments_.trace_out.empty()) simulate(*config_.first, {.observer = &notable});
    const std::string traced = write_requested_trace(notable);
    int status = print_run_errors(folder, sweep.runs);
    if (!sweep.error.empty()) {
      print_message(terminal_, "error: " + sweep.error);
      status = kRunFailed;
    }
    const RankedSweep ranked{config_, sweep, warnings_};
    std::string where = sweep.error.empty() ? "Results: " + (folder / "").string() : kNotWritten;
    const auto cached = std::ranges::count_if(sweep.runs, &RunRecord::cached);
    const auto skipped = std::ranges::count(sweep.runs, RunStatus::not_run, &RunRecord::status);
    if (cached > 0 && !shared) {
      where += fmt::format(" ({} of {} runs were cached; --fresh reruns them)", cached,
                           std::ssize(sweep.runs) - skipped);
    }
    if (cached == 0 && sweep.error.empty() && !ranked.ranking.scorecards.empty() &&
        verbosity_ == Verbosity::normal)
      where += " (--verbose shows all assumptions and cells)";
    Document files = Document{}.verbatim(where);
    const nlohmann::ordered_json options =
        sweep.error.empty() ? scaling_options_of(ranked, folder, stored_options) : nullptr;
    std::string summary;
    if (arguments_.json || !options.is_null()) summary = summary_json(ranked);
    if (!options.is_null()) {
      auto json = nlohmann::ordered_json::parse(summary);
      json["sharding"]["today"] = options;
      summary = json_text(json, 1) + "\n";
      write_atomically(folder / "summary.json", summary);
    }
    if (arguments_.json) {
      terminal_.out << summary;
    } else if (!arguments_.plan_format.empty()) {
      // A ranking with failed runs may name the wrong plan.
      if (std::ranges::count_if(sweep.runs, &RunRecord::has_metrics) + skipped ==
          std::ssize(sweep.runs))
        advisor::export_plan(terminal_, ranked, arguments_.plan_format);
    } else {
      files.verbatim(traced);
      Document doc = sweep_document(ranked, files, equivalent_capacity_command_line(), verbosity_);
      if (!options.is_null()) doc.append(advisor::today_section(options, verbosity_));
      print_document(session_, doc, verbosity_);
      print_caveats_beside_tables(terminal_,
                                  ranked.ranking.scorecards.empty()
                                      ? caveats_document(ranked)
                                      : scorecard_caveats_document(ranked),
                                  verbosity_);
    }
    return status == kGood ? exit_status_for_verdicts(sweep.verdicts) : status;
  }

  /// The member `sharding.today` that an earlier run left in the folder; null if there is none.
  nlohmann::ordered_json stored_scaling_options(const std::filesystem::path& folder) const {
    if (!has_several_tables(config_.points.front().config)) return nullptr;
    const std::filesystem::path file = folder / "summary.json";
    const auto summary =
        nlohmann::ordered_json::parse(migrate(file_text_or_empty(file), file), nullptr, false);
    const auto member = "/sharding/today"_json_pointer;
    return summary.is_object() && summary.contains(member) ? summary[member] : nullptr;
  }

  /// Measures them unless `stored` is of the same plan. Null if they do not apply or are not shown.
  nlohmann::ordered_json scaling_options_of(const RankedSweep& ranked,
                                            const std::filesystem::path& folder,
                                            const nlohmann::ordered_json& stored) const {
    try {
      return advisor::compare_with_today(ranked, folder, stored,
                                         arguments_.plan_format.empty() && !arguments_.merge);
    } catch (const UsageError& e) {
      print_message(terminal_,
                    fmt::format("warning: no comparison with today's server: {}", e.what()));
      return nullptr;
    }
  }

  /// Runs one part of a sweep, for --shard.
  int run_sweep_shard(const SweepPart& part, const std::vector<RunEstimate>& estimates) {
    const std::filesystem::path folder = checked_sweep_output_folder();
    predict_cost(estimates, part);
    ProgressBar progress{terminal_, arguments_.quiet};
    progress.expect(cost_.time);
    const std::vector<RunRecord> outcomes =
        execute_sweep_shard(config_, part, make_sweep_options(folder, progress));
    progress.clear();
    const int status = print_run_errors(folder, outcomes);
    if (arguments_.quiet || arguments_.json) return status;  // only the whole sweep has a summary
    print_document(
        session_,
        Document{}.text(fmt::format(
            "Part {} of {}: {} of {} runs, in {}. When all parts have finished, the same command "
            "with --merge instead of --shard writes the index and the summary.",
            part.number, part.of, outcomes.size(), config_.points.size(), folder.string())));
    return status;
  }

  std::filesystem::path checked_sweep_output_folder() {
    std::filesystem::path folder = output_path("");
    std::error_code unknown;  // ignored: execute_sweep() reports a bad path
    if (std::filesystem::exists(folder, unknown) &&
        !std::filesystem::is_directory(folder, unknown)) {
      throw UsageError(
          fmt::format("{}: is a file; the results of a sweep go into a folder", folder.string()));
    }
    return folder;
  }

  SweepOptions make_sweep_options(const std::filesystem::path& folder, ProgressBar& progress) {
    const auto show = [&progress](const RunnerProgress& p) {
      const std::string failed = p.failed > 0 ? fmt::format(", {} failed", p.failed) : "";
      progress.show(p.share, p.requests,
                    fmt::format("{} of {}{}", p.done + p.failed, p.total, failed));
    };
    OutputRules outputs = session_.outputs;
    outputs.note = [this, &progress](const std::string& note) {
      progress.clear();
      session_.outputs.note(note);
    };
    return {.folder = folder,
            .csv = arguments_.csv,
            .jobs = arguments_.jobs,
            .fresh = arguments_.fresh,
            .merge = arguments_.merge,
            .progress = show,
            .point_costs = cost_.points,
            .outputs = std::move(outputs)};
  }

  /// Prints the errors of all runs and returns the exit status for them.
  int print_run_errors(const std::filesystem::path& folder,
                       const std::vector<RunRecord>& outcomes) {
    int status = kGood;
    for (const RunRecord& o : outcomes) {
      if (o.replaced) {
        print_message(terminal_,
                      fmt::format("warning: {}: was truncated or edited, so its point ran again",
                                  (folder / o.file).string()));
      }
      if (o.error.empty()) continue;
      print_message(terminal_, fmt::format("error: {}: {}", o.file, o.error));
      status =
          o.status == RunStatus::invalid_config && status != kRunFailed ? kBadUsage : kRunFailed;
    }
    return status;
  }

  /// Prints a note if the folder's results are from another model version, so that all points must
  /// run again.
  void warn_if_model_version_differs(const std::filesystem::path& folder) {
    for (std::size_t i = 0; i < config_.points.size(); ++i) {
      const std::optional<int> model = result_model_version(folder / result_name(config_, i));
      if (!model) continue;
      if (*model != kModelVersion) {
        print_message(terminal_, fmt::format("note: {}: has results from model version {}; this is "
                                             "version {}, so all points must run again",
                                             folder.string(), *model, kModelVersion));
      }
      return;
    }
  }

  void predict_cost(const std::vector<RunEstimate>& estimates, const SweepPart& part) {
    SweepShape shape{
        .adds_seeds = adds_seeds(), .part = part, .traces = !arguments_.trace_out.empty()};
    if (config_.swept && !arguments_.fresh) shape.options.folder = output_path("");
    shape.options.csv = arguments_.csv;
    shape.options.jobs = is_shared_between_tasks() ? 1 : arguments_.jobs;
    shape.options.budget = budget_.value_or(kRequestBudget);
    shape.options.run_length = run_length_;
    cost_ = sweep_cost(config_, estimates, shape);
  }

  /// The `capacity` command for the same config and settings, as the user has spelled them.
  std::string equivalent_capacity_command_line() {
    std::string command = "shardsim capacity " + quote_for_shell(arguments_.config);
    const auto is_only_for_run = [this](const std::string& assignment) {
      const std::string setting = to_json_pointer(assignment.substr(0, assignment.find('=')));
      return setting == "/replications" || setting == "/rank_by" || setting == kQuickSelection ||
             ((setting == "/objective" || setting == "/slo") && !config_.first->challenge.on) ||
             is_within(setting, "/sweep/also");
    };
    for (const std::string& set : arguments_.set) {
      if (!is_only_for_run(set)) command += " " + option_for_override(set);
    }
    for (const std::string& axis : arguments_.over) command += " --over " + quote_for_shell(axis);
    if (arguments_.seed) command += " --seed " + quote_for_shell(*arguments_.seed);
    return command;
  }

  /// The path of --out, or the default with this extension.
  std::filesystem::path output_path(const char* extension) const {
    if (!arguments_.out.empty())
      return arguments_.out + (session_.outputs.is_default ? extension : "");
    return std::filesystem::path{"results"} / (file_name(config_.name) + extension);
  }

  bool is_output_for_programs() const {
    return arguments_.json || !arguments_.plan_format.empty() ||
           terminal_.tables != TableFormat::text;
  }
  std::ostream& human_readable_output_stream() const {
    return is_output_for_programs() ? terminal_.err : terminal_.out;
  }

  /// Returns the output line that names the trace; empty without --trace-out.
  std::string write_requested_trace(const NotableRequests& requests) const {
    if (arguments_.trace_out.empty()) return {};
    return write_trace(terminal_, config_, requests, arguments_.trace_out, session_.outputs,
                       arguments_.quiet);
  }

  const Session& session_;
  const Terminal& terminal_{session_.terminal};
  const RunArguments& arguments_;
  const Verbosity verbosity_{verbosity_from_flags(arguments_.quiet, arguments_.verbose)};
  ConfigFile& config_;
  std::vector<ConfigWarning> warnings_;
  SweepCost cost_;
  std::optional<double> budget_{arguments_.budget};
  std::optional<RunLength> run_length_;  ///< to start with, if the sweep chooses the length
};

}  // namespace

int run_config(const Session& session, const RunArguments& given) {
  RunArguments a = given;
  if (a.quick && !a.rank_by.empty())
    throw UsageError("--quick only estimates most cells, so it can't be combined with --rank-by");
  if (a.quick) a.set.push_back(fmt::format("{}=true", kQuickSelection));
  if (a.merge && (a.fresh || !a.shard.empty() || !a.csv.empty())) {
    throw UsageError(
        "--merge runs nothing, so it can't be combined with --shard, --fresh or --csv");
  }
  if (!a.plan_format.empty() && (a.json || !a.shard.empty())) {
    throw UsageError(
        fmt::format("--format {} prints the best plan, so it can't be combined with {}",
                    a.plan_format, a.json ? "--json" : "--shard"));
  }
  const std::string file = config_path_with_note(a.config, session.terminal);
  if (file != a.config && is_sweep_folder(a.config)) {
    print_message(session.terminal,
                  fmt::format("note: running {}; {}/ names the stored sweep", file, a.config));
  }
  ConfigOverrides overrides{
      .set = a.set,
      .seed = a.seed,
      .any_size = a.yes,
      .rank_by = a.rank_by,
      .built_in = is_built_in_scenario_name(a.config),
      .add_plugins = a.add_plugins && !registered_plugins(session.registries).empty()};
  add_swept_values(a.over, overrides);
  const bool is_rerun = is_sweep_folder(file);
  if (is_rerun) protect_input_file(std::filesystem::path{file} / "summary.json");
  ConfigFile config = is_rerun ? load_config_of_stored_sweep(file, overrides, session.registries)
                               : load_config(file, overrides, session.registries);
  if (!a.plan_format.empty()) require_several_tables(config, a.plan_format);
  reject_max_throughput_under_challenges(config);
  if (is_rerun && a.out.empty()) {
    a.out = (std::filesystem::path{file} / "").parent_path().string() + "_again";
  }
  // A check must simulate. Only its default folder is sure to have no copy of what it checks.
  const bool resumes = is_rerun && given.out.empty() && has_unfinished_sweep(a.out);
  if (is_rerun && !changes_settings(a) && !a.merge && !resumes) a.fresh = true;
  if (a.once && !config.swept) {
    throw UsageError(fmt::format(
        "{}: sweeps nothing; --over /store/placement/strategy=ring,jump says what, and \"shardsim "
        "run\" runs a single point",
        a.config));
  }
  print_settings_without_effect(session.terminal, config);
  if (!a.trace_out.empty()) validate_trace_output(config, a.trace_out, session.outputs);
  if (a.live) require_single_run_config(config, "--live");
  const Session with_rules{session.registries, session.terminal,
                           session.outputs.default_if(given.out.empty())};
  return ConfigRun{with_rules, a, config}.run(is_rerun ? file : "");
}

}  // namespace shardsim
