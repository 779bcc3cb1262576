#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <ostream>

#include "sim/config/explain.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin_names.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

namespace {

constexpr const char* kPartitionConfig =
    R"({"name": "partition", "system": "lab", "lab": {"study": "placements"}})";

JsonValue parse_string_option(const std::string& text, const char* option) {
  return {.kind = JsonValue::Kind::string, .text = text, .origin = option};
}

JsonValue json_object_from_option(const char* option_name, std::vector<JsonValue::Member> members) {
  return {.kind = JsonValue::Kind::object, .members = std::move(members), .origin = option_name};
}

/// Parses a number, or else keeps the text.
JsonValue parse_scalar_option(const std::string& text, const char* option) {
  try {
    const JsonValue parsed = parse_json(text, option);
    if (parsed.is_number()) return {.kind = parsed.kind, .text = parsed.text, .origin = option};
  } catch (const UsageError&) {  // a word, or a number with a unit
  }
  return parse_string_option(text, option);
}

/// Parses a comma-separated list, each item with `ParseItem`.
template <JsonValue (*ParseItem)(const std::string&, const char*)>
JsonValue parse_list_option(const std::string& text, const char* option) {
  JsonValue list{.kind = JsonValue::Kind::array, .origin = option};
  for (const std::string& item : split_at_each(text, ','))
    list.elements.push_back(ParseItem(item, option));
  return list;
}

/// Parses an item of --weights into a weight group of one node.
JsonValue parse_node_weight(const std::string& text, const char* option) {
  return json_object_from_option(option, {{"weight", parse_scalar_option(text, option)}});
}

/// Parses an item of --reweight, such as "7=0.5".
JsonValue parse_node_weight_change(const std::string& text, const char* option) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos) {
    throw UsageError(fmt::format("{}: \"{}\" is not NODE=WEIGHT, such as 0=2", option, text));
  }
  return json_object_from_option(
      option, {{"node", parse_scalar_option(text.substr(0, equals), option)},
               {"weight", parse_scalar_option(text.substr(equals + 1), option)}});
}

/// Parses --largest, such as "5=0.4".
JsonValue parse_largest_keys_option(const std::string& text, const char* option) {
  const std::vector<std::string> parts = split_at_each(text, '=');
  if (parts.size() != 2)
    throw UsageError(fmt::format("{}: \"{}\" is not N=SHARE, such as 5=0.4", option, text));
  return json_object_from_option(option, {{"count", parse_scalar_option(parts[0], option)},
                                          {"share", parse_scalar_option(parts[1], option)}});
}

/// Parses an item of --strategies, such as "ring:virtual_nodes=256:tokens=random".
JsonValue parse_placement_strategy_spec(const std::string& text, const char* option) {
  const std::vector<std::string> parts = split_at_each(text, ':');
  if (parts.size() == 1) return parse_string_option(text, option);
  JsonValue strategy =
      json_object_from_option(option, {{"strategy", parse_string_option(parts[0], option)}});
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::size_t equals = parts[i].find('=');
    const std::string setting = parts[i].substr(0, equals);
    if (equals == std::string::npos) {
      throw UsageError(fmt::format(
          "{}: \"{}\": expected NAME=VALUE after a colon, such as ring:virtual_nodes=256", option,
          text));
    }
    if (strategy.find(setting) != nullptr) {
      throw UsageError(fmt::format("{}: \"{}\": {} is set twice", option, text, setting));
    }
    strategy.members.emplace_back(setting,
                                  parse_scalar_option(parts[i].substr(equals + 1), option));
  }
  return strategy;
}

/// A command-line option that sets one setting of the study.
struct SettingOption {
  const char* name;
  const char* setting;  ///< its name in the config's section `lab`
  const char* type;     ///< the placeholder that --help shows
  const char* meaning;
  JsonValue (*parse)(const std::string& text, const char* option);
};
constexpr std::array<SettingOption, 22> kPartitionOptions{{
    {"--keys", "keys", "N", "Number of generated keys: 1000, 10k, 1M [1M]", &parse_scalar_option},
    {"--exact-keys", "exact_keys", "N", "Sample the colder keys if there are more than this [20M]",
     &parse_scalar_option},
    {"--key-file", "key_file", "FILE", "Read keys from a file, one per line; - for standard input",
     &parse_string_option},
    {"--key", "key_column", "COLUMN", "The key column: a name, a number, or line for whole lines",
     &parse_string_option},
    {"--weight", "weight_column", "COLUMN", "The column with each key's load, or none",
     &parse_string_option},
    {"--zipf", "zipf", "S", "Zipf exponent of key popularity, 0 for uniform [0.99]",
     &parse_scalar_option},
    {"--largest", "largest", "N=SHARE",
     "In place of --zipf, the N largest keys have this share: 5=0.4", &parse_largest_keys_option},
    {"--nodes", "nodes", "N", "Nodes at the start [10]", &parse_scalar_option},
    {"--shard-list", "shard_list", "FILE",
     "Start from the slot map in CLUSTER NODES or CLUSTER SHARDS output", &parse_string_option},
    {"--weights", "weights", "LIST", "Weights of the first nodes: 1,1,4 [all 1]",
     &parse_list_option<parse_node_weight>},
    {"--replicas", "replicas", "N", "Replication factor [1]", &parse_scalar_option},
    {"--spread", "spread", "WORD", "Failure domain of replicas: node, rack or zone [node]",
     &parse_scalar_option},
    {"--zones", "zones", "N", "Zones, filled round-robin [3]", &parse_scalar_option},
    {"--racks", "racks", "N", "Racks per zone [4]", &parse_scalar_option},
    {"--strategies", "strategies", "LIST",
     "Strategies with optional settings, or all: ring:virtual_nodes=256,jump [modulo,ring,jump]",
     &parse_list_option<parse_placement_strategy_spec>},
    {"--add", "add", "N", "Nodes to add [1]", &parse_scalar_option},
    {"--remove", "remove", "N", "Nodes to remove [1]", &parse_scalar_option},
    {"--remove-order", "remove_order", "WORD",
     "Which nodes to remove: last, first or random [last]", &parse_scalar_option},
    {"--remove-nodes", "remove_nodes", "LIST", "IDs of the nodes to remove: 3,7",
     &parse_list_option<parse_scalar_option>},
    {"--reweight", "reweight", "LIST", "Weight changes: 0=2,7=0.5 [none]",
     &parse_list_option<parse_node_weight_change>},
    {"--salt", "salt", "LIST", "Salts per hot key, 1 for none; several are compared: 1,4,16 [1]",
     &parse_scalar_option},
    {"--salted-keys", "salted_keys", "N",
     "Number of hottest keys to salt [those above 1/(5 nodes) of the load]", &parse_scalar_option},
}};

struct PartitionArguments : OutputFlags {
  /// The option values, in the order of kPartitionOptions.
  std::array<std::optional<std::string>, kPartitionOptions.size()> settings;
  std::optional<std::string> hash;
  std::optional<std::string> server_names;
  std::optional<std::string> seed;
  std::vector<std::string> over;
  std::vector<std::string> set;  ///< from --seeds
  std::string out;               ///< the result file or folder; empty for none
  std::string csv;               ///< the folder for CSV tables; empty for none
  std::uint32_t jobs{0};

  void add_options(CLI::App& command) {
    for (std::size_t i = 0; i < kPartitionOptions.size(); ++i) {
      const SettingOption& o = kPartitionOptions[i];
      add_value_option(command, o.name, settings[i], o.type, o.meaning);
    }
    add_value_option(
        command, "--hash", hash, "NAME",
        "The hash of a key file's keys: identity, murmur3, crc32, fnv1a_32, fnv1a_64, md5, "
        "java_string, java_long, elasticsearch or elasticsearch_7 [xxh64; md5 for ketama]");
    add_value_option(command, "--server-names", server_names, "LIST",
                     "ketama's servers, as names or host:port; those beyond --nodes join");
    add_value_option(command, "--seed", seed, "N", "The random seed [1]");
    add_value_option(command, "--over", over, "OPTION=V,V,...",
                     "Compare the values of an option: nodes=10,100; repeatable");
    add_replications_option(command, set, "Average over this many seeds [1]");
    add_output_option(
        command, "-o,--out", out, "PATH",
        "Write a result file, or a folder of several, which `report` draws and `run` repeats");
    add_output_option(command, "--csv", csv, "DIR", "Write the tables as CSV");
    add_names_option(command);
    add_jobs_option(command, jobs, "Threads [one per core]");
    add_verbose_option(command, verbose);
    command.add_flag("--json", json, "Print JSON instead of tables");
    command.add_flag("-q,--quiet", quiet, "Print only the summary, and no progress");
  }
};

/// The list of --strategies, or the default, followed by the plug-ins that it does not name.
std::optional<std::string> strategy_list_including_plugins(const Registries& registries,
                                                           std::optional<std::string> list) {
  if (list == "all")
    return fmt::format("{}", fmt::join(strategy_names(PluginKind::placement, registries), ","));
  for (const StrategyChoice& plugin : registered_plugins(registries)) {
    if (!list) list = "modulo,ring,jump";
    const auto names_it = [&](const std::string& item) {
      return split_at_each(item, ':')[0] == plugin.name;
    };
    if (std::ranges::none_of(split_at_each(*list, ','), names_it)) *list += "," + plugin.name;
  }
  return list;
}

/// Gives a setting to each of the `strategies` that does not set it, or only to those named `only`.
void add_strategy_setting(JsonValue& strategies, const char* option, const char* setting,
                          const JsonValue& value, std::string_view only = {}) {
  bool is_added = false;
  for (JsonValue& strategy : strategies.elements) {
    const JsonValue name = strategy.is_string() ? strategy : *strategy.find("strategy");
    if ((!only.empty() && name.text != only) || strategy.find(setting) != nullptr) continue;
    if (strategy.is_string())
      strategy = json_object_from_option("--strategies", {{"strategy", name}});
    strategy.members.emplace_back(setting, value);
    is_added = true;
  }
  if (is_added) return;
  throw UsageError(
      fmt::format("{}: none of --strategies takes it; {}", option,
                  only.empty() ? "each sets its own" : fmt::format("it applies to {}", only)));
}

/// The default that --server-names or --hash gives to a setting of the study, if any.
std::optional<std::string> implied_option_value(std::string_view setting,
                                                const PartitionArguments& arguments) {
  if (arguments.server_names && setting == "nodes")
    return std::to_string(split_at_each(*arguments.server_names, ',').size());
  if (arguments.server_names && setting == "strategies") return "ketama";
  // Under these strategies, the hash alone determines the node.
  if (arguments.hash && setting == "strategies") return "modulo,jump";
  return {};
}

/// Replaces the name of an option at the start of --over by its setting.
std::string axis_of_study(const std::string& axis) {
  const std::string name = axis.substr(0, axis.find('='));
  for (const SettingOption& option : kPartitionOptions) {
    if (option.name == "--" + name || option.setting == name)
      return fmt::format("/lab/{}{}", option.setting, axis.substr(name.size()));
  }
  return axis;
}

ConfigOverrides config_overrides_from_arguments(const Registries& registries,
                                                const PartitionArguments& arguments) {
  ConfigOverrides o{.set = arguments.set, .seed = arguments.seed};
  for (const std::string& axis : arguments.over) add_swept_values({axis_of_study(axis)}, o);
  for (std::size_t i = 0; i < kPartitionOptions.size(); ++i) {
    const SettingOption& option = kPartitionOptions[i];
    std::optional<std::string> text = arguments.settings[i];
    const bool is_strategies = std::string_view{option.setting} == "strategies";
    if (!text) text = implied_option_value(option.setting, arguments);
    if (is_strategies) text = strategy_list_including_plugins(registries, text);
    if (!text) continue;
    if (std::string_view{option.setting} == "salt" && text->contains(',')) {
      o.values.emplace_back("/sweep/grid/" + escape_pointer_segment("/lab/salt"),
                            parse_list_option<parse_scalar_option>(*text, option.name));
      continue;
    }
    JsonValue value = option.parse(*text, option.name);
    if (is_strategies && arguments.hash)
      add_strategy_setting(value, "--hash", "hash", parse_string_option(*arguments.hash, "--hash"));
    if (is_strategies && arguments.server_names) {
      constexpr const char* kOption = "--server-names";
      add_strategy_setting(value, kOption, "server_names",
                           parse_list_option<parse_string_option>(*arguments.server_names, kOption),
                           "ketama");
    }
    o.values.emplace_back(fmt::format("/lab/{}", option.setting), std::move(value));
  }
  return o;
}

/// Whether one of the compared strategies has the setting `hash`.
bool any_strategy_takes_hash(const Registries& registries, const ConfigFile& config) {
  for (const JsonValue& compared :
       config.points.front().config.find("lab")->find("strategies")->elements) {
    for (const PlacementStrategy* strategy : registries.placements) {
      if (strategy->is_plugin() || strategy->name != compared.find("strategy")->text) continue;
      const std::unique_ptr<PlacementFactory> factory = strategy->make();
      if (resolved_config_json([&](Fields& f) { factory->describe(f); }).find("hash") != nullptr)
        return true;
    }
  }
  return false;
}

/// Runs one point after the other, since each uses all threads.
int sweep_placement_study(const Session& session, const PartitionArguments& arguments,
                          const ConfigFile& config) {
  check_sweep_tables(config, arguments.csv, session.outputs);
  std::optional<ResultFolder> folder;
  if (!arguments.out.empty()) folder.emplace(arguments.out, config, session.outputs);
  ProgressBar progress{session.terminal, arguments.quiet};
  progress.expect({.faster = "fewer --keys, --strategies or --seeds"});
  std::vector<Result> results;
  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  ConfigFile single = config;
  for (std::size_t i = 0; i < config.runs(); ++i) {
    single.points = {config.points[i]};
    single.first = std::make_shared<Scenario>(config.scenario(i));
    SingleRunStore store{.rules = session.outputs};
    if (!arguments.csv.empty())
      store.csv = std::filesystem::path{arguments.csv} / point_name(config, i);
    const auto show_progress = [&](const RunnerProgress& p) {
      progress.show((static_cast<double>(i) + p.share) / static_cast<double>(config.runs()), 0);
    };
    SingleRun run = Runner{{.jobs = arguments.jobs, .progress = show_progress}}.run(single, store);
    run.result.config_folder = config.folder_from(arguments.out);
    if (folder) folder->write(result_name(config, i), result_text(run.result));
    if (run.write_error) throw *run.write_error;
    if (arguments.json) {
      json.push_back({{"point", selection_json(config.points[i].values)},
                      {"seed", config.points[i].seed},
                      {"result", nlohmann::ordered_json::parse(study_json(run.result))}});
    }
    results.push_back(std::move(run.result));
  }
  progress.clear();
  const Document doc = placement_sweep_document(config, results);
  // The table is the summary, so --quiet prints it too.
  OutputFlags{.json = arguments.json, .verbose = arguments.verbose}.print_document_or_json(
      session, doc, json);
  if (!folder) return kGood;
  folder.reset();  // a sweep resumes from the stored results, and adds their index and summary
  const std::string error =
      execute_sweep(config,
                    {.folder = arguments.out, .jobs = arguments.jobs, .outputs = session.outputs})
          .error;
  if (!error.empty()) throw RunError(error);
  return kGood;
}

int compare_placement_strategies(const Session& session, const PartitionArguments& arguments) {
  const ConfigFile config = config_from_text(
      kPartitionConfig, "partition", config_overrides_from_arguments(session.registries, arguments),
      session.registries);
  for (const Problem& p : config.without_effect) {
    print_problem(session.terminal, Problem::Kind::warning, p);
  }
  if (arguments.hash && !any_strategy_takes_hash(session.registries, config))
    throw UsageError("--hash: none of --strategies takes it");
  for (const FileRead& f : config.first->study()->files_read()) {
    if (!f.warning.empty())
      print_problem(session.terminal, Problem::Kind::warning, {.what = f.warning});
  }
  if (config.swept) return sweep_placement_study(session, arguments, config);
  ProgressBar progress{session.terminal, arguments.quiet};
  progress.expect({.faster = "fewer --keys or --strategies"});
  const auto show_progress = [&](const RunnerProgress& p) { progress.show(p.share, 0); };
  const SingleRun run = Runner{{.jobs = arguments.jobs, .progress = show_progress}}.run(
      config, {.file = arguments.out + (session.outputs.is_default ? ".json" : ""),
               .csv = arguments.csv,
               .rules = session.outputs});
  progress.clear();
  const Result& result = run.result;
  if (arguments.json) {
    session.terminal.out << study_json(result);
  } else {
    Document doc = placement_study_header(config, result).append(study_document(result));
    for (const FileRead& f : config.first->study()->files_read()) doc.value("Read", f.text);
    print_document(session, doc.append(study_summary(result, arguments.verbosity())),
                   arguments.verbosity());
  }
  if (run.write_error) throw *run.write_error;
  return kGood;
}

}  // namespace

constinit const Command commands::partition{
    .name = "partition",
    .summary = "Compare placement strategies by load balance and data moved",
    .examples = R"(Examples:
  shardsim partition --strategies modulo,ring,jump --add 1 --remove 3
  shardsim partition --keys 12 --nodes 4 --strategies modulo,ring:virtual_nodes=3
  shardsim partition --keys 10M --nodes 100 --zipf 1.2 --salt 8 --json
  shardsim partition --strategies ring:virtual_nodes=16,ring:virtual_nodes=256 --nodes 30
  shardsim partition --strategies ring,rendezvous --weights 1,1,4 --nodes 12 --reweight 0=2
  shardsim partition --keys 10k --largest 5=0.4 --salt 1,4,16 --seeds 5
  shardsim partition --key-file ids.txt --nodes 4 --hash identity
  shardsim partition --key-file keys.txt --server-names a:11211,b:11211 --hash fnv1a_64
  shardsim partition --key-file keys.txt --shard-list cluster_nodes.txt
  cut -f1 requests.tsv | shardsim partition --key-file -)",
    .add_options = &add_options<PartitionArguments, compare_placement_strategies>,
    .plugins = Command::Plugins::placements};

}  // namespace shardsim
