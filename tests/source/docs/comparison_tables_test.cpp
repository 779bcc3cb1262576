// Goal: the tables of docs/placements.md and docs/mitigations.md list every built-in strategy and
// mitigation with its current behavior. Method: generate each table from the registry, the config
// reader, one `partition` run (seed 1) and the reference result of popular_keys, and compare it
// with the page. The last column is maintained manually, and copied from the page. Nothing is
// random, so there are no false positives.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "models/mitigations/mitigations.h"
#include "sim/config/reader.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"
#include "tests/source/docs/pages.h"

namespace shardsim::docs {
namespace {

/// The first table of a page. Its first column names the rows, and its last is written manually.
class ComparisonTable {
 public:
  ComparisonTable(std::string page, const std::vector<std::string>& headers)
      : page_(std::move(page)),
        text_(read_entire_file(kRoot / page_)),
        table_(fmt::format("| {} |\n|", fmt::join(headers, " | "))) {
    for (std::size_t i = 0; i < headers.size(); ++i) table_ += "---|";
    table_ += '\n';
  }

  /// `cells` are those between the first and the last column.
  void add_row(const std::string& name, const std::vector<std::string>& cells) {
    table_ += fmt::format("| {} | {} | {} |\n", name, fmt::join(cells, " | "), last_cell(name));
  }

  /// Compares the table with the page, or rewrites the page.
  void check() const {
    const std::size_t before = text_.find("\n| ");
    const std::size_t after = text_.find("\n\n", before);
    ASSERT_NE(after, std::string::npos) << page_ << " has no table with text after it";
    const std::string expected = text_.substr(0, before + 1) + table_ + text_.substr(after + 1);
    if (regenerating_docs()) {
      write_page(page_, expected);
    } else {
      EXPECT_EQ(text_, expected) << page_ << " is out of date." << kRegenerateHint;
    }
  }

 private:
  std::string last_cell(const std::string& name) const {
    std::string cell;
    if (const std::size_t at = text_.find("\n| " + name + " |"); at != std::string::npos) {
      const std::size_t end = text_.find(" |\n", at);
      const std::size_t begin = text_.rfind("| ", end - 1) + 2;
      if (begin < end) cell = text_.substr(begin, end - begin);
    }
    EXPECT_NE(cell, "") << "fill in the last column for " << name << " in " << page_;
    return cell;
  }

  std::string page_;
  std::string text_;
  std::string table_;
};

/// The simulated systems whose config may have this `store` section.
std::vector<std::string> systems_that_accept(const nlohmann::json& store) {
  const InFreshFolder folder{"accepting_systems"};
  std::vector<std::string> names;
  for (const SystemKind* system : built_in().systems) {
    const nlohmann::json config{{"system", std::string{system->name}}, {"store", store}};
    std::ofstream{"config.json"} << config;
    try {
      static_cast<void>(load_config("config.json", {}, built_in()));
    } catch (const UsageError&) {
      continue;
    }
    names.push_back(fmt::format("`{}`", system->name));
  }
  return names;
}

void expect_all_systems_accept(const nlohmann::json& store) {
  EXPECT_EQ(systems_that_accept(store), systems_that_accept(nlohmann::json::object())) << store;
}

bool supports_node_weights(const PlacementStrategy& strategy) {
  PlacementInput input;
  input.membership.members = {{.node = NodeId{0}, .weight = 1}, {.node = NodeId{1}, .weight = 2}};
  return !strategy.make()->objection(input).has_value();
}

std::string moved_keys_cell(const nlohmann::json& change) {
  return fmt::format("{:.1f}%", 100 * change.at("keys_moved_fraction").get<double>());
}

TEST(PlacementsPage, TableMatchesStrategies) {
  const std::string page = "docs/placements.md";
  std::vector<std::string> command{"partition", "--strategies",   "all", "--keys", "200k", "--zipf",
                                   "0",         "--remove-nodes", "3"};
  EXPECT_NE(read_entire_file(kRoot / page).find(fmt::format(" {}\n", fmt::join(command, " "))),
            std::string::npos);
  command.emplace_back("--json");
  const Spoken said = say(command);
  ASSERT_EQ(said.status, 0) << said.err;
  const nlohmann::json results = nlohmann::json::parse(said.out).at("strategies");
  ASSERT_EQ(results.size(), built_in().placements.size());

  ComparisonTable table{page,
                        {"strategy", "what it does", "imbalance", "moved on join", "moved on leave",
                         "weights", "choose it if"}};
  for (std::size_t i = 0; i < results.size(); ++i) {
    const PlacementStrategy& strategy = *built_in().placements[i];
    const nlohmann::json& result = results[i];
    ASSERT_EQ(result.at("strategy").get<std::string>(), strategy.name);
    table.add_row(fmt::format("`{}`", strategy.name),
                  {std::string{strategy.summary},
                   fmt::format("{:.2f}x", result.at("keys").at("max_over_mean").get<double>()),
                   moved_keys_cell(result.at("add")), moved_keys_cell(result.at("remove")),
                   supports_node_weights(strategy) ? "yes" : "no"});
    expect_all_systems_accept({{"placement", {{"strategy", std::string{strategy.name}}}}});
  }
  table.check();
}

/// The point whose only mitigation is `kind`, or that has none if `kind` is empty; null if absent.
nlohmann::json point_with_mitigation(const nlohmann::json& points, std::string_view kind) {
  for (const nlohmann::json& point : points) {
    const nlohmann::json& list = point.at("values").at("/store/mitigations");
    std::string name;
    if (!list.empty())
      name = (list[0].is_string() ? list[0] : list[0].at("kind")).get<std::string>();
    if (list.size() <= 1 && name == kind) return point;
  }
  return nullptr;
}

std::string reference_cell(const nlohmann::json& point, const char* metric) {
  return point.is_null() ? "" : point.at("metrics").at(metric).at("text").get<std::string>();
}

/// Keys accessed per read and per write of a hot key, with the settings of the reference point.
std::string amplification_cell(const MitigationKind& kind, const nlohmann::json& point) {
  if (point.is_null()) return "";
  nlohmann::json settings = point.at("values").at("/store/mitigations").at(0);
  if (settings.is_string()) settings = nlohmann::json::object();
  settings.erase("kind");
  const auto factory = kind.make();
  const ReadReport read = read_fields(parse_json(settings.dump(), "reference"), "reference",
                                      [&](Fields& fields) { factory->describe(fields); });
  EXPECT_TRUE(read.errors.empty()) << kind.name;
  const Treatment treatment = factory->treatment(1);
  return fmt::format("{}x, {}x", treatment.reads, treatment.writes);
}

TEST(MitigationsPage, TableMatchesMitigationsAndReferenceResult) {
  constexpr const char* kMaxThroughput = "/metrics/hotspot/max_throughput_per_s";
  constexpr const char* kImbalance = "/metrics/hotspot/node_requests/max_over_mean";
  const nlohmann::json reference = nlohmann::json::parse(
      read_entire_file(kRoot / "results/reference/kv_store/popular_keys.json"));
  const nlohmann::json& points = reference.at("sections").at(0).at("points");

  ComparisonTable table{"docs/mitigations.md",
                        {"mitigation", "what it does", "max throughput", "imbalance",
                         "read, write amplification", "choose it if"}};
  const nlohmann::json unmitigated = point_with_mitigation(points, "");
  ASSERT_FALSE(unmitigated.is_null());
  table.add_row("none", {"", reference_cell(unmitigated, kMaxThroughput),
                         reference_cell(unmitigated, kImbalance), "1x, 1x"});
  for (const MitigationKind* kind : built_in_mitigations()) {
    const nlohmann::json point = point_with_mitigation(points, kind->name);
    nlohmann::json store{{"mitigations", nlohmann::json::array({std::string{kind->name}})}};
    if (kind->seam == MitigationSeam::capacity) store["capacity"] = nlohmann::json::object();
    table.add_row(fmt::format("`{}`", kind->name),
                  {std::string{kind->summary}, reference_cell(point, kMaxThroughput),
                   reference_cell(point, kImbalance), amplification_cell(*kind, point)});
    expect_all_systems_accept(store);
  }
  table.check();
}

}  // namespace
}  // namespace shardsim::docs
