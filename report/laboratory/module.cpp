// What the page calls: the study of placements that `shardsim partition` runs, and the problems.

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "models/lab/studies.h"
#include "models/placement/registry.h"
#include "report/laboratory/pasted_keys.h"
#include "report/laboratory/problems.h"
#include "sim/cluster/key_names.h"
#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/config/reader.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/records/file_read.h"
#include "sim/scenario/run.h"
#include "sim/tools/output/salted_reads.h"

[[clang::import_module("page"), clang::import_name("progress")]] void show_progress(
    double simulated_s, double duration_s, double requests, double events);

namespace shardsim {

namespace {

const std::vector<const PlacementStrategy*>& all_placements() {
  static const std::vector<const PlacementStrategy*> placements = built_in_placements();
  return placements;
}

/// What the last study found its keys to be: "-: weights beside the keys, 2 lines, 2 keys".
std::string& keys_read() {
  static std::string text;
  return text;
}

/// Runs the study with the settings that a config has in its section `lab`, and returns the metrics
/// as JSON: the same text as `shardsim partition --json --names` prints.
std::string metrics_of(std::string_view settings) {
  const std::unique_ptr<Study> placed = study::placements.make(all_placements());
  const ReadReport report = read_fields(parse_json(settings, "settings"), "settings",
                                        [&](Fields& f) { placed->describe(f); });
  if (!report.errors.empty()) throw UsageError(report.errors);
  const std::vector<std::string> objections = placed->objections();
  if (!objections.empty()) throw UsageError(objections);
  JsonSink sink;
  KeyNames names{true};
  placed->run({.chance = false, .key_names = &names}, sink);
  const std::vector<FileRead> files = placed->files_read();
  keys_read() = files.empty() ? "" : files[0].text;
  if (!files.empty() && !files[0].warning.empty()) {
    const std::string& warning = files[0].warning;  // starts with the file's name
    keys_read() += ";" + warning.substr(warning.find(':') + 1);
  }
  return sink.take();
}

/// See saltedReads() in report/src/laboratory_module.js.
std::string salted_reads_of(const std::string& metrics_text, double salts) {
  const auto metrics = nlohmann::ordered_json::parse(metrics_text);
  auto all = nlohmann::ordered_json::array();
  for (const auto& strategy : metrics.at("strategies")) {
    const auto writes = strategy.at("salted_load").at("shares").get<std::vector<double>>();
    auto hot = strategy.at("salted_load").at("hot_shares").get<std::vector<double>>();
    hot.resize(writes.size());
    const std::vector<double> reads = salted_read_shares(writes, hot, salts);
    all.push_back({{"shares", reads},
                   {"hot_shares", salted_read_shares(hot, hot, salts)},
                   {"max_over_mean", std::ranges::max(reads) * static_cast<double>(reads.size())},
                   {"amplification", metrics.at("reads_per_read")}});
  }
  return json_text(all);
}

/// The metrics of the last study, and its salts per hot key.
struct LastStudy {
  std::string metrics;
  double salts{};
};
LastStudy& last_study() {
  static LastStudy last;
  return last;
}

std::string names_of_strategies() {
  JsonSink sink;
  sink.list("strategies", all_placements(), "", [&](const PlacementStrategy* s) {
    sink.text("name", s->name, "");
    sink.text("summary", s->summary, "");
  });
  return sink.take();
}

}  // namespace

}  // namespace shardsim

extern "C" {

/// Room for a text that the page writes.
[[clang::export_name("room")]] char* room(std::size_t bytes) {
  return static_cast<char*>(std::malloc(bytes));
}

/// Takes the keys that the file "-" has from now on: one a line, as in a file for `--key-file`.
[[clang::export_name("take_keys")]] void take_keys(char* text, std::size_t bytes) {
  shardsim::pasted_keys() = {text, bytes};
  std::free(text);
}

/// Lists the placement strategies with what they do. The result ends in a zero.
[[clang::export_name("strategies")]] const char* strategies() {
  static const std::string names = shardsim::names_of_strategies();
  return names.c_str();
}

/// Runs the study. The result ends in a zero and is valid until the next call.
[[clang::export_name("run")]] const char* run(char* settings, std::size_t bytes) {
  const std::string_view text{settings, bytes};
  shardsim::last_study() = {shardsim::metrics_of(text),
                            nlohmann::ordered_json::parse(text).value("salt", 1.0)};
  std::free(settings);
  return shardsim::last_study().metrics.c_str();
}

/// The result ends in a zero and is valid until the next call.
[[clang::export_name("salted_reads")]] const char* salted_reads() {
  static std::string result;
  result = shardsim::salted_reads_of(shardsim::last_study().metrics, shardsim::last_study().salts);
  return result.c_str();
}

/// How the keys were read that the last study took; empty if it had none of the page. The result
/// ends in a zero and is valid until the next call of run().
[[clang::export_name("how_read")]] const char* how_read() { return shardsim::keys_read().c_str(); }

// See problems.h. Each result is null-terminated, and valid until the function's next call.

[[clang::export_name("problems")]] const char* problems() {
  static const std::string result = shardsim::problems_json();
  return result.c_str();
}

[[clang::export_name("plan_cell")]] const char* plan_cell(char* request, std::size_t bytes) {
  static std::string result;
  result = shardsim::plan_cell({request, bytes});
  std::free(request);
  return result.c_str();
}

[[clang::export_name("run_cell")]] const char* run_cell(char* request, std::size_t bytes) {
  static std::string result;
  result = shardsim::run_cell({request, bytes}, [](const shardsim::RunProgress& p) {
    const double duration_s = shardsim::seconds(p.duration);
    show_progress(p.completed_fraction() * duration_s, duration_s, static_cast<double>(p.requests),
                  static_cast<double>(p.events));
  });
  std::free(request);
  return result.c_str();
}

[[clang::export_name("compare_cells")]] const char* compare_cells(char* request,
                                                                  std::size_t bytes) {
  static std::string result;
  result = shardsim::compare_cells({request, bytes});
  std::free(request);
  return result.c_str();
}
}
