#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"

namespace shardsim {

/// The syntax of the command line, as far as shell completion needs it.
struct CommandSyntax {
  struct Subcommand {
    std::string name;
    std::set<std::string> options{};     ///< the long names, with their dashes
    std::set<std::string> positional{};  ///< the names of the arguments
  };
  std::vector<Subcommand> commands{};
  // The options whose value is a file, a folder, or something that cannot be completed.
  std::set<std::string> file_options{};
  std::set<std::string> folder_options{};
  std::set<std::string> other_options{};
};

/// The completion script for "bash" or "zsh". It contains all names, so that completion starts no
/// process. Throws UsageError for any other shell.
std::string completion_script(const std::string& shell, const CommandSyntax& syntax,
                              const Registries& registries);

}  // namespace shardsim
