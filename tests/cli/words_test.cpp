// The commands that tell users which names there are: explain, list, schema and completion. They
// know each setting, metric and word, and each title that a screen shows.

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <sstream>
#include <string>

#include "sim/config/whole_file.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metrics_json.h"
#include "sim/tools/help/settings.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class Words : public testing::Test {
 protected:
  Words() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::ofstream{"small.json"} << R"({ "question": "How long does a get take?",
      "duration": "300ms", "cluster": {"nodes": 5}, "workload": {"arrivals": {"rate": "5k/s"}} })";
  }
  InFreshFolder folder_;
};

TEST_F(Words, ListsAreOneLineEachAndNamesAreExplained) {
  for (const char* what : {"systems", "placements", "workloads"}) {
    const auto json = nlohmann::json::parse(say({"list", what, "--json"}).out);
    EXPECT_FALSE(json.empty());
    std::size_t lines = 0;
    std::istringstream text{say({"list", what}).out};
    for (std::string line; std::getline(text, line);) ++lines;
    EXPECT_EQ(lines, json.size()) << what;
    for (const auto& item : json) {
      const std::string name = item["name"];
      EXPECT_EQ(say({"explain", name}).status, 0) << name;
    }
  }
}

TEST_F(Words, EveryMetricAndSettingIsExplained) {
  for (const auto& item : nlohmann::json::parse(say({"list", "metrics", "--json"}).out)) {
    const std::string name = item["name"];
    EXPECT_EQ(say({"explain", name}).status, 0) << name;
  }
  for (const char* name : {"cluster.node.queue", "/cluster/node/queue", "sweep", "expect",
                           "cluster.network", "ops.get.latency_us.p99"}) {
    EXPECT_EQ(say({"explain", name}).status, 0) << name;
  }
}

TEST_F(Words, ExplainKnowsEveryLastNameOfASettingOrMetricAndEveryWord) {
  std::set<std::string> names;
  for (const FieldRow& r : setting_rows(built_in())) {
    names.insert(r.pointer.substr(r.pointer.rfind('/') + 1));
    for (const auto& [word, meaning] : r.options) names.insert(word);
  }
  for (const MetricName& m : metric_names()) {
    for (const std::string& step : pointer_steps(m.pointer)) {
      if (!step.starts_with('<')) names.insert(step);
    }
  }
  names.erase("#");  // a list's index
  ASSERT_TRUE(names.contains("virtual_nodes") && names.contains("best"));
  for (const std::string& name : names) EXPECT_EQ(say({"explain", name}).status, 0) << name;
}

/// The titles of the columns in the source files of all commands, and those that tables of results
/// have.
std::set<std::string> titles_on_screens() {
  std::set<std::string> titles;
  const std::regex column{R"re(\{"([^"{}]+)"(, (TextTable::)?(Side::)?k?[rR]ight)?\})re"};
  for (const auto& file :
       std::filesystem::directory_iterator{SHARDSIM_SOURCE_DIR "/sim/tools/cli"}) {
    const std::string text = read_whole(file.path());
    if (text.find("TextTable") == std::string::npos) continue;
    for (std::sregex_iterator at{text.begin(), text.end(), column}, end; at != end; ++at) {
      if ((*at)[1].str().front() != '/') titles.insert((*at)[1]);
    }
  }
  titles.erase("results");  // the folder, which is written like a title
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

TEST_F(Words, ExplainKnowsEveryWordThatAScreenShows) {
  const std::set<std::string> titles = titles_on_screens();
  for (const char* word : {"of the limit", "least", "max/mean", "p99.9", "change"}) {
    EXPECT_TRUE(titles.contains(word)) << word;
  }
  for (const std::string& title : titles) {
    EXPECT_EQ(say({"explain", title}).status, 0) << title;
  }
  for (const char* word : {"node max/mean", "get p99", "requests/s", "±", "never",
                           "runs with unavailable > 0", "get p99, worst of 20 runs"}) {
    EXPECT_EQ(say({"explain", word}).status, 0) << word;
  }
  EXPECT_NE(say({"explain", "least"}).out.find("smallest share that has to move"),
            std::string::npos);
}

TEST_F(Words, ExplainShowsTheUsualMixOfEachSystem) {
  const std::string text = say({"explain", "workload.mix"}).out;
  EXPECT_NE(text.find("\"kv_store\": get 0.95, put 0.05, insert 0,"), std::string::npos) << text;
  EXPECT_NE(text.find("\"orders\": place 0.2, get 0.31, list 0.25,"), std::string::npos) << text;
  EXPECT_EQ(text.find("default"), std::string::npos) << text;
}

TEST_F(Words, ExplainShowsWhatIsInASettingByItsLastWord) {
  const std::string text = say({"explain", "log"}).out;
  EXPECT_EQ(text.find("/cluster/node/log (setting)\n"), 0U) << text;
  EXPECT_NE(text.find("  cluster.node.log.flush  "), std::string::npos) << text;
}

TEST_F(Words, ExplainSaysWhatAParameterAMetricAndAWordAre) {
  EXPECT_EQ(say({"explain", "virtual_nodes"}).out,
            "virtual_nodes (settings)\n"
            "\n"
            "  store.placement.virtual_nodes  whole number, 1 to 65536, default 128\n"
            "      Points on the ring that a node of weight 1 owns; others in proportion to\n"
            "      their weight.\n"
            "  lab.strategies.#.virtual_nodes  whole number, 1 to 65536, default 128\n"
            "      Points on the ring that a node of weight 1 owns; others in proportion to\n"
            "      their weight.\n");
  EXPECT_EQ(say({"explain", "chance"}).out,
            "chance (metrics)\n"
            "\n"
            "  hotspot.node.chance, hotspot.node_requests.chance, hotspot.partition.chance,\n"
            "  hotspot.key.chance, hotspot.storage.chance, strategies.<index>.keys.chance,\n"
            "  strategies.<index>.load.chance, strategies.<index>.salted_load.chance\n"
            "      The max_over_mean that an ideal hash shows by luck, on average. (ratio, at\n"
            "      least 1)\n");
  EXPECT_EQ(say({"explain", "dashboard"}).out,
            "dashboard (operation of time_series)\n"
            "  read the last minutes of many devices\n"
            "\n"
            "dashboard (operation of analytics)\n"
            "  read a client's counts\n");
  EXPECT_NE(say({"explain", "max_over_mean"}).out.find("  hotspot.node.max_over_mean, "),
            std::string::npos);
  EXPECT_EQ(say({"explain", "quorum"}).out,
            "quorum (word of store.replication.read_from)\n"
            "  ask read_quorum replicas, the coordinator first and others at random\n");
}

TEST_F(Words, ExplainGivesRangeDefaultTheoryAndSource) {
  const std::string text = say({"explain", "ring"}).out;
  for (const char* part : {"ring (placement strategy)\n", "whole number, 1 to 65536, default 128",
                           "Source: Karger et al., STOC 1997"}) {
    EXPECT_NE(text.find(part), std::string::npos) << part;
  }
}

TEST_F(Words, ListConfigsShowsTheirQuestions) {
  std::filesystem::create_directories("configs/kv_store");
  std::filesystem::copy("small.json", "configs/kv_store/small.json");
  // Beside those inside the program, which are there in any folder.
  const std::string text = say({"list", "configs"}).out;
  const std::size_t line = text.find("\nconfigs/kv_store/small.json ");
  ASSERT_NE(line, std::string::npos) << text;
  EXPECT_NE(text.find("  How long does a get take?\n", line), std::string::npos) << text;
  EXPECT_NE(text.find("\nconfigs/kv_store/hot_keys.json "), std::string::npos) << text;
}

TEST_F(Words, SchemasAreJsonAndKnowTheirKeys) {
  const auto config = nlohmann::json::parse(say({"schema", "config"}).out);
  for (const char* key : {"cluster", "store", "workload", "sweep", "replications", "expect"}) {
    EXPECT_TRUE(config["properties"].contains(key)) << key;
  }
  const auto result = nlohmann::json::parse(say({"schema", "result"}).out);
  const auto& kinds = result["properties"]["metrics"]["anyOf"];
  EXPECT_TRUE(kinds[0]["properties"].contains("ops"));
  EXPECT_TRUE(kinds[1]["properties"].contains("strategies"));
}

TEST_F(Words, CompletionKnowsSettingsAndNames) {
  for (const char* shell : {"bash", "zsh"}) {
    const std::string text = say({"completion", shell}).out;
    EXPECT_NE(text.find("cluster.node.queue"), std::string::npos);
    EXPECT_NE(text.find("rendezvous"), std::string::npos);
    write_whole("script", text);
    EXPECT_EQ(std::system("bash -n script"), 0);
    if (shell == std::string_view{"zsh"} && std::system("command -v zsh >/dev/null") == 0) {
      EXPECT_EQ(std::system("zsh -n script"), 0);
    }
  }
}

TEST_F(Words, CompletionKnowsEveryCommandAndItsOptions) {
  // A shell that completes these words prints what it offers.
  const auto offered = [](const std::string& words, int position) {
    write_whole("script", say({"completion", "bash"}).out);
    write_whole("ask", "source ./script\nCOMP_WORDS=(" + words +
                           ")\nCOMP_CWORD=" + std::to_string(position) + "\n_shardsim\n" +
                           "printf '%s\\n' \"${COMPREPLY[@]}\" >offered\n");
    EXPECT_EQ(std::system("bash ask"), 0);
    return "\n" + read_whole("offered");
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
  EXPECT_NE(offered("shardsim run hot_k", 2).find("\nhot_keys\n"), std::string::npos);
}

}  // namespace
}  // namespace shardsim
