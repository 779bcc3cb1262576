#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <ostream>

#include "sim/config/json_text.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/engine/threads.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/study_document.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kConfig =
    R"({"name": "partition", "system": "lab", "lab": {"study": "placements"}})";

/// Reads the text of an option as a number if it is one, and otherwise as text.
JsonValue value_of(const std::string& text, const char* option) {
  JsonValue value = JsonValue::of_string(text);
  try {
    const JsonValue number = parse_json(text, option);
    if (number.is_number()) value = number;
  } catch (const UsageError&) {  // a word, or a number with a unit
  }
  value.origin = option;
  value.line = 0;
  return value;
}

std::vector<std::string> parts_of(const std::string& list, char separator = ',') {
  std::vector<std::string> parts;
  std::size_t from = 0;
  for (std::size_t at = list.find(separator); at != std::string::npos;
       at = list.find(separator, from)) {
    parts.push_back(list.substr(from, at - from));
    from = at + 1;
  }
  parts.push_back(list.substr(from));
  return parts;
}

JsonValue list_of(const std::vector<std::string>& parts, const char* option) {
  JsonValue list;
  list.kind = JsonValue::Kind::array;
  list.origin = option;
  for (const std::string& p : parts) list.elements.push_back(value_of(p, option));
  return list;
}

/// Converts weights such as "1,1,4" to the form that configs have: a list of groups, each of a
/// single node.
JsonValue weights_of(const std::string& text, const char* option) {
  JsonValue list = list_of(parts_of(text), option);
  for (JsonValue& weight : list.elements) {
    JsonValue group = JsonValue::of_object();
    group.origin = option;
    group.members.emplace_back("weight", weight);
    weight = std::move(group);
  }
  return list;
}

/// Converts changes of weights such as "0=2,7=0.5" to the form that configs have.
JsonValue reweight_of(const std::string& text, const char* option) {
  JsonValue list = list_of({}, option);
  for (const std::string& part : parts_of(text)) {
    const std::size_t equals = part.find('=');
    if (equals == std::string::npos) {
      throw UsageError(fmt::format("{}: \"{}\" is not NODE=WEIGHT, such as 0=2", option, part));
    }
    JsonValue change = JsonValue::of_object();
    change.origin = option;
    change.members.emplace_back("node", value_of(part.substr(0, equals), option));
    change.members.emplace_back("weight", value_of(part.substr(equals + 1), option));
    list.elements.push_back(std::move(change));
  }
  return list;
}

/// Converts a strategy with settings, such as "ring:virtual_nodes=256:tokens=random", to the object
/// that configs have.
JsonValue strategy_of(const std::string& text, const char* option) {
  const std::vector<std::string> parts = parts_of(text, ':');
  JsonValue name = JsonValue::of_string(parts[0]);
  name.origin = option;
  if (parts.size() == 1) return name;
  JsonValue strategy = JsonValue::of_object();
  strategy.origin = option;
  strategy.members.emplace_back("strategy", std::move(name));
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::size_t equals = parts[i].find('=');
    const std::string setting = parts[i].substr(0, equals);
    if (equals == std::string::npos) {
      throw UsageError(
          fmt::format("{}: \"{}\": a setting stands behind a colon as NAME=VALUE, such "
                      "as ring:virtual_nodes=256",
                      option, text));
    }
    if (strategy.find(setting) != nullptr) {
      throw UsageError(fmt::format("{}: \"{}\": {} stands twice", option, text, setting));
    }
    strategy.members.emplace_back(setting, value_of(parts[i].substr(equals + 1), option));
  }
  return strategy;
}

JsonValue strategies_of(const std::string& text, const char* option) {
  JsonValue list = list_of({}, option);
  for (const std::string& part : parts_of(text)) list.elements.push_back(strategy_of(part, option));
  return list;
}
JsonValue numbers_of_nodes(const std::string& text, const char* option) {
  return list_of(parts_of(text), option);
}
JsonValue file_of(const std::string& text, const char* option) {
  JsonValue file = JsonValue::of_string(text);
  file.origin = option;
  return file;
}

/// An option of the command line that sets one setting of the study.
struct SettingOption {
  const char* name;
  const char* setting;  ///< the name of the setting in the config's section `lab`
  const char* type;     ///< the word for the value that --help shows
  const char* meaning;
  JsonValue (*value)(
      const std::string& text,
      const char* option);  ///< reads the option's text into the value that configs have
};
constexpr std::array<SettingOption, 18> kSettings{{
    {"--keys", "keys", "N", "Keys, generated: 1000, 10k, 1M [1M]", &value_of},
    {"--key-file", "key_file", "FILE", "Keys from a file instead, one a line; - for a pipe",
     &file_of},
    {"--key", "key_column", "COLUMN", "The column with the keys, if the file is a table", &file_of},
    {"--zipf", "zipf", "S", "Exponent of the keys' popularity, 0 for even [0.99]", &value_of},
    {"--nodes", "nodes", "N", "Nodes at the start [10]", &value_of},
    {"--weights", "weights", "LIST", "Weights of the first nodes: 1,1,4 [all 1]", &weights_of},
    {"--replicas", "replicas", "N", "Copies of each key [1]", &value_of},
    {"--spread", "spread", "WORD", "What copies don't share: node, rack or zone [node]", &value_of},
    {"--zones", "zones", "N", "Zones, which nodes fill in turn [3]", &value_of},
    {"--racks", "racks", "N", "Racks in a zone [4]", &value_of},
    {"--strategies", "strategies", "LIST",
     "Names, with settings or not, or all: ring:virtual_nodes=256,jump [modulo,ring,jump]",
     &strategies_of},
    {"--add", "add", "N", "Nodes that join [1]", &value_of},
    {"--remove", "remove", "N", "Nodes that leave [1]", &value_of},
    {"--remove-order", "remove_order", "WORD", "Which leave: last, first or random [last]",
     &value_of},
    {"--remove-nodes", "remove_nodes", "LIST", "The very nodes that leave: 3,7", &numbers_of_nodes},
    {"--reweight", "reweight", "LIST", "Weights that change: 0=2,7=0.5 [none]", &reweight_of},
    {"--salt", "salt", "N", "Salts of a hot key, 1 for none [1]", &value_of},
    {"--salted-keys", "salted_keys", "N", "How many keys are salted [those above 1/5n]", &value_of},
}};

/// The arguments that describe a run of the study `placements`.
struct PartitionArguments {
  /// The texts of the options, in the order of kSettings.
  std::array<std::optional<std::string>, kSettings.size()> settings;
  std::optional<std::string> seed;
  std::string out;  ///< the file for the result; if empty, none is written
  std::string csv;  ///< the folder for tables; if empty, none are written
  std::uint32_t jobs{0};
  bool json{false};
  bool quiet{false};

  void add_options(CLI::App& c) {
    for (std::size_t i = 0; i < kSettings.size(); ++i) {
      c.add_option(kSettings[i].name, settings[i], kSettings[i].meaning)
          ->type_name(kSettings[i].type);
    }
    c.add_option("--seed", seed, "Of all that chance decides [1]")->type_name("N");
    c.add_option("-o,--out", out, "Write a result file, which runs again")->type_name("PATH");
    c.add_option("--csv", csv, "Write the tables as CSV")->type_name("DIR");
    add_jobs_option(c, jobs, "Threads [one a core]");
    c.add_flag("--json", json, "Print JSON instead of tables");
    c.add_flag("-q,--quiet", quiet, "Print the conclusion only, and no progress");
  }
};

/// The strategies for which `--strategies all` stands: "ring,jump,…".
std::string all_strategies(const Registries& registries) {
  std::string all;
  for (const PlacementStrategy* p : registries.placements) {
    all += fmt::format("{}{}", all.empty() ? "" : ",", p->name);
  }
  return all;
}

ConfigOverrides overrides_of(const Registries& registries, const PartitionArguments& a) {
  ConfigOverrides o;
  o.seed = a.seed;
  for (std::size_t i = 0; i < kSettings.size(); ++i) {
    const SettingOption& option = kSettings[i];
    if (!a.settings[i]) continue;
    const bool all = option.value == &strategies_of && *a.settings[i] == "all";
    const std::string text = all ? all_strategies(registries) : *a.settings[i];
    o.values.emplace_back(fmt::format("/lab/{}", option.setting), option.value(text, option.name));
  }
  return o;
}

/// The metrics as JSON. The measured times are in the member `run`, since they may differ between
/// two runs.
std::string json_of(const Result& result) {
  Json all = result.metrics.json();
  all["run"]["wall_s"] = result.wall_s;
  for (const auto& [name, value] : result.measured) all["run"]["measured"][name] = value;
  return json_text(all, 1) + "\n";
}

int compare_placements(const Session& session, const PartitionArguments& a) {
  const ConfigFile config = config_from_text(
      kConfig, "partition", overrides_of(session.registries, a), session.registries);
  for (const Problem& p : config.without_effect) {
    tell(session.terminal, "warning: " + p.text());
  }
  const std::filesystem::path out{a.out};
  if (!a.out.empty()) check_writable(out);
  if (!a.csv.empty()) check_writable(std::filesystem::path{a.csv} / "strategies.csv");
  ProgressBar progress{session.terminal, a.quiet};
  RunOptions options;
  options.tables = !a.csv.empty();
  options.threads = effective_thread_count(a.jobs);
  options.progress = [&](const RunProgress& p) {
    progress.show(seconds(p.simulated) / seconds(p.duration), 0);
  };
  Result result = run_point(*config.first, options);
  progress.clear();
  if (!a.out.empty()) result.config_folder = config.folder_from(out.parent_path());
  const std::optional<RunError> unwritten = write_result(result, out, a.csv);
  if (a.json) {
    session.terminal.out << json_of(result);
  } else {
    if (!a.quiet) {
      session.terminal.out << study_text(result, session.terminal).substr(1) << "\n";
      for (const FileRead& f : config.first->study()->files_read()) {
        session.terminal.out << wrapped("Read " + f.text, session.terminal.width) << "\n";
      }
    }
    session.terminal.out << wrapped(study_conclusion(result), session.terminal.width) << "\n";
  }
  if (unwritten) throw *unwritten;
  return kGood;
}

}  // namespace

constinit const Command commands::partition{
    .name = "partition",
    .summary = "Compare where strategies put keys, and what they move",
    .examples = R"(Examples:
  shardsim partition --strategies modulo,ring,jump --add 1 --remove 3
  shardsim partition --keys 12 --nodes 4 --strategies modulo,ring:virtual_nodes=3
  shardsim partition --keys 10M --nodes 100 --zipf 1.2 --salt 8 --json
  shardsim partition --strategies ring:virtual_nodes=16,ring:virtual_nodes=256 --nodes 30
  shardsim partition --strategies ring,rendezvous --weights 1,1,4 --nodes 12 --reweight 0=2
  cut -f1 requests.tsv | shardsim partition --key-file -)",
    .add_options = &add_options<PartitionArguments, compare_placements>};

}  // namespace shardsim
