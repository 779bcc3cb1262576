// Goal: the rules on includes that are finer than the layers (see layers_test.cpp) hold, and
// headers include no header that takes long to compile. Method: a list says what some folders may
// include, and every #include line is compared with it. A second list says what a folder may not
// reach through any chain of includes.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tests/source/rules/source_tree.h"

namespace shardsim::tidy {
namespace {

struct Rule {
  std::string_view from;  ///< beginning of the paths that the rule is for; the first match counts
  std::vector<std::string_view> may_include;  ///< other parts that these files may include
};

const std::vector<Rule> kRules = {
    {"sim/plugins/", {"sim/engine/", "sim/config/", "sim/cluster/", "sim/scenario/"}},
    // Tools may depend on scenarios, results, and the descriptions that systems provide.
    {"sim/tools/",
     {"sim/engine/",
      "sim/config/",
      "sim/records/",
      "sim/products/",
      "sim/metrics/",
      "sim/scenario/",
      "sim/plugins/",
      "sim/cluster/access_paths.h",
      "sim/cluster/cluster_config.h",
      "sim/cluster/derived_quantities.h",
      "sim/cluster/featured_metrics.h",
      "sim/cluster/join_relief.h",
      "sim/cluster/key_names.h",
      "sim/cluster/limits.h",
      "sim/cluster/read_guarantees.h",
      "sim/cluster/schema_facts.h",
      "sim/cluster/stated_assumptions.h",
      "sim/cluster/system_fit.h",
      "sim/cluster/system_kind.h",
      "sim/cluster/declared_time_scales.h",
      "sim/cluster/setting_traits.h",
      "sim/cluster/system_parts.h",
      "sim/cluster/work_counters.h"}},
    {"models/placement/", {"sim/"}},
    {"models/mitigations/", {"sim/", "models/placement/registry.h"}},
    {"models/rebalancing/", {"sim/", "models/placement/"}},
    {"models/shard_lists/", {"sim/", "models/rebalancing/"}},
    {"models/store/",
     {"sim/", "models/placement/", "models/mitigations/", "models/rebalancing/",
      "models/shard_lists/"}},
    {"models/lab/", {"sim/", "models/placement/", "models/shard_lists/", "workloads/"}},
    {"models/",
     {"sim/", "models/placement/", "models/mitigations/", "models/shard_lists/", "models/store/",
      "models/systems.h"}},
};

/// The part that a file belongs to, such as sim/engine/, models/kv_store/, or workloads/.
std::string_view part_of(std::string_view path) {
  const std::size_t first = path.find('/');
  const std::size_t second = path.find('/', first + 1);
  return path.substr(0, (second == path.npos ? first : second) + 1);
}

bool allowed(std::string_view from, std::string_view to) {
  if (to.starts_with(part_of(from))) return true;
  for (const Rule& rule : kRules) {
    if (!from.starts_with(rule.from)) continue;
    const auto covers = [to](std::string_view part) { return to.starts_with(part); };
    return std::ranges::any_of(rule.may_include, covers);
  }
  return true;
}

Complaints wrong_directions(const std::vector<SourceFile>& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    for (const std::string& line : lines_of(file.text)) {
      if (!line.starts_with("#include \"") || allowed(file.path, included(line))) continue;
      complaints.push_back(fmt::format("{} may not include {}", file.path, included(line)));
    }
  }
  return complaints;
}

struct Barrier {
  std::vector<std::string_view> from;
  std::vector<std::string_view> must_not_reach;
};

const std::vector<Barrier> kBarriers = {
    {{"sim/engine/", "sim/config/", "sim/records/", "sim/products/", "sim/cluster/", "sim/metrics/",
      "sim/scenario/", "sim/plugins/"},
     {"models/", "workloads/", "sim/tools/"}},
    {{"models/", "workloads/"}, {"sim/tools/"}},
    {{"workloads/"}, {"models/"}},
    {{"sim/tools/"}, {"models/", "workloads/"}},
    {{"sim/tools/"}, {"sim/cluster/node.h", "sim/cluster/cluster.h"}},
};

/// Finds transitive includes across a forbidden boundary, each reported as "a.cpp > b.h > c.h".
Complaints crossed_barriers(const std::vector<SourceFile>& files) {
  std::map<std::string, std::vector<std::string>> includes;
  for (const SourceFile& file : files) {
    for (const std::string& line : lines_of(file.text)) {
      if (line.starts_with("#include \"")) includes[file.path].emplace_back(included(line));
    }
  }
  const auto is_in = [](std::string_view path, const std::vector<std::string_view>& prefixes) {
    return std::ranges::any_of(prefixes, [&](std::string_view p) { return path.starts_with(p); });
  };
  Complaints complaints;
  for (const SourceFile& file : files) {
    for (const Barrier& barrier : kBarriers) {
      if (!is_in(file.path, barrier.from)) continue;
      std::map<std::string, std::string> chains{{file.path, file.path}};
      for (std::vector<std::string> open{file.path}; !open.empty();) {
        const std::string from = open.back();
        open.pop_back();
        for (const std::string& to : includes[from]) {
          if (chains.try_emplace(to, chains[from] + " > " + to).second) open.push_back(to);
        }
      }
      for (const auto& [reached, chain] : chains) {
        if (is_in(reached, barrier.must_not_reach)) complaints.push_back(chain);
      }
    }
  }
  return complaints;
}

/// Finds disallowed includes of headers that each add a second or more of compile time.
Complaints heavy_headers(const std::vector<SourceFile>& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    if (!file.path.ends_with(".h")) continue;
    for (const std::string& line : lines_of(file.text)) {
      const std::string_view name = included(line);
      const bool json = name.starts_with("nlohmann/") && name != "nlohmann/json_fwd.hpp";
      if (json || name.starts_with("boost/graph/") || name.starts_with("CLI/")) {
        complaints.push_back(fmt::format("{} includes {}: only a .cpp may", file.path, name));
      }
    }
  }
  return complaints;
}

TEST(IncludeDirections, ModelsAndToolsIncludeOnlyTheirListedParts) {
  const auto sources = read_sources();
  ASSERT_GT(sources.size(), 40U);
  EXPECT_EQ(wrong_directions(sources), Complaints{});
}

TEST(IncludeDirections, NoTransitiveIncludeCrossesAForbiddenBoundary) {
  EXPECT_EQ(crossed_barriers(read_sources()), Complaints{});
}

TEST(IncludeDirections, LintDetectsTransitiveIncludeAcrossAForbiddenBoundary) {
  const auto file = [](const char* path, const std::string& to) {
    return SourceFile{path, "#include \"" + to + "\"\n"};
  };
  EXPECT_EQ(crossed_barriers({file("sim/tools/cli/a.cpp", "sim/metrics/b.h"),
                              file("sim/metrics/b.h", "sim/cluster/node.h"),
                              file("models/feed/c.cpp", "sim/tools/d.h")}),
            (Complaints{"sim/tools/cli/a.cpp > sim/metrics/b.h > sim/cluster/node.h",
                        "models/feed/c.cpp > sim/tools/d.h"}));
}

TEST(IncludeDirections, LintDetectsIncludeThatViolatesLayering) {
  const auto complaint = [](const std::string& from, const std::string& to) {
    const Complaints found = wrong_directions({{from, "#include \"" + to + "\"\n"}});
    return !found.empty();
  };
  EXPECT_TRUE(complaint("sim/tools/cli/a.cpp", "models/placement/b.h"));
  EXPECT_TRUE(complaint("sim/tools/cli/a.cpp", "sim/cluster/node.h"));
  EXPECT_TRUE(complaint("models/placement/a.cpp", "models/store/b.h"));
  EXPECT_TRUE(complaint("models/kv_store/a.cpp", "models/feed/b.h"));
  EXPECT_TRUE(complaint("models/kv_store/a.cpp", "workloads/b.h"));

  EXPECT_FALSE(complaint("sim/main.cpp", "models/store/b.h"));
  EXPECT_FALSE(complaint("sim/tools/cli/a.cpp", "sim/scenario/b.h"));
  EXPECT_FALSE(complaint("models/kv_store/a.cpp", "models/kv_store/b.h"));
  EXPECT_FALSE(complaint("models/kv_store/parts/a.cpp", "models/kv_store/b.h"));
  EXPECT_FALSE(complaint("workloads/a.cpp", "workloads/b.h"));
  EXPECT_FALSE(complaint("models/lab/a.cpp", "workloads/b.h")) << "its keys are those of runs";
}

// Unity builds and fmt 9 hide these mistakes, which break the build with fmt 11 and later.
TEST(IncludeDirections, FilesIncludeTheFmtHeadersThatTheyUse) {
  for (const SourceFile& file : read_sources()) {
    const auto has = [&](std::string_view text) { return file.text.find(text) != file.text.npos; };
    EXPECT_TRUE(!has("fmt::format(") || has("#include <fmt/format.h>")) << file.path;
    EXPECT_TRUE(!has("fmt::join(") || has("#include <fmt/ranges.h>")) << file.path;
  }
}

TEST(IncludeDirections, SlowToCompileHeadersAreIncludedOnlyBySourceFiles) {
  EXPECT_EQ(heavy_headers(read_sources()), Complaints{});
}

TEST(IncludeDirections, LintDetectsIncludeOfSlowToCompileHeader) {
  EXPECT_EQ(
      heavy_headers({{"sim/config/a.h", "#include <nlohmann/json.hpp>\n"},
                     {"sim/cluster/b.h", "#include <boost/graph/adjacency_list.hpp>\n"},
                     {"sim/cluster/b.cpp", "#include <boost/graph/adjacency_list.hpp>\n"}}),
      (Complaints{"sim/config/a.h includes nlohmann/json.hpp: only a .cpp may",
                  "sim/cluster/b.h includes boost/graph/adjacency_list.hpp: only a .cpp may"}));
}

}  // namespace
}  // namespace shardsim::tidy
