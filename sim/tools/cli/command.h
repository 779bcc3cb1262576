#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "sim/scenario/registries.h"
#include "sim/tools/output/document.h"
#include "sim/tools/runs/own_files.h"

namespace CLI {  // NOLINT(readability-identifier-naming): the library's own name
class App;
}

namespace shardsim {

/// What a command runs with: the model registries, the terminal and the rules for its files.
struct Session {
  const Registries& registries;
  const Terminal& terminal;
  OutputRules outputs{};
};

inline void print_document(const Session& session, const Document& document,
                           Verbosity level = Verbosity::normal) {
  document.print(session.terminal, level);
}

inline Verbosity verbosity_from_flags(bool quiet, bool verbose) {
  return quiet ? Verbosity::quiet : verbose ? Verbosity::verbose : Verbosity::normal;
}

// The exit statuses of the program.
inline constexpr int kGood = 0;
inline constexpr int kRunFailed = 1;
inline constexpr int kBadUsage = 2;
inline constexpr int kExpectFailed = 3;
inline constexpr int kUndecided = 4;

/// A command, such as `shardsim run`. Its source file holds only options and dispatch.
///
/// To add a command, define `const Command commands::foo` in a source beside this file, and add the
/// line `COMMAND(foo)` to commands.inc.
struct Command {
  /// Executes the command. It prints its output on the terminal's `out`, notes and
  /// progress on its `err`, and returns the exit status. It may throw UsageError and RunError,
  /// which run_command() prints.
  using Run = std::function<int(const Session&)>;

  const char* name;
  const char* summary;  ///< one line that describes the command in --help
  /// Examples that the command's --help shows below the options; may be empty.
  const char* examples;
  Run (*add_options)(CLI::App& command);
  /// Which of --planner and --placement the command takes. Session::registries has the plug-ins.
  enum class Plugins : std::uint8_t { none, placements, all };
  Plugins plugins{};
  /// The output is the content of files, so it is sanitized only for a terminal.
  bool prints_files{};
};

/// Implements Command::add_options for a struct of arguments. `Arguments::add_options` binds its
/// members to options, and `Execute` receives the parsed struct.
template <class Arguments, int (*Execute)(const Session&, const Arguments&)>
Command::Run add_options(CLI::App& command) {
  auto arguments = std::make_shared<Arguments>();
  arguments->add_options(command);
  return [arguments](const Session& session) { return Execute(session, *arguments); };
}

namespace commands {
#define COMMAND(name) extern const Command name;
#include "sim/tools/cli/commands.inc"
#undef COMMAND
}  // namespace commands

}  // namespace shardsim
