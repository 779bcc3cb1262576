// Goal: the parameters of a placement are the same in the config, in the run and in its result.
// Method: the resolved config of parameters that are not the defaults.
#include <gtest/gtest.h>

#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

TEST(Parameters, PlacementParametersSurviveResolvingTheConfig) {
  const ConfigFile config =
      config_from_text(R"({"store": {"placement": {"strategy": "ring", "virtual_nodes": 16}}})",
                       "c.json", {}, built_in());
  Scenario scenario = config.scenario(0);
  const std::string once = resolved_config(scenario);
  EXPECT_NE(once.find("\"virtual_nodes\": 16"), std::string::npos) << once;
  EXPECT_EQ(resolved_config(scenario), once);
}

}  // namespace
}  // namespace shardsim
