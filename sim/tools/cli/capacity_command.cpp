#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/plugins/plugin_names.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

struct CapacityArguments : SearchArguments {
  std::vector<std::string> objective;
  std::string rate;
  std::string spare;
  std::string out;

  CapacityArguments() : SearchArguments(5) {}
  void add_options(CLI::App& command) {
    add_config_argument(command, config, "A config, a result file or a built-in scenario");
    add_objective_option(command, objective,
                         "no saturated node, network interface, disk or consumer");
    command
        .add_option("--rate", rate, "Find the fewest nodes that sustain this rate, such as 40k/s")
        ->type_name("RATE");
    command
        .add_option("--spare", spare, "Assume a permanent worst-case failure of N nodes or a zone")
        ->type_name("N|zone");
    add_overrides(command, set, seed);
    add_report_option(command, out);
    add_search_options(command, "Seeds per design [5]");
  }
};

Spare parse_spare_option(const std::string& option) {
  if (option.empty()) return {};
  if (option == "zone") return {.zone = true};
  const Parsed<std::uint64_t> nodes = parse_count(option_value(option, "--spare"));
  if (!nodes.value || *nodes.value == 0 || *nodes.value > UINT32_MAX) {
    throw UsageError(
        fmt::format("--spare: \"{}\" must be a positive number of nodes or \"zone\"", option));
  }
  return {.nodes = static_cast<std::uint32_t>(*nodes.value)};
}

std::optional<Rate> parse_target_rate(const std::string& option) {
  if (option.empty()) return {};
  const Parsed<Rate> rate = parse_rate(option_value(option, "--rate"));
  if (!rate.value) throw UsageError("--rate: " + rate.wrong.text());
  if (!(rate.value->per_second > 0)) throw UsageError("--rate: must be above 0");
  return rate.value;
}

int find_capacity(const Session& session, const CapacityArguments& arguments) {
  const ConfigFile config =
      load_config(resolve_config_path(arguments.config, &session.terminal),
                  {.set = arguments.set,
                   .seed = arguments.seed,
                   .add_plugins = !registered_plugins(session.registries).empty()},
                  session.registries);
  CapacityOptions options{.rate = parse_target_rate(arguments.rate),
                          .seeds = arguments.seeds,
                          .jobs = arguments.jobs,
                          .spare = parse_spare_option(arguments.spare),
                          .explain = !arguments.quiet || arguments.json};
  options.objective = chosen_objective(arguments.objective, config);
  if (!arguments.out.empty()) {
    if (options.rate || options.spare.any()) {
      throw UsageError("--out: the chart is for the configured cluster; remove --rate and --spare");
    }
    check_writable(arguments.out);
  }
  ProgressBar progress{session.terminal, arguments.quiet};
  options.progress = [&](double share) { progress.show(share, 0); };
  if (!arguments.quiet) {
    options.tell = [&](const std::string& line) {
      progress.clear();
      print_message(session.terminal, line);
    };
  }
  const Capacities found = capacities(config, options);
  const Document doc = capacity_document(config, found, options);
  if (!arguments.out.empty()) {
    write_atomically(arguments.out, format_search_report_file(
                                        {{"name", config.name},
                                         {"question", "What is the max throughput?"},
                                         {"answer", as_sentences(doc.summary_lines())},
                                         {"load", load_curves_json(config, found, options)}}));
  }
  progress.clear();
  if (arguments.json) {
    session.terminal.out << json_text(capacity_json(config, found, options, doc.summary_lines()), 1)
                         << "\n";
  } else {
    print(session, doc, verbosity_of(arguments.quiet, arguments.verbose));
  }
  const auto has_limit = [](const SustainedLoad& c) { return c.error.empty(); };
  return std::ranges::all_of(found.points, has_limit) ? kGood : kExpectFailed;
}

}  // namespace

constinit const Command commands::capacity{
    .name = "capacity",
    .summary = "Find a config's max throughput, or the fewest nodes for a given rate",
    .examples = R"(Examples:
  shardsim capacity hot_keys
  shardsim capacity config.json --rate 40k/s             size the cluster
  shardsim capacity config.json --rate 40k/s --spare 1   the same with a node down
  shardsim capacity hot_keys --out load.json             then: shardsim report load.json
  shardsim capacity config.json --slo 'ops.get.p99 < 20ms' --slo 'failed < 0.1%')",
    .add_options = &add_options<CapacityArguments, find_capacity>,
    .plugins = Command::Plugins::all};

}  // namespace shardsim
