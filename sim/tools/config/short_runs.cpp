#include "sim/tools/config/short_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/scenario/time_scales.h"
#include "sim/scenario/window_coverage.h"

namespace shardsim {

namespace {

/// The length of each phase that a short run passes over, such as the detection of a failure.
constexpr Duration kInstant = std::chrono::milliseconds{1};

void set_time(JsonValue& config, const std::string& setting, Duration time) {
  set_value(config, setting, JsonValue::of_string(text_of(time)));
}

/// Compresses all that precedes the window of the `full` run.
JsonValue config_inside_challenge(JsonValue config, const Scenario& full) {
  set_time(config, "/challenge/at", kInstant);
  set_time(config, "/challenge/adapt", 3 * kInstant);
  if (full.has_node_failures()) set_time(config, "/cluster/failure_detection", kInstant);
  for (std::size_t i = 0; i < full.events.size(); ++i) {
    if (const EventConfig& event = full.events[i];
        event.lasting && *event.lasting <= full.warmup - event.at)
      set_time(config, fmt::format("/events/{}/for", i), kInstant);
  }
  for (const TimedChange& change : time_scales_of(full).changes) {
    if (change.ramp > Duration{0} && change.ramp <= full.warmup - change.at)
      set_time(config, change.ramp_setting, kInstant);
  }
  return config;
}

/// Whether the load or the cluster still changes in the window, which a short run would miss.
bool changes_in_window(const Scenario& shortened, Duration full_length) {
  const auto is_late = [&](Duration at, std::optional<Duration> lasts) {
    return at > shortened.challenge.at || (lasts > kInstant && lasts < full_length);
  };
  const TimeScales scales = time_scales_of(shortened);
  return scales.has_changing_rate() || scales.last_change() > shortened.warmup ||
         !shortened.faults.empty() ||
         std::ranges::any_of(scales.changes,
                             [&](const TimedChange& c) { return is_late(c.at, c.lasts); }) ||
         std::ranges::any_of(shortened.events,
                             [&](const EventConfig& e) { return is_late(e.at, e.length()); });
}

}  // namespace

bool make_short_run(ConfigFile& config, std::size_t point) {
  Point& cell = config.points[point];
  if (cell.challenge.empty() || cell.closed_loop ||
      config.notes.with_own_times.contains(cell.challenge))
    return false;
  const Scenario full = config.scenario(point);
  if (!full.content_hash().empty()) return false;
  JsonValue shortened = config_inside_challenge(cell.config, full);
  set_value(shortened, "/challenge/demand_threshold",
            JsonValue::of_number(fmt::format("{:g}", 1 - config.notes.headroom)));
  const auto [scenario, report] =
      read_scenario(shortened, config.file, config.folder, *config.registries);
  if (!report.errors.empty() || changes_in_window(scenario, full.duration) ||
      !what_window_misses(scenario).empty())
    return false;
  cell.config = std::move(shortened);
  return true;
}

double shortest_part_of_run(const Scenario& scenario, double wanted) {
  if (!scenario.has_static_cluster() || scenario.challenge.on || scenario.recovery.is_timeline())
    return 1;
  const double min_part = 1 / std::max(seconds(scenario.duration - scenario.warmup), 1e-9);
  return std::min(1.0, std::max(wanted, min_part));
}

Scenario shortened_to(double part, Scenario scenario) {
  if (part == 1) return scenario;
  const auto shorter = [part](Duration d) {
    return Duration{static_cast<std::int64_t>(static_cast<double>(d.count()) * part)};
  };
  scenario.duration = shorter(scenario.duration);
  // Without a longer warm-up, empty queues and cold caches would weigh more in a shorter run.
  scenario.warmup = std::max(shorter(scenario.warmup), scenario.duration / 4);
  return scenario;
}

}  // namespace shardsim
