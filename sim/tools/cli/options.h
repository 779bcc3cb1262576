#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "sim/config/quantities.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/results/sweep_points.h"

namespace shardsim {

struct ConfigFile;
struct ConfigOverrides;

// `command` is a CLI::App, whose header is too slow to include here.

/// An integer option's text without leading zeros, which CLI11 would take for octal. Throws
/// CLI::ValidationError unless it is all digits.
std::string decimal_option_text(const std::string& text);

/// Adds an option with a value, which --help shows as `placeholder`. An option for a vector may be
/// repeated, with one value each time.
auto* add_value_option(auto& command, const char* names, auto& value, const char* placeholder,
                       const std::string& help) {
  auto* option = command.add_option(names, value, help);
  if constexpr (std::is_integral_v<std::remove_cvref_t<decltype(value)>>)
    option->transform(&decimal_option_text);
  return option->type_name(placeholder)->allow_extra_args(false);
}
/// Adds a required positional argument, or several for a vector.
void add_required_argument(auto& command, const char* name, auto& value, const char* help) {
  command.add_option(name, value, help)->required()->type_name("");
}

/// Parses a rate or a duration; nullopt for an empty text. Throws UsageError unless it is above 0.
template <class T>
std::optional<T> parse_positive_option(const std::string& text, const char* option,
                                       Parsed<T> (*parse)(const JsonValue&)) {
  if (text.empty()) return {};
  const Parsed<T> read = parse(option_value(text, option));
  if (!read.value) throw UsageError(option + (": " + read.wrong.text()));
  if (!(T{} < *read.value)) throw UsageError(option + std::string{": must be above 0"});
  return read.value;
}

// Options that several commands share.

/// Adds the positional config argument.
void add_config_argument(CLI::App& command, std::string& config, const char* help);

/// Adds --set, --seed and the selection options, which change settings of the config.
void add_overrides(CLI::App& command, std::vector<std::string>& setting_overrides,
                   std::optional<std::string>& seed);

/// Adds --design and --challenge. They append `select` to `set`, so they must be added after --set.
void add_selection_options(CLI::App& command, std::vector<std::string>& set);

/// Adds --over, whose texts add_swept_values() adds to the `grid` of a config's sweep.
void add_over_option(CLI::App& command, std::vector<std::string>& over);
void add_swept_values(const std::vector<std::string>& over, ConfigOverrides& overrides);

/// Adds --seeds for a command that runs a config as it is. It appends `replications` to `set`, so
/// it must be added after --set.
void add_replications_option(CLI::App& command, std::vector<std::string>& set, const char* help);

/// The option that sets an entry of ConfigFile::set, quoted for a shell: --over for an axis of the
/// sweep, --design and --challenge for a selection, and otherwise --set.
std::string option_for_override(const std::string& assignment);

/// Adds --jobs, the number of threads.
void add_jobs_option(CLI::App& command, std::uint32_t& jobs, const char* help);

/// Adds --slo. `default_slo` describes the SLO if neither it nor the config sets one.
void add_objective_option(CLI::App& command, std::vector<std::string>& objective,
                          const char* default_slo);

/// Adds --budget, the number of requests that may be simulated.
void add_budget_option(CLI::App& command, std::optional<double>& max_simulated_requests,
                       const char* help);

/// Adds an option for a path that the command writes and, with the first such option, --overwrite.
void add_output_option(CLI::App& command, const char* names, std::string& path,
                       const char* placeholder, const std::string& help);
/// The rules that the options of a parsed command give; notes go to the terminal.
OutputRules output_rules(const CLI::App& command, const Terminal& terminal);

/// Adds --out, for a file that `report` can chart.
void add_report_option(CLI::App& command, std::string& file);

/// Adds --trace-out, for a trace of the slowest requests and a random sample.
void add_trace_option(CLI::App& command, std::string& file);

/// Adds --names, which run_command() applies.
void add_names_option(CLI::App& command);

/// Adds --verbose.
void add_verbose_option(CLI::App& command, bool& verbose);

/// Adds --format. table_format() returns the chosen format, or text if none was given.
void add_format_option(CLI::App& command);
TableFormat table_format(const CLI::App& command);

/// Prints the warnings about settings without effect, before any run starts.
void print_settings_without_effect(const Terminal& terminal, const ConfigFile& config);

/// With --format, stdout has only tables, so the caveats go to stderr. Otherwise prints nothing.
void print_caveats_beside_tables(const Terminal& terminal, const Document& caveats,
                                 Verbosity level);

/// --json, --quiet and --verbose. Each command describes these flags itself.
struct OutputFlags {
  bool json{false};
  bool quiet{false};
  bool verbose{false};

  Verbosity verbosity() const { return verbosity_from_flags(quiet, verbose); }
  void print_document_or_json(const Session& session, const Document& document,
                              const nlohmann::ordered_json& as_json, int json_indent = 1) const;
};

/// The arguments of a command that analyzes one config.
struct ConfigArguments : OutputFlags {
  std::string config;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::vector<std::string> over;

  ConfigOverrides overrides() const;
  /// Loads the config, or that of a sweep's folder, as it is, and so adds no plug-in to its sweep.
  /// Throws UsageError if the config does not name a plug-in of the command line.
  ConfigFile load_config_requiring_plugin_use(const Session& session) const;
};

/// The arguments that the search commands share.
struct SearchArguments : ConfigArguments {
  std::uint32_t seeds;
  std::uint32_t jobs{0};  ///< how many threads to use; 0 for one per core

  explicit SearchArguments(std::uint32_t default_seeds) : seeds(default_seeds) {}
  /// Adds --seeds, --jobs, --format, --verbose, --json and --quiet. A comparison needs two seeds.
  void add_search_options(CLI::App& command, const char* seeds_help, int min_seeds = 2);
};

/// resolve_config_path(), with its note printed.
std::string config_path_with_note(const std::string& name_or_path, const Terminal& terminal);

}  // namespace shardsim
