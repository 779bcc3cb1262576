#include <CLI/CLI.hpp>
#include <ostream>

#include "sim/tools/cli/command.h"
#include "sim/tools/help/completion.h"

namespace shardsim {

namespace {

CommandSyntax extract_command_syntax(const CLI::App& program) {
  CommandSyntax syntax;
  for (const CLI::App* app : program.get_subcommands({})) {
    CommandSyntax::Subcommand command{app->get_name()};
    for (const CLI::Option* o : app->get_options()) {
      if (o->get_positional()) command.positional.insert(o->get_name(true));
      for (const std::string& name : o->get_lnames()) command.options.insert("--" + name);
      if (o->get_items_expected_max() == 0) continue;  // a flag
      const std::string type = o->get_type_name();
      std::set<std::string>& options = type == "PATH" || type == "FILE" ? syntax.file_options
                                       : type == "DIR"                  ? syntax.folder_options
                                                                        : syntax.other_options;
      for (const std::string& name : o->get_snames()) options.insert("-" + name);
      for (const std::string& name : o->get_lnames()) options.insert("--" + name);
    }
    syntax.commands.push_back(std::move(command));
  }
  return syntax;
}

Command::Run add_completion_options(CLI::App& command) {
  const auto shell = std::make_shared<std::string>();
  command.add_option("shell", *shell, "bash or zsh")->required()->type_name("");
  return [&command, shell](const Session& session) {
    session.terminal.out << completion_script(*shell, extract_command_syntax(*command.get_parent()),
                                              session.registries);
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
