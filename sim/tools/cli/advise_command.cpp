#include <CLI/CLI.hpp>
#include <filesystem>
#include <ostream>

#include "sim/config/whole_file.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/interrupt.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

struct AdviseArguments : SearchArguments {
  std::vector<std::string> objective;  ///< the SLO; empty for that of the config
  std::string write;                   ///< the file for the best config; empty for the default
  std::optional<double> budget;

  AdviseArguments() : SearchArguments(10) {}
  void add_options(CLI::App& command) {
    add_config_argument(command, config, "A config, a result file or a built-in scenario");
    add_objective_option(command, objective, "errors below 0.1% and 30% headroom");
    add_overrides(command, set, seed);
    command
        .add_option("--write", write, "Where to write the best config [results/NAME_advised.json]")
        ->type_name("PATH");
    add_budget_option(command, budget,
                      "Stop after this many simulated requests [about half a minute]");
    add_search_options(command, "Seeds for the final comparison [10]");
  }

  std::string rerun_arguments_text() const {
    std::string words = quote_for_shell(config);
    for (const std::string& bound : objective) words += " --slo " + quote_for_shell(bound);
    for (const std::string& setting : set) words += " --set " + quote_for_shell(setting);
    return seed ? words + " --seed " + quote_for_shell(*seed) : words;
  }
};

int advise_on_config(const Session& session, const AdviseArguments& arguments) {
  const Terminal& t = session.terminal;
  const ConfigFile config = load_config_naming_all_plugins(
      session, arguments.config, {.set = arguments.set, .seed = arguments.seed});
  AdviseOptions options{.objective = chosen_objective(arguments.objective, config),
                        .seeds = arguments.seeds,
                        .jobs = arguments.jobs,
                        .budget = arguments.budget.value_or(0)};
  const std::filesystem::path path =
      arguments.write.empty() ? std::filesystem::path{"results"} / (config.name + "_advised.json")
                              : std::filesystem::path{arguments.write};
  check_writable(path);
  const Verbosity level = verbosity_of(arguments.quiet, arguments.verbose);
  // If stdout is for programs, the log goes to stderr.
  std::ostream& log_stream = arguments.json || t.tables != TableFormat::text ? t.err : t.out;
  Terminal screen = t;
  screen.tables = TableFormat::text;
  AdviceLog log{config};
  ProgressBar progress{t, arguments.quiet};
  const GracefulInterrupt signal;
  options.progress = [&](double share) { progress.show(share, 0); };
  options.tried = [&](const Advice& so_far, const RemedyTrial& trial, bool best) {
    progress.clear();
    log_stream << log.add(so_far, trial, best).render(screen, level) << std::flush;
  };
  options.stop = [&signal] { return signal.requested(); };
  const Advice advice = advise_on(config, options);
  progress.clear();
  if (advice.trials.empty()) {
    print_message(t, "stopped before the first run finished; there is no result");
    return signal.status();
  }
  if (!arguments.quiet) log_stream << "\n";
  std::string file;
  if (advice.best != advice.as_it_is || arguments.json || !arguments.write.empty()) {
    const std::vector<std::string>& slo =
        arguments.objective.empty() ? config.objective : arguments.objective;
    write_atomically(path, format_recommended_config(config, advice, path, slo));
    file = path.string();
  }
  if (arguments.json) {
    t.out << advice_json(config, advice, file);
  } else {
    print(session, advice_document(config, advice, arguments.rerun_arguments_text(), file), level);
  }
  return signal.status();
}

}  // namespace

constinit const Command commands::advise{
    .name = "advise",
    .summary = "Find the config changes that help most, and their cost",
    .examples = R"(Examples:
  shardsim advise popular_keys
  shardsim advise config.json --slo 'ops.get.p99 < 20ms' --write better.json
  shardsim advise config.json --set workload.arrivals.rate=60k/s    at peak load)",
    .add_options = &add_options<AdviseArguments, advise_on_config>,
    .plugins = Command::Plugins::all};

}  // namespace shardsim
