#include "sim/tools/config/strengths.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/config/text.h"
#include "sim/config/value_origin.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/missing_units.h"
#include "sim/tools/config/point_selection.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

using StrengthUnit = ChallengeStrength::Unit;

bool is_built_in_value(const JsonValue& value) {
  return value.is_assumed && !is_from_option(value);
}

/// What the user has written into a challenge; empty for a built-in one.
std::string describe_own_changes(const NamedChallenge& challenge) {
  std::vector<std::string> parts;
  for (const auto& [setting, value] : challenge.changes) {
    if (!is_built_in_value(value))
      parts.push_back(fmt::format("{} {}", setting.substr(setting.rfind('/') + 1),
                                  value_text(compact_json_text(value))));
  }
  return parts.empty() ? "" : fmt::format("\"{}\" ({})", challenge.name, join_with_commas(parts));
}

/// Each flash crowd has a share of the requests that the earlier ones leave. The later crowds keep
/// their size relative to the first, as far as requests remain.
void scale_lesser_flash_crowds(JsonValue& crowds, double first_share, double new_first_share) {
  constexpr double kMaxShareOfRest = 0.9;
  double rest = 1 - first_share;
  double new_rest = 1 - new_first_share;
  for (std::size_t i = 1; i < crowds.elements.size() && first_share > 0 && new_rest > 0; ++i) {
    JsonValue* written = crowds.elements[i].find("share");
    const std::optional<double> share =
        written == nullptr ? std::nullopt : parse_real(*written).value;
    if (!share) return;
    const double scaled = std::min(*share * rest / new_rest * new_first_share / first_share,
                                   std::max(*share, kMaxShareOfRest));
    *written =
        with_source_location_of(JsonValue::of_number(fmt::format("{:.10g}", scaled)), *written);
    rest *= 1 - *share;
    new_rest *= 1 - scaled;
  }
}

class StrengthSetter {
 public:
  StrengthSetter(NamedChallenge& challenge, const NormalLoad& load, const ConfigErrors& errors)
      : challenge_(challenge), load_(load), errors_(errors) {}

  ChallengeStrength apply(const JsonValue* stated) {
    const JsonValue* target = change_ == challenge_.changes.end()
                                  ? value_at(load_.config, setting_)
                                  : value_at(change_->second, path_in_change());
    const std::optional<ChallengeStrength> given = target == nullptr ? std::nullopt : read(*target);
    if (!given) {
      // No error if an extending config has removed the setting of an inherited strength.
      if (stated != nullptr || !is_inherited(declared_.setting))
        report(stated != nullptr ? *stated : declared_.setting,
               fmt::format("\"{}\" has no number, share or rate at {}", challenge_.name, setting_));
      return {.text = describe_own_changes(challenge_)};
    }
    const JsonValue origin = stated != nullptr ? *stated : *target;
    ChallengeStrength strength = stated != nullptr ? convert(*stated, *given) : *given;
    if (stated != nullptr) check_unit(*stated, strength);
    if (stated == nullptr && declared_.max_write_factor > 0 && is_share_of_rate() &&
        origin_of(origin) <= origin_of(declared_.setting)) {
      constexpr double kRounding = 1 + 1e-6;
      const double limit = declared_.max_write_factor * load_.write_share();
      if (limit * kRounding < strength.value) strength.value = limit;
    }
    if (strength.value != given->value || strength.unit != given->unit)
      write(strength, given->value, origin);
    strength.is_assumed_hot_key = declared_.is_hot_key && is_built_in_value(origin);
    strength.text = strength.assignment();
    std::vector<std::string> details = further_numbers_and_bounds();
    if (is_share_of_rate())
      details.insert(details.begin(), format_rate(strength.value * load_.per_s));
    if (!details.empty()) strength.text += " (" + join_with_commas(details) + ")";
    return strength;
  }

 private:
  /// What else makes the challenge hard: "range_orders 1000", "ops.write.p99 < 50ms".
  std::vector<std::string> further_numbers_and_bounds() const {
    std::vector<std::string> parts;
    for (const auto& [setting, value] : challenge_.changes) {
      if (setting != setting_ && value.is_number())
        parts.push_back(fmt::format("{} {}", setting.substr(setting.rfind('/') + 1), value.text));
    }
    if (const JsonValue* slo = find_swept_value(challenge_.section, "/challenge/slo")) {
      for (const JsonValue& bound : slo->elements) parts.push_back(bound.text);
    }
    return parts;
  }

  bool is_of_event() const {
    return is_within(setting_, "/events") || is_within(setting_, "/faults");
  }
  bool is_share_of_rate() const {
    return setting_.ends_with("/share") && load_.per_s > 0 && !is_of_event();
  }
  std::string path_in_change() const { return setting_.substr(change_->first.size()); }
  void report(const JsonValue& value, const std::string& what) const {
    errors_.add(value, fmt::format("{}/{}", kStrengthsSetting, declared_.name), what);
  }

  std::optional<ChallengeStrength> read(const JsonValue& value) const {
    ChallengeStrength strength{
        .name = declared_.name, .meaning = declared_.meaning, .is_of_workload = !is_of_event()};
    const std::optional<double> number = parse_real(value).value;
    const std::optional<Rate> rate = parse_rate(value).value;
    strength.value = number ? *number : rate ? rate->per_second : NAN;
    if (!(strength.value >= 0) || std::isinf(strength.value)) return {};
    if (value.text.ends_with('%')) {
      strength.unit = StrengthUnit::share;
    } else if (setting_.ends_with("/rate") || value.text.find('/') != value.text.npos ||
               (setting_.ends_with("/share") && std::isnan(bare_number_of(value)) && rate)) {
      strength.unit = StrengthUnit::per_s;
    } else {
      strength.unit = setting_.ends_with("/share") || (strength.value > 0 && strength.value < 1)
                          ? StrengthUnit::share
                          : StrengthUnit::number;
    }
    return strength;
  }

  /// Nullopt if the number may be a percentage or a factor, or if the keys are unknown.
  std::optional<ChallengeStrength> as_share_of_keys(ChallengeStrength count,
                                                    const JsonValue& stated) const {
    const JsonValue* keys = value_at(load_.config, kKeyCountTarget);
    if (keys == nullptr || bare_number_of(stated) <= 100 || !parse_count(stated).value) return {};
    count.value /= parse_real(*keys).value.value_or(NAN);
    count.unit = StrengthUnit::share;
    return count.value <= 1 ? std::optional{count} : std::nullopt;
  }

  void check_unit(const JsonValue& stated, const ChallengeStrength& strength) {
    const auto refuse = [&](std::string what, std::string instead) {
      challenge_.unit_errors.push_back(
          {Problem::Kind::error, fmt::format("{}/{}", kStrengthsSetting, declared_.name),
           std::move(what), std::move(instead), value_origin_text(stated, errors_.file)});
    };
    if (strength.unit == StrengthUnit::share && strength.value > 1 && bare_number_of(stated) > 1)
      refuse(fmt::format("{} has no unit, and as a share it would be {}", stated.text,
                         strength.value_text()),
             fmt::format("write {0}%, or {0}x if that is intended", stated.text));
    if (stated.text.ends_with('x') && strength.unit == StrengthUnit::number &&
        (setting_.ends_with("/add_nodes") || setting_.ends_with("/remove_random")))
      refuse(fmt::format("{} is a factor, not a number of nodes", stated.text),
             fmt::format("write {0}={1} for {1} nodes, or a share: join=100% doubles the cluster",
                         declared_.name, strength.value_text()));
  }

  /// Converts between a rate and a share of the normal one.
  ChallengeStrength convert(const JsonValue& stated, const ChallengeStrength& given) const {
    std::optional<ChallengeStrength> strength = read(stated);
    if (strength && is_share_of_keys(setting_) && strength->unit == StrengthUnit::number &&
        strength->value > 1)
      strength = as_share_of_keys(*strength, stated);
    const bool is_rate = strength && strength->unit == StrengthUnit::per_s;
    if (strength && is_rate == (given.unit == StrengthUnit::per_s)) return *strength;
    if (!strength || !(is_rate ? is_share_of_rate() : load_.per_s > 0)) {
      report(stated, fmt::format("{} is no strength of \"{}\"; give one such as {}",
                                 compact_json_text(stated), challenge_.name, given.value_text()));
      return given;
    }
    strength->value = is_rate ? strength->value / load_.per_s : strength->value * load_.per_s;
    strength->unit = given.unit;
    return *strength;
  }

  void write(const ChallengeStrength& strength, double earlier, const JsonValue& origin) {
    const bool is_text = strength.unit == StrengthUnit::per_s ||
                         (is_of_event() && strength.unit == StrengthUnit::share);
    const JsonValue value = with_source_location_of(
        is_text ? JsonValue::of_string(strength.value_text())
                : JsonValue::of_number(fmt::format("{:.10g}", strength.value)),
        origin);
    if (change_ == challenge_.changes.end()) return challenge_.changes.push_back({setting_, value});
    JsonValue& change = change_->second;
    const std::string path = path_in_change();
    if (path.empty()) {
      change = value;
      return;
    }
    const bool is_first_crowd = change_->first == "/workload/keys/flash" && path == "/0/share";
    if (is_first_crowd) scale_lesser_flash_crowds(change, earlier, strength.value);
    set_value(change, path, value);
    if (strength.value > 0 || !change.is_array()) return;
    // Requests, crowds and events of size 0 are left out.
    change.elements.erase(change.elements.begin() +
                          text_as_number<int>(split_at_each(path, '/')[1]).value());
    if (is_first_crowd || change.elements.empty()) challenge_.changes.erase(change_);
  }

  NamedChallenge& challenge_;
  const NormalLoad& load_;
  const ConfigErrors& errors_;
  const DeclaredStrength& declared_{challenge_.strength};
  const JsonValue* system_{load_.config.find("system")};
  std::string setting_{to_json_pointer(
      full_setting_name(declared_.setting.text, system_ == nullptr ? "" : system_->text))};
  SweepValues::iterator change_{std::ranges::find_if(
      challenge_.changes, [this](const auto& c) { return is_within(setting_, c.first); })};
};

}  // namespace

DeclaredStrength take_declared_strength(SweepValues& values, const std::string& at,
                                        const ConfigErrors& errors) {
  DeclaredStrength declared;
  std::optional<JsonValue> some_member;
  bool is_valid = true;
  for (const auto& [setting, value] : values) {
    if (!is_within(setting, "/strength")) continue;
    some_member = value;
    if (setting == "/strength/name" && value.is_string()) {
      declared.name = value.text;
    } else if (setting == "/strength/of" && value.is_string()) {
      declared.setting = value;
    } else if (setting == "/strength/means" && value.is_string()) {
      declared.meaning = value.text;
    } else if (setting == "/strength/max_write_factor" && value.is_number()) {
      declared.max_write_factor = value.number();
    } else if (setting == "/strength/hot_key" && value.kind == JsonValue::Kind::boolean) {
      declared.is_hot_key = value.boolean;
    } else {
      is_valid = false;
    }
  }
  std::erase_if(values, [](const auto& v) { return is_within(v.first, "/strength"); });
  const bool is_word = !declared.name.empty() && std::ranges::all_of(declared.name, [](char c) {
    return is_alphanumeric(c) || c == '_';
  });
  if (!some_member || (is_valid && is_word && !declared.setting.text.empty())) return declared;
  errors.add(
      *some_member, at + "/strength",
      R"(needs a "name" of one word and the setting that it is "of", and may have "means", "max_write_factor" and "hot_key")",
      R"(write { "name": "peak", "of": "rate_factor" })");
  return {};
}

std::vector<std::string> usable_strength_names(const JsonValue& config,
                                               const Registries& registries) {
  std::vector<std::string> names;
  for (const JsonValue* layer = &config; layer != nullptr; layer = layer->find("extends")) {
    if (layer->find("challenges") == nullptr) continue;
    for (const auto& challenge : layer->find("challenges")->members) {
      if (const JsonValue* name = value_at(challenge.second, "/strength/name"))
        names.push_back(name->text);
    }
  }
  if (names.empty()) return names;
  const std::vector<std::string> taken = top_level_names(registries);
  std::erase_if(names, [&](const std::string& name) {
    return std::ranges::contains(taken, to_json_pointer(name).substr(1));
  });
  return names;
}

void check_stated_strengths(const JsonValue& strengths,
                            const std::vector<NamedChallenge>& challenges,
                            const ConfigErrors& errors) {
  const std::string setting{kStrengthsSetting};
  if (!strengths.is_object())
    errors.add(strengths, setting, "must be an object of names and values");
  std::vector<std::string> names;
  for (const NamedChallenge& challenge : challenges) append_unique(names, challenge.strength.name);
  std::erase(names, "");
  for (const auto& [name, value] : strengths.members) {
    if (!std::ranges::contains(names, name))
      errors.add(value, setting,
                 unknown_selection_text("strength", JsonValue::of_string(name), names));
  }
}

ChallengeStrength apply_strength(NamedChallenge& challenge, const JsonValue& strengths,
                                 const NormalLoad& load, const ConfigErrors& errors) {
  if (challenge.strength.name.empty()) return {.text = describe_own_changes(challenge)};
  return StrengthSetter{challenge, load, errors}.apply(strengths.find(challenge.strength.name));
}

}  // namespace shardsim
