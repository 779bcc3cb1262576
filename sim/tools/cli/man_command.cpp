#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <cctype>
#include <map>
#include <ostream>
#include <sstream>

#include "sim/scenario/version.h"
#include "sim/tools/cli/command.h"

namespace shardsim {

namespace {

/// Escapes the characters that groff would read as commands, or print as typographic ones.
std::string escape_groff(std::string_view text) {
  static const std::map<char, std::string> kEscapes{{'\\', "\\e"},  {'-', "\\-"},   {'\'', "\\(aq"},
                                                    {'`', "\\(ga"}, {'^', "\\(ha"}, {'~', "\\(ti"}};
  std::string safe = text.starts_with('.') ? "\\&" : "";
  for (const char c : text) safe += kEscapes.contains(c) ? kEscapes.at(c) : std::string{c};
  return safe;
}

/// Prints the footer of --help. Its indented lines are examples, which are not refilled.
void print_footer(const std::string& footer, std::ostream& out) {
  std::istringstream lines{footer};
  bool example = false;
  for (std::string line; std::getline(lines, line);) {
    const bool indented = line.starts_with("  ");
    if (indented && !example) out << ".PP\n.RS 4\n.nf\n";
    if (!indented && example) out << ".fi\n.RE\n";
    if (!indented && !line.empty()) out << ".PP\n";
    example = indented;
    if (!line.empty()) out << escape_groff(indented ? line.substr(2) : line) << "\n";
  }
  if (example) out << ".fi\n.RE\n";
}

void print_option(const CLI::Option& o, std::ostream& out) {
  std::vector<std::string> names;
  for (const std::string& name : o.get_snames()) names.push_back("-" + name);
  for (const std::string& name : o.get_lnames()) names.push_back("--" + name);
  if (o.get_positional()) names = {o.get_name(true)};
  out << ".TP\n\\fB" << escape_groff(fmt::format("{}", fmt::join(names, ", "))) << "\\fR";
  if (!o.get_positional() && o.get_items_expected_max() > 0) {
    const std::string type = o.get_type_name();  // a placeholder, then ":" and CLI11's validator
    out << " \\fI" << escape_groff(type.substr(0, type.find(':'))) << "\\fR";
  }
  out << "\n" << escape_groff(o.get_description()) << "\n";
}

void print_options(const CLI::App& command, std::ostream& out) {
  for (const bool arguments : {true, false}) {
    for (const CLI::Option* o : command.get_options()) {
      const bool inherited = o == command.get_help_ptr() && command.get_parent() != nullptr;
      if (o->get_positional() == arguments && !inherited && !o->get_group().empty())
        print_option(*o, out);
    }
  }
}

void print_command(const CLI::App& command, std::ostream& out) {
  std::string arguments;
  for (const CLI::Option* o : command.get_options()) {
    if (!o->get_positional()) continue;
    const std::string name = o->get_name(true);
    arguments += " " + (o->get_required() ? name : "[" + name + "]");
  }
  out << fmt::format(".SS \"shardsim {} [options]{}\"\n{}.\n", command.get_name(), arguments,
                     escape_groff(command.get_description()));
  print_options(command, out);
  print_footer(command.get_footer(), out);
}

void print_manual(const CLI::App& program, std::ostream& out) {
  std::string description = program.get_description();
  description[0] = static_cast<char>(std::tolower(description[0]));
  if (description.ends_with('.')) description.pop_back();
  out << fmt::format(".TH SHARDSIM 1 \"\" \"shardsim {}\" \"User Commands\"\n", kVersion)
      << ".SH NAME\nshardsim \\- " << escape_groff(description) << "\n"
      << ".SH SYNOPSIS\n.B shardsim\n.I command\n[options] [arguments]\n"
      << ".SH OPTIONS\n";
  print_options(program, out);
  out << ".SH COMMANDS\n";
  for (const CLI::App* command : program.get_subcommands({})) print_command(*command, out);
  out << ".SH EXAMPLES AND EXIT STATUS\n";
  print_footer(program.get_footer(), out);
}

Command::Run add_man_options(CLI::App& command) {
  return [&command](const Session& session) {
    print_manual(*command.get_parent(), session.terminal.out);
    return kGood;
  };
}

}  // namespace

constinit const Command commands::man{.name = "man",
                                      .summary = "Print the manual page",
                                      .examples = R"(Example:
  shardsim man | man -l -)",
                                      .add_options = &add_man_options};

}  // namespace shardsim
