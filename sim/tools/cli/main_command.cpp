#include "sim/tools/cli/main_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <map>
#include <new>
#include <ostream>
#include <utility>

#include "sim/cluster/key_names.h"
#include "sim/config/nearest.h"
#include "sim/config/parse_double.h"
#include "sim/config/removed_names.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin_set.h"
#include "sim/records/whole_file.h"
#include "sim/scenario/machine.h"
#include "sim/scenario/version.h"
#include "sim/tools/cli/commit.h"
#include "sim/tools/cli/interrupt.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/results/declared_traits.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/runs/output_claims.h"

namespace shardsim {

namespace {

constexpr const char* kQuickStart = R"(
Choose a design for kv_store, time_series, feed, video, analytics or orders, and size its cluster:
  shardsim run orders --set nodes=9 --set cores=8 --set rate=10k
  shardsim capacity orders --fewest-nodes --quick --set rate=10k --set data_size=45TB --set cores=16 --set disk=4TB
)";

constexpr const char* kExamples = R"(Examples:
  shardsim run orders --over huge_customers=10%,25%,50%
  shardsim run configs/kv_store/add_node.json --set cluster.nodes=50 --seed 7
  shardsim fit orders.csv
  shardsim why my_config.json
  shardsim capacity hot_keys --slo 'ops.get.p99 < 20ms'
  shardsim report results/hot_keys
  shardsim partition --strategies modulo,ring,jump --add 1
  shardsim check my_config.json --resolved
  shardsim list placements
  shardsim explain ring

Exit status: 0 success; 1 the run failed; 2 bad usage or config; 3 an expectation or --fail-if failed;
4 --fail-if is undecided.)";

/// Handles the conventions that CLI11 lacks. After "--" all arguments are files, even
/// if their names begin with a dash. "--out=" has an empty value, not the next argument. And `help`
/// and `version` mean --help and --version.
void normalize_arguments(std::vector<std::string>& arguments) {
  if (!arguments.empty() && (arguments[0] == "help" || arguments[0] == "version")) {
    arguments[0].insert(0, "--");
  }
  for (auto word = arguments.begin(); word != arguments.end() && *word != "--"; ++word) {
    if (!word->starts_with("--") || word->find('=') != word->size() - 1) continue;
    word->pop_back();
    word = arguments.emplace(word + 1);
  }
  const auto mark = std::ranges::find(arguments, "--");
  if (mark == arguments.end()) return;
  for (auto file = arguments.erase(mark); file != arguments.end(); ++file) {
    if (file->starts_with('-')) file->insert(0, "./");
  }
}

/// Rewords a CLI11 error: suggests a name for an unknown one, and describes a missing argument.
std::string describe_parse_error(const CLI::App& app, const std::vector<std::string>& arguments,
                                 const CLI::ParseError& error) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands({})) names.push_back(command->get_name());
  if (arguments.empty()) return fmt::format("name a command; one of {}", fmt::join(names, ", "));
  const std::string& first = arguments.front();
  const bool known = std::ranges::contains(names, first);
  if (!known && !first.starts_with('-')) {
    const std::string hint = did_you_mean(first, names);
    const bool config = first.ends_with(".json") ||
                        (hint.empty() && std::ranges::contains(built_in_scenarios(), first,
                                                               &BuiltInScenario::name));
    return fmt::format("there is no command \"{}\"; one of {}{}", first, fmt::join(names, ", "),
                       config ? fmt::format("; did you mean \"shardsim run {}\"?", first) : hint);
  }
  if (dynamic_cast<const CLI::RequiredError*>(&error) != nullptr && known) {
    const std::string what = error.what();
    const CLI::Option* missing =
        app.get_subcommand(first)->get_option_no_throw(what.substr(0, what.find(' ')));
    if (missing != nullptr) {
      std::string description = missing->get_description();
      description[0] = static_cast<char>(std::tolower(description[0]));
      return fmt::format("{}: give {}", first, description);
    }
  }
  if (dynamic_cast<const CLI::ExtrasError*>(&error) == nullptr) return error.what();
  const CLI::App& command = known ? *app.get_subcommand(first) : app;
  std::vector<std::string> options;
  for (const CLI::Option* o : command.get_options()) {
    for (const std::string& l : o->get_lnames()) options.push_back("--" + l);
  }
  for (const std::string& a : arguments) {
    const std::string option = a.substr(0, a.find('='));
    if (!a.starts_with("--") || std::ranges::contains(options, option)) continue;
    const std::string successor = removed_option_hint(option);
    return fmt::format("there is no option {}{}", option,
                       successor.empty() ? did_you_mean(option, options) : successor);
  }
  return error.what();
}

constexpr std::array kCommands{
#define COMMAND(name) &commands::name,

#include "sim/tools/cli/commands.inc"
#undef COMMAND
};

/// The headings of --help, each with its first command.
constexpr std::array kCommandGroups{std::pair{&commands::run, "Choose a design and a size"},
                                    std::pair{&commands::sweep, "Run experiments and report them"},
                                    std::pair{&commands::why, "Diagnose and improve"},
                                    std::pair{&commands::fit, "Write a config"},
                                    std::pair{&commands::completion, "Set up the shell"}};

std::string version_and_commit_text() {
  const std::string version = fmt::format("shardsim {}", kVersion);
  return commit().empty() ? version : fmt::format("{} (commit {})", version, commit());
}

void add_plugin_options(CLI::App& command, PluginOptions& plugins, bool include_planner_option) {
  if (include_planner_option) {
    add_value_option(command, "--planner", plugins.planners, "NAME=COMMAND",
                     "Add a program as a rebalancing planner; repeatable");
  }
  add_value_option(command, "--placement", plugins.placements, "NAME=COMMAND",
                   "Add a program as a placement strategy; repeatable");
  const auto check_positive = [](const std::string& text) {
    return leading_double(text) > 0 ? "" : "\"" + text + "\" is not a positive number of seconds";
  };
  add_value_option(command, "--plugin-timeout", plugins.timeout_s, "SECONDS",
                   "The longest wait for a reply of such a program [30]")
      ->check(check_positive);
}

/// The help of the parsed command, or of all. It appends the examples itself, because newer
/// versions of CLI11 reflow footers.
std::string help_text(CLI::App& app) {
  const std::vector<CLI::App*> chosen = app.get_subcommands();
  CLI::App& command = chosen.empty() ? app : *chosen.front();
  const std::string examples = command.get_footer();
  command.footer(std::string{});
  std::string text = command.help(chosen.empty() ? "" : "shardsim");
  text.erase(text.find_last_not_of('\n') + 1);
  if (chosen.empty()) text.insert(text.find('\n') + 1, std::string{kQuickStart} + '\n');
  return examples.empty() ? text + "\n" : fmt::format("{}\n\n{}\n", text, examples);
}

int fail_with_message(const Terminal& terminal, const std::string& message, int status) {
  terminal.out.flush();
  print_message(terminal, "error: " + message);
  return status;
}

int parse_and_run(std::vector<std::string> arguments, Registries registries, Terminal terminal,
                  std::ostream& raw_out) {
  CLI::App app{"Simulates sharded clusters: partitioning, hot keys, rebalancing and failures.",
               "shardsim"};
  app.require_subcommand(1);
  app.set_version_flag("--version", version_and_commit_text());
  app.footer(kExamples);
  app.get_formatter()->column_width(30);
  std::map<std::string, Command::Run> runs;
  PluginOptions plugins;
  const char* group = "";
  for (const Command* command : kCommands) {
    for (const auto& [first, heading] : kCommandGroups) {
      if (first == command) group = heading;
    }
    CLI::App* added = app.add_subcommand(command->name, command->summary)->group(group);
    runs[command->name] = command->add_options(*added);
    if (command->prints_files && !terminal.out_is_terminal) {
      runs[command->name] = [run = runs[command->name], &raw_out](const Session& session) {
        return run(
            {session.registries, session.terminal.with_streams(raw_out, session.terminal.err)});
      };
    }
    if (command->plugins != Command::Plugins::none) {
      add_plugin_options(*added, plugins, command->plugins == Command::Plugins::all);
    }
    if (*command->examples != '\0') added->footer(command->examples);
  }
  normalize_arguments(arguments);
  try {
    // CLI11 expects the last argument first.
    app.parse(std::vector<std::string>(arguments.rbegin(), arguments.rend()));
  } catch (const CLI::CallForHelp&) {
    terminal.out << help_text(app);
    return kGood;
  } catch (const CLI::CallForVersion&) {
    terminal.out << version_and_commit_text() << "\n";
    return kGood;
  } catch (const CLI::ParseError& e) {
    return fail_with_message(
        terminal, describe_parse_error(app, arguments, e) + " (see shardsim --help)", kBadUsage);
  }
  const CLI::App* command = app.get_subcommands().front();
  // The --format of `report` is that of its file.
  if (command->get_name() != commands::report.name) terminal.tables = table_format(*command);
  const CLI::Option* names_option = command->get_option_no_throw("--names");
  KeyNames key_names{names_option != nullptr && !names_option->empty() && names_option->as<bool>()};
  terminal.key_names = registries.key_names = &key_names;
  const PluginSet with_plugins{plugins, std::move(registries)};
  const int status = runs[command->get_name()](
      {with_plugins.registries(), terminal, output_rules(*command, terminal)});
  terminal.out.flush();
  // Output to a full disk or a closed pipe is an error, even if the command succeeded.
  if (!terminal.out) return fail_with_message(terminal, "the output can't be written", kRunFailed);
  return status;
}

}  // namespace

int run_command(std::vector<std::string> arguments, const Registries& registries,
                const Terminal& given) {
  VisibleText out{given.out};
  VisibleText err{given.err};
  const Terminal terminal = given.with_streams(out, err);
  clear_protected_input_files();
  const OutputClaims claims;
  register_metric_declarations([registries] { return metric_names(registries); });
  register_setting_traits(registries);
  try {
    return parse_and_run(std::move(arguments), registries, terminal, given.out);
  } catch (const UsageError& e) {
    terminal.out.flush();
    for (const Problem& p : e.problems()) print_problem(terminal, Problem::Kind::error, p);
    return kBadUsage;
  } catch (const RunError& e) {
    terminal.out.flush();
    print_problem(terminal, Problem::Kind::error, e.problem());
    return kRunFailed;
  } catch (const std::bad_alloc&) {
    return fail_with_message(terminal, "out of memory", kRunFailed);
  } catch (const std::exception& e) {
    return fail_with_message(terminal, fmt::format("internal error: {}", e.what()), kRunFailed);
  } catch (...) {
    return fail_with_message(terminal, "internal error: unknown exception", kRunFailed);
  }
}

int run_command(int argc, char** argv, const Registries& registries) {
  exit_on_interrupt();
  limit_memory();
  const std::vector<std::string> arguments(argv + (argc > 0 ? 1 : 0), argv + argc);
  return run_command(arguments, registries, detect_stdio_terminal());
}

}  // namespace shardsim
