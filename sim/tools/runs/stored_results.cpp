#include "sim/tools/runs/stored_results.h"

#include <fmt/format.h>

#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/metrics/renamed_metrics.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kSummary = "summary.json";

Json parse_stored_json(const std::string& text, const std::string& path) {
  // The last argument allows comments, which configs may have.
  Json all = Json::parse(text, nullptr, false, true);
  if (all.is_discarded()) throw UsageError(fmt::format("{}: is truncated or not valid JSON", path));
  return all;
}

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
  bool required{};  ///< if its parent exists; in all released versions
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
    {"/run", kObjectType},
    {"/run/config_folder", kStringType},
    {"/set", kListType},
    {"/set/*", kStringType},
    {"/expect", kListType},
    {"/expect/*", kObjectType},
    {"/expect/*/text", kStringType, true},
    {"/expect/*/metric", kStringType, true},
    {"/expect/*/passed", kBoolType, true},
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
    {"/compared/*/metrics", kObjectType, true},
    {"/compared/*/metrics/*", kObjectType},
});

/// Throws UsageError if the value at the pointer `remaining_pointer` below `json` has the wrong
/// type, or is required and missing. `json_pointer` is the pointer of `json` in the file.
void validate_stored_json(const Json& json, const std::string& json_pointer,
                          std::string_view remaining_pointer, const StoredValue& value,
                          const std::string& path) {
  if (remaining_pointer.empty()) {
    if ((json.*value.type.has)()) return;
    throw edited_file_error(path, json_pointer, fmt::format("must be {}", value.type.name));
  }
  const std::string step{remaining_pointer.substr(1, remaining_pointer.find('/', 1) - 1)};
  remaining_pointer.remove_prefix(step.size() + 1);
  if (step == "*") {
    for (const auto& [name, inner] : json.items()) {
      validate_stored_json(inner, json_pointer + "/" + escape_pointer_segment(name),
                           remaining_pointer, value, path);
    }
  } else if (json.contains(step)) {
    validate_stored_json(json[step], json_pointer + "/" + step, remaining_pointer, value, path);
  } else if (remaining_pointer.empty() && value.required) {
    throw edited_file_error(path, json_pointer + "/" + step, "is missing");
  }
}

void validate_stored_json(const Json& all, const std::string& path) {
  for (const StoredValue& value : kStoredValues)
    validate_stored_json(all, "", value.pointer, value, path);
}

Json parse_result_json(const std::string& text, const std::string& path) {
  Json all = parse_stored_json(text, path);
  if (!all.contains("config") || !all.contains("metrics") || !all.contains("shardsim")) {
    throw UsageError(
        fmt::format("{}: is not a result file; \"shardsim run\" creates one from a config", path));
  }
  validate_stored_json(all, path);
  return all;
}

Batches read_latency_batches(const RunMetrics& metrics, const std::string& path) {
  try {
    return metrics.batches();
  } catch (const UsageError& e) {
    throw edited_file_error(path, e.problems().front().setting, e.problems().front().what);
  }
}

StoredResults read_result(const std::string& path) {
  std::string text = read_entire_file(path);
  protect_input_file(std::filesystem::path{path});
  Json all = parse_result_json(text, path);
  const RunMetrics metrics{std::string{member_text(text, "metrics").value_or("")},
                           std::move(all["metrics"])};
  all.erase("metrics");
  const std::uint64_t seed = all.value("seed", std::uint64_t{0});
  const bool edited =
      all.contains("metrics_hash") && all["metrics_hash"] != hash_of_text(metrics.text());
  return {.path = path,
          .text = std::move(text),
          .json = std::make_shared<Json>(std::move(all)),
          .metrics = metrics,
          .edited = edited,
          .runs = {{.seed = seed,
                    .status = RunStatus::ok,
                    .metrics = MetricValues{with_current_metric_names(metrics.numbers())},
                    .batches = read_latency_batches(metrics, path),
                    .file = path}}};
}

StoredResults read_sweep(const std::string& folder) {
  const std::string summary = (std::filesystem::path{folder} / kSummary).string();
  if (!is_sweep_folder(folder)) {
    throw UsageError(fmt::format("{}: has no summary.json, so it is not a finished sweep", folder));
  }
  std::string text = read_entire_file(summary);
  auto json = std::make_shared<Json>(parse_stored_json(text, summary));
  StoredResults read{.path = folder, .text = std::move(text), .json = std::move(json)};
  const Json& all = *read.json;
  validate_stored_json(all, summary);
  if (!all.contains("points")) throw edited_file_error(summary, "/points", "is missing");
  for (const Json& point : all.at("points")) {
    RunRecord& run = read.runs.emplace_back();
    Numbers numbers;
    for (const auto& [setting, value] : point.at("values").items()) {
      run.point.emplace_back(setting, json_text(value));
    }
    for (const auto& [metric, value] : point.at("metrics").items()) {
      if (const auto number = number_of_json(value)) {
        numbers.emplace(current_metric_name(metric), *number);
      }
    }
    run.seed = point.at("seed").get<std::uint64_t>();
    run.status = RunStatus::ok;
    run.metrics = MetricValues{std::move(numbers)};
    run.file = std::filesystem::path{folder} / point.at("file").get<std::string>();
  }
  if (read.runs.empty()) throw UsageError(fmt::format("{}: has no points", summary));
  return read;
}

}  // namespace

StoredResults load_results(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::is_directory(path, unknown) ? read_sweep(path) : read_result(path);
}

Json result_json(const std::filesystem::path& file) {
  return parse_result_json(read_entire_file(file), file.string());
}

std::string result_member(const std::filesystem::path& file, std::string_view name) {
  std::error_code unknown;
  if (!std::filesystem::is_regular_file(file, unknown)) return {};
  const std::string text = read_entire_file(file);
  return is_result(text) ? std::string{member_text(text, name).value_or("")} : "";
}

RunRecord load_cached_run(const std::filesystem::path& file,
                          std::span<const std::string> extra_metrics) {
  try {
    const std::string text = read_entire_file(file);
    Json all = Json::parse(text);
    const RunMetrics metrics{std::string{member_text(text, "metrics").value()},
                             std::move(all.at("metrics"))};
    if (all.at("metrics_hash") != hash_of_text(metrics.text())) return {};
    const Json& facts = all.at("run");
    RunRecord run{.metrics = MetricValues{metrics, extra_metrics},
                  .requests = facts.value("requests", 0.0),
                  .wall_s = facts.value("wall_s", 0.0),
                  .config_hash = all.at("config_hash").get<std::string>(),
                  .cached = true};
    for (const Json& rate : all.value("carried_per_s", Json::array())) {
      run.max_throughputs.push_back(number_of_json(rate).value_or(NAN));
    }
    return run;
  } catch (const std::exception&) {
    return {};
  }
}

bool is_sweep_folder(const std::filesystem::path& folder) {
  std::error_code unknown;
  return std::filesystem::exists(folder / kSummary, unknown);
}

}  // namespace shardsim
