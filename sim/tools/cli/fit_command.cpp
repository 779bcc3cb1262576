#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <ostream>

#include "sim/config/quantities.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/config/sweep_points.h"
#include "sim/tools/fit/fit_costs.h"
#include "sim/tools/fit/fit_workload.h"
#include "sim/tools/output/progress.h"

namespace shardsim {

namespace {

struct FitArguments {
  ProfileRequest columns;
  std::vector<std::string> files;
  std::string out;
  std::string system;
  std::string rate;
  std::string whole;
  std::uint32_t nodes{6};
  bool replay{false};
  bool names{false};
  bool overwrite{false};
  bool quiet{false};
  std::string latency;
  std::uint32_t cores{1};
  bool costs{false};
  bool writes{false};

  void add_options(CLI::App& command) {
    command
        .add_option(
            "file", files,
            "A query or event log as a table or JSON, an access log, a key list, a follower "
            "graph or a video catalog; or one or more files with measurements of your database")
        ->required()
        ->type_name("");
    command.add_option("-o,--out", out, "The config to write [the file's name with .json, here]")
        ->type_name("PATH");
    command.add_flag("--overwrite", overwrite, "Replace an existing config");
    command
        .add_option("--system", system,
                    "The system to model, such as orders [by the column names, or else table]")
        ->type_name("NAME");
    command.add_option("--time", columns.time, "The timestamp column")->type_name("COLUMN");
    command
        .add_option("--time-of-day", columns.time_of_day,
                    "The column to join with a column of dates")
        ->type_name("COLUMN");
    command.add_option("--key", columns.key, "The key column; for a table, the first candidate")
        ->type_name("COLUMN");
    command.add_option("--weight", columns.weight, "The column with each row's number of requests")
        ->type_name("COLUMN");
    command.add_option("--size", columns.size, "The column with value sizes")->type_name("COLUMN");
    command.add_option("--operation", columns.operation, "The operation column")
        ->type_name("COLUMN");
    command
        .add_option("--order-id", columns.order_id,
                    "The column by which line items are merged into orders, or none")
        ->type_name("COLUMN");
    command.add_option("--nodes", nodes, "Cluster size [6]")->type_name("N");
    command
        .add_option("--rate", rate,
                    "Peak request rate [the file's own, or more if that leaves nodes idle]")
        ->type_name("RATE");
    command
        .add_option(
            "--whole", whole,
            "Compress the file's whole time span to this length, instead of running its peak")
        ->type_name("DURATION");
    command.add_flag("--replay", replay, "Replay the rows instead of drawing requests");
    command.add_flag("--names", names,
                     "Keep the names of the hottest keys and values in the config [anonymized]");
    command.add_flag("-q,--quiet", quiet, "Print only what was written");
    command.add_flag("--costs", costs,
                     "Calibrate request costs even if the file has keys [only if it has none]");
    command.add_option("--latency", latency, "The latency column, for --costs")
        ->type_name("COLUMN");
    command.add_option("--cores", cores, "Cores available to the measured server [1]")
        ->type_name("N");
    command.add_flag("--writes", writes, "Count measured requests of unknown type as writes");
  }
};

template <class T>
std::optional<T> parse_positive_option(const std::string& text, const char* option,
                                       Parsed<T> (*parse)(const JsonValue&)) {
  if (text.empty()) return {};
  const Parsed<T> read = parse(option_value(text, option));
  if (!read.value) throw UsageError(fmt::format("{}: {}", option, read.wrong.text()));
  if (!(T{} < *read.value)) throw UsageError(fmt::format("{}: must be above 0", option));
  return read.value;
}

/// The default name of the fitted config: "orders.json" for "data/orders.csv.gz".
std::string default_config_path(const std::string& file) {
  std::filesystem::path name = std::filesystem::path{file}.filename();
  if (name.extension() == ".gz" || name.extension() == ".zst") name = name.stem();
  return (file == "-" || name.stem().empty() ? "file" : name.stem().string()) + ".json";
}

/// The path of the config to write. Throws UsageError if it must not be replaced.
std::string checked_config_path(const FitArguments& arguments) {
  std::string config =
      arguments.out.empty() ? default_config_path(arguments.files[0]) : arguments.out;
  for (const std::string& file : arguments.files) protect_input_file(std::filesystem::path{file});
  check_writable(config);
  if (!arguments.overwrite && std::filesystem::exists(config)) {
    throw UsageError(
        fmt::format("{}: the file exists; --overwrite replaces it, and -o names another", config));
  }
  return config;
}

bool asks_for_costs(const FitArguments& arguments) {
  return arguments.costs || arguments.writes || !arguments.latency.empty();
}

bool should_calibrate_costs(const FitArguments& arguments) {
  if (asks_for_costs(arguments) || arguments.files.size() > 1) return true;
  return arguments.system.empty() && arguments.columns.key.empty() && !arguments.replay &&
         is_measurement(arguments.files[0]);
}

int fit_measurements(const Session& session, const FitArguments& arguments) {
  if (arguments.cores == 0) throw UsageError("--cores: must be above 0");
  // Assigned one by one: g++ 12 mishandles exceptions within a braced initializer.
  CostChoices choices{.cores = arguments.cores, .quiet = arguments.quiet};
  choices.config = checked_config_path(arguments);
  choices.rate = parse_positive_option(arguments.rate, "--rate", &parse_rate);
  choices.measured = {.files = arguments.files,
                      .time = arguments.columns.time,
                      .latency = arguments.latency,
                      .size = arguments.columns.size,
                      .operation = arguments.columns.operation,
                      .writes = arguments.writes,
                      .cores = arguments.cores};
  try {
    print(session, write_calibrated_config(choices, session.registries),
          verbosity_of(arguments.quiet));
  } catch (const UsageError& e) {
    if (asks_for_costs(arguments) || std::ranges::any_of(arguments.files, is_measurement)) throw;
    throw UsageError(fmt::format(
        "fit takes one log, so join the files first: cat {} | shardsim fit - (repeated headers are "
        "skipped). Several files are read as measurements of a database, which failed: {}",
        fmt::join(arguments.files, " "), e.what()));
  }
  return kGood;
}

int fit_config_to_file(const Session& session, const FitArguments& arguments) {
  if (should_calibrate_costs(arguments)) return fit_measurements(session, arguments);
  const Registries& registries = session.registries;
  if (registries.look_at_file == nullptr) throw UsageError("fit: this program can't read files");
  const SystemKind* system = system_by_name(arguments.system, registries);
  FitChoices choices{.file = arguments.files[0],
                     .names = arguments.names,
                     .nodes = arguments.nodes,
                     .replay = arguments.replay};
  choices.rate = parse_positive_option(arguments.rate, "--rate", &parse_rate);
  choices.whole = parse_positive_option(arguments.whole, "--whole", &parse_duration);
  if (arguments.nodes == 0) throw UsageError("--nodes: must be above 0");
  if (arguments.replay && choices.whole && choices.rate) {
    throw UsageError(
        "--rate: --replay and --whole already determine the rate; leave out one of the three");
  }
  choices.config = checked_config_path(arguments);
  ProfileRequest request = arguments.columns;
  request.file = choices.file;
  request.key_words = key_column_words(system, registries);
  request.system = arguments.system;
  request.nodes = arguments.nodes;
  for (const SystemKind* s : registries.systems) {
    SystemNames& names = request.systems.emplace_back(SystemNames{
        std::string{s->name}, std::string{s->tables.keys}, std::string{s->tables.about}});
    for (const auto& operation : s->operations) names.operations.append(operation.name) += ' ';
  }
  ProgressBar progress{session.terminal, arguments.quiet};
  request.progress = [&](double share) { progress.show(share, 0); };
  const FileProfile facts = registries.look_at_file(request);
  progress.clear();
  // The file's statistics are printed first, since they help to diagnose a fitting error.
  const Terminal& t = session.terminal;
  print(session, file_facts_document(facts, choices.file, t.utf8), verbosity_of(arguments.quiet));
  if (!arguments.quiet) t.out << "\n" << std::flush;
  if (arguments.quiet && facts.merged_rows > 0) tell(t, "note: merged " + merged_rows_text(facts));
  for (const std::string& rows : facts.skipped.describe()) {
    if (arguments.quiet) tell(t, "note: skipped " + rows);
  }
  print(session, write_fitted_config(facts, system, choices, registries),
        verbosity_of(arguments.quiet));
  return kGood;
}

}  // namespace

constinit const Command commands::fit{
    .name = "fit",
    .summary = "Fit a config to your trace, log or database measurements",
    .examples = R"(Examples:
  shardsim fit queries.csv                       compare its columns as shard keys
  shardsim fit orders.csv --system table --replay
  shardsim fit access.log --nodes 12 --rate 20k/s
  shardsim fit events.csv --system analytics --key tenant -o tenants.json
  shardsim fit measured.csv --cores 4            calibrate request costs)",
    .add_options = &add_options<FitArguments, fit_config_to_file>};

}  // namespace shardsim
