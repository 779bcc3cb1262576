#include "sim/tools/sweep/sweep_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/metrics/metric_sink.h"
#include "sim/records/csv_text.h"
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/search/load_probe.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Writes a number as a cell of a CSV table; the cell is empty if the value is not a number.
std::string csv_number(double value) {
  if (std::isnan(value)) return {};
  return std::isinf(value) ? number_text(value) : fmt::format("{}", value);
}

/// Writes a point's value of a setting as a cell of a CSV table: a number in the base unit, without
/// the unit's name, or words.
std::string csv_value(const Point& point, const std::string& setting) {
  const JsonValue* value = value_at(point.config, setting);
  if (value == nullptr) return {};
  const std::optional<PlainNumber> number = plain_number(*value);
  return number ? csv_number(number->value) : value_text(compact(*value));
}

/// The mean of each shown metric and its uncertainty, as columns in which all runs of a point have
/// the same cells. There are no such columns if each point ran only once.
class MeansOfPoints {
 public:
  MeansOfPoints(const ConfigFile& config, std::span<const JudgedRun> runs, double false_alarm) {
    if (config.replications < 2) return;
    metrics_ = shown_metrics(config, runs);
    for (const JudgedPoint& p : judged_points(runs)) {
      std::vector<std::string>& cells = cells_[p.values];
      for (const std::string& metric : metrics_) {
        const Figure mean = mean_of(p.series(metric), false_alarm);
        cells.push_back(csv_number(mean.value));
        cells.push_back(csv_number(mean.within));
      }
    }
  }
  void add_titles(std::vector<std::string>& row) const {
    for (const std::string& m : metrics_) {
      row.push_back(dotted_name(m) + (needs_many_runs(m) ? "" : ".mean"));
      row.push_back(dotted_name(m) + ".within");
    }
  }
  void add_cells(const Selection& point, std::vector<std::string>& row) const {
    const auto found = cells_.find(point);
    const std::size_t width = row.size() + 2 * metrics_.size();
    if (found != cells_.end()) row.insert(row.end(), found->second.begin(), found->second.end());
    row.resize(width);
  }

 private:
  std::vector<std::string> metrics_;
  /// For each point: the means and uncertainties as texts.
  std::map<Selection, std::vector<std::string>> cells_;
};

}  // namespace

std::vector<std::string> main_metrics(const Numbers& numbers) {
  std::vector<std::string> names;
  for (const auto& [name, value] : numbers) {
    if (std::isnan(value)) continue;
    const std::size_t end = name.find('/', 13);
    const auto offered = numbers.find(name.substr(0, end) + "/offered");
    const bool operation =
        name.starts_with("/metrics/ops/") && offered != numbers.end() && offered->second > 0 &&
        (name.ends_with("/completed") || name.ends_with("/failed/total") ||
         name.ends_with("/throughput_per_s") || name.ends_with("/latency_us/completed/mean") ||
         name.ends_with("/latency_us/p50") || name.ends_with("/latency_us/p99") ||
         name.ends_with("/latency_us/p999"));
    const bool balance =
        (name.starts_with("/metrics/hotspot/node/") ||
         name.starts_with("/metrics/hotspot/partition/") ||
         name.starts_with("/metrics/hotspot/storage/")) &&
        (name.ends_with("/max_over_mean") || name.ends_with("/best") || name.ends_with("/chance"));
    const bool moves = name == "/metrics/rebalance/keys_moved_over_all" ||
                       name == "/metrics/rebalance/least_over_all";
    const bool compared =
        name.starts_with("/metrics/strategies/") &&
        (name.ends_with("/max_over_mean") || name.ends_with("/keys_moved_fraction"));
    const bool of_trace = value > 0 && (name == "/metrics/workload/spread_over_s" ||
                                        name == "/metrics/workload/bad_rows");
    const bool load = name == kCarried || name == "/metrics/hotspot/node/max" ||
                      name == "/metrics/requests/offered_per_s";
    if (operation || balance || load || moves || compared || of_trace) names.push_back(name);
  }
  return names;
}

std::vector<JudgedRun> judged_runs(const ConfigFile& config,
                                   const std::vector<PointOutcome>& outcomes) {
  std::vector<JudgedRun> runs;
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    const PointOutcome& o = outcomes[i];
    if (!o.ran) continue;
    const std::size_t further = std::min<std::size_t>(o.carried.size(), 1);
    runs.push_back(
        {.values = config.points[i].values,
         .numbers = o.numbers,
         .foreseen = o.foreseen,
         .carried = {o.carried.begin() + static_cast<std::ptrdiff_t>(further), o.carried.end()},
         .seed = config.points[i].seed});
  }
  return runs;
}

std::vector<std::string> compared_metrics(std::span<const Expectation> expectations,
                                          std::span<const JudgedRun> runs, std::size_t most) {
  std::vector<std::string> metrics;
  const auto add = [&](const std::string& metric) {
    const bool known = std::ranges::find(metrics, metric) != metrics.end();
    if (!known && metrics.size() < most) metrics.push_back(metric);
  };
  const bool load = std::ranges::any_of(runs, [](const JudgedRun& r) {
    const auto carried = r.numbers.find(kCarried);
    return carried != r.numbers.end() && !std::isnan(carried->second);
  });
  if (load) add(kCarried);
  for (const Expectation& e : expectations) add(e.metric);
  for (const JudgedRun& run : runs) {
    for (const std::string& m : main_metrics(run.numbers)) {
      if (m.ends_with("/latency_us/p99") || m.ends_with("/node/max_over_mean")) add(m);
    }
  }
  return metrics;
}

std::vector<std::string> shown_metrics(const ConfigFile& config, std::span<const JudgedRun> runs) {
  return config.show.empty() ? compared_metrics(config.expectations, runs) : config.show;
}

Json compared_json(std::span<const JudgedRun> runs, const std::vector<std::string>& metrics,
                   double false_alarm) {
  const std::vector<JudgedPoint> points = judged_points(runs);
  Json all = Json::array();
  for (const JudgedPoint& p : points) {
    Json values = Json::object();
    for (const auto& [pointer, value] : p.values) {
      values[pointer] = Json::parse(value, nullptr, false);
    }
    all.push_back({{"values", std::move(values)}, {"runs", p.runs.size()}});
  }
  for (const std::string& metric : metrics) {
    std::vector<Series> series;
    for (const JudgedPoint& p : points) series.push_back(p.series(metric));
    const std::vector<std::string> letters = letters_of(series, false_alarm);
    for (std::size_t i = 0; i < points.size(); ++i) {
      const Figure f = mean_of(series[i], false_alarm);
      all[i]["metrics"][metric] = {{"value", json_of_number(f.value)},
                                   {"within", json_of_number(f.within)},
                                   {"letters", letters[i]}};
      if (std::isnan(f.low)) continue;
      all[i]["metrics"][metric]["low"] = json_of_number(f.low);
      all[i]["metrics"][metric]["high"] = json_of_number(f.high);
    }
  }
  return all;
}

std::string sweep_answer(const ConfigFile& config, const SweepOutcome& sweep) {
  const std::vector<JudgedRun> runs = judged_runs(config, sweep.points);
  std::string answer = answer_matching_question(
      config_answer(config.answer, sweep.verdicts, runs, sweep.false_alarm), config.question);
  if (!config.recommends()) return answer;
  const std::string best = recommend(runs, config.demands(), sweep.false_alarm).text;
  return best + (best.empty() || answer.empty() ? "" : " ") + answer;
}

std::string index_csv(const ConfigFile& config, const SweepOutcome& sweep) {
  const std::vector<PointOutcome>& outcomes = sweep.points;
  std::vector<std::string> metrics;
  std::set<std::string> seen;
  const auto add = [&](const std::string& name) {
    if (seen.insert(name).second) metrics.push_back(name);
  };
  for (const std::string& column : config.show) add(shown_metric(column));
  for (const Expectation& e : config.expectations) add(e.metric);
  for (const PointOutcome& o : outcomes) {
    for (const std::string& name : main_metrics(o.numbers)) add(name);
  }
  std::vector<std::string> settings = config.swept_settings();
  std::erase(settings, "/seed");  // each run has its own seed, which is in another column
  const std::vector<JudgedRun> runs = judged_runs(config, outcomes);
  const MeansOfPoints means{config, runs, sweep.false_alarm};

  std::vector<std::string> row{"file"};
  for (const std::string& s : settings) row.push_back(dotted_name(s));
  for (const char* title : {"replication", "seed", "config_hash", "error"}) row.push_back(title);
  for (const std::string& m : metrics) row.push_back(dotted_name(m));
  means.add_titles(row);

  std::string text;
  const auto write_row = [&] {
    for (std::size_t i = 0; i < row.size(); ++i) text += (i > 0 ? "," : "") + csv_cell(row[i]);
    text += "\n";
  };
  write_row();
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    const Point& p = config.points[i];
    const PointOutcome& o = outcomes[i];
    row = {o.file};
    for (const std::string& setting : settings) row.push_back(csv_value(p, setting));
    row.push_back(fmt::format("{}", p.replication));
    row.push_back(fmt::format("{}", p.seed));
    row.push_back(o.config_hash);
    row.push_back(o.error);
    for (const std::string& m : metrics) {
      const auto found = o.numbers.find(m);
      row.push_back(found == o.numbers.end() ? "" : csv_number(found->second));
    }
    means.add_cells(p.values, row);
    write_row();
  }
  return text;
}

std::string sweep_json(const ConfigFile& config, const SweepOutcome& sweep,
                       const std::vector<Doubt>& doubts) {
  const std::vector<PointOutcome>& outcomes = sweep.points;
  Json points = Json::array();
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    const PointOutcome& o = outcomes[i];
    Json values = Json::object();
    for (const auto& [pointer, value] : config.points[i].values) {
      values[pointer] = Json::parse(value, nullptr, false);
    }
    Json metrics = Json::object();
    for (const std::string& m : main_metrics(o.numbers))
      metrics[m] = json_of_number(o.numbers.at(m));
    Json point = Json::object();
    point["file"] = o.file;
    point["values"] = std::move(values);
    point["replication"] = config.points[i].replication;
    point["seed"] = config.points[i].seed;
    point["config_hash"] = o.config_hash;
    if (!o.error.empty()) point["error"] = o.error;
    point["metrics"] = std::move(metrics);
    points.push_back(std::move(point));
  }
  Json judged = Json::array();
  for (const Verdict& v : sweep.verdicts) {
    Json one = Json::object();
    one["text"] = v.text;
    one["passed"] = v.passed;
    one["metric"] = v.metric;
    one["measured"] = json_of_number(v.measured);
    one["bound"] = json_of_number(v.bound);
    one["within"] = json_of_number(v.within);
    judged.push_back(std::move(one));
  }
  Json all = Json::object();
  all["name"] = config.name;
  all["question"] = config.question;
  if (!config.text.empty()) all["config"] = Json::parse(config.text, nullptr, false);
  all["set"] = config.set;
  all["points"] = std::move(points);
  const std::vector<JudgedRun> runs = judged_runs(config, outcomes);
  all["compared"] = compared_json(runs, shown_metrics(config, runs), sweep.false_alarm);
  all["expect"] = std::move(judged);
  all["doubts"] = Json::parse(doubts_json(doubts));
  all["answer"] = sweep_answer(config, sweep);
  return json_text(all, 1) + "\n";
}

}  // namespace shardsim
