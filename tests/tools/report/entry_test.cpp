// Goal: a newcomer finds scenarios with a bare `list`, and database terms with `explain`.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <string>

#include "sim/tools/config/find_configs.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

TEST(BareList, HasARunnableNameForEveryScenarioBelowItsSystem) {
  const Spoken s = say({"list"});
  ASSERT_EQ(s.status, 0) << s.err;
  EXPECT_TRUE(s.out.starts_with("kv_store: ")) << s.out;
  std::set<std::string> paths;
  std::istringstream lines{s.out};
  std::string folder;
  for (std::string line; std::getline(lines, line);) {
    const std::string word = line.substr(0, line.find(' '));
    if (word.ends_with(':')) folder = word.substr(0, word.size() - 1);
    if (!line.contains("  ")) continue;
    const std::filesystem::path path = resolve_config_path(word);
    EXPECT_EQ(path.parent_path().filename(), folder) << word;
    paths.insert(path.string());
  }
  EXPECT_EQ(paths.size(), built_in_scenarios().size());
  EXPECT_EQ(say({"list", "--json"}).out, say({"list", "configs", "--json"}).out);
}

TEST(ExplainTerms, TermsOfSqlDatabasesHaveAnEntryWithSettings) {
  for (const char* term : {"postgres", "foreign key", "foreign keys", "colocation", "co-located",
                           "join", "transaction"}) {
    const Spoken s = say({"explain", "--json", term});
    ASSERT_EQ(s.status, 0) << s.err;
    const auto first = nlohmann::json::parse(s.out)[0];
    EXPECT_EQ(first["kind"], "term") << term;
    EXPECT_FALSE(first["settings"].empty()) << term;
  }
}

TEST(ExplainTerms, AliasComesBeforeOtherSettingsThatEndInTheSameWord) {
  const std::string text = say({"explain", "cores"}).out;
  EXPECT_TRUE(text.starts_with("cores is an alias of cluster.node.servers.\n")) << text;
  EXPECT_NE(text.find("cluster.routers.cores"), std::string::npos) << text;
}

}  // namespace
}  // namespace shardsim
