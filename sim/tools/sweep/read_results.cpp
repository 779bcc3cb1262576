#include "sim/tools/sweep/read_results.h"

#include <fmt/core.h>

#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/metrics/renamed_metrics.h"
#include "sim/tools/config/result.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kSummary = "summary.json";

Json json_of(const std::string& text, const std::string& path) {
  // The last argument allows comments, which configs may have.
  Json all = Json::parse(text, nullptr, false, true);
  if (all.is_discarded()) throw UsageError(fmt::format("{}: is no whole JSON file", path));
  return all;
}

Json json_of_result(const std::string& text, const std::string& path) {
  Json all = json_of(text, path);
  if (!all.contains("config") || !all.contains("metrics") || !all.contains("shardsim")) {
    throw UsageError(fmt::format(
        "{}: is no result; \"shardsim run\" makes one of a config, a file or a folder", path));
  }
  const auto check = [&](const char* member, bool good, const char* right) {
    if (good) return;
    throw UsageError(
        fmt::format("{}: was edited since shardsim wrote it: /{} must be {}", path, member, right));
  };
  check("config", all["config"].is_object(), "an object");
  check("metrics", all["metrics"].is_object(), "an object");
  check("shardsim", all["shardsim"].is_string(), "a string");
  for (const char* number : {"model", "seed"}) {
    check(number, !all.contains(number) || all[number].is_number_unsigned(), "a whole number");
  }
  return all;
}

/// The error for a file in which a value is missing or of another type.
UsageError was_edited(const std::string& path, const nlohmann::json::exception& found) {
  const std::string_view words{found.what()};  // they begin with "[json.exception…] "
  return UsageError(fmt::format("{}: was edited since shardsim wrote it: {}", path,
                                words.substr(words.find("] ") + 2)));
}

Batches batches_in_file(const RunMetrics& metrics, const std::string& path) {
  try {
    return metrics.batches();
  } catch (const UsageError& e) {
    const Problem& p = e.problems().front();
    throw UsageError(
        fmt::format("{}: was edited since shardsim wrote it: {} {}", path, p.setting, p.what));
  }
}

ReadResults read_result(const std::string& path) {
  std::string text = read_whole(path);
  mark_as_read(std::filesystem::path{path});
  Json all = json_of_result(text, path);
  const RunMetrics metrics{std::string{member_text(text, "metrics").value_or("")},
                           std::move(all["metrics"])};
  all.erase("metrics");
  const std::uint64_t seed = all.value("seed", std::uint64_t{0});
  const bool edited =
      all.contains("metrics_hash") && all["metrics_hash"] != hash_of_text(metrics.text());
  return {.path = path,
          .told = std::move(text),
          .json = std::make_shared<Json>(std::move(all)),
          .metrics = metrics,
          .edited = edited,
          .files = {path},
          .runs = {{.values = {},
                    .numbers = with_present_names(metrics.numbers()),
                    .batches = batches_in_file(metrics, path),
                    .seed = seed}},
          .seeds = {seed}};
}

ReadResults read_sweep(const std::string& folder) {
  const std::string summary = (std::filesystem::path{folder} / kSummary).string();
  if (!is_sweep_folder(folder)) {
    throw UsageError(
        fmt::format("{}: there is no summary.json; a sweep that ended has one", folder));
  }
  std::string text = read_whole(summary);
  auto json = std::make_shared<Json>(json_of(text, summary));
  ReadResults read{.path = folder,
                   .told = std::move(text),
                   .json = std::move(json),
                   .metrics = {},
                   .edited = false,
                   .files = {},
                   .runs = {},
                   .seeds = {}};
  const Json& all = *read.json;
  try {
    for (const Json& point : all.at("points")) {
      JudgedRun run;
      for (const auto& [setting, value] : point.at("values").items()) {
        run.values.emplace_back(setting, json_text(value));
      }
      for (const auto& [metric, value] : point.at("metrics").items()) {
        if (const auto number = number_of_json(value)) {
          run.numbers.emplace(present_metric(metric), *number);
        }
      }
      run.seed = point.at("seed").get<std::uint64_t>();
      read.seeds.push_back(run.seed);
      read.runs.push_back(std::move(run));
      read.files.push_back(std::filesystem::path{folder} / point.at("file").get<std::string>());
    }
    for (const Json& point : all.value("compared", Json::array())) {
      for (const char* member : {"values", "metrics"}) static_cast<void>(point.at(member));
    }
  } catch (const nlohmann::json::exception& e) {
    throw was_edited(summary, e);
  }
  if (read.runs.empty()) throw UsageError(fmt::format("{}: has no points", summary));
  return read;
}

}  // namespace

ReadResults read_results(const std::string& path) {
  std::error_code unknown;
  if (std::filesystem::is_directory(path, unknown)) return read_sweep(path);
  try {
    return read_result(path);
  } catch (const nlohmann::json::exception& e) {
    throw was_edited(path, e);
  }
}

Json result_json(const std::filesystem::path& file) {
  return json_of_result(read_whole(file), file.string());
}

bool is_sweep_folder(const std::filesystem::path& folder) {
  std::error_code unknown;
  return std::filesystem::exists(folder / kSummary, unknown);
}

}  // namespace shardsim
