#include "sim/tools/config/unused_settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

void UnusedSettings::add(const JsonValue& point, const std::string& challenge,
                         const std::vector<Problem>& warnings) {
  ++points_[""];
  if (!challenge.empty()) ++points_[challenge];
  for (const Problem& p : warnings) {
    const JsonValue* value = value_at(point, p.setting);
    if (value != nullptr && is_inherited(*value)) continue;
    const bool is_of_challenge = value != nullptr && value->layer > 0;
    unused_[{is_of_challenge ? challenge : "", p.setting}].push_back(p);
  }
}

void UnusedSettings::append_warnings(bool only_command_line, std::vector<Problem>& warnings) const {
  for (const auto& [key, unused] : unused_) {
    const bool counts = !only_command_line || unused[0].place == "--set";
    if (counts && unused.size() == points_.at(key.first)) warnings.push_back(unused[0]);
  }
}

void warn_of_settings_that_inherited_points_replace(const JsonValue& root,
                                                    const std::vector<SweepValues>& points,
                                                    ConfigFile& config) {
  for (const auto& swept : points.front()) {
    const JsonValue* own = value_at(root, swept.first);
    const auto replaces_it = [&](const SweepValues& point) {
      const JsonValue* value = find_swept_value(point, swept.first);
      return value != nullptr && is_inherited(*value);
    };
    if (swept.first == kPointName || own == nullptr || own->file || !own->origin.empty() ||
        !std::ranges::all_of(points, replaces_it))
      continue;
    config.without_effect.push_back(
        {Problem::Kind::warning, swept.first,
         "it changes nothing here: every point has its own value, as at " +
             value_origin_text(swept.second, config.file),
         "change it in /designs or /sweep", value_origin_text(*own, config.file)});
  }
}

void warn_of_options_that_challenge_replaces(const JsonValue& point,
                                             const NamedChallenge& challenge, ConfigFile& config) {
  const JsonValue* name = value_at(point, kChallengeName);  // a stored challenge has it only here
  for (const auto& [setting, change] : challenge.changes) {
    const JsonValue* own = value_at(point, setting);
    // Lists and rate factors combine; see value_after_change().
    if (own == nullptr || own->origin.empty() || change.is_array() ||
        setting == kRateFactorSetting || compact_json_text(*own) == compact_json_text(change))
      continue;
    const std::string what =
        fmt::format(R"(it changes nothing in "{}", which sets it to {})",
                    name == nullptr ? challenge.name : name->text, compact_json_text(change));
    const auto repeats_it = [&, &at = setting](const Problem& p) {
      return p.setting == at && p.what == what;
    };
    if (std::ranges::any_of(config.without_effect, repeats_it)) continue;
    const std::string removal =
        "/challenges/" + escape_pointer_segment(challenge.name) + setting + "=null";
    config.without_effect.push_back(
        {Problem::Kind::warning, setting, what,
         challenge.name.empty() ? "" : "to use your value, add --set " + quote_for_shell(removal),
         own->origin});
  }
}

}  // namespace shardsim
