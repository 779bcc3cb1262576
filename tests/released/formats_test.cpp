// Goal: every stored file states its format, older files keep their values, and later ones are
// refused. Method: compare what commands make of the files in results/ with the files' own JSON.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <nlohmann/json.hpp>
#include <regex>
#include <string>
#include <utility>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/runs/stored_results.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

/// Works on a copy of the results of b473cf95.
class StoredFormat : public testing::Test {
 protected:
  using Json = nlohmann::ordered_json;
  using Arguments = std::vector<std::string>;

  StoredFormat() {
    std::filesystem::copy(releases_ / "b473cf95", ".", std::filesystem::copy_options::recursive);
  }

  static Json json_in(const std::filesystem::path& file) {
    return Json::parse(read_entire_file(file));
  }

  static void edit(const char* file, const std::function<void(Json&)>& change) {
    Json json = json_in(file);
    change(json);
    std::ofstream{file} << json;
  }

  static std::string output_of(const Arguments& arguments) {
    const Spoken s = say(arguments);
    EXPECT_EQ(s.status, 0) << testing::PrintToString(arguments) << s.err;
    return s.out;
  }

  static Json migrated(const std::string& file) {
    return Json::parse(output_of({"migrate", file}));
  }

  static Json report_section_of(const std::string& result) {
    output_of({"report", result, "--data", "data.json"});
    const Json data = json_in("data.json");
    std::filesystem::remove("data.json");
    EXPECT_EQ(data.at("left_out"), Json::array()) << result;
    return data.at("sections").at(0);
  }

  /// The JSON files of all releases that shardsim wrote, without the configs among them.
  std::vector<std::filesystem::path> files_of_all_releases() const {
    std::vector<std::filesystem::path> files;
    for (const auto& entry : std::filesystem::recursive_directory_iterator{releases_}) {
      if (entry.path().extension() == ".json" && is_stored_json(read_entire_file(entry)))
        files.push_back(entry);
    }
    EXPECT_GE(files.size(), 39U);
    return files;
  }

  const std::filesystem::path releases_ = source_path("tests/released/results");
  InFreshFolder folder_{"stored_format"};
};

/// The places at which a migrated file may have the number that was stored at `pointer`.
std::vector<std::string> places_after_migration(std::string pointer) {
  static const std::vector<std::pair<std::regex, std::string>> renames{
      {std::regex{"target_utilisation"}, "target_utilization"},
      {std::regex{"carried_per_s"}, "max_throughput_per_s"},
      {std::regex{"latency_us(/|~1)never_fraction"}, "error_fraction"},
      {std::regex{"(hotspot(/|~1)[a-z_]+(/|~1))best"}, "$1lower_bound"},
      {std::regex{"(hotspot(/|~1)[a-z_]+(/|~1))chance"}, "$1random_hash"},
      {std::regex{"(rebalance.*)moved_bytes"}, "$1sent_bytes"},
      {std::regex{"keys_moved$"}, "planned_replicas"},
      {std::regex{"/doubts/"}, "/warnings/"},
      {std::regex{"failed_by_start"}, "failed"},
      {std::regex{"(measurements/[0-9]+/)demand"}, "$1value"}};
  static const std::vector<std::pair<std::regex, std::string>> copies{
      {std::regex{"hotspot(/|~1)node(/|~1)"}, "hotspot$1served$2"},
      {std::regex{"hotspot/(node_requests|serving_nodes)"}, "hotspot/served/$1"},
      {std::regex{"~1serving_nodes~1"}, "~1served~1"},
      {std::regex{"(timeline.*)/(failed|p99_us)/"}, "$1/by_end/$2/"}};
  for (const auto& [before, now] : renames) pointer = std::regex_replace(pointer, before, now);
  std::vector<std::string> places{pointer};
  for (const auto& [before, now] : copies)
    places.push_back(std::regex_replace(pointer, before, now));
  return places;
}

TEST_F(StoredFormat, MigrationKeepsEveryNumberOfEveryRelease) {
  // These contradicted other values of the file, from which the migration derives them.
  const std::regex corrected{
      "/metrics/.*(throughput_per_s|availability)$|/measurements/[0-9]+/value$"};
  for (const std::filesystem::path& file : files_of_all_releases()) {
    const auto before = nlohmann::json::parse(read_entire_file(file)).flatten();
    const auto after = nlohmann::json::parse(output_of({"migrate", file})).flatten();
    EXPECT_EQ(after.at("/format"), kStoredFormat) << file;
    for (const auto& [stored_pointer, value] : before.items()) {
      std::string pointer = stored_pointer;
      const auto is_there = [&](const std::string& place) {
        return after.value(place, nlohmann::json{}) == value;
      };
      if (!value.is_number() || is_there(pointer) || std::regex_search(pointer, corrected))
        continue;
      if (before.contains("/strategies/0/name") && pointer.ends_with("/headroom"))
        pointer.replace(pointer.rfind('/'), std::string::npos, "/load_margin");
      EXPECT_TRUE(std::ranges::any_of(places_after_migration(pointer), is_there))
          << file << pointer;
    }
  }
}

TEST_F(StoredFormat, OverloadedResultGetsTheImbalanceOfItsDemandAndASummary) {
  const char* file = "scorecard/001_ring_hot-reads.json";
  const Json before = json_in(file);
  const Json after = migrated(file);
  const Json& hotspot = after["metrics"]["hotspot"];
  ASSERT_GT(before["demand"]["max_over_mean"],
            before["metrics"]["hotspot"]["node"]["max_over_mean"]);
  EXPECT_EQ(hotspot["node"]["max_over_mean"], before["demand"]["max_over_mean"]);
  EXPECT_EQ(hotspot["node"]["hottest"][0]["load"], before["demand"]["resources"]["cpu"]["max"]);
  EXPECT_EQ(hotspot["served"]["loads"], before["metrics"]["hotspot"]["node"]["loads"]);
  EXPECT_EQ(after["summary"]["load_imbalance"], before["demand"]["max_over_mean"]);
  EXPECT_EQ(after["summary"]["holds"], 0);
  EXPECT_EQ(after["summary"]["error_fraction"], before["metrics"]["challenge"]["error_fraction"]);
  EXPECT_EQ(after["metrics"]["timeline"]["failed"],
            before["metrics"]["timeline"]["failed_by_start"]);

  const Json rows = migrated("scorecard/summary.json")["summary"];
  EXPECT_EQ(rows.at(1)["challenge"], "hot reads");
  EXPECT_EQ(rows.at(1)["load_imbalance"], before["demand"]["max_over_mean"]);
}

TEST_F(StoredFormat, SweepListsTheDemandOfItsMigratedResults) {
  const Json run = migrated("scorecard/summary.json")["points"][1];
  const Json hotspot = migrated("scorecard/001_ring_hot-reads.json")["metrics"]["hotspot"];
  EXPECT_GT(hotspot["node"]["max"], 1);
  EXPECT_EQ(run["metrics"]["/metrics/hotspot/node/max"], hotspot["node"]["max"]);
  EXPECT_EQ(run["metrics"]["/metrics/hotspot/served/max"], 1);

  const Json replica_sets = migrated(releases_ / "2cbf60eb/schema/summary.json")["summary"][0];
  EXPECT_EQ(
      replica_sets["load_imbalance"],
      migrated(releases_ / "2cbf60eb/schema/000_by-notes.id.json")["summary"]["load_imbalance"]);
}

TEST_F(StoredFormat, RatesOfBatchedWritesCountRecords) {
  const Json before = json_in("plain.json")["metrics"];
  edit("plain.json", [](Json& result) { result["config"]["kv_store"]["write_batch"] = 10; });
  const double first = before["ops"].front()["offered_per_s"];
  const double all = before["requests"]["offered_per_s"];
  EXPECT_NEAR(migrated("plain.json")["summary"]["offered_per_s"], all + 9 * first, 1e-5 * 10 * all);
}

TEST_F(StoredFormat, AnswerKeepsItsProse) {
  edit("sweep/summary.json", [](Json& sweep) {
    sweep["config"]["answer"] = "Our rebalance.moved_bytes is {rebalance.moved_bytes}.";
  });
  EXPECT_EQ(migrated("sweep/summary.json")["config"]["answer"],
            "Our rebalance.moved_bytes is {rebalance.sent_bytes}.");
}

TEST_F(StoredFormat, SaturatedResultWithoutDemandHasLowerBounds) {
  const char* file = "scorecard/001_ring_hot-reads.json";
  edit(file, [](Json& result) { result.erase("demand"); });
  const Json after = migrated(file);
  EXPECT_EQ(after["summary"]["load_imbalance"],
            after["metrics"]["hotspot"]["served"]["max_over_mean"]);
  EXPECT_EQ(after["bounds"]["load_imbalance"], "at_least");
}

TEST_F(StoredFormat, MigratedFileIsCurrentAndNotEdited) {
  for (const std::filesystem::path& file : files_of_all_releases()) {
    const std::string text = output_of({"migrate", file});
    std::ofstream{"migrated.json"} << text;
    EXPECT_EQ(output_of({"migrate", "migrated.json"}), text) << file;
    if (!Json::parse(text).contains("metrics")) continue;
    EXPECT_FALSE(load_results("migrated.json").edited) << file;
  }
}

TEST_F(StoredFormat, EditOfMetricsIsDetectedThoughTheMigrationChangesThem) {
  for (const char* name : {"732291e/store.json", "b473cf95/plain.json"}) {
    std::string text = read_entire_file(releases_ / name);
    const std::size_t offered = text.find("\"offered\":", text.find("\n\"metrics\":"));
    text.insert(text.find(',', offered), "1");
    std::ofstream{"edited.json"} << text;
    EXPECT_TRUE(load_results("edited.json").edited) << name;
  }
}

TEST_F(StoredFormat, OldestResultsGetTheirModelAndErrorRate) {
  std::filesystem::copy(releases_ / "732291e/store.json", "oldest.json");
  edit("oldest.json", [](Json& result) {
    result["metrics"]["requests"]["offered"] = 200;
    result["metrics"]["requests"]["failed"]["total"] = 50;
  });
  const Json result = migrated("oldest.json");
  EXPECT_EQ(result["model"], 2);
  EXPECT_EQ(result["metrics"]["requests"]["error_fraction"], 0.25);
  EXPECT_FALSE(result.contains("demand"));
  EXPECT_EQ(report_section_of("oldest.json")["points"][0]["never"], 0.25);
}

TEST_F(StoredFormat, ReportHasTheLatenciesAndLoadsOfEveryStoredRun) {
  for (const std::filesystem::path& file : files_of_all_releases()) {
    const Json metrics = json_in(file).value("metrics", Json::object());
    if (!metrics.contains("ops")) continue;
    const Json point = report_section_of(file).at("points").at(0);
    EXPECT_EQ(point.at("nodes").at("loads").size(), metrics["hotspot"]["node"]["loads"].size());
    EXPECT_FALSE(point.at("latency_us").empty()) << file;
    for (const auto& [name, shown] : point.at("latency_us").items()) {
      const Json& operation = name == "all" ? metrics.at("requests") : metrics["ops"].at(name);
      EXPECT_EQ(shown.at("p99"), operation.at("latency_us").at("p99")) << file << name;
    }
  }
}

TEST_F(StoredFormat, ReportHasTheValuesOfEveryStoredSummary) {
  for (const std::filesystem::path& file : files_of_all_releases()) {
    if (file.filename() != "summary.json") continue;
    const Json compared = migrated(file).at("compared");
    const Json points = report_section_of(file.parent_path()).at("points");
    ASSERT_EQ(points.size(), compared.size()) << file;
    for (std::size_t i = 0; i < points.size(); ++i) {
      EXPECT_EQ(points[i].at("values"), compared[i].at("values")) << file;
      const Json estimates = compared[i].value("metrics", Json::object());
      for (const auto& [metric, estimate] : estimates.items()) {
        const Json& shown = points[i].at("metrics").at(metric).at("value");
        if (!shown.is_number()) {
          EXPECT_EQ(shown, estimate.at("value")) << file << metric;
          continue;
        }
        const double stored = estimate.at("value");
        EXPECT_NEAR(shown, stored, 1e-5 * stored) << file << metric;  // reports keep six digits
      }
    }
  }
}

TEST_F(StoredFormat, ReportHasTheValuesOfStoredSearchesAndStudies) {
  for (const char* file : {"sizing.json", "max_throughput.json"})
    EXPECT_EQ(report_section_of(file)["points"], migrated(file)["sections"][0]["points"]) << file;
  const Json printed = report_section_of("max_throughput_stdout.json")["points"][0]["metrics"];
  EXPECT_EQ(printed["/metrics/hotspot/max_throughput_per_s"]["value"], 32451.5);
  const Json modulo = report_section_of("lab.json")["points"][0]["metrics"];
  EXPECT_EQ(modulo["/metrics/strategies/add/keys_moved_fraction"]["value"], 0.8589);
}

TEST_F(StoredFormat, RerunEqualsTheMigratedResultWithinAModel) {
  for (const std::string file : {"plain.json", "events.json", "spellings.json", "lab.json"}) {
    output_of({"run", file, "--out", "again_" + file, "-q"});
    const Json before = migrated(file);
    const Json again = json_in("again_" + file);
    EXPECT_EQ(again["format"], kStoredFormat);
    if (before["model"] != kModelVersion) continue;
    EXPECT_EQ(again["config"], before["config"]) << file;
    EXPECT_EQ(again["metrics"], before["metrics"]) << file;
  }
}

TEST_F(StoredFormat, SweepOverRemovedSpellingsOpensAndRerunsUnderTheCurrentOnes) {
  const Json values =
      Json::parse(R"({"/cluster/autoscaling/target_utilization": 0.5, "/video/by_tag": "async"})");
  EXPECT_EQ(nlohmann::json(report_section_of("spellings_sweep")["points"][0]["values"]),
            nlohmann::json(values));
  output_of({"run", "spellings_sweep/", "--out", "again", "-q"});
  EXPECT_EQ(json_in("again/summary.json")["compared"][0]["values"],
            migrated("spellings_sweep/summary.json")["compared"][0]["values"]);
  const std::string table = output_of({"migrate", "spellings_sweep/points.csv"});
  EXPECT_NE(table.find(",cluster.autoscaling.target_utilization,"), std::string::npos) << table;
  EXPECT_NE(table.find(",async,"), std::string::npos) << table;
}

TEST_F(StoredFormat, UsersNamesAreNeitherRespelledNorSanitized) {
  const std::string name = "later\xE2\x80\x8F";  // ends in a right-to-left mark
  edit("spellings.json", [&](Json& result) {
    result["name"] = name;
    result["config"]["name"] = "later";
    result["config"]["question"] = "/video/catalogue";
  });
  const Json result = migrated("spellings.json");
  EXPECT_EQ(result["name"], name);
  EXPECT_EQ(result["config"]["name"], "later");
  EXPECT_EQ(result["config"]["question"], "/video/catalogue");
  EXPECT_EQ(result["config"]["video"]["by_tag"], "async");
}

TEST_F(StoredFormat, EveryCommandStatesItInWhatItWrites) {
  write_atomically("c.json", R"({"duration": "300ms", "warmup": "100ms",
    "cluster": {"nodes": 3, "node": {"cores": 1}},
    "workload": {"arrivals": {"rate": "1k/s"}, "keys": {"count": 100}}})");
  output_of({"run", "c.json", "--out", "new/run.json"});
  output_of({"run", "c.json", "--over", "nodes=3,4", "--seeds", "1", "--out", "new/sweep"});
  output_of({"partition", "--keys", "100", "--out", "new/partition.json"});
  write_atomically("new/printed.json", output_of({"capacity", "c.json", "--seeds", "2", "--json",
                                                  "--out", "new/capacity.json"}));
  output_of({"report", "plain.json", "--data", "new/report.json"});
  int files = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator{"new"}) {
    if (entry.path().extension() != ".json") continue;
    EXPECT_EQ(json_in(entry).value("format", 0), kStoredFormat) << entry.path();
    ++files;
  }
  EXPECT_EQ(files, 8);
}

TEST_F(StoredFormat, LaterFormatIsRefusedByEveryCommand) {
  const Json later{{"format", kStoredFormat + 1}, {"layout", "unknown"}};
  write_atomically("unknown.json", later.dump());
  for (const char* file : {"plain.json", "sweep/summary.json", "sizing.json", "lab.json",
                           "max_throughput_stdout.json"})
    edit(file, [&](Json& json) { json["format"] = later["format"]; });
  std::vector<Arguments> commands{{"migrate", "sweep/points.csv"},
                                  {"run", "sweep"},
                                  {"report", "sweep"},
                                  {"compare", "scorecard", "sweep"},
                                  {"compare", "events.json", "--baseline", "plain.json"}};
  for (const char* result :
       {"plain.json", "sizing.json", "lab.json", "max_throughput_stdout.json", "unknown.json"}) {
    for (const char* command : {"run", "report", "why", "advise", "capacity", "check"})
      commands.push_back({command, result});
    commands.push_back({"compare", "events.json", result});
  }
  for (const Arguments& command : commands) {
    const Spoken s = say(command);
    EXPECT_EQ(s.status, 2) << testing::PrintToString(command);
    EXPECT_NE(s.err.find(fmt::format("has format {}", kStoredFormat + 1)), std::string::npos)
        << testing::PrintToString(command) << s.err;
  }
}

TEST_F(StoredFormat, FormatThatNeverExistedIsRefused) {
  for (const char* format : {"1", "-3", "2.5", "\"3\"", "null", "99999999999999999999"}) {
    edit("plain.json", [&](Json& result) { result["format"] = Json::parse(format); });
    EXPECT_EQ(say({"why", "plain.json"}).status, 2) << format;
  }
}

TEST_F(StoredFormat, TableKeepsItsRowsHoweverAnEditorEndsIt) {
  const std::string table = read_entire_file("sweep/points.csv");
  const std::string current = output_of({"migrate", "sweep/points.csv"});
  EXPECT_EQ(std::ranges::count(current, '\n'), std::ranges::count(table, '\n'));
  write_atomically("sweep/points.csv", table.substr(0, table.size() - 1));
  EXPECT_EQ(output_of({"migrate", "sweep/points.csv"}), current);
  write_atomically("sweep/points.csv", table + "\n");
  EXPECT_EQ(output_of({"migrate", "sweep/points.csv"}), current + "\n");
}

TEST_F(StoredFormat, OutputOfCapacityIsNotReadAsAConfig) {
  const Spoken s = say({"run", "max_throughput_stdout.json"});
  EXPECT_EQ(s.status, 2);
  EXPECT_NE(s.err.find("has no config"), std::string::npos) << s.err;
}

TEST_F(StoredFormat, DamagedFileIsAUsageError) {
  edit("plain.json", [](Json& result) { result["metrics"]["ops"]["get"]["latency_us"] = 1; });
  edit("sweep/summary.json", [](Json& summary) { summary["set"] = {1}; });
  write_atomically("cut.json", read_entire_file("events.json").substr(0, 20'000));
  write_atomically("new.json", output_of({"migrate", "events.json"}).substr(0, 20'000));
  for (const char* file :
       {"plain.json", "sweep/summary.json", "cut.json", "new.json", "configs/small.json"}) {
    const Spoken s = say({"migrate", file});
    EXPECT_EQ(s.status, 2) << file;
    EXPECT_NE(s.err.find(file), std::string::npos) << s.err;
    EXPECT_EQ(s.out, "");
  }
}

}  // namespace
}  // namespace shardsim
