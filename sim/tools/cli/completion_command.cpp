#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cctype>
#include <set>

#include "sim/config/nearest.h"
#include "sim/plugins/plugin_names.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/help/settings.h"

namespace shardsim {

namespace {

// The word lists are in single quotes, so no word may contain one.
constexpr const char* kCompletionScript =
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

std::string positional_argument_completion_source(const CLI::App& command) {
  for (const CLI::Option* o : command.get_options()) {
    if (!o->get_positional()) continue;
    const std::string name = o->get_name(true);
    if (name == "config" || name == "configs") return "configs";
    return name == "results" || name == "file" ? "files" : command.get_name();
  }
  return "nothing";
}

std::set<std::string> shell_safe_scenario_names() {
  std::set<std::string> names;
  for (const BuiltInScenario& s : built_in_scenarios()) {
    const auto plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-'; };
    if (std::ranges::all_of(s.name, plain)) names.insert(s.name);
  }
  return names;
}

/// The completion script for "bash" or "zsh". It contains all names, so that completion starts no
/// process. Throws UsageError for any other shell.
std::string completion_script(const std::string& shell, const CLI::App& program,
                              const Registries& registries) {
  const bool zsh = shell == "zsh";
  if (!zsh && shell != "bash") {
    throw UsageError(fmt::format("completion: there is no script for \"{}\"; one of bash, zsh{}",
                                 shell, did_you_mean(shell, std::array{"bash", "zsh"})));
  }
  std::string commands;
  std::string cases;
  // The options whose value is a file, a folder, or something that cannot be completed.
  std::set<std::string> files;
  std::set<std::string> folders;
  std::set<std::string> others;
  for (const CLI::App* command : program.get_subcommands({})) {
    std::set<std::string> options;
    for (const CLI::Option* o : command->get_options()) {
      for (const std::string& name : o->get_lnames()) options.insert("--" + name);
      if (o->get_items_expected_max() == 0) continue;  // a flag
      const std::string type = o->get_type_name();
      auto& same_type = type == "PATH" || type == "FILE" ? files : type == "DIR" ? folders : others;
      for (const std::string& name : o->get_snames()) same_type.insert("-" + name);
      for (const std::string& name : o->get_lnames()) same_type.insert("--" + name);
    }
    commands += command->get_name() + " ";
    cases += fmt::format("    {}) options='{}'; arguments={} ;;\n", command->get_name(),
                         fmt::join(options, " "), positional_argument_completion_source(*command));
  }
  const auto join = [](const auto& words, const char* separator = " ") {
    const std::set<std::string> sorted{words.begin(), words.end()};
    return fmt::format("{}", fmt::join(sorted, separator));
  };
  const std::string title =
      "# Completion of shardsim: source <(shardsim completion " + shell + ")\n";
  const std::string body = fmt::format(
      fmt::runtime(kCompletionScript), fmt::arg("commands", commands), fmt::arg("cases", cases),
      fmt::arg("paths", zsh ? "default" : "filenames"), fmt::arg("files", join(files, "|")),
      fmt::arg("folders", join(folders, "|")), fmt::arg("others", join(others, "|")),
      fmt::arg("keys", join(setting_names(registries))),
      fmt::arg("strategies", join(strategy_names(PluginKind::placement, registries))),
      fmt::arg("configs", join(shell_safe_scenario_names())),
      fmt::arg("explained", join(component_and_setting_names(registries))));
  if (!zsh) return title + body;
  // With #compdef, zsh autoloads the script at the first completion, which the last line answers.
  return "#compdef shardsim\n" + title + "autoload -U +X bashcompinit && bashcompinit\n" + body +
         "[ \"$funcstack[1]\" != _shardsim ] || _bash_complete -o default -F _shardsim\n";
}

Command::Run add_completion_options(CLI::App& command) {
  const auto shell = std::make_shared<std::string>();
  add_required_argument(command, "shell", *shell, "bash or zsh");
  return [&command, shell](const Session& session) {
    session.terminal.out << completion_script(*shell, *command.get_parent(), session.registries);
    return kGood;
  };
}

}  // namespace

constinit const Command commands::completion{.name = "completion",
                                             .summary = "Print a shell completion script",
                                             .examples = R"(Example:
  source <(shardsim completion bash))",
                                             .add_options = &add_completion_options};

}  // namespace shardsim
