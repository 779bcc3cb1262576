#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>
#include <span>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/records/file_read.h"
#include "sim/scenario/study_tables.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/stats/statistics.h"
#include "sim/tools/values/metric_values.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The strategy's name, and each setting that it or a namesake changes from the default. `all` has
/// the metrics of all strategies.
std::string placement_label(const Json& settings, const Json& all) {
  std::string label = settings.value("strategy", "");
  for (const auto& item : settings.items()) {
    const auto changes = [&](const Json& other) {
      return other.at("strategy") == settings.at("strategy") &&
             (" " + other.value("settings", "")).find(" " + item.key() + "=") != std::string::npos;
    };
    if (std::none_of(all.begin(), all.end(), changes)) continue;
    const Json& value = item.value();
    if (item.key() == "virtual_nodes") {
      label += ", " + format_counted_noun(value.get<double>(), "vnode");
    } else if (item.key() == "server_names") {
      label += ", " + format_counted_noun(static_cast<double>(value.size()), "name");
    } else {
      label += fmt::format(", {}={}", item.key(),
                           value.is_string() ? value.get<std::string>() : value.dump());
    }
  }
  return label;
}

/// A result of the study `placements`, with what its tables and summary derive from the metrics.
struct PlacementResults {
  struct Strategy {
    std::string path;   ///< the JSON pointer of its metrics: "/metrics/strategies/0"
    std::string label;  ///< the display name: "ring, 16 vnodes"
  };
  /// A membership or weight change.
  struct Change {
    std::string metric;  ///< the metric group: "add", "remove" or "reweight"
    std::string action;  ///< the summary label: "Add 1 node"
    std::string title;   ///< the table title: "10 to 11 nodes"
    bool of_one_node{};  ///< one node joins or leaves, so ideally 1/n of the data moves
  };

  explicit PlacementResults(const Result& result);

  /// The most loaded node's load after salting if all requests are reads, relative to the mean load
  /// without salting. Loads are per unit of node weight. Above 1,000 nodes the metrics lack the
  /// per-node shares, so this is a lower bound; see has_exact_salted_read_load().
  double max_load_of_salted_reads(const Strategy& strategy) const;
  bool has_exact_salted_read_load() const {
    return !metrics.json("/metrics/strategies/0/salted_load/hot_shares").empty();
  }
  bool has_salted_keys() const { return metrics["/metrics/salted_keys"] > 0; }

  MetricValues metrics;
  Json settings;                     ///< the section `lab` of the resolved config
  std::vector<Strategy> strategies;  ///< the compared strategies; empty for other studies
  std::vector<Change> changes;       ///< the cluster changes that the config requests
};

PlacementResults::PlacementResults(const Result& result) : metrics(result.metrics) {
  if (metrics.json("/metrics/strategies/0/add").is_null()) return;
  settings = Json::parse(result.config).at("lab");
  const Json& all = metrics.json("/metrics/strategies");
  for (std::size_t i = 0; i < all.size(); ++i) {
    strategies.push_back({fmt::format("/metrics/strategies/{}", i),
                          placement_label(settings.at("strategies").at(i), all)});
  }
  const double before = metrics["/metrics/nodes"];
  for (const std::string change : {"add", "remove"}) {
    const double after = metrics[strategies[0].path + "/" + change + "/nodes"];
    if (after == before) continue;
    changes.push_back({change,
                       (after > before ? "Add " : "Remove ") +
                           format_counted_noun(std::abs(after - before), "node"),
                       fmt::format("{:.0f} to {}", before, format_counted_noun(after, "node")),
                       std::abs(after - before) == 1});
  }
  if (!settings.value("reweight", Json{}).empty()) {
    changes.push_back({"reweight", "Reweight", "new weights"});
  }
}

double PlacementResults::max_load_of_salted_reads(const Strategy& strategy) const {
  const std::string writes = strategy.path + "/salted_load";
  // The mean read load is reads_per_read, and no node gets fewer reads than it would get writes.
  if (!has_exact_salted_read_load()) {
    return std::max(metrics["/metrics/reads_per_read"], metrics[writes + "/max_over_mean"]);
  }
  const auto shares = metrics.json(writes + "/shares").get<std::vector<double>>();
  const auto salted_shares = metrics.json(writes + "/hot_shares").get<std::vector<double>>();
  std::vector<double> weights;
  for (const Json& group : settings.at("weights")) {
    weights.insert(weights.end(), group.value("count", std::size_t{1}), group.value("weight", 1.0));
  }
  weights.resize(shares.size(), 1);
  // A salt gets 1/salts of its key's writes but all of its reads. Other keys count once.
  const double salts = settings.at("salt").get<double>();
  double max_load = 0;
  for (std::size_t n = 0; n < shares.size(); ++n) {
    max_load = std::max(max_load, (shares[n] + (salts - 1) * salted_shares[n]) / weights[n]);
  }
  return max_load * std::accumulate(weights.begin(), weights.end(), 0.0);
}

using NumberFormat = std::string (*)(double);

std::string format_as_multiple(double ratio) {
  return readable_ratio(ratio) + (std::isfinite(ratio) ? "x" : "");
}

/// A lab study's CSV tables are written by --csv; `--format csv` has none.
void add_study_table(Document& doc, DataTable table, Verbosity level = Verbosity::normal) {
  doc.blank_line().table(std::move(table), TableIn::all_but_csv, level);
}

struct StrategyColumn {
  const char* title;
  const char* metric;  ///< relative to the table's metrics
  NumberFormat format;
  bool optional{};
};

/// A row per strategy, with the metrics below `metric_prefix`, such as "/load/".
DataTable strategy_table(const PlacementResults& results, std::string title,
                         const std::string& metric_prefix,
                         const std::vector<StrategyColumn>& columns) {
  DataTable table{{{std::move(title)}}};
  for (const StrategyColumn& c : columns) {
    table.columns.push_back({c.title, Align::right, "", c.optional});
  }
  for (const auto& s : results.strategies) {
    std::vector<TableCell>& row = table.rows.emplace_back(1, s.label);
    for (const StrategyColumn& c : columns) {
      row.emplace_back(c.format(results.metrics[s.path + metric_prefix + c.metric]));
    }
  }
  return table;
}

/// The imbalance of keys, load or writes, and with --verbose the range of the nodes' shares.
void add_node_imbalance_tables(Document& doc, const PlacementResults& results,
                               const std::string& title, const char* group,
                               Verbosity level = Verbosity::normal) {
  const std::vector<StrategyColumn> imbalance{{"imbalance", "max_over_mean", &format_as_multiple},
                                              {"random hash", "chance", &format_as_multiple},
                                              {"lower bound", "best", &format_as_multiple}};
  const std::vector<StrategyColumn> shares{{"min", "min", &format_percent},
                                           {"max", "max", &format_percent},
                                           {"cv", "cv", &readable_ratio}};
  DataTable table = strategy_table(results, title, group, imbalance);
  // Load depends on where a few hot keys fall, so only the keys show how even a placement is.
  if (title == "load") {
    table.columns.push_back({"key imbalance", Align::right});
    auto row = table.rows.begin();
    for (const auto& s : results.strategies)
      (row++)->emplace_back(format_as_multiple(results.metrics[s.path + "/keys/max_over_mean"]));
  }
  add_study_table(doc, std::move(table), level);
  add_study_table(doc, strategy_table(results, title + " per node", group, shares),
                  Verbosity::verbose);
}

void add_salting_tables(Document& doc, const PlacementResults& results) {
  add_node_imbalance_tables(doc, results, "salted writes", "/salted_load/");
  DataTable reads{{{"salted reads"}, {"max load/unsalted mean", Align::right}}};
  const std::string amplification = format_as_multiple(results.metrics["/metrics/reads_per_read"]);
  for (const auto& s : results.strategies) {
    reads.rows.push_back({s.label, (results.has_exact_salted_read_load() ? "" : "at least ") +
                                       format_as_multiple(results.max_load_of_salted_reads(s))});
  }
  add_study_table(doc, std::move(reads));
  doc.note("read amplification " + amplification);
}

void add_data_movement_tables(Document& doc, const PlacementResults& results,
                              const PlacementResults::Change& change) {
  const std::string group = "/" + change.metric + "/";
  const bool weights = change.metric == "reweight";
  add_study_table(doc, strategy_table(results, change.title, group,
                                      {{"data moved", "keys_moved_fraction", &format_percent},
                                       {change.of_one_node ? "ideal (1/n)" : "ideal",
                                        "least_fraction", &format_percent},
                                       {weights ? "between other nodes" : "between existing nodes",
                                        "moved_between_survivors_fraction", &format_percent, true},
                                       {"imbalance", "max_over_mean", &format_as_multiple}}));
  add_study_table(doc,
                  strategy_table(results, change.title, group,
                                 {{"hash space moved", "exact_moved_fraction", &format_percent},
                                  {"load moved", "load_moved_fraction", &format_percent}}),
                  Verbosity::verbose);
}

/// The nodes of each key before and after a change; nothing if there are too many keys to list.
void add_key_ownership_table(Document& doc, const PlacementResults& results, std::string title,
                             const std::string& change) {
  DataTable table{{{std::move(title)}}};
  for (const Json& key : results.metrics.json("/metrics/strategies/0/each_key")) {
    table.rows.emplace_back(1, key.value("name", ""));
  }
  if (table.rows.empty()) return;
  for (const auto& s : results.strategies) {
    table.columns.push_back({s.label});
    auto row = table.rows.begin();
    for (const Json& key : results.metrics.json(s.path + "/each_key")) {
      const auto before = key.at("nodes").get<std::vector<int>>();
      const auto after = key.at(change).get<std::vector<int>>();
      std::string cell = fmt::format("{}", fmt::join(before, ","));
      if (!std::ranges::is_permutation(before, after)) {
        cell += fmt::format(" -> {}", fmt::join(after, ","));
      }
      (row++)->emplace_back(std::move(cell));
    }
  }
  add_study_table(doc, std::move(table));
}

/// The partition of each key of a short key file, under the strategies with fixed partitions.
void add_key_partition_table(Document& doc, const PlacementResults& results) {
  if (results.settings.value("key_file", "").empty()) return;
  DataTable table{{{"partition of each key"}}};
  for (const auto& s : results.strategies) {
    const Json& keys = results.metrics.json(s.path + "/each_key");
    if (keys.empty() || !std::isfinite(results.metrics[s.path + "/each_key/0/partition"])) continue;
    table.columns.push_back({s.label});
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (i == table.rows.size()) table.rows.emplace_back(1, keys[i].value("name", ""));
      table.rows[i].emplace_back(fmt::format("{:.0f}", keys[i].value("partition", 0.0)));
    }
  }
  if (!table.rows.empty()) add_study_table(doc, std::move(table));
}

void add_listed_node_table(Document& doc, const PlacementResults& results) {
  DataTable table{{{"master"},
                   {"node", Align::right},
                   {"slots", Align::right},
                   {"keys", Align::right},
                   {"load share", Align::right}}};
  for (const Json& node : results.metrics.json("/metrics/listed_nodes")) {
    table.rows.push_back({node.value("name", ""), std::to_string(table.rows.size()),
                          format_with_commas(node.at("slots").get<std::uint64_t>()),
                          format_with_commas(node.at("keys").get<std::uint64_t>()),
                          format_percent(node.value("load_share", 0.0))});
  }
  if (!table.rows.empty()) add_study_table(doc, std::move(table));
}

DataTable lookup_cost_table(const PlacementResults& results, const Result& result) {
  DataTable table =
      strategy_table(results, "cost", "/", {{"memory", "memory_bytes", &readable_bytes}});
  if (!result.measured.empty()) table.columns.push_back({"lookup on this machine", Align::right});
  for (std::size_t i = 0; i < table.rows.size(); ++i) {
    const std::string metric = fmt::format("/strategies/{}/lookup_ns", i);
    for (const auto& [name, ns] : result.measured) {
      if (name == metric) table.rows[i].emplace_back(fmt::format("{:.0f}ns", ns));
    }
  }
  return table;
}

/// The three hottest keys as a value, and all ten as a verbose table.
void add_hottest_keys(Document& doc, const PlacementResults& results) {
  DataTable table{{{"hottest keys"}, {"load share", Align::right}}};
  if (results.has_salted_keys()) {
    table.columns.push_back({"per salt", Align::right});
    table.columns.push_back({"read fan-out", Align::right});
  }
  std::vector<std::string> top;
  for (const Json& key : results.metrics.json("/metrics/hot_keys")) {
    const std::string name = key.value("name", "");
    const double share = key.value("share", 0.0);
    table.rows.push_back({name, format_percent(share),
                          format_percent(key.value("share_after_salting", 0.0)),
                          key.at("reads_after_salting").dump()});
    table.rows.back().resize(table.columns.size());
    if (top.size() < 3 && share >= 0.01) top.push_back(name + " (" + format_percent(share) + ")");
  }
  add_study_table(doc, std::move(table), Verbosity::verbose);
  doc.blank_line().value("Hottest keys", join_with_commas(top));
}

/// Bar charts of each node's share of the keys and of the load, on one scale for all strategies.
std::string key_and_load_distribution_charts(const PlacementResults& results,
                                             const Terminal& terminal) {
  double max_share = 0;
  for (const auto& s : results.strategies) {
    max_share = std::max(
        {max_share, results.metrics[s.path + "/keys/max"], results.metrics[s.path + "/load/max"]});
  }
  constexpr std::size_t kLabel = 9;
  constexpr std::size_t kValueWidth = 7;
  constexpr std::size_t kTaken = 2 + kLabel + 2 * (kValueWidth + 2);
  const std::size_t width =
      std::clamp<std::size_t>((std::max(terminal.width, kTaken) - kTaken) / 2, 8, 40);
  const auto cell = [&](double share, Ink ink) {
    const std::string drawn = format_horizontal_bar(share / max_share, width, terminal.utf8);
    return fmt::format("{}{:{}} {:>{}}", with_text_style(terminal, ink, drawn), "",
                       width - std::min(width, display_width(drawn)), format_percent(share),
                       kValueWidth);
  };
  std::string lines;
  for (const auto& s : results.strategies) {
    lines += format_heading(terminal, s.label);
    lines += fmt::format("  {:<{}}{:<{}}load\n", "", kLabel, "keys", width + kValueWidth + 2);
    const auto keys = node_load_bars(results.metrics.number_list(s.path + "/keys/shares"));
    const auto load = node_load_bars(results.metrics.number_list(s.path + "/load/shares"));
    for (std::size_t i = 0; i < keys.size() && i < load.size(); ++i) {
      lines += fmt::format("  {:<{}}{} {}\n", keys[i].label, kLabel, cell(keys[i].load, Ink::green),
                           cell(load[i].load, Ink::yellow));
    }
  }
  return lines;
}

Document array_metrics_as_tables(const Result& result) {
  Document doc;
  for (const CsvTable& list : metric_lists_to_csv_tables(result.metrics.json())) {
    DataTable table;
    for (const std::string& title : list.columns) {
      table.columns.push_back({title, table.columns.empty() ? Align::left : Align::right});
    }
    for (const auto& row : list.rows) table.rows.emplace_back(row.begin(), row.end());
    doc.heading(list.name).table(std::move(table), TableIn::all_but_csv);
  }
  return doc;
}

/// A value of each strategy, in ascending order: "9.09% (jump), 90.9% (modulo)". More than three
/// strategies give a range, and there are no labels if all values read the same.
template <class ValueOf>
std::string format_value_per_placement_strategy(const PlacementResults& results,
                                                NumberFormat format, const ValueOf& value_of) {
  std::vector<PlacementResults::Strategy> sorted = results.strategies;
  std::ranges::stable_sort(sorted, {}, value_of);
  std::string lowest = format(value_of(sorted.front()));
  if (lowest == format(value_of(sorted.back()))) return lowest;
  std::vector<std::string> items;
  for (const auto& s : sorted) items.push_back(format(value_of(s)) + " (" + s.label + ")");
  return items.size() > 3 ? items.front() + " to " + items.back() : join_with_commas(items);
}

/// Names the baseline that accounts for the imbalance of even the worst strategy, if one does: for
/// at least nine tenths of its excess over 1.
std::string describe_imbalance_cause(double worst, double lower_bound, double random_hash) {
  constexpr double kBalanced = 1.05;
  const auto explains = [&](double baseline) { return baseline - 1 >= 0.9 * (worst - 1); };
  if (worst < kBalanced) return {};
  if (explains(lower_bound)) {
    return "the lower bound explains the imbalance, so more vnodes or another strategy cannot help";
  }
  return explains(random_hash) ? "a random hash is as uneven, so more vnodes cannot help" : "";
}

/// The hash functions of a key file's keys: "xxh64", or "xxh64 (modulo, ring), none (range)".
std::string describe_key_hashes(const PlacementResults& results) {
  if (results.settings.value("key_file", "").empty()) return {};
  std::vector<std::string> hashes;
  std::map<std::string, std::vector<std::string>> users;
  for (const auto& s : results.strategies) {
    const std::string hash = results.metrics.text(s.path + "/hash");
    append_unique(hashes, hash);
    append_unique(users[hash], results.metrics.text(s.path + "/strategy"));
  }
  const bool only_default = hashes == std::vector<std::string>{"xxh64"};
  if (only_default) return "xxh64, which may not be your system's; --hash sets another";
  if (hashes.size() == 1) return hashes[0];
  for (std::string& hash : hashes) hash += " (" + join_with_commas(users[hash]) + ")";
  return join_with_commas(hashes);
}

/// Empty if every key was placed.
std::string describe_key_sample(const PlacementResults& results) {
  const auto value = [&](const char* name) {
    return results.metrics.value_or(std::string{"/metrics/key_sample/"} + name, 0);
  };
  if (value("sampled") == 0) return {};
  std::string text = fmt::format(
      "the {} hottest keys are exact and {} stand for the rest (--exact-keys); at 95% confidence, "
      "a node's load is ± {} of the mean, its keys ± {}",
      readable_count(value("exact")), readable_count(value("sampled")),
      format_percent(value("load_error")), format_percent(value("keys_error")));
  if (results.changes.empty()) return text;
  const double ideal = results.metrics[results.strategies[0].path + "/" +
                                       results.changes[0].metric + "/least_fraction"];
  if (!(ideal > 0)) return text;
  return fmt::format("{}, and {} of the data moved ± {}", text, format_percent(ideal),
                     format_percent(1.96 * std::sqrt(ideal * (1 - ideal) / value("sampled"))));
}

/// Vnodes are there to balance the keys, so that is what such strategies are compared by.
bool differ_only_in_vnodes(Json strategies) {
  for (Json& strategy : strategies) strategy.erase("virtual_nodes");
  return strategies.size() > 1 &&
         std::equal(strategies.begin() + 1, strategies.end(), strategies.begin());
}

/// "2 of 4 (modulo)"; empty if every strategy uses all nodes.
std::string describe_empty_nodes(const PlacementResults& results) {
  std::map<double, std::vector<std::string>, std::greater<>> labels_by_count;
  for (const auto& s : results.strategies) {
    if (const double empty = results.metrics[s.path + "/empty_nodes"]; empty > 0)
      labels_by_count[empty].push_back(s.label);
  }
  std::vector<std::string> items;
  for (const auto& [empty, labels] : labels_by_count) {
    items.push_back(fmt::format("{:.0f} of {:.0f}", empty, results.metrics["/metrics/nodes"]));
    if (labels.size() < results.strategies.size())
      items.back() += fmt::format(" ({})", fmt::join(labels, "; "));
  }
  return join_with_commas(items);
}

struct PlacementStudySetup {
  std::vector<std::string> studied;
  std::vector<std::string> assumed;

  Document header(const std::string& name) const {
    return Document{}
        .title(fmt::format("{}: {}", name, fmt::join(studied, ", ")))
        .text(assumed.empty() ? "" : "Assumed: " + join_with_commas(assumed));
  }
};

PlacementStudySetup setup_of_placement_study(const Point& point, const PlacementResults& p) {
  const JsonValue& given = *point.config.find("lab");
  std::vector<std::string> studied;
  std::vector<std::string> assumed;
  const auto assume = [&](const char* setting, const std::string& text) {
    if (given.find(setting) == nullptr) assumed.push_back(text);
  };
  const double key_count = p.metrics["/metrics/keys"];
  const std::string keys = readable_count(key_count) + (key_count == 1 ? " key" : " keys");
  if (const std::string file = p.settings.value("key_file", ""); !file.empty()) {
    studied.push_back(keys + " from " + (file == "-" ? "standard input" : file));
  } else if (const Json largest = p.settings.value("largest", Json{}); !largest.is_null()) {
    studied.push_back(keys);
    studied.push_back(fmt::format("{} on the {} largest",
                                  format_percent(largest.value("share", 0.0)),
                                  largest.value("count", std::uint64_t{1})));
    assumed.emplace_back("equal keys within both groups");
  } else {
    studied.push_back(keys);
    studied.push_back(fmt::format("Zipf {}", p.settings.value("zipf", 0.0)));
  }
  studied.push_back(format_counted_noun(p.metrics["/metrics/nodes"], "node"));
  studied.push_back(fmt::format("RF {}", p.settings.value("replicas", 1)));
  if (p.has_salted_keys()) {
    studied.push_back(format_counted_noun(p.metrics["/metrics/salted_keys"], "key") + " with " +
                      format_counted_noun(p.settings.value("salt", 1.0), "salt"));
    assume("salted_keys", "salts for keys above a fifth of a node's mean load");
  }
  for (std::size_t i = 0; i < p.strategies.size(); ++i) {
    const Json& settings = p.settings.at("strategies").at(i);
    const std::string changed = p.metrics.text(p.strategies[i].path + "/settings");
    if (settings.value("strategy", "") == "ketama" && !p.settings.value("key_file", "").empty()) {
      const std::size_t named = settings.value("server_names", Json{}).size();
      if (static_cast<double>(named) < p.metrics[p.strategies[i].path + "/add/nodes"])
        append_unique(assumed,
                      fmt::format("ketama names from server{} on (--server-names)", named + 1));
    }
    if (!settings.contains("virtual_nodes") || changed.find("virtual_nodes=") != changed.npos ||
        settings.value("tokens", "") == "equal_partitions") {
      continue;
    }
    assumed.push_back(fmt::format("{} vnodes for {}", settings.value("virtual_nodes", 0),
                                  settings.value("strategy", "")));
  }
  if (p.settings.value("remove", 0) > 0 && given.find("remove_nodes") == nullptr) {
    assume("remove_order", "the last nodes leave");
  }
  return {std::move(studied), std::move(assumed)};
}

/// The columns of a sweep's table, with the values of one strategy in one run.
std::vector<std::pair<StrategyColumn, double>> swept_placement_values(const PlacementResults& p,
                                                                      std::size_t strategy,
                                                                      bool with_salts) {
  const PlacementResults::Strategy& s = p.strategies[strategy];
  std::vector<std::pair<StrategyColumn, double>> all;
  const auto add = [&](const StrategyColumn& c) {
    all.emplace_back(c, p.metrics[s.path + c.metric]);
  };
  add({"keys", "/keys/max_over_mean", &format_as_multiple});
  add({with_salts ? "writes" : "load",
       p.has_salted_keys() ? "/salted_load/max_over_mean" : "/load/max_over_mean",
       &format_as_multiple});
  if (with_salts) add({"reads", "/load/max_over_mean", &format_as_multiple});
  if (p.has_salted_keys()) all.back().second = p.max_load_of_salted_reads(s);
  add({"add moves", "/add/keys_moved_fraction", &format_percent});
  add({"remove moves", "/remove/keys_moved_fraction", &format_percent});
  return all;
}

/// Adds a row for each strategy at one point, with the means over its `seeds`.
void add_swept_placement_rows(DataTable& table, const std::vector<TableCell>& point,
                              std::span<const PlacementResults> seeds, bool with_salts) {
  for (std::size_t s = 0; s < seeds[0].strategies.size(); ++s) {
    std::vector<TableCell>& row = table.rows.emplace_back(point);
    row.emplace_back(seeds[0].strategies[s].label);
    const auto columns = swept_placement_values(seeds[0], s, with_salts);
    for (std::size_t c = 0; c < columns.size(); ++c) {
      const StrategyColumn& column = columns[c].first;
      if (table.rows.size() == 1) table.columns.push_back({column.title, Align::right});
      Series series;
      for (const PlacementResults& p : seeds)
        series.values.push_back(swept_placement_values(p, s, with_salts)[c].second);
      const Estimate mean = mean_of(series, kDefaultAlpha);
      const double scale = column.format == &format_percent ? 100 : 1;
      row.emplace_back(column.format(mean.value) +
                       (seeds.size() > 1 ? fmt::format(" ± {:.2f}", scale * mean.within) : ""));
    }
  }
}

}  // namespace

bool is_study_result(const Result& result) {
  const Json& metrics = result.metrics.json();
  return metrics.is_object() && !metrics.contains("ops");
}

Document placement_study_header(const ConfigFile& config, const Result& result) {
  return setup_of_placement_study(config.points.front(), PlacementResults{result})
      .header(config.name);
}

Document placement_sweep_document(const ConfigFile& config, const std::vector<Result>& results) {
  const std::vector<PlacementResults> runs(results.begin(), results.end());
  const bool with_salts = std::ranges::any_of(runs, &PlacementResults::has_salted_keys);
  const std::vector<std::string> swept = config.swept_settings();
  DataTable table{.key_columns = swept.size() + 1};
  for (const std::string& title : setting_titles(swept)) table.columns.push_back({title});
  table.columns.push_back({"strategy"});
  PlacementStudySetup common = setup_of_placement_study(config.points[0], runs[0]);
  for (std::size_t i = 0; i < runs.size(); i += config.replications) {
    const PlacementStudySetup own = setup_of_placement_study(config.points[i], runs[i]);
    std::erase_if(common.studied, [&](const std::string& part) {
      return std::ranges::count(own.studied, part) == 0;
    });
    for (const std::string& part : own.assumed) append_unique(common.assumed, part);
    std::vector<TableCell> point;
    for (const std::string& setting : swept)
      point.emplace_back(setting_text(config.points[i], setting));
    add_swept_placement_rows(table, point, std::span{runs}.subspan(i, config.replications),
                             with_salts);
  }
  Document doc = common.header(config.name);
  add_study_table(doc, std::move(table));
  std::string legend = "x is the imbalance (max/mean)";
  if (with_salts) legend += "; a read goes to all salts, and counts against the unsalted mean";
  const auto is_bound = [](const PlacementResults& p) {
    return p.has_salted_keys() && !p.has_exact_salted_read_load();
  };
  if (std::ranges::any_of(runs, is_bound)) legend += " (a lower bound above 1,000 nodes)";
  if (config.replications > 1)
    legend += fmt::format("; {} seeds; ± is a 95% confidence interval", config.replications);
  const auto key_count = [](const PlacementResults& p) { return p.metrics["/metrics/keys"]; };
  return doc.note(legend)
      .value("Key hash", describe_key_hashes(runs[0]))
      .value("Sampled", describe_key_sample(*std::ranges::max_element(runs, {}, key_count)));
}

Document study_document(const Result& result) {
  const PlacementResults p{result};
  if (p.strategies.empty()) return array_metrics_as_tables(result);
  Document doc;
  add_listed_node_table(doc, p);
  add_key_partition_table(doc, p);
  if (p.changes.empty() || p.changes[0].metric != "add") {
    add_key_ownership_table(doc, p, "nodes of each key", "nodes");
  }
  for (const auto& change : p.changes) {
    if (change.metric != "reweight")
      add_key_ownership_table(doc, p, "each key, " + change.title, change.metric);
  }
  add_node_imbalance_tables(doc, p, "keys", "/keys/", Verbosity::verbose);
  add_node_imbalance_tables(doc, p, "load", "/load/");
  if (p.has_salted_keys()) add_salting_tables(doc, p);
  for (const auto& change : p.changes) add_data_movement_tables(doc, p, change);
  add_study_table(doc, lookup_cost_table(p, result), Verbosity::verbose);
  doc.chart([p](const Terminal& t) { return key_and_load_distribution_charts(p, t); },
            Verbosity::verbose);
  add_hottest_keys(doc, p);
  return doc;
}

Document study_summary(const Result& result, Verbosity level) {
  const PlacementResults p{result};
  Document doc;
  if (p.strategies.empty()) return doc;
  const auto line = [&](const std::string& label, const std::string& text) {
    if (level == Verbosity::quiet || label == "Cause") doc.value(label, text, Verbosity::quiet);
  };
  const auto value_at_path = [&p](const std::string& metric) {
    return [&p, metric](const auto& strategy) { return p.metrics[strategy.path + metric]; };
  };
  const auto imbalances = [&](const std::string& group) {
    return format_value_per_placement_strategy(p, &format_as_multiple,
                                               value_at_path(group + "/max_over_mean"));
  };
  doc.value("Key hash", describe_key_hashes(p), Verbosity::quiet)
      .value("Sampled", describe_key_sample(p), Verbosity::quiet)
      .value("Empty nodes", describe_empty_nodes(p), Verbosity::quiet);
  // Baselines and ideals are the same for all strategies.
  const auto shared = [&](const std::string& m) { return p.metrics[p.strategies[0].path + m]; };
  line("Imbalance", fmt::format("{}; random hash {}, lower bound {}", imbalances("/load"),
                                format_as_multiple(shared("/load/chance")),
                                format_as_multiple(shared("/load/best"))));
  const auto imbalance = value_at_path("/load/max_over_mean");
  line("Cause", describe_imbalance_cause(imbalance(std::ranges::max(p.strategies, {}, imbalance)),
                                         shared("/load/best"), shared("/load/chance")));
  if (p.has_salted_keys()) {
    const auto read_load = [&](const auto& s) { return p.max_load_of_salted_reads(s); };
    line("Salted writes", "imbalance " + imbalances("/salted_load"));
    line("Salted reads",
         fmt::format("read amplification {}; max load over the unsalted mean {}{}",
                     format_as_multiple(p.metrics["/metrics/reads_per_read"]),
                     p.has_exact_salted_read_load() ? "" : "at least ",
                     format_value_per_placement_strategy(p, &format_as_multiple, read_load)));
  }
  for (const auto& change : p.changes) {
    const std::string group = "/" + change.metric;
    line(change.action,
         fmt::format("data moved {}; ideal {}",
                     format_value_per_placement_strategy(
                         p, &format_percent, value_at_path(group + "/keys_moved_fraction")),
                     format_percent(shared(group + "/least_fraction"))));
    line("After " + change.metric, "imbalance " + imbalances(group));
  }
  return doc.summary(placement_verdict(result));
}

std::string placement_verdict(const Result& result) {
  const PlacementResults p{result};
  if (p.strategies.empty()) return {};
  const auto best_and_worst = [&](const std::string& metric) {
    std::vector<std::pair<double, std::string>> all;
    for (const auto& s : p.strategies) all.emplace_back(p.metrics[s.path + metric], s.label);
    return std::ranges::minmax(all);
  };
  const auto clause = [&](const std::string& metric, const char* pattern, NumberFormat format) {
    const auto [best, worst] = best_and_worst(metric);
    return fmt::format(fmt::runtime(pattern), best.second, format(best.first)) +
           (best == worst ? "" : fmt::format(", and {} {}", worst.second, format(worst.first)));
  };
  constexpr const char* kHasImbalance = "{} has an imbalance of {}";
  if (p.has_salted_keys()) {
    return fmt::format("For salted writes, {}; reads need {} the requests.",
                       clause("/salted_load/max_over_mean", kHasImbalance, &format_as_multiple),
                       format_as_multiple(p.metrics["/metrics/reads_per_read"]));
  }
  if (const Json& listed = p.metrics.json("/metrics/listed_nodes");
      !listed.empty() && p.changes.empty() && p.strategies.size() == 1) {
    const Json& top = *std::max_element(
        listed.begin(), listed.end(),
        [](const Json& a, const Json& b) { return a.at("load_share") < b.at("load_share"); });
    return fmt::format("The most loaded master is {}, with {} of the load and {} of the keys.",
                       top.value("name", ""), format_percent(top.value("load_share", 0.0)),
                       format_percent(top.value("keys", 0.0) / p.metrics["/metrics/keys"]));
  }
  if (differ_only_in_vnodes(p.settings.at("strategies"))) {
    return fmt::format(
        "On {:.0f} nodes, {}.", p.metrics["/metrics/nodes"],
        clause("/keys/max_over_mean", "{} has a key imbalance of {}", &format_as_multiple));
  }
  if (p.changes.empty()) {
    return fmt::format("On {:.0f} nodes, {}.", p.metrics["/metrics/nodes"],
                       clause("/load/max_over_mean", kHasImbalance, &format_as_multiple));
  }
  std::string verdict;
  for (const auto& change : p.changes) {
    const bool is_reweight = change.metric == "reweight";
    const std::string moved = "/" + change.metric + "/keys_moved_fraction";
    verdict += verdict.empty()
                   ? fmt::format("{} {}, {}", is_reweight ? "With" : "From", change.title,
                                 clause(moved, "{} moves {} of the data", &format_percent))
                   : fmt::format("; {} {}, {}", is_reweight ? "with" : "from", change.title,
                                 clause(moved, "{} moves {}", &format_percent));
  }
  return verdict + ".";
}

std::string study_json(const Result& result) {
  Json all = result.metrics.json();
  all["run"]["wall_s"] = result.wall_s;
  for (const auto& [name, value] : result.measured) all["run"]["measured"][name] = value;
  return json_text(all, 1) + "\n";
}

}  // namespace shardsim
