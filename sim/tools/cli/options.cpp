#include "sim/tools/cli/options.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/plugins/plugin_names.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"

namespace shardsim {

void add_config_argument(CLI::App& command, std::string& config, const char* help) {
  add_required_argument(command, "config", config, help);
}

void add_overrides(CLI::App& command, std::vector<std::string>& setting_overrides,
                   std::optional<std::string>& seed) {
  add_value_option(command, "--set", setting_overrides, "KEY=VALUE",
                   "Override a setting: a.b=value or /a/b=value; repeatable");
  add_value_option(command, "--seed", seed, "N", "Override the config's seed");
}

void add_jobs_option(CLI::App& command, std::uint32_t& jobs, const char* help) {
  add_value_option(command, "-j,--jobs", jobs, "N", help)->check(CLI::Range(1, 4096));
}

void add_objective_option(CLI::App& command, std::vector<std::string>& objective,
                          const char* default_slo) {
  add_value_option(
      command, "--slo,--objective", objective, "TEXT",
      fmt::format("The SLO, such as 'ops.get.p99 < 20ms'; repeatable [the config's, or else {}]",
                  default_slo));
}

void add_budget_option(CLI::App& command, std::optional<double>& max_simulated_requests,
                       const char* help) {
  add_value_option(command, "--budget", max_simulated_requests, "N", help)
      ->check([](const std::string& n) {
        const bool number = n.find_first_not_of("0123456789.e+") == std::string::npos &&
                            n.find_first_of("123456789") != std::string::npos;
        return number ? "" : "\"" + n + "\" is not a number of requests; at least 1";
      });
}

void add_report_option(CLI::App& command, std::string& file) {
  add_value_option(command, "-o,--out", file, "FILE", "Also write a file that `report` can chart");
}

void add_trace_option(CLI::App& command, std::string& file) {
  add_value_option(
      command, "--trace-out", file, "FILE",
      "Write a trace of the slowest requests and a random sample, for ui.perfetto.dev");
}

void add_verbose_option(CLI::App& command, bool& verbose) {
  command.add_flag("-v,--verbose", verbose,
                   "Also print charts, all intervals and significance letters");
}

void add_format_option(CLI::App& command) {
  constexpr const char* kHelp = "Print only the table, as markdown, latex or csv";
  command.add_option("--format", kHelp)
      ->type_name("WORD")
      ->check(CLI::IsMember({"markdown", "latex", "csv"}));
}

TableFormat table_format(const CLI::App& command) {
  const CLI::Option* option = command.get_option_no_throw("--format");
  if (option == nullptr || option->empty()) return TableFormat::text;
  const std::string& word = option->results().back();
  if (word == "markdown") return TableFormat::markdown;
  return word == "latex" ? TableFormat::latex : TableFormat::csv;
}

void OutputFlags::print_document_or_json(const Session& session, const Document& document,
                                         const nlohmann::ordered_json& as_json,
                                         int json_indent) const {
  session.terminal.out << (json ? json_text(as_json, json_indent) + "\n"
                                : document.render(session.terminal, verbosity()));
}

ConfigFile ConfigArguments::load_config_requiring_plugin_use(const Session& session) const {
  ConfigFile loaded = load_config(resolve_config_path(config, &session.terminal),
                                  {.set = set, .seed = seed}, session.registries);
  for (const StrategyChoice& plugin : registered_plugins(session.registries)) {
    const auto uses_it = [&](const Point& p) { return uses_plugin(p.config, plugin); };
    if (std::ranges::any_of(loaded.points, uses_it)) continue;
    throw UsageError(fmt::format("{}: {} does not use \"{}\"; add --set {}={}",
                                 cli_option_for_plugin_kind(plugin.kind), config, plugin.name,
                                 plugin.setting, plugin.name));
  }
  return loaded;
}

void SearchArguments::add_search_options(CLI::App& command, const char* seeds_help) {
  add_value_option(command, "--seeds", seeds, "N", seeds_help)->check(CLI::Range(2, 1000));
  add_jobs_option(command, jobs, "Threads [one per core]");
  add_format_option(command);
  add_verbose_option(command, verbose);
  command.add_flag("--json", json, "Print JSON instead of a table");
  command.add_flag("-q,--quiet", quiet, "Print only the summary, without progress");
}

}  // namespace shardsim
