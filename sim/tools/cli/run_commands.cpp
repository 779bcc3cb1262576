#include <CLI/CLI.hpp>

#include "sim/products/products.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/cli/run_config.h"

namespace shardsim {

namespace {

Command::Run add_run_options(CLI::App& command) {
  const auto a = std::make_shared<RunArguments>();
  a->add_options(command);
  add_budget_option(command, a->budget,
                    "Max requests to simulate when adding seeds to a sweep [6000000]");
  add_trace_option(command, a->trace_out);
  command.add_flag("--live", a->live, "Print node utilization during the run");
  return [a](const Session& session) { return run_config(session, *a); };
}

Command::Run add_sweep_options(CLI::App& command) {
  const auto a = std::make_shared<RunArguments>();
  a->once = true;
  add_value_option(command, "--shard", a->shard, "I/N",
                   "Run part I of N of the points, as one task of a job array");
  command.add_flag(
      "--merge", a->merge,
      "Combine the results of --shard jobs without running anything, or list the missing ones");
  a->add_options(command);
  return [a](const Session& session) { return run_config(session, *a); };
}

}  // namespace

void RunArguments::add_options(CLI::App& command) {
  add_config_argument(command, config,
                      "A system, a built-in scenario, a config file or a result file");
  add_overrides(command, set, seed);
  add_over_option(command, over);
  command.add_flag("--quick", quick,
                   "Run only the cells of a scorecard that decide its recommendation");
  add_replications_option(command, set, "Seeds per point [the config's replications]");
  add_output_option(command, "-o,--out", out, "PATH",
                    "The result file, or the result folder of a sweep; replaces an earlier result "
                    "[results/NAME, whose earlier result moves to results/NAME.1]");
  add_value_option(
      command, "--rank-by", rank_by, "METRIC",
      "Rank designs by this metric, such as p99, errors or ops.get.p50 "
      "[chosen for the config: usually max throughput, or the scorecard if it has challenges]");
  command
      .add_option_function<std::string>(
          "--format",
          [this](const std::string& word) {
            if (plan_format_named(word) != PlanFormat::none) plan_format = word;
          },
          "Print only the table, as markdown, latex or csv, or only the best sharding plan, for "
          "citus or vitess")
      ->type_name("WORD")
      ->check(CLI::IsMember({"markdown", "latex", "csv", "citus", "vitess"}));
  add_verbose_option(command, verbose);
  command.add_flag("--json", json, "Print the result as JSON instead of a summary");
  command.add_flag("-q,--quiet", quiet, "Print only the summary, without progress");
  command.option_defaults()->group("Further options");
  add_output_option(command, "--csv", csv, "DIR", "Also write the tables as CSV files");
  add_names_option(command);
  add_jobs_option(command, jobs,
                  "Threads for a sweep [one per core; one per process under mpirun]");
  command.add_flag("--fresh", fresh, "Rerun points whose results are cached");
  command.add_flag("--alone", alone,
                   "Under mpirun or srun, do not share the sweep with the other tasks");
  command.add_flag("--yes", yes, "Allow a sweep of more than 100000 runs");
}

constinit const Command commands::run{
    .name = "run",
    .summary = "Test the designs of a system or config, and recommend one",
    .examples = R"(Examples:
  shardsim run kv_store --set nodes=48     every design against every challenge
  shardsim run kv_store --design ring --challenge 'zone outage'
  shardsim run kv_store --over hot_reads=5k/s,20k/s    where the recommendation changes
  shardsim run hot_keys                    a built-in scenario; see shardsim list configs
  shardsim run config.json --set store.placement.strategy=jump --out results/jump.json
  shardsim run config.json --set nodes=30 --over zipf=0,0.9,1.2
  shardsim run config.json --seeds 10      exactly ten seeds per point
  shardsim run balancer_benchmark --planner 'mine=python3 mine.py'    rank your own balancer
  shardsim run app.json --format citus     the DDL of the best sharding plan
  shardsim run results/hot_keys.json       rerun a result and check that it is bit-identical
  shardsim run results/shop                the same for a whole sweep)",
    .add_options = &add_run_options,
    .plugins = Command::Plugins::all};

constinit const Command commands::sweep{.name = "sweep",
                                        .summary = "Run each point of a config's sweep once",
                                        .examples = R"(Examples:
  shardsim sweep config.json --over /cluster/nodes=10,20,40 --over /seed=1,2,3
  shardsim sweep hot_keys --over store.replication.replicas=3,5 --out results/rf
  shardsim sweep config.json --shard $SLURM_ARRAY_TASK_ID/8 --out /shared/results
  shardsim sweep config.json --merge --out /shared/results
  mpirun -n 64 shardsim sweep config.json --out /shared/results)",
                                        .add_options = &add_sweep_options,
                                        .plugins = Command::Plugins::all};

}  // namespace shardsim
