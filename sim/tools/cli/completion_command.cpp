#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <ostream>
#include <set>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_names.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/help/settings.h"

namespace shardsim {

namespace {

struct CompletionArguments {
  std::string shell;

  void add_options(CLI::App& c) {
    c.add_option("shell", shell, "bash or zsh")->required()->type_name("");
  }
};

using Words = std::set<std::string>;

/// Joins words with spaces, for the shell's `compgen`. The script has them in single quotes, so no
/// word may contain one.
std::string words(const Words& all) { return fmt::format("{}", fmt::join(all, " ")); }

Words explained(const Session& session) {
  Words names;
  for (const PlacementStrategy* p : session.registries.placements) names.emplace(p->name);
  for (const SystemKind* s : session.registries.systems) names.emplace(s->name);
  for (const StudyKind* s : session.registries.studies) names.emplace(s->name);
  for (const WorkloadPart& w : session.registries.workload_parts) names.emplace(w.name);
  for (const std::string& key : setting_names(session.registries)) names.insert(key);
  return names;
}

constexpr std::array kCompleted{
#define COMMAND(name) &commands::name,

#include "sim/tools/cli/commands.inc"
#undef COMMAND
};

/// The parts of the script that come from the options of all commands.
struct CommandCases {
  /// A line for each command, as a case of the shell: its options, and what its arguments are.
  std::string of_commands;
  std::string names;  ///< of the commands, in the order of --help
  // Options whose value is a file, a folder or something that the shell can't know, as patterns.
  Words files;
  Words folders;
  Words others;
};

/// What the shell offers for the arguments of a command that are no options.
std::string arguments_of(const std::string& command, const Words& positional) {
  if (positional.contains("config") || positional.contains("configs")) return "configs";
  if (positional.contains("results") || positional.contains("file")) return "files";
  return positional.empty() ? "nothing" : command;
}

CommandCases command_cases() {
  CommandCases cases;
  for (const Command* command : kCompleted) {
    CLI::App app;
    command->add_options(app);
    Words options;
    Words positional;
    for (const CLI::Option* o : app.get_options()) {
      if (o->get_positional()) positional.insert(o->get_name(true));
      Words names;
      for (const std::string& name : o->get_snames()) names.insert("-" + name);
      for (const std::string& name : o->get_lnames()) {
        options.insert("--" + name);
        names.insert("--" + name);
      }
      if (o->get_items_expected_max() == 0) continue;  // it has no value
      const std::string type = o->get_type_name();
      Words& same = type == "PATH" || type == "FILE" ? cases.files
                    : type == "DIR"                  ? cases.folders
                                                     : cases.others;
      same.merge(names);
    }
    cases.names += std::string{command->name} + " ";
    cases.of_commands += fmt::format("    {}) options='{}'; arguments={} ;;\n", command->name,
                                     words(options), arguments_of(command->name, positional));
  }
  return cases;
}

// This script for the shell contains all names, so that completion does not have to start a
// process.
constexpr const char* kScript =
    R"sh(# Adds the paths that compgen finds. With `-o filenames`, bash quotes them and ends
# folders with a slash. With `-o default`, zsh completes paths by itself.
_shardsim_paths() {{
  [ -z "${{ZSH_VERSION-}}" ] || return 0
  local found
  while IFS= read -r found; do
    [ -z "$found" ] || COMPREPLY+=("$found")
  done <<<"$(compgen "$@" -- "${{cur//\\/}}")"
}}
_shardsim() {{
  local cur prev options arguments
  cur="${{COMP_WORDS[COMP_CWORD]}}"
  prev="${{COMP_WORDS[COMP_CWORD-1]}}"
  COMPREPLY=()
  if [ "$COMP_CWORD" -eq 1 ]; then
    COMPREPLY=($(compgen -W '{commands}--help --version' -- "$cur"))
    return
  fi
  case "$prev" in
    --set|--over)
      COMPREPLY=($(compgen -S = -W '{keys}' -- "$cur"))
      type compopt >/dev/null 2>&1 && compopt -o nospace
      return ;;
    --strategies) COMPREPLY=($(compgen -W 'all {strategies}' -- "$cur")); return ;;
    --remove-order) COMPREPLY=($(compgen -W 'last first random' -- "$cur")); return ;;
    --format) COMPREPLY=($(compgen -W 'markdown latex csv' -- "$cur")); return ;;
    {files}) _shardsim_paths -f; return ;;
    {folders}) _shardsim_paths -d; return ;;
    {others}) return ;;
  esac
  case "${{COMP_WORDS[1]}}" in
{cases}    *) return ;;
  esac
  case "$cur" in
    -*) COMPREPLY=($(compgen -W "$options" -- "$cur")); return ;;
  esac
  case "$arguments" in
    configs)
      COMPREPLY=($(compgen -W '{configs}' -- "$cur"))
      _shardsim_paths -d
      _shardsim_paths -f -X '!*.json' ;;
    files) _shardsim_paths -f ;;
    list) COMPREPLY=($(compgen -W 'systems studies placements workloads configs metrics gallery' -- "$cur")) ;;
    explain) COMPREPLY=($(compgen -W '{explained}' -- "$cur")) ;;
    schema) COMPREPLY=($(compgen -W 'config result' -- "$cur")) ;;
    completion) COMPREPLY=($(compgen -W 'bash zsh' -- "$cur")) ;;
  esac
}}
complete -o {paths} -F _shardsim shardsim
complete -o {paths} -F _shardsim ./shardsim
)sh";

/// The names of the ready configs that a shell takes as one word.
Words config_names() {
  Words names;
  for (const ReadyConfig& c : ready_configs()) {
    const bool word = std::ranges::all_of(c.name, [](unsigned char letter) {
      return std::isalnum(letter) != 0 || letter == '_' || letter == '-';
    });
    if (word) names.insert(c.name);
  }
  return names;
}

int print_completion(const Session& session, const CompletionArguments& a) {
  const std::vector<std::string> known{"bash", "zsh"};
  if (std::ranges::find(known, a.shell) == known.end()) {
    throw UsageError(fmt::format("completion: there is no script for \"{}\"; one of {}{}", a.shell,
                                 fmt::join(known, ", "), did_you_mean(a.shell, known)));
  }
  std::ostream& out = session.terminal.out;
  const bool zsh = a.shell == "zsh";
  if (zsh) out << "#compdef shardsim\n";  // zsh then finds the script in its folder of completions
  out << "# Completion of shardsim: source <(shardsim completion " << a.shell << ")\n";
  if (zsh) out << "autoload -U +X bashcompinit && bashcompinit\n";
  Words strategies;
  for (const PlacementStrategy* p : session.registries.placements) strategies.emplace(p->name);
  const std::vector<std::string> settings = setting_names(session.registries);
  const CommandCases cases = command_cases();
  const auto patterns = [](const Words& all) { return fmt::format("{}", fmt::join(all, "|")); };
  out << fmt::format(
      fmt::runtime(kScript), fmt::arg("commands", cases.names),
      fmt::arg("paths", zsh ? "default" : "filenames"), fmt::arg("cases", cases.of_commands),
      fmt::arg("files", patterns(cases.files)), fmt::arg("folders", patterns(cases.folders)),
      fmt::arg("others", patterns(cases.others)),
      fmt::arg("keys", words({settings.begin(), settings.end()})),
      fmt::arg("strategies", words(strategies)), fmt::arg("configs", words(config_names())),
      fmt::arg("explained", words(explained(session))));
  // From that folder zsh runs the script when somebody first completes a word, and wants the words.
  if (zsh) out << "[ \"$funcstack[1]\" != _shardsim ] || _bash_complete -o default -F _shardsim\n";
  return kGood;
}

}  // namespace

constinit const Command commands::completion{
    .name = "completion",
    .summary = "Print the completion script of a shell",
    .examples = R"(Example:
  source <(shardsim completion bash))",
    .add_options = &add_options<CompletionArguments, print_completion>};

}  // namespace shardsim
