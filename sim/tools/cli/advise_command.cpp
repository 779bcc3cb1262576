#include <CLI/CLI.hpp>
#include <filesystem>
#include <ostream>

#include "sim/config/whole_file.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/interrupt.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/search/advise_document.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

struct AdviseArguments : SearchArguments {
  std::vector<std::string> objective;  ///< the SLO; empty for that of the config
  std::string write;                   ///< the file for the best config; empty for the default
  std::optional<double> budget;

  AdviseArguments() : SearchArguments(10) {}
  void add_options(CLI::App& c) {
    add_config_argument(c, config, "A config, a result file or a built-in scenario");
    add_objective_option(c, objective, "errors below 0.1% and 30% headroom");
    add_overrides(c, set, seed);
    c.add_option("--write", write, "Where to write the best config [results/NAME_advised.json]")
        ->type_name("PATH");
    add_budget_option(c, budget, "Stop after this many simulated requests [about half a minute]");
    add_search_options(c, "Seeds for the final comparison [10]");
  }

  std::string rerun_arguments_text() const {
    std::string words = quote_for_shell(config);
    for (const std::string& bound : objective) words += " --slo " + quote_for_shell(bound);
    for (const std::string& setting : set) words += " --set " + quote_for_shell(setting);
    return seed ? words + " --seed " + quote_for_shell(*seed) : words;
  }
};

int advise_on_config(const Session& session, const AdviseArguments& a) {
  const Terminal& t = session.terminal;
  const ConfigFile config = load_config(resolve_config_path(a.config, &t),
                                        {.set = a.set, .seed = a.seed}, session.registries);
  AdviseOptions options{.objective = chosen_objective(a.objective, config),
                        .seeds = a.seeds,
                        .jobs = a.jobs,
                        .budget = a.budget.value_or(0)};
  const std::filesystem::path path =
      a.write.empty() ? std::filesystem::path{"results"} / (config.name + "_advised.json")
                      : std::filesystem::path{a.write};
  check_writable(path);
  const Verbosity level = verbosity_of(a.quiet, a.verbose);
  // If stdout is for programs, the log goes to stderr.
  std::ostream& log_stream = a.json || t.tables != TableFormat::text ? t.err : t.out;
  Terminal screen = t;
  screen.tables = TableFormat::text;
  AdviceLog log{config};
  ProgressBar progress{t, a.quiet};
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
    tell(t, "stopped before the first run finished; there is no result");
    return signal.status();
  }
  if (!a.quiet) log_stream << "\n";
  std::string file;
  if (advice.best != advice.as_it_is || a.json || !a.write.empty()) {
    const std::vector<std::string>& slo = a.objective.empty() ? config.objective : a.objective;
    write_atomically(path, format_recommended_config(config, advice, path, slo));
    file = path.string();
  }
  if (a.json) {
    t.out << advice_json(config, advice, file);
  } else {
    print(session, advice_document(config, advice, a.rerun_arguments_text(), file), level);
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
    .add_options = &add_options<AdviseArguments, advise_on_config>};

}  // namespace shardsim
