#include "sim/tools/search/trial_changes.h"

#include <algorithm>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/scenario/challenge_config.h"

namespace shardsim {

TrialChanges::TrialChanges(std::vector<TimedChange> changes, Duration run_length)
    : changes_(std::move(changes)), run_length_(run_length) {
  std::erase_if(changes_, [&](const TimedChange& change) { return change.at >= run_length; });
  std::ranges::stable_sort(changes_, {}, &TimedChange::at);
}

bool TrialChanges::begins_briefly() const {
  return !changes_.empty() &&
         changes_.front().lasts.value_or(Duration::max()) <= ChallengeConfig{}.window;
}

bool TrialChanges::would_pass_during(Duration warmup) const {
  return std::ranges::any_of(changes_, [&](const TimedChange& change) {
    return change.lasts && change.at - changes_.front().at + *change.lasts / 2 < warmup;
  });
}

void TrialChanges::shift(JsonValue& config, Duration start) const {
  for (const TimedChange& change : changes_) {
    set_value(config, change.setting,
              JsonValue::of_string(text_of(start + change.at - changes_.front().at)));
    if (change.ramp > Duration{0})
      set_value(config, change.ramp_setting, JsonValue::of_string("0s"));
  }
}

Duration TrialChanges::extra_time() const {
  if (changes_.empty()) return {};
  const Duration span = changes_.back().at - changes_.front().at;
  return span + std::min(span, run_length_ - changes_.back().at);
}

}  // namespace shardsim
