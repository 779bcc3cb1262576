#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/cli/command.h"

namespace shardsim {

/// The arguments for running a config, which `shardsim run` and `shardsim sweep` share.
struct RunArguments {
  std::string config;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::string out;  ///< the file of a single run or the folder of a sweep; empty for the default
  std::string csv;  ///< the output folder for CSV tables; empty for none
  std::uint32_t jobs{0};
  bool fresh{false};  ///< run all points again, even if the folder has their results
  bool yes{false};    ///< run a sweep even if it is very large
  bool json{false};
  bool quiet{false};
  bool alone{false};  ///< do not share a sweep with other tasks of `mpirun` or `srun`

  // Only `run` has the next options.
  std::optional<double> budget;
  /// The file for a trace of some requests; if empty, none is written.
  std::string trace_out;
  bool live{false};  ///< print node utilization during the run

  // Only `sweep` has the next options.
  bool once{false};  ///< add no seeds beyond `replications`
  /// Further settings that are swept, as "SETTING=VALUE,VALUE". `run` has this option too.
  std::vector<std::string> over;
  /// The shard of the sweep that this process runs: "2/8" is the second eighth; empty for all.
  std::string shard;
  /// Run nothing, but read the results that the processes with --shard have written.
  bool merge{false};

  std::string rank_by{};
  bool verbose{false};
  bool add_plugins{true};  ///< see ConfigOverrides
  /// "citus" or "vitess" to print only the best sharding plan; empty otherwise.
  std::string plan_format{};
  bool quick{false};

  /// Adds the options that both commands have.
  void add_options(CLI::App& command);
};

/// Runs a config, prints the summary and writes the results. Returns the exit status.
int run_config(const Session& session, const RunArguments& arguments);

}  // namespace shardsim
