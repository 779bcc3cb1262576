// Goal: the programs that `report` starts get their arguments unchanged, and their failures are
// seen.
#include <gtest/gtest.h>

#include <string>

#include "sim/plugins/plugin_process.h"

namespace shardsim {
namespace {

TEST(RunProgram, PassesArgumentsWithoutAShell) {
  const std::string text = "a b; $HOME 'c' *";
  const FinishedProgram printed = run_program({"printf", "%s", text}).value_or(FinishedProgram{});
  EXPECT_TRUE(printed.succeeded);
  EXPECT_EQ(printed.output, text);
}

TEST(RunProgram, ReadsMoreOutputThanAPipeHolds) {
  EXPECT_EQ(
      run_program({"head", "-c", "200000", "/dev/zero"}).value_or(FinishedProgram{}).output.size(),
      200'000U);
}

TEST(RunProgram, DistinguishesAFailureFromAMissingProgram) {
  EXPECT_FALSE(run_program({"false"}).value_or(FinishedProgram{.succeeded = true}).succeeded);
  EXPECT_FALSE(run_program({"./no such program"}).has_value());
}

}  // namespace
}  // namespace shardsim
