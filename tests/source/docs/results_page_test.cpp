// Goal: the pages in results/, and the README's tables, show the current
// reference results. Method: generate them from those, and compare. Nothing is random.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/config/readable.h"
#include "sim/tools/output/gallery.h"
#include "sim/tools/results/metric_text.h"
#include "tests/cli/built_in.h"
#include "tests/source/docs/large_cluster_results.h"
#include "tests/source/docs/pages.h"

namespace shardsim::docs {
namespace {

using ReferenceSections = std::map<std::string, nlohmann::json>;

struct DesignProblem {
  const char* title;
  const char* system;

  std::string scenario(const char* suffix = "") const {
    return fmt::format("{0}/{0}{1}", system, suffix);
  }
};
constexpr auto kDesignProblems = std::to_array<DesignProblem>({
    {"Key-value store", "kv_store"},
    {"Time series", "time_series"},
    {"Social feed", "feed"},
    {"Video catalog", "video"},
    {"Analytics", "analytics"},
    {"Orders", "orders"},
});

std::string as_markdown_text(const nlohmann::json& text) {
  std::string escaped;
  for (const char c : text.get<std::string>()) {
    if (std::string_view{"*<[]$~|"}.find(c) != std::string_view::npos) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

/// The section of each reference result, by "folder/name".
ReferenceSections reference_sections() {
  ReferenceSections all;
  for (const auto& file :
       std::filesystem::recursive_directory_iterator{kRoot / "results/reference"}) {
    if (file.path().extension() != ".json") continue;
    const std::string name = file.path().parent_path().filename() / file.path().stem();
    all[name] = nlohmann::json::parse(read_entire_file(file.path())).at("sections").at(0);
  }
  return all;
}

/// The verdict of a ranking, or else the scenario's own answer.
std::string verdict_of(const nlohmann::json& section) {
  const nlohmann::json verdicts =
      section.value("/decision/verdicts"_json_pointer, nlohmann::json{});
  const bool is_ranked = !section.value("/decision/finding"_json_pointer, std::string{}).empty();
  std::string text =
      as_markdown_text(is_ranked && !verdicts.empty() ? verdicts[0] : section.at("answer"));
  return text.ends_with('.') ? text : text + ".";
}

std::string link_to_config(const std::string& name) {
  return fmt::format("[`{}`](../configs/{}.json)", name.substr(name.find('/') + 1), name);
}

std::string scorecard_sections(const ReferenceSections& sections) {
  std::string text;
  for (const DesignProblem& problem : kDesignProblems) {
    const nlohmann::json& section = sections.at(problem.scenario());
    const nlohmann::json& card = section.at("scorecards").at(0);
    text += fmt::format(
        "\n## {0}\n\n{1} `./shardsim run "
        "{2}`\n\n![{3}](../docs/images/scorecard_{2}.svg)\n\n{4}.\n",
        problem.title, as_markdown_text(section.at("question")), problem.system,
        as_markdown_text(card.at("verdict").at(0)), as_markdown_text(card.at("price")));
    for (const nlohmann::json& line : card.at("verdict")) {
      if (line.get<std::string>().starts_with("Caution:")) text += as_markdown_text(line) + ".\n";
    }
  }
  return text;
}

std::string lab_section(const ReferenceSections& sections) {
  std::string text =
      "\n## Consistent hashing\n\nThe lab places keys on nodes without simulating requests. "
      "`./shardsim partition --strategies modulo,ring`\n\n"
      "![The keys that move when an 11th node joins](../docs/images/partition_joins.svg)\n\n";
  for (const char* name : {"lab/small_ring", "lab/hot_keys", "lab/partition_lab"}) {
    text += fmt::format("- **{}** {} ({})\n", as_markdown_text(sections.at(name).at("question")),
                        as_markdown_text(sections.at(name).at("answer")), link_to_config(name));
  }
  return text;
}

/// Under normal load.
double mean_cpu_of(const nlohmann::json& card, const std::string& design_name) {
  for (const nlohmann::json& design : card.at("designs")) {
    for (const nlohmann::json& m : design.at("measurements")) {
      if (design.at("name") == design_name && m.at("label") == "mean CPU") return m.at("value");
    }
  }
  ADD_FAILURE() << design_name << " has no mean CPU";
  return std::nan("");
}

/// Lists each workload challenge with its strength, and converts shares of the load to ops/s.
std::string absolute_strengths(const LargeClusterResult& result) {
  std::vector<std::string> parts;
  for (const auto& [challenge, strength] : result.card().at("strengths").items()) {
    const std::string set = strength.at("set");
    if (set.starts_with("join=") || set.starts_with("leave=")) continue;
    const bool is_of_rate =
        strength.at("text").get<std::string>().find(" ops/s") != std::string::npos;
    parts.push_back(challenge + ": " +
                    (is_of_rate ? format_rate(result.rate() * strength.at("value").get<double>())
                                : set.substr(set.find('=') + 1)));
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string large_cluster_table() {
  std::string text =
      "\n| system | design | ops/s | mean CPU | strengths | limited by "
      "|\n|---|---|--:|--:|---|---|\n";
  for (const DesignProblem& problem : kDesignProblems) {
    const LargeClusterResult holding{problem.system};
    const LargeClusterResult limit{std::string{problem.system} + "_limit"};
    text += fmt::format("| `{}` | {} | {} | {:.0f}% | {} | {}{} |\n", problem.system,
                        holding.design_name(), holding.rate_text(),
                        100 * mean_cpu_of(holding.card(), holding.design_name()),
                        absolute_strengths(holding), limit.limiting_challenge(),
                        limit.design().at("cells").at(0).at("resource") == "caches"
                            ? ", with the default count of cache machines"
                            : "");
  }
  return text +
         "\nThe nodes have one core, and mean CPU is under normal load. The celebrity has 40M "
         "followers. **Five of these rates leave little "
         "headroom, and `time_series` also fails at some lower ones.** In four systems, a rival "
         "was only shown to fail where "
         "this design does too, so it may be as good.\n";
}

std::string large_cluster_sections() {
  std::string text = fmt::format(
      "\n## On 2,000 nodes\n\nEach design holds in every challenge of its problem, and fails at "
      "4/3 of that rate. [These commands](2000_nodes/make) made the results, with model {}; see "
      "the [method and limits](../docs/designs.md#on-2000-nodes).\n",
      std::stoi(read_entire_file(kRoot / "results/2000_nodes/model_version")));
  text += large_cluster_table();
  for (const DesignProblem& problem : kDesignProblems) {
    const std::string system = problem.system;
    const LargeClusterResult holding{system};
    const LargeClusterResult rival{system + "_rival"};
    text += fmt::format(
        "\n### `{}`: {} ops/s, {}\n\n", system, holding.rate_text(),
        format_counted_noun(holding.design().at("cells").at(0).at("seeds").get<double>(), "seed"));
    for (const nlohmann::json& line : holding.card().at("verdict")) {
      const bool is_in_table = line.get<std::string>().starts_with("Strengths");
      if (!is_in_table) text += fmt::format("- {}.\n", as_markdown_text(line));
    }
    text += fmt::format("- Limit: it {}.\n- Best rival: \"{}\" {}.\n- {}.\n",
                        LargeClusterResult{system + "_limit"}.failure(), rival.design_name(),
                        rival.failure(), as_markdown_text(holding.card().at("price")));
  }
  return text;
}

std::string scaling_sections(const ReferenceSections& sections) {
  std::string text =
      "\n## Scaling\n\nThese charts show where a mechanism stops scaling: [max "
      "throughput](../docs/method.md#max-throughput) "
      "without any challenge, under one seed, and with [workloads of their "
      "own](../docs/designs.md#scaling-scenarios).\n";
  for (const DesignProblem& problem : kDesignProblems) {
    const nlohmann::json& section = sections.at(problem.scenario("_scaling"));
    text +=
        fmt::format("\n### `{0}_scaling`\n\n{1}\n\n![{2}](../docs/images/scaling_{0}.svg)\n",
                    problem.system, as_markdown_text(section.at("question")), verdict_of(section));
  }
  return text;
}

/// A value that a publication itself states. The selection includes the worst matches among those.
struct QuotedValue {
  const char* scenario;
  const char* published;  ///< selects the scenario's GalleryRow
  const char* source;
  const char* quantity;
  std::string (*format)(double);
};
constexpr auto kQuotedValues = std::to_array<QuotedValue>({
    {"ring_balance", "0.0996996", "Lamping and Veach 2014",
     "standard error of a node's share, on a ring with 100 vnodes", readable_percent},
    {"multi_probe_peak", "1.05", "Appleton and O'Reilly 2015",
     "imbalance (max/mean) of multi-probe hashing with 21 probes", readable_ratio},
    {"supermarket", "2.6141", "Mitzenmacher 1996",
     "mean latency in service times, with two choices at 90% load", readable_ratio},
    {"copysets", "0.0015", "Cidon et al. 2013",
     "probability of data loss with copysets, if 1% of 5,000 nodes fail", readable_percent},
    {"tail_at_scale", "0.37", "Dean and Barroso 2013",
     "requests to 100 servers that meet no slow one", readable_percent},
    {"hedged_requests", "1.05", "Dean and Barroso 2013",
     "attempts per request, when hedging at p95", readable_ratio},
    {"look_aside_cache", "10", "Bronson et al. 2021",
     "query amplification after losing a cache with 90% hits", readable_ratio},
    {"pbs_staleness", "0.439", "Bailis et al. 2012",
     "consistent reads just after a write, with R=W=1 on disks", readable_percent},
    {"pbs_staleness", "45500", "Bailis et al. 2012",
     "time until 99.9% of those reads are consistent", readable_us},
    {"series_per_ingester", "0.44", "Grafana Mimir 2021",
     "(max - min)/mean of 300 ingesters with 128 tokens", readable_percent},
    {"twitter_timelines", "3.47e+06", "Krikorian 2012", "Twitter's timeline deliveries in 10 s",
     readable_count},
    {"c3", "3", "Suresh et al. 2015", "factor by which C3 cuts p99.9 (published: \"up to\")",
     readable_ratio},
});

std::string published_section() {
  const std::vector<GalleryRow> rows = published_value_rows(built_in());
  const auto is_close = [](const GalleryRow& row) {
    const double published = std::stod(row.published);
    return std::abs(std::stod(row.measured) - published) <= 0.05 * published;
  };
  std::string text = fmt::format(
      "\n## Published results\n\nOf {} values from papers, closed forms and independent programs, "
      "{} are reproduced within 5%. This selection from the publications ends with the worst "
      "matches. `./shardsim list gallery` prints all values, and the "
      "[list of scenarios](scenarios.md#gallery) has the full citations.\n\n"
      "| source and config | quantity | published | simulated |\n|---|---|--:|--:|\n",
      rows.size(), std::ranges::count_if(rows, is_close));
  for (const QuotedValue& quoted : kQuotedValues) {
    const auto row = std::ranges::find_if(rows, [&](const GalleryRow& r) {
      return std::filesystem::path{r.config}.stem() == quoted.scenario &&
             r.published == quoted.published;
    });
    if (row == rows.end()) {
      ADD_FAILURE() << quoted.scenario << " does not cite " << quoted.published;
      continue;
    }
    text += fmt::format("| [{}](../configs/gallery/{}.json) | {} | {} | {} |\n", quoted.source,
                        quoted.scenario, quoted.quantity, quoted.format(std::stod(row->published)),
                        quoted.format(std::stod(row->measured)));
  }
  return text;
}

std::string results_page(const ReferenceSections& sections) {
  return "# Results\n\n"
         "Six [scorecards](../docs/challenges.md), [consistent hashing](#consistent-hashing), "
         "[2,000 nodes](#on-2000-nodes), [scaling](#scaling) and [published "
         "results](#published-results), generated from "
         "stored results. [The manual](../docs/designs.md) explains the "
         "decisions, and [another page](scenarios.md) answers all built-in scenarios.\n" +
         scorecard_sections(sections) + lab_section(sections) + large_cluster_sections() +
         scaling_sections(sections) + published_section();
}

std::string scenarios_page(const ReferenceSections& sections) {
  std::string page =
      "# Built-in scenarios\n\nEach question and its answer, generated from the stored results in "
      "`reference/`. `./shardsim run NAME` repeats one. Start with the [main "
      "results](README.md).\n";
  std::string folder;
  for (const auto& [name, section] : sections) {
    if (const std::string own = name.substr(0, name.find('/')); std::exchange(folder, own) != own)
      page += fmt::format("\n## `{}`\n\n", own);
    std::string answer = verdict_of(section);
    if (folder == "gallery") {
      const auto config = nlohmann::json::parse(
          read_entire_file(kRoot / "configs" / (name + ".json")), nullptr, true, true);
      answer = fmt::format("{} *{}*", as_markdown_text(section.at("answer")),
                           as_markdown_text(config.at("source")));
    }
    page += fmt::format("- {}: **{}** {}\n", link_to_config(name),
                        as_markdown_text(section.at("question")), answer);
  }
  return page;
}

/// The parts of a price that the simple design does not pay.
std::string main_price(const std::string& price, const std::string& simple_design) {
  const std::regex part{fmt::format(
      R"(\d+ cache machines|[\d.]+x the storage of "{}"|salted writes must be mergeable)",
      simple_design)};
  std::vector<std::string> parts;
  for (std::sregex_iterator at{price.begin(), price.end(), part}, end; at != end; ++at)
    parts.push_back(std::regex_replace(at->str(), std::regex{" of \".*"}, ""));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string breaking_points_table(const ReferenceSections& sections) {
  std::string text =
      "| system, ops/s | simple design | up to | design beyond | its trade-offs "
      "|\n|---|---|---|---|---|\n";
  for (const DesignProblem& problem : kDesignProblems) {
    const nlohmann::json& section = sections.at(problem.scenario());
    const nlohmann::json& card = section.at("scorecards").at(0);
    const std::string setup = section.at("setup").at("simulated");
    const bool is_feed = problem.system == std::string_view{"feed"};
    EXPECT_TRUE(setup.starts_with(is_feed ? "6 nodes x 1 core" : "30 nodes x 1 core")) << setup;
    const std::string load = setup.substr(setup.rfind(", ") + 2);
    const nlohmann::json& point = card.at("breaking_point");
    std::vector<std::string> strengths;
    for (const nlohmann::json& strength : point.at("strengths"))
      strengths.push_back(strength.at("set"));
    const std::string price = main_price(card.at("price"), point.at("design"));
    text += fmt::format(
        "| `{}`, {} | {} | `{}` | {} | {:.1f}x the CPU{} |\n", problem.system,
        load.substr(0, load.find(' ')), as_markdown_text(point.at("design")),
        fmt::join(strengths, "`, `"), as_markdown_text(card.at("recommended")),
        mean_cpu_of(card, card.at("recommended")) / mean_cpu_of(card, point.at("design")),
        price.empty() ? "" : "; " + price);
  }
  return text;
}

void expect_generated_page(const std::string& page, const std::string& text) {
  if (regenerating_docs()) return write_page(page, text);
  EXPECT_EQ(read_entire_file(kRoot / page), text) << page << " is out of date." << kRegenerateHint;
}

TEST(ResultsPage, MatchesReferenceResults) {
  const ReferenceSections sections = reference_sections();
  expect_generated_page("results/README.md", results_page(sections));
  expect_generated_page("results/scenarios.md", scenarios_page(sections));
}

/// The imbalance that two choices per key leave, by the paper's formula and as simulated.
std::string two_choices_table() {
  std::string header = "| load imbalance (max/mean) |";
  std::string rule = "|---|";
  std::string published = "| Nasir et al. |";
  std::string simulated = "| shardsim |";
  for (const GalleryRow& row : published_value_rows(built_in())) {
    if (!row.config.ends_with("two_choices_not_enough.json") || row.in != "n p_1 / 2") continue;
    std::smatch workers;
    std::smatch zipf;
    EXPECT_TRUE(std::regex_search(row.what, workers, std::regex{R"(workers (\d+))"})) << row.what;
    EXPECT_TRUE(std::regex_search(row.what, zipf, std::regex{R"(zipf ([\d.]+))"})) << row.what;
    header += fmt::format(" {} workers, Zipf {} |", workers.str(1), zipf.str(1));
    rule += "--:|";
    published += fmt::format(" {:.2f} |", std::stod(row.published));
    simulated += fmt::format(" {:.2f} |", std::stod(row.measured));
  }
  return fmt::format("{}\n{}\n{}\n{}\n", header, rule, published, simulated);
}

void expect_generated_table(const std::string& name, const std::string& table) {
  constexpr std::string_view kStart = "<!-- generated from results/reference -->\n";
  std::string page = read_entire_file(kRoot / name);
  ASSERT_TRUE(page.contains(kStart));
  const std::size_t begin = page.find(kStart) + kStart.size();
  page.replace(begin, page.find("<!-- end -->", begin) - begin, '\n' + table + '\n');
  expect_generated_page(name, page);
}

TEST(ResultsPage, ManualStatesTheStoredBreakingPointsAndSkewExperiment) {
  expect_generated_table("docs/designs.md", breaking_points_table(reference_sections()));
  expect_generated_table("README.md", two_choices_table());
}

class ResultsOnLargeCluster : public testing::TestWithParam<DesignProblem> {
 protected:
  const std::string system_{GetParam().system};
  const LargeClusterResult holding_{system_};
  const LargeClusterResult limit_{system_ + "_limit"};
  const LargeClusterResult rival_{system_ + "_rival"};
};
INSTANTIATE_TEST_SUITE_P(Of, ResultsOnLargeCluster, testing::ValuesIn(kDesignProblems),
                         [](const auto& i) { return i.param.system; });

TEST_P(ResultsOnLargeCluster, DesignHoldsInEveryChallengeOfItsProblemUnderTwoSeeds) {
  const auto problem = nlohmann::json::parse(
      read_entire_file(kRoot / "configs" / (GetParam().scenario() + ".json")), nullptr, true, true);
  EXPECT_TRUE(holding_.setup().starts_with("2000 nodes x 1 core")) << holding_.setup();
  EXPECT_EQ(holding_.design().at("cells").size(), problem.at("challenges").size());
  for (const nlohmann::json& cell : holding_.design().at("cells")) {
    EXPECT_EQ(cell.at("state"), "holds") << cell;
    EXPECT_EQ(cell.at("seeds"), 2) << cell;
  }
}

TEST_P(ResultsOnLargeCluster, DesignAndItsRivalFailWithinFourThirdsOfTheRate) {
  constexpr double kRoundingToThreeDigits = 1.005;
  EXPECT_EQ(limit_.design_name(), holding_.design_name());
  EXPECT_GT(limit_.rate(), holding_.rate());
  for (const LargeClusterResult* failing : {&limit_, &rival_}) {
    EXPECT_EQ(failing->design().at("cells").at(0).at("state"), "fails");
    EXPECT_LE(0.75 * failing->rate(), kRoundingToThreeDigits * holding_.rate());
  }
}

}  // namespace
}  // namespace shardsim::docs
