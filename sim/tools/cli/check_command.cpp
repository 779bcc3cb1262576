#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/plugins/plugin_names.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/output/settings.h"
#include "sim/tools/sweep/config_check.h"

namespace shardsim {

namespace {

struct CheckArguments : OutputFlags {
  std::vector<std::string> configs;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::vector<std::string> over;
  bool strict{false};
  bool resolved{false};

  void add_options(CLI::App& command) {
    add_required_argument(command, "configs", configs,
                          "Config files, result files or names of built-in scenarios");
    add_overrides(command, set, seed);
    add_over_option(command, over);
    add_replications_option(command, set, "Seeds per point [the config's replications]");
    command.add_flag("--strict", strict, "Treat warnings as errors");
    command.add_flag("--resolved", resolved, "Show the value of every setting and its origin");
    command.add_flag("--json", json, "Print the findings as JSON");
    command.add_flag("-q,--quiet", quiet, "Print only errors and warnings");
  }
};

ConfigCheck check_config_argument(const Session& session, const CheckArguments& arguments,
                                  const std::string& file) {
  ConfigCheck check{file};
  try {
    ConfigOverrides overrides{.set = arguments.set,
                              .seed = arguments.seed,
                              .built_in = is_built_in_scenario_name(file),
                              .add_plugins = !registered_plugins(session.registries).empty()};
    add_swept_values(arguments.over, overrides);
    ConfigFile config =
        load_config(config_path_with_note(file, session.terminal), overrides, session.registries);
    check_config(config, check);
    for (const Problem& note : config.resolution->notes) {
      if (arguments.resolved) check.findings.push_back({note});
    }
    if (arguments.resolved && !arguments.json)
      print_document(session, resolved_settings_document(config));
  } catch (const UsageError& e) {
    for (const Problem& p : e.problems()) check.findings.push_back({p});
  } catch (const RunError& e) {
    check.findings.push_back({e.problem()});
  }
  for (ConfigWarning& f : check.findings) {
    if (arguments.strict && f.kind == Problem::Kind::warning) f.kind = Problem::Kind::error;
  }
  return check;
}

int check_configs(const Session& session, const CheckArguments& arguments) {
  int status = kGood;
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const std::string& file : arguments.configs) {
    const ConfigCheck check = check_config_argument(session, arguments, file);
    const bool valid = check.count(Problem::Kind::error) == 0;
    if (!valid) status = kBadUsage;
    all.push_back(check_json(check));
    if (arguments.json) continue;
    for (const ConfigWarning& f : check.findings) {
      if (arguments.quiet && severity_name(f) == "note") continue;
      print_message(session.terminal,
                    fmt::format("{}: {}", severity_name(f), format_warning_with_sweep_point(f)));
    }
    if (valid) print_document(session, check_document(check), arguments.verbosity());
  }
  if (arguments.json) session.terminal.out << json_text(all, 2) << "\n";
  return status;
}

}  // namespace

constinit const Command commands::check{
    .name = "check",
    .summary = "Report a config's errors, warnings and cost without running it",
    .examples = R"(Examples:
  shardsim check configs/kv_store/*.json --strict
  shardsim check config.json --resolved    every value and its origin)",
    .add_options = &add_options<CheckArguments, check_configs>,
    .plugins = Command::Plugins::all};

}  // namespace shardsim
