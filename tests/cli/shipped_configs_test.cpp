// Goal: every built-in scenario is valid and passes its expectations, and its comparisons fail when
// the compared designs are swapped. Its estimated event count is within a factor of two.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/sweep/run_sweep.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"
#include "tests/support/scenario_comparisons.h"

namespace shardsim {
namespace {

std::vector<std::string> shipped() {
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(source_path("configs"))) {
    const std::string file = entry.path().string();
    if (file.ends_with(".json") && !file.ends_with(".schema.json")) files.push_back(file);
  }
  std::ranges::sort(files);
  return files;
}

class ShippedConfig : public testing::TestWithParam<std::string> {};
std::string name_of(const testing::TestParamInfo<std::string>& i) {
  const std::filesystem::path file{i.param};
  return file.parent_path().stem().string() + "_" + file.stem().string();
}
INSTANTIATE_TEST_SUITE_P(Every, ShippedConfig, testing::ValuesIn(shipped()), name_of);

TEST_P(ShippedConfig, PassesAStrictCheckWithoutAWarning) {
  const Spoken said = say({"check", "--strict", GetParam()});
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_EQ(said.err.find("warning"), std::string::npos) << said.err;
}

// Editors use the schema for completion and validation.
TEST_P(ShippedConfig, RefersToShippedSchema) {
  const JsonValue config = parse_json(read_entire_file(GetParam()), GetParam());
  const JsonValue* schema = config.find("$schema");
  ASSERT_NE(schema, nullptr);
  const auto file = std::filesystem::path{GetParam()}.parent_path() / schema->text;
  EXPECT_EQ(std::filesystem::weakly_canonical(file),
            std::filesystem::canonical(source_path("configs/config.schema.json")));
}

TEST(ShippedSchema, SchemaFileMatchesOutputOfSchemaCommand) {
  const bool same =
      read_entire_file(source_path("configs/config.schema.json")) == say({"schema", "config"}).out;
  EXPECT_TRUE(same) << "configs/config.schema.json is stale. To regenerate it:\n"
                       "  ./shardsim schema config > configs/config.schema.json";
}

/// The built-in scenarios whose comparisons need a sweep of their own, other than lab studies and
/// the gallery, which gallery_test checks in the same way.
std::vector<std::string> comparing() {
  std::vector<std::string> files = shipped();
  std::erase_if(files, [](const std::string& file) {
    return !has_comparisons(file) || !needs_own_sweep(file) ||
           read_entire_file(file).contains("\"lab\"") || file.contains("/configs/gallery/");
  });
  return files;
}

/// A scaling scenario without its largest size, whose expectations SmallVersion finds in the
/// reference result.
ConfigFile without_largest_cluster(const std::string& file) {
  auto config = nlohmann::ordered_json::parse(read_entire_file(file), nullptr, true, true);
  const auto largest = config["sweep"]["zip"]["/cluster/nodes"].back();
  for (auto& values : config["sweep"]["zip"]) values.erase(values.size() - 1);
  auto kept = nlohmann::ordered_json::array();
  for (const auto& expectation : config["expect"]) {
    if (expectation["of"]["/cluster/nodes"] != largest) kept.push_back(expectation);
  }
  config["expect"] = kept;
  return config_from_text(config.dump(), file, {}, built_in());
}

class ComparingConfigSlow : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Every, ComparingConfigSlow, testing::ValuesIn(comparing()), name_of);

TEST_P(ComparingConfigSlow, ScenarioExpectationsPassAndFailIfComparedDesignsAreSwapped) {
  const ConfigFile config = GetParam().ends_with("_scaling.json")
                                ? without_largest_cluster(GetParam())
                                : load_config(GetParam(), {}, built_in());
  const InFreshFolder folder{"comparing_" + std::filesystem::path{GetParam()}.stem().string()};
  SweepOptions options;
  options.folder = "results";
  check_comparisons(config, execute_sweep(config, options).runs);
}

}  // namespace
}  // namespace shardsim
