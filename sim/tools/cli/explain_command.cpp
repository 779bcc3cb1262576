#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/help/explain_document.h"

namespace shardsim {

namespace {

struct ExplainArguments {
  std::vector<std::string> words;
  bool json{false};

  void add_options(CLI::App& command) {
    command.add_option("name", words, "A name from configs or results, or words to search for")
        ->required()
        ->type_name("");
    command.add_flag("--json", json, "Print JSON");
  }
};

int explain_name(const Session& session, const ExplainArguments& arguments) {
  const std::string query = fmt::format("{}", fmt::join(arguments.words, " "));
  const Explainer explainer{session.registries};
  const std::vector<Explanation> found = explainer.explain(query);
  if (found.empty()) {
    throw UsageError(fmt::format("explain: nothing matches \"{}\"; shardsim list shows names{}",
                                 query, did_you_mean(query, explainer.names())));
  }
  if (arguments.json) {
    session.terminal.out << json_text(explain_json(found), 2) << "\n";
  } else {
    print(session, explain_document(found));
  }
  return kGood;
}

}  // namespace

constinit const Command commands::explain{
    .name = "explain",
    .summary = "Explain a setting, metric, strategy or system, or search for a term",
    .examples = R"(Examples:
  shardsim explain ring                      a placement strategy
  shardsim explain cluster.node.queue        a setting
  shardsim explain ops.get.latency_us.p99    a metric
  shardsim explain hot partition             settings, metrics and scenarios for a term
  shardsim explain dynamodb                  the same for a product)",
    .add_options = &add_options<ExplainArguments, explain_name>};

}  // namespace shardsim
