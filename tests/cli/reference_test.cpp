// Goal: the atlas and `list gallery` show the actual results of the built-in scenarios. Method:
// each has a reference result with the same question and expectations, and two quick ones are rerun
// and must be bit-identical (gallery_test reruns some more). After an intended change,
// results/reference/make rewrites the references.
#include <gtest/gtest.h>

#include <cmath>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/gallery.h"
#include "sim/tools/output/report_run.h"
#include "sim/tools/results/metric_text.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

const std::string kSource = kSourceDir;

class Reference : public testing::Test {
 protected:
  Reference() { setenv("SHARDSIM_CONFIGS", (kSource + "/configs").c_str(), 1); }
  ~Reference() override { unsetenv("SHARDSIM_CONFIGS"); }
};

/// A reference stores the value with the smallest margin: the metric, or its ratio to another
/// point.
bool meets_current_bounds(const Expectation& e, const nlohmann::ordered_json& stored) {
  const auto& measured = stored.at("measured");
  const double value = measured.is_number() ? measured.get<double>() : HUGE_VAL;
  if (stored.at("text").get<std::string>().ends_with(" times)"))
    return value <= e.at_most_times.value_or(value) && value >= e.at_least_times.value_or(value);
  return value <= e.at_most.value_or(value) && value >= e.at_least.value_or(value) &&
         value == e.equals.value_or(value);
}

TEST_F(Reference, EveryBuiltInScenarioHasAReferenceResultWithItsQuestionAndExpectations) {
  for (const BuiltInScenario& ready : built_in_scenarios()) {
    const nlohmann::ordered_json reference = reference_result(ready.path);
    ASSERT_FALSE(reference.is_null()) << ready.path << ": results/reference/make --missing";
    const ConfigFile config = load_config(ready.path, {}, built_in());
    EXPECT_EQ(reference["name"], config.name);
    EXPECT_EQ(reference["question"], config.question);
    ASSERT_EQ(reference["expect"].size(), config.expectations.size()) << ready.path;
    for (std::size_t i = 0; i < config.expectations.size(); ++i) {
      EXPECT_EQ(reference["expect"][i]["metric"], config.expectations[i].metric) << ready.path;
      EXPECT_EQ(reference["expect"][i]["passed"], true) << ready.path;
      EXPECT_TRUE(meets_current_bounds(config.expectations[i], reference["expect"][i]))
          << config.expectations[i].where << ": " << reference["expect"][i];
    }
  }
}

TEST_F(Reference, EveryChartedMetricHasADisplayLabel) {
  register_metric_declarations([] { return metric_names(built_in()); });
  for (const BuiltInScenario& ready : built_in_scenarios()) {
    const auto reference = reference_result(ready.path);
    for (const auto& metric : reference["metrics"]) {
      const auto pointer = metric_pointer_for_first_strategy(metric["pointer"].get<std::string>());
      EXPECT_NE(metric_prose_name(pointer).find(' '), std::string::npos)
          << ready.path << " shows " << pointer << ": give it a phrase with MetricSink::called()";
    }
  }
}

class ReferenceOf : public testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(Quick, ReferenceOf, testing::Values("lab/modulo_or_ring", "lab/hot_keys"),
                         [](const auto& i) {
                           std::string name = i.param;
                           std::ranges::replace(name, '/', '_');
                           return name;
                         });

TEST_P(ReferenceOf, StoredReferenceResultIsBitIdenticalToANewRun) {
  const InFreshFolder folder{"reference"};
  const std::string config = kSource + "/configs/" + GetParam() + ".json";
  ASSERT_EQ(say({"run", config, "--quiet"}).status, 0);
  ASSERT_EQ(say({"report", "results", "--data", "found.json"}).status, 0);
  EXPECT_EQ(read_entire_file("found.json"),
            read_entire_file(kSource + "/results/reference/" + GetParam() + ".json"));
}

TEST_F(Reference, IsRefusedAsAConfigWithTheNameOfItsScenario) {
  const Spoken said = say({"run", source_path("results/reference/kv_store/ycsb_a.json")});
  EXPECT_EQ(said.status, 2);
  EXPECT_TRUE(said.err.ends_with("run its scenario: shardsim run ycsb_a\n")) << said.err;
}

}  // namespace
}  // namespace shardsim
