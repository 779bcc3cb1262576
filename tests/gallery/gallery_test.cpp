// Goal: every gallery scenario reproduces its published values, with expectations that can fail.
// Method: run each scenario. Its expectations must pass, and one about a single sweep point must
// fail at another. The result of a lab study (an untimed experiment) must equal the one in
// results/reference. After changing a lab study, review the differences and regenerate the
// references with results/reference/make.
#include "sim/tools/help/gallery.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/expectations.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/sweep/run_sweep.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

std::vector<std::string> gallery() {
  std::vector<std::string> names;
  for (const auto& entry :
       std::filesystem::directory_iterator(SHARDSIM_SOURCE_DIR "/configs/gallery")) {
    if (entry.path().extension() == ".json") names.push_back(entry.path().stem().string());
  }
  std::ranges::sort(names);
  return names;
}

class GallerySlow : public testing::TestWithParam<std::string> {
 protected:
  /// Registers the metrics of all systems, as the command line does.
  static void SetUpTestSuite() {
    register_metric_declarations([] { return metric_names(built_in()); });
  }
};
INSTANTIATE_TEST_SUITE_P(Every, GallerySlow, testing::ValuesIn(gallery()),
                         [](const auto& i) { return i.param; });

/// The distinct points of the sweep, in order.
std::vector<Selection> points_of(const std::vector<RunRecord>& runs) {
  std::vector<Selection> points;
  for (const RunRecord& r : runs) {
    if (std::ranges::find(points, r.point) == points.end()) points.push_back(r.point);
  }
  return points;
}

/// Relabels the runs of each sweep point as those of the point `by` positions later.
std::vector<RunRecord> rotated(std::vector<RunRecord> runs, std::size_t by) {
  const std::vector<Selection> points = points_of(runs);
  for (RunRecord& r : runs) {
    const auto at = std::ranges::find(points, r.point) - points.begin();
    r.point = points[(static_cast<std::size_t>(at) + by) % points.size()];
  }
  return runs;
}

TEST_P(GallerySlow, ScenarioReproducesPublishedValuesAndItsExpectationsCanFail) {
  const std::string file = SHARDSIM_SOURCE_DIR "/configs/gallery/" + GetParam() + ".json";
  const InFreshFolder folder{"gallery_" + GetParam()};
  const ConfigFile config = load_config(file, {}, built_in());
  EXPECT_FALSE(config.source.empty());
  SweepOptions options;
  options.folder = "results";
  const std::vector<RunRecord> runs = execute_sweep(config, options).runs;
  const std::vector<Verdict> verdicts = check_expectations(config.expectations, runs);
  for (const Verdict& v : verdicts) EXPECT_TRUE(v.passed) << v.text << ": " << v.measured;

  EXPECT_TRUE(std::ranges::any_of(config.expectations,
                                  [](const Expectation& e) { return e.published.has_value(); }));
  // The reference of a simulated system comes from more replications than this test runs, so it is
  // not compared.
  if (config.scenario(0).study() != nullptr) {
    EXPECT_EQ(
        report_json(load_report_data({"results"})),
        read_entire_file(SHARDSIM_SOURCE_DIR "/results/reference/gallery/" + GetParam() + ".json"));
  }

  // An expectation that passes at every sweep point proves nothing.
  const std::size_t points = points_of(runs).size();
  ASSERT_GE(points, 2U) << "a sweep needs points to compare";
  std::vector<bool> could_fail(verdicts.size(), false);
  for (std::size_t by = 1; by < points; ++by) {
    const std::vector<Verdict> other = check_expectations(config.expectations, rotated(runs, by));
    for (std::size_t i = 0; i < other.size(); ++i)
      could_fail[i] = could_fail[i] || !other[i].passed;
  }
  for (std::size_t i = 0; i < could_fail.size(); ++i) {
    if (config.expectations[i].of.empty()) continue;  // it covers all sweep points
    EXPECT_TRUE(could_fail[i]) << config.expectations[i].where << " holds at every point";
  }
}

TEST(Gallery, ConfigIsRejectedIfAPublishedValueLacksNumberOrCitation) {
  const auto error = [](const std::string& published, const std::string& source) -> std::string {
    const std::string text = R"({"source": )" + source +
                             R"(, "system": "lab", "lab": {"study": "balls_in_bins"},
          "expect": [{"metric": "/metrics/max", "at_most": 9, "published": )" +
                             published + "}]}";
    try {
      const ConfigFile config = config_from_text(text, "c.json", {}, built_in());
      EXPECT_EQ(config.source, "Azar et al.");
      EXPECT_EQ(config.expectations.at(0).published.value().value, 4);
      EXPECT_EQ(config.expectations.at(0).published.value().in, "table 1");
    } catch (const UsageError& e) {
      return e.what();
    }
    return {};
  };
  const std::string source = R"("Azar et al.")";
  EXPECT_EQ(error(R"({"value": 4, "in": "table 1"})", source), "");
  const std::string place = "/expect/0/published: must be";
  for (const char* wrong : {"4", R"({"value": 4})", R"({"value": "4", "in": "table 1"})",
                            R"({"value": 4, "in": "table 1", "page": 7})"}) {
    EXPECT_NE(error(wrong, source).find(place), std::string::npos) << wrong;
  }
  EXPECT_NE(error(R"({"value": 4, "in": "table 1"})", "7").find("/source: must be text"),
            std::string::npos);
}

TEST(Gallery, ListCommandShowsCitationAndSimulatedValueOfEachPublishedResult) {
  const Spoken said = say({"list", "gallery"});
  EXPECT_EQ(said.status, 0) << said.err;
  for (const GalleryRow& row : published_value_rows(built_in())) {
    EXPECT_NE(row.measured, "") << row.config << ": " << row.what;
    EXPECT_NE(said.out.find(row.source), std::string::npos);
    EXPECT_NE(said.out.find(row.in), std::string::npos);
    EXPECT_NE(said.out.find(row.measured), std::string::npos);
  }
}

}  // namespace
}  // namespace shardsim
