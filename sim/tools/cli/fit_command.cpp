#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <ostream>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/fit/advisor_hooks.h"
#include "sim/tools/fit/fit_costs.h"
#include "sim/tools/fit/fit_product.h"
#include "sim/tools/fit/fit_workload.h"
#include "sim/tools/fit/fit_ycsb.h"
#include "sim/tools/output/progress.h"

namespace shardsim {

namespace {

struct FitArguments : OutputFlags {
  ProfileRequest columns;
  FitChoices workload;
  MeasuredFiles measured;
  std::vector<std::string> files;
  std::string out;
  std::string product;
  std::string rate;
  std::string whole;
  std::string cpu;
  std::string growth;
  const CLI::App* parsed{};
  bool costs{false};

  bool is_given(const char* option) const { return parsed->count(option) > 0; }

  void add_options(CLI::App& command) {
    parsed = &command;
    add_required_argument(
        command, "file", files,
        "A PostgreSQL schema, its statements, statistics and log, in any order or as a folder; or "
        "a query or "
        "event log as a table or JSON, an access log, a key list, a follower graph or a video "
        "catalog; or YCSB workload files; or one or more files with measurements of your database");
    add_output_option(command, "-o,--out", out, "PATH",
                      "The config to write [the file's name with .json, here]");
    add_value_option(command, "--system", columns.system, "NAME",
                     "The system to model, such as orders [by the column names, or else table]");
    add_value_option(
        command, "--product", product, "NAME",
        fmt::format(
            "The database to model, such as mongodb, or generic [citus for SQL, {} for a table]",
            kDefaultFittedProduct));
    add_value_option(command, "--time", columns.time, "COLUMN", "The timestamp column");
    add_value_option(command, "--time-unit", columns.time_unit, "UNIT",
                     "The unit of numeric timestamps, such as ms, ns or ticks");
    add_value_option(command, "--time-of-day", columns.time_of_day, "COLUMN",
                     "The column to join with a column of dates");
    add_value_option(command, "--key", columns.key, "COLUMN",
                     "The key column's name or number; for a table, the first candidate");
    add_value_option(command, "--weight", columns.weight, "COLUMN",
                     "The column with each row's number of requests");
    add_value_option(command, "--size", columns.size, "COLUMN", "The column with value sizes");
    add_value_option(command, "--operation", columns.operation, "COLUMN", "The operation column");
    add_value_option(command, "--order-id", columns.order_id, "COLUMN",
                     "The column by which line items are merged into orders, or none");
    add_value_option(command, "--nodes", workload.nodes, "N",
                     "Cluster size; in shards if the product's shards are replica sets [6]");
    add_value_option(command, "--rate", rate, "RATE",
                     "Peak request rate [the file's own, or more if that leaves nodes idle]");
    add_value_option(
        command, "--whole", whole, "DURATION",
        "Compress the file's whole time span to this length, instead of running its peak");
    command.add_flag("--replay", workload.replay, "Replay the rows instead of drawing requests");
    command.add_flag("--names", workload.names,
                     "Keep the names of the hottest keys and values in the config [anonymized]");
    command.add_flag("-q,--quiet", quiet, "Print only what was written");
    command.add_flag("--costs", costs,
                     "Calibrate request costs even if the file has keys [only if it has none]");
    add_value_option(command, "--latency", measured.latency, "COLUMN",
                     "The latency column, for --costs");
    add_value_option(command, "--cores", measured.cores, "N",
                     "Cores of the measured server [4 for SQL, otherwise 1]");
    add_value_option(command, "--cpu", cpu, "PERCENT",
                     "For SQL: that server's CPU utilization, to which the costs are scaled");
    add_value_option(command, "--growth", growth, "GROWTH",
                     "For SQL: how fast the load grows, such as 2x/year");
    command.add_flag("--writes", measured.writes,
                     "Count measured requests of unknown type as writes");
  }
};

/// The default name of the fitted config: "orders.json" for "data/orders.csv.gz".
std::string default_output_config_path(const std::string& data_file) {
  std::error_code error;
  std::filesystem::path name{data_file};
  if (std::filesystem::is_directory(name, error)) name = std::filesystem::canonical(name, error);
  name = name.filename();
  if (name.extension() == ".gz" || name.extension() == ".zst") name = name.stem();
  return (data_file == "-" || name.stem().empty() ? "file" : name.stem().string()) + ".json";
}

/// The path of the config to write. Throws UsageError if it must not be replaced.
std::string checked_output_config_path(const Session& session, const FitArguments& arguments) {
  std::string config =
      arguments.out.empty() ? default_output_config_path(arguments.files[0]) : arguments.out;
  for (const std::string& file : arguments.files) protect_input_file(std::filesystem::path{file});
  check_output(config, Output::fitted_config, session.outputs);
  return config;
}

void warn_of_unused_options(const Session& session, const FitArguments& arguments,
                            std::initializer_list<const char*> options, std::string_view input) {
  for (const char* option : options) {
    if (arguments.is_given(option))
      print_message(session.terminal,
                    fmt::format("warning: {} has no effect on {}", option, input));
  }
}

bool has_cost_calibration_option(const FitArguments& arguments) {
  return arguments.costs || arguments.measured.writes || !arguments.measured.latency.empty();
}

bool should_calibrate_costs(const FitArguments& arguments) {
  if (has_cost_calibration_option(arguments) || arguments.files.size() > 1) return true;
  return arguments.columns.system.empty() && arguments.columns.key.empty() &&
         !arguments.workload.replay && is_measurement(arguments.files[0]);
}

int calibrate_config_from_measurements(const Session& session, const FitArguments& arguments) {
  if (arguments.measured.cores == 0) throw UsageError("--cores: must be above 0");
  if (!arguments.product.empty()) {
    throw UsageError(
        "--product: calibration models one server; leave it out, and copy the calibrated `node` "
        "section into a config that names the product");
  }
  warn_of_unused_options(session, arguments,
                         {"--cpu", "--growth", "--nodes", "--key", "--weight", "--order-id",
                          "--time-of-day", "--time-unit", "--whole", "--replay", "--names"},
                         "the calibration of one server from measurements");
  CostChoices choices{.cores = arguments.measured.cores, .quiet = arguments.quiet};
  choices.config = checked_output_config_path(session, arguments);
  choices.outputs = session.outputs;
  choices.rate = parse_positive_option(arguments.rate, "--rate", &parse_rate);
  if (const SystemKind* system = system_by_name(arguments.columns.system, session.registries))
    choices.system = system->name;
  choices.measured = arguments.measured;
  choices.measured.files = arguments.files;
  choices.measured.time = arguments.columns.time;
  choices.measured.size = arguments.columns.size;
  choices.measured.operation = arguments.columns.operation;
  try {
    print_document(session, write_calibrated_config(choices, session.registries),
                   arguments.verbosity());
  } catch (const UsageError& e) {
    if (has_cost_calibration_option(arguments) ||
        std::ranges::any_of(arguments.files, is_measurement))
      throw;
    throw UsageError(fmt::format(
        "fit takes one log, so join the files first: cat {} | shardsim fit - (repeated headers are "
        "skipped). Several files are read as measurements of a database, which failed: {}",
        fmt::join(arguments.files, " "), e.what()));
  }
  return kGood;
}

FitChoices checked_fit_choices(const Session& session, const FitArguments& arguments) {
  FitChoices choices = arguments.workload;
  choices.has_given_nodes = arguments.is_given("--nodes");
  choices.product = product_by_name(arguments.product);
  choices.rate = parse_positive_option(arguments.rate, "--rate", &parse_rate);
  if (choices.nodes == 0) throw UsageError("--nodes: must be above 0");
  choices.config = checked_output_config_path(session, arguments);
  choices.outputs = session.outputs;
  return choices;
}

/// Returns false if no file is a SQL input, or if an option asks for another form of `fit`.
bool fit_config_to_sql(const Session& session, const FitArguments& arguments) {
  const ProfileRequest& c = arguments.columns;
  if (has_cost_calibration_option(arguments) || !c.key.empty() ||
      (!c.system.empty() && c.system != kTableSystem)) {
    return false;
  }
  advisor::FitRequest request;
  request.files = arguments.files;
  request.reads_rows =
      arguments.workload.replay || !arguments.whole.empty() ||
      !(c.time + c.time_of_day + c.weight + c.size + c.operation + c.order_id).empty();
  request.quiet = arguments.quiet;
  request.cpu = arguments.cpu;
  request.growth = arguments.growth;
  if (arguments.is_given("--cores")) request.cores = arguments.measured.cores;
  request.choices = [&] { return checked_fit_choices(session, arguments); };
  request.print = [&](const Document& d) { print_document(session, d, arguments.verbosity()); };
  return advisor::fit_inputs(request, session.terminal, session.registries);
}

int fit_config_to_ycsb(const Session& session, const FitArguments& arguments) {
  if (!arguments.columns.system.empty() && arguments.columns.system != "kv_store")
    throw UsageError("--system: a YCSB workload runs on kv_store; leave it out");
  warn_of_unused_options(session, arguments,
                         {"--time", "--time-of-day", "--time-unit", "--key", "--weight", "--size",
                          "--operation", "--order-id", "--whole", "--replay", "--names", "--costs",
                          "--latency", "--cores", "--cpu", "--growth", "--writes"},
                         "a YCSB workload file");
  const FitChoices choices = checked_fit_choices(session, arguments);
  print_document(session, write_ycsb_config(arguments.files, choices, session.registries),
                 arguments.verbosity());
  return kGood;
}

/// With --system, even a file of measurements is read as a workload.
FileProfile profile_or_suggest_calibration(const ProfileRequest& request,
                                           const Registries& registries) {
  try {
    return registries.look_at_file(request);
  } catch (const UsageError& e) {
    if (request.system.empty() || !is_measurement(request.file)) throw;
    throw UsageError(fmt::format("{}. To calibrate costs from it, add --costs", e.what()));
  }
}

int run_fit_command(const Session& session, const FitArguments& arguments) {
  if (are_ycsb_workload_files(arguments.files)) return fit_config_to_ycsb(session, arguments);
  if (fit_config_to_sql(session, arguments)) return kGood;
  if (should_calibrate_costs(arguments))
    return calibrate_config_from_measurements(session, arguments);
  warn_of_unused_options(session, arguments, {"--cores", "--cpu", "--growth"},
                         "a log of requests; it is for the exports of a database");
  const Registries& registries = session.registries;
  if (registries.look_at_file == nullptr) throw UsageError("fit: this program can't read files");
  const SystemKind* system = system_by_name(arguments.columns.system, registries);
  FitChoices choices = checked_fit_choices(session, arguments);
  choices.file = arguments.files[0];
  choices.whole = parse_positive_option(arguments.whole, "--whole", &parse_duration);
  if (choices.replay && choices.whole && choices.rate) {
    throw UsageError(
        "--rate: --replay and --whole already determine the rate; leave out one of the three");
  }
  ProfileRequest request = arguments.columns;
  request.file = choices.file;
  request.key_words = candidate_key_column_names(system, registries);
  request.nodes = choices.nodes;
  for (const SystemKind* s : registries.systems) {
    SystemNames& names = request.systems.emplace_back(SystemNames{
        std::string{s->name}, std::string{s->tables.keys}, std::string{s->tables.about}});
    for (const auto& operation : s->operations) names.operations.append(operation.name) += ' ';
  }
  ProgressBar progress{session.terminal, arguments.quiet};
  progress.expect({.faster = "a part of the file: head -n 1000000 FILE | shardsim fit -"});
  request.progress = [&](double share) { progress.show(share, 0); };
  const FileProfile facts = profile_or_suggest_calibration(request, registries);
  progress.clear();
  // The file's statistics are printed first, since they help to diagnose a fitting error.
  const Terminal& t = session.terminal;
  if (!facts.warning.empty()) print_problem(t, Problem::Kind::warning, {.what = facts.warning});
  print_document(session, file_facts_document(facts, choices.file, t.utf8), arguments.verbosity());
  if (arguments.quiet) {
    if (facts.merged_rows > 0)
      print_message(t, "note: merged " + describe_merged_order_line_items(facts));
    for (const auto& rows : facts.skipped.describe_by_cause())
      print_message(t, "note: skipped " + rows);
  } else {
    t.out << "\n" << std::flush;
  }
  print_document(session, write_fitted_config(facts, system, choices, registries),
                 arguments.verbosity());
  return kGood;
}

}  // namespace

constinit const Command commands::fit{
    .name = "fit",
    .summary = "Fit a config to your trace, log or database measurements",
    .examples = R"(Examples:
  shardsim fit schema.sql statements.csv -o app.json    find a sharding plan
  shardsim fit exports/ --cores 32 --cpu 60% --growth 2x/year
  shardsim fit queries.csv                       compare its columns as shard keys
  shardsim fit queries.csv --product mongodb --nodes 8
  shardsim fit orders.csv --system table --replay
  shardsim fit access.log --nodes 12 --rate 20k/s
  shardsim fit events.csv --system analytics --key tenant -o tenants.json
  shardsim fit workloada --product cassandra     a YCSB workload file
  shardsim fit measured.csv --cores 4            calibrate request costs)",
    .add_options = &add_options<FitArguments, run_fit_command>};

}  // namespace shardsim
