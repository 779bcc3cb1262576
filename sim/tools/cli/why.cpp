#include "sim/tools/cli/why.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/run.h"
#include "sim/tools/cli/trace_file.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/output/demand_document.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/output/verdict_block.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/harm_lines.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/recorded_waits.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

double request_start_s(const EndedRequest& r) { return seconds(r.request.intended_start - kStart); }

/// A segment's label. Spans do not show why a message or an attempt took long, so the segment that
/// consists mostly of the request's longest wait is named after that.
std::string critical_path_label(const LatencySegment& segment, const Wait& longest) {
  using On = LatencySegment::On;
  const Duration overlap =
      std::min(segment.end, longest.end) - std::max(segment.begin, longest.begin);
  if (segment.on == On::queue || segment.on == On::service ||
      2 * overlap <= segment.end - segment.begin)
    return latency_segment_label(segment);
  return (segment.on == On::retries ? "retries: " : "waiting: ") + wait_label(longest);
}

/// The critical path of a request, for format_waterfall_chart() and for reports.
Json critical_path_json(const TracedRequest& request) {
  // In the order of LatencySegment::On; a report colors the steps by these.
  constexpr std::array kKinds{"client", "retries", "network", "queue", "service", "other"};
  const Time start = request.of.request.intended_start;
  Json steps = Json::array();
  for (const LatencySegment& s : latency_segments(request)) {
    steps.push_back({{"on", kKinds[static_cast<std::size_t>(s.on)]},
                     {"words", critical_path_label(s, request.of.longest_wait)},
                     {"begin_us", seconds(s.begin - start) * 1e6},
                     {"end_us", seconds(s.end - start) * 1e6}});
  }
  return steps;
}

/// A table of the slowest requests of these sweep points. Latency components that are always 0 have
/// no column.
DataTable slowest_requests_table(std::span<const PointDiagnosis> points) {
  DataTable table{
      {{"slowest"}, {"at", Align::right, "at_s"}, {"latency", Align::right, "latency_us"}}};
  std::vector<Duration LatencyParts::*> parts;
  for (const auto& column : kLatencyColumns) {
    const auto has_part = [&](const PointDiagnosis& p) {
      return std::ranges::any_of(p.requests.slowest_requests(),
                                 [&](auto& r) { return r.parts.*column.second > Duration{0}; });
    };
    if (std::ranges::none_of(points, has_part)) continue;
    table.columns.push_back({column.first, Align::right, fmt::format("{}_us", column.first)});
    parts.push_back(column.second);
  }
  if (points.size() > 1) table.columns.push_back({"point"});
  const auto cell = [](Duration d) { return NumberCell{kP99, {.value = microseconds(d)}}; };
  for (const PointDiagnosis& p : points) {
    for (const EndedRequest& r : p.requests.slowest_requests()) {
      std::vector<TableCell> row{
          fmt::format("{} {}", p.operations[r.request.operation.index()].name, r.key),
          NumberCell{.value = {request_start_s(r)},
                     .text = fmt::format("{:.3f}s", request_start_s(r))},
          cell(r.latency())};
      for (const auto part : parts) {
        row.push_back(r.parts.*part > Duration{0} ? TableCell{cell(r.parts.*part)} : "0");
      }
      if (points.size() > 1) row.emplace_back(selection_text(p.values));
      table.rows.push_back(std::move(row));
    }
  }
  return table;
}

Document root_cause_document(const Culprit& culprit, Bottleneck bottleneck) {
  std::string change =
      fmt::format("{} from {} to {}", culprit.pointer, culprit.now_label, culprit.instead_label);
  for (const auto& [setting, value] : culprit.with)
    change += fmt::format(", {} to {}", setting, value);
  const auto effect = [&](const char* label, const char* unit, double Symptoms::* what) {
    return fmt::format("{} from about {} to {}", label, format_value(unit, culprit.before.*what),
                       format_value(unit, culprit.after.*what));
  };
  std::string text = effect("mean latency of the slowest 1%", kP99, &Symptoms::slowest_us);
  if (bottleneck == Bottleneck::consumer) {
    text = effect("consumer utilization", kMaxCpu, &Symptoms::consumer);
  } else if (culprit.before.has_high_error_rate()) {
    text = effect("errors", kErrorRate, &Symptoms::failed);
  }
  if (culprit.before.recovery_s > 0) {
    text += fmt::format("; recovery from {} to {}",
                        format_value(kRecoveryTime, culprit.before.recovery_s),
                        format_value(kRecoveryTime, culprit.after.recovery_s));
  }
  Document doc;
  doc.value("Change", change, Verbosity::quiet).value("Effect", text, Verbosity::quiet);
  return doc.value("Drawback", culprit.price, Verbosity::quiet);
}

Json root_cause_json(const Culprit& culprit) {
  const auto symptoms = [](const Symptoms& s) {
    return Json{{"slowest_us", s.slowest_us},
                {"failed", s.failed},
                {"consumer", s.consumer},
                {"recovery_s", json_of_number(s.recovery_s)}};
  };
  return {{"setting", culprit.pointer},
          {"now", culprit.now.empty() ? Json{} : Json::parse(culprit.now)},
          {"instead", Json::parse(culprit.instead)},
          {"with", selection_json(culprit.with)},
          {"price", culprit.price},
          {"before", symptoms(culprit.before)},
          {"after", symptoms(culprit.after)}};
}

/// As in a scorecard: the first challenge that a design fails under any seed, or else the
/// challenge and seed with the least headroom.
std::size_t point_of_limiting_challenge(const ConfigFile& config, std::size_t first,
                                        Runner& runner) {
  std::size_t limiting = first;
  double peak = 0;
  for (std::size_t i = first; i < first + runs_per_design(config); ++i) {
    RunRecord record;
    runner.for_each(1, [&](std::size_t, const RunOptions& options) {
      record = simulate(config.scenario(i), options);
    });
    const ScorecardCell cell = judge_challenge_run(record);
    if (!cell.holds()) return i;
    if (cell.demand() > peak) limiting = i;
    peak = std::max(peak, cell.demand());
  }
  return limiting;
}

/// Whether the design holds in its challenge, and why not; empty without one.
std::string describe_diagnosed_challenge(const ConfigFile& config, const PointDiagnosis& point) {
  if (point.metrics.challenge() == nullptr) return {};
  const RunRecord run{.status = RunStatus::ok, .metrics = point.metrics};
  const ScorecardCell cell = judge_challenge_run(run);
  std::string name = fmt::format("\"{}\"", point.metrics.challenge()->name);
  if (config.replications > 1) name += fmt::format(" under seed {}", point.scenario->seed);
  return cell.holds() ? fmt::format("holds in {}, with {}", name, peak_resource_text(cell.needs))
                      : fmt::format("fails {}: {}", name, cell.reason);
}

}  // namespace

std::vector<PointDiagnosis> run_and_diagnose_sweep_points(const ConfigFile& config,
                                                          const WhyOptions& options) {
  if (config.first->study() != nullptr) {
    throw UsageError(config.file + ": a study has no requests to diagnose; why needs a \"system\"");
  }
  // Total number of trial runs, over all sweep points, in the search for the setting to change.
  constexpr std::size_t kMaxShortRuns = 16;
  const std::size_t count = config.points.size() / runs_per_design(config);
  const std::size_t short_runs = std::max<std::size_t>(kMaxShortRuns / count, 3);
  Runner runner{
      {.progress = adapt_fraction_done_callback(options.progress), .progress_within_runs = true}};
  const std::size_t surveyed =
      config.first->challenge.on && runs_per_design(config) > 1 ? runs_per_design(config) : 0;
  runner.plan_runs(static_cast<double>(count * (surveyed + (options.trace_slowest ? 2 : 1))));
  // One run at a time, because the trial runs of each point already use all cores.
  std::vector<PointDiagnosis> points;
  for (std::size_t first = 0; first < config.points.size(); first += runs_per_design(config)) {
    const std::size_t i = surveyed > 0 ? point_of_limiting_challenge(config, first, runner) : first;
    const auto scenario = std::make_shared<Scenario>(config.scenario(i));
    NotableRequests requests = requests_to_trace(*scenario, options.requests);
    RunMetrics metrics;
    runner.for_each(1, [&](std::size_t, const RunOptions& run) {
      metrics = run_point(*scenario, {.progress = run.progress, .observer = &requests}).metrics;
    });
    const Diagnosis why = bottleneck_of(metrics, *scenario);
    points.push_back({config.points[i].values, scenario->operations(), MetricValues{metrics}, why,
                      find_culprit_setting(config, i, why, metrics, short_runs), requests});
    points.back().scenario = scenario;
    if (!options.trace_slowest || requests.slowest_requests().empty()) continue;
    runner.for_each(1, [&](std::size_t, const RunOptions& run) {
      std::optional<TracedRequest>& slowest = points.back().slowest;
      for (const TracedRequest& r : trace_requests(*scenario, requests, run.progress).requests) {
        if (r.slowest && r.of.latency() > (slowest ? slowest->of.latency() : Duration{0}))
          slowest = r;
      }
    });
  }
  return points;
}

std::shared_ptr<const Assessment> assess_diagnosed_runs(const ConfigFile& config,
                                                        std::span<const PointDiagnosis> points) {
  std::vector<RunRecord> runs;
  for (const PointDiagnosis& p : points) {
    runs.push_back({.point = p.values, .status = RunStatus::ok, .metrics = p.metrics});
    runs.back().metrics.keep_only(flag_metrics());
  }
  return assess_search(config, std::move(runs), {});
}

Document diagnosis_document(const ConfigFile& config, std::span<const PointDiagnosis> points,
                            const Assessment& assessment, const std::string& trace_line) {
  Document doc = scenario_setup_summary(config, points.front().metrics);
  doc.append(warnings_document(assessment.warnings))
      .table(slowest_requests_table(points), TableIn::exports);
  if (config.challenges.size() > 1) {
    doc.summary(
        "Each design is shown in the first challenge that it fails, or else in that with the least "
        "headroom; --challenge chooses another");
  }
  for (const PointDiagnosis& p : points) {
    doc.blank_line().title(p.values.empty() ? "" : "With " + selection_text(p.values),
                           Verbosity::quiet);
    if (!p.requests.slowest_requests().empty())
      doc.table(slowest_requests_table({&p, 1}), TableIn::terminal);
    if (p.slowest) {
      doc.blank_line().note("Critical path of the slowest request");
      doc.chart([steps = critical_path_json(*p.slowest)](auto& t) {
        return format_waterfall_chart(steps, t);
      });
    }
    doc.blank_line().verbatim(trace_line).blank_line();
    const std::string challenge = describe_diagnosed_challenge(config, p);
    doc.value("Challenge", challenge, Verbosity::quiet);
    doc.value("Bottleneck", p.diagnosis.cause, Verbosity::quiet);
    for (const Diagnosis& other : p.diagnosis.others)
      doc.value("Also", other.cause, Verbosity::quiet);
    doc.value("Diagnosis", p.diagnosis.details, Verbosity::quiet);
    if (p.metrics.needs().highest_load().demand > 1)
      doc.value("Demand",
                fmt::format("{}; imbalance {}", excess_demand_clause(p.metrics.needs()),
                            imbalance_text(p.metrics)),
                Verbosity::quiet);
    const std::size_t design = assessment.ranking.index_of(p.values);
    for (const std::string& line : harm_lines_of_design(assessment.ranking, design))
      add_supporting_line(doc, line);
    if (p.culprit) doc.append(root_cause_document(*p.culprit, p.diagnosis.what));
    if (p.culprit && !challenge.empty())
      doc.value("Not tested", "whether the design then holds in every challenge", Verbosity::quiet);
  }
  return doc;
}

Json why_json(const ConfigFile& config, std::span<const PointDiagnosis> points,
              const Assessment& assessment) {
  Json all = Json::array();
  for (const PointDiagnosis& p : points) {
    Json slowest = Json::array();
    for (const EndedRequest& r : p.requests.slowest_requests()) {
      slowest.push_back({{"operation", p.operations[r.request.operation.index()].name},
                         {"key", r.key},
                         {"at_s", request_start_s(r)},
                         {"latency_us", seconds(r.latency()) * 1e6},
                         {"waited_for", name_of(r.longest_wait.cause)}});
      for (const auto& [name, part] : kLatencyColumns) {
        slowest.back()[fmt::format("{}_us", name)] = seconds(r.parts.*part) * 1e6;
      }
    }
    Json also = Json::array();
    for (const Diagnosis& other : p.diagnosis.others)
      also.push_back({{"held_back_by", name_of(other.what)}, {"cause", other.cause}});
    all.push_back({{"values", selection_json(p.values)},
                   {"held_back_by", name_of(p.diagnosis.what)},
                   {"cause", p.diagnosis.cause},
                   {"node", p.diagnosis.node ? Json(*p.diagnosis.node) : Json{}},
                   {"text", p.diagnosis.text},
                   {"change", p.culprit ? root_cause_json(*p.culprit) : Json{}},
                   {"slowest", std::move(slowest)},
                   {"also", std::move(also)}});
    if (const std::string challenge = describe_diagnosed_challenge(config, p); !challenge.empty())
      all.back()["challenge"] = challenge;
  }
  return {
      {"name", config.name}, {"points", std::move(all)}, {"assessment", caveats_json(assessment)}};
}

Json diagnosis_report(const ConfigFile& config, std::span<const PointDiagnosis> points,
                      const Assessment& assessment) {
  std::vector<std::string> answers;
  Json slowest = Json::array();
  for (const PointDiagnosis& p : points) {
    const std::string point = selection_text(p.values);
    answers.push_back((p.values.empty() ? "" : "With " + point + ": ") + p.diagnosis.text);
    if (const std::string challenge = describe_diagnosed_challenge(config, p); !challenge.empty())
      answers.push_back("It " + challenge);
    if (!p.slowest) continue;
    const EndedRequest& r = p.slowest->of;
    slowest.push_back({{"point", point},
                       {"operation", p.operations[r.request.operation.index()].name},
                       {"key", r.key},
                       {"at_s", request_start_s(r)},
                       {"steps", critical_path_json(*p.slowest)}});
  }
  return {{"name", config.name},
          {"question", "What did the slowest request wait for?"},
          {"answer", as_sentences(answers)},
          {"facts", harm_lines(assessment.ranking, DesignNames{assessment.ranking})},
          {"assessment", caveats_json(assessment)},
          {"slowest_requests", std::move(slowest)}};
}

}  // namespace shardsim
