// Goal: every page, anchor, file, setting, metric, example config and code excerpt that README.md
// and docs/ refer to exists. Method: extract the references with regular expressions and look each
// one up in the source tree or through the command line.
#include <gtest/gtest.h>

#include <regex>
#include <set>

#include "tests/cli/built_in.h"
#include "tests/source/docs/pages.h"
#include "tests/source/rules/source_tree.h"

namespace shardsim::docs {
namespace {

/// The first capture group of every match of `pattern` in `text`.
std::set<std::string> regex_captures(const std::string& text, const char* pattern) {
  const std::regex wanted{pattern};
  std::set<std::string> all;
  for (std::sregex_iterator at{text.begin(), text.end(), wanted}, end; at != end; ++at) {
    all.insert((*at)[1]);
  }
  return all;
}

TEST(Interface, EveryPublicHeaderHasAnExampleProgram) {
  std::set<std::string> used;
  for (const auto& file : tidy::read_tree({"tests/install"}, {".cpp"})) {
    used.merge(regex_captures(file.text, "#include <([^>]+\\.h)>"));
  }
  const auto headers = regex_captures(read_entire_file(kRoot / "docs/library.md"),
                                      "[|,] `((?:sim|models|workloads)/[^`]+\\.h)`");
  EXPECT_GT(headers.size(), 15U);
  for (const std::string& header : headers) EXPECT_TRUE(used.contains(header)) << header;
}

TEST(PublishedFigures, ReadmeStatesHowManyPublishedValuesTheConfigsCite) {
  std::size_t figures = 0;
  for (const auto& file : tidy::read_tree({"configs"}, {".json"})) {
    if (file.path.ends_with(".schema.json")) continue;
    for (std::size_t at = 0; (at = file.text.find("\"published\": {", at)) != file.text.npos;
         ++at) {
      ++figures;
    }
  }
  EXPECT_GT(figures, 0U);
  for (const char* page : {"README.md", "docs/tutorial.md"}) {
    EXPECT_EQ(regex_captures(read_entire_file(kRoot / page), "([0-9]+) figures from papers"),
              std::set{std::to_string(figures)})
        << page;
  }
}

/// The anchors of a page's headings, as GitHub generates them.
std::set<std::string> heading_anchors(const std::string& page) {
  std::set<std::string> all;
  for (const std::string& heading : regex_captures(page, "(?:^|\n)#+ ([^\n]+)")) {
    std::string name;
    for (const char c : heading) {
      if (c == ' ') name += '-';
      if (c == '-' || c == '_' || std::isalnum(static_cast<unsigned char>(c)) != 0) {
        name += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
      }
    }
    all.insert(name);
  }
  return all;
}

class Page : public testing::TestWithParam<std::string> {
 protected:
  std::string text_ = read_entire_file(kRoot / GetParam());
};
INSTANTIATE_TEST_SUITE_P(Of, Page, testing::ValuesIn(pages()),
                         [](const auto& i) { return page_test_name(i.param); });

TEST_P(Page, LinkTargetsExist) {
  for (const std::string& link : regex_captures(text_, R"(\]\(([^)]+)\))")) {
    if (link.starts_with("http")) continue;
    const std::string file = link.substr(0, link.find('#'));
    const auto path = file.empty() ? kRoot / GetParam() : (kRoot / GetParam()).parent_path() / file;
    ASSERT_TRUE(std::filesystem::exists(path)) << link;
    if (file.size() == link.size()) continue;
    EXPECT_TRUE(heading_anchors(read_entire_file(path)).contains(link.substr(link.find('#') + 1)))
        << link;
  }
}

TEST_P(Page, MentionedPathsExist) {
  const char* path = "`((?:sim|models|workloads|tests|configs|cmake|docs|report)/[a-z0-9_./]+)`";
  for (const std::string& file : regex_captures(text_, path)) {
    EXPECT_TRUE(std::filesystem::exists(kRoot / file)) << file;
  }
}

TEST_P(Page, MentionedSettingsAndMetricsExist) {
  const char* name =
      "`((?:cluster|store|workload|clients|faults|events|time_series|feed|video|orders|analytics"
      "|ops|hotspot|rebalance|replication)\\.[a-z0-9_.]+)`";
  for (const std::string& n : regex_captures(text_, name)) {
    EXPECT_EQ(say({"explain", n}).status, 0) << n;
  }
}

TEST_P(Page, ExampleConfigsPassStrictCheck) {
  const InFreshFolder folder{"configs_in_docs"};
  for (const Block& block : blocks(text_)) {
    if (block.info != "jsonc" || !block.text.starts_with("{")) continue;
    std::ofstream{"shown.json"} << block.text;
    const Spoken said = say({"check", "--strict", "shown.json"});
    EXPECT_EQ(said.status, 0) << block.text << said.err;
  }
}

TEST_P(Page, QuotedCodeExistsInSources) {
  std::vector<Block> quoted = blocks(text_);
  std::erase_if(quoted, [](const Block& b) { return b.info != "cpp" && b.info != "cmake"; });
  if (quoted.empty()) return;
  std::vector<std::string> sources;
  for (const auto& file : tidy::read_tree({"sim", "models", "tests"}, {".h", ".cpp", ".txt"})) {
    sources.push_back(collapse_whitespace(file.text));
  }
  for (const Block& block : quoted) {
    const std::string code = collapse_whitespace(block.text);
    const auto has = [&](const std::string& source) { return source.find(code) != source.npos; };
    EXPECT_TRUE(std::ranges::any_of(sources, has)) << "no source has this code:\n" << block.text;
  }
}

}  // namespace
}  // namespace shardsim::docs
