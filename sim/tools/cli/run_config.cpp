#include "sim/tools/cli/run_config.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>
#include <ostream>
#include <set>
#include <sstream>

#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/cli/run_modes.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/diagnosis/trace_file.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/sweep/shared_sweep.h"
#include "sim/tools/sweep/sweep_rerun.h"

namespace shardsim {

namespace {

/// Prints warnings about settings without effect. With --quiet, only those about settings from the
/// command line are printed, since the user has just typed them.
void warn(const Session& session, const RunArguments& a,
          const std::vector<Problem>& without_effect) {
  for (const Problem& p : without_effect) {
    if (a.quiet && !p.place.starts_with("--")) continue;
    tell(session.terminal, "warning: " + p.text());
  }
}

/// Says before the runs begin that they take long, and why. Returns whether they do. `points` has
/// the estimates for a usual machine, so that a config gets the same note everywhere.
bool note_long_runs(const Session& session, const RunArguments& a, const ConfigFile& config,
                    const std::vector<RunEstimate>& points) {
  constexpr double kLongS = 20;  // of processor time: ten seconds on two cores
  double takes_s = 0;
  double requests = 0;
  for (const RunEstimate& point : points) {
    takes_s += point.reference_s;
    requests += point.requests;
  }
  for (std::size_t i = 0; i < config.points.size(); i += config.replications) {
    takes_s += max_throughput_search_s(config, i);
  }
  const std::uint32_t runs = config.replications_given || a.once
                                 ? config.replications
                                 : looks_until(max_replications(points.size(), requests)).front();
  if (a.quiet || a.merge || this_rank() > 0 || takes_s * runs <= kLongS) return false;
  const std::size_t all = points.size() * runs;
  tell(session.terminal,
       fmt::format("note: this takes about {} of processor time, for {} requests in {}; a shorter "
                   "/duration takes less",
                   readable_seconds(takes_s * runs), readable_count(requests * runs),
                   all == 1 ? "one run" : fmt::format("{} runs", all)));
  return true;
}

/// Prints how many results of a sweep equal those of the stored one. Returns the exit status.
int compare_with_sweep(const Session& session, const ConfigFile& config,
                       const std::filesystem::path& earlier, const std::filesystem::path& now) {
  const Comparison c = compare_sweeps(config, earlier, now);
  const Terminal& t = session.terminal;
  (t.tables == TableFormat::text ? t.out : t.err) << wrapped(c.text, t.width) << "\n";
  return c.same ? kGood : kRunFailed;
}

SweepPart part_meant(const std::string& written) {
  SweepPart part;
  char slash = 0;
  std::istringstream text{written};
  if (!(text >> part.number >> slash >> part.of) || slash != '/' || !text.eof() ||
      part.number < 1 || part.number > part.of) {
    throw UsageError(fmt::format(
        "--shard {}: is no part of a sweep, such as 2/8 for the second of eight", written));
  }
  return part;
}

/// Reads --over, such as "/cluster/nodes=10,20", into a setting and its list of values, for the
/// `grid` of the config's sweep. A comma within brackets or quotes does not end a value.
std::pair<std::string, JsonValue> swept_by_option(const std::string& over) {
  const std::size_t equals = over.find('=');
  if (equals == std::string::npos || equals == 0 || equals + 1 == over.size()) {
    throw UsageError(fmt::format(
        "--over {}: must be SETTING=VALUE,VALUE,..., such as /cluster/nodes=10,20", over));
  }
  JsonValue list{.kind = JsonValue::Kind::array};
  list.origin = "--over";
  int depth = 0;
  bool quoted = false;
  for (std::size_t from = equals + 1, i = from; i <= over.size(); ++i) {
    const char c = i < over.size() ? over[i] : ',';
    if (c == '"') quoted = !quoted;
    if (!quoted && (c == '[' || c == '{')) ++depth;
    if (!quoted && (c == ']' || c == '}')) --depth;
    if (i < over.size() && (c != ',' || quoted || depth > 0)) continue;
    list.elements.push_back(option_value(over.substr(from, i - from), "--over"));
    from = i + 1;
  }
  return {"/sweep/grid/" + pointer_step(as_pointer(over.substr(0, equals))), std::move(list)};
}

}  // namespace

void RunArguments::add_options(CLI::App& c) {
  add_config_argument(c, config, "A config or a result file, or a ready config's name");
  add_overrides(c, set, seed);
  c.add_option("-o,--out", out, "The result's file, or a sweep's folder [results/NAME]")
      ->type_name("PATH");
  c.add_option("--csv", csv, "Write the tables as CSV too")->type_name("DIR");
  add_jobs_option(c, jobs, "Threads for a sweep [one a core]; under mpirun each process is one");
  c.add_flag("--fresh", fresh, "Run again what an earlier sweep has left in the folder");
  c.add_flag("--alone", alone, "Under mpirun or srun, share no sweep with the other tasks");
  c.add_flag("--yes", yes, "Run a sweep of more than 100000 runs too");
  c.add_option("--rank-by", rank_by,
               "Rank designs by this metric, such as p99, errors or ops.get.p50 [max throughput]")
      ->type_name("METRIC");
  add_format_option(c);
  add_verbose_option(c, verbose);
  c.add_flag("--json", json, "Print the result as JSON instead of a summary");
  c.add_flag("-q,--quiet", quiet, "Print the answer only, and no progress");
}

int run_config(const Session& session, const RunArguments& given) {
  RunArguments a = given;
  if (a.merge && (a.fresh || !a.shard.empty() || !a.csv.empty())) {
    throw UsageError("--merge runs nothing: it goes without --shard, --fresh and --csv");
  }
  const std::string file = config_meant(a.config, &session.terminal);
  ConfigOverrides overrides{.set = a.set,
                            .seed = a.seed,
                            .any_size = a.yes,
                            .rank_by = a.rank_by,
                            .built_in = names_built_in(a.config)};
  for (const std::string& over : a.over) {
    auto swept = swept_by_option(over);
    if (std::ranges::count(overrides.values, swept.first, &decltype(swept)::first) > 0) {
      throw UsageError(fmt::format("--over {}: is swept already; one list has all values", over));
    }
    overrides.values.push_back(std::move(swept));
  }
  const bool again = is_sweep_folder(file);
  ConfigFile config = again ? config_of_sweep(file, overrides, session.registries)
                            : load_config(file, overrides, session.registries);
  if (again && a.out.empty()) {
    a.out = (std::filesystem::path{file} / "").parent_path().string() + "_again";
  }
  if (a.once && !config.swept) {
    throw UsageError(fmt::format(
        "{}: sweeps nothing; --over /store/placement/strategy=ring,jump says what, and \"shardsim "
        "run\" runs a single point",
        a.config));
  }
  warn(session, a, config.without_effect);
  if (!a.trace_out.empty()) check_trace(config, a.trace_out);
  if (a.live) check_one_run(config, "--live");
  if (!a.shard.empty()) return run_shard(session, a, config, part_meant(a.shard));
  std::vector<RunEstimate> points;
  std::vector<Doubt> doubts = doubts_of(config, points);
  bool said = false;
  for (const Doubt& d : doubts) {
    if (d.kind != Problem::Kind::long_run || a.quiet) continue;
    tell(session.terminal, fmt::format("note: {}: {}", d.setting, d.sentence()));
    said = true;
  }
  const bool takes_long = said || note_long_runs(session, a, config, points);
  if (!config.swept) return run_single(session, a, config, std::move(doubts));
  const std::optional<int> finished = run_whole_sweep(session, a, config, doubts, takes_long);
  if (!finished) return kGood;
  const int status = *finished;
  const bool changed = !a.set.empty() || a.seed || !a.over.empty();
  if (!again || changed || a.json) return status;
  const int compared = compare_with_sweep(session, config, file, a.out);
  return status == kGood ? compared : status;
}

}  // namespace shardsim
