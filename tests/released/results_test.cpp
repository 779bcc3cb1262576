// Goal: result files of released versions remain usable. Method: pass the stored files in results/
// to every command that reads results.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/runs/result_file.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

/// Copies of one version's results: store.json, study.json, and the folder of sweep.json.
class EarlierResults : public testing::TestWithParam<const char*> {
 protected:
  EarlierResults() : folder_(fmt::format("results_{}", GetParam())) {
    const auto from = std::filesystem::path{kSourceDir} / "tests/released/results";
    std::filesystem::copy(from / GetParam(), ".", std::filesystem::copy_options::recursive);
    std::filesystem::copy(from / "sweep.json", "sweep.json");
    write_atomically("page/page.html", "{{data}}");
    setenv("SHARDSIM_REPORT", "page", 1);
  }
  ~EarlierResults() override { unsetenv("SHARDSIM_REPORT"); }

  InFreshFolder folder_;
};
INSTANTIATE_TEST_SUITE_P(Of, EarlierResults, testing::Values("732291e"),
                         [](const auto& version) { return std::string{version.param}; });

/// Applies the upgrade steps of CHANGELOG.md to the names in a file of a system's run.
std::string with_current_names(std::string text) {
  for (const auto& [before, now] : {std::pair{"carried_per_s", "max_throughput_per_s"},
                                    {"latency_us[./_]never_fraction", "error_fraction"},
                                    {R"(([./"])best\b)", "$1lower_bound"},
                                    {R"(([./"])chance\b)", "$1random_hash"},
                                    {R"("doubts")", R"("warnings")"},
                                    {R"(keys_moved\b)", "planned_replicas"},
                                    {R"(moved_bytes(?!": ?\[))", "sent_bytes"}})
    text = std::regex_replace(text, std::regex{before}, now);
  return text;
}

/// Collects the members of `before` that `now` lacks. Of a list, only the first element is
/// compared.
void find_lacking(const nlohmann::json& before, const nlohmann::json& now, const std::string& at,
                  std::vector<std::string>& lacking) {
  if (before.is_array() && now.is_array() && !before.empty() && !now.empty()) {
    find_lacking(before[0], now[0], at + "/0", lacking);
  }
  if (!before.is_object()) return;
  for (const auto& [name, value] : before.items()) {
    const std::string here = fmt::format("{}/{}", at, name);
    if (now.is_object() && now.contains(name)) {
      find_lacking(value, now[name], here, lacking);
    } else if (!here.ends_with("/latency_us/never_fraction")) {  // it has moved to its parent
      lacking.push_back(here);
    }
  }
}

std::vector<std::string> lacking_members(const std::string& before, const std::string& now) {
  std::vector<std::string> lacking;
  find_lacking(nlohmann::json::parse(with_current_names(read_entire_file(before))),
               nlohmann::json::parse(read_entire_file(now)), "", lacking);
  return lacking;
}

/// The columns of the first row of `before` that `now` lacks. A table without the interval of any
/// summary field is that of one seed, and needs no interval columns.
std::vector<std::string> lacking_columns(const std::string& before, const std::string& now) {
  const auto columns = [](const std::string& csv) {
    std::vector<std::string> all;
    std::istringstream row{csv.substr(0, csv.find('\n'))};
    for (std::string column; std::getline(row, column, ',');) all.push_back(column);
    return all;
  };
  std::vector<std::string> lacking = columns(with_current_names(before));
  const std::vector<std::string> present = columns(now);
  const bool has_one_seed = !now.contains("_low,");
  std::erase_if(lacking, [&](const std::string& c) {
    return std::ranges::contains(present, c) ||
           (has_one_seed && (c.ends_with(".low") || c.ends_with(".high")));
  });
  return lacking;
}

TEST(ReleasedResults, AllKeysAndColumnsStillExist) {
  const InFreshFolder folder{"result_names"};
  const auto from = std::filesystem::path{kSourceDir} / "tests/released/results";
  std::filesystem::copy(from / "732291e", ".", std::filesystem::copy_options::recursive);
  // A rerun of a result has no expectations, so run its config with one added.
  nlohmann::json config = nlohmann::json::parse(read_entire_file("store.json"))["config"];
  config["expect"] = {"failed < 100%"};
  write_atomically("config.json", config.dump());
  ASSERT_EQ(say({"run", "config.json", "--out", "now.json", "--csv", "tables", "-q"}).status, 0);
  ASSERT_EQ(say({"run", (from / "sweep.json").string(), "--out", "now", "-q"}).status, 0);
  const std::string advice = "users' scripts read these names in result files: keep them";
  const std::vector<std::string> none;
  EXPECT_EQ(lacking_members("store.json", "now.json"), none) << advice;
  EXPECT_EQ(lacking_members("sweep/summary.json", "now/summary.json"), none) << advice;
  EXPECT_EQ(lacking_columns(read_entire_file("sweep/index.csv"), read_entire_file("now/index.csv")),
            none)
      << advice;
  // A line for each file that --csv wrote for store.json: its name and its header.
  std::istringstream tables{read_entire_file("tables.txt")};
  std::string file;
  std::string row;
  while (tables >> file >> row) {
    EXPECT_EQ(lacking_columns(row, read_entire_file("tables/" + file)), none)
        << file << ": " << advice;
  }
}

std::filesystem::path stored(const char* name) {
  return std::filesystem::path{kSourceDir} / "tests/released/results" / name;
}

TEST(ReleasedCsvColumns, OfARunStillExist) {
  const InFreshFolder folder{"column_order"};
  for (const char* result : {"c4addbc/store.json", "c4addbc/study.json"}) {
    ASSERT_EQ(say({"run", stored(result), "--csv", "tables", "-q"}).status, 0);
  }
  std::istringstream tables{read_entire_file(stored("c4addbc/tables.txt"))};
  for (std::string file, released; tables >> file && std::getline(tables >> std::ws, released);) {
    if (file == "index.csv") continue;  // of a sweep, whose columns are found by name
    EXPECT_EQ(lacking_columns(released, read_entire_file("tables/" + file)),
              std::vector<std::string>{})
        << file;
  }
}

/// Each released file and column must still exist.
void expect_files_of_release(const char* release, const std::string& kind) {
  SCOPED_TRACE(release);
  int tables = 0;
  std::istringstream files{read_entire_file(stored(release) / "files.txt")};
  for (std::string line; std::getline(files, line);) {
    if (!line.starts_with(kind + "/")) continue;
    const std::string file = line.substr(0, line.find(' '));
    ASSERT_TRUE(std::filesystem::exists(file)) << file << ": users' scripts read this file";
    if (file == line) continue;
    const std::string before = line.substr(file.size() + 1);
    const std::string csv = read_entire_file(file);
    EXPECT_EQ(lacking_columns(before, csv), std::vector<std::string>{}) << file;
    ++tables;
  }
  EXPECT_GE(tables, 2);
}

/// The parameter names a config in results/ad73d66d or results/3dd73272. A release's files.txt has
/// a line for each file that it wrote for the config: its path and, for a table, its header.
class ReleasedOutput : public testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(Of, ReleasedOutput,
                         testing::Values("analytics", "conditions", "events", "feed", "mitigations",
                                         "named_designs", "one_seed", "orders", "replica_sets",
                                         "replications", "sharding_plans", "shown_and_expected",
                                         "single_run", "single_study", "study", "time_series",
                                         "video", "join", "lost_data", "slo", "scorecard_analytics",
                                         "scorecard_feed", "scorecard_kv_store", "scorecard_orders",
                                         "scorecard_time_series", "scorecard_video"),
                         [](const auto& kind) { return std::string{kind.param}; });

TEST_P(ReleasedOutput, KeepsItsFileNamesAndColumns) {
  const std::string kind = GetParam();
  const InFreshFolder folder{"output_" + kind};
  std::string config = stored("ad73d66d") / (kind + ".json");
  const bool is_older = std::filesystem::exists(config);
  if (!is_older) config = stored("3dd73272") / (kind + ".json");
  const Spoken s =
      say({"run", config, kind.starts_with("single_") ? "--csv" : "--out", kind, "-q"});
  ASSERT_EQ(s.status, 0) << s.err;
  expect_files_of_release("3dd73272", kind);
  if (!is_older) return;
  for (const char* release : {"ad73d66d", "792d08a5"}) expect_files_of_release(release, kind);
}

TEST(ReleasedSweepFolders, RerunProducesTheSameSweepPoints) {
  const InFreshFolder folder{"stored_sweeps"};
  const auto points = [](const std::filesystem::path& sweep) {
    const auto summary = nlohmann::json::parse(read_entire_file(sweep / "summary.json"));
    nlohmann::json all;
    for (const auto& p : summary["points"]) all.push_back({p["file"], p["values"], p["seed"]});
    return all;
  };
  for (const char* sweep : {"732291e/sweep", "7c5b7a2/sweep", "c4addbc/sweep", "2cbf60eb/schema"}) {
    const Spoken first = say({"run", stored(sweep), "--out", "first", "-q"});
    EXPECT_EQ(first.status, 0) << sweep << first.err << first.out;
    EXPECT_EQ(points("first"), points(stored(sweep))) << sweep;
    const Spoken second = say({"run", "first", "--out", "second", "-q"});
    EXPECT_NE(second.out.find("2 of 2 results are the same"), std::string::npos) << second.err;
    for (const char* out : {"first", "second"}) std::filesystem::remove_all(out);
  }
}

TEST(ReleasedSchemaSweep, KeepsItsKeysAndColumnsAndOpensInAReport) {
  const InFreshFolder folder{"stored_schema"};
  const std::filesystem::path sweep = stored("2cbf60eb/schema");
  ASSERT_EQ(say({"run", sweep, "--out", "now", "-q"}).status, 0);
  const std::vector<std::string> none;
  EXPECT_EQ(lacking_members(sweep / "summary.json", "now/summary.json"), none);
  for (const std::string table : {"index.csv", "points.csv"})
    EXPECT_EQ(lacking_columns(read_entire_file(sweep / table), read_entire_file("now/" + table)),
              none)
        << table;
  ASSERT_EQ(say({"report", sweep, "--data", "data.json"}).status, 0);
  const auto section = nlohmann::json::parse(read_entire_file("data.json"))["sections"][0];
  EXPECT_EQ(section["points"].size(), 2U);
  EXPECT_TRUE(section.contains("sharding"));
}

TEST(ReleasedVerdictSweep, KeepsItsKeysAndColumnsAndOpensInAReport) {
  const InFreshFolder folder{"stored_verdict"};
  const std::filesystem::path sweep = stored("ebdfeffc/verdict");
  ASSERT_EQ(say({"run", sweep, "--out", "now", "-q"}).status, 0);
  const std::vector<std::string> none;
  for (const std::string file : {"summary.json", "000_by-notes.id.json"})
    EXPECT_EQ(lacking_members(sweep / file, "now/" + file), none) << file;
  for (const std::string table : {"index.csv", "points.csv"})
    EXPECT_EQ(lacking_columns(read_entire_file(sweep / table), read_entire_file("now/" + table)),
              none)
        << table;
  ASSERT_EQ(say({"report", sweep, "--data", "data.json"}).status, 0);
  const auto verdict = "/sharding/today/verdict"_json_pointer;
  EXPECT_EQ(nlohmann::json::parse(read_entire_file("data.json"))["sections"][0].at(verdict),
            nlohmann::json::parse(read_entire_file(sweep / "summary.json")).at(verdict));
}

TEST(ReleasedBaseline, IsComparedAcrossAChangedDefaultButNotAcrossAChangedWorkload) {
  const InFreshFolder folder{"changed_default"};
  const std::string baseline = stored("7c5b7a2/feed_result.json");
  const Spoken same = say({"compare", stored("7c5b7a2/feed.json"), "--baseline", baseline, "-q"});
  EXPECT_EQ(same.status, 0) << same.err;
  EXPECT_NE(same.err.find("0.99, then 0.24 (the default"), std::string::npos) << same.err;
  say({"run", stored("7c5b7a2/feed.json"), "--set", "workload.keys.count=50", "-o", "other.json"});
  const Spoken other = say({"compare", "other.json", "--baseline", baseline});
  EXPECT_NE(other.err.find("/workload/keys/count: 100, then 50"), std::string::npos) << other.err;
}

TEST_P(EarlierResults, ResultsOfEarlierReleasesCanBeRerun) {
  for (const char* file : {"store.json", "study.json"}) {
    const Spoken s = say({"run", file});
    EXPECT_EQ(s.status, 0) << file << s.err << s.out;
    const bool same = s.out.contains("the metrics are bit-identical");
    const std::string other =
        fmt::format("The earlier result is from model version {}, this one from version {}, which",
                    kUnnamedModelVersion, kModelVersion);
    EXPECT_TRUE(same || s.out.contains(other)) << file << s.out;
  }
}

TEST_P(EarlierResults, ReportCommandAcceptsResultsOfEarlierReleases) {
  const Spoken s = say({"report", "store.json", "study.json", "sweep"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(s.err, "");
  const auto page = nlohmann::json::parse(read_entire_file("report.html"));
  ASSERT_EQ(page["sections"].size(), 3U);
  EXPECT_EQ(page["sections"][0]["points"].size(), 1U);
  EXPECT_TRUE(page["sections"][0]["points"][0]["latency_us"]["get"]["p99"].is_number());
  EXPECT_TRUE(page["sections"][0]["points"][0]["moved"]["least"].is_number());
  EXPECT_EQ(page["sections"][2]["points"].size(), 2U);
}

TEST_P(EarlierResults, CanBeComparedWithCurrentResults) {
  ASSERT_EQ(say({"run", "store.json", "--out", "now.json", "-q"}).status, 0);
  const Spoken s = say({"compare", "store.json", "now.json"});
  EXPECT_EQ(s.status, 0) << s.err;
  const std::string versions =
      fmt::format("model {}, then {}, model {}", kUnnamedModelVersion, kVersion, kModelVersion);
  EXPECT_NE(s.out.find(versions), std::string::npos) << s.out;
  const Spoken sweeps = say({"compare", "sweep", "sweep", "-q"});
  EXPECT_EQ(sweeps.status, 0) << sweeps.err;
  EXPECT_EQ(sweeps.out, "No significant difference\n");
}

TEST_P(EarlierResults, WhyCommandAcceptsResultsOfEarlierReleases) {
  const Spoken s = say({"why", "store.json", "-q"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_NE(s.out, "");
}

TEST_P(EarlierResults, ResultsOfOlderModelVersionAreNotReusedBySweep) {
  const Spoken s = say({"run", "sweep.json", "--out", "sweep"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_NE(s.err.find(fmt::format("sweep: has results from model version {}; this is version {}, "
                                   "so all points must run again",
                                   kUnnamedModelVersion, kModelVersion)),
            std::string::npos)
      << s.err;
  EXPECT_EQ(s.out.find("runs were cached"), std::string::npos) << s.out;
  for (const char* file : {"sweep/000_ring.json", "sweep/001_modulo.json"}) {
    EXPECT_EQ(model_version_of(read_entire_file(file)), kModelVersion) << file;
  }
}

}  // namespace
}  // namespace shardsim
