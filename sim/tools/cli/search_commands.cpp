#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cmath>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <ostream>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin_names.h"
#include "sim/records/whole_file.h"
#include "sim/tools/cli/interrupt.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/chosen_slo.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/output/advise_document.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/breakeven_document.h"
#include "sim/tools/output/capacity_document.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/output/report_data.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/output/setting_quantity.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/breakeven.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/search/searched_design.h"
#include "sim/tools/sweep/command_cost.h"

// The commands that search with many short runs: capacity, breakeven and advise.

namespace shardsim {

namespace {

struct CapacityArguments : SearchArguments {
  std::vector<std::string> objective;
  std::string rate;
  std::string spare;
  std::string tolerance;
  bool fewest_nodes{};
  bool quick{};
  std::string out;
  std::string json_out;  ///< the file for the output of --json, which the Python package loads

  CapacityArguments() : SearchArguments(0) {}  // the default depends on the config
  void add_options(CLI::App& command) {
    add_config_argument(command, config, "A config, a result file or a built-in scenario");
    add_objective_option(command, objective,
                         "no saturated node, network interface, disk or consumer");
    command.add_flag("--fewest-nodes", fewest_nodes,
                     "Find the machines that each design needs for the config's load and data");
    add_value_option(command, "--rate", rate, "RATE", "The same for this rate, such as 40k/s");
    command.add_flag("--quick", quick, "Estimate the limit, several times faster");
    add_value_option(command, "--spare", spare, "N|zone",
                     "Assume a permanent worst-case failure of N nodes or a zone");
    add_value_option(command, "--tolerance", tolerance, "PERCENT",
                     "How close to the limit the search ends [5%]");
    add_overrides(command, set, seed);
    add_over_option(command, over);
    add_report_option(command, out);
    command.add_option("--json-out", json_out)->group("");
    add_search_options(command, "Seeds under which a limit must hold [as in `run`]", 1);
  }
};

Spare parse_spare_nodes_option(const std::string& option) {
  if (option.empty()) return {};
  if (option == "zone") return {.zone = true};
  const Parsed<std::uint64_t> nodes = parse_count(option_value(option, "--spare"));
  if (!nodes.value || *nodes.value == 0 || *nodes.value > UINT32_MAX) {
    throw UsageError(
        fmt::format("--spare: \"{}\" must be a positive number of nodes or \"zone\"", option));
  }
  return {.nodes = static_cast<std::uint32_t>(*nodes.value)};
}

double parse_tolerance_option(const std::string& option) {
  const double percent = text_as_number<double>(option.substr(0, option.size() - 1)).value_or(0);
  if (option.ends_with('%') && percent >= 1 && percent <= 100) return percent / 100;
  throw UsageError(fmt::format("--tolerance: \"{}\" must be from 1% to 100%", option));
}

/// The runs of challenges judge the SLO themselves, so --slo must replace that of their config.
ConfigFile with_slo_in_challenges(ConfigFile config, const std::vector<std::string>& slo) {
  if (slo.empty() || !config.first->challenge.on) return config;
  return config_with_settings(config, {"/objective=" + json_text(nlohmann::ordered_json(slo))});
}

/// The data file of `capacity --out`. `json` is the output of `capacity --json`.
std::string format_capacity_result_for_report(const ConfigFile& config, const Capacities& found,
                                              const CapacityOptions& options,
                                              nlohmann::ordered_json json) {
  std::string question = "What is the max throughput";
  if (options.rate)
    question = "How many nodes are needed for " + format_rate(options.rate->per_second);
  const SustainedLoad& best = found.points[found.best < found.points.size() ? found.best : 0];
  nlohmann::ordered_json members{
      {"setup", setup_json(config, best.metrics, settings_searched_by_capacity(options))}};
  if (const Spare& spare = options.spare; spare.any()) {
    question += fmt::format(" with {} down",
                            spare.zone ? "a zone" : format_counted_noun(spare.nodes, "node"));
    members["setup"]["failure"] = "permanent and worst-case";
  } else if (config.first->challenge.on) {
    question += " in the challenges";
    if (options.objective.empty()) members["source"] = "The limit is where a challenge fails.";
  } else if (!options.rate) {  // the curves are those of the configured cluster
    members["load"] = load_curves_json(config, found, options);
  }
  members["question"] = question + "?";
  for (std::size_t i = 0; i < found.points.size(); ++i) {
    if (found.points[i].values.empty()) continue;
    const std::string name = design_name(found.points[i].values);
    json["strategies"][i]["name"] = name;
    if (members.contains("load")) members["load"]["designs"][i]["name"] = name;
  }
  return format_capacity_report_file(json, members);
}

Rate configured_rate_for_sizing(const ConfigFile& config) {
  const auto rate_at = [&](std::size_t point) {
    return SearchedDesign{config, point}.rate() / config.points[point].challenge_rate_factor;
  };
  if (std::ranges::any_of(config.points, &Point::closed_loop))
    throw UsageError("--fewest-nodes: closed-loop clients have no rate; --rate gives one");
  const double rate = rate_at(0);
  for (std::size_t i = runs_per_design(config); i < config.runs(); i += runs_per_design(config)) {
    if (std::abs(rate_at(i) / rate - 1) > 1e-6)
      throw UsageError("--fewest-nodes: the sweep has several rates; size one at a time");
  }
  return Rate{rate};
}

/// The `run` command for the same problem, without its size and design.
std::string run_command_of(const CapacityArguments& arguments, const ConfigFile& config) {
  std::string command = "shardsim run " + quote_for_shell(arguments.config);
  for (const std::string& set : arguments.set) {
    const std::string setting =
        to_json_pointer(full_setting_name(set.substr(0, set.find('=')), ""));
    const bool is_replaced = setting == "/cluster/nodes" || setting == "/cluster/shards" ||
                             setting == kLoadSetting ||
                             (setting == kRateTarget && !arguments.rate.empty()) ||
                             (setting == kSelectedDesigns &&
                              selected_value(config.points[0].values, kPointName) != nullptr);
    if (!is_replaced) command += " " + option_for_override(set);
  }
  for (const std::string& axis : arguments.over) {
    if (axis.find(',') == axis.npos) command += " --set " + quote_for_shell(axis);
  }
  if (arguments.seeds > 0) command += fmt::format(" --seeds {}", arguments.seeds);
  if (arguments.seed) command += " --seed " + quote_for_shell(*arguments.seed);
  if (!arguments.objective.empty())
    command += " --set " +
               quote_for_shell("slo=" + json_text(nlohmann::ordered_json(arguments.objective)));
  if (arguments.rate.empty()) {
    // Another number of nodes would change a derived rate.
    const bool is_derived = config.notes.is_rate_assumed || config.derived_load.full_load_per_s > 0;
    if (!is_derived || !arguments.fewest_nodes) return command;
    return command +
           " --set rate=" + plain_number(configured_rate_for_sizing(config).per_second, 4);
  }
  if (config.points[0].closed_loop ||
      value_at(config.points[0].config, "/workload/trace") != nullptr)
    return {};
  const bool has_factor =
      config.resolution && value_at(config.resolution->first.config, kRateFactorSetting) != nullptr;
  return command + " --set " + quote_for_shell("rate=" + arguments.rate) +
         (has_factor ? " --set rate_factor=1" : "");
}

int run_capacity_command(const Session& session, const CapacityArguments& arguments) {
  ConfigOverrides overrides = arguments.overrides();
  if (arguments.quick) overrides.set.push_back(fmt::format("{}=true", kQuickSelection));
  overrides.add_plugins = !registered_plugins(session.registries).empty();
  overrides.keeps_problem_rate = arguments.fewest_nodes || !arguments.rate.empty();
  const ConfigFile config =
      with_slo_in_challenges(load_config(config_path_with_note(arguments.config, session.terminal),
                                         overrides, session.registries),
                             arguments.objective);
  const Terminal& t = session.terminal;
  const bool is_on_screen = !arguments.quiet && !arguments.json && t.tables == TableFormat::text;
  CapacityOptions options{
      .rate = parse_positive_option(arguments.rate, "--rate", &parse_rate),
      .jobs = arguments.jobs,
      .spare = parse_spare_nodes_option(arguments.spare),
      .explain = is_on_screen || arguments.json || (!arguments.quiet && !arguments.out.empty())};
  options.is_configured_rate = arguments.fewest_nodes && !options.rate;
  if (options.is_configured_rate) options.rate = configured_rate_for_sizing(config);
  options.run_command = run_command_of(arguments, config);
  options.seeds = arguments.seeds > 0 ? arguments.seeds : config.replications;
  // With challenges, the default is one seed, and the further searches are skipped.
  const bool is_of_scorecard = config.first->challenge.on;
  if (arguments.seeds > 0 || config.replications > 1 || is_of_scorecard)
    options.ranking_seeds = options.seeds;
  if (is_of_scorecard) options.explain = false;
  options.confirms = arguments.seeds == 0 && config.notes.confirms_close_answers();
  if (!arguments.tolerance.empty()) options.tolerance = parse_tolerance_option(arguments.tolerance);
  options.objective = slo_from_option_or_config(arguments.objective, config);
  for (const std::string& file : {arguments.out, arguments.json_out}) {
    if (!file.empty()) check_output(file, Output::result, session.outputs);
  }
  print_settings_without_effect(session.terminal, config);
  ProgressBar progress{session.terminal, arguments.quiet};
  options.progress = [&](double share) { progress.show(share, 0); };
  if (is_on_screen) {
    options.answered = [&](const Capacities& answer) {
      progress.clear();
      capacity_document(config, answer, options).print(t, arguments.verbosity());
    };
  }
  const ExpectedTime time = progress.is_on() ? capacity_time(config, options) : ExpectedTime{};
  progress.expect(time);
  if (time.is_long())
    options.tell = [&](const std::string& line) {
      progress.print_message("note: so far, " + line);
    };
  const Capacities found = capacities(config, options);
  const Document doc = capacity_document(config, found, options);
  const nlohmann::ordered_json json = capacity_json(config, found, options, doc.summary_lines());
  progress.clear();
  if (!arguments.out.empty()) {
    write_output(arguments.out, Output::result,
                 format_capacity_result_for_report(config, found, options, json), session.outputs);
  }
  if (!arguments.json_out.empty())
    write_output(arguments.json_out, Output::result, json_text(json, 1) + "\n", session.outputs);
  if (is_on_screen) {
    const std::string further = further_searches_document(found).render(t);
    if (!further.empty()) t.out << "\n" << further;
  } else {
    arguments.print_document_or_json(session, doc, json);
  }
  print_caveats_beside_tables(session.terminal, caveats_document(*found.assessment),
                              arguments.verbosity());
  const auto has_limit = [](const SustainedLoad& c) {
    return c.error.empty() || c.sized.nodes > 0;
  };
  // A problem lists designs that are meant to fail, so one answer is enough.
  if (arguments.fewest_nodes) {
    return std::ranges::any_of(found.points, [](const auto& c) { return c.sized.is_recommended; })
               ? kGood
               : kExpectFailed;
  }
  return std::ranges::all_of(found.points, has_limit) ? kGood : kExpectFailed;
}

struct BreakevenArguments : SearchArguments {
  std::string metric;
  std::string out;

  BreakevenArguments() : SearchArguments(5) {}
  void add_options(CLI::App& command) {
    add_config_argument(command, config, "A config or built-in scenario that sweeps designs");
    add_value_option(
        command, "--over", over, "KEY=FROM..TO",
        "The setting and its range; two give a map of the best design, and KEY=V,V adds designs")
        ->required();
    add_value_option(command, "--metric", metric, "NAME",
                     "The metric to compare by [as `run` chooses it]");
    add_overrides(command, set, seed);
    add_report_option(command, out);
    add_search_options(command, "Seeds per design and value [5]");
  }
};

/// Parses --over, such as "cluster.nodes=5..100".
BreakevenOptions parse_setting_range_option(const std::string& option_text, std::string_view system,
                                            const Registries& registries) {
  const std::string malformed = fmt::format(
      "--over: \"{}\" must be a setting and a range, such as workload.mix.scan=0.01..0.5 or "
      "clients.timeout=5ms..1s",
      option_text);
  const std::size_t equals = option_text.find('=');
  const std::size_t dots = option_text.find("..", equals);
  if (equals == 0 || dots == std::string::npos) throw UsageError(malformed);
  const std::string setting =
      to_json_pointer(full_setting_name(option_text.substr(0, equals), system));
  const auto quantity = [&](const std::string& text) {
    JsonValue value = option_value(text, "--over");
    if (const auto share = parse_real(value).value; share && text.ends_with('%'))
      value = JsonValue::of_number(text_of_real(*share));
    return parse_setting_quantity(value, setting, registries);
  };
  const auto from = quantity(option_text.substr(equals + 1, dots - equals - 1));
  const auto to = quantity(option_text.substr(dots + 2));
  if (!from || !to || (from->time != to->time && from->value != 0)) throw UsageError(malformed);
  if (from->value >= to->value) {
    throw UsageError(fmt::format("--over: the range is empty: {} is not below {}",
                                 plain_number(from->value), plain_number(to->value)));
  }
  return {.setting = setting, .from = from->value, .to = to->value, .time = to->time, .metric = {}};
}

/// Moves the ranges out of --over, and leaves its lists. Without a range, the first is taken as
/// one.
std::vector<std::string> take_setting_ranges(std::vector<std::string>& over) {
  const auto is_list = [](const std::string& axis) { return axis.contains(','); };
  const auto tail = std::ranges::stable_partition(over, is_list);
  if (tail.empty()) return std::exchange(over, {});
  std::vector<std::string> ranges{tail.begin(), tail.end()};
  over.erase(tail.begin(), tail.end());
  if (ranges.size() > 2) throw UsageError("--over: breakeven takes at most two ranges");
  return ranges;
}

int run_breakeven_command(const Session& session, const BreakevenArguments& given) {
  BreakevenArguments arguments = given;
  const std::vector<std::string> ranges = take_setting_ranges(arguments.over);
  const std::string path = resolve_config_path(arguments.config);
  const ConfigFile config = arguments.load_config_requiring_plugin_use(session);
  const auto load = [&](const std::vector<std::string>& set) {
    ConfigOverrides overrides = arguments.overrides();
    overrides.set.insert(overrides.set.end(), set.begin(), set.end());
    overrides.keeps_problem_rate = true;  // all cluster sizes get one rate
    if (config.derived_load != DerivedLoad{}) overrides.derived_load = config.derived_load;
    return load_config(path, overrides, session.registries);
  };
  if (config.first->study() != nullptr) {
    throw UsageError(
        fmt::format("{}: breakeven needs a simulated system, not a lab study", config.file));
  }
  require_at_most_one_challenge(config, "breakeven");
  const std::string_view system = config.first->system().name;
  BreakevenOptions options = parse_setting_range_option(ranges[0], system, session.registries);
  options.seeds = arguments.seeds;
  options.jobs = arguments.jobs;
  print_settings_without_effect(session.terminal, config);
  if (!arguments.metric.empty()) options.metric = resolve_metric_pointer(arguments.metric);
  if (!arguments.out.empty()) check_output(arguments.out, Output::result, session.outputs);
  ProgressBar progress{session.terminal, arguments.quiet};
  options.progress = [&](double share) { progress.show(share, 0); };
  std::optional<BreakevenOptions> second;
  if (ranges.size() > 1) second = parse_setting_range_option(ranges[1], system, session.registries);
  const auto load_one = [&](const std::string& set) { return load({set}); };
  if (progress.is_on()) progress.expect(breakeven_time(load_one, options, second.has_value()));
  const BreakevenMap map = find_crossover_grid(load, options, second);
  progress.clear();
  if (!arguments.out.empty())
    write_output(arguments.out, Output::result,
                 format_search_report_file(breakeven_report(config, map)), session.outputs);
  arguments.print_document_or_json(session, breakeven_document(config, map), breakeven_json(map));
  print_caveats_beside_tables(session.terminal, caveats_document(*map.assessment),
                              arguments.verbosity());
  return kGood;
}

struct AdviseArguments : SearchArguments {
  std::vector<std::string> objective;  ///< the SLO; empty for that of the config
  std::string write;                   ///< the file for the best config; empty for the default
  std::string out;                     ///< the file for `report`; empty for none
  std::optional<double> budget;

  AdviseArguments() : SearchArguments(10) {}
  void add_options(CLI::App& command) {
    add_config_argument(command, config, "A config, a result file or a built-in scenario");
    add_objective_option(command, objective, "errors below 0.1% and 20% headroom");
    add_overrides(command, set, seed);
    add_over_option(command, over);
    add_output_option(command, "--write", write, "PATH",
                      "Where to write the best config [results/NAME_advised.json]");
    add_report_option(command, out);
    add_budget_option(command, budget,
                      "Stop after this many simulated requests [about half a minute]");
    add_names_option(command);
    add_search_options(command, "Seeds for the final comparison [10]");
  }

  std::string rerun_arguments_text() const {
    std::string words = quote_for_shell(config);
    for (const std::string& bound : objective) words += " --slo " + quote_for_shell(bound);
    for (const std::string& setting : set) words += " " + option_for_override(setting);
    for (const std::string& axis : over) words += " --over " + quote_for_shell(axis);
    return seed ? words + " --seed " + quote_for_shell(*seed) : words;
  }
};

int advise_on_config(const Session& session, const AdviseArguments& arguments) {
  const Terminal& t = session.terminal;
  const ConfigFile config = with_slo_in_challenges(
      arguments.load_config_requiring_plugin_use(session), arguments.objective);
  require_at_most_one_challenge(config, "advise");
  AdviseOptions options{.objective = slo_from_option_or_config(arguments.objective, config),
                        .seeds = arguments.seeds,
                        .jobs = arguments.jobs,
                        .budget = arguments.budget.value_or(0)};
  std::filesystem::path path{arguments.write};
  if (path.empty()) path = std::filesystem::path{"results"} / (config.name + "_advised.json");
  check_output(path, Output::advised_config, session.outputs);
  if (!arguments.out.empty()) check_output(arguments.out, Output::result, session.outputs);
  print_settings_without_effect(t, config);
  const Verbosity level = arguments.verbosity();
  // If stdout is for programs, the log goes to stderr.
  std::ostream& log_stream = arguments.json || t.tables != TableFormat::text ? t.err : t.out;
  Terminal screen = t;
  screen.tables = TableFormat::text;
  AdviceLog log{config};
  ProgressBar progress{t, arguments.quiet};
  const GracefulInterrupt signal;
  options.progress = [&](double share) { progress.show(share, 0); };
  options.tried = [&](const Advice& so_far, const RemedyTrial& trial, bool best) {
    progress.clear();
    log_stream << log.add(so_far, trial, best).render(screen, level) << std::flush;
  };
  options.stop = [&signal] { return signal.was_signal_received(); };
  if (progress.is_on()) progress.expect(advise_time(config, options));
  const Advice advice = advise_on(config, options);
  progress.clear();
  if (advice.trials.empty()) {
    print_message(t, "stopped before the first run finished; there is no result");
    return signal.status();
  }
  if (!arguments.quiet) log_stream << "\n";
  std::string file;
  if (advice.best != advice.as_it_is || arguments.json || !arguments.write.empty()) {
    const std::vector<std::string>& slo =
        arguments.objective.empty() ? config.objective : arguments.objective;
    write_output(path, Output::advised_config, format_recommended_config(config, advice, path, slo),
                 session.outputs);
    file = path.string();
  }
  if (!arguments.out.empty()) {
    write_output(arguments.out, Output::result,
                 format_search_report_file(advice_report(config, advice)), session.outputs);
  }
  if (arguments.json) {
    t.out << advice_json(config, advice, file);
  } else {
    print_document(session, advice_document(config, advice, arguments.rerun_arguments_text(), file),
                   level);
    print_caveats_beside_tables(session.terminal, caveats_document(*advice.assessment),
                                arguments.verbosity());
  }
  return signal.status();
}

}  // namespace

constinit const Command commands::capacity{
    .name = "capacity",
    .summary = "Find the machines for a load and data size, or the max throughput",
    .examples = R"(Examples:
  shardsim capacity hot_keys
  shardsim capacity kv_store --tolerance 20%             in every challenge
  shardsim capacity orders --fewest-nodes --set data_size=45TB --set disk=4TB
  shardsim capacity config.json --rate 40k/s             size the cluster
  shardsim capacity config.json --rate 40k/s --spare 1   the same with a node down
  shardsim capacity config.json --rate 40k/s --out n.json   then: shardsim report n.json
  shardsim capacity config.json --slo 'ops.get.p99 < 20ms' --slo 'failed < 0.1%')",
    .add_options = &add_options<CapacityArguments, run_capacity_command>,
    .plugins = Command::Plugins::all};

constinit const Command commands::breakeven{
    .name = "breakeven",
    .summary = "Find the value of a setting at which another design becomes the best",
    .examples = R"(Examples:
  shardsim breakeven local_or_global --over workload.mix.tag=0.05..1 --metric hotspot.node.mean
  shardsim breakeven config.json --over cluster.nodes=5..100 --metric ops.get.p99)",
    .add_options = &add_options<BreakevenArguments, run_breakeven_command>,
    .plugins = Command::Plugins::all};

constinit const Command commands::advise{
    .name = "advise",
    .summary = "Find the config changes that help most, and their cost",
    .examples = R"(Examples:
  shardsim advise popular_keys
  shardsim advise config.json --slo 'ops.get.p99 < 20ms' --write better.json
  shardsim advise config.json --out advice.json     then: shardsim report advice.json
  shardsim advise config.json --set workload.arrivals.rate=60k/s    at peak load)",
    .add_options = &add_options<AdviseArguments, advise_on_config>,
    .plugins = Command::Plugins::all};

}  // namespace shardsim
