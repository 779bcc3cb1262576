// Goal: what the atlas and `list gallery` show is what the ready configs come out as. Method: each
// has a reference result that asks and expects the same; quick ones, one a system, run again and
// give the same bytes (those of the gallery do in gallery_test). Where this fails after a change
// that was meant, results/reference/make writes the references anew.
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/config/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/help/gallery.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/report/report_study.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

const std::string kSource = SHARDSIM_SOURCE_DIR;

class Reference : public testing::Test {
 protected:
  Reference() { setenv("SHARDSIM_CONFIGS", (kSource + "/configs").c_str(), 1); }
  ~Reference() override { unsetenv("SHARDSIM_CONFIGS"); }
};

TEST_F(Reference, EveryReadyConfigHasOneThatAsksAndExpectsTheSame) {
  for (const ReadyConfig& ready : ready_configs()) {
    const nlohmann::ordered_json reference = reference_of(ready.path);
    ASSERT_FALSE(reference.is_null()) << ready.path << ": results/reference/make --missing";
    const ConfigFile config = load_config(ready.path, {}, built_in());
    EXPECT_EQ(reference["name"], config.name);
    EXPECT_EQ(reference["question"], config.question);
    ASSERT_EQ(reference["expect"].size(), config.expectations.size()) << ready.path;
    for (std::size_t i = 0; i < config.expectations.size(); ++i) {
      EXPECT_EQ(reference["expect"][i]["metric"], config.expectations[i].metric) << ready.path;
      EXPECT_EQ(reference["expect"][i]["passed"], true) << ready.path;
    }
  }
}

TEST_F(Reference, HasWordsForWhatItsFiguresShow) {
  know_metrics([] { return metric_names(built_in()); });
  for (const ReadyConfig& ready : ready_configs()) {
    const auto reference = reference_of(ready.path);
    for (const auto& metric : reference["metrics"]) {
      const auto pointer = metric_of_first_strategy(metric["pointer"].get<std::string>());
      EXPECT_NE(phrase(pointer).find(' '), std::string::npos)
          << ready.path << " shows " << pointer << ": give it words with MetricSink::called()";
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

TEST_P(ReferenceOf, IsWhatComesOut) {
  const InFreshFolder folder{"reference"};
  const std::string config = kSource + "/configs/" + GetParam() + ".json";
  ASSERT_EQ(say({"run", config, "--quiet"}).status, 0);
  ASSERT_EQ(say({"report", "results", "--data", "found.json"}).status, 0);
  EXPECT_EQ(read_whole("found.json"),
            read_whole(kSource + "/results/reference/" + GetParam() + ".json"));
}

}  // namespace
}  // namespace shardsim
