// Goal: the sources use no function or type whose results differ between machines, standard
// libraries or runs. Method: search the sources, without comments, for their names.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <string_view>
#include <vector>

#include "tests/source/rules/source_tree.h"

namespace shardsim::tidy {
namespace {

constexpr std::array<std::string_view, 7> kForbidden = {
    "random_device", "system_clock",   "high_resolution_clock", "gettimeofday",
    "srand",         "random_shuffle", "default_random_engine"};

/// These files may read the clock: they show progress, report how long a run took, or wait for
/// other processes.
bool may_measure_time(std::string_view path) {
  return path.starts_with("sim/tools/cli/") || path.starts_with("sim/scenario/run") ||
         path.starts_with("sim/tools/output/progress.") ||
         path == "sim/tools/sweep/shared_sweep.cpp" || path == "sim/plugins/plugin_process.cpp";
}

bool part_of_name(char c) { return c == '_' || std::isalnum(static_cast<unsigned char>(c)) != 0; }

/// Why `name` breaks determinism; empty if it does not. `before` and `rest` are the surrounding
/// text.
std::string_view objection(std::string_view path, std::string_view before, std::string_view name,
                           std::string_view rest) {
  if (std::ranges::contains(kForbidden, name)) return "differs from run to run";
  if (name == "steady_clock" && !may_measure_time(path)) return "differs from run to run";
  if (name == "rand" && rest.starts_with('(')) return "has hidden global state";
  if (name == "strtod" || name == "stod" || name == "atof")
    return "depends on the locale; use sim/config/parse_double.h";
  const bool of_std = before.ends_with("std::");
  if (of_std && (name.ends_with("_distribution") || name == "shuffle" || name == "sample")) {
    return "is implementation-defined";
  }
  return {};
}

Complaints unpredictable_names(const std::vector<SourceFile>& files) {
  Complaints complaints;
  for (const SourceFile& file : files) {
    std::size_t number = 0;
    for (const std::string& whole : lines_of(file.text)) {
      ++number;
      const std::string_view line = std::string_view{whole}.substr(0, whole.find("//"));
      for (std::size_t i = 0; i < line.size();) {
        const std::size_t first = i;
        while (i < line.size() && part_of_name(line[i])) ++i;
        if (i == first) {
          ++i;
          continue;
        }
        const std::string_view name = line.substr(first, i - first);
        const auto why = objection(file.path, line.substr(0, first), name, line.substr(i));
        if (why.empty()) continue;
        complaints.push_back(fmt::format("{}:{}: {} {}", file.path, number, name, why));
      }
    }
  }
  return complaints;
}

TEST(DeterminismNames, SourcesUseNoNondeterministicApi) {
  EXPECT_EQ(unpredictable_names(read_sources()), Complaints{});
}

TEST(DeterminismNames, LintDetectsEachNondeterministicApi) {
  const auto found = [](const std::string& line, const std::string& path = "models/store/a.cpp") {
    return unpredictable_names({{path, line}}).size();
  };
  EXPECT_EQ(found("std::random_device device;"), 1U);
  EXPECT_EQ(found("auto t = std::chrono::system_clock::now();"), 1U);
  EXPECT_EQ(found("auto t = std::chrono::steady_clock::now();"), 1U);
  EXPECT_EQ(found("int x = rand() + std::rand();"), 2U);
  EXPECT_EQ(found("std::normal_distribution<double> d;"), 1U);
  EXPECT_EQ(found("std::ranges::sort(x); std::shuffle(x.begin(), x.end(), g);"), 1U);

  EXPECT_EQ(found("std::chrono::steady_clock::now()", "sim/tools/output/progress.cpp"), 0U);
  EXPECT_EQ(found("std::chrono::steady_clock::now()", "sim/scenario/run.cpp"), 0U);
  EXPECT_EQ(found("boost::random::normal_distribution<double> d;  // not system_clock"), 0U);
  EXPECT_EQ(found("int operand(int); int strand{};"), 0U);
}

}  // namespace
}  // namespace shardsim::tidy
