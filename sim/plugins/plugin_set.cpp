#include "sim/plugins/plugin_set.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <utility>

#include "sim/plugins/plugin_names.h"
#include "sim/plugins/plugin_process.h"

namespace shardsim {

namespace {

/// Plug-in names appear in JSON, file names and lists of options without quoting.
bool is_valid_plugin_name(std::string_view name) {
  const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-'; };
  // `partition --strategies all` means every strategy.
  return !name.empty() && name != "all" && std::isalpha(static_cast<unsigned char>(name[0])) != 0 &&
         std::ranges::all_of(name, allowed);
}

bool is_executable_file(const std::filesystem::path& file) {
  std::error_code unknown;
  return std::filesystem::is_regular_file(file, unknown) && ::access(file.c_str(), X_OK) == 0;
}

/// Whether execvp() would find the program.
bool can_execute_program(const std::string& program) {
  if (program.contains('/')) return is_executable_file(program);
  const char* path = std::getenv("PATH");
  std::istringstream folders{path == nullptr ? "/bin:/usr/bin" : path};
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (is_executable_file(std::filesystem::path{folder} / program)) return true;
  }
  return false;
}

Plugin parse_plugin_option(PluginKind kind, const std::string& text, double timeout_s,
                           const Registries& registries) {
  const auto error = [&](std::string what, std::string instead) {
    return UsageError(
        Problem{.what = std::move(what),
                .instead = std::move(instead),
                .place = fmt::format("{} {}", cli_option_for_plugin_kind(kind), text)});
  };
  const std::size_t equals = text.find('=');
  std::string name = text.substr(0, equals);
  const std::vector<std::string> command = equals == std::string::npos
                                               ? std::vector<std::string>{}
                                               : split_command_words(text.substr(equals + 1));
  if (command.empty()) throw error("must be NAME=COMMAND, such as 'mine=python3 mine.py'", "");
  if (!is_valid_plugin_name(name)) {
    throw error(fmt::format("\"{}\" is not a valid name", name),
                "use a letter followed by letters, digits, _ or -");
  }
  if (std::ranges::contains(strategy_names(kind, registries), name)) {
    throw error(fmt::format("the name \"{}\" is taken", name), "choose another");
  }
  if (!can_execute_program(command[0])) {
    throw error(fmt::format("there is no executable \"{}\"", command[0]),
                "name the interpreter of a script, or give a path such as ./mine");
  }
  return {std::move(name),
          [command, timeout_s] { return start_plugin_process(command, timeout_s); }};
}

}  // namespace

PluginSet::PluginSet(const PluginOptions& options, Registries built_in)
    : registries_(std::move(built_in)) {
  for (const std::string& text : options.planners) {
    planners_.push_back(
        parse_plugin_option(PluginKind::planner, text, options.timeout_s, registries_));
    registries_.planner_plugins.push_back(&planners_.back());
  }
  for (const std::string& text : options.placements) {
    placements_.emplace_back(
        parse_plugin_option(PluginKind::placement, text, options.timeout_s, registries_));
    registries_.placements.push_back(&placements_.back().registry_entry());
  }
}

std::vector<std::string> split_command_words(std::string_view command) {
  std::vector<std::string> words;
  bool in_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < command.size(); ++i) {
    const char c = command[i];
    if (quote == 0 && std::isspace(static_cast<unsigned char>(c)) != 0) {
      in_word = false;
      continue;
    }
    if (!std::exchange(in_word, true)) words.emplace_back();
    const bool escapes =
        c == '\\' && i + 1 < command.size() &&
        (quote == 0 || (quote == '"' &&
                        std::string_view{"\"\\$`"}.find(command[i + 1]) != std::string_view::npos));
    if (escapes) {
      words.back() += command[++i];
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else {
      words.back() += c;
    }
  }
  if (quote != 0) throw UsageError(fmt::format("the command has an unclosed quote: {}", command));
  return words;
}

}  // namespace shardsim
