#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <cmath>
#include <nlohmann/json.hpp>
#include <ostream>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/output/table.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/search/load_curve.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

struct CapacityArguments : SearchArguments {
  std::vector<std::string> objective;  ///< the bounds that must hold; empty for those of the config
  /// If set, find the fewest nodes that can serve this rate, instead of the highest rate.
  std::string rate;
  std::string spare;  ///< how many nodes may be down, or "zone"
  std::string out;    ///< the file for a report; empty for none

  CapacityArguments() : SearchArguments(5) {}
  void add_options(CLI::App& c) {
    add_config_argument(c, config, "A config or a result file, or a ready config's name");
    add_objective_option(c, objective,
                         "that every node, network interface, disk and consumer has time left");
    c.add_option("--rate", rate, "Find the fewest nodes that carry this rate, such as 40k/s")
        ->type_name("RATE");
    c.add_option("--spare", spare, "Carry the load with N nodes down for good, or the largest zone")
        ->type_name("N|zone");
    add_overrides(c, set, seed);
    add_report_option(c, out);
    add_search_options(c, "Seeds to search under [5]");
  }
};

using Json = nlohmann::ordered_json;
using Side = TextTable::Side;

constexpr const char* kServices = "/cluster/node/service";

/// What the command looks for: the highest rate of requests, or the fewest nodes.
struct Sought {
  const char* metric;
  const char* title;
  bool nodes;

  /// The limit as text.
  std::string text(const SustainedLoad& c) const {
    return nodes ? fmt::format("{}", c.nodes) : readable_figure(metric, c.limit);
  }
  /// The number of nodes that is enough depends on where the keys happen to be, so it differs
  /// between seeds: `low` is the smallest, `high` is enough under all.
  Json json(const SustainedLoad& c) const {
    double value = c.limit.value;
    double low = value - c.limit.within;
    double high = value + c.limit.within;
    if (nodes && c.error.empty()) {
      low = std::ranges::min(c.limits.values);
      value = high = c.nodes;
    }
    return {{"value", json_of_number(value)},
            {"low", json_of_number(low)},
            {"high", json_of_number(high)}};
  }
};
constexpr Sought kRates{"rate_per_s", "requests/s", false};
constexpr Sought kNodes{"nodes", "nodes", true};

std::string nodes_text(std::uint32_t n) { return fmt::format("{} node{}", n, n == 1 ? "" : "s"); }

std::string name_of(const Selection& values) {
  return values.empty() ? "the cluster" : selection_text(values);
}

std::string json_of(const ConfigFile& config, const Capacities& found, const Sought& sought,
                    const Spare& spare) {
  Json all = Json::object();
  all["name"] = config.name;
  all["objective"] = found.objective;
  Json strategies = Json::array();
  for (const SustainedLoad& c : found.points) {
    Json one{{"name", name_of(c.values)}};
    if (!c.error.empty()) one["error"] = c.error;
    one[sought.metric] = sought.json(c);
    one["letters"] = c.letters;
    one["breaks_first"] = c.breaks_first;
    one["hottest_utilisation"] = json_of_number(c.hottest_utilisation);
    one["mean_utilisation"] = json_of_number(c.mean_utilisation);
    strategies.push_back(std::move(one));
  }
  all["strategies"] = std::move(strategies);
  if (!spare.any()) {
    Json& down = all["with_one_node_down"];  // null where that was not found out
    if (found.one_down) down = {{"nodes", found.one_down->nodes}, {"more", found.one_down->more}};
  }
  Json costs = Json::array();
  for (const CostEffect& c : found.costs) {
    costs.push_back({{"setting", kServices + ("/" + c.name)},
                     {"cost_s", json_of_number(seconds(c.cost))},
                     {"rate_if_twice", json_of_number(c.if_twice)}});
  }
  all["costs"] = std::move(costs);
  return json_text(all, 1) + "\n";
}

/// What a report draws: how long requests take under how much load, with each design.
Json load_of(const ConfigFile& config, const Capacities& found, const CapacityOptions& options) {
  Json bounds = Json::array();
  for (const Expectation& e : options.objective) {
    const std::vector<std::string> steps = pointer_steps(e.metric);
    const bool latency = steps.size() == 5 && steps[1] == "ops" && steps[3] == "latency_us";
    if (!latency || !e.at_most) continue;
    bounds.push_back({{"operation", steps[2]}, {"percentile", steps[4]}, {"at_most", *e.at_most}});
  }
  Json designs = Json::array();
  std::vector<LoadLimit> limits;
  for (std::size_t i = 0; i < found.points.size(); ++i) {
    const SustainedLoad& c = found.points[i];
    Json& one = designs.emplace_back();
    one["name"] = name_of(c.values);
    one["curve"] = Json::array();
    if (!c.error.empty()) {
      one["error"] = c.error;
      continue;
    }
    one["limit"] = kRates.json(c);
    limits.push_back({i * config.replications, c.limit.value, c.limits.values});
  }
  const auto curves = load_curves(
      config, limits,
      {.events = !options.objective.empty(), .jobs = options.jobs, .progress = options.progress});
  for (std::size_t i = 0; i < curves.size(); ++i) {
    for (const LoadPoint& at : curves[i]) {
      Json latencies = Json::object();
      for (const auto& [metric, us] : at.latencies) {
        const std::vector<std::string> steps = pointer_steps(metric);
        latencies[steps[2]][steps[4]] = json_of_number(us);
      }
      designs[limits[i].point / config.replications]["curve"].push_back(
          {{"rate_per_s", json_of_number(at.rate_per_s)}, {"latency_us", std::move(latencies)}});
    }
  }
  return {{"today", json_of_number(LoadProbe{config, 0}.rate())},
          {"bounds", std::move(bounds)},
          {"designs", std::move(designs)}};
}

std::string table_of(const Capacities& found, const Sought& sought, const Terminal& t) {
  std::vector<std::string> swept;
  for (const SustainedLoad& c : found.points) {
    for (const auto& [setting, value] : c.values) {
      if (std::ranges::find(swept, setting) == swept.end()) swept.push_back(setting);
    }
  }
  // The names of points say all that the settings do.
  if (std::ranges::find(swept, kPointName) != swept.end()) swept = {std::string{kPointName}};
  std::vector<TextTable::Column> columns;
  for (const std::string& title : setting_titles(swept)) columns.push_back({title});
  for (const char* title : {sought.title, "busiest node", "mean node"}) {
    columns.push_back({title, Side::right});
  }
  TextTable table{columns};
  for (const SustainedLoad& c : found.points) {
    std::vector<std::string> row;
    for (const std::string& setting : swept) {
      const auto value = std::ranges::find(c.values, setting, &Selection::value_type::first);
      row.push_back(value == c.values.end() ? "-" : table_label(value_text(value->second), 24, t));
    }
    if (c.error.empty()) {
      row.push_back(sought.text(c) + (c.letters.empty() ? "" : " " + c.letters));
      row.push_back(readable_percent(c.hottest_utilisation) + " busy");
      row.push_back(readable_percent(c.mean_utilisation));
    } else {
      row.push_back("-");
    }
    table.row(std::move(row));
  }
  return table.text(t, 2);
}

/// The names of points with their limits: "order 38.4k/s; time 19.2k/s". Of many, the best and the
/// worst.
std::string with_limits(std::vector<const SustainedLoad*> points, const Sought& sought) {
  constexpr std::size_t kMost = 4;
  std::ranges::stable_sort(points, [&](const SustainedLoad* a, const SustainedLoad* b) {
    return sought.nodes ? a->nodes < b->nodes : a->limit.value > b->limit.value;
  });
  std::vector<std::string> texts;
  for (const SustainedLoad* c : points) {
    texts.push_back(fmt::format("{} {}", selection_text(c->values), sought.text(*c)));
  }
  if (texts.size() <= kMost) return fmt::format("{}", fmt::join(texts, "; "));
  return fmt::format("{} to {}", texts.front(), texts.back());
}

/// The decision in plain words: which design carries the most, how much, and how certain that is.
std::string capacity_answer(const Capacities& found, const Sought& sought,
                            const CapacityOptions& options) {
  if (found.best == found.points.size()) {
    std::string text = found.points.front().error + ".";
    text[0] = static_cast<char>(std::toupper(text[0]));
    return text;
  }
  const SustainedLoad& best = found.points[found.best];
  const std::string wanted = options.rate ? text_of(*options.rate) : "";
  std::string text;
  if (found.points.size() == 1) {
    text = sought.nodes ? fmt::format("It takes {} to carry {}", nodes_text(best.nodes), wanted)
                        : "The cluster carries " + sought.text(best);
  } else if (sought.nodes) {
    text = fmt::format("With {} it takes the fewest nodes to carry {}, {}",
                       selection_text(best.values), wanted, best.nodes);
  } else {
    text = fmt::format("With {} the cluster carries the most, {}", selection_text(best.values),
                       sought.text(best));
  }
  if (options.spare.any()) {
    text += options.spare.zone ? " with a zone down"
                               : fmt::format(" with {} down", nodes_text(options.spare.nodes));
  }
  if (best.limited_by_config) text += ". Fewer were not tried, because " + best.breaks_first;
  std::vector<std::string> alike;
  std::vector<const SustainedLoad*> others;
  std::vector<std::string> without;
  for (const SustainedLoad& c : found.points) {
    if (&c == &best) continue;
    if (!c.error.empty()) {
      without.push_back(fmt::format("with {}: {}", selection_text(c.values), c.error));
    } else if (c.letters.find_first_of(best.letters) != std::string::npos) {
      alike.push_back(selection_text(c.values));
    } else {
      others.push_back(&c);
    }
  }
  if (!alike.empty()) {
    text += fmt::format("; {} {} about as much", fmt::join(alike, " and "),
                        alike.size() > 1 ? (sought.nodes ? "need" : "carry")
                                         : (sought.nodes ? "needs" : "carries"));
  }
  if (!others.empty()) {
    text += fmt::format(". Clearly {}: {}", sought.nodes ? "more" : "less",
                        with_limits(others, sought));
  }
  if (!without.empty()) {
    without.front().front() = 'W';
    text += fmt::format(". {}", fmt::join(without, "; "));
  }
  return text + ".";
}

/// What more nodes would bring: " 7 to 8 nodes carry hardly more than 6, and 9 carry 50.1% more."
std::string sizes_text(const std::vector<OtherSize>& sizes) {
  if (sizes.empty()) return {};
  const OtherSize& last = sizes.back();
  const std::uint32_t alike = last.nodes - (last.helps ? 1 : 0);
  std::string text =
      fmt::format(" {}{} nodes carry hardly more than {}", sizes[1].nodes,
                  alike > sizes[1].nodes ? fmt::format(" to {}", alike) : "", sizes.front().nodes);
  if (last.helps) {
    text += fmt::format(", and {} carry {} more", last.nodes,
                        readable_percent(last.rate_per_s / sizes.front().rate_per_s - 1));
  }
  return text + ".";
}

/// What ends the load of the best point, and what other numbers of nodes would bring.
std::string limit_text(const Capacities& found, const Sought& sought,
                       const CapacityOptions& options) {
  const SustainedLoad& best = found.points[found.best];
  std::string text = best.breaks_first.empty()
                         ? fmt::format("There can't be fewer: each record has copies on {}.",
                                       nodes_text(best.nodes))
                         : fmt::format("{} {}.", sought.nodes ? "With a node less" : "Beyond that",
                                       best.breaks_first);
  text += sizes_text(found.sizes);
  if (options.spare.zone) {
    text +=
        " The zone that is down was chosen to be unlucky: of the largest, the one whose loss "
        "leaves a node the busiest.";
  } else if (options.spare.any()) {
    text +=
        " What is down was chosen to be unlucky: of the four busiest nodes, the one whose loss "
        "leaves another node the busiest, and so on.";
  } else if (found.one_down && found.one_down->more == 0) {
    text += " It carries as much with any one node down.";
  } else if (found.one_down) {
    text += fmt::format(" To carry as much with any one node down takes {}, {} more.",
                        nodes_text(found.one_down->nodes), found.one_down->more);
  }
  return text;
}

/// Sentences with the costs on which the result depends. They say whether the config gave them, and
/// how much they move the result.
std::string stands_on(const ConfigFile& config, const Capacities& found, const Sought& sought) {
  const SustainedLoad& best = found.points[found.best];
  const bool given = value_at(config.points.front().config, kServices) != nullptr;
  std::string text = fmt::format("This depends on what work costs a node ({}{}).", kServices,
                                 given ? "" : ", defaults: measure yours before you decide");
  constexpr std::size_t kMost = 3;
  std::vector<std::string> effects;
  for (const CostEffect& c : found.costs) {
    if (effects.size() == kMost) break;
    const double cost = seconds(c.cost) * 1e6;
    effects.push_back(fmt::format("if {} ({}) took {} instead of {}, {} would carry {}", c.what,
                                  c.name, readable_us(2 * cost), readable_us(cost),
                                  name_of(best.values),
                                  readable_metric(sought.metric, best.limit.value * c.if_twice)));
  }
  if (effects.empty()) return text;
  effects.front().front() = 'I';
  return fmt::format("{} {}.", text, fmt::join(effects, "; "));
}

/// What the table's ± and letters mean.
std::string explained(const Capacities& found, const Sought& sought, std::uint32_t seeds) {
  const bool letters =
      std::ranges::any_of(found.points, [](const SustainedLoad& c) { return !c.letters.empty(); });
  const std::string alike = letters ? "points that share a letter can't be told apart" : "";
  if (sought.nodes) {
    return fmt::format(
        "Each number was enough under each of {} seeds, which place the keys anew{}.", seeds,
        letters ? "; " + alike : "");
  }
  return fmt::format(
      "Each point was tried under {} seeds, which place the keys anew: ± is a 95% interval{}. Four "
      "times the seeds would halve ± (--seeds {}).",
      seeds, letters ? ", and " + alike : "", 4 * seeds);
}

Spare spare_of(const std::string& option) {
  if (option.empty()) return {};
  if (option == "zone") return {.zone = true};
  const Parsed<std::uint64_t> nodes = parse_count(option_value(option, "--spare"));
  if (!nodes.value || *nodes.value == 0 || *nodes.value > UINT32_MAX) {
    throw UsageError(
        fmt::format("--spare: \"{}\" is neither a number of nodes, at least 1, nor zone", option));
  }
  return {.nodes = static_cast<std::uint32_t>(*nodes.value)};
}

std::optional<Rate> rate_of(const std::string& option) {
  if (option.empty()) return {};
  const Parsed<Rate> rate = parse_rate(option_value(option, "--rate"));
  if (!rate.value) throw UsageError("--rate: " + rate.wrong.text());
  if (!(rate.value->per_second > 0)) throw UsageError("--rate: must be above 0");
  return rate.value;
}

int find_capacity(const Session& session, const CapacityArguments& a) {
  const ConfigFile config = load_config(config_meant(a.config, &session.terminal),
                                        {.set = a.set, .seed = a.seed}, session.registries);
  CapacityOptions options{
      .rate = rate_of(a.rate), .seeds = a.seeds, .jobs = a.jobs, .spare = spare_of(a.spare)};
  options.objective = chosen_objective(a.objective, config);
  if (!a.out.empty()) {
    if (options.rate || options.spare.any()) {
      throw UsageError(
          "--out: the figure shows the load that the config's own nodes carry; leave out --rate "
          "and --spare");
    }
    check_writable(a.out);
  }
  ProgressBar progress{session.terminal, a.quiet};
  options.progress = [&](double share) { progress.show(share, 0); };
  options.explain = !a.quiet || a.json;
  if (!a.quiet) {
    options.tell = [&](const std::string& line) {
      progress.clear();
      tell(session.terminal, line);
    };
  }
  const Capacities found = capacities(config, options);
  progress.clear();
  const Terminal& t = session.terminal;
  const Sought& sought = options.rate ? kNodes : kRates;
  const std::string answer = capacity_answer(found, sought, options);
  if (!a.out.empty()) {
    write_atomically(a.out, report_file_of({{"name", config.name},
                                            {"question", "How much load does it carry?"},
                                            {"answer", answer},
                                            {"load", load_of(config, found, options)}}));
    progress.clear();
  }
  if (a.json) {
    t.out << json_of(config, found, sought, options.spare);
  } else if (t.tables != TableFormat::text) {
    t.out << table_of(found, sought, t);
  } else if (a.quiet) {
    t.out << answer << "\n";
  } else {
    const std::string most =
        options.rate ? fmt::format("The fewest nodes that carry {}", text_of(*options.rate))
                     : "The most requests a second";
    const std::string down = !options.spare.any() ? ""
                             : options.spare.zone ? " with a zone down for good"
                                                  : fmt::format(" with {} down for good",
                                                                nodes_text(options.spare.nodes));
    std::string until = found.objective.empty()
                            ? "while every node, network interface, disk and consumer has time left"
                            : fmt::format("as long as {}", fmt::join(found.objective, ", and "));
    if (!config.first->steady() && found.objective.empty() && options.spare.any()) {
      until += "; the config's events and faults are left out";
    }
    if (found.waiting_clients) {
      until += "; requests come at a rate, whether or not earlier ones were answered";
    }
    t.out << inked(t, Ink::bold, config.name) << "\n"
          << wrapped(fmt::format("{}{}, {}.", most, down, until), t.width, 2) << "\n\n"
          << table_of(found, sought, t) << "\n";
    if (found.best < found.points.size()) {
      t.out << wrapped(explained(found, sought, options.seeds), t.width, 2) << "\n\n"
            << wrapped(stands_on(config, found, sought), t.width) << "\n"
            << wrapped(limit_text(found, sought, options), t.width) << "\n";
    }
    t.out << wrapped(answer, t.width) << "\n";
  }
  return std::ranges::all_of(found.points, [](const SustainedLoad& c) { return c.error.empty(); })
             ? kGood
             : kExpectFailed;
}

}  // namespace

constinit const Command commands::capacity{
    .name = "capacity",
    .summary = "Find the most requests a second that a config carries, or the nodes that it takes",
    .examples = R"(Examples:
  shardsim capacity hot_keys
  shardsim capacity config.json --rate 40k/s             for the nodes that it takes
  shardsim capacity config.json --rate 40k/s --spare 1   the same with a node down
  shardsim capacity hot_keys --out load.json             then: shardsim report load.json
  shardsim capacity config.json --objective 'ops.get.p99 < 20ms' --objective 'failed < 0.1%')",
    .add_options = &add_options<CapacityArguments, find_capacity>};

}  // namespace shardsim
