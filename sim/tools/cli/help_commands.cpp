#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <array>
#include <nlohmann/json.hpp>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/output/explainer.h"
#include "sim/tools/output/gallery.h"
#include "sim/tools/output/scenario_list.h"
#include "sim/tools/output/settings.h"
#include "sim/tools/runs/result_file.h"

// The commands that describe shardsim's own names: list, explain and schema.

namespace shardsim {

namespace {

struct ListArguments : OutputFlags {
  std::string what;

  void add_options(CLI::App& command) {
    command
        .add_option("what", what,
                    "systems, studies, placements, workloads, configs, metrics or gallery [the "
                    "scenarios, by system]")
        ->type_name("");
    command.add_flag("--json", json, "Print JSON");
  }
};

int run_list_command(const Session& session, const ListArguments& arguments) {
  if (arguments.what.empty()) {
    arguments.print_document_or_json(
        session, scenario_list_document(session.registries, session.terminal),
        list_command_json(entries_for_list_command("configs", session.registries)), 2);
    return kGood;
  }
  if (arguments.what == "gallery") {
    const std::vector<GalleryRow> rows = published_value_rows(session.registries);
    arguments.print_document_or_json(session, published_results_document(rows),
                                     published_results_json(rows), 2);
    return kGood;
  }
  const std::vector<ListEntry> entries =
      entries_for_list_command(arguments.what, session.registries);
  if (entries.empty() && !arguments.json) {
    const char* hint = arguments.what == "configs" ? " here; SHARDSIM_CONFIGS names a folder" : "";
    print_message(session.terminal, "there are no " + arguments.what + hint);
  }
  arguments.print_document_or_json(session, list_command_document(entries, session.terminal),
                                   list_command_json(entries), 2);
  return kGood;
}

struct ExplainArguments : OutputFlags {
  std::vector<std::string> words;

  void add_options(CLI::App& command) {
    add_required_argument(command, "name", words,
                          "A name from configs or results, or words to search for");
    command.add_flag("--json", json, "Print JSON");
  }
};

int run_explain_command(const Session& session, const ExplainArguments& arguments) {
  const std::string query = fmt::format("{}", fmt::join(arguments.words, " "));
  const Explainer explainer{session.registries};
  const std::vector<Explanation> found = explainer.explain(query);
  if (found.empty()) {
    throw UsageError(fmt::format("explain: nothing matches \"{}\"; shardsim list shows names{}",
                                 query, did_you_mean(query, explainer.names())));
  }
  arguments.print_document_or_json(session, explain_document(found), explain_json(found), 2);
  return kGood;
}

struct SchemaArguments {
  std::string what;

  void add_options(CLI::App& command) {
    add_required_argument(command, "what", what, "config or result");
  }
};

int print_schema(const Session& session, const SchemaArguments& arguments) {
  if (arguments.what == "config") {
    session.terminal.out << schema_of_configs(session.registries);
  } else if (arguments.what == "result") {
    session.terminal.out << result_schema(metrics_schema(session.registries));
  } else {
    constexpr std::array known{"config", "result"};
    throw UsageError(fmt::format("schema: there is no schema of \"{}\"; one of {}{}",
                                 arguments.what, fmt::join(known, ", "),
                                 did_you_mean(arguments.what, known)));
  }
  return kGood;
}

}  // namespace

constinit const Command commands::list{
    .name = "list",
    .summary = "List scenarios, systems, placement strategies, workloads or metrics",
    .examples = "",
    .add_options = &add_options<ListArguments, run_list_command>};

constinit const Command commands::explain{
    .name = "explain",
    .summary = "Explain a setting, metric, strategy or system, or search for a term",
    .examples = R"(Examples:
  shardsim explain ring                      a placement strategy
  shardsim explain cluster.node.queue        a setting
  shardsim explain ops.get.latency_us.p99    a metric
  shardsim explain hot partition             settings, metrics and scenarios for a term
  shardsim explain dynamodb                  the same for a product)",
    .add_options = &add_options<ExplainArguments, run_explain_command>};

constinit const Command commands::schema{
    .name = "schema",
    .summary = "Print the JSON Schema of configs or results",
    .examples = R"(Example:
  shardsim schema config > config.schema.json)",
    .add_options = &add_options<SchemaArguments, print_schema>};

}  // namespace shardsim
