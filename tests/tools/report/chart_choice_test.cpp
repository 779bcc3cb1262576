// Goal: `report` lays a sweep out as the user chooses, with one unit per axis and column. Method: a
// made-up section whose max throughput is 1,000 ops/s per node, halved by skew; deterministic.
#include "sim/tools/output/chart_choice.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/engine/error.h"
#include "sim/tools/output/report_section.h"
#include "sim/tools/results/metric_values.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class ChartChoiceOfGrid : public testing::Test {
 protected:
  using Json = nlohmann::ordered_json;

  ChartChoiceOfGrid() {
    register_metric_declarations([] { return metric_names(built_in()); });
    Json summary{{"name", "grid"}, {"question", ""}, {"answer", ""}};
    for (const double zipf : {0.6, 1.2}) {
      for (const char* strategy : {"ring", "jump"}) {
        for (const int nodes : {4, 16}) {
          summary["compared"].push_back(
              {{"values",
                {{"/workload/keys/distribution/zipf", zipf},
                 {"/store/placement/strategy", strategy},
                 {"/cluster/nodes", nodes}}},
               {"runs", 5},
               {"metrics",
                {{kMaxThroughput, {{"value", nodes * (zipf < 1 ? 1000 : 500)}, {"within", 200}}},
                 {kP99, {{"value", 5000}, {"within", 7200}}}}}});
        }
      }
    }
    section_ = report_section(summary, {}, {});
  }

  Json chart(const ChartChoice& choice) const { return chosen_charts_json(section_, choice).at(0); }
  std::string latex(const ChartChoice& choice) const {
    return latex_table(chosen_table(section_, choice));
  }
  std::string refusal(const ChartChoice& choice) const {
    try {
      return chart(choice).dump();
    } catch (const UsageError& e) {
      return e.what();
    }
  }

  Json section_{};
};

TEST_F(ChartChoiceOfGrid, DefaultHasTheLastNumberOnXAndTheWordsAsSeries) {
  const Json made = chart({});
  EXPECT_EQ(made["x"]["title"], "nodes");
  EXPECT_EQ(made["series"], Json::array({"ring", "jump"}));
  EXPECT_EQ(made["panels"], Json::array({"Zipf 0.6", "Zipf 1.2"}));
  EXPECT_EQ(made["y"], (Json{{"title", "max throughput"}, {"unit", "ops/s"}}));
  EXPECT_DOUBLE_EQ(made["marks"][1]["value"].get<double>(), 16000);
  EXPECT_DOUBLE_EQ(made["marks"][1]["low"].get<double>(), 15800);
}

TEST_F(ChartChoiceOfGrid, SettingsAreNamedByTitleOrPathAndOpenOnesFillTheRest) {
  const Json made = chart({.metrics = {"p99"}, .x = "zipf", .series = {"cluster.nodes"}});
  EXPECT_EQ(made["x"]["title"], "Zipf exponent");
  EXPECT_EQ(made["series"], Json::array({"nodes 4", "nodes 16"}));
  EXPECT_EQ(made["panels"], Json::array({"ring", "jump"}));
  EXPECT_EQ(made["y"], (Json{{"title", "p99 latency"}, {"unit", "ms"}}));
}

TEST_F(ChartChoiceOfGrid, RateWrittenWithoutAUnitHasOneOnItsAxis) {
  Json summary{{"name", "load"}, {"question", ""}, {"answer", ""}};
  for (const char* rate : {"1k", "2k"}) {
    summary["compared"].push_back({{"values", {{"/workload/arrivals/rate", rate}}},
                                   {"runs", 1},
                                   {"metrics", {{kP99, {{"value", 5000}, {"within", 100}}}}}});
  }
  section_ = report_section(summary, {}, {});
  const Json made = chart({.metrics = {"p99"}});
  EXPECT_EQ(made["x"]["title"], "offered load");
  EXPECT_EQ(made["x"]["unit"], "kops/s");
  EXPECT_EQ(made["x"]["ticks"][1]["text"], "2");
}

TEST_F(ChartChoiceOfGrid, OnlyKeepsASliceThatNeedsNoPanels) {
  const Json made = chart({.only = {"strategy=jump"}});
  EXPECT_EQ(made["series"], Json::array({"Zipf 0.6", "Zipf 1.2"}));
  EXPECT_EQ(made["panels"].size(), 1U);
  EXPECT_EQ(made["marks"].size(), 4U);
}

TEST_F(ChartChoiceOfGrid, RefusalNamesTheChoices) {
  EXPECT_EQ(refusal({.x = "cores"}),
            "report: grid sweeps no setting \"cores\" (--x); choose from zipf, strategy, nodes");
  EXPECT_EQ(refusal({.only = {"nodes=4,5"}}),
            "report: grid has no point with nodes 5 (--only); choose from 4, 16");
  EXPECT_EQ(refusal({.x = "nodes", .series = {"nodes"}}),
            "report: grid can show nodes only once (--series)");
  EXPECT_TRUE(refusal({.metrics = {"speed"}})
                  .starts_with("report: grid has no metric \"speed\" (--metric); choose from max "
                               "throughput, p99"));
}

TEST_F(ChartChoiceOfGrid, TableOfOneMetricHasAColumnPerXValueUnderItsUnit) {
  EXPECT_EQ(latex({}), R"(\begin{tabular}{llrr}
\toprule
 &  & \multicolumn{2}{c}{max throughput (kops/s)} \\
\cmidrule(l){3-4}
Zipf exponent & strategy & nodes 4 & nodes 16 \\
\midrule
0.6 & ring & 4.0 $\pm$ 0.2 & 16.0 $\pm$ 0.2 \\
0.6 & jump & 4.0 $\pm$ 0.2 & 16.0 $\pm$ 0.2 \\
1.2 & ring & 2.0 $\pm$ 0.2 & 8.0 $\pm$ 0.2 \\
1.2 & jump & 2.0 $\pm$ 0.2 & 8.0 $\pm$ 0.2 \\
\bottomrule
\end{tabular}
)");
}

TEST_F(ChartChoiceOfGrid, TableOfSeveralMetricsShowsTheMeanOfAWideInterval) {
  EXPECT_EQ(latex({.metrics = {"max_throughput", "p99"}, .only = {"zipf=1.2", "strategy=ring"}}),
            R"(\begin{tabular}{lrr}
\toprule
nodes & max throughput & p99 \\
 & (kops/s) & (ms) \\
\midrule
4 & 2.00 $\pm$ 0.20 & 5.00 $\pm$ 7.20 \\
16 & 8.00 $\pm$ 0.20 & 5.00 $\pm$ 7.20 \\
\bottomrule
\end{tabular}
)");
}

}  // namespace
}  // namespace shardsim
