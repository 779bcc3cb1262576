// Tests the help commands explain, list, schema and completion. They cover each setting, metric and
// value, each column title, and the terms of the field.

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <sstream>
#include <string>

#include "sim/metrics/metric_path.h"
#include "sim/metrics/metrics_json.h"
#include "sim/records/whole_file.h"
#include "sim/tools/output/glossary.h"
#include "sim/tools/output/settings.h"
#include "sim/tools/results/metric_values.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

class Words : public testing::Test {
 protected:
  Words() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::ofstream{"small.json"} << R"({ "question": "How long does a get take?",
      "duration": "300ms", "cluster": {"nodes": 5}, "workload": {"arrivals": {"rate": "5k/s"}} })";
  }

  /// Whether `explain` knows the name itself, rather than merely finding it in descriptions.
  static bool has_own_entry(const std::string& name) {
    const Spoken s = say({"explain", "--json", name});
    return s.status == 0 && nlohmann::json::parse(s.out)[0]["kind"] != "search results";
  }

  InFreshFolder folder_;
};

TEST_F(Words, ListCommandPrintsOneLinePerEntryAndExplainKnowsEachName) {
  for (const char* what : {"systems", "placements", "workloads"}) {
    const auto json = nlohmann::json::parse(say({"list", what, "--json"}).out);
    EXPECT_FALSE(json.empty());
    std::size_t lines = 0;
    std::istringstream text{say({"list", what}).out};
    for (std::string line; std::getline(text, line);) ++lines;
    EXPECT_EQ(lines, json.size()) << what;
    for (const auto& item : json) {
      const std::string name = item["name"];
      EXPECT_TRUE(has_own_entry(name)) << name;
    }
  }
}

TEST_F(Words, EveryMetricAndSettingIsExplained) {
  for (const auto& item : nlohmann::json::parse(say({"list", "metrics", "--json"}).out)) {
    const std::string name = item["name"];
    EXPECT_TRUE(has_own_entry(name)) << name;
  }
  for (const char* name : {"cluster.node.queue", "/cluster/node/queue", "sweep", "expect",
                           "cluster.network", "ops.get.latency_us.p99"}) {
    EXPECT_TRUE(has_own_entry(name)) << name;
  }
}

TEST_F(Words, ExplainDocumentsEverySettingKeyMetricKeyAndEnumValue) {
  std::set<std::string> names;
  for (const FieldRow& r : setting_rows(built_in())) {
    names.insert(r.pointer.substr(r.pointer.rfind('/') + 1));
    for (const auto& [word, meaning] : r.options) names.insert(word);
  }
  for (const MetricName& m : metric_names()) {
    for (const std::string& step : split_json_pointer(m.pointer)) {
      if (!step.starts_with('<')) names.insert(step);
    }
  }
  names.erase("#");  // a list's index
  ASSERT_TRUE(names.contains("virtual_nodes") && names.contains("lower_bound"));
  for (const std::string& name : names) EXPECT_TRUE(has_own_entry(name)) << name;
}

/// The literal column titles in the sources of the tools, and the headers of some CSV tables.
std::set<std::string> all_column_titles() {
  std::set<std::string> titles;
  const std::regex column{R"re(\{"([a-z][^"{}\n]*)"(\}|, Align::))re"};
  for (const auto& file : std::filesystem::recursive_directory_iterator{source_path("sim/tools")}) {
    if (file.path().extension() != ".cpp") continue;
    const std::string text = read_entire_file(file.path());
    if (!text.contains("DataTable")) continue;
    for (std::sregex_iterator at{text.begin(), text.end(), column}, end; at != end; ++at) {
      titles.insert((*at)[1]);
    }
  }
  for (const std::vector<std::string>& command : std::vector<std::vector<std::string>>{
           {"run", "small.json", "--out", "one.json"},
           {"run", "small.json", "--out", "sweep", "--set", "replications=2"},
           {"capacity", "small.json", "--seeds", "2"},
           {"compare", "one.json", "one.json"}}) {
    std::vector<std::string> arguments = command;
    arguments.insert(arguments.end(), {"--format", "csv"});
    const std::string table = say(arguments).out;
    std::istringstream header{table.substr(0, table.find('\n'))};
    for (std::string title; std::getline(header, title, ',');) {
      if (!title.empty() && title.front() != '"') titles.insert(title);
    }
  }
  return titles;
}

TEST_F(Words, ExplainPrintsASettingOfSeveralAlternativesOnce) {
  for (const char* query : {"workload.arrivals.rate", "arrivals", "rate"}) {
    const std::string out = say({"explain", query}).out;
    const std::size_t first = out.find("workload.arrivals.rate: ");
    EXPECT_NE(first, std::string::npos) << out;
    EXPECT_EQ(first, out.rfind("workload.arrivals.rate: ")) << out;
  }
}

TEST_F(Words, ExplainKnowsEveryColumnTitle) {
  const std::set<std::string> titles = all_column_titles();
  for (const char* word : {"crossover", "read fan-out", "max CPU", "p999_us", "change"}) {
    EXPECT_TRUE(titles.contains(word)) << word;
  }
  for (const std::string& title : titles) {
    EXPECT_TRUE(has_own_entry(title)) << title;
  }
  for (const char* word : {"of the limit", "max/mean", "imbalance (max/mean)", "random hash",
                           "lower bound", "ideal (1/n)", "between existing nodes", "salted writes",
                           "ops/s", "node max/mean", "get p99", "load_imbalance", "±", "unbounded",
                           "runs with unavailable > 0", "get p99, worst of 20 runs"}) {
    EXPECT_TRUE(has_own_entry(word)) << word;
  }
  for (const auto& [metric, label] : kHeadlineLabels) {
    EXPECT_NE(say({"explain", std::string{label}}).out.find(" (headline metric)\n"),
              std::string::npos)
        << label;
  }
  EXPECT_NE(say({"explain", "least"}).out.find("smallest share that has to move"),
            std::string::npos);
}

TEST_F(Words, ExplainShowsTheDefaultMixOfEachSystem) {
  const std::string text = say({"explain", "workload.mix"}).out;
  EXPECT_NE(text.find("\"kv_store\": get 0.95, put 0.05, insert 0,"), std::string::npos) << text;
  EXPECT_NE(text.find("\"orders\": place 0.2, get 0.31, list 0.25,"), std::string::npos) << text;
  EXPECT_EQ(text.find("shares, default"), std::string::npos) << text;
}

TEST_F(Words, ExplainFindsANestedSettingByItsShortNameAndListsItsSubsettings) {
  const std::string text = say({"explain", "log"}).out;
  EXPECT_EQ(text.find("/cluster/node/log (setting)\n"), 0U) << text;
  EXPECT_NE(text.find("\ncluster.node.log.flush: "), std::string::npos) << text;
}

TEST_F(Words, ExplainDescribesASettingAMetricAndAValue) {
  EXPECT_EQ(say({"explain", "virtual_nodes"}).out,
            "virtual_nodes (settings)\n"
            "\n"
            "store.placement.virtual_nodes: whole number, 1 to 65536, default 128\n"
            "  Virtual nodes (vnodes, ring tokens) per node of weight 1; scales with node\n"
            "  weight.\n"
            "lab.strategies.#.virtual_nodes: whole number, 1 to 65536, default 128\n"
            "  Virtual nodes (vnodes, ring tokens) per node of weight 1; scales with node\n"
            "  weight.\n"
            "lab.virtual_nodes: whole number\n"
            "  Sets virtual_nodes of each of ./strategies that has them.\n");
  EXPECT_EQ(say({"explain", "chance"}).out,
            "chance (metrics)\n"
            "\n"
            "strategies.<index>.keys.chance, strategies.<index>.load.chance,\n"
            "strategies.<index>.salted_load.chance\n"
            "  Expected max_over_mean under a random hash. (ratio, at least 1)\n");
  EXPECT_EQ(say({"explain", "dashboard"}).out,
            "dashboard (operation of time_series)\n"
            "  read the recent points of many devices\n"
            "\n"
            "dashboard (operation of analytics)\n"
            "  read a client's aggregated counts\n");
  EXPECT_NE(say({"explain", "max_over_mean"}).out.find("\nhotspot.node.max_over_mean, "),
            std::string::npos);
  const std::string value = say({"explain", "quorum"}).out;
  EXPECT_TRUE(
      value.starts_with("quorum (value of store.replication.read_from)\n"
                        "  contact only read_quorum replicas: the coordinator, then others by\n"
                        "  replica_choice\n"
                        "\n"))
      << value;
}

TEST_F(Words, ExplainFindsSettingsMetricsAndScenariosByTermAndProduct) {
  const std::pair<const char*, const char*> expected[] = {
      {"SLO", "/objective"},
      {"vnode", "store.placement.virtual_nodes"},
      {"VNODES", "store.placement.virtual_nodes"},
      {"consistency level", "store.replication.consistency"},
      {"hot partition", "hotspot.partition.max_over_mean"},
      {"hot partitions", "shardsim run "},
      {"hot key", "kv_store/hot_keys.json"},
      {"tail latency", "requests.latency_us.p99"},
      {"throughput", "requests.goodput_per_s"},
      {"max throughput", "hotspot.max_throughput_per_s"},
      {"QPS", "workload.arrivals.rate"},
      {"Replication Factor", "store.replication.replicas"},
      {"saturation", "hotspot.node.max"},
      {"shard", "store.placement"},
      {"sharding", "store.key_scheme"},
      {"skew", "zipf.exponent"},
      {"rebalancing", "store.rebalance.throttle"},
      {"warning", "accept: "},
      {"within", "half-width"},
      {"dynamodb", "gallery/quota_split.json"},
      {"Cassandra", "cluster.node.database"},
      {"redis", "\"slots\""},
      {"PostgreSQL", "cluster.node.database"},
      {"kafka", "analytics.partition_by"}};
  for (const auto& [query, part] : expected) {
    const Spoken s = say({"explain", query});
    EXPECT_NE(s.out.find(part), std::string::npos) << query << "\n" << s.out << s.err;
  }
  EXPECT_EQ(say({"explain", "hot", "partition"}).out, say({"explain", "hot partition"}).out);
  EXPECT_EQ(say({"explain", "RING"}).out, say({"explain", "ring"}).out);
  const Spoken sharding = say({"explain", "sharding"});
  EXPECT_EQ((sharding.out + sharding.err).find("shedding"), std::string::npos);
}

TEST_F(Words, ExplainLimitsSearchResultsAndDoesNotSearchForPaths) {
  const auto results = nlohmann::json::parse(say({"explain", "--json", "of", "the"}).out).back();
  EXPECT_EQ(results["kind"], "search results");
  EXPECT_LE(results["settings"].size(), 6U);
  EXPECT_EQ(results["metrics"].size(), 3U);
  EXPECT_EQ(say({"explain", "store.replication.quorum"}).status, 2);
  EXPECT_EQ(say({"explain", "hot", "zebra"}).status, 2);
}

TEST_F(Words, GlossaryRefersOnlyToExistingSettingsAndMetrics) {
  std::set<std::string> known;
  for (const FieldRow& r : setting_rows(built_in())) known.insert(r.pointer);
  for (const MetricName& m : metric_names(built_in())) known.insert("/metrics" + m.pointer);
  for (const GlossaryEntry& entry : glossary()) {
    for (const std::string_view pointer : entry.references) {
      EXPECT_TRUE(known.contains(std::string{pointer})) << pointer;
    }
  }
}

TEST_F(Words, ExplainGivesParameterRangeDefaultAndCitationOfAStrategy) {
  const std::string text = say({"explain", "ring"}).out;
  for (const char* part : {"ring (placement strategy)\n", "whole number, 1 to 65536, default 128",
                           "Source: Karger et al., STOC 1997"}) {
    EXPECT_NE(text.find(part), std::string::npos) << part;
  }
}

TEST_F(Words, ListConfigsCommandShowsEachScenariosDescription) {
  std::filesystem::create_directories("configs/kv_store");
  std::filesystem::copy("small.json", "configs/kv_store/small.json");
  // The embedded scenarios are listed too.
  const std::string text = say({"list", "configs"}).out;
  const std::size_t line = text.find("\nconfigs/kv_store/small.json ");
  ASSERT_NE(line, std::string::npos) << text;
  EXPECT_NE(text.find("  How long does a get take?\n", line), std::string::npos) << text;
  EXPECT_NE(text.find("\nconfigs/kv_store/hot_keys.json "), std::string::npos) << text;
}

TEST_F(Words, SchemaCommandPrintsJsonWithTheExpectedKeys) {
  const auto config = nlohmann::json::parse(say({"schema", "config"}).out);
  for (const char* key : {"cluster", "store", "workload", "sweep", "replications", "expect"}) {
    EXPECT_TRUE(config["properties"].contains(key)) << key;
  }
  const auto result = nlohmann::json::parse(say({"schema", "result"}).out);
  const auto& kinds = result["properties"]["metrics"]["anyOf"];
  EXPECT_TRUE(kinds[0]["properties"].contains("ops"));
  EXPECT_TRUE(kinds[1]["properties"].contains("strategies"));
}

TEST_F(Words, ShellCompletionScriptIsValidAndListsSettingsAndStrategies) {
  for (const char* shell : {"bash", "zsh"}) {
    const std::string text = say({"completion", shell}).out;
    EXPECT_NE(text.find("cluster.node.queue"), std::string::npos);
    EXPECT_NE(text.find("rendezvous"), std::string::npos);
    write_atomically("script", text);
    EXPECT_EQ(std::system("bash -n script"), 0);
    if (shell == std::string_view{"zsh"} && std::system("command -v zsh >/dev/null") == 0) {
      EXPECT_EQ(std::system("zsh -n script"), 0);
    }
  }
}

TEST_F(Words, CompletionKnowsEveryCommandAndItsOptions) {
  // Returns the shell completions offered for `words` at `position`.
  const auto offered = [](const std::string& words, int position) {
    write_atomically("script", say({"completion", "bash"}).out);
    write_atomically("ask", "source ./script\nCOMP_WORDS=(" + words +
                                ")\nCOMP_CWORD=" + std::to_string(position) + "\n_shardsim\n" +
                                "printf '%s\\n' \"${COMPREPLY[@]}\" >offered\n");
    EXPECT_EQ(std::system("bash ask"), 0);
    return "\n" + read_entire_file("offered");
  };
  const std::string commands = offered("shardsim ''", 1);
  for (const char* command : {
#define COMMAND(name) #name,
#include "sim/tools/cli/commands.inc"
#undef COMMAND
       }) {
    EXPECT_NE(commands.find("\n" + std::string{command} + "\n"), std::string::npos) << command;
    const std::string options = offered(std::string{"shardsim "} + command + " --", 2);
    // The help names each option at the beginning of a line.
    std::istringstream help{say({command, "--help"}).out};
    for (std::string line; std::getline(help, line);) {
      const std::size_t at = line.find("--");
      if (!line.starts_with("  -") || at == std::string::npos || at > 5) continue;
      const std::string option = line.substr(at, line.find_first_of(" :,[", at) - at);
      EXPECT_NE(options.find("\n" + option + "\n"), std::string::npos) << command << " " << option;
    }
  }
  std::filesystem::create_directory("my results");
  EXPECT_EQ(offered("shardsim report 'my\\ r'", 2), "\nmy results\n");
  EXPECT_EQ(std::system("bash -c 'source ./script; complete -p shardsim' | grep -q filenames"), 0);
  EXPECT_NE(offered("shardsim fit sma", 2).find("\nsmall.json\n"), std::string::npos);
  EXPECT_NE(offered("shardsim migrate sma", 2).find("\nsmall.json\n"), std::string::npos);
  EXPECT_EQ(offered("shardsim partition --spread r", 3), "\nrack\n");
  EXPECT_NE(offered("shardsim run hot_k", 2).find("\nhot_keys\n"), std::string::npos);
  EXPECT_EQ(offered("shardsim run a --format ''", 4), "\ncitus\ncsv\nlatex\nmarkdown\nvitess\n");
  EXPECT_EQ(offered("shardsim report a --format = ''", 5), "\nlatex\nmarkdown\n");
  EXPECT_EQ(offered("shardsim run a --set nodes", 4), "\nnodes=\n");
  EXPECT_EQ(offered("shardsim run a --over hot_rea", 4), "\nhot_reads=\n");
  EXPECT_EQ(offered("shardsim run a --set product = cit", 6), "\ncitus\n");
  EXPECT_EQ(offered("shardsim run a --set nodes =", 5), "\n\n");
  EXPECT_EQ(offered("shardsim explain citu", 2), "\ncitus\n");
}

}  // namespace
}  // namespace shardsim
