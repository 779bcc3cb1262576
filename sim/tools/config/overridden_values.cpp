#include "sim/tools/config/overridden_values.h"

#include <fmt/format.h>

#include <utility>

#include "sim/config/value_origin.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/results/sweep_points.h"

namespace shardsim {

bool OverriddenValue::is_deliberate() const {
  const JsonValue& own = deciding_part_of(value);
  const JsonValue& other = deciding_part_of(winner);
  if (is_against_precedence) return is_inherited(own);
  if (is_from_option(own) && own.source != ValueSource::challenge &&
      other.source == ValueSource::challenge)
    return false;
  const bool are_conflicting_options = is_from_option(own) && origin_of(own) == origin_of(other) &&
                                       !settings_overlap(setting, winning_setting);
  return !is_written_after(own, other) && !are_conflicting_options;
}

Problem OverriddenValue::problem(const std::string& file, const std::string& challenge) const {
  const std::string by =
      fmt::format("{} sets {} to {}", value_origin_text(deciding_part_of(winner), file),
                  winning_setting == (target.empty() ? setting : target) ? "it" : winning_setting,
                  compact_json_text(winner));
  Problem p{.kind = is_deliberate() ? Problem::Kind::note : Problem::Kind::warning,
            .setting = setting,
            .what = fmt::format("it {} {}: {}",
                                target.empty() ? "changes nothing" : "does not decide " + target,
                                challenge.empty() ? "here" : "in \"" + challenge + '"', by),
            .place = value_origin_text(deciding_part_of(value), file)};
  const ValueSource source = origin_of(winner).source;
  if (is_deliberate()) return p;
  if (source == ValueSource::sweep) p.instead = "change it in /designs or /sweep";
  if (source == ValueSource::challenge && !challenge.empty()) {
    p.instead = "to use your value, add --set " +
                quote_for_shell("/challenges/" + escape_pointer_segment(challenge) +
                                winning_setting + "=null");
  }
  return p;
}

void record_overridden_values(const JsonValue& config, const std::string& setting,
                              const JsonValue& value, OverriddenValues& overridden,
                              const std::function<void()>& write) {
  // A member of another kind of distribution replaces the whole.
  SweepValues before = leaf_values_at(
      config, is_within(setting, kDistributionTarget) ? kDistributionTarget : setting);
  write();
  for (auto& [pointer, earlier] : before) {
    const JsonValue* now = value_at(config, pointer);
    if (earlier.is_object() || origin_of(earlier) > origin_of(value) ||
        (now != nullptr && compact_json_text(*now) == compact_json_text(earlier)))
      continue;
    overridden.push_back({pointer, std::move(earlier), setting, value});
  }
}

}  // namespace shardsim
