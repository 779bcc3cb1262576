#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <span>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/records/file_read.h"
#include "sim/scenario/study_tables.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/output/placement_setup.h"
#include "sim/tools/output/placement_summary.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/statistics.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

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
  std::vector<StrategyColumn> columns{
      {"data moved", "keys_moved_fraction", &format_percent},
      {change.of_one_node ? "ideal (1/n)" : "ideal", "least_fraction", &format_percent},
      {weights ? "between other nodes" : "between existing nodes",
       "moved_between_survivors_fraction", &format_percent, true},
      {"imbalance", "max_over_mean", &format_as_multiple}};
  doc.table(strategy_table(results, change.title, group, columns), TableIn::markup);
  if (change.metric == "remove") {
    columns[2].title = "between others";
    columns.push_back({"receivers", "heirs", &readable_count});
  }
  doc.blank_line().table(strategy_table(results, change.title, group, columns), TableIn::terminal,
                         change.is_shown ? Verbosity::normal : Verbosity::verbose);
  add_study_table(doc,
                  strategy_table(results, change.title, group,
                                 {{"hash space moved", "exact_moved_fraction", &format_percent},
                                  {"load moved", "load_moved_fraction", &format_percent}}),
                  Verbosity::verbose);
}

/// The nodes of each key before and after a change; nothing if there are too many keys to list.
void add_key_ownership_table(Document& doc, const PlacementResults& results, std::string title,
                             const std::string& change, TableIn formats = TableIn::all_but_csv) {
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
  doc.blank_line().table(std::move(table), formats);
}

/// The partition of each key of a short key file, under the strategies with fixed partitions.
void add_key_partition_table(Document& doc, const PlacementResults& results) {
  if (results.settings().value("key_file", "").empty()) return;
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

struct SweptColumns {
  bool with_salts{};
  bool has_range{};        ///< of the nodes' shares of the keys
  bool is_for_terminal{};  ///< it then has only `changes`
  std::vector<PlacementResults::Change> changes{};
};

/// The columns of a sweep's table, with the values of one strategy in one run.
std::vector<std::pair<StrategyColumn, double>> swept_placement_values(const PlacementResults& p,
                                                                      std::size_t strategy,
                                                                      const SweptColumns& shown) {
  const bool with_salts = shown.with_salts;
  const PlacementResults::Strategy& s = p.strategies[strategy];
  std::vector<std::pair<StrategyColumn, double>> all;
  const auto add = [&](const StrategyColumn& c) {
    all.emplace_back(c, p.metrics[s.path + c.metric]);
  };
  add({"keys", "/keys/max_over_mean", &format_as_multiple});
  if (shown.has_range) {
    add({"min", "/keys/min", &format_percent});
    add({"max", "/keys/max", &format_percent});
  }
  add({with_salts ? "writes" : "load",
       p.has_salted_keys() ? "/salted_load/max_over_mean" : "/load/max_over_mean",
       &format_as_multiple});
  if (with_salts) add({"reads", "/load/max_over_mean", &format_as_multiple});
  if (p.has_salted_keys()) all.back().second = p.max_load_of_salted_reads(s);
  const auto has = [&](const char* change) {
    return !shown.is_for_terminal ||
           std::ranges::contains(shown.changes, change, &PlacementResults::Change::metric);
  };
  if (has("add")) add({"add moves", "/add/keys_moved_fraction", &format_percent});
  if (has("remove")) add({"remove moves", "/remove/keys_moved_fraction", &format_percent});
  if (has("remove") && shown.is_for_terminal && shown.changes.size() == 1)
    add({"receivers", "/remove/heirs", &readable_count});
  return all;
}

/// Adds a row for each strategy at one point, with the means over its `seeds`.
void add_swept_placement_rows(DataTable& table, const std::vector<TableCell>& point,
                              std::span<const PlacementResults> seeds, const SweptColumns& shown) {
  for (std::size_t s = 0; s < seeds[0].strategies.size(); ++s) {
    std::vector<TableCell>& row = table.rows.emplace_back(point);
    row.emplace_back(seeds[0].strategies[s].label);
    const auto columns = swept_placement_values(seeds[0], s, shown);
    for (std::size_t c = 0; c < columns.size(); ++c) {
      const StrategyColumn& column = columns[c].first;
      if (table.rows.size() == 1) table.columns.push_back({column.title, Align::right});
      Series series;
      for (const PlacementResults& p : seeds)
        series.values.push_back(swept_placement_values(p, s, shown)[c].second);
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

Document placement_sweep_document(const ConfigFile& config, const std::vector<Result>& results) {
  const std::vector<PlacementResults> runs(results.begin(), results.end());
  const bool with_salts = std::ranges::any_of(runs, &PlacementResults::has_salted_keys);
  const std::vector<std::string> swept = config.swept_settings();
  DataTable table{.key_columns = swept.size() + 1};
  for (const std::string& title : setting_titles(swept)) table.columns.push_back({title});
  table.columns.push_back({"strategy"});
  DataTable exported = table;
  SweptColumns shown{
      .with_salts = with_salts, .has_range = config.replications == 1, .is_for_terminal = true};
  for (const PlacementResults& run : runs) {
    for (const auto& change : run.shown_changes()) {
      if (!std::ranges::contains(shown.changes, change.metric, &PlacementResults::Change::metric))
        shown.changes.push_back(change);
    }
  }
  std::vector<PlacementPoint> points;
  PlacementStudySetup common = setup_of_placement_study(config.points[0], runs[0]);
  for (std::size_t i = 0; i < runs.size(); i += config.replications) {
    const PlacementStudySetup own = setup_of_placement_study(config.points[i], runs[i]);
    std::erase_if(common.studied, [&](const std::string& part) {
      return !std::ranges::contains(own.studied, part);
    });
    for (const std::string& part : own.assumed) append_unique(common.assumed, part);
    std::vector<TableCell> point;
    std::vector<std::string> names;
    for (const std::string& setting : swept) {
      const std::string value = setting_text(config.points[i], setting);
      if (!setting.ends_with("/virtual_nodes"))
        names.push_back(exported.columns[point.size()].title + " " + value);
      point.emplace_back(value);
    }
    points.push_back({join_with_commas(names), std::span{runs}.subspan(i, config.replications)});
    add_swept_placement_rows(table, point, points.back().seeds, shown);
    add_swept_placement_rows(exported, point, points.back().seeds, {with_salts});
  }
  // The strategies' labels have the vnodes.
  const auto vnodes = std::ranges::find(swept, "/lab/virtual_nodes") - swept.begin();
  if (vnodes < std::ssize(swept)) {
    table.columns.erase(table.columns.begin() + vnodes);
    for (std::vector<TableCell>& row : table.rows) row.erase(row.begin() + vnodes);
    --table.key_columns;
  }
  Document doc = common.header(config.name);
  doc.blank_line().table(std::move(table), TableIn::terminal);
  doc.table(std::move(exported), TableIn::markup);
  std::string legend = "x is the imbalance (max/mean)";
  if (shown.has_range) legend += "; min and max are a node's share of the keys";
  if (with_salts) legend += "; a read goes to all salts, and counts against the unsalted mean";
  const auto is_bound = [](const PlacementResults& p) {
    return p.has_salted_keys() && !p.has_exact_salted_read_load();
  };
  if (std::ranges::any_of(runs, is_bound)) legend += " (a lower bound above 1,000 nodes)";
  if (config.replications > 1)
    legend += fmt::format("; {} seeds; ± is a 95% confidence interval", config.replications);
  const auto key_count = [](const PlacementResults& p) { return p.metrics["/metrics/keys"]; };
  doc.note(legend)
      .value("Key hash", describe_key_hashes(runs[0]))
      .value("Sampled", describe_key_sample(*std::ranges::max_element(runs, {}, key_count)));
  for (const FileRead& f : config.first->study()->files_read()) doc.value("Read", f.text);
  for (const PlacementPoint& point : points) {
    if (!point.name.empty()) doc.heading(point.name, Verbosity::verbose);
    doc.chart(
        [p = point.seeds[0]](const Terminal& t) { return key_and_load_distribution_charts(p, t); },
        Verbosity::verbose);
  }
  return doc.blank_line().summary(placement_verdict_over_points(points));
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
      add_key_ownership_table(doc, p, "each key, " + change.title, change.metric,
                              change.is_shown ? TableIn::all_but_csv : TableIn::markup);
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

std::string study_json(const Result& result) {
  Json all = result.metrics.json();
  all["run"]["wall_s"] = result.wall_s;
  for (const auto& [name, value] : result.measured) all["run"]["measured"][name] = value;
  return json_text(all, 1) + "\n";
}

}  // namespace shardsim
