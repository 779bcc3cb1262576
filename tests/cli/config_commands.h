#pragma once

#include <gtest/gtest.h>

#include <cctype>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/built_in.h"

namespace shardsim {

/// The output as one line in lower case, whatever the terminal wrapped.
inline std::string unwrapped_lower_case(const std::string& text) {
  std::string line;
  for (const char c : text) {
    const char plain =
        c == '\n' ? ' ' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (plain != ' ' || !line.ends_with(' ')) line += plain;
  }
  return line;
}

/// Whether a command printed this lower-case text, to either stream.
inline testing::AssertionResult has_printed(const Spoken& said, const std::string& text) {
  const bool found = unwrapped_lower_case(said.out + said.err).contains(text);
  return testing::AssertionResult{found} << '"' << text << "\" in:\n" << said.out << said.err;
}

/// Runs a command on a config with these values of --set, in a folder of its own.
inline Spoken command_on_config(std::vector<std::string> command, const std::string& config,
                                const std::vector<std::string>& settings = {}) {
  const InFreshFolder folder{"command_on_config"};
  std::ofstream{"c.json"} << config;
  command.insert(command.begin() + 1, "c.json");
  for (const std::string& setting : settings) command.insert(command.end(), {"--set", setting});
  return say(std::move(command));
}

/// The metric of a single run at this pointer below /metrics.
inline double metric_of_config(const std::string& pointer, const std::string& config,
                               const std::vector<std::string>& settings = {}) {
  const Spoken said = command_on_config({"run", "--json"}, config, settings);
  EXPECT_EQ(said.status, 0) << said.err;
  return nlohmann::json::parse(said.out).at(nlohmann::json::json_pointer{"/metrics" + pointer});
}

}  // namespace shardsim
