#include "sim/tools/output/placement_sweep.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "sim/config/readable.h"
#include "sim/tools/output/placement_setup.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/results/statistics.h"

namespace shardsim {

namespace {

struct SweptColumn {
  const char* title;
  const char* metric;  ///< relative to a strategy's metrics
  NumberFormat format;
};

struct SweptColumns {
  bool with_salts{};
  bool has_range{};        ///< of the nodes' shares of the keys
  bool is_for_terminal{};  ///< it then has only `changes`
  std::vector<PlacementResults::Change> changes{};
};

/// The columns of a sweep's table, with the values of one strategy in one run.
std::vector<std::pair<SweptColumn, double>> swept_placement_values(const PlacementResults& p,
                                                                   std::size_t strategy,
                                                                   const SweptColumns& shown) {
  const bool with_salts = shown.with_salts;
  const PlacementResults::Strategy& s = p.strategies[strategy];
  std::vector<std::pair<SweptColumn, double>> all;
  const auto add = [&](const SweptColumn& c) { all.emplace_back(c, p.metrics[s.path + c.metric]); };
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
      const SweptColumn& column = columns[c].first;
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

std::vector<PlacementPoint> PlacementSweep::points() const {
  const std::vector<std::string> titles = setting_titles(settings);
  std::vector<PlacementPoint> all;
  for (std::size_t p = 0; p < values.size(); ++p) {
    std::vector<std::string> names;
    for (std::size_t s = 0; s < settings.size(); ++s) {
      if (!settings[s].ends_with("/virtual_nodes")) names.push_back(titles[s] + " " + values[p][s]);
    }
    all.push_back({join_with_commas(names), std::span{runs}.subspan(p * seeds(), seeds())});
  }
  return all;
}

Document PlacementSweep::table_document() const {
  const bool with_salts = std::ranges::any_of(runs, &PlacementResults::has_salted_keys);
  DataTable table{.key_columns = settings.size() + 1};
  for (const std::string& title : setting_titles(settings)) table.columns.push_back({title});
  table.columns.push_back({"strategy"});
  DataTable exported = table;
  SweptColumns shown{.with_salts = with_salts, .has_range = seeds() == 1, .is_for_terminal = true};
  for (const PlacementResults& run : runs) {
    for (const auto& change : run.shown_changes()) {
      if (!std::ranges::contains(shown.changes, change.metric, &PlacementResults::Change::metric))
        shown.changes.push_back(change);
    }
  }
  for (std::size_t p = 0; p < values.size(); ++p) {
    const std::vector<TableCell> point(values[p].begin(), values[p].end());
    const auto own = std::span{runs}.subspan(p * seeds(), seeds());
    add_swept_placement_rows(table, point, own, shown);
    add_swept_placement_rows(exported, point, own, {with_salts});
  }
  // The strategies' labels have the vnodes.
  const auto vnodes = std::ranges::find(settings, "/lab/virtual_nodes") - settings.begin();
  if (vnodes < std::ssize(settings)) {
    table.columns.erase(table.columns.begin() + vnodes);
    for (std::vector<TableCell>& row : table.rows) row.erase(row.begin() + vnodes);
    --table.key_columns;
  }
  std::string legend = "x is the imbalance (max/mean)";
  if (shown.has_range) legend += "; min and max are a node's share of the keys";
  if (with_salts) legend += "; a read goes to all salts, and counts against the unsalted mean";
  const auto is_bound = [](const PlacementResults& p) {
    return p.has_salted_keys() && !p.has_exact_salted_read_load();
  };
  if (std::ranges::any_of(runs, is_bound)) legend += " (a lower bound above 1,000 nodes)";
  if (seeds() > 1) legend += fmt::format("; {} seeds; ± is a 95% confidence interval", seeds());
  const auto key_count = [](const PlacementResults& p) { return p.metrics["/metrics/keys"]; };
  return Document{}
      .blank_line()
      .table(std::move(table), TableIn::terminal)
      .table(std::move(exported), TableIn::markup)
      .note(legend)
      .value("Key hash", describe_key_hashes(runs[0]))
      .value("Sampled", describe_key_sample(*std::ranges::max_element(runs, {}, key_count)));
}

}  // namespace shardsim
