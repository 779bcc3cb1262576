#include "sim/tools/cli/options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/plugins/plugin_names.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/output/sweep_files.h"
#include "sim/tools/output/terminal.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/results/top_settings.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

namespace {

struct SelectionOption {
  const char* name;
  const char* setting;
  const char* help;
  const char* placeholder{"NAME"};
};
constexpr auto kSelectionOptions = std::to_array<SelectionOption>({
    {"--design", kSelectedDesigns, "Only this design, by the name that tables show; repeatable"},
    {"--challenge", kSelectedChallenges, "Only this challenge; repeatable"},
    {"--at", kTimelineSetting,
     "An event over time, in place of the challenges: '10s: zone outage for 20s', '40s: join=10%' "
     "(any challenge or strength that `explain SYSTEM` lists), '5s: crash node 3', '5s: slow node "
     "3 6x', '5s: restart node 3', '5s: restart all for 2s' (each node's downtime, by default 10s; "
     "in turn, 5s apart), '5s: rate=3x for 2s' or '5s: rates.get=5x'. Without 'for', a change "
     "lasts "
     "to the end; repeatable",
     "'TIME: WHAT'"},
});

/// Reads --over, such as "/cluster/nodes=10,20", into a setting and its list of values, for the
/// `grid` of the config's sweep. A comma within brackets or quotes does not end a value.
JsonValue::Member parse_swept_values(const std::string& option_text) {
  const std::size_t equals = option_text.find('=');
  if (equals == std::string::npos || equals == 0 || equals + 1 == option_text.size()) {
    throw UsageError(fmt::format(
        "--over {}: must be SETTING=VALUE,VALUE,..., such as /cluster/nodes=10,20", option_text));
  }
  JsonValue list{.kind = JsonValue::Kind::array, .origin = "--over"};
  int depth = 0;
  bool quoted = false;
  for (std::size_t from = equals + 1, i = from; i <= option_text.size(); ++i) {
    const char c = i < option_text.size() ? option_text[i] : ',';
    if (c == '"') quoted = !quoted;
    if (!quoted && (c == '[' || c == '{')) ++depth;
    if (!quoted && (c == ']' || c == '}')) --depth;
    if (i < option_text.size() && (c != ',' || quoted || depth > 0)) continue;
    list.elements.push_back(option_value(option_text.substr(from, i - from), "--over"));
    if (list.elements.size() > 1 && list.elements.back().text.starts_with("000") &&
        leading_digits(list.elements.back().text).size() == 3) {
      throw UsageError(fmt::format(
          "--over {}: commas separate the values here; write 1,500,000 as 1.5M", option_text));
    }
    from = i + 1;
  }
  return {"/sweep/grid/" + escape_pointer_segment(to_json_pointer(option_text.substr(0, equals))),
          std::move(list)};
}

}  // namespace

std::string decimal_option_text(const std::string& text) {
  const std::optional<std::uint64_t> number = text_as_number<std::uint64_t>(text);
  if (!number) throw CLI::ValidationError(fmt::format("\"{}\" is not a whole number", text));
  return std::to_string(*number);
}

void add_config_argument(CLI::App& command, std::string& config, const char* help) {
  add_required_argument(command, "config", config, help);
}

void add_overrides(CLI::App& command, std::vector<std::string>& setting_overrides,
                   std::optional<std::string>& seed) {
  add_value_option(command, "--set", setting_overrides, "KEY=VALUE",
                   "Override a setting: nodes=30, a.b=value or /a/b=value; repeatable");
  add_value_option(command, "--seed", seed, "N", "Override the config's seed");
  add_selection_options(command, setting_overrides);
}

void add_selection_options(CLI::App& command, std::vector<std::string>& set) {
  for (const SelectionOption& option : kSelectionOptions) {
    const auto append = [&set, setting = option.setting](const std::vector<std::string>& names) {
      JsonValue list{.kind = JsonValue::Kind::array};
      for (const std::string& name : names) list.elements.push_back(JsonValue::of_string(name));
      set.push_back(fmt::format("{}={}", setting, compact_json_text(list)));
    };
    command.add_option_function<std::vector<std::string>>(option.name, append, option.help)
        ->type_name(option.placeholder)
        ->allow_extra_args(false);
  }
}

void add_over_option(CLI::App& command, std::vector<std::string>& over) {
  add_value_option(command, "--over", over, "KEY=V,V,...",
                   "Sweep a setting over these values; repeatable");
}

void add_swept_values(const std::vector<std::string>& over, ConfigOverrides& overrides) {
  for (const std::string& option : over) {
    auto swept = parse_swept_values(option);
    if (std::ranges::contains(overrides.values, swept.first, &decltype(swept)::first)) {
      throw UsageError(fmt::format(
          "--over {}: the setting is already swept; give all values in one list", option));
    }
    overrides.values.push_back(std::move(swept));
  }
}

void add_replications_option(CLI::App& command, std::vector<std::string>& set, const char* help) {
  const auto append = [&set](std::uint32_t n) {
    set.push_back(fmt::format("/replications={}", n));
  };
  command.add_option_function<std::uint32_t>("--seeds", append, help)
      ->type_name("N")
      ->transform(&decimal_option_text)
      ->check(CLI::Range(1, 10'000));
}

std::string option_for_override(const std::string& assignment) {
  const std::size_t equals = assignment.find('=');
  const std::string setting = setting_of_grid_axis(assignment.substr(0, equals));
  const JsonValue list = option_value(assignment.substr(equals + 1), "--over");
  std::vector<std::string> values;
  for (const SelectionOption& option : kSelectionOptions) {
    if (assignment.substr(0, equals) != option.setting || list.elements.empty()) continue;
    for (const JsonValue& name : list.elements)
      values.push_back(fmt::format("{} {}", option.name, quote_for_shell(name.text)));
    return fmt::format("{}", fmt::join(values, " "));
  }
  if (setting.empty()) return "--set " + quote_for_shell(assignment);
  for (const JsonValue& value : list.elements) {
    const bool is_word = value.is_string() && !value.text.empty() &&
                         value.text.find_first_of(",\"[]{}") == std::string::npos &&
                         option_value(value.text, "--over").is_string();
    values.push_back(is_word ? value.text : compact_json_text(value));
  }
  return "--over " + quote_for_shell(fmt::format("{}={}", setting, fmt::join(values, ",")));
}

void add_jobs_option(CLI::App& command, std::uint32_t& jobs, const char* help) {
  add_value_option(command, "-j,--jobs", jobs, "N", help)->check(CLI::Range(1, 4096));
}

void add_objective_option(CLI::App& command, std::vector<std::string>& objective,
                          const char* default_slo) {
  add_value_option(
      command, "--slo", objective, "TEXT",
      fmt::format("The SLO, such as 'ops.get.p99 < 20ms'; repeatable [the config's, or else {}]",
                  default_slo));
}

void add_budget_option(CLI::App& command, std::optional<double>& max_simulated_requests,
                       const char* help) {
  const auto read = [&max_simulated_requests](const std::string& text) {
    const std::optional<double> count = parse_real(JsonValue::of_string(text)).value;
    if (!count || !(*count > 0))
      throw CLI::ValidationError("--budget",
                                 "\"" + text + "\" is not a number of requests; at least 1");
    max_simulated_requests = count;
  };
  command.add_option_function<std::string>("--budget", read, help)->type_name("N");
}

void add_output_option(CLI::App& command, const char* names, std::string& path,
                       const char* placeholder, const std::string& help) {
  add_value_option(command, names, path, placeholder, help)->check([](const std::string& text) {
    return text.empty() ? "needs a path" : "";
  });
  if (command.get_option_no_throw("--overwrite") != nullptr) return;
  command.add_flag("--overwrite")
      ->description("Replace files that are not earlier output of this command");
  // The Python package chooses its own default paths. A single result gets the extension .json.
  command.add_flag("--out-is-default")->group("");
}

OutputRules output_rules(const CLI::App& command, const Terminal& terminal) {
  const auto is_given = [&](const char* name) {
    const CLI::Option* option = command.get_option_no_throw(name);
    return option != nullptr && !option->empty();
  };
  const auto is_set = [&](const char* flag) {
    return is_given(flag) && command.get_option(flag)->as<bool>();
  };
  return {.is_default = is_set("--out-is-default"),
          .overwrite = is_set("--overwrite"),
          .is_selection = is_set("--quick") ||
                          std::ranges::any_of(kSelectionOptions, is_given, &SelectionOption::name),
          .note = [&](const std::string& note) { print_message(terminal, "note: " + note); }};
}

void add_report_option(CLI::App& command, std::string& file) {
  add_output_option(command, "-o,--out", file, "FILE", "Also write a file that `report` can chart");
}

void add_trace_option(CLI::App& command, std::string& file) {
  add_output_option(
      command, "--trace-out", file, "FILE",
      "Write a trace of the slowest requests and a random sample, for ui.perfetto.dev");
}

void add_names_option(CLI::App& command) {
  command.add_flag("--names")->description(
      "Keep the names of a data file's keys in results, traces and exports");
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

void print_settings_without_effect(const Terminal& terminal, const ConfigFile& config) {
  for (const Problem& p : config.without_effect) print_problem(terminal, Problem::Kind::warning, p);
}

void print_caveats_beside_tables(const Terminal& terminal, const Document& caveats,
                                 Verbosity level) {
  if (terminal.tables == TableFormat::text) return;
  for (const std::string& text : caveats.warnings()) print_message(terminal, "warning: " + text);
  for (const std::string& line : caveats.summary_lines(level)) print_message(terminal, line);
}

void OutputFlags::print_document_or_json(const Session& session, const Document& document,
                                         const nlohmann::ordered_json& as_json,
                                         int json_indent) const {
  if (!json) return document.print(session.terminal, verbosity());
  session.terminal.out << json_text(as_json, json_indent) << "\n";
}

ConfigOverrides ConfigArguments::overrides() const {
  ConfigOverrides all{.set = set, .seed = seed};
  add_swept_values(over, all);
  return all;
}

ConfigFile ConfigArguments::load_config_requiring_plugin_use(const Session& session) const {
  const std::string file = config_path_with_note(config, session.terminal);
  ConfigFile loaded = is_sweep_folder(file)
                          ? load_config_of_stored_sweep(file, overrides(), session.registries)
                          : load_config(file, overrides(), session.registries);
  for (const StrategyChoice& plugin : registered_plugins(session.registries)) {
    const auto uses_it = [&](const Point& p) { return uses_plugin(p.config, plugin); };
    if (std::ranges::any_of(loaded.points, uses_it)) continue;
    throw UsageError(fmt::format("{}: {} does not use \"{}\"; add --set {}={}",
                                 cli_option_for_plugin_kind(plugin.kind), config, plugin.name,
                                 plugin.setting, plugin.name));
  }
  return loaded;
}

void SearchArguments::add_search_options(CLI::App& command, const char* seeds_help, int min_seeds) {
  add_value_option(command, "--seeds", seeds, "N", seeds_help)->check(CLI::Range(min_seeds, 1000));
  add_jobs_option(command, jobs, "Threads [one per core]");
  add_format_option(command);
  add_verbose_option(command, verbose);
  command.add_flag("--json", json, "Print JSON instead of a table");
  command.add_flag("-q,--quiet", quiet, "Print only the summary, without progress");
}

std::string config_path_with_note(const std::string& name_or_path, const Terminal& terminal) {
  std::string note;
  std::string path = resolve_config_path(name_or_path, &note);
  if (!note.empty()) print_message(terminal, note);
  return path;
}

}  // namespace shardsim
