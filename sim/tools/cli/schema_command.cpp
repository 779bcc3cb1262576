#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <ostream>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/help/settings.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

struct SchemaArguments {
  std::string what;

  void add_options(CLI::App& command) {
    command.add_option("what", what, "config or result")->required()->type_name("");
  }
};

int print_schema(const Session& session, const SchemaArguments& arguments) {
  if (arguments.what == "config") {
    session.terminal.out << schema_of_configs(session.registries);
  } else if (arguments.what == "result") {
    session.terminal.out << result_schema(metrics_schema(session.registries));
  } else {
    const std::vector<std::string> known{"config", "result"};
    throw UsageError(fmt::format("schema: there is no schema of \"{}\"; one of {}{}",
                                 arguments.what, fmt::join(known, ", "),
                                 did_you_mean(arguments.what, known)));
  }
  return kGood;
}

}  // namespace

constinit const Command commands::schema{
    .name = "schema",
    .summary = "Print the JSON Schema of configs or results",
    .examples = R"(Example:
  shardsim schema config > config.schema.json)",
    .add_options = &add_options<SchemaArguments, print_schema>};

}  // namespace shardsim
