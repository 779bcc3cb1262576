#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <ostream>

#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/sweep_points.h"
#include "sim/tools/fit/fit_config.h"
#include "sim/tools/fit/fit_costs.h"
#include "sim/tools/fit/fit_summary.h"

namespace shardsim {

namespace {

struct FitArguments {
  FitFileRequest question;
  std::vector<std::string> files;
  std::string out;
  std::string system;
  std::string rate;
  std::string whole;
  std::uint32_t nodes{6};
  bool replay{false};
  bool names{false};
  bool overwrite{false};
  bool quiet{false};
  std::string latency;
  std::uint32_t cores{1};
  bool costs{false};
  bool writes{false};

  void add_options(CLI::App& c) {
    c.add_option(
         "file", files,
         "A table or JSON with times and keys, the log of a web server, or a list: of keys, of who "
         "follows whom, or of videos; or measurements of your database, in several files if "
         "need be")
        ->required()
        ->type_name("");
    c.add_option("-o,--out", out, "The config to write [the file's name with .json, here]")
        ->type_name("PATH");
    c.add_flag("--overwrite", overwrite, "Replace the config if there is one");
    c.add_option("--system", system, "What the file is about, such as orders")->type_name("NAME");
    c.add_option("--time", question.time, "The column with the times")->type_name("COLUMN");
    c.add_option("--key", question.key, "The column with the keys")->type_name("COLUMN");
    c.add_option("--size", question.size, "The column with sizes in bytes")->type_name("COLUMN");
    c.add_option("--operation", question.operation, "The column that says what rows do")
        ->type_name("COLUMN");
    c.add_option("--order-id", question.order_id,
                 "The column by which line items are merged into orders, or none")
        ->type_name("COLUMN");
    c.add_option("--nodes", nodes, "Nodes of the cluster [6]")->type_name("N");
    c.add_option("--rate", rate,
                 "Requests a second at the busiest time [the file's own, or more if that leaves "
                 "nodes idle]")
        ->type_name("RATE");
    c.add_option("--whole", whole,
                 "Run the file's whole time, sped up to this length, instead of its busiest part")
        ->type_name("DURATION");
    c.add_flag("--replay", replay, "Let the config replay the rows instead of drawing requests");
    c.add_flag("--names", names,
               "Write the names of the hottest keys into the config [numbers instead]");
    c.add_flag("-q,--quiet", quiet, "Print only what was written");
    c.add_flag("--costs", costs,
               "Learn what requests cost, though the file has keys as well [only if it has none]");
    c.add_option("--latency", latency, "The column with the latencies, for --costs")
        ->type_name("COLUMN");
    c.add_option("--cores", cores, "Cores that the measured server may use [1]")->type_name("N");
    c.add_flag("--writes", writes, "The measured requests write, where the file doesn't say");
  }
};

template <class T>
std::optional<T> read_option(const std::string& text, const char* option,
                             Parsed<T> (*parse)(const JsonValue&)) {
  if (text.empty()) return {};
  const Parsed<T> read = parse(option_value(text, option));
  if (!read.value) throw UsageError(fmt::format("{}: {}", option, read.wrong.text()));
  if (!(T{} < *read.value)) throw UsageError(fmt::format("{}: must be above 0", option));
  return read.value;
}

const SystemKind* named_system(const FitArguments& a, const Registries& registries) {
  if (a.system.empty()) return nullptr;
  std::vector<std::string_view> names;
  for (const SystemKind* system : registries.systems) {
    if (system->name == a.system) return system;
    names.push_back(system->name);
  }
  throw UsageError(fmt::format("--system: there is no \"{}\"; one of {}{}", a.system,
                               fmt::join(names, ", "), did_you_mean(a.system, names)));
}

/// Words for columns with keys: those of the chosen system, then the best ones of all.
std::vector<std::string> key_words(const SystemKind* chosen, const Registries& registries) {
  std::vector<std::vector<std::string>> all;
  std::vector<std::string> best_first;
  for (const SystemKind* system : registries.systems) {
    std::vector<std::string> words = words_in(system->tables.keys);
    if (system == chosen) best_first = words;
    all.push_back(std::move(words));
  }
  for (std::size_t i = 0; i < 20; ++i) {
    for (const std::vector<std::string>& words : all) {
      if (i < words.size()) best_first.push_back(words[i]);
    }
  }
  return best_first;
}

[[noreturn]] void ask_for_system(const FitArguments& a, const Registries& registries) {
  std::string systems;
  for (const SystemKind* s : registries.systems) {
    systems += fmt::format("\n  --system {:<12} {}", s->name, s->summary);
  }
  throw UsageError(
      fmt::format("{}: its columns don't tell what it is about, so there is no config "
                  "yet; say it with one of{}",
                  a.question.file, systems));
}

/// "orders" of "data/orders.csv.gz".
std::string name_of_file(const std::string& file) {
  std::filesystem::path name = std::filesystem::path{file}.filename();
  if (name.extension() == ".gz" || name.extension() == ".zst") name = name.stem();
  return name.stem().string();
}

/// The config to write. Throws if there is one already that may not be replaced.
std::string new_config(const FitArguments& a, const std::string& stem) {
  std::string config = a.out.empty() ? (stem.empty() ? "file" : stem) + ".json" : a.out;
  for (const std::string& file : a.files) mark_as_read(std::filesystem::path{file});
  check_writable(config);
  if (!a.overwrite && std::filesystem::exists(config)) {
    throw UsageError(
        fmt::format("{}: the file exists; --overwrite replaces it, and -o names another", config));
  }
  return config;
}

bool asks_for_costs(const FitArguments& a) {
  if (a.costs || a.writes || !a.latency.empty() || a.files.size() > 1) return true;
  return a.system.empty() && a.question.key.empty() && !a.replay && is_measurement(a.files[0]);
}

int fit_measurements(const Session& session, const FitArguments& a) {
  if (a.cores == 0) throw UsageError("--cores: must be above 0");
  const std::string stem = a.files[0] == "-" ? "" : name_of_file(a.files[0]);
  // These may throw, which g++ 12 doesn't survive within the braces below.
  const std::string config = new_config(a, stem);
  const std::optional<Rate> rate = read_option(a.rate, "--rate", &parse_rate);
  fit_costs(session, {.measured = {.files = a.files,
                                   .time = a.question.time,
                                   .latency = a.latency,
                                   .size = a.question.size,
                                   .operation = a.question.operation,
                                   .writes = a.writes,
                                   .cores = a.cores},
                      .config = config,
                      .cores = a.cores,
                      .rate = rate,
                      .quiet = a.quiet});
  return kGood;
}

int fit_file(const Session& session, const FitArguments& given) {
  if (asks_for_costs(given)) return fit_measurements(session, given);
  FitArguments a = given;
  a.question.file = a.files[0];
  const Registries& registries = session.registries;
  if (registries.look_at_file == nullptr) throw UsageError("fit: this program can't read files");
  const SystemKind* system = named_system(a, registries);
  const bool pipe = a.question.file == "-";
  const std::string stem = pipe ? "" : name_of_file(a.question.file);
  FitChoices choices{.config = "",
                     .file = a.question.file,
                     .names = a.names,
                     .nodes = a.nodes,
                     .rate = read_option(a.rate, "--rate", &parse_rate),
                     .whole = read_option(a.whole, "--whole", &parse_duration),
                     .replay = a.replay};
  if (a.nodes == 0) throw UsageError("--nodes: must be above 0");
  if (a.replay && choices.whole && choices.rate) {
    throw UsageError(
        "--rate: --replay and --whole already say how fast the rows come; leave out one of the "
        "three");
  }
  choices.config = new_config(a, stem);
  FitFileRequest question = a.question;
  question.key_words = key_words(system, registries);
  const FileFacts facts = registries.look_at_file(question);
  const Terminal& t = session.terminal;
  if (!a.quiet) t.out << fit_summary(facts, a.question.file, t) << "\n" << std::flush;
  if (a.quiet && facts.merged_rows > 0) tell(t, "note: merged " + merged_rows_text(facts));
  if (system == nullptr) system = system_meant(facts, a.question.file, registries);
  if (system == nullptr) ask_for_system(a, registries);
  const bool is_read_again =
      a.replay || facts.kind == FileKind::followers || facts.kind == FileKind::videos;
  if (pipe && is_read_again) {
    throw UsageError("-: the config reads the file again, and a pipe is gone then; save it first");
  }
  if (!facts.times && (a.replay || choices.whole)) {
    throw UsageError(fmt::format("{}: {} needs times, and the file has none", a.question.file,
                                 a.replay ? "--replay" : "--whole"));
  }
  const FittedConfig config = fitted_config(facts, *system, choices, registries);
  // Whatever was in the file, a config that is written can be run.
  static_cast<void>(config_from_text(config.text, choices.config, {}, registries));
  write_atomically(choices.config, config.text);
  for (const std::string& note : {config.note, assumed_mix(facts, *system)}) {
    if (!a.quiet && !note.empty()) t.out << wrapped(note, t.width) << "\n\n";
  }
  t.out << wrapped(fmt::format("Wrote {}, about {} on {} nodes.", choices.config, system->name,
                               a.nodes),
                   t.width)
        << "\n";
  if (!a.quiet) {
    t.out << "  shardsim run " << choices.config << "         which design is better\n"
          << "  shardsim capacity " << choices.config << "    what load it carries\n";
  }
  return kGood;
}

}  // namespace

constinit const Command commands::fit{
    .name = "fit",
    .summary = "Say what is in your file, and write a config that stands for it",
    .examples = R"(Examples:
  shardsim fit orders.csv
  shardsim fit access.log --nodes 12 --rate 20k/s
  shardsim fit events.csv --system analytics --key tenant -o tenants.json
  shardsim fit measured.csv --cores 4            what requests cost your database)",
    .add_options = &add_options<FitArguments, fit_file>};

}  // namespace shardsim
