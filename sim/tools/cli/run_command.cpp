#include <CLI/CLI.hpp>

#include "sim/tools/cli/options.h"
#include "sim/tools/cli/run_config.h"
#include "sim/tools/diagnosis/trace_file.h"

namespace shardsim {

namespace {

struct RunCommandArguments : RunArguments {
  void add_options(CLI::App& c) {
    add_budget_option(
        c, budget,
        "Repeat a sweep's points until so many requests are simulated, at most [6000000]");
    RunArguments::add_options(c);
    add_trace_option(c, trace_out);
    c.add_flag("--live", live, "Print the load of the nodes while the run goes on");
  }
};

int run_and_answer(const Session& session, const RunCommandArguments& a) {
  return run_config(session, a);
}

}  // namespace

constinit const Command commands::run{
    .name = "run",
    .summary = "Run a config and answer its question, with as many runs as it takes",
    .examples = R"(Examples:
  shardsim run hot_keys                     a ready config: see shardsim list configs
  shardsim run config.json --set store.placement.strategy=jump --out results/jump.json
  shardsim run config.json --set replications=10    ten runs of each point, no more, no less
  shardsim run results/hot_keys.json       runs a result again and compares the bytes
  shardsim run results/shop                the same for a whole sweep)",
    .add_options = &add_options<RunCommandArguments, run_and_answer>};

}  // namespace shardsim
