#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/output/terminal.h"

namespace CLI {
class App;
}

namespace shardsim {

// Several commands have these options. They are defined here, so that each has the same name and
// description everywhere.

/// Adds the first argument of a command: the config that it is about.
void add_config_argument(CLI::App& command, std::string& config, const char* meaning);

/// Adds --set and --seed, which change settings of the config.
void add_overrides(CLI::App& command, std::vector<std::string>& set,
                   std::optional<std::string>& seed);

/// Adds --jobs, the number of threads.
void add_jobs_option(CLI::App& command, std::uint32_t& jobs, const char* meaning);

/// Adds --objective. `usual` describes the bounds that hold if neither the option nor the config
/// has any.
void add_objective_option(CLI::App& command, std::vector<std::string>& objective,
                          const char* usual);

/// Adds --budget, the number of requests that may be simulated.
void add_budget_option(CLI::App& command, std::optional<double>& budget, const char* meaning);

/// Adds --out, for an answer that `report` can draw.
void add_report_option(CLI::App& command, std::string& file);

/// Adds --verbose.
void add_verbose_option(CLI::App& command, bool& verbose);

/// Adds --format. table_format() returns the chosen format, or text if the user or the command has
/// no such option.
void add_format_option(CLI::App& command);
TableFormat table_format(const CLI::App& command);

/// The arguments of commands that run a config many times in order to find something.
struct SearchArguments {
  std::string config;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::uint32_t seeds;
  std::uint32_t jobs{0};  ///< how many threads to use; 0 for one per core
  bool json{false};
  bool quiet{false};
  bool verbose{false};

  explicit SearchArguments(std::uint32_t usual_seeds) : seeds(usual_seeds) {}
  /// Adds --seeds, --jobs, --format, --json and --quiet.
  void add_search_options(CLI::App& command, const char* meaning_of_seeds);
};

}  // namespace shardsim
