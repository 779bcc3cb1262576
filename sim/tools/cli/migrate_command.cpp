#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>
#include <ostream>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/results/migrate.h"

namespace shardsim {

namespace {

struct MigrateArguments {
  std::vector<std::string> files;

  void add_options(CLI::App& command) {
    add_required_argument(command, "files", files,
                          "Results, data of reports, or a sweep's summary.json or CSV files");
  }
};

int print_migrated_files(const Session& session, const MigrateArguments& arguments) {
  for (const std::string& file : arguments.files) {
    const bool is_table = file.ends_with(".csv");
    const std::string text = is_table ? read_stored_table(file) : read_stored_json(file);
    if (!is_table && !is_stored_json(text))
      throw UsageError(file +
                       R"(: is not a result file; "shardsim run" creates one from a config)");
    // migrate() does not parse the current format. Our parser locates the damage.
    if (!is_table && !nlohmann::ordered_json::accept(text, true)) parse_json(text, file);
    session.terminal.out << text;
  }
  return kGood;
}

}  // namespace

constinit const Command commands::migrate{
    .name = "migrate",
    .summary = "Print stored files of any release in the current format",
    .examples = R"(Examples:
  shardsim migrate old.json | jq .metrics.requests
  shardsim migrate results/old/points.csv > points.csv)",
    .add_options = &add_options<MigrateArguments, print_migrated_files>,
    .prints_files = true};

}  // namespace shardsim
