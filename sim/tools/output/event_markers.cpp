#include "sim/tools/output/event_markers.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/results/declared_traits.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

double json_duration_s(const Json& value) {
  if (!value.is_string()) return 0;
  const auto parsed = parse_duration(JsonValue::of_string(value));
  return parsed.value ? seconds(*parsed.value) : 0;
}

double json_duration_member_s(const Json& entry, const char* member) {
  return entry.contains(member) ? json_duration_s(entry.at(member)) : 0;
}

/// The steps of the request rate within the run. A longer schedule is a load curve, whose steps
/// would bury the events.
Json rate_step_markers(const Json& config) {
  constexpr std::size_t kMaxSteps = 24;
  const Json steps = config.value("/workload/arrivals/rate"_json_pointer, Json{});
  Json markers = Json::array();
  if (config.value(Json::json_pointer{kAtPeakSetting}, Json{}) == true) return markers;
  for (std::size_t i = 1; steps.is_array() && i < steps.size(); ++i) {
    const double at_s = json_duration_s(steps[i].at(0));
    if (steps[i].at(1) == steps[i - 1].at(1) || at_s >= json_duration_member_s(config, "duration"))
      continue;
    markers.push_back({{"at_s", at_s},
                       {"for_s", 0.0},
                       {"text", "rate: " + value_text(json_text(steps[i].at(1)))}});
  }
  return markers.size() <= kMaxSteps ? markers : Json::array();
}

/// The sections of a stored config that start a change of the workload, each with its marker's
/// name.
std::vector<std::pair<Json, std::string_view>> timed_sections_in(const Json& config) {
  std::vector<std::pair<Json, std::string_view>> found;
  for (const auto& [setting, marker] :
       traits_of_system(config.value("system", "")).timed_sections) {
    const Json section = config.value(Json::json_pointer{std::string{setting}}, Json{});
    if (!section.empty()) found.emplace_back(section, marker);
  }
  return found;
}

}  // namespace

bool changes_during_run(const Json& config) {
  const auto setting = [&](const char* pointer) {
    return config.value(Json::json_pointer{pointer}, Json{});
  };
  for (const char* pointer :
       {"/events", "/faults", "/cluster/autoscaling", "/workload/trace", "/workload/keys/flash"}) {
    if (!setting(pointer).empty()) return true;
  }
  if (!timed_sections_in(config).empty()) return true;
  const Json rate = setting("/workload/arrivals/rate");
  const bool is_file = rate.is_string() && !parse_rate(JsonValue::of_string(rate)).value;
  const Json process = setting("/workload/arrivals/process");
  const Json balance_by = setting("/store/rebalance/by");
  return rate.is_structured() || is_file || process == "on_off" || process == "diurnal" ||
         setting("/workload/keys/drift") > 0 ||
         (balance_by.is_string() && balance_by != "membership");
}

Json config_event_markers(const Json& config) {
  constexpr std::size_t kMaxListedIds = 4;
  Json events = Json::array();
  for (const Json& entry : config.value("events", Json::array())) {
    std::string text;
    for (const auto& [what, value] : entry.items()) {
      if (what == "at" || what == "for" || value == "kept" || value == false) continue;
      const bool nodes = value.is_array() && value[0].is_number();
      text += (text.empty() ? "" : ", ") + (what == "partition" ? "network partition" : what);
      if (value.is_object()) continue;
      text += nodes && value.size() > kMaxListedIds
                  ? fmt::format(" {} nodes", value.size())
                  : (nodes ? " node " : ": ") + value_text(json_text(value));
    }
    std::ranges::replace(text, '_', ' ');
    events.push_back({{"at_s", json_duration_member_s(entry, "at")},
                      {"for_s", json_duration_member_s(entry, "for")},
                      {"text", std::move(text)}});
  }
  for (const Json& flash : config.value("/workload/keys/flash"_json_pointer, Json::array())) {
    events.push_back(
        {{"at_s", json_duration_member_s(flash, "at")},
         {"for_s", json_duration_member_s(flash, "for")},
         {"text", fmt::format("hot key: {}%", plain_number(100 * flash.value("share", 0.0), 3))}});
  }
  for (const auto& [section, marker] : timed_sections_in(config)) {
    if (marker.empty()) continue;
    events.push_back({{"at_s", json_duration_member_s(section, "at")},
                      {"for_s", 0.0},
                      {"text", fmt::format("{}: {}%", marker,
                                           plain_number(100 * section.value("share", 0.0), 3))}});
  }
  for (const Json& step : rate_step_markers(config)) events.push_back(step);
  return events;
}

}  // namespace shardsim
