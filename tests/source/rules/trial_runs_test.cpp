// Goal: the commands simulate in one place, so that they share its options and its stored trials.
// Method: search the tools and the advisor for calls of the core.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/source/rules/source_tree.h"

namespace shardsim::tidy {
namespace {

Complaints callers_outside_runs(const std::vector<SourceFile>& files) {
  Complaints callers;
  for (const SourceFile& file : files) {
    const bool is_command =
        file.path.starts_with("sim/tools/") || file.path.starts_with("advisor/");
    if (is_command && !file.path.starts_with("sim/tools/runs/") &&
        file.text.contains("run_scenario("))
      callers.push_back(file.path);
  }
  return callers;
}

TEST(TrialRuns, OnlyTheFolderOfRunsCallsTheCore) {
  EXPECT_EQ(callers_outside_runs(read_sources()), Complaints{});
}

TEST(TrialRuns, DetectsACallFromACommand) {
  const std::string call = "run_scenario(scenario);\n";
  EXPECT_EQ(callers_outside_runs({{"sim/tools/cli/a.cpp", call}, {"sim/tools/runs/b.cpp", call}}),
            Complaints{"sim/tools/cli/a.cpp"});
}

}  // namespace
}  // namespace shardsim::tidy
