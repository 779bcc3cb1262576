#include "sim/tools/sweep/sweep_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/tools/output/metric_text.h"
#include "sim/tools/sweep/sweep_files.h"

namespace shardsim {

namespace {

/// The texts in the column of a metric, one for each point.
std::vector<std::string> metric_cells(const std::string& metric,
                                      const std::vector<JudgedPoint>& points, double false_alarm) {
  std::vector<Series> series;
  for (const JudgedPoint& p : points) series.push_back(p.series(metric));
  const std::vector<std::string> letters = letters_of(series, false_alarm);
  // Letters tell which points differ. If all have the same figure, none are needed.
  const bool differ =
      std::ranges::any_of(series, [&](const Series& s) { return s.values != series[0].values; });
  std::size_t width = 0;
  for (const std::string& l : letters) width = differ ? std::max(width, l.size()) : 0;
  std::vector<std::string> cells;
  for (std::size_t i = 0; i < series.size(); ++i) {
    cells.push_back(
        series[i].values.empty() ? "-" : readable_figure(metric, mean_of(series[i], false_alarm)));
    if (width > 0) cells.back() += fmt::format(" {:<{}}", letters[i], width);
  }
  return cells;
}

void fill_table(const ConfigFile& config, const SweepOutcome& sweep, FinishedSweep& finished) {
  const std::vector<JudgedRun> runs = judged_runs(config, sweep.points);
  const std::vector<JudgedPoint> points = judged_points(runs);
  finished.points = points.size();
  finished.settings = config.swept_settings();
  // The names of points say all that the settings do. Those are in index.csv.
  if (std::ranges::find(finished.settings, kPointName) != finished.settings.end()) {
    finished.settings = {std::string{kPointName}};
  }
  finished.metrics = shown_metrics(config, runs);
  finished.shows = !config.show.empty();
  if (!finished.shows && config.expectations.empty()) {
    // The config does not say which metrics to show. So show those on which the answer depends, and
    // the latencies of all operations.
    finished.shows = true;
    finished.metrics = compared_metrics({}, runs, SIZE_MAX);
    const std::string decides = config.named_metrics().front();
    const bool known =
        std::ranges::any_of(runs, [&](const JudgedRun& r) { return r.numbers.contains(decides); });
    if (known && std::ranges::find(finished.metrics, decides) == finished.metrics.end()) {
      finished.metrics.insert(finished.metrics.begin(), decides);
    }
  }
  finished.titles = column_titles(finished.metrics, config.replications);
  finished.headings = column_headings(finished.metrics, config.replications);
  std::map<Selection, const Point*> configs;
  for (const Point& point : config.points) configs.emplace(point.values, &point);
  for (const JudgedPoint& point : points) {
    std::vector<std::string>& row = finished.rows.emplace_back();
    for (const std::string& setting : finished.settings) {
      const std::string value = setting_text(*configs.at(point.values), setting);
      row.push_back(value.empty() ? "-" : value);
    }
  }
  for (const std::string& metric : finished.metrics) {
    const std::vector<std::string> cells = metric_cells(metric, points, sweep.false_alarm);
    for (std::size_t i = 0; i < cells.size(); ++i) finished.rows[i].push_back(cells[i]);
  }
}

std::string certainty_of(const ConfigFile& config, const SweepOutcome& sweep) {
  if (config.points.size() < 2 || config.replications < 2) return {};
  std::string text = fmt::format(
      "Each point ran {} times, under seeds of its own: ± is a 95% interval, and points that share "
      "a letter can't be told apart.",
      config.replications);
  if (!sweep.decided && !config.replications_given) {
    text += fmt::format(" Four times the runs would halve ± (--set replications={}).",
                        4 * config.replications);
  }
  return text;
}

}  // namespace

FinishedSweep finished_sweep(const ConfigFile& config, const SweepOutcome& sweep,
                             const std::vector<Doubt>& doubts) {
  FinishedSweep finished{.name = config.name,
                         .question = config.question,
                         .certainty = certainty_of(config, sweep),
                         .verdicts = sweep.verdicts,
                         .doubts = doubts,
                         .answer = sweep_answer(config, sweep),
                         .without_effect = texts_of(config.without_effect)};
  fill_table(config, sweep, finished);
  for (const PointOutcome& o : sweep.points) {
    const auto most = [&o](std::string_view name, double before) {
      const auto found = o.numbers.find(name);
      return found == o.numbers.end() ? before : std::max(before, found->second);
    };
    finished.spread_over_s = most("/metrics/workload/spread_over_s", finished.spread_over_s);
    finished.bad_rows = most("/metrics/workload/bad_rows", finished.bad_rows);
  }
  return finished;
}

}  // namespace shardsim
