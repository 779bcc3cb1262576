#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <numeric>
#include <ostream>
#include <thread>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/scenario/run.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/warnings.h"
#include "sim/tools/help/settings.h"
#include "sim/tools/stats/statistics.h"
#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

namespace {

struct CheckArguments {
  std::vector<std::string> configs;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  bool strict{false};    ///< report warnings as errors
  bool resolved{false};  ///< print every value and where it came from
  bool json{false};
  bool quiet{false};

  void add_options(CLI::App& c) {
    c.add_option("configs", configs, "Configs or result files, or names of ready ones")
        ->required()
        ->type_name("");
    add_overrides(c, set, seed);
    c.add_flag("--strict", strict, "Warnings are errors");
    c.add_flag("--resolved", resolved, "Show every value and where it came from");
    c.add_flag("--json", json, "Print the findings as JSON");
    c.add_flag("-q,--quiet", quiet, "Print errors and warnings only");
  }
};

std::string_view name_of_kind(const Problem& p) {
  return p.kind == Problem::Kind::error     ? "error"
         : p.kind == Problem::Kind::warning ? "warning"
                                            : "note";
}

/// The text of a problem, with the point of the sweep at which it was found.
std::string text_at_point(const Doubt& d) {
  const std::string point = full_selection_text(d.point);
  return point.empty() ? d.text() : fmt::format("{} ({})", d.text(), point);
}

struct Findings {
  std::string file;
  std::vector<Doubt> problems;
  bool estimated{true};  ///< false for a study, whose cost is not estimated
  /// The time that one run of all points takes if `cores` of them run at a time, as `run` does it.
  double seconds{};
  std::size_t cores{1};
  /// How often `run` runs each point. It repeats points until they can be told apart.
  std::uint32_t fewest_runs{1};
  std::uint32_t most_runs{1};
  double events{};
  double memory_bytes{};
  std::size_t runs{};

  std::size_t count(std::string_view kind) const {
    return static_cast<std::size_t>(std::ranges::count(problems, kind, name_of_kind));
  }
};

/// Adds the time and the memory that all points need. As many points run at a time as there are
/// cores.
void add_costs(Findings& findings, const std::vector<double>& seconds, std::vector<double> bytes) {
  findings.cores = std::clamp<std::size_t>(std::thread::hardware_concurrency(), 1, seconds.size());
  const double all = std::accumulate(seconds.begin(), seconds.end(), 0.0);
  findings.seconds = std::max(all / static_cast<double>(findings.cores), std::ranges::max(seconds));
  std::ranges::sort(bytes, std::greater{});
  findings.memory_bytes = std::accumulate(
      bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(findings.cores), 0.0);
}

void add_estimate(Findings& findings, const ConfigFile& config,
                  const std::vector<RunEstimate>& points) {
  findings.estimated = config.first->study() == nullptr;
  std::vector<double> seconds;
  std::vector<double> bytes;
  double requests = 0;
  // In a sweep of short runs, most of the time goes into the counting at the end of each.
  const RunEstimate& first = points.front();
  constexpr double kShortS = 1;
  const bool counts = findings.estimated && config.runs() > 1 && first.reference_s < kShortS &&
                      first.pilot.build_s < kShortS / 10;
  const double end_s = counts ? run_overhead_s(config.scenario(0), {}) : 0;
  for (const RunEstimate& cost : points) {
    const double search_s = max_throughput_search_s(config, seconds.size());
    seconds.insert(seconds.end(), config.replications, cost.takes_s + end_s + search_s);
    bytes.insert(bytes.end(), config.replications, cost.memory_bytes);
    findings.events += config.replications * cost.events;
    requests += config.replications * cost.requests;
  }
  if (!config.replications_given) {
    findings.most_runs = max_replications(config.points.size(), requests);
    findings.fewest_runs = looks_until(findings.most_runs).front();
  }
  add_costs(findings, seconds, bytes);
}

Findings findings_of(const Session& session, const CheckArguments& a, const std::string& file) {
  Findings findings;
  findings.file = file;
  try {
    const ConfigFile config = load_config(
        config_meant(file, &session.terminal),
        {.set = a.set, .seed = a.seed, .built_in = names_built_in(file)}, session.registries);
    findings.runs = config.runs();
    for (const Problem& p : config.without_effect) {
      findings.problems.push_back({p});
    }
    std::vector<RunEstimate> points;
    for (Doubt& d : doubts_of(config, points)) findings.problems.push_back(std::move(d));
    add_estimate(findings, config, points);
    if (a.resolved && !a.json) session.terminal.out << resolved_table(config, session.terminal);
  } catch (const UsageError& e) {
    for (const Problem& p : e.problems()) findings.problems.push_back({p});
  } catch (const RunError& e) {
    findings.problems.push_back({e.problem()});
  }
  for (Doubt& d : findings.problems) {
    if (a.strict && d.kind == Problem::Kind::warning) d.kind = Problem::Kind::error;
  }
  return findings;
}

void print(const Session& session, const CheckArguments& a, const Findings& f) {
  for (const Doubt& d : f.problems) {
    if (name_of_kind(d) == "note" && a.quiet) continue;
    tell(session.terminal, fmt::format("{}: {}", name_of_kind(d), text_at_point(d)));
  }
  if (a.quiet || f.count("error") > 0) return;
  const std::size_t warnings = f.count("warning");
  const auto from_to = [&f](const auto& text_of_runs) {
    const std::string least = text_of_runs(f.fewest_runs);
    const std::string most = text_of_runs(f.most_runs);
    return least == most ? least : least + " to " + most;
  };
  const std::size_t most = f.runs * f.most_runs;
  session.terminal.out << fmt::format(
      "{}: {}, {}; {} {}, {}\n", f.file,
      warnings == 0 ? "no warning" : fmt::format("{} warning{}", warnings, warnings > 1 ? "s" : ""),
      fmt::format("{} note{}", f.count("note"), f.count("note") == 1 ? "" : "s"),
      from_to([&f](std::uint32_t runs) { return fmt::format("{}", f.runs * runs); }),
      most == 1 ? "run" : "runs",
      f.estimated ? fmt::format("about {}{} and {}", from_to([&f](std::uint32_t runs) {
                                  return readable_seconds(f.seconds * runs);
                                }),
                                f.cores > 1 ? fmt::format(" on {} cores", f.cores) : "",
                                readable_bytes(f.memory_bytes))
                  : std::string{"no estimate of a study's time and memory"});
}

int check_configs(const Session& session, const CheckArguments& a) {
  int status = kGood;
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const std::string& file : a.configs) {
    const Findings f = findings_of(session, a, file);
    if (f.count("error") > 0) status = kBadUsage;
    if (!a.json) {
      print(session, a, f);
      continue;
    }
    nlohmann::ordered_json messages = nlohmann::ordered_json::array();
    for (const Doubt& d : f.problems) {
      messages.push_back({{"kind", name_of_kind(d)}, {"text", text_at_point(d)}});
    }
    nlohmann::ordered_json estimate;  // stays null where there is no estimate
    if (f.estimated) {
      estimate = {{"wall_s", f.seconds * f.fewest_runs},
                  {"most_wall_s", f.seconds * f.most_runs},
                  {"cores", f.cores},
                  {"memory_bytes", f.memory_bytes},
                  {"events", f.events}};
    }
    all.push_back(
        {{"config", file}, {"findings", messages}, {"runs", f.runs}, {"estimate", estimate}});
  }
  if (a.json) session.terminal.out << json_text(all, 2) << "\n";
  return status;
}

}  // namespace

constinit const Command commands::check{
    .name = "check",
    .summary = "Say what is wrong or doubtful in a config, without running it",
    .examples = R"(Examples:
  shardsim check configs/kv_store/*.json --strict
  shardsim check config.json --resolved    every value and where it came from)",
    .add_options = &add_options<CheckArguments, check_configs>};

}  // namespace shardsim
