#include "sim/tools/config/warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin.h"
#include "sim/plugins/plugin_names.h"
#include "sim/scenario/shared_pilot.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/key_sweep.h"
#include "sim/tools/config/sweep_caveats.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/results/shown_metric.h"

namespace shardsim {

namespace {

/// The max sweep points to check; each needs a pilot run of up to 0.2 s.
constexpr std::size_t kMaxCheckedPoints = 100;

/// Selects the first point, the last, and others at a golden-ratio stride. A round stride could hit
/// the same value of a grid's last setting every time.
std::vector<bool> sample_sweep_points_to_check(std::size_t point_count) {
  std::vector<bool> chosen(point_count);
  chosen.back() = true;
  auto step = static_cast<std::size_t>(0.618034 * static_cast<double>(point_count - 1));
  while (std::gcd(step, point_count - 1) != 1) ++step;
  for (std::size_t i = 0; i + 1 < kMaxCheckedPoints; ++i)
    chosen[i * step % (point_count - 1)] = true;
  return chosen;
}

/// Attributes an error from building a point's workload to a setting and its source location.
Problem with_setting_and_source_location(Problem p, const Point& point, const ConfigFile& config) {
  if (p.setting.empty()) {
    // Older systems throw "/setting: problem" as plain text. A file path looks the same, but does
    // not start with a section of the config.
    Problem objection = parse_validation_error(p.what);
    const std::string section = objection.setting.substr(0, objection.setting.find('/', 1));
    if (value_at(point.config, section) != nullptr) {
      p.setting = std::move(objection.setting);
      p.what = std::move(objection.what);
    }
  }
  // File readers do not know settings, so an error without one belongs to the input file.
  for (const char* file : {"/lab/key_file", "/workload/trace/file"}) {
    if (p.setting.empty() && value_at(point.config, file) != nullptr) p.setting = file;
  }
  return with_source_location(std::move(p), point.config, config.file);
}

/// The metrics that the config names, unless it only shows them.
std::vector<std::string> decisive_metrics_of(const ConfigFile& config) {
  std::vector<std::string> metrics = config.requested_metrics();
  for (const std::string& column : config.show) {
    // A metric is listed once for each use.
    if (const auto shown = std::ranges::find(metrics, column_metric(column));
        shown != metrics.end())
      metrics.erase(shown);
  }
  return metrics;
}

/// A list of warnings in which those that differ only in their numbers appear once.
struct DistinctWarnings {
  struct First {
    std::size_t index{};
    std::string text{};
    std::size_t similar{};  ///< further points with the same warning but other numbers
  };
  std::vector<ConfigWarning> list;
  std::map<std::string, First> by_text_without_numbers;

  void add(const Problem& p, const Point& point, const std::string& file) {
    std::string key = p.text();
    std::erase_if(key, [](char c) { return c == '.' || (c >= '0' && c <= '9'); });
    const auto [at, is_new] =
        by_text_without_numbers.try_emplace(key, First{list.size(), p.text()});
    if (is_new) list.push_back({with_source_location(p, point.config, file), point.values});
    if (p.text() != at->second.text) ++at->second.similar;
  }
};

}  // namespace

std::vector<ConfigWarning> config_warnings(const ConfigFile& config) {
  std::vector<RunEstimate> runs;
  return config_warnings(config, runs);
}

std::vector<ConfigWarning> config_warnings(const ConfigFile& config, std::vector<RunEstimate>& runs,
                                           PilotGoal goal) {
  const std::size_t points = config.points.size() / config.replications;
  const bool all = points <= kMaxCheckedPoints || config.first->study() != nullptr;
  const auto chosen = all ? std::vector<bool>(points, true) : sample_sweep_points_to_check(points);
  const std::vector<std::string> decisive = decisive_metrics_of(config);
  DistinctWarnings warnings;
  std::vector<Problem> errors;
  bool plugin_failed = false;  // another pilot run might wait for its timeout again
  Pilot of_design;
  for (std::size_t i = 0; i < points; ++i) {
    const Point& point = config.points[i * config.replications];
    if (config.challenges.empty() || point.challenge == config.challenges.front()) of_design = {};
    if (!chosen[i] || (plugin_failed && uses_any_plugin(point.config, *config.registries))) {
      runs.push_back(runs.back());
      continue;
    }
    const auto scenario = config.known_scenario(i * config.replications);
    try {
      // A challenge may overload a design on purpose, and its run is as short as a full pilot run.
      const bool predicts_load =
          point.challenge.empty() ||
          (goal == PilotGoal::predict_load && point.challenge == ChallengeConfig{}.name);
      std::vector<Problem> found = warnings_with_shared_pilot(
          *scenario, runs.emplace_back(), predicts_load ? goal : PilotGoal::estimate_cost, decisive,
          of_design);
      of_design = runs.back().pilot;
      // A problem lists designs that are meant to fail.
      if (!point.challenge.empty() && points > config.challenges.size())
        std::erase_if(found, [](const Problem& p) {
          return p.predicts == Problem::Prediction::lasting_overload;
        });
      // Warnings about likely config mistakes come first, since those may cause the others.
      for (const Problem& p : found) {
        const bool accepted = std::ranges::contains(scenario->accept, p.setting, to_json_pointer);
        if (!accepted) warnings.add(p, point, config.file);
      }
    } catch (const UsageError& e) {
      for (const Problem& p : e.problems())
        errors.push_back(with_setting_and_source_location(p, point, config));
    } catch (const PluginError& e) {
      if (!config.swept) throw;
      // The config is valid, so the other points still run. `check` reports this error.
      warnings.list.push_back({e.problem(), point.values});
      plugin_failed = true;
    } catch (const RunError& e) {
      errors.push_back(with_setting_and_source_location(e.problem(), point, config));
    }
  }
  if (!errors.empty()) throw UsageError(errors);
  for (const auto& [key, first] : warnings.by_text_without_numbers) {
    if (first.similar == 0) continue;
    ConfigWarning& w = warnings.list[first.index];
    (w.instead.empty() ? w.what : w.instead) +=
        fmt::format("; similar at {} more point{}", first.similar, first.similar > 1 ? "s" : "");
  }
  if (const auto w = key_sweep_warning(config)) warnings.list.push_back({*w});
  for (const Problem& p : sweep_caveats(config)) warnings.list.push_back({p});
  if (all) return warnings.list;
  const std::string text = fmt::format(
      "{} of the {} points were sampled: the others may have other warnings, and are assumed "
      "to take as long; --set checks a specific point",
      kMaxCheckedPoints, points);
  warnings.list.push_back({{Problem::Kind::note, "/sweep", text, "", config.file}});
  return warnings.list;
}

std::string warnings_json(std::span<const ConfigWarning> warnings) {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const ConfigWarning& d : warnings) {
    if (d.kind != Problem::Kind::warning) continue;
    all.push_back({{"setting", d.setting},
                   {"text", d.problem_and_fix_text()},
                   {"point", selection_json(d.point)}});
  }
  return json_text(all);
}

}  // namespace shardsim
