#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <numeric>
#include <ostream>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/output/table.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/search/breakeven.h"

namespace shardsim {

namespace {

struct BreakevenArguments : SearchArguments {
  std::vector<std::string> over;  ///< "SETTING=FROM..TO"; a second one makes a map of two settings
  /// The metric to compare by; if empty, the first one in the config's `expect`.
  std::string metric;
  std::string out;  ///< the file for a report; empty for none

  BreakevenArguments() : SearchArguments(5) {}
  void add_options(CLI::App& c) {
    add_config_argument(c, config, "A config that sweeps strategies, or a ready config's name");
    c.add_option("--over", over,
                 "The setting, and from where to where to look; of two the second makes a map")
        ->required()
        ->type_name("KEY=FROM..TO")
        ->expected(1, 2)
        ->allow_extra_args(false);
    c.add_option("--metric", metric,
                 "What they are compared by [the first that the config expects something of]")
        ->type_name("NAME");
    add_overrides(c, set, seed);
    add_report_option(c, out);
    add_search_options(c, "Seeds of each strategy at each value [5]");
  }
};

using Json = nlohmann::ordered_json;

UsageError bad_range(const std::string& over) {
  return UsageError{
      fmt::format("--over: \"{}\" names no setting and two values; as in "
                  "workload.mix.scan=0.01..0.5 or clients.timeout=5ms..1s",
                  over)};
}

/// Reads --over, such as "cluster.nodes=5..100", into the options.
void read_over(const std::string& over, BreakevenOptions& options) {
  const std::size_t equals = over.find('=');
  const std::size_t dots = over.find("..", equals == std::string::npos ? 0 : equals);
  if (equals == std::string::npos || equals == 0 || dots == std::string::npos) {
    throw bad_range(over);
  }
  options.setting = over.substr(0, equals);
  if (options.setting[0] != '/') {
    std::ranges::replace(options.setting, '.', '/');
    options.setting.insert(0, "/");
  }
  const auto number = [&](const std::string& text) {
    return plain_number(option_value(text, "--over"));
  };
  const auto from = number(over.substr(equals + 1, dots - equals - 1));
  const auto to = number(over.substr(dots + 2));
  if (!from || !to || (from->time != to->time && from->value != 0)) throw bad_range(over);
  if (from->value >= to->value) {
    throw UsageError(fmt::format("--over: {:g} is not below {:g}, and there is nothing in between",
                                 from->value, to->value));
  }
  options.from = from->value;
  options.to = to->value;
  options.time = to->time;
}

/// A value of the setting as text: 5, 0.65, 12.5k, 20ms.
std::string shown(const BreakevenOptions& options, double value) {
  if (options.time) return readable_us(value * 1e6);
  return value < 10'000 ? fmt::format("{:.4g}", value) : readable_count(value);
}

std::string between(const BreakevenOptions& options, const Turn& t) {
  if (t.low >= t.high) return shown(options, t.at);
  return fmt::format("{} ({} to {})", shown(options, t.at), shown(options, t.low),
                     shown(options, t.high));
}

/// The best point at one value of the setting. `sure` is true if no other point may be as good.
struct Leader {
  std::size_t point{};
  bool sure{};
};
Leader leader_at(const Breakeven& found, std::size_t value) {
  const std::vector<Estimate>& figures = found.figures[value];
  const double sign = found.more_is_better ? -1 : 1;
  std::vector<std::size_t> order(figures.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_sort(order, {}, [&](std::size_t p) { return sign * figures[p].value; });
  const Estimate& best = figures[order[0]];
  const Estimate& next = figures[order[1]];
  return {order[0], std::abs(best.value - next.value) > best.within + next.within};
}

std::string breakeven_answer(const Breakeven& found, const BreakevenOptions& options,
                             const std::string& setting) {
  std::string metric = phrase(options.metric);
  if (metric.starts_with("the ")) metric.erase(0, 4);
  const char* best = found.more_is_better ? "highest" : "lowest";
  if (found.turns.empty()) {
    const Leader last = leader_at(found, found.figures.size() - 1);
    bool always = true;
    for (std::size_t i = 0; i < found.figures.size(); ++i) {
      const Leader there = leader_at(found, i);
      always = always && there.point == last.point && there.sure;
    }
    const std::string name = selection_text(found.points[last.point]);
    const std::string range = fmt::format("{} {} and {}", setting, shown(options, options.from),
                                          shown(options, options.to));
    return always
               ? fmt::format("{} has the {} {} everywhere between {}.", name, best, metric, range)
               : fmt::format(
                     "Nothing surely changes between {}: at its end {} has the {} {}, "
                     "and none is surely better before.",
                     range, name, best, metric);
  }
  std::string text;
  for (const Turn& t : found.turns) {
    text += text.empty() ? fmt::format("Up to {} {}, {} has the {} {}", setting,
                                       between(options, t), selection_text(t.before), best, metric)
                         : fmt::format(" up to {}", between(options, t));
    text += fmt::format("; beyond, {}", selection_text(t.after));
  }
  return text + ".";
}

std::string table_of(const Breakeven& found, const BreakevenOptions& options,
                     const std::string& setting, const Terminal& t) {
  std::vector<TextTable::Column> columns{{setting, TextTable::Side::right}};
  for (const Selection& p : found.points)
    columns.push_back({selection_text(p), TextTable::Side::right});
  TextTable table{columns};
  for (std::size_t i = 0; i < found.values.size(); ++i) {
    std::vector<std::string> row{shown(options, found.values[i])};
    for (const Estimate& f : found.figures[i]) row.push_back(readable_figure(options.metric, f));
    table.row(std::move(row));
  }
  return table.text(t, 2);
}

Json json_of(const Breakeven& found, const BreakevenOptions& options, const std::string& answer) {
  Json values = Json::array();
  for (std::size_t i = 0; i < found.values.size(); ++i) {
    Json figures = Json::array();
    for (std::size_t p = 0; p < found.points.size(); ++p) {
      const Estimate& f = found.figures[i][p];
      figures.push_back({{"name", selection_text(found.points[p])},
                         {"value", json_of_number(f.value)},
                         {"within", json_of_number(f.within)}});
    }
    values.push_back({{"at", json_of_number(found.values[i])}, {"figures", std::move(figures)}});
  }
  Json turns = Json::array();
  for (const Turn& t : found.turns) {
    turns.push_back({{"before", selection_text(t.before)},
                     {"after", selection_text(t.after)},
                     {"at", json_of_number(t.at)},
                     {"low", json_of_number(t.low)},
                     {"high", json_of_number(t.high)}});
  }
  return {{"setting", options.setting},
          {"metric", options.metric},
          {"turns", std::move(turns)},
          {"values", std::move(values)},
          {"answer", answer}};
}

/// The points of a search as those of a sweep, for a report. `at` has the values of settings that
/// were the same in the whole search.
void add_compared(const Breakeven& found, const BreakevenOptions& options, const Json& at,
                  Json& compared) {
  for (std::size_t i = 0; i < found.values.size(); ++i) {
    for (std::size_t p = 0; p < found.points.size(); ++p) {
      const Estimate& f = found.figures[i][p];
      Json values{{"/strategy", selection_text(found.points[p])}};
      values[options.setting] = Json::parse(fmt::format("{}", found.values[i]));  // 4, not 4.0
      values.update(at);
      compared.push_back({{"values", std::move(values)},
                          {"runs", options.seeds},
                          {"metrics",
                           {{options.metric,
                             {{"value", json_of_number(f.value)},
                              {"within", json_of_number(f.within)},
                              {"letters", ""}}}}}});
    }
  }
}

void write_for_report(const std::string& file, const ConfigFile& config, const std::string& answer,
                      Json compared, Json turns) {
  if (file.empty()) return;
  write_atomically(file, report_file_of({{"name", config.name},
                                         {"question", "Where does another one become the best?"},
                                         {"answer", answer},
                                         {"compared", std::move(compared)},
                                         {"turns", std::move(turns)}}));
}

/// A row of the map, which has the search along the first setting at one value of the second.
struct Row {
  double at{};
  Breakeven found;
};

/// The name of the best point at a value of the first setting, with "~" if another point may be as
/// good.
std::string best_at(const Breakeven& found, std::size_t value) {
  const Leader best = leader_at(found, value);
  return selection_text(found.points[best.point]) + (best.sure ? "" : " ~");
}

std::string map_of(const std::vector<Row>& rows, const BreakevenOptions& options,
                   const BreakevenOptions& second, const std::vector<std::string>& titles,
                   const Terminal& t) {
  std::vector<TextTable::Column> columns{
      {fmt::format("{}, by {}", titles[1], titles[0]), TextTable::Side::right}};
  for (const double value : rows[0].found.values) columns.push_back({shown(options, value)});
  columns.push_back({"turns at"});
  TextTable table{columns};
  for (const Row& row : rows) {
    std::vector<std::string> cells{shown(second, row.at)};
    for (std::size_t i = 0; i < row.found.values.size(); ++i) {
      cells.push_back(best_at(row.found, i));
    }
    std::vector<std::string> turns;
    for (const Turn& turn : row.found.turns) turns.push_back(between(options, turn));
    cells.push_back(turns.empty() ? "-" : fmt::format("{}", fmt::join(turns, ", ")));
    table.row(std::move(cells));
  }
  return table.text(t, 2);
}

std::string options_title(const BreakevenOptions& options) {
  return setting_titles(std::vector{options.setting}).front();
}

using LoadWithAll = std::function<ConfigFile(const std::vector<std::string>& set)>;

/// Searches along the first setting at each of a few values of the second.
std::vector<Row> rows_of(const LoadWithAll& load, BreakevenOptions options,
                         const BreakevenOptions& second) {
  const std::vector<double> values =
      values_along([&](const std::string& set) { return load({set}); }, second);
  const std::function<void(double)> progress = std::move(options.progress);
  std::vector<Row> rows;
  for (const double value : values) {
    const std::string fixed = setting_option(second, value);
    options.progress = [&](double share) {
      progress((static_cast<double>(rows.size()) + std::min(share, 1.0)) /
               static_cast<double>(values.size()));
    };
    rows.push_back({value, breakeven_of(
                               [&](const std::string& set) {
                                 return load({fixed, set});
                               },
                               options)});
  }
  return rows;
}

void print_map(const std::vector<Row>& rows, const BreakevenOptions& options,
               const BreakevenOptions& second, const ConfigFile& config,
               const BreakevenArguments& a, const Terminal& t) {
  const std::vector<std::string> titles{options_title(options), options_title(second)};
  const auto at = [&](const Row& row) {
    return fmt::format("With {} {}: {}", titles[1], shown(second, row.at),
                       breakeven_answer(row.found, options, titles[0]));
  };
  const std::string answer = at(rows.front()) + " " + at(rows.back());
  Json compared = Json::array();
  for (const Row& row : rows) {
    add_compared(row.found, options, {{second.setting, row.at}}, compared);
  }
  write_for_report(a.out, config, answer, std::move(compared), Json::array());
  if (a.json) {
    Json all{{"second", second.setting}, {"rows", Json::array()}, {"answer", answer}};
    for (const Row& row : rows) {
      Json one = json_of(row.found, options, breakeven_answer(row.found, options, titles[0]));
      one["second_at"] = json_of_number(row.at);
      all["rows"].push_back(std::move(one));
    }
    t.out << json_text(all, 1) << "\n";
  } else if (t.tables != TableFormat::text) {
    t.out << map_of(rows, options, second, titles, t);
  } else if (a.quiet) {
    t.out << answer << "\n";
  } else {
    t.out << inked(t, Ink::bold, config.name) << "\n"
          << wrapped("The best by " + phrase(options.metric) + ".", t.width, 2) << "\n\n"
          << map_of(rows, options, second, titles, t) << "\n"
          << wrapped("~ another one may be as good", t.width, 2) << "\n\n"
          << wrapped(answer, t.width) << "\n";
  }
}

int find_breakeven(const Session& session, const BreakevenArguments& a) {
  BreakevenOptions options{.setting = {}, .metric = {}, .seeds = a.seeds, .jobs = a.jobs};
  read_over(a.over[0], options);
  const std::string path = config_meant(a.config, &session.terminal);
  const auto load = [&](const std::vector<std::string>& more) {
    std::vector<std::string> all = a.set;
    all.insert(all.end(), more.begin(), more.end());
    return load_config(path, {.set = std::move(all), .seed = a.seed}, session.registries);
  };
  const ConfigFile config = load({});
  if (config.first->study() != nullptr) {
    throw UsageError(
        fmt::format("{}: a study compares by itself; only configs with a \"system\" "
                    "can turn",
                    config.file));
  }
  ConfigFile without_slo = config;
  without_slo.objective.clear();
  const std::vector<std::string> named = without_slo.requested_metrics();
  options.metric = !a.metric.empty() ? named_metric(a.metric)
                   : named.empty()   ? kP99
                                     : named.front();
  if (!a.out.empty()) check_writable(a.out);
  const Terminal& t = session.terminal;
  ProgressBar progress{t, a.quiet};
  options.progress = [&](double share) { progress.show(std::min(share, 1.0), 0); };
  if (a.over.size() > 1) {
    BreakevenOptions second{.setting = {}, .metric = options.metric};
    read_over(a.over[1], second);
    const std::vector<Row> rows = rows_of(load, options, second);
    progress.clear();
    print_map(rows, options, second, config, a, t);
    return kGood;
  }
  const Breakeven found =
      breakeven_of([&](const std::string& set) { return load({set}); }, options);
  progress.clear();
  const std::string title = options_title(options);
  const std::string answer = breakeven_answer(found, options, title);
  Json compared = Json::array();
  add_compared(found, options, Json::object(), compared);
  write_for_report(a.out, config, answer, std::move(compared),
                   json_of(found, options, answer).at("turns"));
  if (a.json) {
    t.out << json_text(json_of(found, options, answer), 1) << "\n";
  } else if (t.tables != TableFormat::text) {
    t.out << table_of(found, options, title, t);
  } else if (a.quiet) {
    t.out << answer << "\n";
  } else {
    t.out << inked(t, Ink::bold, config.name) << "\n"
          << wrapped("By " + phrase(options.metric) + ".", t.width, 2) << "\n\n"
          << table_of(found, options, title, t) << "\n"
          << wrapped(answer, t.width) << "\n";
  }
  return kGood;
}

}  // namespace

constinit const Command commands::breakeven{
    .name = "breakeven",
    .summary = "Find where along a setting another strategy becomes the best",
    .examples = R"(Examples:
  shardsim breakeven local_or_global --over workload.mix.tag=0.05..1 --metric hotspot.node.mean
  shardsim breakeven config.json --over cluster.nodes=5..100 --metric ops.get.p99)",
    .add_options = &add_options<BreakevenArguments, find_breakeven>};

}  // namespace shardsim
