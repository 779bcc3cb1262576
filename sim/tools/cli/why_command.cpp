#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <functional>
#include <nlohmann/json.hpp>
#include <ostream>
#include <span>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/metrics/run_metrics.h"
#include "sim/scenario/notable_requests.h"
#include "sim/scenario/request_trace.h"
#include "sim/scenario/run.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/diagnosis/bottleneck.h"
#include "sim/tools/diagnosis/culprit.h"
#include "sim/tools/diagnosis/trace_file.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/output/table.h"
#include "sim/tools/report/report_data.h"

namespace shardsim {

namespace {

struct WhyArguments {
  std::string config;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::uint32_t requests{10};  ///< how many of the slowest requests are shown
  /// The file for a trace of these requests; if empty, none is written.
  std::string trace_out;
  std::string out;  ///< the file for a report; empty for none
  bool json{false};
  bool quiet{false};

  void add_options(CLI::App& c) {
    add_config_argument(c, config,
                        "A config or a result file, which runs again, or a ready config's name");
    add_overrides(c, set, seed);
    c.add_option("--requests", requests, "How many to show [10]")
        ->type_name("N")
        ->check(CLI::Range(0, 1000));
    add_trace_option(c, trace_out);
    add_report_option(c, out);
    add_format_option(c);
    c.add_flag("--json", json, "Print JSON instead of a table");
    c.add_flag("-q,--quiet", quiet, "Print the reason only, and no progress");
  }
};

using Json = nlohmann::ordered_json;

struct TimeOn {
  const char* name;
  Duration LatencyParts::*part;
};
constexpr std::array<TimeOn, 6> kTimes{{{"client", &LatencyParts::client_wait},
                                        {"network", &LatencyParts::network},
                                        {"queue", &LatencyParts::queue},
                                        {"service", &LatencyParts::service},
                                        {"retries", &LatencyParts::retry},
                                        {"straggler", &LatencyParts::straggler}}};

double us(Duration d) { return seconds(d) * 1e6; }

/// A point of the config after it ran again, with its slowest requests, the main reason why they
/// were slow, and the setting that has caused it.
struct Explained {
  Selection values;
  std::span<const Operation> operations;
  Diagnosis diagnosis;
  std::optional<Culprit> culprit;
  std::vector<EndedRequest> slowest;
  Json steps{};  ///< of the slowest one; null if they are neither printed nor written
};

/// What a request waited for: its kind, by which a report colours it, and the words for it.
std::pair<const char*, std::string> wait_of(const Stretch& s) {
  const std::string node = s.node == kNoNode ? "the client" : fmt::format("node {}", s.node.value);
  switch (s.on) {
    case Stretch::On::client:
      return {"client", "waits at the client"};
    case Stretch::On::retries:
      return {"retries", "attempts that failed"};
    case Stretch::On::network:
      return {"network", "message to " + node};
    case Stretch::On::queue:
      return {"queue", "in the queue of " + node};
    case Stretch::On::service:
      return {"service", node + " works on it"};
    case Stretch::On::other:
      break;
  }
  return {"other", "waits for something else"};
}

/// What the slowest request waited for, one after the other. The scenario runs again.
Json steps_of_slowest(const Scenario& scenario, const NotableRequests& requests,
                      const Selection& values,
                      const std::function<void(const RunProgress&)>& progress) {
  const RequestTrace trace = trace_requests(scenario, requests, progress);
  const auto request = std::ranges::max_element(trace.requests, {}, [](const TracedRequest& r) {
    return r.slowest ? r.of.took() : Duration{-1};
  });
  if (request == trace.requests.end() || !request->slowest) return {};
  Json steps = Json::array();
  const Time start = request->of.request.intended_start;
  for (const Stretch& s : latency_segments(*request)) {
    const auto [on, words] = wait_of(s);
    steps.push_back({{"on", on},
                     {"words", words},
                     {"begin_us", us(s.begin - start)},
                     {"end_us", us(s.end - start)}});
  }
  if (steps.empty()) return {};
  return {{"point", selection_text(values)},
          {"operation", scenario.operations()[request->of.request.operation.index()].name},
          {"key", request->of.key},
          {"at_s", seconds(start - kStart)},
          {"steps", std::move(steps)}};
}

/// The slowest requests of these points in one table. If there are several, its last column names
/// the point.
std::string table_of(std::span<const Explained> points, const Terminal& t) {
  constexpr auto kRight = TextTable::Side::right;
  std::vector<TimeOn> times;  // the parts that took any time
  for (const TimeOn& on : kTimes) {
    const auto took = [&](const EndedRequest& r) { return r.parts.*on.part > Duration{0}; };
    const auto has = [&](const Explained& e) { return std::ranges::any_of(e.slowest, took); };
    if (std::ranges::any_of(points, has)) times.push_back(on);
  }
  std::vector<TextTable::Column> columns{{"slowest"}, {"at", kRight}, {"took", kRight}};
  for (const TimeOn& on : times) columns.push_back({on.name, kRight});
  if (points.size() > 1) columns.push_back({"point"});
  TextTable table{columns};
  for (const Explained& e : points) {
    for (const EndedRequest& slow : e.slowest) {
      std::vector<std::string> row{
          fmt::format("{} {}", e.operations[slow.request.operation.index()].name,
                      table_label(slow.key, 20, t)),
          fmt::format("{:.3f}s", seconds(slow.request.intended_start - kStart)),
          readable_us(us(slow.took()))};
      for (const TimeOn& on : times) {
        const Duration part = slow.parts.*on.part;
        row.push_back(part > Duration{0} ? readable_us(us(part)) : "0");
      }
      if (points.size() > 1) row.push_back(selection_text(e.values));
      table.row(std::move(row));
    }
  }
  return table.folded(t, 2);
}

/// What to change, and what that brought in a short run.
std::string culprit_text(const Culprit& c) {
  constexpr double kMany = 0.01;
  const std::string brought =
      c.before.failed > kMany
          ? fmt::format("{} of the requests failed instead of {}", readable_percent(c.after.failed),
                        readable_percent(c.before.failed))
          : fmt::format("the slowest 1% took {} instead of {}", readable_us(c.after.slowest_us),
                        readable_us(c.before.slowest_us));
  std::string with;
  for (const auto& [setting, value] : c.with) {
    with += fmt::format("{}{} {}", with.empty() ? ", with " : " and ", setting, value);
  }
  return fmt::format(
      "The setting to change is {}: {}{} instead of {}{}. With that, in a short run, {}.",
      c.pointer, c.instead, c.price.empty() ? "" : " (" + c.price + ")",
      c.now.empty() ? "none" : c.now, with, brought);
}

Json json_of(const Culprit& c) {
  const auto trouble = [](const Trouble& t) {
    return Json{{"slowest_us", t.slowest_us}, {"failed", t.failed}};
  };
  Json with = Json::object();
  for (const auto& [setting, value] : c.with) with[setting] = Json::parse(value);
  return {{"setting", c.pointer},
          {"now", c.now.empty() ? Json{} : Json::parse(c.now)},
          {"instead", Json::parse(c.instead)},
          {"with", std::move(with)},
          {"price", c.price},
          {"before", trouble(c.before)},
          {"after", trouble(c.after)}};
}

Json json_of(const Explained& e) {
  Json values = Json::object();
  for (const auto& [setting, value] : e.values) {
    values[setting] =
        Json::parse(value, nullptr, false).is_discarded() ? Json(value) : Json::parse(value);
  }
  Json slowest = Json::array();
  for (const EndedRequest& slow : e.slowest) {
    Json one{{"operation", e.operations[slow.request.operation.index()].name},
             {"key", slow.key},
             {"at_s", seconds(slow.request.intended_start - kStart)},
             {"latency_us", us(slow.took())}};
    for (const TimeOn& on : kTimes) one[fmt::format("{}_us", on.name)] = us(slow.parts.*on.part);
    slowest.push_back(std::move(one));
  }
  return {{"values", std::move(values)},
          {"held_back_by", name_of(e.diagnosis.what)},
          {"text", e.diagnosis.text},
          {"change", e.culprit ? json_of(*e.culprit) : Json{}},
          {"slowest", std::move(slowest)}};
}

int explain_slowest(const Session& session, const WhyArguments& a) {
  const ConfigFile config = load_config(config_meant(a.config, &session.terminal),
                                        {.set = a.set, .seed = a.seed}, session.registries);
  if (config.first->study() != nullptr) {
    throw UsageError(
        fmt::format("{}: a study has no requests that could wait for anything; only "
                    "configs with a \"system\" do",
                    config.file));
  }
  if (!a.trace_out.empty()) check_trace(config, a.trace_out);
  if (!a.out.empty()) check_writable(a.out);
  const Terminal& t = session.terminal;
  ProgressBar progress{t, a.quiet};
  std::vector<Explained> all;
  std::string traced;
  // Following the slowest request takes a second run.
  const bool draws = !a.quiet && !a.json && t.tables == TableFormat::text;
  const bool follows = draws || !a.out.empty();
  // The points of a sweep share the short runs that look for the setting.
  constexpr std::size_t kTries = 16;
  const std::size_t tries =
      std::max<std::size_t>(kTries * config.replications / config.points.size(), 3);
  for (std::size_t i = 0; i < config.points.size(); i += config.replications) {
    const std::shared_ptr<const Scenario> known = config.known_scenario(i);
    const Scenario& scenario = *known;
    NotableRequests notable = requests_to_trace(scenario, a.requests);
    const double before = static_cast<double>(i) / static_cast<double>(config.points.size());
    const double part = config.replications / static_cast<double>(config.points.size());
    const auto progress_of = [&](double runs_done) {
      return [&, runs_done](const RunProgress& p) {
        const double done = runs_done + seconds(p.simulated) / seconds(p.duration);
        progress.show(before + part * done / (follows ? 2 : 1), 0);
      };
    };
    const RunResult run =
        run_scenario(scenario, {.progress = progress_of(0), .observer = &notable});
    const RunMetrics metrics{run.metrics};
    const Diagnosis why = bottleneck_of(metrics, scenario);
    all.push_back({config.points[i].values,
                   scenario.operations(),
                   why,
                   culprit_of(config, i, why, metrics, tries),
                   {notable.slowest().begin(), notable.slowest().end()}});
    if (follows && !notable.slowest().empty()) {
      all.back().steps =
          steps_of_slowest(scenario, notable, config.points[i].values, progress_of(1));
    }
    if (!a.trace_out.empty()) {
      progress.clear();
      traced = write_trace(session, config, notable, a.trace_out, a.quiet);
    }
  }
  progress.clear();
  if (!a.out.empty()) {
    std::string answer;
    Json slowest = Json::array();
    for (const Explained& e : all) {
      answer += (answer.empty() ? "" : " ") +
                (e.values.empty() ? "" : "With " + selection_text(e.values) + ": ") +
                e.diagnosis.text;
      if (!e.steps.is_null()) slowest.push_back(e.steps);
    }
    write_atomically(a.out, report_file_of({{"name", config.name},
                                       {"question", "What did the slowest request wait for?"},
                                       {"answer", answer},
                                       {"slowest_requests", std::move(slowest)}}));
  }
  if (a.json) {
    Json points = Json::array();
    for (const Explained& e : all) points.push_back(json_of(e));
    t.out << json_text(Json{{"name", config.name}, {"points", std::move(points)}}, 1) << "\n";
    return kGood;
  }
  if (t.tables != TableFormat::text) {
    t.out << table_of(all, t);
    if (!a.quiet && !traced.empty()) t.err << traced << "\n";
    return kGood;
  }
  if (!a.quiet) t.out << inked(t, Ink::bold, config.name) << "\n";
  for (const Explained& e : all) {
    if (!e.values.empty())
      t.out << "\n" << wrapped("With " + selection_text(e.values) + ":", t.width) << "\n";
    if (!a.quiet && !e.slowest.empty()) t.out << "\n" << table_of({&e, 1}, t) << "\n";
    if (draws && !e.steps.is_null()) {
      t.out << inked(t, Ink::dim, "  the slowest, step by step") << "\n"
            << waterfall(e.steps.at("steps"), t) << "\n";
    }
    if (!a.quiet && !traced.empty()) t.out << traced << "\n";
    t.out << wrapped(e.diagnosis.text, t.width) << "\n";
    if (e.culprit) t.out << wrapped(culprit_text(*e.culprit), t.width) << "\n";
  }
  return kGood;
}

}  // namespace

constinit const Command commands::why{
    .name = "why",
    .summary = "Say what the slowest requests waited for, and which setting causes it",
    .examples = R"(Examples:
  shardsim why config.json
  shardsim why results/hot_keys/000_modulo.json --requests 30)",
    .add_options = &add_options<WhyArguments, explain_slowest>};

}  // namespace shardsim
