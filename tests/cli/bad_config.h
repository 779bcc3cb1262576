#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/engine/error.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {

/// An invalid config and the exact text of its errors.
struct BadConfig {
  const char* name;
  const char* text;
  std::vector<std::string> errors;
};

inline void expect_answered_in_full(const BadConfig& config) {
  try {
    config_from_text(config.text, "c.json", {}, built_in());
    FAIL() << "the config was accepted";
  } catch (const UsageError& e) {
    EXPECT_EQ(e.messages(), config.errors);
  }
}

/// Turns a case's name into a test name: "unknown key deep" becomes "UnknownKeyDeep".
inline std::string name_of_config(const testing::TestParamInfo<BadConfig>& row) {
  std::string name;
  bool upper = true;
  for (const char c : std::string{row.param.name}) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    if (letter) name += upper && c >= 'a' ? static_cast<char>(c - 'a' + 'A') : c;
    upper = !letter;
  }
  return name;
}

}  // namespace shardsim
