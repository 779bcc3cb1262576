#pragma once

#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim::fit_support {

/// A header, then the lines that `row` returns for 0 to `rows` - 1.
template <class Row>
std::string table_text(const std::string& header, int rows, const Row& row) {
  std::string text = header.empty() ? "" : header + "\n";
  for (int i = 0; i < rows; ++i) text += row(i) + "\n";
  return text;
}

/// What a command printed on both streams, with each run of white space as one space, so that line
/// wrapping does not matter.
inline std::string screen_of(const std::vector<std::string>& command) {
  const Spoken spoken = say(command);
  std::istringstream words{spoken.out + spoken.err};
  std::string text;
  for (std::string word; words >> word;) text += word + " ";
  return text;
}

/// Writes the file log.txt, fits it to fitted.json, and returns the screen.
inline std::string fit_text(const std::string& text, const std::vector<std::string>& options = {}) {
  std::ofstream{"log.txt", std::ios::binary} << text;
  std::vector<std::string> command{"fit", "log.txt", "-o", "fitted.json", "--overwrite"};
  command.insert(command.end(), options.begin(), options.end());
  return screen_of(command);
}

inline nlohmann::json fitted_json() {
  return nlohmann::json::parse(read_entire_file("fitted.json"), nullptr, true, true);
}

inline testing::AssertionResult shows(const std::string& screen,
                                      const std::vector<std::string>& parts) {
  for (const std::string& part : parts) {
    if (screen.find(part) != screen.npos) continue;
    return testing::AssertionFailure() << "no '" << part << "' in: " << screen;
  }
  return testing::AssertionSuccess();
}

}  // namespace shardsim::fit_support
