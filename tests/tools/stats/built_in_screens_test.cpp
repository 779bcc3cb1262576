// Goal: every built-in comparison reads well in a terminal of 80 columns. Method: render it from
// its reference result, without simulating; deterministic. If SHARDSIM_SCREENS names a folder, the
// screens are also written into it.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>

#include "sim/tools/config/find_configs.h"
#include "sim/tools/results/metric_labels.h"
#include "tests/support/paths.h"
#include "tests/tools/stats/stored_screen.h"

namespace shardsim {
namespace {

std::vector<std::string> lines_of_screen(const std::string& screen) {
  std::vector<std::string> lines;
  std::istringstream text{screen};
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  return lines;
}

/// What is wrong with a table whose last `metric_columns` columns are metrics.
std::vector<std::string> table_defects(const DataTable& table, std::size_t metric_columns) {
  std::vector<std::string> defects;
  if (table.rows.empty()) return defects;
  const std::regex path{R"([a-z_]\.[a-z_0-9]|^/metrics)"};
  std::set<std::string> titles;
  std::set<std::vector<std::string>> columns;
  for (std::size_t c = 0; c < table.columns.size(); ++c) {
    const std::string& title = table.columns[c].title;
    if (!titles.insert(title).second) defects.push_back("duplicate heading " + title);
    if (c + metric_columns < table.columns.size()) continue;
    if (std::regex_search(title, path)) defects.push_back("path as heading " + title);
    std::vector<std::string> cells;
    for (const auto& row : table.rows) {
      cells.push_back(cell_text(NumberCell{std::get<NumberCell>(row[c]).metric,
                                           {.value = std::get<NumberCell>(row[c]).value.value}},
                                false));
    }
    const bool varies = std::ranges::count(cells, cells[0]) < std::ssize(cells);
    if (varies && !columns.insert(cells).second) defects.push_back("duplicate column " + title);
  }
  const std::string drawn = screen_of(Document{}.table(table));
  if (drawn.contains("\n\n")) defects.emplace_back("wraps");
  for (const std::string& line : lines_of_screen(drawn)) {
    if (display_width(line) > 80) defects.push_back("too wide: " + line);
    if (line.contains("…") && !line.contains("… and ")) defects.push_back("truncated: " + line);
  }
  return defects;
}

void save_screen_if_requested(const std::string& config_path, const std::string& screen) {
  const char* folder = std::getenv("SHARDSIM_SCREENS");
  if (folder == nullptr) return;
  const std::filesystem::path config{config_path};
  const std::string name = config.parent_path().filename().string() + "_" + config.stem().string();
  std::ofstream{std::filesystem::path{folder} / (name + ".txt")} << screen;
}

class BuiltInScreens : public testing::Test {
 protected:
  BuiltInScreens() {
    setenv("SHARDSIM_CONFIGS", source_path("configs").c_str(), 1);
    register_metric_declarations([] { return metric_names(built_in()); });
  }
  ~BuiltInScreens() override { unsetenv("SHARDSIM_CONFIGS"); }
};

TEST_F(BuiltInScreens, HaveNoDuplicateColumnNoPathAsHeadingAndNoTableThatWraps) {
  std::size_t comparisons = 0;
  for (const BuiltInScenario& scenario : built_in_scenarios()) {
    const StoredSweep stored{scenario.path};
    if (!stored.has_runs()) continue;
    ++comparisons;
    SCOPED_TRACE(scenario.path);
    const RankedSweep ranked{stored.config, stored.result};
    const Decision decision = ranked.decision();
    const std::vector<std::string> none;
    EXPECT_EQ(table_defects(decision.designs, decision.metrics.size()), none);
    EXPECT_EQ(table_defects(decision.queries, 0), none);
    EXPECT_EQ(table_defects(decision.conditions, 0), none);
    if (!ranked.ranking.metric.empty()) {
      EXPECT_EQ(decision.metrics.at(0), ranked.ranking.metric);
    }
    EXPECT_EQ(std::set(decision.names.begin(), decision.names.end()).size(), decision.names.size());
    const std::string screen = stored.screen();
    for (const std::string& line : lines_of_screen(screen)) {
      EXPECT_LE(display_width(line), 80U) << line;
      EXPECT_FALSE(line.starts_with("ops/s") || line.starts_with("±") || line.ends_with("±"))
          << line;
    }
    save_screen_if_requested(scenario.path, screen);
  }
  EXPECT_GT(comparisons, 100U);
}

TEST_F(BuiltInScreens, CheckDetectsEachDefect) {
  const auto cell = [](double value) { return NumberCell{kP99, {.value = value}}; };
  DataTable table{{{"design"}, {"p99", Align::right}, {"requests.p99", Align::right}},
                  {{"a", cell(1), cell(1)}, {"b", cell(2), cell(2)}}};
  EXPECT_EQ(table_defects(table, 2), (std::vector<std::string>{"path as heading requests.p99",
                                                               "duplicate column requests.p99"}));
  table.columns[1].title = table.columns[2].title = std::string(50, 'x');
  const std::vector<std::string> defects = table_defects(table, 0);
  EXPECT_EQ(defects,
            (std::vector<std::string>{"duplicate heading " + std::string(50, 'x'), "wraps"}));
}

}  // namespace
}  // namespace shardsim
