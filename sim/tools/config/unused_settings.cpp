#include "sim/tools/config/unused_settings.h"

#include <utility>

#include "sim/config/value_origin.h"
#include "sim/tools/config/workload_shorthands.h"

namespace shardsim {

namespace {

bool is_set_by_challenge(const JsonValue& value) {
  return origin_of(value).source == ValueSource::challenge;
}

}  // namespace

void UnusedSettings::count(const std::string& challenge, const std::string& target, Unused unused) {
  const std::tuple key{challenge, unused.problem.setting,
                       unused.is_overridden ? unused.problem.place + target : ""};
  Unused& entry = unused_[key];
  if (entry.points == 0) entry = std::move(unused);
  if (std::exchange(entry.last_point, points_[""]) != points_[""]) ++entry.points;
}

void UnusedSettings::add(const Point& point, const std::vector<Problem>& without_effect,
                         const OverriddenValues& overridden) {
  ++points_[""];
  if (!point.challenge.empty()) ++points_[point.challenge];
  for (Problem p : without_effect) {
    const JsonValue* found = value_at(point.config, p.setting);
    const JsonValue value = found != nullptr ? deciding_part_of(*found) : JsonValue{};
    // A built-in problem as it is shipped must have no such value.
    if (value.is_assumed && (config_.overridden || value.layer < 0)) continue;
    if (is_inherited(value) && !value.is_assumed) p.kind = Problem::Kind::note;
    if (value.line > 0 || is_from_option(value)) p.place = value_origin_text(value, config_.file);
    count(is_set_by_challenge(value) ? point.challenge : "", "", {std::move(p)});
  }
  for (const OverriddenValue& lost : overridden) {
    if (deciding_part_of(lost.value).is_assumed || lost.setting == kPointName) continue;
    // Nobody stated the rates of write_other_operations(); their source has its own entry.
    if (deciding_part_of(lost.winner).is_assumed &&
        is_within(lost.winning_setting, kOperationRatesSetting) && lost.setting == kDevicesSetting)
      continue;
    const std::string challenge =
        is_set_by_challenge(lost.winner) || is_set_by_challenge(lost.value) ? point.challenge : "";
    count(challenge, lost.target, {lost.problem(config_.file, challenge), true});
  }
}

std::vector<Problem> UnusedSettings::problems(bool is_selection) const {
  std::vector<Problem> all;
  for (const auto& [key, unused] : unused_) {
    if (unused.points < points_.at(std::get<0>(key))) continue;
    const bool is_option = unused.problem.place.starts_with("--");
    if (config_.resolved && !is_option) continue;  // a result has every setting
    all.push_back(unused.problem);
    if (is_selection && !is_option && !unused.is_overridden) all.back().kind = Problem::Kind::note;
  }
  return all;
}

}  // namespace shardsim
