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
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/search/breakeven.h"

namespace shardsim {

namespace {

struct BreakevenArguments : SearchArguments {
  std::vector<std::string> over;
  std::string metric;
  std::string out;

  BreakevenArguments() : SearchArguments(5) {}
  void add_options(CLI::App& command) {
    add_config_argument(command, config, "A config or built-in scenario that sweeps designs");
    command
        .add_option("--over", over,
                    "The setting and its range; give two for a map of the best design")
        ->required()
        ->type_name("KEY=FROM..TO")
        ->expected(1, 2)
        ->allow_extra_args(false);
    command
        .add_option("--metric", metric,
                    "The metric to compare by [the config's first, or else p99]")
        ->type_name("NAME");
    add_overrides(command, set, seed);
    add_report_option(command, out);
    add_search_options(command, "Seeds per design and value [5]");
  }
};

/// Parses --over, such as "cluster.nodes=5..100".
BreakevenOptions parse_over_option(const std::string& option_text) {
  const std::string malformed = fmt::format(
      "--over: \"{}\" must be a setting and a range, such as workload.mix.scan=0.01..0.5 or "
      "clients.timeout=5ms..1s",
      option_text);
  const std::size_t equals = option_text.find('=');
  const std::size_t dots = option_text.find("..", equals);
  if (equals == 0 || dots == std::string::npos) throw UsageError(malformed);
  const std::string setting = to_json_pointer(option_text.substr(0, equals));
  const auto from =
      parse_any_quantity(option_value(option_text.substr(equals + 1, dots - equals - 1), "--over"));
  const auto to = parse_any_quantity(option_value(option_text.substr(dots + 2), "--over"));
  if (!from || !to || (from->time != to->time && from->value != 0)) throw UsageError(malformed);
  if (from->value >= to->value) {
    throw UsageError(
        fmt::format("--over: the range is empty: {:g} is not below {:g}", from->value, to->value));
  }
  return {.setting = setting, .from = from->value, .to = to->value, .time = to->time, .metric = {}};
}

int find_breakeven(const Session& session, const BreakevenArguments& arguments) {
  BreakevenOptions options = parse_over_option(arguments.over[0]);
  options.seeds = arguments.seeds;
  options.jobs = arguments.jobs;
  const std::string path = resolve_config_path(arguments.config);
  const auto load = [&](std::vector<std::string> set) {
    set.insert(set.begin(), arguments.set.begin(), arguments.set.end());
    return load_config(path, {.set = std::move(set), .seed = arguments.seed}, session.registries);
  };
  ConfigFile config = load_config_naming_all_plugins(
      session, arguments.config, {.set = arguments.set, .seed = arguments.seed});
  if (config.first->study() != nullptr) {
    throw UsageError(
        fmt::format("{}: breakeven needs a simulated system, not a lab study", config.file));
  }
  config.objective.clear();  // the SLO does not choose the default metric
  const std::vector<std::string> named = config.requested_metrics();
  options.metric = !arguments.metric.empty() ? resolve_metric_pointer(arguments.metric)
                   : named.empty()           ? kP99
                                             : named[0];
  if (!arguments.out.empty()) check_writable(arguments.out);
  ProgressBar progress{session.terminal, arguments.quiet};
  options.progress = [&](double share) { progress.show(share, 0); };
  const BreakevenMap map =
      breakeven_map(load, options,
                    arguments.over.size() > 1 ? std::optional{parse_over_option(arguments.over[1])}
                                              : std::nullopt);
  progress.clear();
  if (!arguments.out.empty())
    write_atomically(arguments.out, format_search_report_file(breakeven_report(config, map)));
  if (arguments.json) {
    session.terminal.out << json_text(breakeven_json(map), 1) << "\n";
  } else {
    print(session, breakeven_document(config, map),
          verbosity_of(arguments.quiet, arguments.verbose));
  }
  return kGood;
}

}  // namespace

constinit const Command commands::breakeven{
    .name = "breakeven",
    .summary = "Find the value of a setting at which another design becomes the best",
    .examples = R"(Examples:
  shardsim breakeven local_or_global --over workload.mix.tag=0.05..1 --metric hotspot.node.mean
  shardsim breakeven config.json --over cluster.nodes=5..100 --metric ops.get.p99)",
    .add_options = &add_options<BreakevenArguments, find_breakeven>,
    .plugins = Command::Plugins::all};

}  // namespace shardsim
