#include "sim/tools/runs/result_file.h"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <charconv>
#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>

#include "sim/config/explain.h"
#include "sim/config/json_text.h"
#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/metric_names.h"
#include "sim/metrics/metric_path.h"
#include "sim/scenario/version.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/summarize_run.h"
#include "sim/tools/runs/not_modeled.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

std::string cpu_model() {
  std::ifstream info{"/proc/cpuinfo"};
  for (std::string line; std::getline(info, line);) {
    const std::size_t at = line.find(": ");
    if (line.starts_with("model name") && at != line.npos) return line.substr(at + 2);
  }
  return "unknown";
}

/// The JSON Schema of a result file, except for its metrics and its expectations' numeric fields.
constexpr std::string_view kResultSchema =
    R"({
"$schema": "https://json-schema.org/draft/2020-12/schema",
"title": "A result of shardsim", "type": "object",
"required": ["shardsim", "name", "seed", "config_hash", "config", "metrics", "expect", "run"],
"additionalProperties": false,
"properties": {
  "$schema": {"type": "string"},
  "format": {"type": "integer", "minimum": 2, "description": "The file format; 2 if absent."},
  "summary": {},
  "bounds": {},
  "shardsim": {"type": "string", "description": "The shardsim version that wrote the result."},
  "model": {"type": "integer", "minimum": 1,
    "description": "The model version. Results of the same config may differ between versions."},
  "name": {"type": "string", "description": "The config's name."},
  "question": {"type": "string", "description": "The config's question."},
  "seed": {"type": "integer", "minimum": 0},
  "config_hash": {"type": "string", "pattern": "^[0-9a-f]{16}$",
    "description": "Hash of the resolved config, the model version and input files."},
  "metrics_hash": {"type": "string", "description": "Hash of the metrics' text, to detect edits."},
  "config": {"type": "object",
    "description": "The resolved config, with every setting. It can be run again."},
  "metrics": {},
  "demand": {},
  "sampling": {"type": "object", "description":
    "Present for a sampled run, whose metrics are extrapolated from short samples of time.",
    "additionalProperties": false, "properties": {
    "samples": {"type": "integer", "description": "The number of samples."},
    "simulated_s": {"type": "number",
      "description": "The simulated time in which clients sent requests."},
    "requests": {"type": "integer", "description": "Requests that were simulated and counted."},
    "error": {"type": "object", "description": "By metric: the half-width of its 95% confidence )"
    R"(interval, relative to its value; null if it cannot be estimated."}}},
  "max_throughput_per_s": {"type": "array", "items": {"type": ["number", "null"]},
    "description": "Max throughput in ops/s, if additional runs measured it: under the run's own )"
    R"(seed, then under further seeds."},
  "max_throughput": {"type": "object", "description": "What the first of max_throughput_per_s rests on.",
    "properties": {
    "basis": {"enum": ["estimate", "confirmed", "searched"]},
    "bottleneck": {"type": "string", "description": "The resource with the highest demand."},
    "burst_of": {"type": "string", "description":
      "The operation whose rare requests cause the errors that set the limit, if they do."},
    "requests_per_op": {"type": "number", "description": "Present if writes are batched."},
    "omits_events": {"type": "boolean", "description": "It is without the events and faults."},
    "p99_us_without_events": {"description": "Of the configured run; it chooses the metric."},
    "standard_error": {"type": "number", "description": "Of that demand, relative to it."},
    "demand_s": {"type": "object", "description":
      "By resource: the max and mean utilization that one request per second causes."}}},
  "expect": {"type": "array", "items": {"type": "object",
    "required": ["text", "passed", "metric", "measured", "bound"], "properties": {
    "text": {"type": "string", "description": "The measured value and the bound, in words."},
    "passed": {"type": "boolean"},
    "metric": {"type": "string", "description": "A JSON pointer into the result."}}}},
  "answer": {"type": "string", "description": "The config's answer, or else the run's summary."},
  "warnings": {"type": "array", "description": "Warnings about the config.",
    "items": {"type": "object", "required": ["setting", "text", "point"], "properties": {
    "setting": {"type": "string", "description": "A JSON pointer into the config."},
    "text": {"type": "string", "description": "The problem and a suggested fix."},
    "point": {"type": "object", "description": "The point's swept values, if any."}}}},
  "not_modeled": {"type": "array",
    "description": "The product's behaviors that matter in this run, and that the model lacks.",
    "items": {"type": "object", "required": ["product", "what", "when", "errs"], "properties": {
    "product": {"type": "string"},
    "what": {"type": "string"},
    "when": {"type": "string", "description": "The runs in which it matters."},
    "errs": {"type": "string", "description": "The direction of the error, and its effect."}}}},
  "assessment": {"type": "object",
    "description": "The harms, broken limits, warnings and omissions of a single run."},
  "given": {"type": "object",
    "description": "What the user set. With --set or --over, the rest is derived from it again.",
    "properties": {
    "settings": {"type": "object", "description": "The config with shorthands and no defaults."},
    "overrides": {"type": "array", "items": {"type": "string"},
      "description": "The settings that came from a sweep or the command line."},
    "origins": {"type": "object",
      "description": "The settings that a built-in problem assumed, and the precedence of all."}}},
  "changed_defaults": {"type": "object", "description":
    "In a migrated result: the new default of each setting that has its former default here."},
  "sharding": {"type": "object",
    "description": "The sharding plan of a config with several tables. Only --json prints it."},
  "run": {"type": "object",
    "description": "Everything that may differ between two runs of the same config.",
    "properties": {
    "wall_s": {"type": "number"},
    "events": {"type": "integer"},
    "events_per_s": {"type": "number"},
    "requests": {"type": "integer"},
    "config_folder": {"type": "string", "description":
      "The base folder of the config's file paths, relative to the result's folder."},
    "measured": {"type": "object", "description": "Wall-clock times that a study measured."},
    "setup": {"type": "object", "description": "What was simulated and assumed, in words."},
    "host": {"type": "object"}}}}})";

std::string summary_text(const ResultSummary& summary) { return json_text(summary.json(), 2); }
std::string bounds_text(const ResultSummary& summary) { return json_text(summary.bounds_json()); }

}  // namespace

std::string resolved_config(Scenario& scenario) {
  return pretty_json_text(resolved_config_json([&](Fields& f) { f.add(scenario); }));
}

JsonValue resolved_settings(Scenario& scenario, const std::string& file) {
  return parse_json(resolved_config(scenario), file);
}

Result run_point(Scenario& scenario, const RunOptions& options) {
  return result_of_run(scenario, run_scenario(scenario, options));
}

Result result_of_run(Scenario& scenario, RunResult run) {
  Result result;
  result.name = scenario.name;
  result.question = scenario.question;
  result.seed = scenario.seed;
  result.config = resolved_config(scenario);
  result.config_hash = config_hash(result.config, scenario.content_hash());
  result.metrics = RunMetrics::with_demand(std::move(run.metrics), run.demand);
  result.demand = std::move(run.demand);
  result.events = run.events;
  result.requests = run.requests;
  result.wall_s = run.wall_s;
  result.measured = std::move(run.measured);
  result.tables = std::move(run.tables);
  result.sampling = std::move(run.sampling);
  return result;
}

std::string config_hash(std::string_view resolved_config, std::string_view content_hash) {
  return hash_of_text(fmt::format("{}\n{}\n{}", kModelVersion, content_hash, resolved_config));
}

std::optional<RunError> write_result(const Result& result, const std::filesystem::path& file,
                                     const std::filesystem::path& csv, const OutputRules& rules) {
  std::optional<RunError> first;
  const auto attempt = [&first](const auto& write) {
    try {
      write();
    } catch (const RunError& e) {
      if (!first) first = e;
    }
  };
  if (!file.empty())
    attempt([&] { write_output(file, Output::result, result_text(result), rules); });
  if (!csv.empty()) attempt([&] { write_tables(csv, result.tables, rules); });
  return first;
}

std::string host_machine_json() {
  utsname system{};
  const bool known = uname(&system) == 0;
  const Json facts{{"processor", cpu_model()},
                   {"cores", std::thread::hardware_concurrency()},
                   {"system", known ? fmt::format("{} {}", system.sysname, system.release) : ""},
                   {"compiler", __VERSION__}};
  return json_text(facts);
}

std::shared_ptr<const ResultSummary> summary_of(const Result& result) {
  if (result.summary) return result.summary;
  return summarize_run({.status = RunStatus::ok,
                        .metrics = MetricValues{result.metrics},
                        .max_throughputs = result.max_throughputs,
                        .throughput = result.throughput},
                       result.config, {});
}

std::string with_summary(std::string result, const ResultSummary& summary) {
  for (const auto& [name, text] :
       {std::pair{"summary", summary_text(summary)}, {"bounds", bounds_text(summary)}}) {
    if (const std::optional<std::string_view> old = member_text(result, name))
      result.replace(static_cast<std::size_t>(old->data() - result.data()), old->size(), text);
  }
  return result;
}

std::string result_text(const Result& r) {
  const std::shared_ptr<const ResultSummary> summary = summary_of(r);
  Json verdicts = Json::array();
  for (const Verdict& v : r.expect) verdicts.push_back(verdict_json(v));
  Json max_throughputs = Json::array();
  for (const double rate : r.max_throughputs) max_throughputs.push_back(json_of_number(rate));
  const double speed = r.wall_s > 0 ? static_cast<double>(r.events) / r.wall_s : 0;
  Json run{{"wall_s", r.wall_s},
           {"events", r.events},
           {"events_per_s", std::floor(speed)},
           {"requests", r.requests},
           {"config_folder", r.config_folder},
           {"host", Json::parse(host_machine_json())}};
  std::string not_modeled;
  if (!r.setup.empty()) {
    run["setup"] = Json::parse(r.setup);
    if (const Json list = take_not_modeled(run["setup"]); !list.is_null())
      not_modeled = fmt::format("\"not_modeled\": {},\n", json_text(list));
  }
  for (const auto& [name, value] : r.measured) run["measured"][name] = json_of_number(value);
  return fmt::format(
      "{{\n\"$schema\": \"result.schema.json\",\n\"format\": {},\n{}\"shardsim\": \"{}\",\n"
      "\"model\": {},\n\"name\": {},\n"
      "\"question\": {},\n\"seed\": {},\n\"config_hash\": \"{}\",\n"
      "\"metrics_hash\": \"{}\",\n\"config\": {},\n\"metrics\": {},\n"
      "{}{}{}{}\"expect\": {},\n{}\"warnings\": {},\n{}{}{}\"run\": {}\n}}\n",
      kStoredFormat,
      summary ? fmt::format("\"summary\": {},\n\"bounds\": {},\n", summary_text(*summary),
                            bounds_text(*summary))
              : "",
      kVersion, kModelVersion, json_text(Json(r.name)), json_text(Json(r.question)), r.seed,
      r.config_hash, hash_of_text(r.metrics.text()), r.config, r.metrics.text(),
      r.demand.empty() ? "" : fmt::format("\"demand\": {},\n", r.demand),
      r.sampling.empty() ? "" : fmt::format("\"sampling\": {},\n", r.sampling),
      max_throughputs.empty()
          ? ""
          : fmt::format("\"max_throughput_per_s\": {},\n", json_text(max_throughputs)),
      r.throughput
          ? fmt::format("\"max_throughput\": {},\n", measured_throughput_json(*r.throughput))
          : "",
      json_text(verdicts),
      r.answer.empty() ? "" : fmt::format("\"answer\": {},\n", json_text(Json(r.answer))),
      warnings_json(r.warnings), not_modeled,
      r.assessment.empty() ? "" : fmt::format("\"assessment\": {},\n", r.assessment),
      r.given ? fmt::format("\"given\": {},\n", *r.given) : "", json_text(run));
}

Comparison compare_metrics(std::string_view before, std::string_view after) {
  if (before == after) return {true, "the metrics are bit-identical to the earlier result"};
  if (const auto d = first_difference(before, after)) {
    return {false, fmt::format("the metrics differ from the earlier result, first at {}: {} "
                               "before, {} now",
                               d->pointer, d->before, d->after)};
  }
  return {
      true,
      "the metrics have the same values as the earlier result, but other formatting or key names"};
}

std::string result_schema(std::string_view metrics_schema) {
  Json schema = Json::parse(kResultSchema);
  Json& members = schema["properties"];
  members["summary"] = summary_schema();
  members["bounds"] = bounds_schema();
  members["metrics"] = Json::parse(metrics_schema);
  members["demand"] =
      Json::parse(shardsim::metrics_schema([](MetricSink& sink) { describe_demand({}, sink); }));
  members["demand"]["description"] = kDemandDescription;
  for (const char* part : {"metrics", "demand"}) {
    for (const char* key : {"$schema", "$id"}) members[part].erase(key);
  }
  for (const char* key : {"measured", "bound"}) {
    members["expect"]["items"]["properties"][key] =
        Json::parse(R"({"anyOf": [{"type": ["number", "null"]}, {"const": "Infinity"}]})");
  }
  return json_text(schema, 2) + "\n";
}

}  // namespace shardsim
