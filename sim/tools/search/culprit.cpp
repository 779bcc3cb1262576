#include "sim/tools/search/culprit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <vector>

#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/short_runs.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/runs/trials.h"
#include "sim/tools/search/candidate_changes.h"

namespace shardsim {

namespace {

Symptoms measure_symptoms(const RunRecord& run) {
  // A run fails if the change does not suit the config.
  if (!run.error.empty()) return {.slowest_us = HUGE_VAL, .failed = 1, .consumer = HUGE_VAL};
  Symptoms s{.failed = run.metrics[kErrorRate],
             .consumer = run.metrics.value_or(kMaxConsumerUtilization, 0),
             .recovery_s = run.metrics[kRecoveryTime]};
  for (const std::string part :
       {"client_wait", "network", "queue", "retry", "service", "straggler", "lock"}) {
    const double us = run.metrics["/metrics/requests/latency_parts_us/slowest_1_percent/" + part];
    if (std::isfinite(us)) s.slowest_us += us;
  }
  return s;
}

/// The fraction of the symptom (tail latency, error rate or consumer utilization) that remains
/// after a config change. A change that trades it for more errors is no improvement.
double remaining_symptom_fraction(Bottleneck cause, const Symptoms& before, const Symptoms& after) {
  const double latency = after.slowest_us / std::max(before.slowest_us, 1e-9);
  if (before.has_high_error_rate())
    return std::max(after.failed / before.failed, std::min(latency, 0.5));
  if (after.has_high_error_rate()) return HUGE_VAL;
  return cause == Bottleneck::consumer ? after.consumer / before.consumer : latency;
}

}  // namespace

std::optional<Culprit> find_culprit_setting(const ConfigFile& config, std::size_t point,
                                            const Diagnosis& diagnosis, const RunMetrics& metrics,
                                            std::size_t max_runs) {
  constexpr double kBudgetS = 6;  // CPU time budget of all trial runs, in seconds
  constexpr double kMaxRemaining = 0.8;
  constexpr double kTieFactor = 1.15;  // within this factor, the likelier change wins
  if (diagnosis.what == Bottleneck::none) return {};
  ConfigFile alone = config;  // the point as a standalone config
  alone.points = {config.points[point]};
  alone.replications = 1;
  alone.first = std::make_shared<Scenario>(config.scenario(point));
  std::vector<CandidateChange> likely = likely_mitigations(alone, diagnosis, metrics);
  std::ranges::move(changes_resetting_settings_to_defaults(alone), std::back_inserter(likely));
  const CandidateChanges changes{alone, std::move(likely)};
  const Bottleneck root_cause = diagnosis.has_hot_key ? Bottleneck::hot_key : diagnosis.what;
  std::vector<std::size_t> tried;
  for (std::size_t i = 0; i < changes.all().size() && tried.size() < max_runs; ++i) {
    const std::string& setting = changes.all()[i].settings.front().first;
    if (can_setting_fix_bottleneck(root_cause, setting) && changes.config_with_changes({i}))
      tried.push_back(i);
  }
  if (tried.empty()) return {};

  const double whole_s = estimate_run_cost(*alone.first).reference_s;
  const double part = shortest_part_of_run(
      *alone.first, kBudgetS / static_cast<double>(tried.size() + 1) / whole_s);
  // Runs of a large cluster cannot be short, so there are fewer of them.
  const double affordable = std::max(kBudgetS / (part * whole_s), 2.0);
  if (static_cast<double>(tried.size()) > affordable)
    tried.resize(static_cast<std::size_t>(affordable));
  const std::vector<RunRecord> runs =
      Runner{{}}.run(tried.size() + 1, [&](std::size_t i, const RunOptions& options) {
        const auto changed = i == 0 ? alone : *changes.config_with_changes({tried[i - 1]});
        return simulate(shortened_to(part, changed.scenario(0)), options);
      });
  const Symptoms before = measure_symptoms(runs[0]);
  std::vector<double> remaining;
  for (std::size_t i = 1; i < runs.size(); ++i) {
    remaining.push_back(
        remaining_symptom_fraction(diagnosis.what, before, measure_symptoms(runs[i])));
  }
  // A change that ends a lasting failure beats any that only eases it.
  const auto recovers = [](const RunRecord& run) {
    return std::isfinite(measure_symptoms(run).recovery_s);
  };
  if (std::isinf(before.recovery_s) && std::ranges::any_of(runs, recovers)) {
    for (std::size_t i = 1; i < runs.size(); ++i) {
      if (!recovers(runs[i])) remaining[i - 1] = HUGE_VAL;
    }
  }
  const double tied = kTieFactor * std::ranges::min(remaining);
  const auto found =
      std::ranges::find_if(remaining, [&](double r) { return r <= tied && r < kMaxRemaining; });
  if (found == remaining.end()) return {};
  const auto best = static_cast<std::size_t>(found - remaining.begin());
  const CandidateChange& change = changes.all()[tried[best]];
  const auto& [pointer, value] = change.settings.front();
  const JsonValue resolved = resolved_settings(*alone.first, config.file);
  Culprit culprit{.pointer = pointer,
                  .now = {},
                  .instead = value,
                  .with = Selection(change.settings.begin() + 1, change.settings.end()),
                  .price = change.price,
                  .before = before,
                  .after = measure_symptoms(runs[best + 1])};
  const bool appends = pointer.ends_with("/-");  // an append changes the whole list setting
  if (appends) culprit.pointer.resize(pointer.size() - 2);
  if (const JsonValue* now = value_at(resolved, culprit.pointer))
    culprit.now = compact_json_text(*now);
  if (appends) {
    const std::string list = culprit.now.empty() ? "[]" : culprit.now;
    const std::string others = list.substr(0, list.rfind(']'));
    culprit.instead = others + (others == "[" ? "" : ", ") + value + "]";
  }
  culprit.now_label = culprit.now.empty() ? "none" : culprit.now;
  culprit.instead_label = culprit.instead;
  if (pointer == kPlanSetting) {
    const std::string* name = selected_value(config.points[point].values, kPlanSetting);
    culprit.now_label = name != nullptr ? *name : "the config's plan";
    culprit.instead_label = compact_json_text(JsonValue::of_string(change.name));
  }
  return culprit;
}

}  // namespace shardsim
