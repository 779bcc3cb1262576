// Goal: the tools and the core ask a system for what they need, and name none of its settings.
// Method: search their code for a literal that begins with the section of a system.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "tests/source/rules/source_tree.h"

namespace shardsim::tidy {
namespace {

/// The tables of short names, shorthands and renamed settings, and the migration of stored files.
constexpr std::array kTablesOfNames{"sim/tools/config/short_names.",
                                    "sim/tools/config/shorthands.",
                                    "sim/tools/config/workload_shorthands.",
                                    "sim/config/renamed.",
                                    "sim/config/removed_names.",
                                    "sim/tools/results/format_",
                                    "sim/tools/results/replace_removed_names."};

bool names_setting_of(const std::string& system, const std::string& code) {
  return std::ranges::any_of(
      std::array{"\"/" + system + "/", "\"/" + system + "\"", "\"" + system + "."},
      [&](const std::string& start) { return code.find(start) != code.npos; });
}

Complaints settings_of_systems_in(const std::vector<SourceFile>& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    const auto is_it = [&](const char* table) { return file.path.starts_with(table); };
    if (!file.path.starts_with("sim/") || std::ranges::any_of(kTablesOfNames, is_it)) continue;
    std::string code;
    for (const std::string& line : lines_of(file.text)) code += line.substr(0, line.find("//"));
    for (const char* system : {"kv_store", "time_series", "feed", "video", "analytics", "orders"}) {
      if (names_setting_of(system, code))
        complaints.push_back(file.path + " names a setting of " + system);
    }
  }
  return complaints;
}

TEST(SettingsOfSystems, AreNamedOnlyInTheTablesOfNames) {
  EXPECT_EQ(settings_of_systems_in(read_sources()), Complaints{});
}

TEST(SettingsOfSystems, LintDetectsPointersAndDottedNamesButNotComments) {
  EXPECT_EQ(settings_of_systems_in({{"sim/tools/a.cpp", R"(has("/orders/split");)"},
                                    {"sim/scenario/b.cpp", R"(list("feed.page");)"},
                                    {"sim/tools/c.cpp", R"(// such as "/video/rising")"},
                                    {"models/d.cpp", R"(has("/orders/split");)"}}),
            (Complaints{"sim/tools/a.cpp names a setting of orders",
                        "sim/scenario/b.cpp names a setting of feed"}));
}

}  // namespace
}  // namespace shardsim::tidy
