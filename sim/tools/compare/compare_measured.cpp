#include "sim/tools/compare/compare_measured.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <ostream>
#include <set>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/compare/measured_chart.h"
#include "sim/tools/fit/measurements.h"
#include "sim/tools/fit/requests_log.h"
#include "sim/tools/output/table.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr double kOneLoad = 1.3;  ///< rates that differ by less are those of one load

/// A figure that was measured, perhaps several times, and what the simulator says to it.
struct FigurePair {
  const char* name;
  double measured{};
  double apart{};  ///< the largest measurement over the smallest, less 1
  double predicted{};
};

struct MeasuredPoint {
  std::string operation;
  std::optional<std::string> known_as{};  ///< its place in the result
  double rate{kNotMeasured};
  double time_s{kNotMeasured};
  std::vector<FigurePair> figures{};
  std::string lacks{};  ///< why there is no prediction
};

double number_in(const Json& metrics, const std::string& pointer) {
  const Json::json_pointer at{pointer};
  if (!metrics.contains(at)) return kNotMeasured;
  return number_of_json(metrics.at(at)).value_or(kNotMeasured);
}

/// The measurements of one operation at one load.
using Repeated = std::vector<const MeasuredSpan*>;

/// Adds a figure if it was measured. `read` takes it from a measurement.
template <class Read>
void add_figure(MeasuredPoint& point, const char* name, const Repeated& repeated, const Read& read,
                double predicted) {
  std::vector<double> all;
  for (const MeasuredSpan* s : repeated) {
    if (const double v = read(*s); !std::isnan(v)) all.push_back(v);
  }
  if (all.empty()) return;
  std::ranges::sort(all);
  point.figures.push_back({.name = name,
                           .measured = (all[(all.size() - 1) / 2] + all[all.size() / 2]) / 2,
                           .apart = all.back() / all.front() - 1,
                           .predicted = predicted});
}

class Runs {
 public:
  explicit Runs(const std::string& result) {
    for (const std::filesystem::path& file : load_results(result).files) {
      const Json json = result_json(file);
      runs_.push_back(json.at("metrics"));
      has_rate_ = json.contains("/config/workload/arrivals/rate"_json_pointer);
      if (!runs_.back().contains("ops")) {
        throw UsageError(fmt::format("{}: a study has no requests to compare", result));
      }
    }
  }

  /// The result's name for a measured operation: its own, or that of a store's reads and writes.
  /// Measured requests for several records are compared with the result's multi_get or multi_put,
  /// if its system has these operations.
  std::optional<std::string> operation(const MeasuredSpan& measured) const {
    if (measured.operation.empty()) return "requests";
    const Json& all = runs_[0].at("ops");
    if (all.contains(measured.operation)) return "ops/" + measured.operation;
    const std::string one = writes_by_name(measured.operation, false) ? "put" : "get";
    const bool many = measured.reads.records + measured.writes.records > 1.5 * measured.requests();
    const std::string several = "multi_" + one;
    if (many && all.contains(several)) return "ops/" + several;
    return all.contains(one) ? std::optional{"ops/" + one} : std::nullopt;
  }
  std::vector<std::string> operations() const {
    std::vector<std::string> names;
    for (const auto& [name, metrics] : runs_[0].at("ops").items()) {
      if (number_in(metrics, "/offered") > 0) names.push_back(name);
    }
    return names;
  }

  MeasuredPoint at_load(const Repeated& repeated, double rate) const {
    const auto name = operation(*repeated[0]);
    MeasuredPoint point{.operation = repeated[0]->operation, .known_as = name, .rate = rate};
    const Json* best = nullptr;
    double off = INFINITY;
    double closest = 0;
    for (const Json& run : runs_) {
      if (!name) break;
      const double offered = number_in(run, fmt::format("/{}/offered_per_s", *name));
      if (!(offered > 0)) continue;
      const double now = std::isnan(rate) ? 0 : std::abs(std::log(offered / rate));
      if (now >= off) continue;
      off = now;
      best = &run;
      closest = offered;
    }
    constexpr double kSame = 0.1;
    if (!name) {
      point.lacks = "the result has no such operation";
    } else if (best == nullptr) {
      point.lacks = "the result has no such requests";
    } else if (off > kSame) {
      point.lacks = fmt::format("the closest run has {}/s", readable_count(closest));
    }
    const auto predicted = [&](const std::string& metric) {
      return point.lacks.empty() ? number_in(*best, fmt::format("/{}/{}", *name, metric))
                                 : kNotMeasured;
    };
    add_latencies(point, repeated, predicted);
    add_figure(
        point, "throughput", repeated, [](const MeasuredSpan& s) { return s.done_per_s; },
        predicted("throughput_per_s"));
    return point;
  }

  /// Compares with the interval of the timeline that has the middle of the measurement.
  MeasuredPoint at_time(const MeasuredSpan& span, double first_s) const {
    const auto name = operation(span);
    MeasuredPoint point{
        .operation = span.operation, .known_as = name, .time_s = span.start_s - first_s};
    const Json& timeline = runs_[0].at("timeline");
    const double interval = timeline.at("interval_s").get<double>();
    const auto row = static_cast<std::size_t>(std::max(point.time_s / interval, 0.0));
    if (!name) {
      point.lacks = "the result has no such operation";
    } else if (row >= timeline.at("start_s").size()) {
      point.lacks = "the run has ended by then";
    }
    const auto predicted = [&](const std::string& column) {
      if (!point.lacks.empty()) return kNotMeasured;
      const std::string operation = *name == "requests" ? "" : "/" + *name;
      return number_in(timeline, fmt::format("{}/{}/{}", operation, column, row));
    };
    add_latencies(point, {&span}, [&](const std::string& metric) {
      const std::string last = metric.substr(metric.rfind('/') + 1);
      return last == "p50" || last == "p99" ? predicted(last + "_us") : kNotMeasured;
    });
    add_figure(
        point, "throughput", {&span},
        [](const MeasuredSpan& s) { return std::isnan(s.done_per_s) ? s.rate() : s.done_per_s; },
        predicted("completed") / interval);
    return point;
  }

  /// The latencies of an operation in all runs that have it, in the order of their loads.
  std::vector<MeasuredFigure::Load> curve(const std::string& name) const {
    std::vector<MeasuredFigure::Load> loads;
    for (const Json& run : runs_) {
      const auto of = [&](const char* metric) { return number_in(run, "/" + name + metric); };
      if (!(of("/offered_per_s") > 0)) continue;
      loads.push_back({of("/offered_per_s"), of("/latency_us/p50"), of("/latency_us/p99")});
    }
    std::ranges::sort(loads, {}, &MeasuredFigure::Load::rate_per_s);
    return loads;
  }

  bool one() const { return runs_.size() == 1; }
  /// Whether the load of the first run changed over time. The last interval may be a short one.
  bool load_changed() const {
    std::vector<double> offered;
    for (const Json& n : runs_[0].at("timeline").at("offered")) offered.push_back(n.get<double>());
    if (offered.size() < 3) return false;
    offered.pop_back();
    const auto [least, most] = std::ranges::minmax(offered);
    return most > kOneLoad * least;
  }
  /// Whether the config has one rate, which a sweep can change.
  bool has_rate() const { return has_rate_; }

 private:
  template <class Predicted>
  static void add_latencies(MeasuredPoint& point, const Repeated& repeated,
                            const Predicted& predicted) {
    const auto add = [&](const char* name, double MeasuredLatency::*quantile) {
      add_figure(
          point, name, repeated, [&](const MeasuredSpan& s) { return s.latency.*quantile; },
          predicted(fmt::format("latency_us/{}", name)));
    };
    add("mean", &MeasuredLatency::mean);
    add("p50", &MeasuredLatency::p50);
    add("p90", &MeasuredLatency::p90);
    add("p95", &MeasuredLatency::p95);
    add("p99", &MeasuredLatency::p99);
    add("p999", &MeasuredLatency::p999);
  }

  std::vector<Json> runs_;
  bool has_rate_{};
};

std::vector<MeasuredPoint> measured_points(const Runs& runs, std::vector<MeasuredSpan> spans) {
  std::vector<MeasuredPoint> points;
  const bool rates = std::ranges::all_of(spans, [](const MeasuredSpan& s) { return s.rate() > 0; });
  const bool times =
      std::ranges::all_of(spans, [](const MeasuredSpan& s) { return !std::isnan(s.start_s); });
  const auto [least, most] = std::ranges::minmax(spans, {}, &MeasuredSpan::rate);
  const bool one_load = rates && most.rate() < kOneLoad * least.rate();
  if (times && runs.one() && !one_load && runs.load_changed()) {
    double first = INFINITY;
    for (const MeasuredSpan& s : spans) first = std::min(first, s.start_s);
    for (const MeasuredSpan& s : spans) points.push_back(runs.at_time(s, first));
    return points;
  }
  if (std::ranges::any_of(spans, &MeasuredSpan::steady)) {
    std::erase_if(spans, [](const MeasuredSpan& s) { return !s.steady; });
  }
  std::ranges::stable_sort(spans, [&](const MeasuredSpan& a, const MeasuredSpan& b) {
    return a.operation != b.operation ? a.operation < b.operation : rates && a.rate() < b.rate();
  });
  constexpr double kSameLoad = 1.1;
  for (std::size_t i = 0; i < spans.size();) {
    Repeated repeated;
    const MeasuredSpan& first = spans[i];
    for (; i < spans.size() && spans[i].operation == first.operation &&
           (!rates || spans[i].rate() < kSameLoad * first.rate());
         ++i) {
      repeated.push_back(&spans[i]);
    }
    points.push_back(
        runs.at_load(repeated, rates ? repeated[repeated.size() / 2]->rate() : kNotMeasured));
  }
  return points;
}

/// A figure for each operation that was both measured at known loads and simulated.
std::vector<MeasuredFigure> measured_figures(const Runs& runs,
                                             const std::vector<MeasuredSpan>& spans) {
  std::vector<MeasuredFigure> figures;
  for (const MeasuredSpan& s : spans) {
    const auto name = runs.operation(s);
    if (!name || !s.steady || !(s.rate() > 0)) continue;
    const std::string operation = s.operation.empty() ? "all" : s.operation;
    auto its = std::ranges::find(figures, operation, &MeasuredFigure::operation);
    if (its == figures.end()) its = figures.insert(its, {operation, runs.curve(*name)});
    its->measured.push_back({s.rate(), s.latency.p50, s.latency.p99});
  }
  std::erase_if(figures, [](const MeasuredFigure& f) { return f.predicted.empty(); });
  return figures;
}

std::string figure_text(const char* name, double value) {
  if (std::isnan(value)) return "-";
  return name == std::string_view{"throughput"} ? readable_count(value) + "/s" : readable_us(value);
}

std::string difference_text(const FigurePair& f) {
  if (std::isnan(f.predicted) || std::isinf(f.predicted)) return "";
  return fmt::format("{:+.0f}%", 100 * (f.predicted / f.measured - 1));
}

std::string table_text(const std::vector<MeasuredPoint>& points, const Terminal& t) {
  const bool by_time = !std::isnan(points[0].time_s);
  const bool repeated = std::ranges::any_of(points, [](const MeasuredPoint& p) {
    return std::ranges::any_of(p.figures, [](const FigurePair& f) { return f.apart > 0; });
  });
  constexpr auto kRight = TextTable::Side::right;
  std::vector<TextTable::Column> columns{{"operation"},
                                         {by_time ? "from" : "requests/s", kRight},
                                         {""},
                                         {"measured", kRight},
                                         {"predicted", kRight},
                                         {"difference", kRight}};
  if (repeated) columns.push_back({"measurements differ by", kRight});
  TextTable table{columns};
  for (const MeasuredPoint& p : points) {
    bool first = t.tables == TableFormat::text;
    for (const FigurePair& f : p.figures) {
      const bool head = first || t.tables != TableFormat::text;
      first = false;
      std::vector<std::string> cells{head ? (p.operation.empty() ? "all" : p.operation) : "",
                                     !head     ? ""
                                     : by_time ? readable_seconds(p.time_s)
                                               : (std::isnan(p.rate) ? "" : readable_count(p.rate)),
                                     f.name,
                                     figure_text(f.name, f.measured),
                                     figure_text(f.name, f.predicted),
                                     difference_text(f)};
      if (repeated) cells.push_back(f.apart > 0 ? readable_percent(f.apart) : "");
      table.row(cells);
    }
  }
  return table.text(t);
}

Json points_json(const std::vector<MeasuredPoint>& points) {
  Json all = Json::array();
  for (const MeasuredPoint& p : points) {
    for (const FigurePair& f : p.figures) {
      Json row{{"operation", p.operation}};
      if (!std::isnan(p.rate)) row["rate_per_s"] = p.rate;
      if (!std::isnan(p.time_s)) row["time_s"] = p.time_s;
      const bool throughput = f.name == std::string_view{"throughput"};
      row["figure"] = std::string{f.name} + (throughput ? "_per_s" : "_us");
      row["measured"] = f.measured;
      row["measured_apart"] = f.apart;
      row["predicted"] = json_of_number(f.predicted);
      if (!p.lacks.empty()) row["lacks"] = p.lacks;
      all.push_back(std::move(row));
    }
  }
  return all;
}

/// What only one side has.
std::string without_counterpart(const Runs& runs, const std::vector<MeasuredPoint>& points) {
  std::vector<std::string> measured;
  std::set<std::string> known;
  for (const MeasuredPoint& p : points) {
    if (p.known_as) known.insert(*p.known_as);
    if (p.lacks.empty()) continue;
    const std::string where = !std::isnan(p.time_s) ? " from " + readable_seconds(p.time_s)
                              : std::isnan(p.rate)  ? ""
                                                    : " at " + readable_count(p.rate) + "/s";
    const std::string what =
        fmt::format("{}{} ({})", p.operation.empty() ? "all" : p.operation, where, p.lacks);
    if (std::ranges::find(measured, what) == measured.end()) measured.push_back(what);
  }
  std::string text;
  if (!measured.empty()) {
    text += fmt::format("Measured, but not simulated: {}.\n", fmt::join(measured, "; "));
  }
  std::vector<std::string> simulated;
  for (const std::string& name : runs.operations()) {
    if (!known.contains("requests") && !known.contains("ops/" + name)) simulated.push_back(name);
  }
  if (!simulated.empty()) {
    text += fmt::format("Simulated, but not measured: {}.\n", fmt::join(simulated, ", "));
  }
  return text;
}

/// Commands that simulate the loads which the result lacks, one for each operation.
std::string commands_for_loads(const Runs& runs, const std::vector<MeasuredPoint>& points,
                               const std::string& result) {
  if (!runs.one() || !runs.has_rate()) return {};
  std::map<std::string, std::set<double>> lacking;
  for (const MeasuredPoint& p : points) {
    if (!p.lacks.empty() && p.known_as && p.rate > 0) lacking[*p.known_as].insert(p.rate);
  }
  std::string text;
  for (const auto& [name, rates] : lacking) {
    const std::string operation = name.substr(name.rfind('/') + 1);
    std::vector<std::string> loads;
    for (const double rate : rates) loads.push_back(fmt::format("\"{}/s\"", readable_count(rate)));
    text += fmt::format(
        "  shardsim run {} --out results/{} \\\n{}"
        "    --set 'sweep={{\"grid\": {{\"/workload/arrivals/rate\": [{}]}}}}'\n",
        result, operation,
        name == operation ? ""
                          : fmt::format("    --set 'workload.mix={{\"{}\": 1}}' \\\n", operation),
        fmt::join(loads, ", "));
  }
  return text.empty() ? text : "\nTo simulate these loads, and compare with that folder:\n" + text;
}

}  // namespace

bool may_be_measured(const std::string& path) {
  std::error_code unknown;
  if (!std::filesystem::is_regular_file(path, unknown)) return false;
  std::ifstream file{path};
  char first = '{';
  return (file >> first) && first != '{' && first != '/';
}

void compare_with_measured(const Session& session, const std::string& result,
                           const std::string& measured, bool json, const std::string& out) {
  const std::vector<MeasuredSpan> spans = read_measurements({.files = {measured}, .apart = true});
  const Runs runs{result};
  const std::vector<MeasuredPoint> points = measured_points(runs, spans);
  if (std::ranges::all_of(points, [](const MeasuredPoint& p) { return p.figures.empty(); })) {
    throw UsageError(fmt::format(
        "{}: there is nothing to compare in it; add latencies, such as the columns p50_us and "
        "p99_us, or the throughput",
        measured));
  }
  const std::vector<MeasuredFigure> figures = measured_figures(runs, spans);
  if (!out.empty()) {
    if (figures.empty()) {
      throw UsageError(fmt::format(
          "--out: the figure shows latency over load, and {} has no load of an operation that {} "
          "has too; add a column of requests a second, or leave out --out",
          measured, result));
    }
    write_atomically(out,
                measured_report_file(figures, std::filesystem::path{measured}.stem().string()));
  }
  const Terminal& t = session.terminal;
  if (json) {
    t.out << json_text(points_json(points), 1) << "\n";
    return;
  }
  t.out << table_text(points, t);
  if (t.tables != TableFormat::text) return;
  for (const MeasuredFigure& figure : figures) t.out << measured_chart(figure, t);
  if (const std::string missing = without_counterpart(runs, points); !missing.empty()) {
    t.out << "\n" << wrapped(missing, t.width) << "\n" << commands_for_loads(runs, points, result);
  }
  if (!out.empty()) t.out << "\nTo draw it: shardsim report " << out << "\n";
}

}  // namespace shardsim
