#include "sim/tools/config/window_placement.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/engine/random.h"
#include "sim/scenario/run.h"
#include "sim/scenario/time_scales.h"
#include "sim/scenario/window_coverage.h"

namespace shardsim {

namespace {

/// A cell simulates two periods of its background work, but no longer ones than this.
constexpr Duration kMaxPlacedPeriod = std::chrono::seconds{60};

JsonValue time_value(Duration time) { return JsonValue::of_string(text_of(time)); }

void delay_window_until(Duration start, JsonValue& run, const Scenario& scenario) {
  if (start > scenario.warmup)
    set_value(run, "/challenge/at", time_value(start - scenario.challenge.adapt));
}

using Lines = std::vector<std::string>;

// Each of these changes `run` if it must, and adds a line if that changes more than the warm-up.

void place_background_work(JsonValue& run, const Scenario& scenario, Lines& lines) {
  const TimeScales scales = time_scales_of(scenario);
  if (scales.backlog_delay > kMaxPlacedPeriod) return;
  // The first batch has less work than the later ones.
  delay_window_until(scales.backlog_delay, run, scenario);
  if (scales.batch_period() <= scenario.duration - scenario.warmup) return;
  set_value(run, "/challenge/window", time_value(scales.batch_period()));
  lines.push_back(
      fmt::format("Measurement interval: it follows the first batch of background work, and covers "
                  "a period of {}",
                  text_of(scales.batch_period())));
}

/// The nodes that are down in the steady state crash before the challenge.
void place_random_faults(JsonValue& run, const Scenario& scenario, Lines& lines) {
  double failed = 0;
  for (const FaultConfig& fault : scenario.faults) {
    if (!misses_random_fault(scenario, fault)) continue;
    if (fault.of != FaultScope::node || fault.what != RandomFault::crash ||
        fault.mttr < time_to_recover(scenario) + scenario.duration)
      return;
    failed += mean_failed_units(scenario, fault);
  }
  if (failed == 0) return;
  std::vector<std::uint32_t> nodes(scenario.cluster.nodes);
  std::iota(nodes.begin(), nodes.end(), 0);
  std::ranges::sort(nodes, {}, [&](std::uint32_t node) { return mix64(scenario.seed, node); });
  nodes.resize(
      std::clamp<std::size_t>(static_cast<std::size_t>(std::llround(failed)), 1, nodes.size()));
  set_value(run, "/events",
            parse_json(fmt::format(R"([{{"at": "0s", "crash": [{}]}}])", fmt::join(nodes, ", ")),
                       "/faults"));
  delay_window_until(time_to_recover(scenario), run, scenario);
  lines.push_back(
      fmt::format("Measurement interval: a challenge without events has {} down, for the random "
                  "faults (/faults)",
                  format_count_with_noun(nodes.size(), "node")));
}

/// Skips the time before the first change that comes too late. Later ones keep their distance.
void place_late_changes(JsonValue& run, const Scenario& scenario, Lines& lines) {
  std::vector<TimedChange> late = time_scales_of(scenario).changes;
  std::erase_if(late, [&](const TimedChange& change) { return change.at < scenario.duration; });
  if (late.empty()) return;
  const TimedChange first = std::ranges::min(late, {}, &TimedChange::at);
  // A brief change would be over after the time to adapt.
  const bool is_brief = first.lasts && *first.lasts < scenario.duration - scenario.challenge.at;
  const Duration skipped = first.at - (is_brief ? scenario.warmup : scenario.challenge.at);
  for (const TimedChange& change : late)
    set_value(run, change.setting, time_value(change.at - skipped));
  lines.push_back(fmt::format("Measurement interval: it skips to the change at {} ({})",
                              text_of(first.at), first.setting));
}

/// The window follows the end of a ramp, and half of the time to adapt.
void place_slow_ramps(JsonValue& run, const Scenario& scenario, Lines& lines) {
  for (const TimedChange& change : time_scales_of(scenario).changes) {
    if (change.at >= scenario.duration || change.ramp <= scenario.duration - change.at) continue;
    const Duration ramp =
        std::max<Duration>((scenario.warmup - change.at) / 2, std::chrono::milliseconds{1});
    set_value(run, change.ramp_setting, time_value(ramp));
    lines.push_back(fmt::format(
        "Measurement interval: it follows the ramp of {}, which is shortened to {} ({})",
        text_of(change.ramp), text_of(ramp), change.ramp_setting));
  }
}

}  // namespace

Duration time_to_recover(const Scenario& scenario) {
  const Duration failover =
      std::min(scenario.system_properties().failover_time, ChallengeConfig::kMaxPhase / 2);
  return std::chrono::ceil<std::chrono::milliseconds>(failover +
                                                      std::min(failover, scenario.clients.timeout));
}

std::vector<std::string> place_window(JsonValue& run, ReadScenario& read,
                                      const ConfigFile& config) {
  std::vector<std::string> lines;
  if (!read.scenario.challenge.on ||
      (what_window_misses(read.scenario).empty() &&
       time_scales_of(read.scenario).backlog_delay <= read.scenario.warmup))
    return lines;
  for (const auto place :
       {&place_background_work, &place_random_faults, &place_late_changes, &place_slow_ramps}) {
    JsonValue changed = run;
    Lines added;
    place(changed, read.scenario, added);
    if (added.empty() &&
        compact_json_text(*changed.find("challenge")) == compact_json_text(*run.find("challenge")))
      continue;
    ReadScenario placed = read_scenario(changed, config.file, config.folder, *config.registries);
    if (!placed.report.errors.empty()) continue;
    run = std::move(changed);
    read = std::move(placed);
    lines.insert(lines.end(), added.begin(), added.end());
  }
  return lines;
}

void hold_peak_of_trace(JsonValue& run, const Scenario& scenario) {
  // Chance moves the rate of this many rows by 1%.
  constexpr double kMinRows = 10'000;
  constexpr double kClearPeak = 1.1;
  if (scenario.challenge.on || !scenario.has_static_cluster_and_placement()) return;
  for (const char* own :
       {"/workload/trace/from", "/workload/trace/repeat_after", "/workload/trace/loop"}) {
    if (value_at(run, own) != nullptr) return;
  }
  const std::vector<RatePeriod> periods =
      build_scenario_workload(scenario)->rate_periods(scenario.duration);
  if (periods.empty()) return;
  const auto rows_of = [](const RatePeriod& period) {
    return period.per_s * seconds(period.to - period.from);
  };
  double all_rows = 0;
  for (const RatePeriod& period : periods) all_rows += rows_of(period);
  const Duration whole = periods.back().to - periods.front().from;
  for (Duration length = kMinJudgedPeak; length < whole; length *= 2) {
    double rows = 0;
    double max_rows = 0;
    for (auto first = periods.begin(), last = first; last != periods.end(); ++last) {
      for (rows += rows_of(*last); first != last && last->to - first->from > length; ++first)
        rows -= rows_of(*first);
      if (last->to - first->from <= length) max_rows = std::max(max_rows, rows);
    }
    if (max_rows < kMinRows) continue;
    if (max_rows / seconds(length) > kClearPeak * all_rows / seconds(whole))
      set_value(run, "/workload/trace/repeat_after", time_value(length));
    return;
  }
}

}  // namespace shardsim
