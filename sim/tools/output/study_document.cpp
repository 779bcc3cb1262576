#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/records/file_read.h"
#include "sim/scenario/study_tables.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/output/placement_setup.h"
#include "sim/tools/output/placement_summary.h"
#include "sim/tools/output/placement_sweep.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"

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

}  // namespace

bool is_study_result(const Result& result) {
  const Json& metrics = result.metrics.json();
  return metrics.is_object() && !metrics.contains("ops");
}

Document placement_sweep_document(const ConfigFile& config, const std::vector<Result>& results) {
  PlacementSweep sweep{.settings = config.swept_settings(),
                       .runs = {results.begin(), results.end()}};
  PlacementStudySetup common = setup_of_placement_study(config.points[0], sweep.runs[0]);
  for (std::size_t i = 0; i < results.size(); i += config.replications) {
    const PlacementStudySetup own = setup_of_placement_study(config.points[i], sweep.runs[i]);
    std::erase_if(common.studied, [&](const std::string& part) {
      return !std::ranges::contains(own.studied, part);
    });
    for (const std::string& part : own.assumed) append_unique(common.assumed, part);
    std::vector<std::string>& values = sweep.values.emplace_back();
    for (const std::string& setting : sweep.settings)
      values.push_back(setting_text(config.points[i], setting));
  }
  Document doc = common.header(config.name).append(sweep.table_document());
  for (const FileRead& f : config.first->study()->files_read()) doc.value("Read", f.text);
  const std::vector<PlacementPoint> points = sweep.points();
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
