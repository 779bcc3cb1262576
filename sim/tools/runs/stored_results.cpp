#include "sim/tools/runs/stored_results.h"

#include <fmt/format.h>

#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/migrate.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kSummary = "summary.json";

UsageError edited_file_error(const std::string& path, std::string_view pointer,
                             std::string_view what) {
  return UsageError(
      fmt::format("{}: was edited since shardsim wrote it: {} {}", path, pointer, what));
}

struct ValueType {
  bool (Json::*has)() const noexcept;
  const char* name;
};
constexpr ValueType kObjectType{&Json::is_object, "an object"};
constexpr ValueType kListType{&Json::is_array, "a list"};
constexpr ValueType kStringType{&Json::is_string, "a string"};
constexpr ValueType kUnsignedType{&Json::is_number_unsigned, "a whole number"};
constexpr ValueType kBoolType{&Json::is_boolean, "true or false"};

/// A member of a result or a summary that commands rely on.
struct StoredValue {
  std::string_view pointer;  ///< * matches every element or member
  ValueType type;
  bool required{};  ///< if its parent exists
};
constexpr auto kStoredValues = std::to_array<StoredValue>({
    {"/shardsim", kStringType},
    {"/model", kUnsignedType},
    {"/seed", kUnsignedType},
    {"/name", kStringType},
    {"/question", kStringType},
    {"/answer", kStringType},
    {"/config", kObjectType},
    {"/metrics", kObjectType},
    {"/demand", kObjectType},
    {"/run", kObjectType},
    {"/run/config_folder", kStringType},
    {"/changed_defaults", kObjectType},
    {"/set", kListType},
    {"/set/*", kStringType},
    {"/expect", kListType},
    {"/expect/*", kObjectType},
    {"/expect/*/text", kStringType, true},
    {"/expect/*/metric", kStringType, true},
    {"/expect/*/passed", kBoolType, true},
    {"/warnings", kListType},
    {"/warnings/*", kObjectType},
    {"/warnings/*/setting", kStringType},
    {"/warnings/*/text", kStringType},
    {"/warnings/*/point", kObjectType, true},
    {"/assessment", kObjectType},
    {"/assessment/warnings", kListType, true},
    {"/assessment/warnings/*", kObjectType},
    {"/assessment/warnings/*/setting", kStringType},
    {"/assessment/warnings/*/text", kStringType},
    {"/assessment/warnings/*/point", kObjectType, true},
    {"/not_modeled", kListType},
    {"/not_modeled/*", kObjectType},
    {"/not_modeled/*/*", kStringType},
    {"/run_length", kObjectType},
    {"/run_length/warmup_ns", kUnsignedType, true},
    {"/run_length/measured_ns", kUnsignedType, true},
    {"/run_length/budget", kUnsignedType, true},
    {"/points", kListType},
    {"/points/*", kObjectType},
    {"/points/*/file", kStringType, true},
    {"/points/*/values", kObjectType, true},
    {"/points/*/seed", kUnsignedType, true},
    {"/points/*/metrics", kObjectType, true},
    {"/compared", kListType},
    {"/compared/*", kObjectType},
    {"/compared/*/values", kObjectType, true},
    {"/compared/*/runs", kUnsignedType},
    {"/compared/*/metrics", kObjectType},
    {"/compared/*/metrics/*", kObjectType},
});

/// Throws UsageError if the value at `pattern` below `json` has the wrong type, or is required and
/// missing. `at` is the pointer of `json` in the file.
void validate_stored_json(const Json& json, const std::string& at, std::string_view pattern,
                          const StoredValue& value, const std::string& path) {
  if (pattern.empty()) {
    if ((json.*value.type.has)()) return;
    throw edited_file_error(path, at, fmt::format("must be {}", value.type.name));
  }
  const std::string step{pattern.substr(1, pattern.find('/', 1) - 1)};
  pattern.remove_prefix(step.size() + 1);
  if (pattern.empty() && value.required && !json.contains(step))
    throw edited_file_error(path, at + "/" + step, "is missing");
  for (const auto& [name, inner] : json.items()) {
    if (step != "*" && step != name) continue;
    validate_stored_json(inner, at + "/" + escape_pointer_segment(name), pattern, value, path);
  }
}

/// Tools read a result's demand like a group of its metrics.
void move_demand_into_metrics(Json& result) {
  if (!result.contains("demand") || !result.contains("metrics")) return;
  result["metrics"]["demand"] = std::move(result["demand"]);
  result.erase("demand");
}

/// Parses and validates a result file, or else the summary of a sweep.
Json parse_stored_json(const std::string& text, const std::string& path, bool is_result_file) {
  // The last argument allows comments, which configs may have.
  Json all = Json::parse(text, nullptr, false, true);
  if (all.is_discarded()) throw UsageError(path + ": is truncated or not valid JSON");
  if (is_result_file &&
      !(all.contains("config") && all.contains("metrics") && all.contains("shardsim"))) {
    throw UsageError(path + R"(: is not a result file; "shardsim run" creates one from a config)");
  }
  for (const StoredValue& value : kStoredValues)
    validate_stored_json(all, "", value.pointer, value, path);
  move_demand_into_metrics(all);
  return all;
}

void read_max_throughput(const Json& result, RunRecord& run) {
  run.throughput = measured_throughput_in(result);
  for (const Json& rate : result.value("max_throughput_per_s", Json::array()))
    run.max_throughputs.push_back(number_of_json(rate).value_or(NAN));
}

StoredResults read_result(const std::string& path) {
  StoredResults read{.path = path, .text = read_stored_json(path), .json = {}};
  protect_input_file(std::filesystem::path{path});
  Json all = parse_stored_json(read.text, path, true);
  read.metrics = {std::string{member_text(read.text, "metrics").value_or("")},
                  std::move(all["metrics"])};
  all.erase("metrics");
  read.edited =
      all.contains("metrics_hash") && all["metrics_hash"] != hash_of_text(read.metrics.text());
  RunRecord& run = read.runs.emplace_back(RunRecord{.status = RunStatus::ok, .file = path});
  run.seed = all.value("seed", std::uint64_t{0});
  run.metrics = MetricValues{read.metrics.numbers()};
  run.metrics.read_challenge(read.metrics.json());
  try {
    run.batches = read.metrics.batches();
    read_max_throughput(all, run);
  } catch (const Json::exception&) {
    throw edited_file_error(path, "/max_throughput", "is incomplete");
  } catch (const UsageError& e) {
    throw edited_file_error(path, e.problems().front().setting, e.problems().front().what);
  }
  if (!run.max_throughputs.empty()) run.metrics.set(kMaxThroughput, run.max_throughputs[0]);
  read.json = std::make_shared<Json>(std::move(all));
  return read;
}

StoredResults read_sweep(const std::filesystem::path& folder) {
  if (!is_sweep_folder(folder))
    throw UsageError(folder.string() + ": has no summary.json, so it is not a finished sweep");
  const std::string summary = folder / kSummary;
  StoredResults read{.path = folder, .text = read_stored_json(summary), .json = {}};
  read.json = std::make_shared<Json>(parse_stored_json(read.text, summary, false));
  if (!read.json->contains("points")) throw edited_file_error(summary, "/points", "is missing");
  for (const Json& point : read.json->at("points")) {
    RunRecord& run = read.runs.emplace_back(RunRecord{.status = RunStatus::ok});
    for (const auto& [setting, value] : point.at("values").items())
      run.point.emplace_back(to_json_pointer(setting), json_text(value));
    Numbers numbers;
    for (const auto& [metric, value] : point.at("metrics").items()) {
      if (const auto x = number_of_json(value)) numbers.emplace(metric, *x);
    }
    run.seed = point.at("seed").get<std::uint64_t>();
    run.metrics = MetricValues{std::move(numbers)};
    run.file = folder / point.at("file").get<std::string>();
  }
  if (read.runs.empty()) throw UsageError(summary + ": has no points");
  return read;
}

}  // namespace

StoredResults load_results(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::is_directory(path, unknown) ? read_sweep(path) : read_result(path);
}

Json result_json(const std::filesystem::path& file) {
  return parse_stored_json(read_stored_json(file), file.string(), true);
}

std::string read_result_file_json_member(const std::filesystem::path& file, std::string_view name) {
  const std::string text = migrate(file_text_or_empty(file), file);
  return is_result_json(text) ? std::string{member_text(text, name).value_or("")} : "";
}

RunRecord load_cached_run(const std::filesystem::path& file,
                          std::span<const std::string> extra_metrics) {
  std::string text = file_text_or_empty(file);
  stored_format(text, file.string());  // a later format is no damage, which a rerun would replace
  try {
    text = migrate(std::move(text), file);
    Json all = Json::parse(text);
    move_demand_into_metrics(all);
    const RunMetrics metrics{std::string{member_text(text, "metrics").value()},
                             std::move(all.at("metrics"))};
    if (all.at("metrics_hash") != hash_of_text(metrics.text())) return {};
    const Json& facts = all.at("run");
    RunRecord run{.metrics = MetricValues{metrics, extra_metrics},
                  .requests = facts.value("requests", 0.0),
                  .wall_s = facts.value("wall_s", 0.0),
                  .config_hash = all.at("config_hash").get<std::string>(),
                  .cached = true};
    read_max_throughput(all, run);
    return run;
  } catch (const std::exception&) {
    return {};
  }
}

bool is_sweep_folder(const std::filesystem::path& folder) {
  std::error_code unknown;
  return std::filesystem::exists(folder / kSummary, unknown);
}

Comparison compare_with_stored_result(const ConfigFile& config, const RunMetrics& metrics) {
  const std::string& before = *config.earlier_metrics;
  Comparison c = compare_metrics(before, metrics.text());
  if (c.same || config.earlier_model == kModelVersion) return c;
  constexpr std::size_t kMaxListed = 8;
  const Numbers earlier = parse_numeric_metrics(before);
  const Numbers now = metrics.numbers();
  std::string changes;
  std::size_t changed = 0;
  for (const std::string& metric : main_metrics(now)) {
    if (!earlier.contains(metric)) continue;
    const std::string was = readable_metric(metric, earlier.at(metric));
    const std::string is = readable_metric(metric, now.at(metric));
    if (was != is && ++changed <= kMaxListed)
      changes += fmt::format("\n  {}: {}, now {}", dotted_name(metric), was, is);
  }
  if (changed > kMaxListed) changes += fmt::format("\n  and {} more", changed - kMaxListed);
  return {true,
          fmt::format("The earlier result is from model version {}, this one from version {}, "
                      "which simulates the same config differently:{}",
                      config.earlier_model, kModelVersion,
                      changes.empty() ? "\n  " + c.text : changes)};
}

}  // namespace shardsim
