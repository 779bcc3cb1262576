// Tests the manual page, which `shardsim man` generates from the --help descriptions.

#include <gtest/gtest.h>

#include <regex>
#include <sstream>
#include <string>

#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

TEST(Man, ManPageHasEveryCommandWithItsSummaryAndOptions) {
  std::string page = say({"man"}).out;
  page = std::regex_replace(page, std::regex{R"(\\-)"}, "-");
  for (const char* command : {
#define COMMAND(name) #name,
#include "sim/tools/cli/commands.inc"
#undef COMMAND
       }) {
    const std::size_t section = page.find(".SS \"shardsim " + std::string{command} + " ");
    ASSERT_NE(section, std::string::npos) << command;
    const std::string text = page.substr(section, page.find("\n.S", section + 1) - section);
    std::istringstream help{say({command, "--help"}).out};
    for (std::string line; std::getline(help, line);) {
      // The help names each option at the beginning of a line.
      std::smatch option;
      if (!std::regex_search(line, option, std::regex{"^  (-.,)?(--[a-z-]+)"})) continue;
      if (option[2] == "--help") continue;
      EXPECT_NE(text.find(option[2]), std::string::npos) << command << " " << option[2];
    }
  }
}

TEST(Man, EscapesTextThatLooksLikeAGroffCommand) {
  std::istringstream page{say({"man"}).out};
  const std::regex known{R"(\.(TH|SH|SS|TP|PP|RS|RE|nf|fi|B|I)( .*)?)"};
  for (std::string line; std::getline(page, line);) {
    const bool text = !line.starts_with('.') && !line.starts_with('\'');
    EXPECT_TRUE(text || std::regex_match(line, known)) << line;
  }
}

}  // namespace
}  // namespace shardsim
