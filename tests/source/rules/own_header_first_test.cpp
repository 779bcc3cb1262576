// Goal: every header compiles alone.
// Method: a source includes its own header before any other; headers without a source are compiled
// on their own by `tests/run --all`.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "tests/source/rules/source_tree.h"

namespace shardsim::tidy {
namespace {

Complaints headers_not_first(const std::vector<SourceFile>& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    if (!file.path.ends_with(".cpp")) continue;
    const std::string own = file.path.substr(0, file.path.size() - 4) + ".h";
    if (!std::ranges::contains(files, own, &SourceFile::path)) continue;
    const std::vector<std::string> lines = lines_of(file.text);
    const auto first = std::ranges::find_if(
        lines, [](const std::string& line) { return !included(line).empty(); });
    if (first == lines.end() || included(*first) != own) {
      complaints.push_back(file.path + " does not include " + own + " first");
    }
  }
  return complaints;
}

TEST(Headers, EverySourceFileIncludesItsOwnHeaderFirst) {
  EXPECT_EQ(headers_not_first(read_sources()), Complaints{});
}

TEST(Headers, LintDetectsOwnHeaderNotIncludedFirst) {
  EXPECT_EQ(headers_not_first({{"sim/a.cpp", "#include <vector>\n#include \"sim/a.h\"\n"},
                               {"sim/a.h", "#pragma once\n"}}),
            Complaints{"sim/a.cpp does not include sim/a.h first"});
  EXPECT_EQ(headers_not_first({{"sim/a.cpp", "// Why.\n#include \"sim/a.h\"\n"},
                               {"sim/a.h", "#pragma once\n"},
                               {"sim/b.cpp", "#include <vector>\n"}}),
            Complaints{});
}

}  // namespace
}  // namespace shardsim::tidy
