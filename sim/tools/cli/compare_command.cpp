#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>

#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/cli/run_config.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/fit/compare_measured.h"
#include "sim/tools/output/comparison.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

struct CompareArguments : OutputFlags {
  std::vector<std::string> results;
  std::string baseline;
  std::vector<std::string> fail_if;
  std::string out;
  std::vector<std::string> set;  ///< for the configs, from --seeds, --design and --challenge
  bool force{false};

  void add_options(CLI::App& command) {
    add_required_argument(
        command, "results", results,
        "Result files, sweep folders or configs (which run first); the first is the "
        "baseline. Or one of these and a table or log of real measurements");
    add_value_option(command, "--baseline", baseline, "PATH", "Use this result as the baseline");
    add_value_option(
        command, "--fail-if", fail_if, "TEXT",
        "Exit with status 3 if a metric changes beyond a limit, such as 'ops.get.p99 > "
        "+5%', and with 4 if the runs cannot tell; repeatable");
    command.add_flag("--force", force,
                     "Compare even if the workloads differ or a result was edited");
    add_output_option(command, "-o,--out", out, "FILE",
                      "With measurements: write a data file for `report`");
    add_replications_option(command, set, "Seeds for the configs that run first");
    add_selection_options(command, set);
    add_format_option(command);
    command.add_flag("--json", json, "Print JSON instead of a table");
    command.add_flag("-q,--quiet", quiet, "Print only the summary");
    add_verbose_option(command, verbose);
  }
};

/// The path of the result for an argument. A config runs first, and its result's name begins with
/// `argument_index`.
std::string run_if_config_and_get_result_path(const Session& session,
                                              const std::string& config_or_result,
                                              std::size_t argument_index,
                                              const std::vector<std::string>& set) {
  const auto stored = [&](const std::string& path) {
    if (set.empty()) return path;
    if (!set.back().starts_with("/replications")) {
      throw UsageError(fmt::format(
          "{}: selects in a config, but {} has run already; name one of its result files",
          option_for_override(set.back()), quote_for_shell(path)));
    }
    throw UsageError(
        fmt::format("--seeds: {0} has run already; compare the result of `shardsim run {0} --seeds "
                    "N --out NEW`",
                    quote_for_shell(path)));
  };
  std::error_code unknown;
  if (std::filesystem::is_directory(config_or_result, unknown)) return stored(config_or_result);
  const std::string file = config_path_with_note(config_or_result, session.terminal);
  if (is_result_json(read_entire_file(file))) return stored(file);
  const bool single = !load_config(file, {.set = set, .seed = {}}, session.registries).swept;
  RunArguments a;
  a.config = file;
  a.set = set;
  a.out = fmt::format("results/compared/{}_{}", argument_index,
                      std::filesystem::path{file}.stem().string());
  a.alone = true;
  a.add_plugins = false;
  std::ostringstream discarded;
  const Terminal silent = session.terminal.with_streams(discarded, session.terminal.err);
  run_config({session.registries, silent, session.outputs.default_if(true)}, a);
  return a.out + (single ? ".json" : "");
}

int compare_to_measurements(const Session& session, const CompareArguments& arguments,
                            const std::string& result, const std::string& measured) {
  if (!arguments.fail_if.empty())
    throw UsageError("--fail-if: applies to results, not to measurements");
  if (!arguments.out.empty()) check_output(arguments.out, Output::result, session.outputs);
  const MeasuredComparison c = compare_with_measurements(
      run_if_config_and_get_result_path(session, result, 1, arguments.set), measured);
  if (!arguments.out.empty()) {
    if (c.curves.empty()) {
      throw UsageError(fmt::format(
          "--out: the chart shows latency over load, but {} has no load for any operation of {}; "
          "add a column with requests/s, or leave out --out",
          measured, c.result));
    }
    write_output(arguments.out, Output::result,
                 measured_report_file(c.curves, std::filesystem::path{measured}.stem().string()),
                 session.outputs);
  }
  arguments.print_document_or_json(session, measured_document(c, arguments.out), measured_json(c));
  return kGood;
}

int compare_results(const Session& session, const CompareArguments& arguments) {
  std::vector<std::string> all = arguments.results;
  if (!arguments.baseline.empty()) all.insert(all.begin(), arguments.baseline);
  if (all.size() < 2) throw UsageError("compare: give at least two results, or one and --baseline");
  if (all.size() == 2 && may_be_measurement_file(all[0])) std::swap(all[0], all[1]);
  if (all.size() == 2 && may_be_measurement_file(all[1])) {
    return compare_to_measurements(session, arguments, all[0], all[1]);
  }
  if (!arguments.out.empty()) {
    throw UsageError("--out: applies only to measurements; `report` draws results side by side");
  }
  std::vector<ChangeLimit> limits;
  for (const std::string& text : arguments.fail_if) limits.push_back(parse_change_limit(text));
  for (std::size_t i = 0; i < all.size(); ++i)
    all[i] = run_if_config_and_get_result_path(session, all[i], i + 1, arguments.set);
  const std::vector<ComparedResult> compared =
      compare_with_first(all, limits, arguments.force, session.registries);
  // A changed default alters the workload, so it is reported even where settings are not listed.
  for (const ComparedResult& c : compared) {
    for (const std::string& setting : c.settings) {
      if (!arguments.json && setting.ends_with(kChangedDefaultMark))
        print_message(session.terminal, "note: " + setting);
    }
  }
  arguments.print_document_or_json(session, comparison_document(compared),
                                   comparison_json(compared));
  for (const ComparedResult& c : compared)
    print_caveats_beside_tables(session.terminal, caveats_of_results(c), arguments.verbosity());
  if (std::ranges::any_of(compared, &ComparedResult::fails)) return kExpectFailed;
  const auto passes = [](const ComparedResult& c) { return c.limits.empty(); };
  return std::ranges::all_of(compared, passes) ? kGood : kUndecided;
}

}  // namespace

constinit const Command commands::compare{
    .name = "compare",
    .summary = "Compare results, sweeps or configs with a baseline or with measurements",
    .examples = R"(Examples:
  shardsim compare results/before results/after
  shardsim compare ring.json jump.json modulo.json     configs run first
  shardsim compare branch.json --baseline main.json --fail-if 'ops.get.p99 > +5%'
                                                       exit status 3 on a regression, for CI
  shardsim compare results/shop measured.csv           predicted beside measured)",
    .add_options = &add_options<CompareArguments, compare_results>,
    .plugins = Command::Plugins::all};

}  // namespace shardsim
