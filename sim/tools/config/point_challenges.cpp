#include "sim/tools/config/point_challenges.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/value_origin.h"
#include "sim/scenario/run.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/point_selection.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/strengths.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

double rate_in_challenge(const NamedChallenge& challenge, double normal_per_s) {
  const JsonValue* rate = find_swept_value(challenge.changes, kRateTarget);
  const JsonValue* factor = find_swept_value(challenge.changes, kRateFactorSetting);
  return (rate == nullptr ? normal_per_s : parse_rate(*rate).value.value_or(Rate{NAN}).per_second) *
         (factor == nullptr ? 1 : parse_real(*factor).value.value_or(NAN));
}

/// In requests/s; NaN if the rate is not constant.
double constant_rate_in(const ReadReport& report) {
  const auto rate = std::ranges::find(report.values, kRateTarget, &ResolvedValue::pointer);
  if (rate == report.values.end()) return NAN;
  return parse_rate(parse_json(rate->value, rate->pointer)).value.value_or(Rate{NAN}).per_second;
}

/// Arrivals that a challenge states run as written.
bool runs_at_peak(const NamedChallenge& challenge, const Point& plain, const Scenario& scenario,
                  const VaryingRate& rate) {
  if (const JsonValue* own = find_swept_value(challenge.changes, kAtPeakSetting))
    return own->boolean;
  if (value_at(plain.config, kAtPeakSetting) != nullptr) return rate.is_held_at_peak;
  const auto states_arrivals = [](const auto& change) {
    return is_within(change.first, "/workload/arrivals");
  };
  const JsonValue* own = find_swept_value(challenge.section, "/challenge/window");
  Duration window = scenario.challenge.window;
  if (own != nullptr) window = parse_duration(*own).value.value_or(window);
  return std::ranges::none_of(challenge.changes, states_arrivals) &&
         is_judged_at_peak(scenario, rate, window);
}

std::string peak_line(const VaryingRate& rate) {
  return fmt::format("Peak: the stated load is judged at its highest rate, {}, which is {}x its {}",
                     format_rate(rate.peak.per_second),
                     plain_number(rate.peak.per_second / rate.usual.per_second, 3),
                     rate.steps.empty() ? "mean" : "first step");
}

/// Gives the challenge one request of each batch operation of the mix that its window might miss.
void add_rare_batch_work(NamedChallenge& challenge, const Scenario& scenario, double per_s) {
  // Five expected requests leave fewer than 1% of the windows without any.
  constexpr double kMinExpectedRequests = 5;
  constexpr const char* kExtra = "/workload/extra";
  const auto is_sent_batch = [&](const Operation& o) {
    return o.is_batch && scenario.workload().may_have(o.name);
  };
  if (!(per_s > 0) || find_swept_value(challenge.changes, kExtra) != nullptr ||
      std::ranges::none_of(scenario.operations(), is_sent_batch) ||
      scenario.workload().configured_rate(scenario.duration).per_second == 0 ||
      !scenario.validation_errors().empty())
    return;
  per_s *= scenario.workload().requests_per_arrival();
  const double requests = per_s * seconds(scenario.challenge.window_at(Rate{per_s}));
  const std::vector<double> shares = build_scenario_workload(scenario)->operation_shares();
  JsonValue extra{.kind = JsonValue::Kind::array};
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const Operation& operation = scenario.operations()[i];
    if (!operation.is_batch || shares[i] == 0 || shares[i] * requests >= kMinExpectedRequests)
      continue;
    JsonValue& entry = extra.elements.emplace_back(JsonValue::of_object());
    entry.members = {{"operation", JsonValue::of_string(std::string{operation.name})},
                     {"rate", JsonValue::of_string("1/h")}};
  }
  if (!extra.elements.empty()) replace_setting_value(challenge.changes, kExtra, extra);
}

/// Whether --set takes the name alone for this strength.
bool has_usable_name(const DeclaredStrength& strength, const KnownSettings& known) {
  const std::string pointer = to_json_pointer(full_setting_name(strength.name, ""));
  return !is_from_option(strength.setting) && !known.has(pointer) &&
         !std::ranges::contains(names_of_fields<TopSettings>(), pointer.substr(1));
}

}  // namespace

Selection with_challenge_name(Selection values, const std::string& name) {
  if (!name.empty())
    values.emplace_back(kChallengeName, compact_json_text(JsonValue::of_string(name)));
  return values;
}

bool hold_judged_peak(JsonValue& run, const Scenario& scenario) {
  const std::optional<VaryingRate> rate = time_scales_of(scenario).rate;
  if (!rate || value_at(run, kAtPeakSetting) != nullptr ||
      !is_judged_at_peak(scenario, *rate, scenario.challenge.window))
    return false;
  set_value(run, kAtPeakSetting, JsonValue::of_bool(true));
  return true;
}

double constant_rate_of(const Point& point, const ConfigFile& config) {
  return constant_rate_in(
      read_scenario(point.config, config.file, config.folder, *config.registries).report);
}

std::vector<NamedChallenge> PointChallenges::read(const TopSettings& top, const JsonValue& root) {
  if (top.challenges != nullptr) set_value(written_, "/challenges", *top.challenges);
  set_value(written_, kStrengthsSetting,
            top.strengths != nullptr ? *top.strengths : JsonValue::of_object());
  return read_written(written_, root);
}

std::vector<NamedChallenge> PointChallenges::read_written(const JsonValue& written,
                                                          const JsonValue& root) const {
  std::vector<NamedChallenge> all;
  if (const JsonValue* challenges = written.find("challenges"))
    all = read_challenges(*challenges, root, known_, Scenario::setting_roles(*config_.registries),
                          errors_);
  check_stated_strengths(*written.find("strengths"), all, errors_);
  return all;
}

double write_share_of(const Point& point, const ConfigFile& config) {
  const auto [scenario, report] =
      read_scenario(point.config, config.file, config.folder, *config.registries);
  if (!report.errors.empty() || scenario.study() != nullptr ||
      !scenario.validation_errors().empty())
    return 1;
  const std::vector<double> shares = build_scenario_workload(scenario)->operation_shares();
  double writes = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const Operation& o = scenario.operations()[i];
    if (o.access == Access::write || o.access == Access::read_and_write)
      writes += shares[i] * o.records_per_request;
  }
  // Like the strengths that it limits, this share counts batched records.
  return writes * scenario.workload().requests_per_arrival();
}

std::vector<NamedChallenge> PointChallenges::of_point(const Point& plain, const SweepValues& swept,
                                                      std::vector<NamedChallenge> selected) {
  JsonValue written = written_;
  bool is_swept = false;
  for (const auto& [setting, value] : swept) {
    if (!is_setting_of_challenges(setting)) continue;
    const std::string entry = setting.substr(0, setting.find('/', setting.find('/', 1) + 1));
    if (!is_within(setting, kStrengthsSetting) &&
        (value_at(written, entry) == nullptr || (entry == setting && !value.is_object()))) {
      errors_.add(value, "/sweep", setting + " is no setting of one of the config's challenges");
      continue;
    }
    set_value(written, pointer_as_written(written, setting), value);
    is_swept = true;
  }
  if (is_swept) {
    for (NamedChallenge& changed : read_written(written, plain.config)) {
      const auto own = std::ranges::find(selected, changed.name, &NamedChallenge::name);
      if (own != selected.end()) *own = std::move(changed);
    }
  }
  if (config_.challenges.empty()) return selected;
  const ReadScenario read =
      read_scenario(plain.config, config_.file, config_.folder, *config_.registries);
  const std::optional<VaryingRate> varying =
      read.report.errors.empty() ? time_scales_of(read.scenario).rate : std::nullopt;
  for (NamedChallenge& challenge : selected) {
    const bool is_at_peak = varying && runs_at_peak(challenge, plain, read.scenario, *varying);
    const double normal_rate =
        is_at_peak ? varying->peak.per_second : constant_rate_in(read.report);
    const NormalLoad load{plain.config, rate_in_challenge(challenge, normal_rate),
                          [&] { return write_share_of(plain, config_); }};
    ChallengeStrength strength =
        apply_strength(challenge, *written.find("strengths"), load, errors_);
    if (!strength.name.empty() && !has_usable_name(challenge.strength, known_)) {
      for (std::string* text : {&strength.name, &strength.text}) text->insert(0, "strengths.");
    }
    config_.notes.strengths[with_challenge_name(plain.values, challenge.name)] =
        std::move(strength);
    if (challenge.name == kNormalChallenge && read.report.errors.empty())
      add_rare_batch_work(challenge, read.scenario, rate_in_challenge(challenge, normal_rate));
    if (!is_at_peak) continue;
    append_unique(config_.notes.lines, peak_line(*varying));
    if (!varying->is_held_at_peak)
      replace_setting_value(challenge.changes, kAtPeakSetting, JsonValue::of_bool(true));
  }
  const JsonValue* rate = value_at(plain.config, kRateTarget);
  config_.notes.is_rate_assumed =
      rate != nullptr && origin_of(*rate).source == ValueSource::problem;
  return selected;
}

}  // namespace shardsim
