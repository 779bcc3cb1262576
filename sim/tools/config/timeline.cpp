#include "sim/tools/config/timeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/text.h"
#include "sim/tools/config/built_in_problem.h"
#include "sim/tools/config/expanding_point.h"

namespace shardsim {

namespace {

std::optional<Duration> duration_in_text(std::string_view text) {
  return parse_duration(JsonValue::of_string(std::string{trimmed(text)})).value;
}

std::optional<TimelineEntry> read_timeline_entry(const JsonValue& text,
                                                 const ConfigErrors& errors) {
  const std::size_t colon = text.text.find(':');
  const std::optional<Duration> at = duration_in_text(std::string_view{text.text}.substr(0, colon));
  if (!text.is_string() || colon == std::string::npos || !at || *at < Duration{0} ||
      *at > ChallengeConfig::kMaxPhase * 24) {
    errors.add(text, kTimelineSetting,
               compact_json_text(text) + " begins with no time of up to 24h",
               "write 'TIME: WHAT [for TIME]', such as '10s: zone outage for 20s'");
    return {};
  }
  TimelineEntry entry{
      text, *at, {}, std::string{trimmed(std::string_view{text.text}.substr(colon + 1))}};
  constexpr std::string_view kFor = " for ";
  const std::size_t length = entry.what.rfind(kFor);
  if (length == std::string::npos) return entry;
  entry.lasts = duration_in_text(std::string_view{entry.what}.substr(length + kFor.size()));
  entry.what = trimmed(entry.what.substr(0, length));
  if (entry.lasts > Duration{0} && *entry.lasts <= ChallengeConfig::kMaxPhase * 24) return entry;
  errors.add(text, kTimelineSetting, compact_json_text(text) + " ends in no duration of up to 24h",
             "write one such as 'for 20s'");
  return {};
}

/// The text of an event that has a time, perhaps a duration, and one other member; else nullopt.
std::optional<std::pair<std::string, JsonValue>> name_and_text_of_event(const JsonValue& event) {
  const JsonValue* at = event.find("at");
  const JsonValue* lasts = event.find("for");
  if (at == nullptr || event.members.size() != (lasts == nullptr ? 2U : 3U)) return {};
  const auto& [name, value] = *std::ranges::find_if(
      event.members, [](const auto& m) { return m.first != "at" && m.first != "for"; });
  const bool is_name_alone = value.kind == JsonValue::Kind::boolean && value.boolean;
  const std::string text =
      fmt::format("{}: {}{}{}", at->text, name, is_name_alone ? "" : "=" + value.text,
                  lasts == nullptr ? "" : " for " + lasts->text);
  return std::pair{name, with_source_location_of(JsonValue::of_string(text), event)};
}

}  // namespace

std::vector<NamedChallenge> challenges_for_timeline(std::vector<NamedChallenge> own,
                                                    const JsonValue& root,
                                                    const KnownSettings& known,
                                                    const Registries& registries) {
  const std::string_view first = registries.systems.front()->name;
  const JsonValue* system = root.find("system");
  JsonValue problem = built_in_config_of_system(system == nullptr ? first : system->text);
  const bool is_borrowed = problem.find("challenges") == nullptr;
  if (is_borrowed) problem = built_in_config_of_system(first);
  if (problem.find("challenges") == nullptr) return own;
  std::vector<Problem> ignored;
  const std::string file;
  for (NamedChallenge& challenge :
       read_challenges(*problem.find("challenges"), root, known,
                       Scenario::setting_roles(registries), {file, ignored})) {
    if (!std::ranges::contains(own, challenge.name, &NamedChallenge::name) &&
        (!is_borrowed || find_swept_value(challenge.changes, "/events") != nullptr))
      own.push_back(std::move(challenge));
  }
  std::erase_if(own, [](const NamedChallenge& challenge) { return challenge.changes.empty(); });
  return own;
}

std::vector<TimelineEntry> read_timeline(const JsonValue* timeline, JsonValue& root,
                                         const std::vector<NamedChallenge>& own,
                                         const KnownSettings& known, const Registries& registries,
                                         const ConfigErrors& errors) {
  std::vector<JsonValue> texts;
  if (timeline != nullptr && !timeline->is_null())
    texts = timeline->is_array() ? timeline->elements : std::vector{*timeline};
  if (JsonValue* events = root.find("events")) {
    std::erase_if(events->elements, [&](const JsonValue& event) {
      const auto named = name_and_text_of_event(event);
      if (!named || known.has("/events/0/" + escape_pointer_segment(named->first))) return false;
      const auto has_name = [&](const NamedChallenge& c) {
        return c.name == named->first || c.strength.name == named->first;
      };
      if (named->first != "rate" && !named->first.starts_with("rates.") &&
          std::ranges::none_of(challenges_for_timeline(own, root, known, registries), has_name))
        return false;
      texts.push_back(named->second);
      return true;
    });
  }
  std::vector<TimelineEntry> entries;
  for (const JsonValue& text : texts) {
    if (std::optional<TimelineEntry> entry = read_timeline_entry(text, errors))
      entries.push_back(std::move(*entry));
  }
  std::ranges::stable_sort(entries, {}, &TimelineEntry::at);
  return entries;
}

}  // namespace shardsim
