#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <set>

#include "sim/config/nearest.h"
#include "sim/config/text.h"
#include "sim/plugins/plugin_names.h"
#include "sim/products/products.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/output/explain_challenges.h"
#include "sim/tools/output/settings.h"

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
  local cur prev options arguments words= assigned=
  cur="${{COMP_WORDS[COMP_CWORD]}}"
  prev="${{COMP_WORDS[COMP_CWORD-1]}}"
  COMPREPLY=()
  if [ "$COMP_CWORD" -eq 1 ]; then
    COMPREPLY=($(compgen -W '{commands}--help --version' -- "$cur"))
    return
  fi
  # bash splits "--set product=c" and "--format=c" at the equals sign.
  if [ "$cur" = = ]; then
    cur= assigned=1
  elif [ "$prev" = = ]; then
    prev="${{COMP_WORDS[COMP_CWORD-2]}}" assigned=1
  fi
  case "${{COMP_WORDS[1]}} $prev" in
{values}  esac
  if [ -n "$words" ] && [[ -n $assigned || $prev = -* ]]; then
    COMPREPLY=($(compgen -W "$words" -- "$cur"))
    return
  fi
  case "$prev" in
    --set|--over)
      [ "${{COMP_WORDS[1]}}" != partition ] || return 0
      COMPREPLY=($(compgen -S = -W '{keys}' -- "$cur"))
      type compopt >/dev/null 2>&1 && compopt -o nospace
      return ;;
    {files}) _shardsim_paths -f; return ;;
    {folders}) _shardsim_paths -d; return ;;
    {others}) return ;;
  esac
  [ -z "$assigned" ] || return 0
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
    return name == "results" || name == "file" || name == "files" ? "files" : command.get_name();
  }
  return "nothing";
}

/// The sorted words, without those that a shell would split or expand.
std::string completion_words(const std::vector<std::string>& words) {
  std::set<std::string> plain;
  for (const std::string& word : words) {
    const auto is_plain = [](unsigned char c) {
      return std::isalnum(c) != 0 ||
             std::string_view{"_-./#"}.find(static_cast<char>(c)) != std::string_view::npos;
    };
    if (!word.empty() && std::ranges::all_of(word, is_plain)) plain.insert(word);
  }
  return fmt::format("{}", fmt::join(plain, " "));
}

/// The words that CLI::IsMember allows, which it lists as in "WORD:{csv,latex}"; otherwise none.
std::vector<std::string> words_of_option(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  const std::size_t open = type.find(":{");
  if (open == std::string::npos) return {};
  return split_at_each(type.substr(open + 2, type.find('}') - open - 2), ',');
}

/// The branches that complete the value of an option or a setting. They match "COMMAND WORD", where
/// WORD precedes the value.
std::string value_completion_cases(const CLI::App& program, const Registries& registries) {
  std::map<std::string, std::vector<std::string>> values;  // by pattern
  for (const CLI::App* command : program.get_subcommands({})) {
    for (const CLI::Option* o : command->get_options())
      values[fmt::format("'{} {}'", command->get_name(), o->get_name())] = words_of_option(*o);
  }
  for (const FieldRow& row : setting_rows(registries)) {
    std::vector<std::string> names{dotted_setting_name(row.pointer)};
    for (const ShortSettingName& entry : short_setting_names()) {
      if (entry.setting == row.pointer) names.emplace_back(entry.name);
    }
    for (const std::string& name : names) {
      for (const auto& [value, meaning] : row.options) values["*' " + name + "'"].push_back(value);
    }
  }
  values["'fit --product'"] = values["*' product'"];
  for (const SystemKind* system : registries.systems)
    values["'fit --system'"].emplace_back(system->name);
  (values["'partition --strategies'"] = strategy_names(PluginKind::placement, registries))
      .emplace_back("all");
  values["'partition --remove-order'"] = {"last", "first", "random"};
  values["'partition --spread'"] = {"node", "rack", "zone"};
  std::string cases;
  for (const auto& [pattern, words] : values) {
    if (words.empty()) continue;
    cases += fmt::format("    {}) words='{}' ;;\n", pattern, completion_words(words));
  }
  return cases;
}

/// The names that --set and --over take.
std::vector<std::string> assignable_names(const Registries& registries) {
  std::vector<std::string> names = setting_names(registries);
  for (const ShortSettingName& entry : short_setting_names()) names.emplace_back(entry.name);
  std::ranges::move(built_in_strength_names(registries), std::back_inserter(names));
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
      if (o->get_group().empty()) continue;  // hidden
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
  std::vector<std::string> scenarios;
  for (const BuiltInScenario& s : built_in_scenarios()) scenarios.push_back(s.name);
  const std::vector<std::string> assignable = assignable_names(registries);
  std::vector<std::string> explained = component_and_setting_names(registries);
  explained.insert(explained.end(), assignable.begin(), assignable.end());
  for (const DatabaseProduct& product : database_products()) explained.emplace_back(product.name);
  const std::string title =
      "# Completion of shardsim: source <(shardsim completion " + shell + ")\n";
  const std::string body =
      fmt::format(fmt::runtime(kCompletionScript), fmt::arg("commands", commands),
                  fmt::arg("cases", cases), fmt::arg("paths", zsh ? "default" : "filenames"),
                  fmt::arg("files", fmt::to_string(fmt::join(files, "|"))),
                  fmt::arg("folders", fmt::to_string(fmt::join(folders, "|"))),
                  fmt::arg("others", fmt::to_string(fmt::join(others, "|"))),
                  fmt::arg("values", value_completion_cases(program, registries)),
                  fmt::arg("keys", completion_words(assignable)),
                  fmt::arg("configs", completion_words(scenarios)),
                  fmt::arg("explained", completion_words(explained)));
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
