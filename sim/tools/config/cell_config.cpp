#include "sim/tools/config/cell_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/scenario/run.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/load_forms.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

std::vector<std::string> options_selecting(const ConfigFile& config, const Selection& design,
                                           std::vector<std::string> challenges) {
  std::vector<std::string> set;
  for (std::string& name : challenges) name = compact_json_text(JsonValue::of_string(name));
  if (!config.challenges.empty())
    set.push_back(fmt::format("/select/challenges=[{}]", fmt::join(challenges, ",")));
  // Another design may be invalid at this size.
  if (const std::string* name = selected_value(design, kPointName))
    set.push_back(fmt::format("/select/designs=[{}]", *name));
  return set;
}

}  // namespace

ConfigFile config_with_settings(const ConfigFile& config, const std::vector<std::string>& set,
                                SweepValues trial) {
  ConfigOverrides overrides{.set = config.set,
                            .seed = {},
                            .built_in = true,
                            .trial = std::move(trial),
                            .derived_load = config.derived_load};
  overrides.set.insert(overrides.set.end(), set.begin(), set.end());
  // The text of a result has its challenge applied; the file also has the settings as given.
  if (config.resolved) return load_config(config.file, overrides, *config.registries);
  const auto file = config.folder / std::filesystem::path{config.file}.filename();
  return config_from_text(config.text, file.string(), overrides, *config.registries);
}

ConfigFile config_of_cell(const ConfigFile& config, const CellOfConfig& cell,
                          std::vector<std::string> set, const SweepValues& trial) {
  std::ranges::move(options_selecting(config, cell.design, {cell.challenge}),
                    std::back_inserter(set));
  ConfigFile changed = config_with_settings(config, set, trial);
  const auto identity = [&](Selection values) {
    std::erase_if(values,
                  [&](const auto& v) { return find_swept_value(trial, v.first) != nullptr; });
    return without_challenge(values);
  };
  for (std::size_t i = 0; i < changed.runs(); i += changed.replications) {
    if (changed.runs() > changed.replications &&
        identity(changed.points[i].values) != identity(cell.design))
      continue;
    changed.points = {replicated(changed.points[i], cell.seed)};
    return changed;
  }
  throw RunError(fmt::format("{}: the search overrides what distinguishes \"{}\"", config.file,
                             design_name(cell.design)));
}

bool is_challenge_impossible(const ConfigFile& config, const CellOfConfig& cell,
                             const std::string& other, const SweepValues& trial) {
  try {
    return !config_with_settings(
                config, options_selecting(config, cell.design, {other, cell.challenge}), trial)
                .notes.impossible_challenges.empty();
  } catch (const UsageError&) {
    return false;
  }
}

const Point& point_of(const ConfigFile& config, const ScorecardCell& cell) {
  return *std::ranges::find(config.points, cell.run->point, &Point::values);
}

Scenario scenario_of_point(const ConfigFile& config, const Point& point) {
  ConfigFile alone = config;
  alone.points = {point};
  return alone.scenario(0);
}

JsonValue ScalableRate::value_at(double mean_per_s) const {
  return scaled_rate_value(unit, mean_per_s);
}

ScalableRate scalable_rate_of(const JsonValue& run, const Scenario& scenario,
                              const Workload& workload) {
  const JsonValue* steps = value_at(run, kRateTarget);
  double rate = workload.pace().second;
  const std::optional<VaryingRate> varying = time_scales_of(scenario).rate;
  if (varying && (rate == 0 || varying->steps.empty() || scenario.recovery.is_timeline()))
    rate = varying->usual.per_second;
  if (varying && !varying->steps.empty() && steps != nullptr && !steps->is_array())
    rate = varying->peak.per_second;  // the constant that stands for a file
  return {rate, steps != nullptr && steps->is_array() ? scaled_rate_value(*steps, 1 / rate)
                                                      : JsonValue::of_number("1")};
}

std::optional<ScalableRate> scalable_rate_of(const ConfigFile& config, std::size_t point) {
  JsonValue settings = config.points[point].config;
  take_setting_from_config(settings, kAtPeakSetting);
  const Scenario scenario =
      read_scenario(settings, config.file, config.folder, *config.registries).scenario;
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  if (workload->pace().first != kRateTarget || config.points[point].closed_loop) return {};
  ScalableRate rate = scalable_rate_of(settings, scenario, *workload);
  rate.per_s /= config.points[point].challenge_rate_factor;
  return rate;
}

ChallengeStrength strength_at_rate(const ConfigFile& config, const CellOfConfig& cell,
                                   double per_s) {
  if (config.notes.strengths.empty() || cell.challenge.empty()) return {};
  try {
    ConfigFile changed = config_of_cell(
        config, cell, {}, {{kRateTarget, JsonValue::of_number(fmt::format("{}", per_s))}});
    return changed.notes.strengths[changed.points[0].values];
  } catch (const UsageError&) {
    return {};
  }
}

std::size_t runs_per_design(const ConfigFile& config) {
  return std::max<std::size_t>(config.challenges.size(), 1) * config.replications;
}

void require_at_most_one_challenge(const ConfigFile& config, const std::string& command) {
  if (config.challenges.size() < 2) return;
  throw UsageError(
      fmt::format("{}: {} tests one challenge at a time; add --challenge with one of \"{}\". `run` "
                  "shows which of them limits each design",
                  config.file, command, fmt::join(config.challenges, "\", \"")));
}

std::string omitted_challenges_line(const ConfigFile& config, bool keeps_size) {
  std::vector<std::string> sentences = config.notes.lines;
  // ProblemFit puts their lines last.
  if (!keeps_size) sentences.resize(sentences.size() - config.notes.impossible_challenges.size());
  if (!config.omitted_challenges.empty()) {
    sentences.push_back(
        fmt::format("Tested only in \"{}\"; a design may still fail the {}",
                    fmt::join(config.challenges, "\", \""),
                    format_counted_noun(static_cast<double>(config.omitted_challenges.size()),
                                        "other challenge")));
  }
  return fmt::format("{}", fmt::join(sentences, ". "));
}

}  // namespace shardsim
