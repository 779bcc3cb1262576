#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <ostream>
#include <sstream>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/interrupt.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/advise_document.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

struct AdviseArguments : SearchArguments {
  std::vector<std::string> objective;  ///< the bounds that must hold; empty for those of the config
  /// The file into which the best config is written; empty for the default.
  std::string write;
  std::optional<double> budget;  ///< how many requests may be simulated

  AdviseArguments() : SearchArguments(10) {}
  void add_options(CLI::App& c) {
    add_config_argument(c, config, "A config or a result file, or a ready config's name");
    add_objective_option(
        c, objective, "that the load is carried and no node is busy for more than 70% of the time");
    add_overrides(c, set, seed);
    c.add_option("--write", write,
                 "The file for the config with the best [results/NAME_advised.json]")
        ->type_name("PATH");
    add_budget_option(
        c, budget,
        "End the search after so many simulated requests [as many as take half a minute]");
    add_search_options(c, "Seeds that the best are compared under [10]");
  }
};

using Json = nlohmann::ordered_json;

const char* end_word(AdviceEnd end) {
  switch (end) {
    case AdviceEnd::holds:
      return "holds";
    case AdviceEnd::nothing:
      return "nothing left to try";
    case AdviceEnd::budget:
      return "budget";
    case AdviceEnd::stopped:
      break;
  }
  return "stopped";
}

std::string json_of(const ConfigFile& config, const Advice& found, const std::string& file,
                    const std::string& answer) {
  Json objective = Json::array();
  for (const Expectation& part : found.objective) objective.push_back(objective_text(part));
  Json trials = Json::array();
  for (const RemedyTrial& t : found.trials) {
    Json parts = Json::object();
    for (std::size_t i = 0; i < t.parts.size(); ++i) {
      parts[found.objective[i].metric] = json_of_number(t.parts[i].value);
    }
    trials.push_back({{"remedies", t.remedies},
                      {"limits_used", json_of_number(t.used.value)},
                      {"within", json_of_number(t.used.within)},
                      {"breaks_first", found.objective[t.nearest].metric},
                      {"kept", t.kept},
                      {"seeds", t.seeds},
                      {"letters", t.letters},
                      {"objective", std::move(parts)},
                      {"cost",
                       {{"node_hours", json_of_number(t.cost.node_hours)},
                        {"messages", json_of_number(t.cost.messages)},
                        {"bytes", json_of_number(t.cost.bytes)},
                        {"stale_reads", json_of_number(t.cost.stale_reads)},
                        {"besides", t.prices}}},
                      {"dominated", t.dominated}});
  }
  return json_text(Json{{"name", config.name},
                        {"objective", std::move(objective)},
                        {"bottleneck", name_of(found.why.what)},
                        {"why", found.why.text},
                        {"best", found.best},
                        {"as_it_is", found.as_it_is},
                        {"trials", std::move(trials)},
                        {"runs", found.runs},
                        {"config", file},
                        {"requests", found.requests},
                        {"ended", end_word(found.end)},
                        {"answer", answer}},
                   1) +
         "\n";
}

/// Whether a member of a config names a file: any "file", or a "rate" that is a table of rates.
bool names_file(const std::string& name, const JsonValue& value) {
  if (name == "file") return value.is_string() && value.text != "-";
  return name == "rate" && !parse_rate_steps(value).value.value_or(RateSteps{}).file.empty();
}

/// Rewrites the paths of the files that a config names. They are relative to the config's folder,
/// and the new config is written to another folder.
void find_files_from(JsonValue& value, const std::filesystem::path& there) {
  for (auto& [name, v] : value.members) {
    if (names_file(name, v) && std::filesystem::path{v.text}.is_relative()) {
      v.text = (there / v.text).lexically_normal().generic_string();
    }
    find_files_from(v, there);
  }
}

std::string advice_text(const ConfigFile& config, const Advice& found,
                        const std::filesystem::path& file,
                        const std::vector<std::string>& objective) {
  JsonValue best = found.config;
  // The settings in `accept` caused doubts that the remedies have removed, and the check refuses to
  // accept doubts that don't exist.
  std::erase_if(best.members, [](const auto& member) { return member.first == "accept"; });
  set_value(best, "/name", JsonValue::of_string(config.name + "_advised"));
  find_files_from(best, config.folder_from(file.parent_path()));
  // The config of a single run has no objective. With it, `advise` can go on from the new config.
  if (!objective.empty()) {
    JsonValue list{.kind = JsonValue::Kind::array};
    for (const std::string& part : objective) list.elements.push_back(JsonValue::of_string(part));
    set_value(best, "/objective", std::move(list));
  }
  return pretty(best) + "\n";
}

/// Prints what a search finds while it goes on. As long as the config keeps to the objective as it
/// is, there is nothing to print.
class FoundSoFar {
 public:
  FoundSoFar(const Terminal& terminal, const AdviseArguments& a, const ConfigFile& config,
             ProgressBar& progress)
      : terminal_(terminal),
        // Where the answer is for programs, people may still watch.
        out_(a.json || terminal.tables != TableFormat::text ? terminal.err : terminal.out),
        quiet_(a.quiet),
        config_(config),
        progress_(progress) {}

  void add(const Advice& so_far, const RemedyTrial& trial, bool best) {
    if (quiet_) return;
    if (trial.remedies.empty()) as_it_is_ = trial;
    // The values of the config's sweep are tried even if nothing has to be done.
    const bool searches = as_it_is_.used.value > 1 || tried_ > so_far.swept;
    ++tried_;
    if (!searches) return;
    progress_.clear();
    if (!begun_) begin(so_far);
    if (trial.remedies.empty()) return;
    constexpr std::size_t kSeldom = 10;
    if (best) {
      out_ << wrapped(name_of(trial) + ": " + gain_text(so_far, trial), terminal_.width, 2) << "\n";
      others_ = 0;
    } else if (++others_ % kSeldom == 0) {
      out_ << fmt::format("  {} others tried, none is better\n", others_);
    }
    out_ << std::flush;
  }
  bool begun() const { return begun_; }

 private:
  void begin(const Advice& so_far) {
    begun_ = true;
    const Selection& values = config_.points.front().values;
    out_ << inked(terminal_, Ink::bold, config_.name)
         << (values.empty() ? "" : ", with " + selection_text(values)) << "\n"
         << wrapped("As it is: " + gain_text(so_far, as_it_is_) + ".", terminal_.width, 2) << "\n"
         << wrapped(so_far.why.text, terminal_.width, 2) << "\n\nTried\n"
         << std::flush;
  }

  const Terminal& terminal_;
  std::ostream& out_;
  bool quiet_;
  const ConfigFile& config_;
  ProgressBar& progress_;
  RemedyTrial as_it_is_;
  std::size_t tried_{};
  std::size_t others_{};
  bool begun_{};
};

/// The options that say what is asked, as the user gave them: " --set 'cluster.nodes=9'".
std::string question_options(const AdviseArguments& a) {
  std::string text;
  for (const std::string& o : a.objective) text += fmt::format(" --objective '{}'", o);
  for (const std::string& s : a.set) text += fmt::format(" --set '{}'", s);
  if (a.seed) text += " --seed " + *a.seed;
  return text;
}

/// Why the search has ended before the objective holds, and the command that goes on; else empty.
std::string how_to_go_on(const Advice& found, const std::string& config, const std::string& file) {
  if (found.end == AdviceEnd::stopped) {
    return fmt::format("Stopped early: {}. To go on:\n  shardsim advise {}\n",
                       file.empty() ? "nothing better was found so far" : "this is the best so far",
                       file.empty() ? config : file);
  }
  if (found.end != AdviceEnd::budget) return {};
  return fmt::format(
      "{} requests were simulated, the budget. To search longer:\n"
      "  shardsim advise {} --budget {:.0f}\n",
      readable_count(found.requests), config, 4 * found.budget);
}

int advise_on_config(const Session& session, const AdviseArguments& a) {
  const ConfigFile config = load_config(config_meant(a.config, &session.terminal),
                                        {.set = a.set, .seed = a.seed}, session.registries);
  AdviseOptions options{.seeds = a.seeds, .jobs = a.jobs, .budget = a.budget.value_or(0)};
  options.objective = chosen_objective(a.objective, config);
  const std::filesystem::path path =
      a.write.empty() ? std::filesystem::path{"results"} / (config.name + "_advised.json")
                      : std::filesystem::path{a.write};
  check_writable(path);
  const Terminal& t = session.terminal;
  ProgressBar progress{t, a.quiet};
  FoundSoFar so_far{t, a, config, progress};
  const EndsByItself signal;
  options.progress = [&](double share) { progress.show(share, 0); };
  options.tried = [&](const Advice& advice, const RemedyTrial& trial, bool best) {
    so_far.add(advice, trial, best);
  };
  options.stop = [&signal] { return signal.asked(); };
  const Advice found = advise_on(config, options);
  progress.clear();
  if (found.trials.empty()) {
    tell(t, "stopped before the first run had ended: nothing is known yet");
    return signal.status();
  }
  const bool changed = found.best != found.as_it_is;
  std::string file;
  if (changed || a.json || !a.write.empty()) {
    write_atomically(path, advice_text(config, found, path,
                                       a.objective.empty() ? config.objective : a.objective));
    file = path.string();
  }
  const std::string answer = advice_answer(found, config.points.front().values);
  const std::string next = how_to_go_on(found, a.config + question_options(a), changed ? file : "");
  if (a.json) {
    t.out << json_of(config, found, file, answer);
  } else if (t.tables != TableFormat::text) {
    t.out << trials_table(found, t);
  } else {
    if (!a.quiet && so_far.begun()) {
      const std::string best = best_trials(found, t);
      t.out << (best.empty() ? "" : "\nThe best\n" + best) << "\n";
      if (changed) t.out << "Config: " << file << "\n";
    }
    std::istringstream lines{answer};
    for (std::string line; std::getline(lines, line);) t.out << wrapped(line, t.width) << "\n";
    if (!a.quiet) t.out << next;
  }
  return signal.status();
}

}  // namespace

constinit const Command commands::advise{
    .name = "advise",
    .summary = "Find what helps a config most, and what that costs",
    .examples = R"(Examples:
  shardsim advise popular_keys
  shardsim advise config.json --objective 'ops.get.p99 < 20ms' --write better.json
  shardsim advise config.json --set workload.arrivals.rate=60k/s    for a busier day)",
    .add_options = &add_options<AdviseArguments, advise_on_config>};

}  // namespace shardsim
