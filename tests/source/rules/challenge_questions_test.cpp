// Goal: a config means the same with and without challenges, so only the code that resolves configs
// asks whether it has any. Method: search the sources for the forms of that question. The files
// that still ask are listed with their reason, and the list can only shrink.
#include <gtest/gtest.h>

#include <cstddef>
#include <map>
#include <regex>
#include <string>
#include <vector>

#include "tests/source/rules/source_tree.h"

namespace shardsim::tidy {
namespace {

using Counts = std::map<std::string, std::size_t>;

/// The lines that ask, by file.
const Counts kExceptions{
    // A challenge states its window and may extend it; any other run keeps its length. The two
    // store their measurements in different groups of metrics.
    {"sim/scenario/run.cpp", 2},
    {"sim/scenario/window_watch.cpp", 1},
    {"sim/scenario/window_rare_requests.cpp", 1},
    {"sim/tools/results/judged_runs.cpp", 1},
    // It builds the configs of a search's trials.
    {"sim/tools/search/searched_design.cpp", 1},
    // A command's predicted time depends on how long its runs are.
    {"sim/tools/sweep/command_cost.cpp", 4},
    {"sim/tools/sweep/search_cost.cpp", 1},
    // These choose the defaults of rankings and of `advise`, or print the assumed settings.
    {"sim/tools/search/design_throughput.cpp", 1},
    {"sim/tools/search/advise.cpp", 1},
    {"sim/tools/search/change_trials.cpp", 1},
    {"sim/tools/output/assumed_defaults.cpp", 4},
    {"sim/tools/output/setup_document.cpp", 5},
    {"sim/tools/output/stated_values.cpp", 2},
    // Scorecards and rankings are derived, worded and stored separately.
    {"sim/scenario/plausibility.cpp", 3},
    {"sim/tools/runs/assessment.cpp", 1},
    {"sim/tools/output/decision.cpp", 1},
    {"sim/tools/search/breakeven.cpp", 1},
    {"sim/tools/output/capacity_document.cpp", 1},
    {"sim/tools/output/capacity_json.cpp", 1},
    {"sim/tools/output/size_caveats.cpp", 1},
    {"sim/tools/cli/run_config.cpp", 4},
    {"sim/tools/cli/search_commands.cpp", 3},
    {"sim/tools/output/comparison.cpp", 1},
    {"sim/tools/results/harms.cpp", 1},
    {"sim/tools/results/ranking.cpp", 2},
    {"sim/tools/output/report_data.cpp", 1},
    {"sim/tools/output/run_document.cpp", 1},
    {"sim/tools/output/scorecard_text.cpp", 1},
    {"sim/tools/output/ranking_summary.cpp", 2},
    {"sim/tools/sweep/run_sweep.cpp", 2},
    {"sim/tools/output/sweep_document.cpp", 4},
    {"sim/tools/output/sweep_files.cpp", 1},
    {"sim/tools/output/sweep_findings.cpp", 1},
    {"sim/tools/cli/why.cpp", 2},
};

bool resolves_configs(const std::string& path) {
  return path.starts_with("sim/tools/config/") || path == "sim/scenario/scenario.cpp";
}

Counts questions_in(const std::vector<SourceFile>& files) {
  const std::regex question{
      R"(challenge\.on\b(?! = )|(config_?|config\(\))\.challenges\.(empty\(\)|size\(\) *[=!>]=? *0)|)"
      R"((point|trial|run|cell)\.challenge\.empty\(\)|challenge\(\) *[=!]= *nullptr|scorecards\.empty\(\))"};
  Counts counts;
  for (const SourceFile& file : files) {
    if (resolves_configs(file.path)) continue;
    for (const std::string& line : lines_of(file.text)) {
      const bool may_ask = line.find("chall") != line.npos || line.find("cards.") != line.npos;
      if (may_ask && std::regex_search(line, question)) ++counts[file.path];
    }
  }
  return counts;
}

TEST(ChallengeQuestions, OnlyTheResolverAndTheListedFilesAskForChallenges) {
  EXPECT_EQ(questions_in(read_sources()), kExceptions);
}

TEST(ChallengeQuestions, DetectsEachFormOfTheQuestion) {
  const std::string text =
      "if (scenario.challenge.on) {}\nif (config.challenges.empty()) {}\n"
      "if (run.challenge() != nullptr) {}\nif (config_.challenges.size() > 0) {}\n"
      "if (config.challenges.size() > 1) {}\nscenario.challenge.on = false;\n";
  EXPECT_EQ(questions_in({{"sim/tools/cli/a.cpp", text}, {"sim/tools/config/b.cpp", text}}),
            (Counts{{"sim/tools/cli/a.cpp", 4}}));
}

}  // namespace
}  // namespace shardsim::tidy
