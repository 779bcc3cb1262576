#include "sim/tools/cli/run_config.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>
#include <ostream>
#include <set>
#include <sstream>

#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/engine/threads.h"
#include "sim/scenario/version.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/diagnosis/bottleneck.h"
#include "sim/tools/diagnosis/trace_file.h"
#include "sim/tools/output/live_load.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/runs/rerun_comparison.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/sweep/run_points.h"
#include "sim/tools/sweep/run_sweep.h"
#include "sim/tools/sweep/shared_sweep.h"
#include "sim/tools/sweep/sweep_document.h"
#include "sim/tools/sweep/sweep_files.h"
#include "sim/tools/sweep/sweep_rerun.h"

namespace shardsim {

namespace {

constexpr const char* kNotWritten = "Not written, or not all of it: see the error.";

/// Prints warnings about settings without effect. With --quiet, only those about settings from the
/// command line are printed, since the user has just typed them.
void warn(const Session& session, const RunArguments& a,
          const std::vector<Problem>& without_effect) {
  for (const Problem& p : without_effect) {
    if (a.quiet && !p.place.starts_with("--")) continue;
    tell(session.terminal, "warning: " + p.text());
  }
}

int status_of(const std::vector<Verdict>& verdicts) {
  for (const Verdict& v : verdicts) {
    if (!v.passed) return kExpectFailed;
  }
  return kGood;
}

/// The config in a result file; empty where there is no such file.
std::string config_of_result(const std::filesystem::path& file) {
  std::error_code unknown;
  if (!std::filesystem::is_regular_file(file, unknown)) return {};
  const std::string text = read_whole(file);
  return is_result(text) ? std::string{member_text(text, "config").value_or("")} : "";
}

int run_single(const Session& session, const RunArguments& a, const ConfigFile& config,
               std::vector<Doubt> doubts) {
  const std::filesystem::path file =
      a.out.empty() ? std::filesystem::path{"results"} / (file_name(config.name) + ".json")
                    : std::filesystem::path{a.out};
  std::error_code unknown;  // not used, since check_writable() reports what is wrong with the path
  if (std::filesystem::is_directory(file, unknown)) {
    throw UsageError(fmt::format("--out {}: is a folder; a single run writes one file", a.out));
  }
  // A result file can be run again, to compare the new result with it. The new result then replaces
  // no file, so that a difference does not get lost.
  const bool keep = !config.earlier_metrics || !a.out.empty();
  if (keep) check_writable(file);
  if (!a.csv.empty()) check_writable(std::filesystem::path{a.csv} / "operations.csv");
  ProgressBar progress{session.terminal, a.quiet};
  LiveLoad live{session.terminal};
  RunOptions options;
  options.tables = !a.csv.empty();
  options.progress = [&](const RunProgress& p) {
    if (a.live) progress.print(live.due(p));
    progress.show(p.part(), static_cast<double>(p.requests));
  };
  options.threads = useful_threads(a.jobs);
  Scenario& scenario = *config.first;
  NotableRequests notable = requests_to_trace(scenario);
  if (!a.trace_out.empty()) options.observer = &notable;
  Result result = run_point(scenario, options);
  result.doubts = std::move(doubts);
  result.config_folder = config.folder_from(keep ? file.parent_path() : ".");
  progress.clear();
  const std::vector<JudgedRun> runs{{.values = config.points[0].values,
                                     .numbers = result.metrics.numbers(config.named_metrics()),
                                     .batches = result.batches()}};
  result.expect = judge(config.expectations, runs);
  result.answer =
      answer_matching_question(config_answer(config.answer, result.expect, runs), config.question);
  if (scenario.study() == nullptr) {
    const Diagnosis why = bottleneck_of(result.metrics, scenario);
    result.held_back = why.text;
    // Without expectations, the answer is how many requests failed.
    if (!result.answer.empty() && config.answer.empty() && result.expect.empty()) {
      result.answer += " " + why.cause;
    }
  }
  const std::string replaced = keep ? config_of_result(file) : "";
  const std::optional<RunError> unwritten = write_result(result, keep ? file : "", a.csv);

  std::string where = !keep       ? "Not written: the earlier result stays (--out PATH writes)"
                      : unwritten ? kNotWritten
                                  : "Result: " + file.string();
  if (!replaced.empty() && !unwritten && replaced != config_of_result(file)) {
    where += ", in place of that of other settings";
    if (a.out.empty()) where += " (--out keeps both)";
  }
  if (!a.trace_out.empty()) {
    where += "\n" + write_trace(session, config, notable, a.trace_out, a.quiet);
  }
  if (a.json) {
    session.terminal.out << result_text(result);
  } else if (session.terminal.tables != TableFormat::text) {
    session.terminal.out << table_of_run(result, session.terminal);
  } else if (a.quiet) {
    session.terminal.out << with_assumption(result_answer(result), result.doubts) << "\n";
  } else {
    session.terminal.out << summary_of_run(result, where, session.terminal);
  }
  if (config.earlier_metrics) {
    const Comparison c = compare_with_earlier(config, result.metrics);
    (a.json ? session.terminal.err : session.terminal.out) << c.text << "\n";
    if (!c.same) return kRunFailed;
  }
  if (unwritten) throw *unwritten;
  return status_of(result.expect);
}

std::filesystem::path folder_of_sweep(const RunArguments& a, const std::string& name) {
  return a.out.empty() ? std::filesystem::path{"results"} / file_name(name)
                       : std::filesystem::path{a.out};
}

std::filesystem::path sweep_folder(const RunArguments& a, const ConfigFile& config) {
  std::filesystem::path folder = folder_of_sweep(a, config.name);
  std::error_code unknown;  // not used, since run_sweep() reports what is wrong with the path
  if (std::filesystem::exists(folder, unknown) && !std::filesystem::is_directory(folder, unknown)) {
    throw UsageError(
        fmt::format("{}: is a file; the results of a sweep go into a folder", folder.string()));
  }
  const std::vector<std::string> swept = config.swept_settings();
  if (std::ranges::find(swept, "/name") != swept.end())
    return folder;  // Each point has a name of its own, but all belong to this sweep.
  std::set<std::string> results;
  for (std::size_t i = 0; i < config.points.size(); ++i) results.insert(result_name(config, i));
  const std::string other = folder_scenario(folder, std::move(results));
  if (!other.empty() && other != config.name) {
    throw UsageError(fmt::format(
        "{}: has the results of \"{}\", which those of \"{}\" would replace; --out names "
        "another folder",
        folder.string(), other, config.name));
  }
  return folder;
}

/// Prints the answer of a finished sweep in the format that the user wants. `json` returns the text
/// of the sweep's summary.
void print_answer(const Session& session, const RunArguments& a, const FinishedSweep& sweep,
                  const std::string& where, const std::function<std::string()>& json) {
  std::ostream& out = session.terminal.out;
  if (a.json) {
    out << json();
  } else if (session.terminal.tables != TableFormat::text) {
    out << table_of_sweep(sweep, session.terminal);
  } else if (!a.quiet) {
    out << summary_of_sweep(sweep, where, session.terminal);
  } else if (!sweep.answer.empty()) {
    out << with_assumption(sweep.answer, sweep.doubts) << "\n";
  }
}

SweepOptions options_of(const RunArguments& a, const std::filesystem::path& folder,
                        ProgressBar& progress) {
  return {.folder = folder,
          .csv = a.csv,
          .jobs = a.jobs,
          .fresh = a.fresh,
          .merge = a.merge,
          .progress = [&progress](const SweepProgress& p) {
            std::string note = fmt::format("{} of {}", p.done + p.failed, p.total);
            if (p.failed > 0) note += fmt::format(", {} failed", p.failed);
            progress.show(p.share, p.requests, note);
          }};
}

/// Prints the errors of all runs and returns the exit status for them.
int print_errors(const Session& session, const std::filesystem::path& folder,
                 const std::vector<PointOutcome>& outcomes) {
  int status = kGood;
  for (const PointOutcome& o : outcomes) {
    if (o.replaced) {
      tell(session.terminal,
           fmt::format("warning: {}: was cut or edited since it was written, and has run again",
                       (folder / o.file).string()));
    }
    if (o.error.empty()) continue;
    tell(session.terminal, fmt::format("error: {}: {}", o.file, o.error));
    status = o.usage && status != kRunFailed ? kBadUsage : kRunFailed;
  }
  return status;
}

/// Tells the user that another version of the simulated model wrote the results in the folder, so
/// all points run again.
void note_other_model(const Session& session, const std::filesystem::path& folder,
                      const ConfigFile& config) {
  for (std::size_t i = 0; i < config.points.size(); ++i) {
    const std::optional<int> model = result_model(folder / result_name(config, i));
    if (!model) continue;
    if (*model != kModelVersion) {
      tell(session.terminal,
           fmt::format("note: {}: has results by model {} of shardsim; this is model {}, for which "
                       "they must run again",
                       folder.string(), *model, kModelVersion));
    }
    return;
  }
}

/// Returns the exit status, or nullopt if another task of the launcher prints the answer.
std::optional<int> run_all(const Session& session, const RunArguments& a, ConfigFile& config,
                           const std::vector<Doubt>& doubts, bool takes_long) {
  const std::filesystem::path folder = sweep_folder(a, config);
  if (!a.csv.empty()) check_writable(std::filesystem::path{a.csv} / "operations.csv");
  if (!a.fresh && (!a.quiet || a.merge)) note_other_model(session, folder, config);
  SweepOutcome sweep;
  const bool shared = !a.alone && ranks_started() > 1;
  std::optional<SharedSweep> task;  // its marker tells late tasks that there is a coordinator
  {
    ProgressBar progress{session.terminal, a.quiet || (shared && this_rank() > 0)};
    LiveLoad live{session.terminal};
    SweepOptions options = options_of(a, folder, progress);
    if (shared) {
      options.jobs = 1;
      bool complete = true;
      const bool coordinator = task.emplace(config, options).run([&](const std::string& note) {
        complete = false;
        progress.clear();
        tell(session.terminal, "note: " + note);
      });
      if (!coordinator) return {};
      options = options_of(a, folder, progress);
      if (complete) {  // all results and tables are there
        options.fresh = false;
        options.csv.clear();
      }
    }
    options.doubts = doubts;
    if (takes_long) {
      options.so_far = [&](const std::string& answer) {
        progress.clear();
        tell(session.terminal, "note: so far, after one run of each point: " + answer);
      };
    }
    if (a.budget) options.budget = *a.budget;
    if (a.live) {
      options.fresh = true;
      options.first_run = [&](const RunProgress& p) { progress.print(live.due(p)); };
    }
    sweep = config.replications_given || a.once ? run_sweep(config, options)
                                                : run_until_decided(config, options);
  }
  std::string traced;
  if (!a.trace_out.empty()) {
    const Scenario& scenario = *config.first;
    NotableRequests notable = requests_to_trace(scenario);
    run_scenario(scenario, {.observer = &notable});
    traced = "\n" + write_trace(session, config, notable, a.trace_out, a.quiet);
  }
  const std::vector<PointOutcome>& outcomes = sweep.points;
  const std::string& unwritten = sweep.error;
  int status = print_errors(session, folder, outcomes);
  if (!unwritten.empty()) {
    tell(session.terminal, "error: " + unwritten);
    status = kRunFailed;
  }
  const FinishedSweep finished = finished_sweep(config, sweep, doubts);
  std::string where =
      unwritten.empty() ? "Results: " + folder.string() + "/index.csv" : kNotWritten;
  const auto earlier = std::ranges::count_if(outcomes, &PointOutcome::earlier);
  if (earlier > 0 && !shared) {
    where += fmt::format(" ({} of {} runs were there; --fresh runs them again)", earlier,
                         outcomes.size());
  }
  where += traced;
  print_answer(session, a, finished, where, [&] { return sweep_json(config, sweep, doubts); });
  return status == kGood ? status_of(sweep.verdicts) : status;
}

/// Says before the runs begin that they take long, and why. Returns whether they do. `points` has
/// the estimates for a usual machine, so that a config gets the same note everywhere.
bool note_long_runs(const Session& session, const RunArguments& a, const ConfigFile& config,
                    const std::vector<RunEstimate>& points) {
  constexpr double kLongS = 20;  // of processor time: ten seconds on two cores
  double takes_s = 0;
  double requests = 0;
  for (const RunEstimate& point : points) {
    takes_s += point.reference_s;
    requests += point.requests;
  }
  const std::uint32_t runs = config.replications_given || a.once
                                 ? config.replications
                                 : looks_until(most_runs(points.size(), requests)).front();
  if (a.quiet || a.merge || this_rank() > 0 || takes_s * runs <= kLongS) return false;
  const std::size_t all = points.size() * runs;
  tell(session.terminal,
       fmt::format("note: this takes about {} of processor time, for {} requests in {}; a shorter "
                   "/duration takes less",
                   readable_seconds(takes_s * runs), readable_count(requests * runs),
                   all == 1 ? "one run" : fmt::format("{} runs", all)));
  return true;
}

/// Prints how many results of a sweep equal those of the stored one. Returns the exit status.
int compare_with_sweep(const Session& session, const ConfigFile& config,
                       const std::filesystem::path& earlier, const std::filesystem::path& now) {
  const Comparison c = compare_sweeps(config, earlier, now);
  const Terminal& t = session.terminal;
  (t.tables == TableFormat::text ? t.out : t.err) << wrapped(c.text, t.width) << "\n";
  return c.same ? kGood : kRunFailed;
}

SweepPart part_meant(const std::string& written) {
  SweepPart part;
  char slash = 0;
  std::istringstream text{written};
  if (!(text >> part.number >> slash >> part.of) || slash != '/' || !text.eof() ||
      part.number < 1 || part.number > part.of) {
    throw UsageError(fmt::format(
        "--shard {}: is no part of a sweep, such as 2/8 for the second of eight", written));
  }
  return part;
}

/// Runs one part of a sweep. Other processes or machines run the other parts.
int run_shard(const Session& session, const RunArguments& a, const ConfigFile& config) {
  const SweepPart part = part_meant(a.shard);
  const std::filesystem::path folder = sweep_folder(a, config);
  ProgressBar progress{session.terminal, a.quiet};
  const std::vector<PointOutcome> outcomes =
      run_part(config, part, options_of(a, folder, progress));
  progress.clear();
  const int status = print_errors(session, folder, outcomes);
  if (a.quiet || a.json) return status;  // only the whole sweep has an answer
  session.terminal.out << wrapped(
                              fmt::format("Part {} of {}: {} of {} points, in {}. The same command "
                                          "with --merge in place of --shard, when all parts are "
                                          "over, writes their index and the answer.",
                                          part.number, part.of, outcomes.size(),
                                          config.points.size(), folder.string()),
                              session.terminal.width)
                       << "\n";
  return status;
}

/// Reads --over, such as "/cluster/nodes=10,20", into a setting and its list of values, for the
/// `grid` of the config's sweep. A comma within brackets or quotes does not end a value.
std::pair<std::string, JsonValue> swept_by_option(const std::string& over) {
  const std::size_t equals = over.find('=');
  if (equals == std::string::npos || equals == 0 || equals + 1 == over.size()) {
    throw UsageError(fmt::format(
        "--over {}: must be SETTING=VALUE,VALUE,..., such as /cluster/nodes=10,20", over));
  }
  JsonValue list{.kind = JsonValue::Kind::array};
  list.origin = "--over";
  int depth = 0;
  bool quoted = false;
  for (std::size_t from = equals + 1, i = from; i <= over.size(); ++i) {
    const char c = i < over.size() ? over[i] : ',';
    if (c == '"') quoted = !quoted;
    if (!quoted && (c == '[' || c == '{')) ++depth;
    if (!quoted && (c == ']' || c == '}')) --depth;
    if (i < over.size() && (c != ',' || quoted || depth > 0)) continue;
    list.elements.push_back(option_value(over.substr(from, i - from), "--over"));
    from = i + 1;
  }
  return {"/sweep/grid/" + pointer_step(as_pointer(over.substr(0, equals))), std::move(list)};
}

}  // namespace

void RunArguments::add_options(CLI::App& c) {
  add_config_argument(c, config, "A config or a result file, or a ready config's name");
  add_overrides(c, set, seed);
  c.add_option("-o,--out", out, "The result's file, or a sweep's folder [results/NAME]")
      ->type_name("PATH");
  c.add_option("--csv", csv, "Write the tables as CSV too")->type_name("DIR");
  add_jobs_option(c, jobs, "Threads for a sweep [one a core]; under mpirun each process is one");
  c.add_flag("--fresh", fresh, "Run again what an earlier sweep has left in the folder");
  c.add_flag("--alone", alone, "Under mpirun or srun, share no sweep with the other tasks");
  c.add_flag("--yes", yes, "Run a sweep of more than 100000 runs too");
  add_format_option(c);
  c.add_flag("--json", json, "Print the result as JSON instead of a summary");
  c.add_flag("-q,--quiet", quiet, "Print the answer only, and no progress");
}

int run_config(const Session& session, const RunArguments& given) {
  RunArguments a = given;
  if (a.merge && (a.fresh || !a.shard.empty() || !a.csv.empty())) {
    throw UsageError("--merge runs nothing: it goes without --shard, --fresh and --csv");
  }
  const std::string file = config_meant(a.config, &session.terminal);
  ConfigOverrides overrides{.set = a.set, .seed = a.seed, .any_size = a.yes};
  for (const std::string& over : a.over) {
    auto swept = swept_by_option(over);
    if (std::ranges::count(overrides.values, swept.first, &decltype(swept)::first) > 0) {
      throw UsageError(fmt::format("--over {}: is swept already; one list has all values", over));
    }
    overrides.values.push_back(std::move(swept));
  }
  const bool again = is_sweep_folder(file);
  ConfigFile config = again ? config_of_sweep(file, overrides, session.registries)
                            : load_config(file, overrides, session.registries);
  if (again && a.out.empty()) {
    a.out = (std::filesystem::path{file} / "").parent_path().string() + "_again";
  }
  if (a.once && !config.swept) {
    throw UsageError(fmt::format(
        "{}: sweeps nothing; --over /store/placement/strategy=ring,jump says what, and \"shardsim "
        "run\" runs a single point",
        a.config));
  }
  warn(session, a, config.without_effect);
  if (!a.trace_out.empty()) check_trace(config, a.trace_out);
  if (a.live) check_one_run(config, "--live");
  if (!a.shard.empty()) return run_shard(session, a, config);
  std::vector<RunEstimate> points;
  std::vector<Doubt> doubts = doubts_of(config, points);
  bool said = false;
  for (const Doubt& d : doubts) {
    if (d.kind != Problem::Kind::long_run || a.quiet) continue;
    tell(session.terminal, fmt::format("note: {}: {}", d.setting, d.sentence()));
    said = true;
  }
  const bool takes_long = said || note_long_runs(session, a, config, points);
  if (!config.swept) return run_single(session, a, config, std::move(doubts));
  const std::optional<int> finished = run_all(session, a, config, doubts, takes_long);
  if (!finished) return kGood;
  const int status = *finished;
  const bool changed = !a.set.empty() || a.seed || !a.over.empty();
  if (!again || changed || a.json) return status;
  const int compared = compare_with_sweep(session, config, file, a.out);
  return status == kGood ? compared : status;
}

}  // namespace shardsim
