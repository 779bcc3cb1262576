// Goal: the example config that `explain` prints for a system runs unchanged.
#include <gtest/gtest.h>

#include <fstream>

#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class EverySystem : public testing::TestWithParam<const SystemKind*> {};
INSTANTIATE_TEST_SUITE_P(Of, EverySystem, testing::ValuesIn(built_in_systems()),
                         [](const auto& i) { return std::string{i.param->name}; });

TEST_P(EverySystem, ExampleConfigRunsWithoutWarning) {
  const InFreshFolder folder{"example_" + std::string{GetParam()->name}};
  const Spoken explained = say({"explain", std::string{GetParam()->name}});
  const std::size_t begin = explained.out.rfind("\n{\n");
  ASSERT_NE(begin, std::string::npos) << explained.out;
  std::ofstream{"example.json"} << explained.out.substr(begin);
  EXPECT_EQ(say({"check", "--strict", "example.json"}).status, 0)
      << say({"check", "example.json"}).err;
  const Spoken ran = say({"run", "example.json"});
  EXPECT_EQ(ran.status, 0) << ran.err;
}

}  // namespace
}  // namespace shardsim
