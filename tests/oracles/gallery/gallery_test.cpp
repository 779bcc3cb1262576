// Goal: every gallery scenario reproduces its published values, with expectations that can fail.
// Method: run each scenario. Its expectations must pass, and one about a single sweep point must
// fail at another. The result of a lab study (an untimed experiment) must equal the one in
// results/reference. A replicated lab study takes too long to rerun, so its expectations are
// checked against the means in its reference; tests/determinism reruns its first replication. After
// changing a lab study, review the differences and regenerate the references with
// results/reference/make.
#include "sim/tools/output/gallery.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/report_data.h"
#include "sim/tools/results/expectations.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/sweep/run_sweep.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

std::vector<std::string> gallery() {
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(source_path("configs/gallery"))) {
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
    if (!std::ranges::contains(points, r.point)) points.push_back(r.point);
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

/// One record per sweep point, with the means that the scenario's reference result stores. Empty if
/// the reference lacks a metric that an expectation needs.
std::vector<RunRecord> reference_means(const ConfigFile& config, const std::string& reference) {
  const nlohmann::json points = nlohmann::json::parse(reference)["sections"][0]["points"];
  EXPECT_EQ(points.size() * config.replications, config.points.size()) << "a stale reference";
  std::vector<RunRecord> means;
  for (const nlohmann::json& point : points) {
    RunRecord& mean = means.emplace_back();
    mean.point = config.points.at((means.size() - 1) * config.replications).values;
    mean.status = RunStatus::ok;
    EXPECT_EQ(point["runs"], config.replications) << "a stale reference";
    for (const Expectation& e : config.expectations) {
      if (!point["metrics"].contains(e.metric)) return {};
      mean.metrics.set(e.metric, point["metrics"][e.metric]["value"].get<double>());
    }
  }
  return means;
}

/// The runs of a gallery scenario, or their means for a replicated lab study.
std::vector<RunRecord> results_of(const ConfigFile& config) {
  const std::string reference =
      read_entire_file(source_path("results/reference/gallery/") + config.name + ".json");
  const bool is_study = config.first->study() != nullptr;
  if (is_study && config.replications > 1) {
    if (auto means = reference_means(config, reference); !means.empty()) return means;
  }
  const InFreshFolder folder{"gallery_" + config.name};
  SweepOptions options;
  options.folder = "results";
  std::vector<RunRecord> runs = execute_sweep(config, options).runs;
  // The reference of a simulated system comes from more replications than this test runs, so it is
  // not compared.
  if (is_study) {
    EXPECT_EQ(report_json(load_report_data({"results"})), reference);
  }
  return runs;
}

TEST_P(GallerySlow, ScenarioReproducesPublishedValuesAndItsExpectationsCanFail) {
  const std::string file = source_path("configs/gallery/") + GetParam() + ".json";
  const ConfigFile config = load_config(file, {}, built_in());
  EXPECT_FALSE(config.source.empty());
  const std::vector<RunRecord> runs = results_of(config);
  const std::vector<Verdict> verdicts = check_expectations(config.expectations, runs);
  for (const Verdict& v : verdicts) EXPECT_TRUE(v.passed) << v.text << ": " << v.measured;

  EXPECT_TRUE(std::ranges::any_of(config.expectations,
                                  [](const Expectation& e) { return e.published.has_value(); }));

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
