// What the page calls: the study of placements that `shardsim partition` runs, and the problems.

#include <cstddef>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "models/lab/studies.h"
#include "models/placement/registry.h"
#include "report/laboratory/pasted_keys.h"
#include "report/laboratory/problems.h"
#include "sim/cluster/key_names.h"
#include "sim/config/json_value.h"
#include "sim/config/reader.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/records/file_read.h"
#include "sim/scenario/run.h"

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
  static std::string result;
  result = shardsim::metrics_of({settings, bytes});
  std::free(settings);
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
    show_progress(shardsim::seconds(p.simulated), shardsim::seconds(p.duration),
                  static_cast<double>(p.requests), static_cast<double>(p.events));
  });
  std::free(request);
  return result.c_str();
}
}
